package tribunal_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	tribunal "example.com/tribunal/go"
)

// A store is a map with a lock. If it is torn, an increment releases the lock between its read and its write.
type store struct {
	sync.Mutex
	values map[string]int
	torn   func()
}

func (s *store) increment(key string) int {
	s.Lock()
	defer s.Unlock()
	value := s.values[key]
	if s.torn != nil {
		s.Unlock()
		s.torn()
		s.Lock()
	}
	s.values[key] = value + 1
	return value + 1
}

func (s *store) read(key string) (int, error) {
	s.Lock()
	defer s.Unlock()
	return s.values[key], nil
}

func TestMapUnderGoroutines(t *testing.T) {
	needProgram(t)
	for _, torn := range []bool{false, true} {
		const clients, rounds = 4, 200
		store := &store{values: map[string]int{}}
		var recorder tribunal.Recorder
		var all, first sync.WaitGroup
		all.Add(clients)
		if torn {
			// Nobody writes before everybody has read, so updates are lost for certain.
			first.Add(clients)
			store.torn = func() { first.Done(); first.Wait() }
		}
		for id := 0; id < clients; id++ {
			go func() {
				defer all.Done()
				client := recorder.Client()
				for round := 0; round < rounds; round++ {
					client.Call("inc", "x", 1).Returns(store.increment("x"), nil)
					client.Call("read", "x").Returns(store.read("x"))
					if torn {
						return
					}
				}
			}()
		}
		all.Wait()
		report, files := failure(t, &recorder)
		if !torn {
			if report != "" || len(files) != 0 {
				t.Errorf("a map with a lock: %s %v", report, files)
			}
			if n := strings.Count(text(t, &recorder), "\n"); n != 2*clients*rounds {
				t.Errorf("%d operations", n)
			}
		} else if !strings.Contains(report, "VIOLATED") || len(files) != 1 || !strings.Contains(report, files[0]) {
			t.Errorf("a map that loses updates: %s %v", report, files)
		}
	}
}

// A line is an operation as it appears in a history.
type line struct {
	Event            string
	Type, F, Outcome string
	Process          int
	Key, Value       any
	Result           any
	Start, End, Time *int64
}

func lines(t *testing.T, text string) (all []line) {
	t.Helper()
	for lines := json.NewDecoder(strings.NewReader(text)); lines.More(); {
		var one line
		if err := lines.Decode(&one); err != nil {
			t.Fatal(err)
		}
		if one.Event == "" {
			all = append(all, one)
		}
	}
	return all
}

func TestHowCallsEnd(t *testing.T) {
	refused := errors.New("refused")
	timeout := errors.New("timeout")
	recorder := tribunal.Recorder{Fails: func(err error) bool { return errors.Is(err, refused) }}
	client := recorder.Client()
	client.Call("write", "x", 1).Done(nil)
	client.Call("write", "x", 2).Done(fmt.Errorf("later: %w", refused))
	client.Call("write", "x", 3).Done(timeout)
	client.Call("read", "x").Returns(7, timeout)
	late := client.Call("write", "x", 4)
	slow := client.Call("cas", "x", 4, 5)
	late.Done(nil)
	late.Done(timeout)
	client.Call("read", "x").Found(0, false)
	slow.Returns(true, nil)
	client.Call("write", "x", 6)

	var told []string
	for _, one := range lines(t, text(t, &recorder)) {
		if (one.End == nil) != (one.Outcome == "info") || one.End != nil && *one.End < *one.Start {
			t.Errorf("the times do not fit: %+v", one)
		}
		told = append(told, fmt.Sprint(one.Process, one.F, one.Value, one.Result, one.Outcome))
	}
	want := []string{
		"0write1 <nil>",
		"0write2 <nil>fail",
		"0write3 <nil>info",
		"1read<nil> <nil>info",
		"2write4 <nil>",
		"3cas[4 5] true",
		"4read<nil> <nil>",
		"4write6 <nil>info",
	}
	if !reflect.DeepEqual(told, want) {
		t.Errorf("recorded\n%s\nbut it should be\n%s", strings.Join(told, "\n"), strings.Join(want, "\n"))
	}
}

