package aggregate_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/latechange"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// closedEvening is a meeting of u1, u2, f1 and p1 that recorded some things and closed an hour ago. u3 was absent.
func closedEvening(t *testing.T, recorded ...proto.Message) evening {
	e := newEvening(t, members("u1", "u2", "u3", "f1", "p1"), "u1", "u2", "f1", "p1")
	for _, body := range recorded {
		e.must(hoursAgo(2, body))
	}
	e.must(hoursAgo(1, closeEvening))
	return e
}

func changedTo(lastWord eventv1.LastWord) *commandv1.RecordAgreement {
	return correcting(agreement(lastWord))
}

func (e evening) answersAbout(participants ...string) {
	for _, participant := range participants {
		e.must(&commandv1.AnswerAgreement{Workspace: "dsm", Decision: d1, Participant: participant, Answer: reason})
	}
}

func (e evening) countOf(answers ...string) *eventv1.AgreementAnswersCounted {
	e.must(&commandv1.CountAgreementAnswers{Workspace: "dsm", Decision: d1, Answers: answers})
	return e.decision(d1).AnswersCounted
}

func paragraphOn(item, id string) *commandv1.TakeNotes {
	return &commandv1.TakeNotes{
		Workspace: "dsm", Session: "csm:s1", Item: item, Edits: []*commandv1.ParagraphEdit{{Paragraph: id, Text: reason}},
	}
}

func agendaOf(items ...string) *commandv1.SetAgenda {
	return &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: items}
}

var (
	secondItem    = &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2"}
	postponeFirst = &commandv1.PostponeItem{Workspace: "dsm", Session: "csm:s1", Item: "csm:i1"}
	taskOnFirst   = &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Session: "csm:s1", Item: "csm:i1", Text: reason}
	takeBackFirst = &commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d1}
)

func (e evening) lateKinds() (kinds []latechange.Kind) {
	for _, agg := range e.aggregates {
		var changes latechange.Changes
		switch agg.Kind {
		case aggregate.Session:
			changes = agg.Session.LateChanges
		case aggregate.Item:
			changes = agg.Item.LateChanges
		case aggregate.Initiative:
			for _, task := range agg.Initiative.Tasks {
				changes = append(changes, task.LateChanges()...)
			}
		case aggregate.Decision:
			for _, change := range agg.Decision.LateChanges {
				changes = append(changes, change.Change)
			}
		}
		for _, change := range changes {
			kinds = append(kinds, change.Kind)
		}
	}
	return kinds
}

func TestEveryChangeAfterTheCloseIsMarked(t *testing.T) {
	t.Parallel()
	another, today := agreement(groupDecides), "2099-01-01"
	another.Decision = d2

	for _, change := range []struct {
		want latechange.Kind
		body proto.Message
	}{
		{latechange.Notes, paragraphOn("csm:i1", "a")},
		{latechange.Attendance, &commandv1.CorrectAttendance{Workspace: "dsm", Session: "csm:s1", Present: []string{"u3"}}},
		{latechange.ItemAdded, agendaOf("csm:i1", "csm:i2", "csm:i3")},
		{latechange.ItemChanged, postponeFirst},
		{latechange.ItemChanged, &commandv1.DescribeItem{Workspace: "dsm", Item: "csm:i1", Title: reason, InSession: "csm:s1"}},
		{latechange.ItemRemoved, agendaOf("csm:i1")},
		{latechange.OutcomeAdded, another},
		{latechange.OutcomeChanged, changedTo(groupDecides)},
		{latechange.OutcomeTakenBack, takeBackFirst},
		{latechange.TaskAdded, taskOnFirst},
		{latechange.TaskChanged, &commandv1.ChangeTask{Workspace: "dsm", Initiative: "csm", Number: 1, InSession: s1, Due: &today}},
		{latechange.TaskDropped, &commandv1.EndTask{
			Workspace: "dsm", Initiative: "csm", Number: 1, End: eventv1.TaskEnd_TASK_END_DROPPED, CorrectsMinutes: true,
		}},
		{latechange.Steps, report("csm:s1", notYet)},
	} {
		e := closedEvening(t, secondItem, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i3"},
			agendaOf("csm:i1", "csm:i2"), agreement(groupDecides), taskOnFirst)
		delayed := evening{e.clone(), t}

		e.must(change.body)
		if d := cmp.Diff([]latechange.Kind{change.want}, e.lateKinds()); d != "" {
			t.Errorf("late changes of %v (-want +got):\n%s", change.body, d)
		}
		if delayed.must(hoursAgo(2, change.body)); delayed.lateKinds() != nil {
			t.Errorf("%v was written before the close and is marked as %v, want no mark", change.body, delayed.lateKinds())
		}
	}
}

