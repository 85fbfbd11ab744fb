package ballots_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/testkit/testrace"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	questionnaireID = "csm:q1"

	totalsOnly   = eventv1.Anonymity_ANONYMITY_TOTALS
	wholeAnswers = eventv1.Anonymity_ANONYMITY_ANONYMOUS

	askGroup  = eventv1.Respondents_RESPONDENTS_GROUP
	askByLink = eventv1.Respondents_RESPONDENTS_LINK
	askListed = eventv1.Respondents_RESPONDENTS_LISTED
)

var closeQuestionnaire = &commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: questionnaireID}

func scaleCommand(anonymity eventv1.Anonymity, respondents eventv1.Respondents) *commandv1.OpenQuestionnaire {
	cmd := &commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: questionnaireID, Title: sealedText, Anonymity: anonymity, Respondents: respondents,
		ClosesAt:  timestamppb.New(time.Now().Add(time.Hour)),
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: sealedText}},
	}
	if respondents == askByLink {
		cmd.Link = sealedText
	}
	return cmd
}

// answerCommand returns the command with a respondent's option. Without one, it withdraws the answer.
func answerCommand(respondent, option string) *commandv1.SubmitSecretAnswers {
	cmd := &commandv1.SubmitSecretAnswers{Workspace: "dsm", Questionnaire: questionnaireID, Respondent: respondent}
	if option != "" {
		cmd.Answers = []*commandv1.SecretAnswer{{Question: "q1", Options: []string{option}}}
	}
	return cmd
}

func (s *testServer) answer(id, respondent, option string) error {
	return errorOf(s.send(id, nil, answerCommand(respondent, option)))
}

func (s *testServer) answerAll(t *testing.T, option string, respondents ...string) {
	t.Helper()
	for _, respondent := range respondents {
		noError(t, s.answer(newID(), respondent, option))
	}
}

func (s *testServer) answerWithCode(respondent, code, option string) error {
	withCode := &commandv1.BoxWork{Code: hashCode(code)}
	return errorOf(s.sendWithCodes(newID(), nil, answerCommand(respondent, option), withCode))
}

func (s *testServer) issueAnswerCodes(t *testing.T, respondents []string, codes ...string) {
	t.Helper()
	give := &commandv1.GiveAnswerCodes{Workspace: "dsm", Questionnaire: questionnaireID, Respondents: respondents}
	must(s.sendWithCodes(newID(), facilitator, give, hashCodes(codes...)))(t)
}

func (s *testServer) replayQuestionnaire(t *testing.T) (*questionnaire.State, *eventv1.Commit) {
	t.Helper()
	state, last := s.replay(t, aggregate.Questionnaire, questionnaireID)
	return state.Questionnaire, last
}

func (s *testServer) closeAndRead(t *testing.T) *eventv1.QuestionnaireClosed {
	t.Helper()
	noError(t, s.sendAll(closeQuestionnaire))
	form, _ := s.replayQuestionnaire(t)
	return form.Closing
}

func wantCounts(t *testing.T, result *eventv1.QuestionnaireClosed, people ...uint32) {
	t.Helper()
	var want []*eventv1.OptionCount
	var answered uint32
	for i, count := range people {
		want = append(want, &eventv1.OptionCount{Option: strconv.Itoa(i + 1), People: count})
		answered += count
	}

	if len(result.GetResults()) != 1 {
		t.Fatalf("result = %v, want one question", result)
	}
	wantEqual(t, "people who answered", result.Answered, answered)
	wantEqual(t, "counts", result.Results[0].Counts, want)
}

func (s *testServer) answerFiles() []string {
	files, _ := filepath.Glob(filepath.Join(s.dir, "answers", "*", "*", "*"))
	return files
}

