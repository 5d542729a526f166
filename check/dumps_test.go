package check

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// dumpedSections returns what kafka-dump-log has printed of each file of some real disks. Paths and secrets are replaced.
func dumpedSections(t *testing.T, name string) (sections []string) {
	for _, f := range unpackedFiles(t, "testdata/dumps/"+name+"/*") {
		for _, text := range strings.Split(string(f.Text), "Dumping ")[1:] {
			sections = append(sections, "Dumping "+text)
		}
	}
	return sections
}

func pipedDumps(sections ...string) *report.Report {
	return Reader(strings.NewReader(strings.Join(sections, "")), "<stdin>", Options{})
}

func uncheckedTopics(r *report.Report) (topics []string) {
	for _, a := range r.Summary.Aspects {
		if !a.Checked {
			topics = append(topics, a.Topic)
		}
	}
	return topics
}

func TestTheDumpsOfANodeAreItsDisk(t *testing.T) {
	all := dumpedSections(t, "scram") // three segments, and a snapshot that lacks a credential
	a, b, c, snapshot := all[0], all[1], all[2], all[3]
	for _, order := range [][]string{all, {snapshot, c, b, a}, {b, snapshot, a, c}, slices.Concat(all, all)} {
		assert.Equal(t, []string{"violation", "D13"}, gistOf([]*report.Report{pipedDumps(order...)}))
	}
	for _, pattern := range []string{"n4-%020d.txt", "part%d"} {
		var files []inputtest.File
		for i, text := range all {
			files = append(files, inputtest.File{Name: fmt.Sprintf(pattern, 3-i), Text: []byte(text)})
		}
		reports := reportsOn(t, files, nil)
		require.Equal(t, []string{"violation", "D13"}, gistOf(reports))
		at := reports[0].Findings[0].Pos
		assert.Equal(t, files[3].Name+":62", fmt.Sprint(filepath.Base(at.Source), ":", at.Line))
	}

	without := func(pattern, text string) string { return regexp.MustCompile(pattern).ReplaceAllString(text, "") }
	for name, test := range map[string]struct {
		text      string
		verdict   replay.Verdict
		unchecked string
	}{
		"no snapshot":                   {c + a + b, replay.Conforms, "disk"},
		"a log that does not reach it":  {a + b + snapshot, replay.Conforms, "snapshots"},
		"no first segment":              {b + c + snapshot, replay.Conforms, "snapshots"},
		"a log without the decoder":     {without(` payload: .*`, a+b+c) + snapshot, replay.Conforms, "contents"},
		"a snapshot without it":         {a + b + c + without(` payload: .*`, snapshot), replay.Conforms, "snapshots"},
		"only the heads of batches":     {without(`(?m)^\|.*\n`, a+b+c+snapshot), replay.Conforms, replay.TopicElections},
		"no record before the snapshot": {a + b + without(`\| offset: 315 .*\n`, c) + snapshot, replay.Conforms, "snapshots"},
		"no headings":                   {without(`(?m)^(Log starting|Snapshot end) offset.*\n`, a+b+c+snapshot), replay.Conforms, "disk"},
		"only records":                  {without(`baseOffset.*\n`, a+b+c), replay.Inconclusive, "disk"},
		"those, and a missing segment":  {without(`baseOffset.*\n`, a+c), replay.DamagedInput, "disk"},
		"a missing segment":             {a + c, replay.DamagedInput, "disk"},
		"one that may have been purged": {a + c + snapshot, replay.Inconclusive, "snapshots"},
	} {
		r := pipedDumps(test.text)
		assert.Equal(t, test.verdict, r.Summary.Verdict, name)
		assert.Contains(t, uncheckedTopics(r), test.unchecked, name)
	}
}

