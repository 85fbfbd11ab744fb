//go:build !linux || !amd64

package diskfaults

import "os/exec"

// Launch would execute a program with its disk operations recorded. That needs Linux on amd64, so this stub always
// returns the "unsupported system" error, ErrNowhere.
func Launch([]string) error { return ErrNowhere }

// Run would start a command and record its disk operations. That needs Linux on amd64, so this stub always returns the
// "unsupported system" error, ErrNowhere.
func Run(*exec.Cmd, string) (*Disk, error) { return nil, ErrNowhere }
