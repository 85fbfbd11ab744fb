package clerk

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/sealing"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// The clerk enforces each department's retention periods. The views service lists overdue data. The clerk erases it
// with the legal basis as the reason, and records the count. The people service handles overdue people: it warns
// them first, and forgetting.go erases those who do not return. After an interruption the remaining data is still
// overdue; only the recorded count can then be too low.

const (
	// retainInterval is the interval between runs: periods are months long. retainTimeout is the timeout of one run
	// over all departments.
	retainInterval, retainTimeout = time.Hour, 30 * time.Minute
	// firstRetainDelay delays the first run, so that it does not slow down the start.
	firstRetainDelay = 2 * time.Second
)

// retain enforces the retention periods until ctx ends.
func (c *Clerk) retain(ctx context.Context) {
	for wait := time.NewTimer(firstRetainDelay); ; wait.Reset(retainInterval) {
		select {
		case <-ctx.Done():
			wait.Stop()
			return
		case <-wait.C:
		}
		if err := c.retainAll(ctx); err != nil && ctx.Err() == nil {
			c.logger.Warn("clerk: what is kept for too long is not forgotten yet; trying again", "error", err)
		}
	}
}

func (c *Clerk) retainAll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(bus.WithCorrelation(ctx, uuid.Must(uuid.NewV7()).String()), retainTimeout)
	defer cancel()

	workspaces, err := c.log.Workspaces(ctx)
	if err != nil {
		return err
	}

	for _, ws := range workspaces {
		for more := true; more; {
			if more, err = c.retainWorkspace(ctx, ws); err != nil {
				// a service is not running yet, or the workspace has no record yet
				if code := decider.CodeOf(err); code == bus.CodeUnavailable || notRecordedCodes[code] {
					break
				}
				return err
			}
		}
	}

	return nil
}

// retainWorkspace erases overdue data of one department and reports whether there was any.
func (c *Clerk) retainWorkspace(ctx context.Context, ws string) (more bool, err error) {
	due := &apiv1.OverdueResponse{}
	if err := bus.Request(ctx, c.conn, "query.overdue", &apiv1.OverdueRequest{Workspace: ws}, due); err != nil {
		return false, err
	}

	unused, answer := &peoplev1.UnusedRequest{Workspace: ws, Since: due.UnusedSince, Reason: due.Basis[int32(eventv1.PersonalData_PERSONAL_DATA_PEOPLE)]}, &peoplev1.UnusedResponse{}
	for _, s := range due.Seats {
		unused.Seats = append(unused.Seats, &peoplev1.Seat{Workspace: ws, Initiative: s.Initiative, Participant: s.Participant})
	}

	if err := bus.Request(ctx, c.conn, "people.unused", unused, answer); err != nil || answer.Held {
		return false, err
	}

	reason := func(data eventv1.PersonalData) *commandv1.Text {
		return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: due.Basis[int32(data)]}}
	}

	var words, documents []proto.Message
	for _, x := range due.Words {
		words = append(words, &commandv1.ForgetContribution{Workspace: ws, Item: x.Item, Session: x.Session, Number: x.Number, Reason: reason(eventv1.PersonalData_PERSONAL_DATA_WORDS)})
	}

	for _, id := range due.Questionnaires {
		words = append(words, &commandv1.ForgetAnswers{Workspace: ws, Questionnaire: id})
	}

	for _, x := range due.Documents {
		documents = append(documents, &commandv1.ForgetDocument{Workspace: ws, Session: x.Session, Number: x.Number, Reason: reason(eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS)})
	}

	saidGone, err := c.forgetAll(ctx, ws, eventv1.PersonalData_PERSONAL_DATA_WORDS, words)
	if err != nil {
		return false, err
	}

	addedGone, err := c.forgetAll(ctx, ws, eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS, documents)
	return saidGone || addedGone, err
}

// forgetAll sends commands one after another and records how many changed something. It continues after a refusal,
// but not after other errors.
func (c *Clerk) forgetAll(ctx context.Context, ws string, data eventv1.PersonalData, all []proto.Message) (some bool, err error) {
	done := uint32(0)
	for _, body := range all {
		receipt, failed := c.record(ctx, ws, nil, body)
		code := decider.CodeOf(failed)
		if failed != nil && (code == "" || code == bus.CodeUnavailable || ctx.Err() != nil) {
			err = failed
			break
		}

		if failed != nil {
			c.logger.Error("clerk: something overdue cannot be forgotten", "workspace", ws, "code", code)
		} else if receipt.Commits > 0 {
			done++
		}
	}

	return done > 0, errors.Join(err, c.recordRetention(ctx, ws, data, done))
}

// recordRetention records how much data was erased.
func (c *Clerk) recordRetention(ctx context.Context, ws string, data eventv1.PersonalData, count uint32) error {
	if count == 0 {
		return nil
	}
	_, err := c.record(ctx, ws, nil, &commandv1.ReportRetention{Workspace: ws, Data: data, Count: count})
	return err
}

// record records a command for actor, or for the clerk itself if actor is nil.
func (c *Clerk) record(
	ctx context.Context, ws string, actor *eventv1.Actor, body proto.Message,
) (*commandv1.Receipt, error) {
	if actor == nil {
		actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	}

	cmd := commandv1.NewCommand(body)
	cmd.Id, cmd.Actor, cmd.Correlation = uuid.Must(uuid.NewV7()).String(), actor, bus.Correlation(ctx)
	if err := sealing.Seal(ctx, c.conn, ws, cmd); err != nil {
		return nil, err
	}

	return bus.Record(ctx, c.conn, ws, cmd)
}
