// Package tribunal records what the clients of a system ask and get, and checks whether the answers fit a consistency model, such as
// linearizability. The program tribunal does the checking. The README says how to install it, and has a whole test.
package tribunal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// TB is the part of testing.TB that Check needs. The T of property testing libraries has it, too.
type TB interface {
	Helper()
	Name() string
	Logf(format string, args ...any)
	Errorf(format string, args ...any)
}

// Check fails the test if the history is not linearizable, and says why. It also fails if there is no verdict: if the history is
// empty or cannot be read, if its pass is in doubt, or if the check ran out of time. Neither
// tribunal.toml nor the option --unknown makes an unknown verdict pass. A pass with advice goes to standard error.
//
// The history is a Recorder, the result of Operations, or a bytes.Reader of a file in any format that the program reads.
//
// The options are those of the command "tribunal check":
//
//	tribunal.Check(t, &recorder, "--model=sequential,causal", "--spec=register", "--initial=0", "--timeout=30s")
//
// The history of a failed test stays in a file, and the message names it. The file is in the folder TRIBUNAL_REPORT_DIR if that
// variable is set, or else in the folder for temporary files.
func Check(t TB, history io.WriterTo, options ...string) {
	t.Helper()
	file, err := save(t.Name(), history, options)
	if err != nil {
		t.Errorf("%v", err)
		return
	}
	check, err := command("--format=human", options, file)
	if err != nil {
		t.Errorf("%v\nthe history is in %s", err, file)
		return
	}

	again := check.String()
	var out, messages bytes.Buffer
	check.Stdout, check.Stderr = &out, &messages
	results, err := runWithResults(check, t)
	report := out.String() + messages.String()
	if err != nil {
		t.Errorf("%s\n%v; the history is in %s\ncheck it again: %s", report, err, file, again)
		return
	}

	// The log of a test that passes is shown only with -v. Warnings about the whole job are in no result.
	t.Logf("%s", report)
	if hasAnswer(results, "warning") || messages.Len() > 0 {
		fmt.Fprintf(os.Stderr, "tribunal: %s: %s", t.Name(), report)
	}
	os.Remove(file)
}

// write writes a history for a check with these options. That of a recorder gets the native header, which
// tells the program that its values are meant as they are.
func write(w io.Writer, history io.WriterTo, options []string) (err error) {
	if recorder, ok := history.(*Recorder); ok {
		_, err = recorder.write(w, recorder.Versions.header(), namesOtherType(options))
	} else {
		_, err = history.WriteTo(w)
	}
	return err
}

// namesOtherType reports whether the options may choose another data type than append-list.
func namesOtherType(options []string) bool {
	for i, option := range options {
		name, value, hasValue := strings.Cut(option, "=")
		if !hasValue && i+1 < len(options) {
			value = options[i+1]
		}
		if name == "--types" || name == "--spec" && value != "append-list" {
			return true
		}
	}
	return false
}

// save writes a history to a new file, and returns its name.
func save(test string, history io.WriterTo, options []string) (string, error) {
	folder := os.Getenv("TRIBUNAL_REPORT_DIR")
	if folder != "" {
		if err := os.MkdirAll(folder, 0o777); err != nil {
			return "", err
		}
	}
	name := regexp.MustCompile(`\W+`).ReplaceAllString(test, "-")
	file, err := os.CreateTemp(folder, fmt.Sprintf("%.100s-*.jsonl", name))
	if err != nil {
		return "", err
	}
	err = write(file, history, options)
	if closed := file.Close(); err == nil {
		err = closed
	}
	if err != nil {
		return "", fmt.Errorf("%w\nwhat there is of the history is in %s", err, file.Name())
	}
	return file.Name(), nil
}

// runWithResults runs a check that reports to people, and returns its results if it passes.
func runWithResults(check *exec.Cmd, t TB) ([]Result, error) {
	folder, err := os.MkdirTemp("", "tribunal-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)

	file := filepath.Join(folder, "results.jsonl")
	check.Args = append(check.Args, "--report="+file)
	if err := run(check, t); err != nil {
		return nil, err
	}

	written, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("the program gave no results: %w", err)
	}
	return decodeResults(written)
}

// run runs a check. It stops the check shortly before the test's deadline, so the test can still report how far the check got.
func run(check *exec.Cmd, t TB) error {
	if err := check.Start(); err != nil {
		return err
	}
	// In a bubble of testing/synctest, Deadline panics, and no timer fires while the program runs.
	if t, ok := t.(interface{ Deadline() (time.Time, bool) }); ok && !isFake(time.Now()) {
		if deadline, ok := t.Deadline(); ok {
			defer time.AfterFunc(time.Until(deadline)*9/10, func() { check.Process.Signal(syscall.SIGTERM) }).Stop()
		}
	}
	return check.Wait()
}

