//go:build go1.25

// Bubbles need the timers of Go 1.23, and go.mod names an older version.
//go:debug asynctimerchan=0

package tribunal_test

import (
	"bytes"
	"io"
	"math/rand"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	tribunal "example.com/tribunal/go"
)

func TestCheckInABubble(t *testing.T) {
	needProgram(t)
	record := func(last int) *tribunal.Recorder {
		recorder := new(tribunal.Recorder)
		ann, bob := recorder.Client(), recorder.Client()
		ann.Call("write", "x", 1).Done(nil)
		write := ann.Call("write", "x", 2)
		bob.Call("read", "x").Returns(1, nil)
		write.Done(nil)
		bob.Call("read", "x").Returns(last, nil)
		return recorder
	}

	synctest.Test(t, func(t *testing.T) {
		tribunal.Check(t, record(2))
		if report, _ := failure(t, record(1)); !strings.Contains(report, "VIOLATED") {
			t.Errorf("the stale read gets %q", report)
		}
	})
}

// Each step begins or ends a call, outside a bubble or in a new one. The history must have the order of the steps.
func TestEventsKeepTheirOrderAcrossBubbles(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	for run := 0; run < 20; run++ {
		var recorder tribunal.Recorder
		var calls []*tribunal.Call
		var steps []int
		for i := 0; i < 40; i++ {
			steps = append(steps, i, i)
			calls = append(calls, nil)
		}
		random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })

		for _, i := range steps {
			step := func() {
				if calls[i] == nil {
					calls[i] = recorder.Client().Call("write", "x", i)
				} else {
					calls[i].Done(nil)
				}
			}
			if random.Intn(3) == 0 {
				step()
				continue
			}
			synctest.Test(t, func(*testing.T) {
				time.Sleep(time.Duration(random.Intn(3)) * time.Hour)
				step()
			})
		}

		times := map[int][]int64{}
		for _, line := range lines(t, text(t, &recorder)) {
			times[int(line.Value.(float64))] = []int64{*line.Start, *line.End}
		}
		last := int64(-1)
		for _, i := range steps {
			if times[i][0] <= last {
				t.Fatalf("call %d is out of order in %v:\n%s", i, steps, text(t, &recorder))
			}
			last, times[i] = times[i][0], times[i][1:]
		}
	}
}

func TestConcurrentCallsInSeveralBubblesAreNotBlamed(t *testing.T) {
	needProgram(t)
	var store sync.Map
	var stream bytes.Buffer
	recorder := tribunal.Recorder{Stream: &stream}
	work := func(id int, pause time.Duration) {
		client := recorder.Client()
		for n := 0; n < 100; n++ {
			write := client.Call("write", "x", 100*id+n)
			time.Sleep(pause)
			store.Store("x", 100*id+n)
			write.Done(nil)

			read := client.Call("read", "x")
			value, ok := store.Load("x")
			time.Sleep(pause)
			read.Found(value, ok)
		}
	}

	var all sync.WaitGroup
	all.Go(func() { work(0, 0) })
	for _, id := range []int{1, 3} {
		all.Go(func() {
			synctest.Test(t, func(*testing.T) {
				var clients sync.WaitGroup
				clients.Go(func() { work(id, time.Second) })
				clients.Go(func() { work(id+1, time.Duration(id)*time.Second) })
				clients.Wait()
			})
		})
	}
	all.Wait()

	for _, history := range []io.WriterTo{&recorder, &stream} {
		if verdict := verdicts(t, history); verdict != "consistent" {
			t.Errorf("%s\n%s", verdict, text(t, &recorder))
		}
	}
}

func TestALeaseEndsByTheClockOfItsBubble(t *testing.T) {
	needProgram(t)
	for wait, want := range map[time.Duration]string{time.Minute: "consistent", time.Minute - time.Microsecond: "violated"} {
		var recorder tribunal.Recorder
		ann, bob := recorder.Session("ann"), recorder.Session("bob")
		ann.Call("write", "y", 1).Done(nil)
		synctest.Test(t, func(*testing.T) {
			time.Sleep(time.Hour)
			ann.Call("write", "y", 2).Done(nil)
		})

		synctest.Test(t, func(*testing.T) {
			ann.Call("acquire", nil, "L", tribunal.Members{"until": time.Now().Add(time.Minute)}).Done(nil)
			ann.Call("write", "x", 1).Done(nil)
			ann.Call("read", "x").Returns(1, nil)
			time.Sleep(wait)
			bob.Call("acquire", nil, "L").Done(nil)
			bob.Call("read", "x").Returns(nil, nil)
		})

		if verdict := verdicts(t, &recorder, "--model=release"); verdict != want {
			t.Errorf("after %v: %s\n%s", wait, verdict, text(t, &recorder))
		}
	}
}
