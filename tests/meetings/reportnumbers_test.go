package meetings

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/node"
	. "tavolo/tests/systemtest"
)

func TestReportsFirstPageHasThePagesNumbers(t *testing.T) {
	t.Parallel()

	operator, random := StartServer(t, node.Options{Limits: WithoutRateLimits()}).Operator(), rand.New(rand.NewPCG(135, 1))
	for n := range 16 {
		drawDepartment("dsm"+string(rune('a'+n)), random).record(operator)
	}

	read := func(path string, year int) string {
		return operator.ExpectPage(fmt.Sprintf("%s?lang=en&from=%d-01-01&to=%[2]d-12-31", path, year), nil, http.StatusOK)
	}
	rows := map[int][]map[string]string{}
	for _, year := range []int{2025, 2026} {
		rows[year] = csvRecords(t, read("/territory/departments.csv", year))
	}
	sum := func(year int, columns ...string) (total, departments int) {
		for _, row := range rows[year] {
			before := total
			for _, column := range columns {
				n, err := strconv.Atoi(row[column])
				if err != nil {
					t.Fatalf("column %s: %v", column, err)
				}
				total += n
			}
			departments += oneIf(total > before)
		}
		return total, departments
	}
	bar := func(label string, year int, matter string) string {
		var parts []string
		for i, code := range []string{"decisive", "consultative", "none"} {
			if n, _ := sum(year, "n_"+matter+"_"+code); n > 0 {
				parts = append(parts, fmt.Sprint(drawnRoles[i], " in ", n))
			}
		}
		return label + " ?" + strings.Join(parts, ", ")
	}

	first := withoutMarkup(between(read("/report", 2026), `id="summary"`, `id="conclusions"`))
	all, deciding := sum(2026, "n_plans_decisive", "n_plans_consultative", "n_plans_none")
	withSay, _ := sum(2026, "n_plans_decisive", "n_plans_consultative")
	want := []string{
		fmt.Sprintf(`the count has %d decisions on plans [^.]*, in %d of 16 departments\.`, all, deciding),
		fmt.Sprintf("Of %d decisions on the departments. plans with a decisive or consultative role", withSay),
		bar("2025", 2025, "plans"), bar(`2026 \(so far\)`, 2026, "plans"),
		bar("Plans", 2026, "plans"), bar("Services", 2026, "service"), bar("Activities", 2026, "group"),
	}
	for words, results := range map[string][]string{
		"done, followed or answered": {"n_plans_done", "n_plans_followed"}, "done in part": {"n_plans_done_in_part"},
		"not recorded as done": {"n_plans_to_do"}, "overdue or without a recorded answer": {"n_plans_overdue", "n_plans_answer_overdue"},
	} {
		n, _ := sum(2026, results...)
		want = append(want, fmt.Sprintf(`\D%d %s`, n, words))
	}

	opening := regexp.MustCompile(`on the plans of (\d+ of )?16 departments was [^.]+\.`)
	roles := func(year int) string {
		_, list, _ := strings.Cut(opening.FindString(withoutMarkup(read("/territory", year))), " was ")
		return regexp.QuoteMeta(list)
	}
	_, before := sum(2025, "n_plans_decisive", "n_plans_consultative", "n_plans_none")
	want = append(want, fmt.Sprintf("service users was %s In 2025, in %d departments, the role was %s", roles(2026), before, roles(2025)))

	table := between(read("/territory", 2026), "<table", "</table>")
	const wait = " had no answer"
	if got, inTable := strings.Count(first, wait), strings.Count(table, wait); got != inTable || got == 0 {
		t.Errorf("the first page has %d waits, want the table's %d, and some", got, inTable)
	}

	recorded, published := "from the minutes", "directors declared"
	answers := between(read("/table3", 2026), `id="item-role"`, "</table>")
	for _, role := range []string{"Decisive", "Consultative", "No say", "Other"} {
		shares := regexp.MustCompile(`(\d+ of \d+) \(`).FindAllStringSubmatch(between(answers, ">"+role+"</th>", "</tr>"), -1)
		if len(shares) != 2 {
			t.Fatalf("Table 3 has the shares %v for %s, want the record's and the survey's", shares, role)
		}
		recorded, published = recorded+`\D+`+shares[0][1], published+`\D+`+shares[1][1]
	}
	want = append(want, recorded, published)

	expectPatterns(t, "the first page", first, want...)
}
