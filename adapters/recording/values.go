package recording

import (
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/header"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads the value of each key of a state, or notes what should stand there.

// take reads the value of a key.
func (p *parser) take(k key, v gjson.Result) {
	switch {
	case k == keyRole:
		p.takeRole(v)
	case v.Type == gjson.Null && k != keyServer:
		p.null |= k.bit()
	case k < numNumbers:
		p.takeNumber(k, v)
	case k <= keyStoredVote: // the server, the group and the votes
		p.takeName(k, v)
	case k == keyLog && !v.IsArray():
		p.reject(k, `a list of entries, such as [{"index":1,"term":1,"command":"x"}]`)
	default:
		p.Raw(v, &p.texts[k-numNumbers])
	}
}

func (p *parser) takeRole(v gjson.Result) {
	p.role, p.isDown = names.RoleOf(v.Str), plain.IsDown(v.Str)
	isFlag := v.IsBool() && p.ranks[keyRole] != documented // as in "isLeader":false
	if isFlag && v.Bool() {
		p.role = spec.Leader
	}
	if p.role == spec.UnknownRole && !isFlag {
		p.reject(keyRole, `the name of the role: "follower", "candidate" or "leader"`)
	}
}

func (p *parser) takeNumber(k key, v gjson.Result) {
	switch {
	case p.Uint(v, &p.numbers[k]): // the usual case; Uint has stored the number
	case v.String() == "-1":
		p.negative |= k.bit()
	case isExactCount(&v):
		p.numbers[k] = uint64(v.Num)
	default:
		p.reject(k, "a whole number")
	}
}

func (p *parser) takeName(k key, v gjson.Result) {
	to := &p.texts[k-numNumbers]
	switch {
	case v.Type == gjson.String, v.Type == gjson.Number:
		p.Text(v, to)
	case v.IsArray(): // an address
		*to = strings.Clone(header.ServerName(v))
	case k == keyVote, k == keyStoredVote:
		p.reject(k, wantedVote)
	default:
		p.reject(k, "a name: a string or a number")
	}
}

const wantedVote = `the name of a server, as under "server", or null for no vote`

func (p *parser) reject(k key, want string) {
	p.wrong = append(p.wrong, wrongValue{p.paths[k], strings.Clone(p.values[k].Raw), want})
}
