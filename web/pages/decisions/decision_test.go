package decisions

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func recordedDecision(t *testing.T) Input {
	return Input{
		Workspace: "dsm-esempio", Decision: doctest.Session(t).Items[0].Decisions[0], Initiative: doctest.Initiative(t),
		Roles: doctest.Roles(t)[0].Roles, Me: "pseudonym-of-u1",
	}
}

func pageText(t *testing.T, page Page) string {
	t.Helper()

	document := doc.Document{Title: doc.Plain(page.Title), Blocks: append([]doc.Block{doc.Note(page.StateSummary)}, page.Notices...)}
	for _, step := range page.Steps {
		document.Add(doc.Bullets(newStep("", append([]doc.Line{doc.Plain(step.Title), step.When, step.Words}, step.Details...)...).Details))
	}
	for _, fold := range page.Details {
		document.Add(doc.Block{Fold: &fold})
	}

	return doctest.Markdown(t, document)
}

func TestTimeline_FollowsTheSummary(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	view := input.Decision
	view.Question, view.Proposal, view.AmendedInRound = "Di mattina?", "Di pomeriggio", true
	view.Amendments = []*apiv1.AmendmentView{{Text: view.Proposal, Objector: "pseudonym-of-u1", Sequence: 8}}
	view.Acts = []*apiv1.ActView{{Sequence: 7, Reason: "Non passa il bus", Act: &eventv1.ActRecorded{
		Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, Objector: "pseudonym-of-u1",
	}}}
	view.Tally, view.Charter.Due = &eventv1.Tally{For: 7, Against: 2}, "2027-01-09"
	view.Summary = &feedv1.Summary{
		Wording: view.Proposal, Amended: true, WaitsFor: "management", Until: "2026-12-04",
		Kind: "request", Label: "waiting", Due: "2027-01-09", Request: &feedv1.RequestSummary{AnswerDue: "2026-12-04"},
	}
	input.Origin = &apiv1.DecisionOrigin{ProposedAt: view.OpenedAt, Speakers: 6, Session: &apiv1.SessionSummary{}}

	page := Decision("en", input)
	var steps []string
	for _, step := range page.Steps {
		steps = append(steps, step.Title)
	}

	doctest.Want(t, "steps", steps, []string{
		"Proposed", "Discussed", "Changed after an objection", "Votes: 7 for, 2 against",
		"Next: to be carried out",
	})
	doctest.Want(t, "title and state", []string{page.Title, page.Status.Text}, []string{"Di pomeriggio", "Waiting for management"})
	doctest.WantTexts(t, "page", pageText(t, page), "Non passa il bus", "It used to say: Di mattina?", "4 December 2026")

	input.Public = true
	doctest.WantNoTexts(t, "public page", pageText(t, Decision("en", input)), "bus", "Di mattina", "objection")
}

func TestTimeline_SaysThatTheVotersAreUnknown(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	view := input.Decision
	view.Tally, view.Ballots, view.StatedOutcome = nil, nil, eventv1.Outcome_OUTCOME_ADOPTED

	var titles []string
	for _, step := range Decision("en", input).Steps {
		titles = append(titles, step.Title)
	}
	doctest.WantTexts(t, "steps", strings.Join(titles, "\n"), "It is not known who voted")
	doctest.WantNoTexts(t, "steps", strings.Join(titles, "\n"), "Vote closed")
}

func TestTimeline_AccompanyingTextIsNoChange(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Decision.Amendments = nil
	want := len(Decision("it", input).Steps)
	input.Decision.Amendments = []*apiv1.AmendmentView{{Text: "Dalle 14 alle 18", TakesUp: 1}}

	doctest.Want(t, "number of steps", len(Decision("it", input).Steps), want)
}

