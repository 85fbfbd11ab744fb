package eventlog

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// CodeConflict means that another commit of the aggregate was stored first. Reload the aggregate and decide again.
	// The error's arguments are "workspace" and "aggregate" (type and id).
	CodeConflict = "eventlog/conflict"
	// CodeIDReused means that the log already has a different commit with the same id, so nothing was appended. The
	// error's argument "sequence" says where that commit is.
	CodeIDReused = "eventlog/id-reused"
	// CodeMalformed means that the commit, or a name in it, is invalid. The error's argument "field" says which part.
	CodeMalformed = "eventlog/malformed"
	// CodeTooLarge means that the commit exceeds MaxCommit. The error's arguments are "bytes" (the commit's size) and
	// "most" (the limit).
	CodeTooLarge = "eventlog/too-large"
	// CodeNoWorkspace means that a workspace has no log. The error's argument "workspace" names it.
	CodeNoWorkspace = "eventlog/no-workspace"
	// CodeDrift means that a workspace's stream exists, but with other settings than Tavolo requires. The error's
	// arguments are "workspace" and "settings" (the names of those that differ).
	CodeDrift = "eventlog/drift"
	// CodeHole means that a commit is missing from the log. The error's arguments are "workspace", "expected" (the
	// missing sequence) and "found" (the next sequence that exists, or 0 if there is none).
	CodeHole = "eventlog/hole"
	// CodeVersionGap means that the versions of an aggregate's commits are not consecutive from 1. The error's
	// arguments are "aggregate", "id", and the versions "expected" and "found".
	CodeVersionGap = "eventlog/version-gap"
	// CodeUnknownEvent means that a message is not a commit that this version of Tavolo fully understands. The error's
	// argument "why" has the details.
	CodeUnknownEvent = "eventlog/unknown-event"
	// CodeStorage means that the NATS server responds but fails to store messages. Whether the commit is on disk is
	// unknown until the server restarts. The error's argument "reason" has the details.
	CodeStorage = "eventlog/storage"
	// CodeNoRoom means "storage full": the NATS server has reached its storage limit, so nothing was appended. Reading
	// still works, and appending resumes once there is space.
	CodeNoRoom = "eventlog/no-room"
	// CodeUnknownOutcome means that the server did not report whether it stored the commit. Appending the same commit
	// again is safe and resolves the doubt.
	CodeUnknownOutcome = "eventlog/unknown-outcome"
	// CodeUnavailable means that the NATS server is unreachable, so nothing was appended.
	CodeUnavailable = "eventlog/unavailable"
)

const (
	// MaxCommit is the size limit of a commit in bytes. A commit records only one command, so even an import stays
	// below it.
	MaxCommit = 1 << 20
	// maxWorkspaceLength and maxIDLength limit the names in a NATS subject, in bytes. maxIDLength allows for an
	// aggregate id that joins three 64-byte ids with colons, as imported meeting minutes need.
	maxWorkspaceLength = 64
	maxIDLength        = 256
	// dedupWindow is how long the server remembers commit ids. It only speeds up retries; correctness does not
	// depend on it. The server reloads the ids at each restart.
	dedupWindow = 2 * time.Minute
)

var (
	// ackTimeout is how long one attempt to append waits for the server's acknowledgement. It is far longer than the
	// sync of a slow disk. A longer timeout would delay recovery, because attempts during a cluster's election get no
	// response. Tests shorten it.
	ackTimeout = 2 * time.Second
	// retryTimeout limits how long an append is retried: long enough for a cluster to elect a new leader. Tests
	// shorten it.
	retryTimeout = 12 * time.Second
)

const (
	// minBackoff and maxBackoff limit the pause between attempts, which doubles each time.
	minBackoff = 20 * time.Millisecond
	maxBackoff = time.Second
	// maxClusterBackoff replaces maxBackoff in a cluster, so that appends resume soon after an election.
	maxClusterBackoff = 100 * time.Millisecond
	// firstReadWait is how long a reader in a cluster waits for the first response before it retries, in case the
	// request went to a failed server. The wait doubles with each retry.
	firstReadWait = 250 * time.Millisecond
	// readTimeout limits how long a reader waits for the server's next message.
	readTimeout = 10 * time.Second
)

