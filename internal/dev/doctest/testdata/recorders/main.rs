mod recorder;

use serde_json::json;
use std::io;

fn main() -> io::Result<()> {
    let trace = recorder::Recorder::new("trace.ndjson", &["n1", "n2", "n3"])?;
    trace.step("n1", "Timeout", json!({"after": {"role": "Candidate", "currentTerm": 1, "votedFor": "n1"}}))?;
    trace.step("n1", "RequestVote", json!({"message": {"to": "n2", "term": 1, "lastLogIndex": 0, "lastLogTerm": 0}}))?;
    trace.step("n2", "HandleRequestVoteRequest", json!({"message": {"from": "n1", "term": 1, "lastLogIndex": 0, "lastLogTerm": 0}}))?;
    trace.step("n2", "RespondRequestVote", json!({"message": {"to": "n1", "term": 1, "voteGranted": true}}))?;
    trace.step("n1", "HandleRequestVoteResponse", json!({"message": {"from": "n2", "term": 1, "voteGranted": true}}))?;
    trace.step("n1", "BecomeLeader", json!({"after": {"role": "Leader", "currentTerm": 1}}))
}
