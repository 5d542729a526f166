package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"github.com/tracecheck/tracecheck/adapters/etcdraft"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// readerFlags are the flags that say which adapter reads the traces.
type readerFlags struct {
	adapter  string // its name
	mapping  string // the path of a mapping file
	groupKey string // etcd-raft: the key under which the lines name their group
	fields   ingest.Fields
}

// addFieldFlags adds the flags that describe an export.
func (f *readerFlags) addFieldFlags(fl *pflag.FlagSet) {
	fl.StringVar(&f.fields.Line, "line-field", "", "in a JSON or CSV export: the field that has the log line, such as payload.text (default: detected)")
	fl.StringVar(&f.fields.Host, "host-field", "", "in a JSON or CSV export: the field that says which server wrote the line (default: detected)")
}

const groupKeyUsage = "etcd-raft: the lines name their Raft group under this JSON key, such as test or labels.cluster"

// choice returns the adapter that the flags ask for, or nil to detect one. It reads a mapping file at once, so that its
// mistakes are reported first.
func (f *readerFlags) choice() (*check.Choice, error) {
	switch {
	case f.mapping != "" && f.adapter != "":
		return nil, exit{2, errors.New("use -a or -m, not both")}
	case f.mapping != "" && f.groupKey == "":
		o, err := check.NewOptions("", f.mapping, false)
		if err != nil {
			return nil, exit{2, err}
		}
		o.Adapter.How = "given with -m"
		return o.Adapter, nil
	case f.groupKey != "" && (f.mapping != "" || f.adapter != "" && f.adapter != etcdraft.Adapter.Name):
		return nil, exit{2, fmt.Errorf("--group-key is for the adapter %s only", etcdraft.Adapter.Name)}
	case f.groupKey != "":
		return &check.Choice{Adapter: etcdraft.Keyed(f.groupKey), How: "given with --group-key"}, nil
	case f.adapter == "":
		return nil, nil
	}
	return adapterNamed(f.adapter)
}

// adapterNamed finds an adapter, or suggests a similar name.
func adapterNamed(name string) (*check.Choice, error) {
	a := check.Named(name)
	if a != nil {
		return &check.Choice{Adapter: a, How: "given with -a"}, nil
	}
	hint := suggest(name, check.AdapterNames())
	if names := adaptersFor(name); len(names) > 0 {
		hint = "; that system is read by " + strings.Join(names, " or ")
	}
	return nil, exit{2, fmt.Errorf("unknown adapter %q%s", name, hint)}
}
