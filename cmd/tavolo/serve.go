package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/demo"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/ops/health"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/client"
)

// serveCmd implements `tavolo serve`, which runs the server.
type serveCmd struct {
	Data           string   `default:"./tavolo-data" type:"path"`
	Listen         string   `default:"127.0.0.1:8420"`
	PublicURL      string   `name:"public-url" placeholder:"URL"`
	Proxies        []string `name:"trusted-proxy" placeholder:"CIDR"`
	OutboundProxy  string   `name:"outbound-proxy" placeholder:"URL"`
	TLSCert        string   `name:"tls-cert" type:"path"`
	TLSKey         string   `name:"tls-key" type:"path"`
	Services       []string
	FeedsNATS      string   `name:"feeds-nats" placeholder:"HOST:PORT"`
	FeedsNATSURL   string   `name:"feeds-nats-url" placeholder:"URL"`
	PartitionFiles []string `name:"partition" placeholder:"FILE"`
	NATS           string   `name:"nats"`
	NATSReaders    string   `name:"nats-readers" placeholder:"URL"`
	NATSSecrets    string   `name:"nats-secrets" type:"path"`
	SMTP           string   `name:"smtp" placeholder:"URL"`
	SMTPFrom       string   `name:"smtp-from" placeholder:"ADDRESS"`
	SMTPLogin      string   `name:"smtp-login" type:"path"`
	AlertTo        string   `name:"alert-to" placeholder:"ADDRESS"`
	// ErasureListCopy is the path of a further copy of the list of erasures. The backup folder of the keys has replaced it.
	ErasureListCopy string `name:"forgotten" placeholder:"FILE" type:"path"`
	// ConfirmDate is today's date. The operator passes it to confirm that a clock that has jumped ahead is correct.
	ConfirmDate string `name:"confirm-date" placeholder:"YYYY-MM-DD"`
	// ConfirmAddress names the new public address. It may stay set, because it confirms no other.
	ConfirmAddress string `name:"confirm-address" placeholder:"URL"`
	// DataOf tells the checks about the folders of the other services on this machine.
	DataOf             map[string]string `name:"data-of" help:"help/layout/data-of" hidden:""`
	Demo               bool
	Tour               bool
	DemoWithoutYear    bool                   `hidden:""` // for tests: --demo skips its year of generated meetings
	WebhookReceivers   []string               `name:"webhook-receiver" placeholder:"ADDRESS:PORT"`
	AllowLoopback      bool                   `name:"webhooks-to-this-machine" hidden:""`
	NewsInterval       time.Duration          `name:"news-every" hidden:""`
	CheckpointInterval time.Duration          `name:"keep-every" hidden:""` // how often the event log is signed
	RetryImmediately   bool                   `name:"webhooks-again-at-once" hidden:""`
	MaxConnectedPages  int                    `name:"max-pages" default:"4096"`
	BlindVotes         bool                   `name:"blind-votes"`
	Login              loginFlags             `embed:"" group:"help/group/login"`
	AcceptedLosses     datadir.AcceptedLosses `embed:"" prefix:"accept-" group:"help/group/losses"`
	InMemory           bool                   `name:"data-in-memory" hidden:""`
	ViewsLate          time.Duration          `name:"views-late" hidden:""`
	LogFormat          string                 `enum:"text,json" default:"text"`
	LogRequests        bool
}

// Run starts the services and serves until ctx ends.
func (c *serveCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if c.LogFormat == "json" {
		t.UseJSON()
	}

	unknown := unknownVariables(os.Environ())
	for _, finding := range monitor.CheckVariables(unknown) {
		_, _ = fmt.Fprintln(t.Err, terminal.Explain(finding.Says))
	}

	options, err := c.nodeOptions(t)
	if err != nil {
		return err
	}

	if err := datadir.RefuseStandbyCopy(c.Data); err != nil {
		return err
	}
	if err := monitor.RefuseUndecidedRestore(c.Data); err != nil {
		return err
	}

	options.CheckAddress(t, c.ConfirmAddress)
	if backupDir := serviceVariable(c.Data, "TAVOLO_RECORD_BACKUP"); backupDir != "" {
		options.CompareWithBackup = func(acceptLoss bool) error {
			return backups.CheckStart(ctx, c.Data, filepath.Clean(backupDir), acceptLoss)
		}
	}

	if c.BlindVotes {
		options.Logger.Warn(
			"serve: blind votes are on; no outside expert has reviewed them yet, and SECURITY.md lists their risks",
		)
	}

	// Protect against a system clock that jumps far ahead, both at the start and while the server runs.
	if err := options.AwaitDate(ctx, t); err != nil {
		return err
	}
	if options.Clock == nil {
		options.Clock = options.GuardedClock()
	}

	links, log := &demo.Links{}, &quietStart{Handler: options.Logger.Handler()}
	if c.offersDemoLinks() {
		options.DemoLink, options.Logger = links.Open, slog.New(log)
	}

	var n *node.Node
	err = startAskingAboutLosses(ctx, t, c.Data, func(accepted datadir.AcceptedLosses) (err error) {
		options.Accept = joinLosses(c.AcceptedLosses, accepted)
		n, err = node.StartWhenPossible(ctx, options)
		return err
	})
	if err != nil {
		return err
	}

	if c.Demo || c.Tour {
		if err := c.recordDemo(ctx, n, options, links); err != nil {
			return errors.Join(err, n.Close())
		}
	}

	log.isOver.Store(true)
	if n.Gateway != nil {
		c.saveSettings(t, n, unknown, options.Logger)
		n.StartAlerts()
		c.printWelcome(ctx, t, n, options, links.All())
	} else {
		_ = t.Say("cli/serve-services-ready", "services", strings.Join(options.Services, ", "))
	}

	node.NotifyReady()
	return node.Serve(ctx, n)
}

