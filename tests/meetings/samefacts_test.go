package meetings

import (
	"encoding/csv"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/testkit/longrun"
	. "tavolo/tests/systemtest"
)

// Every reader must get the numbers that were counted for a drawn department.

// roleCounts returns the texts of one matter, such as "Decisive in 2 decisions of 3".
func (d *drawnDepartment) roleCounts(matter int) (texts []string) {
	counts := d.roles[matter]
	for role, n := range counts {
		if n == 0 {
			continue
		}

		text := fmt.Sprintf("%s in %d", drawnRoles[role], n)
		text += map[bool]string{true: " decision", false: " decisions"}[n == 1]
		if texts == nil {
			text += fmt.Sprint(" of ", counts[0]+counts[1]+counts[2])
		}
		texts = append(texts, text)
	}
	return texts
}

// facts returns patterns for the lines that the overview, the report and the terminal share.
func (d *drawnDepartment) facts() []string {
	facts := []string{
		fmt.Sprintf(`Service users were %d of (the )?%d people who came`, d.users, d.people),
		fmt.Sprintf(`Service users proposed %d (item )?of %d`, d.proposed, d.items),
	}
	if d.sent > 0 {
		facts = append(facts, fmt.Sprintf(`It answered %d (request )?of %d`, d.answered, d.sent))
	}
	if d.done > 0 {
		facts = append(facts, fmt.Sprintf(`%d (accepted request )?of %d( accepted requests are| is) recorded as done`, d.done, d.accepted))
	} else if d.accepted > 0 {
		facts = append(facts, "No accepted request is recorded as done")
	}
	return facts
}

// shadedRun is a square or a part of a bar in a Word file.
var shadedRun = regexp.MustCompile(`<w:r><w:rPr>(<w:rFonts [^>]*>)?<w:noProof/>.*?</w:r>(<w:r><w:rPr></w:rPr><w:t [^>]*>\x{2007}</w:t></w:r>)?`)

// published hides a small number of service users in the first pattern, as a report does.
func (d *drawnDepartment) published(patterns ...string) []string {
	if d.users < 5 {
		patterns[0] = strings.Replace(patterns[0], fmt.Sprintf("were %d of", d.users), "were fewer than 5 of", 1)
	}
	return patterns
}

// inReport words a count of none, all, or one beside either in the second pattern, as a report does.
func (d *drawnDepartment) inReport(patterns []string) []string {
	switch {
	case d.proposed <= 1:
		patterns[1] = fmt.Sprintf("Service users proposed at most one of %d items", d.items)
	case d.proposed >= d.items-1:
		patterns[1] = fmt.Sprintf("Service users proposed all or all but one of %d items", d.items)
	}
	return patterns
}

// overview returns the patterns of a web page, which has the counts as its squares' names, or else those of the terminal.
func (d *drawnDepartment) overview(isPage bool) []string {
	texts := append(d.facts(), fmt.Sprintf("%[1]d of %[1]d decisions were written down later", d.items))
	for matter := range drawnMatters {
		if isPage {
			texts = append(texts, d.cell(matter, 0, 1))
		} else {
			texts = append(texts, strings.Join(d.roleCounts(matter), " · "))
		}
	}
	return append(texts, d.plans...)
}

// cell returns a pattern for the roles and results of some meetings' decisions on a matter.
func (d *drawnDepartment) cell(matter int, meetings ...int) string {
	counts := map[string]int{}
	for _, decision := range d.decisions {
		if decision.matter == matter && slices.Contains(meetings, decision.meeting) {
			counts[drawnRoles[decision.role]]++
			counts[decision.result]++
		}
	}
	if len(counts) == 0 {
		return "No decision counted"
	}

	var roles, results []string
	for _, role := range drawnRoles {
		if counts[role] > 0 {
			roles = append(roles, fmt.Sprint(role, " in ", counts[role]))
		}
	}
	for _, result := range drawnResults {
		if counts[result] > 0 {
			results = append(results, fmt.Sprint(counts[result], " ", result))
		}
	}

	// Word has the roles as a caption, and a report's page repeats them in one.
	const separator = "[ ,·]+"
	caption := "(?i:" + strings.Join(roles, separator) + ")"
	return strings.Join(append([]string{caption}, results...), separator) + "( ?" + caption + ")?"
}

// rolesInWords returns a pattern such as "Decisive in 2 of 3, consultative in 1".
func (d *drawnDepartment) rolesInWords(matter int) string {
	counts := strings.Join(d.roleCounts(matter), ", ")
	if counts == "" {
		return "No decision counted"
	}
	return "(?i:" + regexp.MustCompile(` decisions?`).ReplaceAllString(counts, "") + ")"
}

