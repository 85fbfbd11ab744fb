package files

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/privacy/publishedcounts"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Routes of the files for other programs, which package export writes:
//
//	/v1/workspaces/{workspace}/export/{file}  one department; see exportParameters
//	/v1/export/{file}?departments=a,b         several departments, each of which the caller must be allowed to read
//	/v1/export/{file}?place=region/03         the departments of a territory that the caller may read; see Territory
//	/open-data/{workspace}/download           public data, for anyone (opendata.go)
//
// Counts of people follow the same rules as in `tavolo export`. A count is included only if it reaches the disclosure
// threshold and reveals nothing in comparison with earlier files (package publishedcounts).
//
// All queries run with the caller's rights. A file is built completely before its first byte is sent, so that no client
// keeps half a file. Because that needs memory, only a few files are built at a time.

// exportFile describes one of the files that can be downloaded.
type exportFile struct {
	contentType string
	// table is the table in the file; "" means all tables.
	table string
	write func(w io.Writer, data *exportData) error
}

// exportData is the input from which an exportFile is written.
type exportData struct {
	doc   *export.Document
	table *export.Table
	votes *export.Published // the vote results to publish; nil unless the file is votesFile
	lang  string
}

const (
	typeXLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	TypeCSV  = "text/csv; charset=utf-8"
	typeSAV  = "application/x-spss-sav"
	typeZIP  = "application/zip"
	// votesFile is the name of the export with the totals of votes, in the Popolo format.
	votesFile = "tavolo-votes.json"
)

// exportTables lists the tables that are also available as single files.
var exportTables = []string{
	"roles", "departments", "table3", "findings", "decisions", "events", "cautions", "votes", "ballots",
	"matters", "requests", "visits", "marks",
}

// exportFiles maps the name of each downloadable file to its description.
var exportFiles = func() map[string]exportFile {
	files := map[string]exportFile{
		"tavolo.xlsx": {typeXLSX, "", func(w io.Writer, data *exportData) error {
			const useLabels = true
			return export.WriteXLSX(w, data.doc, data.lang, useLabels)
		}},
		"tavolo-data.zip": {typeZIP, "", func(w io.Writer, data *exportData) error {
			return export.WritePackage(w, data.doc, data.lang)
		}},
		votesFile: {"application/json", "roles", func(w io.Writer, data *exportData) error {
			return export.WritePopolo(w, data.votes)
		}},
		"events.xes": {"application/xml", "events", func(w io.Writer, data *exportData) error {
			return export.WriteXES(w, data.table, data.lang)
		}},
	}

	for _, table := range exportTables {
		files[table+".csv"] = exportFile{TypeCSV, table, func(w io.Writer, data *exportData) error {
			return export.CSV{}.Write(w, data.table)
		}}
		files[table+"-it.csv"] = exportFile{TypeCSV, table, func(w io.Writer, data *exportData) error {
			return export.CSV{Spreadsheet: true, Labels: true, Lang: export.Italian}.Write(w, data.table)
		}}
		files[table+".sav"] = exportFile{typeSAV, table, func(w io.Writer, data *exportData) error {
			return export.WriteSAV(w, data.table, data.lang, data.doc.At)
		}}
	}

	return files
}()

// These limits bound memory: each file holds its tables until it is sent.
const (
	// maxRunningExports limits the concurrent exports that each cover one department. maxQueuedExports more may wait.
	maxRunningExports, maxQueuedExports = 4, 8
	// maxMultiDepartmentExports limits the concurrent exports that cover several departments. It is low because each
	// such export can need 0.3 GB of memory.
	maxMultiDepartmentExports = 1
	// maxOpenDataBuilds and maxQueuedOpenDataBuilds limit the running and the queued builds of open data. Open data has
	// a separate queue, so that anonymous visitors cannot block the exports of signed-in users.
	maxOpenDataBuilds, maxQueuedOpenDataBuilds = 2, 4
	// maxOpenDataRequests limits the concurrent requests for open data, including those served from the cache.
	maxOpenDataRequests = 32
	// exportRetryAfter is the value of Retry-After in seconds.
	exportRetryAfter = "5"
)

// ExportRoutes registers the routes for exports and citations, which the addresses call snapshots.
func (fl *Files) ExportRoutes(handle func(pattern string, handler reply.Handler)) {
	handle("GET /v1/workspaces/{workspace}/export/{file}", fl.queued(fl.oneDepartmentQueue, ParseExportRequest, fl.serveExport))
	handle("POST /v1/workspaces/{workspace}/snapshot", fl.serveNewCitation)
	handle("POST /v1/table3/snapshot", fl.serveNewCitation)
	handle("GET /v1/citations/{citation}/table.csv", fl.serveCitedFile)
	handle("POST "+publishedcounts.Path, fl.serveRelease)

	exportDepartments := fl.queued(fl.multiDepartmentQueue, fl.parseMultiDepartmentRequest, fl.serveExport)
	handle("GET /v1/export/progress/{id}", fl.exportProgress.show)
	handle("GET /v1/export/{file}", func(w http.ResponseWriter, r *http.Request) error {
		r, stopTracking := fl.exportProgress.track(r)
		defer stopTracking()
		return exportDepartments(w, r)
	})
}

