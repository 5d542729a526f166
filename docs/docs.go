// Package docs puts the pages of the manual into the program that imports it. It leaves out those that a command prints.
package docs

import (
	"embed"

	"github.com/tracecheck/tracecheck/internal/manual"
)

//go:embed README.md start.md json.md live.md metrics.md kafka-topics.md recorders.md hunt.md situations.md situation-list.md ci.md report.md
//go:embed inputs.md clusters.md ask.md histories.md incident.md health.md data.md kafka.md survivors.md
//go:embed trace-format.md compatibility.md spec.md trace-specs.md bugs.md performance.md
//go:embed adapters/mapping.md adapters/kraft.md adapters/etcd-*.md adapters/hashicorp*.md adapters/ccf.md
//go:embed alerts.yaml report.schema.json findings.schema.json trace-format.schema.json
//go:embed internal/hooks/hook.* internal/hooks/Hook.java internal/hooks/labrpc/record.go
var pages embed.FS

func init() { manual.Add("docs", pages) }
