package minutesfile_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/reflect/protoreflect"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/testkit/longrun"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	// anyText has typical texts and those that are difficult in YAML: special characters, numbers, words of older
	// YAML versions, line breaks.
	anyText = rapid.OneOf(
		rapid.StringMatching(`[ -~]{0,12}`),
		rapid.StringMatching(`[\n\t àèé€😀"'\\#:,\[\]{}&*!|>%@-]{0,6}`),
		rapid.SampledFrom([]string{"", "no", "true", "null", "~", "12", "-", "- a", "a: b", "a #b", " a", "a ", "2026-03-05", "\u2028x",
			"\ufeff", "\ufffe", "\r\n", "'", "\"", "{}", "[a", "?", "? a", "<<", "=", "1e3", "0x1f", ".5", "1:30", "👩\u200d⚕️", "%", "---", "..."}),
		rapid.Custom(func(t *rapid.T) string { return removeControls(rapid.String().Draw(t, "any")) }),
	)
	anyID = rapid.OneOf(rapid.StringMatching(`[A-Za-z0-9][A-Za-z0-9_-]{0,20}`), rapid.SampledFrom([]string{"12", "no", "true", "1e3", "2026-03-05", "007", "null"}))
)

func removeControls(s string) string {
	return strings.Map(func(c rune) rune {
		if c < ' ' && c != '\n' && c != '\t' && c != '\r' || c >= 0x7f && c <= 0x9f {
			return -1
		}
		return c
	}, strings.ToValidUTF8(s, ""))
}

func pick[W any](t *rapid.T, name string, words ...W) W {
	return rapid.SampledFrom(words).Draw(t, name)
}

func anyMoment(t *rapid.T, after time.Time) time.Time {
	moved := after.Add(time.Duration(rapid.Int64Range(0, 1e16).Draw(t, "later")))
	offset := rapid.IntRange(-14*60, 14*60).Draw(t, "offset")
	if offset == 0 {
		return moved.UTC()
	}
	return moved.In(time.FixedZone("", offset*60))
}

var opening = time.Date(2026, 3, 5, 16, 0, 0, 0, time.UTC)

// anyFile generates files that Parse accepts, with every key of the format in some of them.
var anyFile = rapid.Custom(func(t *rapid.T) *minutesfile.File {
	opened := anyMoment(t, opening)
	f := &minutesfile.File{
		Format:     minutesfile.Format,
		Department: minutesfile.Department{ID: anyID.Draw(t, "department"), Name: anyText.Draw(t, "name"), Region: anyText.Draw(t, "region")},
		Initiative: minutesfile.Initiative{ID: anyID.Draw(t, "initiative"), Title: anyText.Draw(t, "title"), Stage: pick(t, "stage", "", minutesfile.StageAssess)},
		Session: minutesfile.Session{ID: anyID.Draw(t, "session"), Title: anyText.Draw(t, "title"), OpenedAt: opened,
			Kind: pick(t, "kind", "", minutesfile.SessionFocusGroup)},
	}
	if f.Initiative.Scope = pick(t, "scope", "", minutesfile.ScopeStrategicPlanning, minutesfile.ScopeArea); f.Initiative.Scope == minutesfile.ScopeArea {
		f.Initiative.Area = pick(t, "area", "", minutesfile.AreaCarePathways)
	}
	if rapid.Bool().Draw(t, "closed") {
		f.Session.ClosedAt = anyMoment(t, opened)
	}

	// Three voters are always present, so that every generated rule can be fulfilled.
	for i := range rapid.IntRange(3, 6).Draw(t, "participants") {
		p := minutesfile.Participant{ID: fmt.Sprintf("u%d", i), Name: anyText.Draw(t, "name"), EmployedByDepartment: rapid.Bool().Draw(t, "employed"),
			Constituency: pick(t, "constituency", minutesfile.ConstituencyUser, minutesfile.ConstituencyPSW, "ward-3", "")}
		if rapid.Bool().Draw(t, "appointed") {
			p.Appointed = []minutesfile.Office{minutesfile.OfficeChair, minutesfile.OfficeObserver}
		}
		f.Participants = append(f.Participants, p)
	}

	f.Participants[0].Constituency = minutesfile.ConstituencyUser
	for i := range rapid.IntRange(0, 3).Draw(t, "items") {
		item := minutesfile.Item{ID: fmt.Sprintf("i%d", i), Title: anyText.Draw(t, "title"), ProposedBy: pick(t, "proposer", "", "u1")}
		for j := range rapid.IntRange(0, 3).Draw(t, "contributions") {
			contribution := minutesfile.Contribution{By: "u1", Kind: pick(t, "kind", minutesfile.ContributionAdvice, minutesfile.ContributionReport),
				Seconds: rapid.Int64Range(0, minutesfile.MaxNumber).Draw(t, "seconds"), Text: anyText.Draw(t, "text")}
			if contribution.Answers = rapid.Int64Range(0, int64(j)).Draw(t, "answers"); contribution.Answers > 0 {
				contribution.Reply = pick(t, "reply", "", minutesfile.ReplyPartly)
			}
			item.Contributions = append(item.Contributions, contribution)
		}

		for j := range rapid.IntRange(0, 2).Draw(t, "decisions") {
			item.Decisions = append(item.Decisions, anyDecision(t, fmt.Sprintf("d%d-%d", i, j), f.Participants, opened))
		}

		f.Items = append(f.Items, item)
	}

	return f
})

