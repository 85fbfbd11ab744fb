package access

import (
	"context"
	"sync"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file records the day on which each access right was last used, which administrators see at
// /w/{workspace}/rights. The people service stores only that day, not how often or for what the right was used. Nothing
// is recorded for ordinary participants.

// permissionsUsedToday is the set of permissions that were already used today. It ensures that the gateway reports each
// permission's use to the people service only once a day.
type permissionsUsedToday struct {
	mu        sync.Mutex // guards the fields below
	day       string     // the current day, as YYYY-MM-DD
	usedToday map[permissionKey]bool
}

// permissionKey identifies the permission that one account has in one workspace or initiative.
type permissionKey struct {
	account string
	scope   InitiativeRef
}

func (u *permissionsUsedToday) markUsed(permission permissionKey, day string) (isFirstUse bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.day != day {
		u.day, u.usedToday = day, map[permissionKey]bool{}
	}
	if u.usedToday[permission] {
		return false
	}

	u.usedToday[permission] = true
	return true
}

// markUnused removes a permission from the set, so that its next use is reported to the people service again.
func (u *permissionsUsedToday) markUnused(permission permissionKey) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.usedToday, permission)
}

// trackedPermissionScope finds the permission that gives the caller access to target. It returns what that permission
// covers: a whole workspace or one initiative. Last-used dates are tracked only for workspace-wide permissions and for
// facilitators, so ok is false for ordinary participants, API tokens and callers without access.
func (c Caller) trackedPermissionScope(target InitiativeRef) (scope InitiativeRef, ok bool) {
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

// RecordRightsUsed updates the last-used date of the permissions that authorized the request, so that administrators
// can spot unused permissions. It writes at most once a day. If that fails, the request still succeeds, and the next
// request tries again.
func (g *Guard) RecordRightsUsed(ctx context.Context, req *Request) {
	for _, target := range req.Targets {
		scope, isTracked := req.sender.trackedPermissionScope(target)
		if !isTracked {
			continue
		}
		permission := permissionKey{account: req.sender.Account, scope: scope}
		if isFirstUse := g.usedPermissions.markUsed(permission, italy.Day(g.Now())); !isFirstUse {
			continue
		}

		_, err := bus.Call(ctx, g.Conn, peoplecall.RecordRightUse, &peoplev1.RightUsedRequest{
			Account: permission.account, Workspace: scope.Workspace, Initiative: scope.Initiative,
		})
		if err != nil {
			g.usedPermissions.markUnused(permission)
			g.Logger.Warn("gateway: failed to store a permission's last-used date", "error", err)
		}
	}
}
