package audience

import (
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
)

// This file applies the members' consents to readers inside the group (docs/rules/notes.md).

// Withholds reports whether the reader does not get a text, because a facilitator has hidden it or its author does not
// want to be quoted. group can be nil; a text with an author is then withheld.
func (a Audience) Withholds(text decider.Words, group *initiative.State) bool {
	switch author := text.Author(); {
	case a.place == Program || a.place == OwnData:
		return false
	case text.Hidden:
		return true
	case author == "":
		return false
	case group == nil:
		return true
	case a.place.isMinutesFile():
		return group.Refuses(author, initiative.WordsInMinutes)
	default: // the group has heard a person who was not asked yet
		return group.SaysNo(author, initiative.WordsInMinutes)
	}
}

// MarksErasures reports whether the reader gets placeholder.Erased for any text whose key or author is gone (see
// WithErasureMarks). A MinutesFile does not, because importing it again would record the note. Outsiders' pages leave
// out an empty text.
func (a Audience) MarksErasures() bool {
	return a.wantsMarks && (a.place == Room || a.place == Minutes)
}

// InPlaceOfWithheld returns what the reader gets of a text for which Withholds holds.
func (a Audience) InPlaceOfWithheld(text decider.Words, group *initiative.State) string {
	if a.MarksErasures() && !text.Hidden && group != nil && group.IsErased(text.Author()) {
		return placeholder.Erased
	}
	return ""
}

// Privacy returns how much of each member is shown in a place inside the group. In the room, which has heard the name,
// only a refusal hides it. Elsewhere an unanswered consent does too.
func (p Place) Privacy(group *initiative.State) func(participant string) markedtext.Privacy {
	if p == Program {
		return func(string) markedtext.Privacy { return markedtext.Named }
	}

	needsConsent := p != Room
	return func(participant string) markedtext.Privacy {
		answers := group.PersonOf(participant)
		lacksConsent := group.MinutesWithoutNames ||
			answers.Refuses(initiative.NameInMinutes) || answers.Refuses(initiative.WordsInMinutes)

		switch words, hasEntry := answers.Consent(initiative.WordsInMinutes); {
		case !group.IsEnrolled(participant):
			return markedtext.Named
		case hasEntry && words.IsNo(): // an erasure hides only the name, because a note's sentence is the group's
			return markedtext.Withheld
		case answers.SaysNo(initiative.NameInMinutes), needsConsent && lacksConsent:
			return markedtext.Anonymous
		}
		return markedtext.Named
	}
}

// ShowInside returns a function that gives a text without the marked names that their owners do not allow.
func (a Audience) ShowInside(group *initiative.State) func(markedtext.Text, Rule) string {
	privacy := a.place.Privacy(group)
	return func(text markedtext.Text, rule Rule) string {
		switch {
		case rule == AsPassage:
			return maskNames(text, hiddenBy(privacy))
		case rule == AsPlace && a.place == Minutes:
			return hideNames(text, Room.Privacy(group))
		}
		return hideNames(text, privacy)
	}
}

// WithVisibleNames is ShowInside for a writer, who needs the marks. A hidden name has neither words nor people.
func (p Place) WithVisibleNames(group *initiative.State, text markedtext.Text) markedtext.Text {
	visible := text.WithoutTitlesAt(markedtext.Ellipsis).WithGaps(hiddenBy(p.Privacy(group)))
	for i, run := range visible {
		visible[i].People = slices.Clone(run.People)
		for j, person := range run.People {
			visible[i].People[j] = group.CanonicalID(person)
		}
	}
	return visible
}

func hideNames(text markedtext.Text, privacy func(participant string) markedtext.Privacy) string {
	return text.Hide(hiddenBy(privacy)).String()
}

func hiddenBy(privacy func(participant string) markedtext.Privacy) func(name markedtext.Run) bool {
	return func(name markedtext.Run) bool { return markedtext.Strictest(name.People, privacy) != markedtext.Named }
}

// SearchesNames reports whether the reader's texts are searched for names without a mark. A MinutesFile is not, because
// importing it again would write the gaps into its own group's record.
func (a Audience) SearchesNames() bool { return a.place == Minutes || a.place == FileWithoutSides }

// ReadsNewNames reports whether a member who has taken another name appears under it where her name has a mark.
func (a Audience) ReadsNewNames(rule Rule) bool {
	return rule != AsPassage && (a.place == Room || a.place == Minutes)
}

// LosesOutdatedNames reports whether the reader gets a gap at such a mark. The import of a MinutesFile takes the gap for
// the recorded name, but would count the new name as a correction.
func (a Audience) LosesOutdatedNames(rule Rule) bool {
	return rule != AsPassage && a.place.isMinutesFile()
}

// MarkAll also finds the owners of the names that were marked only for outsiders.
func MarkAll(text markedtext.Text, members *markedtext.Names) markedtext.Text {
	return members.Mark(text.Unmark(func(name markedtext.Run) bool { return name.LacksOwner }))
}

// Note is a paragraph as a reader gets it.
type Note struct {
	session.Paragraph
	// Parts is empty if the paragraph was deleted.
	Parts markedtext.Parts
}

// Notes returns what the reader gets of the notes of a meeting in a group. An outsider gets none. Once the meeting has
// ended, the room reads them as in the minutes.
func (a Audience) Notes(
	id Group, group *initiative.State, meeting *session.State, decrypt func(decider.Words) string,
) (notes []Note) {
	if len(meeting.Notes) == 0 || !a.IsInside(id) {
		return nil
	}

	place := a.place
	if place == Room && meeting.HasEnded() {
		place = Minutes
	}

	opened := markedtext.OpenNotes(group, meeting, decrypt)
	shown := markedtext.ShowNotes(opened, place.Privacy(group))
	markedtext.CloseUp(meeting, opened, shown)
	for i, parts := range shown {
		notes = append(notes, Note{Paragraph: opened[i].Paragraph, Parts: parts})
	}

	return notes
}
