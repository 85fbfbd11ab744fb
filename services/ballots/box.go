package ballots

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// maxPutAttempts is how often putAll tries a write that conflicts with another process's write to the same ballot box.
const maxPutAttempts = 20

// storedBallot is one entry of a box: a ballot, or the answers of one respondent.
type storedBallot = ballotsv1.Paper

// incomingBallot is a ballot on its way into a box.
type incomingBallot struct {
	*storedBallot
	// waited is how long the ballot waited on its device. It is never stored.
	waited time.Duration
}

// datedBallot is a ballot that a box has accepted.
type datedBallot struct {
	*storedBallot
	// chosenAt is only in memory. For a ballot that is read from the stream it is the time of arrival, so a voter may
	// then have to repeat a later choice, but an older one never replaces it.
	chosenAt time.Time
}

// ballotBox collects the secret ballots of one vote, or the anonymous answers to one questionnaire or survey. The
// encrypted ballots are stored in a JetStream stream. The struct caches who has voted and their receipts, but never
// their choices.
type ballotBox struct {
	stream     *ballotStream
	confirmed  confirmedCounts
	key        *ballotBoxKey
	paddedSize int // length in bytes to which every ballot is padded
	// lacksBallots is the result of the last reading, for the health checks.
	lacksBallots *atomic.Bool

	// closeMu serializes counting and closing, and guards statsFailingSince.
	closeMu sync.Mutex
	// statsFailingSince is when a query for the statistics in a survey's result first failed, or zero.
	statsFailingSince time.Time

	answersMu        sync.Mutex // serializes writes of answers, so that the box and the answer files agree
	mirroredGroupSeq uint64     // the group's sequence at the last repair of those files; guarded by answersMu

	mu             sync.Mutex             // guards the fields below
	isCacheCurrent bool                   // true once all stored ballots have been read
	lastSequence   uint64                 // stream sequence of the last message read or written
	ballots        map[string]datedBallot // the current ballot of each participant, without the choice
	replacedCount  int                    // how many ballots those have replaced
	marks          map[string]answerMark  // the same entries, for the turnout of a questionnaire
	closeCommand   *commandv1.Command     // the command that closed the box; nil while it is open
}

// reset clears the cached ballots, so that the next load reads the ballot box from JetStream again. The caller must
// hold b.mu.
func (b *ballotBox) reset() {
	b.isCacheCurrent, b.lastSequence, b.replacedCount = false, 0, 0
	b.ballots, b.marks = map[string]datedBallot{}, map[string]answerMark{}
	b.closeCommand = nil
}

// readNewer reads the messages after b.lastSequence from the stream, updates the state of the box, and passes each
// decrypted ballot to visit. The caller must hold b.mu.
func (b *ballotBox) readNewer(ctx context.Context, visit func(*storedBallot)) error {
	noted := b.confirmed.read(b.key.boxID)
	for {
		msg, err := b.stream.next(ctx, b.key.boxID, b.lastSequence+1)
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			err = b.checkComplete(noted)
			b.isCacheCurrent = err == nil
			return err
		}
		if hasErrorCode(err, jetstream.JSErrCodeStreamNotFound) {
			return b.noteLostStream()
		}
		if err != nil {
			return fmt.Errorf("ballots: read ballots from the stream: %w", err)
		}

		if msg.Subject == closeSubject(b.key.boxID) {
			closeCommand := &commandv1.Command{}
			if err := proto.Unmarshal(msg.Data, closeCommand); err != nil {
				return fmt.Errorf("ballots: decode the command that closed the ballot box: %w", err)
			}
			b.lastSequence, b.closeCommand = msg.Sequence, closeCommand
			continue
		}

		ballots, err := b.key.secrets.openMessage(msg.Subject, msg.Data)
		if err != nil {
			return fmt.Errorf("ballots: decrypt ballot: %w", err)
		}
		for _, ballot := range ballots {
			visit(ballot)
			b.cacheBallot(ballot, msg.Sequence, msg.Time)
		}
	}
}

