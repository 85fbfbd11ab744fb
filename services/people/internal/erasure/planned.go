package erasure

import (
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// This file shows planned erasures to the people whom they concern and to administrators, who can cancel those that an
// administrator requested.

// Warning is a planned erasure that the person did not request herself.
type Warning struct {
	ID            string
	Due           time.Time
	ForInactivity bool
	// OfMergedSeat is true if only a seat is erased, with the person into whom it is merged.
	OfMergedSeat bool
	// ForAdministrator is true if that seat is another person's, in a department that the account administers.
	ForAdministrator bool
}

// Warnings returns the planned erasures of which an account must get a notice.
func (e *Eraser) Warnings(ctx context.Context, account string) (warnings []Warning, err error) {
	plans, err := e.plansCovering(e.db.Read(ctx), account)
	for _, plan := range plans {
		if plan.workspace != "" && !plan.begun {
			warnings = append(warnings, Warning{
				ID: plan.id, Due: time.Unix(plan.due, 0), ForInactivity: e.decryptReason(plan).Unused,
				OfMergedSeat: plan.isOfMergedSeat(),
			})
		}
	}
	if err != nil {
		return nil, err
	}

	ofOthers, err := e.warningsForAdministrator(e.db.Read(ctx), account)
	return append(warnings, ofOthers...), err
}

func (e *Eraser) warningsForAdministrator(conn accountdb.Conn, account string) (warnings []Warning, err error) {
	departments, err := conn.Query(`SELECT workspace FROM membership WHERE account = ?1 AND initiative = '' AND may >= ?2
		UNION SELECT workspace FROM merged, account WHERE account.id = ?1 AND administers`,
		account, apiv1.Grant_GRANT_ADMINISTER).Strings()
	if err != nil || len(departments) == 0 {
		return nil, err
	}

	plans, err := readScheduledErasures(conn, `NOT begun AND NOT again`)
	if err == nil {
		plans, err = e.withMergedSeats(conn, plans)
	}
	for _, plan := range plans {
		if plan.isOfMergedSeat() && slices.Contains(departments, plan.workspace) {
			warnings = append(warnings, Warning{ID: plan.id, Due: time.Unix(plan.due, 0), OfMergedSeat: true, ForAdministrator: true})
		}
	}
	return warnings, err
}

// A person's own request covers all workspaces, so it names none.
func (e *Eraser) isRequestedByOthers(plan erasurePlan) bool {
	return plan.workspace != "" && !e.decryptReason(plan).Unused
}

func (e *Eraser) listPlanned(ctx context.Context, req *apiv1.ListErasuresRequest) (*apiv1.ListErasuresResponse, error) {
	conn := e.db.Read(ctx)
	plans, err := readScheduledErasures(conn, `workspace IN (?, '') AND NOT begun AND NOT again`, req.Workspace)
	if err == nil {
		plans, err = e.withMergedSeats(conn, plans)
	}
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListErasuresResponse{}
	for _, plan := range plans {
		_, seats, err := plan.accountsAndParticipants(conn)
		if err != nil {
			return nil, err
		}

		index := slices.IndexFunc(seats, func(seat *peoplev1.Seat) bool {
			return seat.Workspace == req.Workspace && seat.Initiative == req.Initiative
		})
		if index >= 0 {
			resp.Erasures = append(resp.Erasures, &apiv1.PlannedErasure{
				Id: plan.id, Participant: seats[index].Participant, DueAt: sqlq.Timestamp(plan.due),
				Cancellable: e.isRequestedByOthers(plan), Unused: e.decryptReason(plan).Unused,
				Merged: plan.isOfMergedSeat(),
			})
		}
	}

	slices.SortStableFunc(resp.Erasures, func(a, b *apiv1.PlannedErasure) int {
		return a.DueAt.AsTime().Compare(b.DueAt.AsTime())
	})
	return resp, nil
}

// cancelOthersErasure fails with account/erasure-unknown unless the erasure is planned and an administrator or the
// operator requested it, and with account/forgetting-begun once it has begun.
func (e *Eraser) cancelOthersErasure(
	ctx context.Context, req *apiv1.CancelErasureRequest,
) (*apiv1.ListErasuresResponse, error) {
	err := e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		plans, err := readScheduledErasures(tx.Conn, `id = ? AND workspace = ? AND NOT again`, req.Id, req.Workspace)
		switch {
		case err != nil:
			return err
		case len(plans) == 0 || !e.isRequestedByOthers(plans[0]):
			return decider.Refuse("account/erasure-unknown")
		case plans[0].begun:
			return decider.Refuse("account/forgetting-begun")
		}

		return plans[0].cancel(tx)
	})
	if err != nil {
		return nil, err
	}

	return e.listPlanned(ctx, &apiv1.ListErasuresRequest{Workspace: req.Workspace, Initiative: req.Initiative})
}
