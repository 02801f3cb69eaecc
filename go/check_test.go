package tribunal_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	tribunal "example.com/tribunal/go"
)

const (
	write = `{"process":0,"f":"write","key":"x","value":1,"start":10,"end":25}` + "\n"
	stale = `{"process":1,"f":"read","key":"x","value":null,"start":30,"end":40}` + "\n"
)

// search returns a history whose search takes long: many overlapping enqueues of few values.
func search(t *testing.T) *bytes.Reader {
	t.Helper()
	needProgram(t)
	line := `{"process":%d,"f":%q,"value":%d,"start":%d,"end":%d}` + "\n"
	history := []byte(`{"tribunal":1,"spec":"queue","initial":[99]}` + "\n")
	history = fmt.Appendf(history, line, 100, "dequeue", 99, 901, 902)
	for i := 0; i < 60; i++ {
		history = fmt.Appendf(history, line, i, "enqueue", i%20, i, 900)
	}
	for i := 0; i < 60; i++ {
		history = fmt.Appendf(history, line, 100+i%12, "dequeue", (i*7+i/20)%20, 1000+4*i, 1040+4*i)
	}
	return bytes.NewReader(history)
}

func TestCheckFailsWithAReport(t *testing.T) {
	needProgram(t)
	report, files := failure(t, strings.NewReader(write+stale), "--model=linearizable,sequential")
	for _, part := range []string{"linearizable: VIOLATED", "sequential: inconclusive", "─write 1─", "P1 read nothing from x"} {
		if !strings.Contains(report, part) {
			t.Errorf("the report lacks %q:\n%s", part, report)
		}
	}
	if len(files) != 1 {
		t.Fatalf("files: %v", files)
	}
	if saved, err := os.ReadFile(files[0]); err != nil || string(saved) != write+stale {
		t.Errorf("%v: saved is\n%s", err, saved)
	}
	_, again, _ := strings.Cut(report, "check it again: ")
	out, err := exec.Command("sh", "-c", again).Output()
	if err == nil || !strings.Contains(string(out), "VIOLATED") {
		t.Errorf("%s: %v\n%s", again, err, out)
	}
}

