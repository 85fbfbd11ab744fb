package systemtest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Sequel is something that can happen to an outcome after its meeting. Most need several commands, such as a dispute
// and its end, which drawn fields would seldom give.
type Sequel struct {
	Name string
	// On is a way of deciding after which every command is accepted.
	On Way
	// Exception has the words with which docs/associations.md says that a feed then differs from the page, or is empty.
	Exception string

	play func(s *stage)
}

// Player follows a sequel.
type Player struct {
	// After is called after each accepted command. Feeds may lag behind while the sequel holds a meeting open.
	After func(command proto.Message, isInMeeting bool)
	// Wait advances the server's clock. The clerk's timers do not notice that.
	Wait func(time.Duration)
}

// stage is an outcome while a sequel is played. It sends nothing after a refusal.
type stage struct {
	Outcome
	Player
	refusal     error
	isInMeeting bool
}

// Play returns the first refusal.
func (q Sequel) Play(o Outcome, player Player) error {
	s := &stage{Outcome: o, Player: player}
	q.play(s)
	return s.refusal
}

var (
	facilitator = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	clerk       = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	minutesFile = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
)

func member(id string) *eventv1.Actor {
	return &eventv1.Actor{Participant: id, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}

func (s *stage) send(actor *eventv1.Actor, commands ...proto.Message) {
	for _, command := range commands {
		if s.refusal != nil {
			return
		}
		if err := s.srv.tryAs(actor, command); err != nil {
			s.refusal = fmt.Errorf("%T: %w", command, err)
			return
		}
		s.After(command, s.isInMeeting)
	}
}

func (s *stage) lead(commands ...proto.Message) { s.send(facilitator, commands...) }

// eraseWording goes through the gateway, which finds the keys and the decisions.
func (s *stage) eraseWording() {
	forget := &commandv1.ForgetWording{Workspace: s.Workspace, Initiative: s.Group, Reason: ClearText("Chiesto.")}
	listing := &apiv1.ListWordingsRequest{Workspace: s.Workspace, Initiative: s.Group, OfSession: s.Session}
	for _, wording := range MustCallAs[apiv1.ListWordingsResponse](s.srv.Operator(), listing).Wordings {
		if slices.Contains(wording.Kinds, "decision") {
			forget.Wordings = append(forget.Wordings, wording.Ids...)
		}
	}

	if code := s.srv.Operator().Call(forget, &commandv1.Receipt{}); code != "" {
		s.refusal = fmt.Errorf("%T: %s", forget, code)
		return
	}
	awaitViews(s.srv.T, s.srv.operator, s.Workspace)
	s.After(forget, s.isInMeeting)
}

func (s *stage) reopened(play func()) {
	s.whileOpen(&commandv1.ReopenSession{Workspace: s.Workspace, Session: s.Session}, s.Session, play)
}

// whileOpen closes the meeting even after a refusal.
func (s *stage) whileOpen(opening proto.Message, session string, play func()) {
	s.isInMeeting = true
	if s.lead(opening); s.refusal != nil {
		return
	}
	play()

	refusal := s.refusal
	s.refusal, s.isInMeeting = nil, false
	s.lead(&commandv1.CloseSession{Workspace: s.Workspace, Session: session})
	s.refusal = cmp.Or(refusal, s.refusal)
}

func (s *stage) step(step followup.Step) *commandv1.RecordFollowUp {
	command := &commandv1.RecordFollowUp{Workspace: s.Workspace, Decision: s.ID, Step: step, Reason: ClearText("Per i costi.")}
	if followup.NamesOthers(step) {
		command.OtherBody = ClearText("Il Comune")
	}
	if step == followup.StepPromised {
		command.Due = s.inDays(daysToCarryOut)
	}
	return command
}

const daysToCarryOut = 10

func (s *stage) inDays(days int) string { return italy.Day(s.srv.Options.Clock().AddDate(0, 0, days)) }

func (s *stage) inNextMeeting(play func(session string)) {
	session := fmt.Sprint("casa:dopo-", s.srv.LastSequence())
	s.lead(&commandv1.PrepareSession{Workspace: s.Workspace, Session: session, Title: ClearText("Il prossimo")})
	s.whileOpen(&commandv1.OpenSession{Workspace: s.Workspace, Session: session}, session, func() { play(session) })
}

func (s *stage) contest(claim *eventv1.BallotClaim) {
	command := &commandv1.ContestMinutes{Workspace: s.Workspace, Decision: s.ID, By: s.People[0], Ballot: claim}
	if claim == nil {
		command.Text = ClearText("Manca una frase.")
	}
	s.send(member(s.People[0]), command)
}

func (s *stage) proposeSettlement() {
	s.contest(nil)
	leader := &eventv1.Actor{Participant: s.People[2], Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	s.send(leader, &commandv1.SettleDispute{
		Workspace: s.Workspace, Decision: s.ID, By: s.People[2], ContestedBy: s.People[0], Text: ClearText("La aggiungiamo."),
	})
}

func (s *stage) answerAndCount(confirms bool) {
	text := decision.AnswerText(s.People[0], confirms)
	s.send(member(s.People[0]),
		&commandv1.AnswerAgreement{Workspace: s.Workspace, Decision: s.ID, Participant: s.People[0], Answer: ClearText(text)})
	s.send(clerk, &commandv1.CountAgreementAnswers{Workspace: s.Workspace, Decision: s.ID, Answers: []string{text}})
}

func (s *stage) correctPresence(person string, isPresent bool) {
	command := &commandv1.CorrectAttendance{Workspace: s.Workspace, Session: s.Session, ByOutcome: &commandv1.PresenceByOutcome{
		Participant: person,
		Outcomes:    []*commandv1.PresenceInOutcome{{Decision: s.ID, Present: isPresent, Choice: eventv1.Choice_CHOICE_FOR}},
	}}
	if isPresent {
		command.Present = []string{person}
	} else {
		command.Absent = []string{person}
	}
	s.lead(command)
}

func correcting(command *commandv1.RecordAgreement) *commandv1.RecordAgreement {
	command.Corrects = true
	return command
}
