// Package present says how a cluster stands now: who its members are, who leads, and what the latest word about each member is.
//
// It reads only the [record.Present], which each line updates and which forgets nothing. It cannot see the incidents of the story, so
// a watch that has run for months gives the same answer as the finished files.
//
// Each answer needs a line. A member is well if the latest word about it is a contact, and away if its own log says so or while others
// complain. Once they have stopped, it is unknown. Silence counts only where a system declares that its servers would complain.
package present
