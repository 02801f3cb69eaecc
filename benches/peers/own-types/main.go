// Checks a history of the file system or the cache by porcupine: own-types files|cache HISTORY
package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

type line struct {
	Process    int
	F          string
	Value      [2]int32
	Result     *int32
	Start, End int64
}

func (l line) allows(result int32) bool { return l.Result == nil || *l.Result == result }

func hash(numbers []int32) uint64 {
	sum := uint64(0)
	for _, number := range numbers {
		sum = (sum ^ uint64(number)) * 0x100000001b3
	}
	return sum
}

type files [200]int32

var filesModel = porcupine.Model{
	Init: func() any { return files{} },
	Hash: func(state any) uint64 { all := state.(files); return hash(all[:]) },
	Step: func(state, input, _ any) (bool, any) {
		all, call := state.(files), input.(line)
		content := all[call.Value[0]]
		switch {
		case !call.allows(content):
			return false, state
		case call.F == "create" && content == 0:
			all[call.Value[0]] = call.Value[1]
		case call.F == "rename" && content != 0:
			all[call.Value[0]] = 0
			all[call.Value[1]] = content
		default:
			return true, state
		}
		return true, all
	},
}

// Keys and values in turn, the newest first. An empty place has the value 0.
type cache [8]int32

var cacheModel = porcupine.Model{
	Init: func() any { return cache{} },
	Hash: func(state any) uint64 { all := state.(cache); return hash(all[:]) },
	Step: func(state, input, _ any) (bool, any) {
		all, call := state.(cache), input.(line)
		entry, found, place := call.Value, int32(0), len(all)-2
		for at := 0; at < len(all); at += 2 {
			if all[at] == entry[0] && all[at+1] != 0 {
				found, place = all[at+1], at
			}
		}

		if call.F == "get" {
			if !call.allows(found) || found == 0 {
				return call.allows(found), state
			}
			entry[1] = found
		}
		copy(all[2:place+2], all[:place])
		copy(all[:], entry[:])
		return true, all
	},
}

func main() {
	file, err := os.Open(os.Args[2])
	if err != nil {
		panic(err)
	}

	var operations []porcupine.Operation
	for lines := json.NewDecoder(file); lines.More(); {
		call := line{End: math.MaxInt64}
		if err := lines.Decode(&call); err != nil {
			panic(err)
		}
		operations = append(operations, porcupine.Operation{ClientId: call.Process, Input: call, Call: call.Start, Return: call.End})
	}

	model := map[string]porcupine.Model{"files": filesModel, "cache": cacheModel}[os.Args[1]]
	fmt.Println(map[bool]string{true: "consistent", false: "violated"}[porcupine.CheckOperations(model, operations)])
}
