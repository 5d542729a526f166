package testtrace

import (
	"errors"
	"os"
	"sync"
	"testing"
)

// Tests has the recorder of each test that runs. All servers of a test share one, also
// those that start again, so that their lines are in one file and in one order.
type Tests[R any] struct {
	// Start makes the recorder of a cluster, which writes into its file.
	Start func(cluster string, f *File) R

	mu      sync.Mutex
	running map[string]R // by the name of the cluster
}

// Of returns the recorder of a test. The first call makes it, and has the trace checked
// when the test ends. A test with several Raft groups has one for each.
func (ts *Tests[R]) Of(t testing.TB, group string) R {
	t.Helper()
	ts.mu.Lock()
	defer ts.mu.Unlock()
	name := t.Name() // no other test of the process has it
	if group != "" {
		name += " " + group
	}
	if r, ok := ts.running[name]; ok {
		return r
	}
	f, err := create(t, name)
	if err != nil {
		t.Fatalf("the recorder has no file to write to: %v", err)
	}
	r := ts.Start(name, f)
	if ts.running == nil {
		ts.running = make(map[string]R)
	}
	ts.running[name] = r
	t.Cleanup(func() {
		t.Helper()
		ts.mu.Lock()
		delete(ts.running, name)
		ts.mu.Unlock()
		f.finish(t)
	})
	return r
}

// New returns the file of one more cluster in a test, and has it checked when the test ends.
func New(t testing.TB) *File {
	t.Helper()
	f, err := create(t, t.Name())
	if err != nil {
		t.Fatalf("the recorder has no file to write to: %v", err)
	}
	t.Cleanup(func() {
		t.Helper()
		f.finish(t)
	})
	return f
}

// finish checks the trace of a test that has ended. If the test fails, for this reason or
// another one, the file stays. So it does with `go test -artifacts`.
func (f *File) finish(t testing.TB) {
	t.Helper()
	if err := f.close(); err != nil {
		t.Errorf("the trace could not be written: %v", err)
	}
	if !t.Skipped() {
		f.check(t)
	}
	if (t.Failed() || keepsArtifacts()) && f.lines > 0 {
		t.Logf("the trace of this test is in %s", f.file.Name())
		return
	}
	_ = os.Remove(f.file.Name())
}

func (f *File) check(t testing.TB) {
	t.Helper()
	if f.lines == 0 {
		if !t.Failed() {
			t.Error("nothing was recorded: no server of this test was started with the recorder")
		}
		return
	}
	short, err := judge(f.file.Name(), t.Log)
	switch {
	case errors.Is(err, errMixed):
		t.Error(err)
	case err != nil:
		t.Errorf("the trace of this test does not conform to Raft:\n%v", err)
	case short:
		t.Log("too little was recorded to check it; nothing in it is wrong")
	case t.Failed():
		t.Log("the trace of this test conforms to Raft")
	}
}
