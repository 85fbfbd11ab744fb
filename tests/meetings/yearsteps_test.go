package meetings

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/peoplecall"
	. "tavolo/internal/systemtest"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// yearStep is something that a group does. play tells both the server and the model, or returns false if the step does
// not apply now.
type yearStep struct {
	name string
	// cards is how often the step is in the deck.
	cards int
	play  func(*drawnYear) bool
}

var stepsInMeetings = []yearStep{
	{"decide", 3, func(y *drawnYear) bool { return y.agree(outcomeTerms{kind: groupDecision}) != nil }},
	{"ask the management", 5, func(y *drawnYear) bool { return y.agree(y.drawRequest(groupRequest)) != nil }},
	{"ask another body", 1, func(y *drawnYear) bool {
		return y.agree(outcomeTerms{kind: groupRequest, otherBody: otherBody}) != nil
	}},
	{"ask a question", 1, func(y *drawnYear) bool { return y.agree(outcomeTerms{kind: groupRequest, openQuestion: true}) != nil }},
	{"one member asks", 2, func(y *drawnYear) bool { return y.agree(y.drawRequest(memberRequest)) != nil }},
	{"others decided", 2, func(y *drawnYear) bool { return y.agree(y.drawOutside()) != nil }},
	{"vote on a decision", 1, func(y *drawnYear) bool { return y.vote(outcomeTerms{kind: groupDecision}, true) }},
	{"vote on a request", 1, func(y *drawnYear) bool { return y.vote(y.drawRequest(groupRequest), true) }},
	{"vote on what one person decides", 1, func(y *drawnYear) bool { return y.vote(outcomeTerms{kind: outsideDecision, heard: true}, true) }},
	{"vote a request down", 1, func(y *drawnYear) bool { return y.vote(y.drawRequest(groupRequest), false) }},
	{"ask the room again", 2, (*drawnYear).replaceOutcome},
	{"take an outcome back", 1, (*drawnYear).takeOutcomeBack},
	{"remove an item", 1, (*drawnYear).removeItem},
	{"hand over", 3, (*drawnYear).handOver},
	{"write down an answer", 4, (*drawnYear).writeAnswer},
	{"write down what the management has answered itself", 1, (*drawnYear).writeAnswerTooLate},
	{"not yet", 2, (*drawnYear).writeNotYet},
	{"stop waiting", 1, (*drawnYear).stopWaiting},
	{"done", 2, (*drawnYear).writeDone},
	{"tap another answer", 2, (*drawnYear).tapAnotherAnswer},
	{"undo a step", 2, (*drawnYear).undoStep},
	{"add a task", 5, (*drawnYear).addTask},
	{"review a task", 3, (*drawnYear).reviewTask},
	{"undo a review", 1, (*drawnYear).undoReview},
	{"approve minutes", 1, (*drawnYear).approveMinutes},
}

var stepsBetweenMeetings = []yearStep{
	{"hand over between meetings", 3, (*drawnYear).handOver},
	{"the management answers", 4, func(y *drawnYear) bool { return y.answerAsManagement(false) }},
	{"the management corrects an answer", 2, func(y *drawnYear) bool { return y.answerAsManagement(true) }},
	{"the management says not yet", 1, (*drawnYear).sayNotYetAsManagement},
	{"write down an answer between meetings", 1, (*drawnYear).writeAnswer},
	{"correct an answer", 1, (*drawnYear).correctAnswer},
	{"a member joins for the management", 1, (*drawnYear).nameManager},
	{"finish a task", 2, func(y *drawnYear) bool { return y.endTask(eventv1.TaskEnd_TASK_END_DONE) }},
	{"drop a task", 1, func(y *drawnYear) bool { return y.endTask(eventv1.TaskEnd_TASK_END_DROPPED) }},
	{"give a task back", 1, (*drawnYear).giveTaskBack},
	{"change a task", 2, (*drawnYear).changeTask},
	{"correct a wording in the file", 2, (*drawnYear).correctWording},
	{"strike an outcome", 1, (*drawnYear).strikeOutcome},
	{"close a meeting that was left open", 1, (*drawnYear).closeForgottenMeeting},
	{"take a new name", 1, (*drawnYear).rename},
	{"erase a member", 1, (*drawnYear).erase},
}

func drawOne[T any](y *drawnYear, values []T, applies func(T) bool) (value T, found bool) {
	if values = matching(values, applies); len(values) == 0 {
		return value, false
	}
	return pickOne(y.random, values), true
}

