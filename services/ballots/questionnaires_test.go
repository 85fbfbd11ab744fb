package ballots_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/workspace"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const questionnaireID = "csm:q1"

// openGroupQuestionnaire opens a questionnaire without names, with one scale.
func (w *world) openGroupQuestionnaire(open time.Duration) error {
	return w.openScale(open, eventv1.Anonymity_ANONYMITY_TOTALS, eventv1.Respondents_RESPONDENTS_GROUP)
}

// openScale opens a questionnaire with one scale.
func (w *world) openScale(open time.Duration, a eventv1.Anonymity, who eventv1.Respondents) error {
	c := &commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: questionnaireID, Title: words, ClosesAt: timestamppb.New(time.Now().Add(open)),
		Anonymity: a, Respondents: who,
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: words}},
	}

	if who == eventv1.Respondents_RESPONDENTS_LINK {
		c.Link = words
	}

	return w.doAll(c)
}

func (w *world) answer(id, who, degree string) error {
	_, err := w.do(id, nil, &commandv1.SubmitSecretAnswers{
		Workspace: "dsm", Questionnaire: questionnaireID, Respondent: who, Answers: []*commandv1.SecretAnswer{
			{Question: "q1", Options: []string{degree}},
		},
	})
	return err
}

// questionnaire replays the questionnaire, and returns its last commit too.
func (w *world) questionnaire() (*questionnaire.State, *eventv1.Commit, error) {
	a, last := aggregate.New(aggregate.Key{Kind: aggregate.Questionnaire, ID: questionnaireID}), &eventv1.Commit{}
	commits, err := w.log.Load(context.Background(), "dsm", string(a.Kind), a.ID, 0)
	for _, r := range commits {
		err, last = errors.Join(err, a.Apply(r.Seq, r.Commit)), r.Commit
	}
	return a.Questionnaire, last, err
}

func TestQuestionnaire_ReleasesTotalsOnly(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeeting())
	ok(t, w.openGroupQuestionnaire(time.Hour))
	first := newID()

	for i, who := range []string{"u1", "u2", "u3", "u4", "p1", "p2"} {
		id := newID()
		if i == 0 {
			id = first
		}
		ok(t, w.answer(id, who, []string{"1", "5"}[i%2]))
	}

	ok(t, w.answer(newID(), "u1", "5")) // the last answer counts
	ok(t, w.answer(first, "u1", "1"))   // a delayed copy of the first one changes nothing
	wantRefusal(t, w.answer(newID(), "x9", "5"), "questionnaire/not-asked")

	if _, commit, err := w.questionnaire(); err != nil || commit.Version != 1 {
		t.Fatalf("the log has %d commits before the close, %v", commit.Version, err)
	}

	ok(t, w.doAll(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: questionnaireID}))
	q, commit, err := w.questionnaire()
	ok(t, err)
	want := []*eventv1.OptionCount{
		{Option: "1", People: 2}, {Option: "2"}, {Option: "3"}, {Option: "4"}, {Option: "5", People: 4},
	}

	if q.Closing.GetAnswered() != 6 || len(q.Closing.Results) != 1 {
		t.Fatalf("released %v", q.Closing)
	}

	for i, c := range q.Closing.Results[0].Counts {
		if !proto.Equal(c, want[i]) {
			t.Errorf("option %d: %v, want %v", i+1, c, want[i])
		}
	}

	for _, who := range []string{"u1", "u2", "u3", "u4", "p2"} { // p1 closed it
		if strings.Contains(prototext.Format(commit), `"`+who+`"`) {
			t.Errorf("the closing commit names %s", who)
		}
	}

	wantRefusal(t, w.answer(newID(), "u5", "5"), "questionnaire/not-open")
	eventually(t, func() bool { return noKeyOf(w, questionnaireID) })
}

func TestQuestionnaire_ClosesAtItsClosingTime(t *testing.T) {
	t.Parallel()
	w := open(t, 1)
	ok(t, w.openMeeting())
	ok(t, w.openGroupQuestionnaire(time.Hour))
	w.advanceClock(time.Hour)

	eventually(t, func() bool {
		q, _, err := w.questionnaire()
		return err == nil && q.Phase == questionnaire.Closed && noKeyOf(w, questionnaireID)
	})
}

// runQuestionnaire asks the group and closes, with the same command ids every time.
func (w *world) runQuestionnaire() error { return w.askAndClose(eventv1.Anonymity_ANONYMITY_TOTALS) }

