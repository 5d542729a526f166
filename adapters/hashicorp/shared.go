package hashicorp

import "strings"

// loggers are the beginnings of the names under which programs log their raft.
var loggers = []struct{ name, program string }{
	{"agent.server.", "Consul"}, {"nomad.", "Nomad"}, {"storage.", "Vault"}, {"ha.", "Vault"},
}

// Program implements [adapters.Shared].
func (d *decoder) Program() string {
	if len(d.byKey) != 1 {
		return ""
	}
	for key := range d.byKey {
		for _, logger := range loggers {
			if strings.HasPrefix(key, logger.name) {
				return logger.program
			}
		}
	}
	return ""
}