func TestRoles_OmitPeopleWhoHadLeftTheGroup(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Roles, input.Initiative.Participants = nil, nil
	for name, leftAfter := range map[string]time.Duration{"Prima": -time.Minute, "Dopo": time.Minute} {
		end := &apiv1.MembershipEndView{At: timestamppb.New(input.Decision.OpenedAt.AsTime().Add(leftAfter))}
		person := &apiv1.ParticipantView{Participant: name, Name: name, MembershipEnd: end}
		input.Initiative.Participants = append(input.Initiative.Participants, person)
		input.Roles = append(input.Roles, &apiv1.Judgement{Participant: name, Role: "none", Reason: "silent"})
	}

	input.Facilitates = true
	page := doctest.Markdown(t, roleExplanationsPage("it", input, nil))
	doctest.WantTexts(t, "reasons", page, "Dopo")
	doctest.WantNoTexts(t, "reasons", page, "Prima")
}

func TestRoles_ListNoOtherPersonForAMember(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Me, input.Facilitates = "reader", false
	input.Initiative.Participants = []*apiv1.ParticipantView{{Participant: "other", Name: "Ottavia"}}
	input.Roles = []*apiv1.Judgement{{Participant: "other", Role: "none", Reason: "silent"}}
	doctest.WantNoTexts(t, "a member's page", doctest.Markdown(t, roleExplanationsPage("it", input, nil)), "Ottavia")

	input.Facilitates = true
	doctest.WantTexts(t, "a facilitator's page", doctest.Markdown(t, roleExplanationsPage("it", input, nil)), "Ottavia")
}

func TestDecisionMatchesTheGoldenFile(t *testing.T) {
	t.Parallel()
	input := recordedDecision(t)
	input.Decision.Summary = &feedv1.Summary{Kind: "decision", Label: "done"}
	doctest.Golden(t, "decision.it.html.golden", doctest.HTML(t, "it", Decision("it", input)))
	input.Public, input.Roles = true, doctest.MembersRoles(t)[0].Roles
	doctest.Golden(t, "public.it.html.golden", doctest.HTML(t, "it", Decision("it", input)))
}

func TestPublicPage_SaysWhatItTellsOfServiceUsers(t *testing.T) {
	t.Parallel()
	const notTold, shown = "Qui non si dice se ha partecipato chi usa i servizi.", "Chi dice di usare i servizi"

	input := recordedDecision(t)
	input.Public, input.Roles = true, doctest.MembersRoles(t)[0].Roles
	page := doctest.HTML(t, "it", Decision("it", input))
	doctest.WantTexts(t, "without two who show it", page, notTold, "Chi ha votato", "la presenza di: Familiari e Chi usa i servizi")
	doctest.WantNoTexts(t, "without two who show it", page, shown)

	input.Roles = append(input.Roles, &apiv1.Judgement{Who: "users:shown", Role: "decisive", Rule: 13, Reason: "binding_vote"})
	page = doctest.HTML(t, "it", Decision("it", input))
	doctest.WantTexts(t, "with them", page, shown)
	doctest.WantNoTexts(t, "with them", page, notTold)
}

