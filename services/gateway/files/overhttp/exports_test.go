package overhttp

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/publishedcounts"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	. "tavolo/tests/gatewaytest"
)

const exportPath, openDataPath = "/v1/workspaces/dsm/export/", "/open-data/dsm/download"

// exportTypes has the content types of some files.
var exportTypes = map[string]string{
	"tavolo.xlsx":        "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
	"tavolo-data.zip":    "application/zip",
	"tavolo-votes.json":  "application/json",
	"roles.csv":          "text/csv; charset=utf-8",
	"departments-it.csv": "text/csv; charset=utf-8",
	"table3.csv":         "text/csv; charset=utf-8",
	"findings.sav":       "application/x-spss-sav",
	"roles.sav":          "application/x-spss-sav",
}

func download(server *Server, file string) Response {
	server.T.Helper()
	return server.Get(exportPath+file, Evaluator...)
}

func setAbsent(server *Server, people uint32) {
	Return(server, query.ListFindings, &apiv1.ListFindingsResponse{AsOf: FixtureTime, Findings: []*apiv1.FindingView{{
		Workspace: "dsm", Code: "entitled_absent", Item: "orari:i", Decisions: []string{"orari:s:d"}, People: people,
		At: FixtureTime,
	}}})
}

func TestExports_AreOnlyForReadersOfTheWorkspace(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	for file, contentType := range exportTypes {
		response := download(server, file).WantOK().WantHeader("Content-Type", contentType).
			WantHeader("Content-Disposition", `attachment; filename="dsm-`+file+`"`)
		if len(response.Body) < 100 {
			t.Errorf("%s has %d bytes, want at least 100", file, len(response.Body))
		}

		server.Get(exportPath+file, OtherEvaluator...).WantRefusal(http.StatusForbidden, "gateway/not-permitted")
		server.Get(exportPath+file, Ada...).WantRefusal(http.StatusForbidden, "gateway/not-permitted")
		server.Get(exportPath+file, Anonymous...).WantStatus(http.StatusUnauthorized)
	}

	download(server, "salaries.xlsx").WantCode("gateway/not-found")
	download(server, "roles.csv?form=2026-01-01").WantCode("gateway/unknown-parameter")
	download(server, "roles.csv?from=January").WantCode("gateway/bad-parameter")
}

var tableLink = regexp.MustCompile(`href="(/[^"?]*\.(?:csv|sav)[^"]*)"`)

func TestTables_AreCompressedAndKeepTheirBytes(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	var paths []string
	for _, link := range tableLink.FindAllStringSubmatch(server.Get("/w/dsm/audit/data", Evaluator...).WantOK().Body, -1) {
		paths = append(paths, html.UnescapeString(link[1]))
	}

	request := func(method, path, encoding string) Response {
		headers := append([]string{"Accept-Encoding", encoding, "Sec-Fetch-Site", "same-origin", "Range", "bytes=0-9"}, Evaluator...)
		return server.Do(method, path, "", headers...).WantOK()
	}
	compressedTypes := map[string]bool{}
	for _, path := range paths {
		plain := request(http.MethodGet, path, "identity").WantHeader("Content-Encoding", "")
		if len(plain.Body) < reply.MinBytesToCompress {
			continue
		}

		compressed := request(http.MethodGet, path, "gzip")
		for _, response := range []Response{compressed, request(http.MethodHead, path, "gzip")} {
			response.WantHeader("Content-Encoding", "gzip").WantHeader("Content-Length", fmt.Sprint(len(compressed.Body))).
				WantHeader("Content-Disposition", plain.Header.Get("Content-Disposition")).
				WantHeader("Vary", "Accept-Language, Accept-Encoding")
		}

		reader, err := gzip.NewReader(strings.NewReader(compressed.Body))
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		if got, err := io.ReadAll(reader); err != nil || string(got) != plain.Body {
			t.Errorf("%s unpacks to %d bytes (error: %v), want the %d of the file", path, len(got), err, len(plain.Body))
		}
		compressedTypes[plain.Header.Get("Content-Type")] = true
	}

	if len(compressedTypes) != 2 {
		t.Errorf("compressed types = %v, want CSV and SPSS", compressedTypes)
	}
}

