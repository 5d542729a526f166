//go:build !linux || !(amd64 || arm64)

package power

import (
	"errors"
	"os/exec"
)

// Disk cannot be made on this system.
type Disk struct{}

// Available says why no process can lose power here.
func Available() error { return errors.New("it needs Linux on amd64 or arm64") }

// Start always fails, so the methods below are never called.
func Start(*exec.Cmd, Options) (*Disk, error) { return nil, Available() }

func (*Disk) AwaitExit()                    {}
func (*Disk) Arm(*Cut)                      {}
func (*Disk) Report() Report                { return Report{} }
func (*Disk) Lose(uint32) ([]string, error) { return nil, nil }
func (*Disk) Close()                        {}
func (*Disk) Unsynced() string              { return "" }
