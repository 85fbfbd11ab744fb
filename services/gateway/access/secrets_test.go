package access

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// The tests of this file follow docs/rules/admissions.md, "What the device reads" and "Merged seats".

const aboutMe = `workspace: "dsm" initiative: "orari" participant: "me" `

// seatWith returns a member whose seat has these further fields.
func seatWith(t *testing.T, fields string) Caller {
	return personWith(parse[*apiv1.Membership](t, aboutMe+`grant: GRANT_TAKE_PART `+fields))
}

// afterSending says which secrets a device has entered with a command, which may be nil.
func afterSending(caller Caller, command proto.Message) (isEntered func(name string) bool) {
	var names []string
	if command != nil {
		names = NewRequest(caller, nil, command).EnteredSecrets()
	}
	return func(name string) bool { return slices.Contains(names, name) }
}

func TestAdmittedDeviceReadsOnlyWhatItSent(t *testing.T) {
	t.Parallel()

	const (
		inGroup  = `workspace: "dsm" initiative: "orari" `
		cast     = `lines: {decision: "orari:s:d"} ballots: {decision: "orari:s:d" participant: "me" `
		advised  = `lines: {decision: "orari:s:d" advice: {participant: "me"}} ballots: {decision: "orari:s:d" participant: "me" `
		answer   = `{workspace: "dsm" id: "orari:s:d" agreement: {decision: "orari:s:d" confirmed: false}}`
		noAnswer = `{workspace: "dsm" id: "orari:s:d" agreement: {decision: "orari:s:d"}}`
		noSecret = `waiting: [{workspace: "dsm" id: "orari:s"}, {workspace: "dsm" id: "cucina:s:d" agreement: {confirmed: true}}] `
	)
	ballots := func(text string) proto.Message { return parse[*commandv1.CastBallots](t, text) }
	advice := func(text string) proto.Message { return parse[*commandv1.GiveAdvice](t, inDecision+text) }
	agreed := parse[*commandv1.AnswerAgreement](t, inDecision)
	agreedElsewhere := &commandv1.AnswerAgreement{Workspace: "dsm", Decision: "orari:s:e"}

	for _, test := range []struct {
		name              string
		request, response proto.Message
		whole, withheld   string
		sent              proto.Message   // opens the secret; nil if nothing does
		sentInVain        []proto.Message // open nothing
	}{
		{
			"a ballot", aboutOurGroup(), &apiv1.GetOwnBallotsResponse{}, cast + `choice: CHOICE_FOR}`, cast + `withheld: true}`,
			ballots(inDecision + `ballots: {participant: "me"}`), []proto.Message{
				ballots(inDecision + `ballots: {participant: "me" entered_by: "bea"}`), ballots(inDecision + `ballots: {participant: "ada"}`),
				ballots(`workspace: "dsm" decision: "orari:s:e" ballots: {participant: "me"}`), advice(`advice: {participant: "me"}`),
			},
		},
		{
			"advice", aboutOurGroup(), &apiv1.GetOwnBallotsResponse{}, advised + `selection: {}}`, advised + `withheld: true}`,
			advice(`advice: {participant: "me"}`),
			[]proto.Message{advice(`advice: {participant: "ada"}`), ballots(inDecision + `ballots: {participant: "me"}`)},
		},
		{
			"an answer about an agreement", aboutOurGroup(), &apiv1.ListOwnAgreementsResponse{},
			`agreements: {decision: "orari:s:d" confirmed: false}`, `agreements: {decision: "orari:s:d"}`, agreed, []proto.Message{agreedElsewhere},
		},
		{
			"that answer on the start page", &apiv1.ListWorkspacesRequest{}, &apiv1.HomeView{},
			noSecret + `waiting: ` + answer + ` news: ` + answer, noSecret + `waiting: ` + noAnswer + ` news: ` + noAnswer, agreed, nil,
		},
		{
			"her supporter", aboutOurGroup(), &apiv1.GetTutoringResponse{}, `tutor: "ada"`, ``,
			parse[*commandv1.ChooseTutor](t, inGroup), nil,
		},
		{
			"who chose her, but not who calls", aboutOurGroup(), &apiv1.GetTutoringResponse{},
			`chosen_by: ["ada", "bea"] called_by: "ada"`, `called_by: "ada"`, nil, []proto.Message{parse[*commandv1.ChooseTutor](t, inGroup)},
		},
		{"her signals", parse[*apiv1.GetSignalsRequest](t, aboutMe), &apiv1.GetSignalsResponse{}, `signals: {}`, ``, nil, nil},
	} {
		check := func(when string, kind kinds, sent proto.Message, want string) {
			got := parseLike(t, test.response, test.whole)
			err := kind.request(nil, test.request).WithholdSecrets(got, nil, afterSending(kind.caller(), sent))
			checkRefusal(t, test.name+when, err, "")
			checkMessage(t, test.name+when, got, want)
		}

		check(" on her own device", aMember, nil, test.whole)
		check(" on an admitted device", anAdmittedDevice, nil, test.withheld)
		for _, other := range test.sentInVain {
			check(" after sending something else", anAdmittedDevice, other, test.withheld)
		}
		if test.sent != nil {
			check(" after sending it", anAdmittedDevice, test.sent, test.whole)
		}
	}
}

