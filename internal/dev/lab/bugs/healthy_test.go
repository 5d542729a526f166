package bugs

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

var (
	runs = flag.Int("runs", 10, "how many healthy clusters TestHealthy plays")
	seed = flag.Uint64("seed", 0, "the seed of the first healthy run; by default a new one")
)

// healthyReleases take turns. With two releases, the cluster begins with the first, and some members are upgraded to the second.
var healthyReleases = [][]*lab.System{
	{lab.Vault},
	{lab.Etcd34},
	{lab.EtcdRelease("3.5.5")},
	{lab.EtcdRelease("3.5.30")},
	{lab.Etcd36},
	{lab.Etcd37},
	{lab.EtcdRelease("3.4.16"), lab.EtcdRelease("3.5.30")},
	{lab.EtcdRelease("3.5.5"), lab.EtcdRelease("3.5.30")},
	{lab.EtcdRelease("3.5.5"), lab.Etcd36},
	{lab.Etcd36, lab.Etcd37},
}

// TestHealthy does to etcd and Vault what makes equal data look different. Nothing may be reported.
func TestHealthy(t *testing.T) {
	program := tracecheck(t)
	first := cmp.Or(*seed, 1+rand.Uint64N(1_000_000))
	for seed := first; seed < first+uint64(*runs); seed++ {
		releases := healthyReleases[seed%uint64(len(healthyReleases))]
		name := fmt.Sprintf("%d-%s", seed, releases[0])
		if len(releases) > 1 {
			name += "-to-" + releases[1].Version
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			name := filepath.Join("healthy", name)
			folder := filepath.Join(*again, name)
			if *again == "" {
				folder = playHealthy(t, name, releases, rand.New(rand.NewPCG(seed, 0)))
			}
			wantNothingReported(t, judge(t, program, folder))
		})
	}
}

// playHealthy returns the folder with the evidence.
func playHealthy(t *testing.T, name string, releases []*lab.System, dice *rand.Rand) string {
	o := lab.Options{System: releases[0], Title: name, Poll: 5 * time.Second}
	play := func(r *run) { healthyEtcd(r, releases[1:], dice) }
	if o.System == lab.Vault {
		play = func(r *run) { healthyVault(r, dice) }
	}
	r := prepare(t, name, o)
	play(r)
	if dice.IntN(2) == 0 {
		r.Stop(r.Members()...)
	}
	r.end()
	if len(r.damage) > 0 {
		r.must(errors.New("the cluster is not healthy: " + strings.Join(r.damage, "; ")))
	}
	return r.evidence
}

// busy repeats a write, up to 200 times, while something else is done. Whether the writes succeed does not matter.
func busy(write func(i int), meanwhile func()) {
	done := make(chan struct{})
	var writer sync.WaitGroup
	defer writer.Wait()
	defer close(done)
	writer.Go(func() {
		for i := range 200 {
			select {
			case <-done:
				return
			case <-time.After(30 * time.Millisecond):
				write(i)
			}
		}
	})
	meanwhile()
}

func anyOf[T any](dice *rand.Rand, all []T) T { return all[dice.IntN(len(all))] }

// etcdSteps are what a healthy cluster goes through. Each gets a member that is up, and leaves all members up.
var etcdSteps = []func(e etcd, n int, dice *rand.Rand){
	func(e etcd, n int, dice *rand.Rand) { e.compact(n, dice.Int64N(5)) },
	etcd.useLeases,
	etcd.changeUsers,
	etcd.interruptCompaction,
	etcd.fallBehind,
	func(e etcd, n int, _ *rand.Rand) {
		e.Truth.Did("defragment n%d", n)
		e.do(n, "maintenance/defragment", object{})
	},
	func(e etcd, n int, _ *rand.Rand) {
		e.Truth.Did("delete a range of keys, and compact up to the deletion")
		e.do(n, "kv/deleterange", prefixed(others))
		e.compact(n, 0)
	},
	func(e etcd, n int, _ *rand.Rand) {
		busy(e.writer(e.Others(n)[0]), func() { time.Sleep(200 * time.Millisecond); e.Kill(n) })
		e.restart(n)
	},
}

