package publishing

import (
	"encoding/csv"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/testkit/testclock"
	"tavolo/pkg/wording/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// These tests compare every count that stands on two pages, or on a page and in a file.

// drawnDepartments starts a server whose departments have honest and tokenistic years. The department "dsm" also has
// drawn requests and lost votes in the last four years.
func drawnDepartments(t *testing.T, seed uint64) regionServer {
	t.Helper()

	var groups []sampledata.Initiative
	for yearsAgo := 1; yearsAgo <= 2; yearsAgo++ {
		year := sampledata.Year{
			Calendar: testclock.Now().Year() - yearsAgo, Departments: 4 - yearsAgo, Decisions: 12 * (4 - yearsAgo), Seed: seed,
			Roles: sampledata.Survey, Practice: sampledata.HonestAndTokenistic,
		}
		for _, group := range year.Make() {
			group.ID = fmt.Sprint(group.ID, "-", year.Calendar)
			for _, meeting := range group.Meetings {
				meeting.File.Initiative.ID = group.ID
			}
			groups = append(groups, group)
		}
	}

	var departments []string
	for _, group := range groups {
		departments = append(departments, group.Workspace)
	}
	departments = slices.Compact(slices.Sorted(slices.Values(departments)))
	server := startRegionServer(t, groups, departments)

	const request = "charter: {rule: {method: agreement}, ratification: merit}"
	outcomes := []string{staffOutvoteUsers, staffOutvoteUsers, request, request + ", acts: [{kind: sent}]", request + ", acts: [{kind: sent}]"}
	random := rand.New(rand.NewPCG(seed, 1))
	for _, slot := range random.Perm(4 * 12)[:24] {
		importPlanning(server.NodeServer, 1+slot/12, 1+slot%12, outcomes[random.IntN(len(outcomes))])
	}

	server.departments = append(departments, "dsm")
	server.evaluator = admit(server.NodeServer, apiv1.Grant_GRANT_READ, server.departments...)
	return server
}

var formsAndTags = regexp.MustCompile(`(?s)<form.*?</form>|<[^>]*>`)

// wordsOf returns the text of a page, without its filters.
func (s regionServer) wordsOf(address string) string {
	page := s.evaluator.ExpectPage(address, nil, http.StatusOK)
	text := strings.Join(strings.Fields(html.UnescapeString(formsAndTags.ReplaceAllString(page, " "))), " ")
	return strings.NewReplacer(" .", ".", " :", ":", " ,", ",").Replace(text)
}

// rowsOf returns the rows of a CSV file, each by its headings.
func (s regionServer) rowsOf(address string) (rows []map[string]string) {
	s.T.Helper()

	file := strings.TrimPrefix(s.evaluator.ExpectPage(address, nil, http.StatusOK), "\ufeff")
	lines, err := csv.NewReader(strings.NewReader(file)).ReadAll()
	if err != nil {
		s.T.Fatalf("read %s: %v", address, err)
	}

	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, heading := range lines[0] {
			row[heading] = line[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func TestEveryCountIsTheSameOnAllPagesAndInTheirFiles(t *testing.T) {
	t.Parallel()

	for seed := range longrun.Choose[uint64](1, 8) {
		server := drawnDepartments(t, seed+1)
		seen := map[string]bool{}
		for _, yearsAgo := range []int{0, 1, 2} {
			period := "lang=en"
			if yearsAgo > 0 {
				period += fmt.Sprintf("&from=%[1]d-01-01&to=%[1]d-12-31", testclock.Now().Year()-yearsAgo)
			}

			for _, row := range server.rowsOf("/territory/departments.csv?" + period) {
				compareFiles(t, server, period, row)
				comparePages(t, server, period, row, seen)
			}
			compareTable3(t, server, period)
		}

		if !seen["waits"] || !seen["cautions"] {
			t.Errorf("seed %d drew only %v, want waits and cautions", seed+1, seen)
		}
	}
}

// compareFiles holds a department's row in the territory's file against its own files.
func compareFiles(t *testing.T, server regionServer, period string, row map[string]string) {
	id := row["workspace"]
	export := func(table string) []map[string]string {
		return server.rowsOf("/v1/workspaces/" + id + "/export/" + table + ".csv?" + period)
	}

	listed := map[string]int{}
	for _, decision := range server.rowsOf("/w/" + id + "/audit/decisions.csv?" + period) {
		listed["n_"+decision["matter_code"]+"_"+decision["role_code"]]++
	}
	for _, matter := range export("matters") {
		for _, role := range []string{"decisive", "consultative", "none", "other", "questioned"} {
			column := "n_" + matter["matter"] + "_" + role
			ExpectCode(t, id+" "+period+": matters.csv, "+column, matter["n_"+role], row[column])
			ExpectCode(t, id+" "+period+": the list of decisions, "+column, fmt.Sprint(listed[column]), row[column])
		}
	}

	requests := export("requests")[0]
	for own, column := range map[string]string{"sent": "n_requests_sent", "granted_in_part": "n_requests_accepted_in_part", "done": "n_requests_done"} {
		ExpectCode(t, id+" "+period+": requests.csv, "+own, requests[own], row[column])
	}
	ExpectCode(t, id+" "+period+": departments.csv", export("departments")[0]["written_later"], row["n_written_later"])
}

var waitSentences = regexp.MustCompile(
	`(One request has|\d+ requests have) had no answer[^.]*\.|\d+ requests? (is|are) still waiting[^.]*\.|An earlier request[^.]*\.`)

// comparePages holds the pages about one department against its row, and against each other.
func comparePages(t *testing.T, server regionServer, period string, row map[string]string, seen map[string]bool) {
	id := row["workspace"]
	overview, report := server.wordsOf("/w/"+id+"/audit?"+period), server.wordsOf("/w/"+id+"/report?"+period)
	signedPage, laterPages, _ := strings.Cut(report, "The signer's conclusions")
	pages := map[string]string{
		"overview": overview, "signed page": signedPage, "later pages": laterPages,
		"territory":          server.wordsOf("/territory?ws=" + id + "&" + period),
		"territory's report": server.wordsOf("/report?departments=" + id + "&" + period),
	}
	expect := func(text string, names ...string) {
		t.Helper()
		for _, name := range names {
			ExpectTexts(t, id+" "+period+": "+name, strings.ToLower(pages[name]), strings.ToLower(text))
		}
	}

	for role, word := range map[string]string{"decisive": "Decisive", "consultative": "Consultative", "none": "No say"} {
		if n := row["n_plans_"+role]; n != "0" {
			expect(word+" in "+n, "overview", "signed page", "territory's report")
		}
	}
	if sent := row["n_requests_sent"]; sent != "0" {
		for _, name := range []string{"overview", "later pages", "territory's report"} {
			counts := find(t, `It answered (\d+(?: request)? of \d+)`, pages[name])
			ExpectCode(t, id+" "+period+": answers in the "+name, strings.Replace(counts, " request", "", 1), row["n_requests_answered"]+" of "+sent)
		}
	}

	waits := slices.Compact(slices.Sorted(slices.Values(waitSentences.FindAllString(overview, -1))))
	for name, page := range pages {
		got := slices.Compact(slices.Sorted(slices.Values(waitSentences.FindAllString(page, -1))))
		ExpectCode(t, id+" "+period+": waits in the "+name, fmt.Sprint(got), fmt.Sprint(waits))
	}
	seen["waits"] = seen["waits"] || len(waits) > 0

	pages["tab Decisions"] = server.wordsOf("/w/" + id + "/audit/decisions?" + period)
	writer := headlinetext.Writer{Language: "en"}
	for _, code := range evidence.CautionCodes {
		name := writer.CautionName(string(code)) + "."
		isListed := strings.Contains(pages["tab Decisions"], name)
		seen["cautions"] = seen["cautions"] || isListed

		for pageName, page := range pages {
			if isOnPage := strings.Contains(page, name) || cautionSentence(code).MatchString(page); isOnPage != isListed {
				t.Errorf("%s %s: the %s has the caution %s: %t, but the tab Decisions: %t", id, period, pageName, code, isOnPage, isListed)
			}
		}
	}
}

// cautionSentence matches the sentence of a caution, with any numbers or as a band.
func cautionSentence(code evidence.CautionCode) *regexp.Regexp {
	writer := headlinetext.Writer{Language: "en"}
	sentences := []string{writer.DescribeWarning(&apiv1.Caution{Code: string(code), Share: &apiv1.TableShare{N: 77, Of: 77}})}
	if code == evidence.Outvoted || code == evidence.Abstained {
		sentences = append(sentences, writer.DescribeWarning(&apiv1.Caution{Code: string(code)}))
	}

	patterns := []string{regexp.QuoteMeta(writer.CautionName(string(code)) + " (a caution")}
	for _, sentence := range sentences {
		patterns = append(patterns, strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSuffix(sentence, ".")), "77", `\d+`))
	}
	return regexp.MustCompile(strings.Join(patterns, "|"))
}

func compareTable3(t *testing.T, server regionServer, period string) {
	address := "/table3?" + period
	if !strings.Contains(period, "from") {
		address += "&period=all"
	}

	var onPage, inFile []string
	for _, match := range regexp.MustCompile(`From the record (?:At least )?(\d+ of \d+)`).FindAllStringSubmatch(server.wordsOf(address), -1) {
		onPage = append(onPage, match[1])
	}
	for _, row := range server.rowsOf("/v1/export/table3.csv?place=nation&" + period) {
		if row["n"] != "" {
			inFile = append(inFile, row["n"]+" of "+row["base"])
		}
	}

	if len(onPage) == 0 || !slices.Equal(onPage, inFile) {
		t.Errorf("%s: Table 3 has %v, and its file %v", period, onPage, inFile)
	}
}

func TestOverviewHasTheCautionsOfTheReportToWhichATerritoryLeads(t *testing.T) {
	t.Parallel()

	// A single service user voted in only one of three years, so the whole record lacks the caution.
	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	alone := planningDecision("rule: {method: majority}", "standing: consulted", "standing: binding_vote, ballot: for")
	alone = strings.Replace(alone, "standing: consulted", "standing: binding_vote, ballot: for", 1)
	together := planningDecision("rule: {method: majority}", "standing: binding_vote, ballot: for", "standing: binding_vote, ballot: for")
	for month := 1; month <= 6; month++ {
		importPlanning(server, 1, month, alone)
		importPlanning(server, 2, month, together)
		importPlanning(server, 3, month, together)
	}

	evaluator, lastYear := admit(server, apiv1.Grant_GRANT_READ, "dsm"), testclock.Now().Year()-1
	const caution = "Few of those who decided were service users"
	report := find(t, `href="(/report[^"]*)`, evaluator.ExpectPage("/territory", nil, http.StatusOK, fmt.Sprint("Caution for ", lastYear, ": ", caution)))
	evaluator.ExpectPage(report, nil, http.StatusOK, caution)
	evaluator.ExpectPage("/w/dsm/audit", nil, http.StatusOK, fmt.Sprintf("%s (a caution for %d).", caution, lastYear))
	evaluator.ExpectPage("/w/dsm/audit/decisions", nil, http.StatusOK, fmt.Sprint("Caution for ", lastYear, ": ", caution))
}

func TestTerritoryOffersAFileForEachYearOfItsTable(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	importPlanning(server, 1, 3, staffOutvoteUsers)
	importPlanning(server, 2, 3, staffOutvoteUsers)
	importPlanning(server, 2, 4, staffOutvoteUsers)
	own := regionServer{server, []string{"dsm"}, admit(server, apiv1.Grant_GRANT_READ, "dsm")}

	page, lastYear := own.evaluator.ExpectPage("/territory", nil, http.StatusOK), testclock.Now().Year()-1
	for link, want := range map[string]string{fmt.Sprint(lastYear): "1", fmt.Sprint(lastYear - 1): "2", "The whole record": "3"} {
		file := find(t, `href="(/territory/departments.csv[^"]*)"[^>]*>`+link+"<", page)
		ExpectCode(t, "decisive roles in the file of "+link, own.rowsOf(file)[0]["n_plans_decisive"], want)
	}
}

func TestPeopleOfAYearSayWhenEachLastCame(t *testing.T) {
	t.Parallel()

	server, lastYear := StartServer(t, node.Options{Limits: WithoutRateLimits()}), testclock.Now().Year()-1
	meet := func(day, attends string) {
		server.ImportMinutes(fmt.Appendf(nil, `format: tavolo-minutes/1
department: {id: dsm, name: DSM, region: Umbria}
initiative: {id: piano, title: Piano, scope: strategic_planning}
session: {id: s%[1]s, kind: meeting, opened_at: %[1]sT16:00:00Z, closed_at: %[1]sT18:00:00Z}
participants: [{id: ada, constituency: user, present: %[2]s}, {id: ivo, constituency: professional}]
items: [{id: i%[1]s, title: Punto, decision: {id: d, question: Si apre, charter: {rule: {method: agreement}}}}]
`, day, attends))
	}
	meet(fmt.Sprint(lastYear-1, "-12-09"), "true")
	meet(fmt.Sprint(lastYear, "-01-13"), "false")

	group := MustCallAs[apiv1.InitiativeView](server.Operator(), &apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "piano"})
	for _, person := range group.Participants {
		MustCallAs[commandv1.Receipt](server.Operator(), &commandv1.StateConsents{
			Workspace: "dsm", Initiative: "piano", Participant: person.Participant,
			Consents: []*eventv1.ConsentStated{{Consent: "research", Given: true}},
		})
	}

	evaluator := admit(server, apiv1.Grant_GRANT_READ, "dsm")
	evaluator.ExpectPage(fmt.Sprint("/w/dsm/audit/people?period=", lastYear), nil, http.StatusOK,
		"0 of 1", fmt.Sprint("9 Dec ", lastYear-1), "!Never")
}
