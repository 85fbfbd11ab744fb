package aggregate_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// This file restates docs/rules/requests.md without the fold. Each check returns what is wrong, or "".

func differs[T comparable](what string, got, want T) string {
	if got == want {
		return ""
	}
	return fmt.Sprintf("%s = %v, want %v", what, got, want)
}

func (d *drawing) checkStage() string {
	vote := d.decision(d.id)
	isNew := func(a decision.Act) bool { return a.WrittenAt != nil }
	steps := slices.DeleteFunc(slices.Clone(vote.Acts), func(a decision.Act) bool { return a.FromTasks || followup.IsDoubt(a) })

	switch {
	case !slices.ContainsFunc(steps, isNew) && vote.Phase == decision.Closed:
		return differs("released state", vote.Summary().Status, releasedStatus(vote))
	case len(steps) == 0 || !isNew(steps[len(steps)-1]):
		return ""
	}

	got := d.history(d.id).Stage
	if want := latestStages(vote); !slices.Contains(want, got) {
		return fmt.Sprintf("stage = %s, want one of %v", got, want)
	}
	return ""
}

// releasedStatus is the rule of version 1.1.0, which asked what had ever happened.
func releasedStatus(vote *decision.State) decision.Status {
	had, lastAnswer := map[followup.Step]bool{}, followup.Step(0)
	for _, act := range vote.Acts {
		step := followup.Terms{ExpectsAnswer: true}.Step(act.ActRecorded)
		if had[step] = true; followup.Answers(step) {
			lastAnswer = step
		}
	}

	switch {
	case had[followup.StepReplaced], had[followup.StepAskedAgain]:
		return decision.StatusReplaced
	case lastAnswer == no && !had[yes] && decision.ExpectsAnswer(vote.Charter):
		return decision.StatusRefused
	case lastAnswer == no, had[followup.StepReversed]:
		return decision.StatusReversed
	case had[followup.StepBlocked]:
		return decision.StatusNotDone
	case decision.NeedsConfirmation(vote.Charter) && !had[yes]:
		return decision.StatusAwaitingManagement
	case had[carriedOut]:
		return decision.StatusDone
	case had[followup.StepDelayed]:
		return decision.StatusInProgress
	}
	return decision.StatusAdopted
}

var stageOfProgress = map[followup.Step]followup.Stage{
	carriedOut: followup.Done, followup.StepBegun: followup.InProgress, followup.StepCalledOff: followup.CalledOff,
	followup.StepReplaced: followup.Replaced, followup.StepBlocked: followup.Blocked, followup.StepReversed: followup.Reversed,
}

// latestFacts returns the latest reply and the latest progress.
func latestFacts(vote *decision.State) (reply followup.Step, progress followup.Stage) {
	terms := followup.Terms{ExpectsAnswer: vote.Request() != nil, IsQuestion: vote.Charter.OpenQuestion}
	byDay := func(a, b decision.Act) int { return strings.Compare(italy.Day(a.At), italy.Day(b.At)) }

	for _, act := range slices.SortedStableFunc(slices.Values(vote.Acts), byDay) {
		switch step := terms.Step(act.ActRecorded); {
		case step == followup.StepAskedAgain:
			return reply, followup.Replaced
		case followup.Replies(step):
			if reply = step; progress == followup.Blocked || progress == followup.Reversed {
				progress = ""
			}
		case progress == followup.Reversed && (step == carriedOut || step == followup.StepBlocked):
		case (progress == followup.Reversed || progress == followup.Blocked) && step == followup.StepBegun:
		case step == notYet && progress == followup.Done && act.IsWrittenDown():
			progress = ""
		case !act.FromTasks || !progress.HasEnded():
			progress = cmp.Or(stageOfProgress[step], progress)
		}
	}
	return reply, progress
}

// latestStages returns the stages that the two facts allow.
func latestStages(vote *decision.State) []followup.Stage {
	switch reply, progress := latestFacts(vote); {
	case reply == no && progress != followup.Replaced:
		return []followup.Stage{followup.Refused}
	case progress.HasEnded():
		return []followup.Stage{progress}
	case reply == followup.StepPassedOn:
		return []followup.Stage{followup.PassedOn, followup.Unanswered}
	case reply == 0 && vote.Request() != nil: // an older act can call advice done without an answer
		return []followup.Stage{followup.Unsent, followup.Waiting, followup.Unanswered, progress}
	case progress != "":
		return []followup.Stage{progress}
	case reply == 0:
		return []followup.Stage{followup.Decided, followup.DecidedByOthers, followup.InProgress}
	default:
		granted := map[followup.Step]followup.Stage{yes: followup.Accepted, inPart: followup.AcceptedInPart}
		return []followup.Stage{cmp.Or(granted[reply], followup.Answered), followup.InProgress}
	}
}

