package node

import (
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/ops/outgoing"
	"tavolo/services/gateway"
	"tavolo/services/people"
)

// AllServices lists the services in no particular order.
var AllServices = []string{bus.People, bus.Ledger, bus.Views, bus.Clerk, bus.Feeds, bus.Ballots, bus.Gateway}

// QueryServices lists the services that a CLI command starts to query the data folder of a stopped server.
var QueryServices = []string{bus.People, bus.Ledger, bus.Views}

// Options selects the services that a node starts, and configures them.
type Options struct {
	Dir      string // the data folder
	Services []string
	Version  string
	Logger   *slog.Logger
	// OtherDirs are the data folders of the other processes on this machine, whose disks the checks include.
	OtherDirs []string

	// Temporary marks a throwaway data folder. It may be on a RAM disk, and the start-up checks are skipped.
	Temporary bool
	// Accept lists the kinds of data loss that the operator has accepted, so that the node starts despite them.
	Accept datadir.AcceptedLosses
	// CompareWithBackup refuses a start if the record lacks what the newest backup has. It may be nil.
	CompareWithBackup func(acceptLoss bool) error
	// SaveLastRun makes the node write the current time to the data folder regularly, so that the next start can detect
	// a clock jump. `tavolo serve` sets it; other commands do not.
	SaveLastRun bool
	// ConfirmedDate is the value of --confirm-date, as yyyy-mm-dd. If it equals the clock's date, a clock jump is
	// accepted.
	ConfirmedDate string
	// Clock returns the current time. Nil means the system clock.
	Clock func() time.Time

	// NATS is the URL of an external NATS server, and Secrets holds the passwords of its users. If NATS is empty, the
	// node starts an embedded server.
	NATS    string
	Secrets map[string]string
	// NATSReaders is the URL of a separate external NATS server for feed readers. If it is empty, they use the main
	// server.
	NATSReaders string
	// FeedsNATS is the listen address at which outside feed readers connect to the embedded NATS server. The listener
	// uses the gateway's TLS certificate. Empty means no listener.
	FeedsNATS string
	// FeedsNATSURL is the NATS URL that is shown to feed readers. Set it if it differs from FeedsNATS, for example
	// behind a proxy or with an external server.
	FeedsNATSURL string

	// Listen, PublicURL, TLSCert, TLSKey and Proxies are options of the gateway.
	Listen, PublicURL, TLSCert, TLSKey string
	Proxies                            []string
	// MaxPages limits the number of browser pages that may be connected for live updates at once. 0 means the default.
	MaxPages int
	// DemoLink opens the links of the demo. It is nil on every other server.
	DemoLink gateway.DemoLink
	// LogRequests makes the gateway log every request, not only those that fail.
	LogRequests bool
	// BlindVotes allows secret votes that use blind signatures.
	BlindVotes bool
	// Partitions group the regions into larger areas for reports. Nil means the grouping of the national survey.
	Partitions territory.Partitions
	// Receivers lists the private-network addresses to which webhooks may be sent.
	Receivers []netip.AddrPort
	// Mail is the mail server for notifications. Nil disables e-mail.
	Mail *people.Mail
	// Hold stops all e-mail, webhooks and browser notifications. CheckAddress sets it.
	Hold outgoing.Hold
	// AlertTo is the operator's e-mail address for alerts. It requires Mail. If it is empty, no alerts are sent.
	AlertTo string
	// Login is the department's OpenID Connect provider, or nil.
	Login *people.Login
	// OutboundProxy is the HTTP proxy for requests to the OpenID provider and to push services, or nil.
	OutboundProxy *url.URL
	// ErasureListCopy is the path of a further copy of the list of erasures, or empty.
	ErasureListCopy string

	// The remaining options are for tests.

	AllowRAMDisk        bool          // allows a data folder on a RAM disk; the start-up checks still run
	AllowLoopback       bool          // allows localhost URLs for webhooks, push messages and the login provider
	RetryImmediately    bool          // retries webhooks without the usual backoff
	NoticeCheckInterval time.Duration // how often the people service checks for notices to send
	FirstIdleCheck      time.Duration // how long after the start idle meetings are first ended
	CheckpointInterval  time.Duration // how often checkpoints are signed and the manifest is written
	ViewsDelay          time.Duration // how long the views wait before they apply new commits
	BeforeViewsApply    func(ctx context.Context, workspace string, batch []eventlog.Recorded) error

	Limits *gateway.Limits // overrides the gateway's rate limits if it is not nil

	home     string       // the address under which the folder may send; see CheckAddress
	datePage *http.Server // asks visitors for the date after a clock jump (see AwaitDate); usually nil
}

// BaseURL returns the URL at which people reach a gateway that listens on the address listen.
func (o Options) BaseURL(listen string) string {
	switch {
	case o.PublicURL != "":
		return strings.TrimRight(o.PublicURL, "/")
	case o.TLSCert != "":
		return "https://" + listen
	}
	return "http://" + listen
}

func (o Options) runs(service string) bool { return slices.Contains(o.Services, service) }

func (o Options) embedsNATS() bool { return o.NATS == "" }

func (o Options) path(elements ...string) string {
	return filepath.Join(o.Dir, filepath.Join(elements...))
}

func (o Options) dialExternal(user string) (*nats.Conn, error) {
	return bus.DialCluster(o.NATS, user, o.Secrets[user], o.Secrets[bus.CA])
}

// replicas returns the number of replicas for new JetStream streams, or 0 for the default. The number is stored in the
// NATS secrets file.
func (o Options) replicas() int {
	n, _ := strconv.Atoi(o.Secrets[bus.Replicas])
	return n
}