func anyDecision(t *rapid.T, id string, people []minutesfile.Participant, opened time.Time) minutesfile.Decision {
	d := minutesfile.Decision{ID: id, Question: anyText.Draw(t, "question")}
	secret := rapid.Bool().Draw(t, "secret")
	for i := range people {
		elector := minutesfile.Elector{Participant: fmt.Sprintf("u%d", i), Standing: minutesfile.StandingBindingVote, Weight: 1, Present: true}
		if i > 2 {
			elector.Standing = pick(t, "standing", minutesfile.StandingNone, minutesfile.StandingInformed, minutesfile.StandingConsulted, minutesfile.StandingVeto)
			elector.Weight = rapid.Int64Range(1, 9).Draw(t, "weight")
		}

		switch {
		case elector.Standing == minutesfile.StandingConsulted:
			elector.Advice = pick(t, "advice", "", minutesfile.ChoiceAgainst)
		case elector.Standing.HasVote() && i > 0 && rapid.Bool().Draw(t, "away"):
			elector.Present, elector.Mandate = rapid.Bool().Draw(t, "present"), pick(t, "mandate", "", "m1")
			elector.Proxy = &minutesfile.Proxy{To: "u0", Instructed: rapid.Bool().Draw(t, "instructed")}
		case i > 2 && elector.Standing.HasVote() && rapid.Bool().Draw(t, "recused"):
			elector.Recused = true
		}

		if elector.Standing.HasVote() && !elector.Recused && secret {
			elector.Cast = rapid.Bool().Draw(t, "cast")
		} else if elector.Standing.HasVote() && !elector.Recused {
			elector.Ballot = pick(t, "ballot", "", minutesfile.ChoiceFor, minutesfile.ChoiceAbstain)
		}

		d.Electorate = append(d.Electorate, elector)
	}

	if secret || rapid.Bool().Draw(t, "charter") {
		d.Charter = &minutesfile.Charter{Secret: secret, Ratification: pick(t, "ratification", minutesfile.RatificationNone, minutesfile.RatificationMerit),
			PrecommittedBy: pick(t, "precommitted", "", "u2")}
		if rapid.Bool().Draw(t, "rule") {
			d.Charter.Rule = anyRule(t, secret)
		}
	}

	if secret {
		d.Tally = &minutesfile.Tally{}
		for _, e := range d.Electorate {
			if e.Cast {
				d.Tally.For += e.Weight
				if i := int(e.Participant[1] - '0'); people[i].Constituency != "" {
					part := d.TallyByConstituency[people[i].Constituency]
					part.For += e.Weight
					if d.TallyByConstituency == nil {
						d.TallyByConstituency = map[minutesfile.Constituency]minutesfile.Tally{}
					}
					d.TallyByConstituency[people[i].Constituency] = part
				}
			}
		}
	}

	if rapid.Bool().Draw(t, "claim") {
		d.ClaimedConsensus, d.ClaimedOutcome = true, pick(t, "claimed", minutesfile.OutcomeAdopted, minutesfile.OutcomeRejected)
	}

	flag := rapid.Bool().Draw(t, "same")
	for _, act := range []minutesfile.Act{
		{Kind: minutesfile.ActFinalAct, By: "u0", SameAsOutcome: &flag, At: anyMoment(t, opened)},
		{Kind: minutesfile.ActObjectionDismissed, By: minutesfile.Electorate, Objector: "u1", AllowedByRule: flag},
		{Kind: minutesfile.ActImplementationDue, Owner: "u1", Due: minutesfile.Deadline{At: opened.UTC().AddDate(0, 0, 3).Truncate(24 * time.Hour), WholeDay: true}},
		{Kind: minutesfile.ActImplementationDue, Due: minutesfile.Deadline{At: anyMoment(t, opened.Add(1))}},
		{Kind: minutesfile.ActDeferred},
	} {
		if rapid.Bool().Draw(t, "act") {
			d.Acts = append(d.Acts, act)
		}
	}

	return d
}

