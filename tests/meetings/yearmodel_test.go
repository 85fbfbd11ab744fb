package meetings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file is the oracle of the drawn year. It restates docs/rules/requests.md, and must call none of the product's rules.

const (
	groupDecision, groupRequest, memberRequest, outsideDecision = "decision", "request", "member_request", "outside"

	stepSent     = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	stepYes      = eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	stepInPart   = eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART
	stepNo       = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
	stepAnswered = eventv1.FollowUpStep_FOLLOW_UP_STEP_ANSWERED
	stepNotYet   = eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET
	stepStopped  = eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING
	stepDone     = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE

	oneDay = 24 * time.Hour
	// longWait is how long a request waits before that is news.
	longWait = 90 * oneDay
)

var answerCodes = map[eventv1.FollowUpStep]string{stepYes: "yes", stepInPart: "in_part", stepNo: "no", stepAnswered: "answered"}

// yearModel is what has happened in the group. Each text has a mark, such as "Esito007", by which readers find it.
type yearModel struct {
	now      time.Time
	people   []*modelPerson
	meetings []*modelMeeting
	// current is nil between meetings, even if one was left open.
	current  *modelMeeting
	outcomes []*modelOutcome
	tasks    []*modelTask
	// hasManager is set once a member answers for the management.
	hasManager bool
	// withdrawn has the marks of slips, which no reader may find any more.
	withdrawn []string
}

type modelPerson struct {
	id string
	// names ends with the present one.
	names        []string
	erased, left bool
	// isGuest is set for a person who came to one meeting, without a say.
	isGuest bool
}

type modelMeeting struct {
	id                 string
	openedAt, closedAt time.Time
	agenda             []string
	// unmarkedNote is the first paragraph of the notes, in which no name is marked.
	unmarkedNote string
	// approved has copies of the other meetings' outcomes from when these minutes were approved. It is nil for a draft.
	approved []*modelOutcome
	// approvedTasks has the marks that the tasks had then.
	approvedTasks map[*modelTask]string
}

// outcomeTerms is what the sheet of an outcome asks.
type outcomeTerms struct {
	kind string
	// ratified marks a request on which the management has the last word. Any other is advice.
	ratified, openQuestion bool
	otherBody              string
	heard                  bool
	followed               eventv1.Followed
}

type modelOutcome struct {
	outcomeTerms
	id, item, mark string
	meeting        *modelMeeting
	proposer       *modelPerson
	present        []*modelPerson
	at             time.Time

	byVote, rejected bool
	// removed is set if the outcome was taken back or struck.
	removed    bool
	sentAtOnce bool
	steps      []followUp
	tasks      []*modelTask

	// These are set by observe.
	labelAtClose, published, earliestDue string
	doneAt, newsAt                       time.Time
	description, firstPublishedMark      string
	hasChanged                           bool
}

type followUp struct {
	step eventv1.FollowUpStep
	at   time.Time
	// in is the meeting that wrote the step down, or nil.
	in *modelMeeting
	// own is set if the management gave the step itself.
	own bool
	// reason is the mark of the reason, or of the line of news.
	reason, due string
}

type modelTask struct {
	// agreedMark is the text that the minutes keep.
	agreedMark string

	number        uint32
	mark, due     string
	people        []*modelPerson
	meeting       *modelMeeting
	outcome       *modelOutcome
	done, dropped bool
	reviews       map[*modelMeeting]eventv1.FollowUpStep
	// owner was the first of people when the text was written. The mark is empty once the text has been erased.
	owner     *modelPerson
	wasShared bool
}

func (p *modelPerson) name() string { return p.names[len(p.names)-1] }

func (p *modelPerson) isMember() bool { return !p.erased && !p.left && !p.isGuest }

func (m *modelMeeting) isClosed() bool { return !m.closedAt.IsZero() }

func (t *modelTask) isOpen() bool { return !t.done && !t.dropped }

func (f followUp) isAnswer() bool { return answerCodes[f.step] != "" }

