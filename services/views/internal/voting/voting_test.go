package voting_test

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/meeting"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/roles"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
	"tavolo/services/views/internal/viewstest"
	"tavolo/services/views/internal/voting"
)

const (
	d1, yes, no = viewstest.FirstDecisionID, viewstest.Yes, viewstest.No
	binding     = viewstest.BindingVote
	hidden      = eventv1.Choice_CHOICE_UNSPECIFIED
)

var features = []viewstest.EndpointsFunc{
	voting.Endpoints, meeting.Endpoints, func(s *store.Store) []bus.Endpoint { return roles.New(s).Endpoints() },
}

func getDecision(server *viewstest.Server, id string) *apiv1.DecisionView {
	return viewstest.Call(server, query.GetDecision, &apiv1.GetDecisionRequest{
		Workspace: "dsm", Decision: id, AtLeastSequence: server.Seq,
	})
}

// ownBallots returns a person's ballots in the session as "decision participant choice", with an asterisk if they can vote
// now.
func ownBallots(server *viewstest.Server, who string) []string {
	resp := viewstest.Call(server, query.GetOwnBallots,
		&apiv1.GetOwnBallotsRequest{Workspace: "dsm", Session: "csm:s1", Participant: who, AtLeastSequence: server.Seq})

	var lines []string
	for _, ballot := range resp.Ballots {
		line := ballot.Decision + " " + ballot.Participant + " " + map[eventv1.Choice]string{
			hidden: "-", yes: "yes", no: "no",
		}[ballot.Choice]
		if ballot.EnteredBy != "" {
			line += " by " + ballot.EnteredBy
		}
		if ballot.Open {
			line += " *"
		}
		lines = append(lines, line)
	}

	return lines
}

func summaries(server *viewstest.Server) []*apiv1.DecisionSummary {
	return viewstest.Call(server, query.GetInitiative,
		&apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq}).Decisions
}

func pose(id string) *commandv1.PoseDecision {
	return &commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1"}
}

func writeCharter(id string, c *eventv1.Charter, planned ...*eventv1.Elector) *commandv1.WriteCharter {
	return &commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: c, Electors: planned}
}

func recordAct(id string, a *eventv1.ActRecorded) *commandv1.RecordAct {
	return &commandv1.RecordAct{Workspace: "dsm", Decision: id, Act: a}
}

// voters are two users, of whom one is absent and gave the other a proxy, a professional, and a family member who
// advises.
func voters() []*eventv1.Elector {
	return []*eventv1.Elector{
		{Participant: "u1", Standing: binding, Present: true, Weight: 1},
		{Participant: "u2", Standing: binding, Weight: 1, Proxy: &eventv1.Proxy{To: "u1"}},
		{Participant: "p1", Standing: binding, Present: true, Weight: 1},
		{Participant: "f1", Standing: eventv1.Standing_STANDING_CONSULTED, Present: true, Weight: 1},
	}
}

var majorityWithQuorum = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 2}}

