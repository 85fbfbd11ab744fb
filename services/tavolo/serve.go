package main

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"tavolo/examples"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/minutes"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/web"
)

// serveCmd runs Tavolo.
type serveCmd struct {
	Data        string                 `help:"Folder for everything that is kept: log, keys, views." default:"./tavolo-data" type:"path"`
	Listen      string                 `help:"Address of the web client and the API. Others reach it only with --public-url." default:"127.0.0.1:8420"`
	PublicURL   string                 `name:"public-url" help:"Address under which others reach Tavolo, such as https://tavolo.example.it. Invitations point to it." placeholder:"URL"`
	Proxies     []string               `name:"trusted-proxy" help:"Address or network (CIDR) of a proxy in front, whose X-Forwarded-For is believed. May be given again." placeholder:"CIDR"`
	TLSCert     string                 `name:"tls-cert" help:"Certificate (PEM), when Tavolo is to speak TLS itself." type:"path"`
	TLSKey      string                 `name:"tls-key" help:"Its key (PEM)." type:"path"`
	Services    []string               `help:"Run only these services: people, ledger, views, clerk, feeds, ballots, gateway. Default: all."`
	FeedsNATS   string                 `name:"feeds-nats" help:"Address where associations read the feeds over NATS, such as 127.0.0.1:4222. Others reach it only with --tls-cert. Default: nowhere." placeholder:"HOST:PORT"`
	FeedsURL    string                 `name:"feeds-nats-url" help:"Where associations find NATS, when it is not --feeds-nats itself: behind a proxy, or an outside server. /feeds shows it." placeholder:"URL"`
	Partitions  []string               `name:"partition" help:"File with another way to put regions together into macro areas (see docs/operations.md); may be given again. The two of the survey are there anyway." placeholder:"FILE"`
	NATS        string                 `name:"nats" help:"Address of an outside NATS server. Default: one inside."`
	NATSReaders string                 `name:"nats-readers" help:"Address of the outside NATS server for associations, when it is not the one of --nats (tavolo nats-config --readers-apart)." placeholder:"URL"`
	NATSSecrets string                 `name:"nats-secrets" help:"File with the password of each service's user on the outside server (made by tavolo nats-config)." type:"path"`
	SMTP        string                 `name:"smtp" help:"Mail server for notices to who asks for them, such as smtps://mail.example.it or smtp://mail.example.it:587. Default: no e-mail." placeholder:"URL"`
	SMTPFrom    string                 `name:"smtp-from" help:"Address that notices come from. Whoever sees a mailbox sees it, so let it say nothing of what the department does." placeholder:"ADDRESS"`
	SMTPLogin   string                 `name:"smtp-login" help:"File with user and password for the mail server, a line each. Default: TAVOLO_SMTP_USER and TAVOLO_SMTP_PASSWORD, or no sign-in." type:"path"`
	AlertTo     string                 `name:"alert-to" help:"E-mail address of the operator, for warnings about a failed backup, a full disk or an expiring certificate. Needs --smtp." placeholder:"ADDRESS"`
	Forgotten   string                 `name:"forgotten" help:"File on another disk for a second copy of the list of who was forgotten: so they stay forgotten when an older backup is put back." placeholder:"FILE" type:"path"`
	Demo        bool                   `help:"Record the example minutes of a small group first, so that there is something to look at."`
	Receivers   []string               `name:"webhook-receiver" help:"Receiver inside your own network that webhooks may go to, such as 10.0.0.5:8443; without TLS too. May be given again. Default: only the public internet." placeholder:"ADDRESS:PORT"`
	Loopback    bool                   `name:"webhooks-to-this-machine" hidden:"" help:"Let webhooks go to this machine: for tests."`
	NewsEvery   time.Duration          `name:"news-every" hidden:"" help:"Look so often for what is new: for tests."`
	KeepEvery   time.Duration          `name:"keep-every" hidden:"" help:"Sign and note so often what is recorded: for tests."`
	AtOnce      bool                   `name:"webhooks-again-at-once" hidden:"" help:"Try what a webhook refused again at once: for tests."`
	MaxPages    int                    `name:"max-pages" help:"How many pages can be open at once, on all devices together." default:"4096"`
	BlindVotes  bool                   `name:"blind-votes" help:"Offer blind votes: secret votes in which the server does not learn whose ballot it stores. Not yet reviewed from outside; read SECURITY.md first."`
	Standby     standbyOptions         `embed:"" group:"With a standby on a second machine:"`
	Login       loginOptions           `embed:"" group:"With the department's own login (docs/operations.md):"`
	Accept      datadir.AcceptedLosses `embed:"" prefix:"accept-" group:"When something is missing and stays so (docs/operations.md):"`
	Memory      bool                   `name:"data-in-memory" hidden:"" help:"Let the data lie in memory: for tests of a full disk."`
	Behind      time.Duration          `name:"clock-behind" hidden:"" help:"Take the clock to be so much behind: for tests."`
	LogFormat   string                 `help:"How to log." enum:"text,json" default:"text"`
}

