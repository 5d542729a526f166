package advice

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/internal/lab"
)

// An operator carries out the steps of an answer. It knows nothing but their words, and the table of the disks.
type operator struct {
	*bench
	t       *testing.T
	answer  answer
	folder  string // in which survivors was run
	skips   bool   // it has been told to go to the last step
	givesUp bool   // it has been told to restore a backup that it lacks
}

// actions has what to do for each step that survivors may print. The arguments are the groups of the pattern.
var actions = map[string]func(o *operator, words []string){
	`^Copy the data directories`:                                         func(*operator, []string) {}, // they are on the shelf
	`^Make sure that no other member runs`:                               func(*operator, []string) {},
	`^Start no member|^Find out which|^Look for the disk|^Find out from`: func(*operator, []string) {},
	`^Start (?:only )?(.*)\. Change (?:neither|nothing else)`:            (*operator).startWorstFirst,
	`^Wait until the cluster accepts a write\. Only then start (.*)\.`: func(o *operator, words []string) {
		o.awaitWrite()
		o.Start(servers(words[0])...)
	},
	`^Remove every voter that is left out`: (*operator).replace,
	`^Start etcd on (\S+) once with (--force-new-cluster), then again without it`: func(o *operator, words []string) {
		n := servers(words[0])[0]
		o.StartWith(n, words[1])
		o.awaitWrite()
		o.Stop(n)
		o.Start(n)
	},
	"^On (.*), run `etcdutl snapshot restore ([^`]*)`": (*operator).restore,
	`^If clients watch or cache keys(.*)`:              (*operator).raiseRevision,
	"^Start one server with an empty data directory as a cluster of its own, and run `(?:consul|nomad operator) snapshot restore ([^`]*)`": func(o *operator, words []string) {
		must(o.t, o.restoreOnline(o.t, 1, filepath.Join(o.folder, words[0])))
	},
	`^Move the folder member/snap of (\S+) aside, and make an empty one`: func(o *operator, words []string) {
		wipe(o.t, filepath.Join(o.Data(servers(words[0])[0]), "member", "snap"))
	},
	`^Move the log of (\S+) out of its folder`: func(o *operator, words []string) { lose("raft.db")(o.t, o.Data(servers(words[0])[0])) },
	`^Move the folder snapshots of (\S+) out`:  func(o *operator, words []string) { lose("snapshots")(o.t, o.Data(servers(words[0])[0])) },
	`^Remove the file peers.json from the folder "raft" of (\S+)\.`: func(o *operator, words []string) {
		lose("peers.json")(o.t, o.Data(servers(words[0])[0]))
	},
	`^Write a file peers.json into the folder "raft" of (\S+), with this line: (\S+)$`: func(o *operator, words []string) {
		raft := find(o.t, o.Data(servers(words[0])[0]), "raft")[0]
		must(o.t, os.WriteFile(filepath.Join(raft, "peers.json"), []byte(words[1]), 0o644))
	},
	`^Start (n\d)(?:, and unseal it)?\. All entries`:                                 func(o *operator, words []string) { o.Start(servers(words[0])...) },
	`^If (\S+) accepts a write, go to the last step\. Otherwise stop it, and (.*)\.`: (*operator).keepIfItWorks,
	`^Add the other members one by one|^Start the other servers`:                     (*operator).refill,
}

func (o *operator) follow() {
	for i, step := range o.answer.Steps {
		if o.givesUp || o.skips && i < len(o.answer.Steps)-1 {
			continue
		}
		known := false
		for pattern, act := range actions {
			if words := regexp.MustCompile(pattern).FindStringSubmatch(step); words != nil {
				act(o, words[1:])
				known = true
			}
		}
		if !known {
			o.t.Fatalf("the operator does not understand %q", step)
		}
	}
}

var serverName = regexp.MustCompile(`\bn(\d)\b`)

// servers returns the servers that a text names.
func servers(text string) (all []int) {
	for _, match := range serverName.FindAllStringSubmatch(text, -1) {
		n, _ := strconv.Atoi(match[1])
		all = append(all, n)
	}
	return all
}

