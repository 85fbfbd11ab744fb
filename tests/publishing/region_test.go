package publishing

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/readmodel/itempaths"
	"tavolo/pkg/testkit/longrun"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// regionServer is a server with some generated departments, and a person who evaluates them all.
type regionServer struct {
	*NodeServer
	departments []string
	evaluator   *Browser
}

// twoYears returns five honest and tokenistic departments in 2025, of which the first three also worked in 2024.
func twoYears() (groups []sampledata.Initiative, departments []string) {
	for _, year := range []sampledata.Year{
		{Calendar: 2024, Departments: 3, Decisions: 36}, {Calendar: 2025, Departments: 5, Decisions: 60},
	} {
		year.Seed, year.Roles, year.Practice = 1, sampledata.Survey, sampledata.HonestAndTokenistic
		for _, group := range year.Make() {
			group.ID = fmt.Sprint(group.ID, "-", year.Calendar)
			for _, meeting := range group.Meetings {
				meeting.File.Initiative.ID = group.ID
			}
			groups = append(groups, group)
			departments = append(departments, group.Workspace)
		}
	}

	slices.Sort(departments)
	return groups, slices.Compact(departments)
}

func startRegionServer(t *testing.T, groups []sampledata.Initiative, departments []string) regionServer {
	t.Helper()
	server := StartServer(t, node.Options{AllowLoopback: true, Limits: WithoutRateLimits()})
	nc, err := server.Node.Dial(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}

	own := slices.DeleteFunc(slices.Clone(groups), func(g sampledata.Initiative) bool {
		return !slices.Contains(departments, g.Workspace)
	})
	silent := &terminal.Terminal{Out: io.Discard, Err: io.Discard}
	if _, err := (importer.Importer{Conn: nc}).ImportSamples(t.Context(), silent, own); err != nil {
		t.Fatal(err)
	}

	return regionServer{server, departments, admit(server, apiv1.Grant_GRANT_READ, departments...)}
}

func admit(server *NodeServer, grant apiv1.Grant, departments ...string) *Browser {
	person := server.Browser()
	for _, id := range departments {
		invitation := MustCallAs[apiv1.InvitationMade](server.Operator(), &apiv1.InviteRequest{Workspace: id, Grant: grant})
		MustCallAs[apiv1.MeView](person, &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Eva", Id: NewID()})
	}
	return person
}

func uploadFigures(t *testing.T, b *Browser, file, words string, wantStatus int, texts ...string) {
	t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	_ = form.WriteField("do", "add-file")
	_ = form.WriteField("words", words)
	part, _ := form.CreateFormFile("file", "figures.txt")
	_, _ = io.WriteString(part, file)
	_ = form.Close()

	response, page := MustSend(t, b.Client, http.MethodPost, b.Server.URL()+"/received", body.String(),
		"Origin", b.Server.URL(), "Accept-Language", "en", "Content-Type", form.FormDataContentType())
	if response.StatusCode != wantStatus {
		t.Fatalf("upload: status %d, want %d:\n%s", response.StatusCode, wantStatus, page)
	}
	ExpectTexts(t, "page after the upload", string(page), texts...)
}

func find(t *testing.T, pattern, text string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("no %s in:\n%s", pattern, text)
	}
	return html.UnescapeString(match[1])
}

const wordsPattern = `<strong>((?:[a-z]+ ){6}[a-z]+)</strong>`

// sendByHand passes each department's file as its administrator and the region's evaluator would.
func sendByHand(t *testing.T, from, to regionServer) (files []string) {
	administrator := admit(from.NodeServer, apiv1.Grant_GRANT_ADMINISTER, from.departments...)
	for i, id := range from.departments {
		words := find(t, wordsPattern, administrator.ExpectPage("/w/"+id+"/figures", nil, http.StatusOK, regioninbox.FilePath(id)))
		file := administrator.ExpectPage(regioninbox.FilePath(id), nil, http.StatusOK, "tavolo-figures/")
		from.evaluator.ExpectPage(regioninbox.FilePath(id), nil, http.StatusForbidden)
		uploadFigures(t, from.evaluator, file, words, http.StatusUnprocessableEntity, "already has a department")

		if i == 0 {
			uploadFigures(t, to.evaluator, file, "", http.StatusUnprocessableEntity, "first file from its server")
			uploadFigures(t, to.evaluator, file, "apple", http.StatusUnprocessableEntity, "not the words", `value="apple"`)
			uploadFigures(t, to.evaluator, strings.Replace(file, `"n":`, `"n":1`, 1), words,
				http.StatusUnprocessableEntity, "signature is wrong")
		} else {
			words = ""
		}
		uploadFigures(t, to.evaluator, file, strings.ToUpper(words), http.StatusOK, "count from now on")
		files = append(files, file)
	}
	return files
}