func TestQuestionnaire_ReleasesTotalsOnly(t *testing.T) {
	t.Parallel()
	s := startMeeting(t)
	noError(t, s.sendAll(scaleCommand(totalsOnly, askGroup)))

	firstID := newID()
	noError(t, s.answer(firstID, "u1", "1"))
	s.answerAll(t, "1", "u3", "p1")
	s.answerAll(t, "5", "u2", "u4", "p2", "u1") // the last answer of u1 counts
	noError(t, s.answer(firstID, "u1", "1"))    // a delayed copy of the first one changes nothing
	wantRefusal(t, s.answer(newID(), "x9", "5"), "questionnaire/not-asked")
	_, commit := s.replayQuestionnaire(t)
	wantEqual(t, "commits before the close", commit.Version, 1)

	wantCounts(t, s.closeAndRead(t), 2, 0, 0, 0, 4)
	_, commit = s.replayQuestionnaire(t)
	for _, respondent := range []string{"u1", "u2", "u3", "u4", "p2"} { // p1 closed it
		wantEqual(t, "the closing commit names "+respondent, strings.Contains(commit.String(), `"`+respondent+`"`), false)
	}

	wantRefusal(t, s.answer(newID(), "u5", "5"), "questionnaire/not-open")
	waitUntil(t, "the key is gone", func() bool { return s.keyIsGone(questionnaireID) })
}

func TestQuestionnaire_CountsLatestAnswersOfMergedSeats(t *testing.T) {
	t.Parallel()
	s := startMeeting(t)
	noError(t, s.sendAll(scaleCommand(totalsOnly, askGroup)))

	s.answerAll(t, "1", "u1", "u4", "p1", "p2")
	s.answerAll(t, "5", "u2", "u3", "u5", "u6")
	for participant, secondSeat := range map[string]string{"u1": "u2", "u3": "u4"} {
		noError(t, s.sendAll(&commandv1.MergeSeats{
			Workspace: "dsm", Initiative: "csm", Participant: participant, With: secondSeat, Sessions: []string{"csm:s1"},
		}))
	}

	wantCounts(t, s.closeAndRead(t), 2, 0, 0, 0, 4) // the later 5 of u2 and u3 replaces the 1 of u1 and u4
}

func TestQuestionnaire_WithdrawalCoversMergedSeats(t *testing.T) {
	t.Parallel()
	s := startMeeting(t)
	noError(t, s.sendAll(scaleCommand(wholeAnswers, askGroup)))

	s.answerAll(t, "1", "u2", "p1", "p2")
	s.answerAll(t, "5", "u3", "u4", "u5", "u6")
	noError(t, s.sendAll(&commandv1.MergeSeats{
		Workspace: "dsm", Initiative: "csm", Participant: "u2", With: "u1", Sessions: []string{"csm:s1"},
	}))
	s.answerAll(t, "", "u1")

	wantEqual(t, "files for a backup", len(s.answerFiles()), 6)
	wantCounts(t, s.closeAndRead(t), 2, 0, 0, 0, 4)
}

func TestQuestionnaire_ClosesAtItsClosingTime(t *testing.T) {
	t.Parallel()
	s := startMeeting(t)
	noError(t, s.sendAll(scaleCommand(totalsOnly, askGroup)))

	s.advanceClock(time.Hour)
	waitUntil(t, "it is closed and its key is gone", func() bool {
		form, _ := s.replayQuestionnaire(t)
		return form.Phase == questionnaire.Closed && s.keyIsGone(questionnaireID)
	})
}

