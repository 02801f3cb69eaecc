package tribunal

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"reflect"
	"sort"
	"strconv"
)

// Operations makes a history of porcupine's operations. They are taken as they are: values of any struct type with the fields
// ClientId, Input, Call, Output and Return.
//
// Describe records one operation, as the client of a Recorder would have done. Its times are those of the operation:
//
//	history := tribunal.Operations(operations, func(client *tribunal.Client, input, output any) {
//		in, out := input.(request), output.(response)
//		if in.isPut {
//			client.Call("write", in.key, in.value).Done(nil)
//		} else {
//			client.Call("read", in.key).Returns(out.value, nil)
//		}
//	})
//	tribunal.Check(t, history, "--initial=")
//
// An operation whose Return is math.MaxInt64 has never returned. An operation is left out if Describe makes no call for it.
// Use the option --initial for the initial state of porcupine's model.
//
// The operations of one ClientId are one process, in the order of their times, even if one starts at the instant when the last one
// ends. If they overlap, the ClientId names no real client, and only real time orders them.
//
// Describe may be nil if the exported fields of Input and Output describe the whole operation. This is true for the models of
// etcd's robustness tests, and for fields that are called Op, Key and Value.
func Operations[O any](operations []O, describe func(client *Client, input, output any)) io.WriterTo {
	if describe == nil {
		return encoded(operations)
	}

	recorder := new(Recorder)
	clients := map[int64][]span{}
	var ids []int64
	for _, operation := range operations {
		id, start, end := field(operation, "ClientId").Int(), field(operation, "Call").Int(), field(operation, "Return").Int()

		before := len(recorder.calls)
		describe(recorder.Client(), field(operation, "Input").Interface(), field(operation, "Output").Interface())
		if len(recorder.calls) == before {
			continue
		}

		if clients[id] == nil {
			ids = append(ids, id)
		}
		clients[id] = append(clients[id], newSpan(recorder.calls[before:], start, end))
	}

	next := 0
	for _, id := range ids {
		next = assignProcesses(clients[id], next)
	}
	return recorder
}

// A span is the calls that describe one operation, and its times.
type span struct {
	calls      []*Call
	start, end int64
	// Whether the outcome is unknown, so that the operation may still be running after its end.
	pending bool
}

// newSpan gives calls the times of their operation.
func newSpan(calls []*Call, start, end int64) span {
	s := span{calls: calls, start: start, end: end}
	for _, call := range calls {
		call.start, call.end = start, end
		if end == math.MaxInt64 || call.outcome == "" {
			call.outcome = "info"
		}
		s.pending = s.pending || call.outcome == "info"
	}
	return s
}

// assignProcesses numbers the processes of one ClientId from next on, and returns the first number that is still free.
func assignProcesses(spans []span, next int) int {
	sort.SliceStable(spans, func(i, j int) bool {
		if spans[i].start != spans[j].start {
			return spans[i].start < spans[j].start
		}
		return spans[i].end < spans[j].end
	})

	// Porcupine does not require that a client makes one call at a time, or even that it has a number. Calls that touch may
	// then be those of different threads, and one process would give them an order that they never had.
	sequential := true
	for i := 1; i < len(spans); i++ {
		if last := spans[i-1]; !last.pending && spans[i].start < last.end {
			sequential = false
		}
	}

	for i, s := range spans {
		if i > 0 && (spans[i-1].pending || !sequential && s.start <= spans[i-1].end) {
			next++
		}
		for _, call := range s.calls {
			call.process = strconv.Itoa(next)
		}
	}
	return next + 1
}

// field returns a field of a struct.
func field(operation any, name string) reflect.Value {
	value := reflect.Indirect(reflect.ValueOf(operation)).FieldByName(name)
	if !value.IsValid() {
		panic(fmt.Sprintf("tribunal: %T is no operation: it has no field %s", operation, name))
	}
	return value
}

// lines is a history that is already encoded, or the error that prevented this.
type lines struct {
	text []byte
	err  error
}

func (l lines) WriteTo(w io.Writer) (int64, error) {
	n, err := w.Write(l.text)
	if err == nil {
		err = l.err
	}
	return int64(n), err
}

// encoded returns the operations in JSON, one a line.
func encoded[O any](operations []O) lines {
	var text []byte
	for _, operation := range operations {
		line, err := encodeOperation(operation)
		if err != nil {
			// The marker keeps the lines so far from passing as a whole history.
			return lines{append(text, refused+"\n"...), fmt.Errorf("tribunal: %w", err)}
		}
		text = append(text, line+"\n"...)
	}
	return lines{text: text}
}

// encodeOperation returns the JSON of an operation. Only Input and Output must be faithful: other fields are not values.
func encodeOperation(operation any) (string, error) {
	input := field(operation, "Input").Interface()
	if text, _ := json.Marshal(input); string(text) == "{}" {
		return "", fmt.Errorf("%T has no exported fields, so Operations needs a function that describes it", input)
	}

	v := reflect.Indirect(reflect.ValueOf(operation))
	if isMarshaler(v.Type()) {
		return encoder{}.encode(v, 0)
	}

	var entries []entry
	for _, field := range structFields(v.Type()) {
		value, err := v.FieldByIndexErr(field.index)
		if err != nil || field.dropped != "" || !value.CanInterface() || field.omitEmpty && isEmpty(value) {
			continue
		}

		var text string
		if field.goName == "Input" || field.goName == "Output" {
			text, err = encoder{}.encode(value, 0)
		} else {
			var marshaled []byte
			marshaled, err = json.Marshal(value.Interface())
			text = string(marshaled)
		}
		if err != nil {
			return "", fmt.Errorf("%s: %w", field.goName, err)
		}
		entries = append(entries, entry{field.name, text})
	}

	return encodeObject(entries)
}
