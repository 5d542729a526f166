package main

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

const releasedFile = "testdata/released-states.zst"

// released is what the last release saved in the middle of the small samples.
type released struct {
	Version int
	Layout  []byte
	States  map[uint32][]byte // by the checksum of the sample
}

// TestStatesOfLastRelease: this build accepts the states of the last release, and continues them
// to the right findings. Run it with -update for each release.
func TestStatesOfLastRelease(t *testing.T) {
	if *update {
		saveReleased(t)
	}
	packed, err := os.ReadFile(releasedFile)
	require.NoError(t, err)
	text, err := zstd.DecodeTo(nil, packed)
	require.NoError(t, err)
	var old released
	require.NoError(t, gob.NewDecoder(bytes.NewReader(text)).Decode(&old))
	upgrade, err := states().Upgrader(old.Layout)
	if err != nil || old.Version != stateVersion {
		t.Fatalf("this build refuses the states of the last release; if that is intended, say so in the changelog and run with -update: version %d, %v", old.Version, err)
	}
	continued := 0
	halves(t, func(sum uint32, d *check.Keyed, rest []ingest.Record) {
		if old.States[sum] == nil {
			return
		}
		frozen, err := upgrade(old.States[sum])
		require.NoError(t, err)
		state, err := states().Thaw(frozen)
		require.NoError(t, err)
		require.Equal(t, findingsAfter(t, d, rest), findingsAfter(t, state.(*check.State).Keyed(check.Options{}), rest),
			"%s: an old state means something else now; raise stateVersion", d.Report.Trace)
		continued++
	})
	require.NotZero(t, continued)
}

func saveReleased(t *testing.T) {
	now := released{stateVersion, states().Layout(), map[uint32][]byte{}}
	halves(t, func(sum uint32, d *check.Keyed, _ []ingest.Record) {
		frozen, err := states().Freeze(nil, d.State())
		require.NoError(t, err)
		now.States[sum] = frozen
	})
	var text bytes.Buffer
	require.NoError(t, gob.NewEncoder(&text).Encode(now))
	require.NoError(t, os.WriteFile(releasedFile, zstd.EncodeTo(nil, text.Bytes()), 0o644))
}

// halves checks the first half of a few small samples of each adapter, and passes on the rest.
func halves(t *testing.T, do func(sum uint32, d *check.Keyed, rest []ingest.Record)) {
	paths, err := filepath.Glob("../../samples/*/*/*")
	require.NoError(t, err)
	taken := map[string]int{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil || !isTraceFile(path) || len(text) > 200_000 {
			continue
		}
		lines := bytes.Split(text, []byte("\n"))
		a, err := check.Choose(lines[:min(len(lines), 64)], nil)
		if err != nil || taken[a.Name] == 3 {
			continue
		}
		taken[a.Name]++
		var records []ingest.Record
		for i, line := range lines {
			records = append(records, ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))})
		}
		d := check.NewKeyed(a, path, check.Options{})
		findingsAfter(t, d, records[:len(records)/2])
		do(crc32.ChecksumIEEE(text), d, records[len(records)/2:])
	}
}

// findingsAfter checks more records and lists what they add to the findings.
func findingsAfter(t *testing.T, d *check.Keyed, records []ingest.Record) (list []string) {
	before := len(d.Report.Findings)
	for _, rec := range records {
		require.NoError(t, d.Take(&rec))
	}
	for _, f := range d.Report.Findings[before:] {
		list = append(list, fmt.Sprint(f.Rule.ID, f.Pos, f.Open))
	}
	return list
}
