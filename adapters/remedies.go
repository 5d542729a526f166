package adapters

// The next steps that several messages share. They all say where to look. Advice that changes something has a table of its
// own, which a message names by its repair.
const (
	checkSpace      = "find out what filled its disk, and how to free space. Do not delete files of its data folder"
	checkDisk       = "look at the kernel's log and at the health of the disk, and copy the data folder before you repair anything"
	checkFiles      = "check its limit of open files (LimitNOFILE, ulimit -n), and find out what holds so many"
	checkQuota      = "compare the size of its database with its quota (etcdctl endpoint status), and read etcdctl alarm list"
	checkLinks      = "look at the network between the servers, and at whether one of them stood still"
	checkOwner      = "check the owner and the mode of that file, and the user that runs the server"
	checkOthersRun  = "check whether the other nodes run: it waits for the one that was stopped last"
	relieve         = "look at its disk, its CPU, its memory and its garbage collection, and at what clients asked of it"
	syncClocks      = "check the time service (NTP, chrony) of each server"
	lostQuorum      = "look at its network, its disk and its garbage collection, and at whether the others ran"
	catchUp         = "find out why it does not catch up: its disk, its link to the leader, a snapshot that fails"
	compareReplicas = "compare the last sequence of that stream on all its replicas"
	compareVersions = "compare the versions and editions of all servers, and find out whether one was downgraded"
	otherProcess    = "another process uses its data folder: find it, and check that each server has a folder of its own"
	otherIdentity   = "its data folder belongs to another id or cluster: check the setting and the volume before you delete anything"
	missingFile     = "find out whether that path is right and its volume is mounted, and who removed the file"
)

// remedies are for the errors with which a process ends, and for those that no message describes. Only such lines are
// searched for them.
var remedies = newTable(rowsOf(func(s *system) []message { return s.errors }))

// remedyFor returns the next step after the error in a line, or "".
func remedyFor(line []byte) string {
	if m := remedies.search(line).find(line); m.row != nil {
		return m.next
	}
	return ""
}