// Log gives one service access to the logs of all workspaces. It is safe for concurrent use.
type Log struct {
	nc       *nats.Conn
	js       jetstream.JetStream
	replicas int

	groupSenders sync.WaitGroup

	mu      sync.Mutex         // guards writers
	writers map[string]*writer // by workspace
}

// Recorded is a commit that has been stored in the event log, together with its sequence number.
type Recorded struct {
	// Seq is the commit's 1-based sequence in the log of its workspace.
	Seq    uint64
	Commit *eventv1.Commit
	// Data holds the commit's stored bytes. The caller must not change them.
	Data []byte
}

// Option configures a Log in New.
type Option func(*Log)

// Replicated makes Create store each log on n servers of a cluster. The default is 1; a cluster should use 3.
func Replicated(n int) Option { return func(l *Log) { l.replicas = n } }

// New returns a Log that uses a connection of the bus. Only the ledger's connection may Create and Append.
func New(nc *nats.Conn, options ...Option) (*Log, error) {
	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI,
		jetstream.WithPublishAsyncTimeout(ackTimeout), jetstream.WithPublishAsyncMaxPending(maxUnackedMessages))
	if err != nil {
		return nil, fmt.Errorf("eventlog: open JetStream: %w", err)
	}

	l := &Log{nc: nc, js: js, replicas: 1, writers: map[string]*writer{}}
	for _, option := range options {
		option(l)
	}

	return l, nil
}

// Stream returns the name of a workspace's JetStream stream. A reader that creates its own consumer on the stream must
// decode the messages with Decode.
func Stream(workspace string) string { return streamPrefix + workspace }

const streamPrefix = "LOG_"

// streamConfig returns the required settings of a log's stream. It spells out defaults such as -1 (unlimited), because
// Create compares each setting with the value that the server reports.
func (l *Log) streamConfig(workspace string) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name:                 Stream(workspace),
		Subjects:             []string{"log." + workspace + ".>"},
		Retention:            jetstream.LimitsPolicy,
		MaxConsumers:         -1,
		MaxMsgs:              -1,
		MaxBytes:             -1,
		MaxMsgsPerSubject:    -1,
		MaxMsgSize:           -1,
		Discard:              jetstream.DiscardNew,
		Storage:              jetstream.FileStorage,
		Replicas:             l.replicas,
		Duplicates:           dedupWindow,
		DenyDelete:           true,
		DenyPurge:            true,
		AllowDirect:          true,
		AllowAtomicPublish:   true,
		ConsumerLimits:       jetstream.StreamConsumerLimits{},
		AllowRollup:          false,
		DiscardNewPerSubject: false,
	}
}

// Create creates the log of a workspace. If the stream already exists with the required settings, Create does nothing.
// If its settings differ, Create fails with CodeDrift and leaves them unchanged, because only the operator may change
// them. The ledger calls Create for every workspace at startup to verify the settings.
func (l *Log) Create(ctx context.Context, workspace string) error {
	if !IsValidWorkspace(workspace) {
		return malformedFieldError("workspace")
	}

	want := l.streamConfig(workspace)
	stream, err := l.js.CreateStream(ctx, want)
	if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
		stream, err = l.js.Stream(ctx, want.Name)
	}
	if err != nil {
		return l.translateError(workspace, err)
	}

	if drifted := differingSettings(want, stream.CachedInfo().Config); len(drifted) > 0 {
		return fmt.Errorf("%w: the settings of stream %s were changed; "+
			"revert them, or restore the stream from a backup under its original name",
			decider.Refuse(CodeDrift, "workspace", workspace, "settings", strings.Join(drifted, ",")), want.Name)
	}

	return nil
}

// differingSettings returns the sorted JSON names of the settings in which two stream configurations differ. It ignores
// the server's own metadata, and the number of replicas, which the operator may change.
func differingSettings(want, got jetstream.StreamConfig) []string {

	got.Replicas = want.Replicas
	wantSettings, gotSettings := settingsByName(want), settingsByName(got)

	allSettings := maps.Clone(wantSettings)
	maps.Copy(allSettings, gotSettings)
	names := slices.Sorted(maps.Keys(allSettings))
	isUnchanged := func(name string) bool { return bytes.Equal(wantSettings[name], gotSettings[name]) }
	return slices.DeleteFunc(names, isUnchanged)
}

