mod calls;
mod recorder;

use serde::Serialize;
use serde_json::json;
use std::io;

#[derive(Serialize)]
struct Ask {
    term: u64,
    last_log_index: u64,
    last_log_term: u64,
}

#[derive(Serialize)]
struct Vote {
    term: u64,
    vote_granted: bool,
}

/// Server 2 votes twice in term 1.
fn two_votes() -> io::Result<()> {
    let trace = calls::begin("trace.ndjson", &[1, 2, 3])?;
    let ask = Ask { term: 1, last_log_index: 0, last_log_term: 0 };
    let vote = Vote { term: 1, vote_granted: true };
    calls::call(&trace, 1, 3, &ask, None::<Vote>)?;
    calls::call(&trace, 1, 2, &ask, &vote)?;
    calls::call(&trace, 3, 2, &ask, &vote)
}

fn election() -> io::Result<()> {
    let trace = recorder::Recorder::new("trace.ndjson", &["n1", "n2", "n3"])?;
    trace.step("n1", "Timeout", json!({"after": {"role": "Candidate", "currentTerm": 1, "votedFor": "n1"}}))?;
    trace.step("n1", "RequestVote", json!({"message": {"to": "n2", "term": 1, "lastLogIndex": 0, "lastLogTerm": 0}}))?;
    trace.step("n2", "HandleRequestVoteRequest", json!({"message": {"from": "n1", "term": 1, "lastLogIndex": 0, "lastLogTerm": 0}}))?;
    trace.step("n2", "RespondRequestVote", json!({"message": {"to": "n1", "term": 1, "voteGranted": true}}))?;
    trace.step("n1", "HandleRequestVoteResponse", json!({"message": {"from": "n2", "term": 1, "voteGranted": true}}))?;
    trace.step("n1", "BecomeLeader", json!({"after": {"role": "Leader", "currentTerm": 1}}))
}

fn main() -> io::Result<()> {
    match std::env::args().nth(1).as_deref() {
        Some("calls") => two_votes(),
        _ => election(),
    }
}
