package aggregate_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	groupDecides      = eventv1.LastWord_LAST_WORD_GROUP
	managementDecides = eventv1.LastWord_LAST_WORD_MANAGEMENT
	groupAdvises      = eventv1.LastWord_LAST_WORD_ADVICE
)

var (
	noteTaker = &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	importer  = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	half      = &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}}
)

// evening is an open meeting with one item, which began two hours ago.
type evening struct {
	*testLedger
	t rapid.TB
}

// members enrols people whose ids begin with the first letter of their side.
func members(ids ...string) (enrolments []*commandv1.Enrolment) {
	sides := map[byte]string{'u': "user", 'f': "family", 'p': "professional", 'd': "director"}
	for _, id := range ids {
		enrolments = append(enrolments, &commandv1.Enrolment{Participant: id, Constituency: sides[id[0]]})
	}
	return enrolments
}

func newEvening(t rapid.TB, enrolments []*commandv1.Enrolment, present ...string) evening {
	e := evening{newTestLedger(), t}
	for _, body := range []proto.Message{
		&commandv1.FoundWorkspace{Workspace: "dsm"},
		&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"},
		&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: enrolments},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"},
	} {
		e.must(hoursAgo(2, body))
	}

	e.open("csm:s1", eventv1.SessionKind_SESSION_KIND_UNSPECIFIED, present...)
	return e
}

func (e evening) open(id string, kind eventv1.SessionKind, present ...string) {
	seats := &commandv1.SeatParticipants{Workspace: "dsm", Session: id}
	for _, participant := range present {
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: participant})
	}

	for _, body := range []proto.Message{
		&commandv1.PrepareSession{Workspace: "dsm", Session: id, Kind: kind},
		&commandv1.SetAgenda{Workspace: "dsm", Session: id, Items: []string{"csm:i1"}},
		&commandv1.OpenSession{Workspace: "dsm", Session: id},
		seats,
		&commandv1.SetCurrentItem{Workspace: "dsm", Session: id, Item: "csm:i1"},
	} {
		e.must(hoursAgo(2, body))
	}
}

func hoursAgo(hours int, body proto.Message) *commandv1.Command {
	cmd := decidertest.Asked(noteTaker, body)
	cmd.OccurredAt = timestamppb.New(decidertest.Now.Add(-time.Duration(hours) * time.Hour))
	return cmd
}

func (e evening) send(body proto.Message) error {
	if cmd, hasEnvelope := body.(*commandv1.Command); hasEnvelope {
		return e.execute(cmd)
	}
	return e.execute(decidertest.Asked(noteTaker, body))
}

func (e evening) must(bodies ...proto.Message) {
	e.t.Helper()
	for _, body := range bodies {
		if err := e.send(body); err != nil {
			e.t.Fatalf("%v was refused with %v", body, err)
		}
	}
}

func (e evening) try(t *testing.T, body proto.Message) outcome { return outcome{t, e.send(body)} }

func (e evening) decision(id string) *decision.State {
	return e.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: id}].Decision
}

func (e evening) roleCase(id string) *role.Case {
	item := e.aggregates[aggregate.Key{Kind: aggregate.Item, ID: "csm:i1"}].Item
	meeting := e.aggregates[aggregate.Key{Kind: aggregate.Session, ID: "csm:s1"}].Session
	return role.NewCase(e.decision(id), item, meeting, decidertest.Now)
}

func (e evening) wantRole(who string, want role.Role, reason role.Reason) {
	e.t.Helper()
	if got, _ := role.JudgeOf(e.roleCase(d1), who); got.Role != want || got.Reason != reason {
		e.t.Errorf("role of %s = %s (%s), want %s (%s)", who, got.Role, got.Reason, want, reason)
	}
}

func agreement(lastWord eventv1.LastWord) *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason, LastWord: lastWord}
}

func outside(hearing commandv1.Hearing) *commandv1.RecordOutsideDecision {
	return &commandv1.RecordOutsideDecision{
		Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason, Hearing: hearing, ByManagement: true,
	}
}

func talkUntilAgreed(quorum *eventv1.Quorum, lastWord eventv1.LastWord) *commandv1.SetStandingRule {
	return &commandv1.SetStandingRule{
		Workspace: "dsm", Initiative: "csm", LastWord: lastWord, Decisions: []string{d1},
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: quorum},
	}
}

var closeEvening = &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}

