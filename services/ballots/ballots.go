// Package ballots stores the ballots of secret votes outside the log. It encrypts each ballot when it arrives. When
// the vote closes, it decrypts and counts all ballots, separately from the names of the voters, and destroys the
// key.
//
//	OpenVoting ──► new key on disk ──► ledger: commit with the public key
//	CastSecretBallot ──► check the rules ──► encrypt ──► stream BOX, which keeps the last ballot of each voter
//	CloseVoting ──► close marker ──► read, decrypt, sort ──► ledger: one commit ──► destroy the key ──► purge BOX
//
// Guarantees: a client gets a receipt only after the ballot is on disk. The count includes every ballot accepted
// before the marker, and none after it. A ballot sent again gets the same receipt and counts once (INV-08, INV-09).
// The log gets one commit, which does not reveal who chose what (INV-14). After the close no remaining key decrypts
// a ballot (INV-15), and all ballots of a vote have the same length (INV-17). Every step is idempotent: a restart
// completes interrupted ones. A vote whose key is lost is annulled, never counted in part.
//
// Who may vote, the count, and what the result reveals are in pkg/domain/decision (secret.go). blind.go has the
// votes in which this service does not learn whose ballot it stores. DESIGN.md gives the reasons.
package ballots

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// reconcileInterval is how often the service retries votes whose close was interrupted, for example because the
	// ledger was unavailable.
	reconcileInterval = 5 * time.Second
	// pendingKeyTTL is how long a key is kept while the log has no opening for it: longer than any command can take.
	pendingKeyTTL = 2 * bus.AnswerWithin
)

// Refusals of this service. Both are final: the vote must be held again, or is over.
var (
	errKeyLost = decider.Refuse("ballots/key-lost")
	errOver    = decider.Refuse("decision/not-open")
)

type Options struct {
	// Conn connects to the other services; Box has access to the stream of encrypted ballots.
	Conn, Box *nats.Conn
	// Dir is the folder of the vote keys. Backups must not include it.
	Dir string
	// AnswersDir is the folder of whole answers without names. Backups include it.
	AnswersDir string
	// KEK encrypts the vote keys and those answers.
	KEK *vault.KEK
	// Mirror stores the vote keys on a second machine before a vote opens. Nil: there is none.
	Mirror sqlite.Mirror
	// Clock returns the current time. Nil means the system clock.
	Clock   func() time.Time
	Version string
	Logger  *slog.Logger
	// Replicas is the number of servers of a cluster that store the encrypted ballots. 0 means 1.
	Replicas int
	// Blind allows opening blind votes. Those that are open go on without it.
	Blind bool
	// TakenOver says that the service ran on another machine until now. Start then waits only for the stream of ballots.
	TakenOver bool
}

type Service struct {
	conn   *nats.Conn
	log    *eventlog.Log
	keys   *keyStore
	urn    *ballotStream
	folds  folds
	clock  func() time.Time
	logger *slog.Logger
	blind  bool

	mu    sync.Mutex // guards boxes
	boxes map[string]*box

	answers   answerFiles
	replacing sync.Mutex // one lost box at a time

	stop    func()
	changes *nats.Subscription
	wakeup  chan struct{}
	cancel  context.CancelFunc
	done    chan struct{}
}

// crashPoint is called at each point where a crash could interrupt the work. Tests kill the process there.
var crashPoint = func(string) {}