// allServices are in no particular order: startNode knows their dependencies.
var allServices = []string{bus.People, bus.Ledger, bus.Views, bus.Clerk, bus.Feeds, bus.Ballots, bus.Gateway}

func (c *serveCmd) Run(ctx context.Context, t *terminal) error {
	p := nodeOptions{
		Dir: c.Data, Services: allServices, NATS: c.NATS, NATSReaders: c.NATSReaders, Listen: c.Listen,
		PublicURL: c.PublicURL, Proxies: c.Proxies, TLSCert: c.TLSCert, TLSKey: c.TLSKey, FeedsNATS: c.FeedsNATS,
		FeedsNATSURL: c.FeedsURL, Loopback: c.Loopback, RetryImmediately: c.AtOnce, NewsInterval: c.NewsEvery,
		CheckpointInterval: c.KeepEvery, Forgotten: c.Forgotten, Accept: c.Accept, InMemory: c.Memory, MaxPages: c.MaxPages,
		AlertTo: c.AlertTo, BlindVotes: c.BlindVotes,
	}

	if c.AlertTo != "" && c.SMTP == "" {
		return refuse("tavolo: --alert-to sends e-mail and needs a mail server. Add --smtp URL and --smtp-from ADDRESS.")
	}
	if c.MaxPages < 0 {
		return refuse("tavolo: --max-pages takes a number from 1, not %d.", c.MaxPages)
	}

	for _, r := range c.Receivers {
		at, err := netip.ParseAddrPort(r)
		if err != nil || at.Port() == 0 {
			return refuse("tavolo: --webhook-receiver takes an address and a port, such as 10.0.0.5:8443, not %q.", r)
		}
		p.Receivers = append(p.Receivers, at)
	}

	if len(c.Services) > 0 {
		for _, s := range c.Services {
			if !slices.Contains(allServices, s) {
				return refuse("tavolo: there is no service %q. There are: %s.", s, strings.Join(allServices, ", "))
			}
		}
		p.Services = c.Services
		if c.NATS == "" {
			return refuse("tavolo: --services runs some services only and needs --nats URL, the server where the others are.")
		}
	}

	if c.NATS != "" && c.FeedsNATS != "" {
		return refuse("tavolo: --feeds-nats opens the NATS server inside. With --nats readers come to the outside server, at its own address.")
	}
	if c.NATSReaders != "" && c.NATS == "" {
		return refuse("tavolo: --nats-readers is a second outside server, for associations alone. Name the first one with --nats URL.")
	}
	if c.Behind > 0 {
		p.Clock = func() time.Time { return time.Now().Add(-c.Behind) }
	}

	var err error
	if p.Mail, err = c.mail(); err != nil {
		return err
	}
	if p.Login, err = c.Login.login(c.PublicURL, c.Loopback); err != nil {
		return err
	}
	if p.Partitions, err = readPartitions(c.Partitions); err != nil {
		return err
	}

	if c.FeedsURL != "" {
		if err := checkReadersURL(c.FeedsURL); err != nil {
			return err
		}
		if c.NATS == "" && c.FeedsNATS == "" {
			return refuse("tavolo: --feeds-nats-url says where NATS is found, and nothing opens it. Add --feeds-nats HOST:PORT.")
		}
	}

	if c.NATS != "" {
		secrets, err := readSecrets(c.NATSSecrets)
		if err != nil {
			return err
		}
		p.Secrets = secrets
	}

	options := &slog.HandlerOptions{Level: slog.LevelInfo}
	p.Logger = slog.New(slog.NewTextHandler(t.err, options))
	if c.LogFormat == "json" {
		p.Logger = slog.New(slog.NewJSONHandler(t.err, options))
	}
	if c.BlindVotes {
		p.Logger.Warn("serve: blind votes are on; no outside expert has reviewed them yet, and SECURITY.md lists their risks")
	}
	if err := c.Standby.check(p); err != nil {
		return err
	}
	if c.Standby.Peer != "" {
		return c.serveWithStandby(ctx, t, p)
	}

	h, err := startNode(ctx, p)
	if err != nil {
		return err
	}

	if c.Demo {
		if err := demo(ctx, h); err != nil {
			return errors.Join(err, h.close())
		}
	}

	if h.gateway != nil {
		_, _ = say(t.out, "Tavolo is ready: %s\n", c.base(h))
		reportMissingPages(t, web.Script())

		if err := c.printFirstInvitation(ctx, t, h); err != nil {
			p.Logger.Warn("serve: whether the first facilitator is still to come is not known; start again once the part people runs", "error", err)
		}
		if c.FeedsNATS != "" {
			_, _ = say(t.out, "Associations read the feeds over NATS at %s.\n", h.server.URL())
		}
		if c.PublicURL == "" {
			_, _ = say(t.out, "Only this machine can reach it; --public-url lets others in.\n")
		}

		_, _ = say(t.out, "Stop with Ctrl-C; everything is kept in %s.\n", c.Data)
	} else {
		_, _ = say(t.out, "Tavolo is ready: %s.\n", strings.Join(p.Services, ", "))
	}

	return serveUntilDone(ctx, p, h)
}

