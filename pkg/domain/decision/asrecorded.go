package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file gives back the command and the room with which an outcome was recorded, so that a correction changes only
// what it names. The group may have changed its rule, its members or their sides since.

// asCommand returns the command that records the outcome as it stands.
func (s *State) asCommand(actor *eventv1.Actor) *commandv1.Command {
	terms, wording := s.Charter, &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: cmp.Or(s.Question.Sealed, &eventv1.Sealed{})}}
	var otherBody *commandv1.Text
	if terms.ToOtherBody {
		otherBody = wording // only its presence counts, because the texts stay
	}

	cmd := &commandv1.Command{Actor: actor}
	switch {
	case s.Phase == Asked:
		cmd.Of = &commandv1.Command_RecordMemberRequest{RecordMemberRequest: &commandv1.RecordMemberRequest{
			Item: s.Item, Wording: wording, By: s.AskedBy, OtherBody: otherBody, OpenQuestion: terms.OpenQuestion,
			ConfirmWithinDays: terms.ConfirmWithinDays,
		}}
	case s.IsOutside():
		hearing := commandv1.Hearing_HEARING_ONLY_TOLD
		if terms.Electorate.GetStanding() == eventv1.Standing_STANDING_CONSULTED {
			hearing = commandv1.Hearing_HEARING_HEARD_FIRST
		}
		cmd.Of = &commandv1.Command_RecordOutsideDecision{RecordOutsideDecision: &commandv1.RecordOutsideDecision{
			Item: s.Item, Wording: wording, ByManagement: terms.Rule.ByManagement, Hearing: hearing,
			Followed: terms.Followed, Matter: terms.Matter,
		}}
	default:
		cmd.Of = &commandv1.Command_RecordAgreement{RecordAgreement: &commandv1.RecordAgreement{
			Item: s.Item, Wording: wording, LastWord: s.lastWord(), Implementer: terms.Implementer, Due: terms.Due,
			ConfirmWithinDays: terms.ConfirmWithinDays, OtherBody: otherBody, OpenQuestion: terms.OpenQuestion,
			Matter: terms.Matter, Hands: s.hands(), VoteWithoutTotals: s.ShowOfHands && s.OnlyTotals(),
			Totals: s.ReportedTotals().GetTotal(),
		}}
	}
	return cmd
}

func (s *State) lastWord() eventv1.LastWord {
	switch {
	case s.IsOutside():
		return eventv1.LastWord_LAST_WORD_UNSPECIFIED
	case s.Charter.OnlyAdvises:
		return eventv1.LastWord_LAST_WORD_ADVICE
	case NeedsConfirmation(s.Charter):
		return eventv1.LastWord_LAST_WORD_MANAGEMENT
	}
	return eventv1.LastWord_LAST_WORD_GROUP
}

func (s *State) hands() *commandv1.ShowOfHands {
	if len(s.Ballots) == 0 {
		return nil
	}

	hands := &commandv1.ShowOfHands{ByMajority: true}
	for _, elector := range s.Electors {
		raiseHand(hands, elector.Participant, s.Ballots[elector.Participant].Choice)
	}
	return hands
}

// withKeptTerms completes a correction with what it leaves as it is. It returns nil for another kind without a wording.
func (s *State) withKeptTerms(correction *commandv1.Command) *commandv1.Command {
	cmd, kept := proto.CloneOf(correction), s.asCommand(correction.Actor)
	if outcomeOf(cmd).GetWording() == nil {
		if kept.Method() != cmd.Method() {
			return nil
		}
		cmd.Of = kept.Of
	}

	agreement, outside := correction.GetRecordAgreement(), correction.GetRecordOutsideDecision()
	item, matter := outcomeOf(correction).GetItem(), cmp.Or(agreement.GetMatter(), outside.GetMatter(), s.Charter.Matter)
	switch c := outcomeOf(cmd).(type) {
	case *commandv1.RecordMemberRequest:
		c.Item, c.ConfirmWithinDays = item, cmp.Or(c.ConfirmWithinDays, s.Charter.ConfirmWithinDays)
	case *commandv1.RecordOutsideDecision:
		c.Item, c.Matter = item, matter
	case *commandv1.RecordAgreement:
		c.Item, c.Matter, c.LastWord = item, matter, cmp.Or(c.LastWord, s.lastWord())
		c.Implementer, c.Due, c.Confirmer = s.Charter.Implementer, s.Charter.Due, ""
		if c.LastWord != eventv1.LastWord_LAST_WORD_GROUP {
			c.ConfirmWithinDays = cmp.Or(c.ConfirmWithinDays, s.Charter.ConfirmWithinDays)
		}
		counted := agreement
		if agreement.KeepsHands {
			counted = kept.GetRecordAgreement()
		}
		c.Hands, c.VoteWithoutTotals = proto.CloneOf(counted.GetHands()), counted.GetVoteWithoutTotals()
		c.Totals = counted.GetTotals()
		if c.Hands != nil && s.ShowOfHands {
			c.Hands.ByMajority = true
		}
	}
	return cmd
}

