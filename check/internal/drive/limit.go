package drive

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/spec"
)

// MaxServers is how many servers a group may have, unless the options say otherwise. Each server knows something of each
// other, so memory grows with the square of their number.
const MaxServers = 2000

// tooManyServers returns an error if a trace has more servers in a group than a limit. 0 is the default limit.
func tooManyServers(trace string, servers, limit int) error {
	limit = cmp.Or(limit, MaxServers)
	if servers <= limit {
		return nil
	}
	return fmt.Errorf("%s: a group has more than %s servers, which is the limit; --max-servers raises it", trace, humanize.Comma(int64(limit)))
}

// isPastLimit reports whether the group of an action has too many servers. It runs for each line, and is small enough to be inlined.
func (d *Driver) isPastLimit(a *spec.Action) bool {
	return d.trace.Groups.List[a.Group].Servers() > d.maxServers
}

// endAtLimit ends the trace with an error, because the group of an action has too many servers.
func (d *Driver) endAtLimit(a *spec.Action) {
	if !d.pastLimit {
		servers := d.trace.Groups.List[a.Group].Servers()
		d.trace.err = errors.Join(d.trace.err, tooManyServers(d.trace.Name, servers, d.maxServers))
	}
	d.pastLimit = true
}