func TestOpenVoteShowsVotersButNotTheirChoices(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.Do(pose(d1), writeCharter(d1, &eventv1.Charter{Rule: majorityWithQuorum}, voters()...))

	view := getDecision(server, d1)
	viewstest.Equal(t, "planned electors, and electors before the vote",
		[]int{len(view.PlannedElectors), len(view.Electors)}, []int{4, 0})
	viewstest.Equal(t, "constituency of u1", view.PlannedElectors[0].Constituency, "user")
	viewstest.Equal(t, "own ballots before the vote", ownBallots(server, "u1"), nil)

	entered := &eventv1.BallotCast{Participant: "p1", Choice: no, EnteredBy: "x1"}
	server.Do(
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}, viewstest.Cast(d1, viewstest.Ballot("u2", no), entered),
		&commandv1.GiveAdvice{Workspace: "dsm", Decision: d1, Advice: []*eventv1.AdviceGiven{
			{Participant: "f1", Advice: yes},
		}},
	)

	view = getDecision(server, d1)
	viewstest.Equal(t, "ballots of the open vote", view.Ballots, []*eventv1.BallotCast{
		{Participant: "u2"}, {Participant: "p1", EnteredBy: "x1", Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED},
	})
	viewstest.Equal(t, "advice of the open vote", view.Advice, []*eventv1.AdviceGiven{{Participant: "f1"}})
	if len(view.Electors) != 4 || len(view.PlannedElectors) != 0 || view.Count != nil || view.Tally != nil {
		t.Errorf("open vote: got %v, want 4 electors, no planned ones, no count and no tally", view)
	}
	viewstest.Equal(t, "ballots in the session", server.Session().Items[0].Decisions[0].Ballots, view.Ballots)

	for who, want := range map[string][]string{
		"u1": {d1 + " u1 - *", d1 + " u2 - *"}, "u2": {d1 + " u2 no *"}, "p1": {d1 + " p1 no by x1 *"},
		"f1": {d1 + " f1 yes"}, "x1": nil, "": nil,
	} {
		viewstest.Equal(t, "own ballots of "+who, ownBallots(server, who), want)
	}

	if s := summaries(server); len(s) != 1 || !slices.Equal(s[0].Awaited, []string{"u1"}) ||
		s[0].Phase != apiv1.DecisionPhase_DECISION_PHASE_OPEN {
		t.Errorf("summaries: got %v, want one open vote that awaits u1", s)
	}

	// u1 votes for u2 and sees her own choice
	server.Do(viewstest.As("u1", viewstest.Cast(d1, viewstest.Ballot("u2", yes))))
	viewstest.Equal(t, "ballots of the proxy's holder", ownBallots(server, "u1"),
		[]string{d1 + " u1 - *", d1 + " u2 yes *"})

	// u2 comes and votes herself, which ends the proxy
	server.Do(viewstest.As("u2", viewstest.Cast(d1, viewstest.Ballot("u2", no))))
	viewstest.Equal(t, "ballots of the former holder", ownBallots(server, "u1"), []string{d1 + " u1 - *"})

	server.Do(viewstest.Cast(d1, viewstest.Ballot("u1", yes)), &commandv1.CloseVoting{Workspace: "dsm", Decision: d1})
	view = getDecision(server, d1)
	if len(view.Ballots) != 3 || view.Ballots[1].Choice != no || view.Advice[0].Advice != yes {
		t.Errorf("after the close: got ballots %v and advice %v, want 3 ballots, u2 against and f1 for", view.Ballots,
			view.Advice)
	}

	want := &apiv1.CountView{QuorumNeeded: 2, QuorumPresent: 3, Quorate: true, Conditions: []*apiv1.ConditionView{
		{For: 1, Against: 2, Base: 3, Needed: 2},
	}}
	viewstest.Equal(t, "count", view.Count, want)
	viewstest.Equal(t, "own ballots after the close", ownBallots(server, "u1"), []string{d1 + " u1 yes"})
	if s := summaries(server); len(s[0].Awaited) != 0 || s[0].Outcome != eventv1.Outcome_OUTCOME_REJECTED {
		t.Errorf("summaries after the close: got %v, want a rejected vote that awaits no ballot", s)
	}
}

func TestABallotCannotBeCastAfterTheDeadline(t *testing.T) {
	t.Parallel()
	server := viewstest.Meeting(t, features...)
	server.UseLastCommitTime()
	server.Do(pose(d1), writeCharter(d1, &eventv1.Charter{Rule: majorityWithQuorum}, voters()...),
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1, ClosesAt: timestamppb.New(server.Now.Add(time.Hour))})

	viewstest.Equal(t, "own ballots before the deadline", ownBallots(server, "p1"), []string{d1 + " p1 - *"})

	server.Now = server.Now.Add(2 * time.Hour)
	viewstest.Equal(t, "own ballots after the deadline", ownBallots(server, "p1"), []string{d1 + " p1 -"})
}

