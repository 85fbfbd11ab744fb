package erasure

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"tavolo/internal/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// LogReader reads the event log, and returns the erased participants of an initiative.
type LogReader func(ctx context.Context, workspace, initiative string) (participants []string, err error)

// addErasuresFromLog copies missing erasures from the event log to the list of erased people. The list can be older
// than the log, for example on a standby machine that took over before it had a complete copy.
func (e *Eraser) addErasuresFromLog(ctx context.Context, readErasures LogReader) error {
	unlisted, err := e.unlistedErasures(ctx, readErasures)
	if err != nil || len(unlisted) == 0 {
		return err
	}

	// An erasure in progress is in the event log but not yet in the list. Skip it, because the normal procedure will
	// add it.
	conn := e.db.Read(ctx)
	participantsInProgress, err := participantsBeingErased(conn)
	if err != nil {
		return err
	}

	for _, seat := range unlisted {
		if slices.Contains(participantsInProgress, seat.Participant) || e.List.Has(seat.Workspace, seat.Participant) {
			continue
		}

		plan, err := planForParticipant(conn, seat.Workspace, seat.Initiative, seat.Participant)
		if err != nil {
			return err
		}
		accounts, personSeats, err := plan.accountsAndSeats(conn)
		if err != nil {
			return err
		}
		if err := e.addToList(plan, accounts, personSeats); err != nil {
			return err
		}

		e.db.Log.Warn("people: the event log records an erasure that accounts.db lacks; repeating the erasure",
			"workspace", seat.Workspace)
	}

	return nil
}

// unlistedErasures returns the participants whose erasure is in the event log but not in the list of erased people. It
// checks every initiative in which at least one participant has an account.
func (e *Eraser) unlistedErasures(ctx context.Context, readErasures LogReader) (seats []*peoplev1.Seat, err error) {
	query := e.db.Read(ctx).Query(`SELECT DISTINCT workspace, initiative FROM membership WHERE participant <> ''`)
	type initiativeID struct{ workspace, initiative string }
	initiatives, err := sqlq.Values(query, func(row *sql.Rows, id *initiativeID) error {
		return row.Scan(&id.workspace, &id.initiative)
	})
	if err != nil {
		return nil, err
	}

	for _, id := range initiatives {
		erasedParticipants, err := readErasures(ctx, id.workspace, id.initiative)
		if err != nil {
			return nil, fmt.Errorf("read erasures from the event log: %w", err)
		}

		for _, participant := range erasedParticipants {
			if !e.List.Has(id.workspace, participant) {
				seat := &peoplev1.Seat{Workspace: id.workspace, Initiative: id.initiative, Participant: participant}
				seats = append(seats, seat)
			}
		}
	}

	return seats, nil
}

// participantsBeingErased returns the participants whose erasure has begun and is not complete.
func participantsBeingErased(conn accountdb.Conn) (participants []string, err error) {
	plans, err := readPlans(conn, `begun`)
	if err != nil {
		return nil, err
	}

	for _, plan := range plans {
		_, seats, err := plan.accountsAndSeats(conn)
		if err != nil {
			return nil, err
		}
		for _, seat := range seats {
			participants = append(participants, seat.Participant)
		}
	}

	return participants, nil
}
