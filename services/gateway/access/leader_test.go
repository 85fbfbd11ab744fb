package access

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

const (
	notPermitted = "gateway/not-permitted"
	inMeeting    = `workspace: "dsm" session: "orari:s" `
	leadsMeeting = `sessions: "orari:s"`
	whoLeads     = `workspace: "dsm" initiative: "orari" participant: "me"`
)

func forStandIns(grant apiv1.Grant, rules Rules) *Method {
	rules.AllowsTempLeader = func(proto.Message) bool { return true }
	return &Method{Grant: grant, Rules: rules}
}

func TestStandInFacilitatesOnlyOneMeeting(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.LedSessions, "")
	leading, closing := forStandIns(mayFacilitate, Rules{}), parse[*commandv1.CloseSession](t, inMeeting)
	notThisMessage := &Method{Grant: mayFacilitate, AllowsTempLeader: func(proto.Message) bool { return false }}
	withdrawal, standIn := &commandv1.WithdrawItem{Workspace: "dsm", Item: "orari:i"}, aMember.caller()

	for _, test := range []struct {
		name, leads string
		caller      Caller
		method      *Method
		message     proto.Message
		isLent      bool
		refusal     string
	}{
		{"her meeting", leadsMeeting, standIn, leading, closing, true, ""},
		{"without the lead", ``, standIn, leading, closing, false, notPermitted},
		{"another meeting", `sessions: "orari:t"`, standIn, leading, closing, false, notPermitted},
		{
			"a vote of her meeting", leadsMeeting, standIn, leading,
			&commandv1.CastBallots{Workspace: "dsm", Decision: "orari:s:d"}, true, "",
		},
		{
			"a vote of another meeting", leadsMeeting, standIn, leading,
			&commandv1.CastBallots{Workspace: "dsm", Decision: "orari:t:d"}, false, notPermitted,
		},
		{
			"older minutes, approved in her meeting", leadsMeeting, standIn, leading,
			&commandv1.AdoptMinutes{Workspace: "dsm", Session: "orari:r", InSession: "orari:s"}, true, "",
		},
		{
			"her minutes, approved in another meeting", leadsMeeting, standIn, leading,
			&commandv1.AdoptMinutes{Workspace: "dsm", Session: "orari:s", InSession: "orari:t"}, false, notPermitted,
		},
		{"her minutes, outside any meeting", leadsMeeting, standIn, leading, parse[*commandv1.AdoptMinutes](t, inMeeting), true, ""},
		{"a task without a decision", leadsMeeting, standIn, leading, parse[*commandv1.TakeTask](t, inMeeting), true, ""},
		{"an item, while she leads", leadsMeeting, standIn, leading, withdrawal, true, ""},
		{"an item, without the lead", ``, standIn, leading, withdrawal, false, notPermitted},
		{"a method for facilitators only", leadsMeeting, standIn, &Method{Grant: mayFacilitate}, closing, false, notPermitted},
		{"a message for facilitators only", leadsMeeting, standIn, notThisMessage, closing, false, notPermitted},
		{"a method for administrators", leadsMeeting, standIn, forStandIns(mayAdminister, Rules{}), closing, true, notPermitted},
		{
			"after she lost the right to take part", leadsMeeting, personWith(seatIn(ourGroup, mayRead)), leading,
			closing, false, notPermitted,
		},
		{"without a seat", leadsMeeting, personWith(rightIn(ourGroup, mayTakePart)), leading, closing, false, notPermitted},
		{
			"together with another group's item", leadsMeeting,
			personWith(seatIn(ourGroup, mayTakePart), seatIn(otherGroup, mayFacilitate)), leading,
			parse[*commandv1.SetAgenda](t, inMeeting+`items: "cucina:i"`), false, notPermitted,
		},
		{"what any member may do", leadsMeeting, standIn, forStandIns(mayTakePart, Rules{}), closing, false, ""},
		{
			"what members may do in part", leadsMeeting, standIn, forStandIns(mayTakePart, Rules{LimitsMembers: true}),
			closing, true, "",
		},
		{"the same without the lead", ``, standIn, forStandIns(mayTakePart, Rules{LimitsMembers: true}), closing, false, ""},
	} {
		views.answer(test.leads)
		request := NewRequest(test.caller, test.method, test.message)
		checkRefusal(t, test.name, guard.Authorize(t.Context(), request), test.refusal)
		if got := request.IsFromStandIn(); got != test.isLent {
			t.Errorf("%s: has a facilitator's rights: %t, want %t", test.name, got, test.isLent)
		}
	}

	views.refuse(failure)
	checkRefusal(t, "broken views", guard.Authorize(t.Context(), aMember.request(leading, closing)), notPermitted)
	views.checkAsked("who leads", whoLeads)
}

