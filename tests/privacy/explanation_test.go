package privacy

import (
	"fmt"
	"html"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/text/catalogue"
	. "tavolo/tests/systemtest"
)

// onlyAdviser has a group's only service user advise on a proposal that a veto stops.
const onlyAdviser = `format: tavolo-minutes/1
department: {id: %s, region: Emilia-Romagna}
initiative: {id: g, title: Orari, scope: area, area: rehabilitation}
session: {id: s, opened_at: "2026-06-01T16:00:00+02:00", closed_at: "2026-06-01T18:00:00+02:00"}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}, {id: dir, constituency: director}]
items:
  - id: i
    decision:
      id: d
      question: Open on Saturdays?
      charter: {rule: {method: majority}, matter: service}
      electorate:
        - {participant: u1, standing: consulted, advice: %s}
        - {participant: p1, standing: binding_vote, ballot: for}
        - {participant: dir, standing: veto, ballot: against}
`

func TestExchangedAdviceChangesNoExplanation(t *testing.T) {
	t.Parallel()

	const want = "Was asked for an opinion, but was not among those who could vote. A veto stopped the proposal."
	unexplained := regexp.MustCompile(`"explanation": ?""`)
	legend := catalogue.Sentence("reason/advice_adopted", "en", nil)

	outlets, codes := map[string][]string{}, map[string]int{}
	for _, advice := range []string{"for", "against"} {
		srv := StartServer(t, node.Options{Limits: WithoutRateLimits()})
		srv.ImportMinutes(fmt.Appendf(nil, onlyAdviser, DSM, advice))
		read := srv.ReadEverything(srv.Operator().Evaluator("Eva").Client, "en", map[string][]string{
			"workspace": {DSM}, "initiative": {"g"}, "session": {"g:s"}, "decision": {"g:s:d"}, "who": {"users:strict"},
		})

		for _, source := range slices.Sorted(maps.Keys(read)) {
			text := html.UnescapeString(read[source])
			codes[advice] += strings.Count(text, "advice_adopted") // codebooks list it in both cases
			if strings.Contains(text, want) {
				outlets[advice] = append(outlets[advice], source)
			}
			if !strings.HasPrefix(source, "live ") && strings.Contains(text, `"roleAtDecision"`) && unexplained.MatchString(text) {
				t.Errorf("%s has a role without an explanation", source)
			}
			if isAnswer := strings.Contains(text, "<html") || strings.Contains(text, `"roleAtDecision"`); isAnswer && strings.Contains(text, legend) {
				t.Errorf("%s tells that the advice %q was followed", source, advice)
			}
		}
	}

	if codes["for"] != codes["against"] {
		t.Errorf("advice_adopted occurs %v times by advice, want no difference", codes)
	}
	if !slices.Equal(outlets["for"], outlets["against"]) {
		t.Errorf("the explanation is in %q after advice for, but in %q after advice against", outlets["for"], outlets["against"])
	}
	ExpectTexts(t, "the outlets", strings.Join(outlets["for"], "\n"), "ListRoles", "Why", "ListEvaluatedDecisions", "/d/g:s:d/why")
}
