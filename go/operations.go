package tribunal

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"reflect"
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
// Describe may be nil if the exported fields of Input and Output describe the whole operation. This is true for the models of
// etcd's robustness tests, and for fields that are called Op, Key and Value.
func Operations[O any](operations []O, describe func(client *Client, input, output any)) io.WriterTo {
	if describe == nil {
		return encoded(operations)
	}
	recorder := new(Recorder)
	clients, ends := map[int64]*Client{}, map[int64]int64{}
	for _, operation := range operations {
		id, start, end := field(operation, "ClientId").Int(), field(operation, "Call").Int(), field(operation, "Return").Int()
		// Porcupine does not require that a client makes one call at a time, or even that it has a number.
		if clients[id] == nil || start <= ends[id] {
			clients[id] = recorder.Client()
		}
		ends[id] = end
		before := len(recorder.calls)
		describe(clients[id], field(operation, "Input").Interface(), field(operation, "Output").Interface())
		for _, call := range recorder.calls[before:] {
			call.start, call.end = start, end
			if end == math.MaxInt64 {
				call.outcome = "info"
			}
		}
	}
	return recorder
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
		line, err := json.Marshal(operation)
		if err != nil {
			return lines{text, err}
		}
		input := field(operation, "Input").Interface()
		if told, _ := json.Marshal(input); string(told) == "{}" {
			return lines{text, fmt.Errorf("tribunal: %T has no exported fields, so Operations needs a function that describes it", input)}
		}
		text = append(append(text, line...), '\n')
	}
	return lines{text: text}
}
