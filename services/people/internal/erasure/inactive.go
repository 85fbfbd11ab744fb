package erasure

import (
	"cmp"
	"context"
	"slices"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// People are erased if they were inactive for the department's retention period. The views service lists the
// participants without recent activity in the event log. This service removes from that list the people who have used
// Tavolo without contributing anything. The remaining people are warned on their devices and by e-mail, and keep their
// account if they open Tavolo within a month.

// inactiveGracePeriod is the time between warning an inactive person and erasing their data.
const inactiveGracePeriod = 30 * 24 * time.Hour

// scheduleInactive schedules the erasure of inactive people (the API calls them "unused"), and cancels it for people
// who are active again. It returns the number of newly scheduled erasures in Told. After a jump of the system clock, it
// does nothing and sets Held.
func (e *Eraser) scheduleInactive(ctx context.Context, req *peoplev1.UnusedRequest) (*peoplev1.UnusedResponse, error) {
	if paused, err := e.ClockCheck.Paused(ctx, e.db.Now()); err != nil || paused {
		return &peoplev1.UnusedResponse{Held: paused}, err
	}
	if err := e.db.LastUses.Flush(ctx); err != nil {
		return nil, err
	}

	resp := &peoplev1.UnusedResponse{}
	return resp, e.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		inactiveByPerson, err := findInactive(tx, req)
		if err != nil {
			return err
		}
		existingPlans, err := readScheduledErasures(tx.Conn, `workspace IN (?, '')`, req.Workspace)
		if err != nil {
			return err
		}

		if err := e.cancelForActive(tx, existingPlans, inactiveByPerson); err != nil {
			return err
		}

		for _, plan := range existingPlans {
			delete(inactiveByPerson, plan.personKey()) // already planned
		}
		for _, plan := range inactiveByPerson {
			plan.id, plan.due = accountdb.NewID(), e.db.Now().Add(inactiveGracePeriod).Unix()
			if err := e.insert(tx, plan, &peoplev1.Leaving{Reason: req.Reason, Unused: true}); err != nil {
				return err
			}
			resp.Told++
		}

		return nil
	})
}

// cancelForActive cancels an erasure if it was scheduled because of inactivity and the person is active again. inactive
// holds the people who are still inactive, by personKey. Erasures that have started are not cancelled.
func (e *Eraser) cancelForActive(tx *accountdb.Tx, plans []erasurePlan, inactive map[string]erasurePlan) error {
	for _, plan := range plans {
		_, stillInactive := inactive[plan.personKey()]
		if stillInactive || plan.begun {
			continue
		}
		if isForInactivity := e.decryptReason(plan).Unused; !isForInactivity {
			continue
		}

		if err := plan.cancel(tx); err != nil {
			return err
		}
	}

	return nil
}

func (p erasurePlan) personKey() string {
	return cmp.Or(p.account, participantKey(p.initiative, p.participant))
}

func participantKey(initiative, participant string) string { return initiative + " " + participant }

// findInactive returns an erasure plan for each inactive person, keyed by personKey. req.Seats lists the participants
// who have contributed nothing to the event log recently. Such a participant is inactive unless they have used their
// account since req.Since.
func findInactive(tx *accountdb.Tx, req *peoplev1.UnusedRequest) (map[string]erasurePlan, error) {
	if req.Since == nil { // the workspace does not erase inactive people
		return nil, nil
	}

	nonContributors := map[string]bool{}
	for _, participant := range req.Seats {
		nonContributors[participantKey(participant.Initiative, participant.Participant)] = true
	}

	plansByPerson := map[string]erasurePlan{}
	for _, participant := range req.Seats {
		plan, err := planForParticipant(tx.Conn, req.Workspace, participant.Initiative, participant.Participant)
		if err != nil {
			return nil, err
		}

		isPersonActive, err := plan.isPersonActive(tx, nonContributors, req.Since.AsTime())
		if err != nil {
			return nil, err
		}
		if !isPersonActive {
			plansByPerson[plan.personKey()] = plan
		}
	}

	return plansByPerson, nil
}

// isPersonActive reports whether the person is still active, and so must not be erased. nonContributors is the set of
// participants without recent activity in the event log. A person is active in any of these cases:
//   - they joined or used a device after since;
//   - they are a participant who is not in nonContributors, in any initiative;
//   - they are an administrator, because without administrators no one could grant access.
func (p erasurePlan) isPersonActive(tx *accountdb.Tx, nonContributors map[string]bool, since time.Time) (bool, error) {
	found, err := p.findPerson(tx.Conn, anyMerge) // a lost phone can never confirm its merge
	if err != nil {
		return false, err
	}

	for _, account := range found.accounts {
		// Look for any of: a new account or the installation's administrator; a new membership or a workspace
		// administrator ("may" is the permission level); recent use of a deleted device (table "used") or a current
		// one.
		isAdminOrRecentUser, err := tx.Query(`SELECT 1 FROM account WHERE id = ?1 AND (administers OR created >= ?2)
			UNION ALL SELECT 1 FROM membership
				WHERE account = ?1 AND workspace = ?3 AND (created >= ?2 OR initiative = '' AND may >= ?4)
			UNION ALL SELECT 1 FROM used WHERE account = ?1 AND seen >= ?2
			UNION ALL SELECT 1 FROM device
				WHERE seen >= ?2 AND (account = ?1 OR id IN (SELECT device FROM device_person WHERE account = ?1))`,
			account, since.Unix(), p.workspace, apiv1.Grant_GRANT_ADMINISTER).Exists()
		if err != nil || isAdminOrRecentUser {
			return isAdminOrRecentUser, err
		}
	}

	return slices.ContainsFunc(found.seats, func(participant *peoplev1.Seat) bool {
		return !nonContributors[participantKey(participant.Initiative, participant.Participant)]
	}), nil
}
