//! One node of the library, and the loop that its documentation asks of an application.

use crate::disk::Disk;
use crate::protocol::{self, Registers};
use protobuf::Message as _;
use raft::{prelude::*, StateRole};
use serde_json::{json, Value};

const ELECTION_TICKS: usize = 6;
const ENTRIES_PER_SNAPSHOT: u64 = 20;

pub struct Server {
    id: u64,
    node: RawNode<Disk>,
    registers: Registers,
    applied: u64,
    config: ConfState,
    reads: Vec<ReadState>,    // they wait until their index is applied
    snapshots_sent: Vec<u64>, // to whom; the library waits for a report about each
}

impl Server {
    pub fn new(id: u64, priority: i64, disk: Disk) -> Self {
        let snapshot = disk.snapshot.clone();
        let config = Config {
            id,
            election_tick: ELECTION_TICKS,
            heartbeat_tick: 1,
            applied: disk.base().index,
            max_size_per_msg: 600,
            max_inflight_msgs: 16,
            priority,
            pre_vote: true,
            check_quorum: true,
            ..Default::default()
        };
        let node = RawNode::new(&config, disk, &slog::Logger::root(slog::Discard, slog::o!())).expect("a valid configuration");
        let mut server =
            Self { id, node, registers: Registers::default(), applied: 0, config: ConfState::default(), reads: vec![], snapshots_sent: vec![] };
        server.restore(&snapshot);
        server
    }

    /// The library draws its timeouts from a generator that cannot be seeded. This replaces them by ones that a replay repeats, and
    /// that change every two seconds, so that two servers do not tie for ever.
    pub fn tick(&mut self, seed: u64, now: u64) {
        let random = scramble(seed ^ self.node.raft.term ^ ((now / 2_000_000) << 20));
        self.node.raft.set_randomized_election_timeout(ELECTION_TICKS + (random % ELECTION_TICKS as u64) as usize);
        self.node.tick();
    }

    pub fn transfer(&mut self, to: u64) {
        self.node.transfer_leader(to);
    }

    pub fn set_voters(&mut self, wanted: &[u64]) {
        let voters = &self.config.voters;
        let change = |node_id, change_type| ConfChangeSingle { node_id, change_type, ..Default::default() };
        let added = wanted.iter().filter(|id| !voters.contains(id)).map(|&id| change(id, ConfChangeType::AddNode));
        let removed = voters.iter().filter(|id| !wanted.contains(id)).map(|&id| change(id, ConfChangeType::RemoveNode));
        let changes: Vec<_> = added.chain(removed).collect();
        if self.leads() && !changes.is_empty() {
            // A server may ignore the request.
            let _ = self.node.propose_conf_change(vec![], ConfChangeV2 { changes: changes.into(), ..Default::default() });
        }
    }

    pub fn read(&mut self, request: &Value) {
        self.node.read_index(json!({"src": request["src"], "body": request["body"]}).to_string().into());
    }

    pub fn propose(&mut self, request: &Value) {
        let entry = json!({"src": request["src"], "dest": request["dest"], "body": request["body"]});
        if !self.leads() || self.node.propose(vec![], entry.to_string().into()).is_err() {
            protocol::answer(self.id, request, protocol::error(protocol::UNAVAILABLE));
        }
    }

    pub fn receive(&mut self, body: &Value) {
        let bytes = hex::decode(body["wire"].as_str().expect("a message of a server")).expect("hex");
        // It refuses the replies of servers that have been removed.
        let _ = self.node.step(Message::parse_from_bytes(&bytes).expect("a Message"));
    }