// others is the folder of the keys that are not in the client's set.
const others = "/registry/others/"

func otherKey(i int) []byte { return fmt.Append(nil, others, i) }

func healthyEtcd(r *run, upgrades []*lab.System, dice *rand.Rand) {
	flags := []string{"--snapshot-count=20", "--heartbeat-interval=250", "--election-timeout=1500"}
	if strings.HasPrefix(r.System.Version, "3.5.") {
		flags = append(flags, "--experimental-compaction-batch-limit=4") // so that a kill can interrupt a compaction
	}
	e := r.startEtcd(flags...)
	if dice.IntN(2) == 0 {
		e = e.enableAuth(r.leader())
	}
	for i, step := range dice.Perm(len(etcdSteps)) {
		if i == 2 && len(upgrades) > 0 {
			e.awaitVersion(r.System.Version[:len("3.5.")] + "0")
			r.Use(upgrades[0])
			e.restart(anyOf(dice, r.Members()))
		}
		n := anyOf(dice, r.Members())
		r.add(e, n, 2)
		e.transact(n, dice)
		etcdSteps[step](e, n, dice)
	}
	e.compare(e, r.Members()...)
	format := anyOf(dice, []string{"json", "json", "table"})
	busy(e.writer(r.leader()), func() {
		e.keepStatus(1, format)
		e.keepStatus(2, format)
		e.keepSnapshots()
		e.compact(r.leader(), 2)
		r.copyData(copies)
	})
	e.keepStatus(3, format)
	if dice.IntN(2) == 0 { // one member's disk is behind at the end
		r.Kill(anyOf(dice, r.Others(r.leader())))
		r.add(e, r.leader(), 2)
		etcdSteps[dice.IntN(3)](e, r.leader(), dice)
	}
}

// writer returns a write through server n for [busy]. It has tokens of its own.
func (e etcd) writer(n int) func(int) {
	own := e.etcd(e.user)
	return func(i int) {
		_, _ = own.call(n, "kv/put", object{"key": otherKey(i % 30), "value": fmt.Append(nil, i)})
	}
}

// transact runs transactions that put and delete several keys, or fail their comparison.
func (e etcd) transact(n int, dice *rand.Rand) {
	for range 4 {
		keys := dice.Perm(30)
		success := []object{{"request_delete_range": object{"key": otherKey(keys[0])}}}
		for _, key := range keys[1:12] {
			success = append(success, object{"request_put": object{"key": otherKey(key), "value": fmt.Append(nil, dice.Int())}})
		}
		fewVersions := object{"key": otherKey(keys[1]), "target": "VERSION", "result": "LESS", "version": 5}
		e.do(n, "kv/txn", object{"compare": []object{fewVersions}, "success": success})
	}
}

// useLeases grants three leases with a key each. One expires soon, one is revoked, and one stays.
func (e etcd) useLeases(n int, dice *rand.Rand) {
	e.Truth.Did("grant leases")
	for _, seconds := range []int{2, 300, 600} {
		id := e.do(n, "lease/grant", object{"TTL": seconds}).Get("ID").Str
		// Under load, the short lease may have expired already, and a revocation may take effect without an answer.
		_, _ = e.call(n, "kv/put", object{"key": fmt.Append(nil, "/registry/leases/", dice.Int()), "lease": id})
		if seconds == 300 {
			_, _ = e.call(n, "kv/lease/revoke", object{"ID": id})
		}
	}
}

func (e etcd) changeUsers(n int, dice *rand.Rand) {
	kept, deleted := fmt.Sprint("user-", dice.Int()), fmt.Sprint("user-", dice.Int())
	for _, name := range []string{kept, deleted} {
		e.addUser(n, name)
		e.grant(n, name, others)
	}
	e.do(n, "auth/user/changepw", object{"name": kept, "password": "another"})
	_, _ = e.call(n, "auth/user/delete", object{"name": deleted}) // it cannot be repeated
}

// interruptCompaction kills a member just after a compaction has begun.
func (e etcd) interruptCompaction(n int, dice *rand.Rand) {
	e.compact(n, 1)
	time.Sleep(time.Duration(dice.IntN(150)) * time.Millisecond)
	e.Kill(n)
	e.restart(n)
}

