package kafkatest

import (
	"bytes"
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

// A badState is what is left of the controllers' disks.
type badState struct {
	name   string
	disks  [3]string           // the moment from which each controller has its disk; empty if the disk is gone
	damage func(n *Node) error // done to controller 1
	due    string              // the moment whose writes must be kept
	advice string
}

// The moments are "early", "current", and "behind", in which controller 3 has missed the last writes.
var badStates = []badState{
	{name: "one-behind", disks: [3]string{"behind", "behind", "behind"}, due: "behind", advice: "restart"},
	{name: "majority-left", disks: [3]string{"", "behind", "behind"}, due: "behind", advice: "restart"},
	{name: "minority-left", disks: [3]string{"", "behind", ""}, due: "behind", advice: "keep"},
	// Whoever led, some of these have an old copy of its disk.
	{name: "old-copy-of-1", disks: [3]string{"early", "current", "current"}, due: "current", advice: "restart"},
	{name: "old-copy-of-2", disks: [3]string{"current", "early", "current"}, due: "current", advice: "restart"},
	{name: "old-copy-of-3", disks: [3]string{"current", "current", "early"}, due: "current", advice: "restart"},
	{name: "old-copies-of-1-and-2", disks: [3]string{"early", "early", "current"}, due: "current", advice: "restart"},
	{name: "old-copies-of-2-and-3", disks: [3]string{"current", "early", "early"}, due: "current", advice: "restart"},
	{name: "old-copies-alone", disks: [3]string{"early", "early", ""}, due: "early", advice: "restart"},
	{name: "wiped", disks: [3]string{"behind", "behind", "behind"}, damage: formatAgain, due: "behind", advice: "restart"},
	{name: "wiped-and-one-gone", disks: [3]string{"behind", "", "behind"}, damage: formatAgain, due: "current", advice: "keep"},
	{name: "torn-write", disks: [3]string{"behind", "", "behind"}, damage: editLog(tear), due: "behind", advice: "restart"},
	{name: "flipped-length", disks: [3]string{"behind", "behind", "behind"}, damage: editLog(flipLength), due: "behind", advice: "restart"},
	{name: "flipped-value", disks: [3]string{"behind", "behind", "behind"}, damage: editLog(flipValue), due: "behind", advice: "restart"},
	{name: "flipped-and-one-gone", disks: [3]string{"behind", "behind", ""}, damage: editLog(flipValue), due: "behind", advice: "keep"},
}

func firstSegment(n *Node) string { return filepath.Join(n.Metadata(), "00000000000000000000.log") }

func formatAgain(n *Node) error { return errors.Join(n.Wipe(), n.cluster.Format(n, true)) }

func editLog(edit func(segment []byte) []byte) func(*Node) error {
	return func(n *Node) error {
		segment, err := os.ReadFile(firstSegment(n))
		if err != nil {
			return err
		}
		return os.WriteFile(firstSegment(n), edit(segment), 0o644)
	}
}

func tear(segment []byte) []byte { return append(segment, segment[:70]...) }

func flipLength(segment []byte) []byte {
	segment[8] ^= 0x40
	return segment
}

func flipValue(segment []byte) []byte {
	segment[bytes.Index(segment, []byte(writeKey(2)))] ^= 1
	return segment
}

// survivors brings the controllers into bad states, does what `tracecheck survivors` says, and counts the writes that
// are left. A write is a setting of a broker, so that no broker has to run.
func survivors(t *testing.T, r Release, check *checker) {
	folder := t.TempDir()
	if *keep != "" {
		folder = filepath.Join(*keep, filepath.Base(t.Name()))
	}
	c, err := NewCluster(r, folder, Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	q := &controllers{Cluster: c, writtenBy: map[string]int{}}
	err = steps(
		q.start(1, 2, 3), q.write(3), q.shelve("early"),
		q.start(1, 2, 3), q.write(3), q.shelve("current"),
		q.start(1, 2), q.write(3), q.shelve("behind"))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range badStates {
		t.Run(s.name, func(t *testing.T) {
			if err := q.try(t, s, check); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// An answer is what `tracecheck survivors -o json` prints.
type answer struct {
	Advice, Headline, From string
	Steps                  []string
	Disks                  []struct {
		Name string
		Last struct{ Index, Term uint64 }
	}
}

func (q *controllers) try(t *testing.T, s badState, check *checker) error {
	folders, err := q.install(s)
	if err != nil {
		return err
	}
	if s.damage == nil { // kafka-dump-log gives up on some damage
		check.holdClusterToDisks(t, q.Cluster)
	}
	var a answer
	out, status := exec.Command(check.binary, append([]string{"survivors", "-o", "json"}, folders...)...).Output()
	if err := json.Unmarshal(out, &a); err != nil {
		return errors.Join(status, err)
	}
	if a.Advice != s.advice || !strings.HasPrefix(a.Steps[0], "Copy ") {
		return fmt.Errorf("want a copy and then %s, got %s", s.advice, out)
	}
	if s.due == "early" && !strings.Contains(a.Headline, "none of these is an old copy") {
		return fmt.Errorf("all disks are old copies, and no condition is stated: %s", a.Headline)
	}
	kept, err := q.follow(a)
	if err != nil {
		return err
	}
	due := q.writtenBy[s.due]
	left := countWrites(kept, due)
	t.Logf("exit %d, %s, kept %d of %d | %s", exitCode(status), a.Advice, left, due, a.Headline)
	if left < due {
		return fmt.Errorf("%d acknowledged writes are lost", due-left)
	}
	return nil
}

// install kills the controllers, leaves them with the disks of a state, and returns their folders.
func (q *controllers) install(s badState) (folders []string, err error) {
	for i, n := range q.Controllers {
		n.Kill()
		err = errors.Join(err, n.Wipe())
		if s.disks[i] != "" {
			err = errors.Join(err, run("cp", "-a", n.file(s.disks[i]), n.file("data"))())
			folders = append(folders, n.file("data"))
		}
	}
	if err == nil && s.damage != nil {
		err = s.damage(q.Controllers[0])
	}
	return folders, err
}

// follow carries out the steps of an answer, and returns a text with the key of each write that is kept. A minority cannot
// be started, so that text is then the log which the answer says to keep.
func (q *controllers) follow(a answer) (string, error) {
	if a.Advice == "keep" {
		segment, err := os.ReadFile(firstSegment(q.Controllers[nodesIn(a.From)[0]-1]))
		return string(segment), err
	}
	var replaced []*Node
	for _, step := range a.Steps[1:] {
		var err error
		switch {
		case strings.HasPrefix(step, "Go on only if "): // the disks cannot show more, and neither can this operator
		case strings.Contains(step, "process.roles=controller"):
			for _, n := range q.Controllers {
				err = errors.Join(err, n.dropBrokerRole())
			}
		case strings.Contains(step, "Before any broker starts"): // no replica is stale here
			for _, n := range q.Controllers {
				err = errors.Join(err, n.restoreBrokerRole())
			}
		case strings.HasPrefix(step, "Start "):
			err = q.startWorstFirst(a, nodesIn(step))
		case strings.Contains(step, "Only then start"):
			err = steps(q.start(nodesIn(step)...), q.write(1))
		case strings.HasPrefix(step, "Wait until all have caught up"):
			err = q.write(1)()
		case strings.Contains(step, "remove-controller --controller-id"):
			err = q.removeStopped()
		case strings.Contains(step, "Move its directory __cluster_metadata-0 out"):
			replaced, err = q.replace(formatCommand.FindStringSubmatch(step)[1])
		case strings.Contains(step, "add-controller"):
			err = q.promote(replaced)
		default:
			err = errors.New("the operator does not understand it")
		}
		if err != nil {
			return "", fmt.Errorf("%q: %w", step, err)
		}
	}
	var settings string
	err := Await("the settings", func() bool {
		settings, _ = q.configs("--describe")
		return strings.Contains(settings, writeKey(q.written))
	})
	return settings, err
}

// startWorstFirst lets the majority with the oldest logs elect a leader before it starts the third controller.
func (q *controllers) startWorstFirst(a answer, ids []int) error {
	end := map[int][]uint64{}
	for _, d := range a.Disks {
		for _, id := range nodesIn(d.Name) {
			end[id] = []uint64{d.Last.Term, d.Last.Index}
		}
	}
	slices.SortFunc(ids, func(m, n int) int { return slices.Compare(end[m], end[n]) })
	return steps(q.start(ids[:2]...), q.write(1), q.start(ids[2:]...), q.write(1))
}

var formatCommand = regexp.MustCompile("`kafka-storage.sh ([^`]*)`")

// removeStopped takes each controller that does not run out of the voters.
func (q *controllers) removeStopped() (err error) {
	for _, n := range q.Controllers {
		if !n.Running() {
			err = errors.Join(err, q.RemoveController(n.ID, n.Directory))
		}
	}
	return err
}

// replace starts each controller that does not run without its metadata log, after a format with some arguments.
func (q *controllers) replace(arguments string) (replaced []*Node, err error) {
	for _, n := range q.Controllers {
		if n.Running() {
			continue
		}
		format := func() error {
			words := strings.Fields(strings.ReplaceAll(arguments, "ITS-PROPERTIES", n.file("server.properties")))
			_, err := q.commands.Run("kafka.tools.StorageTool", words...)
			return err
		}
		if err := steps(func() error { return os.RemoveAll(n.Metadata()) }, format, n.Start, q.write(1)); err != nil {
			return nil, err
		}
		replaced = append(replaced, n)
	}
	return replaced, nil
}

// promote makes observers voters.
func (q *controllers) promote(observers []*Node) error {
	for _, n := range observers {
		if err := q.AddController(n); err != nil {
			return err
		}
	}
	return q.write(1)()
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
	written   int
	writtenBy map[string]int // the number of writes at each moment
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
		q.writtenBy[moment] = q.written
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
			key = writeKey(q.written)
			var last error
			if err := Await("a write", func() bool { _, last = q.configs("--alter", "--add-config", key+"=1"); return last == nil }); err != nil {
				return errors.Join(err, last)
			}
		}
		return Await("all to have "+key, func() bool {
			return !slices.ContainsFunc(q.Followers(nil), func(n *Node) bool {
				segment, _ := os.ReadFile(firstSegment(n))
				return !strings.Contains(string(segment), key)
			})
		})
	}
}

func writeKey(number int) string { return fmt.Sprintf("write.%03d", number) }

// countWrites returns how many of the first writes have their key in a text.
func countWrites(text string, first int) (count int) {
	for i := 1; i <= first; i++ {
		if strings.Contains(text, writeKey(i)) {
			count++
		}
	}
	return count
}