// runWholeAnswers does the same with answers that are also in files.
func (w *world) runWholeAnswers() error { return w.askAndClose(eventv1.Anonymity_ANONYMITY_ANONYMOUS) }

func (w *world) askAndClose(a eventv1.Anonymity) error {
	err := errors.Join(w.openMeeting(), w.openScale(time.Hour, a, eventv1.Respondents_RESPONDENTS_GROUP))
	if err != nil {
		return err
	}

	for i, who := range []string{"u1", "u2", "u3", "u4", "p1", "p2", "u1"} { // u1 changes the answer
		err := w.answer(fmt.Sprintf("answer-%012d", i), who, []string{"1", "5"}[i%2])
		if err != nil && decider.CodeOf(err) != "questionnaire/not-open" { // closed before the crash
			return fmt.Errorf("answer %d: %w", i, err)
		}
	}

	_, err = w.do("the-close-of-the-questionnaire", facilitator, &commandv1.CloseQuestionnaire{
		Workspace: "dsm", Questionnaire: questionnaireID,
	})

	return err
}

func TestQuestionnaireSurvivesAKillAtEveryStep(t *testing.T) {
	t.Parallel()
	surviveKills(t, 13, "1", (*world).runQuestionnaire)
}

func TestWholeAnswersSurviveAKillAtEveryStep(t *testing.T) {
	t.Parallel()
	surviveKills(t, 20, wholeAnswers, (*world).runWholeAnswers)
}

func surviveKills(t *testing.T, fewest int, kind string, run func(*world) error) {
	t.Helper()

	killAtEveryStep(t, fewest, func(step int, w *world) {
		if q, _, err := w.questionnaire(); err != nil || q.Phase == questionnaire.Closed && !noKeyOf(w, questionnaireID) {
			t.Errorf("after step %d a start serves with the key of a closed questionnaire: %v", step, err)
		}
		if err := run(w); err != nil {
			t.Errorf("after step %d: %v", step, err)
		}

		q, commit, err := w.questionnaire()
		ok(t, err)

		counts := q.Closing.GetResults()[0].GetCounts()
		if commit.Version != 2 || q.Closing.Answered != 6 || counts[0].People != 3 || counts[4].People != 3 {
			t.Errorf("after step %d: %d commits, %v", step, commit.Version, q.Closing)
		}

		eventually(t, func() bool { return boxesEmpty(w) && noKeyOf(w, questionnaireID) && len(answerFiles(w)) == 0 })
	}, childAsks+"="+kind)
}

// answerFiles returns the files with whole answers.
func answerFiles(w *world) []string {
	files, _ := filepath.Glob(filepath.Join(w.dir, "answers", "*", "*", "*"))
	return files
}

// loseKeys starts again without the folder of keys, as after a restore from a backup.
func (w *world) loseKeys(t *testing.T) {
	t.Helper()
	dir := w.dir
	w.close()
	ok(t, os.RemoveAll(filepath.Join(dir, "ballots")))
	again, err := openWorld(dir, 1)
	ok(t, err)
	again.sent = w.sent
	*w = *again
}

// During a questionnaire with whole answers the server is restored. Every answer is still there, none can be traced to a
// person, and the others can answer.
func TestWholeAnswersSurviveARestore(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeeting())
	ok(t, w.openScale(time.Hour, eventv1.Anonymity_ANONYMITY_ANONYMOUS, eventv1.Respondents_RESPONDENTS_GROUP))

	for _, who := range []string{"u1", "u2", "u3", "u4", "p1"} {
		ok(t, w.answer(newID(), who, "1"))
	}

	ok(t, w.answer(newID(), "u1", "5"))
	ok(t, w.withdraw("u4"))

	if n := len(answerFiles(w)); n != 4 {
		t.Fatalf("%d files for four respondents", n)
	}

	w.loseKeys(t)
	eventually(t, func() bool { q, _, err := w.questionnaire(); return err == nil && !q.BoxReplacedAt.IsZero() })

	for _, who := range []string{"p2", "p3"} {
		ok(t, w.answer(newID(), who, "2"))
	}

	lengths := map[int64]bool{}
	for _, path := range answerFiles(w) {
		info, err := os.Stat(path)
		ok(t, err)
		lengths[info.Size()] = true
		if !info.ModTime().Equal(time.Unix(0, 0)) {
			t.Errorf("%s has the time of the answer", path)
		}
	}

	if len(lengths) != 1 {
		t.Errorf("the files have different lengths: %v", lengths)
	}

	ok(t, w.doAll(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: questionnaireID}))
	q, _, err := w.questionnaire()
	ok(t, err)

	counts := q.Closing.GetResults()[0].GetCounts()
	if q.Closing.Answered != 6 || counts[0].People != 3 || counts[1].People != 2 || counts[4].People != 1 {
		t.Errorf("released %v", q.Closing)
	}
	if left := answerFiles(w); len(left) > 0 {
		t.Errorf("left after the close: %v", left)
	}
}

