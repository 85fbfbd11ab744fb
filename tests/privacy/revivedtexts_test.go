package privacy

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// fileWithEveryText has a text of each kind that a file can correct and an administrator can erase.
const fileWithEveryText = `{
 "format": "tavolo-minutes/1", "department": {"id": "` + DSM + `"}, "initiative": {"id": "` + Orari + `", "title": "@group"},
 "session": {"id": "past", "title": "@meeting", "place": "@place", "opened_at": "2026-03-05", "closed_at": "2026-03-05"},
 "participants": [{"id": "x1", "constituency": "user"}, {"id": "x2", "constituency": "professional"}],
 "items": [{"id": "past-1", "title": "@item", "decisions": [{
  "id": "d1", "question": "@question", "amendments": [{"text": "@amendment"}],
  "charter": {"rule": {"method": "agreement"}, "ratification": "merit", "matter": "service", "ratifier": "@addressee"},
  "acts": [{"kind": "sent", "at": "2026-03-06"},
   {"kind": "final_act", "by": "x2", "same_as_outcome": false, "at": "2026-03-20", "reason": "@reason"}]
 }, {
  "id": "d2", "question": "Quando?", "options": [{"id": "o1", "title": "@option"}, {"id": "o2", "title": "Domenica"}],
  "charter": {"rule": {"method": "approval"}, "ratification": "none"},
  "electorate": [{"participant": "x1", "standing": "binding_vote", "choices": ["o1"]}]
 }]}]
}`

const pastSession = Orari + ":past"

func withText(kind, text string) string {
	return strings.Replace(fileWithEveryText, `"@`+kind+`"`, `"`+text+`"`, 1)
}

func (r *wordingRecord) correctByFile(file string) {
	r.T.Helper()
	r.operator.SendAll(&apiv1.ImportMinutesRequest{File: []byte(file), Because: "Errore"})
}

func (r *wordingRecord) pastFile() string {
	export := &apiv1.ExportMinutesRequest{Workspace: DSM, Session: pastSession}
	return string(MustCallAs[apiv1.ExportMinutesResponse](r.operator, export).File)
}

func (r *wordingRecord) eraseInPastMeeting(word string) {
	r.T.Helper()

	forget := &commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Reason: ClearText("Chiesto")}
	for _, session := range []string{pastSession, ""} {
		listing := &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: session}
		for _, wording := range MustCallAs[apiv1.ListWordingsResponse](r.operator, listing).Wordings {
			if strings.Contains(wording.Text, word) {
				forget.Wordings = append(forget.Wordings, wording.Ids...)
			}
		}
	}
	r.operator.SendAll(forget)
}

// eraseUgo waits until a meeting's earlier texts have the gap of his name. Until then Tavolo still knows the name, and
// hides it in what is imported.
func (r *wordingRecord) eraseUgo(member, localSession string) {
	r.T.Helper()
	r.erase(member)
	Until(r.T, "an earlier text has the gap", func() bool { return strings.Contains(r.ImportBaseline(localSession), `"NeedsVersion":true`) })
}

func TestOldFileRevivesNoReplacedText(t *testing.T) {
	t.Parallel()

	for _, afterAt := range strings.Split(fileWithEveryText, `"@`)[1:] {
		kind, _, _ := strings.Cut(afterAt, `"`)
		for erased, erase := range map[string]func(r *wordingRecord, member string){
			"wording": func(r *wordingRecord, _ string) { r.eraseInPastMeeting("Zzferri") },
			"name":    func(r *wordingRecord, member string) { r.eraseUgo(member, "past") },
		} {
			t.Run(kind+" with an erased "+erased, func(t *testing.T) {
				t.Parallel()

				r := openWordingRecord(t, "Incontro", "Punto")
				ugo := r.operator.AddByName("Ugo Zzferri", "user")
				oldFile, newFile := withText(kind, "Da Ugo Zzferri con le chiavi"), withText(kind, "In portineria")
				r.correctByFile(oldFile)
				r.correctByFile(newFile)
				erase(r, ugo)

				r.expectRefusedImport(t, oldFile)
				r.correctByFile(strings.NewReplacer("Quando?", "Che giorno?", "Domenica", "Sabato").Replace(r.pastFile()))
				ExpectTexts(t, "the corrected file", r.pastFile(), "Che giorno?", "!Zzferri")
			})
		}
	}
}

// The download has a gap for a refused name, and the record has one for the erased name.
func TestOldDownloadWithOtherGapsRevivesNoErasedName(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	ugo := r.operator.AddByName("Ugo Zzferri", "user")
	r.correctByFile(withText("question", "Lia Pahor e Ugo Zzferri tengono le chiavi."))
	r.correctByFile(withText("question", "In portineria."))
	r.eraseUgo(ugo, "past")

	r.expectRefusedImport(t, withText("question", "[…] e Ugo Zzferri tengono le chiavi."))
}

func TestOldFileRevivesNoErasedQuestionUnderAnotherItem(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	oldFile := withText("question", "Si chiude zzold.")
	r.correctByFile(oldFile)
	r.correctByFile(strings.Replace(oldFile, "past-1", "past-2", 1))
	r.eraseInPastMeeting("zzold")

	r.expectRefusedImport(t, oldFile)
	ExpectTexts(t, "the minutes file", r.pastFile(), "!zzold", "[erased]")
}

func TestNewMeetingsFileRevivesNoErasedTitle(t *testing.T) {
	t.Parallel()

	for _, kind := range []string{"group", "item"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()

			r := openWordingRecord(t, "Incontro", "Punto")
			oldFile := withText(kind, "Da zzold")
			r.correctByFile(oldFile)
			r.correctByFile(withText(kind, "In portineria"))
			r.eraseInPastMeeting("zzold")

			next := strings.NewReplacer(`"id": "past"`, `"id": "next"`, `"decisions"`, `"earlier_titles": ["In portineria"], "decisions"`)
			request := &apiv1.ImportMinutesRequest{File: []byte(next.Replace(oldFile))}
			ExpectCode(t, "the import", r.operator.Call(request, &commandv1.Receipt{}), "minutes/refused")
		})
	}
}
