package item

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles contributions: what people say or write about an agenda item. They are numbered from 1 within each
// session. A proposal can amend an earlier proposal, and can refer to the contribution whose idea it adopts. A speaking
// turn becomes a contribution when it ends, and its text can be added later.

// Contribution is something that a participant said or wrote about an agenda item.
type Contribution struct {
	*eventv1.ContributionRecorded
	At time.Time
	// Words is what the participant said or wrote, as an encrypted text.
	Words decider.Words
	// Seq is the log sequence of the commit that recorded the contribution.
	Seq uint64
	// SortedAt is when the contribution was last sorted into another kind, for example from statement to advice, or
	// zero. Changes can be recorded out of order, so this time may come from an earlier commit than SortedSeq.
	SortedAt time.Time
	// SortedSeq is the log sequence of the last commit that sorted the contribution into another kind, for example from
	// statement to advice. It is 0 if the kind never changed.
	SortedSeq uint64
	// Corrections is the number of times that the text was replaced; the earlier texts are destroyed. CorrectedAt is
	// the time of the last replacement.
	Corrections uint32
	CorrectedAt time.Time
	// OwnHand is true if the speaker typed the text personally ("by their own hand") while signed in. It is false if
	// another person typed the text for them.
	OwnHand bool
	// ByProgram is true if a program typed the text. EnteredBy is then empty.
	ByProgram bool
	// Withdrawn is true if the text was withdrawn and destroyed. Hidden is true if the facilitator hid the text.
	Withdrawn, Hidden bool
	// Reason is why the text was hidden, or destroyed at another person's request.
	Reason decider.Words
	// Forgotten is true if the text was erased because it mentions another person, and that person asked for erasure.
	Forgotten bool
}

// ContributionsIn returns the contributions that were made on the item in the given session, in order.
func (s *State) ContributionsIn(session string) []Contribution {
	var contributions []Contribution
	for _, c := range s.Contributions {
		if c.Session == session {
			contributions = append(contributions, c)
		}
	}
	return contributions
}

func (s *State) recordContributions(
	c *commandv1.RecordContributions, roll decision.Roll, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if err := s.requireDiscussable(); err != nil {
		return nil, err
	}
	if len(c.Contributions) == 0 {
		return nil, decider.Refuse("item/nothing-said")
	}

	sessionContributions := s.contributionEventsIn(c.Session)
	var events []*eventv1.Event
	for _, contribution := range c.Contributions {
		event, err := nextContribution(contribution, c.Session, sessionContributions, roll)
		if err != nil {
			return nil, err
		}
		sessionContributions = append(sessionContributions, event)
		events = append(events, eventv1.NewEvent(at, event))
	}

	return events, nil
}

// correctContributions lists the old texts' encryption keys in its event, so that they are destroyed.
func (s *State) correctContributions(
	c *commandv1.CorrectContributions, actor *eventv1.Actor, roll decision.Roll,
) (proto.Message, error) {
	if err := s.checkReplaceable(c.Session, actor); err != nil {
		return nil, err
	}

	fact := &eventv1.ContributionsCorrected{Session: c.Session}
	for _, contribution := range c.Contributions {
		replacement, err := nextContribution(contribution, c.Session, fact.Contributions, roll)
		if err != nil {
			return nil, err
		}
		if existing := s.findExisting(replacement); existing != nil {
			// Keep the flag "written in advance", because minutes files do not record it.
			replacement.Beforehand = existing.Beforehand
			if existing.Withdrawn {
				replacement.Text = nil // importing a file does not restore a withdrawn text
			}
		}
		fact.Contributions = append(fact.Contributions, replacement)
	}

	for _, contribution := range s.ContributionsIn(c.Session) {
		fact.DestroyedKeys = append(fact.DestroyedKeys, decider.Keys(contribution.Text)...)
	}

	return fact, nil
}

func (s *State) requireDiscussable() error {
	if s.Phase == Withdrawn || s.Phase == Refused {
		return decider.Refuse("item/not-on-any-agenda")
	}
	return nil
}

func (s *State) contributionEventsIn(session string) []*eventv1.ContributionRecorded {
	var recorded []*eventv1.ContributionRecorded
	for _, c := range s.ContributionsIn(session) {
		recorded = append(recorded, c.ContributionRecorded)
	}
	return recorded
}

