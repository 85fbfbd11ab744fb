package privacy

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Twelve people answer without names, one of them on the pages. After the close, nothing on the disks, in the backups
// or in the logs of the services links an answer to its respondent.
func TestQuestionnaireWithoutNamesLeavesNoLinkToRespondents(t *testing.T) {
	t.Parallel()

	logs := &LogBuffer{}
	meeting := startProbedMeeting(t, node.Options{Logger: DebugLogger(logs)}, bench.MeetingSize{People: 11, Items: 1})
	room := meeting.Room
	meeting.enterEvaluatorAndMember()

	const id = "casa:domande"
	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	meeting.RecordAs(facilitator, &commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: ClearText("Il sabato"),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		ClosesAt: timestamppb.New(testclock.Now().Add(time.Hour)),
		Questions: []*commandv1.NewQuestion{
			{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: ClearText("Apriamo il sabato?")},
			{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: ClearText("Che cosa manca?")},
		},
	})

	opened := meeting.LastSequence()
	texts := make([]string, len(room.People))
	for i, respondent := range room.People {
		texts[i] = fmt.Sprintf("zzrisposta-%d-", i)
		if i == len(room.People)-1 {
			before := meeting.ownQuestionnaire(id)
			meeting.answerOnPages(id, texts[i])
			if after := meeting.ownQuestionnaire(id); !before.AsksYou || before.YouAnswered || !after.YouAnswered {
				t.Errorf("the member's own answer is shown as %v, then %v; want false, then true", before.YouAnswered,
					after.YouAnswered)
			}
			continue
		}

		meeting.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.SubmitSecretAnswers{
			Workspace: room.Workspace, Questionnaire: id, Respondent: respondent, Answers: []*commandv1.SecretAnswer{
				{Question: "q1", Options: []string{strconv.Itoa(i%5 + 1)}}, {Question: "q2", Words: texts[i]},
			},
		})
	}

	if at := meeting.LastSequence(); at != opened {
		t.Errorf("%d commits were recorded while people answered, want 0", at-opened)
	}

	stolenCopy, during := meeting.stealVote(id), meeting.backupAndRestore()
	meeting.RecordAs(facilitator, &commandv1.CloseQuestionnaire{Workspace: room.Workspace, Questionnaire: id})

	if questionnaire := meeting.ownQuestionnaire(id); questionnaire.Answered != 12 ||
		len(questionnaire.Questions[1].Texts) != 12 || questionnaire.YouAnswered {
		t.Fatalf("closed questionnaire = %v, want 12 answers and texts, and no mark of the own one", questionnaire)
	}

	meeting.checkClosingCommit(id)
	after := meeting.backupAndRestore()
	meeting.expectNoKeyLeft([]*StolenVote{stolenCopy}, during, after)

	for _, dir := range []string{during, after, meeting.Options.Dir} {
		SearchFiles(t, dir, id, texts)
	}

	logged := logs.Take()
	for _, text := range texts {
		if strings.Contains(logged, text) {
			t.Errorf("the services log the answer %s", text)
		}
	}
}

func (srv *probedMeeting) ownQuestionnaire(id string) *apiv1.QuestionnaireView {
	srv.T.Helper()
	return MustCallAs[apiv1.ListQuestionnairesResponse](srv.member, &apiv1.ListQuestionnairesRequest{
		Workspace: srv.Room.Workspace, Questionnaire: id, AtLeastSequence: srv.LastSequence(),
		Participant: srv.Room.People[0],
	}).Questionnaires[0]
}

func (srv *probedMeeting) answerOnPages(id, text string) {
	srv.T.Helper()

	path := "/ask/" + srv.Room.Workspace + "/" + id
	body, _, _ := srv.member.Page(fmt.Sprint(path, "?at=", srv.LastSequence()), nil)
	for _, answer := range [][2]string{{"q1", "4"}, {"q2", text}} {
		form := HiddenFields(body)
		for _, carried := range []string{"q1", "q2"} { // names with a digit
			if _, value, ok := strings.Cut(body, `<input type="hidden" name="`+carried+`" value="`); ok {
				form.Set(carried, value[:strings.Index(value, `"`)])
			}
		}

		form.Set(answer[0], answer[1])
		form.Set("do", "next")

		status := 0
		if body, _, status = srv.member.Page(path, form); status != http.StatusOK {
			srv.T.Fatalf("answer: status %d, want 200: %s", status, body)
		}
	}

	ExpectTexts(srv.T, "the last page", body, "We have your answers")
}

