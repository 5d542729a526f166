// Package entry reads the entries of a server's whole log, and compares the copies of each. The readers of states and of events share it, so
// that a log means the same beside an action as without one.
//
// A [Reader] finds the [Contents] of each item in a list. The machine gets only the hash of its command ([Hashing]). [Copies] compares the
// rest, and knows where a hash would accuse two spellings of one command.
package entry
