package drive

import (
	"bytes"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// opening is the first records of a key, until they decide how it is read. It is saved with the key.
type opening struct {
	records []keptRecord
	size    int // of those, in bytes
}

type keptRecord struct {
	server string // that its header names
	text   []byte
	ref    spec.Ref
	flaws  ingest.Flaws
	aside  string
}

const (
	maxOpening    = 1 << 20 // bytes that are kept of a key which no adapter recognises
	keptRecordLen = 80      // what each record takes besides its text

	whyUnknown = "no adapter recognises the first records of its key"

	namelessWriter = "self" // the server of a key whose records name none
)

func (o *opening) texts() (texts [][]byte) {
	for _, r := range o.records {
		if r.flaws&ingest.Lost == 0 {
			texts = append(texts, r.text)
		}
	}
	return texts
}

// keep takes a record of a key that is not recognised yet. Once the records decide, it checks them all.
func (k *Keyed) keep(server string, rec *ingest.Record) error {
	o := k.records.opening
	o.records = append(o.records, keptRecord{server, bytes.Clone(rec.Data), rec.Ref, rec.Flaws, rec.Aside})
	o.size += len(rec.Data) + keptRecordLen
	if k.judge.MayDecide(rec.Data, len(o.records)) && k.judge.Decides(o.texts()) {
		if a, head, err := k.judge.ChooseForRecords(k.Report.Trace, o.texts()); err == nil {
			return k.checkKept(a, head)
		}
	}
	if o.size > maxOpening {
		k.dropKept()
	}
	return nil
}

// dropKept counts the kept records as unrecognised, and forgets them.
func (k *Keyed) dropKept() {
	for _, r := range k.records.opening.records {
		k.Report.Lines.Read++
		k.Report.Lines.Unrecognised++
		k.count("unrecognised", whyUnknown, &ingest.Record{Ref: r.ref})
	}
	*k.records.opening = opening{}
}

// checkKept gives the key its adapter, and checks the records so far. head is their first lines.
func (k *Keyed) checkKept(a *decode.Choice, head [][]byte) error {
	r, kept := k.records, k.records.opening
	r.opening, r.lines = nil, k.judge.Records(kept.texts())
	r.Decoder = decode.New(a, k.trace.Groups, "", namelessWriter, head)
	k.use(a, Options{})
	k.fitStory()
	k.Begin()
	if dropped := k.Report.Lines.Read; dropped > 0 {
		message := fmt.Sprintf("the %d records before this one are not checked, since no adapter recognised them; name it with -a or -m", dropped)
		if err := k.quality(&ingest.Record{Ref: kept.records[0].ref}, adapters.RecordsMissing, message); err != nil {
			return err
		}
	}
	for _, r := range kept.records {
		if err := k.TakeFrom(r.server, &ingest.Record{Data: r.text, Ref: r.ref, Flaws: r.flaws, Aside: r.aside}); err != nil {
			return err
		}
	}
	return nil
}

// finishKept ends a key whose records have not decided. They get the report of a file with these lines.
func (k *Keyed) finishKept() error {
	a, head, err := k.judge.ChooseForRecords(k.Report.Trace, k.records.opening.texts())
	if err == nil && k.Report.Lines.Read == 0 {
		if err := k.checkKept(a, head); err != nil {
			return err
		}
		return k.Finish()
	}
	k.dropKept()
	k.listReasons()
	why := fmt.Errorf("%w; for a log of your own, give a mapping with -m", decode.UnknownLog(head))
	r := verdict.Unreadable(k.Report.Trace, decode.AsUnknown(why))
	r.Lines, r.Version, r.Strict = k.Report.Lines, k.Report.Version, k.Report.Strict
	*k.Report = *r
	return nil
}
