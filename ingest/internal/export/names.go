package export

import "strings"

// role is what a field of a record holds.
type role uint8

const (
	nothing role = iota
	lineField
	timeField
	hostField
	podField
	namespaceField
	containerField
	pathField
	channelField // stdout or stderr
	partialField // says that the line continues in the next record
	ownField     // a key of the program's own JSON, so the object around it is the line
	labelsField  // more fields: a JSON object in a string, or a list of name:value
	contextField // what a whole stream of records shares; see [context]
	levelField   // of a logger
	loggerField  // the name of a logger or a thread, which tells apart the lines of one server
	labelField   // may name the origin, by what it holds; see [learned]
	roles
)

// meaning is what the name of a field says.
type meaning struct {
	role  role
	rank  int  // among the names of a role; the lower wins
	maker bool // only collectors and exports use this name
}

// names lists the names of each role, the best first. They are in lower case and without punctuation, so that
// kubernetes.pod_name and {"kubernetes":{"podName":…}} are the same. A ! marks a name that no program's own log has.
//
// The field with the line is found by what it holds; see [learned]. Its names here decide only where that shows nothing, as
// in the few records of text among those whose JSON a collector has parsed. The names of origins cannot be learned in the
// same way: the first records may all be from one server.
var names = [roles]string{
	lineField: "!textpayload raw log line message body",
	timeField: "!timeunixnano !tsns !realtimetimestamp timestamp time date datetime !timegenerated !observedtimeunixnano",
	hostField: "hostname host hosthostname instance instancename computeinstancename computegoogleapiscomresourcename " +
		"instanceid computer !logstreamname !logstream agenthostname beathostname nodename node",
	podField:       "pod podname",
	namespaceField: "namespace namespacename podnamespace",
	containerField: "containername container syslogidentifier systemdunit unit service servicename appname",
	pathField:      "logfilepath filename logfilename source",
	channelField:   "stream logiostream",
	partialField:   "p logtag containerpartialmessage partialmessage",
	ownField:       "msg",
	levelField:     "level loglevel levelname lvl severity",
	loggerField:    "logger loggername loglogger thread threadname processthreadname",
	labelsField:    "labels tags ddtags",
	contextField:   "context",
	nothing:        "!insertid !ptr !ingestiontime",
}

// groupings are the objects in which exports put the fields of a record. They are no part of a field's name.
var groupings = []string{
	"@context.", "_source.", "result.", "attributes.", "attrs.", "content.", "fields.", "labels.", "stream.", "resource.",
	"resources.", "tags.", "ddtags.", "jsonpayload.", "log_processed.", "json.", "data.", "record.", "properties.",
}

var meanings = func() map[string]meaning {
	all := map[string]meaning{}
	for r, list := range names {
		for rank, name := range strings.Fields(list) {
			plain, maker := strings.CutPrefix(name, "!")
			all[plain] = meaning{role: role(r), rank: rank + 1, maker: maker}
		}
	}
	return all
}()

// Fields names the fields of an export that the table of names does not know. Each is a key or a column, a path such
// as a.b, or the end of a path, in any case. Either may be empty.
type Fields struct {
	Line, Host string

	Recogniser Recogniser // chooses among the fields that may hold the line; may be nil
}

// Starts returns the function by which the recogniser of a text that is no log finds a record in a line. For a log it is nil.
func (f Fields) Starts() func(line []byte) int {
	if recogniser, is := f.Recogniser.(interface{ Start(line []byte) int }); is {
		return recogniser.Start
	}
	return nil
}

// KeepsPrefixes reports whether the lines name their servers in a way that the user has described. No prefix divides the log then, and
// the reader of the lines takes off those that it does not need.
func (f Fields) KeepsPrefixes() bool {
	recogniser, is := f.Recogniser.(interface{ NamesServers() bool })
	return is && f.Host == "" && recogniser.NamesServers()
}

// Recogniser knows the logs of some systems.
type Recogniser interface {
	// Understood returns how many of some lines mean something to it.
	Understood(lines [][]byte) int

	// Chosen reports whether the user has said how the lines are read, which may be as whole records.
	Chosen() bool
}

// meaningOf looks up the path of a field, such as "_source.kubernetes.pod_name".
func (f Fields) meaningOf(path string) meaning {
	named := func(name string) bool {
		return name != "" && strings.HasSuffix("."+strings.ToLower(path), "."+strings.ToLower(name))
	}
	switch {
	case named(f.Line):
		return meaning{role: lineField, maker: true}
	case named(f.Host):
		return meaning{role: hostField}
	}
	m := known(path)
	if f.Line != "" && (m.role == lineField || m.role == ownField) {
		m.role = nothing
	}
	if f.Host != "" && m.role.places() {
		m.role = nothing
	}
	return m
}

func known(path string) meaning {
	name := strings.ToLower(path)
	for _, suffix := range []string{".stringvalue", ".keyword"} {
		name = strings.TrimSuffix(name, suffix)
	}
	grouped := false
	for i := 0; i < len(groupings); i++ {
		if rest, ok := strings.CutPrefix(name, groupings[i]); ok {
			grouped = grouped || groupings[i] == "_source." || groupings[i] == "@context."
			name, i = rest, -1
		}
	}
	switch {
	case name == "@level", name == "@module", name == "log.msg", name == "log.@level":
		return meaning{role: ownField, maker: grouped}
	case name == "context":
		return meaning{}
	}
	plain := strings.Map(alphanumeric, name)
	m := meanings[plain]
	for _, platform := range []string{"kubernetes", "kube", "k8s"} {
		if rest, ok := strings.CutPrefix(plain, platform); ok && meanings[rest].role.places() {
			m, grouped = meanings[rest], grouped || meanings[rest].role == podField
			if m.role == hostField { // a worker, which many pods share
				m.rank = meanings["nodename"].rank
			}
			break
		}
	}
	m.maker = m.maker || grouped || name == "_raw"
	return m
}

// places reports whether a field of this role says where a line comes from.
func (r role) places() bool { return r >= hostField && r <= pathField }

func alphanumeric(c rune) rune {
	if c >= 'a' && c <= 'z' || c >= '0' && c <= '9' {
		return c
	}
	return -1
}
