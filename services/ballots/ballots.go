// Package ballots stores the ballots of secret votes outside the log. It encrypts each ballot when it arrives. When
// the vote closes, it decrypts and counts all ballots, separately from the names of the voters, and destroys the
// key.
//
//	OpenVoting ──► new key on disk ──► ledger: commit with the public key
//	CastSecretBallot ──► check the rules ──► encrypt ──► stream BOX, where the last ballot of each voter counts
//	CloseVoting ──► close marker ──► read, decrypt, sort ──► ledger: one commit ──► destroy the key ──► purge BOX
//
// Guarantees: a client gets a receipt only after the ballot is on disk. The count includes every ballot accepted
// before the marker, and none after it. A ballot sent again gets the same receipt and counts once (INV-08, INV-09).
// The log gets one commit, which does not reveal who chose what (INV-14). After the close no remaining key decrypts
// a ballot (INV-15), and all ballots of a vote have the same length (INV-17). Every step is idempotent: a restart
// completes interrupted ones. A vote whose key or ballots are lost is annulled, never counted in part.
//
// Who may vote, the count, and what the result reveals are in pkg/domain/decision (secret.go). blind.go has the
// votes in which this service does not learn whose ballot it stores. DESIGN.md gives the reasons.
package ballots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// reconcileInterval is how often reconcileAll runs even if nothing has changed. It retries closes that were
	// interrupted, for example because the ledger was unavailable.
	reconcileInterval = 5 * time.Second
	// pendingKeyTTL is how long the key of a new ballot box is kept while the log does not show that its vote has
	// opened. It is longer than any command can take, so after this time the command to open the vote must have failed.
	pendingKeyTTL = 2 * bus.AnswerWithin
)

// Refusals for which a retry cannot help. After errKeyLost the vote has to be held again.
var (
	errKeyLost  error = decider.Refuse("ballots/key-lost")
	errVoteOver error = decider.Refuse("decision/not-open")
)

// Options configure the service.
type Options struct {
	// Conn is the NATS connection to the other services. BallotsConn is the NATS connection that may access the stream
	// of encrypted ballots.
	Conn, BallotsConn *nats.Conn
	// Dir is the folder of the vote keys. Backups must not include it.
	Dir string
	// AnswersDir is the folder for the answers to open anonymous questionnaires. Backups include it.
	AnswersDir string
	// KEK is the key-encryption key for the vote keys and for the files in AnswersDir.
	KEK *vault.KEK
	// Erased is the list of erasures, from which a restore learns that a questionnaire has ended. It may be nil.
	Erased *erasurelist.Writer
	// IsTestCopy cancels each questionnaire whose key is lost, because the original will have its result.
	IsTestCopy bool
	// AcceptsLoss lets the service start although confirmed ballots are missing.
	AcceptsLoss bool
	// Clock returns the current time. Nil means the system clock.
	Clock   func() time.Time
	Version string
	Logger  *slog.Logger
	// Replicas is the number of servers of a cluster that store the encrypted ballots. 0 means 1.
	Replicas int
	// Blind allows opening blind votes, in which not even this service learns who cast which ballot. Blind votes that
	// are already open continue even if it is false.
	Blind bool
}

// Service is a running ballots service.
type Service struct {
	conn                 *nats.Conn
	keys                 *keyStore
	stream               *ballotStream
	confirmed            confirmedCounts
	aggregates           *aggregateCache
	answers              answerFiles
	erased               *erasurelist.Writer
	isTestCopy           bool
	clock                func() time.Time
	logger               *slog.Logger
	allowAnonymousTokens bool

	// identifiedBatcher groups concurrent ballots of known voters.
	identifiedBatcher batcher[aggregateRef, *commandv1.Command, castResult]
	// anonymousBatcher groups concurrent ballots that were cast with anonymous tokens and are already checked.
	anonymousBatcher batcher[decisionAndBox, incomingBallot, error]

	mu    sync.Mutex // guards boxes, the cache of open ballot boxes by id
	boxes map[string]*ballotBox

	lostKeyMu sync.Mutex // serializes the handling of a lost key
	// areLogsReconciled is set once reconcileLogs has succeeded. Only reconcileAll uses it.
	areLogsReconciled bool

	stopServing         func()
	commitNotifications *bus.Subscription  // calls wakeAfterCommit
	wakeup              chan struct{}      // makes watch run reconcileAll at once
	cancel              context.CancelFunc // stops watch
	done                chan struct{}      // closed when watch has returned
}

