package publishing

import (
	"fmt"
	"net/http"
	"testing"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

func TestTable3_OpensOnTheLatestFullYear(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	importPlanning(server, 0, 1, staffOutvoteUsers)
	evaluator := admit(server, apiv1.Grant_GRANT_READ, "dsm")
	expect := func(address string, period any, texts ...string) string {
		t.Helper()
		return evaluator.ExpectPage(address, nil, http.StatusOK, append(texts, fmt.Sprintf(`value="%v" selected`, period))...)
	}
	expect("/table3", "all")

	importPlanning(server, 3, 1, staffOutvoteUsers)
	importPlanning(server, 2, 1, staffOutvoteUsers)
	const decisive = "answer=role%2Fdecisive"
	year := testclock.Now().Year() - 2
	expect("/table3", year, "!"+decisive, fmt.Sprintf("table3.csv?from=%d-01-01", year))
	ExpectTexts(t, "citation", cite(t, evaluator, "/table3").page, fmt.Sprint("31 December ", year))
	expect(find(t, `href="(/table3[^"#]*)`, expect("/territory", "all")), year)
	expect(fmt.Sprint("/table3?period=", year-1), year-1)

	expect("/table3?period=all", "all", decisive)
	expect("/table3?from=&to=&who=users:broad", "all", decisive, `href="/table3?period=all"`)
	expect("/table3?from=2099-12-31&to=2099-01-01", "", `href="/table3?period=all"`)
	ExpectTexts(t, "citation", cite(t, evaluator, "/table3?period=all").page, "!31 December")
}