func TestGetOwnBallots_OmitsSecretVotesCountedElsewhere(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{
		{Of: []string{"user"}}, {Of: []string{"professional"}},
	}}
	server.Do(pose(d1), writeCharter(d1, &eventv1.Charter{Rule: rule, Secret: true}, voters()...),
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1})

	viewstest.Equal(t, "own ballots of a secret vote", ownBallots(server, "u1"), nil)
	viewstest.Equal(t, "awaited in a secret vote", summaries(server)[0].Awaited, nil)

	server.Do(&commandv1.ReportTally{Workspace: "dsm", Decision: d1, Tally: &eventv1.TallyReported{Total: &eventv1.Tally{
		For: 2, Against: 1,
	}, TookPart: []string{"u1", "u2", "p1"},
		ByConstituency: map[string]*eventv1.Tally{
			"user": {For: 2}, "professional": {Against: 1},
		}}}, &commandv1.CloseVoting{Workspace: "dsm", Decision: d1})
	view := getDecision(server, d1)

	// With so few voters, numbers would identify them.
	viewstest.Equal(t, "conditions", view.Count.Conditions, nil)
	viewstest.Equal(t, "totals", view.Tally, nil)
	viewstest.Equal(t, "what is told", view.Box.Disclosure(), eventv1.Telling_TELLING_OUTCOME)
}

func TestADecisionByConsentShowsItsRounds(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)

	begin := func(r eventv1.Round) *commandv1.BeginRound {
		return &commandv1.BeginRound{Workspace: "dsm", Decision: d1, Round: r}
	}

	checkRound := func(round eventv1.Round, consent uint32) *apiv1.DecisionView {
		t.Helper()
		view := getDecision(server, d1)
		if view.Round != round || view.ConsentRound != consent {
			t.Errorf("round %v, consent round %d; want %v, %d", view.Round, view.ConsentRound, round, consent)
		}
		return view
	}

	server.Do(pose(d1),
		writeCharter(d1, &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}, voters()...))
	checkRound(0, 0)
	server.Do(begin(eventv1.Round_ROUND_REACT))
	checkRound(eventv1.Round_ROUND_REACT, 0)
	server.Do(&commandv1.OpenVoting{Workspace: "dsm", Decision: d1})
	checkRound(eventv1.Round_ROUND_CONSENT, 1)
	server.Do(viewstest.Cast(d1, viewstest.Ballot("u1", yes), viewstest.Ballot("p1", no)))

	viewstest.Equal(t, "awaited", summaries(server)[0].Awaited, []string{"u2"})

	server.Do(recordAct(d1, &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN, Objector: "p1"}),
		begin(eventv1.Round_ROUND_CONSENT))
	view := checkRound(eventv1.Round_ROUND_CONSENT, 2)
	viewstest.Equal(t, "ballots and acts in the second round", []int{len(view.Ballots), len(view.Acts)}, []int{0, 1})
	viewstest.Equal(t, "own ballots in the second round", ownBallots(server, "u1"),
		[]string{d1 + " u1 - *", d1 + " u2 - *"})

	server.Do(viewstest.Cast(d1, viewstest.Ballot("u1", yes), viewstest.Ballot("u2", yes), viewstest.Ballot("p1", yes)),
		&commandv1.CloseVoting{Workspace: "dsm", Decision: d1})
	if c := checkRound(eventv1.Round_ROUND_CONSENT, 2).Count.Conditions[0]; !c.Passed || c.Needed != 0 || c.For != 3 ||
		c.Base != 3 {
		t.Errorf("condition: got %v, want it passed by 3 of 3, with none needed", c)
	}
}

