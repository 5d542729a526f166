package lab

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"go.etcd.io/bbolt"
)

// Shrink moves the data folder of server n, which must not run, to a small disk of its own. That disk exists only for the
// cluster's processes, and ends with them.
func (c *Cluster) Shrink(n int) {
	if !c.stopped(n) {
		return
	}
	c.Copy(n)
	c.fail(c.namespace.ownMounts())
	c.shell(`mount -t tmpfs -o size=256m,mode=700 disk "$1" && cp -a --sparse=always "$2"/. "$1"`, c.Data(n), c.Old(n))
}

// Fill takes all space that is left on the disk which [Cluster.Shrink] has given to server n.
func (c *Cluster) Fill(n int) {
	c.Truth.Fill(n)
	c.shell(`mountpoint -q "$1" && ! head -c 256M /dev/zero > "$1/ballast"`, c.Data(n))
}

// Free gives that space back.
func (c *Cluster) Free(n int) {
	c.Truth.Free(n)
	c.shell(`rm "$1/ballast"`, c.Data(n))
}

func (c *Cluster) shell(script string, args ...string) {
	if c.err == nil {
		_, err := c.Run(exec.Command("sh", slices.Concat([]string{"-c", script, "sh"}, args)...))
		c.fail(err)
	}
}

// ChangeValue changes the newest value in the database of a member of etcd, which must not run.
func (c *Cluster) ChangeValue(n int) {
	c.ChangeValueIn(n, filepath.Join(c.Data(n), "member", "snap", "db"))
}

// ChangeValueIn is [Cluster.ChangeValue] for a member whose database lies elsewhere.
func (c *Cluster) ChangeValueIn(n int, database string) {
	if !c.stopped(n) {
		return
	}
	c.Truth.ChangeValue(n)
	db, err := bbolt.Open(database, 0o600, nil)
	if err != nil {
		c.fail(err)
		return
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		revisions := tx.Bucket([]byte("key"))
		revision, record := revisions.Cursor().Last()
		if len(record) == 0 {
			return errors.New("the database has no value")
		}
		changed := slices.Clone(record)
		changed[len(changed)-1]++ // without a lease, a record ends with its value
		return revisions.Put(slices.Clone(revision), changed)
	})
	c.fail(errors.Join(err, db.Close()))
}

// SlowDisk makes each sync of server n take some time longer, until its process ends. It needs strace.
func (c *Cluster) SlowDisk(n int, delay time.Duration) {
	server := c.living(n)
	if server == nil {
		return
	}
	if _, err := exec.LookPath("strace"); err != nil {
		c.fail(apt("", "install", "-y", "--no-install-recommends", "strace"))
	}
	c.Truth.Saw("each sync of n%d takes %v longer", n, delay)
	inject := fmt.Sprintf("inject=fsync,fdatasync:delay_enter=%d", delay.Microseconds())
	pid := fmt.Sprint(server.cmd.Process.Pid)
	tracer, err := c.spawn(exec.Command("strace", "-f", "-qq", "-o", os.DevNull, "-e", "trace=fsync,fdatasync", "-e", inject, "-p", pid), 0, nil)
	if c.fail(err); err == nil {
		c.helpers = append(c.helpers, tracer)
	}
}
