package bench

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
)

// benchRequest is an HTTP request that the benchmark sends: a call of an API method, or a GET of the path if message is
// nil.
type benchRequest struct {
	path    string
	message proto.Message
}

// evaluatorPage is a page for evaluators, with its target time and the requests that it sends.
type evaluatorPage struct {
	name, target string
	requests     []benchRequest
}

// pageTimeGoal and exportTimeGoal are the target times for a page with warm caches and for an export of all tables.
const pageTimeGoal, exportTimeGoal = "< 300 ms", "< 5 s"

// benchYear measures how fast the evaluators' statistics pages and exports load. It uses a data folder in which `tavolo
// generate` has stored one year of sample data. It loads the pages as the operator, for the country, for the region
// with the most departments, and for the department with the longest log.
//
// The note in each result row has the time of the first, uncached request, and the processor time of all services. On a
// shared machine, processor time is more reliable than elapsed time.
func benchYear(ctx context.Context, p Program, options Options, progress io.Writer) (rows []ResultRow, err error) {
	var departments []*apiv1.WorkspaceView
	err = withYear(ctx, p, options, progress, func(send sender) (err error) {
		if departments, err = listDepartments(send); err == nil {
			rows, err = measureStatsPages(ctx, send, departments, options.Rounds, options.Page)
		}
		return err
	})
	if err != nil || !strings.Contains(citationRowsName, options.Page) {
		return rows, err
	}

	citationRows, err := benchCitations(ctx, p, options, busiestDepartment(departments), progress)
	return append(rows, citationRows...), err
}

// sender sends a request as the operator, and returns the body of its response.
type sender func(benchRequest) ([]byte, error)

// withYear starts Tavolo on the data folder, with empty caches, for the time of use.
func withYear(ctx context.Context, p Program, options Options, progress io.Writer, use func(sender) error) error {
	node, err := p.Open(ctx, options.YearDir, progress)
	if err != nil {
		return err
	}
	waitUntilIdle(ctx)

	token, err := node.Token()
	if err == nil {
		err = use(func(r benchRequest) ([]byte, error) { return sendRequest(ctx, "http://"+node.Address(), token, r) })
	}
	return errors.Join(err, node.Close())
}

func listDepartments(send sender) ([]*apiv1.WorkspaceView, error) {
	list := &apiv1.ListWorkspacesResponse{}
	listRequest := benchRequest{apipath.WorkspaceServiceListWorkspaces, &apiv1.ListWorkspacesRequest{}}
	if err := decodeResponse(send, listRequest, list); err != nil {
		return nil, err
	}

	if len(list.Workspaces) == 0 {
		return nil, errors.New("the data folder contains no departments; run `tavolo generate` to create sample data")
	}
	return list.Workspaces, nil
}

func busiestDepartment(departments []*apiv1.WorkspaceView) string {
	return slices.MaxFunc(departments, func(a, b *apiv1.WorkspaceView) int { return cmp.Compare(a.Sequence, b.Sequence) }).Id
}

// After the first start on imported data, the services are still busy reading the log.
func waitUntilIdle(ctx context.Context) {
	const interval, maxIdleCPUMillis, maxChecks = 500 * time.Millisecond, 20, 120

	for check := 0; check < maxChecks && ctx.Err() == nil; check++ {
		cpuBefore := processorTime(os.Getpid())
		time.Sleep(interval)
		if processorTime(os.Getpid())-cpuBefore <= maxIdleCPUMillis {
			return
		}
	}
}

