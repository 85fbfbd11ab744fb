package doc

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// People formats the names and quotations of participants for a page, and respects their privacy choices. Its
// constructor says whether a participant who refused to be named appears under an alias. A participant who refused to be
// quoted has their words replaced by a note. People who were imported from paper minutes were never asked for consent,
// so nothing about them is withheld.
type People struct {
	Locale
	ByID map[string]*apiv1.ParticipantView
	// Anonymous omits all names, aliases and quotes, because the page is public.
	Anonymous bool
	// isForMembersOnly is true if only group members read the page. Unlike the minutes, such a page also names people
	// who have not yet been asked for their consent.
	isForMembersOnly bool
	// namesEveryone shows each name that the reader received, also of a participant who refused.
	namesEveryone bool
	// Unnamed shows every participant under an alias, because the group chose minutes without names.
	Unnamed bool
	// WithoutAliases calls everyone whose name is not shown "a person", as the minutes do.
	WithoutAliases bool
	// TellsWhyUnreported is true in minutes that version 1.4.0 or an earlier one approved, which keep their text.
	TellsWhyUnreported bool
}

// NewPeople returns a formatter of participants' names and quotations, for a document that outsiders may read, such as
// the minutes. It treats a consent that was not asked for yet as refused.
func NewPeople(loc Locale, participants []*apiv1.ParticipantView) People {
	people := People{Locale: loc, ByID: map[string]*apiv1.ParticipantView{}}
	for _, participant := range participants {
		people.ByID[participant.Participant] = participant
	}
	return people
}

// NewHandoutPeople returns a formatter for what one reader shows or hands to the whole group. Unlike NewPeople, it also
// names and quotes people who have not been asked for their consent yet.
func NewHandoutPeople(loc Locale, participants []*apiv1.ParticipantView) People {
	p := NewPeople(loc, participants)
	p.isForMembersOnly = true
	return p
}

// NewGroupPeople returns a formatter for the reader's own screen. It hides no name, because the gateway has removed
// those that the reader may not have: a facilitator reads all, and a member none of those who refused.
func NewGroupPeople(loc Locale, participants []*apiv1.ParticipantView) People {
	p := NewHandoutPeople(loc, participants)
	p.namesEveryone = true
	return p
}

// Name returns the name of the participant with the given id. If the page may not show the name, it returns an alias or
// a placeholder such as "somebody".
func (p People) Name(id string) string {
	participant := p.ByID[id]
	switch {
	case p.Anonymous || participant == nil || p.WithoutAliases && p.HidesName(id):
		return p.Say("page/somebody")
	case participant.Forgotten:
		return p.Say("page/forgotten")
	case participant.Name == "" && participant.Ref == "":
		return p.Say("page/somebody")
	case participant.Name == "" || p.Unnamed || p.withholdsName(participant):
		return p.Alias(participant)
	}

	name := usertext.Isolate(participant.Name)
	if participant.Namesake > 0 { // number people with the same name, as the web client does
		name += " (" + Itoa(participant.Namesake) + ")"
	}
	return name
}

// HidesName reports whether a page has nothing to call a participant by. The short id of an imported participant
// without a name is the group's own name for them.
func (p People) HidesName(id string) bool {
	participant := p.ByID[id]
	if p.Anonymous || p.Unnamed || participant == nil || participant.Forgotten {
		return true
	}

	isNameless := participant.Name == "" && (participant.Ref == "" || audience.GeneratedShortID.MatchString(participant.Ref))
	return isNameless || p.withholdsName(participant)
}

func (p People) withholdsName(participant *apiv1.ParticipantView) bool {
	return !p.namesEveryone && p.refusedConsent(participant, initiative.NameInMinutes)
}

// Alias returns the label for a participant whose name is not shown, such as "Participant 10". The label is derived
// from the participant's short id (Ref).
func (p People) Alias(participant *apiv1.ParticipantView) string {
	shortID := usertext.Isolate(participant.Ref)
	if participant.Name != "" {
		shortID = audience.NeutralShortID(participant.Participant, participant.Ref)
	}

	match := audience.GeneratedShortID.FindStringSubmatch(shortID)
	if match == nil { // Tavolo did not generate the id: it was imported, or is a pseudonym shown to evaluators
		isPseudonym := strings.Contains(shortID, " ") // pseudonyms look like "persona 7"; real ids have no space
		if isPseudonym || !p.isForMembersOnly {
			return shortID
		}
		return p.Say("page/participant-n", "n", shortID)
	}

	decimalDigits, hexDigits := match[1], match[2] // from an id such as "t10" or "p-1a2b…"; one is empty
	if decimalDigits != "" {
		return p.Say("page/participant-n", "n", decimalDigits)
	}
	number, _ := strconv.ParseUint(hexDigits, 16, 16) // the pattern guarantees four hex digits
	return p.Say("page/participant-n", "n", number)
}

