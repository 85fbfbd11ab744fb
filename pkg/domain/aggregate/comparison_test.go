package aggregate_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	reopenEvening = &commandv1.ReopenSession{Workspace: "dsm", Session: first}
	memberManages = &commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("u2")}
)

func blockOf(id, inSession string) *commandv1.RecordFollowUp {
	block := report(inSession, eventv1.FollowUpStep_FOLLOW_UP_STEP_BLOCKED)
	block.Decision, block.OtherBody = id, reason
	return block
}

func doubtOf(id string) proto.Message { return &commandv1.DoubtOutcome{Workspace: "dsm", Decision: id} }

func disputeOf(id string) proto.Message {
	return &commandv1.ContestMinutes{Workspace: "dsm", Decision: id, By: "p1", Text: reason}
}

func onePersonAsks() proto.Message {
	return &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: d1, Item: "csm:i1", Wording: reason, Corrects: true}
}

func inPlaceOfFirst(c *commandv1.RecordAgreement) *commandv1.RecordAgreement {
	c.Decision, c.InPlaceOf, c.SamePeopleAs = d2, d1, d1
	return c
}

func toMunicipality() *commandv1.RecordAgreement {
	c := correcting(agreement(groupAdvises))
	c.OtherBody = reason
	return c
}

// oldEvening recorded some things and closed 40 days ago.
func oldEvening(t *testing.T, recorded ...proto.Message) evening {
	e := begunEvening(t)
	for _, body := range recorded {
		e.must(writtenIn(first, firstHours, body))
	}
	e.must(writtenIn(first, firstHours-1, closeEvening))
	return e
}

func (e evening) hasFinding(id string, code evidence.Code) bool {
	vote := e.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: id}].InFigures()
	part := evidence.OfUndecided(vote)
	if decision.Counts(vote.Decision) {
		roleCase := role.NewCase(vote.Decision, nil, nil, decidertest.Now)
		part = evidence.OfDecision(vote, nil, nil, roleCase, nil, evidence.RecentChanges{})
	}

	findings := evidence.Assemble([]evidence.Part{part}).Findings(time.Time{}, time.Time{}, decidertest.Now)
	return slices.ContainsFunc(findings, func(f evidence.Finding) bool { return f.Code == code })
}

func TestEveryWayToCorrectShowsTheChange(t *testing.T) {
	t.Parallel()

	type change = eventv1.OutcomeChange
	type steps = []proto.Message
	request, decided := agreement(groupAdvises), correcting(agreement(groupDecides))
	wasRequest := &change{KindBefore: eventv1.FormerKind_FORMER_KIND_REQUEST}
	activity, plan := agreement(groupDecides), correcting(agreement(groupDecides))
	activity.Matter, plan.Matter = eventv1.Matter_MATTER_GROUP, eventv1.Matter_MATTER_PLANS
	told, heard := outside(commandv1.Hearing_HEARING_ONLY_TOLD), outside(commandv1.Hearing_HEARING_HEARD_FIRST)
	told.ByManagement, heard.ByManagement, heard.Corrects = true, true, true

	for name, c := range map[string]struct {
		recorded proto.Message
		later    steps
		want     *change
	}{
		"corrects":             {request, steps{decided}, wasRequest},
		"in place of":          {request, steps{report("", yes), inPlaceOfFirst(agreement(groupDecides))}, wasRequest},
		"a file":               {request, steps{correctionFromFile(false)}, wasRequest},
		"dated in the meeting": {request, steps{writtenIn(first, 2, decided)}, wasRequest},
		"reopened, corrects":   {request, steps{reopenEvening, decided}, wasRequest},
		"addressee":            {request, steps{toMunicipality()}, wasRequest},
		"one person":           {request, steps{onePersonAsks()}, wasRequest},
		"heard first":          {told, steps{heard}, &change{KindBefore: eventv1.FormerKind_FORMER_KIND_MANAGEMENT_TOLD}},
		"matter":               {activity, steps{plan}, &change{Matter: true, MatterBefore: activity.Matter}},
		"ballot":               {hands([]string{"u1"}), steps{recounting("u2")}, &change{Count: true}},
		"result": {
			hands([]string{"u1", "u2", "f1"}), steps{recounting("u2")},
			&change{Count: true, Result: true, OutcomeBefore: eventv1.Outcome_OUTCOME_REJECTED},
		},
		"a typo":             {activity, steps{decided}, nil},
		"a forgotten member": {activity, steps{cameFor("u3", 0)}, nil},
		"a slip after reopening": {
			secondItem, steps{reopenEvening, request, decided}, nil,
		},
	} {
		e := closedEvening(t, c.recorded)
		e.must(c.later...)

		var got *change
		id := slices.Max(e.session().Votes)
		for _, comparison := range e.decision(id).Comparisons {
			if got = proto.CloneOf(comparison.Change); got != nil {
				got.At = nil
			}
		}
		if isFound := e.hasFinding(id, evidence.OutcomeChanged); !proto.Equal(got, c.want) || isFound != (c.want != nil) {
			t.Errorf("%s: got %v, with a finding: %v; want %v", name, got, isFound, c.want)
		}
	}
}

