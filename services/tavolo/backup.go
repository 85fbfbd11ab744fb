package main

import (
	"context"

	"tavolo/services/tavolo/internal/backups"
	"tavolo/services/tavolo/internal/terminal"
)

// backupCmd copies a data folder while Tavolo uses it.
type backupCmd struct {
	Data        string `default:"./tavolo-data" type:"path"`
	To          string `required:"" type:"path"`
	KeysTo      string `name:"keys-to" required:"" type:"path"`
	Keep        int    `default:"0"`
	NATS        string `name:"nats" placeholder:"URL"`
	NATSSecrets string `name:"nats-secrets" type:"path"`
}

func (c *backupCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	return backups.Backup{
		DataDir: c.Data, RecordDir: c.To, KeysDir: c.KeysTo, Keep: c.Keep, NATS: c.NATS, NATSSecrets: c.NATSSecrets,
	}.Run(ctx, t)
}