// command returns the command "tribunal check".
func command(format string, options []string, input string) (*exec.Cmd, error) {
	program := os.Getenv("TRIBUNAL")
	if program == "" {
		program = "tribunal"
	}
	path, err := exec.LookPath(program)
	if err != nil {
		return nil, fmt.Errorf("the program that checks is missing (%w); install it with `cargo install --path .` in a clone of "+
			"tribunal's repository, or with `cargo install --git URL tribunal`, or name its file in the variable TRIBUNAL", err)
	}

	arguments := append([]string{"check", format}, overrideConfig(options)...)
	return exec.Command(path, append(arguments, input)...), nil
}

// overrideConfig adds the options that must not come from tribunal.toml. From there they could pass an unknown verdict, leave the
// history to another shard, or send the report elsewhere.
func overrideConfig(options []string) []string {
	all := []string{"--unknown=fail"}
	hasShard, hasOutput := false, false

	for i := 0; i < len(options); i++ {
		name, _, hasValue := strings.Cut(options[i], "=")
		if name == "--unknown" {
			if !hasValue {
				i++
			}
			continue
		}

		hasShard = hasShard || name == "--shard"
		hasOutput = hasOutput || name == "--output" || strings.HasPrefix(name, "-o")
		all = append(all, options[i])
	}

	if !hasShard {
		all = append(all, "--shard=1/1")
	}
	if !hasOutput {
		all = append(all, "--output=-")
	}
	return all
}

// A Result says whether a history satisfies one model. The page docs/json.md of the repository has more about each field.
type Result struct {
	History string // its name, if there are several
	Model   string
	Spec    string // the data type
	Verdict string // "consistent", "violated", "unknown", "inapplicable" or "error"
	Vacuous bool   // consistent, but no result could have been wrong
	Reason  string // why there is no verdict
	Summary string // one sentence
	Notes   []string

	// Answer is what the result means for a test: "pass", "warning" (a pass with advice that is not
	// allowed), "violated", "failed", "error", "unknown" or "inconclusive".
	Answer string
	// ExitCode is that of the program if it checks this history alone.
	ExitCode int `json:"exit_code"`
	// Warnings are reasons to trust a pass less.
	Warnings []Warning
	// Problems say why the result fails, whatever its verdict.
	Problems []Problem

	Operations, Processes, Keys int

	// Explanation is the smallest part that violates the model: the numbers of its operations, from 0, and a text.
	Explanation struct {
		Operations []int
		Text       string
	}
	// Certificate is the evidence, which "tribunal certify" checks.
	Certificate json.RawMessage
	// Error says what cannot be read.
	Error struct {
		Message      string
		Line, Column int
	}
}

// A Warning is one of those in docs/warnings.md.
type Warning struct {
	Name    string // for the option --allow
	Message string
	Allowed bool
}

// A Problem is one of those in docs/json.md.
type Problem struct {
	Kind    string // such as "above-bound" or "denied-warning"
	Message string
}

// Results returns the results of a history, one for each model. The history and the options are those of Check.
//
// A violation is not an error. If Check would fail for another reason, such as a missing verdict, an exceeded
// bound or a doubt, the results come with an error. If one model is violated, another one is an
// error only if its answer is "failed".
func Results(history io.WriterTo, options ...string) ([]Result, error) {
	check, err := command("--format=jsonl", options, "-")
	if err != nil {
		return nil, err
	}
	var in, out, messages bytes.Buffer
	if err := write(&in, history, options); err != nil {
		return nil, err
	}
	check.Stdin, check.Stdout, check.Stderr = &in, &out, &messages
	failure := check.Run()
	results, err := decodeResults(out.Bytes())
	if err != nil {
		return results, err
	}

	var exit *exec.ExitError
	isViolated := errors.As(failure, &exit) && exit.ExitCode() == 1 && !hasAnswer(results, "failed")
	if len(results) > 0 && (failure == nil || isViolated) {
		return results, nil
	}

	for _, result := range results {
		fmt.Fprintln(&messages, result.Model, result.Verdict, result.Reason, result.Summary, result.Error.Message)
		for _, problem := range result.Problems {
			fmt.Fprintln(&messages, problem.Message)
		}
	}
	reasons := strings.TrimSpace(messages.String())
	return results, fmt.Errorf("tribunal: the check fails (%v): %s", failure, reasons)
}

// decodeResults reads the program's JSON Lines.
func decodeResults(text []byte) ([]Result, error) {
	var results []Result
	for lines := json.NewDecoder(bytes.NewReader(text)); lines.More(); {
		var result Result
		if err := lines.Decode(&result); err != nil {
			return results, err
		}
		if result.Verdict != "" { // the last line describes the shard
			results = append(results, result)
		}
	}
	return results, nil
}

func hasAnswer(results []Result, answer string) bool {
	for _, result := range results {
		if result.Answer == answer {
			return true
		}
	}
	return false
}
