// Package item implements the lifecycle of an agenda item, and stores the contributions to its discussion by session.
//
//	proposed ──AdmitItem──► admitted
//	proposed ──RefuseItem──► refused, with a reason
//	refused ──AdmitItem──► admitted
//	proposed, admitted ──WithdrawItem──► withdrawn
//
// Refusals are kept for the evaluation, because setting the agenda is a form of power. An item can be discussed in
// several sessions. Its earlier titles stay visible, and so does the reason for a refusal.
//
// contribution.go has the contributions, words.go the rules on who may change their texts, floor.go the speakers,
// and suggest.go the choice of the next speaker. The order on an agenda is in package session.
package item

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/latechange"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Phase is the stage of an agenda item's lifecycle. Unknown means that the item was never proposed.
type Phase int

const (
	Unknown  Phase = iota // the agenda item does not exist, because no one has proposed it
	Proposed              // waiting to be admitted or refused
	Admitted
	Refused
	Withdrawn // taken back after it was proposed
)

// State is the result of folding an agenda item's events. It must be changed only through Evolve.
type State struct {
	Phase      Phase
	Title      decider.Words
	ProposedBy string
	ProposedAt time.Time
	// AdmittedAt is when the item was first admitted to an agenda, or zero.
	AdmittedAt time.Time
	// ProposedSeq is the log sequence of the last commit that set the item's proposer (ProposedBy).
	ProposedSeq uint64
	// Minutes is the estimated duration of the discussion in minutes, or 0 if there is no estimate.
	Minutes uint32
	// Purpose is the announced purpose of the discussion, for example to inform or to decide.
	Purpose eventv1.ItemPurpose
	// Wordings lists the earlier wordings of the item's title, oldest first. It does not include the current title.
	Wordings []Wording
	// LateChanges has the changes of its description in the notebooks of closed meetings.
	LateChanges latechange.Changes
	// Reason is the reason that was given when the item was last admitted or refused.
	Reason decider.Words
	// RefusedAt is when the item was last rejected for the agenda. The time and reason stay if it is accepted later.
	RefusedAt      time.Time
	RefusedBecause decider.Words
	Attachments    []Attachment
	// Sources lists the questionnaires and focus groups that were held in Tavolo to prepare the item, in the order in
	// which they were linked.
	Sources []*eventv1.SourceLinked
	// Stated lists the questionnaires and focus groups held outside Tavolo, whose results imported minutes state.
	Stated []questionnaire.Stated
	// lastAttachmentNumber is the highest number that was ever given to an attachment. Numbers are not reused after a
	// removal.
	lastAttachmentNumber uint32
	Contributions        []Contribution
	// Turns lists who spoke in rounds on the item, in any session. A turn has no text and no duration.
	Turns []Turn
	// SaidSeq tracks changes to what was said about the item. It maps each session id to the log sequence of the last
	// commit that changed the item's contributions in that session.
	SaidSeq map[string]uint64
	// speakerQueues has one entry for each session in which someone is speaking or waiting to speak about the item.
	speakerQueues []Floor
}

// Turn is a participant's turn in a round.
type Turn struct {
	By  string
	At  time.Time
	Seq uint64
}

// Wording is an earlier wording of an agenda item's title, which has since been replaced.
type Wording struct {
	Title      decider.Words
	ProposedBy string
	// Until is when this title was replaced.
	Until time.Time

	minutes uint32
	purpose eventv1.ItemPurpose
	// untilSeq is the log sequence of the change, and correctedIn the closed session in whose notebook it was made.
	untilSeq    uint64
	correctedIn string
	// onlyIn is set if this wording never was the item's, but corrects it for the minutes of that session.
	onlyIn string
}

// Attachment is a link to an external document about an agenda item.
type Attachment struct {
	// Number identifies the attachment within its agenda item.
	Number     uint32
	Title, URL decider.Words
	// By is the participant who added the link.
	By string
}

// Clone returns a copy into which events can be folded without modifying the original.
func (s *State) Clone() *State {
	clone := *s
	clone.Wordings, clone.Attachments = slices.Clone(s.Wordings), slices.Clone(s.Attachments)
	clone.Contributions, clone.Sources = slices.Clone(s.Contributions), slices.Clone(s.Sources)
	clone.SaidSeq = maps.Clone(s.SaidSeq)

	clone.speakerQueues = slices.Clone(s.speakerQueues)
	for i := range clone.speakerQueues {
		clone.speakerQueues[i].Hands = slices.Clone(clone.speakerQueues[i].Hands)
	}

	return &clone
}

