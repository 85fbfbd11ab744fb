package files

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// citationIDDigits is the length of a citation's id: 80 bits, which is short enough to type from a paper.
const citationIDDigits = 20

// NotInTable3 are the filters that do not apply to Table 3, because the survey asks about whole departments.
var NotInTable3 = []string{"initiative", "scope", "area", "stage", "kind"}

// Cite stores the decisions of the department in the request's path or, without one, a territory's Table 3. The request
// has the parameters of an export. Citing the same table again returns the first citation.
func (fl *Files) Cite(w http.ResponseWriter, r *http.Request) (Citation, error) {
	// Every evaluator of its departments can read a citation, also if an administrator has created it.
	r = r.WithContext(access.AsEvaluator(r.Context()))
	build := fl.citeDecisions
	if r.PathValue("workspace") == "" {
		build = fl.citeTable3
	}

	citation, table, err := build(w, r)
	if err != nil {
		return Citation{}, err
	}

	citation.Filters, citation.Version = citedFilters(r), fl.API.Version
	if err := completeCitation(citation, &table); err != nil {
		return Citation{}, err
	}

	request := &peoplev1.CiteRequest{Account: access.CallerFrom(r.Context()).Account, Citation: citation}
	stored, err := bus.Call(r.Context(), fl.Conn, peoplecall.Cite, request)
	return Citation{stored}, err
}

func (fl *Files) citeDecisions(w http.ResponseWriter, r *http.Request) (*peoplev1.Citation, export.Table, error) {
	req, err := ParseExportRequest(r)
	if err == nil { // also with a filter by group, because a reader will need the whole department
		err = fl.API.Permit(r.Context(), &apiv1.ListRoleLedgerRequest{Workspace: req.Workspace})
	}
	if err != nil {
		return nil, export.Table{}, err
	}

	var evaluation *export.Evaluation
	err = fl.oneDepartmentQueue.run(w, r, func() (err error) {
		evaluation, err = export.GatherFor(r.Context(), rpc.Queries{API: fl.API}, req, export.Decisions)
		return err
	})
	if err != nil {
		return nil, export.Table{}, err
	}

	department, err := findDepartment(evaluation.Workspaces.Workspaces, req)
	if err != nil {
		return nil, export.Table{}, err
	}

	read := evaluation.Departments
	return &peoplev1.Citation{
		Departments: []*peoplev1.CitedDepartment{{Id: department.Id, Name: export.DepartmentName(department)}},
		Rules:       read.Rules, AsOf: read.AsOf, KnownAt: read.KnownAt,
	}, evaluation.CitedDecisions(), nil
}

// findDepartment also refuses an unknown group, whose id would be stored as it was typed.
func findDepartment(departments []*apiv1.WorkspaceView, req *apiv1.ListRoleLedgerRequest) (*apiv1.WorkspaceView, error) {
	i := slices.IndexFunc(departments, func(d *apiv1.WorkspaceView) bool { return d.Id == req.Workspace })
	if i < 0 {
		return nil, decider.Refuse("workspace/unknown", "workspace", req.Workspace)
	}

	isChosen := func(group *apiv1.InitiativeSummary) bool { return group.Id == req.Initiative }
	if req.Initiative != "" && !slices.ContainsFunc(departments[i].Initiatives, isChosen) {
		return nil, decider.Refuse("initiative/unknown")
	}
	return departments[i], nil
}

func (fl *Files) citeTable3(_ http.ResponseWriter, r *http.Request) (*peoplev1.Citation, export.Table, error) {
	for _, name := range NotInTable3 {
		if r.URL.Query().Get(name) != "" {
			return nil, export.Table{}, badParameter(name)
		}
	}

	req, territory, err := fl.ParseTerritoryRequest(r)
	if err != nil {
		return nil, export.Table{}, err
	}
	table, err := fl.Table3(r.Context(), proto.CloneOf(req.Period), territory)
	if err != nil {
		return nil, export.Table{}, err
	}
	local, err := fl.countedLocalDepartments(r.Context(), req, territory, table)
	if err != nil {
		return nil, export.Table{}, err
	}

	name := territory.DisplayName()
	citation := &peoplev1.Citation{
		Place: cmp.Or(territory.Code, wholeCountry), PlaceIt: name.It, PlaceEn: name.En,
		Rules: table.Rules, AsOf: table.AsOf, KnownAt: table.KnownAt,
	}
	for _, department := range local {
		citation.Departments = append(citation.Departments,
			&peoplev1.CitedDepartment{Id: department.Id, Name: export.DepartmentName(department)})
	}
	for _, department := range table.Received { // only those whose files answer the request
		citation.Departments = append(citation.Departments,
			&peoplev1.CitedDepartment{Id: department.Id, Name: department.Name, SignedAt: department.AsOf})
	}
	if len(citation.Departments) == 0 {
		return nil, export.Table{}, decider.Refuse("citation/no-department")
	}

	return citation, export.CitedTable3(table), nil
}