func TestNoWayToCorrectLosesWhatOthersSaid(t *testing.T) {
	t.Parallel()

	overdue := &commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{
		Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: ago(secondHours).Format(time.DateOnly),
	}}
	blockedByAct := &commandv1.RecordAct{
		Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED},
	}
	for want, sequel := range map[string][]proto.Message{
		"decision/block-stays": {blockedByAct},
		"decision/doubt-stays": {report("", carriedOut), doubtOf(d1)},
		"decision/delay-stays": {overdue},
	} {
		agreed := oldEvening(t, append([]proto.Message{agreement(groupDecides)}, sequel...)...)
		for _, correction := range []proto.Message{
			correcting(agreement(groupAdvises)), onePersonAsks(), correctionFromFile(true),
		} {
			if got := decider.CodeOf(agreed.send(correction)); got != want {
				t.Errorf("%v is refused with %q, want %s", correction, got, want)
			}
		}
		if got := agreed.decision(d1).Correctable(d1, decidertest.Now).AfterClose; got.Kind || got.KindRefusal != want {
			t.Errorf("the notebook offers %v, want the kind refused with %s", got, want)
		}
		agreed.try(t, correcting(agreement(groupDecides))).Accepted()
	}

	requestInPlaceOfVote := func(sequel ...proto.Message) outcome {
		voted := oldEvening(t, append([]proto.Message{hands([]string{"u1"})}, sequel...)...)
		evening{voted.clone(), t}.try(t, inPlaceOfFirst(hands([]string{"u1"}))).Accepted()
		return voted.try(t, inPlaceOfFirst(agreement(groupAdvises)))
	}
	requestInPlaceOfVote(blockedByAct).Refused("decision/block-stays")
	requestInPlaceOfVote(report("", carriedOut), doubtOf(d1)).Refused("decision/doubt-stays")
	requestInPlaceOfVote(overdue).Refused("decision/delay-stays")
}

func TestOnlyRunningMeetingCorrectsItsOwnAnswer(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, nil)
	e.must(agreement(groupAdvises), report(first, no))
	evening{e.clone(), t}.try(t, correcting(agreement(groupDecides))).Accepted()

	e.must(closeEvening, reopenEvening)
	e.try(t, correcting(agreement(groupDecides))).Refused("decision/wording-fixed")

	e = closedEvening(t, agreement(groupAdvises), report(first, no))
	e.try(t, writtenIn(first, 2, correcting(agreement(groupDecides)))).Refused("decision/answer-stays")
}