// A call that timed out may take effect later. It is still a violation if a reader sees its effect and then no longer sees it.
func TestTimeoutMayTakeEffect(t *testing.T) {
	needProgram(t)
	var recorder tribunal.Recorder
	client := recorder.Client()
	client.Call("write", "x", 1).Done(errors.New("timeout"))
	client.Call("read", "x").Found(nil, false)
	client.Call("read", "x").Found(1, true)
	if verdict := verdicts(t, &recorder); verdict != "consistent" {
		t.Errorf("a write that took effect late: %s", verdict)
	}
	client.Call("read", "x").Found(nil, false)
	if verdict := verdicts(t, &recorder); verdict != "violated" {
		t.Errorf("a write that was undone: %s", verdict)
	}
}

func TestOnlyASessionKeepsItsOrderAcrossATimeout(t *testing.T) {
	needProgram(t)
	for name, one := range map[string]struct {
		isSession bool
		reads     []any
		want      string
	}{
		"stale session": {true, []any{nil}, "violated violated"},
		"stale client":  {false, []any{nil}, "consistent consistent"},
		"late effect":   {true, []any{1, 2}, "consistent consistent"},
	} {
		for _, isAbandoned := range []bool{false, true} {
			var stream bytes.Buffer
			recorder := &tribunal.Recorder{Stream: &stream}
			ann := recorder.Client()
			if one.isSession {
				ann = recorder.Session("ann")
			}

			ann.Call("write", "x", 1).Done(nil)
			slow := ann.Call("write", "x", 2)
			if !isAbandoned {
				slow.Done(errors.New("timeout"))
			}
			for _, value := range one.reads {
				ann.Call("read", "x").Returns(value, nil)
			}
			slow.Done(nil)

			for _, history := range []string{text(t, recorder), stream.String()} {
				if got := verdicts(t, strings.NewReader(history), "--model=read-your-writes,sequential", "--allow=shared-client"); got != one.want {
					t.Errorf("%s: %s\n%s", name, got, history)
				}
			}
		}
	}
}

// warnings returns the names of the warnings about a history.
func warnings(t *testing.T, history io.WriterTo) string {
	t.Helper()
	results, err := tribunal.Results(history)
	if len(results) == 0 {
		t.Fatal(err)
	}
	names := strings.Join(summarize(results[0]).Warnings, " ")
	if (err != nil) != (names != "") {
		t.Errorf("the doubts are %q, but the error is %v", names, err)
	}
	return names
}

func TestOpenCallsAndSharedClientsAreWarnings(t *testing.T) {
	needProgram(t)
	timeout := errors.New("timeout")
	for name, one := range map[string]struct {
		// How a call is ended before and after the next call of its client.
		before, after []error
		want          string
	}{
		"in time":             {[]error{nil}, nil, ""},
		"after its timeout":   {[]error{timeout}, []error{nil}, ""},
		"never":               {nil, nil, "open-calls"},
		"late":                {nil, []error{nil}, "shared-client"},
		"late, with an error": {nil, []error{timeout}, "shared-client"},
	} {
		for _, isSession := range []bool{false, true} {
			var stream bytes.Buffer
			recorder := &tribunal.Recorder{Stream: &stream}
			client := recorder.Client()
			if isSession {
				client = recorder.Session("ann")
			}

			write := client.Call("write", "x", 1)
			recorder.Client().Call("read", "x").Found(1, true)
			write.Done(nil)

			call := client.Call("write", "y", 2)
			for _, err := range one.before {
				call.Done(err)
			}
			client.Call("read", "x").Found(1, true)
			for _, err := range one.after {
				call.Done(err)
			}

			for _, history := range []io.WriterTo{recorder, strings.NewReader(text(t, recorder))} {
				if found := warnings(t, history); found != one.want {
					t.Errorf("%s, session %v: %q", name, isSession, found)
				}
			}
			if found := warnings(t, &stream); (found == "shared-client") != (one.want == "shared-client") {
				t.Errorf("%s, session %v: the stream gets %q", name, isSession, found)
			}
			if report, _ := failure(t, recorder, "--deny-warnings"); (report == "") != (one.want == "") {
				t.Errorf("%s, session %v: denied: %q", name, isSession, report)
			}
		}
	}
}