// Start completes what an earlier process left unfinished, and then handles requests until Stop.
func Start(ctx context.Context, o Options) (*Service, error) {
	s := &Service{
		conn: o.Conn, clock: o.Clock, logger: o.Logger, boxes: map[string]*box{}, wakeup: make(chan struct{}, 1),
		done: make(chan struct{}), answers: answerFiles{o.AnswersDir, o.KEK, o.Mirror, &sync.RWMutex{}}, blind: o.Blind,
	}
	if s.clock == nil {
		s.clock = time.Now
	}
	if s.logger == nil {
		s.logger = slog.Default()
	}

	var err error
	if s.log, err = eventlog.New(o.Conn); err != nil {
		return nil, err
	}

	s.folds.log = s.log
	if s.urn, err = openBallotStream(ctx, o); err != nil {
		return nil, err
	}
	if s.keys, err = openKeys(o.Dir, o.KEK, o.Mirror); err != nil {
		return nil, err
	}

	if o.TakenOver { // one department whose log has no leader yet would delay all others
		s.wake()
	} else if err := s.reconcileAll(ctx); err != nil {
		s.logger.Warn("ballots: a vote that was being closed waits for the log; it is tried again", "error", err)
	}

	if err := s.sweep(ctx); err != nil {
		return nil, fmt.Errorf("ballots: %w", err)
	}
	if s.changes, err = o.Conn.Subscribe("changed.*.*", func(*nats.Msg) { s.wake() }); err != nil {
		return nil, fmt.Errorf("ballots: %w", err)
	}

	unreadable := decider.Refuse("command/unreadable")
	s.stop, err = bus.Serve(o.Conn, bus.Ballots, o.Version, map[string]bus.Handler{
		"ballots.do": bus.Typed(s.do, unreadable), "ballots.turnout": bus.Typed(s.turnout, unreadable),
		"ballots.code": bus.Typed(s.lookUpCode, unreadable), "ballots.paper": bus.Typed(s.castPaper, unreadable),
	})
	if err != nil {
		return nil, err
	}

	ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	go s.watch(ctx)
	return s, nil
}

// Stop waits for requests in progress and closes the key store.
func (s *Service) Stop() error {
	s.stop()
	_ = s.changes.Unsubscribe() // the connection closes anyway
	s.cancel()
	<-s.done
	return s.keys.close()
}

func (s *Service) wake() {
	select {
	case s.wakeup <- struct{}{}:
	default:
	}
}

// watch completes interrupted closes, and discards keys and ballots of votes that ended without this service:
// closed by another process, cancelled or struck.
func (s *Service) watch(ctx context.Context) {
	defer close(s.done)

	again := time.NewTicker(reconcileInterval)
	defer again.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-again.C:
		case <-s.wakeup:
		}
		if err := s.reconcileAll(ctx); err != nil && ctx.Err() == nil {
			s.logger.Warn("ballots: a vote cannot be settled now; it is tried again", "error", err)
		}
	}
}

// do handles the commands that need keys or ballots. The ledger cannot execute these alone.
func (s *Service) do(ctx context.Context, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	ws, key, err := aggregate.Of(cmd)
	if err != nil {
		return nil, err
	}

	switch {
	case cmd.GetOpenVoting() != nil:
		return s.open(ctx, ws, key, cmd)
	case cmd.GetCastSecretBallot() != nil:
		return s.cast(ctx, ws, key, cmd)
	case cmd.GetTakeBallotPaper() != nil:
		return s.issuePaper(ctx, ws, key, cmd)
	case cmd.GetCloseVoting() != nil:
		return s.close(ctx, ws, key, cmd)
	case cmd.GetGivePaperCodes() != nil, cmd.GetGiveAnswerCodes() != nil:
		return s.issueCodes(ctx, ws, key, cmd)
	// As for a vote: first the key, then the commit.
	case cmd.GetOpenQuestionnaire() != nil, cmd.GetOpenInfluencePeriod() != nil:
		return s.open(ctx, ws, key, cmd)
	case cmd.GetSubmitInfluence() != nil:
		return s.submitInfluence(ctx, ws, key, cmd)
	case cmd.GetSubmitSecretAnswers() != nil:
		return s.submit(ctx, ws, key, cmd)
	case cmd.GetCloseQuestionnaire() != nil:
		return s.closeQuestionnaire(ctx, ws, key, cmd)
	}

	return nil, decider.Refuse("command/empty")
}

// record sends a command to the ledger.
func (s *Service) record(ctx context.Context, ws string, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	receipt := &commandv1.Receipt{}
	return receipt, bus.Request(ctx, s.conn, "cmd."+ws, &commandv1.CommandBatch{Commands: []*commandv1.Command{cmd}}, receipt)
}

