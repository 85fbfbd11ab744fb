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

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
)

// pageRequest is one request of a page: a call of an API method, or a GET of the path if message is nil.
type pageRequest struct {
	path    string
	message proto.Message
}

// evaluatorPage is a page for evaluators, with its target time and the requests that it sends.
type evaluatorPage struct {
	name, target string
	requests     []pageRequest
}

// pageTarget and fileTarget are the target times for a page with warm caches and for an export of all tables.
const pageTarget, fileTarget = "< 300 ms", "< 5 s"

// benchYear measures every page and export for evaluators, on a data folder that `tavolo generate` has filled with one
// year. It loads them through the gateway as the operator, for the country, for the region with the most departments,
// and for the department with the longest log.
//
// Each figure's note has the time of the first, uncached request, and the processor time of all services. On a shared
// machine, processor time is more reliable than elapsed time.
func benchYear(ctx context.Context, p Program, options Options, progress io.Writer) ([]Figure, error) {
	node, err := p.Open(ctx, options.Year, progress)
	if err != nil {
		return nil, err
	}
	waitUntilIdle(ctx)
	figures, err := measureYear(ctx, node, options.Rounds, options.Page)
	return figures, errors.Join(err, node.Close())
}

// waitUntilIdle waits up to a minute until this process uses little processor time. After the first start on imported
// data, the services are still busy reading the log.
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

// measureYear measures the evaluators' pages whose name contains nameFilter. The floor (baseline) is a server that
// returns the same bytes immediately. The figures are sorted by processor time, slowest first.
func measureYear(ctx context.Context, node Node, rounds int, nameFilter string) ([]Figure, error) {
	token, err := node.Token()
	if err != nil {
		return nil, err
	}

	send := func(r pageRequest) ([]byte, error) { return sendRequest(ctx, "http://"+node.Address(), token, r) }
	list := &apiv1.ListWorkspacesResponse{}
	listRequest := pageRequest{apiv1connect.WorkspaceServiceListWorkspacesProcedure, &apiv1.ListWorkspacesRequest{}}
	if err := decodeResponse(send, listRequest, list); err != nil {
		return nil, err
	}

	if len(list.Workspaces) == 0 {
		return nil, errors.New("the data folder contains no departments; run `tavolo generate` to create sample data")
	}

	pages, err := evaluatorPages(list.Workspaces, send)
	if err != nil {
		return nil, err
	}

	pages = slices.DeleteFunc(pages, func(p evaluatorPage) bool { return !strings.Contains(p.name, nameFilter) })
	var floorResponse []byte
	floorServer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(floorResponse)
	}))
	defer floorServer.Close()

	measured := make([]measuredPage, len(pages))
	for n, page := range pages {
		loadFromFloor := func(content []byte) error {
			floorResponse = content
			_, err := sendRequest(ctx, floorServer.URL, token, page.requests[0])
			return err
		}
		if measured[n], err = measurePage(page, rounds, send, loadFromFloor); err != nil {
			return nil, fmt.Errorf("measure load time of page %q: %w", page.name, err)
		}
	}

	slices.SortStableFunc(measured, func(a, b measuredPage) int { return cmp.Compare(b.cpuMillis, a.cpuMillis) })
	figures := make([]Figure, len(measured))
	for n, m := range measured {
		figures[n] = m.Figure
	}

	return figures, nil
}

type measuredPage struct {
	Figure
	cpuMillis float64 // the average processor time of one load
}

// measurePage loads a page once with empty caches, and then once per round. In each round it also times the floor
// (baseline): loadFromFloor fetches the same content from a server that does no work.
func measurePage(
	page evaluatorPage, rounds int, send func(pageRequest) ([]byte, error), loadFromFloor func(content []byte) error,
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

	content, firstMillis, err := load()
	if err != nil {
		return measuredPage{}, err
	}

	stopProfile, err := startProfile("year-" + strings.ReplaceAll(page.name, " ", "-"))
	if err != nil {
		return measuredPage{}, err
	}

	var loadMillis, floorMillis []float64
	var cpuMillis float64
	for range rounds {
		before := processorTime(os.Getpid())
		_, millis, err := load()
		if err != nil {
			return measuredPage{}, errors.Join(err, stopProfile())
		}

		cpuMillis += processorTime(os.Getpid()) - before
		began := time.Now()

		if err := loadFromFloor(content); err != nil {
			return measuredPage{}, errors.Join(err, stopProfile())
		}

		loadMillis, floorMillis = append(loadMillis, millis), append(floorMillis, millisecondsSince(began))
	}

	cpuMillis /= float64(rounds)
	note := fmt.Sprintf("processor %.0f ms, first %s ms, %d KB", cpuMillis, formatNumber(firstMillis), len(content)/1024)
	figure := compareToFloor(page.name, "ms", page.target, note, floorMillis, loadMillis)
	return measuredPage{Figure: figure, cpuMillis: cpuMillis}, stopProfile()
}