// reportMissingPages says how to build the web pages, which `go install` and `go build` leave out. script is the
// address of their script, empty without them.
func reportMissingPages(t *terminal, script string) {
	if script == "" {
		_, _ = say(t.err, "This program was built without its web pages: only the API and the pages under /public work.\n")
		_, _ = say(t.err, "To build them, run `go tool -modfile=deploy/tools.mod task build` in the source folder, with Node.js 20 or newer.\n")
	}
}

const (
	// maxReopens is how often in a row the stores are reopened after a disk refused a write. The count restarts
	// once they have run for steady.
	maxReopens    = 5
	stableRunTime = time.Minute
)

// serveUntilDone runs until ctx ends. After the disk refused a write of the log, the NATS server stores nothing until
// it restarts. So everything is reopened at the same address: clients can then read the record, and append to it as
// soon as there is disk space.
func serveUntilDone(ctx context.Context, p nodeOptions, h *node) error {
	if h.gateway != nil {
		p.Listen = h.gateway.Addr()
	}

	for attempt := 1; ; attempt++ {
		began := time.Now()
		broken := make(<-chan error)
		if h.server != nil {
			broken = h.server.Broken()
		}

		var reason error
		select {
		case <-ctx.Done():
			return h.close()
		case reason = <-broken:
		}

		if time.Since(began) > stableRunTime {
			attempt = 1
		}
		if attempt > maxReopens {
			return errors.Join(reason, h.close())
		}

		p.Logger.Error("serve: the disk refused a write of the log; everything is opened anew", "attempt", attempt, "error", reason)
		if err := h.close(); err != nil {
			p.Logger.Warn("serve: not everything closed as it should", "error", err)
		}

		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Duration(attempt) * time.Second):
		}

		var err error
		if h, err = startNode(ctx, p); err != nil {
			return err
		}
	}
}

// base returns the base address of links.
func (c *serveCmd) base(h *node) string {
	switch {
	case c.PublicURL != "":
		return strings.TrimRight(c.PublicURL, "/")
	case c.TLSCert != "":
		return "https://" + h.gateway.Addr()
	}
	return "http://" + h.gateway.Addr()
}

// printFirstInvitation prints the invitation of the first facilitator, until a person has entered. Each one revokes the
// invitation printed before.
func (c *serveCmd) printFirstInvitation(ctx context.Context, t *terminal, h *node) error {
	nc, err := h.dial(bus.Operator)
	if err != nil {
		return err
	}

	secret, hash := rpc.NewInvitation()
	var offered peoplev1.FirstResponse
	if err := bus.Request(ctx, nc, "people.first", &peoplev1.FirstRequest{Secret: hash}, &offered); err != nil || !offered.Needed {
		return err
	}

	_, err = say(t.out, "Nobody has entered yet. Open this link to be the first facilitator; it holds for 24 hours and for one person:\n  %s\n",
		rpc.EnterLink(c.base(h), secret))
	return err
}

// demo records the example minutes. It is idempotent.
func demo(ctx context.Context, h *node) error {
	nc, err := h.dial(bus.Operator)
	if err != nil {
		return err
	}

	names, err := examples.Minutes.ReadDir(".")
	if err != nil {
		return err
	}

	for _, e := range names {
		data, err := examples.Minutes.ReadFile(e.Name())
		if err != nil {
			return err
		}
		if _, err := (importer{nc: nc}).record(
			ctx, &apiv1.ImportMinutesRequest{Name: e.Name(), File: data}, permitAll,
		); err != nil {
			return err
		}
	}

	return nil
}

// readSecrets reads the passwords of the services' users. The file must not be readable by others.
func readSecrets(name string) (map[string]string, error) {
	if name == "" {
		return nil, refuse("tavolo: an outside NATS server needs --nats-secrets FILE, the passwords of its users. `tavolo nats-config` makes both.")
	}

	info, err := os.Stat(name)
	if err != nil {
		return nil, refuse("tavolo: %s cannot be read. `tavolo nats-config` makes it.", name)
	}

	if info.Mode().Perm()&0o077 != 0 {
		return nil, refuse("tavolo: others can read %s. Write `chmod 600 %s` and start again.", name, name)
	}

	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}

	secrets := map[string]string{}
	if err := yaml.Unmarshal(data, &secrets); err != nil {
		return nil, refuse("tavolo: %s is not a list of `service: password`. `tavolo nats-config` makes it.", name)
	}

	return secrets, nil
}

