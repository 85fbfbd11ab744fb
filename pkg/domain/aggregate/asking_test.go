package aggregate_test

import (
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A group asks users about an item. The answers count as evidence of advice only in votes that open after the close.
func TestSourcesCountOnlyIfClosedBeforeTheVote(t *testing.T) {
	t.Parallel()

	const second = "csm:s1:d2"
	ledger := newMeeting(t)
	ledger.when(t, askGroup).Accepted()
	ledger.when(t, &commandv1.SubmitAnswers{Workspace: "dsm", Questionnaire: "csm:q1", Respondent: "u1", Answers: []*commandv1.GivenAnswer{
		{Question: "q1", Options: []string{"5"}, By: "u1"},
	}}).Accepted()
	ledger.when(t, openVoting).Accepted()

	if sources := ledger.decision().Sources; sources != nil {
		t.Errorf("sources while the questionnaire is open = %v, want none", sources)
	}

	ledger.when(t, &commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: "csm:q1"}).Accepted()
	ledger.when(t, &commandv1.PoseDecision{Workspace: "dsm", Decision: second, Item: "csm:i1", Question: reason}).Accepted()
	ledger.when(t, &commandv1.OpenVoting{
		Workspace: "dsm", Decision: second, Electors: []*eventv1.Elector{voter("p1")},
	}).Accepted()

	sources := ledger.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: second}].Decision.Sources
	if len(sources) != 1 || sources[0].Questionnaire != "csm:q1" || sources[0].Answered != 1 ||
		sources[0].Respondents[0] != "u1" {
		t.Errorf("sources = %v, want csm:q1 with the answer of u1", sources)
	}
	if ledger.decision().Sources != nil {
		t.Errorf("sources of the first vote = %v, want none", ledger.decision().Sources)
	}
}

// Only people who spoke in a focus group gave advice. Another meeting is no source.
func TestFocusGroupIsASource(t *testing.T) {
	t.Parallel()

	const focus = "csm:f1"
	ledger := newMeeting(t)
	link := &commandv1.LinkSource{Workspace: "dsm", Item: "csm:i1", Session: focus}
	ledger.when(t, link).Refused("session/unknown")
	ledger.when(t, &commandv1.PrepareSession{
		Workspace: "dsm", Session: focus, Kind: eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP,
	}).Accepted()
	ledger.when(t, &commandv1.SetAgenda{Workspace: "dsm", Session: focus, Items: []string{"csm:i2"}}).Accepted()
	ledger.when(t, &commandv1.OpenSession{Workspace: "dsm", Session: focus}).Accepted()
	ledger.when(t, &commandv1.SeatParticipants{
		Workspace: "dsm", Session: focus, Seats: []*eventv1.ParticipantSeated{{Participant: "u1"}, {Participant: "u2"}},
	}).Accepted()
	ledger.when(t, &commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i2", Session: focus, Contributions: []*commandv1.Contribution{
		{By: "u2", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE},
	}}).Accepted()
	ledger.when(t, &commandv1.CloseSession{Workspace: "dsm", Session: focus}).Accepted()
	ledger.when(t, link).Accepted()
	ledger.when(t, &commandv1.LinkSource{Workspace: "dsm", Item: "csm:i1", Session: s1}).Refused("item/source-kind")
	ledger.when(t, &commandv1.LinkSource{Workspace: "dsm", Item: "csm:i1"}).Refused("command/malformed")
	ledger.when(t, openVoting).Accepted()

	sources := ledger.decision().Sources
	if len(sources) != 1 || sources[0].Answered != 1 || sources[0].Respondents[0] != "u2" ||
		sources[0].Asked[0].People != 2 {
		t.Errorf("sources = %v, want one that asked 2 people and heard u2", sources)
	}
}

