package aggregate_test

import (
	"crypto/sha256"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (ledger *testLedger) accept(t *testing.T, commands ...proto.Message) {
	t.Helper()
	for _, command := range commands {
		ledger.when(t, command).Accepted()
	}
}

func (ledger *testLedger) minutes() *session.State {
	return ledger.aggregates[aggregate.Key{Kind: aggregate.Session, ID: s1}].Session
}

func (ledger *testLedger) findings(asOf time.Time) (codes []evidence.Code) {
	vote := ledger.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: d1}]
	roleCase := role.NewCase(vote.Decision, nil, nil, asOf)
	part := evidence.OfDecision(vote, nil, nil, roleCase, role.Judge(roleCase), evidence.RecentChanges{})
	stored, _ := evidence.ReadPart(part.Append(nil)) // the views read only what was stored; after an error it is empty
	reading := evidence.Assemble([]evidence.Part{stored})

	for _, finding := range reading.Findings(time.Time{}, time.Time{}, asOf) {
		codes = append(codes, finding.Code)
	}
	return codes
}

func sentBy(capacity eventv1.Capacity, participant string, body proto.Message) *commandv1.Command {
	return decidertest.Asked(&eventv1.Actor{Participant: participant, Capacity: capacity}, body)
}

func byMember(participant string, body proto.Message) *commandv1.Command {
	return sentBy(eventv1.Capacity_CAPACITY_PARTICIPANT, participant, body)
}

func byFacilitator(body proto.Message) *commandv1.Command {
	return sentBy(eventv1.Capacity_CAPACITY_FACILITATOR, "p1", body)
}

func seatAll(participants ...string) *commandv1.SeatParticipants {
	command := &commandv1.SeatParticipants{Workspace: "dsm", Session: s1}
	for _, participant := range participants {
		command.Seats = append(command.Seats, &eventv1.ParticipantSeated{Participant: participant})
	}
	return command
}

func charterForManagement(confirmer string, days uint32) *commandv1.WriteCharter {
	return &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Ratification: eventv1.Ratification_RATIFICATION_MERIT,
		Confirmer: confirmer, ConfirmWithinDays: days,
	}}
}

func answer(confirmed bool, because *commandv1.Text, link string) *commandv1.AnswerConfirmation {
	step := no
	if confirmed {
		step = yes
	}
	return &commandv1.AnswerConfirmation{Workspace: "dsm", Decision: d1, Step: step, Reason: because, Link: link}
}

func TestOnlyTheNamedPersonOrTheLinkAnswers(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.when(t, charterForManagement("p1", 366)).Refused("decision/confirm-days")
	ledger.accept(t, charterForManagement("p1", 10), openVoting, castOne)
	ledger.when(t, byMember("p1", answer(true, nil, ""))).Refused("decision/awaits-no-answer")
	ledger.accept(t, closeVoting)

	if got, want := ledger.decision().Summary().Until, decidertest.Now.AddDate(0, 0, 10).Format(time.DateOnly); got != want {
		t.Errorf("the decision waits until %q, want %q", got, want)
	}
	ledger.when(t, &commandv1.RequestConfirmation{Workspace: "dsm", Decision: d1, Due: "2099-01-01"}).
		Refused("decision/answer-day-fixed")

	for _, secret := range []string{"old", "new"} {
		hash := sha256.Sum256([]byte(secret))
		ledger.accept(t, &commandv1.RequestConfirmation{Workspace: "dsm", Decision: d1, LinkHash: hash[:]})
	}
	ledger.when(t, byMember("u1", answer(true, nil, ""))).Refused("decision/not-yours-to-confirm")
	ledger.when(t, byMember("", answer(true, nil, ""))).Refused("decision/not-yours-to-confirm")
	ledger.when(t, byMember("", answer(true, nil, "old"))).Refused("decision/not-yours-to-confirm")
	ledger.when(t, byMember("p1", answer(false, nil, ""))).Refused("decision/refusal-without-reason")

	ledger.accept(t, byMember("", answer(false, reason, "new")))
	if vote := ledger.decision(); vote.Summary().Status != decision.StatusRefused || !vote.Confirmation().Answer.ByLink() {
		t.Errorf("got the state %s and the answer %v, want a refusal by link", vote.Summary().Status, vote.Confirmation().Answer)
	}
	ledger.when(t, byMember("p1", answer(true, nil, ""))).Refused("decision/already-answered")
}

