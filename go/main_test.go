package tribunal_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	tribunal "example.com/tribunal/go"
)

// program is the path of the program, or empty.
var program = func() string {
	name := os.Getenv("TRIBUNAL")
	if name == "" {
		name = "tribunal"
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return ""
	}
	path, _ = filepath.Abs(path)
	return path
}()

func needProgram(t *testing.T) {
	t.Helper()
	if program == "" {
		t.Fatal("install tribunal: it is neither in the variable TRIBUNAL nor in PATH")
	}
}

// probe is a test that Check may fail.
type probe struct {
	t        *testing.T
	failure  string
	deadline time.Time
}

func (p *probe) Helper()                     {}
func (p *probe) Name() string                { return p.t.Name() + "/with a/slash" }
func (p *probe) Logf(string, ...any)         {}
func (p *probe) Deadline() (time.Time, bool) { return p.deadline, !p.deadline.IsZero() }
func (p *probe) Errorf(format string, args ...any) {
	p.failure += fmt.Sprintf(format, args...)
}

// failure returns the message of Check for a history, and the files that it leaves.
func failure(t *testing.T, history io.WriterTo, options ...string) (string, []string) {
	t.Helper()
	folder := t.TempDir() + "/new"
	t.Setenv("TRIBUNAL_REPORT_DIR", folder)
	p := &probe{t: t}
	tribunal.Check(p, history, options...)
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	var files []string
	for _, entry := range entries {
		files = append(files, folder+"/"+entry.Name())
	}
	return p.failure, files
}

// verdicts returns the verdicts on a history, and fails the test if there are none.
func verdicts(t *testing.T, history io.WriterTo, options ...string) string {
	t.Helper()
	// Many histories here are too short to test their model.
	results, err := tribunal.Results(history, append(options, "--allow=untested")...)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, result := range results {
		all = append(all, result.Verdict)
	}
	return strings.Join(all, " ")
}

func text(t *testing.T, history io.WriterTo) string {
	t.Helper()
	var text bytes.Buffer
	if _, err := history.WriteTo(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// stderrOf returns what a function prints to standard error.
func stderrOf(t *testing.T, run func()) string {
	t.Helper()
	file, err := os.Create(t.TempDir() + "/stderr")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	defer func(stderr *os.File) { os.Stderr = stderr }(os.Stderr)
	os.Stderr = file
	run()

	printed, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(printed)
}