func (y *drawnYear) oneIn(n int) bool { return y.random.IntN(n) == 0 }

// write returns a new mark, and a text with it that often names a member.
func (y *drawnYear) write(what string) (mark string, text *commandv1.Text) {
	y.marks++
	mark = fmt.Sprintf("%s%03d", what, y.marks)
	if y.oneIn(2) {
		return mark, ClearText(mark + " con " + pickOne(y.random, y.members()).name())
	}
	return mark, ClearText(mark)
}

// drawDay returns no day, one before the next meeting, a later one, or one that is more than a year away.
func (y *drawnYear) drawDay() string {
	return pickOne(y.random, []string{"", y.dayIn(10), y.dayIn(10), y.dayIn(60), y.dayIn(400)})
}

func (y *drawnYear) drawRequest(kind string) outcomeTerms {
	return outcomeTerms{kind: kind, ratified: kind == groupRequest && y.oneIn(2)}
}

func (y *drawnYear) drawOutside() outcomeTerms {
	if y.oneIn(2) {
		return outcomeTerms{kind: outsideDecision}
	}
	return outcomeTerms{kind: outsideDecision, heard: true, followed: eventv1.Followed(y.random.IntN(len(eventv1.Followed_name)))}
}

func (y *drawnYear) openMeeting() {
	meeting := &modelMeeting{id: fmt.Sprint(Orari, ":m", len(y.meetings)+1), openedAt: y.now}
	y.meetings, y.current = append(y.meetings, meeting), meeting

	seats := &commandv1.SeatParticipants{Session: meeting.id}
	for _, person := range y.members() {
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: person.id})
	}
	y.send(y.noteTaker, &commandv1.PrepareSession{Session: meeting.id, Title: ClearText("Incontro")},
		&commandv1.OpenSession{Session: meeting.id}, seats)
}

func (y *drawnYear) closeMeeting(meeting *modelMeeting) {
	y.send(y.noteTaker, &commandv1.CloseSession{Session: meeting.id})
	meeting.closedAt, y.current = y.now, nil
}

func (y *drawnYear) closeForgottenMeeting() bool {
	meeting, found := drawOne(y, y.meetings[:len(y.meetings)-1], func(m *modelMeeting) bool { return !m.isClosed() })
	if found {
		y.closeMeeting(meeting)
	}
	return found
}

func (y *drawnYear) approveMinutes() bool {
	earlier := len(y.meetings) - 2
	if earlier < 0 || !y.meetings[earlier].isClosed() {
		return false
	}

	y.send(y.noteTaker, &commandv1.AdoptMinutes{Session: y.meetings[earlier].id, InSession: y.current.id})
	return true
}

// passDays also stands in for the clerk's timers, which wait for real days to pass.
func (y *drawnYear) passDays(days int) {
	hadWaitedLong := matching(y.outcomes, y.hasWaitedLong)
	y.setClock(y.now.Truncate(oneDay).AddDate(0, 0, days).Add(meetingHour))

	for _, o := range y.outcomes {
		if y.label(o) == "overdue" {
			y.sendAsClerk(&commandv1.NoteMissedDeadline{Workspace: DSM, Decision: o.id})
		}
		if y.hasWaitedLong(o) && !slices.Contains(hadWaitedLong, o) {
			y.sendAsClerk(&commandv1.NoteMissedDeadline{Workspace: DSM, Decision: o.id, LongWait: true})
		}
	}

	// Without the clerk's regular round, the days would count as a jump of the clock, which pauses erasures.
	if _, err := bus.Call(y.t.Context(), y.clerk, peoplecall.BeginErasures, &peoplev1.LeavingRequest{}); err != nil {
		y.t.Fatalf("look for due erasures: %v", err)
	}

	y.useDevices()

	// Public pages are cached until the next commit, or for a minute of the real clock.
	y.send(y.operator, &commandv1.DescribeWorkspace{Name: ClearText("Dipartimento, " + y.dayIn(0))})
}

// raise puts a new item on the agenda, and returns its outcome, which the server does not have yet.
func (y *drawnYear) raise() *modelOutcome {
	number := len(y.outcomes) + 1
	o := &modelOutcome{
		id: fmt.Sprint(y.current.id, ":d", number), item: fmt.Sprint(Orari, ":i", number), meeting: y.current,
		proposer: pickOne(y.random, matching(y.members(), y.isServiceUser)), present: y.members(),
	}
	y.outcomes, y.current.agenda = append(y.outcomes, o), append(y.current.agenda, o.item)

	y.send(y.noteTaker,
		&commandv1.ProposeItem{Item: o.item, Title: ClearText(fmt.Sprint("Punto ", number)), ProposedBy: o.proposer.id},
		&commandv1.SetAgenda{Session: y.current.id, Items: []string{o.item}, Append: true},
		&commandv1.SetCurrentItem{Session: y.current.id, Item: o.item})
	return o
}

