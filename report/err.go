package report

import (
	"errors"
	"strings"
)

// Err returns nil if the exit status is 0. Otherwise the error's text is the full report of each failing trace.
func Err(rs []*Report) error {
	var text strings.Builder
	for _, r := range deciding(rs) {
		if r.ExitCode() != 0 {
			text.WriteString(r.fullText())
		}
	}
	if text.Len() == 0 {
		return nil
	}
	return errors.New(strings.TrimSuffix(text.String(), "\n"))
}
