package operations

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const totalsOnly, wholeAnswers = eventv1.Anonymity_ANONYMITY_TOTALS, eventv1.Anonymity_ANONYMITY_ANONYMOUS

// asking is an installation whose group is large enough for every questionnaire without names.
type asking struct {
	*operation
	people []person
}

func beginAsking(o *operation) asking {
	a := asking{operation: o}
	for range 10 {
		a.people = append(a.people, o.enter())
	}
	return a
}

// ask opens a questionnaire that seven people answer.
func (a asking) ask(anonymity eventv1.Anonymity) (id string) {
	id = a.openQuestionnaire(anonymity).Questionnaire
	for _, p := range a.people[:7] {
		a.answer(p, id)
	}
	return id
}

func (a asking) answer(p person, id string) {
	a.send(p.phone, &commandv1.SubmitSecretAnswers{
		Workspace: DSM, Questionnaire: id, Respondent: p.participant,
		Answers: []*commandv1.SecretAnswer{{Question: "q1", Words: "Niente"}},
	})
}

func (a asking) awaitEnd(id string) (view *apiv1.QuestionnaireView) {
	a.t.Helper()
	request := &apiv1.ListQuestionnairesRequest{Workspace: DSM, Initiative: Orari, Questionnaire: id}
	Until(a.t, "the questionnaire has ended", func() bool {
		view = a.send(a.operator, request).(*apiv1.ListQuestionnairesResponse).Questionnaires[0]
		return view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	})
	return view
}

func (a asking) expectClosed(id string, answers int) {
	a.t.Helper()
	if view := a.awaitEnd(id); !view.ClosedByRestore || len(view.Questions[0].Texts) != answers {
		a.t.Errorf("questionnaire = %v, want it closed by the restore with %d answers", view, answers)
	}
}

func (a asking) expectCancelled(id string) {
	a.t.Helper()
	if view := a.awaitEnd(id); view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED {
		a.t.Errorf("questionnaire = %v, want it cancelled", view)
	}
}

// restoreOnNewDisk returns what the restore has printed.
func (a asking) restoreOnNewDisk(flags ...string) string {
	a.t.Helper()
	only := a.hosts[0]
	only.front.stop()
	a.remove(only.front.data)

	printed := only.expect(0, "", append([]string{"restore", "--from", a.recordDir, "--keys-from", a.keysDir}, flags...)...)
	only.front.start().await(readyText)
	a.operator = OperatorClient(a.t, only.front.data)
	return printed
}

func (a asking) damageAnswer(id string) (name string) {
	folder := filepath.Join(a.hosts[0].front.data, datadir.AnswersFolder, DSM, id)
	files, err := os.ReadDir(folder)
	if err != nil {
		a.t.Fatal(err)
	}

	path := filepath.Join(folder, files[0].Name())
	content := ReadFile(a.t, path)
	content[len(content)/2] ^= 1
	WriteFile(a.t, path, content)
	return files[0].Name()
}

func TestRestore_GivesEachQuestionnaireOneResult(t *testing.T) {
	t.Parallel()

	a := beginAsking(beginOperation(t, 1))
	totals, whole, closed := a.ask(totalsOnly), a.ask(wholeAnswers), a.ask(totalsOnly)
	a.hosts[0].expect(0, "Answers without names that opened: 21.", a.nightlyJob()...)
	a.answer(a.people[7], closed)
	a.record(&commandv1.CloseQuestionnaire{Workspace: DSM, Questionnaire: closed})

	ExpectTexts(t, "a test copy", a.restoreOnNewDisk("--replacement=false"), totals+": a test copy cancels it")
	a.expectCancelled(totals)
	a.expectCancelled(whole)

	ExpectTexts(t, "the replacement", a.restoreOnNewDisk("--replacement"),
		totals+": the first start closes it with the answers that open (7; lost: 0)", closed+" may have closed")
	a.expectClosed(totals, 7)
	a.expectClosed(whole, 7)
	a.expectCancelled(closed)

	ExpectTexts(t, "a second replacement", a.restoreOnNewDisk("--replacement"), totals+" may have closed")
	a.expectCancelled(totals)
}

func TestDamagedAnswer_FailsTheDrillButNoRestore(t *testing.T) {
	t.Parallel()

	a := beginAsking(beginOperation(t, 1))
	only, id := a.hosts[0], a.ask(totalsOnly)
	// The server repairs a new questionnaire's files once, at a time of its own. After a start, that is over.
	only.front.stop()
	only.front.start().await(readyText)

	only.expect(terminal.ExitRefused, a.damageAnswer(id), a.nightlyJob()...)
	only.front.stop()
	only.front.start().await(readyText)
	only.expect(0, "Answers without names that opened: 7.", a.nightlyJob()...)

	// One answer is damaged before the backup, and the last one in its store.
	a.damageAnswer(id)
	only.expect(terminal.ExitRefused, "do not open (1)", a.nightlyJob()...)
	lists, err := backupstore.Read(a.recordDir).Lists()
	if err != nil {
		t.Fatal(err)
	}
	var checksum string
	for _, file := range lists[0].Files {
		if filepath.Base(filepath.Dir(file.Path)) == id {
			checksum = file.SHA256
		}
	}
	ForEachFile(t, a.recordDir, func(path string, _ []byte) {
		if filepath.Base(path) == checksum {
			a.remove(path)
		}
	})

	ExpectTexts(t, "restore", a.restoreOnNewDisk("--replacement"), "(5; lost: 2)")
	a.expectClosed(id, 5)
}

func TestRestoreDepartment_ClosesWithThePresentAnswers(t *testing.T) {
	t.Parallel()

	a := beginAsking(beginOperation(t, 1))
	open, closed := a.ask(totalsOnly), a.ask(wholeAnswers)
	a.backUp()
	a.record(&commandv1.CloseQuestionnaire{Workspace: DSM, Questionnaire: closed})

	a.loseDepartment(otherDepartment)
	a.answer(a.people[7], open)

	a.loseDepartment(DSM)
	a.expectClosed(open, 8)
	a.expectCancelled(closed)
}

func TestRestoreDepartment_NamesALaterQuestionnaireAsLost(t *testing.T) {
	t.Parallel()

	a := beginAsking(beginOperation(t, 1))
	only, earlier := a.hosts[0], a.ask(totalsOnly)
	a.backUp()
	later := a.ask(totalsOnly)
	only.front.stop()

	ExpectTexts(t, "restore", only.expect(0, "", a.departmentRestore(DSM)...),
		earlier+": the first start closes it", later+" was opened after this backup. It is lost, with its answers (7).",
		"print the codes for questionnaires again")
}
