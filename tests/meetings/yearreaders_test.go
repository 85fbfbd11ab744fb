package meetings

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

// yearReader compares one place with the model. Whatever it fetches is also searched for what its reader may not know.
type yearReader struct {
	name string
	read func(*yearReading)
	// lags marks a place that follows the log at its own pace, and is read until it agrees.
	lags bool
}

var yearReaders = []yearReader{
	{name: "the list of tasks", read: (*yearReading).taskList},
	{name: "the notebook", read: (*yearReading).notebook},
	{name: "the evaluator's roles", read: (*yearReading).roles},
	{name: "the evaluator's figures", read: (*yearReading).figures},

	{name: "the minutes", read: (*yearReading).minutes},
	{name: "the register", read: (*yearReading).register},
	{name: "the page of a member's year", read: (*yearReading).ownYearPage},
	{name: "the page of an outcome", read: (*yearReading).outcomePages},
	{name: "the year's page", read: (*yearReading).yearPage},
	{name: "the management's page", read: (*yearReading).managementPage},
	{name: "the public page", read: (*yearReading).publicPage},
	{name: "the calendar", read: (*yearReading).calendar},
	{name: "the feeds", read: (*yearReading).feeds, lags: true},
	{name: "the followers' summary", read: (*yearReading).summary},
	{name: "the minutes file", read: (*yearReading).minutesFile},
	{name: "the exports", read: (*yearReading).exports},
}

// yearReading is one reading of one place.
type yearReading struct {
	*drawnYear
	disagreements []string
}

func (y *drawnYear) readAll() {
	for _, reader := range yearReaders {
		for deadline := time.Now().Add(TestTimeout / 8); !y.failed[reader.name]; time.Sleep(20 * time.Millisecond) {
			r := &yearReading{drawnYear: y}
			if reader.read(r); len(r.disagreements) == 0 {
				break
			}
			if !reader.lags || time.Now().After(deadline) {
				y.failed[reader.name] = true
				y.t.Errorf("after step %d, %s:\n%s", y.steps, reader.name, strings.Join(r.disagreements[:min(3, len(r.disagreements))], "\n"))
			}
		}
	}

	for _, o := range y.outcomes {
		o.hasChanged = false
	}
}

func (r *yearReading) errorf(format string, args ...any) {
	r.disagreements = append(r.disagreements, fmt.Sprintf(format, args...))
}

func (r *yearReading) compare(what string, want, got any) {
	if d := cmp.Diff(want, got, cmpopts.EquateEmpty()); d != "" {
		r.errorf("%s (-want +got):\n%s", what, d)
	}
}

// checkSecrets searches a response for slips, erased names, and what must stay in the group.
func (r *yearReading) checkSecrets(reader *Browser, what, content string) {
	secrets, isOutsider := slices.Clone(r.withdrawn), reader == r.evaluator || reader == r.visitor
	hidden := r.people
	if !isOutsider && reader != r.linkHolder {
		hidden = matching(r.people, func(p *modelPerson) bool { return p.erased })
		content = lastingNames.ReplaceAllString(content, "")
	}
	secrets = append(secrets, strings.Fields(strings.Join(namesOf(hidden), " "))...)
	for _, o := range r.outcomes {
		if isOutsider && !o.meeting.isClosed() {
			secrets = append(secrets, o.mark)
		}
		for _, f := range o.steps {
			if f.reason != "" && isOutsider && !f.mayLeave() {
				secrets = append(secrets, f.reason)
			}
		}
	}

	content = strings.ToLower(content)
	for _, secret := range secrets {
		if i := strings.Index(content, strings.ToLower(secret)); i >= 0 {
			r.errorf("%s has %q, want it hidden: …%s…", what, secret, content[max(0, i-100):min(len(content), i+100)])
		}
	}
}

func query[A any, PA interface {
	*A
	proto.Message
}](r *yearReading, reader *Browser, request proto.Message) PA {
	response := MustCallAs[A, PA](reader, request)
	r.checkSecrets(reader, fmt.Sprintf("%T", response), protojson.Format(response))
	return response
}

var (
	outcomeMark = regexp.MustCompile(`Esito\d{3}`)
	anyMark     = regexp.MustCompile(`(Esito|Motivo|Impegno)\d{3}`)
)

// outcomeFacts is what a summary says, in the terms of the model.
type outcomeFacts struct {
	Mark, Kind, Label, Body, Answer, Reason, Due string
	WrittenDown, Heard                           bool
	Followed                                     eventv1.Followed
}