func TestLateAnswerIsAFinding(t *testing.T) {
	t.Parallel()

	const unanswered = 0
	for _, c := range []struct {
		answeredOn, readOn int // days after the vote
		want               bool
	}{{unanswered, 10, false}, {unanswered, 11, true}, {10, 40, false}, {11, 40, true}} {
		ledger := newMeeting(t)
		ledger.accept(t, charterForManagement("p1", 10), openVoting, castOne, closeVoting)
		if c.answeredOn != unanswered {
			command := byMember("p1", answer(true, nil, ""))
			command.OccurredAt = timestamppb.New(decidertest.Now.AddDate(0, 0, c.answeredOn))
			ledger.accept(t, command)
		}

		findings := ledger.findings(decidertest.Now.AddDate(0, 0, c.readOn))
		if got := slices.Contains(findings, evidence.AnswerLate); got != c.want {
			t.Errorf("answered on day %d, read on day %d: late = %v, want %v", c.answeredOn, c.readOn, got, c.want)
		}
	}
}

func endMembership(participant string, because *commandv1.Text) *commandv1.EndMembership {
	return &commandv1.EndMembership{
		Workspace: "dsm", Initiative: "csm", Participant: participant, Reason: because, Sessions: []string{s1},
	}
}

func TestFormerMembersAndEndorsersHaveNoVote(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.accept(t, seatAll("u1", "u2"), &commandv1.EnrolParticipants{
		Workspace: "dsm", Initiative: "csm",
		Enrolments: []*commandv1.Enrolment{{Participant: "u3"}, {Participant: "a1", Body: "association"}},
	})

	// The charter is older than the ends of the memberships, and lists one of the two.
	ledger.accept(t, &commandv1.WriteCharter{
		Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{voter("u2")},
		Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_MEMBERS},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_GROUP},
		},
	})
	ledger.when(t, byFacilitator(endMembership("u2", nil))).Refused("initiative/removal-without-reason")
	ledger.accept(t, byFacilitator(endMembership("u2", reason)), byMember("u3", endMembership("u3", nil)))
	ledger.when(t, byFacilitator(seatAll("u2"))).Refused("initiative/former-member")
	ledger.accept(t, byFacilitator(&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}))

	var electors []string
	for _, elector := range ledger.decision().Electors {
		electors = append(electors, elector.Participant)
	}
	if want := []string{"u1", "p1"}; !slices.Equal(electors, want) {
		t.Errorf("electorate = %v, want %v", electors, want)
	}
	if got, want := ledger.decision().RemovedMembers, []string{"u2"}; !slices.Equal(got, want) {
		t.Errorf("removed before the vote: %v, want %v", got, want)
	}

	ledger.when(t, byFacilitator(endMembership("u1", reason))).Refused("initiative/removal-during-vote")
	ledger.accept(t, castOne, byMember("u1", endMembership("u1", nil)), byFacilitator(closeVoting))
	if got := ledger.decision().Tally.For; got != 1 {
		t.Errorf("votes in favour after the voter left = %d, want 1", got)
	}
	if got := ledger.findings(decidertest.Now); !slices.Contains(got, evidence.PeopleRemoved) {
		t.Errorf("findings = %v, want %s among them", got, evidence.PeopleRemoved)
	}
}

func TestLeavingEndsTasksAndTutoring(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.accept(t, seatAll("u1"), &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Participant: "u1", Text: reason},
		&commandv1.ChooseTutor{Workspace: "dsm", Initiative: "csm", Participant: "u2", Tutor: "u1"},
		byMember("u1", endMembership("u1", nil)))

	group := ledger.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}].Initiative
	if task := group.Tasks[0]; task.Participant != "" || !task.Open() {
		t.Errorf("task = %+v, want it open and unassigned", task)
	}
	if tutor, seat := group.Tutor("u2"), ledger.minutes().Seats[0]; tutor != "" || !seat.Left {
		t.Errorf("got the tutor %q and Left = %v, want none and true", tutor, seat.Left)
	}

	ledger.accept(t, &commandv1.ResumeMembership{Workspace: "dsm", Initiative: "csm", Participant: "u1"}, seatAll("u1"))
}

