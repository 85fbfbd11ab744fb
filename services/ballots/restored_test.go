package ballots_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/erasurelist"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// startAnswered opens a questionnaire that four people answer with 1, and three with 5.
func startAnswered(t *testing.T, anonymity eventv1.Anonymity) *testServer {
	t.Helper()
	s := startMeeting(t)
	noError(t, s.sendAll(scaleCommand(anonymity, askGroup)))
	s.answerAll(t, "1", "u1", "u2", "u3", "u4")
	s.answerAll(t, "5", "u5", "p1", "p2")
	return s
}

func openErasureList(t *testing.T) *erasurelist.Writer {
	t.Helper()
	list := must(erasurelist.Open(erasurelist.Options{Dir: t.TempDir()}))(t)
	t.Cleanup(list.Close)
	return list
}

func flipBit(t *testing.T, path string) {
	t.Helper()
	content := must(os.ReadFile(path))(t)
	content[len(content)/2] ^= 1
	noError(t, os.WriteFile(path, content, 0o600))
}

func (s *testServer) awaitEnd(t *testing.T) (state *questionnaire.State) {
	t.Helper()
	waitUntil(t, "the questionnaire has ended and its files are gone", func() bool {
		state, _ = s.replayQuestionnaire(t)
		return state.Phase != questionnaire.Open && len(s.answerFiles()) == 0
	})
	return state
}

func TestRestore_ClosesWithTheStoredAnswers(t *testing.T) {
	t.Parallel()
	for _, anonymity := range []eventv1.Anonymity{totalsOnly, wholeAnswers} {
		s, list := startAnswered(t, anonymity), openErasureList(t)
		s.answerAll(t, "5", "u1")
		s.answerAll(t, "", "u4")
		files := s.answerFiles()
		for _, path := range files {
			info := must(os.Stat(path))(t)
			wantEqual(t, "time of "+path, info.ModTime(), time.Unix(0, 0))
			wantEqual(t, "length of "+path, info.Size(), must(os.Stat(files[0]))(t).Size())
		}

		s.loseKeysAndStart(t, serverOptions{erased: list})
		state := s.awaitEnd(t)
		wantCounts(t, state.Closing, 2, 0, 0, 0, 4)
		wantEqual(t, "closed after a restore", state.Closing.AfterRestore, true)
		wantEqual(t, "has whole answers", state.Closing.Rows != nil, anonymity == wholeAnswers)
		wantEqual(t, "listed for the next restore", list.HasAnswers("dsm", questionnaireID), true)
		wantRefusal(t, s.answer(newID(), "u1", "1"), "questionnaire/not-open")
	}
}

func TestRestore_LeavesOutADamagedAnswer(t *testing.T) {
	t.Parallel()
	s := startAnswered(t, wholeAnswers)
	flipBit(t, s.answerFiles()[0])

	s.loseKeys(t)
	wantEqual(t, "people who answered", s.awaitEnd(t).Closing.GetAnswered(), 6)
}

func TestRestore_CancelsIfAResultMayExist(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*testing.T, *testServer, *serverOptions){
		"test copy":           func(_ *testing.T, _ *testServer, o *serverOptions) { o.isTestCopy = true },
		"closing time passed": func(_ *testing.T, s *testServer, _ *serverOptions) { s.advanceClock(time.Hour) },
		"closed since": func(t *testing.T, _ *testServer, o *serverOptions) {
			noError(t, o.erased.Add(erasurelist.Withdrawal(erasurelist.Answers, "dsm", questionnaireID)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, options := startAnswered(t, totalsOnly), serverOptions{erased: openErasureList(t)}
			s.close()
			prepare(t, s, &options)

			s.loseKeysAndStart(t, options)
			state := s.awaitEnd(t)
			wantEqual(t, "phase", state.Phase, questionnaire.Cancelled)
			wantEqual(t, "may have a result", state.MayHaveResult, true)
			wantEqual(t, "listed", options.erased.HasAnswers("dsm", questionnaireID), name == "closed since")
		})
	}
}

