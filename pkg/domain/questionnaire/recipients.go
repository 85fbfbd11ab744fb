package questionnaire

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/territory"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// MostRecipients limits the list of people and organisations who can answer.
const MostRecipients = 1000

// outsidePrefix begins the id of a respondent outside the group. No pseudonym contains it.
const outsidePrefix = "#"

// Recipient is a person outside the group or an organisation who can answer. People have no name here.
type Recipient struct {
	Organisation     decider.Words
	Region           string
	Residents        uint32
	WithoutTerritory bool
	// Department is the id of its workspace in this Tavolo, or "".
	Department string
}

// OutsideID returns the respondent id of the recipient with an index in State.Outside.
func OutsideID(index int) string { return outsidePrefix + strconv.Itoa(index+1) }

// IsOutside reports whether a respondent id belongs to a recipient outside the group, who needs a code to answer.
func IsOutside(respondent string) bool { return strings.HasPrefix(respondent, outsidePrefix) }

// Group describes the members of the initiative that a questionnaire belongs to.
type Group struct {
	// Members are the people of the group, and Present those who are or were at the meeting of the questionnaire.
	Members, Present []string
	// Takes reports whether a pseudonym belongs to a participant.
	Takes func(participant string) bool
	// Person returns the first pseudonym of a person who has two.
	Person func(participant string) string
	// Roll returns for whom a participant sits.
	Roll decision.Roll
}

// countByConstituency returns the number of people in each constituency.
func (g Group) countByConstituency(participants []string) (counts []*eventv1.ConstituencyCount) {
	for _, participant := range participants {
		capacity, _ := g.Roll(participant)
		counts = AddPerson(counts, capacity)
	}
	slices.SortFunc(counts, compareConstituencies)
	return counts
}

func (g Group) includes(participants []string, respondent string) bool {
	return slices.ContainsFunc(participants, func(p string) bool { return g.Person(p) == g.Person(respondent) })
}

func totalPeople(asked []*eventv1.ConstituencyCount) (people uint32) {
	for _, c := range asked {
		people += c.People
	}
	return people
}

// AskedBy returns the number of people asked in each constituency.
func (s *State) AskedBy() []*eventv1.ConstituencyCount {
	if asked := s.Closing.GetAsked(); len(asked) > 0 {
		return asked
	}
	return s.Terms.GetAsked()
}

// Asked returns the number of people asked, or 0 if everyone with the link can answer.
func (s *State) Asked() (people uint32) {
	if s.Terms.GetRespondents() == eventv1.Respondents_RESPONDENTS_LISTED { // the list can grow
		return uint32(len(s.Participants) + len(s.Outside))
	}
	return totalPeople(s.AskedBy())
}

// OfOrganisations reports whether only organisations are asked. Their counts need no protection.
func (s *State) OfOrganisations() bool {
	return len(s.Outside) > 0 && len(s.Participants) == 0 &&
		!slices.ContainsFunc(s.Outside, func(r Recipient) bool { return r.Organisation.Sealed == nil })
}

// MayAnswer reports whether a respondent is asked.
func (s *State) MayAnswer(respondent string, group Group) bool {
	switch s.Terms.GetRespondents() {
	case eventv1.Respondents_RESPONDENTS_LINK:
		return respondent != "" && !IsOutside(respondent)
	case eventv1.Respondents_RESPONDENTS_LISTED:
		if IsOutside(respondent) {
			n, err := strconv.Atoi(strings.TrimPrefix(respondent, outsidePrefix))
			return err == nil && n > 0 && n <= len(s.Outside) && respondent == OutsideID(n-1)
		}
		return group.Takes(respondent) && group.includes(s.Participants, respondent)
	case eventv1.Respondents_RESPONDENTS_PRESENT:
		return group.Takes(respondent) && group.includes(group.Present, respondent)
	}

	return group.Takes(respondent)
}

// newRecipients checks an addition to the list.
func newRecipients(s *State, c *commandv1.NewRecipients, group Group) (*eventv1.RecipientsAdded, error) {
	added := &eventv1.RecipientsAdded{People: c.GetPeople()}
	for _, participant := range c.GetParticipants() {
		if !group.Takes(participant) {
			return nil, decider.Refuse("questionnaire/not-a-participant")
		}
		if !group.includes(s.Participants, participant) && !group.includes(added.Participants, participant) {
			added.Participants = append(added.Participants, participant)
		}
	}

	for _, o := range c.GetOrganisations() {
		if o.Name.GetSealed() == nil {
			return nil, decider.Refuse("command/malformed")
		}
		// The event log stores the region unencrypted, so it must be a region's official name and not free text.
		region, ok := territory.Find(o.Region)
		if o.Region != "" && (!ok || region.It != o.Region) {
			return nil, decider.Refuse("questionnaire/unknown-region")
		}
		added.Organisations = append(added.Organisations, &eventv1.Organisation{
			Name: o.Name.GetSealed(), Region: o.Region, Residents: o.Residents, WithoutTerritory: o.WithoutTerritory,
			Department: o.Department,
		})
	}

	additions := len(added.Participants) + len(added.Organisations) + int(added.People)
	if additions == 0 {
		return nil, decider.Refuse("questionnaire/no-recipients")
	}
	if total := len(s.Participants) + len(s.Outside) + additions; total > MostRecipients {
		return nil, decider.Refuse("questionnaire/too-many-recipients",
			"most", strconv.Itoa(MostRecipients), "found", strconv.Itoa(total))
	}

	return added, nil
}

// countRecipients returns the number of recipients in each constituency. That of people outside the group is unknown.
func countRecipients(added *eventv1.RecipientsAdded, group Group) []*eventv1.ConstituencyCount {
	asked := group.countByConstituency(added.Participants)
	if outside := added.People + uint32(len(added.Organisations)); outside > 0 {
		if len(asked) == 0 || asked[0].Constituency != "" { // the unknown constituency sorts first
			asked = slices.Insert(asked, 0, &eventv1.ConstituencyCount{})
		}
		asked[0].People += outside
	}

	return asked
}

func (s *State) addRecipients(c *commandv1.AddRecipients, group Group, now time.Time) (proto.Message, error) {
	switch {
	case !s.isOpen(now):
		return nil, decider.Refuse("questionnaire/not-open")
	case s.Terms.Respondents != eventv1.Respondents_RESPONDENTS_LISTED:
		return nil, decider.Refuse("questionnaire/no-list")
	case s.Named() && c.Recipients.GetPeople() > 0:
		return nil, decider.Refuse("questionnaire/link-with-names")
	}

	return newRecipients(s, c.Recipients, group)
}

// giveCodes records that codes were printed. A participant answers with their name only when signed in, because the
// person who prints a code could use it.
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
			return nil, decider.Refuse("questionnaire/code-with-name")
		}
		seen[respondent] = true
	}

	return &eventv1.AnswerCodesGiven{Respondents: c.Respondents}, nil
}

func (s *State) foldRecipients(e *eventv1.RecipientsAdded, f decider.Fact) {
	s.Participants = append(s.Participants, e.Participants...)
	s.Outside = append(s.Outside, make([]Recipient, e.People)...)
	for _, o := range e.Organisations {
		s.Outside = append(s.Outside, Recipient{
			Organisation: f.Words("name", o.Name), Region: o.Region, Residents: o.Residents,
			WithoutTerritory: o.WithoutTerritory, Department: o.Department,
		})
	}
}