// Decide returns the events that a command causes in an agenda item, or refuses the command. roll looks up members.
func Decide(s *State, cmd *commandv1.Command, roll decision.Roll, now time.Time) ([]*eventv1.Event, error) {
	if s.Phase == Unknown && cmd.GetProposeItem() == nil {
		return nil, decider.Refuse("item/unknown")
	}

	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	emit := decider.Emitter(at)

	switch c := cmd.Of.(type) {
	case *commandv1.Command_ProposeItem:
		return emit(s.propose(c.ProposeItem, roll))
	case *commandv1.Command_AdmitItem:
		return emit(s.admit(c.AdmitItem))
	case *commandv1.Command_RefuseItem:
		return emit(s.refuse(c.RefuseItem))
	case *commandv1.Command_WithdrawItem:
		return emit(s.withdraw())
	case *commandv1.Command_DescribeItem:
		return emit(describe(c.DescribeItem, roll))

	case *commandv1.Command_LinkAttachment:
		return emit(s.linkAttachment(c.LinkAttachment, roll))
	case *commandv1.Command_RemoveAttachment:
		return emit(s.removeAttachment(c.RemoveAttachment.Number))
	case *commandv1.Command_LinkSource:
		return emit(s.linkSource(c.LinkSource))
	case *commandv1.Command_StateSources:
		return emit(importSources(c.StateSources))

	case *commandv1.Command_RecordContributions:
		return s.recordContributions(c.RecordContributions, roll, at)
	case *commandv1.Command_CorrectContributions:
		return emit(s.correctContributions(c.CorrectContributions, cmd.Actor, roll))
	case *commandv1.Command_WordContribution:
		return emit(s.editContribution(c.WordContribution, roll))
	case *commandv1.Command_WithdrawContribution:
		return emit(s.withdrawContribution(c.WithdrawContribution))
	case *commandv1.Command_HideContribution:
		return emit(s.hideContribution(c.HideContribution))
	case *commandv1.Command_ForgetContribution:
		return emit(s.forgetContribution(c.ForgetContribution))

	case *commandv1.Command_RaiseHand:
		return emit(s.raiseHand(c.RaiseHand, roll))
	case *commandv1.Command_LowerHand:
		return emit(s.lowerHand(c.LowerHand))
	case *commandv1.Command_GiveFloor:
		return emit(s.giveFloor(c.GiveFloor, roll))
	case *commandv1.Command_ReturnFloor:
		return s.returnFloor(c.ReturnFloor, roll, at)
	}

	return nil, decider.Refuse("item/not-its-command")
}

func (s *State) propose(c *commandv1.ProposeItem, roll decision.Roll) (proto.Message, error) {
	if s.Phase != Unknown {
		return nil, decider.Refuse("item/already-proposed", "item", c.Item)
	}
	if err := cmp.Or(checkEnrolled(roll, c.ProposedBy), checkDuration(c.Minutes)); err != nil {
		return nil, err
	}

	return &eventv1.ItemProposed{
		Title: c.Title.GetSealed(), ProposedBy: c.ProposedBy, Minutes: c.Minutes, Purpose: c.Purpose,
	}, nil
}

func describe(c *commandv1.DescribeItem, roll decision.Roll) (proto.Message, error) {
	if err := cmp.Or(checkEnrolled(roll, c.ProposedBy), checkDuration(c.Minutes)); err != nil {
		return nil, err
	}
	return &eventv1.ItemDescribed{
		Title: c.Title.GetSealed(), ProposedBy: c.ProposedBy, Minutes: c.Minutes, Purpose: c.Purpose,
	}, nil
}

func (s *State) admit(c *commandv1.AdmitItem) (proto.Message, error) {
	switch {
	case s.Phase != Proposed && s.Phase != Refused:
		return nil, decider.Refuse("item/not-proposed")
	case c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("item/reason-missing")
	}
	return &eventv1.ItemAdmitted{Reason: c.Reason.GetSealed()}, nil
}

