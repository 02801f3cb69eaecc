package tribunal

import (
	"sync"
	"time"
)

// epoch is where the real time of all recorders begins. Times since then are monotonic, whatever happens to the wall clock.
var epoch = time.Now()

// A clock gives each event of a recorder a time in nanoseconds that is later than all before it. So a call that ended before
// another began precedes it in the history, and calls that ran together overlap, even if the clock of package time is coarse or
// stands still.
//
// Leases need durations, too. Each bubble of testing/synctest has a fake clock that starts in the year 2000, so this clock adds up
// how far the real and the fake readings have advanced.
type clock struct {
	lock sync.Mutex
	// The latest readings outside and inside a bubble; zero before the first one.
	real, fake time.Time
	elapsed    time.Duration
	lastEvent  int64
}

// now returns the time of an event that happens now.
func (c *clock) now() int64 {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.advance()

	c.lastEvent++
	if int64(c.elapsed) > c.lastEvent {
		c.lastEvent = int64(c.elapsed)
	}
	return c.lastEvent
}

// at converts an instant on the caller's clock, such as the end of a lease.
func (c *clock) at(instant time.Time) int64 {
	c.lock.Lock()
	defer c.lock.Unlock()
	reading := c.advance()
	return int64(instant.Sub(reading.Add(-c.elapsed)))
}

// advance adds the time that has passed on the caller's clock, and returns its reading. The caller has the lock.
func (c *clock) advance() time.Time {
	reading := time.Now()
	previous := &c.real
	if isFake(reading) {
		previous = &c.fake
	} else if c.real.IsZero() && c.fake.IsZero() {
		c.real = epoch
	}

	// A reading goes back if it is from another bubble.
	if !previous.IsZero() && reading.After(*previous) {
		c.elapsed += reading.Sub(*previous)
	}
	*previous = reading
	return reading
}

// isFake reports whether a result of time.Now is from a bubble. Only there it has no monotonic reading for Round to strip.
func isFake(reading time.Time) bool { return reading == reading.Round(0) }
