package adapters

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/spec"
)

var alarms = newTable(rowsOf(func(s *systems.System) []systems.Message { return s.Alarms }))

// groupPatterns has the pattern of each [systems.GroupName].
var groupPatterns = func() map[*systems.System]lazy.Regexp {
	all := map[*systems.System]lazy.Regexp{}
	for _, s := range systems.All {
		if s.Group != nil {
			all[s] = lazy.MustCompile(s.Group.Pattern)
		}
	}
	return all
}()

// environmental matches failures that come from the environment and say nothing about the log.
var environmental = lazy.MustCompile(`(?i)no space left|out of memory|bad_alloc|too many open files|permission denied`)

const (
	saveFolder  = "a restart will not bring the data back. Copy its data directory, and check whether a majority of the others runs"
	saveFolders = "copy the data directories of all members before any of them is restarted, wiped or restored"
)

// helps say where to look after an alarm that does not say so itself.
var helps = map[*spec.Rule]string{
	LogLost: saveFolder, LogDamaged: saveFolder, TwoLeaders: saveFolders, CommittedChanged: saveFolders,
	DataDiffer: "find out which members agree; " + saveFolders,
}

// WhyAlarm is why a line with an alarm is not replayed.
const WhyAlarm = "an alarm of the implementation"

// Alarm is a fault that an implementation reports in a line.
type Alarm struct {
	Rule     *spec.Rule
	Means    string      // the sentence with its numbers explained
	Help     string      // where to look; never what to change
	Repair   spec.Repair // what would mend it; none if the line does not prove that anything must change
	From, To int         // the byte range of the message in the line
	Adapter  string      // reads the logs of the implementation; empty if that is not certain
	System   string      // the program that prints it, such as "etcd"; empty if a library does, which may run in any

	// Partition is that of Kafka's whose records were dropped, which an unclean election may allow; empty for any other alarm.
	Partition string
}

// FindAlarm looks for an alarm in a line.
func FindAlarm(line []byte) (found Alarm, ok bool) {
	m := alarmIn(line)
	if m.row == nil {
		return found, false
	}
	found = Alarm{Rule: m.Rule, Means: m.expand(), Help: cmp.Or(m.Next, helps[m.Rule]), Repair: m.Repair}
	found.From, found.To = m.in.Locate(m.at[0], m.at[1])
	if number(m.value("should")) < number(m.value("first")) { // the same message, about the other end of the log
		found.Rule, found.Help = LogDamaged, helps[LogDamaged]
		found.Means = "the commit index that this member has stored is older than the beginning of its log"
	}
	found.Partition = m.value("partition")
	s := m.system
	if s == systems.EtcdRaft && groupPatterns[systems.CockroachDB]().Match(line) {
		s = systems.CockroachDB
	}
	found.Adapter = s.Adapter()
	if !s.Library {
		found.System = s.Name
	}
	if s.Group == nil {
		return found, true
	}
	if found.Repair == spec.RepairMember {
		found.Repair = spec.RepairGroup
	}
	if name := groupPatterns[s]().FindSubmatch(line); name != nil { // the operator needs it for the repair
		found.Means += " (" + s.Group.Noun + " " + string(name[1]) + ")"
	}
	return found, true
}

func alarmIn(line []byte) match { return alarmAmong(alarms.search(line), line) }

func alarmAmong(rows candidates, line []byte) match {
	m := rows.find(line)
	if m.row != nil && environmental().Match(line) {
		return match{}
	}
	return m
}

// Alarms returns the regular expressions of the alarms that belong to an adapter.
func Alarms(adapter string) (sentences []string) {
	for _, r := range alarms.rows {
		if slices.Contains(r.system.Adapters, adapter) {
			sentences = append(sentences, cmp.Or(r.Pattern, regexp.QuoteMeta(string(r.wording))))
		}
	}
	return sentences
}
