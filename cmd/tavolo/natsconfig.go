package main

import (
	"context"

	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/natsserver"
)

// natsConfigCmd implements `tavolo nats-config`, which writes the configuration and the passwords for an external NATS
// server or cluster.
type natsConfigCmd struct {
	Dir string `arg:"" type:"path"`
	// SeparateFeedServer also configures a second NATS server, from which outside programs read the public feeds.
	SeparateFeedServer bool     `name:"readers-apart"`
	Nodes              []string `name:"node" placeholder:"NAME=HOST"`
	Replicas           int      `default:"1"`
	NATS               string   `name:"nats" placeholder:"URL"`
}

// Run writes the configuration for one NATS server or a cluster, or raises the replica count of a running cluster.
func (c *natsConfigCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	const maxReplicas = 5 // JetStream's limit
	switch {
	case c.Replicas < 1 || c.Replicas > maxReplicas:
		return terminal.Refuse("cli/replicas-invalid")
	case c.NATS != "":
		return natsconfig.RaiseReplicas(ctx, t, c.Dir, c.NATS, c.Replicas)
	case len(c.Nodes) > 0:
		return natsconfig.WriteCluster(t, c.Dir, c.Nodes, c.SeparateFeedServer)
	default:
		return natsconfig.WriteServer(t, c.Dir, c.Replicas, c.SeparateFeedServer)
	}
}

// natsServerCmd implements `tavolo nats-server`, which runs only the built-in NATS server.
type natsServerCmd struct {
	Config string `required:"" type:"existingfile" placeholder:"FILE"`
	Store  string `required:"" type:"path"`
}

func (c *natsServerCmd) Run(ctx context.Context) error { return natsserver.Run(ctx, c.Config, c.Store) }
