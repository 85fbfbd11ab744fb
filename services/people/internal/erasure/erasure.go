// Package erasure erases people's personal data. It deletes the data that the people service stores, and has the clerk
// service record the erasure in the event log.
//
//	RequestErasure ──► planned, for a week ──CancelErasure──► cancelled
//	                     │ due
//	                     ▼
//	BeginErasures ──► signed out ──► the clerk sends ForgetParticipant ──CompleteErasure──► list, keys, account
//
// Every step is idempotent. Unfinished erasures are rows of the table "leaving", so they continue after a crash. The
// request, its cancellation, its beginning and the erased person each enter the list of erasures first, so they also
// outlast a restore (repeat.go).
package erasure

import (
	"context"
	"database/sql"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// Eraser plans and executes erasures. It is safe for concurrent use.
type Eraser struct {
	// ClockCheck detects when the system clock jumps ahead. Erasures then pause.
	ClockCheck *ClockCheck

	db *accountdb.DB
}

// Open returns an Eraser. A restored backup may have brought erased data back, so Open first applies the list of
// erasures, and repeats the erasures of people that only the event log has. If readErasures is nil, the event log is not
// consulted. Call Open before the service handles requests.
func Open(ctx context.Context, db *accountdb.DB, readErasures ErasedPeopleReader) (*Eraser, error) {
	clockJumpDetector, err := readClockCheck(ctx, db)
	if err != nil {
		return nil, err
	}

	eraser := &Eraser{ClockCheck: clockJumpDetector, db: db}
	if err := eraser.applyList(ctx); err != nil {
		return nil, err
	}
	if readErasures != nil {
		if err := eraser.addErasuresFromLog(ctx, readErasures); err != nil {
			return nil, err
		}
	}

	return eraser, eraser.repeatPastErasures(ctx)
}

// Endpoints returns the handlers for erasures.
func (e *Eraser) Endpoints() []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(peoplecall.RequestErasure, e.requestErasure),
		bus.Handle(peoplecall.CancelErasure, e.cancelErasure),
		bus.Handle(peoplecall.ListErasures, e.listPlanned),
		bus.Handle(peoplecall.CancelOthersErasure, e.cancelOthersErasure),
		bus.Handle(peoplecall.ScheduleInactive, e.scheduleInactive),
		bus.Handle(peoplecall.BeginErasures, e.beginDueErasures),
		bus.Handle(peoplecall.CompleteErasure, e.complete),
	}
}

// erasurePlan is a scheduled or running erasure of one person's data.
type erasurePlan struct {
	id string
	// account is empty if the person is a participant without an account.
	account string
	// workspace is empty if the person is erased in all workspaces.
	workspace string
	// initiative and participant identify the person if there is no account.
	initiative, participant string

	// encryptedReason says who requested the erasure and why. It is nil if the person requested their own erasure.
	encryptedReason []byte
	// askedAt is when the erasure was requested, and due when it may begin, in Unix seconds.
	askedAt, due int64
	// begun is set once the erasure has started and can no longer be cancelled.
	begun bool
	// repeated is set if the erasure was completed before. It runs again because a restored backup may have brought the
	// person's data back.
	repeated bool
}

// erasureColumns lists the SQL columns of a scheduled erasure, in the order of erasurePlan's fields. "why" is the
// encrypted reason, "due" is the start time, "begun" marks a started erasure, and "again" marks a repeated erasure.
const erasureColumns = `id, account, workspace, initiative, participant, why, due, begun, again`

func readScheduledErasures(conn accountdb.Conn, where string, args ...any) ([]erasurePlan, error) {
	query := conn.Query(`SELECT `+erasureColumns+`, asked FROM leaving WHERE `+where+` ORDER BY id`, args...)
	return query.Values(func(row *sql.Rows, p *erasurePlan) error {
		return row.Scan(&p.id, &p.account, &p.workspace, &p.initiative, &p.participant,
			&p.encryptedReason, &p.due, &p.begun, &p.repeated, &p.askedAt)
	})
}

func planForParticipant(conn accountdb.Conn, workspace, initiative, participant string) (erasurePlan, error) {
	account, err := conn.ParticipantAccount(workspace, initiative, participant)
	if account != "" {
		return erasurePlan{account: account, workspace: workspace}, nil
	}
	return erasurePlan{workspace: workspace, initiative: initiative, participant: participant}, err
}

// insert schedules an erasure, and notifies the gateways so that the person's devices show it at once.
// reason says who requested the erasure and why. It is nil if people request their own erasure.
func (e *Eraser) insert(tx *accountdb.Tx, plan erasurePlan, reason *peoplev1.Leaving) error {
	if reason != nil {
		reasonJSON, err := protojson.Marshal(reason)
		if err != nil {
			return err
		}
		if plan.encryptedReason, err = e.db.Encrypt(
			plan.id, accountdb.FieldErasureReason, string(reasonJSON),
		); err != nil {
			return err
		}
	}

	// The table "leaving" holds the scheduled erasures. The two zeros are the flags "begun" and "again" (repeated).
	// "asked" is the time of the request.
	err := tx.Exec(`INSERT INTO leaving (`+erasureColumns+`, asked) VALUES (?, ?, ?, ?, ?, ?, ?, 0, 0, ?)`,
		plan.id, plan.account, plan.workspace, plan.initiative, plan.participant,
		plan.encryptedReason, plan.due, e.db.Now().Unix())
	if err != nil {
		return err
	}

	return plan.announce(tx)
}

// decryptReason returns "" if the person requested their own erasure, or if decryption fails.
func (e *Eraser) decryptReason(plan erasurePlan) *peoplev1.Leaving {
	reason := &peoplev1.Leaving{}
	if plan.encryptedReason == nil {
		return reason
	}

	reasonJSON, err := e.db.Decrypt(plan.id, accountdb.FieldErasureReason, plan.encryptedReason)
	if err != nil || protojson.Unmarshal([]byte(reasonJSON), reason) != nil {
		e.db.Log.Error("people: failed to decrypt the reason for an erasure; accounts.db or the key file may be damaged",
			"erasure", plan.id)
	}

	return reason
}