func sendByAddress(t *testing.T, from, to regionServer) (files []string) {
	administrator := admit(from.NodeServer, apiv1.Grant_GRANT_ADMINISTER, from.departments...)
	for i, id := range from.departments {
		page := administrator.ExpectPage("/w/"+id+"/figures", url.Values{"do": {"allow-fetch"}, "text": {"Regione"}}, http.StatusOK)
		address := find(t, `(http://[^\s"<]+/figures#[\w-]+)`, page)
		to.evaluator.ExpectPage("/received",
			url.Values{"do": {"add-address"}, "address": {address}, "words": {find(t, wordsPattern, page)}},
			http.StatusOK, "Fetched every day from 127.0.0.1")

		_, token, _ := strings.Cut(address, "#")
		other := from.departments[(i+1)%len(from.departments)]
		if response, _ := from.Get(token, regioninbox.FilePath(other)); response.StatusCode == http.StatusOK {
			t.Errorf("the token of %s fetched the file of %s", id, other)
		}
		_, file := from.Get(token, regioninbox.FilePath(id))
		files = append(files, string(file))
	}
	return files
}

// The same departments on one server and on three give the same pages, report and files, in all that both release.
func TestRegion_ThreeServersCountLikeOne(t *testing.T) {
	t.Parallel()

	groups, ids := twoYears()
	one, capital := startRegionServer(t, groups, ids), startRegionServer(t, groups, ids[:1])
	files := slices.Concat(
		sendByHand(t, startRegionServer(t, groups, ids[1:3]), capital),
		sendByAddress(t, startRegionServer(t, groups, ids[3:]), capital),
	)

	periods := [][2]string{{"2024-01-01", "2024-12-31"}, {"", ""}, {"2025-01-01", "2025-12-31"}}
	for _, days := range longrun.Choose(periods[:2], periods) {
		query := "?place=nation&lang=en&from=" + days[0] + "&to=" + days[1]
		for _, who := range []string{"users:strict", "users:broad"} {
			period := periodOfDays(days[0], days[1], who)
			compareResponses(t, one, capital, period, slices.Concat(requestsOfCounts(0), requestsOfYears()))
		}
		compareReports(t, one, capital, "/territory"+query)
		compareReports(t, one, capital, "/report"+query)
		compareTables(t, one, capital, query)
		compareExports(t, one, capital, query)
	}

	quarters := periodOfDays("2024-10-01", "2025-03-31", "users:strict")
	compareResponses(t, one, capital, quarters, requestsOfCounts(0))
	compareResponses(t, one, capital, quarters, requestsOfCounts(eventv1.Scope_SCOPE_STRATEGIC_PLANNING))
	capital.evaluator.ExpectPage("/report?from=2025-01-01&to=2025-03-31", nil, http.StatusOK,
		"Its file has no figures for this choice", "are not known here", "!no cautions")
	capital.evaluator.ExpectPage("/report?from=2025-02-01&to=2025-12-31", nil, http.StatusOK,
		"4 departments on other machines are not counted here", "!no cautions")
	capital.evaluator.ExpectPage("/territory?from=2025-02-01&to=2025-12-31", nil, http.StatusOK,
		"on the plans of 1 department of 5", "4 departments are missing", "A signed file counts for one whole year")
	capital.evaluator.ExpectPage("/report?departments="+ids[4], nil, http.StatusOK, "Includes 1 department", "File of")

	t.Run("the report without a server", func(t *testing.T) {
		own := one.Operator().ExpectPage(regioninbox.FilePath(ids[0]), nil, http.StatusOK)
		compareCommands(t, one, append(files, own))
	})

	t.Run("only readers of a whole department", func(t *testing.T) {
		invitation := MustCallAs[apiv1.InvitationMade](capital.Operator(), &apiv1.InviteRequest{
			Workspace: ids[0], Grant: apiv1.Grant_GRANT_TAKE_PART,
			Initiative: groups[slices.IndexFunc(groups, func(g sampledata.Initiative) bool { return g.Workspace == ids[0] })].ID,
		})
		member := capital.Browser()
		member.Enter(invitation.Secret, "Anna")

		member.ExpectPage("/received", nil, http.StatusForbidden)
		member.ExpectPage("/territory", nil, http.StatusOK, "do not have access", "!Dipartimento di")
		member.ExpectPage("/report?departments="+ids[4], nil, http.StatusForbidden)
		uploadFigures(t, member, files[0], "", http.StatusForbidden)
		if list := MustCallAs[apiv1.ListWorkspacesResponse](member, &apiv1.ListWorkspacesRequest{OtherMachines: true}); len(list.Workspaces) != 1 {
			t.Errorf("a member's departments = %v, want only her own", list.Workspaces)
		}
	})

	name := find(t, `value="([0-9a-f]{8}-`+ids[4]+`\.txt)"`, capital.evaluator.ExpectPage("/received", nil, http.StatusOK))
	capital.evaluator.ExpectPage("/received", url.Values{"do": {"remove-file"}, "who": {name}}, http.StatusOK, "!"+name)
	capital.evaluator.ExpectPage("/report", nil, http.StatusOK, "Includes 3 departments on other machines")

	version1 := string(ReadFile(t, "../../pkg/formats/signedfigures/testdata/format1.txt"))
	uploadFigures(t, capital.evaluator, version1, signedfigures.Words(strings.Split(version1, "\n")[1], "it"), http.StatusOK)
	capital.evaluator.ExpectPage("/report", nil, http.StatusOK,
		"Includes 3 departments", "2 departments on other machines are not counted here", "Dipartimento Nord", "are not known here")
	capital.evaluator.ExpectPage("/territory", nil, http.StatusOK, "Dipartimento Nord", "File without matters")
	RecomputeArchive(t, []byte(capital.evaluator.ExpectPage("/v1/export/tavolo-data.zip?place=nation", nil, http.StatusOK)))
}

