package advice

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/internal/lab"
)

// backupName is what a backup is called beside the disks of a state.
const backupName = "backup.snap"

// etcdctl is that of Debian, which can take a snapshot of any later release.
func etcdctl(t *testing.T) string {
	folder, err := lab.Etcd34.Install()
	must(t, err)
	return filepath.Join(folder, "usr/bin/etcdctl")
}

// takesBackups reports whether the lab can save and restore a backup of the system.
func (b *bench) takesBackups() bool { return b.System != lab.Vault }

// snapshotCommand is `snapshot save` or `snapshot restore` of Consul or Nomad, for server n.
func (b *bench) snapshotCommand(verb string, n int, path string) *exec.Cmd {
	if b.System == lab.Nomad {
		return exec.Command(b.Tool("bin/nomad"), "operator", "snapshot", verb, "-address", "http://"+lab.IP(n)+":4646", path)
	}
	return exec.Command(b.Tool("bin/consul"), "snapshot", verb, "-http-addr", lab.IP(n)+":8500", path)
}

// save takes a backup from server n, and returns its path. That is empty if the lab cannot.
func (b *bench) save(t *testing.T, name string, n int) string {
	if !b.takesBackups() {
		return ""
	}
	path := filepath.Join(b.Folder, name+".snap")
	cmd := b.snapshotCommand("save", n, path)
	if b.isEtcd() {
		cmd = exec.Command(etcdctl(t), "--endpoints", lab.IP(n)+":2379", "--dial-timeout", "30s", "snapshot", "save", path)
	}
	_, err := b.Run(cmd)
	must(t, err)
	return path
}

// restoreEtcd runs `etcdutl snapshot restore` with some arguments, and makes the result the disk of server n. For 3.4 it does
// what the advice says of old releases.
func (b *bench) restoreEtcd(t *testing.T, n int, folder string, args ...string) error {
	tool, err := etcdctl(t), error(nil)
	if b.System == lab.Etcd34 {
		if at := slices.Index(args, "--bump-revision"); at >= 0 {
			args = args[:at]
		}
	} else if tool, err = lab.Etcdutl(lab.Etcd36.Version); err != nil {
		t.Fatal(err)
	}
	b.Kill(n)
	b.Wipe(n)
	words := strings.NewReplacer("NEW-DIR", b.Data(n), "NEW-TOKEN", "recovered", "ITS-NAME", lab.Name(n), "ITS-PEER-URL", peerURL(n))
	cmd := exec.Command(tool, "snapshot", "restore")
	for _, arg := range args {
		cmd.Args = append(cmd.Args, words.Replace(arg))
	}
	cmd.Dir = folder
	_, err = b.Run(cmd)
	return err
}

// restoreFlags put server n into a cluster of some members.
func restoreFlags(n int, members ...int) []string {
	var peers []string
	for _, m := range members {
		peers = append(peers, fmt.Sprintf("%s=%s", lab.Name(m), peerURL(m)))
	}
	return []string{
		"--skip-hash-check", "--data-dir", "NEW-DIR", "--name", lab.Name(n), "--initial-advertise-peer-urls", peerURL(n),
		"--initial-cluster", strings.Join(peers, ","),
	}
}

// restoreOnline makes server n of Consul or Nomad a cluster of its own, and restores a backup into it.
func (b *bench) restoreOnline(t *testing.T, n int, path string) error {
	b.Wipe(n)
	b.StartWith(n, "-bootstrap-expect", "1")
	b.await(t, "a cluster of one", func() bool { return b.Write(b.Leader(n), 1) == 1 })
	_, err := b.Run(b.snapshotCommand("restore", n, path))
	return err
}

// restore follows a step with `etcdutl snapshot restore`. The words are the member and the arguments.
func (o *operator) restore(words []string) {
	n := append(servers(words[0]), 1)[0]
	must(o.t, o.restoreEtcd(o.t, n, o.folder, strings.Fields(words[1])...))
	o.Start(n)
}

var restoreCommand = regexp.MustCompile("`etcdutl snapshot restore ([^`]*)`")

// raiseRevision follows the step for clients that watch, and checks that it does what it promises.
func (o *operator) raiseRevision(words []string) {
	if o.System == lab.Etcd34 { // it has no such flags
		return
	}
	n := o.Up()[0]
	o.awaitWrite()
	must(o.t, os.Rename(o.save(o.t, "forced", n), filepath.Join(o.folder, "forced.db")))
	o.Stop(n)
	o.restore([]string{lab.Name(n), restoreCommand.FindStringSubmatch(words[0])[1]})
	o.awaitWrite()
	status, err := o.API(n, "POST", "/v3/maintenance/status", map[string]any{})
	must(o.t, err)
	if revision := status.Get("header.revision").Uint(); revision < 1_000_000_000 {
		o.t.Errorf("the revision is still %d", revision)
	}
}

// liveRestored restores the founders from a backup, under the same names and ids, and has them take writes.
func (b *bench) liveRestored(t *testing.T) {
	b.install(t, nil)
	founders := []int{1, 2, 3}
	for _, n := range founders {
		must(t, b.restoreEtcd(t, n, "", append([]string{b.current.backup}, restoreFlags(n, founders...)...)...))
	}
	before := len(b.Acknowledged())
	b.Start(founders...)
	b.Write(b.Leader(), 30)
	b.awaitCaughtUp(t, founders...)
	b.Kill(b.c)
	b.Write(b.Leader(), 15)
	b.Kill(founders...)
	b.restored = b.keep(t, "restored", founders...)
	b.restored.acked = slices.Concat(b.current.acked, b.restored.acked[before:])
}

// liveForeign runs another and busier cluster, whose servers have the same names and addresses.
func (b *bench) liveForeign(t *testing.T) {
	o := b.Options
	o.Folder = filepath.Join(b.Folder, "foreign")
	if b.isEtcd() {
		o.Flags = slices.Concat(o.Flags, []string{"--initial-cluster-token", "another"})
	}
	other := &bench{Cluster: lab.ForTest(t, o)}
	other.Write(other.Leader(), 300)
	other.Settle()
	b.foreign = other.crash(t, "foreign")
}
