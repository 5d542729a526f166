package systems

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A Recovery has the steps that change something in one program. Package advice says what each must meet, and when it is given.
type Recovery struct {
	Page         string // on recovering a stopped cluster; empty if that is [System.Manual]
	Oldest       string // the version from which on an unknown one is taken to be; empty if no step depends on that
	StartsSealed bool   // a member takes no part after a start, until somebody unseals it

	Tasks   map[Task][]Step
	Repairs []Repair // all that a report may advise
}

// A Repair mends one fault.
type Repair struct {
	Fault     spec.Repair
	Copy      string // what to save first
	Condition string // under which to go on
	Task      Task
}

const majorityHolds = "a majority of the voters runs without it, still has its data, and takes writes"

// replaceIf returns the repair of a member whose own data is broken.
func replaceIf(condition string) Repair {
	return Repair{spec.RepairMember, "Stop NAME, and copy its data directory.", condition, Replace}
}

// A Task is a part of a recovery or of a repair that each program does in its own way.
type Task uint8

// The tasks.
const (
	Replace         Task = iota // remove some voters from a running cluster, and add them again without their data
	Force                       // make a new cluster from the disk of one member, which the others then join
	RestoreDatabase             // the same from the database on the disk of a member
	RestoreBackup               // the same from a backup
	RestoreCopy                 // the same from a plain copy of a database, which has no hash
	NoWay                       // what to do if the program has no way to go on without a majority
	DropLog                     // leave a disk with only its snapshot
	DropState                   // leave a disk with only its log
	AllowForce                  // put back what a disk needs for Force
	MendFreelist                // make a store sound in which only the list of free pages is damaged

	replaceDiverged // Replace, under the alarm that the data differ
	freeSpace       // get below the quota
	renewVote       // give a member with a new disk its vote back
)

// A Step is one thing to do. advice.Fill explains the words in capitals. A command stands between backquotes, and ends its
// sentence. A condition begins its sentence.
type Step struct {
	Text string
	releases
}

// Steps returns the steps of a task for one version of the system, such as "3.4.0". The version may be unknown, and so
// empty. A step that only some of the possible versions have then begins by naming them.
func (s *System) Steps(version string, task Task) (texts []string) {
	for _, step := range s.Recovery.Tasks[task] {
		if condition, applies := step.condition(s, version); applies {
			texts = append(texts, condition+afterCondition(condition, step.Text))
		}
	}
	return texts
}

// always returns steps that every release has.
func always(texts ...string) (steps []Step) {
	for _, text := range texts {
		steps = append(steps, Step{Text: text})
	}
	return steps
}

func join(parts ...[]Step) []Step { return slices.Concat(parts...) }

// A folder says what belongs to Raft in a data directory. No step empties the whole directory.
type folder struct {
	own    string // what a member must lose to join as a new one
	beside string // sentences about what else is there, or what of its own may be elsewhere
}

// emptied returns the step that takes Raft's data from some members.
func (f folder) emptied(whose string) string {
	return "Move any " + f.own + " out of the data directory of " + whose + ". " + f.beside
}

// pointAt returns the step that tells a client which cluster it is to change.
func pointAt(client, variable string) string {
	return "Point " + client + " at a running member, with your usual credentials: `export " + variable + "=CLIENT-URL`."
}
