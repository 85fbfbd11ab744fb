package overhttp

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"pgregory.net/rapid"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/gatewaytest"
)

// The fields with which a request names its subject.
const (
	inGroup       = `"workspace":"dsm","initiative":"orari"`
	inSession     = `"workspace":"dsm","session":"orari:s"`
	inItem        = `"workspace":"dsm","item":"orari:i"`
	inSessionItem = inSession + `,"item":"orari:i"`
	inDecision    = `"workspace":"dsm","decision":"orari:s:d"`
)

const forOneself, notPermitted = "gateway/for-oneself", "gateway/not-permitted"

// post sends the fields as one JSON object.
func post(server *Server, procedure, fields string, browser []string) Response {
	server.T.Helper()
	return server.Post(procedure, "{"+fields+"}", browser...)
}

// commandsWithDetails has the fields of the participants' commands for which speakerCommands cannot derive them from
// the contract, with %s for the speaker.
var commandsWithDetails = map[string]string{
	apipath.InitiativeServiceNameParticipant: inGroup + `,"participant":"%s","name":{"clear":"A"}`,
	apipath.InitiativeServiceStateConsents: inGroup +
		`,"participant":"me","consents":[{"participant":"%s","consent":"research"}]`,

	apipath.SessionServiceSeatParticipants: inSession + `,"seats":[{"participant":"me"},{"participant":"%s"}]`,

	apipath.ItemServiceRecordContributions: inSessionItem + `,"contributions":[{"by":"%s","enteredBy":"forged"}]`,
	apipath.ItemServiceReturnFloor:         inSessionItem + `,"participant":"%s","enteredBy":"forged"`,
	apipath.ItemServiceWordContribution:    inSessionItem + `,"number":1,"by":"%s","enteredBy":"forged"`,
	apipath.ItemServiceLinkAttachment: inItem +
		`,"title":{"clear":"T"},"url":{"clear":"https://a.example"},"by":"%s"`,

	apipath.DecisionServiceCastSecretBallot: inDecision + `,"participant":"%s","choice":"CHOICE_FOR"`,
	apipath.DecisionServiceGiveAdvice:       inDecision + `,"advice":[{"participant":"%s"}]`,
	apipath.DecisionServiceRecordAct:        inDecision + `,"act":{"kind":"ACT_KIND_IMPLEMENTED","by":"%s"}`,
	apipath.DecisionServiceCastBallots: inDecision +
		`,"ballots":[{"participant":"%s","choice":"CHOICE_FOR","enteredBy":"forged"}]`,
}

// speakerCommands returns the JSON fields of each command for GRANT_TAKE_PART that names a speaker, by procedure, with
// %s for the speaker. It finds the speaker's field in the contract, so it also finds one that the method table omits.
func speakerCommands(t *testing.T) map[string]string {
	t.Helper()

	methods, err := rpc.Methods()
	if err != nil {
		t.Fatal(err)
	}

	commands := maps.Clone(commandsWithDetails)
	for _, method := range methods {
		isExempt := slices.Contains(testedElsewhere, method.Procedure) || slices.Contains(withoutSpeaker, method.Procedure)
		if method.Grant != TakePart || isExempt || commands[method.Procedure] != "" {
			continue
		}

		fields, hasSpeaker := subjectAndSpeaker(method.Descriptor.Input())
		if !hasSpeaker {
			t.Fatalf("participants may call %s, want it in commandsWithDetails or withoutSpeaker", method.Procedure)
		}
		commands[method.Procedure] = fields
	}

	return commands
}

// subjectAndSpeaker returns the JSON fields with which a request names its subject and its speaker (as %s).
func subjectAndSpeaker(request protoreflect.MessageDescriptor) (fields string, hasSpeaker bool) {
	subjectIDs := map[protoreflect.Name]string{
		"workspace": "dsm", "initiative": "orari", "session": "orari:s", "item": "orari:i", "decision": "orari:s:d",
		"questionnaire": "orari:q", "jointdocument": "orari:t",
	}
	for name, id := range subjectIDs {
		if request.Fields().ByName(name) != nil {
			fields += fmt.Sprintf("%q:%q,", name, id)
		}
	}

	for _, name := range []protoreflect.Name{"by", "participant", "proposed_by", "respondent"} {
		if request.Fields().ByName(name) != nil {
			return fields + `"` + string(name) + `":"%s"`, true
		}
	}

	return "", false
}

