package firstpagetext

import (
	"cmp"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/outcometext"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Answers says what the management did with requests and opinions. A part that would count nothing is empty.
type Answers struct {
	// Stages count those that were sent, answered and done.
	Stages []Stage
	// Rest counts those that ended without an answer or were not sent.
	Rest string
	// Waiting introduces Waits, which are the longest ones.
	Waiting string
	Waits   []Wait
}

// IsEmpty reports whether there is nothing to say.
func (a Answers) IsEmpty() bool { return len(a.Stages) == 0 && a.Rest == "" && a.Waiting == "" }

// Stage is a number with its unit, such as 12 "answers", and its parts, such as "8 yes, 4 no".
type Stage struct {
	Number       uint32
	Unit, Detail string
}

// Wait is a request without an answer.
type Wait struct {
	Quote
	// Length is short, such as "For 9 months".
	Length string
}

// Answers words the requests of a page.
func (w Writer) Answers(page *apiv1.FirstPage) Answers {
	counts := cmp.Or(page.GetRequests(), &apiv1.RequestCounts{})
	answers := Answers{
		Stages: w.stages(counts),
		Rest: join(" ", w.count("page/first-passed-on", counts.PassedOn), w.count("page/first-unanswered", counts.Unanswered),
			w.count("page/first-unsent", counts.Unsent), w.count("page/first-called-off", counts.CalledOff)),
	}

	for _, quote := range page.GetLongestWaits() {
		answers.Waits = append(answers.Waits, Wait{w.Quote(quote), capitalized(w.Waited(quote.At))})
	}
	answers.Waiting = w.count("page/first-waiting", counts.Waiting)
	if w.hasEarlierWaits(page) {
		if answers.Waiting != "" {
			answers.Rest = join(" ", answers.Waiting+".", answers.Rest)
		}
		answers.Waiting = w.say("page/first-longest-waits")
	}
	return answers
}

func (w Writer) hasEarlierWaits(page *apiv1.FirstPage) bool {
	waits := page.GetLongestWaits()
	return len(waits) > int(page.GetRequests().GetWaiting()) || len(waits) > 0 && waits[0].At.AsTime().Before(w.From)
}

// accepted returns the number of requests that were accepted, wholly or in part.
func accepted(counts *apiv1.RequestCounts) uint32 { return counts.GetYes() + counts.GetInPart() }

// Answered returns the number of requests that got any answer.
func Answered(counts *apiv1.RequestCounts) uint32 {
	return counts.GetYes() + counts.GetInPart() + counts.GetNo() + counts.GetQuestionsAnswered()
}

func (w Writer) stages(counts *apiv1.RequestCounts) (stages []Stage) {
	add := func(number uint32, oneKey, otherKey, detail string) {
		if number == 1 {
			otherKey = oneKey
		}
		if number > 0 {
			stages = append(stages, Stage{number, w.say(otherKey), detail})
		}
	}

	add(counts.Sent, "page/first-unit-request", "page/first-unit-requests", "")
	add(Answered(counts), "page/first-unit-answer", "page/first-unit-answers", join(", ",
		w.count("page/first-yes", counts.Yes), w.count("page/first-in-part", counts.InPart),
		w.count("page/first-no", counts.No), w.count("page/first-to-questions", counts.QuestionsAnswered)))

	granted := counts.Yes + counts.InPart
	notDone := granted - min(granted, counts.Done)
	if counts.Done == 0 {
		add(notDone, "page/first-unit-to-do", "page/first-unit-to-dos", "")
	}
	add(counts.Done, "page/first-unit-done", "page/first-unit-dones", w.count("page/first-to-do", notDone))
	return stages
}

// Deed tells a yes from what was done about it, as in "Accepted in part" and "not done yet". answer is a code of
// RequestSummary.answer, or "" if only the label is known. Both results are "" where the label says it all.
func (w Writer) Deed(label decision.Label, answer string) (word, deed string) {
	isInPart := answer == "in_part" || label == decision.LabelAcceptedInPart
	isAccepted := isInPart || answer == "yes" || label == decision.LabelAccepted
	key := deedKeys[label]
	switch {
	case key == "" || !isAccepted || label == decision.LabelDone && !isInPart:
		return "", ""
	case isInPart:
		return outcometext.Label(w.Language, decision.LabelAcceptedInPart), w.say(key)
	}
	return outcometext.Label(w.Language, decision.LabelAccepted), w.say(key)
}

var deedKeys = map[decision.Label]string{
	decision.LabelAccepted: "page/overview-deed-none", decision.LabelAcceptedInPart: "page/overview-deed-none",
	decision.LabelInProgress: "page/overview-deed-begun", decision.LabelOverdue: "page/overview-deed-overdue",
	decision.LabelDone: "page/overview-deed-part",
}

// Waited says how long a request has waited, such as "for 7 months".
func (w Writer) Waited(sentAt *timestamppb.Timestamp) string {
	switch n, inMonths := outcometext.WaitLength(sentAt.AsTime(), w.Now); {
	case inMonths:
		return w.say("page/first-for-months", "n", n)
	case n > 0:
		return w.say("page/first-for-days", "n", n)
	}
	return w.say("page/first-since-today")
}
