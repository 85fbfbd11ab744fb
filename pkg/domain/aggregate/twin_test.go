package aggregate_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/testkit/longrun"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Two groups hold the same drawn evening. One note-taker makes a mistake and corrects it at a drawn moment, and her twin
// makes none.
func TestCorrectedEveningEqualsItsTwin(t *testing.T) {
	t.Parallel()

	results := map[string]int{}
	for seed := range longrun.Choose[uint64](600, 30_000) {
		twins := drawTwins(t, seed)
		twins.seed, twins.seen = seed, results
		result := twins.play()
		results[twins.mistake+" "+result]++
		if result != "corrected" {
			continue
		}
		if d := cmp.Diff(twins.right.record(), twins.wrong.record()); d != "" {
			t.Fatalf("seed %d, %s corrected at step %d (-twin +corrected):\n%s", seed, twins.mistake, twins.correctAt, d)
		}
	}

	t.Log(results)
	for _, name := range []string{"raised role", "reopened", "block", "answer", "doubt", "denial", "dispute", "sending"} {
		if results[name] == 0 {
			t.Errorf("no correction after the close met %q", name)
		}
	}
	for _, mistake := range slices.Concat(mistakesInOutcome, mistakesInAttendance) {
		if results[mistake+" corrected"] < 30 {
			t.Errorf("%q was corrected in only %d evenings", mistake, results[mistake+" corrected"])
		}
	}
}

var (
	twinMembers          = []string{"p1", "p2", "u1", "u2", "u3", "u4", "f1", "f2"}
	mistakesInOutcome    = []string{"wording", "matter", "item", "kind", "dissent"}
	mistakesInAttendance = []string{"forgotten", "never came", "left earlier"}
)

// drawnOutcome is what happened, or what the note-taker wrote.
type drawnOutcome struct {
	id, item, wording, kind string
	matter                  eventv1.Matter
	isVote, isUncounted     bool
	toOtherBody             bool
	against, abstaining     []string
}

// eveningStep is an outcome with those who were there for it, or any other command.
type eveningStep struct {
	outcome *drawnOutcome
	there   []string
	body    proto.Message
}

type twins struct {
	*rand.Rand
	t            *testing.T
	right, wrong evening
	steps        []eveningStep
	closeAt      int
	seed         uint64
	// seen counts the circumstances of the corrections in all evenings.
	seen map[string]int

	mistake string
	// The mistake concerns person, or else the outcome of step madeAt, which was written as written.
	person            string
	written           drawnOutcome
	madeAt, correctAt int
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func drawTwins(t *testing.T, seed uint64) *twins {
	tw := &twins{Rand: rand.New(rand.NewPCG(seed, 109)), t: t, right: newEvening(t, members(twinMembers...), "p1")}
	tw.right.must(hoursAgo(2, secondItem), hoursAgo(2, agendaOf("csm:i1", "csm:i2")))
	if rule := pick(tw.Rand, nil, byMajority, &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: half},
		&eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}); rule != nil {
		tw.right.must(usualRule(rule))
	}
	tw.wrong = evening{tw.right.clone(), t}

	tw.mistake, tw.person = pick(tw.Rand, slices.Concat(mistakesInOutcome, mistakesInAttendance)...), pick(tw.Rand, twinMembers[1:]...)
	var later []eveningStep
	var outcomes []int
	for n := range 3 {
		there := slices.DeleteFunc(slices.Clone(twinMembers), func(id string) bool {
			return id != "p1" && tw.IntN(5) == 0 || id == tw.person && (tw.mistake == "never came" || tw.mistake == "left earlier" && n > 0)
		})
		outcome := tw.drawOutcome(n, there)
		outcomes = append(outcomes, len(tw.steps))
		tw.steps = append(tw.steps, eveningStep{outcome: &outcome, there: there})
		tw.steps, later = append(tw.steps, tw.drawSequel(outcome.id, first)...), append(later, tw.drawSequel(outcome.id, "")...)
	}
	if tw.IntN(3) == 0 {
		later = slices.Insert(later, tw.IntN(len(later)+1), eveningStep{body: reopenEvening})
	}
	tw.closeAt = len(tw.steps)
	tw.steps = slices.Concat(tw.steps, []eveningStep{{body: closeEvening}}, later)

	tw.madeAt = pick(tw.Rand, outcomes...)
	tw.written, tw.correctAt = tw.miswrite(tw.steps[tw.madeAt]), tw.madeAt+tw.IntN(len(tw.steps)-tw.madeAt)
	if step, _ := tw.steps[tw.correctAt].body.(*commandv1.RecordFollowUp); step.GetStep() == carriedOut {
		tw.correctAt++ // wait for the doubt, because another kind drops a "done" that the twin keeps
	}
	return tw
}

