package questionnaire

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file manages a questionnaire's list of recipients. Members of the group (State.Participants) answer under their
// participant id. People and organisations outside the group (State.Outside) have no such id. They answer with a code,
// and are identified by their position in the list (see OutsideID).

// MostRecipients is an upper limit: a questionnaire can be sent to at most this many listed people and organisations.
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

// OfOrganisations reports whether the questionnaire is a survey of organisations, which means that no recipient is a
// person. The answers of organisations need no privacy protection.
func (s *State) OfOrganisations() bool {
	isPerson := func(r Recipient) bool { return r.Organisation.Sealed == nil }
	return len(s.Participants) == 0 && len(s.Outside) > 0 && !slices.ContainsFunc(s.Outside, isPerson)
}

// MayAnswer reports whether a respondent is among the people whom the questionnaire asks.
func (s *State) MayAnswer(respondent string, group Group) bool {
	isMember := group.Takes
	switch s.Terms.GetRespondents() {
	case eventv1.Respondents_RESPONDENTS_LINK:
		return respondent != "" && !IsOutside(respondent) // ids such as "#1" are reserved for listed recipients
	case eventv1.Respondents_RESPONDENTS_LISTED:
		if IsOutside(respondent) {
			return s.hasOutsideRecipient(respondent)
		}
		return isMember(respondent) && group.containsPerson(s.Participants, respondent)
	case eventv1.Respondents_RESPONDENTS_PRESENT:
		return isMember(respondent) && group.containsPerson(group.Present, respondent)
	}

	return isMember(respondent)
}

func (s *State) hasOutsideRecipient(respondent string) bool {
	number, err := strconv.Atoi(strings.TrimPrefix(respondent, outsidePrefix))
	if err != nil || number < 1 || number > len(s.Outside) {
		return false
	}
	return respondent == OutsideID(number-1) // rejects spellings such as "#01", which would allow a second answer
}

func (s *State) recipientsAddedEvent(c *commandv1.NewRecipients, group Group) (*eventv1.RecipientsAdded, error) {
	event := &eventv1.RecipientsAdded{People: c.GetPeople()}
	for _, participant := range c.GetParticipants() {
		if isMember := group.HasMember(participant); !isMember {
			return nil, decider.Refuse("questionnaire/not-a-participant")
		}
		isListed := group.containsPerson(s.Participants, participant) || group.containsPerson(event.Participants, participant)
		if !isListed {
			event.Participants = append(event.Participants, participant)
		}
	}

	for _, o := range c.GetOrganisations() {
		organisation, err := newOrganisation(o)
		if err != nil {
			return nil, err
		}
		event.Organisations = append(event.Organisations, organisation)
	}

	addedCount := len(event.Participants) + len(event.Organisations) + int(event.People)
	if addedCount == 0 {
		return nil, decider.Refuse("questionnaire/no-recipients")
	}
	if total := s.recipientCount() + addedCount; total > MostRecipients {
		return nil, decider.Refuse("questionnaire/too-many-recipients",
			"most", strconv.Itoa(MostRecipients), "found", strconv.Itoa(total))
	}

	return event, nil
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

func (s *State) recipientCount() int { return len(s.Participants) + len(s.Outside) }

func (s *State) addRecipients(c *commandv1.AddRecipients, group Group, now time.Time) (proto.Message, error) {
	switch {
	case !s.isOpen(now):
		return nil, decider.Refuse("questionnaire/not-open")
	case s.Terms.Respondents != eventv1.Respondents_RESPONDENTS_LISTED:
		return nil, decider.Refuse("questionnaire/no-list")
	case s.RecordsNames() && c.Recipients.GetPeople() > 0:
		return nil, decider.Refuse("questionnaire/link-with-names") // the same code as for a public link
	case s.takesNoCodes() && hasOutsiders(c.Recipients):
		return nil, decider.Refuse("questionnaire/no-codes")
	}

	return s.recipientsAddedEvent(c.Recipients, group)
}

func (s *State) giveCodes(c *commandv1.GiveAnswerCodes, group Group, now time.Time) (proto.Message, error) {
	switch {
	case !s.isOpen(now):
		return nil, decider.Refuse("questionnaire/not-open")
	case s.takesNoCodes():
		return nil, decider.Refuse("questionnaire/no-codes")
	case len(c.Respondents) == 0 || s.Terms.Respondents == eventv1.Respondents_RESPONDENTS_LINK:
		return nil, decider.Refuse("questionnaire/no-recipients")
	}

	group.Present = group.Members // a member may arrive after the sheets are printed
	seen := map[string]bool{}
	for _, respondent := range c.Respondents {
		switch {
		case seen[respondent] || !s.MayAnswer(respondent, group):
			return nil, decider.Refuse("questionnaire/not-asked")
		case s.RecordsNames() && !IsOutside(respondent):
			// For non-anonymous answers, members must sign in. Whoever prints a code could answer in their name.
			return nil, decider.Refuse("questionnaire/code-with-name")
		}
		seen[respondent] = true
	}

	return &eventv1.AnswerCodesGiven{Respondents: c.Respondents}, nil
}

func (s *State) applyRecipientsAdded(e *eventv1.RecipientsAdded, f decider.Fact) {
	s.Participants = append(s.Participants, e.Participants...)
	s.Outside = append(s.Outside, make([]Recipient, e.People)...)
	for _, o := range e.Organisations {
		s.Outside = append(s.Outside, Recipient{
			Organisation: f.SealedText("name", o.Name), Region: o.Region, Residents: o.Residents,
			WithoutTerritory: o.WithoutTerritory, Department: o.Department,
		})
	}
}