// A device that answered with the link changes and withdraws its answers after a restore. Other devices keep theirs.
func TestDevicesFindTheirAnswersAfterARestore(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeeting())
	ok(t, w.openScale(time.Hour, eventv1.Anonymity_ANONYMITY_ANONYMOUS, eventv1.Respondents_RESPONDENTS_LINK))

	for i := range 7 {
		ok(t, w.answer(newID(), "device-"+strconv.Itoa(i), "1"))
	}

	w.loseKeys(t)
	ok(t, w.answer(newID(), "device-0", "5"))
	ok(t, w.withdraw("device-1"))
	ok(t, w.doAll(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: questionnaireID}))
	q, _, err := w.questionnaire()
	ok(t, err)

	if q.Closing.Answered != 6 || q.Closing.Results[0].AlmostAll != "1" {
		t.Errorf("released %v", q.Closing)
	}
}

func (w *world) withdraw(who string) error {
	_, err := w.do(newID(), nil, &commandv1.SubmitSecretAnswers{
		Workspace: "dsm", Questionnaire: questionnaireID, Respondent: who,
	})
	return err
}

// Two people outside the group answer with codes on paper, and one of them changes the answer.
func TestQuestionnaire_CodesOnPaper(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeeting())
	ok(t, w.doAll(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: questionnaireID, Title: words, ClosesAt: timestamppb.New(time.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
		Questions:  []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: words}},
		Recipients: &commandv1.NewRecipients{Participants: []string{"u1", "u2", "u3"}, People: 2},
	}))

	hash := func(code string) []byte { sum := sha256.Sum256([]byte(code)); return sum[:] }
	give := func(id string, codes ...string) error {
		cmd := decidertest.Asked(facilitator, &commandv1.GiveAnswerCodes{
			Workspace: "dsm", Questionnaire: questionnaireID, Respondents: []string{"#1", "#2"},
		})
		cmd.Id, cmd.Box = id, &commandv1.BoxWork{}
		for _, code := range codes {
			cmd.Box.Codes = append(cmd.Box.Codes, hash(code))
		}
		return bus.Request(context.Background(), w.gateway, "ballots.do", cmd, &commandv1.Receipt{})
	}

	withCode := func(who, code, degree string) error {
		cmd := decidertest.Asked(nil, &commandv1.SubmitSecretAnswers{
			Workspace: "dsm", Questionnaire: questionnaireID, Respondent: who, Answers: []*commandv1.SecretAnswer{
				{Question: "q1", Options: []string{degree}},
			},
		})
		cmd.Id, cmd.Box = newID(), &commandv1.BoxWork{Code: hash(code)}
		return bus.Request(context.Background(), w.gateway, "ballots.do", cmd, &commandv1.Receipt{})
	}

	ok(t, give(newID(), "old1", "old2"))
	ok(t, give(newID(), "one", "two"))
	of := &ballotsv1.CodeResponse{}
	ok(t, bus.Request(context.Background(), w.gateway, "ballots.code", &ballotsv1.CodeRequest{Code: hash("two")}, of))

	if of.Decision != questionnaireID || of.Participant != "#2" {
		t.Errorf("the code is for %v", of)
	}

	wantRefusal(t, withCode("#1", "old1", "1"), "ballots/code-unknown") // replaced
	wantRefusal(t, withCode("#1", "two", "1"), "ballots/code-unknown")  // of another person
	wantRefusal(t, w.answer(newID(), "#1", "1"), "ballots/code-unknown")
	ok(t, withCode("#1", "one", "1"))
	ok(t, withCode("#2", "two", "1"))
	ok(t, withCode("#2", "two", "5"))

	for i, who := range []string{"u1", "u2", "u3"} {
		ok(t, w.answer(newID(), who, strconv.Itoa(i+1)))
	}

	wantRefusal(t, w.answer(newID(), "u4", "1"), "questionnaire/not-asked")
	ok(t, w.doAll(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: questionnaireID}))
	q, _, err := w.questionnaire()
	ok(t, err)

	counts := q.Closing.GetResults()[0].GetCounts()
	if q.Closing.Answered != 5 || q.Closing.WithCode != 2 || counts[0].People != 2 || counts[4].People != 1 {
		t.Errorf("released %v", q.Closing)
	}
}