func (s *State) refuse(c *commandv1.RefuseItem) (proto.Message, error) {
	switch {
	case s.Phase != Proposed:
		return nil, decider.Refuse("item/not-proposed")
	case c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("item/reason-missing")
	}
	return &eventv1.ItemRefused{Reason: c.Reason.GetSealed()}, nil
}

func (s *State) withdraw() (proto.Message, error) {
	if s.Phase != Proposed && s.Phase != Admitted {
		return nil, decider.Refuse("item/not-proposed")
	}
	return &eventv1.ItemWithdrawn{}, nil
}

func (s *State) linkAttachment(c *commandv1.LinkAttachment, roll decision.Roll) (proto.Message, error) {
	if err := checkEnrolled(roll, c.By); err != nil {
		return nil, err
	}

	title, url := c.Title.GetSealed(), c.Url.GetSealed()
	if title == nil || url == nil { // the gateway has validated the URL before encrypting it
		return nil, decider.Refuse("item/attachment-incomplete")
	}

	return &eventv1.AttachmentLinked{Number: s.lastAttachmentNumber + 1, Title: title, Url: url, By: c.By}, nil
}

func (s *State) removeAttachment(number uint32) (proto.Message, error) {
	if s.attachmentIndex(number) < 0 {
		return nil, decider.Refuse("item/no-such-attachment", "number", strconv.Itoa(int(number)))
	}
	return &eventv1.AttachmentRemoved{Number: number}, nil
}

// maxDurationMinutes is the longest estimated duration of an agenda item: one day, in minutes.
const maxDurationMinutes = 24 * 60

func checkDuration(minutes uint32) error {
	if minutes > maxDurationMinutes {
		return decider.Refuse("item/too-long",
			"found", strconv.Itoa(int(minutes)), "most", strconv.Itoa(maxDurationMinutes))
	}
	return nil
}

func (s *State) attachmentIndex(number uint32) int {
	return slices.IndexFunc(s.Attachments, func(a Attachment) bool { return a.Number == number })
}

// checkEnrolled accepts an empty id.
func checkEnrolled(roll decision.Roll, participant string) error {
	if _, enrolled := roll(participant); participant != "" && !enrolled {
		return decider.Refuse("item/not-enrolled", "participant", participant)
	}
	return nil
}

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_SpokeInRound:
		turn := Turn{By: e.SpokeInRound.Participant, At: f.Event.OccurredAt.AsTime(), Seq: f.Seq}
		s.Turns = append(slices.Clip(s.Turns), turn)
	case *eventv1.Event_ItemProposed:
		proposed := e.ItemProposed
		s.Phase = Proposed
		s.ProposedAt, s.ProposedSeq, s.ProposedBy = at, f.Seq, proposed.ProposedBy
		s.Title, s.Minutes, s.Purpose = f.SealedText("title", proposed.Title), proposed.Minutes, proposed.Purpose
	case *eventv1.Event_ItemAdmitted:
		s.Phase, s.Reason = Admitted, f.SealedText("reason", e.ItemAdmitted.Reason)
		if s.AdmittedAt.IsZero() {
			s.AdmittedAt = at
		}
	case *eventv1.Event_ItemRefused:
		s.Phase, s.Reason = Refused, f.SealedText("reason", e.ItemRefused.Reason)
		s.RefusedAt, s.RefusedBecause = at, s.Reason
		s.speakerQueues = nil
	case *eventv1.Event_ItemWithdrawn:
		s.Phase = Withdrawn
		s.speakerQueues = nil
	case *eventv1.Event_ItemDescribed:
		s.evolveDescribed(e.ItemDescribed, f)
	case *eventv1.Event_AttachmentLinked:
		link := e.AttachmentLinked
		s.lastAttachmentNumber = link.Number
		title, url := f.SealedText("title", link.Title), f.SealedText("url", link.Url)
		s.Attachments = append(s.Attachments, Attachment{Number: link.Number, Title: title, URL: url, By: link.By})
	case *eventv1.Event_SourceLinked:
		s.Sources = append(s.Sources, e.SourceLinked)
	case *eventv1.Event_SourcesStated:
		s.evolveImportedSources(f)
	case *eventv1.Event_AttachmentRemoved:
		if i := s.attachmentIndex(e.AttachmentRemoved.Number); i >= 0 {
			s.Attachments = slices.Delete(s.Attachments, i, i+1)
		}
	default:
		s.evolveContributions(f)
		s.evolveFloor(f)
	}
}
