// Package health tests tracecheck's health reports against real clusters. Each run injects a fault into a cluster that is set up as in
// production. tracecheck then judges the cluster twice: from logs whose beginning is missing, and by querying its address. To see whether
// it was right, the run writes to the cluster, and kills one server after the other until a write fails.
package health
