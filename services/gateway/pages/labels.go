package pages

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// listedDecision is a decision in a list.
type listedDecision interface {
	GetOutcome() eventv1.Outcome
	GetOptions() uint32
	GetWinners() []string
	GetWinnerTitles() []string
	GetTied() []string
	GetTiedTitles() []string
}

// listedOutcome returns the outcome for a list: the chosen options or the outcome
// of the proposal. It is empty before the result.
func (l locale) listedOutcome(d listedDecision) Line {
	titles := func(ids, called []string) Line { return ownWords(l.list(apiv1.Titles(ids, called))) }
	switch {
	case len(d.GetWinners()) > 0:
		return titles(d.GetWinners(), d.GetWinnerTitles())
	case len(d.GetTied()) > 0:
		return append(plain(l.say("page/level")+" "), titles(d.GetTied(), d.GetTiedTitles())...)
	case d.GetOptions() > 0 && d.GetOutcome() == eventv1.Outcome_OUTCOME_REJECTED:
		return l.Plain("page/chosen-nothing")
	}

	return plain(l.label(d.GetOutcome()))
}

// wordsGone maps the reason why words are missing to its text.
var wordsGone = map[apiv1.WordsGone]string{
	apiv1.WordsGone_WORDS_GONE_WITHDRAWN: "page/words-withdrawn", apiv1.WordsGone_WORDS_GONE_HIDDEN: "page/words-hidden", apiv1.WordsGone_WORDS_GONE_WITHHELD: "page/words-withheld",
	apiv1.WordsGone_WORDS_GONE_OF_GROUP: "page/words-of-group", apiv1.WordsGone_WORDS_GONE_FORGOTTEN: "page/words-forgotten",
}

// inLanguage chooses between an Italian and an English text.
func (l locale) inLanguage(it, en string) string {
	if l == "en" {
		return en
	}
	return it
}

// enumValue is an enum value read from the API's descriptors.
type enumValue struct {
	of protoreflect.EnumDescriptor
	n  protoreflect.EnumNumber
}

func (v enumValue) Descriptor() protoreflect.EnumDescriptor { return v.of }
func (v enumValue) Type() protoreflect.EnumType             { return nil }
func (v enumValue) Number() protoreflect.EnumNumber         { return v.n }

// roleOrder lists the roles in the order of charts and tables.
var roleOrder = []string{"decisive", "consultative", "none", "other"}

// decimals formats a number with the decimal separator of the language.
func (l locale) decimals(number string) string {
	if l == "en" {
		return number
	}
	return strings.ReplaceAll(number, ".", ",")
}

// sessionStart returns when a session began or is planned to begin; nil if neither is known.
func sessionStart(s *apiv1.SessionSummary) *timestamppb.Timestamp {
	if s.OpenedAt != nil {
		return s.OpenedAt
	}
	return s.StartsAt
}

// enumLabel is label for a value that was read by reflection.
func (l locale) enumLabel(enum protoreflect.EnumDescriptor, number protoreflect.EnumNumber) string {
	return l.label(enumValue{enum, number})
}

// constituencies lists the names of constituencies.
func (l locale) constituencies(codes []string) string {
	var names []string
	for _, code := range codes {
		names = append(names, l.constituency(code))
	}
	return l.list(names)
}

// users returns the name of a definition of users: evidence.Broad or, by default, evidence.Strict.
func (l locale) users(definition string) string {
	if definition == evidence.Broad {
		return l.say("page/users-broad")
	}
	return l.say("page/users-strict")
}

// missingWords says why the words of a contribution are missing; "" if they are not.
func (l locale) missingWords(reason apiv1.WordsGone) string {
	if key := wordsGone[reason]; key != "" {
		return l.say(key)
	}
	return ""
}

// scaleDegrees are the texts of the degrees of a scale, by the code of the option.
var scaleDegrees = map[string]string{
	"1": "page/ask-degree-1", "2": "page/ask-degree-2", "3": "page/ask-degree-3",
	"4": "page/ask-degree-4", "5": "page/ask-degree-5",
}

// scaleDegree returns the name of a degree of a scale.
func (l locale) scaleDegree(code string) string { return l.say(scaleDegrees[code]) }

// roleValues returns the roles as the values of a column in a file.
func roleValues() (values []export.Value) {
	for _, code := range roleOrder {
		values = append(values, export.Value{Code: code, Labels: export.LabelsFor("role/" + code)})
	}
	return values
}

// DepartmentName returns the name of a department, with what tells it from others of the same name.
func DepartmentName(w *apiv1.WorkspaceView) string { return export.DepartmentName(w) }