func TestLeadRaisesNoOtherRight(t *testing.T) {
	t.Parallel()

	withRightHere := func(grant apiv1.Grant) Caller {
		return personWith(seatIn(ourGroup, grant), seatIn(otherGroup, mayTakePart), seatIn(namesake, mayTakePart), rightIn(department, mayRead))
	}
	cached := withRightHere(mayTakePart)
	checkCaller(t, "the stand-in", cached.asFacilitator(ourGroup), withRightHere(mayFacilitate))
	checkCaller(t, "her next request", cached, withRightHere(mayTakePart))

	checkWho(t, "acts as a stand-in", aStandIn, func(kind kinds) bool { return kind.request(nil, aboutOurGroup()).IsFromStandIn() })
}

// See docs/rules/offline.md, "The time of an entry".
func TestStandInDeliversLittleAfterTheClose(t *testing.T) {
	guard := newGuard(t)
	serve(t, guard, query.LedSessions, `sequence: 7`)
	views := serve(t, guard, query.GetSession, "")

	const (
		ledLast     = `lead: {changes: [{participant: "bea"}, {participant: "me"}]} `
		stayed      = `seats: [{participant: "bea" present: true}, {participant: "me" present: true}] `
		closed      = `session: {phase: SESSION_PHASE_CLOSED} `
		unconfirmed = `session: {phase: SESSION_PHASE_CLOSED end_unconfirmed: true} `
		approved    = `session: {phase: SESSION_PHASE_CLOSED approval: {approved_at: {seconds: 1}}} `
	)
	plain, outlasting := forStandIns(mayFacilitate, Rules{}), forStandIns(mayFacilitate, Rules{OutlastsLead: true})
	notes, attendance := parse[*commandv1.TakeNotes](t, inMeeting), parse[*commandv1.SeatParticipants](t, inMeeting)
	step := parse[*commandv1.RecordAct](t, `workspace: "dsm" decision: "orari:s:d"`)

	for _, test := range []struct {
		name, writtenIn, meeting string
		method                   *Method
		message                  proto.Message
		isAccepted               bool
	}{
		{"notes", "orari:s", ledLast + stayed + closed, plain, notes, true},
		{"notes after the approval", "orari:s", ledLast + stayed + approved, plain, notes, true},
		{"notes of the only leader", "orari:s", `lead: {changes: {participant: "me"}}` + stayed + closed, plain, notes, true},
		{"a step", "orari:s", ledLast + stayed + closed, outlasting, step, true},
		{"a step after the approval", "orari:s", ledLast + stayed + approved, outlasting, step, false},
		{"attendance", "orari:s", ledLast + stayed + closed, plain, attendance, false},
		{"attendance until the end is confirmed", "orari:s", ledLast + stayed + unconfirmed, plain, attendance, true},
		{"her close", "orari:s", ledLast + stayed + closed, plain, parse[*commandv1.CloseSession](t, inMeeting), true},
		{
			"a close that moves the end", "orari:s", ledLast + stayed + closed, plain,
			parse[*commandv1.CloseSession](t, inMeeting+`ended_at: {}`), false,
		},
		{
			"an entry that did not wait", "", ledLast + stayed + closed, outlasting,
			&commandv1.WithdrawItem{Workspace: "dsm", Item: "orari:i"}, false,
		},
		{"an entry about another meeting", "orari:t", ledLast + stayed + closed, plain, notes, false},
		{
			"the meeting goes on without her lead", "orari:s", ledLast + stayed + `session: {phase: SESSION_PHASE_OPEN}`,
			plain, notes, false,
		},
		{"no one was a stand-in", "orari:s", stayed + closed, plain, notes, false},
		{
			"she passed the lead on", "orari:s",
			`lead: {changes: [{participant: "me"}, {participant: "bea"}]}` + stayed + closed, plain, notes, false,
		},
		{
			"she left", "orari:s", ledLast + closed + `seats: [{participant: "bea" present: true}, {participant: "me"}]`,
			plain, notes, false,
		},
	} {
		views.answer(test.meeting)
		request := aMember.request(test.method, test.message)
		request.WrittenIn = test.writtenIn

		if err := guard.Authorize(t.Context(), request); (err == nil) != test.isAccepted {
			t.Errorf("%s: error = %v, want it accepted: %t", test.name, err, test.isAccepted)
		}
		if here, elsewhere := guard.Leads(t.Context(), request, "orari:s"), guard.Leads(t.Context(), request, "orari:t"); here != test.isAccepted || elsewhere {
			t.Errorf("%s: leads this meeting: %t, and another: %t; want %t and false", test.name, here, elsewhere, test.isAccepted)
		}
	}
	views.checkAsked("the meeting, as new as the lead", inMeeting+`seat_of: "me" at_least_sequence: 7`)
}

