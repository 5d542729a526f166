package bugs

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// A workload starts a cluster, and returns its client's i-th write, through server n.
type workload func(r *run) (write func(i, n int) error)

var workloads = map[string]workload{"etcd": etcdWorkload, "consul": consulWorkload, "nomad": nomadWorkload, "nats": natsWorkload}

// TestAskBusy asks healthy clusters under steady writes. A run is one asking during which a member is slow and the leader is
// deposed. All runs of a release share a cluster. None may report a difference, and 11 of 12 must conform.
func TestAskBusy(t *testing.T) {
	if *again != "" {
		t.Skip("it plays no bug")
	}
	first := cmp.Or(*seed, 1+rand.Uint64N(1_000_000))
	var all, conforming atomic.Int64
	t.Cleanup(func() {
		t.Logf("seed %d: %d of %d runs conform", first, conforming.Load(), all.Load())
		if 12*conforming.Load() < 11*all.Load() {
			t.Error("that is too few")
		}
	})
	for _, release := range append(askable, lab.Etcd36) {
		t.Run(release.String(), func(t *testing.T) {
			t.Parallel()
			dice := rand.New(rand.NewPCG(first, 0))
			r := prepare(t, filepath.Join("busy", release.String()), lab.Options{System: release, Poll: time.Hour})
			written := r.keepWriting(workloads[release.Name](r))
			time.Sleep(20 * time.Second) // until the first leases expire
			for i, counted := 1, 0; counted < *runs; i++ {
				a, disturbed := r.askDisturbed(dice, filepath.Join(r.evidence, fmt.Sprint(i)))
				t.Logf("%v (disturbed: %t, after %d writes)", a, disturbed, written.Load())
				r.save(fmt.Sprint(i), "answer.txt", a.text)
				if a.exit != 0 && a.exit != 4 {
					t.Errorf("a healthy cluster gives exit %d:\n%s", a.exit, a.text)
				}
				if !disturbed {
					continue
				}
				counted++
				if all.Add(1); a.exit == 0 {
					conforming.Add(1)
				}
			}
		})
	}
}

// keepWriting writes through each server until the test ends. It returns the count of the acknowledged writes.
func (r *run) keepWriting(write func(i, n int) error) *atomic.Int64 {
	var tried, written atomic.Int64
	var writers sync.WaitGroup
	r.t.Cleanup(writers.Wait)
	for _, n := range r.Members() {
		writers.Go(func() {
			for ; r.t.Context().Err() == nil; time.Sleep(60 * time.Millisecond) {
				if write(int(tried.Add(1)), n) == nil {
					written.Add(1)
				}
			}
		})
	}
	return &written
}

// askDisturbed asks while a follower is slow. After a random time it pauses the leader, until another server leads. disturbed
// is false if tracecheck had ended before that.
func (r *run) askDisturbed(dice *rand.Rand, folder string) (a answer, disturbed bool) {
	leader := r.leader()
	slow := anyOf(dice, r.Others(leader))
	asking, done := context.WithCancel(r.t.Context())
	var both sync.WaitGroup
	both.Go(func() {
		for ; asking.Err() == nil; time.Sleep(50 * time.Millisecond) {
			r.Pause(slow)
			time.Sleep(250 * time.Millisecond)
			r.Resume(slow)
		}
	})
	both.Go(func() {
		defer done()
		a = r.askAt(r.url() + "?keep=" + folder)
	})
	time.Sleep(time.Duration(dice.IntN(1200)) * time.Millisecond)
	if disturbed = asking.Err() == nil; disturbed {
		r.Pause(leader)
		r.leader(r.Others(leader)...)
		r.Resume(leader)
	}
	both.Wait()
	time.Sleep(2 * time.Second)
	return a, disturbed
}

// etcdWorkload overwrites and deletes keys, lets leases expire, changes roles, and compacts about every second.
func etcdWorkload(r *run) func(i, n int) error {
	r.startEtcd("--snapshot-count=200")
	return func(i, n int) error {
		e, key := r.etcd(""), otherKey(i%500)
		switch {
		case i%40 == 0:
			status, _ := e.call(n, "maintenance/status", object{}) // without it the compaction fails
			return errorOf(e.call(n, "kv/compaction", object{"revision": status.Get("header.revision").Int()}))
		case i%23 == 0:
			_, _ = e.call(n, "auth/role/delete", object{"role": fmt.Sprint("role-", i/23%5)}) // it need not exist
			return errorOf(e.call(n, "auth/role/add", object{"name": fmt.Sprint("role-", (i/23+2)%5)}))
		case i%7 == 0:
			return errorOf(e.call(n, "kv/deleterange", object{"key": key}))
		case i%5 == 0:
			lease, _ := e.call(n, "lease/grant", object{"TTL": 2}) // without it the key stays
			return errorOf(e.call(n, "kv/put", object{"key": key, "lease": lease.Get("ID").Int()}))
		}
		return errorOf(e.call(n, "kv/put", object{"key": key, "value": fmt.Append(nil, i)}))
	}
}

