package questionnaire

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file manages a questionnaire's list of recipients. Members of the group (State.Participants) answer under their
// participant id. People and organisations outside the group (State.Outside) have no such id. They answer with a code,
// and are identified by their position in the list (see OutsideID).

// MostRecipients is the maximum number of people and organisations on a questionnaire's list of recipients.
const MostRecipients = 1000

// outsidePrefix starts the id of a respondent who is not a member of the group. No participant id contains it.
const outsidePrefix = "#"

// Recipient is someone outside the group who is asked to answer a questionnaire. The fields describe an organisation.
// They are all empty if the recipient is a person.
type Recipient struct {
	// Organisation is the encrypted name of the organisation.
	Organisation decider.Words
	Region       string
	// Residents is the population of the area that the organisation serves.
	Residents uint32
	// WithoutTerritory is true if the organisation serves no geographic area, so that it has no residents to count.
	WithoutTerritory bool
	// Department is the id of the organisation's workspace on this server, or empty if it has none.
	Department string
}

// OutsideID returns the respondent id of a recipient from outside the group, such as "#1" for State.Outside[0].
func OutsideID(index int) string { return outsidePrefix + strconv.Itoa(index+1) }

// IsOutside reports whether a respondent id belongs to a recipient outside the group, who needs a code to answer.
func IsOutside(respondent string) bool { return strings.HasPrefix(respondent, outsidePrefix) }

// OfOrganisations reports whether all recipients are organisations, whose answers need no privacy protection.
func (s *State) OfOrganisations() bool {
	isPerson := func(r Recipient) bool { return r.Organisation.Sealed == nil }
	return len(s.Participants) == 0 && len(s.Outside) > 0 && !slices.ContainsFunc(s.Outside, isPerson)
}

// MayAnswer reports whether a respondent is among the people whom the questionnaire asks.
func (s *State) MayAnswer(respondent string, group Group) bool {
	isMember := group.Takes
	switch s.Terms.GetRespondents() {
	case eventv1.Respondents_RESPONDENTS_LINK: // anyone with the public link, identified by participant id or device id
		return respondent != "" && !IsOutside(respondent)
	case eventv1.Respondents_RESPONDENTS_LISTED: // a list of recipients, who may be from outside the group
		if IsOutside(respondent) {
			return s.hasOutsideRecipient(respondent)
		}
		return isMember(respondent) && group.containsPerson(s.Participants, respondent)
	case eventv1.Respondents_RESPONDENTS_PRESENT: // the attendees of a meeting
		return isMember(respondent) && group.containsPerson(group.Present, respondent)
	}

	return isMember(respondent)
}

// hasOutsideRecipient reports whether an id such as "#1" belongs to a recipient from outside the group.
func (s *State) hasOutsideRecipient(respondent string) bool {
	number, err := strconv.Atoi(strings.TrimPrefix(respondent, outsidePrefix))
	if err != nil || number < 1 || number > len(s.Outside) {
		return false
	}
	return respondent == OutsideID(number-1) // rejects spellings such as "#01", which would allow a second answer
}

// newRecipients validates recipients and returns the event that adds them. It skips participants already on the list.
func (s *State) newRecipients(c *commandv1.NewRecipients, group Group) (*eventv1.RecipientsAdded, error) {
	added := &eventv1.RecipientsAdded{People: c.GetPeople()} // the number of unnamed people from outside the group
	for _, participant := range c.GetParticipants() {
		if isMember := group.Takes(participant); !isMember {
			return nil, decider.Refuse("questionnaire/not-a-participant")
		}
		isListed := group.containsPerson(s.Participants, participant) || group.containsPerson(added.Participants, participant)
		if !isListed {
			added.Participants = append(added.Participants, participant)
		}
	}

	for _, o := range c.GetOrganisations() {
		organisation, err := newOrganisation(o)
		if err != nil {
			return nil, err
		}
		added.Organisations = append(added.Organisations, organisation)
	}

	addedCount := len(added.Participants) + len(added.Organisations) + int(added.People)
	if addedCount == 0 {
		return nil, decider.Refuse("questionnaire/no-recipients")
	}
	if total := s.recipientCount() + addedCount; total > MostRecipients {
		return nil, decider.Refuse("questionnaire/too-many-recipients",
			"most", strconv.Itoa(MostRecipients), "found", strconv.Itoa(total))
	}

	return added, nil
}