// anyRule generates rules that three voters, one of them a user, can fulfil, with the defaults filled in. Rules for
// secret votes do not depend on individual votes.
func anyRule(t *rapid.T, secret bool) *minutesfile.Rule {
	threshold := rapid.SampledFrom([]minutesfile.Threshold{minutesfile.Majority, {Kind: minutesfile.ThresholdVotes, Votes: 1},
		{Kind: minutesfile.ThresholdFraction, Fraction: minutesfile.Fraction{Num: 4, Den: 6}}})

	rule := &minutesfile.Rule{Method: pick(t, "method", minutesfile.MethodMajority, minutesfile.MethodUnanimity, minutesfile.MethodConsent, minutesfile.MethodConstituencies, minutesfile.MethodSole)}
	if secret && rule.Method == minutesfile.MethodSole {
		rule.Method = minutesfile.MethodConsensus
	}

	switch rule.Method {
	case minutesfile.MethodMajority:
		rule.Threshold, rule.Base = threshold.Draw(t, "threshold"), pick(t, "base", minutesfile.BaseCast, minutesfile.BaseMembers)
		if rule.Tie = pick(t, "tie", minutesfile.TieStatusQuo, minutesfile.TieChair, minutesfile.TieDefer); rule.Tie == minutesfile.TieChair {
			rule.Chair = "u1"
		}
	case minutesfile.MethodUnanimity:
		rule.Base = pick(t, "base", minutesfile.BaseCast, minutesfile.BasePresent)
	case minutesfile.MethodConsent, minutesfile.MethodConsensus:
		rule.Base = pick(t, "base", "", minutesfile.BaseMembers)
	case minutesfile.MethodConstituencies:
		rule.Tie = pick(t, "tie", minutesfile.TieStatusQuo, minutesfile.TieDefer)
		if rapid.Bool().Draw(t, "overall") {
			rule.Threshold, rule.Base = threshold.Draw(t, "threshold"), pick(t, "base", minutesfile.BaseCast, minutesfile.BasePresent)
		}
		rule.Constituencies = []minutesfile.ConstituencyRule{{Of: []minutesfile.Constituency{"user", "family"}, Threshold: threshold.Draw(t, "threshold"),
			Base: pick(t, "base", minutesfile.BaseCast, minutesfile.BasePresent), MinPresent: rapid.Int64Range(0, 1).Draw(t, "min_present")}}
	case minutesfile.MethodSole:
		rule.Holder = "u0"
	}

	switch rapid.IntRange(0, 3).Draw(t, "quorum") {
	case 1:
		rule.Quorum = &minutesfile.Quorum{Fraction: minutesfile.Fraction{Num: 1, Den: 2}, Constituencies: map[minutesfile.Constituency]int64{"user": 1}}
	case 2:
		rule.Quorum = &minutesfile.Quorum{Count: 3}
		rule.SecondCall = &minutesfile.SecondCall{AfterMinutes: rapid.Int64Range(0, 90).Draw(t, "after_minutes")}
	case 3:
		rule.Quorum, rule.Call = &minutesfile.Quorum{Count: 2}, minutesfile.CallSecond
	}

	if secret {
		return rule
	}
	if rapid.Bool().Draw(t, "veto") {
		rule.Veto, rule.RequiresFor = []string{"u0", "u1"}, []string{"u2"}
	}
	if rule.Method != minutesfile.MethodSole {
		rule.MinMembersFor = rapid.Int64Range(0, 3).Draw(t, "min_members_for")
	}

	return rule
}

// Parse(Write(f)) equals f, in both formats and through encoding/json, and the output is deterministic.
func TestWrite_RoundTrips(t *testing.T) {
	t.Parallel()

	s := parseSchema(t, minutesfile.Schema)
	decidertest.Few(t, longrun.Choose(40, 100), func(t *rapid.T) {
		f := anyFile.Draw(t, "file")
		asJSON, err := json.Marshal(f)
		if err != nil {
			t.Fatal(err)
		}

		texts := map[string][]byte{"encoding/json": asJSON}
		for _, format := range []string{"yaml", "json"} {
			texts[format] = encode(f, format)
			if !bytes.Equal(texts[format], encode(f, format)) {
				t.Fatalf("second Write as %s differs from the first", format)
			}
		}

		for format, text := range texts {
			again, err := minutesfile.Parse(format, text)
			if err != nil {
				t.Fatalf("Parse after Write as %s: %v\n%s", format, err, text)
			}

			if diff := cmp.Diff(f, again, sameFile); diff != "" {
				t.Fatalf("file after a round trip as %s (-want +got):\n%s\n%s", format, diff, text)
			}

			if format != "yaml" {
				if faults := s.check(text); len(faults) > 0 {
					t.Fatalf("%s does not satisfy the schema: %v", format, faults)
				}
			}
		}
	})
}