func TestAHostKeepsItsOlderSegments(t *testing.T) {
	all := dumpedSections(t, "scram")
	a, b, c, snapshot := all[0], all[1], all[2], all[3]
	for name, order := range map[string][]string{
		"the first host has purged more": {c, a, b, c, snapshot},
		"the second one has":             {a, b, c, snapshot, c},
		"the newest files come first":    {snapshot, c, b, a, c, b},
	} {
		assert.Equal(t, []string{"violation", "D13"}, gistOf([]*report.Report{pipedDumps(order...)}), name)
	}
	assert.Equal(t, replay.Conforms, pipedDumps(c, a, b, c).Summary.Verdict)
}

func TestAFaultOfOneLogNeedsNoCommonID(t *testing.T) {
	all := dumpedSections(t, "scram")
	faulty := regexp.MustCompile(`"leader":\d+`).ReplaceAllString(all[0], `"leader":77`)
	stranger := all[0][:strings.Index(all[0], "baseOffset")]
	assert.Equal(t, replay.Conforms, pipedDumps(all[0], stranger).Summary.Verdict)
	assert.Equal(t, replay.Violation, pipedDumps(faulty, stranger).Summary.Verdict)
	assert.Equal(t, replay.Inconclusive, pipedDumps(append(all, stranger)...).Summary.Verdict, "the snapshot may be the stranger's")
	falls := strings.Replace(all[0], "partitionLeaderEpoch: 1 ", "partitionLeaderEpoch: 9 ", 1)
	assert.Contains(t, gistOf([]*report.Report{pipedDumps(falls, stranger)}), "K20")
	assert.Equal(t, replay.Violation, pipedDumps(falls, stranger).Summary.Verdict)
	last := strings.LastIndex(all[0], "partitionLeaderEpoch: 1 ")
	rises := all[0][:last] + strings.Replace(all[0][last:], " 1 ", " 9 ", 1)
	assert.Equal(t, []string{"violation", "K21"}, gistOf([]*report.Report{pipedDumps(rises, stranger)}))
}

func TestAnIndexAtTheEndIsNoHost(t *testing.T) {
	all := dumpedSections(t, "scram")
	index := strings.Replace(all[0][:strings.Index(all[0], "\n")], ".log", ".index", 1) + "\noffset: 0 position: 0\n"
	assert.Equal(t, replay.Conforms, pipedDumps(all[2], all[1], all[0], index).Summary.Verdict)
	assert.Equal(t, []string{"violation", "D13"}, gistOf([]*report.Report{pipedDumps(all[3], all[2], all[1], all[0], index)}))
	state := "Dumping " + filepath.Dir(strings.Fields(all[0])[1]) + "/quorum-state\n"
	assert.Equal(t, []string{"violation", "D13"}, gistOf([]*report.Report{pipedDumps(all[3], all[2], all[1], all[0], state)}))
	assert.Equal(t, replay.Conforms, pipedDumps(all[2], all[1], all[0], state).Summary.Verdict)
	records := regexp.MustCompile(`(?m)^(Snapshot end|baseOffset).*\n`).ReplaceAllString(all[3], "")
	assert.NotEqual(t, replay.Violation, pipedDumps(all[0], all[1], all[2], records).Summary.Verdict, "a filtered snapshot is no index")
}

// TestHostsWithoutCommonOffsets: in one pipe, they print the same text as one node that lacks a segment.
func TestHostsWithoutCommonOffsets(t *testing.T) {
	all := dumpedSections(t, "scram")
	stale, purged := all[0], all[2]+all[3]
	piped := pipedDumps(stale, purged)
	assert.Equal(t, replay.Inconclusive, piped.Summary.Verdict)
	assert.Contains(t, fmt.Sprint(piped.Left), "give each its own file")
	for names, want := range map[[2]string]replay.Verdict{
		{"host1.txt", "host2.txt"}:                  replay.Conforms,
		{"10.0.1.11.txt", "10.0.11.1.txt"}:          replay.Conforms,
		{"10.0.1.11.txt", "10.0.1.11-snapshot.txt"}: replay.Inconclusive,
		{"n1-0102.txt", "n1_snapshots_0102.txt"}:    replay.Inconclusive,
	} {
		files := []inputtest.File{{Name: names[0], Text: []byte(stale)}, {Name: names[1], Text: []byte(purged)}}
		assert.Equal(t, []replay.Verdict{want}, verdictsOf(reportsOn(t, files, nil)), names)
	}
}