// crashPoint is called at each point where a crash could interrupt the work. Tests kill the process there.
var crashPoint = func(string) {}

// Start finishes closing any votes that an earlier process left half closed, and then handles requests in the
// background until Stop is called.
func Start(ctx context.Context, o Options) (_ *Service, err error) {
	s := &Service{
		conn: o.Conn, clock: o.Clock, logger: cmp.Or(o.Logger, slog.Default()), allowAnonymousTokens: o.Blind,
		answers: answerFiles{dir: o.AnswersDir, kek: o.KEK}, erased: o.Erased, isTestCopy: o.IsTestCopy,
		boxes: map[string]*ballotBox{}, wakeup: make(chan struct{}, 1), done: make(chan struct{}),
		confirmed: confirmedCounts(o.Dir),
	}
	if s.clock == nil {
		s.clock = time.Now
	}

	log, err := eventlog.New(o.Conn)
	if err != nil {
		return nil, err
	}
	s.aggregates = newAggregateCache(log)
	s.identifiedBatcher.run, s.identifiedBatcher.arrivesBatched = s.castBatch, true
	s.anonymousBatcher.run = s.putBlindBallots

	if s.stream, err = openBallotStream(ctx, o); err != nil {
		return nil, fmt.Errorf("ballots: open the ballot stream: %w", err)
	}
	if s.keys, err = openKeys(o.Dir, o.KEK); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.commitNotifications.Stop()
			err = errors.Join(err, s.keys.db.Close())
		}
	}()

	if err := s.checkBoxes(ctx, o.AcceptsLoss); err != nil {
		return nil, err
	}
	if err := s.reconcileAll(ctx); err != nil {
		s.logger.Warn("ballots: failed to finish closing votes at startup; will retry", "error", err)
	}
	if err := s.purgeKeylessBoxes(ctx); err != nil {
		return nil, fmt.Errorf("ballots: failed to delete leftover ballots of finished votes: %w", err)
	}

	if s.commitNotifications, err = bus.Subscribe(o.Conn, announce.AnyInitiative, s.wakeAfterCommit); err != nil {
		return nil, fmt.Errorf("ballots: subscribe to commit notifications: %w", err)
	}
	s.stopServing, err = bus.ServeEndpoints(o.Conn, bus.Ballots, o.Version,
		s.commandEndpoint(),
		bus.Handle(ballotcall.Turnout, s.turnout),
		bus.Handle(ballotcall.LookUpCode, s.lookUpCode),
		bus.Handle(ballotcall.CastPaper, s.castBlindBallot),
	)
	if err != nil {
		return nil, err
	}

	ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	go s.watch(ctx)
	return s, nil
}

// Stop waits for requests in progress and closes the key store.
func (s *Service) Stop() error {
	s.stopServing()
	s.identifiedBatcher.wait()
	s.anonymousBatcher.wait()

	s.commitNotifications.Stop()
	s.cancel()
	<-s.done
	return s.keys.db.Close()
}

// wake never blocks.
func (s *Service) wake() {
	select {
	case s.wakeup <- struct{}{}:
	default:
	}
}

// wakeAfterCommit triggers a check for ended votes when a notification reports a new commit. It ignores notifications
// without data, such as turnout updates, because no vote ends without a commit.
func (s *Service) wakeAfterCommit(notification *nats.Msg) {
	if len(notification.Data) > 0 {
		s.wake()
	}
}

// watch runs reconcileAll every reconcileInterval and after every call of wake, until ctx ends. This finishes closing
// half-closed votes, and cleans up after votes that were closed by another process, cancelled or struck from the
// record.
func (s *Service) watch(ctx context.Context) {
	defer close(s.done)

	ticks := time.Tick(reconcileInterval)
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
		case <-s.wakeup:
		}

		if err := s.reconcileAll(ctx); err != nil && ctx.Err() == nil {
			s.logger.Warn("ballots: failed to reconcile votes with the log; will retry", "error", err)
		}
	}
}

