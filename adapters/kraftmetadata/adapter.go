// Package kraftmetadata reads Kafka's metadata log, from package metadatalog or from kafka-dump-log, and the output of
// kafka-metadata-quorum describe. Users are not meant to call it.
//
// A log on disk shows a server's records, their epochs, who led each epoch with whose votes, and its snapshots. Snapshots,
// the directories of partitions and the answers of a leader show what is committed.
package kraftmetadata

import (
	"bytes"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/dumps"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// Adapter reads the metadata log of Kafka and what its tools say of the quorum.
var Adapter = adapters.Adapter{
	Name:   "kraft-metadata",
	Title:  "Kafka's metadata log: directories __cluster_metadata-0, kafka-dump-log, kafka-metadata-quorum describe",
	Tested: "Kafka 3.9 and 4.4",
	Doc: `Give it the directories __cluster_metadata-0 of one node or of several, or single segments;
or the output of kafka-dump-log --cluster-metadata-decoder, or of kafka-metadata-quorum
describe --status or --replication, asked as often as you like. Directories show the structure of each log,
who led each epoch by whose votes, whether the logs of the servers agree, and what their
records come to: topics, partitions, brokers. Snapshots, the brokers' partition
directories and a leader's answers show what is committed, and so what was lost.`,
	Shows: shows,
	Rules: kraft.WithRecords,
	Sniff: sniff,
	New: func(groups *spec.Groups) adapters.Decoder {
		return &decoder{groups: groups, directories: make(map[string]uint32)}
	},
}

const shows = spec.ShowsTerm | spec.ShowsVote | spec.ShowsCommit | spec.ShowsSnapshots | spec.ShowsLastIndex | spec.ShowsLogTerms | spec.ShowsContents |
	spec.ShowsProgress

type decoder struct {
	groups *spec.Groups
	group  *spec.Group
	own    kraft.Action
	parsed metadata.Record // the record of the last line of text

	// Entries always set the same few fields of these, so they need no reset.
	diskBatch, diskRecord kraft.Action

	name string // of the server, for lines that do not name one

	// State for the output of kafka-dump-log.
	dump     bool   // the line names no server, so it comes from kafka-dump-log
	snapshot bool   // the file that is printed is a snapshot
	foreign  bool   // it belongs to another partition than the metadata log
	folder   string // of the file; another folder means another server
	copies   int    // how often a stream has gone back to offsets that it had dumped
	end      uint64 // of the last batch, exclusive
	hasEnd   bool
	written  int64        // the time of the last batch, in ms since 1970; 0 if unknown
	next     uint64       // the byte position after the last batch
	buffered kraft.Action // a control batch whose first record is in the next line
	holds    bool         // held is valid
	dropped  bool         // an earlier control batch was printed without its records
	control  bool         // the last batch is a control batch
	broken   bool         // the last batch is truncated or has a bad checksum
	expect   uint64       // the offset of the record in the next line of the log
	within   uint64       // the same within a snapshot
	missed   bool         // lines of records were left out of a dump, and no action has said so

	damaged map[spec.ID]bool // the servers on whose disks a batch was skipped, and no action has said so

	directories map[string]uint32 // of voters, by their ids

	// State for the output of kafka-metadata-quorum.
	leader   spec.ID
	epoch    uint64
	hasEpoch bool
	ends     uint64  // the leader's end offset
	ahead    spec.ID // among the rows above the leader's, the replica with the longest log
	farthest uint64  // its end offset

	cluster   string           // the first ClusterId
	unordered bool             // the next answer is the first of its file
	voterEnds []kraft.VoterEnd // in the rows so far

	leaderless spec.ID             `state:"-"` // the controller that is noted to have no leader; usually Nil
	described  *description        `state:"-"`
	shown      dumps.Shown         `state:"-"`
	isArranged bool                `state:"-"` // the key of the line says which replica and which kind of file it is from
	afterNoOp  bool                `state:"-"` // no record is missing since a NO_OP_RECORD, which no snapshot has
	files      map[string]*decoder `state:"-"`
}

// Introduce implements [adapters.Introduced].
func (d *decoder) Introduce(file string, _ [][]byte) {
	base := filepath.Base(file)
	d.name = strings.TrimSuffix(base, filepath.Ext(base))
}

// Decode implements [adapters.Decoder].
func (d *decoder) Decode(rec *ingest.Record, a *spec.Action) adapters.Outcome {
	if d.group == nil {
		d.enter("")
	}
	if e, ok := rec.Decoded.(*metadatalog.Entry); ok {
		own := d.entry(e)
		a.Server, a.Own = d.holder(e.Node), own
		if e.Batch != nil {
			own.Fresh = d.followsDamage(a.Server)
		}
		return adapters.Outcome{}
	}
	if key, isOfFile := bytes.CutPrefix(rec.Key, []byte(metadatalog.KeyPrefix)); isOfFile {
		name, kind, isArranged := bytes.Cut(key, []byte{0})
		file := d.ofFile(name)
		if file.isArranged = isArranged; isArranged {
			file.enterSection(dumps.Kind(kind))
		}
		return file.text(rec, a)
	}
	return d.text(rec, a)
}

// enter chooses the group of the lines that follow.
func (d *decoder) enter(name string) {
	d.group = d.groups.Get(name, spec.Profile{Name: "kraft"}, shows)
	d.group.Protocol = kraft.New
}

// ofFile returns the decoder for one of several files of text that are read side by side.
func (d *decoder) ofFile(name []byte) *decoder {
	file := d.files[string(name)]
	if file == nil {
		file = &decoder{groups: d.groups, group: d.group, directories: d.directories, name: string(name), described: d.description(), unordered: true}
		if d.files == nil {
			d.files = map[string]*decoder{}
		}
		d.files[file.name] = file
	}
	return file
}

// text decodes a line.
func (d *decoder) text(rec *ingest.Record, a *spec.Action) adapters.Outcome {
	d.own.Reset()
	server, text := cutNode(rec.Data)
	d.dump, d.own.Record = len(server) == 0, &d.parsed
	d.own.Fetched = isFetched(server)
	d.description()
	if rest, endsRound := bytes.CutPrefix(text, []byte(asked.Controllers)); endsRound {
		return d.controllers(rest, a)
	}
	out := d.line(text)
	a.Group = d.group.Index
	if out.Verdict == adapters.Damaged && !d.dump && !bytes.Contains(text, []byte(".checkpoint: ")) {
		d.noteDamage(d.holder(server))
	}
	if out.Verdict != adapters.Checked {
		return out
	}
	switch {
	case d.own.Kind == kraft.QuorumDescribed, d.own.Kind == kraft.ReplicaDescribed, d.own.Kind == kraft.VotersDescribed:
		a.Server = d.leader
	case d.own.Kind == kraft.QuorumStateHeld && d.isStrangerToLogs(server): // it only shows a leader, and is no further server
		if d.own.Leader == spec.Nil {
			return scan.Ignored("the quorum-state of an unknown node, without a leader")
		}
		a.Server, d.own.Vote = d.own.Leader, kraft.Vote{}
	case len(server) > 0:
		a.Server = d.holder(server)
	default:
		if d.name == "" {
			d.name = "log"
		}
		a.Server = d.dumped()
	}
	switch d.own.Kind {
	case kraft.BatchHeld, kraft.LeaderChangeHeld, kraft.RecordHeld, kraft.VotersHeld, kraft.SnapshotHeld, kraft.SnapshotRecordHeld:
		d.own.Missed, d.missed = d.missed, false
	}
	if d.own.Kind == kraft.BatchHeld || d.own.Kind == kraft.LeaderChangeHeld {
		d.own.Fresh = d.followsDamage(a.Server) || d.own.Fresh
	}
	a.Own = &d.own
	return out
}

// isStrangerToLogs reports whether the trace has begun with server logs, and those do not name a node.
func (d *decoder) isStrangerToLogs(node []byte) bool {
	return d.group.Shows != shows && d.group.Find(string(node)) == spec.Nil
}

func (d *decoder) noteDamage(server spec.ID) {
	if d.damaged == nil {
		d.damaged = map[spec.ID]bool{}
	}
	d.damaged[server] = true
}

// followsDamage reports whether a batch is the first of its server after one that was skipped.
func (d *decoder) followsDamage(server spec.ID) bool {
	follows := d.damaged[server]
	delete(d.damaged, server)
	return follows
}

// holder returns the server that has a log. The copy of a running quorum has what its leaders sent, and is no further server.
func (d *decoder) holder(node []byte) spec.ID {
	if isFetched(node) {
		return d.group.StandIn("kraft://" + string(node[len(metadatalog.Mirrored):]))
	}
	return d.group.Server(node)
}

// isFetched reports whether a name is that of a copy of a running quorum. Further copies are numbered, as in "leader#2".
func isFetched(node []byte) bool {
	number, is := bytes.CutPrefix(node, []byte(metadatalog.Mirrored))
	return is && (len(number) == 0 || number[0] == '#')
}

// dumped returns the owner of the log in a dump. Unless that is named by its node id, it is no further server.
func (d *decoder) dumped() spec.ID {
	if d.copies > 0 {
		const kept = 16 // a loop may never end
		return d.group.StandIn(d.name + "#" + strconv.Itoa(2+(d.copies-1)%kept))
	}
	if _, isNode := number([]byte(d.name)); isNode {
		return d.group.Server([]byte(d.name))
	}
	return d.group.StandIn(d.name)
}

// entry reads a batch or a record straight from a disk.
func (d *decoder) entry(e *metadatalog.Entry) *kraft.Action {
	if b := e.Batch; b != nil {
		own := &d.diskBatch
		own.Kind, own.Base, own.Offset, own.Epoch, own.Content = kraft.BatchHeld, uint64(b.Base), uint64(b.Last)+1, uint64(b.Epoch), b.CRC
		d.broken = false
		return own
	}
	own := &d.diskRecord
	if own.Kind = kraft.RecordHeld; e.Snapshot {
		own.Kind = kraft.SnapshotRecordHeld
	}
	own.Record = &e.Record
	return own
}

// cutNode splits "node NAME: " off.
func cutNode(line []byte) (server, text []byte) {
	rest, ok := bytes.CutPrefix(line, []byte("node "))
	if !ok {
		return nil, line
	}
	server, text, ok = bytes.Cut(rest, []byte(": "))
	if !ok {
		return nil, line
	}
	return server, text
}

var cut = scan.Damaged("the line is cut off")

// line reads a line into d.own.
func (d *decoder) line(text []byte) adapters.Outcome {
	if d.holds && !bytes.HasPrefix(text, []byte("| ")) {
		d.holds, d.dropped = false, true // its first record is missing
	}
	if d.foreign && !bytes.HasPrefix(text, []byte("Dumping ")) {
		return scan.Ignored("from another partition; dump it into a separate file")
	}
	for i := range rows {
		if rest, ok := bytes.CutPrefix(text, []byte(rows[i].begins)); ok {
			return rows[i].read(d, rest)
		}
	}
	return d.replica(text)
}

// sniff looks for text that only the metadata log has. A batch alone is not enough, because kafka-dump-log prints all
// partitions alike.
func sniff(lines [][]byte) int {
	for _, line := range lines {
		_, text := cutNode(line)
		switch {
		case bytes.HasPrefix(text, []byte("baseOffset: ")) && len(text) < len(line),
			bytes.Contains(text, []byte(" LeaderChange: ")), bytes.Contains(text, []byte("_RECORD\",\"version\":")),
			bytes.HasPrefix(text, []byte("log begins at offset ")) && len(text) < len(line),
			bytes.HasPrefix(text, []byte("snapshot end offset: ")) && len(text) < len(line),
			bytes.HasPrefix(text, []byte("leader-epoch-checkpoint: ")) && len(text) < len(line),
			bytes.HasPrefix(text, []byte("quorum-state: ")) && len(text) < len(line),
			bytes.HasPrefix(text, []byte("Dumping ")) && bytes.Contains(text, []byte("__cluster_metadata-")),
			bytes.HasPrefix(text, []byte(asked.Controllers)) && bytes.Contains(text, []byte(`[{"address":`)),
			bytes.HasPrefix(text, []byte("ClusterId:")), bytes.HasPrefix(text, []byte("LeaderEpoch:")),
			bytes.HasPrefix(text, []byte("NodeId")) && bytes.Contains(text, []byte("LogEndOffset")):
			return 97
		}
	}
	return 0
}

// spans are the keys whose values show a field, in the order in which they are tried.
var spans = map[spec.Field][]string{
	spec.FieldLastIndex: {"baseOffset: ", "log begins at offset ", "startOffset "}, spec.FieldEntryTerm: {"partitionLeaderEpoch: ", "epoch "},
	spec.FieldEntryHash: {"crc: "}, spec.FieldSnapshotIndex: {"napshot end offset: "}, spec.FieldSnapshotTerm: {"epoch: "},
	spec.FieldMessageResult: {`"grantingVoters":`}, spec.FieldCommit: {"HighWatermark:"}, spec.FieldTerm: {"partitionLeaderEpoch: ", `"leaderEpoch":`},
	spec.FieldVote: {`"votedId":`}, spec.FieldRole: {`"leaderId":`},
}

// Span implements [adapters.Decoder].
func (d *decoder) Span(line []byte, f spec.Field) (start, end int) {
	for _, key := range spans[f] {
		i := bytes.Index(line, []byte(key))
		if i < 0 {
			continue
		}
		end = i + len(key)
		for end < len(line) && (line[end] == ' ' && line[end-1] == ':' || !bytes.ContainsRune([]byte(" ,}]"), rune(line[end]))) {
			end++
		}
		return i, end
	}
	return 0, 0
}
