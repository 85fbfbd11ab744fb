package access

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// See docs/rules/readers.md, "What members read".
func TestMembersHeadlinesCountNoServiceUsers(t *testing.T) {
	t.Parallel()

	const (
		basis, bareBasis = `{decisions: 4 users: 3 people: 9 users_incomplete: true vouching: {}}`, `{decisions: 4}`
		withheld         = ` sides_withheld: true ballots_withheld: true`
	)
	ofTheGroup := cautions("denied left_out unrecorded one_meeting same_meeting totals_only relabelled")

	for _, test := range []struct{ name, given, want string }{
		{"service users", `ballots: {} attendance: {people: 9 users: {}}`, `attendance: {people: 9}`},
		{
			"the basis", `basis: ` + basis + ` groups: {key: "orari" value: ` + basis + `}`,
			`basis: ` + bareBasis + ` groups: {key: "orari" value: ` + bareBasis + `}`,
		},
		{
			"cautions",
			cautions("users_absent few_users light_votes abstained outvoted decided_alone side_changed") + ofTheGroup,
			ofTheGroup,
		},
		{
			"the first page", `first_page: {proposals: {} answers_withheld: true rows: {word: "decisive"
				parts: {confirmed: 2}} visits: {asked: 3}}`,
			`first_page: {rows: {word: "decisive" parts: {}} visits: {}}`,
		},
	} {
		checkReaders(t, test.name, Reader.RedactHeadlines,
			`basis: `+basis+` headlines: {`+test.given+`}`, becomes{members: `basis: ` + bareBasis + ` headlines: {` + test.want + withheld + `}`})
	}

	const steps = `[{code: "raised" reached: 7}, {code: "seen" reached: 1}]`
	const path, barePath = `path: {all: ` + steps + ` users: ` + steps + ` others: ` + steps + `}`,
		`path: {all: {code: "raised" reached: 7}}`
	checkReaders(t, "the path", Reader.RedactHeadlines, `headlines: {`+path+`}`,
		becomes{members: `headlines: {` + barePath + withheld + `}`})
}

func cautions(codes string) string {
	return ` cautions: {code: "` + strings.ReplaceAll(codes, " ", `"} cautions: {code: "`) + `"} `
}

func TestTokenReadsTotalsWithoutSingleDecisions(t *testing.T) {
	t.Parallel()

	const given = `headlines: [{}, {first_page: {}}, {
		cautions: {code: "few_users" share: {n: 18 of: 18} decisions: "orari:s:d"
			wordings: {key: "orari:s:d"} answer: "Ada"}
		first_page: {
			rows: {parts: {decisions: 2 latest: {}}} next_steps: {code: "answer" decision: {}} proposals: {raised: 2 listed: {}}
			longest_waits: {decision: "orari:s:d" wording: "Open" label: "D1" tally: {} at: {}}
			visits: {day: "2026-03-05" evaluator: "Eva" organisation: "Region" right_given_by: "Ada"
				right_given_by_operator: true denied_decisions: "orari:s:d"}}}]`
	const forTokens = `headlines: [{}, {first_page: {}}, {
		cautions: {code: "few_users" share: {n: 18 of: 18}}
		first_page: {rows: {parts: {decisions: 2}} next_steps: {code: "answer"} proposals: {raised: 2}
			longest_waits: {at: {}} visits: {day: "2026-03-05"}}}]`

	for kind, want := range map[kinds]string{aFiguresToken: forTokens, anEvaluator: given, theOperator: given} {
		list := parse[*apiv1.ListHeadlinesResponse](t, given)
		kind.reader().RedactHeadlines(list)
		checkMessage(t, kind.String(), list, want)
	}
}
