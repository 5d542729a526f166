package drafting

import "github.com/tracecheck/tracecheck/adapters/mapping"

// drafter has the methods of the Draft in adapters/internal/draft. Naming them here keeps them out of the public packages.
type drafter interface {
	See(line []byte)
	Finish()
	Withdraw(line []byte, why string) bool
	WithdrawAll()
	Ignore(line []byte) bool
	IsPartial() bool
	HasRows() bool
	IsOfStates() bool
	Rows(most int) string
	String() string
}

// draft is a mapping in the making.
type draft struct {
	drafter
	logs []string // their names, without extensions
}

func newDraft(logs ...string) *draft { return &draft{mapping.NewDraft(logs...).(drafter), logs} }
