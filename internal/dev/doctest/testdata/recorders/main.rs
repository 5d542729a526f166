#[allow(dead_code)]
#[path = "hooks/hook.rs"]
mod hook;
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

/// Server 2 votes twice in term 1, and forgets that term.
fn two_faults() -> io::Result<()> {
    let trace = hook::Hook::new("trace.ndjson", &[1, 2, 3]);
    let ask = Ask { term: 1, last_log_index: 0, last_log_term: 0 };
    let vote = Vote { term: 1, vote_granted: true };
    trace.state(1, json!({"role": "candidate", "term": 1, "votedFor": 1}));
    trace.state(2, json!({"role": "follower", "term": 1, "votedFor": 1}));
    trace.returned(hook::message(1, 3, &ask), None::<Vote>);
    trace.returned(hook::message(1, 2, &ask), &vote);
    trace.restart(2);
    trace.state(2, json!({"role": "follower", "term": 0, "votedFor": null}));
    trace.returned(hook::message(3, 2, &ask), &vote);
    Ok(())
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
        Some("hook") => two_faults(),
        _ => election(),
    }
}
