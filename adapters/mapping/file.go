package mapping

import (
	"github.com/goccy/go-yaml/ast"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// file is a mapping as it is written. docs/adapters/mapping.md describes every key.
type file struct {
	Name     text     `yaml:"name"`
	Title    string   `yaml:"title"`
	Doc      string   `yaml:"doc"`
	Enable   string   `yaml:"enable"`
	Setting  string   `yaml:"setting"`
	Cannot   string   `yaml:"cannot"`
	Tested   string   `yaml:"tested"`
	Source   string   `yaml:"source"`
	Profile  profile  `yaml:"profile"`
	Shows    []text   `yaml:"shows"`
	Envelope envelope `yaml:"envelope"`

	FirstIndex text   `yaml:"firstIndex"` // the index that the log gives to its first entry: 1, or 0
	None       []text `yaml:"none"`       // what the log writes where a server has no vote

	Detect    []text          `yaml:"detect"`
	Sentinels []text          `yaml:"sentinels"`
	Drift     text            `yaml:"drift"`
	Node      text            `yaml:"node"`
	Lines     []line          `yaml:"lines"`
	Ignore    map[string]text `yaml:"ignore"`
	Tests     []Test          `yaml:"tests"`

	// Rows, the short form of Lines. They also use FirstIndex, None and Servers.
	Steps ast.Node `yaml:"steps"`
	Every ast.Node `yaml:"every"`
	Entry ast.Node `yaml:"entry"`
	Draft bool     `yaml:"draft"` // some rows are still comments that nobody has looked at

	hasRows bool // the key steps is there, even if all its rows are comments

	// For plain JSON, in place of all the above but Name and FirstIndex.
	Keys        map[string]text `yaml:"keys"`
	Events      map[string]text `yaml:"events"`
	Servers     map[string]text `yaml:"servers"`
	Conventions map[string]text `yaml:"conventions"`
}

// profile is the part of [spec.Profile] that a mapping can set.
type profile struct {
	SelfVoteOnTimeout    bool   `yaml:"selfVoteOnTimeout"`
	SelfAck              bool   `yaml:"selfAck"`
	ConfigOnApply        bool   `yaml:"configOnApply"`
	AppliesCommandsOnly  bool   `yaml:"appliesCommandsOnly"`
	SendsAfterStepDown   bool   `yaml:"sendsAfterStepDown"`
	AsksBeforeVoting     bool   `yaml:"asksBeforeVoting"`
	CountsByFormerConfig bool   `yaml:"countsByFormerConfig"`
	ReplyInRequestTerm   bool   `yaml:"replyInRequestTerm"`
	BootstrapTerm        uint64 `yaml:"bootstrapTerm"`
}

// envelope describes the text around each message, by a regular expression with named groups or by JSON paths.
type envelope struct {
	Regexp text            `yaml:"regexp"`
	JSON   map[string]text `yaml:"json"`
	Mark   text            `yaml:"mark"`
}

// line is one kind of line and what it says.
type line struct {
	Pattern text            `yaml:"pattern"`
	Begin   text            `yaml:"begin"`
	Fields  map[string]text `yaml:"fields"`
	Source  string          `yaml:"source"`
	Cases   []line          `yaml:"cases"`
	When    map[string]text `yaml:"when"`
	Unless  map[string]text `yaml:"unless"`
	Below   map[string]text `yaml:"below"`
	Action  text            `yaml:"action"`
	Why     string          `yaml:"why"`
	Note    text            `yaml:"note"`
	Text    text            `yaml:"text"` // the note's sentence, without the server's name at its start
	Next    text            `yaml:"next"` // what to do about the note
	Has     text            `yaml:"has"`
	Of      text            `yaml:"of"`
	Took    text            `yaml:"took"`
	Within  text            `yaml:"within"`
	About   text            `yaml:"about"`
	Needs   []text          `yaml:"needs"`
	Same    map[string]text `yaml:"same"`
	Set     map[string]text `yaml:"set"`
	Keep    map[string]text `yaml:"keep"`
	Forget  []text          `yaml:"forget"`
	Server  text            `yaml:"server"`
	Group   text            `yaml:"group"`
	Peer    text            `yaml:"peer"`
	Index   text            `yaml:"index"`
	Term    text            `yaml:"term"`
	Entry   map[string]text `yaml:"entry"`
	Before  map[string]text `yaml:"before"`
	After   map[string]text `yaml:"after"`
	Durable bool            `yaml:"durable"`
	Message map[string]text `yaml:"message"`

	Lifetime  text            `yaml:"lifetime"`
	Names     map[string]text `yaml:"names"`
	PeerNames map[string]text `yaml:"peerNames"`
}

// Test is an inline test: lines, and the expected [Describe] text for each.
type Test struct {
	File  string   `yaml:"file"`
	Lines []string `yaml:"lines"`
	Want  []string `yaml:"want"`
}

// text is a scalar with its place in the file.
type text = adapters.Scalar

// decodeFile reads a mapping's YAML. Its errors begin with file:line:column.
func decodeFile(name string, src []byte) (*file, error) {
	f := &file{}
	err := adapters.DecodeYAML(name, src, f)
	f.hasRows = f.Steps != nil || emptySteps().Match(src)
	return f, err
}

var emptySteps = lazy.MustCompile(`(?m)^steps:`)
