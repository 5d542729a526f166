package bugs

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/dev/incidenttest"
	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// A run is one cluster, its client, and the evidence that it leaves. What goes wrong in the lab ends the test.
type run struct {
	*lab.Cluster
	t testing.TB
	// evidence is a folder with the truth, and a folder for each of the kinds.
	evidence string
	client   client
	// damage is what the members themselves have shown to be wrong, such as "n2 lacks 20 of 30 acknowledged writes".
	damage []string
}

// The kinds of evidence.
const (
	logs      = "logs"
	disks     = "disks"     // the data folders at the end
	copies    = "copies"    // the data folders, copied while the servers ran
	snapshots = "snapshots" // that the system's tool saves
	status    = "status"    // what the system's tools printed
	asked     = "asked"     // what tracecheck kept when it asked the running cluster
	history   = "history"   // what the client asked and was told
)

var kinds = []string{logs, disks, copies, snapshots, status, asked, history}

// timeout limits one request.
const timeout = 10 * time.Second

// prepare returns a run in which no server has started yet. Its evidence goes into the folder name, below -keep if that is set.
func prepare(t testing.TB, name string, o lab.Options) *run {
	r := &run{t: t, evidence: filepath.Join(*keep, name)}
	if *keep == "" {
		r.evidence = t.TempDir()
	}
	r.must(errors.Join(os.RemoveAll(r.evidence), os.MkdirAll(r.evidence, 0o755)))
	o.Folder = t.TempDir()
	c, err := lab.Prepare(o)
	if errors.Is(err, lab.ErrUnavailable) {
		t.Skip(err)
	}
	r.must(err)
	r.Cluster = c
	t.Cleanup(func() {
		_ = c.Close() // end has reported it, unless the test failed earlier
		if t.Failed() {
			text, _ := os.ReadFile(filepath.Join(c.Folder, incidenttest.Name))
			t.Logf("%s:\n%s", incidenttest.Name, text)
			r.keepLogs()
		}
	})
	return r
}

// must ends the test if the lab has failed.
func (r *run) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// within repeats an attempt until it returns nil or the limit has passed, and returns its last error.
func (r *run) within(limit time.Duration, attempt func() error) error {
	r.t.Helper()
	for deadline := time.Now().Add(limit); ; time.Sleep(200 * time.Millisecond) {
		r.must(r.Err())
		if err := attempt(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

// until repeats an attempt that must succeed.
func (r *run) until(what string, attempt func() error) {
	r.t.Helper()
	if err := r.within(r.Patience, attempt); err != nil {
		r.must(fmt.Errorf("%s: %w", what, err))
	}
}

// leader waits for a leader among the servers, by default among all that are up.
func (r *run) leader(among ...int) int {
	r.t.Helper()
	n := r.Leader(among...)
	if n == 0 {
		r.must(errors.Join(r.Err(), errors.New("there is no leader")))
	}
	return n
}

// damaged notes something wrong that the members have shown.
func (r *run) damaged(format string, args ...any) {
	r.damage = append(r.damage, fmt.Sprintf(format, args...))
	r.Truth.Saw("damage: "+format, args...)
}

// file returns the path for a piece of evidence.
func (r *run) file(kind, name string) string {
	r.must(os.MkdirAll(filepath.Join(r.evidence, kind), 0o755))
	return filepath.Join(r.evidence, kind, name)
}

func (r *run) save(kind, name, text string) {
	r.must(os.WriteFile(r.file(kind, name), []byte(text), 0o644))
}

// copyData copies the data folder of each member, file by file.
func (r *run) copyData(kind string) {
	for _, n := range r.Members() {
		to := r.file(kind, lab.Name(n))
		r.until("copying the data of "+lab.Name(n), func() error { // a running server may delete a file meanwhile
			return errors.Join(os.RemoveAll(to), walkData(r.Data(n), func(path string, data []byte) error {
				path = filepath.Join(to, path)
				return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o644))
			}))
		})
	}
}

// walkData reads each file below a folder. It leaves out most of the zeros that etcd allocates in advance, 128 MB for each member.
func walkData(folder string, visit func(path string, data []byte) error) error {
	files := os.DirFS(folder)
	return fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		file, err := files.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		const block = 16 << 10
		var data bytes.Buffer
		for err == nil {
			_, err = io.CopyN(&data, file, block)
			if strings.Contains(path, "member/wal/") && bytes.HasSuffix(data.Bytes(), make([]byte, block)) {
				err = io.EOF
			}
		}
		if err != io.EOF {
			return err
		}
		return visit(path, data.Bytes())
	})
}

// end kills the servers, and keeps their logs, their disks and the client's history.
func (r *run) end() {
	r.must(r.Close())
	r.keepLogs()
	r.copyData(disks)
	if r.client.lines.Len() > 0 {
		r.save(history, "history.jsonl", r.client.lines.String())
	}
}

// keepLogs keeps the logs and the truth, without the paths of this machine.
func (r *run) keepLogs() {
	r.must(r.Save(filepath.Join(r.evidence, logs)))
	r.must(os.Rename(r.file(logs, incidenttest.Name), filepath.Join(r.evidence, incidenttest.Name)))
}

// fileSizes returns the sizes of those files in the data folder of server n whose names end with the suffix.
func (r *run) fileSizes(n int, suffix string) map[string]int64 {
	sizes := map[string]int64{}
	r.must(filepath.Walk(r.Data(n), func(path string, info os.FileInfo, err error) error {
		if err == nil && strings.HasSuffix(path, suffix) {
			sizes[path] = info.Size()
		}
		return err
	}))
	return sizes
}

// losePower kills server n, and cuts its files back to earlier sizes. The caller knows that it has not synced them since.
func (r *run) losePower(n int, sizes map[string]int64) {
	r.Kill(n)
	r.Truth.Accident("n%d loses what it has not synced", n)
	for path, size := range sizes {
		r.must(os.Truncate(path, size))
	}
}

func address(n, port int) string { return fmt.Sprintf("%s:%d", lab.IP(n), port) }

// An object is the body of a request.
type object = map[string]any

// A request is one call of an HTTP API inside a cluster's network.
type request struct {
	method, address, path string
	body                  any // sent as JSON unless it is nil
	authorization         string
}

func (q request) send(c *lab.Cluster) (gjson.Result, error) {
	answer, err := q.read(c)
	return gjson.ParseBytes(answer), err
}

func (q request) read(c *lab.Cluster) ([]byte, error) {
	var body bytes.Buffer
	if q.body != nil {
		if err := json.NewEncoder(&body).Encode(q.body); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	call, err := http.NewRequestWithContext(ctx, q.method, "http://"+q.address+q.path, &body)
	if err != nil {
		return nil, err
	}
	if q.authorization != "" {
		call.Header.Set("Authorization", q.authorization)
	}
	response, err := c.HTTP().Do(call)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s%s: %s: %s", q.address, q.path, response.Status, bytes.TrimSpace(answer))
	}
	return answer, err
}

// errorOf drops the answer of a call.
func errorOf[T any](_ T, err error) error { return err }
