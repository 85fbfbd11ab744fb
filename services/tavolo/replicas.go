package main

import (
	"context"
	"strconv"

	"github.com/nats-io/nats.go"
	"go.yaml.in/yaml/v3"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/bus"
)

// replicas returns on how many servers of a cluster the services store their streams, as the secrets file says.
func (p nodeOptions) replicas() int {
	n, _ := strconv.Atoi(p.Secrets[bus.Replicas]) // without the line, 0: the default
	return n
}

// raiseReplicas stores what exists on more servers of a running cluster. The secrets file then has the new number, for
// the streams that the services create later.
func (c *natsConfigCmd) raiseReplicas(ctx context.Context, t *terminal, secretsFile string) error {
	secrets, err := readSecrets(secretsFile)
	if err != nil {
		return err
	}

	if secrets[bus.Keeper] == "" {
		return refuse(
			"tavolo: %s is of an older version. Take another folder, and give its files to the servers and services first.",
			secretsFile,
		)
	}

	logs, err := bus.RaiseReplicas(ctx, func(keeper string) (*nats.Conn, error) {
		return bus.DialCluster(c.NATS, keeper, secrets[keeper], secrets[bus.CA])
	}, c.Replicas)
	if err != nil {
		return err
	}

	secrets[bus.Replicas] = strconv.Itoa(c.Replicas)
	text, err := yaml.Marshal(secrets)
	if err != nil {
		return err
	}

	if err := atomicfile.Write(secretsFile, text); err != nil {
		return err
	}

	_, err = say(
		t.out, "%s now on %d servers. Copy the line replicas of %s to the services, and restart them.\n",
		count(logs, "workspace"), c.Replicas, secretsFile,
	)

	return err
}
