package tribunal

import (
	"bytes"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"sync"
	"time"
	"unicode/utf8"
)

// Versions says how a system numbers its changes.
type Versions int

const (
	// NoVersions leaves versions unchecked.
	NoVersions Versions = iota
	// ConsecutiveVersions says that each write takes the next number.
	ConsecutiveVersions
	// SparseVersions says that numbers may be left out, as with timestamps.
	SparseVersions
)

// header returns the first line of a history with such versions.
func (v Versions) header() string {
	switch v {
	case ConsecutiveVersions:
		return `{"tribunal":1,"versions":true}` + "\n"
	case SparseVersions:
		return `{"tribunal":1,"versions":"sparse"}` + "\n"
	default:
		return `{"tribunal":1}` + "\n"
	}
}

// A Recorder records what the clients of a system ask and what they get. Its zero value is ready for use, by many goroutines.
type Recorder struct {
	// Fails reports whether an error proves that a call had no effect, as a refused connection does. After all other errors
	// nobody knows whether the call took effect. If Fails is nil, every error leaves the outcome unknown.
	Fails func(error) bool

	// Versions says that the member "version" of a call is evidence, and how the system counts: see Members.
	// Set it before the first call.
	Versions Versions

	// Stream gets a line of JSON for each call and for each answer, at the moment when it happens. If the test is killed, the
	// lines are still a history. It may be nil.
	Stream io.Writer

	// The named structs that were recorded: see encoder.
	structs sync.Map
	clock   clock

	lock  sync.Mutex
	calls []*Call
	// The lines of the crashes, by the number of calls before them.
	crashes   map[int]string
	processes int
	sessions  map[string]*Client
	err       error
	// The first process, in JSON, whose call was ended after its client had begun the next one.
	sharedClient string
	// Whether Operations has recorded appends. Their data type, append-list, calls a write "put".
	isOfKeyValueModel bool
}

// Client returns a new client. A client does one thing at a time, so each goroutine takes its own.
func (r *Recorder) Client() *Client { return &Client{recorder: r} }

// Session returns the client of this name, which stays one process across timeouts. Use it for models without real time, such as
// read-your-writes: they miss a stale read after a timeout if the client has become a new process.
//
// A session does one thing at a time, so each goroutine needs its own name. A name that is not UTF-8 makes the check fail, and so
// does "nemesis", whose events are read as faults.
func (r *Recorder) Session(name string) *Client {
	r.lock.Lock()
	defer r.lock.Unlock()
	if session := r.sessions[name]; session != nil {
		return session
	}

	session := &Client{recorder: r, name: quote(name)}
	if name == "nemesis" || !utf8.ValidString(name) {
		session.name = refused
		r.keep(fmt.Errorf(`the session %q needs another name: any in UTF-8 but "nemesis"`, name))
	}

	if r.sessions == nil {
		r.sessions = map[string]*Client{}
	}
	r.sessions[name] = session
	return session
}

// WriteTo writes the history in JSON Lines: one operation a line, with a header only for Versions. A call that has not ended
// is of unknown outcome. Annotations at the end tell the program of such calls, and of a shared client.
func (r *Recorder) WriteTo(w io.Writer) (int64, error) { return r.write(w, r.neededHeader(), false) }

// neededHeader returns the header, if the operations would be misread without it.
func (r *Recorder) neededHeader() string {
	if r.Versions == NoVersions {
		return ""
	}
	return r.Versions.header()
}

// write writes the history under a header. For a data type that the user has chosen, it renames no function.
func (r *Recorder) write(w io.Writer, header string, hasChosenType bool) (int64, error) {
	lines := bytes.NewBufferString(header)
	openCalls := 0
	r.lock.Lock()
	for index, call := range r.calls {
		lines.WriteString(r.crashes[index])
		if !call.isEnded {
			openCalls++
		}

		members := call.members
		if r.isOfKeyValueModel && !hasChosenType && call.function == "write" {
			members = bytes.Replace(members, []byte(`"f":"write"`), []byte(`"f":"put"`), 1)
		}

		fmt.Fprintf(lines, `{"process":%s%s,"start":%d`, call.process, members, call.start)
		switch call.outcome {
		case "ok":
			fmt.Fprintf(lines, `,"end":%d`, call.end)
		case "fail":
			fmt.Fprintf(lines, `,"end":%d,"outcome":"fail"`, call.end)
		default:
			lines.WriteString(`,"outcome":"info"`)
		}
		lines.WriteString("}\n")
	}
	lines.WriteString(r.crashes[len(r.calls)])

	if openCalls > 0 {
		lines.WriteString(annotation("open_calls", strconv.Itoa(openCalls)))
	}
	if r.sharedClient != "" {
		lines.WriteString(annotation("shared_client", r.sharedClient))
	}
	err := r.err
	r.lock.Unlock()

	n, failed := lines.WriteTo(w)
	if failed != nil {
		return n, failed
	}
	return n, err
}