func TestFacilitatorsLeadEveryMeetingAndStandInsOne(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.LedSessions, leadsMeeting)

	for meeting, want := range map[string]kinds{"orari:s": facilitators | seatedMembers, "orari:t": facilitators} {
		checkWho(t, "leads "+meeting, want, func(kind kinds) bool {
			return guard.Leads(t.Context(), kind.request(nil, aboutOurGroup()), meeting)
		})
	}

	views.refuse(failure)
	if guard.Leads(t.Context(), aMember.request(nil, aboutOurGroup()), "orari:s") {
		t.Error("a member leads while the views are broken, want not")
	}
	views.checkAsked("who leads", whoLeads)
}

// openPages lists the accounts that have the meeting "orari:s" open.
type openPages []string

func (p openPages) HasSessionOpen(account, workspace, session string) bool {
	return slices.Contains(p, account) && workspace == "dsm" && session == "orari:s"
}

// See docs/rules/ownership.md, "A meeting does not depend on one device".
func TestMemberAsksToLeadOnlyWithoutALeader(t *testing.T) {
	views := serve(t, newGuard(t), query.GetSession, "")
	people := serve(t, newGuard(t), peoplecall.ListGrants, `grants: [
		{account: "fiora" participant: "f" grant: GRANT_FACILITATE}, {account: "admin" grant: GRANT_ADMINISTER},
		{account: "bea" participant: "b" grant: GRANT_TAKE_PART}, {account: "account" participant: "me" grant: GRANT_TAKE_PART},
		{account: "reader" grant: GRANT_READ}]`)
	const leaderHere, beaLeads = "session/leader-here", `lead: {participant: "b"}`
	ask := func(guard *Guard) (*commandv1.AskToLead, error) {
		command := parse[*commandv1.AskToLead](t, inMeeting+`participant: "me" can_lead: "chosen by the client"`)
		return command, guard.RequireLeadersAbsent(t.Context(), aMember.request(nil, command), command)
	}

	for _, test := range []struct {
		name, meeting, actor string
		needed               apiv1.Grant // by the actor's last command
		ago                  time.Duration
		hasPageOpen          bool
		refusal              string
		canLead              []string
	}{
		{"the facilitator has just acted", ``, "fiora", mayFacilitate, 0, true, leaderHere, nil},
		{"three minutes ago", ``, "fiora", mayFacilitate, 3 * time.Minute, true, leaderHere, nil},
		{"longer ago", ``, "fiora", mayFacilitate, 3*time.Minute + time.Second, true, "", []string{"f"}},
		{"she has closed the page", ``, "fiora", mayFacilitate, 0, false, "", []string{"f"}},
		{"she has only taken part", ``, "fiora", mayTakePart, 0, true, "", []string{"f"}},
		{"an administrator leads", ``, "admin", mayFacilitate, 0, true, leaderHere, nil},
		{"a stand-in leads", beaLeads, "bea", mayFacilitate, 0, true, leaderHere, nil},
		{"a stand-in is away", beaLeads, "bea", mayFacilitate, 0, false, "", []string{"f", "b"}},
		{"a former stand-in is here", ``, "bea", mayFacilitate, 0, true, "", []string{"f"}},
		{"a former facilitator without a seat is here", ``, "reader", mayFacilitate, 0, true, "", []string{"f"}},
		{"a working group chooses its speaker", `session: {part_of: "orari:r"}`, "fiora", mayFacilitate, 0, true, "", []string{"f"}},
		{"she leads already", `lead: {participant: "me"}`, "fiora", mayFacilitate, 0, false, "session/leads-already", nil},
	} {
		guard := newGuard(t)
		guard.OpenMeetings = openPages{}
		if test.hasPageOpen {
			guard.OpenMeetings = openPages{test.actor}
		}
		guard.RecordLeaderActivity(NewRequest(Caller{Account: test.actor}, &Method{Grant: test.needed}, aboutOurGroup()))
		guard.setClock(min(test.ago, 3*time.Minute))
		guard.RecordLeaderActivity(NewRequest(Caller{Account: "someone else"}, &Method{Grant: mayFacilitate}, aboutOurGroup()))
		guard.setClock(test.ago)
		views.answer(test.meeting)

		command, err := ask(guard)
		checkRefusal(t, test.name, err, test.refusal)
		if err == nil && !slices.Equal(command.CanLead, test.canLead) {
			t.Errorf("%s: those who can lead = %q, want %q", test.name, command.CanLead, test.canLead)
		}
	}

	people.refuse(failure)
	_, err := ask(newGuard(t))
	checkRefusal(t, "a broken people service", err, failure)
	people.checkAsked("the group's rights", `workspace: "dsm" initiative: "orari"`)
}