// years returns a pattern for a matter's two cells. Word does not repeat the year in each.
func (d *drawnDepartment) years(matter int) string {
	return `(2025 ?)?` + d.cell(matter, 0) + ` (2026 \(so far\) ?)?` + d.cell(matter, 1)
}

func (d *drawnDepartment) yearByYear() string {
	return "plans " + d.years(0) + " The services " + d.years(1) + " The group and its activities " + d.years(2)
}

func (d *drawnDepartment) cells() string {
	return d.cell(0, 0, 1) + `\D+` + d.cell(1, 0, 1) + `\D+` + d.cell(2, 0, 1)
}

// heading returns a pattern for the department's name in the terminal's table of years, and the lines after it.
func (d *drawnDepartment) heading() string {
	name := d.id
	if d.sent > d.answered {
		name += `\D+` + d.waits()
	}
	return name + fmt.Sprintf(`\D+present: %d of %d\. Items that they proposed: %s\. `, d.users, d.people, d.proposedInReport())
}

func (d *drawnDepartment) proposedInReport() string {
	if d.proposed <= 1 || d.proposed >= d.items-1 {
		return "withheld"
	}
	return fmt.Sprintf("%d of %d", d.proposed, d.items)
}

func (d *drawnDepartment) waits() string {
	if n := d.sent - d.answered; n > 1 {
		return fmt.Sprintf(`%d requests have had no answer, the oldest for \d+ months`, n)
	}
	return `One request has had no answer for \d+ months`
}

// yearsRow returns a pattern for the department's row in the table of years. roles is the column that only a report has.
func (d *drawnDepartment) yearsRow(matter int, roles string) string {
	proposed := fmt.Sprintf(`\D+%d of %d`, d.proposed, d.items)
	if isReport := roles != ""; isReport {
		proposed = `\D*` + d.proposedInReport()
	}

	row := fmt.Sprintf(`%s %s\D*%s%s`, d.id, d.years(matter), roles, proposed)
	if d.sent > d.answered {
		row += `.{1,200}` + d.waits()
	}
	return row
}

var drawnSquare = regexp.MustCompile(`<i class="square ((?:decisive|consultative|none)[^"]*)"`)

// expectSquares compares the squares in a part of a page with the decisions on some matters.
func expectSquares(t *testing.T, reader, part string, decisions []drawnDecision, matters ...int) {
	t.Helper()

	signs := map[string]string{
		"done": " sign-done", "followed": " sign-done", "done in part": " sign-in-part", "not recorded as done": " sign-waiting",
		"without an answer": " sign-overdue", "overdue": " sign-overdue", "not followed": " sign-stopped", "refused": " sign-stopped",
		"did not pass": " sign-dropped",
	}
	want, got := map[string]int{}, map[string]int{}
	for _, decision := range decisions {
		if slices.Contains(matters, decision.matter) {
			want[[]string{"decisive", "consultative", "none"}[decision.role]+signs[decision.result]]++
		}
	}
	for _, square := range drawnSquare.FindAllStringSubmatch(part, -1) {
		got[square[1]]++
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("squares of %s (-want +got):\n%s", reader, diff)
	}
}

func between(page, start, end string) string {
	_, rest, _ := strings.Cut(page, start)
	part, _, _ := strings.Cut(rest, end)
	return part
}

func (d *drawnDepartment) expectSquaresOnPages(t *testing.T, page func(address string) string) {
	t.Helper()

	for _, place := range []struct{ address, start, end string }{
		{"/audit", `class="answer"`, "</section>"}, {"/audit", `class="subject"`, `class="source"`},
		{"/audit/decisions", "<tbody", "</tbody>"},
		{"/audit/groups", `id="years"`, "</table>"},
		{"/report", `id="years"`, "</section>"}, {"/report", `id="decisions"`, "</section>"},
	} {
		part := between(page("/w/"+d.id+place.address), place.start, place.end)
		if place.address == "/report" { // its key comes first
			_, part, _ = strings.Cut(part, "<table")
		}

		decisions := slices.Clone(d.decisions)
		if isAnnex := place.start == `id="decisions"`; isAnnex {
			decisions = slices.DeleteFunc(decisions, func(decision drawnDecision) bool { return d.usersAt[decision.meeting] < 5 })
		}
		expectSquares(t, d.id+place.address+" at "+place.start, part, decisions, 0, 1, 2)
	}
}

// expectResults compares the badges of a list with what its cells count.
func (d *drawnDepartment) expectResults(t *testing.T, list string) {
	t.Helper()

	for _, decision := range d.decisions {
		tone := "(go |wait )?"
		if decision.isRed() {
			tone = "stop "
		}
		expectPatterns(t, "the list", list, `(?i)"status `+tone+`i-\w+">[^<]*`+decision.result+`<`)
	}
}