// cacheBallot records in memory that a participant has voted, without their choice. sequence is the ballot's position
// in the JetStream stream. The caller must hold b.mu.
func (b *ballotBox) cacheBallot(ballot *storedBallot, sequence uint64, chosenAt time.Time) {
	withoutChoice := &storedBallot{InPerson: ballot.InPerson, Receipt: ballot.Receipt, Replaced: ballot.Replaced}
	b.lastSequence = sequence
	b.replacedCount += len(ballot.Replaced) - len(b.ballots[ballot.Participant].GetReplaced())
	b.marks[ballot.Participant] = markOf(ballot, sequence)
	b.ballots[ballot.Participant] = datedBallot{withoutChoice, chosenAt}
}

// load reads the unread messages of the box from the stream, unless b.isCacheCurrent is set. If an earlier load timed
// out, it continues where that load stopped. This matters after a restart, when one request may be too short to read
// all ballots. The caller must hold b.mu.
func (b *ballotBox) load(ctx context.Context) error {
	if b.isCacheCurrent {
		return nil
	}
	return b.readNewer(ctx, func(*storedBallot) {})
}

// hasReceipt reports whether receipt belongs to ballot, or to one of the earlier ballots that it replaced. ballot may
// be nil.
func hasReceipt(ballot *storedBallot, receipt []byte) bool {
	oldReceiptPrefixes := ballot.GetReplaced() // the first bytes of the receipts of earlier ballots
	return bytes.Equal(ballot.GetReceipt(), receipt) || containsBytes(oldReceiptPrefixes, receipt[:receiptPrefixBytes])
}

func (b *ballotBox) hasReceipt(ctx context.Context, participant string, receipt []byte) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return err == nil && hasReceipt(b.ballots[participant].storedBallot, receipt), err
}

func (b *ballotBox) isLatestReceipt(ctx context.Context, participant string, receipt []byte) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return err == nil && bytes.Equal(b.ballots[participant].GetReceipt(), receipt), err
}

func (b *ballotBox) respondents(ctx context.Context) ([]string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return slices.Collect(maps.Keys(b.ballots)), err
}

// put stores a ballot. When put returns nil, the ballot is on disk and will be counted unless the participant replaces
// it.
func (b *ballotBox) put(ctx context.Context, ballot *storedBallot) error {
	return b.putAll(ctx, []incomingBallot{{storedBallot: ballot}})[0]
}

// putAll is like put, but stores several ballots with one write. The ballots must be in their order of arrival. It
// returns one error, or nil, for each ballot.
func (b *ballotBox) putAll(ctx context.Context, ballots []incomingBallot) []error {
	arrivedAt := time.Now() // not the service's clock, because it is compared with the times of the stream
	b.mu.Lock()
	defer b.mu.Unlock()

	failAll := func(err error) []error { return slices.Repeat([]error{err}, len(ballots)) }
	for range maxPutAttempts {
		if err := b.load(ctx); err != nil {
			return failAll(err)
		}

		accepted, refusals := b.admit(ballots, arrivedAt)
		if len(accepted) == 0 {
			return refusals
		}

		toStore := make([]*storedBallot, len(accepted))
		for i, ballot := range accepted {
			toStore[i] = ballot.storedBallot
		}
		subject, encrypted, err := b.key.secrets.sealMessage(b.key.boxID, toStore, b.paddedSize)
		if err != nil {
			return failAll(err)
		}

		ifBoxUnchanged := jetstream.WithExpectLastSequenceForSubject(b.lastSequence, allSubjects(b.key.boxID))
		ack, err := b.stream.publish(ctx, subject, encrypted, ifBoxUnchanged)
		if err == nil {
			for _, ballot := range accepted {
				b.cacheBallot(ballot.storedBallot, ack.Sequence, ballot.chosenAt)
			}
			b.confirmed.note(b.key.boxID, b.confirmedCount())
			crashPoint("ballot")
			return refusals
		}

		b.isCacheCurrent = false // after any error, read the box again before relying on its state
		if !isConflict(err) {
			return failAll(fmt.Errorf("ballots: store ballot: %w", err))
		}
		b.reset() // start from the beginning, because the conflict may mean that the stream lost messages
	}

	return failAll(decider.Refuse("eventlog/conflict"))
}