// countedLocalDepartments leaves out the departments that began after the table's period or closed before it. The table
// says only how many it counts, so their ids take a second query.
func (fl *Files) countedLocalDepartments(
	ctx context.Context, req *apiv1.ListRoleLedgerRequest, territory *Territory, table *apiv1.GetTable3Response,
) ([]*apiv1.WorkspaceView, error) {
	local := slices.DeleteFunc(slices.Clone(territory.Departments), isReceived)
	if len(local)+len(table.Received) == int(table.Departments) {
		return local, nil
	}

	ledger, err := rpc.ListRoleLedger.Call(ctx, fl.API, req)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(local, func(department *apiv1.WorkspaceView) bool {
		return !slices.ContainsFunc(ledger.Rows, func(row *apiv1.LedgerRow) bool { return row.Key == department.Id })
	}), nil
}

// Table3 returns a territory's Table 3, for its page and for its citation.
func (fl *Files) Table3(
	ctx context.Context, period *apiv1.EvidencePeriod, territory *Territory,
) (*apiv1.GetTable3Response, error) {
	return rpc.GetTable3.Call(ctx, fl.API, &apiv1.GetTable3Request{Period: period, Regional: territory.Code != ""})
}

// citedFilters returns the request's period and filters without defaults, sorted by name.
func citedFilters(r *http.Request) string {
	filters := WithOnlyFilters(r).URL.Query()
	if filters.Get("who") == evidence.Strict {
		filters.Del("who")
	}
	return filters.Encode()
}

// completeCitation adds the table's file and checksum, and the id. No time is part of the id, so that the same table
// gets the same address on another day.
func completeCitation(citation *peoplev1.Citation, table *export.Table) error {
	var content, packed bytes.Buffer
	if err := (export.CSV{}).Write(&content, table); err != nil {
		return fmt.Errorf("write cited %s: %w", table.Name, err)
	}

	packer, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // fails only for an unknown level
	_, err := packer.Write(content.Bytes())
	if err := errors.Join(err, packer.Close()); err != nil {
		return fmt.Errorf("compress cited %s: %w", table.Name, err)
	}
	citation.Table, citation.File, citation.Sha256 = table.Name, packed.Bytes(), checksum(content.Bytes())

	slices.SortFunc(citation.Departments, func(a, b *peoplev1.CitedDepartment) int { return cmp.Compare(a.Id, b.Id) })
	identity := []string{citation.Sha256, citation.Place, citation.Filters}
	for _, department := range citation.Departments {
		identity = append(identity, fmt.Sprint(department.Id, " ", department.SignedAt != nil))
	}
	citation.Id = checksum([]byte(strings.Join(identity, "\n")))[:citationIDDigits]
	return nil
}

func (fl *Files) serveNewCitation(w http.ResponseWriter, r *http.Request) error {
	citation, err := fl.Cite(w, r)
	if err != nil {
		return err
	}

	base := access.FromContext(r.Context()).Base
	reply.WriteJSON(w, http.StatusOK, map[string]string{
		"name": citation.Name(), "address": base + citation.Path(), "file": base + citation.FilePath(),
		"sha256": citation.Sha256, "rules": citation.Rules, "version": citation.Version,
		"asOf": citation.AsOf.AsTime().Format(time.RFC3339Nano), "knownAt": citation.KnownAt.AsTime().Format(time.RFC3339Nano),
		"citation": citation.Reference(base, fl.exportLanguage(r)),
	})
	return nil
}