func (d drawnDecision) isRed() bool {
	return d.result == "without an answer" || d.result == "overdue" || d.result == "not followed"
}

// expectOneOpenTable checks the order of a territory's page, its totals, its squares, and the red of its list.
func expectOneOpenTable(t *testing.T, page string, departments []*drawnDepartment) {
	t.Helper()

	all, red := &drawnDepartment{}, 0
	for _, d := range departments {
		all.decisions = append(all.decisions, d.decisions...)
	}
	for _, decision := range all.decisions {
		red += oneIf(decision.matter == 0 && decision.meeting == 0 && decision.isRed())
	}

	top, list, _ := strings.Cut(page, `id="plans"`)
	ExpectTexts(t, "the filter", top, `value="plans" selected`)
	if tables := strings.Count(page, "<table"); tables != 1 {
		t.Errorf("the page has %d tables, want 1", tables)
	}
	rolesOnly := &drawnDepartment{}
	for _, decision := range all.decisions {
		decision.result = ""
		rolesOnly.decisions = append(rolesOnly.decisions, decision)
	}
	expectPatterns(t, "the table of years", withoutMarkup(top), "Total "+rolesOnly.years(0))
	expectSquares(t, "the table of years", between(top, "<tbody", "</tbody>"), all.decisions, 0)

	ofEndedYear := slices.DeleteFunc(all.decisions, func(decision drawnDecision) bool { return decision.meeting > 0 })
	expectSquares(t, "the list of plans", list, ofEndedYear, 0)
	if got := strings.Count(list, `class="stalled"`); got != red || red == 0 {
		t.Errorf("the list of plans has %d red marks, want %d, and some", got, red)
	}
}

// row returns a pattern for the department's row in the terminal's second table, with anything but another number between its cells.
func (d *drawnDepartment) row() string {
	name := d.id
	if d.sent > d.answered {
		name += `\D+` + d.waits()
	}
	cells := []string{name, fmt.Sprintf("%d of %d", d.users, d.people), d.proposedInReport() + `(\D+Passed: \d+)?`}
	return strings.Join(append(cells, d.cells(), fmt.Sprintf("Written later: %[1]d of %[1]d", d.items)), `\D+`)
}

func (d *drawnDepartment) inCSV() map[string]string {
	cells := map[string]int{
		"Service users among those who came": d.users, "People who came to a meeting with decisions": d.people,
		"Items that service users proposed": d.proposed, "All items": d.items, "Requests sent to the management": d.sent,
		"Requests answered": d.answered, "Requests accepted, wholly or in part": d.accepted, "Requests accepted in part": d.inPart,
		"Accepted requests that are done": d.done, "All decisions": d.items, "Decisions written down later": d.items,
	}
	for matter, title := range []string{"The department's plans", "The services", "The group and its activities"} {
		for role, word := range drawnRoles {
			cells[title+": "+word] = d.roles[matter][role]
		}
	}

	codes := strings.NewReplacer("without an answer", "answer_overdue", "did not pass", "rejected", "not recorded as done", "to_do", " ", "_")
	for _, decision := range d.decisions {
		for _, result := range drawnResults {
			cells["n_"+drawnMatters[decision.matter]+"_"+codes.Replace(result)] += oneIf(result == decision.result)
		}
	}

	texts := map[string]string{}
	for heading, n := range cells {
		texts[heading] = strconv.Itoa(n)
	}
	return texts
}

var markup, blockEnd = regexp.MustCompile(`<[^>]*>`), regexp.MustCompile(`</(td|th|dt|dd|p|li|w:p)>|<w:br/>`)

// numbersOfBars are drawn, and the words before them say the same.
var numbersOfBars = regexp.MustCompile(`<text [^>]*>\d+</text>|</i>\d+</span>`)

func withoutMarkup(document string) string {
	document = numbersOfBars.ReplaceAllString(document, "")
	text := markup.ReplaceAllString(blockEnd.ReplaceAllString(document, " "), "")
	return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
}

func expectPatterns(t *testing.T, reader, text string, patterns ...string) {
	t.Helper()

	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern + `($|\D)`).MatchString(text) {
			t.Errorf("%s lacks %q:\n%s", reader, pattern, text)
		}
	}
}

func csvRecords(t *testing.T, file string) (records []map[string]string) {
	t.Helper()

	rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows[1:] {
		record := map[string]string{}
		for i, heading := range rows[0] {
			record[heading] = row[i]
		}
		records = append(records, record)
	}
	return records
}