// open stores the key of a vote on disk and then records the opening. If the ledger refuses, open destroys the key.
// If the outcome is unknown, the key stays until settle decides.
func (s *Service) open(ctx context.Context, ws string, of aggregate.Key, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	blind := cmd.GetOpenVoting().GetBlind()
	if blind && !s.blind {
		return nil, errBlindOff
	}

	v, err := s.keys.make(ctx, ws, of.ID, s.clock())
	if err != nil {
		return nil, err
	}

	crashPoint("key")
	cmd.Box = &commandv1.BoxWork{Box: &eventv1.Box{Id: v.box, Key: v.secret.public()}}
	if blind {
		if cmd.Box.Box.PaperKey, err = v.secret.newPaperKey(); err != nil {
			return nil, err
		}
	}

	receipt, err := s.record(ctx, ws, cmd)
	if nothingRecorded(err) {
		if err := s.keys.destroy(ctx, v.box); err != nil {
			s.logger.Warn("ballots: the key of a vote that was not opened is still there; it goes later", "error", err)
		}
	}

	crashPoint("opened")
	return receipt, err
}

// nothingRecorded reports whether err proves that nothing was recorded. After a timeout, for example, the ledger may
// have recorded the command.
func nothingRecorded(err error) bool {
	code := decider.CodeOf(err)
	return code != "" && !strings.HasPrefix(code, "bus/")
}

// vote returns a decision, including who is present, and its open ballot box. The box is nil when the vote is not
// secret or not open. If the key of an open vote is missing, vote annuls the vote.
func (s *Service) vote(ctx context.Context, ws string, of aggregate.Key) (*decision.State, *box, error) {
	d, err := s.folds.decision(ctx, ws, of)
	if err != nil {
		return nil, nil, err
	}

	if d.Box == nil || d.Phase != decision.Open {
		return d, nil, nil
	}

	b, err := s.box(ctx, d)
	if err != nil {
		return nil, nil, err
	}

	if b != nil {
		return d, b, nil
	}

	// The service destroys a key only after the log has the end of the vote. If the log still says "open" now, the
	// key is lost.
	if d, err = s.folds.decision(ctx, ws, of); err != nil || d.Phase != decision.Open {
		return d, nil, err
	}

	return nil, nil, s.annul(ctx, ws, of)
}

// box returns the open box of a vote, or nil if its key is missing.
func (s *Service) box(ctx context.Context, d *decision.State) (*box, error) {
	size := paddedSize(d.OptionIDs())
	if d.Blind() {
		size += paperBytes
	}
	return s.boxOf(ctx, d.Box.Id, size)
}

// boxOf returns an open box by its id, or nil if its key is missing. size is the padded length of its ballots.
func (s *Service) boxOf(ctx context.Context, id string, size int) (*box, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if b := s.boxes[id]; b != nil {
		return b, nil
	}

	v, err := s.keys.find(ctx, id)
	if err != nil || v == nil {
		return nil, err
	}

	b := newBox(s.urn, v, size)
	s.boxes[id] = b
	return b, nil
}

// annul cancels a vote whose key is lost. It returns errKeyLost for the client that sent the request.
func (s *Service) annul(ctx context.Context, ws string, of aggregate.Key) error {
	id, err := uuid.NewV7()
	if err != nil {
		return err
	}

	s.logger.Error("ballots: the key of a secret vote is lost; the vote is annulled and has to be held again", "decision", of.ID)
	_, err = s.record(ctx, ws, &commandv1.Command{Id: id.String(), Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}, Correlation: bus.Correlation(ctx),
		Box: &commandv1.BoxWork{KeyLost: true}, Of: &commandv1.Command_CancelVoting{CancelVoting: &commandv1.CancelVoting{Workspace: ws, Decision: of.ID}}})
	if err != nil {
		return err
	}

	return errKeyLost
}

// ballotReceipt derives a ballot's receipt from the vote and the command id only. So the service can return it again
// after the ballots are deleted, and it reveals nothing about the choice.
func ballotReceipt(box, command string) []byte {
	sum := sha256.Sum256([]byte("tavolo/receipt/1\x00" + box + "\x00" + command))
	return sum[:receiptBytes]
}

