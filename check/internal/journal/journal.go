// Package journal turns the net-journal of a Maelstrom run into a trace of RPCs.
//
// Maelstrom notes each message when it is sent, and again when it is received. Each of its threads writes a file of its
// own, and one counter numbers the events of all files. So the numbers give the order, and show whether an event is missing.
package journal

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
)

// Begins reports whether a file with these first bytes is part of a journal. It then defines the struct "ev" of four fields.
func Begins(head []byte) bool {
	return bytes.HasPrefix(head, []byte{codeShape, firstString + 2, 'e', 'v', 4})
}

// Journal is the events of the files that were read.
type Journal struct {
	Header []byte // the user's own, in JSON, which follows that of the trace; may be empty

	numbers  []int64
	sends    []send
	received map[int64]bool // by the id of a message
	voters   list
	size     int   // of all bodies
	damage   error // the first
}

// send is a message that was sent.
type send struct {
	event, id int64
	src, dest string
	body      []byte
}

// maxSize bounds the messages, which stay in memory until they are in order.
const maxSize = 2 << 30

// Read adds the events of a file. If it is damaged, those before the damage count, and the trace says so.
func (j *Journal) Read(name string, file io.Reader) {
	d := decoder{in: bufio.NewReader(file)}
	for d.err == nil {
		start := d.offset
		if _, err := d.in.Peek(1); errors.Is(err, io.EOF) {
			return
		}
		if event := d.value(0); d.err == nil {
			d.err = j.add(event)
		}
		if d.err != nil {
			j.damage = cmp.Or(j.damage, fmt.Errorf("%s cannot be read after byte %d: %w", name, start, d.err))
		}
	}
}

// Damaged reports whether a file could not be read to its end.
func (j *Journal) Damaged() bool { return j.damage != nil }

// fieldsOf returns the four fields of a struct, which are nil if the value is no such struct.
func fieldsOf(v value, tag string) (fields [4]value) {
	if r, _ := v.(record); r.tag == tag && len(r.fields) == len(fields) {
		copy(fields[:], r.fields)
	}
	return fields
}

func (j *Journal) add(v value) error {
	event := fieldsOf(v, "ev") // its number, its time, its kind and its message
	message := fieldsOf(event[3], "msg")
	number, numbered := event[0].(int64)
	id, hasID := message[0].(int64)
	if !numbered || !hasID {
		return errors.New("this is no event of Maelstrom's")
	}
	if kind, _ := event[2].(string); kind == "recv" {
		if j.received == nil {
			j.received = map[int64]bool{}
		}
		j.received[id] = true
	} else if err := j.addSend(send{event: number, id: id}, message); err != nil {
		return err
	}
	j.numbers = append(j.numbers, number)
	return nil
}

func (j *Journal) addSend(s send, message [4]value) error {
	s.src, _ = message[1].(string)
	s.dest, _ = message[2].(string)
	body, _ := message[3].(mapping)
	s.body = appendJSON(nil, body)
	if j.size += len(s.body); len(s.body) > maxEvent || j.size > maxSize {
		return errors.New("its messages are too large")
	}
	if kind, _ := body.get("type").(string); kind == "init" && j.voters == nil {
		j.voters, _ = body.get("node_ids").(list)
	}
	j.sends = append(j.sends, s)
	return nil
}

// flaw says why the journal is not whole, or is nil.
func (j *Journal) flaw() error {
	slices.Sort(j.numbers)
	for i, number := range j.numbers {
		if number != int64(i) {
			return cmp.Or(j.damage, fmt.Errorf("the journal lacks event %d or has one twice; give all files of one net-journal", i))
		}
	}
	if j.voters == nil {
		return cmp.Or(j.damage, errors.New("the journal has no init, which names the servers"))
	}
	return j.damage
}

// between returns the messages between servers, in order.
func (j *Journal) between() []send {
	isVoter := func(name string) bool {
		return slices.ContainsFunc(j.voters, func(v value) bool { voter, _ := v.(string); return voter == name })
	}
	j.sends = slices.DeleteFunc(j.sends, func(s send) bool { return j.voters != nil && !(isVoter(s.src) && isVoter(s.dest)) })
	slices.SortStableFunc(j.sends, func(a, b send) int { return cmp.Compare(a.event, b.event) })
	return j.sends
}

// WriteTrace writes the messages between the servers. Only a whole journal can say that one was not delivered.
func (j *Journal) WriteTrace(to io.Writer) error {
	w := bufio.NewWriter(to)
	flaw := j.flaw()
	line := func(m mapping) { _, _ = w.Write(append(appendJSON(nil, m), '\n')) } // Flush returns the error
	line(mapping{"tracecheck", int64(1), "voters", j.voters, "complete", flaw == nil, "keys", mapping{}})
	if len(j.Header) > 0 {
		var header bytes.Buffer
		if err := json.Compact(&header, bytes.TrimPrefix(j.Header, []byte("\ufeff"))); err != nil {
			return fmt.Errorf("the header in the journal's directory is no JSON: %w", err)
		}
		_, _ = fmt.Fprintln(w, &header)
	}
	for _, s := range j.between() {
		m := mapping{"event", s.event, "from", s.src, "to", s.dest, "request", json.RawMessage(s.body)}
		if flaw == nil {
			m = append(m, "delivered", j.received[s.id])
		}
		line(m)
	}
	if flaw != nil {
		line(mapping{"unfinished", flaw.Error()})
	}
	return w.Flush()
}
