package questionnaire

import (
	"slices"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file counts the people whom a questionnaire asks, by constituency.

// Group describes the members of the group that runs a questionnaire. The command handlers need these data.
type Group struct {
	// Members lists the group's current members. Present lists the attendees of the questionnaire's meeting, if any.
	Members, Present []string
	// Takes is the membership check. It reports whether the participant is a current member of the group.
	Takes func(participant string) bool
	// Person resolves a participant id to its canonical id. The two differ only if duplicate participants were merged.
	Person func(participant string) string
	// Roll is a lookup function for the member list. It returns a participant's stakeholder group and employment.
	Roll decision.Roll
}

// HasMember reports whether the participant is a current member.
func (g Group) HasMember(participant string) bool { return g.Takes(participant) }

// LookUpMember returns a participant's side and employment, or false if they are not enrolled.
func (g Group) LookUpMember(participant string) (decision.Capacity, bool) { return g.Roll(participant) }

func (g Group) countByConstituency(participants []string) (counts []*eventv1.ConstituencyCount) {
	for _, participant := range participants {
		membership, _ := g.LookUpMember(participant)
		counts = AddPerson(counts, membership)
	}
	slices.SortFunc(counts, compareConstituencies)
	return counts
}

func (g Group) containsPerson(participants []string, respondent string) bool {
	return slices.ContainsFunc(participants, func(p string) bool { return g.Person(p) == g.Person(respondent) })
}

func totalPeople(asked []*eventv1.ConstituencyCount) (people uint32) {
	for _, c := range asked {
		people += c.People
	}
	return people
}

// AskedBy returns how many people of each constituency (stakeholder group) were asked. It uses the counts from the
// close of the questionnaire if there are any, and the counts from its opening otherwise.
func (s *State) AskedBy() []*eventv1.ConstituencyCount {
	if asked := s.Closing.GetAsked(); len(asked) > 0 {
		return asked
	}
	return s.Terms.GetAsked()
}

// Asked counts the people who were invited to answer. It returns 0 if anyone with the link can answer.
func (s *State) Asked() (people uint32) {
	if s.Terms.GetRespondents() == eventv1.Respondents_RESPONDENTS_LISTED { // recipients can be added after the opening
		return uint32(s.recipientCount())
	}
	return totalPeople(s.AskedBy())
}

// countRecipients counts organisations and people outside the group under the empty constituency code.
func countRecipients(added *eventv1.RecipientsAdded, group Group) []*eventv1.ConstituencyCount {
	counts := group.countByConstituency(added.Participants)
	outsiderCount := added.People + uint32(len(added.Organisations))
	if outsiderCount == 0 {
		return counts
	}

	if len(counts) == 0 || counts[0].Constituency != "" { // the empty code sorts first
		counts = slices.Insert(counts, 0, &eventv1.ConstituencyCount{})
	}
	counts[0].People += outsiderCount

	return counts
}
