package main

import (
	"errors"

	"github.com/spf13/pflag"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// limitFlags raise or lower the limits on the input.
type limitFlags struct {
	unpacked       byteSize
	files, servers int
}

func (l *limitFlags) add(fl *pflag.FlagSet) {
	l.addOfArchives(fl)
	fl.IntVar(&l.servers, "max-servers", check.MaxServers, "reject a trace with more servers in a group than this")
}

func (l *limitFlags) addOfArchives(fl *pflag.FlagSet) {
	l.unpacked = byteSize(ingest.DefaultLimits.Unpacked)
	fl.Var(&l.unpacked, "max-unpacked", "reject a compressed file or an archive that unpacks to more than this")
	fl.IntVar(&l.files, "max-files", ingest.DefaultLimits.Files, "reject an archive with more files than this")
}

// apply sets the limits of the process and of some options.
func (l *limitFlags) apply(o *check.Options) error {
	if l.servers < 1 {
		return exit{2, errors.New("--max-servers must be at least 1")}
	}
	o.MaxServers = l.servers
	return l.applyToArchives()
}

func (l *limitFlags) applyToArchives() error {
	if l.files < 1 {
		return exit{2, errors.New("--max-files must be at least 1")}
	}
	ingest.SetLimits(ingest.Limits{Unpacked: int64(l.unpacked), Files: l.files})
	return nil
}
