//! Records a Raft for tracecheck. It needs the crates serde and serde_json.
//!
//!     let hook = Hook::new("trace.ndjson", &[1, 2, 3]);  // once for each test, with the voters
//!     hook.state(me, json!({"role": "leader", "term": 2, "votedFor": 1, "commitIndex": 1, "log": entries}));
//!     let call = message(me, peer, &request);            // before a call
//!     hook.returned(call, &reply);                       // after it, with None::<()> if it has failed
//!
//! Write the state after every step, under the server's lock and before the step's messages can arrive. Never write it on a timer.
//! Record nothing of an instance that the test has killed. See tracecheck help recorders.
use serde::Serialize;
use serde_json::{json, Value};
use std::{any::type_name_of_val, collections::HashMap, fs::File, io::Write, sync::Mutex};

pub struct Hook {
    file: File,
    last: Mutex<HashMap<String, Value>>, // the last state of each server
}

/// Takes a request before it is sent, or a reply that is a message of its own.
pub fn message(from: impl Serialize, to: impl Serialize, body: &impl Serialize) -> Value {
    json!({"from": from, "to": to, "call": type_name_of_val(body), "request": body})
}

impl Hook {
    /// Begins a trace. Without voters, it adds to one that another process has begun.
    pub fn new(path: &str, voters: &[impl Serialize]) -> Hook {
        let file = File::options().create(true).append(true).open(path).expect("the trace cannot be opened");
        let hook = Hook { file, last: Mutex::default() };
        if !voters.is_empty() {
            File::create(path).expect("the trace cannot be emptied");
            hook.send(json!({"tracecheck": 1, "voters": voters, "wholeRun": true}));
        }
        hook
    }

    /// Records the state of a server, unless it is unchanged.
    pub fn state(&self, server: impl Serialize, mut state: Value) {
        state["server"] = json!(server);
        if self.last.lock().unwrap().insert(state["server"].to_string(), state.clone()).as_ref() != Some(&state) {
            self.send(state);
        }
    }

    /// Records that a server has started again. Its next state is the one that it has loaded from its disk.
    pub fn restart(&self, server: impl Serialize) {
        self.last.lock().unwrap().remove(&json!(server).to_string());
        self.send(json!({"restart": server}));
    }

    /// Records a call with its reply, before the caller acts on that.
    pub fn returned(&self, mut call: Value, reply: impl Serialize) {
        call["reply"] = json!(reply);
        self.send(call);
    }

    pub fn applied(&self, server: impl Serialize, index: u64, command: impl Serialize) {
        self.send(json!({"server": server, "applied": {"index": index, "entry": command}}));
    }

    /// Records a line. If replies are messages of their own, give it each `message` when that is sent.
    pub fn send(&self, line: Value) {
        (&self.file).write_all(format!("{line}\n").as_bytes()).expect("the trace cannot be written");
    }
}
