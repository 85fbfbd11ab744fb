package minutesfile

import (
	"encoding/json"
	"slices"
)

// Source is a source of opinions on an agenda item: a questionnaire or a focus group. See docs/rules/asking.md.
type Source struct {
	ID       string     `json:"id"` // unique within the item
	Kind     SourceKind `json:"kind"`
	Title    string     `json:"title,omitempty"`
	ClosedOn Day        `json:"closed_on,omitempty"` // "" = before the session
	// Asked counts the people who received the questionnaire or attended the focus group. It is nil if that is unknown.
	Asked *HeadCount `json:"asked,omitempty"`
	// Answered counts the people who answered the questionnaire or spoke in the focus group.
	Answered Answered `json:"answered"`
	// AnsweredAtLeast is the minimum number of respondents in each stakeholder group. A file gives it if the exact
	// numbers are unknown.
	AnsweredAtLeast *HeadCount     `json:"answered_at_least,omitempty"`
	EmployedUsers   *EmployedUsers `json:"employed_users,omitempty"`
	// Respondents are the ids of the session's participants who answered under their own name.
	Respondents []string         `json:"respondents,omitempty"`
	Questions   []SourceQuestion `json:"questions,omitempty"`
	Reply       *SourceReply     `json:"reply,omitempty"`
}

// SourceKind says whether a Source is a questionnaire or a focus group.
type SourceKind string

const (
	SourceQuestionnaire SourceKind = "questionnaire"
	SourceFocusGroup    SourceKind = "focus_group"
)

var sourceKinds = []SourceKind{SourceQuestionnaire, SourceFocusGroup}

// Answered holds respondent counts: how many people answered a questionnaire or spoke in a focus group.
type Answered struct {
	// Total is the number of people who answered.
	Total int64
	// By is the number of respondents per stakeholder group (constituency). It is nil if only the total is known.
	By HeadCount
}

// MarshalJSON writes an object with a number for each constituency if these are known, and otherwise the total.
func (a Answered) MarshalJSON() ([]byte, error) {
	if a.By == nil {
		return json.Marshal(a.Total)
	}
	return json.Marshal(a.By.withFileKeys())
}

// EmployedUsers counts the service users in a questionnaire or focus group who are also employees of the department.
// Statistics under the strict definition of service users exclude them.
type EmployedUsers struct {
	// Asked is the number of employed service users who were asked.
	Asked int64 `json:"asked,omitempty"`
	// Answered is how many employed service users responded. It requires respondent counts per stakeholder group.
	Answered *int64 `json:"answered,omitempty"`
}

// SourceQuestion is one question of a questionnaire, with its answer counts. A question with neither Options nor
// Ratings asked for free text or a number.
type SourceQuestion struct {
	Text string `json:"text"`
	// Several is true if a respondent may pick several options (multiple choice).
	Several bool `json:"several,omitempty"`
	// Answered is the number of people who answered this question, or 0 if the file omits that number.
	Answered    int64          `json:"answered,omitempty"`
	Options     []SourceOption `json:"options,omitempty"`
	NoneOfThese Count          `json:"none_of_these,omitempty"` // people who chose no option; only with Several
	// Ratings has the number of answers for each of the five points of the scale, from "totally disagree" to "fully
	// agree".
	Ratings []Count `json:"ratings,omitempty"`
}

// SourceOption is an answer option in a questionnaire or focus group (a Source), with the number of people who chose
// it.
type SourceOption struct {
	Title string `json:"title"`
	// People is a head count: how many respondents chose the option.
	People Count `json:"people,omitempty"`
}

// Count is a number of respondents. A negative value is a placeholder for a number that is masked because it could
// identify a respondent.
type Count int64

// The placeholders for masked counts.
const (
	FewOrNone Count = -1 // no respondent or one
	AlmostAll Count = -2 // hidden for privacy: all respondents or all but one
)

// keywordByMaskedCount has the words that stand for masked counts in a minutes file.
var keywordByMaskedCount = map[Count]string{FewOrNone: "few_or_none", AlmostAll: "almost_all"}

// MarshalJSON writes a number, or the word for a masked count, such as "almost_all".
func (c Count) MarshalJSON() ([]byte, error) {
	if c.isMasked() {
		return json.Marshal(keywordByMaskedCount[c])
	}
	return json.Marshal(int64(c))
}

// isMasked reports whether c is a sentinel that hides the real number for privacy. All sentinels are negative.
func (c Count) isMasked() bool { return c < 0 }

// SourceReply is a working group's reply to the respondents of a questionnaire or focus group (a Source). It says what
// the group will do with their answers.
type SourceReply struct {
	// Outcome is the group's verdict on the questionnaire results: accepted, partly accepted or refused.
	Outcome Reply  `json:"outcome"`
	Text    string `json:"text,omitempty"`
	// Due is the day by which the group will act, if it named one.
	Due     Day `json:"due,omitempty"`
	GivenOn Day `json:"given_on,omitempty"` // date of the reply; if empty, no later than the end of the meeting
}

func (q *SourceQuestion) counts() []Count {
	counts := slices.Clone(q.Ratings)
	for _, option := range q.Options {
		counts = append(counts, option.People)
	}

	if q.Several {
		counts = append(counts, q.NoneOfThese)
	}

	return counts
}

// sumCounts adds up the question's answer counts. It skips counts that are masked for privacy; isExact is then false.
func (q *SourceQuestion) sumCounts() (sum int64, isExact bool) {
	isExact = true
	for _, count := range q.counts() {
		if count.isMasked() {
			isExact = false
		} else {
			sum += int64(count)
		}
	}
	return sum, isExact
}

// respondentCount returns the number of people who answered the question, or 0 if the file has no counts for it. If the
// file omits the number, it is derived from the counts of the options.
func (q *SourceQuestion) respondentCount(source *Source) int64 {
	if q.Answered > 0 {
		return q.Answered
	}

	// The sum of the answers equals the number of respondents, except with hidden counts or multiple choice.
	sum, isExact := q.sumCounts()
	if !isExact || (q.Several && sum > 0) {
		return source.Answered.Total
	}

	return sum
}

func (s *Source) hasFullBreakdown() bool {
	if s.Answered.By == nil {
		return false
	}
	// Suppose that 2 invitees but 5 respondents have no known constituency. The other 3 could belong to any
	// constituency.
	return s.Asked == nil || s.Answered.By[unknownConstituency] <= s.Asked.count(unknownConstituency)
}

// sourcesFor returns all of the item's sources if d.Sources is nil.
func (item *Item) sourcesFor(d *Decision) []Source {
	return slices.DeleteFunc(slices.Clone(item.Sources), func(s Source) bool {
		return d.MemberRequest || d.Sources != nil && !slices.Contains(*d.Sources, s.ID)
	})
}

// closedOnOrAfterSessionDay reports whether the questionnaire or focus group s closed on or after the session's first
// day. Only its closing date is known, so it may then have closed before or after a vote.
func (f *File) closedOnOrAfterSessionDay(s Source) bool {
	return s.ClosedOn >= toDay(f.Session.OpenedAt)
}
