package meetings

import (
	"encoding/csv"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/internal/everycheck"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

// Departments are drawn as minutes files. The test counts what it draws, and every reader must get those numbers.

var (
	drawnMatters = []string{"plans", "service", "group"}
	drawnRoles   = []string{"Decisive", "Consultative", "No say"}
)

type drawnDepartment struct {
	id                                     string
	users, people, proposed, items         int
	sent, answered, accepted, inPart, done int
	// roles is indexed like drawnMatters and drawnRoles.
	roles [3][3]int
	// deciders has the sentence of each Decisive row.
	deciders  []string
	plans     []string
	files     []string
	followUps []*commandv1.RecordFollowUp
}

// drawDepartment stays below the number of rows that an overview lists.
func drawDepartment(id string, random *rand.Rand) *drawnDepartment {
	d, came := &drawnDepartment{id: id}, map[string]bool{}
	for meeting := range 2 {
		var present []string
		for _, side := range []string{"u", "p"} {
			for _, n := range random.Perm(8)[:1+random.IntN(7)] {
				present = append(present, side+strconv.Itoa(n))
			}
		}

		file := fmt.Sprintf("format: tavolo-minutes/1\ndepartment: {id: %s, name: %[1]s}\ninitiative: {id: g}\n"+
			"session: {id: s%[2]d, opened_at: 2026-0%[3]d-05T16:00:00Z, closed_at: 2026-0%[3]d-05T18:00:00Z}\nparticipants:\n",
			id, meeting, meeting+3)
		for _, person := range present {
			file += fmt.Sprintf("  - {id: %s, constituency: %s}\n", person, map[bool]string{true: "user", false: "professional"}[isUser(person)])
			came[person] = true
		}
		file += "items:\n"
		for range 2 + random.IntN(2-meeting) {
			file += d.drawItem(meeting, present, random)
		}
		d.files = append(d.files, file)
	}

	for person := range came {
		d.people, d.users = d.people+1, d.users+oneIf(isUser(person))
	}
	return d
}

func isUser(person string) bool { return person[0] == 'u' }

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

func (d *drawnDepartment) drawItem(meeting int, present []string, random *rand.Rand) string {
	d.items++
	proposer, matter, wording := present[random.IntN(len(present))], random.IntN(3), fmt.Sprintf("Esito%s%d", d.id, d.items)
	d.proposed += oneIf(isUser(proposer))
	if matter == 0 {
		d.plans = append(d.plans, wording)
	}

	charter, elector, role := "rule: {method: majority}", "standing: binding_vote, ballot: for", 0
	switch random.IntN(5) {
	case 0:
		charter, elector = "rule: {method: agreement}", "standing: binding_vote"
	case 1:
		charter, elector, role = "rule: {method: elsewhere, by_management: true}", "standing: informed", 2
	case 2, 3:
		charter, elector, role = "rule: {method: agreement}, ratification: merit", "standing: binding_vote", 1
		d.drawAnswer(fmt.Sprintf("g:s%d:d%d", meeting, d.items), random)
	}
	d.roles[matter][role]++
	if role == 0 {
		users := len(slices.DeleteFunc(slices.Clone(present), func(person string) bool { return !isUser(person) }))
		d.deciders = append(d.deciders, fmt.Sprintf("Service users were %d of the %d people who decided.", users, len(present)))
	}

	item := fmt.Sprintf("  - id: i%[1]d\n    proposed_by: %[2]s\n    decision:\n      id: d%[1]d\n      question: %[3]s\n"+
		"      charter: {matter: %[4]s, %[5]s}\n      electorate:\n", d.items, proposer, wording, drawnMatters[matter], charter)
	for _, person := range present {
		item += fmt.Sprintf("        - {participant: %s, %s}\n", person, elector)
	}
	return item
}

func (d *drawnDepartment) drawAnswer(decision string, random *rand.Rand) {
	steps := [][]eventv1.FollowUpStep{
		nil, {stepNo}, {stepYes}, {stepInPart}, {stepYes, stepDone}, {stepInPart, stepDone},
	}[random.IntN(6)]

	d.sent, d.answered = d.sent+1, d.answered+oneIf(steps != nil)
	d.inPart, d.done = d.inPart+oneIf(slices.Contains(steps, stepInPart)), d.done+oneIf(slices.Contains(steps, stepDone))
	d.accepted += oneIf(steps != nil && steps[0] != stepNo)
	for _, step := range append([]eventv1.FollowUpStep{stepSent}, steps...) {
		d.followUps = append(d.followUps,
			&commandv1.RecordFollowUp{Workspace: d.id, Decision: decision, Step: step, Reason: ClearText("Motivo")})
	}
}

func (d *drawnDepartment) record(operator *Browser) {
	for _, file := range d.files {
		MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: []byte(file)})
	}
	for _, followUp := range d.followUps {
		MustCallAs[commandv1.Receipt](operator, followUp)
	}
}