func TestDecisionListShowsFollowUps(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	// In the order in which they are posed.
	ids := []string{"csm:s1:d3", "csm:s1:d1", "csm:s1:d2", "csm:s1:d4", "csm:s1:d5"}
	for n, id := range ids {
		charter := &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Implementer: "p1", Due: "2026-05-01",
		}
		if n == 4 {
			charter.Due = ""
		}
		server.Do(pose(id), writeCharter(id, charter, voters()...), &commandv1.OpenVoting{Workspace: "dsm", Decision: id},
			viewstest.Cast(id, viewstest.Ballot("u1", yes)), &commandv1.CloseVoting{Workspace: "dsm", Decision: id})
	}

	done, explained, refused := eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED
	server.Do(recordAct(ids[1], &eventv1.ActRecorded{Kind: explained}),
		recordAct(ids[2], &eventv1.ActRecorded{Kind: explained}), recordAct(ids[2], &eventv1.ActRecorded{Kind: done}),
		recordAct(ids[3], &eventv1.ActRecorded{Kind: refused}),
		&commandv1.ContestMinutes{Workspace: "dsm", Decision: ids[3], By: "u2"},
		pose("csm:s1:gone"), &commandv1.StrikeDecision{Workspace: "dsm", Decision: "csm:s1:gone", Reason: &commandv1.Text{
			Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}},
		}})
	var got []string

	for _, summary := range summaries(server) {
		if summary.Implementer != "p1" || summary.Item != "csm:i1" || summary.ClosedAt == nil {
			t.Errorf("summary: got %v, want implementer p1, item csm:i1 and a closing time", summary)
		}
		got = append(got, fmt.Sprint(summary.Id, " ", summary.FollowUp, " ", summary.Due, " ", summary.Contested))
	}

	want := []string{ids[0] + " FOLLOW_UP_DUE 2026-05-01 false", ids[1] + " FOLLOW_UP_EXPLAINED 2026-05-01 false", ids[2] + " FOLLOW_UP_DONE 2026-05-01 false",
		ids[3] + " FOLLOW_UP_REFUSED 2026-05-01 true", ids[4] + " FOLLOW_UP_UNSPECIFIED  false"}
	viewstest.Equal(t, "follow-ups", got, want)
	if view := getDecision(server, ids[3]); !view.Contested || view.ContestedBy != "u2" || len(view.Acts) != 2 ||
		view.Acts[0].Act.Owner != "p1" {
		t.Errorf("contested decision: got %v, want it contested by u2, with 2 acts of which p1 owns the first", view)
	}
}

func TestDecisionShowsAmendmentsOfItsText(t *testing.T) {
	t.Parallel()

	facts := []proto.Message{
		&eventv1.DecisionPosed{Item: "csm:i1", Question: sealed("a bus?")},
		&eventv1.ProposalAmended{Text: sealed("until two"), TakesUp: 3},
		&eventv1.ProposalAmended{Text: sealed("until one"), Objector: "p1"},
		&eventv1.VotingOpened{}, &eventv1.VotingClosed{}, &eventv1.MinutesContested{By: "u2", Text: sealed("it was three")},
	}
	view, _ := viewAfter(facts...)
	viewstest.Equal(t, "amendments", view.Amendments, []*apiv1.AmendmentView{
		{Text: "until two", TakesUp: 3, At: factTime(1), Sequence: 2},
		{Text: "until one", Objector: "p1", At: factTime(2), Sequence: 3},
	})
	viewstest.Equal(t, "question, proposal and dispute",
		[]string{view.Question, view.Proposal, view.ContestedBy, view.Contest},
		[]string{"a bus?", "until one", "u2", "it was three"})

	view, _ = viewAfter(append(facts, &eventv1.DisputeSettled{By: "p1", Text: sealed("it was one")})...)
	viewstest.Equal(t, "settled disputes", view.Disputes, []*apiv1.DisputeView{
		{By: "u2", Text: "it was three", SettledBy: "p1", How: "it was one", At: factTime(6)},
	})
	viewstest.Equal(t, "open dispute after the settlement", []any{view.Contested, view.Contest}, []any{false, ""})
}