func TestExports_QueryTheRequestedPeriod(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	download(server, "roles.csv?from=2026-01-01&to=2026-03-31&who=users:broad").WantOK()

	ledger := Requests(server, query.ListRoleLedger)[0]
	period := ledger.Period
	got := []string{ledger.Workspace, period.Who, files.FormatTime(period.From), files.FormatTime(period.To)}
	if want := []string{"dsm", "users:broad", "2025-12-31T23:00:00Z", "2026-03-31T22:00:00Z"}; !slices.Equal(got, want) {
		t.Errorf("workspace, group and period of the query = %v, want %v", got, want)
	}

	// Roles and regions are those at the instant of the ledger.
	if got := Requests(server, query.ListRoles)[0].AsOf; !proto.Equal(got, FixtureTime) {
		t.Errorf("roles were queried as of %v, want %v", got, FixtureTime)
	}
	if got := Requests(server, query.ListWorkspaces)[0].AsOf; !proto.Equal(got, FixtureTime) {
		t.Errorf("departments were queried as of %v, want %v", got, FixtureTime)
	}
}

func TestExports_OfAPlaceCoverItsReadableDepartments(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	const roles = "/v1/export/roles.csv?"
	for _, selection := range []string{"place=region/10", "place=macro5/centre", "place=nation", "departments=dsm"} {
		before := len(Requests(server, query.ListRoleLedger))
		server.Get(roles+selection, Evaluator...).WantOK()
		if got := Requests(server, query.ListRoleLedger)[before].Period.Departments; !slices.Equal(got, []string{"dsm"}) {
			t.Errorf("departments for %s = %v, want [dsm]", selection, got)
		}
	}

	for selection, code := range map[string]string{
		"":                                   "gateway/bad-parameter",
		"place=region/03":                    "gateway/not-found",
		"place=region/99":                    "gateway/bad-parameter",
		"place=macro9/centre":                "gateway/bad-parameter",
		"departments=dsm,elsewhere":          "gateway/not-permitted",
		"place=nation&departments=elsewhere": "gateway/not-permitted",

		"place=nation&as_of=2026-03-02": "gateway/unknown-parameter",
	} {
		server.Get(roles+selection, Evaluator...).WantCode(code)
	}
}

// Files of all departments are fast only if they query no more than their content: folding every event for a list
// of findings took most of the time.
func TestExports_QueryOnlyTheirOwnTables(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	queryCounts := func() [4]int {
		return [4]int{
			len(Requests(server, query.ListRoles)), len(Requests(server, query.ListFindings)),
			len(Requests(server, query.GetTable3)), len(Requests(server, query.ListEvents)),
		}
	}

	for file, want := range map[string][4]int{
		"roles.csv": {1}, "decisions.csv": {1}, "findings.csv": {0, 1}, "departments.csv": {}, "table3.csv": {0, 0, 1},
		"events.csv": {0, 0, 0, 1}, "tavolo-votes.json": {1}, "tavolo.xlsx": {1, 1, 1, 1},
	} {
		before := queryCounts()
		download(server, file).WantOK()

		got := queryCounts()
		for i := range got {
			got[i] -= before[i]
		}
		if got != want {
			t.Errorf("%s queried roles, findings, Table 3 and events %v times, want %v", file, got, want)
		}
	}
}

func TestExports_WorkbookAndPackageAreValid(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	workbook, err := excelize.OpenReader(strings.NewReader(download(server, "tavolo.xlsx?lang=it").Body))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = workbook.Close() }()

	sheets := workbook.GetSheetList()
	if !slices.Contains(sheets, "dizionario") || !slices.Contains(sheets, "metodo") {
		t.Errorf("sheets = %v, want dizionario and metodo among them", sheets)
	}
	if rows, err := workbook.GetRows(sheets[0]); err != nil || len(rows) < 2 || !slices.Contains(rows[1], "Decisionale") {
		t.Errorf("first sheet = %v, %v; want Decisionale in its first row of data", rows, err)
	}

	archive := Unzip(t, download(server, "tavolo-data.zip").Body)
	for _, name := range []string{
		"datapackage.json", "data/roles.csv", "data/departments.csv", "data/table3.csv", "data/findings.csv",
		"CODEBOOK.it.md", "SHA256SUMS",
	} {
		if archive[name] == "" {
			t.Errorf("%s of the package is missing or empty, want content", name)
		}
	}
	if got := archive["datapackage.json"]; !json.Valid([]byte(got)) {
		t.Errorf("datapackage.json = %s, want JSON", got)
	}
}