// roleCounts returns the texts of one matter, such as "Decisive in 2 of 3" and "No say in 1".
func (d *drawnDepartment) roleCounts(matter int, withNoun bool) (texts []string) {
	counts := d.roles[matter]
	for role, n := range counts {
		if n == 0 {
			continue
		}

		text := fmt.Sprintf("%s in %d", drawnRoles[role], n)
		if withNoun {
			text += map[bool]string{true: " decision", false: " decisions"}[n == 1]
		}
		if texts == nil {
			text += fmt.Sprint(" of ", counts[0]+counts[1]+counts[2])
		}
		texts = append(texts, text)
	}
	return texts
}

// facts returns patterns for the lines that the overview, People, the report and the terminal share.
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

func (d *drawnDepartment) overview() []string {
	texts := append(d.facts(), fmt.Sprintf("%d decisions were written down later", d.items))
	for matter := range drawnMatters {
		texts = append(texts, strings.Join(d.roleCounts(matter, true), " · "))
	}
	return append(texts, d.plans...)
}

// row returns a pattern for the department's row in a territory, with anything but another number between its cells.
func (d *drawnDepartment) row() string {
	cells := []string{d.id, fmt.Sprintf("%d of %d", d.users, d.people), fmt.Sprintf(`%d of %d(\D+Passed: \d+)?`, d.proposed, d.items)}
	for matter := range drawnMatters {
		cells = append(cells, d.roleCounts(matter, false)...)
	}
	if d.sent > 0 {
		cells = append(cells, fmt.Sprintf("Answered: %d of %d", d.answered, d.sent), fmt.Sprint("Accepted: ", d.accepted))
		if d.inPart > 0 {
			cells = append(cells, fmt.Sprint(d.inPart, " in part"))
		}
		cells = append(cells, fmt.Sprint("Done: ", d.done))
	}
	return strings.Join(append(cells, fmt.Sprintf("Written later: %[1]d of %[1]d", d.items), "Confirmed: 0"), `\D+`)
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

	texts := map[string]string{}
	for heading, n := range cells {
		texts[heading] = strconv.Itoa(n)
	}
	return texts
}

var markup, blockEnd = regexp.MustCompile(`<[^>]*>`), regexp.MustCompile(`</(td|th|dt|dd|p|li|w:p)>|<w:br/>`)

func withoutMarkup(document string) string {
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
	for n := range everycheck.Choose(8, 26) {
		d := drawDepartment("dsm"+string(rune('a'+n)), random)
		d.record(operator)
		departments = append(departments, d)
	}

	raw := func(address string) string { return operator.ExpectPage(address, nil, http.StatusOK) }
	page := func(address string) string { return withoutMarkup(raw(address)) }
	word := func(address string) string { return withoutMarkup(Unzip(t, []byte(raw(address+"?lang=en")))) }
	terminal := func(args ...string) string {
		args = append(args, "--server", server.Browser().Server.URL(), "--token", server.OperatorToken())
		return withoutMarkup(ExpectCommand(t, 0, "", args...))
	}

	territory := map[string]string{
		"the territory": page("/territory"), "the territory's report": page("/report"),
		"the territory in Word": word("/v1/report.docx"), "the territory in the terminal": terminal("report"),
	}
	table, decisions := csvRecords(t, raw("/territory/departments.csv?lang=en")), csvRecords(t, raw("/territory/decisions.csv?lang=en"))
	for i, d := range departments {
		overview := page("/w/" + d.id + "/audit")
		expectPatterns(t, "the overview", overview, append(d.overview(), d.deciders...)...)
		expectPatterns(t, "People", page("/w/"+d.id+"/audit/people"), d.facts()...)
		expectPatterns(t, "roles --people", terminal("roles", "--people", "--workspace", d.id), d.facts()...)
		for reader, text := range map[string]string{
			"the report": page("/w/" + d.id + "/report"), "Word": word("/v1/workspaces/" + d.id + "/report.docx"),
			"the terminal": terminal("report", "--workspace", d.id),
		} {
			expectPatterns(t, reader, text, d.overview()...)
			ExpectTexts(t, reader, text, "!people who decided", "!Proposed by")
		}
		for reader, text := range territory {
			expectPatterns(t, reader, text, append(slices.Clone(d.plans), d.row())...)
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
		for _, record := range decisions {
			if record["Department"] == d.id {
				roles[slices.Index([]string{"Plans", "Services", "Activities"}, record["Matter"])][slices.Index(drawnRoles, record["Role of service users"])]++
			}
		}
		if roles != d.roles {
			t.Errorf("the CSV of decisions has the roles %v in %s, want %v", roles, d.id, d.roles)
		}
	}
}