var outcomeWays = []string{"decision", "decision", "request", "request", "member", "heard", "told"}

func (tw *twins) drawOutcome(n int, there []string) drawnOutcome {
	outcome := drawnOutcome{
		id: fmt.Sprint("csm:s1:d", n+1), item: pick(tw.Rand, "csm:i1", "csm:i2"), wording: fmt.Sprint("wording ", n),
		kind: pick(tw.Rand, outcomeWays...), matter: pick(tw.Rand, decision.Matters()...), toOtherBody: tw.IntN(5) == 0,
	}
	outcome.isUncounted = tw.IntN(10) == 0
	tw.drawHands(&outcome, there)
	return outcome
}

func (tw *twins) drawHands(outcome *drawnOutcome, there []string) {
	outcome.against, outcome.abstaining = nil, nil
	outcome.isVote = !outcome.isUncounted && tw.IntN(3) > 0
	for _, id := range there {
		if n := tw.IntN(8); n < 3 && outcome.isVote {
			outcome.against = append(outcome.against, id)
		} else if n == 3 && outcome.isVote {
			outcome.abstaining = append(outcome.abstaining, id)
		}
	}
}

// drawSequel returns what follows an outcome in its meeting, or after it if inSession is empty.
func (tw *twins) drawSequel(id, inSession string) (steps []eveningStep) {
	task, sending, answer := taskOfDecision("2099-01-01"), report(inSession, handedOver), report(inSession, yes)
	task.Decision, sending.Decision, answer.Decision = id, id, id
	letter := &commandv1.SendLetter{Workspace: "dsm", Initiative: "csm", Letter: "l" + id[len(id)-1:], Requests: []string{id}}
	done := &commandv1.EndTask{Workspace: "dsm", Initiative: "csm", End: eventv1.TaskEnd_TASK_END_DONE, TakenIn: id}

	calledDone := report("", carriedOut)
	calledDone.Decision = id
	denial := []proto.Message{
		&commandv1.AnswerAgreement{Workspace: "dsm", Decision: id, Participant: "u1", Answer: reason},
		&commandv1.CountAgreementAnswers{Workspace: "dsm", Decision: id, Answers: []string{decision.AnswerText("u1", false)}},
	}

	possible := [][]proto.Message{{task}, {task}, {sending}, {answer}}
	if inSession == "" {
		possible = [][]proto.Message{
			{letter}, {letter}, {answer}, {done}, {blockOf(id, "")}, {calledDone, doubtOf(id)}, denial, {disputeOf(id)},
		}
	}
	for _, bodies := range possible {
		if tw.IntN(4) > 0 {
			continue
		}
		for _, body := range bodies {
			steps = append(steps, eveningStep{body: body})
		}
	}
	return steps
}

func (tw *twins) miswrite(step eveningStep) drawnOutcome {
	written := *step.outcome
	switch tw.mistake {
	case "wording":
		written.wording = "typo"
	case "matter":
		written.matter = pick(tw.Rand, decision.Matters()...)
	case "item":
		written.item = map[string]string{"csm:i1": "csm:i2", "csm:i2": "csm:i1"}[written.item]
	case "kind":
		written.kind = pick(tw.Rand, outcomeWays...)
	case "dissent":
		written.isUncounted = tw.IntN(10) == 0
		tw.drawHands(&written, step.there)
	}
	return written
}

func sealedAs(key string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte(key)}}}
}

// command records the outcome among these people. A correction without a wording keeps it.
func (o drawnOutcome) command(there []string, corrects, hasWording bool) proto.Message {
	var wording, body *commandv1.Text
	if hasWording {
		wording = sealedAs(o.wording)
	}
	if hasWording && o.toOtherBody && (o.kind == "request" || o.kind == "member") {
		body = sealedAs("body")
	}

	switch o.kind {
	case "member":
		return &commandv1.RecordMemberRequest{
			Workspace: "dsm", Decision: o.id, Item: o.item, Wording: wording, By: "u1", OtherBody: body, Corrects: corrects,
		}
	case "heard", "told":
		c := outside(map[string]commandv1.Hearing{"heard": 1, "told": 2}[o.kind])
		c.Decision, c.Item, c.Wording, c.Matter, c.Corrects = o.id, o.item, wording, o.matter, corrects
		return c
	}

	c := agreement(map[string]eventv1.LastWord{"decision": groupDecides, "request": managementDecides}[o.kind])
	c.Decision, c.Item, c.Wording, c.Matter, c.OtherBody, c.Corrects = o.id, o.item, wording, o.matter, body, corrects
	if c.VoteWithoutTotals = o.isUncounted; o.isVote {
		only := func(ids []string) []string {
			return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !slices.Contains(there, id) })
		}
		c.Hands = &commandv1.ShowOfHands{Against: only(o.against), Abstaining: only(o.abstaining), ByMajority: true}
	}
	return c
}

