package clerk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/streamwrite"
)

// The stream TIMERS holds the state that must survive a restart of the clerk. Message schedules (NATS ADR-51) let
// the server keep the time.
//
//	timer.at.<workspace>.<decision>             a waiting timer; the server removes it when it fires
//	timer.due.<workspace>.<decision>            a fired timer, until it is acknowledged
//	timer.at.<workspace>.<decision>.<sequence>  a waiting timer for the settlement or the implementation date
//	                                            that the commit with this sequence introduced
//	timer.at.<workspace>.<decision>.wait        a waiting timer for the long wait of a request
//	timer.position.<workspace>                  the last commit read from the log
//
// The ids are the same as in the subjects of the log.

const (
	// streamTimers is the name of the JetStream stream that stores the timers.
	streamTimers = "TIMERS"
	// firedConsumerName is the name of the durable consumer that delivers fired timers.
	firedConsumerName = "clerk"
	// pendingPrefix is the subject prefix of timers that have not fired yet.
	pendingPrefix = "timer.at."
	// firedSubjectPrefix is the subject prefix under which the NATS server republishes a timer when it fires.
	firedSubjectPrefix = "timer.due."
	// positionPrefix is the subject prefix of the messages that store how far each event log has been read.
	positionPrefix = "timer.position."
)

const (
	// CodeTimersMisconfigured is the error code for a TIMERS stream whose settings could lose timers. Start fails
	// instead of changing the settings.
	CodeTimersMisconfigured = "clerk/timers-drift"
	// CodeTimersUnavailable is the error code for a failure to open or create the timer stream on the NATS server.
	CodeTimersUnavailable = "clerk/timers-unavailable"
	// CodeTimerUnreadable is the error code for a timer message that cannot be decoded. The error includes the
	// message's subject.
	CodeTimerUnreadable = "clerk/timer-unreadable"
)

const (
	// ackWait is how long the NATS server waits for an acknowledgement before it redelivers a timer. It must be longer
	// than all retries of one delivery together.
	ackWait = time.Minute
	// maxAckPending limits the number of unacknowledged timers, including those that wait for a retry. It is high so
	// that timers that keep failing do not block the others. The clerk still handles one timer at a time.
	maxAckPending = 10_000
)

// latestDeadline is the latest time for which a timer can be set, because the NATS server stores times as int64
// nanoseconds since 1970.
var latestDeadline = time.Unix(0, math.MaxInt64)

// timersConfig is the required configuration of the TIMERS stream. Work-queue retention deletes a timer once it is
// acknowledged, and keeps messages that have no consumer. With one message per subject, the timer of a reopened vote
// replaces the earlier timer.
var timersConfig = jetstream.StreamConfig{
	Name:              streamTimers,
	Subjects:          []string{"timer.>"},
	Retention:         jetstream.WorkQueuePolicy,
	Storage:           jetstream.FileStorage,
	MaxMsgsPerSubject: 1,
	Discard:           jetstream.DiscardOld,
	AllowRollup:       true, // required for schedules
	AllowMsgSchedules: true,
	AllowDirect:       true,
}

// timer is the payload of a scheduled message about a decision. When it fires, this service closes a vote (OpenedSeq),
// ends a dispute (ProposedSeq), breaks a tie (TiedSeq), or notes a missed implementation date (DueDateSeq) or a long
// wait (WaitingSeq). Exactly one of these fields is non-zero, unless the timer is about a session (MeetingSeq).
type timer struct {
	// workspace and decision are not in the payload. They are parsed from the message's NATS subject.
	workspace, decision string
	// OpenedSeq is the sequence of the commit that opened the vote. The deadline itself is not stored; the clerk reads
	// it from the event log when the timer fires.
	OpenedSeq uint64 `json:"opened,omitempty"`
	// ProposedSeq and ContestedBy are set only if the timer is about a disputed decision. ProposedSeq is the sequence
	// of the commit that offered a settlement. ContestedBy is the id of the participant who raised the dispute.
	ProposedSeq uint64 `json:"proposed,omitempty"`
	ContestedBy string `json:"contested_by,omitempty"`
	// TiedSeq is the sequence of the commit that closed a tied vote. The timer starts a random draw to break the tie.
	TiedSeq uint64 `json:"closed,omitempty"`
	// DueDateSeq is the sequence of the commit that set the promised date for implementing the decision.
	DueDateSeq uint64 `json:"promised,omitempty"`
	// WaitingSeq is the sequence of a commit after which a request waited for its answer.
	WaitingSeq uint64 `json:"waiting,omitempty"`
	// MeetingSeq is the sequence of the commit that opened a session or approved its minutes. decision is then the id of
	// that session, and the timer counts the answers about agreements.
	MeetingSeq uint64 `json:"meeting,omitempty"`
	// Correlation is the correlation id of the commit that set the timer. The timer's command gets the same id.
	Correlation string `json:"correlation,omitempty"`
}

