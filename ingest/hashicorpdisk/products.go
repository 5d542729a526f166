package hashicorpdisk

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/dialect"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/survivors"
)

// The programs that are built on hashicorp/raft have tools and manuals of their own.
var (
	system       = dialect.Of(systems.HashicorpRaft, "")
	consulSystem = dialect.Of(systems.Consul, "")
	nomadSystem  = dialect.Of(systems.Nomad, "")
	vaultSystem  = dialect.Of(systems.Vault, "")
)

// A snapshot begins with a header in MessagePack. That of Consul has one field. That of Nomad has none, and the type of the
// first record follows it.
const (
	consulHeader = "\x81\xa9LastIndex"
	nomadHeader  = "\x80"
)

// product tells which program has written a disk. Consul and Nomad leave their name in peers.info. Otherwise the
// header of a backup or their default ports tell.
func (r *reader) product(raft string) *survivors.System {
	info, _ := os.ReadFile(filepath.Join(raft, "peers.info")) // it may be lost
	listens := func(port string) bool {
		for _, address := range r.addresses {
			if strings.HasSuffix(address, ":"+port) {
				return true
			}
		}
		return false
	}
	switch {
	case r.isVault || isFile(raft, "..", vaultName):
		return vaultSystem
	case bytes.Contains(info, []byte("Nomad")), bytes.HasPrefix(r.header, []byte(nomadHeader)) && len(r.header) > len(nomadHeader):
		return nomadSystem
	case bytes.Contains(info, []byte("Consul")), bytes.HasPrefix(r.header, []byte(consulHeader)), listens("8300") && (r.disk.Member != "" || r.disk.Backup):
		return consulSystem
	case listens("4647"):
		return nomadSystem
	case listens("8201"):
		return vaultSystem
	}
	return system
}

// withPeersInfo adds a step for a server of Consul or Nomad that has lost that file.
func withPeersInfo(s *survivors.System, raft string) *survivors.System {
	if s != consulSystem && s != nomadSystem || isFile(raft, "peers.info") {
		return s
	}
	more := *s
	more.New = slices.Concat(systems.Consul.Steps("", systems.AllowForce), s.New)
	return &more
}

// ErrLayout says that a folder is of a program that arranges its files in a way of its own.
var ErrLayout = errors.New("tracecheck does not read this layout")

// knownLayout refuses a server that keeps its snapshots in a folder of its own choice. Their format is its own too, so
// a sound disk would seem to have lost them.
func knownLayout(raft string) error {
	folders, _ := os.ReadDir(raft) // one that cannot be listed has none
	for _, folder := range folders {
		name := folder.Name()
		if name == "wsnapshots" || name == "rsnapshots" {
			return fmt.Errorf("this is a data directory of rqlite (it has the directory %s): %w; see https://rqlite.io/docs/clustering/", name, ErrLayout)
		}
		if strings.Contains(name, "snapshots") && !strings.HasPrefix(name, "snapshots") && hasSnapshot(filepath.Join(raft, name)) {
			return fmt.Errorf("this server keeps its snapshots in the directory %s: %w", name, ErrLayout)
		}
	}
	return nil
}

// otherStore says what shows that the entries of a server are in a store that is not read. It is empty if nothing does.
func (r *reader) otherStore(raft string, product *survivors.System) string {
	d := r.disk
	if r.entries > 0 || len(d.Damage) > 0 {
		return ""
	}
	if isFile(raft, boltName) && isFile(raft, "wal", walName) {
		return "raft.db has no entry, and the directory wal beside it was not read"
	}
	if product != system { // the others have no further store
		return ""
	}
	if others := otherFiles(raft); len(others) > 0 {
		return "no entry was found, and tracecheck does not read " + strings.Join(others, ", ")
	}
	if d.Term > 0 && d.Snapshot.Index == 0 {
		return "it has a term and no entry, so its log may be in a store that tracecheck does not read"
	}
	return ""
}

// otherFiles lists what a folder has beside the library's own files.
func otherFiles(raft string) (names []string) {
	own := []string{boltName, "wal", "snapshots", idName, peersName, "peers.info", "lost+found"}
	files, _ := os.ReadDir(raft) // a folder that cannot be listed has none
	for _, f := range files {
		if info, err := f.Info(); err == nil && info.Size() > 0 && !slices.Contains(own, f.Name()) {
			names = append(names, f.Name())
		}
	}
	return names
}