// Files must contain no names, words or participant ids, and no counts of people below five.
func TestExports_ContainNoPersonalData(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	for file := range exportTypes {
		download(server, file).WantBodyWithout(Canary)
	}
	for _, file := range []string{"tavolo-data.zip", "tavolo.xlsx"} {
		for name, content := range Unzip(t, download(server, file).Body) {
			if strings.Contains(content, Canary) {
				t.Errorf("%s in %s contains %s, want no personal data", name, file, Canary)
			}
		}
	}

	got := Unzip(t, download(server, "tavolo-data.zip").Body)["data/findings.csv"]
	if !strings.Contains(got, "entitled_absent") || !strings.Contains(got, ",*") || strings.Contains(got, ",2\r\n") {
		t.Errorf("findings = %s, want the count of two people hidden", got)
	}
	download(server, "tavolo-votes.json").For("13 divided voters").WantBody(`"dsm/constituency/user"`)

	const votes = eventv1.Standing_STANDING_BINDING_VOTE
	Return(server, query.GetDecision, &apiv1.DecisionView{
		Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Tally: &eventv1.Tally{For: 1, Against: 1},
		Electors: []*eventv1.Elector{
			{Participant: "a", Constituency: "user", Standing: votes},
			{Participant: "b", Constituency: "professional", Standing: votes},
		},
		Ballots: []*eventv1.BallotCast{
			{Participant: "a", Choice: eventv1.Choice_CHOICE_FOR}, {Participant: "b", Choice: eventv1.Choice_CHOICE_AGAINST},
		},
	})
	download(server, "tavolo-votes.json").For("two voters").WantBodyWithout("constituency", `"option"`)
}

// Two downloads that differ by one person would reveal what that person did. Releases in one format therefore count
// for all.
func TestExports_DifferencesRevealNoPerson(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	setAbsent(server, 7)
	download(server, "findings.csv").WantOK().WantBody(",7,\r\n")

	setAbsent(server, 8)
	for _, file := range []string{"findings.csv", "findings.sav", "tavolo-data.zip", "tavolo.xlsx"} {
		download(server, file).WantRefusal(http.StatusBadRequest, "disclosure/difference")
	}
	download(server, "roles.csv").WantOK() // it counts no people

	setAbsent(server, 12)
	download(server, "findings.csv").WantOK().WantBody(",12,\r\n")
}

func TestExports_FailWhileTheListIsAway(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	server.SetInitiative(true)
	setAbsent(server, 77)
	bySides := DividedDecision()
	bySides.Charter.Rule = &eventv1.Rule{
		Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}},
	}
	bySides.Sides = []*apiv1.SideView{{Constituency: "user", People: 7}}
	Return(server, query.GetDecision, bySides)
	Refuse(server, peoplecall.Release, bus.CodeUnavailable, "service", bus.People)

	download(server, "findings.csv").WantCode(bus.CodeUnavailable)
	download(server, "tavolo-votes.json").WantCode(bus.CodeUnavailable)
	server.Get(openDataPath+"?format=popolo", Anonymous...).WantCode(bus.CodeUnavailable)

	Refuse(server, peoplecall.Release, "disclosure/difference")
	server.Get(openDataPath+"?format=popolo", Anonymous...).WantOK().WantBodyWithout(`"option"`)
}

func TestExports_OnlyOperatorAddsToTheList(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	const seven = `{"tables":[{"name":"a","columns":["people"],"counts":[7]}]}`

	server.Post(publishedcounts.Path, seven, Anonymous...).WantCode("gateway/not-permitted")
	server.Post(publishedcounts.Path, seven, server.SignIn("eva", Member(Read, "", ""))...).WantCode("gateway/not-permitted")
	server.Post(publishedcounts.Path, "seven").WantCode("gateway/unreadable")
	server.Post(publishedcounts.Path, `{"tables": [{"name": "votes"}]}`).WantCode("gateway/unreadable")
	server.Post(publishedcounts.Path, `{"tables": [{"columns": ["for"], "counts": [7, 8]}]}`).WantCode("gateway/unreadable")
	server.Post(publishedcounts.Path, seven).WantOK()
	server.Post(publishedcounts.Path, strings.Replace(seven, "7", "8", 1)).WantCode("disclosure/difference")
}

