package initiative

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Delegation lists the participants who represent an organisation.
type Delegation struct {
	// Seats is the planned number of delegates, or 0 if there is no limit.
	Seats     uint32
	Delegates []string
}

// IsOrganisation reports whether a participant is an organisation, such as an association, rather than a person. It
// returns false once the organisation's data have been erased.
func (s *State) IsOrganisation(participant string) bool {
	i, ok := s.indexByID[participant]
	if !ok {
		return false
	}
	organisationKind, isErased := s.Members[i].OrganisationKind(), s.Members[i].Forgotten
	return organisationKind != "" && !isErased
}

// Represents reports whether a participant may act for an organisation: they are one of its delegates and still a
// member, or they are the organisation itself.
func (s *State) Represents(participant, organisation string) bool {
	if participant == organisation {
		return s.IsOrganisation(organisation)
	}
	isSamePerson := func(delegate string) bool { return s.CanonicalID(delegate) == s.CanonicalID(participant) }
	isCurrentMember := s.checkMember(participant) == nil && !s.IsFormer(participant)
	return isCurrentMember && slices.ContainsFunc(s.Delegations[organisation].Delegates, isSamePerson)
}

// A person can be a delegate of only one organisation.
func (s *State) setDelegation(c *commandv1.SetDelegation) (proto.Message, error) {
	if !s.IsOrganisation(c.Organisation) {
		return nil, decider.Refuse("initiative/not-organisation")
	}

	for i, delegate := range c.Delegates {
		if err := s.checkMember(delegate); err != nil {
			return nil, err
		}
		if s.IsOrganisation(delegate) || slices.Contains(c.Delegates[:i], delegate) {
			return nil, decider.Refuse("initiative/delegate-malformed")
		}

		for organisation := range s.Delegations {
			if organisation != c.Organisation && s.Represents(delegate, organisation) {
				return nil, decider.Refuse("initiative/delegate-of-another")
			}
		}
	}

	current, exists := s.Delegations[c.Organisation]
	if exists && current.Seats == c.Seats && slices.Equal(current.Delegates, c.Delegates) {
		return nil, nil
	}

	return &eventv1.DelegationSet{Organisation: c.Organisation, Seats: c.Seats, Delegates: c.Delegates}, nil
}

func (s *State) applyDelegationSet(e *eventv1.DelegationSet) {
	if s.Delegations == nil {
		s.Delegations = map[string]Delegation{}
	}
	s.Delegations[e.Organisation] = Delegation{Seats: e.Seats, Delegates: e.Delegates}
}

// MissingExperts says how a group can reach its target ratio of experts by experience (service users, family members,
// peer workers) to professionals. The group can either add `missing` experts, or replace `replacements` of its
// professionals with experts.
func MissingExperts(experts, professionals, expertsPerProfessional int) (missing, replacements int) {
	missing = max(0, expertsPerProfessional*professionals-experts)
	// Swapping a professional for an expert adds 1 expert, and also lowers the target by expertsPerProfessional.
	gapClosedPerSwap := expertsPerProfessional + 1

	replacements = (missing + gapClosedPerSwap - 1) / gapClosedPerSwap // rounded up
	return missing, replacements
}
