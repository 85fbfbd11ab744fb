package minutes

import (
	"encoding/json"
	"slices"
)

// Source is a questionnaire or a focus group that prepared an item (docs/rules/asking.md).
type Source struct {
	ID       string     `json:"id"` // unique within the item
	Kind     SourceKind `json:"kind"`
	Title    string     `json:"title,omitempty"`
	ClosedOn Day        `json:"closed_on,omitempty"` // "" = before the session
	// Asked counts the people who got the questions, or were at the focus group; nil = unknown.
	Asked *HeadCount `json:"asked,omitempty"`
	// Answered counts the people who answered, or spoke in the focus group.
	Answered Answered `json:"answered"`
	// AnsweredAtLeast has the constituencies of some of them, if Answered is only a total.
	AnsweredAtLeast *HeadCount     `json:"answered_at_least,omitempty"`
	EmployedUsers   *EmployedUsers `json:"employed_users,omitempty"`
	// Respondents are the participants among those who answered with their name.
	Respondents []string         `json:"respondents,omitempty"`
	Questions   []SourceQuestion `json:"questions,omitempty"`
	Reply       *SourceReply     `json:"reply,omitempty"` // nil = not stated
}

// SourceKind is the kind of a source.
type SourceKind string

const (
	SourceQuestionnaire SourceKind = "questionnaire"
	SourceFocusGroup    SourceKind = "focus_group"
)

var sourceKinds = []SourceKind{SourceQuestionnaire, SourceFocusGroup}

// Answered is the number of people who answered. By has all of them by constituency, or is nil.
type Answered struct {
	Total int64
	By    HeadCount
}

// MarshalJSON writes one number, or numbers by constituency.
func (a Answered) MarshalJSON() ([]byte, error) {
	if a.By == nil {
		return json.Marshal(a.Total)
	}
	return json.Marshal(a.By.withFileKeys())
}

// EmployedUsers counts the users of a source whom the department employs. They are not users in the strict sense.
type EmployedUsers struct {
	Asked    int64  `json:"asked,omitempty"`
	Answered *int64 `json:"answered,omitempty"` // only with Answered.By
}

// SourceQuestion is a question with its totals. One without Options and Ratings asked for a text or a number.
type SourceQuestion struct {
	Text string `json:"text"`
	// Several is true if people could choose several options.
	Several bool `json:"several,omitempty"`
	// Answered is the number of people who answered it; 0 = see respondentCount.
	Answered    int64          `json:"answered,omitempty"`
	Options     []SourceOption `json:"options,omitempty"`
	NoneOfThese Count          `json:"none_of_these,omitempty"` // only with Several
	// Ratings counts the five degrees, from "totally disagree" to "fully agree".
	Ratings []Count `json:"ratings,omitempty"`
}

// SourceOption is an option with the number of people who chose it.
type SourceOption struct {
	Title  string `json:"title"`
	People Count  `json:"people,omitempty"`
}

// Count is a number of people, or a word that replaces a number which would expose them.
type Count int64

// The words among the counts.
const (
	FewOrNone Count = -1 // no respondent or one
	AlmostAll Count = -2 // all respondents or all but one
)

var countWords = map[Count]string{FewOrNone: "few_or_none", AlmostAll: "almost_all"}

// MarshalJSON writes the number or the word.
func (c Count) MarshalJSON() ([]byte, error) {
	if c < 0 {
		return json.Marshal(countWords[c])
	}
	return json.Marshal(int64(c))
}

// SourceReply is what the group told the respondents that it will do with the answers.
type SourceReply struct {
	Outcome Reply  `json:"outcome"`
	Text    string `json:"text,omitempty"`
	Due     Day    `json:"due,omitempty"`
	GivenOn Day    `json:"given_on,omitempty"` // "" = by the end of the session
}

// counts returns the counts of a question in the order of its options.
func (q *SourceQuestion) counts() []Count {
	counts := slices.Clone(q.Ratings)
	for _, o := range q.Options {
		counts = append(counts, o.People)
	}

	if q.Several {
		counts = append(counts, q.NoneOfThese)
	}

	return counts
}

// sum adds the counts that are numbers. exact is false if there are words among them.
func (q *SourceQuestion) sum() (people int64, exact bool) {
	exact = true
	for _, c := range q.counts() {
		if c < 0 {
			exact = false
		} else {
			people += int64(c)
		}
	}
	return people, exact
}

// respondentCount returns how many people answered a question, or 0 if the file has no totals of it. Unless stated, it
// is the sum of the counts, or with several options all respondents of the source.
func (q *SourceQuestion) respondentCount(source *Source) int64 {
	people, exact := q.sum()
	switch {
	case q.Answered > 0:
		return q.Answered
	case !exact || (q.Several && people > 0):
		return source.Answered.Total
	}

	return people
}

// isComplete reports whether the constituency of every respondent is known. It is false if more respondents lack one
// than were asked without one, because the extra respondents may belong to any constituency.
func (s *Source) isComplete() bool {
	return s.Answered.By != nil && (s.Asked == nil || s.Answered.By[""] <= s.Asked.count(""))
}

// countedSources returns the sources of an item that were closed before the voting on a decision opened.
func (item *Item) countedSources(d *Decision) []Source {
	return slices.DeleteFunc(slices.Clone(item.Sources), func(s Source) bool {
		return d.Sources != nil && !slices.Contains(*d.Sources, s.ID)
	})
}

// closedOnSessionDay reports whether a source closed on a day of the session, so that their order is unknown.
func (f *File) closedOnSessionDay(s Source) bool { return s.ClosedOn >= toDay(f.Session.OpenedAt) }

// RemoveCapacities removes the constituency of each participant, and the data of sources that would reveal the
// constituencies of named respondents.
func (f *File) RemoveCapacities() {
	for i := range f.Participants {
		f.Participants[i].Constituency, f.Participants[i].EmployedByDepartment = "", false
	}

	for _, item := range f.Items {
		for i := range item.Sources {
			s := &item.Sources[i]
			s.Answered.By, s.EmployedUsers, s.Respondents = nil, nil, nil
		}
	}
}