// personalCommands are those of speakerCommands that not even a facilitator sends for another person, with the refusal.
var personalCommands = map[string]string{
	apipath.ItemServiceWithdrawContribution:         "gateway/words-of-speaker",
	apipath.DecisionServiceAnswerBallotClaim:        "decision/claim-not-yours-to-answer",
	apipath.DecisionServiceCastSecretBallot:         forOneself,
	apipath.DecisionServiceGiveProxy:                forOneself,
	apipath.DecisionServiceTakeBackProxy:            forOneself,
	apipath.DecisionServiceTakeBallotPaper:          forOneself,
	apipath.QuestionnaireServiceSubmitAnswers:       forOneself,
	apipath.QuestionnaireServiceSubmitSecretAnswers: forOneself,
	apipath.QuestionnaireServiceSubmitInfluence:     forOneself,
	apipath.JointDocumentServiceStateEndorsement:    forOneself,
}

// TestParticipantsSpeakOnlyForThemselves skips these methods for GRANT_TAKE_PART.
var (
	testedElsewhere = []string{
		apipath.SessionServiceCallTutor, apipath.SessionServiceAskToLead, apipath.SessionServiceAgreeToLead,
		apipath.InitiativeServiceGetTutoring, apipath.InitiativeServiceChooseTutor,
		apipath.EvidenceServiceGetSignals, apipath.DecisionServiceGetOwnBallots,
		apipath.InitiativeServiceGetOwnYear,
		apipath.DecisionServiceListOwnAgreements, apipath.DecisionServiceAnswerAgreement, apipath.DecisionServiceDoubtOutcome,
		apipath.DecisionServiceAnswerSettlement, apipath.DecisionServiceWithdrawDispute,
	}
	withoutSpeaker = []string{
		apipath.DecisionServiceTakeBackStep, apipath.AccountServiceGetReaders,
		apipath.QuestionnaireServiceGetMeetingInfluence, apipath.JointDocumentServiceListJointDocuments,
		apipath.SessionServiceListWorkingGroups, apipath.SessionServicePauseSession,
		apipath.SessionServiceAskClarity, apipath.SessionServiceWriteNote,
		apipath.SessionServiceWithdrawDocument, apipath.ItemServiceWithdrawItem,
		apipath.InitiativeServiceChangeTask,
		apipath.InitiativeServiceEndTask, apipath.DecisionServiceGetBallotPapers,
		apipath.DecisionServiceAnswerConfirmation, apipath.SessionServiceListProposals,
	}
)

// Facilitators may enter what others said, and the record shows who typed it.
func TestParticipantsSpeakOnlyForThemselves(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.GetSession, &apiv1.SessionView{Seats: []*apiv1.ParticipantView{
		{Participant: "me", Present: true, Offices: []eventv1.Office{eventv1.Office_OFFICE_CHAIR}},
	}})

	anna, giulia := server.SignIn("anna", Member(TakePart, "me")), server.SignIn("giulia", Member(Facilitate, "giulia"))
	seatedElsewhere := server.SignIn("stranger", Member(TakePart, ""), Member(TakePart, "me", "altro"))
	reader := server.SignIn("reader", Member(Read, "me"))
	byAnna := &eventv1.Actor{Participant: "me", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	byGiulia := &eventv1.Actor{Participant: "giulia", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}

	for procedure, fields := range speakerCommands(t) {
		refusal := cmp.Or(personalCommands[procedure], forOneself)
		for _, test := range []struct {
			browser       []string
			speaker, code string
			actor         *eventv1.Actor
			typist        string
		}{
			{browser: anna, speaker: "me", actor: byAnna},
			{browser: anna, speaker: "other", code: refusal},
			{browser: anna, speaker: "", code: refusal},
			{browser: giulia, speaker: "giulia", actor: byGiulia},
			{browser: giulia, speaker: "other", code: personalCommands[procedure], actor: byGiulia, typist: "giulia"},
			{browser: seatedElsewhere, speaker: "me", code: refusal},
			{browser: reader, speaker: "me", code: notPermitted},
			{browser: Anonymous, speaker: "me", code: "account/signed-out"},
		} {
			before := len(server.ReceivedCommands())
			post(server, procedure, fmt.Sprintf(fields, test.speaker), test.browser).WantCode(test.code)
			if test.code != "" {
				server.WantCommands(before)
				continue
			}

			cmd := server.WantCommands(before + 1)[before]
			want := proto.CloneOf(test.actor)
			if cmd.GetDeclareCapacity() != nil || cmd.GetStateConsents() != nil {
				want.Seat = want.Participant
			}
			if !proto.Equal(cmd.Actor, want) {
				t.Errorf("%s: actor = %v, want %v", procedure, cmd.Actor, want)
			}
			if got := enteredBy(cmd.ProtoReflect()); strings.Contains(fields, "forged") && got != test.typist {
				t.Errorf("%s by %v: entered_by = %q, want %q", procedure, cmd.Actor, got, test.typist)
			}
		}
	}
}

