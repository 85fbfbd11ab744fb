package minutes

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/decisions"
)

func outcomeList(outcomes []doc.Fact) []doc.Block {
	if len(outcomes) == 0 {
		return nil
	}
	return []doc.Block{{Facts: outcomes, AreOutcomes: true}}
}

// outcomes lists each task below the outcome that it belongs to, and the other tasks last.
func (b builder) outcomes(item *apiv1.ItemView) (outcomes []doc.Fact) {
	if item.Miscounts > 0 {
		outcomes = append(outcomes, b.Fact("outcome/struck", b.Say("page/miscounted")))
	}
	for _, view := range item.Decisions {
		if view.Phase != apiv1.DecisionPhase_DECISION_PHASE_STRUCK {
			outcomes = append(outcomes, b.decisionOutcome(view))
			outcomes = append(outcomes, b.tasks(decisionWording(view), func(task *apiv1.TaskView) bool {
				return task.Decision == view.Id && view.Id != ""
			})...)
		}
	}

	outcomes = append(outcomes, b.tasks("", func(task *apiv1.TaskView) bool {
		return task.Item == item.Id && item.Id != "" && !b.isOwnOutcome(task.Decision)
	})...)
	if item.Postponed {
		outcomes = append(outcomes, b.Fact("page/outcome-postponed", b.Say("page/postponed-what")))
	}

	return outcomes
}

func (b builder) outcomeWords(view *apiv1.DecisionView) outcometext.Words {
	summary, recordedBy := b.atClose(view)
	names := outcometext.Names{RecordedBy: b.shownName(recordedBy)}

	// A request beside a name quotes that member.
	if quote := b.Quote(view.AskedBy, decisionWording(view)); len(quote) > 0 && quote[0].Verbatim {
		names.AskedBy = b.shownName(view.AskedBy)
	}

	words := b.wordsAfterLabel(summary, names)
	if b.isOnlyAsked(summary) {
		words.Label, words.Course = b.Say("page/minutes-request"), ""
	}

	printsTheDay := func(task *apiv1.TaskView) bool {
		return task.Decision == view.Id && task.Due == summary.GetDue() && b.printsTask(task)
	}
	if b.statesOnlyItsMeeting() && summary.GetDueOfTask() && summary.DoneAt == nil &&
		slices.ContainsFunc(b.input.Session.GetTasks(), printsTheDay) {
		words.Result = ""
	}
	return words
}

func (b builder) decisionOutcome(view *apiv1.DecisionView) doc.Fact {
	renderer := b.renderer(view)
	wording := doc.Line{{Text: decisionWording(view), Verbatim: true, Strong: hasResult(view)}}
	if !hasResult(view) {
		why := doc.Line{{Text: b.whyUndecided(renderer), Quiet: true}}
		if tied := renderer.TiedOptions(); tied != nil {
			why = why.Add(" ", tied...).Add(".")
		}
		if marks := b.lateChangesOfOutcome(view); marks != "" && b.isFormal() {
			why = why.Add(" ", doc.Piece{Text: marks, Quiet: true})
		}
		return b.FactLines("page/outcome-open", []doc.Line{wording, why})
	}

	words := b.outcomeWords(view)
	fact := doc.Fact{Name: words.Label, Values: []doc.Line{wording}}
	if len(view.Options) > 0 {
		fact.Values = append(fact.Values, renderer.Result())
	}
	fact.Values = append(fact.Values, b.chosenPassages(view)...)

	voteKey, sentences := b.howDecided(renderer)
	isRequest := view.Summary.GetKind() == string(decision.KindRequest)
	if b.isFormal() && isRequest && voteKey == "page/outcome-yes" { // the label "Approved" would read as the answer
		sentences = slices.Insert(sentences, 0, b.Say("page/request-approved"))
	} else if voteKey != "" {
		fact.Name = b.Say(voteKey)
		summary, _ := b.atClose(view)
		sentences = append(sentences, asSentence(b.laterState(summary)))
	}
	sentences = append(sentences, words.Whose, words.Course, b.quoted(words.Reason), words.Result)
	sentences = append(sentences, b.lateChangesOfOutcome(view))
	if view.Contested {
		sentences = append(sentences, b.Say("page/contested"))
	}

	if details := joinSentences(sentences...); details != "" {
		fact.Values = append(fact.Values, doc.Line{{Text: details, Quiet: true}})
	}
	return fact
}

func (b builder) chosenPassages(view *apiv1.DecisionView) []doc.Line {
	if !view.PassagesChosen || view.Proposal == "" {
		return nil
	}
	return []doc.Line{b.Plain("page/passage-decided").Add(" ", doc.UserText(view.Proposal)...)}
}

// howDecided returns no key if there was no vote.
func (b builder) howDecided(renderer decisions.Builder) (voteKey string, sentences []string) {
	view := renderer.Decision
	switch method := view.Charter.GetRule().GetMethod(); {
	case method == eventv1.Method_METHOD_AGREEMENT:
		return "", []string{b.Say("page/nobody-against"), b.membersAnswers(view.Answers)}
	case method == eventv1.Method_METHOD_ELSEWHERE, view.Phase == apiv1.DecisionPhase_DECISION_PHASE_ASKED:
		return "", nil
	}

	totals := renderer.ShownTally()
	sentences = []string{
		renderer.SecrecyNote(), totals, b.proxyNote(view, totals), renderer.DoubleBallotNote(), asSentence(renderer.OutcomeReason()),
	}
	if view.ShowOfHands && view.StatedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		sentences = []string{b.Say("page/vote-without-totals")}
	}
	switch {
	case len(view.Options) > 0:
		return "page/outcome-chosen", sentences
	case view.Outcome == eventv1.Outcome_OUTCOME_REJECTED:
		return "page/outcome-no", sentences
	case totals == "" && len(view.Ballots) == 0 && view.Box == nil,
		view.Summary.GetKind() == string(decision.KindOutside):
		return "", sentences
	}
	return "page/outcome-yes", sentences
}