// Requests for files must not block other requests, and anonymous ones must not block evaluators.
func TestExports_RefuseExcessRequestsAtOnce(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	const crowd = 40

	// overload sends a crowd of requests, expects all but the admitted ones to be refused, and returns the rest.
	overload := func(path string, admitted int, browser func(i int) []string) <-chan Response {
		responses := make(chan Response, crowd)
		for i := range crowd {
			go func() { responses <- server.Get(path, browser(i)...) }()
		}

		Eventually(t, "the excess requests are refused", func() bool { return len(responses) >= crowd-admitted })
		for range crowd - admitted {
			(<-responses).WantRefusal(http.StatusServiceUnavailable, "gateway/exports-busy").WantHeader("Retry-After", "5")
		}

		return responses
	}

	openWriting, releaseOpen := Hold(server, query.GetInitiative, &apiv1.InitiativeView{Public: true})
	openData := overload(openDataPath, 6, func(int) []string { return Anonymous })
	download(server, "roles.csv").WantOK()

	tablesWriting, releaseTables := Hold(server, query.GetTable3, &apiv1.GetTable3Response{})
	tables := overload(exportPath+"table3.csv", 12, func(i int) []string {
		return server.SignIn(fmt.Sprint("evaluator-", i), Member(Read, "", ""))
	})

	// Refused requests occupy no slot.
	server.Get(exportPath+"roles.csv", Anonymous...).WantCode("account/signed-out")
	server.Get(exportPath+"roles.csv", OtherEvaluator...).WantCode("gateway/not-permitted")
	server.Post(apipath.RoleServicePower, `{}`).WantOK()

	Eventually(t, "six files are written at once", func() bool { return len(openWriting)+len(tablesWriting) == 6 })
	releaseOpen()
	releaseTables()

	for range 6 {
		(<-openData).WantOK()
	}
	for range 12 {
		(<-tables).WantOK()
	}
}

func TestReport_IsOnlyForReadersOfTheWorkspace(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	const path = "/w/dsm/report?from=2026-01-01&to=2026-12-31"
	server.Get(path, Evaluator...).WantOK().WantBody("DSM di prova", "/w/dsm/d/orari:s:d/page")
	server.Get(path+"&lang=en", Evaluator...).WantBody(`<html lang="en">`, "Department report")
	server.Get(path, OtherEvaluator...).WantStatus(http.StatusForbidden).WantBodyWithout("DSM di prova")
	server.Get(path, Anonymous...).WantStatus(http.StatusUnauthorized)
}

func TestExportsAndReport_ApplyTheFilter(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	const filter = "?initiative=orari&area=AREA_NEW_SERVICES&kind=SESSION_KIND_ASSEMBLY"
	const description = "initiative = orari, area = new_services, session_kind = assembly"
	archive := Unzip(t, download(server, "tavolo-data.zip"+filter).WantOK().Body)
	if got := archive["CODEBOOK.it.md"]; !strings.Contains(got, description) {
		t.Errorf("codebook = %s, want it to contain %q", got, description)
	}
	if got := Requests(server, query.GetTable3); len(got) > 0 {
		t.Errorf("queries of Table 3 = %v, want none for a part of a department", got)
	}

	server.Get("/w/dsm/report"+filter, Evaluator...).WantOK()
	wantFiltered(t, Requests(server, query.ListRoleLedger))
	wantFiltered(t, Requests(server, query.ListFindings))
	wantFiltered(t, Requests(server, query.ListHeadlines))
	wantFiltered(t, Requests(server, query.ListRoles))
	wantFiltered(t, Requests(server, query.ListEvaluatedDecisions))
}

type filteredRequest interface {
	GetArea() eventv1.Area
	GetKind() eventv1.SessionKind
}

func wantFiltered[Req filteredRequest](t *testing.T, requests []Req) {
	t.Helper()

	if len(requests) == 0 {
		t.Errorf("got no %T, want at least one", requests)
	}
	for _, req := range requests {
		if req.GetArea() != eventv1.Area_AREA_NEW_SERVICES || req.GetKind() != eventv1.SessionKind_SESSION_KIND_ASSEMBLY {
			t.Errorf("%T = {%v}, want the area and the kind of the filter", req, req)
		}
	}
}
