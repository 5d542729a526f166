package oldnames

// SetAside are the reasons for which 0bf4c177 left lines of a growing trace unchecked. Its saved states still count them.
var SetAside = []string{"a call, in a trace of states", "a state, in a trace of calls"}