// A department asks its participants about a meeting with a decision, for as long as a period is open.
func TestInfluence_IsAskedAfterAMeetingWithADecision(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.when(t, &commandv1.LinkSource{
		Workspace: "dsm", Item: "csm:i1", Questionnaire: "csm:q9",
	}).Refused("questionnaire/unknown")
	ledger.when(t, sit("u1")).Accepted()
	ledger.when(t, openVoting).Accepted()
	ledger.when(t, closeVoting).Accepted()
	ledger.when(t, closeSession).Accepted()

	submit := func(who string) *commandv1.SubmitInfluence {
		return &commandv1.SubmitInfluence{Workspace: "dsm", Session: s1, Participant: who, Extent: 3}
	}

	begin := &commandv1.OpenInfluencePeriod{Workspace: "dsm", ClosesAt: tomorrow}
	withKey := withBox(begin, &commandv1.BoxWork{Box: &eventv1.Box{Id: "b1"}})
	ledger.when(t, submit("u1")).Refused("influence/not-asked-now")
	ledger.when(t, begin).Refused("decision/box-missing")
	ledger.when(t, &commandv1.OpenInfluencePeriod{Workspace: "dsm"}).Refused("influence/closing-time")
	ledger.when(t, withKey).Accepted()
	ledger.when(t, withKey).Refused("influence/already-open")
	ledger.when(t, submit("u2")).Refused("influence/not-at-the-meeting")

	if _, events, err := ledger.decide(decidertest.Command(submit("u1"))); err != nil || events != nil {
		t.Errorf("SubmitInfluence = %v, %v, want no event and no error", events, err)
	}

	ledger.when(t, &commandv1.CloseInfluencePeriod{Workspace: "dsm"}).Refused("decision/box-closed")
}

// Two people leave a meeting: one before a questionnaire opens, and one while it is open. Only the second one is asked.
func TestPeopleWhoLeftBeforeTheQuestionsAreNotAsked(t *testing.T) {
	t.Parallel()

	opened := decidertest.Now
	meeting := &session.State{Seats: []session.Seat{
		{Participant: "u1", Left: true, MovedAt: opened.Add(-time.Minute)},
		{Participant: "u2", Left: true, MovedAt: opened.Add(time.Minute)},
		{Participant: "p1", MovedAt: opened.Add(-time.Hour)},
		{Participant: "p2", Absent: true},
	}}

	group := &initiative.State{}
	for _, who := range []string{"u1", "u2", "p1", "p2"} {
		initiative.Evolve(group, decider.Fact{Event: decidertest.At(opened, &eventv1.ParticipantEnrolled{Participant: who})})
	}

	if got := aggregate.Audience(group, meeting, opened).Present; !slices.Equal(got, []string{"u2", "p1"}) {
		t.Errorf("people asked = %v, want [u2 p1]", got)
	}
}

func paperSource(change func(*eventv1.ConsultedSource)) *commandv1.StateSources {
	people := &eventv1.ConsultedSource{
		Questionnaire: "csm:paper", FromMinutes: true, Answered: 7, Asked: []*eventv1.ConstituencyCount{{Constituency: "user", People: 9}},
	}
	change(people)
	return &commandv1.StateSources{Workspace: "dsm", Item: "csm:i1", Session: s1, Sources: []*commandv1.NewSource{{People: people}}}
}

// A source that minutes state counts for a later vote in Tavolo, and keeps counting if the minutes are corrected.
func TestStatedSourcesCountForLaterVotes(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	ledger.when(t, paperSource(func(*eventv1.ConsultedSource) {})).Accepted()
	ledger.when(t, openVoting).Accepted()
	ledger.when(t, &commandv1.StateSources{Workspace: "dsm", Item: "csm:i1", Session: s1}).Accepted()

	if sources := ledger.decision().Sources; len(sources) != 1 || sources[0].Answered != 7 {
		t.Errorf("sources = %v, want one with 7 answers", sources)
	}
}

// The log stores the ids, codes and pseudonyms of a source in clear.
func TestStatedSourcesContainNoTextInClear(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	for _, change := range []func(*eventv1.ConsultedSource){
		func(s *eventv1.ConsultedSource) { s.Questionnaire = "csm:Ada Rossi" },
		func(s *eventv1.ConsultedSource) { s.Questionnaire = "another:q1" },
		func(s *eventv1.ConsultedSource) { s.Session = "Ada Rossi" },
		func(s *eventv1.ConsultedSource) { s.Asked[0].Constituency = "Ada Rossi" },
		func(s *eventv1.ConsultedSource) { s.Asked[0].Employed = 10 },
		func(s *eventv1.ConsultedSource) { s.Respondents = []string{"Ada Rossi"} },
		func(s *eventv1.ConsultedSource) { s.FromMinutes = false },
	} {
		stated := paperSource(change)
		ledger.when(t, stated).Refused("command/malformed")
		ledger.when(t, &commandv1.OpenVoting{
			Workspace: "dsm", Decision: openVoting.Decision,
			Sources: &eventv1.SourcesConsulted{Sources: []*eventv1.ConsultedSource{stated.Sources[0].People}},
		}).Refused("command/malformed")
	}

	ledger.when(t, &commandv1.StateSources{
		Workspace: "dsm", Item: "csm:i1", Session: s1, Sources: []*commandv1.NewSource{{}},
	}).Refused("command/malformed")
}