func (y *drawnYear) word(o *modelOutcome, terms outcomeTerms) (wording *commandv1.Text) {
	o.outcomeTerms, o.at, o.removed = terms, y.now, false
	o.sentAtOnce = y.hasManager && o.isRequest() && terms.otherBody == ""
	o.mark, wording = y.write("Esito")
	return wording
}

// agree records an outcome without a vote.
func (y *drawnYear) agree(terms outcomeTerms) *modelOutcome {
	o := y.raise()
	y.send(y.noteTaker, outcomeCommand(o, y.word(o, terms), false))
	return o
}

func outcomeCommand(o *modelOutcome, wording *commandv1.Text, replace bool) proto.Message {
	switch o.kind {
	case memberRequest:
		return &commandv1.RecordMemberRequest{Decision: o.id, Item: o.item, Wording: wording, Replace: replace, By: o.proposer.id}
	case outsideDecision:
		hearing := commandv1.Hearing_HEARING_ONLY_TOLD
		if o.heard {
			hearing = commandv1.Hearing_HEARING_HEARD_FIRST
		}
		return &commandv1.RecordOutsideDecision{
			Decision: o.id, Item: o.item, Wording: wording, Replace: replace,
			ByManagement: true, Hearing: hearing, Followed: o.followed,
		}
	}

	agreement := &commandv1.RecordAgreement{
		Decision: o.id, Item: o.item, Wording: wording, Replace: replace,
		LastWord: eventv1.LastWord_LAST_WORD_ADVICE, OpenQuestion: o.openQuestion,
	}
	switch {
	case o.kind == groupDecision:
		agreement.LastWord = eventv1.LastWord_LAST_WORD_GROUP
	case o.ratified:
		agreement.LastWord = eventv1.LastWord_LAST_WORD_MANAGEMENT
	case o.otherBody != "":
		agreement.OtherBody = ClearText(o.otherBody)
	}
	return agreement
}

func (y *drawnYear) vote(terms outcomeTerms, inFavour bool) bool {
	o := y.raise()
	o.byVote, o.rejected = true, !inFavour
	question := y.word(o, terms)

	charter := &eventv1.Charter{
		Rule:         &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Ratification: eventv1.Ratification_RATIFICATION_NONE, OnlyAdvises: o.kind == groupRequest && !o.ratified,
	}
	if o.ratified {
		charter.Ratification = eventv1.Ratification_RATIFICATION_MERIT
	}
	if o.kind == outsideDecision {
		charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: y.manager.id}
	}

	choice := map[bool]eventv1.Choice{true: eventv1.Choice_CHOICE_FOR, false: eventv1.Choice_CHOICE_AGAINST}[inFavour]
	opening, ballots := &commandv1.OpenVoting{Decision: o.id}, &commandv1.CastBallots{Decision: o.id}
	advice := &commandv1.GiveAdvice{Decision: o.id}
	for _, person := range o.present {
		elector := BindingElector(person.id)
		opening.Electors = append(opening.Electors, elector)
		if o.kind == outsideDecision && person != y.manager {
			elector.Standing = eventv1.Standing_STANDING_CONSULTED
			advice.Advice = append(advice.Advice, &eventv1.AdviceGiven{Participant: person.id, Advice: choice})
		} else {
			ballots.Ballots = append(ballots.Ballots, &eventv1.BallotCast{Participant: person.id, Choice: choice})
		}
	}

	y.send(y.noteTaker, &commandv1.PoseDecision{Decision: o.id, Item: o.item, Question: question},
		&commandv1.WriteCharter{Decision: o.id, Charter: charter}, opening)
	if len(advice.Advice) > 0 {
		y.send(y.noteTaker, advice)
	}
	y.send(y.noteTaker, ballots, &commandv1.CloseVoting{Decision: o.id})
	return true
}

func (y *drawnYear) canBeTakenBack(o *modelOutcome) bool {
	return o.meeting == y.current && o.stands() && !o.byVote
}