func factsOfSummary(s *feedv1.Summary) outcomeFacts {
	body, _, _ := strings.Cut(s.GetRequest().GetBody(), " con ")
	return outcomeFacts{
		Mark: anyMark.FindString(s.GetWording()), Kind: s.GetKind(), Label: s.GetLabel(), Due: s.GetDue(),
		Body: body, Answer: s.GetRequest().GetAnswer(), WrittenDown: s.GetRequest().GetWrittenDown(),
		Reason: anyMark.FindString(s.GetRequest().GetReason()),
		Heard:  s.GetOutside().GetHeard(), Followed: s.GetOutside().GetFollowed(),
	}
}

func (r *yearReading) factsOfModel(o *modelOutcome) outcomeFacts {
	facts := outcomeFacts{Mark: o.mark, Kind: o.kind, Label: r.label(o), Body: o.otherBody, Heard: o.heard, Followed: o.followed}
	facts.Due, _ = o.work()
	if answer := o.answer(); answer != nil {
		facts.Answer, facts.WrittenDown = answerCodes[answer.step], !answer.own
	}
	if news := o.news(); news != nil {
		facts.Reason = news.reason
	}
	return facts
}

func (r *yearReading) recorded() []*modelOutcome {
	return matching(r.outcomes, func(o *modelOutcome) bool { return !o.removed })
}

type taskFacts struct {
	Mark, Due, Outcome string
	People             []string
	Done               bool
}

func (r *yearReading) taskList() {
	want, got := map[uint32]taskFacts{}, map[uint32]taskFacts{}
	for _, task := range matching(r.tasks, func(t *modelTask) bool { return !t.dropped }) {
		facts := taskFacts{Mark: task.mark, Due: task.due, Done: task.done}
		for _, person := range task.people {
			facts.People = append(facts.People, person.id)
		}
		if task.outcome != nil {
			facts.Outcome = task.outcome.id
		}
		want[task.number] = facts
	}

	for _, ended := range []bool{false, true} {
		request := &apiv1.ListGroupTasksRequest{Workspace: DSM, Initiative: Orari, Ended: ended, Page: &apiv1.ListPage{Size: 200}}
		for _, task := range query[apiv1.ListGroupTasksResponse](r, r.devices[r.reader], request).Tasks {
			if task.End != eventv1.TaskEnd_TASK_END_DROPPED {
				got[task.Number] = taskFacts{
					Mark: anyMark.FindString(task.Text), Due: task.Due, Outcome: task.Decision, Done: ended,
					People: matching(append([]string{task.Participant}, task.Others...), func(id string) bool { return id != "" }),
				}
			}
		}
	}
	r.compare("tasks", want, got)
}

// notebook reads the current meeting: its own outcomes, and one row for everything that is open from earlier ones.
func (r *yearReading) notebook() {
	meeting := r.current
	if meeting == nil {
		return
	}
	view := query[apiv1.SessionView](r, r.noteTaker, &apiv1.GetSessionRequest{Workspace: DSM, Session: meeting.id})

	want, got := map[string]outcomeFacts{}, map[string]outcomeFacts{}
	for _, o := range matching(r.recorded(), func(o *modelOutcome) bool { return o.meeting == meeting }) {
		want[o.id] = r.factsOfModel(o)
	}
	for _, item := range view.Items {
		for _, decision := range item.Decisions {
			if decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_STRUCK {
				got[decision.Id] = factsOfSummary(decision.Summary)
			}
		}
	}
	r.compare("the meeting's outcomes", want, got)

	var rows []string
	for _, point := range view.OpenPoints {
		var steps []eventv1.FollowUpStep
		for _, step := range matching(point.Steps, func(s *apiv1.ReportedStep) bool { return !s.Corrected }) {
			steps = append(steps, step.Step)
		}

		mark := anyMark.FindString(point.Summary.GetWording())
		if point.Task != nil {
			mark = anyMark.FindString(point.Task.Text)
		}
		kind := strings.TrimPrefix(point.Kind.String(), "OPEN_POINT_KIND_")
		if kind != "ANSWERED" || r.isAnswerNew(mark) || !r.isAnswered(mark) {
			rows = append(rows, fmt.Sprint(mark, " ", kind, " ", steps))
		}
	}
	slices.Sort(rows)
	r.compare("open points", r.openRows(), rows)
}

