package main

import (
	"context"
	"path/filepath"
	"strings"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/terminal"
)

// serviceDirsFlag defines --data-of, which gives the data folders of services that run separately.
type serviceDirsFlag struct {
	// DirsByServices maps a list of services to their data folder, for example "people,ballots" to "/srv/people".
	DirsByServices map[string]string `name:"data-of" help:"help/layout/data-of" placeholder:"SERVICES=DIR"`
}

func (f serviceDirsFlag) layout(dataDir string) (layout backups.Layout, err error) {
	layout = backups.Layout{DataDir: dataDir, DirsByService: map[string]string{}}
	for serviceList, dir := range f.DirsByServices {
		for service := range strings.SplitSeq(serviceList, ",") {
			if err := checkServiceName(service); err != nil {
				return layout, err
			}
			if layout.DirsByService[service], err = filepath.Abs(dir); err != nil {
				return layout, err
			}
		}
	}

	return layout, nil
}

// layoutFlags describe an installation whose services run separately.
type layoutFlags struct {
	serviceDirsFlag
	natsFlags
}

// natsFlags name the outside NATS server that has the log.
type natsFlags struct {
	NATS        string `name:"nats" help:"help/layout/nats" placeholder:"URL"`
	NATSSecrets string `name:"nats-secrets" help:"help/layout/nats-secrets" type:"path"`
}

func (f layoutFlags) layout(dataDir string) (backups.Layout, error) {
	layout, err := f.serviceDirsFlag.layout(dataDir)
	layout.NATS, layout.NATSSecrets = f.NATS, f.NATSSecrets
	return layout, err
}

// backupCmd implements `tavolo backup`, which backs up an installation while it is running.
type backupCmd struct {
	Data   string `default:"./tavolo-data" type:"path"`
	To     string `required:"" type:"path"`
	KeysTo string `name:"keys-to" required:"" type:"path"`
	Keep   *int   `placeholder:"N"` // how many backups to retain; 0 retains all
	Drill  bool
	GiveUp []string `name:"give-up" placeholder:"DIR" type:"path" sep:"none"`
	layoutFlags
}

func (c *backupCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	layout, err := c.layout(c.Data)
	if err != nil {
		return err
	}

	backup := backups.Backup{
		Layout: layout, DataBackupDir: c.To, KeysDir: c.KeysTo, ExpireKeys: c.Keep == nil, Drill: c.Drill,
		GiveUp: c.GiveUp, Version: version,
	}
	if c.Keep != nil {
		backup.Keep = *c.Keep
	}
	return backup.Run(ctx, t)
}

// restoreCmd implements `tavolo restore`, which restores, tests or lists backups.
type restoreCmd struct {
	From           string  `required:"" type:"path"`
	KeysFrom       string  `name:"keys-from" required:"" type:"path"`
	Data           string  `default:"./tavolo-data" type:"path"`
	Backup         string  `placeholder:"NAME"`
	WithoutAnswers bool    `name:"without-answers"`
	Department     *string `placeholder:"ID" xor:"only,whole"`
	Replacement    *bool   `xor:"whole"`
	TakeOver       bool    `name:"take-over" xor:"only"`
	Drill          bool    `xor:"only"`
	List           bool    `xor:"only"`
	layoutFlags
}

func (c *restoreCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	layout, err := c.layout(c.Data)
	if err != nil {
		return err
	}

	restore := backups.Restore{
		Layout: layout, DataBackupDir: c.From, KeysDir: c.KeysFrom, Name: c.Backup, WithoutAnswers: c.WithoutAnswers,
		IsInstalled: isInstalledDir(c.Data), InstalledDir: readServiceEnvironment()["TAVOLO_DATA"],
	}
	if c.Replacement != nil {
		restore.Replacement, restore.TestCopy = *c.Replacement, !*c.Replacement
	}
	if restore.IsInstalled && controlsSystemd() {
		restore.Systemctl = systemctl
	}

	switch {
	case c.List:
		return restore.List(t)
	case c.TakeOver:
		return restore.TakeOver(ctx, t)
	case c.Department != nil:
		return restore.Department(ctx, t, *c.Department, version)
	case c.Drill:
		return restore.Drill(ctx, t, version)
	}
	return restore.Run(ctx, t)
}
