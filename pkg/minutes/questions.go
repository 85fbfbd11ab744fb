package minutes

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
	"golang.org/x/text/unicode/norm"
)

// A short id stands for one person, and a session id for one meeting. Authors often copy their last file, and then
// reuse ids for other people or meetings. The import asks the author about that before it records anything.

// QuestionKind is the kind of a question.
type QuestionKind string

const (
	OtherPerson QuestionKind = "other-person" // a known short id has another name: is it the same person?
	// A known session id has another day and another title: does the file replace that meeting?
	OtherMeeting QuestionKind = "other-meeting"
)

// Question is a question that only the author of a file can answer. Was and Is contain names or titles, so they must
// not be logged.
type Question struct {
	Kind    QuestionKind
	Path    string // path in the file
	ID      string // id of the participant or of the session
	Was, Is string // a name, or day and title, as recorded and in the file
}

// Answers are the author's answers.
type Answers struct {
	SamePerson []string // short ids of people who now have another name
	Replace    bool     // the file replaces the recorded meeting with the same id
}

// Questions compares a file with the record and returns the questions that the author must answer first.
func Questions(f *File, recorded *Recorded, answers Answers) []Question {
	var questions []Question
	for i, participant := range f.Participants {
		member, known := recorded.Members[participant.ID]
		if known && !sameName(member.Name, participant.Name) && !slices.Contains(answers.SamePerson, participant.ID) {
			path := "participants[" + strconv.Itoa(i) + "]"
			questions = append(questions, Question{
				Kind: OtherPerson, Path: path, ID: participant.ID, Was: member.Name, Is: participant.Name,
			})
		}
	}

	if session := recorded.Session; session != nil && !answers.Replace && !sameMeeting(f, session) {
		questions = append(questions, Question{
			Kind: OtherMeeting, Path: "session", ID: f.Session.ID, Was: dayAndTitle(session), Is: dayAndTitle(f),
		})
	}

	return questions
}

func formatDay(t time.Time) string { return t.In(italianTime()).Format(time.DateOnly) }

func dayAndTitle(f *File) string {
	if f.Session.Title == "" {
		return formatDay(f.Session.OpenedAt)
	}
	return formatDay(f.Session.OpenedAt) + " «" + f.Session.Title + "»"
}

// sameMeeting reports whether two files are about the same meeting. A correction changes the day or the title, but
// not both. Without titles, the meetings must share an item.
func sameMeeting(a, b *File) bool {
	if formatDay(a.Session.OpenedAt) == formatDay(b.Session.OpenedAt) {
		return true
	}
	if a.Session.Title != "" && b.Session.Title != "" {
		return normalizeName(a.Session.Title) == normalizeName(b.Session.Title)
	}

	if len(a.Items) == 0 && len(b.Items) == 0 {
		return true
	}

	return slices.ContainsFunc(a.Items, func(x Item) bool {
		return slices.ContainsFunc(b.Items, func(y Item) bool { return x.ID == y.ID })
	})
}

// sameName reports whether two names can belong to the same person: one is empty or contains the words of the other
// ("Ada", "Ada Rossi"), ignoring typing errors, accents and case.
func sameName(a, b string) bool {
	short, long := strings.Fields(normalizeName(a)), strings.Fields(normalizeName(b))
	if len(short) > len(long) {
		short, long = long, short
	}

	for _, word := range short {
		isSimilar := func(other string) bool {
			return editDistance(word, other) <= allowedTypos(min(len(word), len(other)))
		}
		if !slices.ContainsFunc(long, isSimilar) {
			return false
		}
	}

	return true
}

// normalizeName removes accents, case and punctuation.
func normalizeName(s string) string {
	removeAccents := transform.Chain(norm.NFD, runes.Remove(runes.In(unicode.Mn)), norm.NFC)
	plain, _, err := transform.String(removeAccents, strings.ToLower(s))
	if err != nil {
		return s
	}

	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	return strings.Join(strings.FieldsFunc(plain, isSeparator), " ")
}

// Text returns the question in "it" or "en".
func (q Question) Text(lang string) string {
	return sentence(lang, "question/"+string(q.Kind), map[string]string{"id": q.ID, "was": q.Was, "is": q.Is})
}
