package decision

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles decisions that the group adopts but the management must still confirm
// (docs/rules/decision-rules.md, "The management's last word"): who must answer, by when, and the answer itself.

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

// Confirmation is the request that the management confirm an adopted decision, together with their answer.
type Confirmation struct {
	ConfirmationRequest
	// Answer is the recorded action in which the managers first confirmed or refused the decision. It is nil until
	// then.
	Answer *Act
	// Unsent is true if the management has neither been asked nor answered.
	Unsent bool
}

// Confirmation returns the request for the department's managers to confirm this decision, with their answer if any. It
// returns nil unless the decision was adopted and its terms (the charter) require a confirmation.
func (s *State) Confirmation() *Confirmation {
	if s.Phase != Closed || s.Final() != eventv1.Outcome_OUTCOME_ADOPTED || !NeedsConfirmation(s.Charter) {
		return nil
	}

	confirmation := Confirmation{ConfirmationRequest: s.confirmationEdits}
	confirmation.Confirmer = cmp.Or(confirmation.Confirmer, s.Charter.Confirmer)
	if s.Charter.Confirmer != "" { // the request reaches a member's start page at the close
		confirmation.SentAt = s.ClosedAt
	}

	start := s.ClosedAt
	if s.Charter.ConfirmFromSending {
		start = confirmation.SentAt
	}
	if days := int(s.Charter.ConfirmWithinDays); days > 0 && !start.IsZero() {
		confirmation.Due = start.UTC().AddDate(0, 0, days).Format(time.DateOnly)
	}

	isManagementAnswer := func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT }
	if i := slices.IndexFunc(s.Acts, isManagementAnswer); i >= 0 {
		confirmation.Answer = &s.Acts[i]
	}

	// Older records cannot say that a link was sent, and imported minutes not that anyone was asked.
	isPresumedSent := !s.Charter.ConfirmFromSending && (s.isImported || confirmation.Links > 0)
	confirmation.Unsent = confirmation.SentAt.IsZero() && confirmation.Answer == nil && !isPresumedSent

	return &confirmation
}

// CompleteLastWord gives the terms of a new decision that needs the management the usual time for the answer, which
// counts from the sending of the request.
func CompleteLastWord(c *eventv1.Charter) {
	if NeedsConfirmation(c) {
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
	case hasConfirmationSettings && !NeedsConfirmation(c):
		return decider.Refuse("decision/ratifier-without-ratification")
	case days > maxConfirmDays:
		return decider.Refuse("decision/confirm-days", "found", strconv.Itoa(int(days)), "most", strconv.Itoa(maxConfirmDays))
	}

	return checkEnrolled(roster, c.GetConfirmer())
}

func (s *State) awaitedConfirmation() (*Confirmation, error) {
	confirmation := s.Confirmation()
	switch {
	case confirmation != nil && confirmation.Answer != nil:
		return nil, decider.Refuse("decision/already-answered")
	case s.status() != StatusAwaitingManagement:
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
	s *State, c *commandv1.AnswerConfirmation, actor *eventv1.Actor, room Room,
) (proto.Message, error) {
	request, err := s.awaitedConfirmation()
	if err != nil {
		return nil, err
	}

	confirmerID := request.Confirmer
	isConfirmer := confirmerID != "" && room.canonicalID(confirmerID) == actor.GetParticipant()
	mayAnswer := isConfirmer || !isOrdinaryParticipant(actor)
	if c.Link != "" {
		mayAnswer = IsLinkSecret(c.Link, request.LinkHash)
	}

	switch {
	case !mayAnswer:
		return nil, decider.Refuse("decision/not-yours-to-confirm")
	case !c.Confirmed && !hasText(c.Reason):
		return nil, decider.Refuse("decision/refusal-without-reason")
	case isConfirmer:
		confirmerID = actor.Participant // their current id, in case of a merge
	case c.Link != "":
		confirmerID = "" // the person who used the link is unknown
	}

	return &eventv1.ActRecorded{
		Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, By: confirmerID, SameAsOutcome: c.Confirmed, Reason: c.Reason.GetSealed(),
	}, nil
}

// ByLink reports whether this action, such as a confirmation, was sent through a secret link by someone without an
// account. The log records such a sender as an ordinary participant with an empty id.
func (a Act) ByLink() bool { return isOrdinaryParticipant(a.Actor) && a.Actor.Participant == "" }

// InPerson reports whether the person who took this action (By) also entered it, rather than someone on their behalf.
func (a Act) InPerson() bool { return a.By != "" && a.By == a.Actor.GetParticipant() }

func noteMissedDeadline(s *State, at time.Time) proto.Message {
	summary := s.Summary().At(at)
	dueDate := summary.Until
	if summary.Status != StatusOverdue || dueDate == s.missedDeadline {
		return nil
	}
	return &eventv1.DeadlineMissed{Due: dueDate}
}
