// Package people holds the link between pseudonyms and people, which no other service has. It encrypts (seals)
// names and free texts before they go into the log, decrypts them for authorized readers, and assigns a random
// pseudonym to each participant of an initiative.
//
// This package starts the service and routes its requests (package peoplecall) to the features below internal/:
//
//	keys        the key of each text, pseudonyms, and the key-encryption key (KEK) that wraps all other keys
//	accounts    invitations, accounts, enrolment as a participant, and devices
//	signin      account recovery, home-screen icons, passkeys, and the department's single sign-on
//	rights      permissions, their expiry, and API tokens
//	erasure     erasure of a person, on request or after inactivity
//	notify      notifications by e-mail and browser, and invitations to questionnaires
//	drafts      questionnaires that facilitators have begun to write
//	evaluation  the classifications and citations of evaluators, and the log of who read what
//
// It also serves the list of published counts of people (package publishedcounts), which needs an owner that runs once.
//
// The event log is permanent, so its texts are encrypted. The keys are in a separate SQLite file, never in NATS,
// with its own folder and backups: destroying a key makes its text unreadable in every copy of the log.
//
// Invariants:
//   - A key is on disk before its sealed text leaves the service. So after a power failure every text in the log
//     has its key.
//   - Each text has its own key, so that one contribution can be erased without the others of the same person.
//   - No file, log line or error contains a name, text, short id, secret or token. The files contain pseudonyms,
//     ids, hashes and wrapped keys.
//
// The permissions of the bus and the gateway decide who may send requests. There must be only one instance, because
// a second one would have other keys.
//
// This service does not write to the event log. The gateway sends enrolments, names and consents to the ledger.
package people

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/ops/outgoing"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/publishedcounts"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/accounts"
	"tavolo/services/people/internal/drafts"
	"tavolo/services/people/internal/erasure"
	"tavolo/services/people/internal/evaluation"
	"tavolo/services/people/internal/keys"
	"tavolo/services/people/internal/notify"
	"tavolo/services/people/internal/rights"
	"tavolo/services/people/internal/signin"
)

// defaultInterval is how often the service checks for new notices and expired permissions. The notices of one interval
// are combined into one message.
const defaultInterval = 5 * time.Minute

type (
	// Mail holds the settings of the department's own mail server.
	Mail = notify.Mail
	// Deliveries summarizes the delivery of e-mails, or of browser notifications, since the service started.
	Deliveries = notify.Deliveries
	// Login configures the department's OpenID Connect provider.
	Login = signin.Login
)

// Options configure the service.
type Options struct {
	// Conn is the service's own connection. Stop does not close it.
	Conn *nats.Conn
	// Dir is the folder for the databases and the key-encryption key. It must hold nothing else, and is created if it
	// is missing.
	Dir string
	// Releases is the list of published counts of people. Stop does not close it.
	Releases *publishedcounts.Store
	// ErasureListCopy is the path of a further copy of the list of erasures, or empty.
	ErasureListCopy string
	// KeysBackupDir returns the folder for the second copy of that list, or "" while there is none. It may be nil.
	KeysBackupDir func() string
	// RecordedErasures returns the participants of an initiative whose erasure is in the event log. Start repeats any
	// such erasure that is missing from the list of erasures. If it is nil, the event log is not consulted.
	RecordedErasures erasure.ErasedPeopleReader
	// Logger defaults to slog.Default.
	Logger *slog.Logger
	// Mail is the server for e-mail. Nil disables e-mail, and people cannot enter an address.
	Mail *Mail
	// PublicURL is the base address of links in messages. With https, browser notifications are available too.
	PublicURL string
	// Login is the department's OpenID Connect provider, or nil if there is none.
	Login *Login
	// OutboundProxy is the HTTP proxy for requests to the OpenID provider and to push services, or nil.
	OutboundProxy *url.URL
	// Hold stops browser notifications, and all writing to copies of the list of erasures. Mail has a hold of its own.
	Hold outgoing.Hold
	// Loopback allows push endpoints and an OpenID provider on this machine. It is for tests only.
	Loopback bool
	// NewsInterval is the time between two checks for new notices. 0 means five minutes.
	NewsInterval time.Duration
	// Now returns the current time for invitations and devices. Nil means the system clock.
	Now func() time.Time
}

// Service is a running instance of the people service, which stores accounts, permissions and encryption keys.
type Service struct {
	keys     *keys.Store
	db       *accountdb.DB
	eraser   *erasure.Eraser
	notifier *notify.Notifier

	stopServing, stopJobs func()
}

// Start opens or creates the key store and handles requests until Stop.
//
// It fails if other system users can read the keys (people/key-file-open, sqlite/open-to-others). It also fails if part
// of the store is missing (people/kek-missing, people/keys-missing), or if the key-encryption key does not match the
// store (people/kek-wrong, people/kek-damaged, people/kek-expired), because every text would then appear to be erased.
func Start(options Options) (_ *Service, err error) {
	options.Logger = cmp.Or(options.Logger, slog.Default())
	options.NewsInterval = cmp.Or(options.NewsInterval, defaultInterval)
	options.PublicURL = strings.TrimRight(options.PublicURL, "/")
	if options.Now == nil {
		options.Now = time.Now
	}

	service := &Service{}
	if service.keys, err = keys.Open(options.Dir); err != nil {
		return nil, err
	}
	if service.keys.Erased, err = openErasureList(options); err != nil {
		return nil, errors.Join(err, service.keys.Close())
	}

	env := accountdb.Env{
		Keys: service.keys, Erased: service.Erased(), Bus: options.Conn, Log: options.Logger, Now: options.Now,
	}
	if service.db, err = accountdb.Open(options.Dir, env); err != nil {
		return nil, errors.Join(err, service.closeKeys())
	}
	if err := service.serve(context.Background(), options); err != nil {
		return nil, errors.Join(err, service.db.Close(), service.closeKeys())
	}

	service.startJobs(options.NewsInterval)
	return service, nil
}

