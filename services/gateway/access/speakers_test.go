package access

import (
	"context"
	"testing"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

const (
	forOneself = "gateway/for-oneself"
	inDecision = `workspace: "dsm" decision: "orari:s:d" `
	proxies    = `electors: [{participant: "ada" proxy: {to: "me"}}, {participant: "bea" proxy: {to: "carla"}}, {participant: "carla"}]`
)

func onBehalf(rule OnBehalfRule, fields ...string) *Method {
	rule.Fields = fields
	return &Method{Grant: mayTakePart, OnBehalf: &rule}
}

func TestWhoMayActForWhom(t *testing.T) {
	guard := newGuard(t)
	serve(t, guard, query.GetTutoring, `chosen_by: "ada"`)
	const seated = seatedMembers | aFacilitator
	never := func(*Guard, context.Context, *Request) error { return decider.Refuse(notPermitted) }

	for _, test := range []struct {
		name, person string
		rule         OnBehalfRule
		want         kinds
	}{
		{"acts for the seat", "me", OnBehalfRule{}, seatedMembers | facilitators},
		{"acts for another", "ada", OnBehalfRule{}, aStandIn | facilitators},
		{"acts for no one", "", OnBehalfRule{}, aStandIn | facilitators},
		{"reads the seat's secret", "me", OnBehalfRule{SelfOnly: true}, seated},
		{"reads another's secret", "ada", OnBehalfRule{SelfOnly: true}, nobody},
		{"reads the secret of an empty id", "", OnBehalfRule{SelfOnly: true}, nobody},
		{"withdraws another's words", "ada", OnBehalfRule{ExcludesFacilitators: true}, theOperator},
		{"supports who chose the seat", "ada", OnBehalfRule{SelfOnly: true, ListRepresented: (*Guard).Tutees}, seated},
		{"supports someone else", "bea", OnBehalfRule{SelfOnly: true, ListRepresented: (*Guard).Tutees}, nobody},
		{"skips the further check", "me", OnBehalfRule{ExtraCheck: never}, aStandIn | facilitators},
	} {
		checkWho(t, test.name, test.want, func(kind kinds) bool {
			message := &commandv1.ChooseTutor{Workspace: "dsm", Initiative: "orari", Participant: test.person}
			return guard.Authorize(t.Context(), kind.request(onBehalf(test.rule, "participant"), message)) == nil
		})
	}

	checkWho(t, "calls a method for people", readers&^(theOperator|programs), func(kind kinds) bool {
		return guard.Authorize(t.Context(), kind.request(&Method{Grant: mayRead, NeedsAccount: true}, aboutOurGroup())) == nil
	})

	dispute := &commandv1.RecordAct{Workspace: "dsm", Decision: "orari:s:d"}
	method := onBehalf(OnBehalfRule{ErrorCode: "decision/not-your-dispute"}, "act.by")
	checkRefusal(t, "a rule with its own code", guard.Authorize(t.Context(), aMember.request(method, dispute)), "decision/not-your-dispute")
}

func TestRecordSaysWhoEnteredABallot(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.GetDecision, proxies)
	method := onBehalf(OnBehalfRule{ListRepresented: (*Guard).ProxyGivers}, "ballots.participant")
	merged := personWith(&apiv1.Membership{Workspace: "dsm", Initiative: "orari", Participant: "me", Second: "twin", Grant: mayTakePart})

	for _, test := range []struct {
		name                   string
		caller                 Caller
		ballots, want, refusal string
	}{
		{"her own, whatever it claims", aMember.caller(), `{participant: "me" entered_by: "bea"}`, `{participant: "me"}`, ""},
		{
			"a proxy's", aMember.caller(), `{participant: "me"}, {participant: "ada" entered_by: "bea"}`,
			`{participant: "me"}, {participant: "ada"}`, "",
		},
		{"another's proxy", aMember.caller(), `{participant: "bea"}`, ``, forOneself},
		{
			"another's, behind her own", aMember.caller(),
			`{participant: "me"}, {participant: "ada"}, {participant: "carla"}`, ``, forOneself,
		},
		{"under her id from before a merge", merged, `{participant: "twin"}`, `{participant: "me"}`, ""},
		{
			"a facilitator's, for herself and another", aFacilitator.caller(),
			`{participant: "me"}, {participant: "bea"}`, `{participant: "me"}, {participant: "bea" entered_by: "me"}`, "",
		},
		{"an administrator's, who has no seat", anAdministrator.caller(), `{participant: "bea"}`, ``, "gateway/without-seat"},
		{"a program's, whose token the commit names", aFacilitatingProgram.caller(), `{participant: "bea" entered_by: "ada"}`, `{participant: "bea"}`, ""},
		{"hers for no one", anAdministrator.caller(), `{entered_by: "bea"}`, `{}`, ""},
		{
			"the operator's", theOperator.caller(), `{participant: "bea" entered_by: "ada"}`,
			`{participant: "bea" entered_by: "ada"}`, "",
		},
	} {
		command := parse[*commandv1.CastBallots](t, inDecision+`ballots: [`+test.ballots+`]`)
		err := guard.Authorize(t.Context(), NewRequest(test.caller, method, command))
		if checkRefusal(t, test.name, err, test.refusal); err == nil {
			checkMessage(t, test.name, command, inDecision+`ballots: [`+test.want+`]`)
		}
	}

	views.refuse(failure)
	for person, want := range map[string]string{"me": "", "ada": failure} {
		command := parse[*commandv1.CastBallots](t, inDecision+`ballots: {participant: "`+person+`"}`)
		checkRefusal(t, "broken views, for "+person, guard.Authorize(t.Context(), aMember.request(method, command)), want)
	}
	views.checkAsked("the proxies", inDecision)
}

