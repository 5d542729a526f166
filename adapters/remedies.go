package adapters

// The next steps that several messages share.
const (
	freeDisk    = "free space on its disk, and find out what filled it. Do not delete files of its data folder"
	checkDisk   = "look at the kernel's log and at the health of the disk, and copy the data folder before you repair anything"
	raiseFiles  = "raise the limit of open files (LimitNOFILE, ulimit -n), and find out what holds so many"
	replaceData = "its data is damaged or incomplete: keep a copy of the folder. If a majority of the others runs, " +
		"remove this member and add it again empty; otherwise compare the disks with tracecheck survivors"
	relieve     = "look at its disk, its CPU, its memory and its garbage collection, and at what clients asked of it"
	syncClocks  = "check the time service (NTP, chrony) of each server"
	lostQuorum  = "look at its network, its disk and its garbage collection, and at whether the others ran"
	catchUp     = "find out why it does not catch up: its disk, its link to the leader, a snapshot that fails"
	checkLinks  = "look at the network between the servers, and at whether one of them stood still"
	compactEtcd = "compact the history, defragment each member, and then run etcdctl alarm disarm"
	checkMember = "compare the list of members that it has stored with its own id and address, and with the list of the others"
)

// remedy is the next step after an error that has some words.
type remedy struct{ key, next string }

// remedies are for the errors with which a process ends, and for those that no message describes. Only such lines are
// searched for them. The first that fits counts.
var remedies = []remedy{
	{"o space left on device", freeDisk},
	{"isk quota exceeded", freeDisk},
	{"nput/output error", checkDisk},
	{"ead-only file system", checkDisk},
	{"oo many open files", raiseFiles},
	{"OutOfMemoryError", moreMemory},
	{"out of memory", moreMemory},
	{"annot allocate memory", moreMemory},

	{"acquire lock on file", otherProcess},
	{"file already locked", otherProcess},
	{"DBPathInUse", otherProcess},
	{"lock the lock file", otherProcess},
	{"ermission denied", checkOwner},
	{"AccessDeniedException", checkOwner},
	{"eacces", checkOwner},

	{"doesn't match stored", otherIdentity},
	{"doesn't match previous", otherIdentity},
	{"Invalid cluster.id", otherIdentity},
	{"No readable meta.properties", "its storage is not formatted, or the wrong folder is mounted: check log.dirs before you run kafka-storage format"},
	{"leaderelection lost", "it could not renew its lease in time: look at the disk and the load of the data store, and at its earlier lines"},
	{"timeout_waiting_for_tables", startOthers},

	{"crc mismatch", replaceData},
	{"hecksum", replaceData},
	{"orrupt", replaceData},
	{"snapshot file doesn't exist", replaceData},
	{"reachable pages", replaceData},
	{"log not found", replaceData},
	{"Unable to load database", replaceData},
	{"No snapshot found", replaceData},
	{"is older than the last zxid", replaceData},
	{"o such file or directory", missingFile},
	{"NoSuchFileException", missingFile},
	{"FileNotFoundException", missingFile},
}

const (
	moreMemory    = "give it more memory, or find out what takes so much"
	otherProcess  = "another process uses its data folder: find it, and give each server a folder of its own"
	checkOwner    = "check the owner and the mode of that file, and the user that runs the server"
	otherIdentity = "its data folder belongs to another id or cluster: check the setting and the volume before you delete anything"
	startOthers   = "start the other nodes: it waits for the one that was stopped last"
	missingFile   = "find out whether that path is right and its volume is mounted, and who removed the file"
)

var remedyKeys = keywordsOf(remedies, func(r remedy) string { return r.key })

// remedyFor returns the next step after the error in a line, or "".
func remedyFor(line []byte) string {
	if i := remedyKeys().First(line); i < len(remedies) {
		return remedies[i].next
	}
	return ""
}
