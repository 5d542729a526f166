package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/lostmetadata"
	"github.com/tracecheck/tracecheck/ingest/disks"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/survivors"
)

func newSurvivors(in *interrupt) *cobra.Command {
	var format, paint string
	var limits limitFlags
	var nodes []string
	c := &cobra.Command{
		Use:   "survivors DIR…",
		Short: "Compare the disks of a stopped cluster: who holds what, and which one to recover from",
		Long: `Survivors reads the data directories of the members of a stopped cluster. It says which
member holds which entries, which of them only one member has, and whether they may
have been committed. Then it says what to do: restart the members, or build a new
cluster from one of them. Follow the steps in their order.

It reads etcd, servers that are built on hashicorp/raft (Consul, Nomad, Vault), and the
metadata of Kafka's controllers. Name the data directory of every member that you can
still reach, or a directory with all of them. Copies and archives (tar or zip) work
too, and a backup file is a candidate beside them. It also compares the databases of
etcd, Vault, Consul and Nomad. If etcd runs with --wal-dir, name that directory after
its data directory.

If the disks are of several clusters, such as a drill beside production, it gives no
advice. It describes each, and prints the command that chooses it.

It takes no lock and opens files for reading only. It writes nothing but temporary
copies of what archives hold. Stop the members first: the disk of a running one changes
while it is read.

Exit status: 0 if every committed entry is known to be there, 4 if that cannot be known,
1 if the disks contradict each other, as old copies do beside a current disk, or if
the members hold different data.`,
		Example: `  tracecheck survivors /backup/n1 /backup/n2
  tracecheck survivors -o json /backup`,
		RunE: func(c *cobra.Command, args []string) error {
			archives := disks.Unpacker{IDs: map[string]string{}}
			for _, node := range nodes {
				id, path, _ := strings.Cut(node, "=")
				if id == "" || path == "" {
					return exit{2, fmt.Errorf("--node takes ID=DIR, and not %q", node)}
				}
				archives.IDs[path], args = id, append(args, path)
			}
			if len(args) == 0 {
				return exit{2, errors.New("survivors needs the data directories of the members")}
			}
			if format != "text" && format != "json" {
				return exit{2, fmt.Errorf("unknown format %q for -o, which takes text, json", format)}
			}
			if err := limits.applyToArchives(); err != nil {
				return err
			}
			cleanUp := func() { _ = archives.Close() } // the answer does not depend on it
			in.cleanUp.Store(&cleanUp)
			defer cleanUp()
			var bar progress
			show := bar.ofDatabases(c.ErrOrStderr())
			found, err := archives.Read(args, show)
			if err == nil {
				err = lostmetadata.AddFindings(found)
			}
			var r *survivors.Result
			if err == nil {
				r = survivors.CompareWithProgress(found, func(read, total int64) bool { show(read, total); return true })
				err = r.Data.Err
			}
			bar.clear()
			if in.requested.Load() { // the copies are being deleted, so a disk may have looked emptier than it is
				return exit{code: 130}
			}
			if err != nil {
				return exit{3, err}
			}
			if format == "json" {
				err = report.SurvivorsJSON(c.OutOrStdout(), r)
			} else {
				err = report.Survivors(c.OutOrStdout(), r, report.TextOptions{Color: colored(paint, c.OutOrStdout()), Width: reportWidth(c.OutOrStdout())})
			}
			switch {
			case err != nil:
				return exit{3, err}
			case len(r.Conflicts) > 0 || r.Diverged():
				return exit{code: 1}
			case !r.Certain():
				return exit{code: 4}
			}
			return nil
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "text", "text or json")
	c.Flags().StringVar(&paint, "color", "auto", "auto, always or never; the variable NO_COLOR counts as never")
	c.Flags().StringArrayVar(&nodes, "node", nil, "`ID=DIR`: a disk that does not record its member id, and that id; may be repeated")
	limits.addOfArchives(c.Flags())
	return c
}
