package access

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// This file authorizes temporary leaders: participants who run one meeting in place of a facilitator. The ledger
// records who leads, and the lead ends with the meeting; it is not a grant in the people service. If a request fails
// authorization, the gateway checks it again with the rights of the meeting's leader. Those rights apply only to that
// meeting, and give no access to participants' private data.

func referencedSessions(message protoreflect.Message) (sessions []string) {
	// Minutes are adopted, and earlier outcomes followed up, in a later session. Only that one must be led.
	if later, ok := message.Interface().(interface{ GetInSession() string }); ok && later.GetInSession() != "" {
		return []string{later.GetInSession()}
	}

	for _, name := range []protoreflect.Name{"session", "decision"} {
		for _, id := range stringValues(message, name) {
			if parts := strings.SplitN(id, ":", 3); len(parts) > 1 {
				initiative, session := parts[0], parts[1]
				sessions = append(sessions, initiative+":"+session)
			}
		}
	}

	return sessions
}

// leadsSession reports whether the caller may send this request as a temporary leader, which is a participant who runs
// a meeting in place of a facilitator. The method must allow that, and the caller must currently lead every session
// that the request refers to.
func (g *Guard) leadsSession(ctx context.Context, req *Request) bool {
	target, participant := req.Target(), req.Participant()
	isAllowedForLeaders := req.Method.AllowsTempLeader != nil && req.Method.AllowsTempLeader(req.Message)
	if !isAllowedForLeaders {
		return false
	}
	isOrdinaryParticipant := participant != "" && req.Caller.GrantIn(target) == apiv1.Grant_GRANT_TAKE_PART
	spansSeveralGroups := slices.ContainsFunc(req.Targets, func(other InitiativeRef) bool { return other != target })
	if !isOrdinaryParticipant || spansSeveralGroups {
		return false
	}

	ledByCaller, err := bus.Call(ctx, g.Conn, query.LedSessions, &apiv1.LeadsRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, Participant: participant,
	})
	if err != nil {
		return false // the client then gets the original authorization error instead of this one
	}

	requestedSessions := referencedSessions(req.Message.ProtoReflect())
	if len(ledByCaller.Sessions) > 0 && containsAll(ledByCaller.Sessions, requestedSessions) {
		return true
	}

	req.isLateFromLeader = req.WrittenIn != "" && containsAll([]string{req.WrittenIn}, requestedSessions) &&
		g.ledUntilClose(ctx, req, ledByCaller.Sequence)
	return req.isLateFromLeader
}

// ledUntilClose reports whether the caller led req.WrittenIn when it closed, and can still deliver this entry.
func (g *Guard) ledUntilClose(ctx context.Context, req *Request, atLeastSequence uint64) bool {
	view, err := bus.Call(ctx, g.Conn, query.GetSession, &apiv1.GetSessionRequest{
		Workspace: req.Target().Workspace, Session: req.WrittenIn, SeatOf: req.Participant(),
		AtLeastSequence: atLeastSequence,
	})
	changes, meeting := view.GetLead().GetChanges(), view.GetSession()
	if err != nil || len(changes) == 0 || meeting.GetPhase() != apiv1.SessionPhase_SESSION_PHASE_CLOSED {
		return false
	}

	stayed := slices.ContainsFunc(view.Seats, func(seat *apiv1.ParticipantView) bool {
		return seat.Participant == req.Participant() && seat.Present
	})
	if !stayed || changes[len(changes)-1].Participant != req.Participant() {
		return false
	}

	switch c := req.Message.(type) {
	case *commandv1.TakeNotes: // after the approval, the ledger takes only later notes
		return true
	case *commandv1.CloseSession:
		return c.EndedAt == nil
	}
	return meeting.GetApproval().GetApprovedAt() == nil && (req.Method.OutlastsLead || meeting.EndUnconfirmed)
}

