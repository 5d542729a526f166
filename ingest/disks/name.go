package disks

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/survivors"
)

// name names each unnamed disk after the distinctive part of its path. If that matches a voter's id, the disk counts as
// that voter's.
func name(all []*survivors.Disk) {
	voters := map[string]bool{}
	for _, d := range all {
		for _, c := range d.Configs {
			for _, v := range c.Voters {
				voters[v] = true
			}
		}
	}
	for i, own := range labels(all) {
		d := all[i]
		if d.Name == "" {
			d.Name = own
		}
		if d.Member == "" && voters[own] {
			d.Member = own
		}
	}
}

// labels cuts from each path the folders that all paths begin or end with: /backup/n1/raft and /backup/n2/raft are n1 and n2.
func labels(all []*survivors.Disk) (own []string) {
	var parts [][]string
	for _, d := range all {
		path := d.Path
		if whole, err := filepath.Abs(path); err == nil {
			path = whole
		}
		parts = append(parts, strings.Split(filepath.ToSlash(path), "/"))
	}
	same := func(at func(p []string) string) bool {
		return !slices.ContainsFunc(parts, func(p []string) bool { return len(p) < 2 || at(p) != at(parts[0]) })
	}
	last := func(p []string) string { return p[len(p)-1] }
	for len(all) > 1 && same(last) {
		for i := range parts {
			parts[i] = parts[i][:len(parts[i])-1]
		}
	}
	for same(func(p []string) string { return p[0] }) {
		for i := range parts {
			parts[i] = parts[i][1:]
		}
	}
	for _, p := range parts {
		own = append(own, strings.Join(p, "/"))
	}
	return own
}