func TestNoVerdictIsNoPass(t *testing.T) {
	needProgram(t)
	for name, one := range map[string]struct {
		history, told string
		options       []string
	}{
		"empty":            {"", "the history has no operations", nil},
		"unreadable":       {"write x", "no format fits", nil},
		"nothing to break": {write, "no result could have been wrong", nil},
		"wrong option":     {write + stale, "--modle", []string{"--modle=sequential"}},
		"wrong model":      {write + stale, "--require-ops", []string{"--require-ops=3", "--model=sequential"}},
	} {
		report, files := failure(t, strings.NewReader(one.history), one.options...)
		if !strings.Contains(report, one.told) || len(files) != 1 {
			t.Errorf("%s: %v, %s", name, files, report)
		}
		_, err := tribunal.Results(strings.NewReader(one.history), one.options...)
		if err == nil || !strings.Contains(err.Error(), one.told) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTimeIsUp(t *testing.T) {
	results, err := tribunal.Results(search(t), "--timeout=100ms")
	if err == nil || !strings.Contains(err.Error(), "unknown") || len(results) != 1 || results[0].Reason != "timeout" {
		t.Errorf("%v %v", results, err)
	}
	test := &probe{t: t, deadline: time.Now().Add(time.Second)}
	t.Setenv("TRIBUNAL_REPORT_DIR", t.TempDir())
	tribunal.Check(test, search(t))
	if !strings.Contains(test.failure, "UNKNOWN: interrupted") {
		t.Errorf("the test is about to end: %s", test.failure)
	}
}

func TestConfigCannotMakeATestPass(t *testing.T) {
	needProgram(t)
	const fresh = `{"process":1,"f":"read","key":"x","value":1,"start":30,"end":40}` + "\n"

	folder := t.TempDir()
	for _, setting := range []string{`unknown = "warn"`, `shard = "1/2"`, `shard = "2/2"`, `output = "` + folder + `/out"`, `format = "junit"`} {
		if err := os.WriteFile(folder+"/tribunal.toml", []byte("[check]\n"+setting+"\n"), 0o666); err != nil {
			t.Fatal(err)
		}

		for _, more := range [][]string{nil, {"--unknown=warn"}, {"--unknown", "warn"}, {"--unknown=fail"}} {
			options := append([]string{"--config", folder + "/tribunal.toml"}, more...)
			starved := append([]string{"--memory=1MB"}, options...)

			if report, _ := failure(t, strings.NewReader(write+fresh), starved...); !strings.Contains(report, "UNKNOWN") {
				t.Errorf("%s %v: unknown: %q", setting, more, report)
			}
			if _, err := tribunal.Results(strings.NewReader(write+fresh), starved...); err == nil {
				t.Errorf("%s %v: unknown is no error", setting, more)
			}
			if report, _ := failure(t, strings.NewReader(write+stale), options...); !strings.Contains(report, "VIOLATED") {
				t.Errorf("%s %v: violated: %q", setting, more, report)
			}
			if verdict := verdicts(t, strings.NewReader(write+fresh), options...); verdict != "consistent" {
				t.Errorf("%s %v: %q", setting, more, verdict)
			}
		}
	}
}

func TestAnotherProgram(t *testing.T) {
	for _, other := range []string{"true", "false"} {
		t.Setenv("TRIBUNAL", other)
		if _, err := tribunal.Results(strings.NewReader(write + stale)); err == nil {
			t.Errorf("the program %q gives a verdict", other)
		}
		if report, _ := failure(t, strings.NewReader(write+stale)); report == "" {
			t.Errorf("the program %q passes a test", other)
		}
	}
}

func TestMissingProgram(t *testing.T) {
	for _, variable := range []string{"", "/no/such/program"} {
		t.Setenv("TRIBUNAL", variable)
		t.Setenv("PATH", t.TempDir())
		report, files := failure(t, strings.NewReader(write))
		if !strings.Contains(report, "cargo install") || len(files) != 1 || !strings.Contains(report, files[0]) {
			t.Errorf("%v, %s", files, report)
		}
		if _, err := tribunal.Results(strings.NewReader(write)); err == nil || !strings.Contains(err.Error(), "cargo install") {
			t.Errorf("%v", err)
		}
	}
}

func TestCheckFailsOnADoubt(t *testing.T) {
	needProgram(t)
	var recorder tribunal.Recorder
	eve := recorder.Session("eve")
	overtaken := eve.Call("write", "x", 1)
	eve.Call("read", "x").Returns(nil, nil)
	overtaken.Done(nil)

	report, _ := failure(t, &recorder)
	for _, warning := range []string{"[untested]", `[shared-client] the client "eve"`} {
		if !strings.Contains(report, warning) {
			t.Errorf("the report lacks %q:\n%s", warning, report)
		}
	}
	tribunal.Check(t, &recorder, "--allow=untested", "--allow=shared-client")
}

func TestCheckPrintsAdvice(t *testing.T) {
	needProgram(t)
	var recorder tribunal.Recorder
	client := recorder.Client()
	for value := 0; value < 60; value++ {
		client.Call("write", "x", value).Done(nil)
		client.Call("read", "x").Returns(value, nil)
	}
	if printed := stderrOf(t, func() { tribunal.Check(t, &recorder) }); !strings.Contains(printed, "[no-overlap]") {
		t.Errorf("printed: %s", printed)
	}
}

func TestCheckFailsOnADoubtOfTheJob(t *testing.T) {
	needProgram(t)
	const history = write + `{"process":1,"f":"read","key":"x","value":1,"start":20,"end":30}
		{"process":1,"f":"read","key":"x","value":1,"start":40,"end":50}`

	// Only a folder among the options gives the job a warning of its own.
	folder := t.TempDir()
	if err := os.Mkdir(folder+"/skipped", 0o777); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"/a.jsonl", "/skipped/b.jsonl"} {
		if err := os.WriteFile(folder+name, []byte(history), 0o666); err != nil {
			t.Fatal(err)
		}
	}

	if printed := stderrOf(t, func() { tribunal.Check(t, strings.NewReader(history)) }); printed != "" {
		t.Errorf("printed without a folder: %s", printed)
	}
	if report, _ := failure(t, strings.NewReader(history), folder); !strings.Contains(report, "[skipped-files]") {
		t.Errorf("the report is\n%s", report)
	}
}

func TestResultsFailAboveABound(t *testing.T) {
	needProgram(t)
	for _, models := range []string{"sequential", "linearizable,sequential"} {
		history := strings.NewReader(write + stale)
		results, err := tribunal.Results(history, "--model="+models, "--at-most=stale=0", "--allow=untested")
		if err == nil || len(results) == 0 {
			t.Fatalf("%s: %+v, %v", models, results, err)
		}

		last := results[len(results)-1]
		if last.Verdict != "consistent" || last.Answer != "failed" || len(last.Problems) != 1 {
			t.Fatalf("%s: %+v", models, last)
		}
		problem := last.Problems[0]
		if problem.Kind != "above-bound" || !strings.Contains(err.Error(), problem.Message) {
			t.Errorf("%s: %+v, %v", models, problem, err)
		}
	}
}

func TestFoundGivesTheOldValueOfAnUpdate(t *testing.T) {
	needProgram(t)
	for _, old := range []any{0, 1, false, true, "OK", ""} {
		for _, isLost := range []bool{false, true} {
			var recorder tribunal.Recorder
			client := recorder.Client()
			client.Call("write", "x", old).Found(nil, false)
			client.Call("delete", "x").Found(old, true)
			client.Call("write", "x", old).Found(nil, false)
			client.Call("write", "x", 9).Found(old, !isLost)

			results, err := tribunal.Results(&recorder)
			if err != nil || (results[0].Answer == "violated") != isLost {
				t.Errorf("%#v, lost: %v: %v, %+v", old, isLost, err, results)
			}
		}
	}
}