func TestAddedOutcomeCountsAsWrittenDownLater(t *testing.T) {
	t.Parallel()
	e := closedEvening(t)
	ofOnePerson := agreement(groupDecides)
	ofOnePerson.Present, ofOnePerson.WithoutSay = []string{"f1", "u1"}, []string{"u1"}
	e.must(ofOnePerson)

	e.wantRole("u1", role.Decisive, role.Agreed)
	e.wantRole("u2", role.Decisive, role.Agreed)
	got := e.decision(d1)
	if got.TakenInTavolo() || !got.TakesAnswers() || !got.ClosedAt.Equal(decidertest.Now.Add(-time.Hour)) {
		t.Errorf("taken in Tavolo: %t, takes answers: %t, at %v; want false, true, the close",
			got.TakenInTavolo(), got.TakesAnswers(), got.ClosedAt)
	}
}

func TestCorrectionKeepsItsPeopleAndSteps(t *testing.T) {
	t.Parallel()
	withGuest := agreement(groupAdvises)
	withGuest.WithoutSay = []string{"f1"}
	e := closedEvening(t, withGuest, report("csm:s1", eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT))
	before := e.decision(d1).Electors

	e.must(changedTo(groupAdvises))
	got := e.decision(d1)
	if d := decidertest.Differ(before, got.Electors); d != "" || got.Request().Unsent || !got.TakenInTavolo() {
		t.Errorf("unsent: %t, taken in Tavolo: %t, electors (-want +got):\n%s", got.Request().Unsent, got.TakenInTavolo(), d)
	}

	e.must(changedTo(groupDecides))
	e.wantRole("u2", role.Decisive, role.Agreed)
	if got := e.decision(d1); got.TakenInTavolo() || len(got.Acts) > 0 || got.MayAnswer("f1", func(id string) string { return id }) {
		t.Errorf("another kind is taken in Tavolo: %t, with the steps %v; want false, none, and no say for the guest",
			got.TakenInTavolo(), got.Acts)
	}
}

func TestCorrectionDropsConfirmationsAndKeepsDenials(t *testing.T) {
	t.Parallel()
	confirmed := []string{decision.AnswerText("u1", true), decision.AnswerText("u2", true)}
	toldOnly := outside(commandv1.Hearing_HEARING_ONLY_TOLD)
	toldOnly.Corrects = true

	e := closedEvening(t, agreement(groupDecides))
	e.answersAbout("u1", "u2")
	e.must(changedTo(groupDecides))
	if e.countOf(confirmed...).TwoStrictUsers {
		t.Error("two service users confirm the new wording, want their earlier answers dropped")
	}

	e.must(changedTo(groupDecides))
	if got, want := e.decision(d1).AnswersUntil, decidertest.Now.AddDate(0, 0, 14); !got.Equal(want) {
		t.Errorf("after the count, members can answer again until %v, want %v", got, want)
	}
	e.answersAbout("u1", "u2")
	if !e.countOf(confirmed...).TwoStrictUsers {
		t.Error("the new confirmations do not count")
	}

	for _, change := range []proto.Message{changedTo(groupDecides), toldOnly} {
		e := closedEvening(t, agreement(groupDecides))
		e.answersAbout("u1")
		e.must(change)
		e.countOf(decision.AnswerText("u1", false))
		if e.must(change); !e.decision(d1).IsDenied() {
			t.Errorf("%v removed a denial", change)
		}
		e.try(t, takeBackFirst).Refused("decision/outcome-fixed")
	}
}

func TestAnsweredOrVotedWordingIsOnlyReplaced(t *testing.T) {
	t.Parallel()
	successor := agreement(groupDecides)
	successor.Decision, successor.InPlaceOf = d2, d1
	closedEvening(t, agreement(groupDecides)).try(t, successor).Refused("decision/nothing-to-replace")

	answered := []proto.Message{agreement(groupAdvises), report("csm:s1", yes)}
	closedEvening(t, answered...).try(t, changedTo(groupDecides)).Refused("decision/wording-fixed")

	for refusal, recorded := range map[string][]proto.Message{
		"decision/wording-fixed": answered,
		"decision/not-correctable": {
			&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
				Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
				Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
			}},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d1},
			&commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{
				{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR},
			}},
			&commandv1.CloseVoting{Workspace: "dsm", Decision: d1},
		},
	} {
		e := closedEvening(t, recorded...)
		label := e.decision(d1).Progress()
		e.try(t, changedTo(groupDecides)).Refused(refusal)
		e.try(t, takeBackFirst).Refused("decision/outcome-fixed")

		if e.must(successor); e.decision(d1).Progress() != decision.LabelReplaced {
			t.Errorf("the old outcome is %s, want it replaced", e.decision(d1).Progress())
		}
		if e.must(&commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d2}); e.decision(d1).Progress() != label {
			t.Errorf("without its successor the old outcome is %s, want %s", e.decision(d1).Progress(), label)
		}
	}
}

