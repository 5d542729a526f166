package spec

// This file has the snapshots of a server. snapshot.go checks the steps that change them.

// snapshot is what is known of the snapshots of one server.
type snapshot struct {
	covers        Range   // the last index that its snapshot covers
	image         image   // its hash, if shown
	lastReceived  request // the last one that a leader has sent it; kind NoMessage if none
	allReceived   offers  // all that leaders have sent it
	pendingIndex  Bound   // the highest index of a snapshot that it has received, and may load at any time
	tip           Tip     // the last entry of the one that it installed last
	oldLogEnd     Tip     // the end of the log that it was installed over; Index 0 if that is not known
	oldLogBy      Mark    // the line that showed that log
	by            Mark    // the line that installed the snapshot
	oldLogChecked bool    // [Machine.checkDiscardsOldLog] has run for it
	loading       bool    // no line has shown the log since, so the server may still have the one that ends with oldLogEnd

	noneOfItsOwn bool // its only start was with an empty disk, and it has taken none since
}

// mayHaveArrived reports whether a leader may have sent the server a snapshot.
func (sn *snapshot) mayHaveArrived() bool {
	return len(sn.allReceived.of) > 0 || sn.allReceived.unlisted != 0 || sn.by.Ref != 0
}

// image is the hash of a snapshot. Two snapshots of one index may differ only in encoding; then vague is set and the
// hash is not compared.
type image struct {
	index, hash uint64
	by          Mark
	vague       bool
}

// start begins a process. isEmpty says that it is the server's first, and has an empty disk.
func (sn *snapshot) start(isEmpty bool) { sn.noneOfItsOwn = isEmpty }

// take records a snapshot of the server's own state.
func (sn *snapshot) take(a *Action, by Mark) {
	sn.noneOfItsOwn = false
	if was := sn.image; a.HasHash {
		isAmbiguous := was.index == a.Index && (was.vague || was.hash != a.Hash)
		sn.image = image{index: a.Index, hash: a.Hash, by: by, vague: isAmbiguous}
	}
	sn.covers.set(max(a.Index, sn.covers.Lo.N), by)
}

// receive records a leader's snapshot, and receiveUnknown a message that may have been any.
func (sn *snapshot) receive(msg *Message, by Mark) {
	sn.lastReceived = request{Message: *msg, by: by}
	sn.allReceived.add(msg)
}
func (sn *snapshot) receiveUnknown() { sn.lastReceived, sn.allReceived.unlisted = request{}, Any }

// markOffersComplete notes that the list is complete from here on: no unseen request is left that could bring a snapshot.
func (sn *snapshot) markOffersComplete() {
	if o := &sn.allReceived; !o.complete {
		o.complete = true
		o.unlisted = max(o.unlisted, sn.pendingIndex.N)
	}
}

// install begins to load a snapshot that ends with t over an old log.
func (sn *snapshot) install(t, oldLogEnd Tip, oldLogBy, by Mark) {
	sn.tip, sn.by, sn.loading = t, by, true
	sn.oldLogEnd, sn.oldLogBy, sn.oldLogChecked = oldLogEnd, oldLogBy, false
}

// adopt makes the snapshot that a line installs the server's own.
func (sn *snapshot) adopt(index uint64, a *Action, by Mark) {
	if a.HasHash {
		sn.image = image{index: index, hash: a.Hash, by: by}
	}
	sn.covers.set(max(index, sn.covers.Lo.N), by)
	sn.lastReceived = request{}
}

func (sn *snapshot) endLoading()        { sn.loading = false }
func (sn *snapshot) noteOldLogChecked() { sn.oldLogChecked = true }