// OpenDataRoutes registers the route of a department's open data.
func (fl *Files) OpenDataRoutes(handle func(pattern string, handler reply.Handler)) {
	cache := newOpenDataCache()
	handle("GET /open-data/{workspace}/download", func(w http.ResponseWriter, r *http.Request) error {
		return cache.requestQueue.run(w, r, func() error { return fl.serveOpenData(w, r, cache) })
	})
}

// queued returns a handler that parses and authorizes a request, waits for a slot in the queue, and then calls serve.
// Invalid or unauthorized requests thus never occupy the queue.
func (fl *Files) queued(
	queue *exportQueue, parse func(*http.Request) (*apiv1.ListRoleLedgerRequest, error),
	serve func(http.ResponseWriter, *http.Request, *apiv1.ListRoleLedgerRequest) error,
) reply.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		req, err := parse(r)
		if err != nil {
			return err
		}
		if err := fl.API.Permit(r.Context(), req); err != nil {
			return err
		}

		return queue.run(w, r, func() error { return serve(w, r, req) })
	}
}

func (fl *Files) serveExport(w http.ResponseWriter, r *http.Request, req *apiv1.ListRoleLedgerRequest) error {
	name := r.PathValue("file")
	file, exists := exportFiles[name]
	if !exists {
		return decider.Refuse("gateway/not-found")
	}

	ctx, queries := r.Context(), rpc.Queries{API: fl.API}
	tables := file.table
	if file.contentType == typeZIP {
		tables = export.DataPackage
	}
	statistics, err := export.GatherFor(ctx, queries, req, tables)
	if err != nil {
		return err
	}

	data := &exportData{lang: fl.exportLanguage(r)}
	if name == votesFile {
		if data.votes, err = export.Votes(ctx, queries, statistics, nil); err != nil {
			return err
		}
	}

	if err := fl.applyDisclosureRules(ctx, file, statistics, data.votes); err != nil {
		return err
	}

	data.doc = statistics.DocumentOf(file.table)
	// Only some file formats have room for the signed checkpoints of the event logs.
	canHoldCheckpoints := file.contentType == typeXLSX || file.contentType == typeZIP || name == votesFile
	if canHoldCheckpoints {
		data.doc.Sealed = checkpointText(ctx, selectedDepartments(req), fl.currentCheckpoint)
		if data.votes != nil {
			data.votes.Sealed = data.doc.Sealed
		}
	}

	if file.table != "" {
		data.table = &data.doc.Tables[0]
	}

	var content bytes.Buffer
	if err := file.write(&content, data); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}

	fl.logDownload(ctx, req, name)

	stem, extension, _ := strings.Cut(cmp.Or(r.PathValue("workspace"), "tavolo-departments")+"-"+name, ".")
	reply.SetAttachment(w, stem, extension)
	reply.WriteBytes(w, http.StatusOK, file.contentType, content.Bytes())

	return nil
}

// logDownload records a download in the access log of each requested department in which the caller is an evaluator (an
// outsider with read-only access), and of each requested group that the caller reads as an administrator does.
func (fl *Files) logDownload(ctx context.Context, req *apiv1.ListRoleLedgerRequest, fileName string) {
	var accessLogEntries []*peoplev1.Opened
	caller := access.CallerFrom(ctx)
	for _, target := range access.Targets(req) {
		entry := &peoplev1.Opened{Workspace: target.Workspace, Kind: access.ReadOfExport, About: fileName}
		switch {
		case caller.ReadsAsAdministrator(target):
			entry.Initiative, entry.Administers = target.Initiative, true
		case !caller.ReadsAsLoggedEvaluator(target):
			continue
		}
		accessLogEntries = append(accessLogEntries, entry)
	}

	fl.Guard.LogAccess(ctx, caller, accessLogEntries...)
}

func selectedDepartments(req *apiv1.ListRoleLedgerRequest) []string {
	if req.Workspace != "" {
		return []string{req.Workspace}
	}
	return slices.DeleteFunc(slices.Clone(req.Period.GetDepartments()), func(id string) bool {
		return len(req.Period.Only) > 0 && !slices.Contains(req.Period.Only, id)
	})
}

// parseMultiDepartmentRequest requires a list in ?departments=, or a territory in ?place=. Vote results (votesFile) are
// refused, because they are exported for only one department at a time.
func (fl *Files) parseMultiDepartmentRequest(r *http.Request) (*apiv1.ListRoleLedgerRequest, error) {
	parameters := r.URL.Query()
	selectsNothing := strings.Trim(parameters.Get("departments"), ",") == "" && parameters.Get("place") == ""
	if selectsNothing || r.PathValue("file") == votesFile {
		return nil, badParameter("departments")
	}

	req, _, err := fl.parseDepartmentSelection(r, parameters.Has("place"))
	return req, err
}
