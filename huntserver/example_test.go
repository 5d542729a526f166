package huntserver_test

import (
	"bufio"
	"fmt"
	"io"
	"math/rand"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/huntserver"
)

// These tests play the hunt's side of the protocol. The server is this program, started once more. They need only the standard
// library, because the test of the installation runs them in an empty module.

func TestMain(m *testing.M) {
	if server, is := servers[os.Getenv("HUNTSERVER_TEST")]; is {
		huntserver.Run(server())
	}
	os.Exit(m.Run())
}

type ping struct{ Term int }

var servers = map[string]func() huntserver.Server{
	// It calls n1 after a second, answers calls, and commits every command at once, except a write of 13.
	"plain": func() huntserver.Server {
		var node *huntserver.Node
		var index uint64
		return huntserver.Server{
			Start: func(n *huntserver.Node) {
				node = n
				fmt.Println("this must not reach the hunt")
				huntserver.Handle(n, "Ping", func(request ping, reply *ping) error {
					reply.Term = request.Term + 1
					return nil
				})
				huntserver.Answer(n, "Who", func(from string, _ ping) (string, error) { return from, nil })
				huntserver.Receive(n, "", func(from string, _ ping) { n.Send(from, "Drawn", rand.Int63()) })
				time.AfterFunc(time.Second, func() {
					var reply ping
					err := n.Call("n1", "Ping", ping{1}, &reply)
					n.Send("n2", "Result", fmt.Sprint(reply.Term, " ", err))
				})
			},
			Propose: func(command []byte) bool {
				if strings.Contains(string(command), `"value":13`) {
					return false
				}
				index++
				node.Apply(index, command)
				node.Restore(node.Snapshot())
				return true
			},
		}
	},
	"sleeps with a mutex": func() huntserver.Server {
		var mu sync.Mutex
		return huntserver.Server{Start: func(*huntserver.Node) {}, Propose: func([]byte) bool {
			mu.Lock()
			defer mu.Unlock()
			time.Sleep(time.Second)
			return true
		}}
	},
}

type session struct {
	*testing.T
	in  io.Writer
	out *bufio.Scanner
}

func start(t *testing.T, server, clock string) session {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-a-flag-of-its-own")
	cmd.Env = append(os.Environ(), "HUNTSERVER_TEST="+server, "TRACECHECK_CLOCK="+clock)
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	s := session{t, in, bufio.NewScanner(out)}
	s.give(0, "c0", `{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1","n2"]}`, `"init_ok"`)
	if clock == "virtual" {
		s.give(0, "c0", `{"type":"tick","seed":7}`, `{"idle":20000}`)
	}
	return s
}

// give sends a line, and expects one line in return for each of some texts. It returns the first.
func (s session) give(now time.Duration, src, body string, want ...string) (first string) {
	s.Helper()
	fmt.Fprintf(s.in, `{"now":%d,"src":%q,"dest":"n0","body":%s}`+"\n", now.Microseconds(), src, body)
	for i, text := range want {
		if s.out.Scan(); !strings.Contains(s.out.Text(), text) {
			s.Fatalf("after %s: got %q, want a line with %s", body, s.out.Text(), text)
		}
		if i == 0 {
			first = s.out.Text()
		}
	}
	return first
}

const tick, idle = `{"type":"tick"}`, `"idle"`

func TestTimersFollowTheVirtualClock(t *testing.T) {
	s := start(t, "plain", "virtual")
	s.give(999*time.Millisecond, "c0", tick, `{"idle":1019000}`)
	s.give(1019*time.Millisecond, "c0", tick, `"dest":"n1","body":{"type":"Ping","msg_id":1,"message":{"Term":1}}`, idle)
	s.give(time.Hour, "c0", tick, "n1 did not answer Ping within 1s", idle)
}

func TestCallsGetTheirReplies(t *testing.T) {
	s := start(t, "plain", "virtual")
	s.give(time.Second, "c0", tick, `"Ping"`, idle)
	s.give(time.Second, "n2", `{"type":"PingReply","in_reply_to":1,"message":{"Term":4}}`, idle)
	s.give(time.Second, "n1", `{"type":"PingReply","in_reply_to":1,"message":{"Term":5}}`, `"message":"5 `, idle)
	s.give(time.Second, "n1", `{"type":"Ping","msg_id":9,"message":{"Term":5}}`, `{"type":"PingReply","in_reply_to":9,"message":{"Term":6}}`, idle)
	s.give(time.Second, "n2", `{"type":"Who","msg_id":3,"message":{}}`, `{"type":"WhoReply","in_reply_to":3,"message":"n2"}`, idle)
}

func TestTheSeedDecidesRandomNumbers(t *testing.T) {
	draw := func() string {
		return start(t, "plain", "virtual").give(0, "n1", `{"type":"Draw","message":{}}`, `"Drawn"`)
	}
	if first, second := draw(), draw(); first != second {
		t.Fatalf("%s differs from %s", first, second)
	}
}

func TestRegisters(t *testing.T) {
	s := start(t, "plain", "virtual")
	for _, c := range [][2]string{
		{`{"type":"read","msg_id":1,"key":0}`, `"in_reply_to":1,"code":20`},
		{`{"type":"write","msg_id":2,"key":0,"value":5}`, `"write_ok"`},
		{`{"type":"cas","msg_id":3,"key":0,"from":4,"to":6}`, `"code":22`},
		{`{"type":"cas","msg_id":4,"key":0,"from":5,"to":6}`, `"cas_ok"`},
		{`{"type":"read","msg_id":5,"key":0}`, `"value":6`},
	} {
		s.give(0, "c1", c[0], `"applied"`, c[1], idle)
	}
	s.give(0, "c1", `{"type":"write","msg_id":6,"key":0,"value":13}`, `"code":11`, idle)
}

func TestRealClock(t *testing.T) {
	start(t, "plain", "").give(0, "c0", tick, `"type":"Ping"`)
}

func TestStoppedClockIsExplained(t *testing.T) {
	s := start(t, "sleeps with a mutex", "virtual")
	s.give(0, "c1", `{"type":"read","msg_id":1}`, idle)
	why := s.give(0, "c2", `{"type":"read","msg_id":2}`, `{"blocked":"a goroutine waits for a mutex in `)
	if !strings.Contains(why, "example_test.go:") {
		t.Fatalf("%s does not name the place", why)
	}
}
