package clerk

import (
	"context"
	"time"

	"github.com/google/uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// The clerk erases people whose deadline for erasure has passed. The people service lists them. The clerk sends a
// command to each of their groups, with the keys of all their texts there, and then lets the people service delete
// the rest. Interrupted work starts again from the beginning; erasing twice changes nothing.

const (
	// forgetInterval is how often the clerk asks the people service for due erasures.
	forgetInterval = 5 * time.Second
	// forgetTimeout is the timeout of one such run. Reading a group with many years of records takes seconds.
	forgetTimeout = 2 * time.Minute
)

// forget erases due people until ctx ends.
func (c *Clerk) forget(ctx context.Context) {
	for tick := time.NewTicker(forgetInterval); ; {
		if err := c.forgetDue(ctx); err != nil && ctx.Err() == nil {
			c.logger.Warn("clerk: somebody is not forgotten yet; trying again", "error", err)
		}
		select {
		case <-ctx.Done():
			tick.Stop()
			return
		case <-tick.C:
		}
	}
}

func (c *Clerk) forgetDue(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(bus.WithCorrelation(ctx, uuid.Must(uuid.NewV7()).String()), forgetTimeout)
	defer cancel()

	due := &peoplev1.LeavingResponse{}
	if err := bus.Request(ctx, c.conn, "people.leaving", &peoplev1.LeavingRequest{}, due); err != nil {
		if decider.CodeOf(err) == bus.CodeUnavailable { // the people service is not running; the clerk tries again later
			return nil
		}
		return err
	}

	for _, p := range due.People {
		for _, s := range p.Seats {
			if err := c.forgetSeat(ctx, p, s); err != nil {
				return err
			}
		}

		if err := bus.Request(ctx, c.conn, "people.forget", &peoplev1.ForgetRequest{Id: p.Id}, &peoplev1.ForgetResponse{}); err != nil {
			return err
		}

		if p.Unused && !p.Again && len(p.Seats) > 0 {
			if err := c.recordRetention(ctx, p.Seats[0].Workspace, eventv1.PersonalData_PERSONAL_DATA_PEOPLE, 1); err != nil {
				return err
			}
		}

		if !p.Again {
			c.logger.Info("clerk: somebody was forgotten", "seats", len(p.Seats))
		}
	}

	return nil
}

// notRecordedCodes lists the refusals for a participant who is not in the log: the enrolment was never recorded, or the
// log was restored from an older copy.
var notRecordedCodes = map[string]bool{
	"initiative/not-enrolled": true, "initiative/unknown": true, "workspace/unknown": true,
}

// forgetSeat erases a participant's texts in one group. It repeats until none is left, because others may enter
// more texts for the participant meanwhile.
func (c *Clerk) forgetSeat(ctx context.Context, p *peoplev1.Leaving, s *peoplev1.Seat) error {
	ask := &apiv1.WordsOfRequest{Workspace: s.Workspace, Initiative: s.Initiative, Participant: s.Participant, OnlyKnown: p.Again}
	for {
		words := &apiv1.WordsOfResponse{}
		err := bus.Request(ctx, c.conn, "query.words_of", ask, words)
		switch {
		case notRecordedCodes[decider.CodeOf(err)], err == nil && ask.OnlyKnown && words.Forgotten:
			return nil
		case err != nil:
			return err
		case ask.OnlyKnown:
			ask.OnlyKnown = false
			continue
		}

		forget := &commandv1.ForgetParticipant{Workspace: s.Workspace, Initiative: s.Initiative, Participant: s.Participant, Keys: words.Keys}
		if p.Reason != "" {
			forget.Reason = &commandv1.Text{Form: &commandv1.Text_Clear{Clear: p.Reason}}
		}

		receipt, err := c.record(ctx, s.Workspace, p.Actor, forget)
		if notRecordedCodes[decider.CodeOf(err)] {
			return nil
		}

		if err != nil || receipt.Commits == 0 {
			return err
		}
	}
}
