package aggregate_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/testkit/longrun"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file draws commands about one outcome and its tasks. drawnrules_test.go has what must hold after each.

func TestDrawnStepsAgreeWithTheRules(t *testing.T) {
	t.Parallel()
	const commandsPerSequence = 14

	start := newEvening(t, members("u1", "u2", "p1", "d1"), "u1", "u2", "p1")
	start.must(groupLink("secret"))

	accepted := map[string]int{}
	for seed := range longrun.Choose[uint64](3000, 60_000) {
		d := &drawing{
			evening: evening{start.clone(), t}, Rand: rand.New(rand.NewPCG(seed, 1)), id: d1, now: decidertest.Now,
			accepted: accepted, hasLink: map[string]bool{"": true, "secret": true},
		}
		d.kind = d.IntN(outcomeKinds)
		if d.oneIn(2) {
			d.must(&commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("d1")})
		}
		d.play(d.byGroup(d.outcome(d1, "", false)))
		d.onlyReleased = d.oneIn(8)

		for range commandsPerSequence {
			if problem := d.play(d.command()); problem != "" {
				t.Fatalf("seed %d: %s, after:\n%v", seed, problem, d.played)
			}
		}
	}

	want := strings.Fields(`RecordAgreement RecordMemberRequest RecordOutsideDecision TakeBackOutcome CorrectDecision
		StrikeDecision RecordFollowUp RecordAct AnswerConfirmation RequestConfirmation NameManagement TakeBackStep DoubtOutcome
		NoteMissedDeadline AnswerAgreement CountAgreementAnswers TakeTask ChangeTask EndTask ReviewTask ForgetParticipant
		ExplainRequest SendLetter TakeBackLetter RevokeLetterLink`)
	for step := 1; step < len(eventv1.FollowUpStep_name); step++ {
		want = append(want, followup.Step(step).String())
	}
	for _, name := range want {
		if accepted[name] == 0 {
			t.Errorf("%s never changed anything, want every command and step drawn", name)
		}
	}
}

type drawing struct {
	evening
	*rand.Rand
	// id is the outcome's latest wording.
	id   string
	kind int
	now  time.Time
	// onlyReleased draws nothing but acts without WrittenAt, as the first release stored them.
	onlyReleased bool
	played       []*commandv1.Command
	accepted     map[string]int
	// hasLink says which secrets work.
	hasLink map[string]bool
}

func (d *drawing) oneIn(n int) bool { return d.IntN(n) == 0 }

func oneOf[T any](d *drawing, values ...T) T { return values[d.IntN(len(values))] }

func (d *drawing) dayIn(days int) string { return italy.Day(d.now.AddDate(0, 0, days)) }

func (d *drawing) byGroup(body proto.Message) *commandv1.Command {
	return decidertest.Asked(noteTaker, body)
}

const outcomeKinds = 7

func (d *drawing) outcome(id, inPlaceOf string, replaces bool) proto.Message {
	switch d.kind {
	case 5:
		return &commandv1.RecordMemberRequest{
			Workspace: "dsm", Decision: id, Item: "csm:i1", Wording: reason, InPlaceOf: inPlaceOf, Replace: replaces,
		}
	case 6:
		c := outside(commandv1.Hearing_HEARING_HEARD_FIRST)
		c.Decision, c.InPlaceOf, c.Replace = id, inPlaceOf, replaces
		return c
	}

	c := agreement([]eventv1.LastWord{groupDecides, groupDecides, managementDecides, groupAdvises, groupAdvises}[d.kind])
	c.Decision, c.InPlaceOf, c.Replace, c.OpenQuestion = id, inPlaceOf, replaces, d.kind == 4
	return c
}