func TestANameIsOneProcess(t *testing.T) {
	var recorder tribunal.Recorder
	if ann := recorder.Session("ann"); ann != recorder.Session("ann") || ann == recorder.Session("bob") {
		t.Error("sessions and names do not correspond")
	}

	for name, want := range map[string]string{"0": `"0"`, "": `""`, `a"b`: `"a\"b"`} {
		recorder.Session(name).Call("write", "x", 1).Done(nil)
		if history := text(t, &recorder); !strings.Contains(history, `{"process":`+want+",") {
			t.Errorf("no process %s in\n%s", want, history)
		}
	}
}

func TestNamesThatWouldBeMisreadAreRefused(t *testing.T) {
	for _, name := range []string{"nemesis", "\xff"} {
		var recorder tribunal.Recorder
		recorder.Session(name).Call("write", "x", 1).Done(nil)

		var saved bytes.Buffer
		if _, err := recorder.WriteTo(&saved); err == nil || json.Valid(saved.Bytes()) {
			t.Errorf("%q: %v\n%s", name, err, saved.String())
		}
	}
}

type name string

func TestValues(t *testing.T) {
	needProgram(t)
	// Each row has one value in all its forms.
	values := [][]any{
		{nil, []byte(nil), (*int)(nil)},
		{"", []byte{}, name("")},
		{"a \"quoted\" \\ text,\nof two lines\x00", []byte("a \"quoted\" \\ text,\nof two lines\x00")},
		{"<Ünï, 世界 🎉 \u2028>", []byte("<Ünï, 世界 🎉 \u2028>"), json.RawMessage(`"<Ünï, 世界 🎉 \u2028>"`)},
		{"\xff", []byte{0xff}, name("\xff")},
		{"\xfe"},
		{"\ufffd"},
		{int64(1 << 53), uint64(1 << 53)},
		{int64(1<<53 + 1), big.NewInt(1<<53 + 1)},
		{int64(math.MaxInt64)},
		{uint64(math.MaxUint64)},
		{1, int8(1)},
		{true},
		{[]string{"a", "b"}, [][]byte{[]byte("a"), []byte("b")}, []any{"a", name("b")}},
		{[]string{"\xff"}},
		{[]string{"\xfe"}},
		{map[string]any{"a": 1}, struct {
			A int `json:"a"`
		}{1}},
	}
	var histories bytes.Buffer
	var want []string
	for i, written := range values {
		for j, read := range values {
			for k, form := range read {
				var recorder tribunal.Recorder
				client := recorder.Client()
				client.Call("write", written[0], written[0]).Done(nil)
				client.Call("read", written[0]).Returns(form, nil)
				fmt.Fprintf(&histories, `{"history":"%d, %d.%d"}`+"\n%s", i, j, k, text(t, &recorder))
				want = append(want, map[bool]string{true: "consistent", false: "violated"}[i == j])
			}
		}
	}
	results, err := tribunal.Results(&histories, "--spec=register")
	if err != nil || len(results) != len(want) {
		t.Fatalf("%d results of %d: %v", len(results), len(want), err)
	}
	for i, result := range results {
		if result.Verdict != want[i] {
			t.Errorf("row written, row and form read: %s: %s, not %s", result.History, result.Verdict, want[i])
		}
	}
}

func TestWhatHasNoJSON(t *testing.T) {
	var recorder tribunal.Recorder
	recorder.Client().Call("write", "x", make(chan int)).Done(nil)
	report, files := failure(t, &recorder)
	if !strings.Contains(report, "value: json: unsupported type: chan int") || len(files) != 1 {
		t.Errorf("%q %v", report, files)
	}
	if results, err := tribunal.Results(&recorder); err == nil {
		t.Errorf("results without an error: %v", results)
	}
}

