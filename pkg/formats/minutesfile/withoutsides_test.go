package minutesfile_test

import (
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/minutesfile"
)

// meetingOfSides has a vote of three people, of whom the first two have the given sides.
func meetingOfSides(first, second, vote string) string {
	return fmt.Sprintf(`format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05, present_count: {%[1]s: 2}}
participants: [{id: x1, constituency: %[1]s}, {id: x2, constituency: %[2]s}, {id: x3, constituency: professional}]
items:
  - id: i1
    sources: [{id: q1, kind: questionnaire, closed_on: 2026-03-01, asked: {%[1]s: 4, %[2]s: 2}, answered: {%[1]s: 1}, respondents: [x1]}]
    decision:
      id: d1
%[3]s
`, first, second, vote)
}

func votersWith(key string) string {
	return strings.ReplaceAll(`
      electorate:
        - {participant: x1, standing: binding_vote, KEY}
        - {participant: x2, standing: binding_vote, KEY}
        - {participant: x3, standing: binding_vote, KEY}`, "KEY", key)
}

// asMemberReads exports a record from the states that a member's query gets.
func (record *testRecord) asMemberReads() *minutesfile.File {
	r := record.snapshot()
	known := decision.KnownSides{Group: r.Initiative}
	r.Initiative, r.Session = r.Initiative.WithoutSides(known), r.Session.WithoutSides(known)
	r.Decisions[0].State = r.Decisions[0].WithoutSides(known)
	return r.FileWithoutSides(decrypt)
}

func TestFileWithoutSides_IsAlikeAndImports(t *testing.T) {
	t.Parallel()

	const parts = `{method: constituencies, constituencies: [{of: [user]}, {of: [family, professional]}]}`
	for name, vote := range map[string]string{
		"a simple majority": `      charter: {rule: {method: majority}}` + votersWith("ballot: for"),
		"a double majority": `      charter: {rule: ` + parts + `}` + votersWith("ballot: for"),
		"a secret double majority": `      charter: {secret: true, rule: ` + parts + `}
      tally: {for: 3}
      tally_by_constituency: {user: {for: 1}, family: {for: 1}, professional: {for: 1}}` + votersWith("cast: true"),
		"an agreement with a side's quorum": `      charter: {rule: {method: agreement, quorum: {constituencies: {user: 1}}}}` +
			votersWith("present: true"),
		"options that need a side": `      charter: {rule: {method: approval, requires: [user]}}
      options: [{id: a, title: Monday}, {id: b, title: Friday}]` + votersWith("choices: [a]"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			recordOf := func(first, second string) *testRecord {
				return importFile(t, parse(t, "f.yaml", []byte(meetingOfSides(first, second, vote))))
			}
			record := recordOf("user", "family")

			f, raw := writeAndParse(t, record.asMemberReads())
			_, ofTwin := writeAndParse(t, recordOf("family", "user").asMemberReads())
			_, ofFacilitator := writeAndParse(t, record.snapshot().FileWithoutSides(decrypt))
			for whose, other := range map[string]string{"with exchanged sides": ofTwin, "of a facilitator": ofFacilitator} {
				if d := decidertest.Differ(strings.Split(raw, "\n"), strings.Split(other, "\n")); d != "" {
					t.Errorf("file %s (-want +got):\n%s", whose, d)
				}
			}
			if strings.Contains(raw, `"user"`) || strings.Contains(raw, "respondents") {
				t.Errorf("the file names a side or a respondent:\n%s", raw)
			}

			want := record.snapshot().Decisions[0].Outcome
			if got := importFile(t, f).snapshot().Decisions[0].Outcome; got != want {
				t.Errorf("outcome after an import = %v, want %v", got, want)
			}
		})
	}
}

func TestFileWithoutSides_HasNoShortID(t *testing.T) {
	t.Parallel()

	record := importFile(t, parse(t, "f.yaml", []byte(withSource("answered: 1")))).snapshot()
	record.Initiative.Members[0].Ref.Sealed = sealedText("u4").GetSealed()
	_, whole := writeAndParse(t, record.File(decrypt))
	_, raw := writeAndParse(t, record.FileWithoutSides(decrypt))
	if !strings.Contains(whole, `"u4"`) || strings.Contains(raw, `"u4"`) {
		t.Errorf("want the short id u4 only in the whole file, got\n%s\nand\n%s", whole, raw)
	}
}
