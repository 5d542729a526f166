package report

import (
	"encoding/json"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fatih/color"
	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/survivors"
)

// Survivors writes what to do with the disks of a stopped cluster, why, who holds what, and the steps to
// recover.
func Survivors(out io.Writer, r *survivors.Result, o TextOptions) error {
	w := &writer{w: out, columns: o.Width}
	paint := color.New(color.Bold)
	if o.Color {
		paint.EnableColor()
	} else {
		paint.DisableColor()
	}
	w.printf("%s\n", Raw(paint.Sprint(Plain(r.Headline()))))
	for i, h := range r.Histories {
		w.diskHistory(i+1, h, r.System)
	}
	for _, reason := range r.Reasons() {
		w.wrapped("  ", reason)
	}
	w.printf("\n%s\n", Raw(disksTable(r)))
	if r.Best != nil {
		w.printf("%s is %s %s of %s %s. More may have been committed than a disk shows.\n", r.System.Show(r.Best.Last()),
			r.System.Entry, strings.Split(r.System.Show(r.Best.Last()), "@")[0], r.System.Term, prose.Thousands(r.Best.Last().Term))
	}
	for _, d := range everyDisk(r) {
		if d.Torn != "" {
			w.wrapped("", d.Name+": the last write is incomplete, as is normal after a crash ("+d.Torn+").")
		}
		for _, x := range d.Damage {
			where := x.Where + ": "
			if x.Where == d.Name { // a backup is a single file
				where = ""
			}
			w.wrapped("", d.Name+": damaged: "+where+x.What+".")
		}
		if d.Beyond.Index > 0 {
			w.wrapped("", d.Name+": after the damage there are entries up to "+r.System.Show(d.Beyond)+". They are not counted.")
		}
		for _, note := range d.Notes {
			w.wrapped("", d.Name+": "+note+".")
		}
	}
	if steps := r.Steps(); len(steps) > 0 {
		w.printf("\nNext steps (%s):\n", r.System.Manual)
		w.steps("  ", steps)
	}
	return w.err
}

// step writes a step. A command that its sentence announces with a colon gets a line of its own, from which it can be copied.
func (w *writer) step(margin, text string) {
	indent := strings.Repeat(" ", len(margin))
	for text != "" {
		prose, rest, _ := strings.Cut(text, ": `")
		command, rest, found := strings.Cut(rest, "`")
		if !found {
			w.wrapped(margin, text)
			return
		}
		w.wrapped(margin, prose+":")
		w.printf("%s    %s\n", indent, command)
		margin, text = indent, strings.TrimLeft(rest, ". ")
	}
}

// diskHistory writes what the operator needs to recognise one of several histories.
func (w *writer) diskHistory(number int, h survivors.History, system *survivors.System) {
	w.printf("  History %d\n", number)
	var paths []string
	for _, d := range h.Disks {
		paths = append(paths, d.Path)
	}
	w.joined("    disks       ", paths, ", ")
	if len(h.Voters) > 0 {
		w.joined("    voters      ", h.Voters, ", ")
	}
	write := system.Entry + " " + system.Number(h.LastWrite.Index)
	if h.Revision > 0 {
		write += ", revision " + prose.Thousands(h.Revision)
	}
	if h.Key != "" {
		write += ", key " + strconv.Quote(h.Key)
	}
	w.printf("    last write  %s\n", write)
	switch when := time.UnixMilli(h.Time).UTC().Format("2006-01-02 15:04:05 UTC"); {
	case h.Time == 0:
		w.printf("    time        not recorded\n")
	case h.ByFile:
		w.printf("    time        %s, by the dates of its files, which a copy may have changed\n", when)
	default:
		w.printf("    time        %s\n", when)
	}
}

// everyDisk returns all that was read: the members, the backups and the disks of other clusters.
func everyDisk(r *survivors.Result) []*survivors.Disk {
	all := slices.Concat(r.Disks, r.Backups)
	for _, o := range r.Outsiders {
		all = append(all, o.Disk)
	}
	return all
}

func disksTable(r *survivors.Result) string {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.Style().Format.Header = text.FormatDefault
	t.AppendHeader(table.Row{"member", "log ends with", "committed", "snapshot", r.System.Term, "voted for"})
	for _, d := range everyDisk(r) {
		row := table.Row{Plain(d.Name), r.System.Show(d.Last()), "", "", "", ""}
		if d.Backup {
			row[1] = "(a backup)"
		}
		if d.Commit > 0 {
			row[2] = r.System.Number(d.Commit)
		}
		if d.Snapshot.Term > 0 {
			row[3] = r.System.Show(d.Snapshot)
		}
		if d.Term > 0 {
			row[4] = prose.Thousands(d.Term)
		}
		if d.Vote != "" {
			row[5] = Plain(r.Names(d.Vote)[0])
		}
		t.AppendRow(row)
	}
	return t.Render()
}

type survivorsDocument struct {
	Schema    int                `json:"schema"`
	System    string             `json:"system"`
	Cluster   string             `json:"cluster,omitempty"`
	Headline  string             `json:"headline"`
	Reasons   []string           `json:"reasons"`
	Steps     []string           `json:"steps"`
	Manual    string             `json:"manual"`
	Certain   bool               `json:"certain"` // every committed entry is known to be on the disk that is best
	Majority  bool               `json:"majority"`
	Best      string             `json:"best,omitempty"`
	New       string             `json:"newClusterFrom,omitempty"`
	Voters    []string           `json:"voters"`
	Missing   []string           `json:"missing"`
	Committed uint64             `json:"committed"`
	Disks     []diskDocument     `json:"disks"`
	Only      []onlyDocument     `json:"only"`
	Conflicts []conflictDocument `json:"violations"`

	Advice     survivors.Advice `json:"advice"`
	From       string           `json:"from,omitempty"`
	StartFirst []string         `json:"startFirst"`
	StartThen  []string         `json:"startThen"`
	Conditions []string         `json:"conditions"`

	Differences []differenceDocument `json:"differences"`
	Outsiders   []string             `json:"otherHistory"`
	Histories   []historyDocument    `json:"histories"`
	Omissions   []string             `json:"omissions"`
}

