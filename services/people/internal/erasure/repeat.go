package erasure

import (
	"context"
	"time"

	"tavolo/pkg/privacy/erasurelist"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/keys"
)

// listRequest lists a plan without its reason, which is a text about the person.
func (e *Eraser) listRequest(plan erasurePlan) error {
	return e.db.Erased.Add(erasurelist.Entry{Kind: erasurelist.Request, IDs: []string{plan.id}, Plan: erasurelist.Plan{
		Account: plan.account, Workspace: plan.workspace, Initiative: plan.initiative, Participant: plan.participant,
		Due: plan.due, Begun: plan.begun,
	}})
}

func (e *Eraser) listPerson(plan erasurePlan, accounts []string, participants []*peoplev1.Seat) error {
	var seats [][]string
	for _, p := range participants {
		seats = append(seats, []string{p.Workspace, p.Initiative, p.Participant})
	}

	var entries []erasurelist.Entry
	for _, account := range accounts {
		entry := erasurelist.Entry{Account: account, Seats: seats}
		if account != "" && plan.workspace != "" { // the account may live on, and join this workspace again
			entry.Workspace, entry.At = plan.workspace, e.db.Now().UnixMicro()
		}
		entries = append(entries, entry)
	}

	return e.db.Erased.Add(entries...)
}

// applyList repeats what the list of erasures says about keys, access and requests.
func (e *Eraser) applyList(ctx context.Context) error {
	if err := e.db.Keys.DestroyListed(ctx); err != nil {
		return err
	}
	if err := e.db.RepeatWithdrawals(ctx); err != nil {
		return err
	}

	return e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		for _, entry := range e.db.Erased.Latest(erasurelist.Request) {
			if e.db.Erased.HasWorkspace(entry.Plan.Workspace) {
				continue
			}
			if err := repeatRequest(tx, entry); err != nil {
				return err
			}
		}
		return nil
	})
}

func repeatRequest(tx *accountdb.Tx, entry erasurelist.Entry) error {
	id, listed := entry.IDs[0], entry.Plan
	if entry.Undone {
		return tx.Exec(`DELETE FROM leaving WHERE id = ?`, id)
	}

	if listed.Begun {
		if err := lockOut(tx, listed.Account, listed.Workspace); err != nil {
			return err
		}
	}

	return tx.Exec(`INSERT INTO leaving (`+erasureColumns+`, asked) SELECT ?1, ?2, ?3, ?4, ?5, NULL, ?6, ?7, 0, ?8
		WHERE ?2 = '' OR EXISTS (SELECT 1 FROM account WHERE id = ?2)
		ON CONFLICT (id) DO UPDATE SET due = min(due, excluded.due), begun = max(begun, excluded.begun)`,
		id, listed.Account, listed.Workspace, listed.Initiative, listed.Participant, listed.Due, listed.Begun,
		time.UnixMicro(entry.At).Unix())
}

// repeatPastErasures erases everyone in the list again, because a restored backup may have brought their data back. It
// deletes their data in this service. It also schedules each erasure again, so that the event log records it.
func (e *Eraser) repeatPastErasures(ctx context.Context) error {
	var accounts []keys.AccountIn
	var participants []*peoplev1.Seat
	for _, entry := range e.db.Erased.People() {
		for _, ids := range entry.Seats {
			if e.db.Erased.HasWorkspace(ids[0]) { // it has no log that could record the erasure
				continue
			}
			participants = append(participants, &peoplev1.Seat{Workspace: ids[0], Initiative: ids[1], Participant: ids[2]})
		}

		joinedAgain, err := e.db.Read(ctx).Query(`SELECT 1 FROM membership
			WHERE account = ?1 AND workspace = ?2 AND ?3 > 0 AND created > ?3`,
			entry.Account, entry.Workspace, time.UnixMicro(entry.At).Unix()).Exists()
		if err != nil {
			return err
		}
		if entry.Account != "" && !joinedAgain {
			accounts = append(accounts, keys.AccountIn{Account: entry.Account, Workspace: entry.Workspace})
		}
	}
	if len(accounts)+len(participants) == 0 {
		return nil
	}

	return e.destroy(ctx, accounts, participants, func(tx *accountdb.Tx) error {
		for _, in := range accounts {
			if err := removeFromWorkspace(tx, in.Account, in.Workspace); err != nil {
				return err
			}

			// Remove the original erasure from the schedule. It may have been in progress when the backup was made.
			if err := tx.Exec(`DELETE FROM leaving WHERE account = ? AND workspace = ?`, in.Account, in.Workspace); err != nil {
				return err
			}
		}

		for _, participant := range participants {
			if err := scheduleRepeat(tx, participant); err != nil {
				return err
			}
		}

		return nil
	})
}

// scheduleRepeat schedules a participant's erasure again, because a restored event log may lack it. It does nothing if
// the erasure is already in the schedule (table "leaving").
func scheduleRepeat(tx *accountdb.Tx, participant *peoplev1.Seat) error {
	// The literal values are: account '', reason NULL, due time 0 (at once), begun 1, repeated 1, request time 0.
	return tx.Exec(`INSERT INTO leaving (`+erasureColumns+`, asked) SELECT ?1, '', ?2, ?3, ?4, NULL, 0, 1, 1, 0
		WHERE NOT EXISTS (SELECT 1 FROM leaving
			WHERE account = '' AND workspace = ?2 AND initiative = ?3 AND participant = ?4)`,
		accountdb.NewID(), participant.Workspace, participant.Initiative, participant.Participant)
}