// fallBehind has a member miss writes and a compaction. If the others restart meanwhile, it needs a snapshot.
func (e etcd) fallBehind(n int, dice *rand.Rand) {
	e.Stop(n)
	via := e.leader()
	e.run.add(e, via, 22)
	e.compact(via, 3)
	if dice.IntN(2) == 0 {
		e.Stop(e.Others(n)...)
		e.Start(e.Others(n)...)
	}
	e.restart(n)
}

// vault is a client whose set is the secrets below kv/. Only the active server answers reads.
type vault struct{ *run }

func (v vault) add(n, element int) error {
	return errorOf(v.API(n, "PUT", fmt.Sprint("/v1/kv/", element), object{"v": "v"}))
}

func (v vault) read(n int) ([]int, error) {
	answer, err := v.API(n, "GET", "/v1/kv/?list=true", nil)
	if err != nil {
		return nil, err
	}
	return numbers(answer.Get("data.keys").Array())
}

func (v vault) do(method, path string, body object) {
	v.t.Helper()
	v.Truth.Did("%s %s", method, path)
	v.until(path, func() error {
		err := errorOf(v.API(v.leader(), method, "/v1/"+path, body))
		if err != nil && strings.Contains(err.Error(), "already in use") { // an earlier attempt has worked
			return nil
		}
		return err
	})
}

// vaultSteps are what a healthy cluster goes through. Each leaves all members up.
var vaultSteps = []func(v vault, dice *rand.Rand){
	func(v vault, _ *rand.Rand) {
		v.do("POST", "auth/token/create", object{"ttl": "2s", "policies": []string{"default"}})
	},
	func(v vault, _ *rand.Rand) { v.do("POST", "sys/rotate", nil) },
	func(v vault, _ *rand.Rand) {
		v.do("POST", "sys/auth/approle", object{"type": "approle"})
		v.do("POST", "auth/approle/role/app", object{"token_ttl": "1h"})
		v.do("POST", "identity/entity/name/app", object{})
		v.do("DELETE", "auth/approle/role/app", nil)
	},
	func(v vault, dice *rand.Rand) { // the member needs a snapshot if it is away for long
		n := anyOf(dice, v.Others(v.leader()))
		v.Kill(n)
		v.run.add(v, v.leader(), 32)
		time.Sleep(time.Duration(dice.IntN(4)) * time.Second)
		v.Start(n)
	},
	func(v vault, _ *rand.Rand) {
		n := v.leader()
		v.Kill(n)
		v.Start(n)
	},
}

// vaultStorage makes elections, snapshots and the promotion of new servers come soon.
const vaultStorage = `performance_multiplier = 2
snapshot_threshold = 20
snapshot_interval = "1s"
trailing_logs = 10
autopilot_reconcile_interval = "3s"
`

func healthyVault(r *run, dice *rand.Rand) {
	v := vault{r}
	r.Storage = vaultStorage
	r.Start(r.Members()...)
	v.do("POST", "sys/mounts/kv", object{"type": "kv"})
	v.do("POST", "sys/storage/raft/autopilot/configuration", object{"server_stabilization_time": "1s"})
	r.until("all servers vote", func() error {
		voters, err := r.Voters(r.leader())
		if err == nil && len(voters) < r.Servers {
			err = fmt.Errorf("only %v do", voters)
		}
		return err
	})
	for _, step := range dice.Perm(len(vaultSteps)) {
		r.add(v, r.leader(), 3)
		vaultSteps[step](v, dice)
	}
	leader := r.leader()
	r.compare(v, leader)
	write := func(i int) { _, _ = r.API(leader, "PUT", fmt.Sprint("/v1/cubbyhole/", i%10), object{"v": i}) }
	busy(write, func() { time.Sleep(time.Second); r.copyData(copies) })
	time.Sleep(time.Second)
	if dice.IntN(2) == 0 { // one member's disk is behind at the end
		r.Kill(anyOf(dice, r.Others(leader)))
		r.add(v, r.leader(), 2)
	}
}
