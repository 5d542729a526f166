package check

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/replicas"
)

// surroundings are what the metadata log says that matters to the partitions: which topics are compacted, and until when the
// brokers have lived.
type surroundings struct {
	until     int64                 // milliseconds since 1970; 0 if it is not known
	compacted map[string]bool       // the topics whose cleanup.policy was compact at some time
	removed   map[string]bool       // the topics that were deleted at some time
	known     bool                  // there is a metadata log
	whole     bool                  // it begins with the cluster
	elections map[string][]election // by the topic's id and the number of the partition: "7zWVovWqTEWHOx6xvHxjxg-0"
	epochs    map[string]uint64     // by the same key: how many leader epochs are known, from epoch 0 on
}

// election makes a broker the leader of a partition.
type election struct {
	epoch          uint64
	leader, before int
	eligible       []int // the brokers that had all that was committed, as far as the controllers knew
	direct         bool  // the leader was in sync, and took over without a time in which nobody led
	at             report.Position
}

// The apiKeys of the records that matter here.
const (
	topicRecord           = 2
	partitionRecord       = 3
	configRecord          = 4
	partitionChangeRecord = 5
	removeTopicRecord     = 9
)

// survey reads the metadata logs of a cluster.
func survey(folders []*metadatalog.Folder, parts []*logdir.Partition) *surroundings {
	s := &surroundings{compacted: map[string]bool{}, removed: map[string]bool{}, elections: map[string][]election{}, epochs: map[string]uint64{}}
	for _, p := range parts {
		s.until = max(s.until, p.Dir.Until)
	}
	for _, f := range folders {
		now, names := map[string]*leading{}, map[string]string{}
		last := f.Walk([]uint64{topicRecord, partitionRecord, configRecord, partitionChangeRecord, removeTopicRecord}, func(offset int64, record []byte) {
			data := gjson.GetBytes(record, "data")
			switch id := data.Get("topicId").Str; {
			case id != "" && data.Get("name").Exists():
				names[id] = data.Get("name").Str
			case id != "" && !data.Get("partitionId").Exists():
				s.removed[names[id]] = true
			case id != "":
				s.elect(now, data, report.Position{Source: f.Path, Line: uint64(offset), Unit: "offset"})
			}
			if data.Get("name").Str == "cleanup.policy" && strings.Contains(data.Get("value").Str, "compact") {
				s.compacted[data.Get("resourceName").Str] = true
			}
		})
		s.until = max(s.until, last)
		s.known, s.whole = true, s.whole || f.FromStart()
	}
	return s
}

// leading is the state of a partition while a metadata log is read.
type leading struct {
	leader    int
	epoch     uint64
	offline   bool     // nobody leads
	fromStart bool     // all its epochs were read
	eligible  [3][]int // in sync, eligible although they are not, and those that were last
}

// elect notes a record that makes a partition, or changes it. The epoch rises with each record that names a leader.
func (s *surroundings) elect(now map[string]*leading, record gjson.Result, at report.Position) {
	key := record.Get("topicId").Str + "-" + record.Get("partitionId").Raw
	l := now[key]
	made := record.Get("leaderEpoch").Exists()
	if l == nil {
		if l = (&leading{leader: -1}); !made {
			return // it was made before the log begins
		}
		now[key] = l
	}
	if leader := record.Get("leader"); leader.Exists() && (made || leader.Int() != noChange) {
		e := election{epoch: l.epoch + 1, leader: int(leader.Int()), before: l.leader, eligible: slices.Concat(l.eligible[:]...), at: at}
		slices.Sort(e.eligible)
		e.eligible = slices.Compact(e.eligible)
		if made {
			e.epoch = record.Get("leaderEpoch").Uint()
			l.fromStart = e.epoch == 0
		}
		if l.fromStart {
			s.epochs[key] = max(s.epochs[key], e.epoch+1)
		}
		e.direct, l.offline = !l.offline && slices.Contains(l.eligible[0], e.leader), e.leader < 0
		if !made && e.leader >= 0 {
			s.note(key, e)
		}
		l.epoch = e.epoch
		if l.leader = e.leader; l.leader < 0 {
			l.leader = e.before
		}
	}
	for i, name := range []string{"isr", "eligibleLeaderReplicas", "lastKnownElr"} {
		if list := record.Get(name); list.IsArray() {
			l.eligible[i] = nil
			for _, id := range list.Array() {
				l.eligible[i] = append(l.eligible[i], int(id.Int()))
			}
		}
	}
}

// noChange in place of a leader says that it stays.
const noChange = -2

func (s *surroundings) note(key string, e election) {
	if !slices.ContainsFunc(s.elections[key], func(other election) bool { return other.epoch == e.epoch }) {
		s.elections[key] = append(s.elections[key], e)
	}
}

// offsets is where consumer groups keep how far they have come. All batches of transactions there have sequence 0.
const offsets = "__consumer_offsets"

// alwaysCompacted are topics that Kafka compacts without saying so in the metadata log of every version.
var alwaysCompacted = []string{offsets, "__transaction_state"}

// describe gives a partition what is known of its topic.
func (s *surroundings) describe(p *replicas.Partition, c *copies) {
	topic := topicOf(c.name)
	if s.until > 0 && topic != offsets {
		p.Fresh = s.until - replicas.Memory
	}
	listed := true // the brokers say which partitions the log cleaner has been at
	p.Compacted = s.compacted[topic] || slices.Contains(alwaysCompacted, topic)
	for _, part := range c.parts {
		_, cleaned := part.Dir.Cleaned[part.Name]
		p.Compacted = p.Compacted || cleaned
		listed = listed && part.Dir.Cleaned != nil
	}
	p.Uncompacted = s.known && !p.Compacted && (s.whole || listed)
}

// safe returns the first leader epoch of a partition that may lack committed records: its leader was not in sync, or all
// replicas had been down and may have lost the ends of their logs, or the metadata log does not show it.
// Unclean says that a leader was elected although the controllers knew that it was behind.
func (s *surroundings) safe(c *copies) (epoch uint64, unclean bool) {
	epoch = s.epochs[c.key()]
	for _, e := range s.elections[c.key()] {
		if !e.direct {
			epoch = min(epoch, e.epoch)
		}
		unclean = unclean || !slices.Contains(e.eligible, e.leader)
	}
	return epoch, unclean
}

// key names a partition as the metadata log does: by the id of its topic, and its number.
func (c *copies) key() string { return c.topic + c.name[len(topicOf(c.name)):] }

// topicOf returns "orders" for "orders-3".
func topicOf(partition string) string {
	return partition[:max(0, strings.LastIndexByte(partition, '-'))]
}
