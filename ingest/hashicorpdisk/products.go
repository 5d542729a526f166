package hashicorpdisk

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/survivors"
)

// The programs that are built on hashicorp/raft recover in the same way, and have tools and manuals of their own.
var (
	system = product("`operator raft remove-peer` of consul, nomad or vault", "Start NAME, and unseal it if it is Vault.", "",
		"https://pkg.go.dev/github.com/hashicorp/raft#RecoverCluster")
	consulSystem = product("`consul operator raft remove-peer -id=ID`", "Start NAME.", "run `consul snapshot restore DATABASE`.",
		"https://developer.hashicorp.com/consul/tutorials/operate-consul/recovery-outage")
	nomadSystem = product("`nomad operator raft remove-peer -peer-id=ID`", "Start NAME.", "run `nomad operator snapshot restore DATABASE`.",
		"https://developer.hashicorp.com/nomad/docs/manage/outage-recovery")
	vaultSystem = product("`vault operator raft remove-peer ID`", "Start NAME, and unseal it.",
		"initialise and unseal it, run `vault operator raft snapshot restore -force DATABASE`, and unseal it with the keys of the old cluster.",
		"https://developer.hashicorp.com/vault/tutorials/raft/raft-lost-quorum")
)

const rejoin = "Start the other servers one at a time with empty data directories, and let each join before the next starts."

func product(removePeer, start, restore, manual string) *survivors.System {
	if restore == "" {
		restore = "restore DATABASE into it, as its manual says."
	}
	return &survivors.System{
		Name: "hashicorp/raft", Entry: "entry", Term: "term", Manual: manual, RepeatsVote: true,
		Restart: []string{
			"Remove every voter that is left out with " + removePeer + ". THEIR-IDS Then start them one at a time with empty data directories, and let each join.",
		},
		New: []string{
			`Write a file peers.json into the folder "raft" of NAME, with this line: [{"id":"MEMBER","address":"ADDRESS","non_voter":false}]`,
			start + " All entries in its log then count as committed.",
			rejoin,
		},
		RestoreBackup: []string{"Start one server with an empty data directory as a cluster of its own, and " + restore, rejoin},
	}
}

// product tells which program has written a disk. Consul and Nomad leave their name in peers.info. Otherwise their
// default ports tell.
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
	case bytes.Contains(info, []byte("Nomad")):
		return nomadSystem
	case bytes.Contains(info, []byte("Consul")), listens("8300") && (r.disk.Member != "" || r.disk.Backup):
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
	more.New = slices.Concat([]string{`Make an empty file peers.info in the folder "raft" of NAME. Without it, the server deletes peers.json unread.`}, s.New)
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
			return fmt.Errorf("this is a data directory of rqlite (it has the folder %s): %w; see https://rqlite.io/docs/clustering/", name, ErrLayout)
		}
		if strings.Contains(name, "snapshots") && !strings.HasPrefix(name, "snapshots") && hasSnapshot(filepath.Join(raft, name)) {
			return fmt.Errorf("this server keeps its snapshots in the folder %s: %w", name, ErrLayout)
		}
	}
	return nil
}
