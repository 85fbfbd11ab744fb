package minutesfile_test

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"tavolo/pkg/formats/minutesfile"
)

// sameFile compares Files: times by instant and offset, and without positions.
var sameFile = cmp.Options{
	cmpopts.IgnoreUnexported(minutesfile.File{}),
	cmp.Comparer(func(a, b time.Time) bool { return a.Format(time.RFC3339Nano) == b.Format(time.RFC3339Nano) }),
}

func readTestdata(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func parse(t testing.TB, name string, data []byte) *minutesfile.File {
	t.Helper()
	f, err := minutesfile.Parse(name, data)
	if err != nil {
		t.Fatalf("Parse(%s):\n%v", name, err)
	}
	return f
}

// publicFiles are the worked examples of the role rules and the two sessions of the 2021 conference.
func publicFiles(t testing.TB) map[string][]byte {
	t.Helper()

	files := map[string][]byte{
		"every-key.yaml":             readTestdata(t, "every-key.yaml"),
		"conference-2021-09-27.json": readTestdata(t, "conference-2021-09-27.json"),
		"conference-2021-11-10.json": readTestdata(t, "conference-2021-11-10.json"),
	}

	var cases []struct {
		ID      string          `json:"id"`
		Minutes json.RawMessage `json:"minutes"`
	}
	if err := json.Unmarshal(readTestdata(t, "role-cases.json"), &cases); err != nil {
		t.Fatal(err)
	}
	if len(cases) == 0 {
		t.Fatal("role-cases.json has no cases")
	}

	for _, c := range cases {
		files[c.ID+".json"] = c.Minutes
	}

	return files
}

func encode(f *minutesfile.File, format string) []byte {
	if format == "yaml" {
		return minutesfile.YAML(f)
	}
	return minutesfile.JSON(f)
}

func TestParse_PublicFilesRoundTrip(t *testing.T) {
	t.Parallel()

	for name, data := range publicFiles(t) {
		f := parse(t, name, data)
		for _, format := range []string{"yaml", "json"} {
			text := encode(f, format)
			again := parse(t, name+" as "+format, text)
			if diff := cmp.Diff(f, again, sameFile); diff != "" {
				t.Errorf("%s after a round trip as %s (-want +got):\n%s", name, format, diff)
			}
			if !bytes.Equal(text, encode(again, format)) {
				t.Errorf("second Write of %s as %s differs from the first", name, format)
			}
		}
	}
}

func TestParse_YAMLAndJSONAreEquivalent(t *testing.T) {
	t.Parallel()
	yaml := parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml"))
	asJSON, err := json.Marshal(yaml)
	if err != nil {
		t.Fatal(err)
	}

	fromJSON := parse(t, "every-key.json", asJSON)
	if diff := cmp.Diff(yaml, fromJSON, sameFile); diff != "" {
		t.Errorf("file after json.Marshal and Parse (-want +got):\n%s", diff)
	}
	if !bytes.Equal(encode(yaml, "yaml"), encode(fromJSON, "yaml")) {
		t.Error("Write differs between the file read from YAML and the one read from JSON")
	}
}

func TestParse_FillsInDefaults(t *testing.T) {
	t.Parallel()

	const short = `
format: tavolo-minutes/1
department: {id: d}
initiative: {id: i}
session: {id: s, opened_at: 2026-03-05T16:00:00+01:00}
participants: [{id: u1}]
items:
  - id: i1
    decision:
      id: d1
      charter: {rule: {method: majority}}
      electorate: [{participant: u1, standing: binding_vote}]
`

	long := strings.NewReplacer(
		"{method: majority}}", "{method: majority, threshold: majority, base: cast, tie: status_quo}, ratification: none, secret: false}",
		"standing: binding_vote", "standing: binding_vote, weight: 1, present: true, recused: false, cast: false",
		"{id: u1}", "{id: u1, guest: false, appointed: []}",
		"id: d1", "id: d1\n      claimed_consensus: false\n      acts: []",
	).Replace(short)

	f := parse(t, "short", []byte(short))
	if diff := cmp.Diff(f, parse(t, "long", []byte(long)), sameFile); diff != "" {
		t.Fatalf("file with explicit defaults (-want +got):\n%s", diff)
	}

	d := f.Items[0].Decisions[0]
	want := minutesfile.Elector{Participant: "u1", Standing: minutesfile.StandingBindingVote, Weight: 1, Present: true}
	if diff := cmp.Diff(want, d.Electorate[0]); diff != "" {
		t.Errorf("elector (-want +got):\n%s", diff)
	}

	wantRule := minutesfile.Rule{Method: minutesfile.MethodMajority, Threshold: minutesfile.Majority, Base: minutesfile.BaseCast, Tie: minutesfile.TieStatusQuo}
	if diff := cmp.Diff(&minutesfile.Charter{Rule: &wantRule, Ratification: minutesfile.RatificationNone}, d.Charter); diff != "" {
		t.Errorf("charter (-want +got):\n%s", diff)
	}
	if f.Participants[0].Constituency != "" {
		t.Errorf("undeclared constituency = %q, want none", f.Participants[0].Constituency)
	}

	for _, key := range []string{"weight", "present", "secret", "ratification", "base", "tie", "threshold"} {
		if strings.Contains(string(encode(f, "yaml")), key+":") {
			t.Errorf("Write has the key %s, want its default omitted", key)
		}
	}
}

func TestConstituencyRuleHasNoDefaultOverallQuota(t *testing.T) {
	t.Parallel()
	f := parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml"))
	if rule := f.Items[1].Decisions[0].Charter.Rule; rule.Threshold.Kind != minutesfile.ThresholdUnstated || rule.Base != "" {
		t.Errorf("unstated overall quota = %v of %q, want none", rule.Threshold, rule.Base)
	}

	stated := mutate(t, "            method: constituencies\n", "            method: constituencies\n            threshold: 3/4\n")
	f = parse(t, "stated", []byte(stated))

	want := minutesfile.Threshold{Kind: minutesfile.ThresholdFraction, Fraction: minutesfile.Fraction{Num: 3, Den: 4}}
	if rule := f.Items[1].Decisions[0].Charter.Rule; rule.Threshold != want || rule.Base != minutesfile.BaseCast {
		t.Errorf("stated overall quota = %v of %q, want 3/4 of cast", rule.Threshold, rule.Base)
	}
}

func TestWordsOfYAML11StayText(t *testing.T) {
	t.Parallel()
	for _, plain := range []string{"no", "off", "yes", "on", "y", "3-4", "1:30", "2026-03-05", "12", "0x1f", "1_000", "=", "1e3", "sì"} {
		f := parse(t, plain, []byte(mutate(t, "Apertura del sabato", plain)))
		if got := f.Items[0].Title; got != plain {
			t.Errorf("title = %q, want %q", got, plain)
		}
		again := parse(t, plain, encode(f, "yaml"))
		if again.Items[0].Title != plain {
			t.Errorf("title after a round trip = %q, want %q", again.Items[0].Title, plain)
		}
	}
}

func TestParse_IDsAreAlwaysText(t *testing.T) {
	t.Parallel()

	f := parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml"))
	if got := f.Participants[3].ID; got != "12" {
		t.Errorf("participant id = %q, want 12", got)
	}
	if got := f.Session.ID; got != "2026-03-05" {
		t.Errorf("session id = %q, want 2026-03-05", got)
	}

	for _, id := range []string{"007", "1e3", "true-1", "A_b-9", "no", strings.Repeat("x", 64)} {
		f := parse(t, id, []byte(mutate(t, "id: csm-orari", "id: "+id)))
		if f.Initiative.ID != id {
			t.Errorf("initiative id = %q, want %q", f.Initiative.ID, id)
		}
	}

	if f := parse(t, "number in JSON", bytes.Replace(encode(f, "json"), []byte(`"id": "csm-orari"`), []byte(`"id": 7`), 1)); f.Initiative.ID != "7" {
		t.Errorf("id from a JSON number = %q, want 7", f.Initiative.ID)
	}
}

func TestParse_TimesKeepTheirOffset(t *testing.T) {
	t.Parallel()

	f := parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml"))
	if got := f.Session.OpenedAt.Format(time.RFC3339); got != "2026-03-05T16:00:00+01:00" {
		t.Errorf("OpenedAt = %s, want 2026-03-05T16:00:00+01:00", got)
	}

	due := f.Items[0].Decisions[0].Acts[1].Due
	if due.String() != "2026-04-01" || !due.WholeDay {
		t.Errorf("Due = %v, want the whole day 2026-04-01", due)
	}

	rome := time.FixedZone("", 2*3600)
	if got, want := due.End(), time.Date(2026, 4, 2, 0, 0, 0, 0, rome); !got.Equal(want) {
		t.Errorf("a whole day ends at %v, want %v", got, want)
	}

	exact := parse(t, "exact", []byte(mutate(t, "due: 2026-04-01", "due: 2026-04-01T12:00:00.5Z"))).Items[0].Decisions[0].Acts[1].Due
	if want := time.Date(2026, 4, 1, 12, 0, 0, 5e8, time.UTC); exact.WholeDay || !exact.End().Equal(want) {
		t.Errorf("an exact deadline ends at %v, want %v", exact.End(), want)
	}
}

func TestADepartmentCanHaveItsOwnConstituencies(t *testing.T) {
	t.Parallel()
	for _, code := range []string{"caregiver", "policymaker", "volunteer", "ward-3", "users_ex"} {
		f := parse(t, code, []byte(mutate(t, "{id: guest}", "{id: guest, constituency: "+code+"}")))
		if got := f.Participants[8].Constituency; string(got) != code {
			t.Errorf("constituency = %q, want %q", got, code)
		}
	}
}

func TestPlace_FindsPaths(t *testing.T) {
	t.Parallel()

	data := string(readTestdata(t, "every-key.yaml"))
	f := parse(t, "every-key.yaml", []byte(data))
	for path, marker := range map[string]string{
		"":                           "",
		"session.closed_at":          "closed_at",
		"participants[3]":            "{id: 12,",
		"participants[3].id":         "id: 12,",
		"items[0].decision":          "decision:\n      id: d1",
		"items[0].decisions[0]":      "decision:\n      id: d1",
		"items[0].decision.question": "question: Aprire",
		"items[0].decisions[0].electorate[5].proxy.to":                              "to: u1, instructed: true",
		"items[0].decision.charter.rule.quorum.constituencies.user":                 "user: 2}",
		"items[1].decisions[0].charter.rule.constituencies[0].of[1]":                "family], thr",
		"items[1].decisions[2].electorate":                                          "electorate:\n          - {participant: dir, standing: binding",
		"items[0].decision.electorate[0].advice":                                    "{participant: u1, standing: binding_vote, ballot: for}",
		"items[0].decision.electorate[99].ballot":                                   "electorate:",
		"items[0].decision.acts[4].by":                                              "by: electorate, at",
		"items[0].decision.nothing":                                                 "decision:\n      id: d1",
		"items[1].decision.id":                                                      "id: d2",
		"items[1].decisions[0].tally_by_constituency.professional.against":          "against: 1}}",
		"items[1].decisions[0].charter.rule.constituencies[0].of[1].more[x].nested": "family], thr",
	} {
		wantLine, wantColumn := findPosition(t, data, marker)
		line, column := f.Place(path)
		if line != wantLine || column != wantColumn {
			t.Errorf("%s is at %d:%d, want %d:%d", path, line, column, wantLine, wantColumn)
		}
	}

	if line, column := (&minutesfile.File{}).Place("items[0]"); line != 0 || column != 0 {
		t.Errorf("Place in an unparsed file = %d:%d, want 0:0", line, column)
	}
}

func TestPlacesInJSONCountCharacters(t *testing.T) {
	t.Parallel()

	text := string(encode(parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml")), "json"))
	text = strings.Replace(text, "Terzo incontro", "Però 😀 è", 1)
	f := parse(t, "every-key.json", []byte(text))
	for path, marker := range map[string]string{
		"session.closed_at":                      `"closed_at"`,
		"items[1].decisions[2].electorate[0]":    `{"participant": "dir", "standing": "binding_vote"`,
		"items[0].decision.acts[1].due":          `"due"`,
		"items[1].decisions[0].charter.secret":   `"secret": true`,
		"participants[5].appointed[1]":           `"secretary"`,
		"items[0].decision.electorate[1].weight": `"weight": 2, "b`,
	} {
		wantLine, wantColumn := findPosition(t, text, marker)
		if line, column := f.Place(path); line != wantLine || column != wantColumn {
			t.Errorf("%s is at %d:%d, want %d:%d", path, line, column, wantLine, wantColumn)
		}
	}
}

func TestDecisionPath_MatchesTheFile(t *testing.T) {
	t.Parallel()

	f := parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml"))
	for want, got := range map[string]string{
		"items[0].decision":     f.DecisionPath(0, 0),
		"items[1].decisions[2]": f.DecisionPath(1, 2),
	} {
		if got != want {
			t.Errorf("the decision is at %s, want %s", got, want)
		}
	}

	unparsed := &minutesfile.File{Items: []minutesfile.Item{{Decisions: make([]minutesfile.Decision, 1)}, {Decisions: make([]minutesfile.Decision, 2)}}}
	if unparsed.DecisionPath(0, 0) != "items[0].decision" || unparsed.DecisionPath(1, 1) != "items[1].decisions[1]" {
		t.Errorf("DecisionPath in an unparsed file = %s and %s, want decision and decisions[1]", unparsed.DecisionPath(0, 0), unparsed.DecisionPath(1, 1))
	}
}

func TestParse_AcceptsByteOrderMarkAndLineEndings(t *testing.T) {
	t.Parallel()
	plain := parse(t, "plain", readTestdata(t, "every-key.yaml"))
	for name, data := range map[string][]byte{
		"mark":     append([]byte("\xef\xbb\xbf"), readTestdata(t, "every-key.yaml")...),
		"crlf":     bytes.ReplaceAll(readTestdata(t, "every-key.yaml"), []byte("\n"), []byte("\r\n")),
		"marks":    append([]byte("---\n"), append(readTestdata(t, "every-key.yaml"), []byte("...\n")...)...),
		"one line": bytes.ReplaceAll(encode(plain, "json"), []byte("\n"), nil),
	} {
		if diff := cmp.Diff(plain, parse(t, name, data), sameFile); diff != "" {
			t.Errorf("file with %s (-want +got):\n%s", name, diff)
		}
	}
}

func TestEscapesOfJSONAreRead(t *testing.T) {
	t.Parallel()
	good := string(encode(parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml")), "json"))
	text := strings.Replace(good, `"Scelta del logo"`, `"a\n\t\r \"b\" \\ \/ \u00e8 \ud83d\ude00 \u2028"`, 1)
	if got, want := parse(t, "escapes", []byte(text)).Items[1].Title, "a\n\t\r \"b\" \\ / è 😀 \u2028"; got != want {
		t.Errorf("the title reads as %q, want %q", got, want)
	}
}

func TestParse_DetectsDistantDuplicateKeys(t *testing.T) {
	t.Parallel()

	many := strings.Builder{}
	for _, c := range "abcdefghijklmnopqrstuvwxyz" {
		many.WriteString("ward-" + string(c) + ": 1, ")
	}

	found := parseProblems(t, "f.yaml", []byte(mutate(t, "{user: 2}", "{"+many.String()+"ward-y: 1, ward-a: 2}")))
	duplicates := 0
	for _, p := range found {
		if p.Code == "minutes/duplicate-key" {
			duplicates++
		}
	}

	if duplicates != 2 {
		t.Errorf("%d duplicate keys reported, want 2:\n%v", duplicates, found)
	}
}
