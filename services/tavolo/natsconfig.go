package main

import (
	"context"

	"tavolo/services/tavolo/internal/natsconfig"
	"tavolo/services/tavolo/internal/terminal"
)

// natsConfigCmd writes the configuration and the passwords of an outside server or a cluster.
type natsConfigCmd struct {
	Dir          string   `arg:"" type:"path"`
	ReadersApart bool     `name:"readers-apart"`
	Nodes        []string `name:"node" placeholder:"NAME=HOST"`
	Replicas     int      `default:"1"`
	NATS         string   `name:"nats" placeholder:"URL"`
}

func (c *natsConfigCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	switch {
	case c.Replicas < 1 || c.Replicas > 5:
		return terminal.Refuse("cli/replicas-invalid")
	case c.NATS != "":
		return natsconfig.RaiseReplicas(ctx, t, c.Dir, c.NATS, c.Replicas)
	case len(c.Nodes) > 0:
		return natsconfig.WriteCluster(t, c.Dir, c.Nodes, c.ReadersApart)
	default:
		return natsconfig.WriteServer(t, c.Dir, c.Replicas, c.ReadersApart)
	}
}