// After a meeting in which users decided with the others, eleven people say how much influence users had. At the end of the period the
// result compares that with the record, and the next period begins.
func TestInfluence_IsReleasedAtTheEndOfThePeriod(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	ok(t, w.openMeeting())

	period := func() *workspace.State {
		a := aggregate.New(aggregate.Key{Kind: aggregate.Workspace, ID: "dsm"})
		commits, err := w.log.Load(context.Background(), "dsm", "workspace", "dsm", 0)
		for _, r := range commits {
			err = errors.Join(err, a.Apply(r.Seq, r.Commit))
		}
		ok(t, err)
		return a.Workspace
	}

	submit := func(who string, role eventv1.PerceivedRole, extent uint32) error {
		_, err := w.do(newID(), &eventv1.Actor{
			Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT,
		}, &commandv1.SubmitInfluence{
			Workspace: "dsm", Session: "csm:s1", Participant: who, Role: role, Extent: extent,
		})
		return err
	}

	none, heard := eventv1.PerceivedRole_PERCEIVED_ROLE_NONE, eventv1.PerceivedRole_PERCEIVED_ROLE_CONSULTATIVE
	roles := []eventv1.PerceivedRole{none, heard, eventv1.PerceivedRole_PERCEIVED_ROLE_DECISIVE}
	ok(t, w.openVote(vote, majority))

	for _, who := range people() {
		_, err := w.cast(newID(), who, yes)
		ok(t, err)
	}

	ok(t, w.closeVote(newID()))
	ok(t, w.doAll(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}))
	wantRefusal(t, submit("u1", none, 1), "influence/not-asked-now")
	ok(
		t,
		w.doAll(&commandv1.OpenInfluencePeriod{Workspace: "dsm", ClosesAt: timestamppb.New(time.Now().Add(influencePeriod))}),
	)
	ok(t, submit("u1", heard, 5))

	for i, who := range people() {
		ok(t, submit(who, roles[i%3], uint32(i%3+1)))
	}

	wantRefusal(t, submit("u7", none, 1), "influence/not-at-the-meeting")
	w.advanceClock(influencePeriod)
	eventually(t, func() bool { return len(period().InfluencePeriods) == 2 })

	all := period().InfluencePeriods
	if r := all[0].Result; r.GetPeople() != 11 || len(r.Results) != 2 || r.Results[1].Constituency != "user" ||
		r.Results[1].Answers != 6 || r.Results[1].Roles.GetLower() != 4 || r.Results[1].Extent != 2 {
		t.Errorf("released %v", r)
	}
	if next := period().Influence(); next == nil || !next.ClosesAt.After(all[0].ClosesAt) {
		t.Errorf("the next period is %v", next)
	}

	ok(t, submit("u1", none, 1))
}

// A thousand people answer within a minute, and a secret vote of a meeting goes on beside them.
func TestQuestionnaire_ThousandRespondentsInAMinute(t *testing.T) {
	t.Parallel()

	const respondents, atOnce = 1000, 20
	w := open(t, 1)
	ok(t, w.openMeetingAndVote(majority))
	ok(t, w.doAll(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: questionnaireID, Title: words, ClosesAt: timestamppb.New(time.Now().Add(time.Hour)),
		Link:      words,
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_LINK,
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: words}},
	}))

	begun, failures, next := time.Now(), make(chan error, respondents), make(chan int)
	var all sync.WaitGroup
	for range atOnce {
		all.Go(func() {
			for i := range next {
				failures <- w.answer(newID(), "device-"+strconv.Itoa(i), strconv.Itoa(i%5+1))
			}
		})
	}

	slowest, voters := time.Duration(0), people()
	for i := range respondents {
		next <- i
		if i%100 == 50 && len(voters) > 0 {
			sent := time.Now()
			_, err := w.cast(newID(), voters[0], yes)
			ok(t, err)
			slowest, voters = max(slowest, time.Since(sent)), voters[1:]
		}
	}

	close(next)
	all.Wait()
	close(failures)

	for err := range failures {
		ok(t, err)
	}

	took := time.Since(begun)
	t.Logf("%d answers in %v, slowest ballot %v", respondents, took, slowest)

	if took > time.Minute || slowest > 2*time.Second {
		t.Errorf("%d answers took %v, and a ballot %v", respondents, took, slowest)
	}

	ok(t, w.doAll(&commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: questionnaireID}))
	if q, _, err := w.questionnaire(); err != nil || q.Closing.GetAnswered() != respondents {
		t.Errorf("%v: %d answers are counted", err, q.Closing.GetAnswered())
	}
}