// TestAFilterMayCutTheEndOfASegment: only a hole within a segment shows that. Otherwise a segment is missing.
func TestAFilterMayCutTheEndOfASegment(t *testing.T) {
	all := dumpedSections(t, "scram")
	a, b, c := all[0], all[1], all[2]
	withoutNoOps := func(text string) string {
		return regexp.MustCompile(`(baseOffset.* count: 1 .*\n)?.*NO_OP_RECORD.*\n`).ReplaceAllString(text, "")
	}
	assert.Equal(t, replay.Conforms, pipedDumps(withoutNoOps(a+b+c)).Summary.Verdict)
	withoutTheirBatches := regexp.MustCompile(`baseOffset.* count: 1 .*\n.*NO_OP_RECORD.*\n`).ReplaceAllString(a+b+c, "")
	assert.Contains(t, withoutTheirBatches, "NO_OP_RECORD", "one shares its batch with other records")
	assert.Equal(t, replay.Conforms, pipedDumps(withoutTheirBatches).Summary.Verdict)
	assert.Equal(t, replay.DamagedInput, pipedDumps(a, withoutNoOps(c)).Summary.Verdict, "no filter has cut the first one")
	cut := a[:strings.LastIndex(a, "baseOffset")]
	assert.Equal(t, replay.DamagedInput, pipedDumps(cut, b, c).Summary.Verdict)

	withoutRecords := regexp.MustCompile(`.*NO_OP_RECORD.*\n`).ReplaceAllString(a+c, "")
	assert.Equal(t, replay.DamagedInput, pipedDumps(withoutRecords).Summary.Verdict, "the batches still show every offset")
}

// emptySnapshot is the dump of a snapshot of epoch 1 without its records. It has the directory of another section.
func emptySnapshot(beside string, end int) string {
	return fmt.Sprintf("Dumping %s/%020d-0000000001.checkpoint\nSnapshot end offset: %[2]d, epoch: 1\n", filepath.Dir(strings.Fields(beside)[1]), end)
}

func TestAMissingSegmentAmongSeveralHosts(t *testing.T) {
	all := dumpedSections(t, "scram") // b has the offsets 168 to 228
	a, b, c, late := all[0], all[1], all[2], all[3]
	early, within := emptySnapshot(a, 0), emptySnapshot(a, 170)
	elsewhere := strings.NewReplacer("/__cluster", "2/__cluster").Replace
	for name, test := range map[string]struct {
		text string
		want replay.Verdict
	}{
		"in the first host":            {early + a + c + early + a + b + c, replay.DamagedInput},
		"in the last one":              {early + a + b + c + early + a + c, replay.DamagedInput},
		"around a snapshot":            {a + within + c + late + c + late, replay.DamagedInput},
		"in a host with its own path":  {elsewhere(a+c) + a + b + c, replay.DamagedInput},
		"a stale host and purged ones": {early + a + c + late + c + late, replay.Conforms},
		"those without snapshots":      {a + c + c, replay.Conforms},
		"those with their own paths":   {elsewhere(a) + c + late, replay.Conforms},
		"whole logs, mixed up":         {early + a + c + a + b + b + c, replay.Conforms},
	} {
		assert.Equal(t, test.want, pipedDumps(test.text).Summary.Verdict, name)
	}
}

func TestADumpThatIsCutOffWithinALine(t *testing.T) {
	all := dumpedSections(t, "scram")
	a, b, c, snapshot := all[0], all[1], all[2], all[3]
	cut := a + b[:len(b)-20]
	assert.Equal(t, replay.DamagedInput, pipedDumps(cut, a, b, c).Summary.Verdict)
	assert.Contains(t, gistOf([]*report.Report{pipedDumps(cut, a, b, c, snapshot)}), "D13")
	assert.Contains(t, gistOf([]*report.Report{pipedDumps(a, b, c, "a banner without an end", snapshot)}), "D13")
}