func enteredBy(message protoreflect.Message) (typist string) {
	message.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch {
		case field.Name() == "entered_by":
			typist = value.String()
		case field.IsList() && field.Message() != nil:
			for i := range value.List().Len() {
				typist += enteredBy(value.List().Get(i).Message())
			}
		case field.Message() != nil && !field.IsMap():
			typist += enteredBy(value.Message())
		}
		return true
	})

	return typist
}

// The secretary may enter what others say while present in the session, and nothing else for them.
func TestPresentSecretaryMayWriteForOthers(t *testing.T) {
	t.Parallel()

	server := Start(t)
	anna := server.SignIn("anna", Member(TakePart, "me"))
	secretary, chair := []eventv1.Office{eventv1.Office_OFFICE_SECRETARY}, []eventv1.Office{eventv1.Office_OFFICE_CHAIR}
	for _, test := range []struct {
		procedure string
		present   bool
		offices   []eventv1.Office
		code      string
	}{
		{apipath.ItemServiceRecordContributions, true, secretary, ""},
		{apipath.ItemServiceReturnFloor, true, secretary, ""},
		{apipath.ItemServiceWordContribution, true, secretary, ""},
		{apipath.ItemServiceRaiseHand, true, secretary, forOneself},
		{apipath.ItemServiceRecordContributions, false, secretary, forOneself},
		{apipath.ItemServiceRecordContributions, true, chair, forOneself},
	} {
		Return(server, query.GetSession, &apiv1.SessionView{Seats: []*apiv1.ParticipantView{
			{Participant: "other", Present: true, Offices: secretary},
			{Participant: "me", Present: test.present, Offices: test.offices},
		}})
		post(server, test.procedure, fmt.Sprintf(speakerCommands(t)[test.procedure], "other"), anna).
			For(fmt.Sprint(test.offices, " present ", test.present)).WantCode(test.code)
	}

	for _, cmd := range server.WantCommands(3) {
		if got := enteredBy(cmd.ProtoReflect()); got != "me" {
			t.Errorf("entered_by of %v = %q, want me", cmd, got)
		}
	}
	for _, req := range Requests(server, query.GetSession) {
		if req.Session != "orari:s" {
			t.Errorf("the gateway queried the session %q, want orari:s", req.Session)
		}
	}
}

func TestOnlyTheHolderCastsAProxy(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.GetDecision, &apiv1.DecisionView{Electors: []*eventv1.Elector{
		{Participant: "absent", Proxy: &eventv1.Proxy{To: "me"}}, {Participant: "other", Proxy: &eventv1.Proxy{To: "third"}},
	}})

	anna := server.SignIn("anna", Member(TakePart, "me"))
	for voter, code := range map[string]string{"absent": "", "other": forOneself, "unknown": forOneself} {
		ballots := `,"ballots":[{"participant":"me"},{"participant":"` + voter + `","enteredBy":"forged"}]`
		post(server, apipath.DecisionServiceCastBallots, inDecision+ballots, anna).WantCode(code)
	}

	if got := server.WantCommands(1)[0].GetCastBallots().Ballots[1]; got.Participant != "absent" || got.EnteredBy != "" {
		t.Errorf("proxy ballot = %v, want that of absent without a typist", got)
	}
}