func atMinute(minute int, body proto.Message) *commandv1.Command {
	cmd := hoursAgo(2, body)
	cmd.OccurredAt = timestamppb.New(cmd.OccurredAt.AsTime().Add(time.Duration(minute) * time.Minute))
	return cmd
}

// play returns "corrected", "no evening" if an outcome lacked its quorum, or what the rules list as beyond mending.
func (tw *twins) play() string {
	for i, step := range tw.steps {
		minute, isCorrected := 3*i+1, i > tw.correctAt
		if isCorrected && tw.followsRewordedRequest(step.body) {
			return "must be sent again"
		}

		if step.outcome != nil {
			written, ticked := *step.outcome, step.there
			if i == tw.madeAt {
				written = tw.written
			}
			if !isCorrected {
				ticked = tw.ticked(step.there)
			}
			if tw.right.hold(minute, *step.outcome, step.there) != nil || tw.wrong.hold(minute, written, ticked) != nil {
				return "no evening"
			}
		} else if tw.wrong.follow(minute, step.body) == nil || isCorrected {
			_ = tw.right.follow(minute, step.body) // the twin may have no such request or decision
		}

		if i == tw.correctAt && tw.lacksAttendanceThen() {
			return "people unknown"
		}
		if i == tw.correctAt {
			before := evening{tw.wrong.clone(), tw.t}
			if err := tw.wrong.send(atMinute(minute+2, tw.correction())); err != nil {
				return tw.listedRefusal(decider.CodeOf(err))
			}
			if i >= tw.closeAt {
				tw.seen["reopened"] += boolIndex(before.session().Phase == session.Open)
				tw.checkRaisedRolesAreFound(before)
				tw.checkReverseLosesNothing(before, minute+2)
			}
		}
	}
	return "corrected"
}

// followsRewordedRequest reports whether a step concerns a request that the correction reworded after its sending. That
// one must be sent again (docs/rules/letters.md), while its twin's sending holds.
func (tw *twins) followsRewordedRequest(body proto.Message) bool {
	switch step := body.(type) {
	case *commandv1.SendLetter:
		return tw.wrong.decision(step.Requests[0]).MustBeSentAgain()
	case *commandv1.RecordFollowUp:
		return tw.wrong.decision(step.Decision).MustBeSentAgain()
	}
	return false
}

// lacksAttendanceThen reports whether one member's request is to become the room's, and a person has moved twice since.
// The attendance keeps only the last move.
func (tw *twins) lacksAttendanceThen() bool {
	moves, there := map[string]int{}, tw.steps[tw.madeAt].there
	for _, step := range tw.steps[tw.madeAt : tw.correctAt+1] {
		if step.outcome == nil {
			continue
		}
		for _, id := range twinMembers {
			moves[id] += boolIndex(slices.Contains(there, id) != slices.Contains(step.there, id))
		}
		there = step.there
	}
	return tw.written.kind == "member" && tw.mistake == "kind" && slices.Max(slices.Collect(maps.Values(moves))) > 1
}

func (tw *twins) ticked(there []string) []string {
	others := slices.DeleteFunc(slices.Clone(there), func(id string) bool { return id == tw.person })
	switch {
	case tw.mistake == "forgotten":
		return others
	case tw.mistake == "never came", tw.mistake == "left earlier" && slices.Contains(tw.steps[0].there, tw.person):
		return append(others, tw.person)
	}
	return there
}

func (e evening) session() *session.State { return e.meetingAt(first).Session }

func (e evening) hold(minute int, outcome drawnOutcome, there []string) error {
	for _, seat := range e.session().Seats {
		if !seat.Left && !slices.Contains(there, seat.Participant) {
			e.must(atMinute(minute, &commandv1.UnseatParticipant{Workspace: "dsm", Session: first, Participant: seat.Participant}))
		}
	}
	e.must(atMinute(minute, arrival(there...)))
	return e.send(atMinute(minute+1, outcome.command(there, false, true)))
}

// follow puts a task under its outcome's item, and finds the task that a step ends.
func (e evening) follow(minute int, body proto.Message) error {
	switch c := proto.Clone(body).(type) {
	case *commandv1.TakeTask:
		c.Session, c.Item, body = first, e.decision(c.Decision).Item, c
	case *commandv1.EndTask:
		for _, task := range e.group().Initiative.TasksOf(c.TakenIn) {
			c.Number = task.Number
		}
		c.TakenIn, body = "", c
	}
	return e.send(atMinute(minute, body))
}

