package main

import (
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/role"
)

// version is also read by deploy/package/version.sh. Raise it for each release: the machines of a cluster compare it.
var version = "2.0.0"

// versionCmd prints the version.
type versionCmd struct{}

func (versionCmd) Run(t *terminal.Terminal) error {
	return t.Say("cli/version", "version", version, "rules", role.Version)
}
