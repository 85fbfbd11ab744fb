// Package item decides the life of an agenda item and holds its contributions, by session.
//
//	proposed ──AdmitItem──► admitted
//	proposed ──RefuseItem──► refused, with a reason
//	refused ──AdmitItem──► admitted
//	proposed, admitted ──WithdrawItem──► withdrawn
//
// Refusals are part of the evidence, because setting the agenda is a form of power. An item that returns in a later
// session is the same item. Earlier titles stay visible, and so does the reason for a refusal.
//
// contribution.go has the contributions, words.go the rules on who may change their texts, floor.go the speakers,
// and suggest.go the choice of the next speaker. The order on an agenda is in package session.
package item

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Phase is the state of an item.
type Phase int

const (
	Unknown Phase = iota
	Proposed
	Admitted
	Refused
	Withdrawn
)

// State is the fold of an item's events. Only Evolve may change it.
type State struct {
	Phase      Phase
	Title      decider.Words
	ProposedBy string
	ProposedAt time.Time
	// AdmittedAt is when the item was first admitted to an agenda, or zero.
	AdmittedAt time.Time
	// ProposedSeq is the commit that names the proposer.
	ProposedSeq uint64
	// Minutes is the estimated duration, or 0.
	Minutes uint32
	// Purpose is the announced purpose of the discussion.
	Purpose eventv1.ItemPurpose
	// Wordings are the earlier titles, oldest first.
	Wordings []Wording
	// Reason belongs to the last admission or refusal.
	Reason decider.Words
	// RefusedAt is the time of the last refusal, or zero, and
	// RefusedBecause its reason. Both stay after a later admission.
	RefusedAt      time.Time
	RefusedBecause decider.Words
	Attachments    []Attachment
	// Sources are the questionnaires and focus groups that prepared the item, in the order in which they were linked.
	Sources []*eventv1.SourceLinked
	// Stated are the sources that minutes state, of all sessions.
	Stated []questionnaire.Stated
	// lastAttachment is the last number given to an attachment. Numbers of removed ones are not reused.
	lastAttachment uint32
	Contributions  []Contribution
	// SaidSeq is the last commit that changed contributions, by session.
	SaidSeq map[string]uint64
	// floors has one entry per session with a speaker or a raised hand.
	floors []Floor
}

// Wording is an earlier title.
type Wording struct {
	Title decider.Words
	Until time.Time
}

// Attachment is a linked document.
type Attachment struct {
	Number     uint32
	Title, URL decider.Words
	By         string
}

// Clone returns a copy, so that a trial fold does not modify the original.
func (s *State) Clone() *State {
	c := *s
	c.Wordings, c.Attachments, c.Contributions = slices.Clone(s.Wordings), slices.Clone(s.Attachments), slices.Clone(s.Contributions)
	c.SaidSeq, c.Sources = maps.Clone(s.SaidSeq), slices.Clone(s.Sources)
	c.floors = slices.Clone(s.floors)

	for i := range c.floors {
		c.floors[i].Hands = slices.Clone(c.floors[i].Hands)
	}

	return &c
}

