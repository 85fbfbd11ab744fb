package meetings

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// rubberStamp has one service user among eight voters. Staff propose every item but the first, which names no proposer.
func rubberStamp(year int) string {
	file := fmt.Sprintf("format: tavolo-minutes/1\ndepartment: {id: stamp, name: Stamp}\ninitiative: {id: g}\n"+
		"session: {id: s%d, opened_at: %[1]d-03-05T16:00:00Z, closed_at: %[1]d-03-05T18:00:00Z}\nparticipants:\n", year)
	var electorate string
	for n := range 8 {
		file += fmt.Sprintf("  - {id: p%d, constituency: %s}\n", n, map[bool]string{true: "user", false: "professional"}[n == 0])
		electorate += fmt.Sprintf("        - {participant: p%d, standing: binding_vote, ballot: for}\n", n)
	}

	file += "items:\n"
	for n, proposer := range []string{"", "    proposed_by: p1\n", "    proposed_by: p2\n"} {
		file += fmt.Sprintf("  - id: i%d%d\n%s    decision:\n      id: d%[2]d\n      question: Piano\n"+
			"      charter: {matter: plans, rule: {method: majority}}\n      electorate:\n%[4]s", year, n, proposer, electorate)
	}
	return file
}

func TestTerritoryOfOneYearShowsARubberStamp(t *testing.T) {
	t.Parallel()

	operator := StartServer(t, node.Options{Limits: WithoutRateLimits()}).Operator()
	for year := 2023; year <= 2025; year++ {
		MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: []byte(rubberStamp(year))})
	}

	const caution = ": Few of those who decided were service users."
	for address, proposed := range map[string]string{"/territory": "0 of 2", "/report": "withheld"} {
		page := withoutMarkup(operator.ExpectPage(address+"?from=2025-01-01&to=2025-12-31", nil, http.StatusOK))
		ExpectTexts(t, address, page, " was decisive in 3 of 3 decisions.", "(2025)"+proposed, "Caution for 2023–2025"+caution)
	}

	path := filepath.Join(t.TempDir(), "stamp.txt")
	if err := os.WriteFile(path, []byte(operator.ExpectPage(regioninbox.FilePath("stamp"), nil, http.StatusOK)), 0o600); err != nil {
		t.Fatal(err)
	}
	signed := ExpectCommand(t, 0, "", "report", path, "--from", "2025-01-01", "--to", "2025-12-31")
	ExpectTexts(t, "the signed file", signed, "Caution for the whole record"+caution)
}