type historyDocument struct {
	Disks     []string     `json:"disks"`
	Voters    []string     `json:"voters"`
	LastWrite survivors.ID `json:"lastWrite"`
	Revision  uint64       `json:"revision,omitempty"`
	Key       string       `json:"key,omitempty"`
	Time      time.Time    `json:"time,omitzero"`
	ByFile    bool         `json:"timeOfFile,omitempty"`
	Command   string       `json:"command"`
}

type diskDocument struct {
	Name     string             `json:"name"`
	Path     string             `json:"path"`
	Member   string             `json:"member,omitempty"`
	First    uint64             `json:"first"`
	Last     survivors.ID       `json:"last"`
	Snapshot survivors.ID       `json:"snapshot"`
	Commit   uint64             `json:"committed"`
	Term     uint64             `json:"term"`
	Vote     string             `json:"vote,omitempty"`
	Torn     string             `json:"torn,omitempty"`
	Damage   []survivors.Damage `json:"damage"`
	Notes    []string           `json:"notes"`

	CannotStart string `json:"cannotStart,omitempty"`
	Applied     uint64 `json:"applied,omitempty"`
	Backup      bool   `json:"backup,omitempty"`
}

type onlyDocument struct {
	Disk  string         `json:"disk"`
	From  uint64         `json:"from"`
	To    uint64         `json:"to"`
	Terms []uint64       `json:"terms"`
	Fate  survivors.Fate `json:"fate"`
}

type conflictDocument struct {
	Rule    string   `json:"rule"`
	Name    string   `json:"name"`
	Disks   []string `json:"disks"`
	Message string   `json:"message"`
}

// SurvivorsJSON writes the same as one JSON document. Indexes are as the system counts them.
func SurvivorsJSON(out io.Writer, r *survivors.Result) error {
	doc := survivorsDocument{
		Schema: Schema, System: r.System.Name, Headline: r.Headline(), Manual: r.System.Manual,
		Reasons: lists.NonNil(r.Reasons()), Steps: lists.NonNil(r.Steps()), Certain: r.Certain(), Majority: r.Majority,
		Voters: lists.NonNil(r.Voters), Missing: lists.NonNil(r.Missing), Committed: r.System.Index(r.Committed),
		Disks: []diskDocument{}, Only: []onlyDocument{}, Conflicts: []conflictDocument{},
		Advice: r.Plan.Advice, StartFirst: diskNames(r.Plan.First), StartThen: diskNames(r.Plan.Then), Conditions: lists.NonNil(r.Conditions()),
	}
	if r.Plan.From != nil {
		doc.From = r.Plan.From.Name
	}
	if r.Best != nil {
		doc.Best = r.Best.Name
	}
	if from := r.NewClusterFrom(); from != nil {
		doc.New = from.Name
	}
	id := func(x survivors.ID) survivors.ID { return survivors.ID{Index: r.System.Index(x.Index), Term: x.Term} }
	for _, d := range everyDisk(r) {
		if doc.Cluster == "" {
			doc.Cluster = d.Cluster
		}
		doc.Disks = append(doc.Disks, diskDocument{
			Name: d.Name, Path: d.Path, Member: d.Member, First: r.System.Index(d.First()), Last: id(d.Last()), Snapshot: id(d.Snapshot),
			Commit: r.System.Index(d.Commit), Term: d.Term, Vote: d.Vote, Torn: d.Torn, Damage: lists.NonNil(d.Damage), Notes: lists.NonNil(d.Notes),
			CannotStart: d.CannotStart, Applied: d.Applied, Backup: d.Backup,
		})
	}
	for _, o := range r.Only {
		doc.Only = append(doc.Only, onlyDocument{o.Disk.Name, r.System.Index(o.From), r.System.Index(o.To), o.Terms, o.Fate})
	}
	for _, c := range r.Conflicts {
		doc.Conflicts = append(doc.Conflicts, conflictDocument{c.Rule, c.Name, []string{c.A.Name, c.B.Name}, c.Text})
	}
	doc.Differences, doc.Outsiders = differenceDocuments(r.Data.Differences), []string{}
	for _, d := range doc.Differences {
		if d.Proved && r.Diverged() {
			doc.Conflicts = append(doc.Conflicts, conflictDocument{"I09", "state-equal", slices.Concat(d.Odd, d.Others), d.Message})
		}
	}
	for _, o := range r.Outsiders {
		doc.Outsiders = append(doc.Outsiders, o.Disk.Name)
	}
	doc.Histories, doc.Omissions = []historyDocument{}, lists.NonNil(r.Omissions())
	for _, h := range r.Histories {
		history := historyDocument{
			Disks: diskNames(h.Disks), Voters: lists.NonNil(h.Voters), LastWrite: id(h.LastWrite), Revision: h.Revision, Key: h.Key, ByFile: h.ByFile, Command: h.Command,
		}
		if h.Time != 0 {
			history.Time = time.UnixMilli(h.Time).UTC()
		}
		doc.Histories = append(doc.Histories, history)
	}
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(doc)
}

func diskNames(disks []*survivors.Disk) []string {
	names := []string{}
	for _, d := range disks {
		names = append(names, d.Name)
	}
	return names
}
