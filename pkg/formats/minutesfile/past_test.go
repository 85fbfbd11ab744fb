package minutesfile_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
)

// Old minutes have less information than current ones, and different information.

// oldMinutes is an old meeting: a day without a time, totals, unnamed people, a body, a late arrival and an excused person.
const oldMinutes = `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm, title: Comitato}
session: {id: s1, opened_at: 2016-03-03, place: Sala B, present_count: {family: 20, undeclared: 7}}
participants:
  - {id: u1, constituency: user, from: "18:30", until: "19.15"}
  - {id: dir, constituency: director, excused: true}
  - {id: sec, constituency: professional, present: false}
  - {id: faro, constituency: association, body: association, speaks_for: [user, family]}
items:
  - id: i1
    title: Una festa
    decision:
      id: d1
      question: Facciamo una festa?
      tally: {for: 20, against: 3}
      stated_outcome: adopted
      acts: [{kind: implemented, at: 2016-04-02}]
`

func TestOldMeetingRoundTripsThroughTheRecord(t *testing.T) {
	t.Parallel()

	f := parse(t, "old.yaml", []byte(oldMinutes))
	record := importFile(t, f)
	exported, raw := writeAndParse(t, record.snapshot().File(decrypt))
	for _, words := range []string{`"opened_at": "2016-03-03"`, `"place": "Sala B"`, `"present_count": {"undeclared": 7, "family": 20}`, `"excused": true`, `"present": false`,
		`"from": "2016-03-03T17:30:00Z"`, `"until": "2016-03-03T18:15:00Z"`, `"speaks_for": ["family", "user"]`, `"body": "association"`, `"stated_outcome": "adopted"`, `"at": "2016-04-02"`} {
		if !strings.Contains(raw, words) {
			t.Errorf("the export lacks %s", words)
		}
	}

	if t.Failed() {
		t.Log(raw)
	}

	checkNoSteps(t, "the same file", f, record.snapshot().Recorded(decrypt))
	checkNoSteps(t, "the export", exported, record.snapshot().Recorded(decrypt))
}

func TestWithoutRuleTheStatedOutcomeApplies(t *testing.T) {
	t.Parallel()

	charter := "      tally: {for: 20, against: 3}\n      stated_outcome: adopted\n"
	for votes, want := range map[string]string{
		charter:                                "adopted",
		"      tally: {for: 20}\n":             "adopted",
		"      tally: {against: 20}\n":         "rejected",
		"      tally: {for: 20, against: 3}\n": "no_decision", // the minutes state no outcome
		"      stated_outcome: rejected\n":     "rejected",
		"      claimed_consensus: true\n      claimed_outcome: adopted\n":              "adopted",
		"      electorate: [{participant: u1, standing: binding_vote, ballot: for}]\n": "adopted",
	} {
		record := importFile(t, parse(t, "old.yaml", []byte(strings.Replace(oldMinutes, charter, votes, 1))))
		if got := minutesfile.Word(record.snapshot().Decisions[0].Outcome); got != want {
			t.Errorf("outcome of %s = %s, want %s", votes, got, want)
		}
		if exported, _ := writeAndParse(t, record.snapshot().File(decrypt)); votes != charter && !strings.Contains(votes, "stated") && exported.Items[0].Decisions[0].StatedOutcome != "" {
			t.Errorf("export of %s has a stated outcome, want none", votes)
		}
	}
}

// The files have the formats of real minutes, as each one says. Their names are invented and their texts rewritten.
func TestTranscribedMinutesGiveExpectedRoles(t *testing.T) {
	t.Parallel()

	for name, want := range map[string]string{
		"01-tavolo-piano-di-zona":  "",
		"03-collegio-totali":       "verbale adopted decisive binding_vote",
		"05-assemblea-solo-numero": "elezione adopted other capacity_undeclared",
		"08-consulta-associazioni": "presidenza adopted other unattributable",
		"10-familiari-prosa":       "donation adopted other no_rule, smoking adopted other no_rule",
	} {
		data, err := os.ReadFile("testdata/past/" + name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}

		record := importFile(t, parse(t, name, data))
		var got []string
		for key, a := range record.aggregates {
			if key.Kind != aggregate.Decision {
				continue
			}
			_, sessionID, decisionID := decision.Split(key.ID)
			s, _ := record.load(aggregate.Key{Kind: aggregate.Session, ID: sessionID})
			i, _ := record.load(aggregate.Key{Kind: aggregate.Item, ID: a.Decision.Item})
			j, _ := role.JudgeOf(role.NewCase(a.Decision, i.Item, s.Session, a.Decision.ClosedAt), "users:strict")
			got = append(got, strings.Join([]string{decisionID, minutesfile.Word(a.Decision.Outcome), string(j.Role), string(j.Reason)}, " "))
		}

		slices.Sort(got)
		if joined := strings.Join(got, ", "); joined != want {
			t.Errorf("roles in %s = %s, want %s", name, joined, want)
		}
	}
}

func TestCorrectionKeepsUnnamedVoters(t *testing.T) {
	t.Parallel()

	const file = `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2024-03-21, present_count: {user: 12, family: 9}}
participants: []
items: [{id: i1, decision: {id: d1, charter: {rule: {method: majority}}, tally: {for: 15, against: 6}}}]
`

	record := importFile(t, parse(t, "f.yaml", []byte(file)))
	corrected := parse(t, "f.yaml", []byte(strings.Replace(file, "for: 15, against: 6", "for: 6, against: 15", 1)))
	if n, err := record.reimport(corrected); n != 1 || err != nil || !strings.HasPrefix(record.roles()["users:strict"], "decisive") {
		t.Fatalf("correction = %d commands, %v, roles %v; want 1 command and decisive users", n, err, record.roles())
	}

	record.mustBeUnchangedBy(corrected)
}

func TestUnknownAbstentionsStayUnknown(t *testing.T) {
	t.Parallel()

	text := strings.Replace(oldMinutes, "against: 3}", "against: 3, abstain_unknown: true}", 1)
	record := importFile(t, parse(t, "old.yaml", []byte(text)))
	if got := record.snapshot().Decisions[0].Tally; !got.GetAbstainUnknown() || got.GetFor() != 20 {
		t.Errorf("counted tally = %v, want 20 in favour and unknown abstentions", got)
	}

	exported, raw := writeAndParse(t, record.snapshot().File(decrypt))
	if !strings.Contains(raw, `"abstain_unknown": true`) {
		t.Errorf("the export lacks abstain_unknown:\n%s", raw)
	}
	checkNoSteps(t, "the export", exported, record.snapshot().Recorded(decrypt))
}
