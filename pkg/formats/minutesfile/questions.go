package minutesfile

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
	"golang.org/x/text/unicode/norm"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/alphabet"
)

// A short id such as "u1" identifies one person, and a session id identifies one meeting. Authors often start from a
// copy of their previous file, and so reuse ids for other people or meetings by mistake. This file detects that, so
// that the import can ask the author before it records anything.

// QuestionKind is a type of import conflict. The importer asks the file's author about each conflict.
type QuestionKind string

const (
	// OtherPerson is the conflict in which the file gives a known participant id a different name.
	OtherPerson QuestionKind = "other-person"
	// OtherMeeting is the conflict in which the file gives a known meeting id a different date and title. Importing the
	// file would replace the recorded meeting.
	OtherMeeting QuestionKind = "other-meeting"
)

// Question is a confirmation prompt for the author of a minutes file. It describes a conflict between the file and the
// event log. It contains names or titles, so it must not be logged.
type Question struct {
	Kind QuestionKind
	ID   string
	// Was is the value in the event log, and Is is the conflicting value in the file. Each is a person's name, or the
	// date and title of a meeting.
	Was, Is string
}

// Answers holds the author's replies to the confirmation prompts of an import (see Questions). Each reply lets the
// import proceed although the file conflicts with the event log.
type Answers struct {
	// SamePerson lists participant ids whose name has changed. The author confirms that each is still the same person.
	SamePerson []string
	Replace    bool // the file replaces the recorded meeting with the same id
}

// Questions returns the confirmation prompts that the author must answer before f is imported. There is a prompt if a
// participant id is recorded with another name, or if the session id is recorded for another meeting. Each prompt has
// the old value (Was) and the new value (Is). Prompts that are already confirmed in answers are omitted.
func Questions(f *File, recorded *Recorded, answers Answers) []Question {
	var questions []Question
	for _, participant := range f.Participants {
		member, isMember := recorded.Members[participant.ID]
		nameDiffers := isMember && !sameName(member.Name, participant.Name)
		if nameDiffers && !slices.Contains(answers.SamePerson, participant.ID) {
			questions = append(questions, Question{
				Kind: OtherPerson, ID: participant.ID, Was: member.Name, Is: participant.Name,
			})
		}
	}

	if session := recorded.Session; session != nil && !answers.Replace && !sameMeeting(f, session) {
		questions = append(questions, Question{
			Kind: OtherMeeting, ID: f.Session.ID, Was: dayAndTitle(session), Is: dayAndTitle(f),
		})
	}

	return questions
}

func formatDay(t time.Time) string { return italy.Day(t) }

func dayAndTitle(f *File) string {
	if f.Session.Title == "" {
		return formatDay(f.Session.OpenedAt)
	}
	return formatDay(f.Session.OpenedAt) + " «" + f.Session.Title + "»"
}

// sameMeeting reports whether two files describe the same meeting. The same date or the same title is enough, because a
// correction is unlikely to change both.
func sameMeeting(a, b *File) bool {
	if formatDay(a.Session.OpenedAt) == formatDay(b.Session.OpenedAt) {
		return true
	}
	if a.Session.Title != "" && b.Session.Title != "" {
		return normalizeName(a.Session.Title) == normalizeName(b.Session.Title)
	}

	// A title is missing, so compare the agendas. They must share an item, or both be empty.
	if len(a.Items) == 0 && len(b.Items) == 0 {
		return true
	}

	return slices.ContainsFunc(a.Items, func(itemA Item) bool {
		return slices.ContainsFunc(b.Items, func(itemB Item) bool { return itemA.ID == itemB.ID })
	})
}

// sameName reports whether two names can belong to the same person. They can if every word of the shorter name appears
// in the longer name, as in "Ada" and "Ada Rossi". Typing errors, accents and case are ignored, and an empty name
// matches any name.
func sameName(a, b string) bool {
	shorter, longer := strings.Fields(normalizeName(a)), strings.Fields(normalizeName(b))
	if len(shorter) > len(longer) {
		shorter, longer = longer, shorter
	}

	for _, word := range shorter {
		isSimilar := func(other string) bool {
			return alphabet.Distance(word, other) <= allowedTypos(min(len(word), len(other)))
		}
		if !slices.ContainsFunc(longer, isSimilar) {
			return false
		}
	}

	return true
}

func normalizeName(s string) string {
	removeAccents := transform.Chain(norm.NFD, runes.Remove(runes.In(unicode.Mn)), norm.NFC)
	plain, _, err := transform.String(removeAccents, strings.ToLower(s))
	if err != nil {
		return s
	}

	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	return strings.Join(strings.FieldsFunc(plain, isSeparator), " ")
}

// Text returns the prompt that asks the author to confirm an import conflict, in Italian (lang "it") or English. The
// prompt quotes the recorded value (Was) and the file's value (Is).
func (q Question) Text(lang string) string {
	return formatMessage(lang, "question/"+string(q.Kind), map[string]string{"id": q.ID, "was": q.Was, "is": q.Is})
}
