package access

import (
	"context"
	"sync"
	"time"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file records the day on which each access right was last used, which administrators see at
// /w/{workspace}/rights. The people service stores only that day, not how often or for what the right was used. Nothing
// is recorded for ordinary participants.

// rightUses is the set of access rights already used today, so that the people service hears of each only once a day.
type rightUses struct {
	mu        sync.Mutex // guards the fields below
	day       string
	usedToday map[rightUse]bool
}

// rightUse identifies an account's access right by the workspace or initiative in which the right applies.
type rightUse struct {
	account string
	scope   InitiativeRef
}

// markUsed records that an access right was used on the given day, and reports whether this is its first use that day.
func (u *rightUses) markUsed(use rightUse, day string) (isFirstUse bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.day != day {
		u.day, u.usedToday = day, map[rightUse]bool{}
	}
	if u.usedToday[use] {
		return false
	}

	u.usedToday[use] = true
	return true
}

// forget marks a right as not yet used today, so that the next request reports its use again.
func (u *rightUses) forget(use rightUse) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.usedToday, use)
}

// accessRightScope returns where the caller holds the access right that lets them act in target: a whole workspace or
// one initiative. Only workspace-wide rights and facilitators' rights are tracked, so ok is false for ordinary
// participants, API tokens and callers without access.
func (c Caller) accessRightScope(target InitiativeRef) (scope InitiativeRef, ok bool) {
	if c.Account == "" || target.Workspace == "" {
		return scope, false
	}
	if c.Administers {
		return InitiativeRef{Workspace: target.Workspace}, true
	}

	var best *apiv1.Membership // has the highest grant; on a tie, the membership in the initiative wins
	for _, m := range c.Memberships {
		if !covers(m, target) {
			continue
		}
		winsTie := best != nil && m.Grant == best.Grant && m.Initiative != ""
		if best == nil || m.Grant > best.Grant || winsTie {
			best = m
		}
	}
	if best == nil {
		return scope, false
	}

	isOrdinaryParticipant := best.Initiative != "" && best.Grant < apiv1.Grant_GRANT_FACILITATE
	if isOrdinaryParticipant {
		return scope, false
	}

	return InitiativeRef{Workspace: best.Workspace, Initiative: best.Initiative}, true
}

// RecordRightsUsed tells the people service, once a day, that the caller used their access rights for the request's
// targets. If that fails, the request still succeeds, and the next request tries again.
func (g *Guard) RecordRightsUsed(ctx context.Context, req *Request) {
	for _, target := range req.Targets {
		scope, isTracked := req.sender.accessRightScope(target)
		if !isTracked {
			continue
		}
		use := rightUse{account: req.sender.Account, scope: scope}
		today := time.Now().UTC().Format(time.DateOnly)
		if isFirstUse := g.rightUses.markUsed(use, today); !isFirstUse {
			continue
		}

		_, err := bus.Call(ctx, g.Conn, peoplecall.RecordRightUse, &peoplev1.RightUsedRequest{
			Account: use.account, Workspace: scope.Workspace, Initiative: scope.Initiative,
		})
		if err != nil {
			g.rightUses.forget(use)
			g.Logger.Warn("gateway: failed to record when an access right was last used", "error", err)
		}
	}
}