// annotation returns a line that tells the program what the operations do not show. The value is JSON.
func annotation(fact, value string) string {
	return `{"event":"annotation","` + fact + `":` + value + "}\n"
}

// stream writes an event of a call. The caller has the lock.
func (r *Recorder) stream(event string, call *Call, time int64) {
	if r.Stream == nil {
		return
	}
	_, err := fmt.Fprintf(r.Stream, `{"type":"%s","process":%s%s,"time":%d}`+"\n", event, call.process, call.members, time)
	r.keep(err)
}

// keep remembers the first error: WriteTo returns it, so an incomplete history never passes a check.
func (r *Recorder) keep(err error) {
	if r.err == nil && err != nil {
		r.err = fmt.Errorf("tribunal: the recording is not complete: %w", err)
	}
}

// noteSharedClient records that a client had two calls in flight. The caller has the lock.
func (r *Recorder) noteSharedClient(process string) {
	if r.sharedClient != "" {
		return
	}

	r.sharedClient = process
	if r.Stream != nil {
		_, err := io.WriteString(r.Stream, annotation("shared_client", process))
		r.keep(err)
	}
}

// A Client makes one call at a time.
type Client struct {
	recorder *Recorder
	// The name of a session in JSON; empty for other clients.
	name string
	last *Call
}

// Call begins a call. The function f, the key and the value have the names and the meaning that they have in the history:
//
//	client.Call("write", "x", 1)
//	client.Call("read", "x")
//	client.Call("cas", "x", 1, 2)
//	client.Call("enqueue", nil, "job")
//
// Several values are a list. Where there is only one object, the key may be nil. Values are recorded as they are now.
// A value that cannot be recorded faithfully, such as NaN or a struct with data in unexported fields, makes the check fail.
//
// If the client's last call has no known end, the client goes on as a new process. A session keeps its process: if its last call
// has not ended, that call's outcome stays unknown. A call that is ended after the next one of its client has
// begun gets the warning shared-client.
func (c *Client) Call(f string, key any, value ...any) *Call {
	r := c.recorder

	asked := r.newMembers()
	asked.add("f", f)
	if key != nil {
		asked.add("key", key)
	}
	var values []any
	for _, one := range value {
		if more, ok := one.(Members); ok {
			asked.add("", more)
		} else {
			values = append(values, one)
		}
	}
	if len(values) == 1 {
		asked.add("value", values[0])
	} else if len(values) > 1 {
		asked.add("value", values)
	}

	r.lock.Lock()
	defer r.lock.Unlock()
	r.keep(asked.err)
	if c.name != "" && c.last != nil && c.last.outcome == "" {
		// The calls of one process must not overlap.
		c.last.outcome = "info"
		r.stream("info", c.last, r.clock.now())
	}

	call := &Call{client: c, function: f, process: c.nextProcess(), members: asked.text}
	c.last = call
	if header := r.neededHeader(); len(r.calls) == 0 && r.Stream != nil && header != "" {
		_, err := io.WriteString(r.Stream, header)
		r.keep(err)
	}
	r.calls = append(r.calls, call)
	r.stream("invoke", call, r.clock.now())
	// Take the time as late as possible, because the work above is not part of the call.
	call.start = r.clock.now()
	return call
}

// Crash records that the client has crashed. The locks that it holds may then pass to others, which publishes none of its writes.
// End its call first, if it has one.
func (c *Client) Crash() {
	r := c.recorder
	r.lock.Lock()
	defer r.lock.Unlock()
	if c.last == nil {
		return
	}

	line := fmt.Sprintf(`{"event":"crash","process":%s,"time":%d}`+"\n", c.last.process, r.clock.now())
	if r.crashes == nil {
		r.crashes = map[int]string{}
	}
	r.crashes[len(r.calls)] += line
	if r.Stream != nil {
		_, err := io.WriteString(r.Stream, line)
		r.keep(err)
	}
}

// nextProcess returns the process of the client's next call. The caller has the lock.
func (c *Client) nextProcess() string {
	if c.name != "" {
		return c.name
	}
	if c.last != nil && c.last.hasKnownOutcome() {
		return c.last.process
	}

	c.recorder.processes++
	return strconv.Itoa(c.recorder.processes - 1)
}