// sendRequest sends one request of a page to the server at base, and returns the body of the response.
func sendRequest(ctx context.Context, base, token string, request pageRequest) ([]byte, error) {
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

// fetch sends a request, with a token if there is one, and returns the body of the response.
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

// evaluatorPages lists the pages in the order in which an evaluator reads them: from the country down to one decision.
func evaluatorPages(
	departments []*apiv1.WorkspaceView, send func(pageRequest) ([]byte, error),
) ([]evaluatorPage, error) {
	busiestDepartment := slices.MaxFunc(departments, func(a, b *apiv1.WorkspaceView) int {
		return cmp.Compare(a.Sequence, b.Sequence) // the length of the event log
	}).Id

	var departmentIDs []string
	departmentsByRegion := map[string][]string{}
	for _, d := range departments {
		departmentIDs = append(departmentIDs, d.Id)
		departmentsByRegion[d.RegionCode] = append(departmentsByRegion[d.RegionCode], d.Id)
	}

	largestRegion := slices.MaxFunc(slices.Sorted(maps.Keys(departmentsByRegion)), func(a, b string) int {
		return cmp.Compare(len(departmentsByRegion[a]), len(departmentsByRegion[b]))
	})

	decision, closedAt, err := middleDecision(busiestDepartment, send)
	if err != nil {
		return nil, err
	}

	const country = "" // the whole country has no path
	return slices.Concat(
		territoryPages("country", country, departmentIDs, nil),
		territoryPages("region", "region/"+largestRegion, departmentsByRegion[largestRegion], nil),
		departmentPages(busiestDepartment, decision),
		territoryPages("country on a past day", country, departmentIDs, closedAt),
	), nil
}

// middleDecision picks a sample decision: the middle row of the department's list of decisions (the role ledger). It
// returns the decision's id and when it closed.
func middleDecision(
	department string, send func(pageRequest) ([]byte, error),
) (id string, closedAt *timestamppb.Timestamp, err error) {
	ledger := &apiv1.ListRoleLedgerResponse{}
	listRequest := ledgerRequest(&apiv1.ListRoleLedgerRequest{
		Workspace: department, Level: apiv1.LedgerLevel_LEDGER_LEVEL_DECISION,
	})
	if err := decodeResponse(send, listRequest, ledger); err != nil {
		return "", nil, err
	}

	if len(ledger.Rows) == 0 {
		return "", nil, errors.New("the data folder contains no decisions; run `tavolo generate` to create sample data")
	}

	middleRow := ledger.Rows[len(ledger.Rows)/2]
	id = strings.TrimPrefix(middleRow.Key, department+"/")
	view := &apiv1.DecisionView{}
	err = decodeResponse(send, pageRequest{
		apiv1connect.DecisionServiceGetDecisionProcedure, &apiv1.GetDecisionRequest{Workspace: department, Decision: id},
	}, view)

	return id, view.ClosedAt, err
}

func ledgerRequest(q *apiv1.ListRoleLedgerRequest) pageRequest {
	return pageRequest{apiv1connect.EvidenceServiceListRoleLedgerProcedure, q}
}

// withBroadUsers returns a copy of period that uses the broad definition of service users, which includes relatives and
// peer workers.
func withBroadUsers(period *apiv1.EvidencePeriod) *apiv1.EvidencePeriod {
	broadPeriod := proto.CloneOf(period)
	broadPeriod.Who = evidence.Broad
	return broadPeriod
}

// territoryPages lists the evaluators' pages about a region or the country, with the requests that each page sends.
// placePath identifies the region in URLs, and is empty for the country. If asOf is set, the pages show the data as it
// was at that time, and the report and the exports are left out.
func territoryPages(name, placePath string, departments []string, asOf *timestamppb.Timestamp) []evaluatorPage {
	period := &apiv1.EvidencePeriod{Who: evidence.Strict, Departments: departments, AsOf: asOf}
	ledger := func(level apiv1.LedgerLevel) pageRequest {
		return ledgerRequest(&apiv1.ListRoleLedgerRequest{Period: period, Level: level})
	}

	query := "?place=" + cmp.Or(placePath, "nation")
	pages := []evaluatorPage{
		{name + ": roles", pageTarget, []pageRequest{
			ledger(apiv1.LedgerLevel_LEDGER_LEVEL_NATION), ledger(apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE),
			ledger(apiv1.LedgerLevel_LEDGER_LEVEL_REGION), ledger(apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA),
			ledgerRequest(&apiv1.ListRoleLedgerRequest{
				Period: withBroadUsers(period), Level: apiv1.LedgerLevel_LEDGER_LEVEL_NATION,
			}),
		}},
		{name + ": departments", pageTarget, []pageRequest{ledger(apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE)}},
		{name + ": decisions", pageTarget, []pageRequest{ledgerRequest(&apiv1.ListRoleLedgerRequest{
			Period: period, Level: apiv1.LedgerLevel_LEDGER_LEVEL_DECISION, Limit: decisionsPerPage,
			WithRoles: true,
		})}},
		{name + ": shares", pageTarget, []pageRequest{
			{apiv1connect.EvidenceServiceListSharesProcedure, &apiv1.ListSharesRequest{Period: period}},
		}},
		{name + ": strength and trends", pageTarget, []pageRequest{
			{apiv1connect.EvidenceServiceGetFiguresProcedure, &apiv1.GetFiguresRequest{Period: period}},
			{apiv1connect.EvidenceServiceListTrendsProcedure, &apiv1.ListTrendsRequest{
				Period: period, Step: apiv1.TrendStep_TREND_STEP_QUARTER, Level: apiv1.LedgerLevel_LEDGER_LEVEL_NATION,
			}},
		}},
		{name + ": findings", pageTarget, []pageRequest{
			{apiv1connect.EvidenceServiceListFindingsProcedure, &apiv1.ListFindingsRequest{Period: period, Counted: true}},
		}},
		{name + ": Table 3", pageTarget, []pageRequest{
			{apiv1connect.EvidenceServiceGetTable3Procedure, &apiv1.GetTable3Request{Period: period, Regional: placePath != ""}},
		}},
	}

	if asOf != nil {
		return pages
	}

	return append(pages,
		evaluatorPage{name + ": report", pageTarget, []pageRequest{{"/report" + query, nil}}},
		evaluatorPage{name + ": workbook", fileTarget, []pageRequest{{"/v1/export/tavolo.xlsx" + query, nil}}},
		evaluatorPage{name + ": data package", fileTarget, []pageRequest{{"/v1/export/tavolo-data.zip" + query, nil}}},
	)
}

// decisionsPerPage is how many decisions a page of the client shows.
const decisionsPerPage = 20

// departmentPages lists the evaluators' pages about one department and one of its decisions, with the requests that
// each page sends.
func departmentPages(department, decision string) []evaluatorPage {
	period := &apiv1.EvidencePeriod{Who: evidence.Strict}
	ledger := func(level apiv1.LedgerLevel) pageRequest {
		return ledgerRequest(&apiv1.ListRoleLedgerRequest{Workspace: department, Period: period, Level: level})
	}

	decisions := ledgerRequest(&apiv1.ListRoleLedgerRequest{
		Workspace: department, Period: period, Level: apiv1.LedgerLevel_LEDGER_LEVEL_DECISION, Limit: decisionsPerPage,
		WithRoles: true,
	})
	roles := pageRequest{apiv1connect.RoleServiceListRolesProcedure, &apiv1.ListRolesRequest{
		Workspace: department, Who: evidence.Strict,
	}}

	return []evaluatorPage{
		{"department: roles", pageTarget, []pageRequest{
			ledger(apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE), ledger(apiv1.LedgerLevel_LEDGER_LEVEL_QUARTER),
			ledgerRequest(&apiv1.ListRoleLedgerRequest{Workspace: department, Period: withBroadUsers(period)}),
			ledger(apiv1.LedgerLevel_LEDGER_LEVEL_INITIATIVE),
		}},
		{"department: decisions", pageTarget, []pageRequest{decisions}},
		{"department: sessions", pageTarget, []pageRequest{ledger(apiv1.LedgerLevel_LEDGER_LEVEL_SESSION)}},
		{"department: strength and trends", pageTarget, []pageRequest{
			{apiv1connect.EvidenceServiceGetFiguresProcedure, &apiv1.GetFiguresRequest{Workspace: department, Period: period}},
			roles,
			{apiv1connect.EvidenceServiceListTrendsProcedure, &apiv1.ListTrendsRequest{
				Workspace: department, Period: period, Step: apiv1.TrendStep_TREND_STEP_QUARTER,
				Level: apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE,
			}},
		}},
		{"department: findings", pageTarget, []pageRequest{
			{apiv1connect.EvidenceServiceListFindingsProcedure, &apiv1.ListFindingsRequest{
				Workspace: department, Period: period,
			}},
			roles,
		}},
		{"department: report", pageTarget, []pageRequest{{"/w/" + department + "/report", nil}}},
		{"index of pages", pageTarget, []pageRequest{{"/pages", nil}}},
		{"decision: page", pageTarget, []pageRequest{{"/w/" + department + "/d/" + decision + "/page", nil}}},
		{"decision: why", pageTarget, []pageRequest{{apiv1connect.RoleServiceWhyProcedure, &apiv1.WhyRequest{
			Workspace: department, Decision: decision, Who: evidence.Strict,
		}}}},
	}
}

// decodeResponse sends r with send, and decodes the JSON result into response.
func decodeResponse(send func(pageRequest) ([]byte, error), r pageRequest, response proto.Message) error {
	content, err := send(r)
	if err != nil {
		return err
	}
	return protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(content, response)
}
