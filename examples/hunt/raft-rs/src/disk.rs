//! The library's storage: one file, which is replaced in one step.

use protobuf::Message as _;
use raft::{prelude::*, GetEntriesContext, RaftState, StorageError};
use std::{cell::Cell, fs, io, io::Write};

const FILE: &str = "state";

pub struct Disk {
    hard: HardState,
    pub snapshot: Snapshot,
    entries: Vec<Entry>, // those after the snapshot

    /// The library has asked for a snapshot, and the last one was too old.
    pub wants_snapshot: Cell<bool>,
}

impl Disk {
    /// Reads the file. Without one, the log is empty and all servers are voters.
    pub fn open(voters: Vec<u64>) -> io::Result<Self> {
        let mut stored = Message::default();
        match fs::read(FILE) {
            Ok(bytes) => stored.merge_from_bytes(&bytes)?,
            Err(e) if e.kind() == io::ErrorKind::NotFound => stored.mut_snapshot().mut_metadata().mut_conf_state().voters = voters,
            Err(e) => return Err(e),
        }
        let hard = HardState { term: stored.term, vote: stored.to, commit: stored.commit, ..Default::default() };
        Ok(Self { hard, snapshot: stored.take_snapshot(), entries: stored.take_entries().into(), wants_snapshot: false.into() })
    }

    /// Makes everything durable. A Message has a field for each part, so it serves as the file's format.
    pub fn sync(&self) -> io::Result<()> {
        let stored = Message {
            term: self.hard.term,
            to: self.hard.vote,
            commit: self.hard.commit,
            snapshot: Some(self.snapshot.clone()).into(),
            entries: self.entries.clone().into(),
            ..Default::default()
        };
        let mut file = fs::File::create("state.new")?;
        file.write_all(&stored.write_to_bytes()?)?;
        file.sync_all()?;
        fs::rename("state.new", FILE)?;
        fs::File::open(".")?.sync_all()
    }

    /// Takes what the library wants to have stored.
    pub fn store(&mut self, ready: &Ready) {
        if !ready.snapshot().is_empty() {
            self.snapshot = ready.snapshot().clone();
            self.entries.clear();
        }
        if let Some(first) = ready.entries().first() {
            self.entries.truncate(self.position(first.index));
            self.entries.extend_from_slice(ready.entries());
        }
        if let Some(hard) = ready.hs() {
            self.hard = hard.clone();
        }
    }

    /// Replaces the entries up to an index by a snapshot.
    pub fn compact(&mut self, index: u64, config: ConfState, data: Vec<u8>) {
        let last = self.position(index);
        let term = self.entries[last].term;
        self.entries.drain(..=last);
        self.snapshot.data = data.into();
        self.snapshot.set_metadata(SnapshotMetadata { index, term, conf_state: Some(config).into(), ..Default::default() });
    }

    pub fn base(&self) -> &SnapshotMetadata {
        self.snapshot.get_metadata()
    }

    fn position(&self, index: u64) -> usize {
        (index - self.base().index - 1) as usize
    }
}

impl Storage for Disk {
    fn initial_state(&self) -> raft::Result<RaftState> {
        Ok(RaftState::new(self.hard.clone(), self.base().get_conf_state().clone()))
    }

    fn entries(&self, low: u64, high: u64, max_size: impl Into<Option<u64>>, _: GetEntriesContext) -> raft::Result<Vec<Entry>> {
        if low <= self.base().index {
            return Err(StorageError::Compacted.into());
        }
        let mut entries = self.entries[self.position(low)..self.position(high)].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        match self.base() {
            base if index < base.index => Err(StorageError::Compacted.into()),
            base if index == base.index => Ok(base.term),
            _ => self.entries.get(self.position(index)).map(|entry| entry.term).ok_or(StorageError::Unavailable.into()),
        }
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.base().index + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.base().index + self.entries.len() as u64)
    }

    /// A follower ignores a snapshot whose configuration does not list it, so it must wait for a newer one.
    fn snapshot(&self, at_least: u64, to: u64) -> raft::Result<Snapshot> {
        let config = self.base().get_conf_state();
        let lists_receiver = config.voters.contains(&to) || config.voters_outgoing.contains(&to);
        if self.base().index < at_least || !lists_receiver {
            self.wants_snapshot.set(true);
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }
        Ok(self.snapshot.clone())
    }
}