func TestPeopleNeededIsOnlyAPlainQuorum(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		quorum *eventv1.Quorum
		want   int
	}{
		"none":        {nil, 0},
		"half of ten": {half, 5},
		"a number":    {&eventv1.Quorum{Count: 7}, 7},
		"by weight":   {&eventv1.Quorum{Count: 7, ByWeight: true}, 0},
		"by side":     {&eventv1.Quorum{Count: 7, Constituencies: map[string]uint32{"user": 2}}, 0},
	} {
		e := newEvening(t, members("p1", "p2", "p3", "p4", "u1", "u2", "u3", "u4", "f1", "f2", "again"), "p1", "p2", "u1", "u2")
		e.must(merging("again", "u1"), talkUntilAgreed(c.quorum, groupDecides))

		room := aggregate.VoteContext(e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}], e.meetingAt(first))
		if got := room.PeopleNeeded(decidertest.Now); got != c.want {
			t.Errorf("%s: %d people are needed, want %d", name, got, c.want)
		}
	}
}

func TestAgreementGivesTheRolesOfUnanimousVote(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		enrolments, present := members("p1"), []string{"p1"}
		for i := range rapid.IntRange(0, 11).Draw(t, "others") {
			member := &commandv1.Enrolment{
				Participant:          fmt.Sprint("m", i),
				Constituency:         rapid.SampledFrom([]string{"user", "user", "family", "psw", "director", ""}).Draw(t, "side"),
				EmployedByDepartment: rapid.IntRange(0, 4).Draw(t, "employed") == 0,
			}
			enrolments = append(enrolments, member)
			if rapid.IntRange(0, 3).Draw(t, "comes") > 0 {
				present = append(present, member.Participant)
			}
		}

		quorum := rapid.SampledFrom([]*eventv1.Quorum{nil, half}).Draw(t, "quorum")
		lastWord := rapid.SampledFrom([]eventv1.LastWord{groupDecides, managementDecides, groupAdvises}).Draw(t, "last word")
		e := newEvening(t, enrolments, present...)
		e.must(talkUntilAgreed(quorum, lastWord))

		ballots := &commandv1.CastBallots{Workspace: "dsm", Decision: d2}
		for _, participant := range present {
			ballots.Ballots = append(ballots.Ballots, &eventv1.BallotCast{Participant: participant, Choice: eventv1.Choice_CHOICE_FOR})
		}
		group, _ := e.load(aggregate.Key{Kind: aggregate.Initiative, ID: "csm"})
		meeting, _ := e.load(aggregate.Key{Kind: aggregate.Session, ID: "csm:s1"})
		usualVote := decision.PresetRules(aggregate.VoteContext(group, meeting), decidertest.Now)[0]
		e.must(
			&commandv1.PoseDecision{Workspace: "dsm", Decision: d2, Item: "csm:i1", Question: reason},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: d2, Charter: usualVote.Charter},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d2},
			ballots,
			&commandv1.CloseVoting{Workspace: "dsm", Decision: d2},
		)

		err := e.send(agreement(lastWord))
		if voteFailed := e.decision(d2).Final() != eventv1.Outcome_OUTCOME_ADOPTED; voteFailed != (err != nil) {
			t.Fatalf("the vote ended %v, and the agreement with the error %v", e.decision(d2).Final(), err)
		}
		if err != nil {
			return
		}

		roles := func(id string) map[string]role.Role {
			byParty := map[string]role.Role{}
			for _, judgement := range role.Judge(e.roleCase(id)) {
				byParty[judgement.Who] = judgement.Role
			}
			return byParty
		}
		if diff := cmp.Diff(roles(d2), roles(d1)); diff != "" {
			t.Errorf("roles (-vote +agreement):\n%s", diff)
		}
	})
}