func settingsByName(config jetstream.StreamConfig) (values map[string]json.RawMessage) {
	config.Metadata = nil
	encoded, err := json.Marshal(config)
	if err == nil {
		err = json.Unmarshal(encoded, &values)
	}
	if err != nil {
		// cannot happen: the configuration is a literal or came from JSON
		panic("eventlog: convert stream configuration: " + err.Error())
	}

	return values
}

// SingleCopy reports whether any event log is stored on only one server of a cluster. It returns false for a server
// that is not in a cluster.
func (l *Log) SingleCopy(ctx context.Context) (bool, error) {
	hasSingleCopy := false
	lister := l.js.ListStreams(ctx, jetstream.WithStreamListSubject("log.>"))
	for info := range lister.Info() {
		inCluster := info.Cluster != nil && info.Cluster.Name != ""
		if inCluster && info.Config.Replicas < 2 {
			hasSingleCopy = true
		}
	}

	if err := lister.Err(); err != nil {
		return false, l.translateError(noWorkspace, err)
	}

	return hasSingleCopy, nil
}

// Workspaces returns the names of the workspaces that have a log, sorted.
func (l *Log) Workspaces(ctx context.Context) ([]string, error) {
	names, err := bus.AwaitLeader(ctx, l.nc, func(ctx context.Context) (names []string, err error) {
		lister := l.js.StreamNames(ctx, jetstream.WithStreamListSubject("log.>"))
		for name := range lister.Name() {
			if workspace, ok := strings.CutPrefix(name, streamPrefix); ok {
				names = append(names, workspace)
			}
		}
		return names, lister.Err()
	})
	if err != nil {
		return nil, l.translateError(noWorkspace, err)
	}

	slices.Sort(names)
	return names, nil
}

// AggregateIDs returns the ids of a workspace's aggregates of one kind, sorted.
func (l *Log) AggregateIDs(ctx context.Context, workspace, aggregate string) (ids []string, err error) {
	stream, err := l.stream(ctx, workspace)
	if err != nil {
		return nil, l.translateError(workspace, err)
	}

	prefix := aggregateSubject(workspace, aggregate, "")
	info, err := stream.Info(ctx, jetstream.WithSubjectFilter(prefix+"*"))
	if err != nil {
		return nil, l.translateError(workspace, err)
	}

	for subject := range info.State.Subjects {
		ids = append(ids, strings.TrimPrefix(subject, prefix))
	}
	slices.Sort(ids)
	return ids, nil
}

// LastSeqs returns the last sequence number of every event log, keyed by workspace. It takes them from the server's
// list of streams, and does not check for gaps.
func (l *Log) LastSeqs(ctx context.Context) (map[string]uint64, error) {
	lister := l.js.ListStreams(ctx, jetstream.WithStreamListSubject("log.>"))
	lastSeqs := map[string]uint64{}
	for info := range lister.Info() {
		if workspace, ok := strings.CutPrefix(info.Config.Name, streamPrefix); ok {
			lastSeqs[workspace] = info.State.LastSeq
		}
	}

	if err := lister.Err(); err != nil {
		return nil, l.translateError(noWorkspace, err)
	}

	return lastSeqs, nil
}

// LastSeqsByName returns the last sequence number of every event log, keyed by workspace. "By name" means that it asks
// for each stream separately, instead of listing all streams with their state. The ledger service needs this variant,
// because its NATS user has no permission for that list.
func (l *Log) LastSeqsByName(ctx context.Context) (map[string]uint64, error) {
	workspaces, err := l.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	lastSeqs := map[string]uint64{}
	for _, workspace := range workspaces {
		stream, err := l.stream(ctx, workspace)
		if err != nil {
			return nil, l.translateError(workspace, err)
		}
		lastSeqs[workspace] = stream.CachedInfo().State.LastSeq
	}

	return lastSeqs, nil
}