func TestSecretaryWritesForOthersWhilePresent(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.GetSession, "")
	const secretary = `seats: {participant: "me" present: true offices: OFFICE_SECRETARY}`
	write := func(kind kinds, isForSecretary bool, by string) (*commandv1.RecordContributions, error) {
		command := parse[*commandv1.RecordContributions](t, inMeeting+`contributions: {by: "`+by+`"}`)
		method := onBehalf(OnBehalfRule{AllowsSecretary: isForSecretary}, "contributions.by")
		return command, guard.Authorize(t.Context(), kind.request(method, command))
	}

	for _, test := range []struct {
		name           string
		kind           kinds
		isForSecretary bool
		seats, refusal string
	}{
		{"the secretary", aMember, true, secretary, ""},
		{"a facilitator without the office", aFacilitator, true, ``, ""},
		{"the secretary, with a method that is not hers", aMember, false, secretary, forOneself},
		{"the secretary who has left", aMember, true, `seats: {participant: "me" offices: OFFICE_SECRETARY}`, forOneself},
		{
			"her neighbour", aMember, true,
			`seats: [{participant: "me" present: true}, {participant: "bea" present: true offices: OFFICE_SECRETARY}]`,
			forOneself,
		},
	} {
		views.answer(test.seats)
		command, err := write(test.kind, test.isForSecretary, "ada")
		if checkRefusal(t, test.name, err, test.refusal); err == nil {
			checkMessage(t, test.name, command.Contributions[0], `by: "ada" entered_by: "me"`)
		}
	}

	views.refuse(failure)
	for by, want := range map[string]string{"me": "", "ada": failure} {
		_, err := write(aMember, true, by)
		checkRefusal(t, "broken views, for "+by, err, want)
	}
	views.checkAsked("the offices", inMeeting+`seat_of: "me"`)
}

func TestFormerSupporterLosesAccessAtOnce(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.GetTutoring, "")

	_, err := guard.Tutees(t.Context(), aMember.request(nil, aboutOurGroup()))
	checkRefusal(t, "Tutees", err, "")
	views.checkAsked("who chose her", `workspace: "dsm" initiative: "orari" participant: "me" caught_up: true`)
}

func TestOnlyThoseAttendingAskForABreak(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.GetSession, "")
	const notThere = "gateway/not-at-session"
	command := parse[*commandv1.CloseSession](t, inMeeting)

	for _, test := range []struct {
		name           string
		kind           kinds
		seats, refusal string
	}{
		{"in the room", aMember, `{participant: "bea"}, {participant: "me" present: true}`, ""},
		{"stepped out", aMember, `{participant: "me"}`, ""},
		{"absent", aMember, `{participant: "me" absent: true}`, notThere},
		{"not listed", aMember, `{participant: "bea" present: true}`, notThere},
		{"without a seat, beside a row without an id", anInvitedReader, `{present: true}`, notThere},
	} {
		views.answer(`seats: [` + test.seats + `]`)
		checkRefusal(t, test.name, guard.RequireAttendance(t.Context(), test.kind.request(nil, command)), test.refusal)
	}

	views.refuse(failure)
	checkRefusal(t, "broken views", guard.RequireAttendance(t.Context(), aMember.request(nil, command)), failure)
}

