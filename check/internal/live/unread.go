package live

import (
	"errors"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
)

// Not every log beside followed ones can be followed. What the check has not read, or not compared, must keep it from passing.
// So such a file gets a feed that has only an error: watchers hear of it at once, and its report is inconclusive.

// unfollowed is the files that a check with --follow reads only once.
type unfollowed struct {
	files  []knownFile       // as they were then
	apart  map[string]string // the adapter of each path that is checked as a finished file, by itself
	looked time.Duration
}

// refuse says that the lines of a file are not checked, and why.
func (c *liveCheck) refuse(path, why string) {
	c.feeds = append(c.feeds, &feed{Input: &Input{Name: path}, ended: true, err: decode.AsUnknown(errors.New(why + "; check the finished files"))})
}

// readOnce notes that later lines of some files will not be read.
func (c *liveCheck) readOnce(paths ...string) {
	for _, path := range paths {
		isIt := func(f knownFile) bool { return f.path == path }
		if !c.follows || slices.ContainsFunc(c.unfollowed.files, isIt) {
			continue
		}
		if file, ok := identify(path); ok {
			c.unfollowed.files = append(c.unfollowed.files, file)
		}
	}
}

// checkedApart notes a file that cannot be read line by line, and has a job of its own.
func (c *liveCheck) checkedApart(path string) {
	if !c.follows {
		return
	}
	if adapter := adapterOf(path, c.judge()); adapter != "" && find.MayBeLog(path) {
		c.readOnce(path)
		if !c.Separate {
			c.unfollowed.apart[path] = adapter
		}
	}
}

// refuseUnfollowed finds the logs that have grown since they were read, and those that may be missing from a followed cluster.
func (c *liveCheck) refuseUnfollowed() {
	u := &c.unfollowed
	u.looked = c.now
	u.files = slices.DeleteFunc(u.files, func(was knownFile) bool {
		info, err := os.Stat(was.path)
		if err == nil && info.Size() == was.info.Size() {
			return false
		}
		if is, ok := identify(was.path); ok && was.became(is) && is.info.Size() > was.info.Size() && adapterOf(was.path, c.judge()) != "" {
			c.refuse(was.path, "it is not followed, and has grown since it was read")
		}
		return true
	})
	for _, path := range slices.Sorted(maps.Keys(u.apart)) {
		if slices.ContainsFunc(c.traces, func(t *liveTrace) bool { return t.adapter.Name == u.apart[path] }) {
			c.refuse(path, "it cannot be read line by line, so it is not compared with the followed logs")
			delete(u.apart, path)
		}
	}
}