// Names lists the names of participants.
func (p People) Names(ids []string) string {
	var names []string
	for _, id := range ids {
		names = append(names, p.Name(id))
	}
	return p.List(names)
}

// UnnamedLast reorders the rows of a list of people, in which rows[i] is about ids[i]. The rows that say "a person" go
// to the end, sorted by their text, because a place in the group's usual order would tell who each one is.
func (p People) UnnamedLast(ids []string, rows [][]Line) [][]Line {
	var named, unnamed [][]Line
	for i, row := range rows {
		if p.WithoutAliases && p.HidesName(ids[i]) {
			unnamed = append(unnamed, row)
		} else {
			named = append(named, row)
		}
	}

	slices.SortFunc(unnamed, func(a, b []Line) int {
		return strings.Compare(textLine(slices.Concat(a...)), textLine(slices.Concat(b...)))
	})
	return append(named, unnamed...)
}

// Members returns the participants who have not left, been erased, or been merged into another participant.
func Members(participants []*apiv1.ParticipantView) []*apiv1.ParticipantView {
	return slices.DeleteFunc(slices.Clone(participants), func(participant *apiv1.ParticipantView) bool {
		return participant.Forgotten || participant.MergedInto != "" || participant.MembershipEnd != nil
	})
}

// Quote returns a text that the participant authorID wrote, or a placeholder if the author refused to be quoted. It
// returns nil if the text is empty or the page is public.
func (p People) Quote(authorID, text string) Line {
	if text == "" || p.Anonymous {
		return nil
	}
	if author := p.ByID[authorID]; author != nil && p.refusedConsent(author, initiative.WordsInMinutes) {
		return Plain(p.MissingWords(apiv1.WordsGone_WORDS_GONE_WITHHELD))
	}
	return UserText(text)
}

// MissingWords is Locale.MissingWords, unless TellsWhyUnreported is set.
func (p People) MissingWords(reason apiv1.WordsGone) string {
	switch {
	case p.TellsWhyUnreported && reason == apiv1.WordsGone_WORDS_GONE_WITHDRAWN:
		return p.Say("page/words-withdrawn")
	case p.TellsWhyUnreported && reason == apiv1.WordsGone_WORDS_GONE_WITHHELD:
		return p.Say("page/words-withheld")
	}
	return p.Locale.MissingWords(reason)
}

// refusedConsent reports whether a participant has refused a consent, such as being named in the minutes. A consent that
// was not asked for yet also counts as refused, except on pages that only the group reads.
func (p People) refusedConsent(participant *apiv1.ParticipantView, consentCode string) bool {
	return slices.ContainsFunc(participant.Consents, func(c *eventv1.ConsentStated) bool {
		if p.isForMembersOnly && c.Unasked {
			return false
		}
		return c.Consent == consentCode && !c.Given
	})
}

// Subject returns the display name of the person or stakeholder group that a judgement is about. A judgement states the
// role that someone had in a decision.
func (p People) Subject(judgement *apiv1.Judgement) string {
	groupCode, isGroup := strings.CutPrefix(judgement.Who, "constituency:")
	switch {
	case judgement.Participant != "":
		return p.Name(judgement.Participant)
	case judgement.Who == evidence.Strict, judgement.Who == evidence.Broad:
		return p.Users(judgement.Who)
	case isGroup:
		return p.Constituency(groupCode)
	case role.IsByStanding(judgement.Who):
		return roletext.Subject(string(p.Locale), judgement.Who)
	}

	return judgement.Who
}

// TaskPeople returns the pseudonyms of everyone who has a task.
func TaskPeople(task *apiv1.TaskView) []string {
	if task.Participant == "" {
		return nil
	}
	return append([]string{task.Participant}, task.Others...)
}

// MembersAndGuests returns everyone who can have one of a group's tasks, or could.
func MembersAndGuests(group *apiv1.InitiativeView) []*apiv1.ParticipantView {
	return slices.Concat(group.GetParticipants(), group.GetGuests())
}
