package decision

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says whose outcome a decision is, and how far a request has come (docs/rules/requests.md).

// Kind says whose outcome a decision is.
type Kind string

// The values of Kind.
const (
	KindDecision      Kind = "decision"
	KindRequest       Kind = "request" // or an opinion
	KindMemberRequest Kind = "member_request"
	KindOutside       Kind = "outside"
)

// Management is who answers all requests of a group for the management.
type Management struct {
	Participant string
	LinkHash    []byte
}

// Kind returns whose outcome this is. A check of legality leaves a decision the group's own, and what one person
// decides alone is not.
func (s *State) Kind() Kind {
	switch {
	case s.Phase == Asked:
		return KindMemberRequest
	case s.IsOutside():
		return KindOutside
	case s.Charter.GetOnlyAdvises(), s.Charter.GetRatification() == eventv1.Ratification_RATIFICATION_MERIT:
		return KindRequest
	case s.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_SOLE:
		return KindOutside
	}
	return KindDecision
}

// IsAdopted reports whether the question was adopted, or is a member's request. Only then can something come of it.
func (s *State) IsAdopted() bool {
	return s.Phase == Asked || s.Phase == Closed && s.Final() == eventv1.Outcome_OUTCOME_ADOPTED
}

// ExpectsAnswer reports whether others must confirm a decision under these terms, or are asked or advised by it.
func ExpectsAnswer(c *eventv1.Charter) bool { return NeedsConfirmation(c) || c.GetOnlyAdvises() }

// Request returns whom an adopted decision waits for, and their answer. It returns nil if no answer is expected.
func (s *State) Request() *Confirmation {
	if !s.IsAdopted() || !ExpectsAnswer(s.Charter) {
		return nil
	}

	h := HistoryOf(s)
	request := Confirmation{ConfirmationRequest: s.confirmationEdits, Sending: (*Act)(h.Sending), Answer: (*Act)(h.Answer)}
	request.Confirmer = cmp.Or(request.Confirmer, s.Charter.Confirmer)
	keepsEarlierSending := request.Sending != nil && IsCarriedOver(s, *request.Sending) ||
		s.InPlaceOf != "" && !request.SentAt.IsZero() && request.SentAt.Before(s.askedSince())
	switch {
	case s.Charter.Confirmer != "" && !keepsEarlierSending: // the request reaches a member's start page at the close
		request.SentAt = s.reachedMemberAt(h)
	case request.Sending != nil:
		request.SentAt = request.Sending.At
	case request.SentAt.IsZero() && h.PassedOn != nil:
		request.SentAt = h.FirstReply.At
	}

	start := s.ClosedAt
	// Past minutes can count from their meeting only if they say that the request was sent.
	lacksStatedSending := s.isOfPastMinutes() && (request.Sending == nil || request.Sending.IsLive())
	if s.Charter.ConfirmFromSending || lacksStatedSending {
		start = request.SentAt
	}
	if days := int(s.Charter.ConfirmWithinDays); days > 0 && !start.IsZero() {
		request.Due = italy.DayAfter(s.notBeforeWritingUp(start), days)
	} else if request.Sending != nil {
		request.Due = cmp.Or(request.Due, request.Sending.Due)
	}

	if first := s.firstSending(); first != nil {
		request.SentAt, request.Due = first.At.AsTime(), cmp.Or(first.Due, request.Due)
	}
	if h.StoppedWaiting != nil {
		request.StoppedAt = h.StoppedWaiting.At
	}
	request.Unsent = h.IsUnsent()
	request.Dormant = request.Unsent && !s.Charter.ConfirmFromSending && (s.Charter.OnlyAdvises || s.isOfPastMinutes())

	return &request
}

func (s *State) isOfPastMinutes() bool { return s.isImported && !s.heldInTavolo }

