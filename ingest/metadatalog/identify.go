package metadatalog

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// The segments of the metadata log have the same names and format as those of any partition. This file tells them
// apart.

// metadataTopic is the topic id of __cluster_metadata, as partition.metadata has it.
const metadataTopic = "AAAAAAAAAAAAAAAAAAAAAQ"

// isMetadata reports whether a segment belongs to the metadata log, by its folder or else its first batch. A lone empty
// segment counts.
func isMetadata(path string) bool {
	first, empty, ok := firstBatch(path)
	if !ok {
		return false
	}
	if own, known := folderSays(filepath.Dir(path)); known {
		return own
	}
	return empty || beginsAsMetadata(first)
}

// isState reports whether a file is quorum-state, by its name or else by its keys.
func isState(path string, size int64) bool {
	const largest = 2048 // it has about 150 bytes
	if filepath.Base(path) == "quorum-state" {
		return true
	}
	if size > largest {
		return false
	}
	text, _ := os.ReadFile(path) // whoever reads it as a log reports the error
	var state struct {
		Epoch   *int `json:"leaderEpoch"`
		Version *int `json:"data_version"`
	}
	return json.Unmarshal(text, &state) == nil && state.Epoch != nil && state.Version != nil
}

// folderSays reports whether a folder holds the metadata log; known is false if nothing in it shows that.
func folderSays(dir string) (own, known bool) {
	if whole, err := filepath.Abs(dir); err == nil {
		dir = whole
	}
	if strings.HasPrefix(filepath.Base(dir), "__cluster_metadata-") {
		return true, true
	}
	if _, err := os.Stat(filepath.Join(dir, "quorum-state")); err == nil {
		return true, true
	}
	text, err := os.ReadFile(filepath.Join(dir, "partition.metadata"))
	if err != nil {
		return false, false
	}
	_, id, known := strings.Cut(string(text), "topic_id:")
	return strings.TrimSpace(id) == metadataTopic, known
}

// firstBatch reads the first batch of a segment. ok is false if the file does not begin with one, and is not empty either.
func firstBatch(path string) (b *Batch, empty, ok bool) {
	f, err := os.Open(path)
	if err != nil {
		return nil, false, false
	}
	defer f.Close()
	head := make([]byte, recordbatch.HeadSize)
	n, _ := f.Read(head)
	if len(bytes.Trim(head[:n], "\x00")) == 0 {
		return nil, true, true
	}
	if n < recordbatch.HeadSize || head[16] != 2 { // the magic byte of record batch format 2
		return nil, false, false
	}
	if _, err := f.Seek(0, 0); err != nil {
		return nil, false, false
	}
	b = new(Batch)
	if newBatches(f).Next(b) != nil {
		return nil, false, true // a damaged batch identifies nothing
	}
	return b, false, true
}

// beginsAsMetadata reports whether a batch is a LeaderChange, or consists only of metadata records.
func beginsAsMetadata(b *Batch) bool {
	if b == nil {
		return false
	}
	if _, ok := leaderChange(b); ok {
		return true
	}
	if b.Control || b.Codec != 0 {
		return false
	}
	all := b.All()
	for n := 0; ; n++ {
		_, key, value, ok, err := all.Next()
		if err != nil {
			return false
		}
		if !ok {
			return n > 0
		}
		if _, err := new(Entry).read(0, value); err != nil && err != errLater || key != nil || !bytes.HasPrefix(value, []byte{1}) {
			return false
		}
	}
}

// Holds describes Kafka data that is not the metadata log: "a segment of the partition orders-0". It returns "" for
// anything else.
func Holds(path string) string {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		if _, err := os.Stat(filepath.Join(path, "meta.properties")); err == nil {
			return "the data of a broker without the metadata log"
		}
		return ""
	}
	if !segmentName.MatchString(filepath.Base(path)) {
		return ""
	}
	if _, _, ok := firstBatch(path); !ok || isMetadata(path) {
		return ""
	}
	dir, err := filepath.Abs(filepath.Dir(path))
	if _, known := folderSays(dir); err != nil || !known {
		return "a segment of a partition"
	}
	return "a segment of the partition " + filepath.Base(dir)
}
