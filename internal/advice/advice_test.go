package advice

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/spec"
)

func certain(repair spec.Repair, server string) Fault {
	return Confirm(repair, server, assume.Basis{}, 1)
}

// repairs yields each repair with its program.
func repairs(yield func(*systems.System, systems.Repair) bool) {
	for _, s := range systems.All {
		for _, r := range (System{Program: s.Name}).recovery().Repairs {
			if !yield(s, r) {
				return
			}
		}
	}
}

// TestRepairs: each begins with a copy and its condition, and is given for its program alone.
func TestRepairs(t *testing.T) {
	for s, r := range repairs {
		step := For(certain(r.Fault, "n2"), System{Program: s.Name})
		require.True(t, step.Changes)
		require.Regexp(t, `^1\. (Stop n2, and copy its data directory|If the old disk of n2 still exists, keep it\. [^.]*|Take a snapshot[^.]*(\. \S+ stands for [^.]*)+)\. 2\. Go on only if `+regexp.QuoteMeta(r.Condition), step.Text)
		require.Greater(t, len(Numbered(step.Text)), 4)
		namesProgram := r.Fault == spec.RepairQuota // only etcd has these messages
		require.Equal(t, namesProgram, For(certain(r.Fault, "n2"), System{Adapter: s.Adapter()}).Changes, "another program may have that adapter")
	}
}

// TestWithoutRepair: any other system is sent to its manual, and one group is never repaired like a whole member.
func TestWithoutRepair(t *testing.T) {
	for repair := spec.RepairMember; repair <= spec.RepairStale; repair++ {
		step := For(certain(repair, "n2"), System{Program: "NATS"})
		require.False(t, step.Changes)
		require.Regexp(t, `^(copy|find out) .*https://docs.nats.io/`, step.Text)
		require.NotRegexp(t, `remove|empty|delete|survivors`, step.Text)
	}
	require.False(t, For(certain(spec.RepairGroup, "n2"), System{Program: "etcd"}).Changes)
}

func TestNoFrontPages(t *testing.T) {
	for _, f := range systems.All {
		page, err := url.Parse(f.Manual)
		require.NoError(t, err)
		depth := len(strings.FieldsFunc(page.Path+"/"+page.Fragment, func(r rune) bool { return r == '/' }))
		require.True(t, f.Manual == "" || depth > 1 && !strings.HasSuffix(page.Path, "/docs"), f.Manual)
	}
}

func TestSurvivors(t *testing.T) {
	require.Contains(t, System{Adapter: "kraft"}.Survivors(), "; tracecheck survivors")
	require.Contains(t, System{Adapter: "etcd-server"}.Survivors(), "; for etcd, tracecheck survivors")
	require.Empty(t, System{Program: "Redpanda", Adapter: "redpanda"}.Survivors())
	require.Empty(t, System{}.Survivors())
}

// TestGuessChangesNothing: only a fault whose own lines rest on no guess gets a repair.
func TestGuessChangesNothing(t *testing.T) {
	for s, r := range repairs {
		system := System{Program: s.Name}
		for kind := assume.OneServer; kind <= assume.Specification; kind++ {
			basis := assume.Basis{List: assume.List{{Kind: kind, A: assume.Lines{To: 5}}}}
			require.False(t, For(Confirm(r.Fault, "n2", basis, 5, 9), system).Changes, kind)
			require.True(t, For(Confirm(r.Fault, "n2", basis, 6, 9), system).Changes, kind)
		}
		for _, f := range []Fault{{}, Suspect(r.Fault, "n2"), Confirm(r.Fault, "n2", assume.Basis{})} {
			require.False(t, For(f, system).Changes)
		}
	}
}
