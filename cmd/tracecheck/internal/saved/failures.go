package saved

import (
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
)

// Failures tells the user that a store takes no writes. That never ends a check: its findings and metrics matter more than its state.
// The methods may run at the same time.
type Failures struct {
	Warn func(text string)

	lasting atomic.Bool
}

// Note takes the result of a save. It warns only of the first of a series of failures, and says when the series has ended.
func (f *Failures) Note(err error) {
	wasFailing := f.lasting.Swap(err != nil)
	switch {
	case err != nil && !wasFailing:
		f.Warn(fmt.Sprintf("cannot save the state: %v. The check goes on, but a restart would continue from the last save", err))
	case err == nil && wasFailing:
		f.Warn("the state is saved again")
	}
}

// IsDiskFull reports whether an error may pass when somebody makes room.
func IsDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
