package assume

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file keeps a check from passing when it has silently skipped something. A source of evidence, such as the reader of status output,
// records each item that it comes across ([Inventory.Meet]), and each that it compares ([Inventory.Compare]). The rest become omissions
// in the report. For example, a host that the user has named and that never answered makes the verdict inconclusive.

// Class is the kind of an [Item]. It decides what happens to the verdict if the item is never compared.
type Class uint8

// The classes.
const (
	NamedHost    Class = iota // the user has given its address
	EvidenceFile              // a file or a folder that was given, and that may show a fault
	VoterData                 // the data of a voter, where the members' data are compared
	VoterLog                  // the log of a voter that the lines name
	Table                     // a kind of data that the members hold
	Learner                   // a member without a vote, which the user has not named
	Changing                  // a row or a stream that is written while the members are read
)

// classes is the one table of what follows from leaving something out.
var classes = [...]Reason{
	NamedHost:    Unchecked,
	EvidenceFile: Unchecked,
	VoterData:    Undecided,
	VoterLog:     NotGiven,
	Table:        NotGiven,
	Learner:      NotGiven,
	Changing:     NotGiven,
}

// Item is something that a source has met. Its class and its name identify it.
type Item struct {
	Class Class
	Name  string // as the report calls it: "n3", "the table sessions"

	// These count only if it is not compared. Each may be empty.
	Why   string // follows the name: "did not answer". Items without it are listed in one sentence
	Needs string // other evidence in which it would be compared: "a snapshot of each server"
}

// Inventory is what one source has met, and what it has compared. A source adds each item as soon as it knows of it, so that
// code which later skips the item cannot make it pass. The zero value is empty.
type Inventory struct {
	met      []Item
	at       map[itemID]int // in met
	compared map[itemID]bool
}

type itemID struct {
	class Class
	name  string
}

// Meet adds an item. For one that is known, it fills in the texts that were empty.
func (v *Inventory) Meet(item Item) {
	id := itemID{item.Class, item.Name}
	if i, known := v.at[id]; known {
		old := &v.met[i]
		old.Why, old.Needs = cmp.Or(old.Why, item.Why), cmp.Or(old.Needs, item.Needs)
		return
	}
	if v.at == nil {
		v.at = map[itemID]int{}
	}
	v.at[id], v.met = len(v.met), append(v.met, item)
}

// Compare records that some items were compared. They may be met later.
func (v *Inventory) Compare(class Class, names ...string) {
	if v.compared == nil {
		v.compared = map[itemID]bool{}
	}
	for _, name := range names {
		v.compared[itemID{class, name}] = true
	}
}

// Rest returns what was met and not compared, in the order in which it was met.
func (v *Inventory) Rest() []Item {
	return slices.DeleteFunc(slices.Clone(v.met), func(item Item) bool { return v.compared[itemID{item.Class, item.Name}] })
}

// Left returns [Inventory.Rest] as omissions.
func (v *Inventory) Left() (left Omissions) {
	var unexplained [len(classes)][]string
	for _, item := range v.Rest() {
		if item.Why == "" {
			unexplained[item.Class] = append(unexplained[item.Class], item.Name)
		} else {
			left.Add(classes[item.Class], item.Name+" "+item.Why)
		}
	}
	for class, names := range unexplained {
		if names != nil {
			left.Add(classes[class], prose.List(names)+" could not be compared")
		}
	}
	return left
}

// Needs returns the evidence that would let some of the rest be compared, each kind once.
func (v *Inventory) Needs() (needs []string) {
	for _, item := range v.Rest() {
		if item.Needs != "" && !slices.Contains(needs, item.Needs) {
			needs = append(needs, item.Needs)
		}
	}
	return needs
}