// A public page contains nothing of a person: no name, no short id, no participant id, no words.
func TestPublicPageNamesNobody(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Public, input.Roles = true, doctest.MembersRoles(t)[0].Roles
	input.Decision.Charter.Rule.Chair, input.Decision.Charter.Rule.Veto = "pseudonym-of-dir", []string{"pseudonym-of-u2"}
	input.Decision.Charter.Rule.Tie, input.Decision.Charter.Implementer = eventv1.Tie_TIE_CHAIR, "pseudonym-of-p1"
	input.Decision.Contested, input.Decision.ContestedBy, input.Decision.Contest = true, "pseudonym-of-u3", "Parole contestate"
	input.Decision.Disputes = []*apiv1.DisputeView{{
		By: "pseudonym-of-u2", Text: "Parole di prima", SettledBy: "pseudonym-of-p1", How: "Chiarito insieme",
	}}
	input.Decision.Acts[0].Reason = "Un motivo con parole"
	input.Decision.Charter.Ratification, input.Decision.Ratifier = eventv1.Ratification_RATIFICATION_MERIT, "La dottoressa Neri"
	withinGroup := Input{Workspace: input.Workspace, Initiative: input.Initiative, Decision: input.Decision}
	within := doctest.HTML(t, "it", Decision("it", withinGroup))

	doctest.WantTexts(t, "page", within, "La dottoressa Neri", "Parole di prima", "Chiarito insieme")

	for _, lang := range doctest.Locales() {
		page := doctest.HTML(t, lang, Decision(lang, input))
		for _, participant := range input.Initiative.Participants {
			doctest.WantNoTexts(t, string(lang), page, participant.Participant)
			if participant.Name != "" {
				doctest.WantNoTexts(t, string(lang), page, participant.Name)
			}
			if participant.Ref != "" {
				doctest.WantNoTexts(t, string(lang), page, ">"+participant.Ref)
			}
		}

		doctest.WantNoTexts(t, string(lang), page,
			"Parole contestate", "Parole di prima", "Chiarito insieme", "Un motivo", "Neri", "dalle 9 alle 12", "Terzo incontro",
		)
		doctest.WantTexts(t, string(lang), page, "Aprire il Centro diurno il sabato mattina", lang.Say("page/standing-voters"))
	}
}

// During a vote the page hides how others voted, even if the response contains it.
func TestBallotsAreHiddenBeforeTheClose(t *testing.T) {
	t.Parallel()
	input := recordedDecision(t)
	input.Decision.Phase = apiv1.DecisionPhase_DECISION_PHASE_OPEN
	page := doctest.HTML(t, "it", Decision("it", input))
	doctest.WantNoTexts(t, "open vote", page, "A favore")
	doctest.WantTexts(t, "open vote", page, "Ha votato", `href="/w/dsm-esempio/d/csm-orari:2026-03-05:apertura/ballot"`)
}

func TestRuleUsesThePresentTenseUntilTheClose(t *testing.T) {
	t.Parallel()
	const now, was = "Non serve un numero minimo", "Non serviva un numero minimo"
	for phase, want := range map[apiv1.DecisionPhase][2]bool{
		apiv1.DecisionPhase_DECISION_PHASE_POSED: {true, false}, apiv1.DecisionPhase_DECISION_PHASE_OPEN: {true, false},
		apiv1.DecisionPhase_DECISION_PHASE_CLOSED: {false, true},
	} {
		input := recordedDecision(t)
		input.Decision.Phase, input.Decision.Count = phase, nil
		input.Decision.Charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
		page := doctest.HTML(t, "it", Decision("it", input))
		if got := [2]bool{strings.Contains(page, now), strings.Contains(page, was)}; got != want {
			t.Errorf("%v: in the present, in the past: %v, want %v", phase, got, want)
		}
	}
}

// The minutes state for each ballot who entered it.
func TestMinutesSayHowEachBallotCameIn(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Decision = proto.CloneOf(input.Decision)
	input.Decision.Phase, input.Decision.Charter, input.Decision.Advice = apiv1.DecisionPhase_DECISION_PHASE_CLOSED, nil, nil
	input.Decision.Electors, input.Decision.Ballots = nil, nil

	for i, ballot := range []*eventv1.BallotCast{
		{Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_OWN}, {Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED},
		{Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED, EnteredBy: input.Initiative.Participants[0].Participant},
	} {
		ballot.Participant, ballot.Choice = input.Initiative.Participants[i].Participant, eventv1.Choice_CHOICE_FOR
		input.Decision.Electors = append(input.Decision.Electors, &eventv1.Elector{
			Participant: ballot.Participant, Standing: eventv1.Standing_STANDING_BINDING_VOTE,
		})
		input.Decision.Ballots = append(input.Decision.Ballots, ballot)
	}

	page := doctest.HTML(t, "it", Decision("it", input))
	for _, want := range []string{
		catalogue.Pages.Say("it", "ballot_origin/own"), catalogue.Pages.Say("it", "ballot_origin/confirmed"),
		"Scritto da " + input.Initiative.Participants[0].Name,
	} {
		if want == "" || !strings.Contains(page, want) {
			t.Errorf("want a text %q in:\n%s", want, page)
		}
	}
}