func (f followUp) grants() bool { return f.step == stepYes || f.step == stepInPart }

// mayLeave reports whether outsiders can read the reason.
func (f followUp) mayLeave() bool { return f.in == nil || f.in.isClosed() }

func (o *modelOutcome) stands() bool { return !o.removed && !o.rejected }

func (o *modelOutcome) isPublic() bool { return !o.removed && o.meeting.isClosed() }

func (o *modelOutcome) isRequest() bool {
	return o.stands() && (o.kind == groupRequest || o.kind == memberRequest)
}

func (o *modelOutcome) last(matches func(followUp) bool) *followUp {
	for i, f := range slices.Backward(o.steps) {
		if matches(f) {
			return &o.steps[i]
		}
	}
	return nil
}

func (o *modelOutcome) step(step eventv1.FollowUpStep) *followUp {
	return o.last(func(f followUp) bool { return f.step == step })
}

func (o *modelOutcome) answer() *followUp { return o.last(followUp.isAnswer) }

func (o *modelOutcome) isGranted() bool { return o.last(followUp.grants) != nil }

// news returns the step whose reason the pages quote: the answer, or else the latest line of news.
func (o *modelOutcome) news() *followUp {
	if answer := o.answer(); answer != nil {
		return answer
	}
	return o.last(func(f followUp) bool { return f.step == stepNotYet && f.reason != "" })
}

// sentAt returns the zero time for a request that was not sent, even if it was answered on the spot.
func (o *modelOutcome) sentAt() time.Time {
	if sending := o.step(stepSent); sending != nil {
		return sending.at
	} else if o.sentAtOnce {
		return o.at
	}
	return time.Time{}
}

// reachedManagement reports whether the management can answer the request, or correct what was written down for it.
func (o *modelOutcome) reachedManagement() bool {
	return o.isRequest() && o.otherBody == "" && (!o.sentAt().IsZero() || o.answer() != nil)
}

// isOnTheLink reports whether the management's link shows the request. Until its meeting has closed, only a request that
// was handed over has left the group.
func (o *modelOutcome) isOnTheLink() bool {
	return o.reachedManagement() && (o.meeting.isClosed() || o.step(stepSent) != nil)
}

// mayHaveLeftThePage reports whether the wait ended so long ago that the management's page need not have the request.
func (m *yearModel) mayHaveLeftThePage(o *modelOutcome) bool {
	end := cmp.Or(o.answer(), o.step(stepStopped))
	return end != nil && m.now.Sub(end.at) >= longWait-oneDay
}

func (o *modelOutcome) hasTaskOfOpenMeeting() bool {
	isOpen := func(m *modelMeeting) bool { return !m.isClosed() }
	return o.kind == groupDecision && slices.ContainsFunc(o.tasks, func(t *modelTask) bool {
		return isOpen(t.meeting) || slices.ContainsFunc(slices.Collect(maps.Keys(t.reviews)), isOpen)
	})
}

// earlierOutcomes returns the other meetings' outcomes as a meeting's minutes know them.
func (m *yearModel) earlierOutcomes(meeting *modelMeeting) []*modelOutcome {
	if meeting.approved != nil {
		return meeting.approved
	}

	copies := []*modelOutcome{}
	for _, o := range matching(m.outcomes, func(o *modelOutcome) bool { return !o.removed && o.meeting != meeting }) {
		copied := *o
		copied.steps = slices.Clone(o.steps)
		copies = append(copies, &copied)
	}
	return copies
}

// work returns the last day for carrying the outcome out, and whether it is done.
func (o *modelOutcome) work() (due string, done bool) {
	switch {
	case o.isRequest() && o.isGranted():
		return o.answer().due, o.step(stepDone) != nil
	case o.kind != groupDecision || !o.stands():
		return "", false
	}

	tasks := matching(o.tasks, func(t *modelTask) bool { return !t.dropped })
	return "", o.step(stepDone) != nil || len(tasks) > 0 && !slices.ContainsFunc(tasks, (*modelTask).isOpen)
}