// Recorded returns the RecordedAt time of the last commit in a workspace's log, or the zero time if there is none.
func (l *Log) Recorded(ctx context.Context, workspace string) (recordedAt time.Time, err error) {
	lastSeq, err := l.Last(ctx, workspace)
	switch {
	case decider.CodeOf(err) == CodeNoWorkspace:
		return time.Time{}, nil
	case err != nil:
		return time.Time{}, err
	case lastSeq == 0:
		return time.Time{}, nil
	}

	for last, err := range l.Read(ctx, workspace, lastSeq, lastSeq) {
		if err != nil {
			return time.Time{}, err
		}
		recordedAt = last.Commit.GetRecordedAt().AsTime()
	}

	return recordedAt, nil
}

// Last returns the sequence of the last commit of a workspace, or 0 if the log is empty. It fails with CodeHole if the
// stream's message count shows that commits are missing. Only Read detects every gap.
func (l *Log) Last(ctx context.Context, workspace string) (uint64, error) {
	if !IsValidWorkspace(workspace) {
		return 0, malformedFieldError("workspace")
	}

	stream, err := l.stream(ctx, workspace)
	if err != nil {
		return 0, l.translateError(workspace, err)
	}

	state := stream.CachedInfo().State
	if state.FirstSeq > 1 {
		return 0, gapError(workspace, 1, state.FirstSeq)
	}
	if state.Msgs != state.LastSeq { // without a gap, the sequences are 1 to Msgs
		return 0, gapError(workspace, state.Msgs, state.LastSeq)
	}

	return state.LastSeq, nil
}

// stream returns a workspace's stream with up-to-date information from the stream's leader.
func (l *Log) stream(ctx context.Context, workspace string) (jetstream.Stream, error) {
	return bus.AwaitLeader(ctx, l.nc, func(ctx context.Context) (jetstream.Stream, error) {
		stream, err := l.js.Stream(ctx, Stream(workspace))
		if err != nil {
			return nil, err
		}

		info := stream.CachedInfo()
		isReplicated := info.Config.Replicas > 1 && info.Cluster != nil
		if isReplicated && info.Cluster.Leader == "" {
			// During an election, the answer may lack the last commits. This error makes AwaitLeader retry.
			return nil, &jetstream.APIError{Code: 503, ErrorCode: errCodeNotAvailable, Description: "stream has no leader"}
		}
		return stream, nil
	})
}

// noWorkspace is the workspace to pass to translateError for a request that concerns no particular workspace.
const noWorkspace = ""

func (l *Log) translateError(workspace string, err error) error {
	var apiErr *jetstream.APIError
	switch {
	case errors.Is(err, jetstream.ErrStreamNotFound):
		return decider.Refuse(CodeNoWorkspace, "workspace", workspace)
	case errors.As(err, &apiErr) && slices.Contains(storageFullCodes, apiErr.ErrorCode):
		return storageFullError(err)
	case errors.As(err, &apiErr) && !bus.Leaderless(err):
		return storageError(err, "nats-"+strconv.Itoa(int(apiErr.ErrorCode)))
	case bus.Leaderless(err), errors.Is(err, jetstream.ErrJetStreamNotEnabled), errors.Is(err, nats.ErrConnectionClosed):
		return fmt.Errorf("%w: JetStream is unreachable: %w", decider.Refuse(CodeUnavailable, "workspace", workspace), err)
	default:
		return fmt.Errorf("eventlog: JetStream request for workspace %q: %w", workspace, err)
	}
}

var storageFullCodes = []jetstream.ErrorCode{errCodeServerFull, errCodeAccountFull, errCodeNoSpaceForStream}

func storageFullError(err error) error {
	return fmt.Errorf("%w: the NATS server has reached its storage limit; free disk space, or raise max_file_store: %w",
		decider.Refuse(CodeNoRoom), err)
}

func storageError(err error, reason string) error {
	return fmt.Errorf("%w: the NATS server fails to store messages; check its output and the disk, then restart it: %w",
		decider.Refuse(CodeStorage, "reason", reason), err)
}

func gapError(workspace string, expected, found uint64) error {
	return fmt.Errorf("%w: the event log has a gap; stop writing to this workspace and restore the log from a backup",
		decider.Refuse(CodeHole, "workspace", workspace,
			"expected", strconv.FormatUint(expected, 10), "found", strconv.FormatUint(found, 10)))
}