func TestRolesInOutcomesWithoutVote(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		command proto.Message
		role    role.Role
		reason  role.Reason
		status  decision.Status
	}{
		"the group decides":      {agreement(groupDecides), role.Decisive, role.Agreed, decision.StatusAdopted},
		"the management decides": {agreement(managementDecides), role.Consultative, role.NeedsRatification, decision.StatusAwaitingManagement},
		"the group advises":      {agreement(groupAdvises), role.Consultative, role.AdviceGiven, decision.StatusAdopted},
		"heard first":            {outside(commandv1.Hearing_HEARING_HEARD_FIRST), role.Consultative, role.AdviceGiven, decision.StatusAdopted},
		"only told":              {outside(commandv1.Hearing_HEARING_ONLY_TOLD), role.None, role.InformedOnly, decision.StatusAdopted},
	} {
		t.Run(name, func(t *testing.T) {
			e := newEvening(t, members("u1", "u2", "p1"), "u1", "u2", "p1")
			e.must(&commandv1.RecordContributions{
				Workspace: "dsm", Item: "csm:i1", Session: "csm:s1",
				Contributions: []*commandv1.Contribution{{By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE}},
			}, test.command)

			e.wantRole(role.StrictUsers, test.role, test.reason)
			e.wantRole("u2", test.role, test.reason)
			state, c := e.decision(d1), e.roleCase(d1)
			if state.Summary().Status != test.status || state.Tally != nil || len(state.Ballots) > 0 {
				t.Errorf("state %s with tally %v, want %s without one", state.Summary().Status, state.Tally, test.status)
			}

			users := c.Parties()[slices.IndexFunc(c.Parties(), func(p role.Party) bool { return p.Who == role.StrictUsers })]
			if obstacles, removable := c.Obstacles(users); test.role != role.Decisive && (!removable || len(obstacles) != 1) {
				t.Errorf("obstacles = %v, %t, want one that could be removed", obstacles, removable)
			}
		})
	}
}

func TestOnlyThoseWhoCameHaveAgreed(t *testing.T) {
	t.Parallel()

	neverCame := func(people ...string) *commandv1.CorrectAttendance {
		return &commandv1.CorrectAttendance{Workspace: "dsm", Session: "csm:s1", Absent: people, Reason: reason}
	}
	everyone := []string{"u1", "u2", "u3", "f1", "p1", "p2"}

	e := newEvening(t, members(everyone...), everyone...)
	e.must(talkUntilAgreed(half, groupDecides), agreement(0), neverCame("u1"),
		&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "u2"})
	e.wantRole("u1", role.None, role.Absent)
	e.wantRole("u2", role.Decisive, role.Agreed)

	e.must(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}, neverCame("u2", "u3"))
	e.wantRole("users:strict", role.None, role.Absent)
	e.wantRole("f1", role.Decisive, role.Agreed)
	e.try(t, neverCame("f1")).Refused("decision/agreement-needs-them")

	e = newEvening(t, members(everyone...), everyone...)
	e.must(outside(commandv1.Hearing_HEARING_HEARD_FIRST), neverCame("u1", "u2", "u3"))
	e.wantRole("users:strict", role.None, role.NotInvited)
}

func TestAgreementObeysQuorumAndUsualLastWord(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "u2", "u3", "f1", "f2", "p1"), "u1", "f1", "p1")
	e.try(t, agreement(0)).Refused("decision/last-word-missing")
	e.must(talkUntilAgreed(half, eventv1.LastWord_LAST_WORD_DEPENDS))
	e.try(t, agreement(0)).Refused("decision/last-word-missing")

	withTwo := agreement(groupDecides)
	withTwo.Present = []string{"u1", "p1"}
	e.try(t, withTwo).Refused("decision/agreement-without-quorum")
	withTwo.Present = []string{"u1", "u2", "p1"}
	e.try(t, withTwo).Refused("decision/not-in-the-room")

	e.must(talkUntilAgreed(&eventv1.Quorum{Constituencies: map[string]uint32{"user": 2}}, groupDecides))
	e.try(t, agreement(0)).Refused("decision/agreement-without-side-quorum")

	withGuest := agreement(0)
	withGuest.WithoutSay = []string{"f1"}
	e.must(talkUntilAgreed(&eventv1.Quorum{Count: 2}, managementDecides), withGuest)
	e.wantRole("u1", role.Consultative, role.NeedsRatification)
	e.wantRole("u2", role.None, role.Absent)
	e.wantRole("f1", role.None, role.InformedOnly)
}

func TestAgreementWrittenOfflineArrivesAfterClose(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "u2", "p1"), "u1", "p1")
	e.must(
		&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "u1"},
		&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "u2"}}},
		closeEvening,
	)

	e.must(hoursAgo(1, agreement(groupDecides)))
	e.wantRole("u1", role.Decisive, role.Agreed)
	e.wantRole("u2", role.None, role.NotInvited)
	if state := e.decision(d1); !state.TakenInTavolo() || !state.ClosedAt.Equal(decidertest.Now.Add(-time.Hour)) {
		t.Errorf("held in Tavolo: %t, at %v; want true, an hour ago", state.HeldLive(), state.ClosedAt)
	}

	for _, participant := range []string{"u1", "u2"} {
		e.must(&commandv1.ApproveMinutes{Workspace: "dsm", Session: "csm:s1", Participant: participant})
	}
	e.try(t, hoursAgo(1, &commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d1})).Refused("decision/meeting-over")
}

