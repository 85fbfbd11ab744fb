package clerk

import (
	"cmp"
	"context"
	"errors"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/sealing"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// The clerk enforces each department's retention periods. The views service lists the data whose period has ended. The
// clerk erases that data, gives the legal basis as the reason, and records how many items it erased. Inactive people
// are handled by the people service, which warns them first; forgetting.go erases those who do not sign in again. After
// an interruption, the next run erases the remaining data, but the recorded number may be too low.

// retentionSchedule says how often the clerk checks for data whose retention period has ended.
var retentionSchedule = schedule{
	firstDelay:     2 * time.Second, // so that it does not slow down the start
	interval:       time.Hour,       // periods are months long
	timeout:        30 * time.Minute,
	failureMessage: "clerk: failed to erase expired personal data, retrying",
}

func (c *Clerk) eraseAllExpired(ctx context.Context, ws string) error {
	for {
		if erasedAny, err := c.eraseExpired(ctx, ws); !erasedAny || err != nil {
			return err
		}
	}
}

func (c *Clerk) eraseExpired(ctx context.Context, ws string) (erased bool, err error) {
	overdue, err := bus.Call(ctx, c.conn, query.Overdue, &apiv1.OverdueRequest{Workspace: ws})
	if err != nil {
		return false, err
	}

	// The people service warns inactive people and schedules their erasure.
	scheduled, err := bus.Call(ctx, c.conn, peoplecall.ScheduleInactive, inactivePeopleRequest(ws, overdue))
	if err != nil || scheduled.Held { // Held: the system clock jumped, so all erasures are paused
		return false, err
	}

	for _, texts := range overdue.Texts {
		report := &commandv1.ReportRetention{Workspace: ws, Data: texts.Data, Count: uint32(len(texts.Keys)), Keys: texts.Keys}
		if _, err := c.sendAs(ctx, ws, nil, report); err != nil {
			return false, err
		}
	}

	var textErasures, documentErasures, noteErasures []proto.Message
	for _, text := range overdue.Words {
		textErasures = append(textErasures, &commandv1.ForgetContribution{
			Workspace: ws, Item: text.Item, Session: text.Session, Number: text.Number,
			Reason: clearText(legalBasis(overdue, eventv1.PersonalData_PERSONAL_DATA_WORDS)),
		})
	}
	for _, id := range overdue.Questionnaires {
		textErasures = append(textErasures, &commandv1.ForgetAnswers{Workspace: ws, Questionnaire: id})
	}
	for _, document := range overdue.Documents {
		documentErasures = append(documentErasures, &commandv1.ForgetDocument{
			Workspace: ws, Session: document.Session, Number: document.Number,
			Reason: clearText(legalBasis(overdue, eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS)),
		})
	}
	for _, notes := range overdue.Notes {
		noteErasures = append(noteErasures, &commandv1.ForgetNotes{
			Workspace: ws, Session: notes.Session, Paragraphs: notes.Paragraphs,
			Reason: clearText(legalBasis(overdue, eventv1.PersonalData_PERSONAL_DATA_NOTES)),
		})
	}

	didEraseNotes, err := c.sendErasures(ctx, ws, eventv1.PersonalData_PERSONAL_DATA_NOTES, noteErasures)
	if err != nil {
		return false, err
	}
	didEraseTexts, err := c.sendErasures(ctx, ws, eventv1.PersonalData_PERSONAL_DATA_WORDS, textErasures)
	if err != nil {
		return false, err
	}
	didEraseDocuments, err := c.sendErasures(ctx, ws, eventv1.PersonalData_PERSONAL_DATA_DOCUMENTS, documentErasures)

	return didEraseNotes || didEraseTexts || didEraseDocuments || len(overdue.Texts) > 0, err
}

func inactivePeopleRequest(ws string, expiredData *apiv1.OverdueResponse) *peoplev1.UnusedRequest {
	request := &peoplev1.UnusedRequest{
		Workspace: ws, Since: expiredData.UnusedSince,
		Reason: legalBasis(expiredData, eventv1.PersonalData_PERSONAL_DATA_PEOPLE),
	}
	for _, membership := range expiredData.Seats {
		request.Seats = append(request.Seats,
			&peoplev1.Seat{Workspace: ws, Initiative: membership.Initiative, Participant: membership.Participant})
	}
	return request
}

func legalBasis(overdue *apiv1.OverdueResponse, kind eventv1.PersonalData) string {
	return overdue.Basis[int32(kind)]
}

// sendErasures sends the erasure commands one by one. It then records in the event log, for the retention report, how
// many of them erased something. It logs and skips a rejected command, but stops at any other error.
func (c *Clerk) sendErasures(
	ctx context.Context, ws string, kind eventv1.PersonalData, commands []proto.Message,
) (erased bool, err error) {
	var erasedCount uint32
	for _, command := range commands {
		receipt, err := c.sendAs(ctx, ws, nil, command) // nil: sent by this service, not by a user
		code := decider.CodeOf(err)
		isRefusal := code != "" && code != bus.CodeUnavailable && ctx.Err() == nil
		switch {
		case err != nil && !isRefusal: // stop, but still record what was erased so far
			return erasedCount > 0, errors.Join(err, c.recordRetention(ctx, ws, kind, erasedCount))
		case err != nil:
			c.logger.Error("clerk: a command to erase expired personal data was rejected; skipping it",
				"workspace", ws, "code", code)
		case receipt.Commits > 0:
			erasedCount++
		}
	}

	return erasedCount > 0, c.recordRetention(ctx, ws, kind, erasedCount)
}

func (c *Clerk) recordRetention(ctx context.Context, ws string, kind eventv1.PersonalData, count uint32) error {
	if count == 0 {
		return nil
	}
	report := &commandv1.ReportRetention{Workspace: ws, Data: kind, Count: count}
	_, err := c.sendAs(ctx, ws, nil, report) // nil: sent by this service, not by a user
	return err
}

// If actor is nil, the clerk itself is the actor.
func (c *Clerk) sendAs(
	ctx context.Context, ws string, actor *eventv1.Actor, body proto.Message,
) (*commandv1.Receipt, error) {
	command := newCommand(body, bus.Correlation(ctx))
	command.Actor = cmp.Or(actor, command.Actor)
	if err := sealing.Seal(ctx, c.conn, ws, command); err != nil {
		return nil, err
	}

	return bus.Record(ctx, c.conn, ws, command)
}
