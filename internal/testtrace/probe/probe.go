// Package probe runs a test that may fail without failing the test that runs it.
package probe

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
)

// Test is the result of a test.
type Test struct {
	testing.TB
	name     string
	cleanups []func()

	mu              sync.Mutex
	said            strings.Builder
	failed, skipped bool
}

// Run runs a test as `go test` does, to the end of its functions of t.Cleanup.
func Run(t testing.TB, name string, test func(testing.TB)) *Test {
	p := &Test{TB: t, name: name}
	var done sync.WaitGroup
	done.Go(func() { // Fatal and Skip end it
		defer func() {
			for i := len(p.cleanups) - 1; i >= 0; i-- {
				p.cleanups[i]()
			}
		}()
		test(p)
	})
	done.Wait()
	return p
}

// Said returns all that the test has logged.
func (p *Test) Said() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.said.String()
}

func (p *Test) say(text string, fails bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failed = p.failed || fails
	p.said.WriteString(text + "\n")
}

func (p *Test) Failed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.failed
}

func (p *Test) Skip(args ...any) {
	p.skipped = true
	runtime.Goexit()
}

func (p *Test) Fatal(args ...any) {
	p.Error(args...)
	runtime.Goexit()
}

func (p *Test) Name() string                      { return p.name }
func (p *Test) Cleanup(f func())                  { p.cleanups = append(p.cleanups, f) }
func (p *Test) Skipped() bool                     { return p.skipped }
func (p *Test) Log(args ...any)                   { p.say(fmt.Sprint(args...), false) }
func (p *Test) Logf(format string, args ...any)   { p.say(fmt.Sprintf(format, args...), false) }
func (p *Test) Error(args ...any)                 { p.say(fmt.Sprint(args...), true) }
func (p *Test) Errorf(format string, args ...any) { p.say(fmt.Sprintf(format, args...), true) }