// Decide returns the events that a command causes, or refuses the command.
func Decide(s *State, cmd *commandv1.Command, roll decision.Roll, now time.Time) ([]*eventv1.Event, error) {
	at := cmd.OccurredAt
	if at == nil {
		at = timestamppb.New(now)
	}

	event := func(fact proto.Message) []*eventv1.Event { return []*eventv1.Event{eventv1.NewEvent(at, fact)} }
	if c, ok := cmd.Of.(*commandv1.Command_ProposeItem); ok {
		if s.Phase != Unknown {
			return nil, decider.Refuse("item/already-proposed", "item", c.ProposeItem.Item)
		}
		if err := checkEnrolled(roll, c.ProposeItem.ProposedBy); err != nil {
			return nil, err
		}
		if err := checkMinutes(c.ProposeItem.Minutes); err != nil {
			return nil, err
		}
		return event(&eventv1.ItemProposed{Title: c.ProposeItem.Title.GetSealed(), ProposedBy: c.ProposeItem.ProposedBy, Minutes: c.ProposeItem.Minutes, Purpose: c.ProposeItem.Purpose}), nil
	}

	if s.Phase == Unknown {
		return nil, decider.Refuse("item/unknown")
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_AdmitItem:
		if s.Phase != Proposed && s.Phase != Refused {
			return nil, decider.Refuse("item/not-proposed")
		}
		if c.AdmitItem.Reason.GetSealed() == nil {
			return nil, decider.Refuse("item/reason-missing")
		}
		return event(&eventv1.ItemAdmitted{Reason: c.AdmitItem.Reason.GetSealed()}), nil
	case *commandv1.Command_RefuseItem:
		if s.Phase != Proposed {
			return nil, decider.Refuse("item/not-proposed")
		}
		if c.RefuseItem.Reason.GetSealed() == nil {
			return nil, decider.Refuse("item/reason-missing")
		}
		return event(&eventv1.ItemRefused{Reason: c.RefuseItem.Reason.GetSealed()}), nil
	case *commandv1.Command_WithdrawItem:
		if s.Phase != Proposed && s.Phase != Admitted {
			return nil, decider.Refuse("item/not-proposed")
		}
		return event(&eventv1.ItemWithdrawn{}), nil
	case *commandv1.Command_DescribeItem:
		if err := checkEnrolled(roll, c.DescribeItem.ProposedBy); err != nil {
			return nil, err
		}
		if err := checkMinutes(c.DescribeItem.Minutes); err != nil {
			return nil, err
		}
		return event(&eventv1.ItemDescribed{Title: c.DescribeItem.Title.GetSealed(), ProposedBy: c.DescribeItem.ProposedBy, Minutes: c.DescribeItem.Minutes, Purpose: c.DescribeItem.Purpose}), nil
	case *commandv1.Command_LinkAttachment:
		l := c.LinkAttachment
		if err := checkEnrolled(roll, l.By); err != nil {
			return nil, err
		}
		if l.Title.GetSealed() == nil || l.Url.GetSealed() == nil { // the gateway checks the address before it seals it
			return nil, decider.Refuse("item/attachment-incomplete")
		}
		return event(&eventv1.AttachmentLinked{
			Number: s.lastAttachment + 1, Title: l.Title.GetSealed(), Url: l.Url.GetSealed(), By: l.By,
		}), nil
	case *commandv1.Command_LinkSource:
		link := &eventv1.SourceLinked{Questionnaire: c.LinkSource.Questionnaire, Session: c.LinkSource.Session}
		if slices.ContainsFunc(s.Sources, func(x *eventv1.SourceLinked) bool { return proto.Equal(x, link) }) {
			return nil, nil
		}
		return event(link), nil
	case *commandv1.Command_StateSources:
		fact, err := stateSources(c.StateSources)
		if err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_RemoveAttachment:
		number := c.RemoveAttachment.Number
		if s.attachment(number) < 0 {
			return nil, decider.Refuse("item/no-such-attachment", "number", strconv.Itoa(int(number)))
		}
		return event(&eventv1.AttachmentRemoved{Number: number}), nil
	case *commandv1.Command_RecordContributions:
		return record(s, c.RecordContributions, roll, at)
	case *commandv1.Command_CorrectContributions:
		fact, err := correct(s, c.CorrectContributions, cmd.Actor, roll)
		if err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_WordContribution:
		return word(s, c.WordContribution, roll, at)
	case *commandv1.Command_WithdrawContribution:
		return withdraw(s, c.WithdrawContribution, at)
	case *commandv1.Command_HideContribution:
		return hide(s, c.HideContribution, at)
	case *commandv1.Command_ForgetContribution:
		return forget(s, c.ForgetContribution, at)
	case *commandv1.Command_RaiseHand:
		return raise(s, c.RaiseHand, roll, at)
	case *commandv1.Command_LowerHand:
		if !slices.Contains(s.Floor(c.LowerHand.Session).Hands, c.LowerHand.Participant) {
			return nil, nil // the hand is not raised
		}
		return event(&eventv1.HandLowered{Session: c.LowerHand.Session, Participant: c.LowerHand.Participant}), nil
	case *commandv1.Command_GiveFloor:
		return give(s, c.GiveFloor, roll, at)
	case *commandv1.Command_ReturnFloor:
		return returnFloor(s, c.ReturnFloor, roll, at)
	}

	return nil, decider.Refuse("item/not-its-command")
}

// minutesMax is the maximum estimated duration: a day.
const minutesMax = 24 * 60

func checkMinutes(minutes uint32) error {
	if minutes > minutesMax {
		return decider.Refuse("item/too-long", "found", strconv.Itoa(int(minutes)), "most", strconv.Itoa(minutesMax))
	}
	return nil
}

func (s *State) attachment(number uint32) int {
	return slices.IndexFunc(s.Attachments, func(a Attachment) bool { return a.Number == number })
}

func checkEnrolled(roll decision.Roll, participant string) error {
	if participant == "" {
		return nil
	}
	if _, known := roll(participant); !known {
		return decider.Refuse("item/not-enrolled", "participant", participant)
	}
	return nil
}

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_ItemProposed:
		p := e.ItemProposed
		s.Phase, s.Title, s.ProposedBy, s.ProposedAt, s.ProposedSeq, s.Minutes, s.Purpose = Proposed, f.Words("title", p.Title), p.ProposedBy, at, f.Seq, p.Minutes, p.Purpose
	case *eventv1.Event_ItemAdmitted:
		s.Phase, s.Reason = Admitted, f.Words("reason", e.ItemAdmitted.Reason)
		if s.AdmittedAt.IsZero() {
			s.AdmittedAt = at
		}
	case *eventv1.Event_ItemRefused:
		s.Phase, s.Reason = Refused, f.Words("reason", e.ItemRefused.Reason)
		s.RefusedAt, s.RefusedBecause = at, s.Reason
		s.floors = nil
	case *eventv1.Event_ItemWithdrawn:
		s.Phase = Withdrawn
		s.floors = nil
	case *eventv1.Event_ItemDescribed:
		d := e.ItemDescribed
		s.Wordings = append(s.Wordings, Wording{s.Title, at})
		s.Title, s.ProposedBy, s.ProposedSeq, s.Minutes, s.Purpose = f.Words("title", d.Title), d.ProposedBy, f.Seq, d.Minutes, d.Purpose
	case *eventv1.Event_AttachmentLinked:
		l := e.AttachmentLinked
		s.lastAttachment = l.Number
		s.Attachments = append(s.Attachments, Attachment{l.Number, f.Words("title", l.Title), f.Words("url", l.Url), l.By})
	case *eventv1.Event_SourceLinked:
		s.Sources = append(s.Sources, e.SourceLinked)
	case *eventv1.Event_SourcesStated:
		s.foldStated(f)
	case *eventv1.Event_AttachmentRemoved:
		if i := s.attachment(e.AttachmentRemoved.Number); i >= 0 {
			s.Attachments = slices.Delete(s.Attachments, i, i+1)
		}
	default:
		s.evolveContributions(f)
		s.evolveFloor(f)
	}
}
