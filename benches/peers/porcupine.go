// Checks a history in tribunal's format by porcupine: says consistent, violated or unknown.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"

	"github.com/anishathalye/porcupine"
)

// A line of the history: an operation, or the header.
type line struct {
	Spec    string          `json:"spec"`
	Process int             `json:"process"`
	F       string          `json:"f"`
	Value   json.RawMessage `json:"value"`
	Ok      bool            `json:"ok"`
	Start   int64           `json:"start"`
	End     int64           `json:"end"`
	Outcome string          `json:"outcome"`
}

// What a call does, with its result. No value is -1; whatever was lost is right.
type call struct {
	f        string
	from, to int
	ok, lost bool
}

func main() {
	file, err := os.Open(os.Args[1])
	if err != nil {
		panic(err)
	}
	lines := bufio.NewScanner(file)
	var spec string
	var history []porcupine.Operation
	for lines.Scan() {
		var read line
		if err := json.Unmarshal(lines.Bytes(), &read); err != nil {
			panic(err)
		}
		if read.F == "" {
			spec = read.Spec
			continue
		}
		if read.Outcome == "fail" {
			continue
		}
		if read.Outcome == "info" {
			// At the end it is in nobody's way, if it never happened.
			read.End = math.MaxInt64
		}
		history = append(history, porcupine.Operation{
			ClientId: read.Process, Input: call{f: read.F}, Call: read.Start, Output: result(read), Return: read.End,
		})
	}
	switch porcupine.CheckOperationsTimeout(model(spec), history, 0) {
	case porcupine.Ok:
		fmt.Println("consistent")
	case porcupine.Illegal:
		fmt.Println("violated")
	default:
		fmt.Println("unknown")
	}
}

// The call as it went.
func result(read line) call {
	done := call{f: read.F, from: -1, to: -1, ok: read.Ok, lost: read.Outcome == "info"}
	var pair []*int
	var one *int
	if json.Unmarshal(read.Value, &pair) == nil && len(pair) == 2 {
		done.from, done.to = number(pair[0]), number(pair[1])
	} else if json.Unmarshal(read.Value, &one) == nil {
		done.from = number(one)
		done.to = done.from
	}
	return done
}

func number(value *int) int {
	if value == nil {
		return -1
	}
	return *value
}

// The data types, on values that are never changed in place.
func model(spec string) porcupine.Model {
	var initial []int
	step := containers
	if spec == "register" {
		initial, step = []int{-1}, register
	}
	return porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, _, output any) (bool, any) {
			after, ok := step(state.([]int), output.(call))
			return ok, after
		},
		Equal: func(a, b any) bool { return slices.Equal(a.([]int), b.([]int)) },
	}
}

func register(state []int, done call) ([]int, bool) {
	switch {
	case done.f == "write":
		return []int{done.to}, true
	case done.lost && (done.f == "read" || state[0] != done.from):
		return state, true
	}
	return []int{done.to}, state[0] == done.from
}

func containers(state []int, done call) ([]int, bool) {
	first, last := 0, len(state)-1
	place, in := slices.BinarySearch(state, done.to)
	switch done.f {
	case "enqueue", "push":
		return append(slices.Clone(state), done.to), true
	case "insert":
		return slices.Insert(slices.Clone(state), place, done.to), true
	case "contains":
		return state, done.ok == in || done.lost
	case "add":
		if (done.ok || done.lost) && !in {
			return slices.Insert(slices.Clone(state), place, done.to), true
		}
		return state, done.ok != in || done.lost
	case "remove":
		if (done.ok || done.lost) && in {
			return slices.Delete(slices.Clone(state), place, place+1), true
		}
		return state, done.ok == in || done.lost
	case "dequeue":
		last = first
	}
	// Something is taken from one of the ends.
	if len(state) == 0 {
		return state, done.to == -1 || done.lost
	}
	return slices.Delete(slices.Clone(state), last, last+1), state[last] == done.to || done.lost
}
