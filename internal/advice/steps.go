package advice

// The steps that are the same in all programs. In them, NAME may be several members.
const (
	CopyDisks  = "Copy the data directories of all members to a safe place. If a member keeps its log in another directory, copy that too."
	StopOthers = "Make sure that no other member runs, and that none is started with its old data directory."
	StartAll   = "Start NAME."
	StartFirst = "Start only NAME."
	Unseal     = "Unseal each."
	StartLater = "Wait until the cluster accepts a write. Only then start NAME."
	Unforce    = `Remove the file FILE from the directory "raft" of NAME. Otherwise it makes a new cluster by force.`
	PutBackID  = `Unless NAME has a file FILE beside its directory "raft", or its configuration sets the id, write its old id into that file. ` +
		"Otherwise it makes up a new id, and is no voter."
)
