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

// restoreCmd restores a backup into an empty folder, or proves that it could.
type restoreCmd struct {
	From           string `required:"" type:"path"`
	KeysFrom       string `name:"keys-from" required:"" type:"path"`
	Data           string `default:"./tavolo-data" type:"path"`
	Backup         string `placeholder:"NAME"`
	WithoutAnswers bool   `name:"without-answers"`
	Drill          bool
}

func (c *restoreCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	restore := backups.Restore{
		RecordDir: c.From, KeysDir: c.KeysFrom, DataDir: c.Data, Name: c.Backup, WithoutAnswers: c.WithoutAnswers,
	}
	if c.Drill {
		return restore.Drill(ctx, t, version)
	}
	return restore.Run(t)
}