// reconcileAll checks the key of every ballot box against the event log. A ballot box holds the encrypted ballots of a
// vote, or the encrypted answers to a questionnaire or survey. reconcileAll closes the boxes that are due, finishes
// interrupted closes, and destroys unneeded keys. It continues after an error, and returns the first error.
func (s *Service) reconcileAll(ctx context.Context) error {
	keys, err := s.keys.list(ctx)
	if err != nil {
		return err
	}

	firstErr := s.deleteExpiredCodes(ctx)
	for _, key := range keys {
		reconcile := s.reconcileVote
		if isQuestionnaire(key.ownerID) {
			reconcile = s.reconcileQuestionnaire
		} else if key.ownerID == key.workspace { // only the survey's box belongs to a whole workspace
			reconcile = s.reconcileInfluence
		}
		firstErr = cmp.Or(firstErr, reconcile(ctx, key))
	}
	if !s.areLogsReconciled {
		err := s.reconcileLogs(ctx)
		s.areLogsReconciled, firstErr = err == nil, cmp.Or(firstErr, err)
	}
	err = s.answers.eachQuestionnaire(func(ref aggregateRef) error { return s.reconcileAnswers(ctx, ref) })
	firstErr = cmp.Or(firstErr, err)

	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.boxes, func(boxID string, _ *ballotBox) bool { // evict boxes whose key no longer exists
		hasKey := slices.ContainsFunc(keys, func(key *ballotBoxKey) bool { return key.boxID == boxID })
		return !hasKey
	})

	return firstErr
}

// purgeKeylessBoxes deletes the ballots of boxes whose key no longer exists. Such ballots remain if the process crashes
// in the middle of destroyBox.
func (s *Service) purgeKeylessBoxes(ctx context.Context) error {
	boxIDs, err := s.stream.boxIDs(ctx)
	if err != nil {
		return err
	}

	for id := range boxIDs {
		key, err := s.keys.find(ctx, id)
		if err == nil && key == nil {
			err = s.stream.purge(ctx, id)
		}
		if err != nil {
			return err
		}
	}

	return nil
}

// execute dispatches the commands for secret votes and anonymous answers. They need a secret key or the encrypted
// ballots, so they pass through this service before any of them reaches the service that writes the event log.
func (s *Service) execute(ctx context.Context, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	workspace, aggregateKey, err := aggregate.TargetOf(cmd)
	if err != nil {
		return nil, err
	}

	ref := aggregateRef{workspace, aggregateKey}
	switch cmd.Of.(type) {
	case *commandv1.Command_OpenVoting, *commandv1.Command_OpenQuestionnaire, *commandv1.Command_OpenInfluencePeriod:
		return s.openBox(ctx, ref, cmd)
	case *commandv1.Command_CastSecretBallot:
		return s.cast(ctx, ref, cmd)
	case *commandv1.Command_TakeBallotPaper:
		return s.issueToken(ctx, ref, cmd)
	case *commandv1.Command_CloseVoting:
		return s.closeVote(ctx, ref, cmd)
	case *commandv1.Command_GiveAnswerCodes:
		return s.issueCodes(ctx, ref, cmd)
	case *commandv1.Command_SubmitInfluence:
		return s.submitInfluence(ctx, ref, cmd)
	case *commandv1.Command_SubmitSecretAnswers:
		return s.submitAnswers(ctx, ref, cmd)
	case *commandv1.Command_CloseQuestionnaire:
		return s.closeQuestionnaire(ctx, ref, cmd)
	default:
		return nil, decider.Refuse("command/empty")
	}
}

func (s *Service) sendToLedger(
	ctx context.Context, workspace string, cmd *commandv1.Command,
) (*commandv1.Receipt, error) {
	batch := &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}}
	return bus.Call(ctx, s.conn, ledgercall.Commands(workspace), batch)
}

// asSystemCommand prepares a command that this service issues itself, not on behalf of a user. It sets a new command id
// and the system actor, which is called the clerk.
func asSystemCommand(cmd *commandv1.Command) *commandv1.Command {
	cmd.Id = uuid.NewV7().String()
	cmd.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	return cmd
}