func TestDumpsThatWereMadeWithinTheDirectory(t *testing.T) {
	all := dumpedSections(t, "scram")
	relative := func(sections ...string) *report.Report {
		return pipedDumps(regexp.MustCompile(`Dumping .*/`).ReplaceAllString(strings.Join(sections, ""), "Dumping "))
	}
	const index = "Dumping 00000000000000000000.index\n"
	for _, first := range []string{index, emptySnapshot(all[0], 0)} {
		assert.Equal(t, replay.Violation, relative(first, all[0], all[1], all[2], all[3]).Summary.Verdict)
		assert.Equal(t, replay.Conforms, relative(first, all[0], all[1], all[2]).Summary.Verdict)
	}
	ofPartition := regexp.MustCompile(`(?m)^\|.*\n`).ReplaceAllString(all[1], "")
	assert.Equal(t, "kafka-dump-log", relative(index, ofPartition, all[0]).Adapter)
}

func TestASegmentThatIsDumpedAgain(t *testing.T) {
	lost := dumpedSections(t, "lost-topic")
	leader, deposed := lost[0], lost[1]
	again := pipedDumps(leader, leader, leader)
	assert.Equal(t, replay.Conforms, again.Summary.Verdict)
	assert.Equal(t, pipedDumps(leader).Summary.Servers, again.Summary.Servers)

	replaced := pipedDumps(deposed, leader)
	assert.Equal(t, replay.Conforms, replaced.Summary.Verdict)
	assert.Contains(t, notesAbout(replaced, "dropped"), "created topic ledger")

	const ofLeader = "Dumping /var/lib/kafka/__cluster_metadata-0/00000000000000000025-0000000002.checkpoint\nSnapshot end offset: 25, epoch: 2\n"
	assert.Equal(t, replay.Conforms, pipedDumps(deposed, ofLeader, leader).Summary.Verdict)
	assert.Equal(t, replay.Violation, pipedDumps(deposed, ofLeader).Summary.Verdict)

	changed := regexp.MustCompile(`crc: \d+`).ReplaceAllString(leader, "crc: 7")
	assert.Equal(t, replay.Violation, pipedDumps(leader, changed).Summary.Verdict)
	assert.Equal(t, replay.Violation, pipedDumps("ClusterId: c\n", leader, changed).Summary.Verdict, "read as it stands")

	strangers := pipedDumps(dumpedSections(t, "standalone")...)
	assert.Equal(t, replay.Inconclusive, strangers.Summary.Verdict)
	assert.Equal(t, "K23", strangers.Findings[0].Rule.ID)
}

