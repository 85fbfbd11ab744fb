package access

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// The temporary leader of a session. The ledger records the lead, which ends with the
// session; it is not a grant of the people service. If a request is refused to the caller,
// the gateway checks it again as the session's leader. The lead never covers anything
// beyond the session, and gives no access to what participants said about themselves.

// leaderMethods lists the methods that a temporary leader may call like a facilitator. It excludes everything that
// outlasts the session: corrections, refusals of proposals, disputes and grants.
var leaderMethods = map[protoreflect.Name]bool{
	"OpenSession": true, "SeatParticipants": true, "UnseatParticipant": true, "SetAgenda": true, "SetCurrentItem": true,
	"PauseSession": true, "ResumeSession": true,
	"BeginWriting": true, "EndWriting": true, "GiveClarity": true, "BeginCircle": true, "AnswerCircle": true,
	"TakeTemperature": true,
	"CloseSession":    true, "HandOverLead": true, "AdmitItem": true, "GiveFloor": true, "LowerHand": true,
	"ReturnFloor": true, "RecordContributions": true,
	"WordContribution": true, "PoseDecision": true, "WriteCharter": true, "OpenVoting": true, "NotePresence": true,
	"CastBallots": true, "GiveAdvice": true,
	"ClaimConsensus": true, "CloseVoting": true, "CancelVoting": true, "TakeBackOpening": true, "RecordAct": true,
	"BeginRound": true, "AmendProposal": true, "ConfirmReturn": true, "UnlockBox": true,
}

// leaderMayCall reports whether a temporary leader may send a request. StrikeDecision without a reason removes a
// draft question; with a reason it strikes a decision, which outlasts the session. A leader may invite to take
// part in this session, but not into the group.
func leaderMayCall(m *Method, req proto.Message) bool {
	switch q := req.(type) {
	case *commandv1.StrikeDecision:
		return q.Reason == nil
	case *apiv1.InviteRequest:
		return q.Session != "" && q.Grant <= apiv1.Grant_GRANT_TAKE_PART
	}
	return leaderMethods[m.Descriptor.Name()]
}

// namedSessions returns the sessions that a request names, directly or in the id of a decision.
func namedSessions(m protoreflect.Message) (sessions []string) {
	for _, name := range []protoreflect.Name{"session", "decision"} {
		for _, id := range stringValues(m, m.Descriptor().Fields().ByName(name)) {
			if parts := strings.SplitN(id, ":", 3); len(parts) > 1 {
				sessions = append(sessions, parts[0]+":"+parts[1])
			}
		}
	}

	return sessions
}

// CallerAsLeader returns the caller with the rights of the session's leader. ok is false if they do not lead it, or if
// the request goes beyond the session.
func (g *Guard) CallerAsLeader(
	ctx context.Context, c Caller, m *Method, req proto.Message,
) (leader Caller, ok bool, err error) {
	h := Target(req)
	own := c.ParticipantIn(h)
	if !leaderMayCall(m, req) || own == "" || c.Facilitates(h) || c.GrantIn(h) < apiv1.Grant_GRANT_TAKE_PART {
		return c, false, nil
	}

	for _, other := range Targets(req.ProtoReflect()) {
		if other != h {
			return c, false, nil
		}
	}

	answer := &apiv1.LeadsResponse{}
	if err := bus.Request(
		ctx, g.Conn, "query.leads", &apiv1.LeadsRequest{Workspace: h.Workspace, Initiative: h.Initiative, Participant: own},
		answer,
	); err != nil {
		return c, false, err
	}

	if len(answer.Sessions) == 0 || slices.ContainsFunc(namedSessions(req.ProtoReflect()), func(s string) bool {
		return !slices.Contains(answer.Sessions, s)
	}) {
		return c, false, nil
	}

	leader = c
	leader.Memberships = nil
	for _, m := range c.Memberships {
		if m = proto.CloneOf(m); m.Workspace == h.Workspace && m.Initiative == h.Initiative {
			m.Grant = apiv1.Grant_GRANT_FACILITATE
		}
		leader.Memberships = append(leader.Memberships, m)
	}

	return leader, true, nil
}

