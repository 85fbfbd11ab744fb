package meetings

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tavolo/internal/outcomes/followup"
	"tavolo/internal/wording/firstpagetext"
	"tavolo/services/tavolo/node"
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
		fmt.Sprintf(`the count has %d decisions on plans [^.]*, in %d departments\.`, all, deciding),
		fmt.Sprintf("Of %d decisions on the department.s plans with a decisive or consultative role", withSay),
		bar("2025", 2025, "plans"), bar(`2026 \(so far\)`, 2026, "plans"),
		bar("Plans", 2026, "plans"), bar("Services", 2026, "service"), bar("Activities", 2026, "group"),
	}
	for _, result := range followup.Results {
		if n, _ := sum(2026, "n_plans_"+string(result)); n > 0 {
			want = append(want, `\D`+firstpagetext.Writer{Language: "en"}.Result(result, uint32(n)))
		}
	}

	opening := regexp.MustCompile(`on the department.s plans was [^.]+\.`)
	roles := func(year int) string {
		_, list, _ := strings.Cut(opening.FindString(withoutMarkup(read("/territory", year))), " was ")
		return regexp.QuoteMeta(list)
	}
	_, before := sum(2025, "n_plans_decisive", "n_plans_consultative", "n_plans_none")
	want = append(want, fmt.Sprintf("service users was %s In 2025, in %d departments, it was %s", roles(2026), before, roles(2025)))

	table := between(read("/territory", 2026), `id="years"`, "</table>")
	want = append(want, fmt.Sprintf("In %d departments? at least one request", strings.Count(table, "A request has waited")))
	isUncautioned := func(row string) bool { return !strings.Contains(row, `class="cautioned"`) }
	if n := len(slices.DeleteFunc(strings.Split(table, "<tr"), isUncautioned)); n > 0 {
		want = append(want, fmt.Sprintf("%d departments? ha(s|ve) cautions", n))
	} else {
		ExpectTexts(t, "the first page", first, "!cautions")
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