// openBox handles a command that opens a secret vote, a questionnaire or a survey period. It stores the key of a new
// ballot box on disk, and sends cmd to the ledger with the public key attached. If the ledger refuses cmd, openBox
// destroys the key. If the ledger's answer is lost, the key stays until reconcileAll has checked the log.
func (s *Service) openBox(ctx context.Context, ref aggregateRef, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	isBlind := cmd.GetOpenVoting().GetBlind()
	if isBlind && !s.allowAnonymousTokens {
		return nil, decider.Refuse("ballots/blind-off")
	}

	key, err := s.keys.create(ctx, ref.workspace, ref.ID, s.clock())
	if err != nil {
		return nil, err
	}
	crashPoint("key")

	boxIDAndPublicKey := key.idAndPublicKey()
	boxIDAndPublicKey.InBackups = ref.Kind == aggregate.Questionnaire
	cmd.Box = &commandv1.BoxWork{Box: boxIDAndPublicKey}
	if isBlind {
		if boxIDAndPublicKey.PaperKey, err = key.secrets.newSigningKey(); err != nil {
			return nil, err
		}
	}

	receipt, err := s.sendToLedger(ctx, ref.workspace, cmd)
	if isDefiniteRefusal(err) {
		if err := s.keys.destroy(ctx, key.boxID); err != nil {
			s.logger.Warn("ballots: failed to destroy the key of a vote that did not open; will retry", "error", err)
		}
	}
	crashPoint("opened")

	return receipt, err
}

// isDefiniteRefusal reports whether err is a definite refusal by the ledger. It is false for transport errors such as a
// timeout, after which the command may or may not be in the log.
func isDefiniteRefusal(err error) bool {
	code := decider.CodeOf(err)
	return code != "" && !strings.HasPrefix(code, "bus/")
}

// findBox caches the box. paddedBytes is the length to which the box pads its ballots.
func (s *Service) findBox(ctx context.Context, id string, paddedBytes int) (*ballotBox, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.boxes[id] == nil {
		key, err := s.keys.find(ctx, id)
		if err != nil || key == nil {
			return nil, err
		}
		s.boxes[id] = s.newBox(key)
	}

	box := s.boxes[id]
	if box.paddedSize == 0 { // the start reads the boxes before it knows their votes
		box.paddedSize = paddedBytes
	}
	return box, nil
}

func (s *Service) newBox(key *ballotBoxKey) *ballotBox {
	box := &ballotBox{stream: s.stream, confirmed: s.confirmed, key: key, lacksBallots: &atomic.Bool{}}
	box.reset()
	return box
}

// The key goes first, so that the ballots are unreadable even if the process crashes in between.
func (s *Service) destroyBox(ctx context.Context, boxID string) error {
	s.mu.Lock()
	delete(s.boxes, boxID)
	s.mu.Unlock()

	if err := s.keys.destroy(ctx, boxID); err != nil {
		return err
	}
	crashPoint("key destroyed")

	if err := errors.Join(s.confirmed.remove(boxID), s.stream.purge(ctx, boxID)); err != nil {
		return err
	}
	crashPoint("purged")

	return nil
}

// turnout returns how many people have taken part in a secret vote or a questionnaire; req.Decision is the id of
// either. It also returns each requested participant's receipt, a hash that confirms that their ballot is stored. A
// participant without a ballot gets an empty receipt.
func (s *Service) turnout(ctx context.Context, req *ballotsv1.TurnoutRequest) (*ballotsv1.TurnoutResponse, error) {
	ref := aggregateRefByID(req.Workspace, req.Decision)
	if ref.Kind == aggregate.Questionnaire {
		return s.answerTurnout(ctx, ref, req.Participants)
	}

	_, box, err := s.loadVote(ctx, ref)
	if err != nil || box == nil {
		return &ballotsv1.TurnoutResponse{Receipts: make([]string, len(req.Participants))}, err
	}
	return box.turnout(ctx, req.Participants)
}

// isQuestionnaire reports whether id identifies a questionnaire ("initiative:questionnaire") and not a decision
// ("initiative:session:decision").
func isQuestionnaire(id string) bool { return strings.Count(id, ":") == 1 }

// The form of id determines whether that is a questionnaire or a decision.
func aggregateRefByID(workspace, id string) aggregateRef {
	if isQuestionnaire(id) {
		return aggregateRef{workspace, aggregate.Key{Kind: aggregate.Questionnaire, ID: id}}
	}
	return aggregateRef{workspace, aggregate.Key{Kind: aggregate.Decision, ID: id}}
}