func TestEveryReaderGetsTheCountsOfDrawnDepartments(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	operator, random := server.Operator(), rand.New(rand.NewPCG(111, 1))
	var departments []*drawnDepartment
	for n := range longrun.Choose(8, 26) {
		d := drawDepartment("dsm"+string(rune('a'+n)), random)
		d.record(operator)
		departments = append(departments, d)
	}

	raw := func(address string) string { return operator.ExpectPage(address, nil, http.StatusOK) }
	page := func(address string) string { return withoutMarkup(raw(address)) }
	word := func(address string) string {
		return withoutMarkup(shadedRun.ReplaceAllString(Unzip(t, []byte(raw(address+"?lang=en"))), ""))
	}
	terminal := func(args ...string) string {
		args = append(args, "--server", server.Browser().Server.URL(), "--token", server.OperatorToken())
		return withoutMarkup(ExpectCommand(t, 0, "", args...))
	}

	definition := func(d *drawnDepartment) string { return drawnRoles[d.decisions[0].role] + ": [a-z]+" }
	command := []string{"report"}
	for _, d := range departments {
		path := filepath.Join(t.TempDir(), d.id+".txt")
		if err := os.WriteFile(path, []byte(raw(regioninbox.FilePath(d.id))), 0o600); err != nil {
			t.Fatal(err)
		}
		command = append(command, path)
	}
	signed, onServices := withoutMarkup(ExpectCommand(t, 0, "", command...)), page("/territory?matter=service")

	territory := map[string]string{
		"the territory": page("/territory"), "the territory's report": page("/report"),
		"the territory in Word": word("/v1/report.docx"), "the territory in the terminal": terminal("report"),
	}
	table, decisions := csvRecords(t, raw("/territory/departments.csv?lang=en")), csvRecords(t, raw("/territory/decisions.csv?lang=en"))
	expectOneOpenTable(t, raw("/territory"), departments)
	for i, d := range departments {
		d.expectResults(t, raw("/w/"+d.id+"/audit/decisions"))
		d.expectSquaresOnPages(t, raw)
		overview := page("/w/" + d.id + "/audit")
		expectPatterns(t, "the overview", overview, append(d.overview(true), d.deciders...)...)
		expectPatterns(t, "Groups and years", page("/w/"+d.id+"/audit/groups"), d.yearByYear())
		expectPatterns(t, "the territory on services", onServices, d.yearsRow(1, ""))
		expectPatterns(t, "the signed files", signed, d.cells(), d.id+` · File of \d+ \w+ \d+[^:]+(:[^:]+){1,3}proposed: [^.]+\. `+d.years(0))
		expectSquaresOfMarks(t, raw("/w/"+d.id+"/audit/people"), raw("/v1/workspaces/"+d.id+"/export/marks.csv"))
		expectPatterns(t, "roles --people", terminal("roles", "--people", "--workspace", d.id), d.facts()...)
		for reader, text := range map[string]string{
			"the report": page("/w/" + d.id + "/report"), "Word": word("/v1/workspaces/" + d.id + "/report.docx"),
			"the terminal": terminal("report", "--workspace", d.id),
		} {
			want := d.overview(false)
			if reader != "the terminal" {
				want = append(d.published(d.facts()...), d.plans...)
			}
			expectPatterns(t, reader, text, append(d.inReport(want), d.yearByYear(), definition(d))...)
			ExpectTexts(t, reader, text, "!people who decided", "!Proposed by")
		}
		for reader, text := range territory {
			want := append([]string{d.yearsRow(0, d.rolesInWords(0))}, d.plans...)
			switch reader {
			case "the territory":
				want = []string{d.yearsRow(0, "")}
			case "the territory in the terminal":
				want = append([]string{d.row(), d.heading() + d.years(0)}, d.plans...)
			}
			expectPatterns(t, reader, text, append(want, definition(d))...)
			ExpectTexts(t, reader, text, "!people who decided", "!Proposed by")
		}

		want, got := d.inCSV(), map[string]string{}
		for heading := range want {
			got[heading] = table[i][heading]
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the CSV of the territory, %s (-want +got):\n%s", d.id, diff)
		}

		var roles [3][3]int
		var outcomes string
		for _, record := range decisions {
			if record["Department"] == d.id {
				outcomes += strings.ToLower(record["Outcome"]) + "\n"
				roles[slices.Index([]string{"Plans", "Services", "Activities"}, record["Matter"])][slices.Index(drawnRoles, record["Role of service users"])]++
			}
		}
		for _, decision := range d.decisions {
			ExpectTexts(t, "the outcomes in the CSV of decisions", outcomes, decision.result+"\n")
		}
		if roles != d.roles {
			t.Errorf("the CSV of decisions has the roles %v in %s, want %v", roles, d.id, d.roles)
		}
	}
}