func TestParticipantsActOnlyOnTheirOwnItems(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.GetInitiative, &apiv1.InitiativeView{Items: []*apiv1.ItemView{
		{Id: "orari:mine", ProposedBy: "me"}, {Id: "orari:other", ProposedBy: "other"}, {Id: "orari:nobody"},
	}})
	Return(server, query.GetDecision, &apiv1.DecisionView{Electors: []*eventv1.Elector{
		{Participant: "away", Proxy: &eventv1.Proxy{To: "me"}}, {Participant: "other"},
	}})
	seats := map[string][]*apiv1.ParticipantView{
		"orari:s":      {{Participant: "me", Present: true}},
		"orari:left":   {{Participant: "me"}},
		"orari:absent": {{Participant: "me", Absent: true}},
	}
	Respond(server, query.GetSession, func(req *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
		return &apiv1.SessionView{Seats: seats[req.Session]}, nil
	})

	item := func(id string) string { return `"workspace":"dsm","item":"orari:` + id + `"` }
	session := func(id string) string { return `"workspace":"dsm","session":"orari:` + id + `"` }
	objection := func(kind, objector string) string {
		return inDecision + `,"act":{"kind":"ACT_KIND_OBJECTION_` + kind + `","by":"me","objector":"` + objector + `"}`
	}
	link := func(address string) string { return inItem + `,"by":"me","url":{"clear":"` + address + `"}` }
	const me, notAtSession, notYours = `,"participant":"me"`, "gateway/not-at-session", "decision/not-your-dispute"
	const chair = `,"seats":[{"participant":"me","offices":["OFFICE_CHAIR"]}]`

	anna, giulia := server.SignIn("anna", Member(TakePart, "me")), server.SignIn("giulia", Member(Facilitate, "giulia"))
	for _, test := range []struct{ procedure, fields, forAnna, forGiulia string }{
		{apipath.SessionServiceSeatParticipants, inSession + chair, notPermitted, ""},
		{apipath.ItemServiceWithdrawItem, item("mine"), "", ""},
		{apipath.ItemServiceWithdrawItem, item("other"), forOneself, ""},
		{apipath.ItemServiceWithdrawItem, item("nobody"), forOneself, ""},
		{apipath.DecisionServiceRecordAct, objection("RAISED", "me"), "", ""},
		{apipath.DecisionServiceRecordAct, objection("WITHDRAWN", "other"), forOneself, ""},
		{apipath.DecisionServiceRecordAct, objection("RAISED", "away"), "", ""},
		{apipath.SessionServiceAskClarity, inSession, "", ""},
		{apipath.SessionServiceAskClarity, session("elsewhere"), notAtSession, ""},
		{apipath.SessionServicePauseSession, inSession, "", ""},
		{apipath.SessionServicePauseSession, session("left"), "", ""},
		{apipath.SessionServicePauseSession, session("absent"), notAtSession, ""},
		{apipath.SessionServicePauseSession, session("elsewhere"), notAtSession, ""},
		{apipath.DecisionServiceGetOwnBallots, inSession + me, "", forOneself},
		{apipath.DecisionServiceGetOwnBallots, inSession + `,"participant":"giulia"`, forOneself, ""},
		{apipath.EvidenceServiceGetSignals, inGroup + me, "", forOneself},
		{apipath.EvidenceServiceGetSignals, inGroup + `,"participant":"giulia"`, forOneself, ""},
		{apipath.InitiativeServiceChooseTutor, inGroup + me + `,"tutor":"giulia"`, "", forOneself},
		{apipath.InitiativeServiceChooseTutor, inGroup + `,"participant":"giulia","tutor":"me"`, forOneself, ""},
		{apipath.InitiativeServiceChooseTutor, inGroup + `,"tutor":"me"`, forOneself, forOneself},
		{apipath.InitiativeServiceGetTutoring, inGroup + me, "", forOneself},
		{apipath.InitiativeServiceGetTutoring, inGroup + `,"participant":"giulia"`, forOneself, ""},
		{apipath.DecisionServiceAnswerSettlement, inDecision + `,"by":"me","agreed":true`, "", notYours},
		{apipath.DecisionServiceWithdrawDispute, inDecision + `,"by":"me"`, "", notYours},
		{apipath.ItemServiceLinkAttachment, link("javascript:alert(1)"), "command/url", "command/url"},
		{apipath.ItemServiceLinkAttachment, link("file:///etc/passwd"), "command/url", "command/url"},
		{apipath.ItemServiceLinkAttachment, inItem + `,"by":"me"`, "command/url", "command/url"},
	} {
		post(server, test.procedure, test.fields, anna).WantCode(test.forAnna)
		post(server, test.procedure, test.fields, giulia).WantCode(test.forGiulia)
	}

	seatless := server.SignIn("seatless", Member(TakePart, ""))
	post(server, apipath.ItemServiceWithdrawItem, item("nobody"), seatless).WantCode(forOneself)
}

