package find

import (
	"bytes"
	"regexp"
	"slices"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	kraftlog "github.com/tracecheck/tracecheck/adapters/kraft"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// This file links two kinds of evidence about a KRaft quorum: the text logs of its servers, and the metadata logs on their disks.
// Kafka's random ids, such as those of topics, occur in both.

// addReplayed tells the metadata logs which of their records the server logs prove committed. A line of a standby controller or a
// broker shows that a topic was committed, and the disk shows the offset of that topic's record. The topic's id links the two.
func addReplayed(disks []*Trace, files []file) {
	files = slices.DeleteFunc(slices.Clone(files), func(f file) bool { return f.adapter == nil || f.adapter.Adapter != &kraftlog.Adapter })
	disks = slices.DeleteFunc(slices.Clone(disks), func(t *Trace) bool { return t.Disks == nil })
	if len(disks) == 0 || len(files) == 0 {
		return
	}
	topics := committedTopics(files)
	for _, t := range disks {
		ids := newQuorum(t, nil).ids
		for _, topic := range topics {
			if number, line := ingest.SplitRef(topic.Ref); ids[topic.ID.String()] {
				t.Disks[0].AddReplayed(topic.Server, topic.Name, topic.ID.String(), files[number].Path, line)
			}
		}
	}
}

// committedTopics replays the lines of controllers and brokers. Their own trace reports what is wrong with them.
func committedTopics(files []file) []kraft.CommittedTopic {
	groups := &spec.Groups{}
	var book *spec.Book
	for number, f := range files {
		src, err := f.File.OpenLog(nil, number)
		if err != nil {
			continue
		}
		decoder := kraftlog.Adapter.New(groups)
		for rec := (ingest.Record{}); src.Next(&rec); {
			if !bytes.Contains(rec.Data, []byte("[QuorumController ")) && !bytes.Contains(rec.Data, []byte("Creating new partition")) {
				continue
			}
			if a := (spec.Action{Ref: rec.Ref}); decoder.Decode(&rec, &a).Verdict == adapters.Checked && a.Server != spec.Nil {
				if book == nil {
					book = spec.Open(groups.List[0], spec.NothingMissing)
				}
				book.Step(&a)
			}
		}
		src.Close()
		if book != nil {
			book.Lose() // the next file need not continue this one
		}
	}
	if book == nil {
		return nil
	}
	return book.Protocol.(*kraft.Machine).CommittedTopics()
}

// QuorumOf returns a test for the server logs of the same quorum as some metadata logs. It is nil for any other trace, and for a
// running quorum, which may be followed.
func QuorumOf(disks *Trace) func(logs *Trace) bool {
	isAsked := func(f *metadatalog.Folder) bool { return f.Address != "" }
	if disks.Disks == nil || disks.Err != nil || disks.Data != nil || slices.ContainsFunc(disks.Disks, isAsked) {
		return nil
	}
	ids := sync.OnceValue(func() map[string]bool {
		q := newQuorum(disks, nil)
		q.ids[q.cluster] = true
		return q.ids
	})
	return func(logs *Trace) bool {
		return logs.AdapterName() == kraftlog.Adapter.Name && slices.ContainsFunc(logs.Inputs(), func(in ingest.File) bool { return namesAny(in, ids()) })
	}
}

// loggedID matches the id of a cluster, a directory, an incarnation or a topic in a server log.
var loggedID = regexp.MustCompile(`(?:Id|ID|id)[ =']+([\w-]{22})(?:[^\w-]|$)`)

// namesAny reports whether one of some ids is among the first lines of a log.
func namesAny(in ingest.File, ids map[string]bool) bool {
	const mostLines = 20_000
	src, err := in.OpenLog(nil, 0)
	if err != nil {
		return false // its own trace reports that
	}
	defer src.Close()
	for n, rec := 0, (ingest.Record{}); n < mostLines && src.Next(&rec); n++ {
		if slices.ContainsFunc(loggedID.FindAllSubmatch(rec.Data, -1), func(match [][]byte) bool { return ids[string(match[1])] }) {
			return true
		}
	}
	return false
}