func periodOfDays(from, to, who string) *apiv1.EvidencePeriod {
	period := &apiv1.EvidencePeriod{Who: who, CaughtUp: true, OtherMachines: true}
	if from != "" {
		first, _ := italy.ParseDay(from)
		last, _ := italy.ParseDay(to)
		period.From, period.To = timestamppb.New(first), timestamppb.New(italy.EndOfDay(last))
	}
	return period
}

// exchange is a request of the territory's pages, with an empty response of its type.
type exchange struct{ request, response proto.Message }

func requestsOfCounts(scope eventv1.Scope) (exchanges []exchange) {
	exchanges = []exchange{{&apiv1.ListRoleLedgerRequest{Scope: scope}, &apiv1.ListRoleLedgerResponse{}}}
	if scope != 0 { // Table 3 has no filter
		return exchanges
	}
	return append(exchanges, exchange{&apiv1.GetTable3Request{}, &apiv1.GetTable3Response{}})
}

func requestsOfYears() []exchange {
	return []exchange{
		{&apiv1.ListHeadlinesRequest{}, &apiv1.ListHeadlinesResponse{}},
		{&apiv1.ListFindingsRequest{Counted: true}, &apiv1.ListFindingsResponse{}},
	}
}

// notReleased is what differs by design: times, the origin of figures, ids, and counts of people that can be too small.
var notReleased = cmp.Options{
	protocmp.Transform(), protocmp.IgnoreMessages(&timestamppb.Timestamp{}, &apiv1.ReceivedDepartment{}),
	protocmp.IgnoreFields(&apiv1.ListRoleLedgerResponse{}, "received"),
	protocmp.IgnoreFields(&apiv1.GetTable3Response{}, "received"),
	protocmp.IgnoreFields(&apiv1.Basis{}, "users", "users_incomplete"),
}

func compareResponses(t *testing.T, one, three regionServer, period *apiv1.EvidencePeriod, exchanges []exchange) {
	t.Helper()
	for _, e := range exchanges {
		ask := func(server regionServer) proto.Message {
			own, request, response := proto.CloneOf(period), proto.Clone(e.request).ProtoReflect(), proto.Clone(e.response)
			own.Departments = server.departments
			proto.Merge(request.Mutable(request.Descriptor().Fields().ByName("period")).Message().Interface(), own)
			if code := server.evaluator.Call(request.Interface(), response); code != "" {
				t.Fatalf("%T: %s", e.request, code)
			}
			if list, ok := response.(*apiv1.ListHeadlinesResponse); ok {
				for _, headline := range list.Headlines {
					itempaths.WithholdSmall(headline.Path, disclosure.People)
				}
			}
			return response
		}
		if d := cmp.Diff(ask(one), ask(three), notReleased); d != "" {
			t.Errorf("%T %v in %v (-one server +three):\n%s", e.request, e.request, period, d)
		}
	}
}

var (
	tagPattern = regexp.MustCompile(`<[^>]*>`)
	// unreleasedText matches what a report says about files, and what a file may withhold: proposals and wordings.
	unreleasedText = regexp.MustCompile(`(?s)\n<span class="small">File of [^<]*|<section[^>]*"(received|plans)".*?</section>|` +
		`<span class="of"[^>]*>Items proposed by service users.*?</td>| A signed file withholds[^.]*\.`)
)

