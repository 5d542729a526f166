package toyraft

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"time"
)

// `tracecheck hunt` can run a server on a virtual clock, so that its runs do not depend on real time. The server then starts no timer of
// its own. It tells the hunt when it wants to wake up, and the hunt sends it a "tick" message at that time.

// runVirtual is the server's main loop on that clock. Each message after init carries the current time. The server handles it, and then
// prints {"idle":T}, where T is the time in microseconds at which its timer is due.
func (s *server) runVirtual(in io.Reader) {
	for lines := json.NewDecoder(in); s.out.Flush() == nil; {
		var m envelope
		if lines.Decode(&m) != nil {
			return
		}
		isInit := s.name == ""
		s.now = time.Duration(m.Now) * time.Microsecond
		if s.handle(m); !isInit {
			fmt.Fprintf(s.out, `{"idle":%d}`+"\n", s.wake.Microseconds())
		}
	}
}

func (s *server) wakeIn(delay time.Duration) {
	if s.wake = s.now + delay; !s.Virtual {
		s.timer.Reset(delay)
	}
}

// tick fires the timer. The first tick after a start of the process only brings the seed for the random timeouts, and sets the timer.
func (s *server) tick(seed uint64) {
	if seed == 0 {
		s.timeOut()
		return
	}
	s.Rand = rand.New(rand.NewPCG(seed, 0))
	s.resetTimer()
}