func TestWrite_YAMLMatchesTheExample(t *testing.T) {
	t.Parallel()

	text := string(encode(parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml")), "yaml"))
	for _, line := range []string{
		"  - {id: u1, constituency: user, name: Prova Uno}\n",
		"  - {id: \"12\", constituency: family}\n",
		"session: {id: \"2026-03-05\", title: Terzo incontro, kind: meeting, opened_at: 2026-03-05T16:00:00+01:00, closed_at: 2026-03-05T18:00:00+01:00, place: Sala grande, present_count: 15}\n",
		"      question: Aprire il Centro diurno il sabato mattina?\n",
		"      - {by: u1, kind: proposal, seconds: 90, text: \"Aprire anche di sabato: è il giorno più lungo\"}\n",
		"          quorum: {fraction: 1/2, constituencies: {user: 2}, by_weight: true}\n",
		"        - {participant: u3, standing: binding_vote, proxy: {to: u1, instructed: true}, ballot: abstain, present: false}\n",
		"        - {kind: implementation_due, owner: p1, due: 2026-04-01}\n",
		"        tally_by_constituency: {professional: {for: 1, against: 1}, user: {for: 2, against: 1}}\n",
	} {
		if !strings.Contains(text, line) {
			t.Errorf("the written YAML lacks %s", line)
		}
	}

	if t.Failed() {
		t.Log(text)
	}
}

// The record must keep every key of a rule. The file read here has every key (TestExampleFileHasEveryKey).
func TestRulesRoundTripThroughTheRecord(t *testing.T) {
	t.Parallel()

	f := parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml"))
	ids := idsAsPseudonyms(f)

	recorded := map[string]*eventv1.Rule{}
	for _, c := range minutesfile.Charters(f) {
		recorded[c.Path] = c.Rule
	}

	for i := range f.Items {
		for d := range f.Items[i].Decisions {
			charter, path := f.Items[i].Decisions[d].Charter, f.DecisionPath(i, d)
			if charter == nil {
				continue
			}
			if diff := cmp.Diff(charter.Rule, minutesfile.ExportRule(recorded[path], ids)); diff != "" {
				t.Errorf("rule of %s after recording (-want +got):\n%s", path, diff)
			}
		}
	}
}

// The format can express every rule that can be recorded. Otherwise an exported meeting could not be imported.
func TestFormatCoversEveryRecordedRule(t *testing.T) {
	t.Parallel()

	words := map[string][]string{}
	for _, k := range minutesfile.Keys() {
		if k.Object == "rule" {
			words[k.Key] = k.Words
		}
	}

	for key, list := range map[string]protoreflect.EnumDescriptor{"method": eventv1.Method(0).Descriptor(), "base": eventv1.Base(0).Descriptor(), "tie": eventv1.Tie(0).Descriptor()} {
		for i := 1; i < list.Values().Len(); i++ {
			value := list.Values().Get(i).Name()
			if word := strings.ToLower(strings.TrimPrefix(string(value), strings.ToUpper(key)+"_")); !slices.Contains(words[key], word) {
				t.Errorf("%s is %s in the record and has no word in a file", value, key)
			}
		}
	}
}

func TestExceededLimit_AgreesWithParse(t *testing.T) {
	t.Parallel()

	file := parse(t, "m.yaml", []byte(`
format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: casa, title: Casa}
session: {id: s, title: Assemblea, opened_at: 2020-03-05T16:00:00+01:00}
participants: [{id: u1, constituency: user}]
items: [{id: punto, title: Punto, contributions: [{by: u1, kind: statement, text: a}]}]`))
	withContributions := func(count, length int) []byte {
		contribution := file.Items[0].Contributions[0]
		contribution.Text = strings.Repeat("a", length)
		file.Items[0].Contributions = slices.Repeat([]minutesfile.Contribution{contribution}, count)
		return minutesfile.JSON(file)
	}

	for name, test := range map[string]struct {
		count, length int
		wantCode      string
	}{
		"just below the bytes":  {104, 20_000, ""},
		"just above the bytes":  {105, 20_000, "minutes/too-large"},
		"just below the values": {24_900, 1, ""},
		"just above the values": {25_000, 1, "minutes/too-many-values"},
	} {
		exported := withContributions(test.count, test.length)
		if problem, isExceeded := minutesfile.ExceededLimit(exported); problem.Code != test.wantCode {
			t.Errorf("%s: problem %q, want %q", name, problem.Code, test.wantCode)
		} else if !isExceeded {
			parse(t, name, exported)
		}
	}
}