func (tw *twins) correction() proto.Message {
	if step := tw.steps[tw.madeAt]; slices.Contains(mistakesInOutcome, tw.mistake) {
		return step.outcome.command(step.there, true, tw.mistake == "wording" || tw.mistake == "kind")
	}

	c := &commandv1.CorrectAttendance{
		Workspace: "dsm", Session: first, Absent: []string{tw.person}, ByOutcome: &commandv1.PresenceByOutcome{Participant: tw.person},
	}
	for _, step := range tw.steps[:tw.correctAt+1] {
		if slices.Contains(step.there, tw.person) {
			c.Present, c.Absent = []string{tw.person}, nil
		}
		if step.outcome != nil && step.outcome.kind != "member" {
			c.ByOutcome.Outcomes = append(c.ByOutcome.Outcomes, &commandv1.PresenceInOutcome{
				Decision: step.outcome.id, Present: slices.Contains(step.there, tw.person),
				Choice: tw.right.decision(step.outcome.id).Ballots[tw.person].Choice,
			})
		}
	}
	return c
}

// listedRefusal fails unless the evening has the circumstances for which docs/rules/corrections.md lists a refusal.
func (tw *twins) listedRefusal(code string) string {
	isLate, isListed := tw.correctAt >= tw.closeAt, false
	for _, id := range tw.wrong.session().Votes {
		is, should := tw.wrong.decision(id), tw.right.decision(id)
		history := decision.HistoryOf(is)
		switch code {
		case "decision/result-fixed":
			isActedOn := history.Sending != nil || history.Answer != nil || history.Done != nil || history.Ending != nil
			isListed = isListed || isActedOn && is.IsAdopted() != should.IsAdopted()
		case "decision/block-stays", "decision/doubt-stays", "decision/answer-stays":
			isBlock := func(a decision.Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED }
			hasWordOfOthers := slices.ContainsFunc(is.Acts, isBlock) || history.IsDoubted || history.Answer != nil
			isListed = isListed || isLate && hasWordOfOthers && is.Kind() != should.Kind()
		case "decision/hands-stay":
			isListed = isListed || isLate && len(is.Ballots) > 0 && len(should.Ballots) == 0 && !should.IsAgreement()
		case "decision/wording-fixed":
			isListed = isListed || isLate && history.Answer != nil && id == tw.written.id
		}
	}

	if !isListed {
		tw.t.Fatalf("%s at step %d was refused at step %d with %s, which the rules do not list", tw.mistake, tw.madeAt, tw.correctAt, code)
	}
	return code
}

func (e evening) judgements(id string) []role.Judgement {
	vote := e.decision(id)
	if vote.Phase != decision.Closed {
		return nil
	}
	agendaItem := e.aggregates[aggregate.Key{Kind: aggregate.Item, ID: vote.Item}].Item
	return role.Judge(role.NewCase(vote, agendaItem, e.session(), decidertest.Now))
}

// record returns all that a correction must leave as the right entry would have. A person who was marked and never
// came keeps her line in the attendance, and so a role in which she is not mentioned.
func (e evening) record() map[string]string {
	record, attended := map[string]string{}, map[string]bool{role.StrictUsers: true}
	for _, seat := range e.session().Seats {
		if seat.Attended() {
			record["attended "+seat.Participant] = "yes"
			attended[seat.Participant], attended["constituency:"+seat.Constituency] = true, true
		}
	}

	for _, id := range e.session().Votes {
		vote, history := e.decision(id), decision.HistoryOf(e.decision(id))
		add := func(name string, values ...any) { record[id+" "+name] = fmt.Sprintln(values...) }
		add("says", string(vote.Question.Sealed.GetKeyId()), string(vote.Ratifier.Sealed.GetKeyId()), vote.Item, vote.ClosedAt)
		add("terms", vote.Charter, vote.AskedBy, vote.ShowOfHands)
		add("result", vote.Outcome, vote.OutcomeReason, vote.Tally)
		for _, voter := range slices.Sorted(maps.Keys(vote.Ballots)) {
			add("ballot of "+voter, vote.Ballots[voter].Choice, vote.Ballots[voter].Origin)
		}
		for _, j := range e.judgements(id) {
			if attended[j.Who] {
				add("role of "+j.Who, j.Role, j.Reason, j.Flags)
			}
		}

		for n, task := range e.group().Initiative.TasksOf(id) {
			if vote.IsAdopted() || task.Open() {
				add(fmt.Sprint("task ", n), task.Item, task.Due, task.End)
			}
		}
		if vote.IsAdopted() {
			add("course", vote.Progress(), history.Due)
		}
		if request := vote.Request(); request != nil {
			add("request", request.SentAt, request.Due, e.group().Initiative.Letters.ByRequest(id) != nil)
		}
	}
	return record
}
