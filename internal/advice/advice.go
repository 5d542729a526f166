// Package advice gives all steps that change something, such as removing a member or emptying a folder: those of reports, and
// those of tracecheck survivors. Every other next step of the program only looks.
//
// Each program has its steps in its [systems.Recovery]. A step meets these conditions:
//
//   - It is written for one program, and knows the releases that have its commands and flags.
//   - If it takes data from a member, it names what goes, and says what else is in that folder.
//   - Each value in its commands is quoted for the shell, and each placeholder is explained. [Fill] sees to that.
//   - The lab runs it as printed on a real cluster, and counts the acknowledged writes; see internal/dev/lab/advice.
//
// A report gives such steps only through [For], which takes a [Fault]: a proof or a statement about that server's own data.
// They begin with a copy and with their condition. For any other fault or program, For says where to look.
package advice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/spec"
)

// A Step says what to do next.
type Step struct {
	Text    string
	Changes bool // it is a [systems.Repair]
}

// For returns the next step for a fault of a server's own data. Unless the fault is certain, it only says where to look.
func For(f Fault, system System) Step {
	if f.sharesID && f.repair == spec.RepairMember {
		return identify(system)
	}
	if f.repair == spec.RepairQuota && system.Program == "" && system.Adapter == systems.Etcd.Adapter() {
		system.Program = systems.Etcd.Name // logs that start late do not name it, but only its messages call for this repair
	}
	repairs := system.recovery().Repairs
	k := slices.IndexFunc(repairs, func(r systems.Repair) bool { return r.Fault == f.repair })
	if k < 0 || !f.certain {
		return look(f.repair, system, f.server)
	}
	return Step{Text: paragraph(repairs[k], f.server, system), Changes: true}
}

// paragraph words a repair as numbered steps on one line. A log may call a server anything, so its name goes into no command.
func paragraph(r systems.Repair, server string, system System) string {
	otherwise, replaced := "Otherwise change nothing yet"+system.Survivors()+".", server
	switch r.Fault {
	case spec.RepairDiverged: // the one that raises the alarm need not be the one that differs
		replaced = "the member that differs"
	case spec.RepairQuota:
		otherwise = "Otherwise change nothing yet."
	}
	steps := slices.Concat([]string{r.Copy, "Go on only if " + r.Condition + ". " + otherwise}, system.known().Steps("", r.Task))
	filled := Fill(Values{Member: Member{Name: server}, Others: []Member{{Name: replaced}}}, steps...)
	for k := range filled {
		filled[k] = fmt.Sprintf("%d. %s", k+1, filled[k])
	}
	return strings.TrimSuffix(strings.Join(filled, " "), ".")
}

// Numbered returns the steps in the text of a repair, without their numbers. It returns nil for any other text.
func Numbered(text string) (steps []string) {
	rest, more := strings.CutPrefix(text, "1. ")
	for more {
		var step string
		step, rest, more = strings.Cut(rest, fmt.Sprintf(". %d. ", len(steps)+2))
		steps = append(steps, step+".")
	}
	return steps
}

// looks are the steps for a fault that has no repair. They change nothing.
var looks = map[spec.Repair]string{
	spec.NoRepair:     "copy the data directories of all servers",
	spec.RepairMember: "copy the data directory of NAME, and check that a majority of the others still has its data",
	spec.RepairGroup: "copy the data directory of NAME, and check the other replicas of that group. " +
		"The directory also holds every other group, and may have the only copy of some",
	spec.RepairDiverged: "copy the data directories of all members before any of them is restarted or replaced, and find out which members agree",
	spec.RepairVote:     "find out whether the disk of NAME was replaced or formatted, and whether the old one still exists",
	spec.RepairQuota:    "find out what has filled the database",
	spec.RepairStale:    "find out why NAME fell so far behind, and check that a majority of the others is up to date",
}

// identify returns the next step for a fault of a server that may run under the id of another member. Any repair might
// then hit the healthy one.
func identify(system System) Step {
	return Step{Text: "copy the data directory of the server that wrote this log, and compare the ids of all servers. " +
		"If a directory was copied or swapped, another server has this id too, and removing it would end that one as well" + system.Manual()}
}

// look returns the next step for a fault that is only suspected, or for which the lab has tried no repair.
func look(repair spec.Repair, system System, server string) Step {
	text := strings.ReplaceAll(looks[repair], "NAME", server)
	if repair == spec.RepairMember || repair == spec.RepairDiverged {
		text += system.Survivors()
	}
	return Step{Text: text + system.Manual()}
}