func TestWrongTapIsUndoneWithoutFinding(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "p1"), "u1", "p1")
	takeBack := &commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d1}
	e.must(outside(commandv1.Hearing_HEARING_ONLY_TOLD), takeBack, takeBack, agreement(managementDecides))
	e.try(t, agreement(groupDecides)).Refused("decision/outcome-exists")

	answer := &commandv1.AnswerAgreement{
		Workspace: "dsm", Decision: d1, Participant: "u1", Answer: reason, Version: e.decision(d1).PosedSeq,
	}
	askedAgain := agreement(groupDecides)
	askedAgain.Replace = true
	e.must(answer, askedAgain)

	e.wantRole("u1", role.Decisive, role.Agreed)
	e.try(t, answer).Refused("decision/agreement-changed")
	if state := e.decision(d1); len(state.Removed)+len(state.Rewrites)+len(state.Answers) > 0 {
		t.Errorf("removals %v, rewrites %v, answers %v; want none", state.Removed, state.Rewrites, state.Answers)
	}

	e.must(&commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED}})
	e.try(t, takeBack).Refused("decision/outcome-fixed")
}

func TestFewCanAnswer_CountsOnlyThoseWhoCan(t *testing.T) {
	t.Parallel()

	const guest, recorder, absent = "f1", "p1", "u6"
	present := []string{"u1", "u2", "u3", "u4", "u5", guest, recorder}
	e := newEvening(t, members(append(present, absent)...), present...)
	withGuest := agreement(groupDecides)
	withGuest.WithoutSay = []string{guest}
	e.must(withGuest)

	for fifth, want := range map[string]bool{"u5": false, guest: true, recorder: true, absent: true} {
		signedIn := []string{"u1", "u2", "u3", "u4", fifth}
		if got := e.decision(d1).FewCanAnswer(signedIn, func(id string) string { return id }); got != want {
			t.Errorf("with %s as the fifth: FewCanAnswer = %v, want %v", fifth, got, want)
		}
	}
}

func TestAnswersAreReleasedFromFiveOn(t *testing.T) {
	t.Parallel()

	const few, many = eventv1.UsersConfirmation_USERS_CONFIRMATION_FEW, eventv1.UsersConfirmation_USERS_CONFIRMATION_MANY
	totals := func(confirmed, denied uint32) *eventv1.AgreementAnswers {
		return &eventv1.AgreementAnswers{AnyDenied: denied > 0, Confirmed: &confirmed, Denied: &denied}
	}

	for name, test := range map[string]struct {
		confirm, deny []string
		want          *eventv1.AgreementAnswers
		users         eventv1.UsersConfirmation
	}{
		"silence":          {want: &eventv1.AgreementAnswers{}},
		"only a relative":  {confirm: []string{"f1"}, want: &eventv1.AgreementAnswers{}},
		"four confirm":     {confirm: []string{"u1", "u2", "u3", "u4", "u4"}, want: &eventv1.AgreementAnswers{}, users: few},
		"one changes mind": {confirm: []string{"u1", "u2"}, deny: []string{"u2"}, want: &eventv1.AgreementAnswers{AnyDenied: true}},
		"five confirm":     {confirm: []string{"u1", "u2", "u3", "u4", "u5"}, want: totals(5, 0), users: many},
		"one of five":      {confirm: []string{"u1", "u2", "u3", "u4"}, deny: []string{"f1"}, want: totals(4, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			everyone := []string{"u1", "u2", "u3", "u4", "u5", "f1", "p1"}
			e := newEvening(t, members(append(everyone, "u6")...), everyone...)
			e.must(agreement(groupDecides))
			answerOf := func(participant string) proto.Message {
				return &commandv1.AnswerAgreement{Workspace: "dsm", Decision: d1, Participant: participant, Answer: reason}
			}
			e.try(t, answerOf("p1")).Refused("decision/not-yours-to-answer")
			e.try(t, answerOf("u6")).Refused("decision/not-yours-to-answer")

			count := &commandv1.CountAgreementAnswers{Workspace: "dsm", Decision: d1, Answers: []string{""}}
			e.try(t, count).Refused("decision/answers-changed")
			count.Answers = nil
			for i, participant := range slices.Concat(test.confirm, test.deny) {
				e.must(answerOf(participant))
				count.Answers = append(count.Answers, decision.AnswerText(participant, i < len(test.confirm)))
			}
			e.must(count, count)

			got := e.decision(d1).AnswersCounted
			if diff := cmp.Diff(test.want, got.Answers, protocmp.Transform()); diff != "" || got.StrictUsers != test.users {
				t.Errorf("users' confirmation = %v, want %v; answers (-want +got):\n%s", got.StrictUsers, test.users, diff)
			}
			e.try(t, answerOf("u1")).Refused("decision/takes-no-answers")
			e.wantRole(role.StrictUsers, role.Decisive, role.Agreed)
		})
	}
}