func TestAdmittedDeviceReadsNoSupportedPersonsSignals(t *testing.T) {
	t.Parallel()

	request := &apiv1.GetSignalsRequest{Workspace: "dsm", Initiative: "orari", Participant: "ada"}
	for kind, want := range map[kinds]string{aMember: "", anAdmittedDevice: forOneself} {
		checkRefusal(t, kind.String(), kind.request(nil, request).WithholdSecrets(&apiv1.GetSignalsResponse{}, nil, nil), want)
	}
}

func TestSentAnswersOpenOnlyTheirQuestionnaire(t *testing.T) {
	t.Parallel()

	isEntered := afterSending(anAdmittedDevice.caller(), &commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "orari:q"})
	for name, want := range map[string]bool{
		AnswersSecret("dsm", "me", "orari:q"): true, AnswersSecret("dsm", "me", "orari:r"): false,
		AnswersSecret("dsm", "ada", "orari:q"): false, AnswersSecret("sud", "me", "orari:q"): false,
	} {
		if got := isEntered(name); got != want {
			t.Errorf("the device reads %q: %t, want %t", name, got, want)
		}
	}
}

func TestWhichBallotsALimitedDeviceChecks(t *testing.T) {
	t.Parallel()

	const (
		admitted, merged, agreed = `secrets_withheld: true `, `second: "twin" second_withheld: true `, `second: "twin" `
		open, yes                = `decision: "orari:s:d" participant: "me" `, `choice: CHOICE_FOR `
		other                    = `other_choice: CHOICE_AGAINST other_selection: {} `
	)
	for _, test := range []struct{ name, seat, given, want string }{
		{"a closed vote", admitted, `decision: "orari:s:e" ` + yes, `decision: "orari:s:e" ` + yes},
		{"no ballot yet", admitted, open, open},
		{
			"what a facilitator entered", admitted, open + yes + `origin: BALLOT_ORIGIN_ENTERED`,
			open + yes + `origin: BALLOT_ORIGIN_ENTERED`,
		},
		{"what it cast before a merge", admitted + merged, open + yes + `cast_as: "twin"`, open + yes + `cast_as: "twin"`},
		{"what the first seat cast", admitted + agreed, open + yes + `cast_as: "me"`, open + `cast_as: "me" withheld: true`},
		{"what the other seat cast", `second_withheld: true`, open + yes + `cast_as: "twin"`, open + `cast_as: "twin" withheld: true`},
		{"the same once the other has agreed", ``, open + yes + other + `cast_as: "twin"`, open + yes + other + `cast_as: "twin"`},
		{"her own beside the other seat's", `second_withheld: true`, open + yes + other, open + yes},
		{"both on an admitted device", admitted, open + yes + other, open + `withheld: true`},
	} {
		const lines = `lines: {decision: "orari:s:d" advice: {participant: "ada"}} `
		got, caller := parse[*apiv1.GetOwnBallotsResponse](t, lines+`ballots: {`+test.given+`}`), seatWith(t, test.seat)
		checkRefusal(t, test.name, NewRequest(caller, nil, aboutOurGroup()).WithholdSecrets(got, nil, afterSending(caller, nil)), "")
		checkMessage(t, test.name, got, lines+`ballots: {`+test.want+`}`)
	}

	// An answer does not say which of the two seats gave it.
	got, caller := parse[*apiv1.ListOwnAgreementsResponse](t, `agreements: {confirmed: true}`), seatWith(t, merged)
	checkRefusal(t, "agreements", NewRequest(caller, nil, aboutOurGroup()).WithholdSecrets(got, nil, afterSending(caller, nil)), "")
	checkMessage(t, "an agreement of merged seats", got, `agreements: {}`)
}