func (d *drawing) command() *commandv1.Command {
	switch n, next := d.IntN(23), d.history(d.id).Next(); {
	case d.onlyReleased, n < 2:
		return d.releasedAct()
	case n < 7 && len(next) > 0:
		return d.byGroup(d.asInTheForm(oneOf(d, next...)))
	case n < 9:
		step := d.asInTheForm(followup.Step(d.IntN(len(eventv1.FollowUpStep_name))))
		if d.decision(d.id).IsDenied() {
			step.Step = followup.StepAskedAgain
		}
		step.InSession, step.Undo, step.Day, step.AfterAnswer = oneOf(d, "", "csm:s1"), d.oneIn(4), "", 0
		return d.byGroup(step)
	case n < 12:
		return d.ofManagement()
	case n < 15:
		return d.byGroup(d.aboutTasks())
	case n < 16:
		return oneOf(d, d.byGroup(d.takeBackAny("")),
			byMember("", &commandv1.DoubtOutcome{Workspace: "dsm", Decision: d.id, Secret: oneOf(d, "a", "b"), Undo: d.oneIn(3)}))
	case n < 19:
		return d.byGroup(d.aboutLetters())
	}
	return d.aboutTheOutcome()
}

// aboutLetters uses a letter's id as its secret.
func (d *drawing) aboutLetters() proto.Message {
	id := oneOf(d, "a", "a", "b")
	letter := letterWith(id, id, d.id)
	if d.history(d.id).Stage == followup.Waiting {
		letter.Requests, letter.Reminders = nil, letter.Requests
	}
	return oneOf[proto.Message](d, letter, letter, takeBackLetter(id),
		&commandv1.RevokeLetterLink{Workspace: "dsm", Initiative: "csm", Letter: id},
		&commandv1.ExplainRequest{Workspace: "dsm", Initiative: "csm", Decision: d.id, Reason: reason})
}

func (d *drawing) asInTheForm(step followup.Step) *commandv1.RecordFollowUp {
	c := &commandv1.RecordFollowUp{Workspace: "dsm", Decision: d.id, Step: step, Reason: reason}
	c.Day = max(d.dayIn(-oneOf(d, 0, 0, 1, 9)), italy.Day(d.decision(d.id).ClosedAt))
	if reply := d.history(d.id).Reply(); reply != nil {
		c.AfterAnswer = reply.Seq
	}
	if followup.NamesOthers(step) {
		c.OtherBody = reason
	}
	if step == followup.StepPromised || followup.Grants(step) && d.oneIn(2) {
		c.Due = d.dayIn(2)
	}
	return c
}

func (d *drawing) releasedAct() *commandv1.Command {
	act := followup.Event(oneOf(d, handedOver, yes, no, notYet, stopped, carriedOut, followup.StepDelayed,
		followup.StepPromised, followup.StepBlocked, followup.StepReversed, followup.StepReplaced))
	if act.By = "d1"; act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE {
		act.Due = d.dayIn(2)
	}
	if act.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && d.decision(d.id).Request() == nil && !d.onlyReleased {
		act = &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN, By: "u2"}
	}

	c := &commandv1.RecordAct{Workspace: "dsm", Decision: d.id, Act: act}
	if d.onlyReleased || d.oneIn(2) {
		return decidertest.Command(c) // without a sender, the act gets no WrittenAt
	}
	return d.byGroup(c)
}

func (d *drawing) ofManagement() *commandv1.Command {
	sender, link := oneOf(d, "", "u2"), oneOf(d, "secret", "secret", "a")
	if d.oneIn(2) {
		sender, link = "d1", ""
	}
	if d.oneIn(5) {
		return byMember(sender, d.takeBackAny(link))
	}

	c := d.asInTheForm(oneOf(d, yes, inPart, no, followup.StepAnswered, notYet, handedOver, followup.StepPassedOn))
	return byMember(sender, &commandv1.AnswerConfirmation{
		Workspace: "dsm", Decision: d.id, Link: link, Step: c.Step, Reason: reason, Due: c.Due, OtherBody: c.OtherBody,
		AfterAnswer: oneOf(d, 0, c.AfterAnswer, c.AfterAnswer),
	})
}

func (d *drawing) takeBackAny(link string) *commandv1.TakeBackStep {
	c := &commandv1.TakeBackStep{Workspace: "dsm", Decision: d.id, Link: link}
	if acts := d.decision(d.id).Acts; len(acts) > 0 {
		c.Sequence = oneOf(d, acts...).Seq
	}
	return c
}

