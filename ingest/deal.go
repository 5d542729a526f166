package ingest

import (
	"fmt"

	"github.com/tracecheck/tracecheck/ingest/internal/spool"
)

// maxJoined is the most logs that one file may hold.
const maxJoined = 50_000

// dealing makes one log of the lines of a source that have the same key.
type dealing[K comparable] struct {
	source  *Source
	key     func(*Record) K
	share   func(*Record, K, map[K]*pile) // adds a line to the logs of other keys too; may be nil
	thinner *Thinner                      // nil if every line is spooled

	spool  spool.Spool
	byKey  map[K]*pile
	parts  []*Part // in the order of their first lines
	keys   []K
	unread []Record // lines whose origin cannot be read, so that any log may lack them
}

// pile is a log while lines are dealt to it.
type pile struct {
	*Part
	judged  bool     // its beginning has shown whether it is thinned
	thinned *ThinLog // nil if it is not
}

// insert spools a line that must not be skipped.
func (p *pile) insert(rec *Record) {
	if p.thinned == nil {
		keep(p.log, rec)
	} else {
		p.thinned.interrupt(rec)
	}
}

// deal reads the source to its end.
func (d *dealing[K]) deal() error {
	s := d.source
	d.byKey = map[K]*pile{}
	var rec Record
	for s.Next(&rec) {
		if rec.Flaws&(Lost|TooLong) != 0 {
			d.addUnread(&rec)
			continue
		}
		k := d.key(&rec)
		p := d.byKey[k]
		if p == nil {
			if !worthKeeping(&rec) {
				continue
			}
			if len(d.parts) == maxJoined {
				return fmt.Errorf("%s holds more than 50,000 logs; keep only the lines of the servers", s.name)
			}
			p = d.begin(k)
		}
		if d.share != nil {
			d.share(&rec, k, d.byKey)
		}
		d.add(p, &rec)
	}
	if d.thinner != nil {
		d.thinner.Flush()
	}
	if err := d.spool.Err(); err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	orient(d.parts, s.Err())
	return nil
}

func (d *dealing[K]) begin(k K) *pile {
	p := &pile{Part: &Part{File: d.source.name, log: d.spool.New(), direction: &direction{}}}
	d.byKey[k], d.parts, d.keys = p, append(d.parts, p.Part), append(d.keys, k)
	if len(d.unread) > 0 {
		p.insert(&d.unread[0])
	}
	return p
}

func (d *dealing[K]) addUnread(rec *Record) {
	const mostUnread = 100 // more say nothing new
	if len(d.unread) == mostUnread {
		return
	}
	d.unread = append(d.unread, Record{Ref: rec.Ref, Flaws: rec.Flaws, Aside: rec.Aside})
	for _, p := range d.byKey {
		p.insert(&d.unread[len(d.unread)-1])
	}
}

func (d *dealing[K]) add(p *pile, rec *Record) {
	sharesNumber := rec.continues || d.source.rest != nil // a skipped line is found again by its number
	switch {
	case p.thinned == nil:
		d.addWhole(p, rec)
	case sharesNumber:
		p.insert(rec)
	default:
		p.thinned.Add(rec)
		d.thinner.Sweep()
	}
}

func (d *dealing[K]) addWhole(p *pile, rec *Record) {
	keep(p.log, rec)
	if exported := !d.source.form.Prefixed(); exported { // only an export loses the order of its lines
		p.disorder.see(rec)
	}
	if way := p.direction; way.later+way.earlier < directionLines {
		way.see(rec.Data, rec.Time)
	}
	if d.thinner != nil && !p.judged && p.hasBeginning() {
		p.judged, p.thinned = true, p.thin(d.thinner, &d.spool)
	}
}
