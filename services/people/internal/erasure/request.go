package erasure

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"tavolo/internal/sqlq"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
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

// request schedules an erasure. People may request it for their own account; a request for another participant needs a
// reason. Repeating a request changes nothing, except that the operator can make the erasure due at once.
//
// It fails with account/runs-everything for the administrator of the whole installation, and with account/device-new,
// account/person-unknown or account/reason-missing.
func (e *Eraser) request(ctx context.Context, req *peoplev1.AskToForgetRequest) (*peoplev1.AskToForgetResponse, error) {
	reason, err := reasonFromRequest(req)
	if err != nil {
		return nil, err
	}

	due := e.db.Now().Add(erasureCancelPeriod).Unix()
	if req.AtOnce {
		due = e.db.Now().Unix()
	}

	err = e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		plan, err := requestedPlan(tx, req)
		if err != nil {
			return err
		}

		existingPlans, err := readPlans(tx.Conn, `account = ? AND workspace = ? AND initiative = ? AND participant = ?`,
			plan.account, plan.workspace, plan.initiative, plan.participant)
		if err != nil {
			return err
		}
		if len(existingPlans) > 0 { // already scheduled (table "leaving"), so keep the earlier due date
			due = min(due, existingPlans[0].due)
			return tx.Exec(`UPDATE leaving SET due = ? WHERE id = ?`, due, existingPlans[0].id)
		}

		plan.due = due
		return e.insert(tx, plan, reason)
	})

	return &peoplev1.AskToForgetResponse{DueAt: sqlq.Timestamp(due)}, err
}

// reasonFromRequest validates a request to erase another person. It returns the requester and the reason in a Leaving
// message. It returns nil if people request their own erasure, which needs no reason.
func reasonFromRequest(req *peoplev1.AskToForgetRequest) (*peoplev1.Leaving, error) {
	reason := typed.Text(req.Reason)
	excessCharacters := typed.Over(reason, maxReasonCharacters)
	switch {
	case req.Account != "": // the person's own request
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

// requestedPlan returns the unsaved erasure plan for a request. It fails if the requesting device (req.Here) has
// limited rights.
func requestedPlan(tx *accountdb.Tx, req *peoplev1.AskToForgetRequest) (plan erasurePlan, err error) {
	if req.Account == "" { // the request is about another person
		plan, err = planForParticipant(tx.Conn, req.Workspace, req.Initiative, req.Participant)
	} else {
		plan = erasurePlan{account: req.Account}
		err = tx.RequireFullRights(req.Here, req.Account)
	}
	isFromOperator := req.AtOnce // only the operator may ask for an immediate erasure
	if err != nil || isFromOperator {
		return plan, err
	}

	// No one else may erase the administrator of the whole installation.
	accounts, err := mergedAccounts(tx.Conn, plan.account)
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

// cancel cancels the scheduled erasures of an account, by deleting them from the table "leaving". It fails with
// account/forgetting-begun if an erasure has already started.
func (e *Eraser) cancel(ctx context.Context, req *peoplev1.StayRequest) (*peoplev1.StayResponse, error) {
	errTooLate := decider.Refuse("account/forgetting-begun")
	if req.Account == "" { // an erasure that has begun signs the person out
		return nil, errTooLate
	}

	return &peoplev1.StayResponse{}, e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		err := tx.Query(`SELECT 1 FROM leaving WHERE account = ? AND begun`, req.Account).RequireNoRow(errTooLate)
		if err != nil {
			return err
		}
		if err := tx.Exec(`DELETE FROM leaving WHERE account = ?`, req.Account); err != nil {
			return err
		}
		return tx.AnnounceAccount(req.Account)
	})
}

// AddToView adds the person's earliest scheduled erasure to me, the view of their own account. The view calls an
// erasure "forgotten". ForgottenUnused means that the reason is inactivity.
func (e *Eraser) AddToView(read accountdb.Conn, _ string, me *apiv1.MeView) error {
	if me.Account == "" {
		return nil
	}

	plans, err := readPlans(read, `account = ?`, me.Account)
	if err != nil || len(plans) == 0 {
		return err
	}

	earliest := slices.MinFunc(plans, func(a, b erasurePlan) int { return cmp.Compare(a.due, b.due) })
	reason := e.decryptReason(earliest)
	me.ForgottenAt = sqlq.Timestamp(earliest.due)
	me.ForgottenBecause = reason.Reason
	me.ForgottenUnused = reason.Unused

	return nil
}