// readPartitions reads partitions of the regions into macro areas, and adds them to the built-in ones.
func readPartitions(files []string) (territory.Partitions, error) {
	var more []*territory.Partition
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, refuse(
				"%s: cannot be read (%v). Check the name and whether you may read it.", name, readErrorReason(err),
			)
		}

		p, err := territory.Parse(minutes.Text(data))
		var r *decider.Refusal
		if errors.As(err, &r) {
			return nil, refused{name + ": " + sentence(r.Code, language(), r.Args)}
		}

		more = append(more, p)
	}

	return territory.With(more...)
}

// natsConfigCmd writes the configuration and the passwords of an outside server.
type natsConfigCmd struct {
	Dir   string `arg:"" help:"Folder for nats-server.conf and secrets.yaml." type:"path"`
	Apart bool   `name:"readers-apart" help:"Let associations read the feeds from a second server, whose readers-server.conf is written too: no stranger reaches the one with the log."`

	Nodes []string `name:"node" help:"Write the complete configuration of a cluster, with certificates: a server's name and address, such as n1=10.0.0.1. Give it 3 or 5 times." placeholder:"NAME=HOST"`

	Replicas int    `help:"On how many servers of a cluster the record is stored: 3 or 5. With --nats, also raises it for what is recorded already." default:"1"`
	NATS     string `name:"nats" help:"Address of the running cluster whose secrets.yaml is in the folder." placeholder:"URL"`
}

func (c *natsConfigCmd) Run(ctx context.Context, t *terminal) error {
	if c.Replicas < 1 || c.Replicas > 5 {
		return refuse("tavolo: --replicas takes a number from 1 to 5. A cluster of three servers stores 3.")
	}
	if c.NATS != "" {
		return c.raiseReplicas(ctx, t, filepath.Join(c.Dir, "secrets.yaml"))
	}
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return err
	}

	passwords := map[string]string{}
	for _, s := range bus.Services() {
		passwords[s] = rand.Text()
	}

	var err error
	if passwords[bus.Issuer], err = bus.NewIssuer(); err != nil {
		return err
	}
	if c.Replicas > 1 {
		passwords[bus.Replicas] = strconv.Itoa(c.Replicas)
	}

	if len(c.Nodes) > 0 {
		if _, err := os.Stat(filepath.Join(c.Dir, "secrets.yaml")); err == nil || c.Apart {
			return refuse("tavolo: --node needs a folder without secrets.yaml, and does not go with --readers-apart.")
		}
		return c.writeCluster(t, passwords)
	}

	secrets, err := yaml.Marshal(passwords)
	if err != nil {
		return err
	}

	secretsFile, configFile, readersFile := filepath.Join(c.Dir, "secrets.yaml"), filepath.Join(c.Dir, "nats-server.conf"), filepath.Join(c.Dir, "readers-server.conf")
	if _, err := os.Stat(secretsFile); err == nil {
		return refuse("tavolo: %s exists already. Take another folder, or remove it to make new passwords.", secretsFile)
	}
	if err := os.WriteFile(secretsFile, secrets, 0o600); err != nil {
		return err
	}

	readers := ""
	if c.Apart {
		if err := writeNATSConfig(readersFile, passwords, bus.WriteReadersConfig); err != nil {
			return err
		}
		delete(passwords, bus.Issuer) // the first server admits no feed readers
		readers = " --nats-readers nats://127.0.0.1:4223"
	}

	if err := writeNATSConfig(configFile, passwords, bus.WriteConfig); err != nil {
		return err
	}

	// Without -sd the log would lie in a temporary folder. Without -a every machine in the network could try
	// passwords.
	_, _ = say(t.out, "nats-server -c %s -a 127.0.0.1 -sd %s\n", configFile, filepath.Join(c.Dir, "log"))
	if c.Apart {
		_, _ = say(t.out, "nats-server -c %s -a 127.0.0.1 -p 4223\n", readersFile)
	}

	_, err = say(t.out, "tavolo serve --nats nats://127.0.0.1:4222%s --nats-secrets %s\n", readers, secretsFile)
	return err
}

// writeNATSConfig writes a configuration that only its owner may read, because it contains passwords.
func writeNATSConfig(name string, passwords map[string]string, write func(io.Writer, map[string]string) error) error {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(write(f, passwords), f.Close())
}