// cast stores a ballot. A ballot that is already stored gets the same receipt again, even after the close.
func (s *Service) cast(ctx context.Context, ws string, of aggregate.Key, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	d, b, err := s.vote(ctx, ws, of)
	if err != nil {
		return nil, err
	}

	receipt := ballotReceipt(d.Box.GetId(), cmd.Id)
	answer := &commandv1.Receipt{Ballot: proto.String(hex.EncodeToString(receipt))}
	if b == nil {
		if wasCounted(d, receipt) {
			return answer, nil
		}
		_, err := s.folds.decide(ctx, ws, of, cmd, s.clock())
		return nil, firstError(err, errOver)
	}

	c := cmd.GetCastSecretBallot()
	there, err := b.has(ctx, c.Participant, receipt)
	if err != nil || there {
		return answer, err
	}

	now, err := s.folds.decide(ctx, ws, of, cmd, s.clock())
	if err != nil {
		return nil, err
	}

	code := cmd.Box.GetCode()
	if len(code) > 0 {
		if err := s.checkCode(ctx, ws, of, b, c.Participant, code); err != nil {
			return nil, err
		}
		code = code[:codeBytes]
	}

	selection, err := now.SelectionKept(c.Selection)
	if err != nil {
		return nil, err
	}

	paper := &ballotsv1.Paper{Participant: c.Participant, Choice: c.Choice, Selection: selection, InPerson: cmd.Actor.GetParticipant() == c.Participant, Receipt: receipt, Code: code}
	if err := b.put(ctx, paper); err != nil {
		return nil, err
	}

	s.announceBallot(ws, of)
	return answer, nil
}