// nextContribution validates a new contribution to a discussion and returns its event. earlier lists the session's
// existing contributions on the agenda item, which are numbered from 1. By these numbers, the new contribution can
// reply to an earlier one (c.Answers), adopt its idea (c.TakesUp) or amend it (c.Amends). 0 means no reference.
func nextContribution(
	c *commandv1.Contribution, session string, earlier []*eventv1.ContributionRecorded, lookUpMember decision.Roll,
) (*eventv1.ContributionRecorded, error) {
	if err := cmp.Or(checkEnrolled(lookUpMember, c.By), checkEnrolled(lookUpMember, c.EnteredBy)); err != nil {
		return nil, err
	}

	number := len(earlier) + 1
	answeredNumber, takenUpNumber, amendedNumber := int(c.Answers), int(c.TakesUp), int(c.Amends)
	switch {
	case c.By == "":
		return nil, decider.Refuse("item/nobody-said-it")
	case c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_UNSPECIFIED:
		return nil, decider.Refuse("item/contribution-without-kind")
	case c.Beforehand && c.Text == nil:
		return nil, decider.Refuse("item/nothing-said")
	case answeredNumber >= number:
		return nil, decider.Refuse("item/answers-nothing", "answers", strconv.Itoa(answeredNumber))
	case c.Reply != eventv1.Reply_REPLY_UNSPECIFIED && answeredNumber == 0:
		return nil, decider.Refuse("item/reply-without-answer")
	case takenUpNumber >= number:
		return nil, decider.Refuse("item/takes-up-nothing", "number", strconv.Itoa(takenUpNumber))
	case amendedNumber != 0 && c.Kind != kindProposal:
		return nil, decider.Refuse("item/amends-without-proposal")
	case amendedNumber != 0 && (amendedNumber >= number || earlier[amendedNumber-1].Kind != kindProposal):
		return nil, decider.Refuse("item/amends-nothing", "number", strconv.Itoa(amendedNumber))
	}

	return &eventv1.ContributionRecorded{
		Session: session, Number: uint32(number), By: c.By, Kind: c.Kind, Seconds: c.Seconds,
		Text: c.Text.GetSealed(), Answers: c.Answers, Reply: c.Reply, EnteredBy: c.EnteredBy,
		Amends: c.Amends, TakesUp: c.TakesUp, ReportsOn: c.ReportsOn, Beforehand: c.Beforehand,
	}, nil
}

// kindProposal is the kind of contribution that proposes something for the group to decide.
const kindProposal = eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL

func (s *State) contributionIndex(session string, number uint32) int {
	return slices.IndexFunc(s.Contributions, func(c Contribution) bool {
		return c.Session == session && c.Number == number
	})
}

func (s *State) evolveContributions(f decider.Fact) {
	var session string
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_ContributionRecorded:
		session = e.ContributionRecorded.Session
		s.Contributions = append(s.Contributions, newContribution(e.ContributionRecorded, at, f))
	case *eventv1.Event_ContributionsCorrected:
		session = e.ContributionsCorrected.Session
		contributions := slices.Clone(s.Contributions)
		contributions = slices.DeleteFunc(contributions, func(c Contribution) bool { return c.Session == session })
		for _, c := range e.ContributionsCorrected.Contributions {
			contributions = append(contributions, newContribution(c, at, f).withHistoryOf(s.findExisting(c)))
		}
		s.Contributions = contributions
	case *eventv1.Event_ContributionWorded:
		session = e.ContributionWorded.Session
		i := s.contributionIndex(session, e.ContributionWorded.Number)
		if i < 0 {
			return
		}
		s.Contributions[i] = applyEdit(s.Contributions[i], e.ContributionWorded, at, f)
	case *eventv1.Event_ContributionWithdrawn:
		session = e.ContributionWithdrawn.Session
		s.changeContribution(session, e.ContributionWithdrawn.Number, (*Contribution).removeText)
	case *eventv1.Event_ContributionForgotten:
		session = e.ContributionForgotten.Session
		s.changeContribution(session, e.ContributionForgotten.Number, func(c *Contribution) {
			c.removeText()
			c.Forgotten, c.Reason = true, f.SealedText("reason", e.ContributionForgotten.Reason)
		})
	case *eventv1.Event_ContributionHidden:
		session = e.ContributionHidden.Session
		s.changeContribution(session, e.ContributionHidden.Number, func(c *Contribution) {
			hidden := !e.ContributionHidden.Shown
			c.Hidden, c.Words.Hidden = hidden, hidden
			c.Reason = f.SealedText("reason", e.ContributionHidden.Reason)
		})
	default:
		return
	}

	if s.SaidSeq == nil {
		s.SaidSeq = map[string]uint64{}
	}
	s.SaidSeq[session] = f.Seq
}

func newContribution(recorded *eventv1.ContributionRecorded, at time.Time, f decider.Fact) Contribution {
	encryptedText := f.SealedText("text", recorded.Text).By(recorded.By)
	typedBySpeaker := recorded.Text != nil && recordedBySpeaker(f, recorded.By)
	return Contribution{
		ContributionRecorded: recorded, At: at, Words: encryptedText, Seq: f.Seq,
		OwnHand: typedBySpeaker, ByProgram: recorded.Text != nil && f.Actor.IsFacilitatingProgram(),
	}
}

func applyEdit(c Contribution, edit *eventv1.ContributionWorded, at time.Time, f decider.Fact) Contribution {
	recorded := proto.CloneOf(c.ContributionRecorded) // clones of the state share the embedded event
	if edit.Kind != recorded.Kind {
		recorded.Kind = edit.Kind
		c.SortedSeq = f.Seq
		if at.After(c.SortedAt) {
			c.SortedAt = at
		}
	}

	if edit.Text != nil {
		if recorded.Text != nil || c.Withdrawn {
			c.Corrections++
			c.CorrectedAt = at
		}
		recorded.Text, recorded.EnteredBy = edit.Text, edit.EnteredBy
		c.Words = f.SealedText("text", edit.Text).By(recorded.By)
		c.OwnHand = recordedBySpeaker(f, recorded.By)
		c.ByProgram = false                                      // no token may reword a contribution
		c.Withdrawn, c.Hidden, c.Forgotten = false, false, false // these applied only to the old text
		c.Reason = decider.Words{}
	}

	c.ContributionRecorded = recorded
	return c
}