// importClaim records minutes that say "all agreed" under the given charter.
func (e evening) importClaim(charter *eventv1.Charter, present ...string) {
	opening := &commandv1.OpenVoting{Workspace: "dsm", Decision: d1}
	for _, participant := range present {
		opening.Electors = append(opening.Electors, voter(participant))
	}

	for _, body := range []proto.Message{
		pose, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: charter}, opening,
		&commandv1.ClaimConsensus{Workspace: "dsm", Decision: d1, Outcome: eventv1.Outcome_OUTCOME_ADOPTED}, closeVoting,
	} {
		e.must(decidertest.Asked(importer, body))
	}
}

func TestPastMinutesAgreeByUsualRule(t *testing.T) {
	t.Parallel()

	for lastWord, want := range map[eventv1.LastWord]role.Given{
		groupDecides:                       {Role: role.Decisive, Reason: role.Agreed},
		managementDecides:                  {Role: role.Consultative, Reason: role.NeedsRatification},
		groupAdvises:                       {Role: role.Consultative, Reason: role.AdviceGiven},
		eventv1.LastWord_LAST_WORD_DEPENDS: {Role: role.Consultative, Reason: role.UnverifiedConsensus},
	} {
		ruleFirst := newEvening(t, members("u1", "p1"), "u1", "p1")
		ruleFirst.must(talkUntilAgreed(nil, lastWord))
		ruleFirst.importClaim(nil, "u1", "p1")
		ruleFirst.wantRole(role.StrictUsers, want.Role, want.Reason)

		ruleLater := newEvening(t, members("u1", "p1"), "u1", "p1")
		ruleLater.importClaim(nil, "u1", "p1")
		ruleLater.must(talkUntilAgreed(nil, lastWord))
		ruleLater.wantRole(role.StrictUsers, want.Role, want.Reason)
	}
}

func TestSideAloneInTheRoomIsDecisive(t *testing.T) {
	t.Parallel()

	consensus := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENSUS}
	alone := newEvening(t, members("u1", "u2", "p1"), "u1", "u2")
	alone.importClaim(&eventv1.Charter{Rule: consensus}, "u1", "u2")
	alone.wantRole(role.StrictUsers, role.Decisive, role.OnlySidePresent)
	alone.wantRole("u1", role.Consultative, role.UnverifiedConsensus)

	watched := newEvening(t, members("u1", "u2", "p1"), "u1", "u2", "p1")
	watched.importClaim(&eventv1.Charter{Rule: consensus}, "u1", "u2")
	watched.wantRole(role.StrictUsers, role.Consultative, role.UnverifiedConsensus)

	ratified := newEvening(t, members("u1", "u2", "p1"), "u1", "u2")
	ratified.importClaim(&eventv1.Charter{Rule: consensus, Ratification: eventv1.Ratification_RATIFICATION_MERIT}, "u1", "u2")
	ratified.wantRole(role.StrictUsers, role.Consultative, role.UnverifiedConsensus)
}

