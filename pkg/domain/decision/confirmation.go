package decision

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles how those who are asked are reached, by their account or a link (docs/rules/requests.md).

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
	// Answer is the act that stands as the answer, or nil.
	Answer *Act
	// StoppedAt is when the group stopped waiting. It is zero if it has not, or if an answer came after all.
	StoppedAt time.Time
	// Unsent is true if the request has neither been sent nor answered.
	Unsent bool
	// Dormant is true for an unsent request from past minutes, or opinion from an earlier version. Nothing reminds of it.
	Dormant bool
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

// RevokedLinkHash returns the hash of no known secret, with which RequestConfirmation ends a request's own link.
func RevokedLinkHash() []byte { return make([]byte, sha256.Size) }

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
	case confirmation != nil && confirmation.Answer != nil && IsCarriedOver(s, *confirmation.Answer):
		return confirmation, nil // the group may ask again about the new wording
	case confirmation != nil && confirmation.Answer != nil:
		return nil, decider.Refuse("decision/already-answered")
	case confirmation == nil || !HistoryOf(s).Stage.LacksAnswer():
		return nil, decider.Refuse("decision/awaits-no-answer")
	}

	return confirmation, nil
}

// requestConfirmation handles the RequestConfirmation command, which edits a pending request for the management to
// confirm a decision. It can set who answers, the link for answering, and the deadline. An existing deadline cannot be
// changed, because that could hide a late answer.
func requestConfirmation(s *State, c *commandv1.RequestConfirmation, room Room, at time.Time) (proto.Message, error) {
	if bytes.Equal(c.LinkHash, RevokedLinkHash()) && s.confirmationEdits.Links > 0 { // a link can also correct its answer
		return &eventv1.ConfirmationRequested{LinkHash: c.LinkHash}, nil
	}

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

// IsAddressee reports whether the link, or else the actor, speaks for those who were asked. The group's link and member
// answer only what was sent to the management.
func (s *State) IsAddressee(link string, actor *eventv1.Actor, room Room) bool {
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
