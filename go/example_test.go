package tribunal_test

import (
	"fmt"
	"sync"

	tribunal "example.com/tribunal/go"
)

func ExampleCheck() {
	var store sync.Map
	var recorder tribunal.Recorder
	client, other := recorder.Client(), recorder.Client()

	call := client.Call("write", "x", 1)
	store.Store("x", 1)
	call.Done(nil)

	other.Call("read", "x").Found(store.Load("x"))
	client.Call("read", "x").Found(store.Load("x"))

	tribunal.Check(t, &recorder, "--model=linearizable,sequential")
	// Output: passed
}

func ExampleResults() {
	var recorder tribunal.Recorder
	client, other := recorder.Client(), recorder.Client()
	client.Call("write", "x", 1).Done(nil)
	client.Call("write", "x", 2).Done(nil)
	other.Call("read", "x").Returns(1, nil) // from a cache, perhaps

	results, err := tribunal.Results(&recorder, "--model=linearizable,sequential")
	if err != nil {
		fmt.Println(err)
	}
	for _, result := range results {
		fmt.Println(result.Model, result.Verdict)
	}
	// Output:
	// linearizable violated
	// sequential consistent
}

func ExampleOperations() {
	// What a test for porcupine has recorded: values of porcupine.Operation.
	operations := []Operation{
		{ClientId: 0, Input: request{isPut: true, key: "x", value: "a"}, Call: 10, Output: response{}, Return: 25},
		{ClientId: 1, Input: request{key: "x"}, Call: 12, Output: response{value: "a"}, Return: 14},
		{ClientId: 1, Input: request{key: "x"}, Call: 30, Output: response{value: "a"}, Return: 35},
	}

	history := tribunal.Operations(operations, func(client *tribunal.Client, input, output any) {
		in, out := input.(request), output.(response)
		if in.isPut {
			client.Call("write", in.key, in.value).Done(nil)
		} else {
			client.Call("read", in.key).Returns(out.value, nil)
		}
	})
	tribunal.Check(t, history, "--initial=") // instead of porcupine.CheckOperations(model, operations)
	// Output: passed
}

// Operation has the fields of porcupine's.
type Operation struct {
	ClientId int
	Input    interface{}
	Call     int64
	Output   interface{}
	Return   int64
}

type request struct {
	isPut      bool
	key, value string
}

type response struct{ value string }

// In a test, t is its *testing.T.
var t printer

type printer struct{}

func (printer) Helper()                           {}
func (printer) Name() string                      { return "Example" }
func (printer) Logf(format string, args ...any)   { fmt.Println("passed") }
func (printer) Errorf(format string, args ...any) { fmt.Printf(format+"\n", args...) }