// replaceOutcome corrects a wrong wording or a wrong kind. The outcome keeps its tasks.
func (y *drawnYear) replaceOutcome() bool {
	o, found := drawOne(y, y.outcomes, y.canBeTakenBack)
	if !found {
		return false
	}

	y.takeBack(o)
	terms := pickOne(y.random, []outcomeTerms{{kind: groupDecision}, y.drawRequest(groupRequest), y.drawOutside()})
	y.send(y.noteTaker, outcomeCommand(o, y.word(o, terms), true))
	return true
}

func (y *drawnYear) takeOutcomeBack() bool {
	o, found := drawOne(y, y.outcomes, y.canBeTakenBack)
	if found {
		y.withdraw(o)
	}
	return found
}

func (y *drawnYear) withdraw(o *modelOutcome) {
	y.send(y.noteTaker, &commandv1.TakeBackOutcome{Decision: o.id})
	y.takeBack(o)
	for _, task := range matching(o.tasks, (*modelTask).isOpen) {
		task.dropped = true
	}
}

// removeItem tries to take an item off the agenda, which works only once its outcome is taken back.
func (y *drawnYear) removeItem() bool {
	o, found := drawOne(y, y.outcomes, y.canBeTakenBack)
	if !found {
		return false
	}

	agenda := matching(y.current.agenda, func(item string) bool { return item != o.item })
	command := &commandv1.SetAgenda{Workspace: DSM, Session: y.current.id, Items: agenda}
	ExpectCode(y.t, "removing "+o.item, y.noteTaker.Call(command, &commandv1.Receipt{}), "session/item-has-outcome")

	y.withdraw(o)
	y.send(y.noteTaker, command)
	y.current.agenda = agenda
	return true
}

func (y *drawnYear) strikeOutcome() bool {
	o, found := drawOne(y, y.outcomes, (*modelOutcome).stands)
	if found {
		y.send(y.noteTaker, &commandv1.StrikeDecision{Decision: o.id, Reason: ClearText("Un errore")})
		o.removed = true
	}
	return found
}

// correctWording imports the meeting's own file with one word changed, which must change nothing else.
func (y *drawnYear) correctWording() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.isPublic() && len(o.steps)+len(o.tasks) > 0 })
	if !found {
		return false
	}

	file := MustCallAs[apiv1.ExportMinutesResponse](y.noteTaker,
		&apiv1.ExportMinutesRequest{Workspace: DSM, Session: o.meeting.id, WithLaterChanges: true}).File
	mark, _ := y.write("Esito")
	y.note("%s becomes %s", o.mark, mark)
	y.await(MustCallAs[commandv1.Receipt](y.noteTaker, &apiv1.ImportMinutesRequest{
		Name: "minutes.json", File: bytes.ReplaceAll(file, []byte(o.mark), []byte(mark)), Because: "Un refuso",
	}))
	o.mark = mark
	return true
}

func (y *drawnYear) drawWithProgress(labels ...string) (*modelOutcome, bool) {
	return drawOne(y, y.outcomes, func(o *modelOutcome) bool { return slices.Contains(labels, o.progress()) })
}

func (y *drawnYear) drawAnswer(o *modelOutcome) eventv1.FollowUpStep {
	if o.openQuestion {
		return stepAnswered
	}
	return pickOne(y.random, []eventv1.FollowUpStep{stepYes, stepYes, stepInPart, stepNo})
}

// explain gives a step the reason and the day that it can have.
func (y *drawnYear) explain(step eventv1.FollowUpStep) (f followUp, reason *commandv1.Text) {
	f = followUp{step: step, at: y.now, in: y.current}
	if f.isAnswer() || step == stepNotYet {
		f.reason, reason = y.write("Motivo")
	}
	if f.grants() {
		f.due = y.drawDay()
	}
	return f, reason
}

// writeDown records a step as the note-taker, in the current meeting if there is one.
func (y *drawnYear) writeDown(o *modelOutcome, step eventv1.FollowUpStep) bool {
	f, reason := y.explain(step)
	command := &commandv1.RecordFollowUp{Decision: o.id, Step: step, Reason: reason, Due: f.due}
	if f.in != nil {
		command.InSession = f.in.id
	}

	y.send(y.noteTaker, command)
	y.follow(o, f)
	return true
}

func (y *drawnYear) handOver() bool {
	o, found := y.drawWithProgress("unsent")
	return found && y.writeDown(o, stepSent)
}

func (y *drawnYear) writeAnswer() bool {
	o, found := y.drawWithProgress("unsent", "waiting", "unanswered")
	return found && y.writeDown(o, y.drawAnswer(o))
}