// The follow-up of a decision is its most important act.
func TestFollowUp_ReversalOutweighsOtherActs(t *testing.T) {
	t.Parallel()

	kind := func(k eventv1.ActKind) *eventv1.ActRecorded { return &eventv1.ActRecorded{Kind: k} }
	due, done := kind(eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE), kind(eventv1.ActKind_ACT_KIND_IMPLEMENTED)
	explained := kind(eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED)
	refused, reversed := kind(eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED), kind(eventv1.ActKind_ACT_KIND_REVERSED)
	same := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true}

	for want, acts := range map[apiv1.FollowUp][]*eventv1.ActRecorded{
		apiv1.FollowUp_FOLLOW_UP_UNSPECIFIED: {same},
		apiv1.FollowUp_FOLLOW_UP_DUE:         {due, same},
		apiv1.FollowUp_FOLLOW_UP_EXPLAINED:   {explained, due},
		apiv1.FollowUp_FOLLOW_UP_DONE:        {due, done, explained},
		apiv1.FollowUp_FOLLOW_UP_REFUSED:     {done, refused, due},
		apiv1.FollowUp_FOLLOW_UP_REVERSED:    {reversed, refused, done},
	} {
		vote := &decision.State{}
		for _, act := range acts {
			vote.Acts = append(vote.Acts, decision.Act{ActRecorded: proto.CloneOf(act)})
		}
		if got := present.DecisionSummary(d1, vote).FollowUp; got != want {
			t.Errorf("%v gives %v, want %v", acts, got, want)
		}
	}

	replaced := &decision.State{Acts: []decision.Act{{ActRecorded: kind(eventv1.ActKind_ACT_KIND_FINAL_ACT)}}}
	viewstest.Equal(t, "follow-up of a differing final act", present.DecisionSummary(d1, replaced).FollowUp,
		apiv1.FollowUp_FOLLOW_UP_REVERSED)
}