// ackedInfluence is the file in which a child notes who got a receipt.
const ackedInfluence = "acked"

// runInfluence asks eleven people after a meeting with a decision, and lets periods pass. It does not return.
func (w *world) runInfluence() error {
	charter := &commandv1.WriteCharter{Workspace: "dsm", Decision: vote, Charter: &eventv1.Charter{
		Rule: majority, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
	}}
	ballots := &commandv1.CastBallots{Workspace: "dsm", Decision: vote}

	for _, who := range people() {
		ballots.Ballots = append(ballots.Ballots, &eventv1.BallotCast{Participant: who, Choice: yes})
	}

	err := errors.Join(w.openMeeting(), w.doAll(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: vote, Item: "csm:i1", Question: words}, charter,
		&commandv1.OpenVoting{Workspace: "dsm", Decision: vote}, ballots,
		&commandv1.CloseVoting{Workspace: "dsm", Decision: vote}, &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.OpenInfluencePeriod{Workspace: "dsm", ClosesAt: timestamppb.New(time.Now().Add(influencePeriod))},
	))
	if err != nil {
		return err
	}

	acked, err := os.OpenFile(filepath.Join(w.dir, ackedInfluence), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	for i, who := range people() {
		if err := w.perceive(who, uint32(i%3+1)); err != nil {
			return err
		}
		if _, err := fmt.Fprintln(acked, who); err != nil {
			return err
		}
	}

	for { // a step of the close ends the process
		w.advanceClock(influencePeriod)
		w.ballots[0].Wake()
		time.Sleep(100 * time.Millisecond)
	}
}

// influencePeriod is the length of a period in tests.
const influencePeriod = time.Hour

func (w *world) perceive(who string, extent uint32) error {
	_, err := w.do(newID(), &eventv1.Actor{
		Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT,
	}, &commandv1.SubmitInfluence{
		Workspace: "dsm", Session: "csm:s1", Participant: who, Role: eventv1.PerceivedRole(extent), Extent: extent,
	})
	return err
}

// department replays the workspace.
func (w *world) department() (*workspace.State, error) {
	a := aggregate.New(aggregate.Key{Kind: aggregate.Workspace, ID: "dsm"})
	commits, err := w.log.Load(context.Background(), "dsm", "workspace", "dsm", 0)
	for _, r := range commits {
		err = errors.Join(err, a.Apply(r.Seq, r.Commit))
	}
	return a.Workspace, err
}

// The process is killed at each step of the close. The period still closes exactly once, with every answer that got a
// receipt.
func TestInfluenceSurvivesAKillAtEveryStepOfItsClose(t *testing.T) {
	t.Parallel()

	killAtEveryStep(t, len(closingSteps)+1, func(step int, w *world) {
		acked, err := os.ReadFile(filepath.Join(w.dir, ackedInfluence))
		ok(t, err)

		if n := strings.Count(string(acked), "\n"); n != len(people()) {
			t.Fatalf("%d people got a receipt", n)
		}

		var d *workspace.State
		eventually(t, func() bool {
			d, err = w.department()
			return err == nil && len(d.InfluencePeriods) > 1 && noKeyOf(w, d.InfluencePeriods[0].Box)
		})

		if r := d.InfluencePeriods[0].Result; r.GetPeople() != uint32(len(people())) || len(r.Results) != 2 {
			t.Errorf("after step %d: released %v", step, r)
		}

		boxes := map[string]bool{}
		for i, p := range d.InfluencePeriods {
			if boxes[p.Box] || i > 0 && p.Result.GetPeople() > 0 {
				t.Errorf("after step %d: period %d counts answers again: %v", step, i, p)
			}
			boxes[p.Box] = true
		}
	}, childInfluence+"=1")
}