func TestEveryWayOfBeingHeardCounts(t *testing.T) {
	t.Parallel()

	round := func(session string, form eventv1.CircleForm, passed bool) []proto.Message {
		return []proto.Message{
			&commandv1.BeginCircle{Workspace: "dsm", Session: session, Form: form},
			&commandv1.AnswerCircle{Workspace: "dsm", Session: session, Participant: "u1", Passed: passed},
		}
	}
	const onItem = eventv1.CircleForm_CIRCLE_FORM_ITEM
	focusGroup := func(e evening) {
		e.must(&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2"})
		e.open("csm:f1", eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP, "u1")
		e.must(&commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:f1"})
		e.must(round("csm:f1", onItem, false)...)
		e.must(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:f1"},
			&commandv1.LinkSource{Workspace: "dsm", Item: "csm:i1", Session: "csm:f1"})
	}
	thumbs := func(up uint32) func(evening) {
		return func(e evening) { e.must(&commandv1.TakeTemperature{Workspace: "dsm", Session: "csm:s1", Up: up}) }
	}

	for name, test := range map[string]struct {
		hear   func(evening)
		role   role.Role
		reason role.Reason
	}{
		"a turn in a round": {func(e evening) { e.must(round("csm:s1", onItem, false)...) }, role.Consultative, role.VoiceOnly},
		"a turn in another meeting": {func(e evening) {
			e.open("csm:s0", eventv1.SessionKind_SESSION_KIND_UNSPECIFIED, "u1")
			e.must(round("csm:s0", onItem, false)...)
		}, role.Consultative, role.VoiceOnly},
		"passing": {func(e evening) { e.must(round("csm:s1", onItem, true)...) }, role.None, role.InformedOnly},
		"saying hello": {func(e evening) {
			e.must(round("csm:s1", eventv1.CircleForm_CIRCLE_FORM_CHECK_IN, false)...)
		}, role.None, role.InformedOnly},
		"a focus group's round":     {focusGroup, role.Consultative, role.AdviceGiven},
		"more thumbs than others":   {thumbs(2), role.Consultative, role.VoiceOnly},
		"thumbs that may be theirs": {thumbs(1), role.Other, role.ParticipationUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			e := newEvening(t, members("u1", "p1"), "u1", "p1")
			test.hear(e)
			withoutUsers := agreement(groupDecides)
			withoutUsers.WithoutSay = []string{"u1"}
			e.must(withoutUsers)
			e.wantRole(role.StrictUsers, test.role, test.reason)
		})
	}

	t.Run("absent members of a focus group", func(t *testing.T) {
		e := newEvening(t, members("u1", "p1"), "p1")
		focusGroup(e)
		e.must(talkUntilAgreed(half, groupDecides), agreement(0))
		e.wantRole(role.StrictUsers, role.Consultative, role.AdviceGiven)
	})
}

func TestAllInFavourKeepsOwnBallots(t *testing.T) {
	t.Parallel()

	ballot := func(participant string, choice eventv1.Choice) *eventv1.BallotCast {
		return &eventv1.BallotCast{Participant: participant, Choice: choice}
	}
	const yes, no = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST
	e := newEvening(t, members("u1", "u2", "p1"), "u1", "u2", "p1")
	e.must(pose, openVoting,
		decidertest.Asked(u1, &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{ballot("u1", no)}}),
		&commandv1.CastBallots{
			Workspace: "dsm", Decision: d1, OnlyUncounted: true, Ballots: []*eventv1.BallotCast{ballot("u1", yes), ballot("p1", yes)},
		})

	if state := e.decision(d1); state.Choice("u1") != no || state.Choice("p1") != yes {
		t.Errorf("u1 voted %v and p1 %v, want against and for", state.Choice("u1"), state.Choice("p1"))
	}
}

func TestIncompleteOutcomesAreRefused(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1"), "p1", "u1")
	withoutWords, onlyGuests := agreement(groupDecides), agreement(groupDecides)
	withoutWords.Wording, onlyGuests.WithoutSay = nil, []string{"p1", "u1"}
	e.try(t, withoutWords).Refused("decision/wording-missing")
	e.try(t, onlyGuests).Refused("decision/nobody-present")
	e.try(t, outside(commandv1.Hearing_HEARING_UNSPECIFIED)).Refused("decision/hearing-missing")

	onlyLastWord := talkUntilAgreed(nil, groupDecides)
	onlyLastWord.Rule = nil
	e.try(t, onlyLastWord).Refused("decision/rule-without-method")
}

func TestVoteTakesNoTermsOfAnAgreement(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1"), "p1", "u1")
	e.must(&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason})
	write := func(method eventv1.Method, charter *eventv1.Charter) *commandv1.WriteCharter {
		charter.Rule = &eventv1.Rule{Method: method}
		return &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: charter}
	}

	e.try(t, write(eventv1.Method_METHOD_AGREEMENT, &eventv1.Charter{})).Refused("decision/not-a-vote")
	ratifiedAdvice := &eventv1.Charter{OnlyAdvises: true, Ratification: eventv1.Ratification_RATIFICATION_MERIT}
	e.try(t, write(eventv1.Method_METHOD_MAJORITY, ratifiedAdvice)).Refused("decision/advice-binds-no-one")
}

func TestItemWithAnOutcomeStaysOnTheAgenda(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "p1"), "u1", "p1")
	emptyAgenda := &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1"}
	e.must(agreement(groupDecides))
	e.try(t, emptyAgenda).Refused("session/item-has-outcome")
	e.must(&commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d1}, emptyAgenda)
}
