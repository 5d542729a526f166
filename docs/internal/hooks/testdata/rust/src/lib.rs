#![deny(warnings)]
pub mod hook;

#[cfg(test)]
mod tests {
    use crate::hook::{message, Hook};
    use serde::Serialize;
    use serde_json::json;
    use std::collections::{HashMap, HashSet, VecDeque};

    #[derive(Serialize)]
    enum Role {
        Follower,
        Candidate(u64),
        Leader { next_index: HashMap<u64, u64> },
    }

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

    #[test]
    fn faults() {
        let hook = Hook::new("faults.ndjson", &["a", "b", "c"]);
        let ask = Ask { term: 1, last_log_index: 0, last_log_term: 0 };
        let vote = Vote { term: 1, vote_granted: true };
        hook.state("a", json!({"role": Role::Candidate(1), "term": 1, "votedFor": "a"}));
        hook.state("c", json!({"role": Role::Candidate(1), "term": 1, "votedFor": "c"}));
        hook.state("b", json!({"role": Role::Follower, "term": 1, "votedFor": "a"}));
        hook.returned(message("a", "c", &ask), None::<Vote>);
        hook.returned(message("a", "b", &ask), &vote);
        hook.restart("b");
        hook.state("b", json!({"role": "follower", "term": 0, "votedFor": null}));
        hook.returned(message("c", "b", &ask), &vote);
    }

    #[test]
    #[should_panic(expected = "the role 2 has no name")]
    fn values() {
        let voters = HashSet::from(["a"]);
        let entry = json!({"term": 1, "command": HashMap::from([("x", 1)])});
        let hook = Hook::with_header("values.ndjson", json!({"voters": voters, "profile": {"configOnApply": true}}));
        for next in 1..3 {
            let role = Role::Leader { next_index: HashMap::from([(1, next)]) };
            hook.state("a", json!({"role": role, "votedFor": Some("a"), "log": VecDeque::from([&entry]), "config": {"voters": voters}}));
        }
        hook.state("a", json!({"votedFor": None::<u64>, "log": HashMap::from([(10, &entry), (9, &entry)])}));
        Hook::new("values.ndjson", HashSet::<u64>::new()).applied("a", 1, "x");
        hook.state("a", json!({"role": 2}));
    }

    #[test]
    fn process() {
        Hook::for_server(".", "torn", json!({"voters": ["torn"]}));
        let start = || Hook::for_server("process", "a:1", json!({"voters": ["a:1", "b"]}));
        let ask = crate::hook::named_message("a:1", "b", "PreVote", &json!({"term": 1}));
        start().returned(ask.clone(), None::<()>);
        start().send(ask);
    }

    #[test]
    fn long_run() {
        let hook = Hook::new("long.ndjson", ["a", "b", "c"]);
        let state = |server: &str, role: &str, commit: u64, log: &serde_json::Value| {
            hook.state(server, json!({"role": role, "term": 1, "votedFor": "a", "commitIndex": commit, "log": log}))
        };
        state("a", "candidate", 0, &json!([]));
        state("b", "follower", 0, &json!([]));
        for i in 1..=std::env::var("ENTRIES").unwrap().parse::<u64>().unwrap() {
            let log = json!([{"index": i, "term": 1, "command": format!("x{i}")}]);
            state("a", "leader", i - 1, &log);
            for peer in ["b", "c"] {
                state(peer, "follower", i - 1, &log);
                let request = json!({"term": 1, "prevLogIndex": i - 1, "prevLogTerm": (i - 1).min(1), "entries": log, "leaderCommit": i - 1});
                hook.returned(crate::hook::named_message("a", peer, "AppendEntries", &request), json!({"term": 1, "success": true}));
            }
            state("a", "leader", i, &log);
            hook.applied("a", i, &log[0]["command"]);
        }
    }
}