func (d *drawing) checkRole() string {
	vote := d.decision(d.id)
	isReleased := func(a decision.Act) bool { return a.WrittenAt == nil && !a.FromTasks }
	if vote.Phase != decision.Closed || vote.Corrections > 0 || slices.ContainsFunc(vote.Acts, isReleased) {
		return ""
	}

	want := role.Consultative
	if _, progress := latestFacts(vote); vote.Kind() == decision.KindDecision && progress != followup.Blocked &&
		progress != followup.Reversed {
		want = role.Decisive
	}
	got, _ := role.JudgeOf(d.roleCase(d.id), "u2")
	return differs("role", got.Role, want)
}

func (d *drawing) checkWhoAnswers(before *decision.State, cmd *commandv1.Command) string {
	was := decision.HistoryOf(before).Answer
	if was == nil || was.IsWrittenDown() {
		return ""
	}

	hasLink := cmd.GetAnswerConfirmation().GetLink()+cmd.GetTakeBackStep().GetLink() != ""
	step := cmd.GetRecordFollowUp()
	hasNotRead := followup.Replies(step.GetStep()) && !step.Undo && step.AfterAnswer == 0
	if is := d.history(d.id).Answer; (hasLink && was.By == "d1" || hasNotRead) && (is == nil || is.Seq != was.Seq) {
		return "the management's own answer was replaced by a link, or by a group that had not read it"
	}
	return ""
}

// checkTakingBack tries on a copy that a step of the form has its own day, and that its writer can undo all its effects.
func (d *drawing) checkTakingBack(before *decision.State, step *commandv1.RecordFollowUp) string {
	if step.GetDay() == "" {
		return ""
	}

	vote := d.decision(d.id).Clone()
	act := vote.Acts[len(before.Acts)]
	_, events, err := d.decide(d.byGroup(&commandv1.TakeBackStep{Workspace: "dsm", Decision: d.id, Sequence: act.Seq}))
	for _, event := range events {
		decision.Evolve(vote, decider.Fact{Event: event})
	}

	return cmp.Or(differs("refusal to take back", err, nil), differs("day", italy.Day(act.At), step.Day),
		differs("summary after taking back", vote.Summary(), before.Summary()),
		differs("visible steps that were taken back", len(vote.CorrectedActs), len(before.CorrectedActs)+1))
}

func (d *drawing) checkSuccessor(before *decision.State, old *aggregate.Aggregate, id string) string {
	group, _ := d.load(aggregate.Key{Kind: aggregate.Initiative, ID: "csm"})
	problem := differs("tasks of the old wording", len(group.Initiative.TasksOf(old.ID)), 0)

	successor, _ := d.load(aggregate.Key{Kind: aggregate.Decision, ID: id})
	oldReason, _ := aggregate.ReasonInLetter(old, group.Initiative.Letters, d.load)
	newReason, _ := aggregate.ReasonInLetter(successor, group.Initiative.Letters, d.load)
	problem = cmp.Or(problem, differs("reason in the letter", newReason.Sealed, oldReason.Sealed))
	if before.Corrections > 0 { // the file may have changed its kind
		return problem
	}

	was, is := decision.HistoryOf(before), d.history(id)
	if before.Correctable(old.ID, before.ClosedAt).AfterClose.AnswerStays {
		return cmp.Or(problem, differs("the new wording has a reply", is.Reply() != nil, false),
			differs("the old wording is taken over", decision.IsTakenOver(old.Decision), false))
	}
	if was.Stage == followup.Unsent { // the new wording may reach a member who was named since
		is.Stage = was.Stage
	}
	return cmp.Or(problem, differs("stage of the new wording", is.Stage, was.Stage),
		differs("the old wording counts", decision.Counts(old.Decision), before.IsDenied()))
}

func (d *drawing) checkLinks(cmd *commandv1.Command) string {
	if id := cmd.GetSendLetter().GetLetter() + cmd.GetTakeBackLetter().GetLetter() + cmd.GetRevokeLetterLink().GetLetter(); id != "" {
		d.hasLink[id] = cmd.GetSendLetter() != nil
	}
	return differs("the link that answered is valid", d.hasLink[cmd.GetAnswerConfirmation().GetLink()], true)
}

// checkClock holds that no letter moves the day for an answer, and that nothing taken back does so after a reply.
func (d *drawing) checkClock(before *decision.State, cmd *commandv1.Command) string {
	was, is := before.Request(), d.decision(d.id).Request()
	if was == nil || is == nil || was.Sending == nil {
		return ""
	}

	takesBack := cmd.GetTakeBackLetter() != nil || cmd.GetTakeBackStep() != nil
	if cmd.GetSendLetter() != nil || cmd.GetRevokeLetterLink() != nil || takesBack && decision.HistoryOf(before).Reply() != nil {
		return differs("day for the answer", is.Due, was.Due)
	}
	return ""
}