func (y *drawnYear) writeAnswerTooLate() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.answer() != nil && o.answer().own })
	return found && y.writeDown(o, y.drawAnswer(o))
}

func (y *drawnYear) correctAnswer() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.answer() != nil && !o.answer().own })
	return found && y.writeDown(o, y.drawAnswer(o))
}

func (y *drawnYear) writeNotYet() bool {
	o, found := y.drawWithProgress("waiting", "accepted", "accepted_in_part")
	return found && y.writeDown(o, stepNotYet)
}

func (y *drawnYear) stopWaiting() bool {
	o, found := y.drawWithProgress("waiting")
	return found && y.writeDown(o, stepStopped)
}

func (y *drawnYear) writeDone() bool {
	o, found := y.drawWithProgress("accepted", "accepted_in_part")
	return found && y.writeDown(o, stepDone)
}

func (y *drawnYear) isWrittenToday(f followUp) bool { return f.in == y.current }

func (y *drawnYear) tapAnotherAnswer() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool {
		return o.isRequest() && o.before(y.current).answer() == nil &&
			o.last(func(f followUp) bool { return y.isWrittenToday(f) && f.step != stepSent }) != nil
	})
	return found && y.writeDown(o, pickOne(y.random, []eventv1.FollowUpStep{y.drawAnswer(o), y.drawAnswer(o), stepNotYet}))
}

func (y *drawnYear) undoStep() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.last(y.isWrittenToday) != nil })
	if !found {
		return false
	}

	slip, _ := drawOne(y, o.steps, y.isWrittenToday)
	y.send(y.noteTaker, &commandv1.RecordFollowUp{Decision: o.id, InSession: y.current.id, Step: slip.step, Undo: true})
	y.undo(o, slip)
	return true
}

func (y *drawnYear) nameManager() bool {
	if y.hasManager || len(y.meetings) < 3 { // so that the year has unsent requests too
		return false
	}

	y.send(y.noteTaker, &commandv1.NameManagement{Participant: &y.manager.id})
	y.hasManager = true
	return true
}

func (y *drawnYear) answerAsManagement(corrects bool) bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool {
		answer := o.answer()
		return o.reachedManagement() && (y.hasManager || o.isOnTheLink()) && (answer != nil) == corrects && (answer == nil || !answer.own)
	})
	return found && y.stepAsManagement(o, y.drawAnswer(o))
}

func (y *drawnYear) sayNotYetAsManagement() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.reachedManagement() && o.progress() == "waiting" })
	return found && y.stepAsManagement(o, stepNotYet)
}

// stepAsManagement answers by the manager's account, or on the page of the link.
func (y *drawnYear) stepAsManagement(o *modelOutcome, step eventv1.FollowUpStep) bool {
	f, reason := y.explain(step)
	f.own = true

	if y.hasManager && (y.oneIn(2) || !o.isOnTheLink()) {
		y.send(y.devices[y.manager], &commandv1.AnswerConfirmation{Decision: o.id, Step: step, Reason: reason, Due: f.due})
	} else {
		y.answerByLink(o, f, reason.GetClear())
	}

	y.follow(o, f)
	return true
}

func (y *drawnYear) answerByLink(o *modelOutcome, f followUp, reason string) {
	key := "/" + strings.ReplaceAll(o.id, ":", ".")
	form := url.Values{
		"command": {NewID()}, "answer" + key: {cmp.Or(answerCodes[f.step], "not_yet")}, "reason" + key: {reason},
		"due" + key: {f.due},
	}
	if f.due == "" {
		form.Set("undated"+key, "yes")
	}

	y.note("the link's form: %v", form)
	if page, _, status := y.linkHolder.Page(managementAddress, form); status != http.StatusOK {
		y.t.Fatalf("the management's answer got the status %d, want 200: %s", status, textOf(parsePage(page)))
	}
}

func (y *drawnYear) drawPeople() (people []*modelPerson, ids []string) {
	members := y.members()
	for _, i := range y.random.Perm(len(members))[:1+y.random.IntN(3)] {
		people, ids = append(people, members[i]), append(ids, members[i].id)
	}
	return people, ids
}

// addTask mostly gives the task to a decision, and otherwise to a request or to nothing.
func (y *drawnYear) addTask() bool {
	kind := pickOne(y.random, []string{groupDecision, groupDecision, groupDecision, groupRequest, ""})
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool { return o.stands() && o.kind == kind })
	if found || kind == "" {
		y.takeTask(o, y.drawDay())
	}
	return found || kind == ""
}