// progress is the label as if no day had passed.
func (o *modelOutcome) progress() string {
	_, done := o.work()
	answer := o.answer()
	awaitsAnswer := o.isRequest() && answer == nil

	switch {
	case o.removed:
		return "struck"
	case o.rejected:
		return "rejected"
	case answer != nil && answer.step == stepNo:
		return "refused"
	case awaitsAnswer && o.step(stepStopped) != nil:
		return "unanswered"
	case awaitsAnswer && o.sentAt().IsZero():
		return "unsent"
	case awaitsAnswer:
		return "waiting"
	case done:
		return "done"
	case o.kind == outsideDecision:
		return "decided_by_others"
	case o.kind == groupDecision:
		return "decided"
	}
	return map[eventv1.FollowUpStep]string{stepYes: "accepted", stepInPart: "accepted_in_part", stepAnswered: "answered"}[answer.step]
}

func (m *yearModel) label(o *modelOutcome) string {
	if due, done := o.work(); !done && due != "" && due < m.dayIn(0) {
		return "overdue"
	}
	return o.progress()
}

func (m *yearModel) dayIn(days int) string { return m.now.AddDate(0, 0, days).Format(time.DateOnly) }

func (m *yearModel) hasWaitedLong(o *modelOutcome) bool {
	return o.progress() == "waiting" && m.now.Sub(o.sentAt()) >= longWait
}

// usersRole is the role of the service users who were present, or "" if the outcome gives none.
func (o *modelOutcome) usersRole() string {
	switch {
	case o.removed, o.kind == memberRequest:
		return ""
	case o.kind == groupDecision:
		return "decisive"
	case o.kind == groupRequest, o.heard:
		return "consultative"
	}
	return "none"
}

// adoption says how the path counts an outcome at the step "adopted": as reached, waiting or lost.
func (m *yearModel) adoption(o *modelOutcome) string {
	switch progress := o.progress(); {
	case progress == "waiting" && !m.hasWaitedLong(o), progress == "unsent" && m.now.Sub(o.at) < longWait:
		return "waiting"
	case o.isRequest() && o.answer() != nil && progress != "refused", o.stands() && (o.kind == groupDecision || o.byVote && !o.isRequest()),
		o.followed == eventv1.Followed_FOLLOWED_YES, o.followed == eventv1.Followed_FOLLOWED_IN_PART:
		return "reached"
	}
	return "lost"
}

// observe notes after a step what depends on the order of steps.
func (m *yearModel) observe() {
	for _, o := range m.outcomes {
		due, done := o.work()
		if due != "" && (o.earliestDue == "" || due < o.earliestDue) {
			o.earliestDue = due
		}
		if !done {
			o.doneAt = time.Time{}
		} else if o.doneAt.IsZero() {
			o.doneAt = m.now
		}

		description := fmt.Sprint(o.mark, m.label(o), due, o.steps, len(o.tasks), o.meeting.isClosed())
		o.hasChanged, o.description = o.hasChanged || description != o.description, description

		if !o.meeting.isClosed() {
			continue
		}
		o.labelAtClose = cmp.Or(o.labelAtClose, m.label(o))
		o.firstPublishedMark = cmp.Or(o.firstPublishedMark, o.mark)

		// Handing over is no news.
		if told := strings.Replace(o.asReleased().progress(), "unsent", "waiting", 1); told != o.published {
			o.published, o.newsAt = told, m.now
		}
	}
}

// hasWaitedForAClose reports whether the outcome, or a step of it, comes from a meeting that was left open for days.
func (o *modelOutcome) hasWaitedForAClose() bool {
	closedLate := func(m *modelMeeting) bool { return m != nil && m.closedAt.Sub(m.openedAt) > oneDay }
	return closedLate(o.meeting) || o.last(func(f followUp) bool { return closedLate(f.in) }) != nil ||
		slices.ContainsFunc(o.tasks, func(t *modelTask) bool {
			return closedLate(t.meeting) || slices.ContainsFunc(slices.Collect(maps.Keys(t.reviews)), closedLate)
		})
}

