package privacy

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	erasures "tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestUnmarkedNamesStayHiddenOnceDestroyed(t *testing.T) {
	t.Parallel()
	const both, outside = "Annetta Zorzelli e Quirino Balzan ", "[…] e […] tornano"
	r := openWordingRecord(t, both+"raccontano", both+"propongono")
	r.operator.SendAll(
		agreeOn(firstOutcome, both+"tornano"), agreeOn(secondOutcome, "Grazie a Zorzelli e Balzan"),
		&commandv1.TakeNotes{Workspace: DSM, Session: wordingSession, Item: wordingItem, Edits: []*commandv1.ParagraphEdit{
			{Paragraph: "a", Text: ClearText("Annetta porta i dolci.")}, {Paragraph: "b", Text: ClearText("Quirino suona.")},
		}},
	)
	annetta, quirino := r.operator.AddByName("Annetta Zorzelli", "user"), r.operator.AddByName("Quirino Balzan", "user")
	r.operator.SendAll(closeWordingSession)
	r.awaitPublished(outside)

	whileStopped := func(change func() error) {
		r.Stop()
		if err := change(); err != nil {
			t.Fatal(err)
		}
		r.Start()
		r.operator = r.Operator()
	}
	backup, before := t.TempDir(), testclock.Now()
	whileStopped(func() error {
		ForEachFile(t, r.Options.Dir, func(path string, content []byte) {
			name, _ := filepath.Rel(r.Options.Dir, path)
			_ = os.MkdirAll(filepath.Dir(filepath.Join(backup, name)), 0o700)
			WriteFile(t, filepath.Join(backup, name), content)
		})
		return nil
	})

	r.operator.SendAll(&commandv1.NameParticipant{Workspace: DSM, Initiative: Orari, Participant: annetta, Name: ClearText("Nuvola")})
	r.Browser().ExpectPage("/public/"+DSM, nil, http.StatusOK, outside)
	MustCallAs[apiv1.ForgetPersonResponse](r.operator,
		&apiv1.ForgetPersonRequest{Workspace: DSM, Initiative: Orari, Participant: quirino, Reason: "Lo chiede", AtOnce: true})
	list := erasures.In(filepath.Join(r.Options.Dir, datadir.KeysFolder))
	Until(t, "the erasure is complete", func() bool {
		listed, _ := erasures.Read(list)
		return listed.HasParticipant(DSM, quirino)
	})

	names := AnyWordOf("Annetta", "Zorzelli", "Quirino", "Balzan")
	ExpectHidden(t, "an association", r.readNowAndThen(r.association(), before), names, outside)
	ExpectHidden(t, "an evaluator", r.readNowAndThen(r.operator.Evaluator("Eva").Client, before), names, outside)
	ExpectNoPlaintext(t, r.Options.Dir, []string{"Zorzelli", "Balzan"})

	expectInside := func(when string, hidden Pattern, words ...string) {
		r.awaitPublished(outside)
		ExpectHidden(t, "the group "+when, map[string]string{
			"meeting": MustCallAs[apiv1.SessionView](r.operator, &apiv1.GetSessionRequest{Workspace: DSM, Session: wordingSession}).String(),
			"notes":   MustCallAs[apiv1.NotebookView](r.operator, &apiv1.GetNotebookRequest{Workspace: DSM, Session: wordingSession}).String(),
			"file":    r.minutesFile(),
		}, hidden, words...)
	}
	expectInside("at once", names, "Nuvola e […] tornano", "porta i dolci", "suona")

	whileStopped(func() error { return os.RemoveAll(filepath.Join(r.Options.Dir, "views")) })
	expectInside("after a rebuild", names, "Nuvola e […] tornano", "porta i dolci", "suona")

	// Of all that happened after a backup, a restore has only the list of erasures.
	whileStopped(func() error {
		r.Options.Dir = backup
		return os.Rename(list, erasures.In(filepath.Join(backup, datadir.KeysFolder)))
	})
	expectInside("after a restore", AnyWordOf("Quirino", "Balzan"), "Annetta Zorzelli e […] tornano")
}

func TestMinutesFileHasNoFormerName(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	annetta := r.operator.AddByName("Annetta Zorzelli", "user")
	r.operator.SendAll(
		&commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: annetta, Consents: []*eventv1.ConsentStated{
			{Participant: annetta, Consent: "name_in_minutes", Given: true},
			{Participant: annetta, Consent: "words_in_minutes", Given: true},
		}},
		agreeOn(firstOutcome, "Annetta porta il pane."), closeWordingSession,
	)
	ExpectTexts(t, "the file before", r.minutesFile(), "Annetta porta il pane.")

	r.operator.SendAll(&commandv1.NameParticipant{Workspace: DSM, Initiative: Orari, Participant: annetta, Name: ClearText("Nuvola")})
	ExpectTexts(t, "the file after", r.minutesFile(), "!Annetta", "[…] porta il pane.")

	r.importMinutes(r.minutesFile())
	view := MustCallAs[apiv1.DecisionView](r.operator, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: firstOutcome})
	if view.Question != "Nuvola porta il pane." || view.Corrections > 0 {
		t.Errorf("the import left %q with %d corrections, want her new name and none", view.Question, view.Corrections)
	}

	r.importMinutes(strings.Replace(r.minutesFile(), "il pane", "il vino", 1))
	view = MustCallAs[apiv1.DecisionView](r.operator, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: firstOutcome})
	ExpectTexts(t, "the corrected wording", view.Question, "Nuvola porta il vino.")
}