func TestMemberGivesHerselfNoOffice(t *testing.T) {
	t.Parallel()

	for seats, want := range map[string]string{`{}`: "", `{}, {offices: OFFICE_SECRETARY}`: notPermitted} {
		command := parse[*commandv1.SeatParticipants](t, inMeeting+`seats: [`+seats+`]`)
		checkRefusal(t, seats, (&Guard{}).RequireNoOffices(t.Context(), aMember.request(&Method{}, command), command), want)
	}
}

func TestOnlyItsProposerWithdrawsAnItem(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.GetInitiative, `
		participants: [{participant: "twin" merged_into: "me"}, {participant: "bea"}]
		items: [{id: "orari:mine" proposed_by: "me"}, {id: "orari:twin" proposed_by: "twin"}, {id: "orari:bea" proposed_by: "bea"},
			{id: "orari:unsigned"}]`)
	withdraw := func(kind kinds, item string) error {
		command := &commandv1.WithdrawItem{Workspace: "dsm", Item: item}
		return guard.RequireProposer(t.Context(), kind.request(nil, command), command)
	}

	checkRefusal(t, "her own", withdraw(aMember, "orari:mine"), "")
	views.checkAsked("the item", `workspace: "dsm" initiative: "orari" recent: true including: "orari:mine"`)
	checkRefusal(t, "that of her merged seat", withdraw(aMember, "orari:twin"), "")
	checkRefusal(t, "another's", withdraw(aMember, "orari:bea"), forOneself)
	checkRefusal(t, "no one's, without a seat", withdraw(anInvitedReader, "orari:unsigned"), forOneself)
	views.refuse(failure)
	checkRefusal(t, "broken views", withdraw(aMember, "orari:mine"), failure)
}

func TestObjectionIsForOneselfOrByProxy(t *testing.T) {
	guard := newGuard(t)
	serve(t, guard, query.GetDecision, proxies)

	for _, test := range []struct {
		kind         kinds
		act, refusal string
	}{
		{aMember, `kind: ACT_KIND_OBJECTION_RAISED`, ""},
		{aMember, `kind: ACT_KIND_OBJECTION_RAISED objector: "me"`, ""},
		{aMember, `kind: ACT_KIND_OBJECTION_RAISED objector: "ada"`, ""},
		{aMember, `kind: ACT_KIND_OBJECTION_RAISED objector: "bea"`, forOneself},
		{aMember, `kind: ACT_KIND_OBJECTION_WITHDRAWN objector: "bea"`, forOneself},
		{aMember, `kind: ACT_KIND_OBJECTION_INTEGRATED objector: "bea"`, ""},
		{anInvitedReader, `kind: ACT_KIND_OBJECTION_RAISED objector: "carla"`, forOneself},
	} {
		command := parse[*commandv1.RecordAct](t, inDecision+`act: {`+test.act+`}`)
		err := guard.RequireObjector(t.Context(), test.kind.request(nil, command), command)
		checkRefusal(t, test.kind.String()+" records "+test.act, err, test.refusal)
	}
}

func TestMembersMethodMustSayForWhomTheyAct(t *testing.T) {
	t.Parallel()

	descriptor := plantedMethod(t, &apiv1.Access{Grant: mayTakePart})
	if _, err := NewMethod(descriptor, Rules{}); err == nil {
		t.Error("NewMethod without OnBehalf succeeded, want an error")
	}

	method, err := NewMethod(descriptor, Rules{OnBehalf: &OnBehalfRule{}})
	if err != nil || method.Procedure != "/planted.S/Do" {
		t.Fatalf("NewMethod = %v, %v; want the procedure /planted.S/Do", method, err)
	}
	checkRefusal(t, "the public", thePublic.request(method, aboutOurGroup()).Permit(), "account/signed-out")
}
