// Command databases measures the comparison of three databases of etcd beside `etcdutl hashkv` on the same files, and
// prints a table of ../../bench/README.md. It fails if equal databases take more CPU time than that, or if any run takes
// more than 256 MB.
package main

import (
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/bbolt"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

const maxMemory = 256 << 20

var (
	program = flag.String("tracecheck", "../../../bin/tracecheck", "the program to measure")
	size    = flag.Int64("size", 2<<30, "of each database, in bytes")
	value   = flag.Int("value", 1000, "the size of each value, in bytes")
	write   = flag.String("write", "", "only write a database to this path")
	skip    = flag.Bool("skip", false, "with -write: as a member that has skipped some writes")
)

func main() {
	flag.Parse()
	run := measure
	if *write != "" {
		run = writeDatabase
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func measure() error {
	etcdutl, err := lab.Etcdutl(lab.Etcd36.Version)
	if err != nil {
		return err
	}
	folder, err := os.MkdirTemp("", "databases")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	path := func(name string) string { return filepath.Join(folder, name+".db") }
	// A child's peak memory starts at that of its parent, so other processes write the files.
	writer := func(more ...string) []string {
		return append([]string{os.Args[0], "-size", fmt.Sprint(*size), "-value", fmt.Sprint(*value), "-write"}, more...)
	}
	for _, command := range [][]string{writer(path("n1")), {"cp", path("n1"), path("n2")}, {"cp", path("n1"), path("n3")}, writer(path("odd"), "-skip")} {
		if _, err := costOf("", command...); err != nil {
			return err
		}
	}
	equal, err := costOf("conforms", *program, "check", path("n1"), path("n2"), path("n3"))
	if err != nil {
		return err
	}
	differing, err := costOf("violation", *program, "check", path("n1"), path("n2"), path("odd"))
	if err != nil {
		return err
	}
	var yardstick time.Duration
	for _, name := range []string{"n1", "n2", "n3"} {
		c, err := costOf("", etcdutl, "hashkv", path(name))
		if err != nil {
			return err
		}
		yardstick += c.cpu
	}
	fmt.Printf("| three databases of %d MB | CPU, s | memory, MB | × etcdutl hashkv |\n| --- | ---: | ---: | ---: |\n", *size>>20)
	equal.print("equal", yardstick)
	differing.print("one has skipped writes", yardstick)
	if equal.cpu > yardstick || max(equal.memory, differing.memory) > maxMemory {
		return errors.New("that is too much")
	}
	return nil
}

type cost struct {
	cpu    time.Duration
	memory int64 // the peak, in bytes
}

func (c cost) print(name string, yardstick time.Duration) {
	fmt.Printf("| %s | %.1f | %d | %.2f |\n", name, c.cpu.Seconds(), c.memory>>20, c.cpu.Seconds()/yardstick.Seconds())
}

// costOf runs a command. Its output must begin with a verdict, or it must succeed if none is given.
func costOf(verdict string, command ...string) (cost, error) {
	cmd := exec.Command(command[0], command[1:]...)
	out, err := cmd.CombinedOutput()
	if verdict == "" && err != nil || !strings.HasPrefix(string(out), verdict) {
		return cost{}, fmt.Errorf("%s: %v\n%s", cmd, err, out)
	}
	state := cmd.ProcessState
	return cost{state.UserTime() + state.SystemTime(), state.SysUsage().(*syscall.Rusage).Maxrss << 10}, nil
}

// writeDatabase writes synthetic changes as etcd stores them. Every other one is of a new key.
func writeDatabase() error {
	db, err := bbolt.Open(*write, 0o600, &bbolt.Options{NoSync: true, NoFreelistSync: true, InitialMmapSize: 2 * int(*size)})
	if err != nil {
		return err
	}
	random, content := rand.NewChaCha8([32]byte{}), make([]byte, *value)
	_, _ = random.Read(content) // it never fails
	const batch, skippedFrom, skipped = 20_000, 1000, 20
	var entry uint64
	revision := uint64(1)
	for written := int64(0); written < *size && err == nil; {
		err = db.Update(func(tx *bbolt.Tx) error {
			keys, err := tx.CreateBucketIfNotExists([]byte("key"))
			if err != nil {
				return err
			}
			keys.FillPercent = 0.9
			for range batch {
				if entry++; *skip && entry >= skippedFrom && entry < skippedFrom+skipped {
					continue
				}
				revision++
				binary.BigEndian.PutUint64(content, entry)
				key := fmt.Sprintf("/registry/pods/default/pod-%08x", uint32(entry/2)*2654435761)
				place := append(binary.BigEndian.AppendUint64(nil, revision), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
				err = errors.Join(err, keys.Put(place, keyValue(key, revision-entry%2, revision, content)))
			}
			meta, failed := tx.CreateBucketIfNotExists([]byte("meta"))
			if written = tx.Size(); failed != nil {
				return failed
			}
			return errors.Join(err, meta.Put([]byte("consistent_index"), binary.BigEndian.AppendUint64(nil, entry)))
		})
	}
	return errors.Join(err, db.Close())
}

// keyValue encodes an mvccpb.KeyValue.
func keyValue(key string, created, modified uint64, value []byte) []byte {
	b := append(binary.AppendUvarint([]byte{1<<3 | 2}, uint64(len(key))), key...)
	b = binary.AppendUvarint(append(b, 2<<3), created)
	b = binary.AppendUvarint(append(b, 3<<3), modified)
	b = binary.AppendUvarint(append(b, 4<<3), 1+modified-created)
	return append(binary.AppendUvarint(append(b, 5<<3|2), uint64(len(value))), value...)
}