// Followed returns whether an outside decision followed the group that was heard. A final act that matches the outcome
// says yes, because earlier versions had no other way to record it.
func (s *State) Followed() eventv1.Followed {
	act := HistoryOf(s).Answer
	switch {
	case !s.WasHeard():
		return eventv1.Followed_FOLLOWED_UNSPECIFIED
	case s.Charter.Followed == eventv1.Followed_FOLLOWED_UNSPECIFIED && act != nil && act.SameAsOutcome:
		return eventv1.Followed_FOLLOWED_YES
	}
	return s.Charter.Followed
}

// WasHeard reports whether someone else decided, after asking the group for its opinion.
func (s *State) WasHeard() bool {
	isConsulted := func(e *eventv1.Elector) bool { return e.Standing == eventv1.Standing_STANDING_CONSULTED }
	return s.Kind() == KindOutside && slices.ContainsFunc(s.Electors, isConsulted)
}

func (s *State) firstAct(kind eventv1.ActKind) *Act {
	if i := slices.IndexFunc(s.Acts, func(a Act) bool { return a.Kind == kind }); i >= 0 {
		return &s.Acts[i]
	}
	return nil
}

func checkRequestTerms(c *eventv1.Charter) error {
	wasHeard := c.GetRule().GetMethod() == eventv1.Method_METHOD_ELSEWHERE &&
		c.GetElectorate().GetStanding() != eventv1.Standing_STANDING_INFORMED
	switch {
	case (c.GetToOtherBody() || c.GetOpenQuestion()) && !c.GetOnlyAdvises():
		return decider.Refuse("decision/request-terms")
	case c.GetFollowed() != eventv1.Followed_FOLLOWED_UNSPECIFIED && !wasHeard:
		return decider.Refuse("decision/followed-without-hearing")
	}
	return nil
}

// addressToManagement lets the group's usual member answer a new request that names no one.
func (r *Room) addressToManagement(c *eventv1.Charter) {
	member := r.canonicalID(r.Management.Participant)
	if ExpectsAnswer(c) && !c.ToOtherBody && r.checkMember(member) == nil {
		c.Confirmer = cmp.Or(c.Confirmer, member)
	}
}

func recordMemberRequest(
	s *State, c *commandv1.RecordMemberRequest, room Room, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	charter := &eventv1.Charter{
		OnlyAdvises: true, ToOtherBody: hasText(c.OtherBody), OpenQuestion: c.OpenQuestion,
		ConfirmWithinDays: c.ConfirmWithinDays,
	}
	CompleteLastWord(charter)
	room.addressToManagement(charter)

	facts, err := s.beginOutcome(c, charter, c.OtherBody, room, at.AsTime())
	if err := cmp.Or(err, checkEnrolled(room.Roll, c.By)); err != nil {
		return nil, err
	}

	asked := &eventv1.MemberAsked{By: room.canonicalID(c.By), WrittenLater: room.WrittenLater}
	return decider.Events(at, append(facts, asked)...), nil
}

// stateMemberRequest ends the steps with which minutes pose a member's request and state its terms. These terms get no
// defaults, so a request from past minutes is dormant.
func stateMemberRequest(s *State, c *commandv1.RecordMemberRequest, room Room) (proto.Message, error) {
	if !s.Charter.GetOnlyAdvises() || s.Charter.Rule != nil || len(s.Options) > 0 {
		return nil, decider.Refuse("decision/not-a-vote")
	}
	return &eventv1.MemberAsked{By: room.canonicalID(c.By)}, checkEnrolled(room.Roll, c.By)
}

func (s *State) foldMemberRequest(e *eventv1.MemberAsked, f decider.Fact) {
	s.Phase, s.AskedBy, s.WrittenLater = Asked, e.By, s.WrittenLater || e.WrittenLater
	s.noteClosing(f)
	s.isImported, s.heldInTavolo = isImport(f.Actor), s.heldInTavolo || isLive(f.Actor)
	if isLive(f.Actor) {
		s.RecordedBy = cmp.Or(s.RecordedBy, f.Actor.Participant)
	}
	s.finishCorrection()
}
