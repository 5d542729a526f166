package header

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file finds a header that is not written as the manual shows it.

// IsInFlags reports whether the user has declared a run with flags, which then stand for its header.
func IsInFlags(groups *spec.Groups) bool { return groups.WholeRun || groups.Voters != nil }

// mark matches the key of a header, also within a quoted text or as Python prints it.
var mark = lazy.MustCompile(`(?i)["']tracecheck\\*["'] *: *\d`)

// In returns the header on a line, without what a test runner or a logger puts around it, and with its keys in their documented letter case.
// If the line has one that cannot be taken out, the text is empty although it is seen.
func In(line string) (text string, isSeen bool) {
	if !strings.Contains(line, "heck") && !strings.Contains(line, "HECK") { // nearly every line ends here
		return "", false
	}
	if strings.HasPrefix(line, "#") || strings.HasPrefix(line, "//") { // its author has switched it off
		return "", false
	}
	start, end := max(0, strings.IndexByte(line, '{')), strings.LastIndexByte(line, '}')+1
	if object := line[start:max(start, end)]; gjson.Valid(object) {
		if found := unwrap(gjson.Parse(object)); names.IsHeader(found) {
			return respelt(found, keys), true
		}
	}
	isDamaged := strings.HasPrefix(line, `{"`) && !gjson.Valid(line) // any reader reports that
	return "", !isDamaged && mark().MatchString(line)
}

// unwrap returns the header that stands inside a logger's key, or else the line. It must name voters, since a list of versions may
// have our name too.
func unwrap(line gjson.Result) gjson.Result {
	for _, v := range line.ForEach {
		if names.IsHeader(v) && v.Get("voters").IsArray() {
			return v
		}
	}
	return line
}

// Unreadable is the outcome of a header that is seen, and cannot be taken out of its line.
var Unreadable = adapters.Outcome{Verdict: adapters.Ignored, Why: "a header that was not applied", Mistakes: []adapters.Mistake{{
	Rule: adapters.UnknownValue, About: "header", Word: "tracecheck",
	Text: "this line seems to hold a header, which was not applied; write that as a JSON object on a line of its own",
}}}

// respelt returns an object in which each name that differs from a known one only in its letter case is replaced by that.
func respelt(object gjson.Result, known []string) string {
	if !object.IsObject() {
		return object.Raw
	}
	var members []string
	for key, v := range object.ForEach {
		name, value := key.Raw, v.Raw
		at := slices.IndexFunc(known, func(ours string) bool { return names.Simple(ours) == names.Simple(key.Str) })
		if at >= 0 && !strings.HasPrefix(key.Str, "_") && !object.Get(known[at]).Exists() {
			name = strconv.Quote(known[at])
		}
		switch name {
		case `"profile"`:
			value = respelt(v, profileKeys())
		case `"conventions"`:
			value = respelt(v, conventions.Names())
		}
		members = append(members, name+":"+value)
	}
	return "{" + strings.Join(members, ",") + "}"
}

// meant returns the key that a further one seems to stand for, or "". That key must be missing, and have such a value.
// Any other is a logger's or a shipper's.
func meant(object gjson.Result, name string, v gjson.Result) string {
	var candidates []string
	switch {
	case v.IsBool():
		candidates = slices.Concat([]string{"wholeRun", "complete", "everyMessage"}, profileKeys(), conventions.Names())
	case v.IsArray():
		candidates = []string{"voters", "learners", "shows"}
	case v.IsObject():
		candidates = []string{"voters", "profile", "conventions", "keys", "kinds"}
	case v.Type == gjson.Number:
		candidates = []string{"bootstrapTerm"}
	case Presets[v.Str].Name != "":
		candidates = []string{"profile"}
	}
	if adapters.IsTypo(name, "group") && v.Type != gjson.JSON {
		candidates = []string{"group"}
	}
	key := adapters.Nearest(name, candidates)
	isOnlyPart := strings.HasSuffix(strings.ToLower(key), strings.ToLower(name)) && !adapters.IsTypo(name, key) // as "file" is of "profile"
	isPresent := key != name && object.Get(key).Exists()
	if isOnlyPart || isPresent {
		return ""
	}
	return key
}