    /// Does all that follows from the last input.
    pub fn work(&mut self) -> std::io::Result<()> {
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            self.send(ready.take_messages());
            self.node.mut_store().store(&ready);
            if ready.must_sync() || ready.hs().is_some() {
                self.node.store().sync()?;
            }
            if !ready.snapshot().is_empty() {
                self.restore(ready.snapshot());
            }
            self.send(ready.take_persisted_messages());
            self.reads.extend(ready.take_read_states());
            let (committed, number) = (ready.take_committed_entries(), ready.number());
            self.node.advance_append_async(ready);
            self.node.on_persist_ready(number);
            for entry in committed {
                self.apply(&entry);
            }
            self.node.advance_apply_to(self.applied);
            for to in self.snapshots_sent.drain(..) {
                self.node.report_snapshot(to, SnapshotStatus::Finish);
            }
        }
        self.answer_reads();
        self.compact();
        Ok(())
    }

    fn leads(&self) -> bool {
        self.node.raft.state == StateRole::Leader
    }

    /// A message travels whole in the key "wire". The hunt reads only the other keys, which have the library's own names.
    fn send(&mut self, messages: Vec<Message>) {
        for m in messages {
            let kind = format!("{:?}", m.msg_type);
            let entries: Vec<_> = m.entries.iter().map(|e| json!({"term": e.term, "index": e.index, "data": hex::encode(&e.data)})).collect();
            let mut body = json!({
                "type": kind, "msg_type": kind, "from": m.from, "to": m.to, "term": m.term,
                "index": m.index, "log_term": m.log_term, "entries": entries, "commit": m.commit, "commit_term": m.commit_term,
                "reject": m.reject, "reject_hint": m.reject_hint,
                "wire": hex::encode(m.write_to_bytes().expect("a Message")),
            });
            if m.has_snapshot() {
                let last = m.get_snapshot().get_metadata();
                body["snapshot"] = json!({"metadata": {"index": last.index, "term": last.term}});
                self.snapshots_sent.push(m.to);
            }
            protocol::send(self.id, &protocol::name(m.to), body);
        }
    }

    fn apply(&mut self, entry: &Entry) {
        self.applied = entry.index;
        if entry.entry_type == EntryType::EntryConfChangeV2 {
            match self.node.apply_conf_change(&ConfChangeV2::parse_from_bytes(&entry.data).expect("a change")) {
                Ok(config) => self.use_config(config, entry.index, entry.term),
                Err(refusal) => eprintln!("the change at {} is refused: {refusal}", entry.index),
            }
        } else if !entry.data.is_empty() {
            let request: Value = serde_json::from_slice(&entry.data).expect("a client's request");
            let result = self.registers.perform(&request["body"]);
            if protocol::id(&request["dest"]) == self.id && entry.term == self.node.raft.term {
                protocol::answer(self.id, &request, result);
            }
        }
        self.registers.print_applied(entry.index, &format!("{}:{}", entry.term, String::from_utf8_lossy(&entry.data)));
    }

    fn answer_reads(&mut self) {
        for read in self.reads.extract_if(.., |read| read.index <= self.applied) {
            let request: Value = serde_json::from_slice(&read.request_ctx).expect("a client's request");
            protocol::answer(self.id, &request, self.registers.perform(&request["body"]));
        }
    }

    fn compact(&mut self) {
        let disk = self.node.mut_store();
        let new_entries = self.applied - disk.base().index;
        if new_entries >= ENTRIES_PER_SNAPSHOT || new_entries > 0 && disk.wants_snapshot.take() {
            disk.compact(self.applied, self.config.clone(), self.registers.snapshot());
        }
    }

    fn restore(&mut self, snapshot: &Snapshot) {
        let last = snapshot.get_metadata();
        self.registers = Registers::restore(&snapshot.data);
        self.applied = last.index;
        self.use_config(last.get_conf_state().clone(), last.index, last.term);
    }

    /// The hunt judges majorities by the voters that each server prints.
    fn use_config(&mut self, config: ConfState, index: u64, term: u64) {
        let lists = [&config.voters, &config.voters_outgoing];
        let voters: Vec<Vec<_>> =
            lists.iter().filter(|list| !list.is_empty()).map(|list| list.iter().map(|&id| protocol::name(id)).collect()).collect();
        protocol::print(json!({"config": {"index": index, "term": term, "voters": voters}}));
        self.config = config;
    }
}

/// Mixes the bits of a number, as the generator SplitMix64 does.
fn scramble(x: u64) -> u64 {
    let x = (x ^ (x >> 30)).wrapping_mul(0xbf58476d1ce4e5b9);
    let x = (x ^ (x >> 27)).wrapping_mul(0x94d049bb133111eb);
    x ^ (x >> 31)
}