func (c Caller) asFacilitator(target InitiativeRef) Caller {
	c.Memberships = slices.Clone(c.Memberships)
	for i, membership := range c.Memberships {
		if membership.Workspace == target.Workspace && membership.Initiative == target.Initiative {
			c.Memberships[i] = proto.CloneOf(membership)
			c.Memberships[i].Grant = apiv1.Grant_GRANT_FACILITATE
		}
	}

	return c
}

// presenceTimeout is how long a meeting's leader counts as present after their last command as leader. It is short,
// because a leader may walk away and leave the meeting open on a laptop.
const presenceTimeout = 3 * time.Minute

// recentLeaders records when each account last acted as a meeting leader, by sending a command that needs a
// facilitator's rights. It is held in memory, so after a restart no leader is considered present.
type recentLeaders struct {
	mu          sync.Mutex
	lastCommand map[accountInGroup]time.Time
}

// accountInGroup is a map key that combines an account id with an initiative (a group).
type accountInGroup struct {
	account string
	target  InitiativeRef
}

func (l *recentLeaders) recordCommand(account string, target InitiativeRef, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.lastCommand == nil {
		l.lastCommand = map[accountInGroup]time.Time{}
	}

	maps.DeleteFunc(l.lastCommand, func(_ accountInGroup, last time.Time) bool { return now.Sub(last) > presenceTimeout })
	l.lastCommand[accountInGroup{account: account, target: target}] = now
}

func (l *recentLeaders) ledRecently(account string, group InitiativeRef, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, ok := l.lastCommand[accountInGroup{account: account, target: group}]
	return ok && now.Sub(last) <= presenceTimeout
}

// RecordLeaderActivity records that the sender has just acted as a leader, if the request needs a facilitator's rights.
// RequireLeadersAbsent uses this to decide whether the sender is still present at the meeting.
func (g *Guard) RecordLeaderActivity(req *Request) {
	if req.Caller.Account != "" && req.Method.Grant >= apiv1.Grant_GRANT_FACILITATE {
		g.recentLeaders.recordCommand(req.Caller.Account, req.Target(), g.Now())
	}
}

// RequireLeadersAbsent refuses a participant's request to lead a meeting while a facilitator or the current leader is
// present. As a side effect, it overwrites cmd.CanLead with the ids of those people, because the client must not choose
// that list.
func (g *Guard) RequireLeadersAbsent(ctx context.Context, req *Request, cmd *commandv1.AskToLead) error {
	view, err := g.querySession(ctx, req)
	if err != nil {
		return err
	}

	target := req.Target()
	members, err := bus.Call(ctx, g.Conn, peoplecall.ListGrants, &apiv1.ListGrantsRequest{
		Workspace: target.Workspace, Initiative: target.Initiative,
	})
	if err != nil {
		return err
	}

	isBreakout := view.Session.GetPartOf() != ""

	cmd.CanLead = nil
	for _, member := range members.Grants {
		isLeader := member.Participant != "" && member.Participant == view.GetLead().GetParticipant()
		if member.Grant < apiv1.Grant_GRANT_FACILITATE && !isLeader {
			continue
		}

		if member.Participant == req.Participant() {
			return decider.Refuse("session/leads-already")
		}
		// A breakout may choose its own leader even while a facilitator is present.
		if !isBreakout && g.isLeaderPresent(member.Account, target, cmd) {
			return decider.Refuse("session/leader-here")
		}

		if member.Participant != "" {
			cmd.CanLead = append(cmd.CanLead, member.Participant)
		}
	}

	return nil
}

// isLeaderPresent reports whether the account recently acted as a leader and still has the meeting open in a browser.
// An open page alone is not enough, because the phone may be asleep. If the leader was only away briefly, they can
// still cancel cmd, another participant's request to lead the meeting.
func (g *Guard) isLeaderPresent(account string, target InitiativeRef, cmd *commandv1.AskToLead) bool {
	return g.recentLeaders.ledRecently(account, target, g.Now()) &&
		g.OpenMeetings.HasSessionOpen(account, cmd.Workspace, cmd.Session)
}
