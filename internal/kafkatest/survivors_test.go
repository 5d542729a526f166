package kafkatest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// survivors brings the controllers into bad states, starts them as `tracecheck survivors` says, and counts the writes that
// are left. A write is a setting of a broker, so that no broker has to run.
func survivors(t *testing.T, r Release, check *checker) {
	folder := t.TempDir()
	if *keep != "" {
		folder = filepath.Join(*keep, filepath.Base(t.Name()))
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := NewCluster(r, folder, Options{})
	must(err)
	defer c.Close()
	q := &controllers{Cluster: c}
	must(steps(q.start(1, 2, 3), q.write(3), q.shelve("early"), q.start(1, 2, 3), q.write(3), q.shelve("current")))
	acknowledged := q.written

	for _, s := range []struct {
		name, advice string
		disks        []string // the moment of the disk of each controller; empty if it is gone
		damage       func(segment []byte) []byte
	}{
		{"two-old-copies", "restart", []string{"early", "early", "current"}, nil},
		{"torn-write", "restart", []string{"current", "current", ""}, func(b []byte) []byte { return append(b, b[:70]...) }},
		{"flipped-length", "restart", []string{"current", "current", "current"}, func(b []byte) []byte { b[8] ^= 0x40; return b }},
		{"minority-left", "keep", []string{"", "", "current"}, nil},
	} {
		args := []string{"survivors", "-o", "json"}
		for i, n := range c.Controllers {
			n.Kill()
			must(n.Wipe())
			if s.disks[i] != "" {
				must(run("cp", "-a", n.file(s.disks[i]), n.file("data"))())
				args = append(args, n.file("data"))
			}
		}
		if s.damage != nil {
			path := filepath.Join(c.Controllers[0].Metadata(), "00000000000000000000.log")
			segment, err := os.ReadFile(path)
			must(errors.Join(err, os.WriteFile(path, s.damage(segment), 0o644)))
		}
		var answer struct {
			Advice, Headline string
			Steps            []string
		}
		out, status := exec.Command(check.binary, args...).Output()
		must(json.Unmarshal(out, &answer))
		if answer.Advice != s.advice {
			t.Fatalf("%s: want %s, got %s", s.name, s.advice, out)
		}
		kept := "nothing is started"
		if answer.Advice == "restart" {
			for _, step := range answer.Steps {
				if strings.HasPrefix(step, "Start ") || strings.Contains(step, "Only then start") {
					must(steps(q.start(nodesIn(step)...), q.write(1)))
				}
			}
			left, err := q.count(acknowledged)
			must(err)
			if left != acknowledged {
				t.Errorf("%s: %d of %d writes are left", s.name, left, acknowledged)
			}
			kept = fmt.Sprintf("kept %d of %d", left, acknowledged)
		}
		t.Logf("%s: exit %d, %s | %s", s.name, exitCode(status), kept, answer.Headline)
	}
}

func nodesIn(step string) (ids []int) {
	for _, match := range regexp.MustCompile(`node (\d+)`).FindAllStringSubmatch(step, -1) {
		id, _ := strconv.Atoi(match[1])
		ids = append(ids, id)
	}
	return ids
}

// controllers is a cluster whose broker does not run.
type controllers struct {
	*Cluster
	written int
}

func (q *controllers) start(ids ...int) func() error {
	return func() (err error) {
		for _, id := range ids {
			err = errors.Join(err, q.Controllers[id-1].Start())
		}
		return err
	}
}

// shelve kills the controllers, and keeps a copy of their disks.
func (q *controllers) shelve(moment string) func() error {
	return func() (err error) {
		for _, n := range q.Controllers {
			n.Kill()
			err = errors.Join(err, run("cp", "-a", n.file("data"), n.file(moment))())
		}
		return err
	}
}

func (q *controllers) configs(args ...string) (string, error) {
	return q.commands.Run(configCommand, slices.Concat(args,
		[]string{"--broker-defaults", "--bootstrap-controller", q.running(), "--command-config", q.clientConfig()})...)
}

// write sets n new keys, and waits until the running controllers all have the last one on their disks.
func (q *controllers) write(n int) func() error {
	return func() (err error) {
		var key string
		for range n {
			q.written++
			key = fmt.Sprintf("write.%03d", q.written)
			var last error
			if err := Await("a write", func() bool { _, last = q.configs("--alter", "--add-config", key+"=1"); return last == nil }); err != nil {
				return errors.Join(err, last)
			}
		}
		return Await("all to have "+key, func() bool {
			return !slices.ContainsFunc(q.Followers(nil), func(n *Node) bool {
				segment, _ := os.ReadFile(filepath.Join(n.Metadata(), "00000000000000000000.log"))
				return !strings.Contains(string(segment), key)
			})
		})
	}
}

// count returns how many of the first writes the quorum has.
func (q *controllers) count(first int) (left int, err error) {
	out, err := q.configs("--describe")
	for i := 1; i <= first; i++ {
		if strings.Contains(out, fmt.Sprintf("write.%03d", i)) {
			left++
		}
	}
	return left, err
}