func TestAMissingSegmentIsDamage(t *testing.T) {
	// withGap takes the second to fourth batch out of the log of node 1.
	withGap := func(t *testing.T, firstEpoch uint32) *report.Report {
		lostTopic(t)
		segment := func(offset uint64) string { return fmt.Sprintf("node1/%s/%020d.log", metadataLog, offset) }
		text, err := os.ReadFile(segment(0))
		require.NoError(t, err)
		var batches [][]byte
		for len(text) > 0 {
			size := 12 + binary.BigEndian.Uint32(text[8:])
			batches, text = append(batches, text[:size]), text[size:]
		}
		binary.BigEndian.PutUint32(batches[0][12:], firstEpoch)
		require.NoError(t, os.WriteFile(segment(0), batches[0], 0o600))
		require.NoError(t, os.WriteFile(segment(binary.BigEndian.Uint64(batches[4])), bytes.Join(batches[4:], nil), 0o600))
		return onlyReport(t, "node1")
	}
	remove := func(t *testing.T, pattern string) {
		lostTopic(t)
		paths, _ := filepath.Glob(pattern)
		require.NotEmpty(t, paths)
		for _, path := range paths {
			require.NoError(t, os.RemoveAll(path))
		}
	}
	t.Run("in the middle", func(t *testing.T) { assert.Equal(t, 3, withGap(t, 1).ExitCode()) })
	t.Run("no excuse for an epoch that falls", func(t *testing.T) { assert.Contains(t, gistOf([]*report.Report{withGap(t, 14)}), "K20") })
	t.Run("all of the metadata log", func(t *testing.T) {
		remove(t, "node1/*/*.log")
		assert.Equal(t, 3, onlyReport(t, "node1").ExitCode())
	})
	t.Run("all of a partition", func(t *testing.T) {
		remove(t, "node10/ledger-0/*.log")
		require.NoError(t, os.WriteFile("node10/ledger-0/leader-epoch-checkpoint", []byte("0\n1\n0 0\n"), 0o600))
		r := onlyReport(t, "node10")
		assert.Equal(t, 3, r.ExitCode())
		assert.Contains(t, r.Findings[0].Message, "ledger-0 has no segment")
	})
	t.Run("under another name", func(t *testing.T) {
		lostTopic(t)
		require.NoError(t, os.WriteFile("node10/ledger-0/leader-epoch-checkpoint", []byte("0\n1\n0 0\n"), 0o600))
		for node, partition := range map[string]string{"node1": metadataLog, "node10": "ledger-0"} {
			segment := filepath.Join(node, partition, "00000000000000000000.log")
			require.NoError(t, os.Rename(segment, segment+".swap"))
			r := onlyReport(t, node)
			require.Equal(t, 3, r.ExitCode(), node)
			assert.Contains(t, r.Findings[0].Message, "renamed", node)
		}
	})
	for _, aside := range []string{"stray", "future"} {
		t.Run("not of a "+aside+" log", func(t *testing.T) {
			lostTopic(t)
			folder := "node10/ledger-0.831d10498ef442b6aed9475a4109e197-" + aside
			require.NoError(t, os.CopyFS(folder, os.DirFS("node10/ledger-0")))
			require.NoError(t, os.Remove(folder+"/00000000000000000000.log"))
			require.NoError(t, os.WriteFile(folder+"/leader-epoch-checkpoint", []byte("0\n1\n0 0\n"), 0o600))
			assert.Equal(t, 0, onlyReport(t, "node10").ExitCode())
			assert.NotEqual(t, 0, onlyReport(t, folder).ExitCode(), "by itself, it has nothing that could pass")
		})
	}
	t.Run("not if the partition was not copied", func(t *testing.T) {
		remove(t, "node10/ledger-0")
		assert.Equal(t, 0, onlyReport(t, "node10").ExitCode())
	})
}

func TestNamedLogBesideTheReplicas(t *testing.T) {
	for _, aside := range []string{"stray", "future"} {
		t.Run(aside, func(t *testing.T) {
			disks := t.TempDir()
			require.NoError(t, os.CopyFS(disks, os.DirFS("../samples/kafka-partitions/4.4-failover/trace")))
			t.Chdir(disks)
			folder := "node3/idem-0.831d10498ef442b6aed9475a4109e197-" + aside
			require.NoError(t, os.CopyFS(folder, os.DirFS("node3/idem-0")))
			assert.Equal(t, 0, onlyReport(t, "node3/idem-0", folder).ExitCode())

			segment := folder + "/00000000000000000000.log"
			data, err := os.ReadFile(segment)
			require.NoError(t, err)
			data[65] ^= 0xff
			require.NoError(t, os.WriteFile(segment, data, 0o600))
			assert.Equal(t, 3, onlyReport(t, "node3/idem-0", folder).ExitCode())
			assert.Equal(t, 3, onlyReport(t, "node3/idem-0", segment).ExitCode())
			assert.Equal(t, 0, onlyReport(t, "node3").ExitCode(), "it is no part of the broker's data")
		})
	}
}