// A list of decisions reads stored rows, so its speed does not depend on folds.
func TestDecisionListNeedsNoFolds(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.Do(pose("csm:s1:a"),
		writeCharter("csm:s1:a", &eventv1.Charter{Rule: majorityWithQuorum, Implementer: "p1"}, voters()...),
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:a"}, pose("csm:s1:b"))
	want := summaries(server)
	if len(want) != 2 || len(want[0].Awaited) == 0 || want[0].Implementer != "p1" {
		t.Fatalf("summaries: got %v, want 2, the first with awaited voters and the implementer p1", want)
	}

	db, err := tables.Open(server.Store.Dir, "dsm")
	if err != nil {
		t.Fatal(err)
	}
	err = db.Write(t.Context(), func(tx *sql.Tx) error {
		_, err := tx.Exec(`DELETE FROM record WHERE aggregate IN (SELECT id FROM aggregate WHERE kind = 'decision')`)
		return err
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}

	viewstest.Equal(t, "summaries without the commits of decisions", summaries(server), want)
}

func TestWhoComesWhileAVoteIsOpenIsShownAsAVoterAtOnce(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	whoIsHere := &eventv1.Charter{Rule: majorityWithQuorum, Electorate: &eventv1.Electorate{
		Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE,
	}}
	server.Do(&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "x1"}, pose(d1),
		viewstest.As("p1", writeCharter(d1, whoIsHere)))

	viewstest.Equal(t, "planned electors", len(getDecision(server, d1).PlannedElectors), 2)

	// A facilitator who may not read people's constituencies gets the power of the groups in the room, without
	// names.
	power := viewstest.Call(server, query.Power, &apiv1.PowerRequest{
		Recorded: &apiv1.GetDecisionRequest{Workspace: "dsm", Decision: d1, AtLeastSequence: server.Seq},
	})

	i := slices.IndexFunc(power.Groups, func(group *apiv1.SeatPower) bool { return group.Who == "users:strict" })
	if i < 0 || power.Groups[i].Voters != 1 || power.Seats != nil {
		t.Errorf("power before the vote: got %v, want one strict user and no seats", power)
	}

	server.Do(viewstest.As("p1", &commandv1.OpenVoting{Workspace: "dsm", Decision: d1}))
	server.Do(
		&commandv1.SeatParticipants{
			Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "u2"}},
		},
		&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "p1"},
	)

	view := getDecision(server, d1)
	if len(view.Electors) != 3 || view.Electors[1].Present || !slices.Equal(view.Arrived, []string{"u2"}) {
		t.Errorf("got electors %v and arrivals %v, want 3 electors, p1 absent and u2 arrived", view.Electors, view.Arrived)
	}
	viewstest.Equal(t, "own ballots of the latecomer", ownBallots(server, "u2"), []string{d1 + " u2 - *"})
	viewstest.Equal(t, "awaited", summaries(server)[0].Awaited, []string{"u1", "u2"})

	server.Do(viewstest.As("u2", viewstest.Cast(d1, viewstest.Ballot("u2", yes))),
		viewstest.As("u1", viewstest.Cast(d1, viewstest.Ballot("u1", yes))),
		viewstest.As("p1", &commandv1.CloseVoting{Workspace: "dsm", Decision: d1}))
	if view = getDecision(server, d1); view.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || len(view.Electors) != 3 ||
		view.Arrived != nil || view.Ballots[1].Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_OWN {
		t.Errorf("after the close: got %v, want it adopted, with 3 electors, no arrivals and u2's own ballot", view)
	}

	why := viewstest.Call(server, query.Why, &apiv1.WhyRequest{
		Workspace: "dsm", Decision: d1, Who: "u2", AtLeastSequence: server.Seq,
	})
	i = slices.IndexFunc(why.Proof, func(p *apiv1.Proof) bool { return slices.Contains(p.Events, "ballot_cast") })
	if i < 0 || !slices.Equal(why.Proof[i].Ballots, []eventv1.BallotOrigin{eventv1.BallotOrigin_BALLOT_ORIGIN_OWN}) {
		t.Errorf("proof: got %v, want a ballot that u2 cast herself", why.Proof)
	}
}

// Advice on options does not decide, but it is counted and shown after the close like the votes.
func TestAdviceOnOptionsIsCounted(t *testing.T) {
	t.Parallel()

	vote := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: d1})

	choose := func(id string) *eventv1.Selection {
		return &eventv1.Selection{Marks: []*eventv1.Mark{{Option: id, Number: 1}}}
	}

	figures := func(facts ...proto.Message) (counts []uint64) {
		for _, fact := range facts {
			vote.Evolve(decider.Fact{Seq: 1, Commit: "c", Event: decidertest.At(decidertest.Now, fact)})
		}
		for _, option := range present.Options(vote.Decision, func(decider.Words) string { return "" }) {
			counts = append(counts, option.Votes, option.Advised)
		}
		return counts
	}

	charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_ONE, Options: 2}}
	whileOpen := figures(&eventv1.DecisionPosed{Item: "csm:i1"},
		&eventv1.CharterWritten{Charter: charter, Options: []*eventv1.Option{{Id: "sat"}, {Id: "sun"}}},
		&eventv1.VotingOpened{Electors: voters()}, &eventv1.BallotCast{Participant: "u1", Selection: choose("sat")},
		&eventv1.AdviceGiven{Participant: "f1", Selection: choose("sun")})
	viewstest.Equal(t, "votes and advice of each option while voting is open", whileOpen, make([]uint64, 6))

	afterClose := figures(&eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Winners: []string{"sat"}})
	viewstest.Equal(t, "votes and advice of each option after the close", afterClose, []uint64{1, 0, 0, 1, 0, 0})
}