// A Call is a call that has begun. End it when the system has answered:
//
//	call := client.Call("read", "x")
//	value, err := store.Get("x")
//	call.Returns(value, err)
//
// One line does the same, because Go calls the functions of a line from left to right:
//
//	client.Call("read", "x").Returns(store.Get("x"))
//
// This holds for function calls only: Go may look up m["x"] before it begins the call, so that needs a line of its own.
//
// A call that nobody ends is of unknown outcome, and gets the warning open-calls.
// Only the first end of a call counts.
type Call struct {
	client     *Client
	function   string
	process    string // in JSON
	members    []byte
	start, end int64
	// What the history calls the outcome; empty until the call ends.
	outcome string
	// Whether its caller has ended it. The next call of its session may have set the outcome before that.
	isEnded bool
}

func (c *Call) now() int64 { return c.client.recorder.clock.now() }

func (c *Call) hasKnownOutcome() bool { return c.outcome == "ok" || c.outcome == "fail" }

// Done ends a call that returns nothing but an error. If err is not nil, nobody knows whether the call took effect, unless
// Recorder.Fails reports that it had no effect.
func (c *Call) Done(err error) { c.finish(c.now(), "result", Members{}, err) }

// Returns ends a call with what it returned. If err is not nil, the result is ignored, and err is treated as in Done.
//
// The result of a cas is whether it matched. If a read found nothing, the result is nil, and err must be nil, too: an error
// would mean that the outcome is unknown.
func (c *Call) Returns(result any, err error) { c.finish(c.now(), "result", result, err) }

// Found ends a call that returned a value and whether there was one, as Load of a sync.Map does.
//
// For a write or a delete, that is the value that was there before, as in Swap and LoadAndDelete.
func (c *Call) Found(value any, ok bool) {
	end := c.now()
	if !ok {
		value = nil
	}

	// As a result, 0, false and nil could also say that the update was refused, or has no result.
	field := "result"
	if c.function == "write" || c.function == "delete" {
		field = "previous"
	}
	c.finish(end, field, value, nil)
}

func (c *Call) finish(end int64, field string, result any, err error) {
	r := c.client.recorder
	var outcome string
	answered := r.newMembers()
	switch {
	case err == nil:
		outcome = "ok"
		answered.add(field, result)
	case r.Fails != nil && r.Fails(err):
		outcome = "fail"
	default:
		outcome = "info"
	}

	r.lock.Lock()
	defer r.lock.Unlock()
	if !c.isEnded && c.client.last != c {
		r.noteSharedClient(c.process)
	}
	c.isEnded = true
	if c.outcome != "" {
		return
	}

	r.keep(answered.err)
	c.end, c.outcome = end, outcome
	c.members = append(c.members, answered.text...)
	r.stream(outcome, c, end)
}

// Members are further members of an operation, by the names that they have in the history. They may appear among the values of
// Client.Call, and in the place of the result of Call.Returns:
//
//	client.Call("acquire", nil, tribunal.Members{"lock": "L", "mode": "shared"})
//	call.Returns(tribunal.Members{"result": value, "version": revision}, err)
//
// The end of a lease is a time.Time, as in Members{"until": time.Now().Add(ttl)}.
type Members map[string]any

// members are fields of an operation in JSON, each with a comma in front.
type members struct {
	encoder encoder
	clock   *clock
	text    []byte
	err     error
}

func (r *Recorder) newMembers() members {
	return members{encoder: encoder{structs: &r.structs}, clock: &r.clock}
}

// refused stands for a value that cannot be recorded. It is not JSON, so a saved or streamed history cannot pass either.
const refused = "<refused>"

// add adds a field, or, if the value is a Members, all fields in it.
func (m *members) add(name string, value any) {
	if several, ok := value.(Members); ok {
		for name, value := range several {
			m.add(name, value)
		}
		return
	}

	if until, ok := value.(time.Time); ok && name == "until" {
		value = m.clock.at(until)
	}

	text, err := m.encoder.encode(reflect.ValueOf(value), 0)
	if !utf8.ValidString(name) {
		err = fmt.Errorf("the name %q is not UTF-8", name)
	}
	if err != nil {
		text = refused
		if m.err == nil {
			m.err = fmt.Errorf("%s: %w", name, err)
		}
	}

	m.text = append(m.text, ","+quote(name)+":"+text...)
}