// wasCounted reports whether the closed vote lists this receipt.
func wasCounted(d *decision.State, receipt []byte) bool {
	return slices.ContainsFunc(d.Opened.GetReceipts(), func(r []byte) bool { return string(r) == string(receipt) })
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// announceBallot notifies clients that the number of ballots has changed. It ignores errors: clients can do without
// this notice.
func (s *Service) announceBallot(ws string, of aggregate.Key) {
	home, _ := of.InitiativeKey()
	m := nats.NewMsg("changed." + ws + "." + home.ID)
	m.Header.Set(bus.HeaderCalm, "1")
	_ = s.conn.PublishMsg(m)
}

// close ends the vote. It writes the close marker, after which the box accepts no ballot. All later steps are
// repeated until the log has the result.
func (s *Service) close(ctx context.Context, ws string, of aggregate.Key, cmd *commandv1.Command) (*commandv1.Receipt, error) {
	_, b, err := s.vote(ctx, ws, of)
	if err != nil {
		return nil, err
	}

	if b == nil { // the vote is over; the ledger returns the receipt or the refusal
		return s.record(ctx, ws, cmd)
	}
	if err := b.writeMarker(ctx, cmd); err != nil {
		return nil, err
	}

	crashPoint("marker")
	receipt, err := s.finish(ctx, ws, of, b)
	if errors.Is(err, errOver) { // another request closed it at the same moment
		return s.record(ctx, ws, cmd)
	}

	return receipt, err
}

// finish counts the ballots of a closed box, records the result and destroys the key and the ballots.
func (s *Service) finish(ctx context.Context, ws string, of aggregate.Key, b *box) (*commandv1.Receipt, error) {
	b.finishing.Lock()
	defer b.finishing.Unlock()

	papers, closing, err := b.readClosed(ctx)
	if err != nil {
		return nil, err
	}

	d, err := s.folds.decision(ctx, ws, of)
	if err != nil {
		return nil, err
	}

	if d.Phase == decision.Open && d.Box.GetId() == b.vote.box {
		drawn := make([]decision.SecretBallot, len(papers))
		for i, p := range papers {
			drawn[i] = decision.SecretBallot{
				Participant: p.Participant, Choice: p.Choice, Selection: p.Selection, InPerson: p.InPerson, Receipt: p.Receipt,
				Paper: p.BallotPaper,
			}
		}
		closing.Box = &commandv1.BoxWork{Drawn: d.Draw(drawn)}
	}

	receipt, err := s.record(ctx, ws, closing) // always the first closing command, whichever process finishes
	if err != nil {
		return nil, err
	}

	crashPoint("recorded")
	if err := s.discard(ctx, b.vote.box); err != nil {
		s.logger.Error("ballots: the key of a vote that is over is still there; it is tried again", "error", err)
	}

	return receipt, nil
}

// discard destroys the key of a finished vote and then purges its ballots, which no key can decrypt any more.
func (s *Service) discard(ctx context.Context, box string) error {
	s.mu.Lock()
	delete(s.boxes, box)
	s.mu.Unlock()

	if err := s.keys.destroy(ctx, box); err != nil {
		return err
	}

	crashPoint("key destroyed")
	if err := s.urn.purge(ctx, box); err != nil {
		return err
	}

	crashPoint("purged")
	return nil
}

// reconcileAll compares every stored key with the state of its vote in the log, and completes or discards it.
func (s *Service) reconcileAll(ctx context.Context) error {
	votes, err := s.keys.all(ctx)
	if err != nil {
		return err
	}

	first := s.deleteFinishedCodes(ctx)
	for _, v := range votes {
		first = firstError(first, s.reconcile(ctx, v))
	}

	first = firstError(first, s.reconcileAnswers(ctx))
	s.mu.Lock()
	defer s.mu.Unlock()

	for id := range s.boxes { // another process destroyed the key: drop it from memory too
		if !slices.ContainsFunc(votes, func(v *voteKey) bool { return v.box == id }) {
			delete(s.boxes, id)
		}
	}

	return first
}

func (s *Service) reconcile(ctx context.Context, v *voteKey) error {
	switch {
	case isQuestionnaire(v.decision):
		return s.reconcileQuestionnaire(ctx, v)
	case v.decision == v.workspace:
		return s.reconcileInfluence(ctx, v)
	}

	of := aggregate.Key{Kind: aggregate.Decision, ID: v.decision}
	d, err := s.folds.decision(ctx, v.workspace, of)
	if err != nil {
		return err
	}

	mine := d.Box.GetId() == v.box
	switch {
	case mine && d.Phase == decision.Open:
		b, err := s.box(ctx, d)
		if err != nil || b == nil {
			return err
		}
		if shut, err := b.isClosed(ctx); err != nil || !shut {
			return err
		}
		_, err = s.finish(ctx, v.workspace, of, b)
		return err
	// closed or cancelled; opened with another key; never opened, or struck
	case mine, d.Box != nil, s.clock().Sub(v.created) > pendingKeyTTL:
		return s.discard(ctx, v.box)
	}

	return nil
}

// sweep purges ballots whose key is already destroyed, after a crash between the two steps.
func (s *Service) sweep(ctx context.Context) error {
	there, err := s.urn.boxes(ctx)
	if err != nil {
		return err
	}

	for _, id := range there {
		if v, err := s.keys.find(ctx, id); err != nil {
			return err
		} else if v == nil {
			if err := s.urn.purge(ctx, id); err != nil {
				return err
			}
		}
	}

	return nil
}

// turnout returns the number of ballots, and the receipts of the requested participants.
func (s *Service) turnout(ctx context.Context, q *ballotsv1.TurnoutRequest) (*ballotsv1.TurnoutResponse, error) {
	if isQuestionnaire(q.Decision) {
		of := aggregate.Key{Kind: aggregate.Questionnaire, ID: q.Decision}
		asked, b, err := s.openQuestionnaire(ctx, q.Workspace, of)
		if err != nil || b == nil {
			return &ballotsv1.TurnoutResponse{Receipts: make([]string, len(q.Participants))}, err
		}

		earlier, err := s.earlierAnswers(ctx, q.Workspace, of, asked, b)
		if err != nil {
			return nil, err
		}

		turnout, err := b.turnout(ctx, q.Participants)
		if err == nil {
			turnout.Ballots += uint32(len(earlier))
		}

		return turnout, err
	}

	_, b, err := s.vote(ctx, q.Workspace, aggregate.Key{Kind: aggregate.Decision, ID: q.Decision})
	if err != nil || b == nil {
		return &ballotsv1.TurnoutResponse{Receipts: make([]string, len(q.Participants))}, err
	}

	return b.turnout(ctx, q.Participants)
}

// marshal encodes m deterministically, so that a repeated message has the same bytes.
func marshal(m proto.Message) ([]byte, error) {
	return proto.MarshalOptions{Deterministic: true}.Marshal(m)
}
