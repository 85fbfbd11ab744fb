package firstpagetext

import (
	"cmp"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/outcometext"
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

// Answered returns the number of requests that got any answer.
func Answered(counts *apiv1.RequestCounts) uint32 {
	return counts.GetYes() + counts.GetInPart() + counts.GetNo() + counts.GetQuestionsAnswered()
}

// AnswersSentence says how many requests the management answered. It returns "" if none was sent.
func (w Writer) AnswersSentence(counts *apiv1.RequestCounts) string {
	if Answered(counts) == 0 {
		return w.count("page/first-answered-none", counts.GetSent())
	}
	return w.say("page/first-answered", "n", Answered(counts), "all", counts.Sent)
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

// Proposals says what came of the service users' own proposals. It is empty without items, or if it is withheld.
func (w Writer) Proposals(page *apiv1.FirstPage) string {
	all := page.GetProposals()
	return join(" ", w.proposalCounts(all), w.count("page/first-proposals-unattributed", all.GetUnattributed()))
}

func (w Writer) proposalCounts(all *apiv1.UsersProposals) string {
	if all.GetRaised() == 0 {
		return w.count("page/first-proposals-none", all.GetAllItems())
	}

	raised := w.say("page/first-proposals-theirs", "n", all.Raised, "all", all.AllItems)
	if all.AllItems == 0 { // an earlier signed file
		raised = w.count("page/first-proposals-raised", all.Raised)
	}
	rest := all.Raised - min(all.Raised, all.Passed+all.Failed)
	return raised + ": " + join(", ", w.count("page/first-proposals-passed", all.Passed),
		w.count("page/first-proposals-failed", all.Failed), w.count("page/first-proposals-open", rest)) + "."
}
