package squaretext

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func advice(codes ...string) *apiv1.RowPart {
	part := &apiv1.RowPart{Kind: "consultative", Decisions: uint32(len(codes))}
	for _, code := range codes {
		part.Results = append(part.Results, &apiv1.ResultCount{Code: code, Decisions: 1})
	}
	return part
}

func contractCodes(t *testing.T) []string {
	t.Helper()

	contract, err := os.ReadFile("../../../proto/tavolo/api/v1/firstpage.proto")
	if err != nil {
		t.Fatal(err)
	}
	comment := regexp.MustCompile(`(?s)message ResultCount \{\s*// A stable code:(.*?)string code`).FindSubmatch(contract)
	if comment == nil {
		t.Fatal("the contract does not list the codes of ResultCount")
	}
	return regexp.MustCompile(`[a-z_]+`).FindAllString(regexp.MustCompile(`\(.*\)`).ReplaceAllString(string(comment[1]), ""), -1)
}

func TestKeyIsTrueOfEveryResultInTheContract(t *testing.T) {
	t.Parallel()

	// Each place has the words of the key that hold for its codes, in Italian, easy Italian and English.
	places := []struct {
		codes string
		sign  followup.Sign
		words [3]string
	}{
		{"done", followup.SignDone, [3]string{"attuata", "fatta", "done"}},
		{"followed", followup.SignDone, [3]string{"parere seguito", "parere seguito", "followed"}},
		{"answered", followup.SignDone, [3]string{"domanda con risposta", "domanda con risposta", "answered"}},
		{"done_in_part followed_in_part", followup.SignInPart, [3]string{"in parte", "in parte", "in part"}},
		{"refused", followup.SignStopped, [3]string{"non accolta", "detto no", "refused"}},
		{"blocked reversed", followup.SignStopped, [3]string{"fermata", "fermato", "stopped"}},
		{"not_followed", followup.SignStopped, [3]string{"non seguita", "non hanno seguito", "not followed"}},
		{"answer_overdue overdue", followup.SignOverdue, [3]string{"termine scaduto", "il tempo è passato", "overdue"}},
		{"unanswered", followup.SignOverdue, [3]string{"non risulta una risposta", "non risulta una risposta", "no answer recorded"}},
		{"waiting passed_on", followup.SignWaiting, [3]string{"in attesa", "si aspetta", "waiting"}},
		{"unsent in_progress to_do", followup.SignWaiting, [3]string{"non risulta attuata", "non risulta fatta", "not recorded as done"}},
		{"rejected", followup.SignDropped, [3]string{"respinta", "il gruppo ha detto no", "rejected"}},
		{"called_off", followup.SignDropped, [3]string{"ritirata", "lasciato stare", "called off"}},
		{"replaced", followup.SignDropped, [3]string{"sostituita", "cambiato idea", "replaced"}},
		{"decided_by_others", followup.SignDropped, [3]string{"decisa da altri", "hanno deciso altri", "decided by others"}},
	}

	placed, inContract := map[string]bool{}, map[string]bool{}
	for _, code := range contractCodes(t) {
		inContract[code] = true
	}
	for _, place := range places {
		for code := range strings.FieldsSeq(place.codes) {
			placed[code] = true
			for i, lang := range []string{"it", "it-x-facile", "en"} {
				key := Key(lang, advice(code))
				if got := key[len(key)-1]; got.Kind != "" || got.Sign != place.sign || !strings.Contains(got.Meaning, place.words[i]) {
					t.Errorf("key of %s in %s = %+v, want the sign %q and the words %q", code, lang, got, place.sign, place.words[i])
				}
			}
		}
	}
	if diff := cmp.Diff(inContract, placed); diff != "" {
		t.Errorf("codes with a place (-contract +test):\n%s", diff)
	}
}

func TestSentencesUseTheWordsOfTheKey(t *testing.T) {
	t.Parallel()

	for _, lang := range []string{"it", "it-x-facile", "en"} {
		for _, kind := range evidence.PartKinds() {
			part := &apiv1.RowPart{Kind: string(kind), Decisions: 2}
			key := RoleKey(lang, part)
			word := key[slices.IndexFunc(key, func(entry KeyEntry) bool { return entry.Kind == part.Kind })].Word

			if got := (overviewtext.Writer{Language: lang}).Roles([]*apiv1.RowPart{part}); !strings.Contains(got, strings.ToLower(word)) {
				t.Errorf("Roles in %s = %q, want the key's word %q", lang, got, word)
			}
		}
	}
}

func TestKeyHasOnlyWhatIsDrawn(t *testing.T) {
	t.Parallel()

	var got []string
	for _, entry := range Key("en", advice("refused", "done"), &apiv1.RowPart{Kind: "other", Decisions: 1}) {
		if !entry.IsUnused {
			got = append(got, entry.Kind+string(entry.Sign))
		}
	}
	if diff := cmp.Diff([]string{"consultative", "other", "done", "stopped"}, got); diff != "" {
		t.Errorf("Key (-want +got):\n%s", diff)
	}
}

func TestSquaresAreSortedByRoleAndSign(t *testing.T) {
	t.Parallel()

	withoutResults := &apiv1.RowPart{Kind: "decisive", Decisions: 2}
	got := Runs(advice("of_a_later_version", "refused", "done"), withoutResults, advice("followed"))
	want := []Run{
		{"decisive", followup.NoSign, 2}, {"consultative", followup.SignDone, 2},
		{"consultative", followup.SignStopped, 1}, {"consultative", followup.NoSign, 1},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Runs (-want +got):\n%s", diff)
	}
}