// consulWorkload overwrites and deletes keys, lets sessions expire with their keys, and changes checks. The servers compact their
// logs every few seconds.
func consulWorkload(r *run) func(i, n int) error {
	r.Config = "raft_snapshot_threshold = 100\nraft_snapshot_interval = \"5s\"\nraft_trailing_logs = 200"
	r.Start(r.Members()...)
	r.Settle()
	return func(i, n int) error {
		key := fmt.Sprint("/v1/kv/key-", i%500)
		switch {
		case i%11 == 0:
			check := object{"CheckID": "http", "Name": "http", "Status": []string{"passing", "critical"}[i%2]}
			return errorOf(r.API(n, "PUT", "/v1/catalog/register", object{"Node": fmt.Sprint("web-", i%5), "Address": "192.0.2.1", "Check": check}))
		case i%7 == 0:
			return errorOf(r.API(n, "DELETE", key, nil))
		case i%5 == 0:
			session, _ := r.API(n, "PUT", "/v1/session/create", object{"TTL": "10s", "Behavior": "delete"}) // without it the write fails
			key += "?acquire=" + session.Get("ID").Str
		}
		return errorOf(r.API(n, "PUT", key, i))
	}
}

// nomadWorkload overwrites and deletes variables, lets locks expire, changes jobs, and collects garbage. The servers compact
// their logs every few seconds.
func nomadWorkload(r *run) func(i, n int) error {
	r.Adjust = editConfig(func(_ int, text string) string {
		return strings.Replace(text, "server {", "server {\nraft_snapshot_threshold = 100\nraft_snapshot_interval = \"5s\"\nraft_trailing_logs = 200", 1)
	})
	r.Start(r.Members()...)
	r.Settle()
	return func(i, n int) error {
		variable, items := fmt.Sprint("/v1/var/key-", i%500), object{"i": fmt.Sprint(i)}
		switch {
		case i%200 == 0:
			return errorOf(r.API(n, "PUT", "/v1/system/gc", nil))
		case i%23 == 0:
			task := object{"Name": "task", "Driver": "exec", "Config": object{"command": "true"}}
			job := object{"ID": fmt.Sprint("job-", i%5), "Meta": items, "TaskGroups": []object{{"Name": "group", "Tasks": []object{task}}}}
			return errorOf(r.API(n, "PUT", "/v1/jobs", object{"Job": job}))
		case i%7 == 0:
			return errorOf(r.API(n, "DELETE", variable, nil))
		case i%5 == 0:
			return errorOf(r.API(n, "PUT", variable+"?lock-acquire", object{"Items": items, "Lock": object{"TTL": "10s", "LockDelay": "1s"}}))
		}
		return errorOf(r.API(n, "PUT", variable, object{"Items": items}))
	}
}

// natsWorkload writes to a stream whose messages expire and are purged, and to one that keeps the last message of each subject.
func natsWorkload(r *run) func(i, n int) error {
	s := r.startNATS(object{"max_age": 15 * time.Second})
	s.do("STREAM.CREATE.KEYS", object{"name": "KEYS", "subjects": []string{"keys.>"}, "num_replicas": r.Servers, "max_msgs_per_subject": 1})
	return func(i, n int) error {
		switch {
		case i%200 == 0:
			return errorOf(s.request(n, "$JS.API.STREAM.PURGE.ORDERS", object{"keep": 150}))
		case i%2 == 0:
			return errorOf(s.request(n, fmt.Sprint("keys.", rand.IntN(100)), i))
		}
		return s.add(n, i)
	}
}

// editConfig returns a [lab.Options.Adjust] that changes the file which is the last argument of a server.
func editConfig(edit func(n int, text string) string) func(int, *exec.Cmd) error {
	return func(n int, cmd *exec.Cmd) error {
		file := cmd.Args[len(cmd.Args)-1]
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		return os.WriteFile(file, []byte(edit(n, string(text))), 0o644)
	}
}
