package bus

import (
	"maps"
	"slices"
	"strings"

	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/clerkcall"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/storage/natsfiles"
)

// This file defines the NATS permissions of each service. The embedded server, the configuration for an external
// server, and the test that tries every subject with every user (INV-26) all read the table grants. It consists of
// allow-lists, so the server rejects every subject that is not listed.
//
// The event log has its own NATS account. A user who may send a JetStream request also chooses its reply subject, and
// the server publishes the response there without checking the user's permissions. Within a single account, a reader of
// the log could thus make the server write to the log (see DESIGN.md).
//
// The ledger is the only service in the log's account. The other services import its commands, its discovery subjects
// and the read-only part of its API. Responses go to their own account, where no stream listens on log.>. External feed
// readers have a third account (readers.go).

// The names of the NATS users. Each service has one, and some have a second user for a second connection.
const (
	Gateway  = "gateway"  // authenticates people and serves their browsers
	Ledger   = "ledger"   // executes commands; the only writer of the log
	People   = "people"   // NATS user of the service for people's accounts, which also encrypts their texts
	Views    = "views"    // projects the event log and answers queries
	Clerk    = "clerk"    // the service that sends commands when deadlines expire
	Feeds    = "feeds"    // publishes decisions to external subscribers, such as associations
	Ballots  = "ballots"  // stores and counts secret ballots
	Box      = "box"      // NATS user for accessing the ballot box, the stream of encrypted ballots
	Reader   = "reader"   // NATS user with which the projections read the event log
	Herald   = "herald"   // NATS user with which the feeds service authorizes and answers external clients
	Operator = "operator" // the command line on the server's machine

	// The Keeper users may change the replica count of streams. Only `tavolo nats-config --replicas` uses them.
	Keeper       = "keeper"        // NATS admin user for the streams of the event logs
	TimersKeeper = "keeper-timers" // NATS admin user for the stream of timers
	BoxKeeper    = "keeper-box"    // NATS admin user for the stream of the ballot box
)

// LogAPI is the subject prefix under which every service reaches the JetStream API of the event log, as in
// logapi.STREAM.INFO.LOG_x. Pass it to jetstream.NewWithAPIPrefix. The usual prefix $JS.API reaches only the service's
// own account, which for most services does not contain the log.
const LogAPI = "logapi"

// NATS accounts. A subject of one account is invisible in the others unless an export below shares it.
const (
	logAccount      = natsfiles.LogAccount
	servicesAccount = natsfiles.ServicesAccount
	readersAccount  = "READERS"
	// boxAccount is the NATS account of the ballot box, which stores the encrypted ballots. The ballots have their own
	// account, because any user in an account can overwrite its messages by abusing a reply subject.
	boxAccount    = "BOX"
	systemAccount = "SYS"
)

// serverStateSubject is the NATS system subject that asks every server for its JetStream state. The state includes
// whether the server syncs every write.
const serverStateSubject = "$SYS.REQ.SERVER.PING.JSZ"

// Grant holds the NATS account and the permissions of one NATS user.
type Grant struct {
	account string // the NATS account (an isolated namespace of subjects) in which these permissions apply
	// Publish and Subscribe list the allowed subjects, with wildcards.
	Publish, Subscribe []string
	// Answers is true if this NATS user may answer requests. It may reply once to each, within the response timeout.
	Answers bool
}

// readLogSubjects are the JetStream API subjects that are needed to read the event log. They allow creating and
// deleting consumers, but not changing the log.
var readLogSubjects = []string{
	LogAPI + ".STREAM.NAMES",
	LogAPI + ".STREAM.LIST",
	LogAPI + ".STREAM.INFO.*",
	LogAPI + ".DIRECT.GET.>",
	LogAPI + ".CONSUMER.CREATE.>",
	LogAPI + ".CONSUMER.INFO.*.*",
	LogAPI + ".CONSUMER.DELETE.*.*",
	LogAPI + ".CONSUMER.MSG.NEXT.*.*",
}

// timerSubjects are the subjects that the clerk service needs for its stream TIMERS. No other service may use them.
var timerSubjects = []string{
	"timer.>",
	"$JS.API.STREAM.CREATE.TIMERS",
	"$JS.API.STREAM.INFO.TIMERS",
	"$JS.API.STREAM.MSG.GET.TIMERS",
	"$JS.API.DIRECT.GET.TIMERS.>",
	"$JS.API.CONSUMER.CREATE.TIMERS.>",
	"$JS.API.CONSUMER.INFO.TIMERS.*",
	"$JS.API.CONSUMER.DELETE.TIMERS.*",
	"$JS.API.CONSUMER.MSG.NEXT.TIMERS.*",
	"$JS.ACK.TIMERS.>",
}

// anyCommand is the wildcard subject for commands to the ledger in any workspace.
var anyCommand = ledgercall.Service.Wildcard()