// The baseline (printed as "floor") is a server that returns the same bytes immediately. The rows are sorted by
// processor time, slowest first.
func measureStatsPages(
	ctx context.Context, send sender, departments []*apiv1.WorkspaceView, rounds int, nameFilter string,
) ([]ResultRow, error) {
	pages, err := evaluatorPages(departments, send)
	if err != nil {
		return nil, err
	}

	pages = slices.DeleteFunc(pages, func(p evaluatorPage) bool { return !strings.Contains(p.name, nameFilter) })
	var baselineResponse []byte
	baselineServer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(baselineResponse)
	}))
	defer baselineServer.Close()

	measured := make([]measuredPage, len(pages))
	for n, page := range pages {
		loadFromBaseline := func(content []byte) error {
			baselineResponse = content
			_, err := sendRequest(ctx, baselineServer.URL, "", page.requests[0])
			return err
		}
		if measured[n], err = measurePage(page, rounds, send, loadFromBaseline); err != nil {
			return nil, fmt.Errorf("measure load time of page %q: %w", page.name, err)
		}
	}

	slices.SortStableFunc(measured, func(a, b measuredPage) int { return cmp.Compare(b.cpuMillis, a.cpuMillis) })
	rows := make([]ResultRow, len(measured))
	for n, m := range measured {
		rows[n] = m.ResultRow
	}

	return rows, nil
}

type measuredPage struct {
	ResultRow
	cpuMillis float64 // the average processor time of one load
}

func measurePage(
	page evaluatorPage, rounds int, send sender, loadFromBaseline func(content []byte) error,
) (measuredPage, error) {
	load := func() (content []byte, millis float64, err error) {
		began := time.Now()
		for _, r := range page.requests {
			part, err := send(r)
			if err != nil {
				return nil, 0, err
			}
			if content == nil { // avoid copying a large export
				content = part
			} else {
				content = append(content, part...)
			}
		}

		return content, millisecondsSince(began), nil
	}

	content, coldMillis, err := load()
	if err != nil {
		return measuredPage{}, err
	}

	stopProfile, err := startProfile("year-" + strings.ReplaceAll(page.name, " ", "-"))
	if err != nil {
		return measuredPage{}, err
	}

	var loadMillis, baselineMillis []float64
	var cpuMillis float64
	for range rounds {
		before := processorTime(os.Getpid())
		_, millis, err := load()
		if err != nil {
			return measuredPage{}, errors.Join(err, stopProfile())
		}

		cpuMillis += processorTime(os.Getpid()) - before
		began := time.Now()

		if err := loadFromBaseline(content); err != nil {
			return measuredPage{}, errors.Join(err, stopProfile())
		}

		loadMillis, baselineMillis = append(loadMillis, millis), append(baselineMillis, millisecondsSince(began))
	}

	cpuMillis /= float64(rounds)
	note := fmt.Sprintf("processor %.0f ms, first %s ms, %d KB", cpuMillis, formatNumber(coldMillis), len(content)/1024)
	row := compareToBaseline(page.name, "ms", page.target, note, baselineMillis, loadMillis)
	return measuredPage{ResultRow: row, cpuMillis: cpuMillis}, stopProfile()
}

func sendRequest(ctx context.Context, base, token string, request benchRequest) ([]byte, error) {
	method := http.MethodGet
	var requestBody io.Reader
	if request.message != nil {
		encoded, err := protojson.Marshal(request.message)
		if err != nil {
			return nil, err
		}
		method, requestBody = http.MethodPost, bytes.NewReader(encoded)
	}

	httpRequest, err := http.NewRequestWithContext(ctx, method, base+request.path, requestBody)
	if err != nil {
		return nil, err
	}

	if request.message != nil {
		httpRequest.Header.Set("Content-Type", "application/json")
	}
	return fetch(httpRequest, token)
}

func fetch(r *http.Request, token string) ([]byte, error) {
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}

	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()

	var body bytes.Buffer
	body.Grow(int(max(response.ContentLength, 0)) + bytes.MinRead)
	_, err = body.ReadFrom(response.Body)

	if err == nil && response.StatusCode != http.StatusOK {
		var refusal struct{ Code, Message string }
		_ = json.Unmarshal(body.Bytes(), &refusal)
		err = fmt.Errorf("request %s: status %s: %s", r.URL.Path, response.Status, cmp.Or(refusal.Message, refusal.Code))
	}

	return body.Bytes(), err
}