// proxyNote explains why the totals have more votes than people came. It names no one, like the totals.
func (b builder) proxyNote(view *apiv1.DecisionView, totals string) string {
	if totals == "" || b.input.Session.GetMinutesFrame().GetEdition() < edition.AsSaid {
		return ""
	}

	represented := 0
	for _, elector := range view.Electors {
		isHers := func(ballot *eventv1.BallotCast) bool { return ballot.Participant == elector.Participant }
		mayBeCounted := len(view.Ballots) == 0 || slices.ContainsFunc(view.Ballots, isHers) // a secret vote lists none
		if elector.Proxy != nil && decision.CanVote(elector.Standing) && !elector.Recused && mayBeCounted {
			represented++
		}
	}

	if represented == 0 {
		return ""
	}
	return b.Say("page/by-proxy", "n", represented)
}

func (b builder) membersAnswers(answers *eventv1.AgreementAnswers) string {
	switch {
	case answers.GetDenied() > 0:
		return b.Say("page/answers-denied", "confirmed", answers.GetConfirmed(), "denied", answers.GetDenied())
	case answers.GetConfirmed() > 0:
		return b.Say("page/answers-confirmed", "n", answers.GetConfirmed())
	case answers.GetAnyDenied():
		return b.Say("page/answers-some-denied")
	}
	return ""
}

func (b builder) whyUndecided(renderer decisions.Builder) string {
	if renderer.Decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return renderer.State()
	}

	why := strings.TrimSpace(b.Label(renderer.Decision.Outcome) + ". " + asSentence(renderer.OutcomeReason()))
	return strings.TrimSpace(why + " " + renderer.SecrecyNote())
}

// tasks lists who does what by when. It does not repeat the wording of the outcome above.
func (b builder) tasks(wordingAbove string, matches func(*apiv1.TaskView) bool) (tasks []doc.Fact) {
	for _, task := range b.input.Session.GetTasks() {
		if !matches(task) || !b.printsTask(task) {
			continue
		}

		line := b.taskLine(task)
		if task.Text == wordingAbove {
			line = doc.Plain(b.whoAndWhen(task))
		}
		tasks = append(tasks, b.FactLines("page/outcome-task", []doc.Line{line}))
	}
	return tasks
}

func (b builder) printsTask(task *apiv1.TaskView) bool {
	return task.Text != "" && task.End != eventv1.TaskEnd_TASK_END_DROPPED && !b.isEarlier(task)
}

// isEarlier reports whether a task is from another meeting. An open session's view has those too.
func (b builder) isEarlier(task *apiv1.TaskView) bool {
	return b.input.Session.GetSession().GetOpenedAt() != nil &&
		slices.ContainsFunc(b.input.Session.OpenPoints, func(point *apiv1.OpenPoint) bool {
			return point.Task != nil && point.Task.Number == task.Number && task.Session != b.input.Session.Session.Id
		})
}

func (b builder) taskLine(task *apiv1.TaskView) doc.Line {
	return doc.UserText(asSentence(task.Text)).Add(" " + b.whoAndWhen(task))
}

func (b builder) whoAndWhen(task *apiv1.TaskView) string {
	who := b.Say("page/task-nobody")
	if len(task.Others) > 0 {
		var names []string
		for _, id := range doc.TaskPeople(task) {
			names = append(names, b.Name(id))
		}
		who = capitalized(b.listPeople(names, 0))
	} else if task.Participant != "" {
		who = b.nameAtStart(task.Participant)
	}

	if task.Due != "" {
		who += ", " + b.Say("page/task-due", "day", b.FormatDay(task.Due))
	}
	return who + "."
}

func (b builder) emptyItemText(item *apiv1.ItemView) string {
	switch {
	case len(item.Contributions) > 0, item.ReachedAt != nil && b.lacksTimesOfEntries():
		return b.Say("page/words-not-written")
	case item.ReachedAt != nil:
		return b.Say("page/reached", "time", doc.FormatClock(item.ReachedAt))
	}

	// Not every meeting records when it begins an item.
	recordsProgress := slices.ContainsFunc(b.input.Session.GetItems(), func(other *apiv1.ItemView) bool {
		return other.ReachedAt != nil
	})
	if b.input.Session.GetSession().GetClosedAt() != nil && recordsProgress {
		return b.Say("page/not-reached")
	}
	return b.Say("page/nothing-written")
}

func (b builder) staysOpen() doc.Fact {
	var lines []doc.Line
	for _, item := range b.input.Session.GetItems() {
		if item.Unfinished {
			lines = append(lines, doc.UserText(item.Title))
		}
		if !b.statesOnlyItsMeeting() {
			lines = append(lines, b.waitingRequests(item)...)
		}
	}

	if b.statesOnlyItsMeeting() {
		return b.FactLines("page/unfinished-items", lines)
	}
	return b.FactLines("page/stays-open", lines)
}

func (b builder) waitingRequests(item *apiv1.ItemView) (lines []doc.Line) {
	for _, view := range item.Decisions {
		summary, _ := b.atClose(view)
		label := outcometext.LabelOf(summary)
		if label == decision.LabelWaiting || label == decision.LabelUnsent && !summary.Request.GetDormant() {
			line := doc.Plain(b.outcomeWords(view).Label+":").Add(" ", doc.UserText(b.decisionTitle(view))...)
			lines = append(lines, line)
		}
	}
	return lines
}
