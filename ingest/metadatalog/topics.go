package metadatalog

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// A broker creates the directories of a topic only after the topic's record in the metadata log is committed. So such a directory, or
// a line in which a server says that it has replayed the record, proves a commit. This file collects that evidence for a [Folder].

// topicProof is one piece of that evidence: a line in a partition's file partition.metadata, or in a server log.
type topicProof struct {
	path     string
	line     uint64
	name, id string
	replayer string // the node of the server log; empty for a directory
}

func (t topicProof) text(node string) string {
	if t.replayer != "" {
		return fmt.Sprintf("node %s: replayed: topic %s topic_id: %s", t.replayer, t.name, t.id)
	}
	return fmt.Sprintf("node %s: partition.metadata: topic %s topic_id: %s", node, t.name, t.id)
}

// AddReplayed adds a line in which a standby or a broker has acted on a topic.
func (f *Folder) AddReplayed(node, topic, id, path string, line uint64) {
	f.topics = append(f.topics, topicProof{path, line, topic, id, node})
}

// partitionName also matches a partition that the broker has set aside, because the quorum does not have its topic.
var partitionName = regexp.MustCompile(`^([\w.-]+?)-\d+(\.[0-9a-f]+-(stray|delete|future))?$`)

// topicDirectories returns one directory for each topic id in a log directory. A directory that lacks its id gets zero.
func topicDirectories(logDir string) (all []topicProof) {
	entries, _ := os.ReadDir(logDir) // the user may have given us access to the metadata log alone
	seen := map[string]bool{"": true, metadataTopic: true, "__cluster_metadata": true}
	for _, entry := range entries {
		name, path := partitionName.FindStringSubmatch(entry.Name()), filepath.Join(logDir, entry.Name(), "partition.metadata")
		if name == nil {
			continue
		}
		text, _ := os.ReadFile(path) // Kafka writes it a moment after the directory
		_, id, _ := strings.Cut(string(text), "topic_id:")
		if id = strings.TrimSpace(id); !seen[id] {
			all, seen[id] = append(all, topicProof{path: path, line: 2, name: name[1], id: id}), true
		} else if dir := filepath.Dir(path); id == "" && !seen[name[1]] && isNewPartition(dir) {
			all, seen[name[1]] = append(all, topicProof{path: dir, name: name[1], id: metadata.UUID{}.String()}), true
		}
	}
	return all
}

func isNewPartition(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "00000000000000000000.log"))
	return err == nil
}

// Topics returns a folder with only the topics of a log directory, for one that has no metadata log.
func Topics(dir *logdir.Dir) *Folder {
	return &Folder{Path: dir.Path, Node: dir.Node, Cluster: dir.Cluster, directory: dir.ID, topics: topicDirectories(dir.Path)}
}

// topicsAtEnd returns the names of the topics that exist at the end of the log, by id.
func (f *Folder) topicsAtEnd() map[string]string {
	names := map[string]string{}
	f.Walk(func(r *metadata.Record) {
		switch r.Type {
		case metadata.Topic:
			names[r.Topic.String()] = r.Name
		case metadata.RemoveTopic:
			delete(names, r.Topic.String())
		}
	}, func([]byte) {})
	return names
}

// committedByTopics returns the offset after the last topic record that f.topics proves committed, or 0. A topic that was migrated
// from ZooKeeper proves nothing, since it had its directories before its record.
func (f *Folder) committedByTopics() (end uint64) {
	if len(f.topics) == 0 {
		return 0
	}
	hasDirectory, copying := map[string]bool{}, false
	for _, t := range f.topics {
		hasDirectory[t.id] = true
	}
	log := Folder{segments: f.segments} // a snapshot's records have no offsets
	log.Walk(func(r *metadata.Record) {
		switch {
		case r.Type == metadata.ZkMigrationState:
			copying = r.Level == metadata.PreMigration
		case r.Type == metadata.Topic && !copying && hasDirectory[r.Topic.String()]:
			end = r.Offset + 1
		}
	}, func([]byte) {})
	return end
}