func (r *yearReading) openRows() (rows []string) {
	meeting := r.current
	for _, o := range r.recorded() {
		var steps []eventv1.FollowUpStep
		for _, f := range matching(o.steps, r.isWrittenToday) {
			steps = append(steps, f.step)
		}

		if kind := o.openPoint(meeting); kind != "" {
			rows = append(rows, fmt.Sprint(o.mark, " ", kind, " ", steps))
		} else if r.isAnswerNew(o.mark) || len(steps) > 0 && o.meeting != meeting {
			rows = append(rows, fmt.Sprint(o.mark, " ANSWERED ", steps))
		}
	}

	for _, task := range r.tasks {
		if step := task.reviews[meeting]; step != 0 {
			rows = append(rows, fmt.Sprint(task.mark, " TASK ", []eventv1.FollowUpStep{step}))
		} else if task.isOpen() && task.meeting != meeting {
			rows = append(rows, task.mark+" TASK []")
		}
	}

	slices.Sort(rows)
	return rows
}

func (r *yearReading) find(mark string) *modelOutcome {
	if i := slices.IndexFunc(r.outcomes, func(o *modelOutcome) bool { return o.mark == mark }); i >= 0 {
		return r.outcomes[i]
	}
	return &modelOutcome{meeting: &modelMeeting{}, removed: true}
}

// An older answer may still have a row, if the meeting after it was left open or a meeting wrote it down again.
func (r *yearReading) isAnswered(mark string) bool { return r.find(mark).answer() != nil }

func (r *yearReading) isAnswerNew(mark string) bool {
	o := r.find(mark)
	answer := o.answer()
	if answer == nil || o.meeting == r.current {
		return false
	}
	return answer.in == r.current || answer.in == nil && answer.at.After(r.meetings[len(r.meetings)-2].openedAt)
}

func (r *yearReading) roles() {
	want, got := map[string]string{}, map[string]string{}
	for _, o := range r.recorded() {
		if role := o.usersRole(); role != "" {
			want[o.id] = role + " " + r.label(o)
		}
	}

	request := &apiv1.ListRolesRequest{Workspace: DSM, Who: "users:strict", AtLeastSequence: r.sequence}
	for _, decision := range query[apiv1.ListRolesResponse](r, r.evaluator, request).Decisions {
		for _, judgement := range decision.Roles {
			got[Orari+":"+decision.Session+":"+decision.Id] += judgement.Role + " " + decision.Summary.GetLabel()
		}
	}
	r.compare("the service users' role and the label", want, got)
}

// figures reads the path, and the cautions that rest on it. Every outcome has an item of its own.
func (r *yearReading) figures() {
	var decided, withoutDate, surelyInTime, done uint32
	adopted := map[string]uint32{"reached": 0, "waiting": 0, "lost": 0}
	for _, o := range matching(r.recorded(), func(o *modelOutcome) bool { return o.kind != memberRequest }) {
		decided++
		if adopted[r.adoption(o)]++; r.adoption(o) != "reached" {
			continue
		}

		due, isDone := o.work()
		if isDone || o.openQuestion {
			done++
			if o.earliestDue == "" || o.doneAt.Add(-30*oneDay).Format(time.DateOnly) < o.earliestDue {
				surelyInTime++
			}
		} else if due == "" && (o.kind != outsideDecision || o.byVote) {
			withoutDate++
		}
	}

	request := &apiv1.ListHeadlinesRequest{Workspace: DSM, Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	for _, headline := range query[apiv1.ListHeadlinesResponse](r, r.evaluator, request).Headlines {
		path := map[string]*apiv1.PathStep{}
		for _, step := range headline.Path.GetAll() {
			path[step.Code] = step
		}

		step := path["adopted"]
		r.compare("raised, decided", []uint32{uint32(len(r.outcomes)), decided},
			[]uint32{path["raised"].GetReached(), path["decided"].GetReached()})
		r.compare("adopted", adopted,
			map[string]uint32{"reached": step.GetReached(), "waiting": step.GetWaiting(), "lost": step.GetLost()})
		if got := path["carried_out"].GetReached(); got < surelyInTime || got > done {
			r.errorf("carried out = %d, want %d to %d", got, surelyInTime, done)
		}

		counts := map[string]uint32{"not_adopted": adopted["lost"], "no_due_date": withoutDate}
		for _, caution := range headline.Cautions {
			if count, isModelled := counts[caution.Code]; isModelled && caution.Share.GetN() != count {
				r.errorf("the caution %s counts %v, want %d", caution.Code, caution.Share, count)
			}
		}
	}
}