func TestMembers(t *testing.T) {
	needProgram(t)
	for mode, want := range map[string]string{"shared": "consistent", "exclusive": "violated"} {
		var recorder tribunal.Recorder
		for i := 0; i < 2; i++ {
			recorder.Client().Call("acquire", nil, "L", tribunal.Members{"mode": mode}).Done(nil)
		}
		recorder.Client().Call("acquire", nil, tribunal.Members{"lock": "M"}).Returns(tribunal.Members{"fence": 7}, nil)
		if verdict := verdicts(t, &recorder); verdict != want {
			t.Errorf("%s: %s\n%s", mode, verdict, text(t, &recorder))
		}
	}
}

func TestVersions(t *testing.T) {
	needProgram(t)
	for version, want := range map[int]string{10: "violated", 20: "consistent"} {
		var stream bytes.Buffer
		recorder := tribunal.Recorder{Stream: &stream, Versions: tribunal.SparseVersions}
		ann := recorder.Session("ann")
		ann.Call("write", "x", 1).Returns(tribunal.Members{"version": 10}, nil)
		ann.Call("write", "x", 1).Returns(tribunal.Members{"version": 20}, nil)
		ann.Call("read", "x").Returns(tribunal.Members{"result": 1, "version": version}, nil)

		for _, history := range []io.WriterTo{&recorder, bytes.NewReader(stream.Bytes())} {
			if verdict := verdicts(t, history, "--model=client-centric"); verdict != want {
				t.Errorf("version %d: %s\n%s", version, verdict, text(t, &recorder))
			}
		}
	}
}

func TestLocks(t *testing.T) {
	needProgram(t)
	for how, want := range map[string]string{"lease": "consistent", "crash": "consistent", "long lease": "violated", "old fence": "violated"} {
		var stream bytes.Buffer
		recorder := tribunal.Recorder{Stream: &stream}
		ann, bob := recorder.Session("ann"), recorder.Session("bob")
		until, fence := time.Now().Add(time.Hour), 8
		if how == "lease" || how == "old fence" {
			until = time.Now()
		}
		if how == "old fence" {
			fence = 7
		}

		ann.Call("acquire", nil, "L", tribunal.Members{"until": until}).Returns(tribunal.Members{"fence": 7}, nil)
		ann.Call("write", "x", 1).Done(nil)
		ann.Call("read", "x").Returns(1, nil)
		bob.Call("acquire", nil, "L").Returns(false, nil)
		if how == "crash" {
			ann.Crash()
		}
		bob.Call("acquire", nil, "L").Returns(tribunal.Members{"fence": fence}, nil)
		bob.Call("read", "x").Returns(nil, nil)

		for _, history := range []io.WriterTo{&recorder, bytes.NewReader(stream.Bytes())} {
			if verdict := verdicts(t, history, "--model=release"); verdict != want {
				t.Errorf("%s: %s\n%s", how, verdict, text(t, &recorder))
			}
		}
	}
}

func TestStreamOutlivesTheTest(t *testing.T) {
	needProgram(t)
	var stream bytes.Buffer
	recorder := tribunal.Recorder{Stream: &stream}
	client := recorder.Client()
	client.Call("write", "x", 1).Done(nil)
	client.Call("read", "x").Found(nil, false)
	client.Call("write", "x", 2)
	if events := lines(t, stream.String()); len(events) != 5 || *events[3].Time < *events[2].Time {
		t.Errorf("%v", events)
	}
	client.Call("write", "x", 3).Done(nil)
	torn := bytes.NewReader(stream.Bytes()[:stream.Len()-20])
	results, err := tribunal.Results(torn)
	if err != nil || results[0].Verdict != "violated" || results[0].Operations != 4 {
		t.Errorf("%+v, %v", results, err)
	}
}

func TestStreamThatCannotBeWritten(t *testing.T) {
	recorder := tribunal.Recorder{Stream: full{}}
	recorder.Client().Call("read", "x").Found(nil, false)
	if report, _ := failure(t, &recorder); !strings.Contains(report, "disk full") {
		t.Errorf("%q", report)
	}
}

type full struct{}

func (full) Write([]byte) (int, error) { return 0, errors.New("disk full") }
