package meetings

import (
	"bytes"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Programs may send corrections without a reason. Every reader then learns that there is none.
func TestCorrectionWithoutReasonSaysSo(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	operator := server.Operator()
	session, decision := Orari+":2026-03-05", Orari+":2026-03-05:apertura"

	correct := func(from, to, because string) uint64 {
		file := MustCallAs[apiv1.ExportMinutesResponse](operator, &apiv1.ExportMinutesRequest{
			Workspace: DSM, Session: session,
		}).File
		changed := bytes.Replace(file, []byte(from), []byte(to), 1)
		return MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{
			Name: "minutes", File: changed, Because: because,
		}).Sequence
	}

	correct("Aprire", "Tenere aperto", "")
	correct("Tenere aperto", "Aprire sempre", "La domanda era scritta male.")
	last := correct(`"charter": {`, `"charter": {"ratification": "merit",`, "Mancava la ratifica.")

	view := MustCallAs[apiv1.DecisionView](operator, &apiv1.GetDecisionRequest{
		Workspace: DSM, Decision: decision, AtLeastSequence: last,
	})
	if c := view.RecordCorrections; len(c) != 3 || !c[0].WithoutReason || c[0].Reason != "" || c[1].WithoutReason ||
		c[1].Reason != "La domanda era scritta male." {
		t.Fatalf("corrections = %v, want three: the first without a reason, the second with one", c)
	} else if last := c[2]; last.RuleChanged || last.RatificationBefore != eventv1.Ratification_RATIFICATION_NONE ||
		last.RatificationAfter != eventv1.Ratification_RATIFICATION_MERIT {
		t.Errorf("third correction = %v, want only the ratification changed from none to merit", last)
	}

	eva := giulia.Evaluator("Eva")
	for lang, sentence := range map[string]string{
		"it": "Nessun motivo indicato.", "en": "No reason was given.", "it-x-facile": "Non si sa perché.",
	} {
		body, _, status := eva.Page("/w/"+DSM+"/d/"+decision+"/page?lang="+lang, nil)
		if status != http.StatusOK || strings.Count(body, sentence) != 1 ||
			!strings.Contains(body, "La domanda era scritta male.") {
			t.Errorf("page in %s = %d, want 200 with %q once and the reason:\n%s", lang, status, sentence, body)
		}
	}
}

func TestCorrectedMemberRequestKeepsItsLaterAnswer(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(marta, &commandv1.RecordMemberRequest{
		Workspace: DSM, Decision: notedDecision, Item: tripItem, By: e.ids["Ada"],
		Wording: ClearText("Una pensilina"), OtherBody: ClearText("Il Comune"),
	})
	e.send(marta, &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: notedDecision, InSession: notedSession,
		Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART, Reason: ClearText("Solo una panchina"),
	})

	receipt := MustCallAs[commandv1.Receipt](marta, &apiv1.ImportMinutesRequest{
		Name: "verbale.json", File: []byte(strings.Replace(e.minutes()["JSON"], "Una pensilina", "Due pensiline", 1)),
	})
	view := MustCallAs[apiv1.DecisionView](marta, &apiv1.GetDecisionRequest{
		Workspace: DSM, Decision: notedDecision, AtLeastSequence: receipt.Sequence,
	})
	if len(view.Acts) != 1 || view.Acts[0].RecordedBy != e.ids["Marta"] || view.Acts[0].Act.InSession != notedSession {
		t.Errorf("acts = %v, want the answer that Marta wrote down in the meeting", view.Acts)
	}
	marta.ExpectPage("/w/"+DSM+"/d/"+notedDecision+"/page", nil, http.StatusOK, "Due pensiline", "Solo una panchina")
	marta.ExpectPage(notedFile+"json", nil, http.StatusOK, "asked_by", "Il Comune", "Solo una panchina")
}

func TestCorrectionKeepsAFormerNameInTheGroup(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	e.agreeOn("Al lago con Ada")
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	MustCallAs[apiv1.MeView](e.devices["Ada"], &apiv1.RenameRequest{Name: "Fiordaliso"})
	Until(t, "Ada has her new name", func() bool { return FindParticipant(marta.Initiative(), e.ids["Ada"]).Name == "Fiordaliso" })

	file := strings.Replace(e.minutes()["JSON"], "Al lago con […]", "Al mare con Ada", 1)
	marta.SendAll(&apiv1.ImportMinutesRequest{Name: "verbale.json", File: []byte(file)})
	e.server.Browser().ExpectPage("/public/"+DSM, nil, http.StatusOK, "Al mare con […]")
}

func TestImport_SaysThatACorrectionNeedsAReason(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	data, file := filepath.Join(dir, "data"), filepath.Join(dir, "minutes.yaml")

	text := ReadFile(t, "../../examples/1-apertura-del-sabato.yaml")

	for _, test := range []struct {
		question string
		because  []string
		hint     bool
	}{
		{"Adottare il regolamento", nil, false},
		{"Adottare il nuovo regolamento", nil, true},
		{"Adottare il regolamento nuovo", []string{"--because", "Era scritta male."}, false},
	} {
		changed := bytes.Replace(text, []byte("Adottare il regolamento"), []byte(test.question), 1)
		WriteFile(t, file, changed)
		status, printed := RunCommand(t, append([]string{"import", file, "--data", data}, test.because...)...)
		if status != 0 || strings.Contains(printed, "--because") != test.hint {
			t.Errorf("import of %q = %d, %s; want 0 and the hint --because: %v", test.question, status, printed, test.hint)
		}
	}
}
