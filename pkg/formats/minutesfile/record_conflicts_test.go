package minutesfile_test

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesfile"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// withVote returns minutes with a vote of two to one, after some replacements.
func withVote(oldNew ...string) string {
	return strings.NewReplacer(oldNew...).Replace(`format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants: [{id: a, constituency: user, name: Sala Maria}, {id: b, name: Nicolò Rossi}, {id: c, name: Direttore}]
items:
  - id: i1
    title: Orto
    decision: {id: d1, question: Si fa, charter: {rule: {method: majority}}, tally: {for: 2, against: 1}, stated_outcome: adopted}
`)
}

const majorityRule = "charter: {rule: {method: majority}}, "

// conflictCases are refused by an import unless the record has them already.
var conflictCases = []problemCase{
	{withVote("constituency: user", "constituency: paziente"), "constituency", "participants[0].constituency", `"user"`},
	{withVote(majorityRule, "", "for: 2", "for: 0"), "adopted-by-minority", "items[0].decision.stated_outcome", "tally"},
	{withVote("id: i1", "id: ricovero-nicolo-rossi"), "name-in-id", "items[0].id", "nome"},
	{withVote("id: d1", "id: Rossi_Nicolo"), "name-in-id", "items[0].decision.id", "nome"},
	{withVote("id: s1", "id: per-maria-sala"), "name-in-id", "session.id", "nome"},
}

func TestConflicts_RefuseNewMistakes(t *testing.T) {
	t.Parallel()

	for _, c := range conflictCases {
		c.check(t, minutesfile.Conflicts(parse(t, c.code, []byte(c.text)), &minutesfile.Recorded{}))
	}

	for _, text := range []string{
		withVote("id: i1", "id: sala-riunioni", "id: d1", "id: dal-direttore", "id: s1", "id: fiori-rossi"),
		withVote(majorityRule, "", "adopted", "rejected"), withVote("constituency: user", "constituency: volunteer"),
	} {
		if found := minutesfile.Conflicts(parse(t, "f", []byte(text)), &minutesfile.Recorded{}); len(found) > 0 {
			t.Errorf("conflicts of\n%s= %v, want none", text, found)
		}
	}
}

func TestConflicts_SpareRecordedMistakes(t *testing.T) {
	t.Parallel()

	text := withVote("constituency: user", "constituency: paziente", majorityRule, "", "for: 2", "for: 0")
	f := parse(t, "f", []byte(text))
	recorded := importFile(t, f).recorded()

	recorded.Items["per-nicolo-rossi"] = minutesfile.Item{}
	f.Items[0].ID = "per-nicolo-rossi"
	if found := minutesfile.Conflicts(f, recorded); len(found) > 0 {
		t.Errorf("conflicts = %v, want none", found)
	}
}

// importStrictly returns the code with which the ledger refuses a file, or "".
func (record *testRecord) importStrictly(f *minutesfile.File) string {
	steps := minutesfile.Steps(f, record.recorded(), idsAsPseudonyms(f))
	minutesfile.RequireStatedOutcomes(f, steps)
	for _, s := range steps {
		s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
		seal(s.Command.ProtoReflect())
		_, key, _ := aggregate.TargetOf(s.Command)
		target, _ := record.load(key)
		if _, err := aggregate.Decide(target, s.Command, record.load, opening.AddDate(1, 0, 0)); err != nil {
			return decider.CodeOf(err)
		}
		record.execute(s.Command)
	}
	return ""
}

func TestStatedOutcomeMustFitTheVotes(t *testing.T) {
	t.Parallel()

	const differs = "decision/stated-differs"
	for text, want := range map[string]string{
		withVote():                      "",
		withVote("adopted", "rejected"): differs,
		withVote("method: majority", "method: unanimity"):                    differs,
		withVote("tally: {for: 2, against: 1}, ", "", "adopted", "rejected"): "",
	} {
		f := parse(t, "f", []byte(text))
		if got := newTestRecord(t).importStrictly(f); got != want {
			t.Errorf("a first import of\n%s= %q, want %q", text, got, want)
		}
		if got := importFile(t, parse(t, "f", []byte(withVote("Si fa", "Si farà")))).importStrictly(f); got != want {
			t.Errorf("a correction with\n%s= %q, want %q", text, got, want)
		}
	}
}

func TestExportOfAContradictionStillImports(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		withVote("adopted", "rejected"), withAgreement("stated_outcome: rejected"),
		withVote("tally: {for: 2", "present_count: 9, tally: {for: 8"),
	} {
		record := importFile(t, parse(t, "f", []byte(text)))
		record.mustSurviveExport()

		f, raw := writeAndParse(t, record.snapshot().File(decrypt))
		if refusal := newTestRecord(t).importStrictly(f); refusal != "" || len(f.Contradictions()) > 0 {
			t.Errorf("the import gives %q and %v, want no refusal of\n%s", refusal, f.Contradictions(), raw)
		}
	}
}

func TestTidiedExportKeepsTheOutcomeThatTheMinutesStated(t *testing.T) {
	t.Parallel()

	record := importFile(t, parse(t, "f", []byte(withVote("adopted", "rejected"))))
	tidied, _ := writeAndParse(t, record.snapshot().File(decrypt))
	tidied.Items[0].Decisions[0].Question = "Si farà"
	if refusal := record.importStrictly(tidied); refusal != "" {
		t.Fatalf("the import gives %q, want no refusal", refusal)
	}

	got := record.recorded().Session.Items[0].Decisions[0]
	if got.Question != "Si farà" || got.StatedOutcome != minutesfile.OutcomeRejected {
		t.Errorf("the record has %q, stated as %q; want the new text, stated as rejected", got.Question, got.StatedOutcome)
	}
}