func openErasureList(o Options) (*erasurelist.Writer, error) {
	return erasurelist.Open(erasurelist.Options{
		Dir: o.Dir, Copy: o.ErasureListCopy, BackupDir: o.KeysBackupDir, OnlyReadCopies: bool(o.Hold), Logger: o.Logger,
	})
}

// Erased returns the list of erasures, which the other services of this process share.
func (s *Service) Erased() *erasurelist.Writer { return s.keys.Erased }

func (s *Service) closeKeys() error {
	s.Erased().Close()
	return s.keys.Close()
}

func (s *Service) serve(ctx context.Context, o Options) (err error) {
	if s.eraser, err = erasure.Open(ctx, s.db, o.RecordedErasures); err != nil {
		return err
	}

	s.notifier, err = notify.Open(ctx, s.db, s.eraser, notify.Options{
		Mail: o.Mail, PublicURL: o.PublicURL, AllowLoopback: o.Loopback, Interval: o.NewsInterval,
		Proxy: o.OutboundProxy, Hold: o.Hold,
	})
	if err != nil {
		return err
	}

	const serviceVersion = "1.0.0"
	s.stopServing, err = bus.ServeEndpoints(o.Conn, bus.People, serviceVersion, s.endpoints(o)...)
	return err
}

func (s *Service) endpoints(o Options) []bus.Endpoint {
	recovery := signin.NewRecovery(s.db)
	var loginLabel string
	if o.Login != nil {
		loginLabel = o.Login.Label
	}

	return logSecurityEvents(o.Logger, slices.Concat(
		keys.Endpoints(s.keys, o.Logger),
		accounts.Endpoints(s.db, loginLabel, recovery.AddToView, s.eraser.AddToView, rights.Handovers{DB: s.db}.AddToView),
		recovery.Endpoints(),
		signin.PasskeyEndpoints(s.db),
		signin.LoginEndpoints(s.db, o.Login, o.PublicURL, o.Loopback, o.OutboundProxy),
		rights.Endpoints(s.db, recovery),
		s.eraser.Endpoints(),
		s.notifier.Endpoints(),
		evaluation.Endpoints(s.db),
		drafts.Store{DB: s.db}.Endpoints(),
		[]bus.Endpoint{
			bus.Handle(peoplecall.Release, o.Releases.Release), bus.Handle(peoplecall.AdoptReleases, o.Releases.Adopt),
		},
	))
}

// startJobs starts the background jobs. Each job runs at once, and then again after every interval. A job that has a
// wake channel also runs when that channel is signalled.
func (s *Service) startJobs(interval time.Duration) {
	ctx, cancel := context.WithCancel(context.Background())
	var jobs sync.WaitGroup
	s.stopJobs = func() {
		cancel()
		jobs.Wait()
	}

	startJob := func(name string, wake notify.Signal, work func(context.Context) error) {
		jobs.Go(func() { job{name: name, wake: wake, work: work, logger: s.db.Log}.run(ctx, interval) })
	}

	startJob("send notifications", s.notifier.Notices.Wake, s.notifier.Notices.Send)
	startJob("send invitations to a questionnaire", s.notifier.Surveys.Wake, s.notifier.Surveys.Send)
	startJob("delete abandoned drafts", nil, drafts.Store{DB: s.db}.Expire)
	startJob("revoke expired permissions", nil,
		func(ctx context.Context) error { return rights.RevokeExpiredGrants(ctx, s.db) })
	startJob("forget who led a group long ago", nil,
		func(ctx context.Context) error { return s.db.Write(ctx, accountdb.Conn.ForgetFormerLeads) })
	startJob("delete old notices of ended rights", nil,
		func(ctx context.Context) error { return s.db.Write(ctx, accountdb.Conn.ForgetEndedEvaluations) })

	var never time.Time
	openedAt := s.db.Now() // opening the database has deleted the expired devices
	startJob("delete expired devices", nil, daily(s.db.Now, openedAt, s.db.DeleteExpiredDevices))
	startJob("delete old accesses", nil, daily(s.db.Now, never, s.deleteOldAccesses))
	startJob("delete unfinished sign-ins", nil, daily(s.db.Now, never,
		func(ctx context.Context) error { return signin.DeleteExpired(ctx, s.db) }))

	jobs.Go(func() { s.db.PublishAnnouncementCount(ctx) })
}

// deleteOldAccesses does nothing after a jump of the clock, which could make every entry seem old.
func (s *Service) deleteOldAccesses(ctx context.Context) error {
	now := s.db.Now()
	if clockJumped, err := s.eraser.ClockCheck.Paused(ctx, now); err != nil || clockJumped {
		return err
	}
	return evaluation.DeleteExpiredAccesses(ctx, s.db, now)
}

// Stop waits for requests in progress and closes the databases.
func (s *Service) Stop() error {
	s.stopServing()
	s.stopJobs()
	s.notifier.Close()
	return errors.Join(s.db.Close(), s.closeKeys())
}

// PushStatus returns the delivery status of browser notifications.
func (s *Service) PushStatus() Deliveries { return s.notifier.PushStatus() }
