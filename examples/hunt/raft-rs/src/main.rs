//! tikv's raft-rs under `tracecheck hunt`, on the virtual clock, with pre-votes, ReadIndex, transfers and joint consensus.

mod disk;
mod protocol;
mod server;

use serde_json::json;
use server::Server;

/// The time between two ticks of the library, in microseconds.
const TICK: u64 = 50_000;

fn main() -> std::io::Result<()> {
    let mut input = protocol::input().peekable();
    let Some(init) = input.next() else { return Ok(()) };
    let id = protocol::id(&init["body"]["node_id"]);
    protocol::answer(id, &init, json!({"type": "init_ok", "clock": "virtual", "verbs": ["transfer", "set_voters"]}));

    // Nothing may happen before the first tick, which brings the seed.
    let Some(seed) = input.peek().and_then(|tick| tick["body"]["seed"].as_u64()) else { return Ok(()) };
    let priority = if std::env::args().any(|flag| flag == "--priority=true") { id as i64 } else { 0 };
    let mut server = Server::new(id, priority, disk::Disk::open(protocol::ids(&init["body"]["node_ids"]))?);
    let mut next_tick = 0;
    for message in input {
        let (body, now) = (&message["body"], message["now"].as_u64().expect("the virtual clock"));
        match body["type"].as_str().expect("a type") {
            "tick" if now < next_tick => {}
            "tick" => {
                next_tick = now + TICK;
                server.tick(seed, now);
            }
            "transfer" => server.transfer(protocol::id(&body["node"])),
            "set_voters" => server.set_voters(&protocol::ids(&body["voters"])),
            "read" => server.read(&message),
            "write" | "cas" => server.propose(&message),
            _ => server.receive(body),
        }
        server.work()?;
        protocol::print(json!({"idle": next_tick}));
    }
    Ok(())
}
