package erasure

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// erasureCancelPeriod is how long an erasure can be cancelled. A week is enough to notice a stolen phone or to
	// reconsider, and leaves time to comply within a month (GDPR, article 12(3)).
	erasureCancelPeriod = 7 * 24 * time.Hour
	// maxReasonCharacters is the maximum length of the reason for erasing another person.
	maxReasonCharacters = 500
)

// requestErasure schedules the erasure of a person's data ("forgetting" in the API). People may request it for their
// own account. Repeating a request changes nothing, unless the operator makes it due at once.
//
// It fails with:
//   - account/runs-everything if the person administers the whole installation;
//   - account/device-new if the requesting device was recently recovered and has limited rights;
//   - account/reason-missing or account/person-unknown if a request about another person is incomplete.
func (e *Eraser) requestErasure(
	ctx context.Context, req *peoplev1.AskToForgetRequest,
) (*peoplev1.AskToForgetResponse, error) {
	reason, err := validateReason(req)
	if err != nil {
		return nil, err
	}

	due := e.db.Now().Add(erasureCancelPeriod).Unix()
	if req.AtOnce {
		due = e.db.Now().Unix()
	}

	err = e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		plan, err := requestedPlan(tx, req, e.db.Now())
		if err != nil {
			return err
		}

		existingPlans, err := readScheduledErasures(tx.Conn,
			`account = ? AND workspace = ? AND initiative = ? AND participant = ? AND NOT instr(id, ?)`,
			plan.account, plan.workspace, plan.initiative, plan.participant, accountdb.MergedSeatMark)
		if err != nil {
			return err
		}
		if len(existingPlans) > 0 {
			due = min(due, existingPlans[0].due)
		}

		// An erasure for inactivity would lapse when the person opens Tavolo, so the request replaces it.
		if len(existingPlans) > 0 && !existingPlans[0].begun && e.decryptReason(existingPlans[0]).Unused {
			if err := tx.Exec(`DELETE FROM leaving WHERE id = ?`, existingPlans[0].id); err != nil {
				return err
			}
			existingPlans = nil
		}

		if len(existingPlans) > 0 {
			plan = existingPlans[0]
			plan.due = due
			err = tx.Exec(`UPDATE leaving SET due = ? WHERE id = ?`, due, plan.id)
		} else {
			plan.id, plan.due = accountdb.NewID(), due
			err = e.insert(tx, plan, reason)
		}
		if err != nil {
			return err
		}

		return e.listRequest(plan)
	})

	return &peoplev1.AskToForgetResponse{DueAt: sqlq.Timestamp(due)}, err
}

// validateReason validates a request to erase another person, and returns who requested the erasure and why. People who
// request their own erasure need no reason, so the result is then nil.
func validateReason(req *peoplev1.AskToForgetRequest) (*peoplev1.Leaving, error) {
	reason := usertext.Text(req.Reason)
	excessCharacters := usertext.Excess(reason, maxReasonCharacters)
	switch {
	case req.Account != "": // Account is set only if people request their own erasure
		return nil, nil
	case reason == "":
		return nil, decider.Refuse("account/reason-missing")
	case excessCharacters > 0:
		return nil, decider.Refuse("account/reason-too-long", "over", strconv.Itoa(excessCharacters))
	case !valid.ID(req.Workspace) || !valid.ID(req.Initiative) || !valid.UUID(req.Participant):
		return nil, decider.Refuse("account/person-unknown")
	}

	return &peoplev1.Leaving{Reason: reason, Actor: req.Actor}, nil
}

// requestedPlan fails if the requesting device has limited rights. Only the server's operator may erase the
// administrator of the whole installation.
func requestedPlan(tx *accountdb.Tx, req *peoplev1.AskToForgetRequest, now time.Time) (plan erasurePlan, err error) {
	if req.Account == "" {
		plan, err = planForParticipant(tx.Conn, req.Workspace, req.Initiative, req.Participant)
	} else {
		plan = erasurePlan{account: req.Account}
		err = tx.RequireFullRights(req.RequestingDevice(), req.Account)
	}
	plan.askedAt = now.Unix()
	if err != nil || req.AtOnce { // only the server's operator can set AtOnce
		return plan, err
	}

	// Collect all of the person's accounts, to check whether any of them administers the whole installation.
	accounts, _, err := plan.accountsAndParticipants(tx.Conn)
	if err != nil {
		return plan, err
	}
	for _, account := range accounts {
		administersAll, err := tx.AdministersAll(account)
		if err != nil {
			return plan, err
		}
		if administersAll {
			return plan, decider.Refuse("account/runs-everything")
		}
	}

	return plan, nil
}

// cancelErasure fails with account/forgetting-begun if an erasure has already started. The table "leaving" holds the
// scheduled erasures.
func (e *Eraser) cancelErasure(ctx context.Context, req *peoplev1.StayRequest) (*peoplev1.StayResponse, error) {
	errErasureBegun := decider.Refuse("account/forgetting-begun")
	if req.Account == "" { // the caller is signed out, which happens when their erasure starts
		return nil, errErasureBegun
	}

	resp := &peoplev1.StayResponse{}
	return resp, e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		plans, err := e.plansCovering(tx.Conn, req.Account)
		if err != nil {
			return err
		}

		for _, plan := range plans {
			if plan.begun {
				return errErasureBegun
			}
			if plan.isOfMergedSeat() {
				resp.MergedSeats = append(resp.MergedSeats, plan.seat())
			}
			if err := plan.cancel(tx); err != nil {
				return err
			}
		}
		return nil
	})
}

func (p erasurePlan) cancel(tx *accountdb.Tx) error {
	if err := tx.Exec(`DELETE FROM leaving WHERE id = ?`, p.id); err != nil {
		return err
	}
	return p.announce(tx)
}

// AddToView shows a person's earliest scheduled erasure in the view of their own account. It sets the due date
// (ForgottenAt), the reason (ForgottenBecause), and whether the cause is inactivity (ForgottenUnused).
func (e *Eraser) AddToView(read accountdb.Conn, _ string, view *apiv1.MeView) error {
	if view.Account == "" {
		return nil
	}

	plans, err := e.plansCovering(read, view.Account)
	if err != nil || len(plans) == 0 {
		return err
	}

	// Staying cancels them all, so she must not take the erasure of her account for that of one seat.
	if ofAccount := slices.DeleteFunc(slices.Clone(plans), erasurePlan.isOfMergedSeat); len(ofAccount) > 0 {
		plans = ofAccount
	}

	earliest := slices.MinFunc(plans, func(a, b erasurePlan) int { return cmp.Compare(a.due, b.due) })
	reason := e.decryptReason(earliest)
	view.ForgottenAt = sqlq.Timestamp(earliest.due)
	view.ForgottenBecause = reason.Reason
	view.ForgottenUnused = reason.Unused
	view.ForgottenSeat = earliest.isOfMergedSeat()

	return nil
}