func compareReports(t *testing.T, one, three regionServer, address string) {
	t.Helper()
	read := func(server regionServer) []string {
		page := find(t, `(?s)<main(.*)</main>`, server.evaluator.ExpectPage(address, nil, http.StatusOK, "Dipartimento di"))
		text := tagPattern.ReplaceAllString(unreleasedText.ReplaceAllString(page, ""), "")
		return slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return line == "" })
	}
	if d := cmp.Diff(read(one), read(three)); d != "" {
		t.Errorf("%s (-one server +three):\n%s", address, d)
	}
}

// compareTables lets a signed file withhold a number of the territory's table, but not change one.
func compareTables(t *testing.T, one, three regionServer, query string) {
	t.Helper()
	read := func(server regionServer) [][]string {
		file := server.evaluator.ExpectPage("/territory/departments.csv"+query, nil, http.StatusOK, "Dipartimento di")
		rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}

	const signedDay, lastWithheld = 1, 6
	want, got := read(one), read(three)
	for i := range min(len(want), len(got)) {
		for j := range lastWithheld + 1 {
			if got[i][j] == "withheld" && got[i][signedDay] != "" {
				got[i][j] = want[i][j]
			}
		}
		for j := slices.Index(want[0], "n_users"); j <= slices.Index(want[0], "n_items"); j++ {
			if got[i][j] == "" && got[i][signedDay] != "" {
				got[i][j] = want[i][j]
			}
		}
		got[i][signedDay] = want[i][signedDay]
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("departments.csv (-one server +three):\n%s", d)
	}
}

// tablesOfSingleRows are about single decisions, items, events or people, which stay on their own server.
var tablesOfSingleRows = []string{"roles", "decisions", "events", "findings", "votes", "marks"}

func compareExports(t *testing.T, one, three regionServer, query string) {
	t.Helper()
	unpack := func(server regionServer) string {
		files, _ := RecomputeArchive(t, []byte(server.evaluator.ExpectPage("/v1/export/tavolo-data.zip"+query, nil, http.StatusOK)))
		return filepath.Join(files, "data")
	}
	wantDir, gotDir := unpack(one), unpack(three)

	tables, err := os.ReadDir(wantDir)
	if err != nil {
		t.Fatal(err)
	}
	for _, table := range tables {
		if slices.Contains(tablesOfSingleRows, strings.TrimSuffix(table.Name(), ".csv")) {
			continue
		}

		read := func(dir string) []string {
			content := groupPattern.ReplaceAllString(string(ReadFile(t, filepath.Join(dir, table.Name()))), "")
			return strings.Split(content, "\n")
		}
		want, got := read(wantDir), read(gotDir)
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s%s (-one server +three):\n%s", table.Name(), query, d)
		}
	}
}

// groupPattern matches the ids of the generated groups, and of their decisions and items.
var groupPattern = regexp.MustCompile(` ?[a-z-]+-202[45](:[\w-]+)+|\b[a-z-]+-202[45]\b`)

func compareCommands(t *testing.T, one regionServer, files []string) {
	dir, year := t.TempDir(), []string{"report", "--from", "2025-01-01", "--to", "2025-12-31"}
	withFiles := slices.Clone(year)
	for i, file := range files {
		withFiles = append(withFiles, WriteFile(t, filepath.Join(dir, fmt.Sprint(i, ".txt")), []byte(file)))
	}

	out := filepath.Join(dir, "report.md")
	ExpectCommand(t, 0, "the words of its server are", append(withFiles, "--out", out)...)
	document := string(ReadFile(t, out))
	ExpectTexts(t, "report.md", document, "Includes 5 departments", "Dipartimento di", "!](/")

	mayDiffer := regexp.MustCompile(` · File of .*|  (Service users among|Items that service users).*`)
	table := func(printed string) string {
		return mayDiffer.ReplaceAllString(find(t, `(?s)(\n5 departments\n.*Written later: [^\n]*)`, printed), "")
	}
	offline := ExpectCommand(t, 0, "File of", withFiles...)
	online := ExpectCommand(t, 0, "/report", append(year, "--server", one.URL, "--token", one.OperatorToken())...)
	if d := cmp.Diff(table(online), table(offline)); d != "" {
		t.Errorf("table (-from the server +from files):\n%s", d)
	}

	broken := WriteFile(t, filepath.Join(dir, "broken.txt"), []byte(files[0][:len(files[0])/2]))
	ExpectCommand(t, 2, "broken.txt: ", "report", broken)
}