// checkClosingCommit checks that neither the closing commit nor the keys of its texts name a respondent.
func (srv *probedMeeting) checkClosingCommit(id string) {
	srv.T.Helper()

	log, err := eventlog.New(srv.Room.Conn)
	if err != nil {
		srv.T.Fatal(err)
	}

	commits, err := log.Load(srv.T.Context(), srv.Room.Workspace, "questionnaire", id, 0)
	if err != nil || len(commits) != 2 {
		srv.T.Fatalf("the questionnaire has %d commits, %v; want 2", len(commits), err)
	}

	closing := commits[1].Commit
	for _, respondent := range srv.Room.People {
		if strings.Contains(prototext.Format(closing), respondent) {
			srv.T.Errorf("the closing commit names %s", respondent)
		}
	}

	keys, query := 0, `SELECT subject FROM key WHERE record LIKE '`+closing.Id+`/%'`
	QueryCopy(srv.T, filepath.Join(srv.Options.Dir, datadir.KeysFolder, "keys.db"), query,
		func(scan func(...any) error) error {
			var subject string
			err := scan(&subject)
			if keys++; subject != "" {
				srv.T.Errorf("a released text has a key of %s", subject)
			}
			return err
		})

	if keys != len(srv.Room.People) {
		srv.T.Errorf("%d texts have a key of their own, want %d", keys, len(srv.Room.People))
	}
}

// Seven of twelve people have answered when the server is restored. The backup names none of them, and the result has
// their answers.
func TestWholeAnswersAreInBackups(t *testing.T) {
	t.Parallel()

	meeting := startProbedMeeting(t, node.Options{}, bench.MeetingSize{People: 12, Items: 1})
	room := meeting.Room

	const id = "casa:ricerca"
	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	meeting.RecordAs(facilitator, &commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: ClearText("Il sabato"),
		Anonymity: eventv1.Anonymity_ANONYMITY_ANONYMOUS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		ClosesAt:  timestamppb.New(testclock.Now().Add(time.Hour)),
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: ClearText("Va bene?")}},
	})

	answer := func(respondent, degree string) {
		meeting.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.SubmitSecretAnswers{
			Workspace: room.Workspace, Questionnaire: id, Respondent: respondent,
			Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{degree}}},
		})
	}

	for _, respondent := range room.People[:7] {
		answer(respondent, "4")
	}

	restored := meeting.backupAndRestore()
	if _, err := os.Stat(filepath.Join(restored, datadir.BallotsFolder)); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("the backup has the keys of the answers: %v", err)
	}

	ForEachFile(t, filepath.Join(restored, datadir.AnswersFolder), func(path string, content []byte) {
		for _, respondent := range room.People {
			if strings.Contains(filepath.Base(path)+string(content), respondent) {
				t.Errorf("%s names %s", path, respondent)
			}
		}
	})

	meeting.Stop()
	meeting.Options.Dir = restored
	meeting.Start()

	var questionnaire *apiv1.QuestionnaireView
	Until(t, "the questionnaire has ended", func() bool {
		request := &apiv1.ListQuestionnairesRequest{
			Workspace: room.Workspace, Questionnaire: id, AtLeastSequence: meeting.LastSequence(),
		}
		result, err := bus.Call(t.Context(), room.Conn, query.ListQuestionnaires, request)
		if err != nil {
			t.Fatal(err)
		}

		questionnaire = result.Questionnaires[0]
		return questionnaire.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	})
	if !questionnaire.ClosedByRestore || questionnaire.Answered != 7 || !questionnaire.HasRows {
		t.Errorf("result = %v, want the seven whole answers of the backup", questionnaire)
	}
}
