package check

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/kafkahistory"
	"github.com/tracecheck/tracecheck/adapters/kraftmetadata"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/logdir"
)

// kafkaText is a text file about Kafka's data. Its lines are not replayed in order, but joined with other files by offset.
type kafkaText struct {
	path string
	kind textKind
	node string // for a dump, the broker id or the file name
}

type textKind uint8

const (
	otherText     textKind = iota
	dumpText               // kafka-dump-log of partitions
	clientHistory          // of one producer or consumer
	testHistory            // of all clients of a test
)

// textKindOf recognises a file by its first lines.
func textKindOf(lines [][]byte) textKind {
	switch is, whole := kafkahistory.Sniff(lines); {
	case whole:
		return testHistory
	case is:
		return clientHistory
	case logdir.IsDump(lines) && kraftmetadata.Adapter.Sniff(firstFile(lines)) == 0:
		return dumpText
	}
	return otherText
}

// firstFile returns the lines of a dump that belong to its first file.
func firstFile(lines [][]byte) [][]byte {
	next := slices.IndexFunc(lines[1:], func(line []byte) bool { return bytes.HasPrefix(line, []byte("Dumping ")) })
	if next < 0 || !bytes.HasPrefix(lines[0], []byte("Dumping ")) {
		return lines
	}
	return lines[:next+1]
}

// sniffText is [textKindOf] for a path. It does not touch a pipe, which can be read only once.
func sniffText(path string) textKind {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return otherText
	}
	src, err := ingest.Open(path, 0)
	if err != nil {
		return otherText
	}
	defer src.Close()
	return textKindOf(src.Head(sniffLines))
}

// kafkaTexts takes the dumps and histories out of the paths.
func (o *Options) kafkaTexts(paths []string) (found []kafkaText, rest []string) {
	if o.Adapter != nil || o.OnlyLogs {
		return nil, paths
	}
	for _, path := range paths {
		if kind := sniffText(path); kind == otherText {
			rest = append(rest, path)
		} else if !slices.ContainsFunc(found, func(t kafkaText) bool { return t.path == path }) {
			found = append(found, kafkaText{path, kind, cmp.Or(o.Servers[path], filepath.Base(path))})
		}
	}
	return found, rest
}

// readText passes each line of a file to decode, and accounts for it in the report.
func (d *Driver) readText(all *kafkaData, path string, decode func(*ingest.Record) adapters.Outcome) error {
	number := len(all.texts)
	all.texts = append(all.texts, path)
	rec := ingest.Record{Ref: textRef(number, 1)}
	src, err := ingest.Open(path, 0)
	if err == nil {
		defer src.Close()
		for !d.Stop() && src.Next(&rec) {
			_, line := ingest.SplitRef(rec.Ref)
			rec.Ref = textRef(number, line)
			out := adapters.Outcome{Verdict: adapters.Ignored, Why: WhyBlank}
			if len(bytes.TrimSpace(rec.Data)) > 0 {
				out = decode(&rec)
			}
			if out.Verdict == adapters.Damaged && rec.Flaws&ingest.Unterminated != 0 {
				out = adapters.Outcome{Verdict: adapters.Ignored, Why: "a last line that was still being written"}
			}
			if err := d.textLine(&rec, out); err != nil {
				return err
			}
		}
		err = src.Err()
	}
	if err != nil {
		return d.textLine(&ingest.Record{Ref: rec.Ref}, adapters.Outcome{Verdict: adapters.Damaged, Why: err.Error()})
	}
	return nil
}

// textLine counts a line that is not part of the replay.
func (d *Driver) textLine(rec *ingest.Record, out adapters.Outcome) error {
	l := &d.Report.Lines
	l.Read++
	d.Bytes += uint64(len(rec.Data)) + 1
	switch out.Verdict {
	case adapters.Checked:
		l.Checked++
	case adapters.Ignored:
		l.Ignored++
		d.count("ignored", out.Why, rec)
	case adapters.Unrecognised:
		l.Unrecognised++
		d.count("unrecognised", out.Why, rec)
	case adapters.Damaged:
		l.Damaged++
		d.count("damaged", out.Why, rec)
		return d.quality(rec, adapters.CutLine, "the line cannot be read: "+out.Why)
	}
	return nil
}

// readDumps turns the dumps into partitions. Dumps and disks are never part of the same data: a dump shows neither its
// cluster nor the ids of its topics.
func (d *Driver) readDumps(all *kafkaData) error {
	var parts []*logdir.Partition
	for _, text := range all.dumps {
		dump := &logdir.Dump{Path: text.path, Node: text.node}
		err := d.readText(all, text.path, func(rec *ingest.Record) adapters.Outcome {
			switch ignored, err := dump.Line(string(rec.Data), all.place(rec.Ref).Line); {
			case err != nil:
				return adapters.Outcome{Verdict: adapters.Damaged, Why: err.Error()}
			case ignored != "":
				return adapters.Outcome{Verdict: adapters.Ignored, Why: ignored}
			}
			return adapters.Outcome{}
		})
		if err != nil {
			return err
		}
		dump.Flush()
		parts = append(parts, dump.Partitions...)
	}
	if parts != nil {
		all.all, all.known = copiesOf(parts), readMetadata(nil, parts)
	}
	return nil
}
