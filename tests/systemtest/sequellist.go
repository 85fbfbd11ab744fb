package systemtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Sequels returns everything that can follow a decision. ExpectEveryCommand holds the list against the contract.
func Sequels() []Sequel {
	return slices.Concat(stepSequels, requestSequels, disputeSequels, correctionSequels, otherSequels, lateSequels)
}

// beforeTheOutcome has the commands that name a decision, and that no closed one accepts.
var beforeTheOutcome = strings.Fields(`PoseDecision WriteCharter OpenVoting CastBallots CastSecretBallot GiveProxy
	TakeBackProxy GiveAdvice ReportTally ClaimConsensus CloseVoting CancelVoting NotePresence BeginRound AmendProposal
	TakeBallotPaper UnlockBox`)

// withoutSequel has the other commands that name a decision, each with the reason why no sequel sends it.
var withoutSequel = map[string]string{
	"DrawLot":        "it gives a tied vote its outcome",
	"PublishVersion": "it only cites the votes on a joint document, and writes to none",
}

// ExpectEveryCommand fails if the contract has a command that names a decision, or a step, that is not among accepted.
func ExpectEveryCommand(t *testing.T, accepted []proto.Message) {
	t.Helper()

	isCovered := map[string]bool{}
	for _, command := range accepted {
		isCovered[string(proto.MessageName(command).Name())] = true
		if report, ok := command.(*commandv1.RecordFollowUp); ok {
			isCovered[report.Step.String()] = true
		}
	}

	commands := (&commandv1.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("of").Fields()
	for i := range commands.Len() {
		command := commands.Get(i).Message()
		name := string(command.Name())
		namesDecision := slices.ContainsFunc([]protoreflect.Name{"decision", "decisions", "requests"},
			func(field protoreflect.Name) bool { return command.Fields().ByName(field) != nil })
		if namesDecision && !isCovered[name] && !slices.Contains(beforeTheOutcome, name) && withoutSequel[name] == "" {
			t.Errorf("no sequel sends %s", name)
		}
	}
	for number, step := range eventv1.FollowUpStep_name {
		if number != 0 && !isCovered[step] {
			t.Errorf("no sequel writes down %s", step)
		}
	}
}

func writesDown(steps ...followup.Step) func(*stage) {
	return func(s *stage) {
		for _, step := range steps {
			s.lead(s.step(step))
		}
	}
}

const minorSteps = `"begun" and "not yet"`

var stepSequels = []Sequel{
	{Name: "sent", On: ByOneMember, play: writesDown(followup.StepSent)},
	{Name: "begun", On: ByVote, Exception: minorSteps, play: writesDown(followup.StepBegun)},
	{Name: "not yet", On: VotedRequest, Exception: minorSteps, play: writesDown(followup.StepNotYet)},
	{Name: "yes, and done", On: VotedRequest, play: writesDown(followup.StepYes, followup.StepDone)},
	{Name: "in part, then no", On: VotedRequest, play: writesDown(followup.StepInPart, followup.StepNo)},
	{Name: "passed on, given up", On: VotedRequest, play: writesDown(followup.StepPassedOn, followup.StepStoppedWaiting)},
	{Name: "promised, delayed", On: VotedRequest, play: writesDown(followup.StepYes, followup.StepPromised, followup.StepDelayed)},
	{Name: "done, then not", On: ByHands, play: writesDown(followup.StepDone, followup.StepNotYet)},
	{Name: "called off", On: ByHands, play: writesDown(followup.StepCalledOff)},
	{Name: "reversed", On: ByHands, play: writesDown(followup.StepReversed)},
	{Name: "replaced", On: ByVote, play: writesDown(followup.StepReplaced)},
	{Name: "followed", On: ByOthers, play: writesDown(followup.StepFollowed)},
	{Name: "blocked by mistake", On: ByVote, play: func(s *stage) {
		s.lead(s.step(followup.StepBlocked))
		if acts := s.view().Acts; len(acts) > 0 {
			s.lead(&commandv1.TakeBackStep{Workspace: s.Workspace, Decision: s.ID, Sequence: acts[len(acts)-1].Sequence})
		}
	}},
	{Name: "an act of a program", On: ByVote, play: func(s *stage) {
		refused := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED}
		s.lead(&commandv1.RecordAct{Workspace: s.Workspace, Decision: s.ID, Act: refused, Reason: ClearText("Costa.")})
	}},
	{Name: "done, says the next meeting", On: ByHands, play: func(s *stage) {
		s.inNextMeeting(func(session string) {
			done := s.step(followup.StepDone)
			done.InSession = session
			s.lead(&commandv1.AdoptMinutes{
				Workspace: s.Workspace, Session: s.Session, InSession: session, Read: decidertest.LatestMinutes(),
			}, done)
		})
	}},
	{Name: "doubted", On: ByVote, Exception: "a doubt", play: func(s *stage) {
		s.lead(s.step(followup.StepDone))
		s.send(member(s.People[0]), &commandv1.DoubtOutcome{Workspace: s.Workspace, Decision: s.ID, Participant: s.People[0]})
	}},
}