func TestStart_ListsQuestionnairesThatEndedEarlier(t *testing.T) {
	t.Parallel()
	s, list := startAnswered(t, wholeAnswers), openErasureList(t)
	s.closeAndRead(t)
	s.awaitEnd(t)

	s.loseKeysAndStart(t, serverOptions{erased: list})
	waitUntil(t, "it is listed", func() bool { return list.HasAnswers("dsm", questionnaireID) })
}

func TestEarlierTotals_StayOutOfBackups(t *testing.T) {
	t.Parallel()
	s := startMeeting(t)
	noError(t, s.services[0].OpenAsEarlierVersion(t.Context(), commandv1.NewCommand(scaleCommand(totalsOnly, askGroup))))
	s.answerAll(t, "1", participants[:6]...)
	wantEqual(t, "files", s.answerFiles(), nil)

	s.loseKeys(t)
	state := s.awaitEnd(t)
	wantEqual(t, "cancelled for its lost key", state.KeyLost && !state.MayHaveResult, true)
}

// Versions up to 1.8.0 let a questionnaire with whole answers go on in a new box after a restore.
func TestEarlierRestore_KeepsItsAnswersUntilTheClose(t *testing.T) {
	t.Parallel()
	s := startAnswered(t, wholeAnswers)

	opened, commit := s.replay(t, aggregate.Questionnaire, questionnaireID)
	replaced := &eventv1.AnswerBoxReplaced{Box: must(s.services[0].NewEarlierBox(t.Context(), "dsm", questionnaireID))(t)}
	commit.Id, commit.Version = newID(), commit.Version+1
	commit.Events = []*eventv1.Event{eventv1.NewEvent(commit.RecordedAt, replaced)}
	log := must(eventlog.New(must(s.bus.Connect(bus.Ledger))(t)))(t)
	must(log.Append(t.Context(), "dsm", commit, opened.Seq))(t)
	s.close()
	flipBit(t, s.answerFiles()[0])
	noError(t, s.start(serverOptions{}))

	s.answerAll(t, "2", "p3", "u6", "p3")
	wantEqual(t, "people who answered", s.closeAndRead(t).GetAnswered(), 8)
}

func TestAnswerFiles_FollowErasuresAndMerges(t *testing.T) {
	t.Parallel()
	s := startAnswered(t, totalsOnly)
	s.answerAll(t, "5", "u6")
	noError(t, s.sendAll(
		&commandv1.ForgetParticipant{Workspace: "dsm", Initiative: "csm", Participant: "p2"},
		&commandv1.MergeSeats{Workspace: "dsm", Initiative: "csm", Participant: "u1", With: "u6", Sessions: []string{"csm:s1"}},
	))
	waitUntil(t, "two files are gone", func() bool {
		files, _ := filepath.Glob(filepath.Join(s.dir, "answers", "*", "*", "[^.]*"))
		return len(files) == 6
	})

	s.loseKeys(t)
	wantCounts(t, s.awaitEnd(t).Closing, 3, 0, 0, 0, 3)
}

func TestStart_RewritesDamagedAndMissingAnswerFiles(t *testing.T) {
	t.Parallel()
	s := startAnswered(t, totalsOnly)
	s.close()
	flipBit(t, s.answerFiles()[0])
	noError(t, os.Remove(s.answerFiles()[1]))
	noError(t, s.start(serverOptions{}))

	s.loseKeys(t)
	wantCounts(t, s.awaitEnd(t).Closing, 4, 0, 0, 0, 3)
}

func TestRestore_BeginsAWholePeriodOfInfluence(t *testing.T) {
	t.Parallel()
	s := startMeeting(t)
	noError(t, s.openPeriod())
	s.advanceClock(periodLength / 2)

	s.loseKeys(t)
	waitUntil(t, "the next period begins", func() bool { return len(s.replayDepartment(t).InfluencePeriods) == 2 })
	periods := s.replayDepartment(t).InfluencePeriods
	if delay := periods[1].ClosesAt.Sub(periods[0].ClosesAt); delay < periodLength/2 {
		t.Errorf("the new period ends %v after the lost one, want at least %v", delay, periodLength/2)
	}
}
