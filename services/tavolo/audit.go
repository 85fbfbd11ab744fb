package main

import (
	"context"
	"os"

	"github.com/nats-io/nats.go"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/importer"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/printer"
	"tavolo/services/tavolo/internal/terminal"
)

// auditCmd judges minutes files without an installation or a running server.
type auditCmd struct {
	Files  []string `arg:"" name:"file" help:"help/shared/minutes-files"`
	AsOf   *moment  `help:"help/shared/as-of"`
	Format string   `help:"help/shared/roles-format" enum:"table,json,csv" default:"table"`
}

func (c *auditCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	files, err := importer.ReadFiles(c.Files, t.Err)
	if err != nil {
		return err
	}

	dir, err := os.MkdirTemp(memoryFolder(), "tavolo-audit-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	options := localOptions(dir, t.Err, node.QueryServices...)
	options.Temporary = true

	var roles *apiv1.ListRolesResponse
	err = node.With(ctx, options, func(nc *nats.Conn) (err error) {
		record := apiclient.OverNATS(nc)
		if _, err := importer.ImportAll(ctx, t, files, record.Import); err != nil {
			return err
		}
		roles, err = record.ListRoles(ctx, &apiv1.ListRolesRequest{AsOf: c.AsOf.timestamp(), CaughtUp: true})
		return err
	})
	if err != nil {
		return err
	}

	roles.KnownAt = nil // a temporary record has no earlier state to compare with
	return printer.Roles(t.Out, c.Format, roles)
}

// memoryFolder returns a folder that lies in memory, or "" if the machine has none. An audit keeps nothing, so it need
// not wait for a disk.
func memoryFolder() string {
	const shm = "/dev/shm"
	if info, err := os.Stat(shm); err == nil && info.IsDir() {
		return shm
	}
	return ""
}