func TestQuestionnaireSurvivesAKillAtEveryStep(t *testing.T) {
	t.Parallel()
	minSteps, repeats := 19, []int{5, 6, 7, 8, 9, 10, 11, 12}

	// run asks the group and closes, with the same command ids every time.
	run := func(s *testServer, t *testing.T) {
		noError(t, errors.Join(s.openMeeting(), s.sendAll(scaleCommand(totalsOnly, askGroup))))
		for i, respondent := range []string{"u1", "u2", "u3", "u4", "p1", "p2", "u1"} { // u1 answers twice
			err := s.answer(fmt.Sprintf("answer-%012d", i), respondent, []string{"1", "5"}[i%2])
			if closedBeforeCrash := decider.CodeOf(err) == "questionnaire/not-open"; !closedBeforeCrash {
				noError(t, err)
			}
		}
		must(s.send("the-close-of-the-questionnaire", facilitator, closeQuestionnaire))(t)
	}

	killAtSteps(t, killPlan{run: run, minSteps: minSteps, repeats: repeats, check: func(s *testServer, t *testing.T) {
		if form, _ := s.replayQuestionnaire(t); form.Phase == questionnaire.Closed {
			wantEqual(t, "the key of the closed questionnaire is gone after the start", s.keyIsGone(questionnaireID), true)
		}

		run(s, t)
		form, commit := s.replayQuestionnaire(t)
		wantEqual(t, "commits", commit.Version, 2)
		wantCounts(t, form.Closing, 3, 0, 0, 0, 3)
		waitUntil(t, "answers, key and files are gone", func() bool {
			return len(s.sealedBallots(t)) == 0 && s.keyIsGone(questionnaireID) && len(s.answerFiles()) == 0
		})
	}})
}

// Five members and two people outside the group answer with codes on paper, and one of them changes the answer.
func TestQuestionnaire_CodesOnPaper(t *testing.T) {
	t.Parallel()
	s, open := startMeeting(t), scaleCommand(totalsOnly, askListed)
	open.Recipients = &commandv1.NewRecipients{Participants: participants[:5], People: 2}
	noError(t, s.sendAll(open))

	s.issueAnswerCodes(t, []string{"#1", "#2"}, "old1", "old2")
	s.issueAnswerCodes(t, []string{"#1", "#2"}, "one", "two")
	wantEqual(t, "code", must(s.lookUpCode("two"))(t),
		&ballotsv1.CodeResponse{Workspace: "dsm", Decision: questionnaireID, Participant: "#2"})

	wantRefusal(t, s.answerWithCode("#1", "old1", "1"), "ballots/code-unknown") // replaced
	wantRefusal(t, s.answerWithCode("#1", "two", "1"), "ballots/code-unknown")  // of another person
	wantRefusal(t, s.answer(newID(), "#1", "1"), "ballots/code-unknown")
	noError(t, s.answerWithCode("#1", "one", "1"))
	noError(t, s.answerWithCode("#2", "two", "1"))
	noError(t, s.answerWithCode("#2", "two", "5"))

	s.issueAnswerCodes(t, participants[:5], participants[:5]...) // the code is the id
	for i, respondent := range participants[:5] {
		wantRefusal(t, s.answer(newID(), respondent, "3"), "questionnaire/only-codes")
		noError(t, s.answerWithCode(respondent, respondent, strconv.Itoa(i+1)))
	}
	wantRefusal(t, s.answer(newID(), participants[5], "1"), "questionnaire/not-asked")

	result := s.closeAndRead(t)
	wantCounts(t, result, 2, 1, 1, 1, 2)
	wantEqual(t, "people who answered with a code", result.WithCode, 7)
}

// A thousand people answer, and a secret vote goes on beside them. `tavolo bench --only survey` measures the speed.
func TestQuestionnaire_ThousandRespondentsBesideAVote(t *testing.T) {
	t.Parallel()
	testrace.Skip(t)
	const respondents, concurrent = 1000, 20
	s := startVote(t)
	noError(t, s.sendAll(scaleCommand(totalsOnly, askByLink)))

	queue, errs := make(chan int), make([]error, respondents)
	var workers sync.WaitGroup
	for range concurrent {
		workers.Go(func() {
			for i := range queue {
				errs[i] = s.answer(newID(), "device-"+strconv.Itoa(i), strconv.Itoa(i%5+1))
			}
		})
	}

	for i := range respondents {
		queue <- i
		if i%100 == 50 {
			must(s.cast(newID(), participants[i/100], yes))(t)
		}
	}
	close(queue)
	workers.Wait()
	noError(t, errors.Join(errs...))

	wantEqual(t, "people who answered", s.closeAndRead(t).GetAnswered(), respondents)
}