// grants has the permissions of each NATS user, by user name.
var grants = map[string]Grant{
	Gateway: {
		account: servicesAccount,
		Publish: slices.Concat(
			[]string{anyCommand, query.Service.Wildcard(), feedcall.Service.Wildcard(), clerkcall.Ping.Subject},
			peoplecall.Service.Subjects(call.ForGateway), ballotcall.Service.Subjects(call.ForGateway),
		),
		Subscribe: []string{announce.AllChanges, announce.AnyAccessChange, announce.FeedEntries, inbox(Gateway)},
	},
	Ledger: {
		account: logAccount,
		Publish: []string{
			"log.>",
			"$JS.API.STREAM.CREATE.*",
			"$JS.API.STREAM.NAMES",
			"$JS.API.STREAM.INFO.*",
			"$JS.API.STREAM.MSG.GET.*",
			"$JS.API.DIRECT.GET.>",
			serverStateSubject,
		},
		Subscribe: slices.Concat([]string{anyCommand, inbox(Ledger)}, discoverySubjects(Ledger)),
		Answers:   true,
	},
	People: {
		account: servicesAccount,
		// The service publishes changed.* when a person asks to recover an account, because no commit announces that.
		// It sends query.* to get the data for its notifications from the views.
		Publish: []string{
			announce.AnyAccessChange, announce.AnyInitiative,
			query.GetInitiative.Subject, query.GetOwnBallots.Subject, query.GetRetention.Subject,
			query.GetDecision.Subject, query.ListOutcomes.Subject,
			query.AwaitedAnswers.Subject, query.ListQuestionnaires.Subject,
		},
		Subscribe: slices.Concat([]string{peoplecall.Service.Wildcard(), inbox(People)}, discoverySubjects(People)),
		Answers:   true,
	},
	Views: {
		account: servicesAccount,
		Publish: slices.Concat(readLogSubjects, []string{
			announce.AllChanges, ballotcall.Turnout.Subject,
			peoplecall.Open.Subject, peoplecall.ListRecoveries.Subject, peoplecall.Destroy.Subject,
		}),
		Subscribe: slices.Concat([]string{query.Service.Wildcard(), inbox(Views)}, discoverySubjects(Views)),
		Answers:   true,
	},
	// The views read the log as this separate user, without the permission to respond. For a user with that permission,
	// the server tracks every delivered message, which took a quarter of the CPU time of a rebuild.
	Reader: {
		account:   servicesAccount,
		Publish:   readLogSubjects,
		Subscribe: []string{inbox(Reader)},
	},
	Clerk: {
		account: servicesAccount,
		Publish: slices.Concat(timerSubjects, readLogSubjects, []string{
			anyCommand, ballotcall.Execute.Subject, query.Lot.Subject, query.PersonalTexts.Subject, query.Overdue.Subject,
			peoplecall.BeginErasures.Subject, peoplecall.CompleteErasure.Subject, peoplecall.ScheduleInactive.Subject,
			peoplecall.Seal.Subject, query.UncutNotes.Subject, query.DueAnswerCounts.Subject, query.IdleSessions.Subject,
		}),
		Subscribe: append(discoverySubjects(Clerk), "timer.>", clerkcall.Ping.Subject, inbox(Clerk)),
		Answers:   true,
	},
	// The ballots service reads the electorate from the log and sends the result to the ledger. It announces each new
	// ballot itself, because a secret ballot creates no commit. It has the people service encrypt anonymous answers
	// when a questionnaire closes, and queries the views for the departments' roles in Table 3.
	Ballots: {
		account: servicesAccount,
		Publish: slices.Concat(readLogSubjects, []string{
			anyCommand, announce.AnyInitiative, peoplecall.Seal.Subject, query.GetTable3.Subject,
		}),
		Subscribe: append(discoverySubjects(Ballots), ballotcall.Service.Wildcard(), announce.AnyInitiative, inbox(Ballots)),
		Answers:   true,
	},
	Box: {
		account: boxAccount,
		Publish: []string{
			"box.>", "$JS.API.STREAM.CREATE.BOX", "$JS.API.STREAM.INFO.BOX", "$JS.API.STREAM.MSG.GET.BOX",
			"$JS.API.STREAM.PURGE.BOX",
		},
		Subscribe: []string{inbox(Box)},
	},
	// The feeds service gets all its content from the views. It can neither read the event log nor decrypt texts.
	Feeds: {
		account: servicesAccount,
		Publish: []string{
			query.FeedEntries.Subject, query.FindEntries.Subject, query.ListWorkspaces.Subject,
			query.PublicDecisions.Subject, query.PublicMeetings.Subject, peoplecall.MailAvailable.Subject,
			peoplecall.SendMail.Subject, announce.FeedEntries,
		},
		Subscribe: slices.Concat(
			[]string{announce.AllChanges, feedcall.Service.Wildcard(), inbox(Feeds)}, discoverySubjects(Feeds),
		),
		Answers: true,
	},
	// Herald answers the requests of external feed readers, and authorizes and closes their connections. It is the only
	// service user in the readers' account.
	Herald: {
		account:   readersAccount,
		Publish:   []string{feedPrefix + ">", disconnectSubject},
		Subscribe: []string{Asks, authCalloutSubject, inbox(Herald)},
		Answers:   true,
	},
	// No service uses the Keeper users, because the permission to update a stream allows dropping its commits. The
	// wildcards cover all streams of the account, which are all logs, because NATS cannot match a name prefix such as
	// LOG_.
	Keeper: {
		account:   logAccount,
		Publish:   []string{"$JS.API.STREAM.NAMES", "$JS.API.STREAM.INFO.*", "$JS.API.STREAM.UPDATE.*"},
		Subscribe: []string{inbox(Keeper)},
	},
	TimersKeeper: {
		account:   servicesAccount,
		Publish:   []string{"$JS.API.STREAM.INFO.TIMERS", "$JS.API.STREAM.UPDATE.TIMERS"},
		Subscribe: []string{inbox(TimersKeeper)},
	},
	BoxKeeper: {
		account:   boxAccount,
		Publish:   []string{"$JS.API.STREAM.INFO.BOX", "$JS.API.STREAM.UPDATE.BOX"},
		Subscribe: []string{inbox(BoxKeeper)},
	},
	Operator: {
		account: servicesAccount,
		Publish: slices.Concat(readLogSubjects, []string{
			anyCommand, query.Service.Wildcard(), peoplecall.Service.Wildcard(), "$SRV.>", serverStateSubject,
		}),
		Subscribe: []string{inbox(Operator)},
	},
}

