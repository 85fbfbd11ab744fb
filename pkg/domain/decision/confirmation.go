package decision

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles what those who are asked do themselves, by their account or a link, and how they are reached
// (docs/rules/requests.md).

const (
	// DefaultConfirmDays is how many days the department's managers have to confirm a decision that the group adopted.
	// It applies if the terms of a new vote set no limit.
	DefaultConfirmDays = 30
	// maxConfirmDays is the largest number of days that a charter may give the management to confirm a decision.
	maxConfirmDays = 365
	// SendWithin is how long after the close a request may stay unsent before it is a finding.
	SendWithin = 30 * 24 * time.Hour
)

// ConfirmationRequest asks the department's managers to confirm or refuse a decision that the group adopted.
type ConfirmationRequest struct {
	// Confirmer is the participant who confirms or refuses on behalf of the managers. It is empty for an outsider.
	Confirmer string
	// Due is the last day on which the managers should confirm or refuse the decision (see DueEnd), or empty.
	Due string
	// LinkHash is the SHA-256 hash of the secret in the link that lets an outsider answer, or nil without a link.
	LinkHash []byte
	// Links counts the links that were made, including ended ones.
	Links int
	// SentAt is when the request was first sent. It is zero if the record does not say that it was.
	SentAt time.Time
}

// Confirmation is a request to the management or to another body, together with their answer.
type Confirmation struct {
	ConfirmationRequest
	// Sending is the act that says that the request was handed over, or nil.
	Sending *Act
	// Answer is the act that first granted, refused or answered the request, or nil.
	Answer *Act
	// StoppedAt is when the group stopped waiting. It is zero if it has not, or if an answer came after all.
	StoppedAt time.Time
	// Unsent is true if the request has neither been sent nor answered.
	Unsent bool
	// Dormant is true for an unsent opinion from an earlier version or from imported minutes. Nothing reminds of it.
	Dormant bool
}

func (c *Confirmation) hasOwnAnswer() bool {
	return c != nil && c.Answer != nil && !c.Answer.IsWrittenDown()
}

// Confirmation is like Request, but returns nil for advice, which needs no confirmation.
func (s *State) Confirmation() *Confirmation {
	if !NeedsConfirmation(s.Charter) {
		return nil
	}
	return s.Request()
}

// CompleteLastWord gives the terms of a new request the usual time for the answer, which counts from its sending.
func CompleteLastWord(c *eventv1.Charter) {
	if ExpectsAnswer(c) {
		c.ConfirmWithinDays, c.ConfirmFromSending = cmp.Or(c.ConfirmWithinDays, DefaultConfirmDays), true
	}
}

// NeedsConfirmation reports whether the terms of a vote require an outside authority, usually the management, to
// confirm ("ratify") an adopted decision. The authority reviews either only its legality, or its content (MERIT).
func NeedsConfirmation(c *eventv1.Charter) bool {
	return c.GetRatification() == eventv1.Ratification_RATIFICATION_LEGALITY ||
		c.GetRatification() == eventv1.Ratification_RATIFICATION_MERIT
}

// IsLinkSecret reports whether the secret from a confirmation link is non-empty and has the given SHA-256 hash.
func IsLinkSecret(secret string, hash []byte) bool {
	sum := sha256.Sum256([]byte(secret))
	return secret != "" && bytes.Equal(sum[:], hash)
}

func checkConfirmer(c *eventv1.Charter, roster Roll) error {
	days := c.GetConfirmWithinDays()
	hasConfirmationSettings := c.GetConfirmer() != "" || days > 0
	switch {
	case hasConfirmationSettings && !ExpectsAnswer(c):
		return decider.Refuse("decision/ratifier-without-ratification")
	case days > maxConfirmDays:
		return decider.Refuse("decision/confirm-days", "found", strconv.Itoa(int(days)), "most", strconv.Itoa(maxConfirmDays))
	}

	return checkEnrolled(roster, c.GetConfirmer())
}

func (s *State) awaitedConfirmation() (*Confirmation, error) {
	confirmation := s.Request()
	switch {
	case confirmation != nil && confirmation.Answer != nil:
		return nil, decider.Refuse("decision/already-answered")
	case !s.awaitsAnswer():
		return nil, decider.Refuse("decision/awaits-no-answer")
	}

	return confirmation, nil
}

// requestConfirmation handles the RequestConfirmation command, which edits a pending request for the management to
// confirm a decision. It can set who answers, the link for answering, and the deadline. An existing deadline cannot be
// changed, because that could hide a late answer.
func requestConfirmation(s *State, c *commandv1.RequestConfirmation, room Room, at time.Time) (proto.Message, error) {
	request, err := s.awaitedConfirmation()
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(checkEnrolled(room.Roll, c.Confirmer), room.checkMember(c.Confirmer)); err != nil {
		return nil, err
	}

	switch {
	case len(c.LinkHash) != 0 && len(c.LinkHash) != sha256.Size:
		return nil, decider.Refuse("command/malformed")
	case c.Confirmer == "" && c.Due == "" && len(c.LinkHash) == 0 && (!c.Sent || !request.SentAt.IsZero()):
		return nil, nil
	case c.Due != "" && (request.Due != "" || s.Charter.ConfirmWithinDays > 0):
		return nil, decider.Refuse("decision/answer-day-fixed")
	case c.Due != "":
		if _, err := time.Parse(time.DateOnly, c.Due); err != nil {
			return nil, decider.Refuse("decision/due-date-missing")
		}
		if err := checkDueDate(c.Due, at); err != nil {
			return nil, err
		}
	}

	return &eventv1.ConfirmationRequested{Confirmer: c.Confirmer, Due: c.Due, LinkHash: c.LinkHash, Sent: c.Sent}, nil
}

