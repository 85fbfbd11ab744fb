package sideroles

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Public says what the public reads about the sides in one closed decision. Its page, the lists, the feeds and the open
// data all ask here, so that they agree.
type Public struct {
	decided *role.Case
	sides   map[string]bool
}

// NewPublic takes the meeting from which the case was made.
func NewPublic(decided *role.Case, meeting *session.State) Public {
	public, came := Public{decided: decided, sides: map[string]bool{}}, whoCame(decided, meeting)
	for _, party := range decided.Parties() {
		if party.Group {
			public.sides[party.Who] = !public.describesFew(party, came) && !public.placesSoleDecider(party)
		}
	}
	return public
}

// Reads reports whether the public reads the role of a side, such as "users:strict". It reads no person's.
func (p Public) Reads(who string) bool { return p.sides[who] }

// Reason returns the reason that the public reads. A right that only some voters have, such as a veto, would tell the
// side of those people, so the public reads the reason that every voter has.
func (p Public) Reason(reason role.Reason) role.Reason {
	right, isRight := rightsByReason[reason]
	if !isRight || !p.someLack(right) {
		return reason
	}

	switch charter := p.decided.Decision.Charter; {
	case decision.ByObjection(charter.GetRule()):
		return role.ByConsent
	case charter.GetPrecommittedBy() != "":
		return role.Precommitted
	}
	return role.BindingVote
}

var rightsByReason = map[role.Reason]eventv1.Standing{
	role.ByVeto: eventv1.Standing_STANDING_VETO, role.ByConsent: eventv1.Standing_STANDING_CONSENT,
	role.DelegatedPower: eventv1.Standing_STANDING_DELEGATED,
}

func (p Public) someLack(right eventv1.Standing) bool {
	return slices.ContainsFunc(p.decided.Decision.Electors, func(e *eventv1.Elector) bool {
		return decision.CanVote(e.Standing) && !e.Recused && e.Standing != right
	})
}

// ReadsPower reports whether the public may read a side's power, and the flags that follow from it. They would tell the
// side of a person who has more than a vote.
func (p Public) ReadsPower() bool {
	vote := p.decided.Decision
	rule := vote.Charter.GetRule()
	hasVeto := func(e *eventv1.Elector) bool { return e.Standing == eventv1.Standing_STANDING_VETO }
	namesPerson := len(rule.GetVeto())+len(rule.GetRequiresFor()) > 0 || rule.GetChair() != "" || rule.GetHolder() != ""
	return vote.ReleasesFiguresBySide() && !namesPerson && !slices.ContainsFunc(vote.Electors, hasVeto)
}

// describesFew is false for service users if none came, because the public should learn that.
func (p Public) describesFew(side role.Party, came map[string]bool) bool {
	present := 0
	for _, id := range side.Members {
		if came[id] {
			present++
		}
	}

	if side.Undeclared && present == 0 { // absent people without a side are no side of this meeting
		return true
	}
	if side.Users {
		return present == 1 || len(side.Members) == 1
	}
	return present == 1 || len(side.Members) < p.decided.Decision.SmallCells.Current()
}

// placesSoleDecider reports whether a side's role could name the side of a person who decides alone. Her side is the
// decisive one, and would also stand out as the one that is missing.
func (p Public) placesSoleDecider(side role.Party) bool {
	vote := p.decided.Decision
	holder := vote.Charter.GetRule().GetHolder()
	return holder != "" && (side.Who != role.StrictUsers || slices.Contains(side.Members, vote.CanonicalID(holder)))
}

// whoCame goes by the attendance, and for a person whom that lacks, by the decision's own list.
func whoCame(decided *role.Case, meeting *session.State) map[string]bool {
	came := map[string]bool{}
	for _, person := range decided.Participants {
		came[person.ID] = person.Unnamed
	}
	for _, elector := range decided.Decision.Electors {
		came[elector.Participant] = elector.Present
	}
	if meeting == nil {
		return came
	}

	attended := map[string]bool{} // a person who joined twice has two seats
	for _, seat := range meeting.Seats {
		id := decided.Decision.CanonicalID(seat.Participant)
		attended[id] = attended[id] || !seat.Absent
		came[id] = attended[id]
	}
	return came
}
