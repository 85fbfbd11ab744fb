package item

import (
	"cmp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides who may change the text of a contribution. The speaker can correct or withdraw it at any time. A
// person who typed it for the speaker can correct it until the minutes are approved; package aggregate checks that,
// because it needs the session. The facilitator can hide a text that names or harms another person, giving a reason,
// and can show it again.
//
// An event that replaces or withdraws a text lists the text's encryption keys, which are then destroyed. The event log
// still shows that there was an earlier text, but not its content.

func (s *State) editContribution(c *commandv1.WordContribution, lookUpMember decision.Roll) (proto.Message, error) {
	contribution, err := s.contributionBy(c.Session, c.Number, c.By)
	if err != nil {
		return nil, err
	}
	if err := checkEnrolled(lookUpMember, c.EnteredBy); err != nil {
		return nil, err
	}

	kind := cmp.Or(c.Kind, contribution.Kind)
	text := c.Text.GetSealed()
	isAmended := slices.ContainsFunc(s.ContributionsIn(c.Session), func(other Contribution) bool {
		return other.Amends == c.Number
	})
	// The contribution is amended by another one, or amends another one. Only proposals can do either.
	isPartOfAmendment := isAmended || contribution.Amends != 0

	// Is the editor a typist rather than the speaker? A typist may not restore a withdrawn text, or replace a text that
	// someone else typed.
	typedForSpeaker := c.EnteredBy != "" && c.EnteredBy != contribution.By
	wasTypedByOther := contribution.Text != nil && contribution.EnteredBy != c.EnteredBy
	onlySpeakerMayEdit := contribution.Withdrawn || wasTypedByOther

	switch {
	case kind != kindProposal && isPartOfAmendment:
		return nil, decider.Refuse("item/amends-without-proposal")
	case text == nil && c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_UNSPECIFIED:
		return nil, decider.Refuse("item/nothing-said")
	case text == nil && kind == contribution.Kind:
		return nil, nil
	case text != nil && typedForSpeaker && onlySpeakerMayEdit:
		return nil, decider.Refuse("item/words-of-speaker", "number", strconv.Itoa(int(c.Number)))
	}

	editEvent := &eventv1.ContributionWorded{
		Session: c.Session, Number: c.Number, Kind: kind, Text: text, EnteredBy: c.EnteredBy,
	}
	if text != nil {
		editEvent.DestroyedKeys = decider.Keys(contribution.Text)
	}

	return editEvent, nil
}

func (s *State) withdrawContribution(c *commandv1.WithdrawContribution) (proto.Message, error) {
	contribution, err := s.contributionBy(c.Session, c.Number, c.By)
	if err != nil || contribution.Text == nil {
		return nil, err
	}
	keys := decider.Keys(contribution.Text)
	return &eventv1.ContributionWithdrawn{Session: c.Session, Number: c.Number, DestroyedKeys: keys}, nil
}

func (s *State) hideContribution(c *commandv1.HideContribution) (proto.Message, error) {
	hide := !c.Show
	contribution, err := s.contribution(c.Session, c.Number)
	switch {
	case err != nil:
		return nil, err
	case contribution.Hidden == hide:
		return nil, nil
	case contribution.Text == nil:
		return nil, decider.Refuse("item/no-words-to-hide", "number", strconv.Itoa(int(c.Number)))
	case hide && c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("item/reason-missing")
	}

	return &eventv1.ContributionHidden{
		Session: c.Session, Number: c.Number, Reason: c.Reason.GetSealed(), Shown: c.Show,
	}, nil
}

// forgetContribution destroys the text of a contribution, even a hidden text. A person whom the text mentions can
// request this. It returns no event if the contribution has no text.
func (s *State) forgetContribution(c *commandv1.ForgetContribution) (proto.Message, error) {
	contribution, err := s.contribution(c.Session, c.Number)
	if err != nil || contribution.Text == nil {
		return nil, err
	}
	if c.Reason.GetSealed() == nil {
		return nil, decider.Refuse("item/reason-missing")
	}

	return &eventv1.ContributionForgotten{
		Session: c.Session, Number: c.Number, Reason: c.Reason.GetSealed(), DestroyedKeys: decider.Keys(contribution.Text),
	}, nil
}

func (s *State) contribution(session string, number uint32) (*Contribution, error) {
	if i := s.contributionIndex(session, number); i >= 0 {
		return &s.Contributions[i], nil
	}
	return nil, decider.Refuse("item/no-such-contribution", "number", strconv.Itoa(int(number)))
}

func (s *State) contributionBy(session string, number uint32, speakerID string) (*Contribution, error) {
	contribution, err := s.contribution(session, number)
	if err != nil {
		return nil, err
	}
	if contribution.By != speakerID {
		return nil, decider.Refuse("item/not-their-words", "number", strconv.Itoa(int(number)))
	}
	return contribution, nil
}

// checkReplaceable returns an error unless the actor may replace all of the item's contributions in a session. An
// operator always may. An import must not replace texts that speakers typed themselves. A participant or facilitator
// may replace only texts that they spoke or typed.
func (s *State) checkReplaceable(session string, actor *eventv1.Actor) error {
	for _, contribution := range s.ContributionsIn(session) {
		var actorMayReplace bool
		switch actor.GetCapacity() {
		case eventv1.Capacity_CAPACITY_OPERATOR:
			actorMayReplace = true
		case eventv1.Capacity_CAPACITY_PARTICIPANT, eventv1.Capacity_CAPACITY_FACILITATOR:
			actorIsAuthor := contribution.By == actor.Participant || contribution.EnteredBy == actor.Participant
			actorMayReplace = contribution.Text == nil || (actor.Participant != "" && actorIsAuthor)
		default:
			actorMayReplace = !contribution.OwnHand
		}
		if !actorMayReplace {
			return decider.Refuse("item/words-of-speaker", "number", strconv.Itoa(int(contribution.Number)))
		}
	}

	return nil
}

func recordedBySpeaker(f decider.Fact, speakerID string) bool {
	switch f.Actor.GetCapacity() {
	case eventv1.Capacity_CAPACITY_PARTICIPANT, eventv1.Capacity_CAPACITY_FACILITATOR:
		return speakerID != "" && f.Actor.Participant == speakerID
	}
	return false
}

func (s *State) findExisting(c *eventv1.ContributionRecorded) *Contribution {
	if i := s.contributionIndex(c.Session, c.Number); i >= 0 && s.Contributions[i].By == c.By {
		return &s.Contributions[i]
	}
	return nil
}

// withHistoryOf returns c with the status of the contribution that c replaces. It copies the number of corrections, and
// whether the text was withdrawn, erased (Forgotten) or hidden. previous may be nil.
func (c Contribution) withHistoryOf(previous *Contribution) Contribution {
	if previous == nil {
		return c
	}
	c.Corrections, c.CorrectedAt = previous.Corrections, previous.CorrectedAt

	hasText := c.Text != nil
	c.Withdrawn = previous.Withdrawn && !hasText
	c.Forgotten = previous.Forgotten && !hasText
	c.Hidden = previous.Hidden && hasText                       // only a text can be hidden
	c.Words.Hidden, c.Reason = previous.Hidden, previous.Reason // the encrypted text has its own Hidden flag
	return c
}

// removeText keeps the speaker, the duration, the count of corrections and the time of the last change of kind.
func (c *Contribution) removeText() {
	recorded := proto.CloneOf(c.ContributionRecorded) // clones of the state share the embedded event
	recorded.Text, recorded.EnteredBy = nil, ""
	*c = Contribution{
		ContributionRecorded: recorded, At: c.At, Seq: c.Seq, SortedAt: c.SortedAt, SortedSeq: c.SortedSeq,
		Corrections: c.Corrections, CorrectedAt: c.CorrectedAt, Withdrawn: true,
	}
}

func (s *State) changeContribution(session string, number uint32, change func(*Contribution)) {
	if i := s.contributionIndex(session, number); i >= 0 {
		change(&s.Contributions[i])
	}
}
