// Records a Raft for tracecheck. It needs the crates serde and serde_json.
//
//     let hook = Hook::new("trace.ndjson", &[1, 2, 3]);  // once for each test, with the voters
//     let hook = Hook::for_server("traces", me, json!({"voters": [1, 2, 3]})); // or at each start, if a server is a process
//     hook.state(me, json!({"role": "leader", "term": 2, "votedFor": 1, "commitIndex": 1, "log": entries}));
//     let call = message(me, peer, &request);            // before a call
//     hook.returned(call, &reply);                       // after it, with None::<()> if it has failed
//
// Write the state after every step, under the server's lock and before the step's messages can arrive. Never write it on a timer.
// Record nothing of an instance that the test has killed. See tracecheck help recorders.
use serde::Serialize;
use serde_json::{json, Value};
use std::io::{Read, Seek, SeekFrom, Write};
use std::time::UNIX_EPOCH;
use std::{any::type_name_of_val, collections::HashMap, fs::File, path::Path, sync::Mutex};

pub struct Hook {
    file: Mutex<File>,                   // the lock keeps the lines in the order of their times
    last: Mutex<HashMap<String, Value>>, // the last state of each server
}

/// Takes a request before it is sent, or a reply that is a message of its own.
#[allow(dead_code)]
pub fn message(from: impl Serialize, to: impl Serialize, body: &impl Serialize) -> Value {
    named_message(from, to, type_name_of_val(body), body)
}

/// The same for a message whose type does not say what it is, such as a "PreVote" in the struct of a vote.
pub fn named_message(from: impl Serialize, to: impl Serialize, name: &str, body: &impl Serialize) -> Value {
    json!({"from": from, "to": to, "call": name, "request": body})
}

/// Returns the name of a role. Serde writes a variant with fields as {"Leader": {…}}.
fn role_name(role: &Value) -> Value {
    let is_role = |name: &String| ["follower", "candidate", "leader", "learner"].iter().any(|r| name.to_lowercase().contains(r));
    match role {
        Value::String(_) => role.clone(),
        Value::Object(variant) if variant.len() == 1 && variant.keys().all(is_role) => json!(variant.keys().next()),
        _ => panic!(r#"tracecheck: the role {role} has no name; pass "follower", "candidate" or "leader""#),
    }
}

/// Turns a map from indexes to entries into a list.
fn list_entries(log: &serde_json::Map<String, Value>) -> Value {
    let mut list = Vec::new();
    for (index, mut entry) in log.clone() {
        entry["index"] = json!(index.parse::<u64>().expect("tracecheck: the log must be a list, or a map from indexes to entries"));
        list.push(entry);
    }
    list.sort_by_key(|entry| entry["index"].as_u64());
    json!(list)
}

#[allow(dead_code)]
impl Hook {
    /// Begins a trace. Without voters, it adds to one that another process has begun.
    pub fn new(path: impl AsRef<Path>, voters: impl IntoIterator<Item = impl Serialize>) -> Hook {
        Hook::with_header(path, json!({"voters": Vec::from_iter(voters)}))
    }

    /// Begins a trace whose header has "voters" and further keys, such as "profile".
    pub fn with_header(path: impl AsRef<Path>, mut header: Value) -> Hook {
        if header["voters"] != json!([]) {
            header["wholeRun"] = json!(header["wholeRun"] != false);
            std::fs::write(&path, format!("{{\"tracecheck\":1,{}\n", &header.to_string()[1..])).expect("the trace cannot be begun");
        }
        let mut file = File::options().create(true).read(true).append(true).open(path).expect("the trace cannot be opened");
        let mut last = [0];
        if file.seek(SeekFrom::End(-1)).is_ok() && file.read_exact(&mut last).is_ok() && last != *b"\n" {
            file.write_all(b"\n").expect("the trace cannot be written"); // a process was killed while it wrote the last line
        }
        Hook { file: Mutex::new(file), last: Mutex::default() }
    }

    /// Opens the file of one server, and records a restart if that has lines. Each run needs an empty folder, and one machine's clock.
    pub fn for_server(folder: impl AsRef<Path>, server: impl Serialize, mut header: Value) -> Hook {
        std::fs::create_dir_all(&folder).expect("the folder cannot be made");
        let name = json!(server).to_string().trim_matches('"').replace(|c: char| !c.is_alphanumeric() && !".-".contains(c), "_");
        let path = folder.as_ref().join(name + ".ndjson");
        if path.metadata().is_ok_and(|file| file.len() > 0) {
            let hook = Hook::with_header(path, json!({"voters": []}));
            hook.restart(server);
            return hook;
        }
        header["conventions"]["inOrder"] = json!(true);
        Hook::with_header(path, header)
    }

    /// Records the state of a server, unless it is unchanged.
    pub fn state(&self, server: impl Serialize, mut state: Value) {
        state["server"] = json!(server);
        if let Some(role) = state.get_mut("role") {
            *role = role_name(role);
        }
        if let Some(log) = state["log"].as_object() {
            state["log"] = list_entries(log);
        }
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
        let mut text = format!("{line}\n");
        let mut file = self.file.lock().unwrap();
        if line.get("tracecheck").is_none() {
            text.insert_str(1, &format!("\"time\":{},", UNIX_EPOCH.elapsed().unwrap().as_nanos()));
        }
        file.write_all(text.as_bytes()).expect("the trace cannot be written");
    }
}