// saveSettings warns if the public host name has changed since the last run, because browsers bind cookies and passkeys
// to the host name.
func (c *serveCmd) saveSettings(
	t *terminal.Terminal, n *node.Node, unknownVariables map[string]string, logger *slog.Logger,
) {
	settings := monitor.Settings{
		Listen: n.Gateway.Addr(), TLS: c.TLSCert != "", PublicURL: c.PublicURL, TrustsProxy: c.trustsItsProxy(),
		SMTP: c.SMTP, SMTPFrom: c.SMTPFrom, SMTPLoginFile: c.SMTPLogin, SendsAlerts: c.AlertTo != "",
		UnknownVariables: unknownVariables,
	}
	settings, hostChanged := settings.WithURLHistory(monitor.ReadSettings(c.Data), time.Now())

	if hostChanged {
		warning := health.URLChange{FormerURL: settings.FormerURL, At: settings.HostChangedAt}.Warning()
		_, _ = fmt.Fprintln(t.Err, terminal.Explain(warning))
	}
	if err := settings.Write(c.Data); err != nil {
		logger.Warn("serve: failed to save the server's settings; pass --server to other commands", "error", err)
	}
}

func (c *serveCmd) printWelcome(
	ctx context.Context, t *terminal.Terminal, n *node.Node, options node.Options, links []demo.Link,
) {
	baseURL := options.BaseURL(n.Gateway.Addr())
	_ = t.Say("cli/serve-ready", "address", baseURL)
	warnIfWebClientMissing(t, client.Script())
	if c.Tour {
		c.printTour(t, baseURL, links)
	}

	if err := c.inviteFirstFacilitator(ctx, t, n, baseURL); err != nil {
		options.Logger.Warn("serve: failed to create the invitation for the first account; is the people service running?",
			"error", err)
	}
	if c.FeedsNATS != "" {
		_ = t.Say("cli/serve-feeds-nats", "address", n.Server.URL())
	}
	if c.PublicURL == "" {
		_ = t.Say("cli/serve-local-only")
	}

	_ = t.Say("cli/serve-how-to-stop", "folder", c.Data)
}

// warnIfWebClientMissing warns if the binary was built without the web client, as happens with plain `go install` or
// `go build`, and says how to build it. scriptURL is "" if the client is missing.
func warnIfWebClientMissing(t *terminal.Terminal, scriptURL string) {
	if scriptURL == "" {
		t.Warn("cli/serve-pages-missing")
		t.Warn("cli/serve-how-to-build")
	}
}

// If the people service runs in another process and does not respond, inviteFirstFacilitator returns the error and
// keeps trying in the background.
func (c *serveCmd) inviteFirstFacilitator(
	ctx context.Context, t *terminal.Terminal, n *node.Node, baseURL string,
) error {
	const retryPause = 2 * time.Second

	nc, err := n.Dial(bus.Operator)
	if err != nil {
		return err
	}

	err = printFirstInvitation(ctx, t, nc, baseURL)
	if err != nil && c.NATS != "" { // with an external NATS server, the people service may start later
		go func() {
			for ctx.Err() == nil && printFirstInvitation(ctx, t, nc, baseURL) != nil {
				time.Sleep(retryPause)
			}
		}()
	}

	return err
}

// The new link invalidates any link printed before.
func printFirstInvitation(ctx context.Context, t *terminal.Terminal, nc *nats.Conn, baseURL string) error {
	secret, secretHash := rpc.NewInvitation()
	response, err := bus.Call(ctx, nc, peoplecall.InviteFirst, &peoplev1.FirstRequest{Secret: secretHash})
	if err != nil || !response.Needed {
		return err
	}

	return t.Say("cli/serve-first-invitation", "link", rpc.EnterLink(baseURL, secret))
}
