package main

import (
	"bytes"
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

	"tavolo/internal/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/internal/node"
)

// Twelve people answer without names, one of them on the pages. After the close, nothing on the disks, in the backups
// or in the logs of the services links an answer to its respondent.
func TestQuestionnaireWithoutNamesLeavesNoLinkToRespondents(t *testing.T) {
	t.Parallel()

	logs := &logBuffer{}
	meeting := startMeeting(t, node.Options{Logger: debugLogger(logs)}, bench.MeetingSize{People: 11, Items: 1})
	room := meeting.room
	meeting.enterEvaluatorAndMember()

	const id = "casa:domande"
	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	meeting.recordAs(facilitator, &commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: clearText("Il sabato"),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		ClosesAt: timestamppb.New(time.Now().Add(time.Hour)),
		Questions: []*commandv1.NewQuestion{
			{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: clearText("Apriamo il sabato?")},
			{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: clearText("Che cosa manca?")},
		},
	})

	opened := meeting.lastSequence()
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

		meeting.recordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.SubmitSecretAnswers{
			Workspace: room.Workspace, Questionnaire: id, Respondent: respondent, Answers: []*commandv1.SecretAnswer{
				{Question: "q1", Options: []string{strconv.Itoa(i%5 + 1)}}, {Question: "q2", Words: texts[i]},
			},
		})
	}

	if at := meeting.lastSequence(); at != opened {
		t.Errorf("%d commits were recorded while people answered, want 0", at-opened)
	}

	stolenCopy, during := meeting.stealVote(id), meeting.backupAndRestore()
	meeting.recordAs(facilitator, &commandv1.CloseQuestionnaire{Workspace: room.Workspace, Questionnaire: id})

	if questionnaire := meeting.ownQuestionnaire(id); questionnaire.Answered != 12 ||
		len(questionnaire.Questions[1].Texts) != 12 || questionnaire.YouAnswered {
		t.Fatalf("closed questionnaire = %v, want 12 answers and texts, and no mark of the own one", questionnaire)
	}

	meeting.checkClosingCommit(id)
	after := meeting.backupAndRestore()
	meeting.expectNoKeyLeft([]*stolenVote{stolenCopy}, during, after)

	for _, dir := range []string{during, after, meeting.options.Dir} {
		searchFiles(t, dir, id, texts)
	}

	logged := logs.take()
	for _, text := range texts {
		if strings.Contains(logged, text) {
			t.Errorf("the services log the answer %s", text)
		}
	}
}

// ownQuestionnaire returns a questionnaire as the member reads it. The pseudonym in the request must have no effect.
func (srv *meetingServer) ownQuestionnaire(id string) *apiv1.QuestionnaireView {
	srv.t.Helper()
	return mustCallAs[apiv1.ListQuestionnairesResponse](srv.member, &apiv1.ListQuestionnairesRequest{
		Workspace: srv.room.Workspace, Questionnaire: id, AtLeastSequence: srv.lastSequence(),
		Participant: srv.room.People[0],
	}).Questionnaires[0]
}

// answerOnPages answers both questions as the member, one page after the other.
func (srv *meetingServer) answerOnPages(id, text string) {
	srv.t.Helper()

	path := "/ask/" + srv.room.Workspace + "/" + id
	body, _, _ := srv.member.page(fmt.Sprint(path, "?at=", srv.lastSequence()), nil)
	for _, answer := range [][2]string{{"q1", "4"}, {"q2", text}} {
		form := hiddenFields(body)
		for _, carried := range []string{"q1", "q2"} { // names with a digit
			if _, value, ok := strings.Cut(body, `<input type="hidden" name="`+carried+`" value="`); ok {
				form.Set(carried, value[:strings.Index(value, `"`)])
			}
		}

		form.Set(answer[0], answer[1])
		form.Set("do", "next")

		status := 0
		if body, _, status = srv.member.page(path, form); status != http.StatusOK {
			srv.t.Fatalf("answer: status %d, want 200: %s", status, body)
		}
	}

	expectTexts(srv.t, "the last page", body, "We have your answers")
}

// checkClosingCommit checks that neither the closing commit nor the keys of its texts name a respondent.
func (srv *meetingServer) checkClosingCommit(id string) {
	srv.t.Helper()

	log, err := eventlog.New(srv.room.Conn)
	if err != nil {
		srv.t.Fatal(err)
	}

	commits, err := log.Load(srv.t.Context(), srv.room.Workspace, "questionnaire", id, 0)
	if err != nil || len(commits) != 2 {
		srv.t.Fatalf("the questionnaire has %d commits, %v; want 2", len(commits), err)
	}

	closing := commits[1].Commit
	for _, respondent := range srv.room.People {
		if strings.Contains(prototext.Format(closing), respondent) {
			srv.t.Errorf("the closing commit names %s", respondent)
		}
	}

	keys, query := 0, `SELECT subject FROM key WHERE record LIKE '`+closing.Id+`/%'`
	srv.queryCopy(filepath.Join(srv.options.Dir, datadir.KeysFolder, "keys.db"), query,
		func(scan func(...any) error) error {
			var subject string
			err := scan(&subject)
			if keys++; subject != "" {
				srv.t.Errorf("a released text has a key of %s", subject)
			}
			return err
		})

	if keys != len(srv.room.People) {
		srv.t.Errorf("%d texts have a key of their own, want %d", keys, len(srv.room.People))
	}
}

// searchFiles fails if a file below dir contains one of the texts, or if none contains the id of the questionnaire.
func searchFiles(t *testing.T, dir, id string, texts []string) {
	t.Helper()

	expectNoPlaintext(t, dir, texts)

	found := false
	forEachFile(t, dir, func(_ string, content []byte) { found = found || bytes.Contains(content, []byte(id)) })
	if !found {
		t.Fatalf("no file in %s has the questionnaire %s, so the search proves nothing", dir, id)
	}
}

// While twelve people answer a questionnaire with whole answers, the server is restored from a backup. The answers
// until then are there, the other people answer, and the result has all of them.
func TestWholeAnswersAreInBackups(t *testing.T) {
	t.Parallel()

	meeting := startMeeting(t, node.Options{}, bench.MeetingSize{People: 12, Items: 1})
	room := meeting.room

	const id = "casa:ricerca"
	facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	meeting.recordAs(facilitator, &commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: clearText("Il sabato"),
		Anonymity: eventv1.Anonymity_ANONYMITY_ANONYMOUS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		ClosesAt:  timestamppb.New(time.Now().Add(time.Hour)),
		Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: clearText("Va bene?")}},
	})

	answer := func(respondent, degree string) {
		meeting.recordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.SubmitSecretAnswers{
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

	meeting.stop()
	meeting.options.Dir = restored
	meeting.start()

	for _, respondent := range room.People[7:] {
		answer(respondent, "2")
	}

	meeting.recordAs(facilitator, &commandv1.CloseQuestionnaire{Workspace: room.Workspace, Questionnaire: id})

	request := &apiv1.ListQuestionnairesRequest{
		Workspace: room.Workspace, Questionnaire: id, AtLeastSequence: meeting.lastSequence(),
	}
	result, err := bus.Call(t.Context(), room.Conn, query.ListQuestionnaires, request)
	if err != nil {
		t.Fatal(err)
	}

	questionnaire := result.Questionnaires[0]
	others := uint32(len(room.People) - 7)
	if o := questionnaire.Questions[0].Options; questionnaire.Answered != 7+others || o[3].People != 7 ||
		o[1].People != others {
		t.Errorf("result = %v, want the answers from before and after the restore", questionnaire)
	}
}