func TestRequestGetsItsFirstSendingBack(t *testing.T) {
	t.Parallel()

	for name, sending := range map[string]proto.Message{"handed over": report("", handedOver), "on a start page": nil} {
		for _, detour := range []proto.Message{correcting(agreement(groupDecides)), toMunicipality()} {
			e := closedEvening(t, memberManages, agreement(groupAdvises))
			if sending != nil {
				e = closedEvening(t, agreement(groupAdvises), sending)
			}
			want, back := e.decision(d1).Request(), correcting(agreement(groupAdvises))
			back.ConfirmWithinDays = 90

			if e.must(detour); e.decision(d1).Progress().Waits() {
				t.Errorf("%s: after %v the outcome waits for an answer, want it not sent", name, detour)
			}
			e.must(back)
			if got := e.decision(d1).Request(); got.Unsent || !got.SentAt.Equal(want.SentAt) || got.Due != want.Due {
				t.Errorf("%s, by way of %v: got %+v, want %+v", name, detour, got, want)
			}
		}
	}
}

func TestOnlyUnsentOverdueRequestChangesItsKind(t *testing.T) {
	t.Parallel()

	for _, correction := range []proto.Message{toMunicipality(), correcting(agreement(groupDecides))} {
		unsent := oldEvening(t, agreement(managementDecides))
		if unsent.must(correction); unsent.hasFinding(d1, evidence.RequestUnsent) {
			t.Errorf("after %v the request to the management is still reported as unsent", correction)
		}
		oldEvening(t, agreement(managementDecides), report("", handedOver)).try(t, correction).Refused("decision/kind-fixed")
	}
}

func TestMisaddressedRequestLeavesTheDirectorsPage(t *testing.T) {
	t.Parallel()

	e := oldEvening(t, memberManages, agreement(managementDecides))
	e.try(t, correcting(agreement(groupDecides))).Refused("decision/kind-fixed")
	if got := e.decision(d1).Correctable(d1, decidertest.Now).AfterClose; got.Kind || !got.Addressee {
		t.Errorf("the notebook offers %v, want another addressee but no other kind", got)
	}

	if e.must(toMunicipality()); e.hasFinding(d1, evidence.AnswerLate) {
		t.Error("the director is late with a request to the municipality")
	}
	if e.must(correcting(agreement(managementDecides))); !e.hasFinding(d1, evidence.AnswerLate) {
		t.Error("the request is the director's again, and no longer late")
	}
}

func TestQuestionedOutcomeStaysInTheFigures(t *testing.T) {
	t.Parallel()

	counts := func(e evening) bool { return decision.Counts(decision.InFigures(e.decision(d1))) }
	for _, correction := range [][]proto.Message{{onePersonAsks()}, {reopenEvening, onePersonAsks()}} {
		for _, confirms := range []bool{true, false} {
			e := closedEvening(t, agreement(groupDecides))
			e.answersAbout("u1")
			e.must(correction...)
			if e.countOf(decision.AnswerText("u1", confirms)); counts(e) == confirms {
				t.Errorf("after %v, with the answer %v, it counts: %v", correction, confirms, counts(e))
			}
		}
	}

	for recorded, correction := range map[proto.Message]proto.Message{
		agreement(groupDecides): onePersonAsks(), hands([]string{"u1"}): inPlaceOfFirst(hands([]string{"u1"})),
	} {
		e := closedEvening(t, recorded, disputeOf(d1))
		if e.must(correction); !counts(e) {
			t.Errorf("%v takes a disputed outcome out of the figures", correction)
		}
		if e.must(&commandv1.WithdrawDispute{Workspace: "dsm", Decision: d1, By: "p1"}); counts(e) {
			t.Errorf("after %v the old outcome outlasts its dispute", correction)
		}
	}
}

func TestLesserChangeThatRaisesRoleIsFound(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "f1", "p1"), "u1", "f1", "p1")
	if e.must(hoursAgo(2, agreement(groupDecides)), hoursAgo(1, closeEvening), neverCame("u1")); e.hasFinding(d1, evidence.OutcomeChanged) {
		t.Error("a correction that only lowers a role is a finding")
	}
	if e.must(reopenEvening, cameFor("u1", 0)); !e.hasFinding(d1, evidence.OutcomeChanged) {
		t.Error("service users have become decisive without a finding")
	}
}