func TestMostOfThosePresentApproveTheMinutes(t *testing.T) {
	t.Parallel()

	approve := func(who string) proto.Message {
		return &commandv1.ApproveMinutes{Workspace: "dsm", Session: s1, Participant: who}
	}
	ledger := newMeeting(t)
	ledger.accept(t, seatAll("u1", "u2", "p1"), charterForManagement("p1", 10), openVoting, castOne, closeVoting, closeSession)

	ledger.accept(t, approve("u1"), approve("u1"), answer(true, nil, ""), approve("u2"))
	if ledger.minutes().MinutesApproved() {
		t.Fatal("the minutes are approved by one of three since their last change, want a draft")
	}

	carriedOut := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED}
	ledger.accept(t, approve("p1"), &commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: carriedOut})
	if !ledger.minutes().MinutesApproved() {
		t.Fatal("the minutes are a draft after two of three approved them and a follow-up, want them approved")
	}
	if got := ledger.minutes().Adoption.Edition; got != edition.Current {
		t.Errorf("edition of the approval = %d, want %d", got, edition.Current)
	}

	ledger.accept(t, &commandv1.ReopenSession{Workspace: "dsm", Session: s1})
	if ledger.minutes().MinutesApproved() {
		t.Error("the minutes of a reopened session are approved, want a draft")
	}
}

func TestLaterMeetingApprovesUncontestedMinutes(t *testing.T) {
	t.Parallel()

	const s2 = "csm:s2"
	adopt := &commandv1.AdoptMinutes{Workspace: "dsm", Session: s1, InSession: s2, Read: decidertest.LatestMinutes()}
	ledger := newMeeting(t)
	ledger.accept(t, openVoting, closeVoting, closeSession, &commandv1.PrepareSession{Workspace: "dsm", Session: s2})
	ledger.when(t, adopt).Refused("session/not-open")
	ledger.when(t, &commandv1.AdoptMinutes{
		Workspace: "dsm", Session: s1, InSession: s1, Read: decidertest.LatestMinutes(),
	}).Refused("session/not-later")

	ledger.accept(t, inYear(2031, &commandv1.OpenSession{Workspace: "dsm", Session: s2}),
		byMember("u1", &commandv1.ContestMinutes{Workspace: "dsm", Decision: d1, By: "u1", Text: reason}))
	ledger.when(t, &commandv1.AdoptMinutes{Workspace: "dsm", Session: s1, InSession: s2}).
		Refused("session/approval-without-version")
	ledger.accept(t, adopt)
	if minutes := ledger.minutes(); minutes.MinutesApproved() || !minutes.Lapse.GetDenied() {
		t.Errorf("approved = %t with the lapse %v, want a draft that a dispute keeps", minutes.MinutesApproved(), minutes.Lapse)
	}

	ledger.accept(t, byMember("u1", &commandv1.WithdrawDispute{Workspace: "dsm", Decision: d1, By: "u1"}), adopt)
	if got := ledger.minutes().Adoption; got.BySession != s2 || !got.At.Equal(decidertest.Now) {
		t.Errorf("Adoption = %+v, want one in %s at %v", got, s2, decidertest.Now)
	}
}

func TestCorrectedSessionStaysInItsPlenary(t *testing.T) {
	t.Parallel()

	const group = "csm:g1"
	ledger := newMeeting(t)
	ledger.accept(t, seatAll("u1"), &commandv1.PrepareSession{Workspace: "dsm", Session: group, PartOf: s1},
		&commandv1.AssignWorkingGroups{Workspace: "dsm", Session: s1, Groups: []string{group}},
		&commandv1.CorrectSession{Workspace: "dsm", Session: group}, &commandv1.CorrectSession{Workspace: "dsm", Session: s1})

	if got := ledger.aggregates[aggregate.Key{Kind: aggregate.Session, ID: group}].Session.PartOf; got != s1 {
		t.Errorf("PartOf = %q, want %q", got, s1)
	}
	if got := ledger.minutes().Groups["u1"]; got != group {
		t.Errorf("working group of u1 = %q, want %q", got, group)
	}
}