func (y *drawnYear) takeTask(o *modelOutcome, due string) *modelTask {
	mark, text := y.write("Impegno")
	people, ids := y.drawPeople()
	task := &modelTask{
		number: uint32(len(y.tasks) + 1), mark: mark, due: due, people: people, meeting: y.current, outcome: o,
		reviews: map[*modelMeeting]eventv1.FollowUpStep{},
	}
	y.tasks = append(y.tasks, task)

	command := &commandv1.TakeTask{Text: text, Participant: ids[0], Others: ids[1:], Due: due, Session: y.current.id}
	if o != nil {
		o.tasks, command.Decision = append(o.tasks, task), o.id
		if o.meeting == y.current {
			command.Item = o.item
		}
	}
	y.send(y.noteTaker, command)
	return task
}

func (y *drawnYear) review(task *modelTask, step eventv1.FollowUpStep) bool {
	y.send(y.noteTaker, &commandv1.ReviewTask{Number: task.number, InSession: y.current.id, Step: step})
	task.reviews[y.current], task.done = step, step == stepDone
	return true
}

func (y *drawnYear) reviewTask() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return t.isOpen() && t.meeting != y.current })
	return found && y.review(task, pickOne(y.random, []eventv1.FollowUpStep{stepDone, stepDone, stepNotYet}))
}

func (y *drawnYear) undoReview() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return t.reviews[y.current] != 0 })
	return found && y.review(task, 0)
}

func (y *drawnYear) endTask(end eventv1.TaskEnd) bool {
	task, found := drawOne(y, y.tasks, (*modelTask).isOpen)
	if !found {
		return false
	}

	sender := y.noteTaker
	if person, found := drawOne(y, task.people, y.isServiceUser); found && end == eventv1.TaskEnd_TASK_END_DONE {
		sender = y.devices[person]
	}
	y.send(sender, &commandv1.EndTask{Number: task.number, End: end})
	task.done, task.dropped = end == eventv1.TaskEnd_TASK_END_DONE, end == eventv1.TaskEnd_TASK_END_DROPPED
	return true
}

func (y *drawnYear) giveTaskBack() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return t.isOpen() && slices.ContainsFunc(t.people, y.isServiceUser) })
	if !found {
		return false
	}

	person, _ := drawOne(y, task.people, y.isServiceUser)
	y.send(y.devices[person], &commandv1.EndTask{Number: task.number, End: eventv1.TaskEnd_TASK_END_GIVEN_BACK})
	task.people = matching(task.people, func(p *modelPerson) bool { return p != person })
	return true
}

// changeTask names one field, and also changes tasks that are done.
func (y *drawnYear) changeTask() bool {
	task, found := drawOne(y, y.tasks, func(t *modelTask) bool { return !t.dropped })
	if !found {
		return false
	}

	command := &commandv1.ChangeTask{Number: task.number}
	switch y.random.IntN(3) {
	case 0:
		task.mark, command.Text = y.write("Impegno")
	case 1:
		command.People = &commandv1.TaskPeople{}
		task.people, command.People.Participants = y.drawPeople()
	default:
		task.due = y.drawDay()
		command.Due = proto.String(task.due)
	}
	y.send(y.noteTaker, command)
	return true
}

// drawOther returns a service user whose device no reader uses.
func (y *drawnYear) drawOther() (*modelPerson, bool) {
	return drawOne(y, y.people, func(p *modelPerson) bool { return y.isServiceUser(p) && p != y.reader })
}

func (y *drawnYear) rename() bool {
	person, found := y.drawOther()
	if !found || len(y.unusedNames) == 0 {
		return false
	}

	y.note("%s becomes %s", person.name(), y.unusedNames[0])
	person.names, y.unusedNames = append(person.names, y.unusedNames[0]), y.unusedNames[1:]
	MustCallAs[apiv1.MeView](y.devices[person], &apiv1.RenameRequest{Name: person.name()})
	y.awaitName(person, person.name())
	return true
}

func (y *drawnYear) erase() bool {
	const leastMembers = 7
	person, found := y.drawOther()
	if !found || len(y.members()) <= leastMembers || len(y.meetings) < 3 { // so that some texts have the name
		return false
	}

	y.note("%s is erased", person.name())
	MustCallAs[apiv1.ForgetPersonResponse](y.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: person.id, Reason: "Chiesto per iscritto", AtOnce: true,
	})
	person.erased = true
	y.awaitName(person, "")
	return true
}