var requestSequels = []Sequel{
	{Name: "the management's own no", On: VotedRequest, play: func(s *stage) {
		s.lead(&commandv1.ExplainRequest{Workspace: s.Workspace, Initiative: s.Group, Decision: s.ID, Reason: ClearText("Serve.")},
			&commandv1.RequestConfirmation{Workspace: s.Workspace, Decision: s.ID, Confirmer: s.Absent})
		s.send(member(s.Absent), &commandv1.AnswerConfirmation{
			Workspace: s.Workspace, Decision: s.ID, Step: followup.StepNo, Reason: ClearText("Costa."),
		})
	}},
	{Name: "a letter", On: ByOneMember, play: func(s *stage) {
		letter := strings.TrimPrefix(s.Session, "casa:")
		s.lead(&commandv1.SendLetter{Workspace: s.Workspace, Initiative: s.Group, Letter: letter, Requests: []string{s.ID}})
	}},
	{Name: "an answered question", On: ByOneMember, play: func(s *stage) {
		question := s.memberRequest("Quando apriamo?")
		question.Corrects, question.OpenQuestion = true, true
		s.lead(question, s.step(followup.StepAnswered))
	}},
}

var disputeSequels = []Sequel{
	{Name: "a corrected ballot", On: ByVote, play: func(s *stage) {
		s.contest(&eventv1.BallotClaim{Choice: eventv1.Choice_CHOICE_ABSTAIN})
		leader := &eventv1.Actor{Participant: s.People[2], Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
		s.send(leader, &commandv1.AnswerBallotClaim{
			Workspace: s.Workspace, Decision: s.ID, By: s.People[2], ClaimedBy: s.People[0], Agreed: true,
		})
	}},
	{Name: "a settled dispute", On: ByVote, play: func(s *stage) {
		s.proposeSettlement()
		s.send(member(s.People[0]), &commandv1.AnswerSettlement{Workspace: s.Workspace, Decision: s.ID, By: s.People[0], Agreed: true})
	}},
	{Name: "a withdrawn dispute", On: ByHands, play: func(s *stage) {
		s.contest(nil)
		s.send(member(s.People[0]), &commandv1.WithdrawDispute{Workspace: s.Workspace, Decision: s.ID, By: s.People[0]})
	}},
	{Name: "a confirmation", On: ByAgreement, play: func(s *stage) { s.answerAndCount(true) }},
	{Name: "a denial", On: ByAgreement, play: func(s *stage) { s.answerAndCount(false) }},
	{Name: "a denial, asked again", On: ByAgreement, play: func(s *stage) {
		s.answerAndCount(false)
		s.inNextMeeting(func(session string) {
			s.lead(&commandv1.RecordFollowUp{Workspace: s.Workspace, Decision: s.ID, InSession: session, Step: followup.StepAskedAgain})
		})
	}},
}

var correctionSequels = []Sequel{
	{Name: "reworded", On: ByAgreement, play: func(s *stage) { s.lead(correcting(s.agreement("Apriamo la domenica."))) }},
	{Name: "recounted", On: ByHands, play: func(s *stage) { s.lead(correcting(s.hands("Apriamo.", s.People[2:]...))) }},
	{Name: "only told", On: ByOthers, play: func(s *stage) {
		told := s.outside("Si chiude.", commandv1.Hearing_HEARING_ONLY_TOLD)
		told.Corrects = true
		s.lead(told)
	}},
	{Name: "reworded in the reopened meeting", On: ByAgreement, play: func(s *stage) {
		s.reopened(func() { s.lead(correcting(s.agreement("Apriamo la sera."))) })
	}},
	{Name: "done while reopened", On: ByVote, play: func(s *stage) { s.reopened(func() { s.lead(s.step(followup.StepDone)) }) }},
	{Name: "a voter was away", On: ByHands, play: func(s *stage) { s.correctPresence(s.People[0], false) }},
	{Name: "most were away, says a program", On: ByAgreement, play: func(s *stage) {
		s.lead(&commandv1.CorrectAttendance{Workspace: s.Workspace, Session: s.Session, Absent: s.People[1:]})
	}},
	{Name: "a voter was forgotten", On: ByHands, play: func(s *stage) { s.correctPresence(s.Absent, true) }},
	{Name: "corrected by a file", On: ByVote, play: func(s *stage) {
		correction := &commandv1.CorrectDecision{Workspace: s.Workspace, Decision: s.ID, Reason: ClearText("Un errore."), Rewords: true}
		for _, step := range s.vote("Apriamo il lunedì.", eventv1.Ratification_RATIFICATION_NONE) {
			correction.Steps = append(correction.Steps, commandv1.NewCommand(step))
		}
		s.send(minutesFile, correction)
	}},
	{Name: "taken back", On: ByHands, play: func(s *stage) { s.lead(&commandv1.TakeBackOutcome{Workspace: s.Workspace, Decision: s.ID}) }},
	{Name: "struck", On: ByVote, play: func(s *stage) {
		s.lead(&commandv1.StrikeDecision{Workspace: s.Workspace, Decision: s.ID, Reason: ClearText("Un errore.")})
	}},
	{Name: "another in its place", On: ByHands, Exception: "`in_place_of`", play: func(s *stage) {
		successor := s.hands("Apriamo il venerdì.", s.Against...)
		successor.Decision, successor.InPlaceOf = s.ID+"-2", s.ID
		s.lead(successor)
	}},
}

var otherSequels = []Sequel{
	{Name: "an inquiry", On: ByVote, play: func(s *stage) {
		s.send(member(s.Absent), &commandv1.MakeInquiry{Workspace: s.Workspace, Decision: s.ID, Text: ClearText("Perché?")})
		s.lead(&commandv1.AnswerInquiry{Workspace: s.Workspace, Decision: s.ID, Number: 1, Text: ClearText("Serve.")})
	}},
	{Name: "a finished task", On: ByVote, play: func(s *stage) {
		group := MustCallAs[apiv1.InitiativeView](s.srv.Operator(), &apiv1.GetInitiativeRequest{Workspace: s.Workspace, Initiative: s.Group})
		s.lead(&commandv1.TakeTask{
			Workspace: s.Workspace, Initiative: s.Group, Text: ClearText("Le chiavi"), Participant: s.People[2], Decision: s.ID,
			Due: s.inDays(daysToCarryOut),
		}, &commandv1.EndTask{
			Workspace: s.Workspace, Initiative: s.Group, Number: uint32(len(group.Tasks) + 1), End: eventv1.TaskEnd_TASK_END_DONE,
			DecisionDone: true,
		})
	}},
	{Name: "a finished task that leaves the decision open", On: ByVote, play: func(s *stage) {
		group := MustCallAs[apiv1.InitiativeView](s.srv.Operator(), &apiv1.GetInitiativeRequest{Workspace: s.Workspace, Initiative: s.Group})
		s.lead(&commandv1.TakeTask{
			Workspace: s.Workspace, Initiative: s.Group, Text: ClearText("I prezzi"), Participant: s.People[2], Decision: s.ID,
			Due: s.inDays(daysToCarryOut),
		}, &commandv1.EndTask{
			Workspace: s.Workspace, Initiative: s.Group, Number: uint32(len(group.Tasks) + 1), End: eventv1.TaskEnd_TASK_END_DONE,
		})
	}},
	{Name: "corrected contributions", On: ByVote, play: func(s *stage) {
		s.lead(&commandv1.CorrectContributions{
			Workspace: s.Workspace, Item: s.Item, Session: s.Session, Decisions: []string{s.ID},
			Contributions: []*commandv1.Contribution{{By: s.People[0], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL}},
		})
	}},
	{Name: "a usual rule", On: ByVote, play: func(s *stage) {
		s.lead(&commandv1.SetStandingRule{
			Workspace: s.Workspace, Initiative: s.Group, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Source: ClearText("Lo statuto"), Decisions: []string{s.ID},
		}, &commandv1.SetStandingRule{Workspace: s.Workspace, Initiative: s.Group})
	}},
	{Name: "an erased wording", On: ByVote, play: (*stage).eraseWording},
	{Name: "an erased request", On: ByOneMember, play: (*stage).eraseWording},
	{Name: "released again", On: ByVote, play: func(s *stage) {
		s.send(clerk, &commandv1.ReleaseVote{Workspace: s.Workspace, Decision: s.ID})
	}},
}

var lateSequels = []Sequel{
	{Name: "a lapsed dispute", On: ByVote, play: func(s *stage) {
		s.proposeSettlement()
		s.Wait(decision.LapsesAfter)
		s.send(clerk, &commandv1.LapseDispute{Workspace: s.Workspace, Decision: s.ID, ContestedBy: s.People[0]})
	}},
	{Name: "a missed day", On: VotedRequest, play: func(s *stage) {
		s.lead(s.step(followup.StepYes), s.step(followup.StepPromised))
		s.Wait((daysToCarryOut + 2) * 24 * time.Hour)
		s.send(clerk, &commandv1.NoteMissedDeadline{Workspace: s.Workspace, Decision: s.ID})
	}},
	{Name: "a long wait", On: VotedRequest, play: func(s *stage) {
		s.Wait(decision.LongWait)
		s.send(clerk, &commandv1.NoteMissedDeadline{Workspace: s.Workspace, Decision: s.ID, LongWait: true})
	}},
}