// admit decides which of the incoming ballots to store. accepted has the last valid ballot of each
// participant. refusals has an error, or nil, for each incoming ballot. The caller must hold b.mu.
func (b *ballotBox) admit(incoming []incomingBallot, now time.Time) (accepted []datedBallot, refusals []error) {
	latestByParticipant := map[string]datedBallot{}
	refusals = make([]error, len(incoming))
	for i, ballot := range incoming {
		earlier := cmp.Or(latestByParticipant[ballot.Participant], b.ballots[ballot.Participant])
		chosenAt := now.Add(-ballot.waited)
		switch {
		case hasReceipt(earlier.storedBallot, ballot.Receipt): // a retry, which is neither stored again nor refused
			continue
		case b.closeCommand != nil:
			refusals[i] = errVoteOver
		case ballot.waited > 0 && earlier.chosenAt.After(chosenAt):
			refusals[i] = decision.ErrOvertaken
		case earlier.storedBallot != nil: // Replaced keeps the start of each old receipt, to detect late retries
			refusals[i] = checkReplacement(earlier.storedBallot, ballot.storedBallot)
			ballot.Replaced = append(slices.Clone(earlier.Replaced), earlier.Receipt[:receiptPrefixBytes])
		}

		if refusals[i] == nil {
			latestByParticipant[ballot.Participant] = datedBallot{ballot.storedBallot, chosenAt}
		}
	}

	return slices.Collect(maps.Values(latestByParticipant)), refusals
}

// checkReplacement returns an error if the ballot next may not replace the same participant's earlier ballot. A
// participant's own ballot (InPerson) cannot be replaced by their proxy. A ballot can be changed at most
// maxBallotChanges times.
func checkReplacement(earlier, next *storedBallot) error {
	if earlier.InPerson && !next.InPerson {
		return decider.Refuse("decision/own-ballot", "participant", next.Participant)
	}
	if len(earlier.Replaced) == maxBallotChanges {
		return decider.Refuse("ballots/changed-too-often")
	}
	return nil
}

// writeMarker closes the ballot box by appending a final message, the close marker, to its JetStream stream. The marker
// contains closeCommand, so that any process can finish the close after a crash. An existing marker is kept.
func (b *ballotBox) writeMarker(ctx context.Context, closeCommand *commandv1.Command) error {
	data, err := marshal(closeCommand)
	if err != nil {
		return err
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.isCacheCurrent = false // makes the next load read the marker
	if err := b.stream.markClosed(ctx, b.key.boxID, data); err != nil {
		return err
	}
	crashPoint("marker")

	return nil
}

func (b *ballotBox) isClosed(ctx context.Context) (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.load(ctx)
	return b.closeCommand != nil, err
}

// readClosed decrypts a closed ballot box. It returns the last ballot of each participant, in the order of the stream,
// and the command that closed the box. If that command is missing, there is nothing to count, and readClosed returns
// errVoteOver, whose code means "not open".
func (b *ballotBox) readClosed(
	ctx context.Context,
) (ballots []*storedBallot, closeCmd *commandv1.Command, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.reset()
	latestByParticipant := map[string]*storedBallot{}
	err = b.readNewer(ctx, func(p *storedBallot) {
		ballots = append(ballots, p)
		latestByParticipant[p.Participant] = p
	})
	if err != nil {
		return nil, nil, err
	}
	if b.closeCommand == nil || b.closeCommand.Of == nil {
		return nil, nil, errVoteOver // the box was never closed, or was purged without a close command
	}

	// Drop replaced ballots. They remain in the stream if they share a message with other ballots.
	wasReplaced := func(p *storedBallot) bool { return latestByParticipant[p.Participant] != p }
	return slices.DeleteFunc(ballots, wasReplaced), proto.CloneOf(b.closeCommand), nil
}

// turnout returns the number of ballots in the box, and the hexadecimal receipt of each requested participant (""
// without a ballot).
func (b *ballotBox) turnout(ctx context.Context, participants []string) (*ballotsv1.TurnoutResponse, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if err := b.load(ctx); err != nil {
		return nil, err
	}

	resp := &ballotsv1.TurnoutResponse{Ballots: uint32(len(b.ballots))}
	for _, participant := range participants {
		resp.Receipts = append(resp.Receipts, hex.EncodeToString(b.ballots[participant].GetReceipt()))
	}

	return resp, nil
}