// await waits for a condition, and fails the test if it does not come.
func (b *bench) await(t *testing.T, what string, met func() bool) {
	t.Helper()
	for deadline := time.Now().Add(b.Patience); !met(); time.Sleep(250 * time.Millisecond) {
		must(t, b.Err())
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

func (o *operator) awaitWrite() {
	o.await(o.t, "the cluster to accept a write", func() bool { return o.Write(o.Leader(), 1) == 1 })
}

func (o *operator) keepIfItWorks(words []string) {
	n := servers(words[0])[0]
	o.skips = o.Write(o.Leader(n), 1) == 1
	if !o.skips {
		o.Kill(n)
	}
	if !o.skips && strings.HasPrefix(words[1], "put the copy") {
		copyFolder(o.t, o.Data(n), filepath.Join(o.folder, lab.Name(n)))
	}
	o.givesUp = !o.skips && strings.HasPrefix(words[1], "restore your latest backup")
}

// startWorstFirst starts the members with the oldest logs first. As soon as they are a majority, it lets them elect a leader.
func (o *operator) startWorstFirst(words []string) {
	all := servers(words[0])
	slices.SortFunc(all, func(m, n int) int {
		x, y := o.answer.last(m), o.answer.last(n)
		return cmp.Or(cmp.Compare(x.Term, y.Term), cmp.Compare(x.Index, y.Index))
	})
	majority := min(len(o.answer.Voters)/2+1, len(all))
	o.Start(all[:majority]...)
	o.awaitWrite()
	o.Start(all[majority:]...)
}

// replace removes the voters that do not run, and adds them again with empty disks.
func (o *operator) replace([]string) {
	o.awaitWrite()
	voters, err := o.Voters(o.Leader())
	must(o.t, err)
	gone := slices.DeleteFunc(voters, o.Running)
	for _, n := range gone {
		o.await(o.t, "the removal of "+lab.Name(n), func() bool { return o.removePeer(o.Leader(), n) == nil })
	}
	for _, n := range gone {
		o.join(n)
	}
}

func (o *operator) removePeer(leader, n int) (err error) {
	switch o.System.Name {
	case "consul":
		_, err = o.API(leader, "DELETE", "/v1/operator/raft/peer?address="+lab.IP(n)+":8300", nil)
	case "nomad":
		list, _ := o.API(leader, "GET", "/v1/operator/raft/configuration", nil)
		id := list.Get(`Servers.#(Address=="` + lab.IP(n) + `:4647").ID`).Str
		_, err = o.API(leader, "DELETE", "/v1/operator/raft/peer?id="+id, nil)
	case "vault":
		_, err = o.API(leader, "POST", "/v1/sys/storage/raft/remove-peer", map[string]any{"server_id": lab.Name(n)})
	default:
		list, _ := o.API(leader, "POST", "/v3/cluster/member/list", map[string]any{})
		id := list.Get(`members.#(peerURLs.0=="` + peerURL(n) + `").ID`).String()
		_, err = o.API(leader, "POST", "/v3/cluster/member/remove", map[string]any{"ID": id})
	}
	return err
}

// refill adds two members to a new cluster.
func (o *operator) refill([]string) {
	o.awaitWrite()
	for _, n := range o.Others(o.Up()...)[:2] {
		o.join(n)
	}
}

// join adds a member with an empty disk, and waits until it votes.
func (o *operator) join(n int) {
	o.Wipe(n)
	var flags []string
	if o.isEtcd() {
		o.await(o.t, "the addition of "+lab.Name(n), func() bool {
			_, err := o.addToEtcd(n, false)
			return err == nil
		})
		list, err := o.API(o.Up()[0], "POST", "/v3/cluster/member/list", map[string]any{})
		must(o.t, err)
		peers := []string{lab.Name(n) + "=" + peerURL(n)}
		for _, m := range o.Others(n) {
			if strings.Contains(list.Raw, peerURL(m)) {
				peers = append(peers, lab.Name(m)+"="+peerURL(m))
			}
		}
		flags = []string{"--initial-cluster-state", "existing", "--initial-cluster", strings.Join(peers, ",")}
	}
	o.StartWith(n, flags...)
	if !o.Settles(o.Patience) {
		o.t.Fatalf("%s does not join", lab.Name(n))
	}
}