// subjectExport describes a subject that the event log's NATS account shares, so that Tavolo's services can send
// requests to it from their own account.
type subjectExport struct {
	Subject           string // the NATS subject, as it is named in the exporting account
	ImportAs          string // the name under which the importing NATS account sees the exported subject
	MultipleResponses bool   // allows several responses to one request
}

// logExports are the subjects that the event log's NATS account exports to the services' account.
var logExports = []subjectExport{
	{Subject: anyCommand, ImportAs: anyCommand},
	{Subject: "$SRV.>", ImportAs: "$SRV.>", MultipleResponses: true},
	{Subject: "$JS.API.STREAM.NAMES", ImportAs: LogAPI + ".STREAM.NAMES"},
	{Subject: "$JS.API.STREAM.LIST", ImportAs: LogAPI + ".STREAM.LIST"},
	{Subject: "$JS.API.STREAM.INFO.*", ImportAs: LogAPI + ".STREAM.INFO.*"},
	{Subject: "$JS.API.DIRECT.GET.>", ImportAs: LogAPI + ".DIRECT.GET.>", MultipleResponses: true},
	{Subject: "$JS.API.CONSUMER.CREATE.>", ImportAs: LogAPI + ".CONSUMER.CREATE.>"},
	{Subject: "$JS.API.CONSUMER.INFO.*.*", ImportAs: LogAPI + ".CONSUMER.INFO.*.*"},
	{Subject: "$JS.API.CONSUMER.DELETE.*.*", ImportAs: LogAPI + ".CONSUMER.DELETE.*.*"},
	{Subject: "$JS.API.CONSUMER.MSG.NEXT.*.*", ImportAs: LogAPI + ".CONSUMER.MSG.NEXT.*.*", MultipleResponses: true},
}

// Services returns the sorted names of all NATS users, which are the keys of the permissions table grants. Most of
// these users are Tavolo's services.
func Services() []string { return slices.Sorted(maps.Keys(grants)) }

// GrantOf returns the permissions of a NATS user, and false for a name that is not among Services.
func GrantOf(service string) (Grant, bool) {
	grant, isService := grants[service]
	return grant, isService
}

// apiByServiceName maps the NATS user name of each service to the description of the service's RPC methods.
var apiByServiceName = map[string]*call.Service{
	Ledger: ledgercall.Service, Views: query.Service, People: peoplecall.Service, Feeds: feedcall.Service,
	Ballots: ballotcall.Service, Clerk: clerkcall.Service,
}

func serviceForSubject(subject string) string {
	for name, service := range apiByServiceName {
		if service.Owns(subject) {
			return name
		}
	}

	prefix, _, _ := strings.Cut(subject, ".")
	if prefix == LogAPI {
		return "log"
	}

	return prefix
}

// inboxPrefix returns the prefix of a service's reply subjects. Each service has its own prefix, so that it cannot read
// the responses to other services.
func inboxPrefix(service string) string { return "_INBOX_" + service }

func inbox(service string) string { return inboxPrefix(service) + ".>" }

// discoverySubjects returns the PING, INFO and STATS subjects to which the NATS micro framework subscribes for a
// service. Each has three forms, which address all services, this service, and one instance of it.
func discoverySubjects(service string) []string {
	var subjects []string
	for _, verb := range []string{"PING", "INFO", "STATS"} {
		subjects = append(subjects, "$SRV."+verb, "$SRV."+verb+"."+service, "$SRV."+verb+"."+service+".*")
	}
	return subjects
}