func TestApprovalShutsTheNotebook(t *testing.T) {
	t.Parallel()
	e := closedEvening(t, secondItem, agreement(groupDecides))
	for _, participant := range []string{"u1", "u2", "f1"} {
		e.must(&commandv1.ApproveMinutes{Workspace: "dsm", Session: "csm:s1", Participant: participant})
	}

	e.try(t, changedTo(groupDecides)).Refused("decision/meeting-over")
	e.try(t, agendaOf("csm:i1", "csm:i2")).Refused("session/notes-approved")
}

func TestItemWithARecordIsFinishedAndStays(t *testing.T) {
	t.Parallel()
	notes := paragraphOn("csm:i1", "a")
	moved := &commandv1.TakeNotes{Workspace: "dsm", Session: "csm:s1", Item: "csm:i2", MoveFrom: "csm:i1"}
	check := func(wantUnfinished bool, recorded ...proto.Message) outcome {
		t.Helper()
		e := closedEvening(t, append([]proto.Message{secondItem, agendaOf("csm:i1", "csm:i2")}, recorded...)...)
		load := func(kind aggregate.Kind, id string) *aggregate.Aggregate {
			agg, _ := e.load(aggregate.Key{Kind: kind, ID: id})
			return agg
		}

		record := aggregate.RecordOfItem(load(aggregate.Item, "csm:i1"), load(aggregate.Session, "csm:s1"),
			[]*aggregate.Aggregate{load(aggregate.Decision, d1)}, load(aggregate.Initiative, "csm").Initiative)
		if got := record.IsUnfinished(); got != wantUnfinished {
			t.Errorf("after %v the item is unfinished: %t, want %t", recorded, got, wantUnfinished)
		}
		return e.try(t, agendaOf("csm:i2"))
	}

	check(true).Accepted()
	check(true, notes, moved).Accepted()
	check(false, notes).Refused("session/item-has-notes")
	check(true, notes, postponeFirst).Refused("session/item-has-record")
	check(false, taskOnFirst).Refused("session/item-has-record")
	check(false, agreement(groupDecides)).Refused("session/item-has-outcome")
}

func TestMovedNotesFollowThoseOfTheirNewItem(t *testing.T) {
	t.Parallel()
	e := closedEvening(t, secondItem, agendaOf("csm:i1", "csm:i2"), paragraphOn("csm:i2", "b"), paragraphOn("csm:i1", "a"))
	want := e.meeting("csm:s1").Notes[0]
	e.must(&commandv1.TakeNotes{Workspace: "dsm", Session: "csm:s1", Item: "csm:i2", MoveFrom: "csm:i1"}, agendaOf("csm:i2"))
	if got := e.meeting("csm:s1").Notes[1]; got.ID != "a" || got.Item != "csm:i2" || got.Text != want.Text {
		t.Errorf("the last paragraph is %+v, want %+v under csm:i2", got, want)
	}

	fromAnotherDevice := paragraphOn("csm:i1", "a")
	fromAnotherDevice.Edits[0].Base = want.Version
	if e.must(fromAnotherDevice); e.meeting("csm:s1").HasNotes("csm:i1") {
		t.Error("a correction under the old item went there, want it to follow its paragraph")
	}
}

func TestOnlyACorrectionChangesTheAgreedTask(t *testing.T) {
	t.Parallel()
	task := taskOfDecision("2099-01-01")
	task.Session = s1
	e := closedEvening(t, agreement(groupDecides), task)
	e.must(&commandv1.EndMembership{Workspace: "dsm", Initiative: "csm", Participant: "u1", Reason: reason})
	minutesSeq := e.task(1).ChangedSeq

	toOther := &commandv1.TaskPeople{Participants: []string{"u2"}}
	e.must(&commandv1.ChangeTask{Workspace: "dsm", Initiative: "csm", Number: 1, People: toOther},
		&commandv1.EndTask{Workspace: "dsm", Initiative: "csm", Number: 1, End: eventv1.TaskEnd_TASK_END_DROPPED})
	if now := e.task(1); now.ChangedSeq != minutesSeq || len(now.LateChanges()) > 0 {
		t.Errorf("task = %+v with the late changes %v, want no change of the minutes", now, now.LateChanges())
	}

	e.must(&commandv1.ChangeTask{Workspace: "dsm", Initiative: "csm", Number: 1, InSession: s1, Due: new("2099-02-02")})
	if agreed := e.task(1).AsAgreed(); agreed.Participant != "u1" || !agreed.Open() || agreed.Due != "2099-02-02" {
		t.Errorf("agreed task = %+v, want an open one of u1 with the corrected day", agreed)
	}
}