func evaluatorPages(departments []*apiv1.WorkspaceView, send sender) ([]evaluatorPage, error) {
	departmentsByRegion := map[string][]string{}
	for _, d := range departments {
		departmentsByRegion[d.RegionCode] = append(departmentsByRegion[d.RegionCode], d.Id)
	}

	largestRegion := slices.MaxFunc(slices.Sorted(maps.Keys(departmentsByRegion)), func(a, b string) int {
		return cmp.Compare(len(departmentsByRegion[a]), len(departmentsByRegion[b]))
	})

	busiest := busiestDepartment(departments)
	sampleDecisionID, closedAt, err := pickSampleDecision(busiest, send)
	if err != nil {
		return nil, err
	}

	const country = "" // the whole country has no path
	return slices.Concat(
		territoryPages("country", country, nil),
		territoryPages("region", "region/"+largestRegion, nil),
		departmentPages(busiest, sampleDecisionID),
		territoryPages("country on a past day", country, closedAt),
	), nil
}

// pickSampleDecision takes the middle one of a department's decisions.
func pickSampleDecision(
	department string, send sender,
) (id string, closedAt *timestamppb.Timestamp, err error) {
	decisionList := &apiv1.ListRolesResponse{}
	listRequest := benchRequest{apipath.RoleServiceListRoles, &apiv1.ListRolesRequest{Workspace: department, UsersOnly: true, CaughtUp: true}}
	if err := decodeResponse(send, listRequest, decisionList); err != nil {
		return "", nil, err
	}

	if len(decisionList.Decisions) == 0 {
		return "", nil, errors.New("the data folder contains no decisions; run `tavolo generate` to create sample data")
	}

	id = doc.FullID(decisionList.Decisions[len(decisionList.Decisions)/2])
	view := &apiv1.DecisionView{}
	err = decodeResponse(send, benchRequest{
		apipath.DecisionServiceGetDecision, &apiv1.GetDecisionRequest{Workspace: department, Decision: id},
	}, view)

	return id, view.ClosedAt, err
}

func pageAt(name, address string) evaluatorPage {
	return evaluatorPage{name, pageTimeGoal, []benchRequest{{address, nil}}}
}

// If asOf is set, the pages show the data as it was at that time, and the report and the exports are left out.
func territoryPages(name, placePath string, asOf *timestamppb.Timestamp) (pages []evaluatorPage) {
	path, query := strings.TrimSuffix("/territory/"+placePath, "/"), "?place="+cmp.Or(placePath, "nation")
	if asOf != nil {
		query += "&asOf=" + files.FormatTime(asOf)
	}
	for _, tab := range []string{"", "/decisions", "/data"} {
		pages = append(pages, pageAt(name+": /territory"+tab, path+tab+query))
	}
	pages = append(pages, pageAt(name+": /table3", "/table3"+query))
	if asOf != nil {
		return pages
	}

	return append(pages, pageAt(name+": /report", "/report"+query),
		evaluatorPage{name + ": list of decisions", exportTimeGoal, []benchRequest{{path + "/decisions.csv" + query, nil}}},
		evaluatorPage{name + ": decisions.csv", exportTimeGoal, []benchRequest{{"/v1/export/decisions.csv" + query, nil}}},
		evaluatorPage{name + ": workbook", exportTimeGoal, []benchRequest{{"/v1/export/tavolo.xlsx" + query, nil}}},
		evaluatorPage{name + ": data package", exportTimeGoal, []benchRequest{{"/v1/export/tavolo-data.zip" + query, nil}}},
	)
}

func departmentPages(department, decision string) (pages []evaluatorPage) {
	for _, page := range evaluationPages {
		pages = append(pages, pageAt("department: "+page, "/w/"+department+page))
	}

	return append(pages, []evaluatorPage{
		{"index of pages", pageTimeGoal, []benchRequest{{"/pages", nil}}},
		{"decision: page", pageTimeGoal, []benchRequest{{"/w/" + department + "/d/" + decision + "/page", nil}}},
		{"decision: why", pageTimeGoal, []benchRequest{{apipath.RoleServiceWhy, &apiv1.WhyRequest{
			Workspace: department, Decision: decision, Who: evidence.Strict,
		}}}},
	}...)
}

func decodeResponse(send sender, r benchRequest, response proto.Message) error {
	content, err := send(r)
	if err != nil {
		return err
	}
	return protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(content, response)
}
