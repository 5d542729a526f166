package prose

import "strings"

// FlagList returns names as the value of a flag such as --voters, in one word of a shell. Such a flag reads its value as CSV.
func FlagList(names []string) string {
	fields := make([]string, len(names))
	for i, name := range names {
		if strings.ContainsAny(name, ",\"\n") {
			name = `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
		}
		fields[i] = name
	}
	return ShellWord(strings.Join(fields, ","))
}
