package tribunal_test

import (
	"math"
	"math/rand"
	"reflect"
	"testing"

	tribunal "example.com/tribunal/go"
)

// The values of Op in porcupine's key-value model.
const (
	opGet = iota
	opPut
	opAppend
)

// describeKV is the function of the README, with the model's third operation.
func describeKV(client *tribunal.Client, input, output any) {
	switch in := input.(kvInput); in.Op {
	case opPut:
		client.Call("write", in.Key, in.Value).Done(nil)
	case opAppend:
		client.Call("append", in.Key, in.Value).Done(nil)
	default:
		client.Call("read", in.Key).Returns(output.(kvOutput).Value, nil)
	}
}

func stateAfter(state string, in kvInput) string {
	switch in.Op {
	case opPut:
		return in.Value
	case opAppend:
		return state + in.Value
	}
	return state
}

// isLinearizable tries all orders of the operations on one key. Like porcupine, it ignores ClientId, and
// takes operations that touch for concurrent.
func isLinearizable(state string, operations []Operation) bool {
	firstReturn := int64(math.MaxInt64)
	for _, operation := range operations {
		if operation.Return < firstReturn {
			firstReturn = operation.Return
		}
	}

	for i, operation := range operations {
		in := operation.Input.(kvInput)
		if operation.Call > firstReturn || in.Op == opGet && operation.Output.(kvOutput).Value != state {
			continue
		}

		rest := append(append([]Operation{}, operations[:i]...), operations[i+1:]...)
		if isLinearizable(stateAfter(state, in), rest) {
			return true
		}
	}
	return len(operations) == 0
}

// drawOperations draws what clients see of a store under a coarse clock. A read may be stale, and an update
// that timed out gets the end of the test as its Return, or none.
func drawOperations(random *rand.Rand, clients int, staleness float64) []Operation {
	kinds := []uint8{opGet, opPut, opGet, opAppend}[:2+2*random.Intn(2)]
	ticksPerStep := random.Float64()
	states := []string{""}

	var operations []Operation
	for step := 0; step < 8; step++ {
		in := kvInput{Op: kinds[random.Intn(len(kinds))], Key: "x"}
		if step == 7 {
			in.Op = opGet
		}

		tick := int64(float64(step) * ticksPerStep)
		operation := Operation{ClientId: random.Intn(clients), Output: kvOutput{}, Call: tick, Return: tick}

		state := states[len(states)-1]
		if in.Op != opGet {
			in.Value = string(rune('a' + step))
			states = append(states, stateAfter(state, in))
			operation.Return = []int64{tick, tick, tick, tick + 1, 99, math.MaxInt64}[random.Intn(6)]
		} else if random.Float64() < staleness {
			operation.Output = kvOutput{states[random.Intn(len(states))]}
		} else {
			operation.Output = kvOutput{state}
		}

		operation.Input = in
		operations = append(operations, operation)
	}
	return operations
}

// expectVerdict checks operations with and without a function that describes them.
func expectVerdict(t *testing.T, operations []Operation, want string) {
	t.Helper()
	for _, describe := range []func(*tribunal.Client, any, any){describeKV, nil} {
		history := tribunal.Operations(operations, describe)
		results, err := tribunal.Results(history, "--initial=", "--allow=untested")
		if err != nil || results[0].Verdict != want {
			t.Errorf("expected %s, found %+v, %v\n%s", want, results, err, text(t, history))
		}
	}
}

func TestWithoutClientIdsOnlyRealTimeOrders(t *testing.T) {
	needProgram(t)
	counts := map[string]int{}
	for seed := int64(0); seed < 60; seed++ {
		random := rand.New(rand.NewSource(seed))
		operations := drawOperations(random, 1, 0.7)
		random.Shuffle(len(operations), reflect.Swapper(operations))

		want := "violated"
		if isLinearizable("", operations) {
			want = "consistent"
		}

		expectVerdict(t, operations, want)
		counts[want]++
	}

	if counts["consistent"] < 10 || counts["violated"] < 10 {
		t.Errorf("the histories are too one-sided: %v", counts)
	}
}

func TestClientsOfACorrectStorePassWithTheirTimeouts(t *testing.T) {
	needProgram(t)
	for seed := int64(0); seed < 40; seed++ {
		expectVerdict(t, drawOperations(rand.New(rand.NewSource(seed)), 3, 0), "consistent")
	}
}

func TestAClientIdOrdersCallsThatTouch(t *testing.T) {
	needProgram(t)
	put := Operation{ClientId: 1, Input: kvInput{opPut, "x", "a"}, Output: kvOutput{}, Call: 5, Return: 5}
	miss := Operation{ClientId: 1, Input: kvInput{opGet, "x", ""}, Output: kvOutput{}, Call: 5, Return: 5}
	early := Operation{ClientId: 1, Input: kvInput{opGet, "x", ""}, Output: kvOutput{}, Call: 1, Return: 2}
	other := Operation{ClientId: 0, Input: kvInput{opGet, "x", ""}, Output: kvOutput{"a"}, Call: 8, Return: 9}

	expectVerdict(t, []Operation{early, put, miss, other}, "violated")
	// This list is not in the order of time, so it does not say which call of a tick came first.
	expectVerdict(t, []Operation{put, miss, early, other}, "consistent")
}

func TestASingleClientKeepsItsLock(t *testing.T) {
	needProgram(t)
	type input struct{ Op, Key string }
	operations := []Operation{
		{Input: input{"acquire", "L"}, Output: struct{}{}, Call: 1, Return: 2},
		{Input: input{"release", "L"}, Output: struct{}{}, Call: 2, Return: 3},
		{Input: input{"acquire", "L"}, Output: struct{}{}, Call: 3, Return: 3},
	}
	describeLock := func(client *tribunal.Client, in, _ any) { client.Call(in.(input).Op, "L").Done(nil) }

	for _, describe := range []func(*tribunal.Client, any, any){describeLock, nil} {
		if verdict := verdicts(t, tribunal.Operations(operations, describe)); verdict != "consistent" {
			t.Error(verdict)
		}
	}
}

func TestAppendsKeepTheNameOfWriteForAnotherDataType(t *testing.T) {
	needProgram(t)
	history := tribunal.Operations([]Operation{
		{Input: kvInput{opPut, "x", "a"}, Call: 1, Return: 2},
		{Input: kvInput{opAppend, "x", "b"}, Call: 3, Return: 4},
		{Input: kvInput{opGet, "x", ""}, Output: kvOutput{"ab"}, Call: 5, Return: 6},
	}, describeKV)

	for _, spec := range []string{"append-list", "testdata/file.rhai"} {
		if verdict := verdicts(t, history, "--spec", spec, "--initial="); verdict != "consistent" {
			t.Errorf("%s: %s", spec, verdict)
		}
	}
}