func (d *drawing) aboutTasks() proto.Message {
	task, number := taskOfDecision(oneOf(d, "", d.dayIn(2))), oneOf[uint32](d, 1, 1, 2)
	task.Decision = d.id
	decisionDone := !d.oneIn(3)
	return oneOf[proto.Message](d, task, task,
		&commandv1.ChangeTask{Workspace: "dsm", Initiative: "csm", Number: number, Due: &task.Due},
		&commandv1.EndTask{
			Workspace: "dsm", Initiative: "csm", Number: number, End: eventv1.TaskEnd(1 + d.IntN(3)), DecisionDone: decisionDone,
		},
		&commandv1.ReviewTask{
			Workspace: "dsm", Initiative: "csm", Number: number, InSession: "csm:s1", Step: oneOf(d, 0, carriedOut, carriedOut, notYet),
			DecisionDone: decisionDone,
		})
}

func (d *drawing) aboutTheOutcome() *commandv1.Command {
	vote := d.decision(d.id)
	if d.oneIn(8) {
		correction := correctionFromFile(vote.Request() != nil)
		correction.GetCorrectDecision().Decision = d.id
		return oneOf(d, correction, d.byGroup(&commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d.id}),
			d.byGroup(&commandv1.StrikeDecision{Workspace: "dsm", Decision: d.id, Reason: reason}),
			d.byGroup(&commandv1.ForgetParticipant{Workspace: "dsm", Initiative: "csm", Participant: "u1"}))
	}

	successor := d.outcome(fmt.Sprint("csm:s1:w", len(d.played)), d.id, false)
	denials := slices.Repeat([]string{decision.AnswerText("u2", false)}, len(vote.Answers))
	return d.byGroup(oneOf[proto.Message](d, closeEvening, closeEvening, successor, successor, d.outcome(d.id, "", true),
		&commandv1.NameManagement{Workspace: "dsm", Initiative: "csm", Participant: new("d1")},
		&commandv1.RequestConfirmation{Workspace: "dsm", Decision: d.id, Confirmer: "d1"},
		&commandv1.NoteMissedDeadline{Workspace: "dsm", Decision: d.id},
		&commandv1.AnswerAgreement{Workspace: "dsm", Decision: d.id, Participant: "u2", Answer: reason},
		&commandv1.CountAgreementAnswers{Workspace: "dsm", Decision: d.id, Answers: denials}))
}

// play returns the rule that a command breaks, or "".
func (d *drawing) play(cmd *commandv1.Command) (problem string) {
	defer func() { d.now = d.now.Add(oneOf(d, time.Minute, time.Minute, 72*time.Hour)) }()

	old, _ := d.load(aggregate.Key{Kind: aggregate.Decision, ID: d.id})
	before, seq := old.Decision.Clone(), d.seq
	cmd.OccurredAt = timestamppb.New(d.now)
	err := d.execute(cmd)

	step := cmd.GetRecordFollowUp()
	if d.seq == seq {
		if step.GetDay() != "" {
			return fmt.Sprintf("the form offers %v, which changed nothing (%v)", step, err)
		}
		return ""
	}

	d.played = append(d.played, cmd)
	d.accepted[strings.TrimPrefix(fmt.Sprintf("%T", cmd.Of), "*commandv1.Command_")]++
	d.accepted[step.GetStep().String()]++

	if decision.InPlaceOf(cmd) != "" {
		_, successor, _ := aggregate.TargetOf(cmd)
		d.id, problem = successor.ID, d.checkSuccessor(before, old, successor.ID)
	} else if cmd.GetTakeBackOutcome() != nil && before.InPlaceOf != "" {
		d.id = before.InPlaceOf
	}
	problem = cmp.Or(problem, d.checkLinks(cmd))
	if !d.decision(d.id).IsAdopted() {
		return problem
	}
	return cmp.Or(problem, d.checkStage(), d.checkRole(), d.checkWhoAnswers(before, cmd), d.checkTakingBack(before, step),
		d.checkClock(before, cmd))
}