// Only the person concerned and the tutor they chose last may read signals: no facilitator, no administrator, and
// no program of the operator.
func TestGetSignals_AllowsOnlyThePersonAndTutor(t *testing.T) {
	t.Parallel()

	server := Start(t)
	people := []string{"u1", "u2", "p1", "dir"}
	anyID := rapid.SampledFrom(append([]string{"", "stranger"}, people...))
	readers := map[string][]string{
		"u1":        server.SignIn("u1", Member(TakePart, "u1")),
		"u2":        server.SignIn("u2", Member(TakePart, "u2")),
		"p1":        server.SignIn("p1", Member(Facilitate, "p1")),
		"dir":       server.SignIn("dir", Member(Administer, "dir")),
		"admin":     server.SignIn("admin", Member(Administer, "", "")),
		"elsewhere": server.SignIn("elsewhere", Member(TakePart, "u1", "altro"), Member(TakePart, "")),
		"operator":  nil,
	}

	rapid.Check(t, func(t *rapid.T) {
		state, tutors := newInitiative(people), map[string]string{}
		for range rapid.IntRange(0, 8).Draw(t, "choices") {
			person, tutor := rapid.SampledFrom(people).Draw(t, "person"), anyID.Draw(t, "tutor")
			choice := &commandv1.Command_ChooseTutor{ChooseTutor: &commandv1.ChooseTutor{Participant: person, Tutor: tutor}}
			events, err := initiative.Decide(state, &commandv1.Command{Of: choice}, time.Unix(0, 0))
			if invalid := tutor == person || tutor == "stranger"; invalid != (err != nil) {
				t.Fatalf("%s chooses %q: error %v, want a refusal: %v", person, tutor, err, invalid)
			}
			if err == nil {
				tutors[person] = tutor
			}
			for _, event := range events {
				initiative.Evolve(state, decider.Fact{Event: event})
			}
		}

		Respond(server, query.GetTutoring, func(req *apiv1.GetTutoringRequest) (*apiv1.GetTutoringResponse, error) {
			if !req.CaughtUp || req.Workspace != "dsm" || req.Initiative != "orari" {
				return nil, decider.Refuse("initiative/unknown")
			}
			return &apiv1.GetTutoringResponse{ChosenBy: state.ChosenBy(req.Participant)}, nil
		})

		subject := anyID.Draw(t, "subject")
		for reader, browser := range readers {
			want := forOneself
			if reader == subject || reader == tutors[subject] {
				want = ""
			}
			got := post(server, apipath.EvidenceServiceGetSignals, inGroup+`,"participant":"`+subject+`"`, browser)
			if got.Code() != want {
				t.Fatalf("%s reads the signals of %q with the tutors %v: got %v, want %q", reader, subject, tutors, got, want)
			}
		}
	})
}

func newInitiative(participants []string) *initiative.State {
	state := &initiative.State{}
	initiative.Evolve(state, decider.Fact{Event: eventv1.NewEvent(nil, &eventv1.InitiativeOpened{})})
	for _, id := range participants {
		initiative.Evolve(state, decider.Fact{Event: eventv1.NewEvent(nil, &eventv1.ParticipantEnrolled{Participant: id})})
	}
	return state
}

// Programs of the operator can neither read what is personal nor choose for a person.
func TestOperatorProgramsCannotActAsAPerson(t *testing.T) {
	t.Parallel()

	server := Start(t)
	for _, test := range []struct{ procedure, fields, code string }{
		{apipath.EvidenceServiceGetSignals, inGroup + `,"participant":"me"`, forOneself},
		{apipath.InitiativeServiceGetTutoring, inGroup + `,"participant":"me"`, forOneself},
		{apipath.InitiativeServiceChooseTutor, inGroup + `,"participant":"me","tutor":"giulia"`, forOneself},
		{apipath.DecisionServiceGetOwnBallots, inSession + `,"participant":"me"`, forOneself},
		{apipath.DecisionServiceAnswerSettlement, inDecision + `,"by":"me","agreed":true`, "decision/not-your-dispute"},
		{apipath.DecisionServiceWithdrawDispute, inDecision + `,"by":"me"`, "decision/not-your-dispute"},
	} {
		post(server, test.procedure, test.fields, nil).WantCode(test.code)
	}

	server.WantCommands(0)
}
