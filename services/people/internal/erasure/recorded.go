package erasure

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// ErasedPeopleReader returns the participants of an initiative whose erasure is recorded in the event log.
type ErasedPeopleReader func(ctx context.Context, workspace, initiative string) (participants []string, err error)

// addErasuresFromLog is needed because the list of erasures can be older than the log, for example after an older
// copy of the keys was put back.
func (e *Eraser) addErasuresFromLog(ctx context.Context, readErasures ErasedPeopleReader) error {
	erasedOnlyInLog, err := e.erasuresOnlyInLog(ctx, readErasures)
	if err != nil || len(erasedOnlyInLog) == 0 {
		return err
	}

	conn := e.db.Read(ctx)
	beingErased, err := participantsBeingErased(conn)
	if err != nil {
		return err
	}

	for _, erased := range erasedOnlyInLog {
		// Skip an erasure that is still in progress, because completing it will add it to the list.
		if slices.Contains(beingErased, erased.Participant) ||
			e.db.Erased.HasParticipant(erased.Workspace, erased.Participant) {
			continue
		}

		plan, err := planForParticipant(conn, erased.Workspace, erased.Initiative, erased.Participant)
		if err != nil {
			return err
		}
		plan.repeated = true
		accounts, participants, err := plan.accountsAndParticipants(conn)
		if err != nil {
			return err
		}
		if err := e.listPerson(plan, accounts, participants); err != nil {
			return err
		}

		e.db.Log.Warn("people: a person is erased in the event log but not in accounts.db; erasing their data again",
			"workspace", erased.Workspace)
	}

	return nil
}

func (e *Eraser) erasuresOnlyInLog(
	ctx context.Context, readErasures ErasedPeopleReader,
) (erasedOnlyInLog []*peoplev1.Seat, err error) {
	query := e.db.Read(ctx).Query(`SELECT DISTINCT workspace, initiative FROM membership WHERE participant <> ''`)
	type initiativeID struct{ workspace, initiative string }
	initiatives, err := query.Values(func(row *sql.Rows, id *initiativeID) error {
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
			if !e.db.Erased.HasParticipant(id.workspace, participant) {
				erased := &peoplev1.Seat{Workspace: id.workspace, Initiative: id.initiative, Participant: participant}
				erasedOnlyInLog = append(erasedOnlyInLog, erased)
			}
		}
	}

	return erasedOnlyInLog, nil
}

func participantsBeingErased(conn accountdb.Conn) (participants []string, err error) {
	startedErasures, err := readScheduledErasures(conn, `begun`)
	if err != nil {
		return nil, err
	}

	for _, plan := range startedErasures {
		_, seats, err := plan.accountsAndParticipants(conn)
		if err != nil {
			return nil, err
		}
		for _, seat := range seats {
			participants = append(participants, seat.Participant)
		}
	}

	return participants, nil
}