// asReleased returns the outcome without what open meetings have written down, which the feeds do not have yet.
func (o *modelOutcome) asReleased() *modelOutcome {
	released := *o
	released.steps, released.tasks = matching(o.steps, followUp.mayLeave), nil
	for _, task := range o.tasks {
		earlier := *task
		for meeting, step := range task.reviews {
			earlier.done = earlier.done && (step != stepDone || meeting.isClosed())
		}
		if task.meeting.isClosed() {
			released.tasks = append(released.tasks, &earlier)
		}
	}
	return &released
}

// follow adds a step, and removes those that it replaces.
func (m *yearModel) follow(o *modelOutcome, next followUp) {
	if answer := o.answer(); answer != nil && answer.own && next.isAnswer() {
		return // the meeting's words are kept as corrected
	}

	m.removeSteps(o, next.in, func(f followUp) bool {
		switch {
		case f.own:
			return false
		case f.isAnswer() && (next.isAnswer() || next.own):
			return true
		case next.in == nil || f.in != next.in || f.step == stepSent:
			return false
		case next.step == stepSent, next.step == stepDone:
			return f.step == stepNotYet
		}
		return f.step != stepDone || !next.grants()
	})
	o.steps = append(o.steps, next)
}

// undo removes a step of the current meeting. An answer takes the meeting's "done" with it.
func (m *yearModel) undo(o *modelOutcome, slip followUp) {
	m.removeSteps(o, slip.in, func(f followUp) bool {
		return f.in == slip.in && (f.step == slip.step || slip.isAnswer() && f.step == stepDone)
	})
}

func (m *yearModel) removeSteps(o *modelOutcome, in *modelMeeting, matches func(followUp) bool) {
	for _, f := range matching(o.steps, matches) {
		if in != nil && f.in == in && f.reason != "" {
			m.withdrawn = append(m.withdrawn, f.reason)
		}
	}
	o.steps = slices.DeleteFunc(o.steps, matches)
}

// takeBack removes an outcome with everything that its meeting wrote down about it.
func (m *yearModel) takeBack(o *modelOutcome) {
	m.removeSteps(o, o.meeting, func(followUp) bool { return true })
	m.withdrawn, o.removed = append(m.withdrawn, o.mark), true
}

// before returns the outcome without what a meeting wrote down.
func (o *modelOutcome) before(meeting *modelMeeting) *modelOutcome {
	earlier := *o
	earlier.steps = matching(o.steps, func(f followUp) bool { return f.in != meeting })
	return &earlier
}

// openPoint returns what a meeting asks about an earlier outcome, or "". The group's own decision is open by its tasks.
func (o *modelOutcome) openPoint(meeting *modelMeeting) string {
	if o.meeting == meeting {
		return ""
	}
	return map[string]string{
		"unsent": "UNSENT", "waiting": "WAITING", "accepted": "TO_DO", "accepted_in_part": "TO_DO",
	}[o.before(meeting).progress()]
}

// forget takes a person off their open tasks. A text goes with its owner, unless others still have the shared task.
func (m *yearModel) forget(person *modelPerson) {
	person.erased = true
	for _, task := range m.tasks {
		others := matching(task.people, func(p *modelPerson) bool { return !p.erased })
		hadTask := slices.Contains(task.people, person)
		if task.isOpen() && hadTask {
			task.people, task.dropped = others, len(others) == 0
		}

		isNeeded := task.wasShared && !task.dropped && len(others) > 0
		if !isNeeded && (task.owner == person || hadTask && task.owner != nil && task.owner.erased) {
			task.mark = ""
		}
	}
}

func (m *yearModel) members() []*modelPerson {
	return matching(m.people, (*modelPerson).isMember)
}

func matching[T any](values []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(values), func(value T) bool { return !keep(value) })
}