func TestQuorumStateBesideTheLogs(t *testing.T) {
	var logs []inputtest.File
	for i, f := range unpackedFiles(t, "testdata/side-by-side/*/server.log.gz") {
		logs = append(logs, inputtest.File{Name: fmt.Sprintf("node%d/server.log", i+1), Text: f.Text})
	}
	alone := reportsOn(t, logs, nil)
	with := func(folder string, leader, epoch int) []*report.Report {
		text := fmt.Appendf(nil, `{"leaderId":%d,"leaderEpoch":%d,"votedId":-1,"data_version":1}`, leader, epoch)
		return reportsOn(t, append(slices.Clone(logs), inputtest.File{Name: folder + "/quorum-state", Text: text}), nil)
	}
	for _, agreeing := range [][]*report.Report{with("node2", 3, 7), with("node1", 3, 4), with("node2", 2, 99), with("elsewhere", 3, 7)} {
		assert.Equal(t, gistOf(alone), gistOf(agreeing))
		assert.Len(t, incidentsIn(agreeing), len(incidentsIn(alone)))
	}
	assert.Contains(t, gistOf(with("node2", 2, 7)), "I01")
	assert.Equal(t, []replay.Verdict{replay.Inconclusive}, verdictsOf(with("elsewhere", 2, 7)))
}

func TestQuorumStatesOfOneClusterIDNeedNoGuess(t *testing.T) {
	logs := unpackedFiles(t, "testdata/side-by-side/*/server.log.gz")
	for i := range logs {
		logs[i].Name = fmt.Sprintf("logs/node%d/server.log", i+1)
	}
	alone := gistOf(reportsOn(t, logs, nil))
	for _, name := range []string{"quorum-state", "__cluster_metadata-0/quorum-state"} {
		disk := func(node, leader, epoch int) []inputtest.File {
			folder := fmt.Sprintf("disks/%d/", node)
			return []inputtest.File{
				{Name: folder + name, Text: fmt.Appendf(nil, `{"leaderId":%d,"leaderEpoch":%d,"votedId":-1,"data_version":1}`, leader, epoch)},
				{Name: folder + "meta.properties", Text: fmt.Appendf(nil, "version=1\ncluster.id=VnqVMemAbr0wye9n3vQFOQ\nnode.id=%d\n", node)},
			}
		}
		with := func(leader, epoch int) []string {
			return gistOf(reportsOn(t, slices.Concat(logs, disk(1, 3, 7), disk(2, leader, epoch)), nil))
		}
		assert.Contains(t, with(2, 7), "I01", name)
		for _, agreeing := range [][]string{with(3, 7), with(-1, 7), with(2, 99)} {
			assert.Equal(t, alone, agreeing, name)
		}
	}
}

func TestFilteredRecordsMayBeOfASnapshot(t *testing.T) {
	const registration = `| offset: 9 payload: {"type":"REGISTER_BROKER_RECORD","version":0,"data":{"brokerId":1,"brokerEpoch":118}}` + "\n"
	noOp := func(offset int) string {
		return fmt.Sprintf(`| offset: %d payload: {"type":"NO_OP_RECORD","version":0,"data":{}}`+"\n", offset)
	}
	for _, before := range []string{"", noOp(5), noOp(200)} {
		assert.Equal(t, replay.Inconclusive, pipedDumps(before, registration).Summary.Verdict, before)
	}
	for _, before := range []string{noOp(8), "Log starting offset: 0\n", "Dumping __cluster_metadata-0/00000000000000000000.log\n"} {
		assert.Equal(t, []string{"violation", "D06"}, gistOf([]*report.Report{pipedDumps(before, registration)}), before)
	}
}

func TestAPipedDumpIsNotNamedAfterItsCopy(t *testing.T) {
	dump := dumpedSections(t, "scram")[0]
	changed := regexp.MustCompile(`crc: \d+`).ReplaceAllString(dump, "crc: 1")
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("dump.txt", []byte(dump), 0o600))
	b, err := Gather(t.Context(), []Source{{Name: "dump.txt", Path: "dump.txt"}, {Name: "<stdin>", Pipe: strings.NewReader(changed)}}, Options{})
	require.NoError(t, err)
	defer b.Close()
	results, err := b.Jobs[0].Run(t.Context(), Options{}, func(Pass) {})
	require.NoError(t, err)
	assert.Contains(t, results[0].Report.Findings[0].Message, " <stdin> ")
}