func (s *State) peopleThere() (people []string) {
	for _, elector := range s.Electors {
		if elector.Present {
			people = append(people, elector.Participant)
		}
	}
	return people
}

func (r Room) peopleAt(at time.Time) (people []string) {
	then, _ := r.withPresent(nil, at)
	for _, seat := range then.Seats {
		if person := r.canonicalID(seat.Participant); seat.Here && !slices.Contains(people, person) {
			people = append(people, person)
		}
	}
	return people
}

// nameVoters puts into a command who had no say, and calls each voter by the id that she has in the outcome. She may
// have been merged with another seat since.
func (s *State) nameVoters(wanted restatement, room Room) {
	var withoutSay []string
	for _, elector := range s.Electors {
		if elector.Present && elector.Standing != defaultVotingRight(s.Charter, CountedSide(elector)) {
			withoutSay = append(withoutSay, elector.Participant)
		}
	}
	if c := wanted.cmd.GetRecordOutsideDecision(); c != nil {
		c.WithoutSay = withoutSay
	}
	c := wanted.cmd.GetRecordAgreement()
	if c == nil {
		return
	}

	c.WithoutSay = withoutSay
	for _, row := range [][]string{c.Hands.GetAgainst(), c.Hands.GetAbstaining()} {
		for i, named := range row {
			isHer := func(id string) bool { return room.canonicalID(id) == room.canonicalID(named) }
			if at := slices.IndexFunc(wanted.people, isHer); at >= 0 && !slices.Contains(wanted.people, named) {
				row[i] = wanted.people[at]
			}
		}
	}
}

// roomThen returns the room of the outcome's instant, with these people in it.
func (s *State) roomThen(room Room, people []string) Room {
	then := Room{
		AsOf: room.AsOf, Chair: cmp.Or(s.Charter.GetRule().GetChair(), room.Chair), Management: room.Management,
		Members: slices.Clone(room.Members), SmallCells: room.SmallCells, Merged: map[string]string{},
		Roll: func(participant string) (Capacity, bool) {
			if elector := s.electorByID(participant); elector != nil {
				return StatedCapacity(elector), true
			}
			return room.Roll(participant)
		},
		StandingRule: func(time.Time) *StandingRule { return s.ruleThen(room) },
	}
	for _, participant := range people {
		then.Seats = append(then.Seats, Attendance{Participant: participant, Here: true})
	}
	for _, merge := range s.Merged {
		if !slices.Contains(people, merge.Participant) { // a merge that was undone can have made her a person of her own
			then.Seats = append(then.Seats, Attendance{Participant: merge.Participant})
			then.Merged[merge.Participant] = merge.Into
		}
	}

	if s.Phase == Closed {
		then.SmallCells = s.SmallCells
	}
	if s.Charter.Electorate.GetRule() == eventv1.ElectorateRule_ELECTORATE_RULE_GROUP {
		then.Members = nil
		for _, elector := range s.Electors {
			then.Members = append(then.Members, elector.Participant)
		}
	}
	if ExpectsAnswer(s.Charter) && !s.Charter.ToOtherBody {
		then.Management = Management{Participant: s.Charter.Confirmer}
	} else if room.isExMember(room.Management.Participant) {
		then.Management = Management{}
	}
	return then
}

// ruleThen returns the group's usual rule as far as the outcome shows it. An agreement shows only the quorum.
func (s *State) ruleThen(room Room) *StandingRule {
	usual, own := room.defaultRuleAt(s.ClosedAt), s.Charter.GetRule()
	switch {
	case s.ShowOfHands && !s.Charter.StandingRule:
		return nil
	case s.ShowOfHands && (usual == nil || !proto.Equal(withVotingChair(usual.forVotes().Rule, room.Chair, s.Electors), own)):
		then := &StandingRule{Rule: own}
		if s.StandingSince != nil {
			then.Since = s.StandingSince.AsTime()
		}
		return then
	case s.IsAgreement() && usual == nil && own.Quorum != nil:
		return &StandingRule{Rule: own}
	case s.IsAgreement() && usual != nil && !proto.Equal(usual.Rule.Quorum, own.Quorum):
		then := &StandingRule{Rule: proto.CloneOf(usual.Rule), Since: usual.Since}
		then.Rule.Quorum, then.Rule.SecondCall = own.Quorum, nil
		return then
	}
	return usual
}
