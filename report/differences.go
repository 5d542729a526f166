package report

import "github.com/tracecheck/tracecheck/internal/states"

// differenceDocument says how the databases of some members differ from those of others.
type differenceDocument struct {
	Part     states.Part `json:"part"`
	Odd      []string    `json:"odd"`
	Others   []string    `json:"others"`
	Proved   bool        `json:"proved"`
	Revision uint64      `json:"revision,omitempty"`
	Entry    uint64      `json:"entry,omitempty"`
	Missing  states.Rows `json:"missing"`
	Extra    states.Rows `json:"extra"`
	Changed  states.Rows `json:"changed"`
	Message  string      `json:"message"`
}

func differenceDocuments(differences []states.Difference) []differenceDocument {
	all := []differenceDocument{}
	names := func(databases []*states.Database) (names []string) {
		for _, d := range databases {
			names = append(names, d.Name)
		}
		return names
	}
	for _, d := range differences {
		all = append(all, differenceDocument{
			d.Part, names(d.Odd), names(d.Others), d.Unless == "", d.Revision, d.Entry, d.Missing, d.Extra, d.Changed, d.Message,
		})
	}
	return all
}