// Authorize authorizes a command. It returns the caller unchanged or, if their own
// rights do not suffice and they lead the session, with the rights of its leader.
func (g *Guard) Authorize(ctx context.Context, c Caller, m *Method, req proto.Message) (Caller, error) {
	look := func(c Caller) error {
		if err := Permit(c, m, req); err != nil {
			return err
		}
		return g.CheckSpeaker(ctx, c, m, req)
	}

	refused := look(c)
	if refused == nil || c.Operator || c.Account == "" {
		return c, refused
	}

	leader, ok, err := g.CallerAsLeader(ctx, c, m, req)
	if err != nil || !ok {
		return c, refused // the refusal must not depend on the availability of the views
	}

	return leader, look(leader)
}

// leaderPresence is how long a leader counts as present after their last command as a leader. It is short, because a
// leader who had to go may leave an open laptop behind.
const leaderPresence = 3 * time.Minute

// recentLeaders records when each account last led in an initiative.
// A restart clears it, and then no leader counts as present.
type recentLeaders struct {
	mu          sync.Mutex
	lastCommand map[leaderKey]time.Time
}

type leaderKey struct {
	account string
	home    InitiativeRef
}

// note records that an account leads now, and removes expired entries.
func (l *recentLeaders) note(account string, h InitiativeRef, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.lastCommand == nil {
		l.lastCommand = map[leaderKey]time.Time{}
	}

	for k, at := range l.lastCommand {
		if now.Sub(at) > leaderPresence {
			delete(l.lastCommand, k)
		}
	}

	l.lastCommand[leaderKey{account, h}] = now
}

func (l *recentLeaders) recently(account string, h InitiativeRef, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, ok := l.lastCommand[leaderKey{account, h}]
	return ok && now.Sub(at) <= leaderPresence
}

// NoteLeader records a command that needs the rights of a leader.
func (g *Guard) NoteLeader(c Caller, m *Method, req proto.Message) {
	if c.Account != "" && m.Grant >= apiv1.Grant_GRANT_FACILITATE {
		g.recentLeaders.note(c.Account, Target(req), time.Now())
	}
}

// allowAskToLead allows a participant to ask for the lead while all people who can lead are
// absent. It adds these people to the request, because the client must not choose them. A
// leader is present if a device of theirs shows the session and they led within leaderPresence. A
// sleeping phone does not count; a leader who returns can end the request with one tap.
//
// Refusals: session/leads-already, session/leader-here.
func allowAskToLead(g *Guard, ctx context.Context, own string, req proto.Message) error {
	q, _ := req.(*commandv1.AskToLead)
	h := Target(req)

	view := &apiv1.SessionView{}
	if err := bus.Request(
		ctx, g.Conn, "query.get_session", &apiv1.GetSessionRequest{Workspace: q.Workspace, Session: q.Session}, view,
	); err != nil {
		return err
	}

	people := &apiv1.ListGrantsResponse{}
	if err := bus.Request(
		ctx, g.Conn, "people.grants", &apiv1.ListGrantsRequest{Workspace: h.Workspace, Initiative: h.Initiative}, people,
	); err != nil {
		return err
	}

	q.CanLead = nil
	now := time.Now()
	for _, l := range people.Grants {
		leads := l.Participant != "" && l.Participant == view.GetLead().GetParticipant()
		if l.Grant < apiv1.Grant_GRANT_FACILITATE && !leads {
			continue
		}
		if l.Participant == own {
			return decider.Refuse("session/leads-already")
		}

		// A working group chooses its speaker, also while an organiser is there.
		if view.Session.GetPartOf() == "" && g.recentLeaders.recently(l.Account, h, now) &&
			g.Sockets.HasOpen(l.Account, q.Workspace, q.Session) {
			return decider.Refuse("session/leader-here")
		}
		if l.Participant != "" {
			q.CanLead = append(q.CanLead, l.Participant)
		}
	}

	return nil
}
