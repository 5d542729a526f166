package survivors

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/advice"
)

// Nothing on the disks says which of two histories the clients use. A retired cluster or a drill has all its disks, and may
// even have the later write. So each is described, and the operator chooses.

// A History is the disks that belong together, and how far they go.
type History struct {
	Disks  []*Disk  // backups too. One that may be of several histories is in each
	Voters []string // by name; empty if unknown

	LastWrite ID     // the last command in its logs, or else where they end
	Revision  uint64 // of the last change of a key, if its databases count those; else 0
	Key       string // the key of that change; may be empty

	// Time is that of the last write, in ms since 1970; 0 if unknown. If ByFile is set, it is only when a file was last changed.
	Time   int64
	ByFile bool

	Command string // the command line that compares only these disks
}

// describe returns the history of each group.
func (r *Result) describe(groups [][]*Disk) (all []History) {
	for _, group := range groups {
		group = slices.SortedFunc(slices.Values(group), byName)
		h := History{Disks: group, Command: command(arguments(group...))}
		// What may be of several histories says nothing about this one.
		own := filter(group, func(d *Disk) bool {
			return !slices.ContainsFunc(groups, func(other []*Disk) bool {
				return slices.Contains(other, d) && len(without(other, group...)) > 0
			})
		})
		if len(own) == 0 {
			own = group
		}
		h.addLastWrite(own)
		if witness := newest(filter(own, func(d *Disk) bool { return d.latest() != nil })); witness != nil {
			h.Voters = slices.Sorted(slices.Values(namesIn(group, r.System, witness.latest().Voters)))
		}
		all = append(all, h)
	}
	return all
}

func byName(a, b *Disk) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Path, b.Path)) }

// latest returns the last list of members that a disk has, or nil.
func (d *Disk) latest() *Config {
	if len(d.Configs) == 0 {
		return d.Listed
	}
	return &d.Configs[len(d.Configs)-1]
}

func (h *History) addLastWrite(disks []*Disk) {
	var changed int64
	var furthest *Disk
	for _, d := range disks {
		if id := d.lastWrite(); id.Index > h.LastWrite.Index {
			h.LastWrite = id
		}
		h.Time, changed = max(h.Time, d.WriteTime), max(changed, d.FileTime)
		if d.Data != nil && d.Data.History != nil && d.Data.History.Revision > h.Revision {
			h.Revision, furthest = d.Data.History.Revision, d
		}
	}
	if h.Time == 0 {
		h.Time, h.ByFile = changed, changed > 0
	}
	if furthest != nil {
		h.Key = furthest.lastKey()
	}
}

// lastWrite returns the last command of a disk. If its log has none, it returns how far the disk goes.
func (d *Disk) lastWrite() ID {
	for _, e := range slices.Backward(d.Log) {
		if e.Kind == Command && e.Last >= d.Applied {
			return ID{e.Last, e.Term}
		}
	}
	if d.Applied > d.Last().Index {
		return ID{Index: d.Applied}
	}
	return d.Last()
}

// lastKey returns the key of the last change in the database.
func (d *Disk) lastKey() string {
	changes := d.Data.History.Open()
	var key []byte
	for revision, value := changes.Next(); revision != nil; revision, value = changes.Next() {
		key = append(key[:0], d.Data.History.Decode(revision, value).Key...)
	}
	if changes.Close() != nil {
		return ""
	}
	return string(key)
}

const onlyThoseDisks = " That answer knows only these disks, so it does not count what only another history has."

// choiceSteps gives the command that chooses each history.
func (r *Result) choiceSteps() (steps []string) {
	for i, h := range r.Histories {
		steps = append(steps, fmt.Sprintf("If history %d is the one that your clients use, ask what to do with it: `%s`.%s", i+1, h.Command, onlyThoseDisks))
	}
	return steps
}

// sideSteps gives a command for each side, in case disks that show no common history have none.
func (r *Result) sideSteps() (steps []string) {
	from, used := r.sources()
	if from == nil {
		return nil
	}
	unproven := r.unproven(from, used)
	if len(unproven) == 0 {
		return nil
	}
	for _, side := range [][]*Disk{slices.Concat([]*Disk{from}, without(without(r.all(), from), unproven...)), unproven} {
		steps = append(steps, fmt.Sprintf("If a cluster was restored or forced, and your clients use that of %s, ask again in place of all further steps: `%s`.",
			advice.Prose(side[0].Name), command(arguments(side...))))
	}
	return steps
}

// arguments returns the words that name some disks on a command line.
func arguments(disks ...*Disk) (words []string) {
	for _, d := range disks {
		if d.Arguments == nil {
			words = append(words, advice.Path(d.Path))
		}
		words = append(words, d.Arguments...)
	}
	return words
}

// command returns a command line of this program, for a shell.
func command(arguments []string) string {
	words := []string{"tracecheck", "survivors"}
	for _, argument := range arguments {
		words = append(words, advice.Quote(argument))
	}
	return strings.Join(words, " ")
}
