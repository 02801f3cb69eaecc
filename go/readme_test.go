package tribunal_test

import (
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The steps in the README work. The installation of the program is not tested.
func TestReadme(t *testing.T) {
	needProgram(t)
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	code := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(string(readme), -1)
	if len(code) != 2 {
		t.Fatalf("%d pieces of code", len(code))
	}
	if tidy, err := format.Source([]byte(code[0][1])); err != nil || string(tidy) != code[0][1] {
		t.Errorf("gofmt changes the test: %v", err)
	}
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "map_test.go"), []byte(code[0][1]), 0o666); err != nil {
		t.Fatal(err)
	}
	module, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	var out []byte
	for _, command := range regexp.MustCompile(`(?m)^\$ go (.*)$`).FindAllStringSubmatch(string(readme), -1) {
		arguments := strings.Fields(strings.Replace(command[1], "../tribunal/go", module, 1))
		run := exec.Command("go", arguments...)
		run.Dir = folder
		run.Env = append(os.Environ(), "TRIBUNAL="+program)
		if out, err = run.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", run, err, out)
		}
	}
	if !strings.Contains(string(out), "linearizable: consistent") {
		t.Errorf("the last command says\n%s", out)
	}

	examples, err := os.ReadFile("example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	indent := regexp.MustCompile(`(?m)^\t+`)
	if !strings.Contains(indent.ReplaceAllString(string(examples), ""), indent.ReplaceAllString(code[1][1], "")) {
		t.Errorf("no example has the code\n%s", code[1][1])
	}
}