func TestDecision_ExplainsAMissingResult(t *testing.T) {
	t.Parallel()
	input := recordedDecision(t)
	input.Decision.Outcome, input.Decision.Undecided = eventv1.Outcome_OUTCOME_NO_DECISION, "lot_awaited"
	input.Roles = []*apiv1.Judgement{{Who: "users:strict", Role: "other", Reason: "no_decision"}}

	text := pageText(t, Decision("en", input))
	if n := strings.Count(text, "A tie: lots have not been drawn yet."); n != 2 {
		t.Errorf("the reason stands %d times on the page, want it with the result and with the role", n)
	}
}

func TestRoles_QuestionedAgreementIsNotCalledDecisive(t *testing.T) {
	t.Parallel()

	input := recordedDecision(t)
	input.Roles = []*apiv1.Judgement{{Who: evidence.Strict, Role: "decisive", Reason: "agreed"}}
	for label, want := range map[string]string{"decided": "Decisive", "questioned": "Agreement in doubt"} {
		input.Decision.Summary = &feedv1.Summary{Kind: "decision", Label: label}
		doctest.Want(t, "role if "+label, doc.PlainText(newBuilder("en", input).sidePanelRoles("")[0].Role), want)

		why := newBuilder("en", input).roleExplanation(&apiv1.WhyResponse{Judgement: input.Roles[0]})
		doctest.Want(t, "explained role if "+label, doc.PlainText(why[0].Para.Line), want)
	}
}

func TestEarlierApprovalsKeepTheirReasons(t *testing.T) {
	t.Parallel()

	b := Builder{People: doc.NewGroupPeople("en", nil), Decision: recordedDecision(t).Decision, IsUnexplained: true}
	b.Roles = []*apiv1.Judgement{{Who: evidence.Strict, Role: "consultative", Rule: 5, Reason: "voice_only", Flags: []string{"entitled_absent"}}}
	doctest.Want(t, "reason", b.RoleReason(b.Roles[0]),
		"Contributions are in the minutes, but there was no right to vote. Others decided. There was a right to vote, but nobody used it.")
	doctest.Want(t, "paragraphs below the table", len(b.AfterRoles()), 0)
}

func TestPassed_ClaimsNoMoreThanTheRecord(t *testing.T) {
	t.Parallel()

	b := Builder{People: doc.NewGroupPeople("en", nil), Decision: recordedDecision(t).Decision}
	doctest.Want(t, "a vote", b.passed(), "The proposal passed")

	b.Decision.Summary = &feedv1.Summary{Label: "questioned"}
	doctest.Want(t, "a questioned outcome", b.passed(), "According to the minutes, the proposal passed")

	b.Decision.Options = []*apiv1.OptionView{{}, {}}
	doctest.Want(t, "a choice", b.passed(), "The vote chose among the options")
}

func TestRoleReason_ClaimsNoMoreThanTheRecord(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ name, reader, participant, want string }{
		{"her own role", "ada", "ada", "You took part in a vote that counted."},
		{"a side", "ada", "", "Took part in a vote that counted."},
		{"a reader outside the group", "", "", "Took part in a vote that counted."},
		{"another person's role", "", "ada", "Took part in a vote that counted."},
	} {
		input := recordedDecision(t)
		input.Me = c.reader
		judgement := &apiv1.Judgement{Participant: c.participant, Role: "decisive", Rule: 13, Reason: "binding_vote", Flags: []string{"weak"}}

		if got := newBuilder("en", input).RoleReason(judgement); got != c.want {
			t.Errorf("RoleReason for %s = %q, want %q", c.name, got, c.want)
		}
	}
}