// newOrganisation validates a recipient organisation. Its region is stored unencrypted, so it must be the official name
// of a region and not free text.
func newOrganisation(o *commandv1.NewOrganisation) (*eventv1.Organisation, error) {
	officialName, isRegion := findRegion(o.Region)
	hasOfficialRegion := isRegion && o.Region == officialName
	switch {
	case o.Name.GetSealed() == nil:
		return nil, decider.Refuse("command/malformed")
	case o.Region != "" && !hasOfficialRegion:
		return nil, decider.Refuse("questionnaire/unknown-region")
	}

	return &eventv1.Organisation{
		Name: o.Name.GetSealed(), Region: o.Region, Residents: o.Residents, WithoutTerritory: o.WithoutTerritory,
		Department: o.Department,
	}, nil
}

// recipientCount returns the total number of recipients, inside and outside the group.
func (s *State) recipientCount() int { return len(s.Participants) + len(s.Outside) }

// addRecipients handles the AddRecipients command, which extends the list of recipients of an open questionnaire.
func (s *State) addRecipients(c *commandv1.AddRecipients, group Group, now time.Time) (proto.Message, error) {
	addsUnnamedOutsiders := c.Recipients.GetPeople() > 0
	switch {
	case !s.isOpen(now):
		return nil, decider.Refuse("questionnaire/not-open")
	case s.Terms.Respondents != eventv1.Respondents_RESPONDENTS_LISTED:
		return nil, decider.Refuse("questionnaire/no-list")
	case s.Named() && addsUnnamedOutsiders: // a non-anonymous questionnaire needs every respondent's name
		return nil, decider.Refuse("questionnaire/link-with-names")
	}

	return s.newRecipients(c.Recipients, group)
}

// giveCodes handles the GiveAnswerCodes command, which issues printed access codes for answering without signing in.
func (s *State) giveCodes(c *commandv1.GiveAnswerCodes, group Group, now time.Time) (proto.Message, error) {
	if !s.isOpen(now) {
		return nil, decider.Refuse("questionnaire/not-open")
	}
	if len(c.Respondents) == 0 || s.Terms.Respondents == eventv1.Respondents_RESPONDENTS_LINK {
		return nil, decider.Refuse("questionnaire/no-recipients")
	}

	seen := map[string]bool{}
	for _, respondent := range c.Respondents {
		switch {
		case seen[respondent] || !s.MayAnswer(respondent, group):
			return nil, decider.Refuse("questionnaire/not-asked")
		case s.Named() && !IsOutside(respondent):
			// For non-anonymous answers, members must sign in. Whoever prints a code could answer in their name.
			return nil, decider.Refuse("questionnaire/code-with-name")
		}
		seen[respondent] = true
	}

	return &eventv1.AnswerCodesGiven{Respondents: c.Respondents}, nil
}

// foldRecipients appends members, outside people and organisations to the list of recipients.
func (s *State) foldRecipients(e *eventv1.RecipientsAdded, f decider.Fact) {
	s.Participants = append(s.Participants, e.Participants...)
	unnamedOutsiders := make([]Recipient, e.People) // only their number is known, so each entry is empty
	s.Outside = append(s.Outside, unnamedOutsiders...)
	for _, o := range e.Organisations {
		s.Outside = append(s.Outside, Recipient{
			Organisation: f.Words("name", o.Name), Region: o.Region, Residents: o.Residents,
			WithoutTerritory: o.WithoutTerritory, Department: o.Department,
		})
	}
}