// foldConfirmationRequest keeps the values of fields that are empty in the event. Naming another person ends the link,
// which was meant for the one before.
func (s *State) foldConfirmationRequest(e *eventv1.ConfirmationRequested, f decider.Fact) {
	request := &s.confirmationEdits
	if e.Confirmer != "" && e.Confirmer != cmp.Or(request.Confirmer, s.Charter.GetConfirmer()) {
		request.Confirmer, request.LinkHash = e.Confirmer, nil
	}
	if len(e.LinkHash) > 0 {
		request.LinkHash = e.LinkHash
		request.Links++
	}
	if request.SentAt.IsZero() && (e.Sent || e.Confirmer != "") {
		request.SentAt = f.Event.OccurredAt.AsTime()
	}
	request.Due = cmp.Or(e.Due, request.Due)
}

// answerConfirmation records the answer as the decision's final act, even after the deadline.
func answerConfirmation(
	s *State, c *commandv1.AnswerConfirmation, actor *eventv1.Actor, room Room, at time.Time,
) ([]proto.Message, error) {
	step := c.Step
	if step == eventv1.FollowUpStep_FOLLOW_UP_STEP_UNSPECIFIED {
		step = s.Step(Act{ActRecorded: &eventv1.ActRecorded{
			Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: c.Confirmed,
		}})
	}

	// Those who were asked replace what was written down for them.
	isAddressee := s.isAddressee(c.Link, actor, room)
	remaining, facts := s.takeBack(func(a Act) bool {
		isSameQuestion := IsAnswer(s.Step(a)) || step == stepSent && s.Step(a) == stepSent
		return isAddressee && a.IsWrittenDown() && isSameQuestion && !s.isUndone()
	}, "")

	// "Done" does not stand in the way of a correction, and remains only if the request is still granted.
	remaining, doneFacts := remaining.takeBack(func(a Act) bool { return len(facts) > 0 && s.Step(a) == stepDone }, "")
	if step != stepYes && step != stepInPart {
		facts = append(facts, doneFacts...)
	}

	request, err := remaining.awaitedConfirmation()
	switch {
	case err != nil:
		return nil, err
	case !isAddressee && (c.Link != "" || isOrdinaryParticipant(actor)):
		return nil, decider.Refuse("decision/not-yours-to-confirm")
	case step == stepNo && !hasText(c.Reason):
		return nil, decider.Refuse("decision/refusal-without-reason")
	case step == stepStopped, step == stepDone, step == stepSent && !request.Unsent:
		return nil, decider.Refuse("decision/answer-does-not-fit")
	case step != stepYes && step != stepSent && !hasText(c.Reason) && c.Step != 0:
		return nil, decider.Refuse("decision/answer-without-reason")
	}

	acts, err := s.stepActs(step, c.Reason, c.Due, at)
	if err != nil {
		return nil, err
	}

	// A program that states no step was written when reasons stayed in the group.
	acts[0].ReasonMayLeave = acts[0].ReasonMayLeave && c.Step != 0
	acts[0].By = request.Confirmer
	if isAddressee { // the sender is empty if they hold the link and are not signed in
		acts[0].By = actor.GetParticipant()
	}

	for _, act := range acts {
		facts = append(facts, act)
	}
	return facts, nil
}

// isAddressee reports whether the link, or else the actor, speaks for those who were asked. The group's link and member
// answer only what was sent to the management.
func (s *State) isAddressee(link string, actor *eventv1.Actor, room Room) bool {
	request := s.Request()
	if request == nil {
		return false
	}

	var usual Management
	if !request.Unsent && !s.Charter.ToOtherBody {
		usual = room.Management
	}
	if link != "" {
		return IsLinkSecret(link, request.LinkHash) || IsLinkSecret(link, usual.LinkHash)
	}

	sender := actor.GetParticipant()
	return sender != "" && (room.canonicalID(request.Confirmer) == sender || room.canonicalID(usual.Participant) == sender)
}

// ByLink reports whether this action, such as a confirmation, was sent through a secret link by someone without an
// account. The log records such a sender as an ordinary participant with an empty id.
func (a Act) ByLink() bool { return isOrdinaryParticipant(a.Actor) && a.Actor.Participant == "" }

// InPerson reports whether the person who took this action (By) also entered it, rather than someone on their behalf.
func (a Act) InPerson() bool { return a.By != "" && a.By == a.Actor.GetParticipant() }