// subjectSuffix returns "<workspace>.<decision>", the end of the timer's NATS subject. A timer replaces any earlier
// timer with the same subject. Timers for settlements and implementation dates must not replace other timers, so their
// suffix also has the commit's sequence.
func (t timer) subjectSuffix() string {
	suffix := t.workspace + "." + t.decision
	if t.WaitingSeq > 0 {
		return suffix + ".wait"
	}
	if t.ProposedSeq > 0 || t.DueDateSeq > 0 || t.MeetingSeq > 0 {
		suffix += "." + strconv.FormatUint(t.sequence(), 10)
	}
	return suffix
}

// sequence relies on only one of the timer's sequences being non-zero.
func (t timer) sequence() uint64 {
	return max(t.OpenedSeq, t.ProposedSeq, t.TiedSeq, t.DueDateSeq, t.WaitingSeq, t.MeetingSeq)
}

// id returns a unique id for the timer, of the form "timer.due.<workspace>.<decision>[.<sequence>]@<sequence>". It is
// recorded as the causation id of the commits that the timer causes.
func (t timer) id() string {
	return firedSubjectPrefix + t.subjectSuffix() + "@" + strconv.FormatUint(t.sequence(), 10)
}

// decodeTimer parses the message of a fired timer, whose subject is timer.due.<workspace>.<decision>[.<sequence>]. It
// fails with CodeTimerUnreadable.
func decodeTimer(subject string, data []byte) (timer, error) {
	ws, rest, hasDecision := strings.Cut(strings.TrimPrefix(subject, firedSubjectPrefix), ".")
	decision, _, _ := strings.Cut(rest, ".")

	t := timer{workspace: ws, decision: decision}
	err := json.Unmarshal(data, &t)
	if !hasDecision || err != nil || t.sequence() == 0 {
		return timer{}, decider.Refuse(CodeTimerUnreadable, "subject", subject)
	}

	return t, nil
}

// position identifies the last commit that the clerk has read from an event log, by sequence and commit id.
type position struct {
	Seq    uint64 `json:"seq"`
	Commit string `json:"commit"`
}

// timers gives access to the TIMERS stream and to its consumer of fired timers.
type timers struct {
	js            jetstream.JetStream
	stream        jetstream.Stream
	firedConsumer jetstream.Consumer
}

func openTimers(ctx context.Context, nc *nats.Conn, replicas int) (*timers, error) {
	js, err := jetstream.New(nc)
	if err != nil {
		return nil, fmt.Errorf("clerk: create JetStream client for the timer stream: %w", err)
	}

	t := &timers{js: js}
	config := timersConfig
	config.Replicas = max(1, replicas)

	t.stream, err = bus.AwaitLeader(ctx, nc, func(ctx context.Context) (jetstream.Stream, error) {
		return js.CreateStream(ctx, config)
	})
	if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
		if t.stream, err = js.Stream(ctx, streamTimers); err == nil {
			err = checkTimersConfig(t.stream.CachedInfo().Config)
		}
	}
	if err != nil {
		return nil, wrapStreamError(err)
	}

	firedConsumerConfig := jetstream.ConsumerConfig{
		Durable:       firedConsumerName,
		FilterSubject: firedSubjectPrefix + ">",
		AckPolicy:     jetstream.AckExplicitPolicy,
		AckWait:       ackWait,
		MaxDeliver:    -1, // unlimited
		MaxAckPending: maxAckPending,
	}
	t.firedConsumer, err = bus.AwaitLeader(ctx, nc, func(ctx context.Context) (jetstream.Consumer, error) {
		return t.stream.CreateOrUpdateConsumer(ctx, firedConsumerConfig)
	})
	if err != nil {
		return nil, wrapStreamError(err)
	}

	return t, nil
}

