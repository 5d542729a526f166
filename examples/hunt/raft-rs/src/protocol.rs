//! The hunt's protocol, and the registers that its clients use. Nothing here depends on the library, so copy this file as it is.

use serde_json::{json, Value};
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};

/// The code of an error which promises that the operation has had no effect.
pub const UNAVAILABLE: u32 = 11;
const NO_VALUE: u32 = 20;
const OTHER_VALUE: u32 = 22;

/// Returns the hunt's name for a server. Its names begin at n0, and most libraries reserve the id 0.
pub fn name(id: u64) -> String {
    format!("n{}", id - 1)
}

pub fn id(name: &Value) -> u64 {
    let number = name.as_str().and_then(|name| name[1..].parse::<u64>().ok());
    number.expect("a name such as n0") + 1
}

pub fn ids(names: &Value) -> Vec<u64> {
    names.as_array().expect("a list of names").iter().map(id).collect()
}

/// Returns the hunt's lines, until it closes the input.
pub fn input() -> impl Iterator<Item = Value> {
    std::io::stdin().lines().map_while(Result::ok).map(|line| serde_json::from_str(&line).expect("a line of JSON"))
}

pub fn print(line: Value) {
    let text = line.to_string(); // one write, so that a loss of power cuts no line
    println!("{text}");
}

pub fn send(from: u64, to: &str, body: Value) {
    print(json!({"src": name(from), "dest": to, "body": body}));
}

pub fn answer(from: u64, request: &Value, mut body: Value) {
    body["in_reply_to"] = request["body"]["msg_id"].clone();
    send(from, request["src"].as_str().expect("a sender"), body);
}

pub fn error(code: u32) -> Value {
    json!({"type": "error", "code": code})
}

/// The state machine.
#[derive(Default)]
pub struct Registers(BTreeMap<String, Value>);

impl Registers {
    /// Performs the body of a client's request, and returns the body of the answer.
    pub fn perform(&mut self, request: &Value) -> Value {
        let key = request["key"].to_string();
        match (request["type"].as_str(), self.0.get(&key)) {
            (Some("write"), _) => {
                self.0.insert(key, request["value"].clone());
                json!({"type": "write_ok"})
            }
            (_, None) => error(NO_VALUE),
            (Some("read"), Some(value)) => json!({"type": "read_ok", "value": value}),
            (_, Some(value)) if *value != request["from"] => error(OTHER_VALUE),
            _ => {
                self.0.insert(key, request["to"].clone());
                json!({"type": "cas_ok"})
            }
        }
    }

    /// Lets the hunt compare the replicas.
    pub fn print_applied(&self, index: u64, entry: &str) {
        let mut state = DefaultHasher::new();
        self.0.hash(&mut state);
        print(json!({"applied": {"index": index, "entry": entry, "state": format!("{:x}", state.finish())}}));
    }

    pub fn snapshot(&self) -> Vec<u8> {
        serde_json::to_vec(&self.0).expect("registers are JSON")
    }

    /// Reads a snapshot. That of a new server is empty.
    pub fn restore(snapshot: &[u8]) -> Self {
        match snapshot {
            [] => Self::default(),
            _ => Self(serde_json::from_slice(snapshot).expect("a snapshot")),
        }
    }
}