func TestAdmittedDeviceChecksWhatOthersRecorded(t *testing.T) {
	t.Parallel()

	const (
		side, research = `constituency: "user" employed_by_department: true `, `consents: {consent: "research" given: true} `
		ownSide        = `side_source: {own: true} `
		ownResearch    = `consent_sources: {key: "research" value: {own: true}} `
		ownShowing     = `consent_sources: {key: "capacity_beside_name" value: {own: true}} `
		shows, hides   = `consents: {consent: "capacity_beside_name" given: true} `, `consents: {consent: "capacity_beside_name"} `
		entered        = `side_source: {entered: true} consent_sources: {key: "research" value: {entered: true}} `
		unasked        = `consents: {consent: "research" unasked: true} `
		noSecrets      = `name: "Ada" membership_end: {reason: "moved"} open_questions: 2`
		aboutAnother   = `workspace: "dsm" initiative: "orari" participant: "bea" `
	)
	declared := func(text string) proto.Message { return parse[*commandv1.DeclareCapacity](t, text) }
	stated := func(text string) proto.Message { return parse[*commandv1.StateConsents](t, text) }
	const own, withheld = side + research + ownSide + ownResearch, ownSide + ownResearch + `withheld: ["side", "research"]`

	for _, test := range []struct {
		name, row string
		sent      proto.Message
		want      string
	}{
		{"what is no secret", noSecrets, nil, noSecrets},
		{"what another recorded", side + research + entered, nil, side + research + entered},
		{"her own answers", own, nil, withheld},
		{"her answer by card", side + `side_source: {by_card: true}`, nil, `side_source: {by_card: true} withheld: "side"`},
		{"a question that is still open", unasked + ownResearch, nil, unasked + ownResearch},
		{
			"a side that she shows", own + shows + ownShowing, nil,
			side + ownSide + ownResearch + shows + ownShowing + `withheld: "research"`,
		},
		{"her refusal to show it", hides + ownShowing, nil, ownShowing + `withheld: "capacity_beside_name"`},
		{"the side that it sent", own, declared(aboutMe), side + ownSide + ownResearch + `withheld: "research"`},
		{"the consent that it sent", own, stated(aboutMe + research), research + ownSide + ownResearch + `withheld: "side"`},
		{"after sending another's side", own, declared(aboutAnother), withheld},
		{"after sending another's consent", own, stated(aboutAnother + research), withheld},
		{"after sending another question", own, stated(aboutMe + shows), withheld},
		{"after skipping the question", own, stated(aboutMe + unasked), withheld},
	} {
		group := parse[*apiv1.InitiativeView](t, `participants: [{participant: "bea"}, {participant: "me"}]`)
		ownRow := parse[*apiv1.ParticipantView](t, `participant: "me" `+test.row)
		err := anAdmittedDevice.request(nil, aboutOurGroup()).WithholdSecrets(group, ownRow, afterSending(anAdmittedDevice.caller(), test.sent))
		checkRefusal(t, test.name, err, "")
		checkMessage(t, test.name, group, `participants: [{participant: "bea"}, {participant: "me" `+test.want+`}]`)
	}

	group := parse[*apiv1.InitiativeView](t, `participants: {participant: "me"}`)
	checkRefusal(t, "without her row", anAdmittedDevice.request(nil, aboutOurGroup()).WithholdSecrets(group, nil, nil), "")
	checkMessage(t, "without her row", group, `participants: {participant: "me"}`)
}

func TestOnlyAnAdmittedMemberNeedsHerRowRestored(t *testing.T) {
	t.Parallel()

	checkWho(t, "needs her row in the group", anAdmittedDevice, func(kind kinds) bool {
		return kind.request(nil, aboutOurGroup()).NeedsOwnRow(&apiv1.InitiativeView{})
	})
	if anAdmittedDevice.request(nil, aboutOurGroup()).NeedsOwnRow(&apiv1.SessionView{}) {
		t.Error("an admitted device needs her row in a meeting, want only in the group")
	}
	leader := personWith(parse[*apiv1.Membership](t, aboutMe+`grant: GRANT_FACILITATE secrets_withheld: true`))
	if NewRequest(leader, nil, aboutOurGroup()).NeedsOwnRow(&apiv1.InitiativeView{}) {
		t.Error("an admitted facilitator needs her row, want not, because she reads all rows")
	}
}
