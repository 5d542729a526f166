// Package msgcheck judges a Raft by its messages alone, as somebody would who only listens to the network.
//
// Terms order the messages, and lines do not. What a server does in term 3 comes before what it does in term 4, in
// whichever order the calls return. So the checker files everything under its term: the votes, the leader, what the
// leader's requests show of its log, and who acknowledged how much.
//
// Some messages contradict each other directly, such as two votes of one server in a term. Others make a claim that
// earlier messages must support: a leader needs votes, a commit needs acknowledgements, and a vote needs a log that
// is good enough. A claim is judged as late as possible, because the line that supports it may still come.
//
// Four things are never taken as proof, because correct implementations do them:
//
//   - A call without a reply may come from an instance that a test has killed, and whose state was never stored.
//   - A refusal may have any reason, unless it says that a log is too short.
//   - A request without entries may be accepted without a look at the log.
//   - A snapshot may come from a server that does not lead.
package msgcheck