// checkTimersConfig ignores replicas and placement, which the operator may choose.
func checkTimersConfig(actual jetstream.StreamConfig) error {
	want := timersConfig
	sameStorage := slices.Equal(actual.Subjects, want.Subjects) && actual.Storage == want.Storage
	sameRetention := actual.Retention == want.Retention && actual.Discard == want.Discard &&
		actual.MaxMsgsPerSubject == want.MaxMsgsPerSubject
	hasNoLimits := actual.MaxAge == 0 && actual.MaxMsgs <= 0 && actual.MaxBytes <= 0
	// Schedules fire the timers, and direct gets read the stored log positions. A sealed stream is read-only.
	hasNeededFeatures := actual.AllowMsgSchedules && actual.AllowDirect && !actual.Sealed
	if sameStorage && sameRetention && hasNoLimits && hasNeededFeatures {
		return nil
	}

	return fmt.Errorf("%w: the stream %s has the wrong subjects, storage, retention, limits or features; "+
		"stop the clerk service everywhere and delete the stream; the next start rebuilds it from the event log",
		decider.Refuse(CodeTimersMisconfigured), streamTimers)
}

// An error that already has a code is returned unchanged.
func wrapStreamError(err error) error {
	if decider.CodeOf(err) != "" {
		return err
	}
	return fmt.Errorf("%w: failed to open the timer stream; check the NATS server's log and restart the clerk: %w",
		decider.Refuse(CodeTimersUnavailable), err)
}

// If the deadline has passed, the timer fires soon.
func (ts *timers) set(ctx context.Context, t timer, deadline time.Time) error {
	data, err := json.Marshal(t)
	if err != nil {
		return fmt.Errorf("clerk: encode deadline timer as JSON: %w", err)
	}

	// The server stores times as int64 nanoseconds, which a time before the year 1678 would overflow.
	if epoch := time.Unix(0, 0); deadline.Before(epoch) {
		deadline = epoch
	}

	msg := nats.NewMsg(pendingPrefix + t.subjectSuffix())
	msg.Data = data
	// Set the headers by hand, because jetstream.WithScheduleAt truncates to seconds and so fires too early.
	msg.Header.Set(jetstream.ScheduleHeader, "@at "+deadline.UTC().Format(time.RFC3339Nano))
	msg.Header.Set(jetstream.ScheduleTargetHeader, firedSubjectPrefix+t.subjectSuffix())

	if err := ts.publish(ctx, msg); err != nil {
		return fmt.Errorf("clerk: schedule deadline timer %s on the NATS server: %w", t.id(), err)
	}

	return nil
}

func (ts *timers) publish(ctx context.Context, msg *nats.Msg) error {
	attempt := streamwrite.Begin(ts.js.Conn(), ts.js.Conn(), streamTimers)
	_, err := ts.js.PublishMsg(ctx, msg)
	attempt.End(err)
	return err
}

func (ts *timers) storePosition(ctx context.Context, ws string, p position) error {
	data, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("clerk: encode event log position: %w", err)
	}

	if err := ts.publish(ctx, &nats.Msg{Subject: positionPrefix + ws, Data: data}); err != nil {
		return fmt.Errorf("clerk: store the event log position of workspace %s: %w", ws, err)
	}

	return nil
}

// loadPosition returns the zero position if none is stored or the stored one is unreadable.
func (ts *timers) loadPosition(ctx context.Context, ws string) (position, error) {
	msg, err := ts.stream.GetLastMsgForSubject(ctx, positionPrefix+ws)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return position{}, nil
	}
	if err != nil {
		return position{}, fmt.Errorf("clerk: load the event log position of workspace %s: %w", ws, err)
	}

	var stored position
	if err := json.Unmarshal(msg.Data, &stored); err != nil {
		return position{}, nil
	}

	return stored, nil
}
