// Package questionnaire implements the lifecycle of a questionnaire: a group collects people's answers until a closing
// time, and then publishes a reply. docs/rules/asking.md describes the rules.
//
//	OpenQuestionnaire ──► SubmitAnswers … ──► CloseQuestionnaire ──► PublishReply, can be repeated
//	                                      └──► CancelQuestionnaire: no result
//
// Named answers are stored as events. Anonymous answers are kept in a box, an encrypted store of the ballots service,
// until the close. The close then records only what release.go allows readers to see: totals and, if the terms say so,
// a table of individual responses without their respondents ("whole answers").
package questionnaire

import (
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// MostQuestions is the maximum number of questions, and MostOptions the maximum number of options each. Both are
	// high, because each row of an imported LimeSurvey array becomes a question, and there are about 250 countries.
	MostQuestions, MostOptions = 500, 300
	// minOptions is the minimum number of options in a multiple-choice question.
	minOptions = 2
	// OpenFor is an upper limit: a questionnaire can stay open for at most this duration.
	OpenFor = 120 * 24 * time.Hour
	// FewestAsked is a lower limit: an anonymous questionnaire must be sent to at least this many people.
	FewestAsked = 5
	// MostCharacters is an upper limit: an anonymous free-text answer can have at most this many characters.
	MostCharacters = 2000
	// MostTextBytes is an upper limit: one respondent's anonymous free-text answers can total at most this many bytes.
	// A limit is needed because all encrypted responses to a questionnaire are padded to the same length.
	MostTextBytes = 8000
	// scalePoints is the number of points on the scale of agreement.
	scalePoints = 5
	// FewestForTexts is the minimum number of recipients of an anonymous questionnaire that has free-text questions. It
	// applies only if the questionnaire also stores a table of individual responses.
	FewestForTexts = 20
	// MostNumber is an upper limit: the answer to a numeric question can be at most this number.
	MostNumber = 999_999_999
	// NoneOfThese is the code of the implicit option "none of these" in every question that allows several choices.
	NoneOfThese = "0"
)

// Phase is the stage of a questionnaire's lifecycle. Unknown means that it was never opened.
type Phase int

const (
	Unknown Phase = iota
	Open
	Closed
	Cancelled
)

// State is the result of folding a questionnaire's events. It must be changed only through Evolve.
type State struct {
	Phase Phase
	Title decider.Words
	// Sender says who is asking, and Purpose why. ReplyTo is the invitation's reply address. All are optional.
	Sender, Purpose, ReplyTo decider.Words
	// RemindedAt lists the times at which facilitators requested a reminder.
	RemindedAt []time.Time
	// Item is the full id of the agenda item for which the questionnaire collects opinions, or empty.
	Item string
	// Session is the full id of the meeting whose attendees can answer, or empty.
	Session string
	// Repeats is the full id of another questionnaire. It is set if this questionnaire is a rerun of that one.
	Repeats   string
	Questions []Question
	// Terms holds the questionnaire's settings, such as who can answer. They are kept in the form of the opening event.
	Terms *eventv1.QuestionnaireOpened
	// Link is the encrypted secret token in the public link to the questionnaire. It is empty if there is no such link.
	Link decider.Words
	// Participants lists the ids of the group's members who were chosen to receive the questionnaire (recipients.go).
	Participants []string
	// Outside lists the questionnaire's external recipients: people and organisations that are not in the group.
	Outside []Recipient
	// Codes maps a respondent id to the log sequence at which that respondent's latest printed access code was issued.
	Codes    map[string]uint64
	OpenedAt time.Time
	// ClosesAt is the deadline for answers. If the questionnaire was closed early, it is the time of that close.
	ClosesAt time.Time
	// Answers holds the answers by respondent id. It is empty for an anonymous questionnaire.
	Answers map[string][]Answer
	// Respondents lists the keys of Answers in the order in which they first answered.
	Respondents []string
	// submissions holds the details of each respondent's latest submission.
	submissions map[string]submission
	// Closing is the closing event, which holds the published result. It is nil before the close.
	Closing *eventv1.QuestionnaireClosed
	// Rows refers to an encrypted CSV table with one row per anonymous respondent. Only evaluators may read the table.
	// (decider.SealedText is the type of any encrypted text.)
	Rows decider.Words
	// Texts holds the published anonymous free-text answers, by question code.
	Texts map[string][]decider.Words
	// Reply is the group's latest reply to the respondents, or nil.
	Reply     *eventv1.ReplyPublished
	ReplyText decider.Words
	RepliedAt time.Time
	// Themes holds the themes that were identified in the free-text answers, by question code.
	Themes map[string]*Themes
	// BoxReplacedAt is when a version up to 1.8.0 let the questionnaire continue after a restore, or zero.
	BoxReplacedAt time.Time
	// ClosedSeq is the position of the closing event in the event log. A non-anonymous questionnaire can expire without
	// such an event, so the field starts with the position of the opening event as a fallback.
	ClosedSeq uint64
	// CancelledBecause is the reason for a cancellation.
	CancelledBecause decider.Words
	// KeyLost is true if the questionnaire was cancelled because the key that decrypts its anonymous answers was lost.
	KeyLost bool
	// MayHaveResult is true if it was cancelled in a restored record whose original may have a result.
	MayHaveResult bool
}

// Clone returns a copy into which events can be folded without modifying the original.
func (s *State) Clone() *State {
	clone := *s
	clone.Answers = maps.Clone(s.Answers)
	clone.submissions = maps.Clone(s.submissions)
	clone.Respondents = slices.Clone(s.Respondents)
	clone.Texts = maps.Clone(s.Texts)
	clone.Themes = maps.Clone(s.Themes)
	clone.Participants = slices.Clone(s.Participants)
	clone.Outside = slices.Clone(s.Outside)
	clone.Codes = maps.Clone(s.Codes)
	return &clone
}

// RecordsNames reports whether answers are stored with their respondents, so that the group can see who answered what.
func (s *State) RecordsNames() bool {
	return s.Terms.GetAnonymity() == eventv1.Anonymity_ANONYMITY_NAMED
}

// AnswersInBackups reports whether backups hold the answers without names. A questionnaire with totals only that a
// version up to 1.8.0 opened has promised its respondents that no answer can be read after the close.
func (s *State) AnswersInBackups() bool {
	return s.Terms.GetBox().GetInBackups() || s.Terms.GetAnonymity() == eventv1.Anonymity_ANONYMITY_ANONYMOUS
}

// HasEnded reports whether the questionnaire has ended, so that its result can be read. An anonymous questionnaire ends
// only when a command closes it. A non-anonymous one also ends when its deadline passes.
func (s *State) HasEnded(now time.Time) bool {
	if s.Phase == Open && s.RecordsNames() {
		return !now.Before(s.ClosesAt)
	}
	return s.Phase == Closed
}

func (s *State) isOpen(now time.Time) bool { return s.Phase == Open && now.Before(s.ClosesAt) }
