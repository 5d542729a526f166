package kafkatest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// A Poll records the quorum's status at intervals while a scenario runs.
type Poll struct {
	stop chan struct{}
	done sync.WaitGroup
}

// StartPoll polls every interval into folder/status.txt and folder/replication.txt. What fails (no leader) is left out.
func (c *Cluster) StartPoll(folder string, interval time.Duration) (*Poll, error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	p := &Poll{stop: make(chan struct{})}
	p.done.Go(func() {
		for {
			for _, view := range []string{"status", "replication"} {
				if text, err := c.Describe("--" + view); err == nil {
					appendTo(filepath.Join(folder, view+".txt"), text)
				}
			}
			select {
			case <-p.stop:
				return
			case <-time.After(interval):
			}
		}
	})
	return p, nil
}

// Stop ends the poll.
func (p *Poll) Stop() {
	close(p.stop)
	p.done.Wait()
}

func appendTo(file, text string) {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		panic(err)
	}
	defer f.Close()
	if _, err := f.WriteString(text); err != nil {
		panic(err)
	}
}

// Record copies every node's logs and data directory to folder/node<id>, with the dump of its log and snapshots. Call it
// when the nodes are stopped or killed.
func (c *Cluster) Record(folder string) error {
	for _, n := range c.Nodes() {
		if n.process == nil { // it has never run
			continue
		}
		to := filepath.Join(folder, fmt.Sprintf("node%d", n.ID))
		if err := os.MkdirAll(to, 0o755); err != nil {
			return err
		}
		for _, name := range []string{"server.log", "controller.log", "server.properties"} {
			if size(n.file(name)) == 0 {
				continue
			}
			if err := copyFile(n.file(name), filepath.Join(to, filepath.Base(name))); err != nil {
				return err
			}
		}
		if err := n.copyData(to); err != nil {
			return err
		}
		if err := c.dump(n.Metadata(), filepath.Join(to, "dump.txt")); err != nil {
			return err
		}
	}
	return nil
}

func copyFile(from, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, text, 0o644)
}

// copyData copies the data directory. It leaves out the indexes of open segments, which are 10 MB of zeros each.
func (n *Node) copyData(to string) error {
	return fs.WalkDir(os.DirFS(n.file("data")), ".", func(path string, entry fs.DirEntry, err error) error {
		from := filepath.Join(n.file("data"), path)
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return os.MkdirAll(filepath.Join(to, path), 0o755)
		case strings.HasSuffix(path, "index") && size(from) > 1<<20:
			return nil
		}
		return copyFile(from, filepath.Join(to, path))
	})
}

// dump writes what kafka-dump-log --cluster-metadata-decoder prints for all segments and snapshots of a metadata log.
func (c *Cluster) dump(metadata, to string) error {
	files, err := os.ReadDir(metadata)
	if err != nil {
		return err
	}
	var names []string
	for _, f := range files {
		if strings.HasSuffix(f.Name(), ".log") || strings.HasSuffix(f.Name(), ".checkpoint") {
			names = append(names, filepath.Join(metadata, f.Name()))
		}
	}
	text, err := c.commands.Run(c.release.dumpTool(), "--cluster-metadata-decoder", "--files", strings.Join(names, ","))
	if err != nil {
		return err
	}
	return os.WriteFile(to, []byte(text), 0o644)
}
