package files

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/http"
	"net/url"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Files for other programs, under stable addresses (package export writes them):
//
// /v1/workspaces/{workspace}/export/{file}
//     for readers of the workspace; ?from= ?to= (days, both included) ?asOf= ?knownAt= ?who= ?initiative= ?scope=
//     ?area= ?stage= ?kind= (codes of the API) ?lang=
// /v1/export/{file}?departments=a,b
//     the same for several departments, for readers of each of them; ?place=region/03, macro5/centre or nation selects
//     those of a territory that the reader may read
// /open-data/{workspace}/download
//     public data, for anyone (opendata.go)
//
// Counts of people follow the rules of `tavolo export`: only above the threshold, compared with all earlier
// releases (package releases), and never if releases are not recorded. All queries run with the caller's rights. A
// file is complete before its first byte is sent, so that no client keeps half a file. Because a file is as large
// as the decisions of its period, only a few are written at a time and only a few requests wait.

// exportFile describes a file that can be downloaded.
type exportFile struct {
	// kind is the content type.
	kind string
	// table is the table in the file; "" means all tables.
	table string
	write func(w io.Writer, x *exportData) error
}

// exportData is the data for a file.
type exportData struct {
	doc   *export.Document
	table *export.Table
	votes *export.Published
	lang  string
}

const (
	typeXLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	TypeCSV  = "text/csv; charset=utf-8"
	typeSAV  = "application/x-spss-sav"
	typeZIP  = "application/zip"
	popolo   = "tavolo-votes.json"
)

// exportTables lists the tables that are also available as single files.
var exportTables = []string{"roles", "departments", "table3", "findings", "decisions", "events", "strength", "trends"}

// exportFiles maps file names to files.
var exportFiles = func() map[string]exportFile {
	all := map[string]exportFile{
		"tavolo.xlsx": {typeXLSX, "", func(w io.Writer, x *exportData) error {
			return export.WriteXLSX(w, x.doc, x.lang, true)
		}},
		"tavolo-data.zip": {typeZIP, "", func(w io.Writer, x *exportData) error {
			return export.WritePackage(w, x.doc, x.lang)
		}},
		popolo: {"application/json", "roles", func(w io.Writer, x *exportData) error {
			return export.WritePopolo(w, x.votes)
		}},
	}

	all["events.xes"] = exportFile{"application/xml", "events", func(w io.Writer, x *exportData) error {
		return export.WriteXES(w, x.table, x.lang)
	}}

	for _, table := range exportTables {
		all[table+".csv"] = exportFile{TypeCSV, table, func(w io.Writer, x *exportData) error {
			return export.CSV{}.Write(w, x.table)
		}}
		all[table+"-it.csv"] = exportFile{TypeCSV, table, func(w io.Writer, x *exportData) error {
			return export.CSV{Spreadsheet: true, Labels: true, Lang: export.Italian}.Write(w, x.table)
		}}
		all[table+".sav"] = exportFile{typeSAV, table, func(w io.Writer, x *exportData) error {
			return export.WriteSAV(w, x.table, x.lang, x.doc.At)
		}}
	}

	return all
}()

// These limits bound memory: each file holds its tables until it is sent.
const (
	// exportsAtOnce and exportsWaiting are for readers of one workspace.
	exportsAtOnce, exportsWaiting = 4, 8
	// manyAtOnce is for files of several departments: one with all departments takes 0.3 GB.
	manyAtOnce = 1
	// openAtOnce and openWaiting are for open data, which anyone may request,
	// so that these requests do not block evaluators.
	openAtOnce, openWaiting = 2, 4
	// openSending limits the open data requests that are looked up and sent at once.
	openSending = 32
	// exportRetryAfter is the value of Retry-After in seconds.
	exportRetryAfter = "5"
)

// ExportRoutes registers the routes for exports, snapshots and open data.
func (fl *Files) ExportRoutes(handle func(pattern string, h func(http.ResponseWriter, *http.Request) error)) {
	read := newExportQueue(exportsAtOnce, exportsWaiting)
	handle("GET /v1/workspaces/{workspace}/export/{file}", func(w http.ResponseWriter, r *http.Request) error {
		q, err := ExportRequest(r)
		if err == nil { // authorize before the request waits
			err = fl.API.Permit(r.Context(), q)
		}
		if err != nil {
			return err
		}
		return read.run(w, r, func() error { return fl.exportFile(w, r, q) })
	})

	handle("GET /v1/workspaces/{workspace}/snapshot", func(w http.ResponseWriter, r *http.Request) error {
		q, err := ExportRequest(r)
		if err == nil {
			err = fl.API.Permit(r.Context(), q)
		}

		if err != nil {
			return err
		}

		return read.run(w, r, func() error {
			ws := r.PathValue("workspace")
			return fl.snapshot(w, r, q, snapshotOf{name: ws, title: ws, table: "decisions",
				page: "w/" + url.PathEscape(ws) + "/audit",
				file: "v1/workspaces/" + url.PathEscape(ws) + "/export/decisions.csv"})
		})
	})

	many := newExportQueue(manyAtOnce, exportsWaiting)
	handle("GET /v1/table3/snapshot", func(w http.ResponseWriter, r *http.Request) error {
		q, place, err := fl.PlaceRequest(r)
		if err != nil {
			return err
		}
		return many.run(w, r, func() error {
			return fl.snapshot(w, r, q, snapshotOf{name: strings.ReplaceAll(cmp.Or(place.Code, nation), "/", "-") + "-table3",
				title: place.title(exportLanguage(w, r)),
				table: "table3", page: "table3", file: "v1/export/table3.csv"})
		})
	})

	handle("GET /v1/export/progress/{id}", fl.exportProgress.show)

	handle("GET /v1/export/{file}", func(w http.ResponseWriter, r *http.Request) error {
		r, end := fl.exportProgress.follow(r)
		defer end()
		q, err := fl.exportRequestForMany(r)
		if err == nil {
			err = fl.API.Permit(r.Context(), q)
		}
		if err != nil {
			return err
		}
		return many.run(w, r, func() error { return fl.exportFile(w, r, q) })
	})

	open := newOpenFiles()
	handle("GET /open-data/{workspace}/download", func(w http.ResponseWriter, r *http.Request) error {
		return open.sending.run(w, r, func() error { return fl.openData(w, r, open) })
	})
}

// exportFile writes and sends one file.
func (fl *Files) exportFile(w http.ResponseWriter, r *http.Request, q *apiv1.ListRoleLedgerRequest) error {
	name := r.PathValue("file")
	f, known := exportFiles[name]
	if !known {
		return decider.Refuse("gateway/not-found")
	}

	ctx, ask := r.Context(), rpc.Queries{API: fl.API}
	e, err := export.GatherFor(ctx, ask, q, f.table)
	if err != nil {
		return err
	}

	x := &exportData{lang: exportLanguage(w, r)}
	if name == popolo {
		if x.votes, err = export.Votes(ctx, ask, e, nil); err != nil {
			return err
		}
	}

	if err := fl.release(ctx, f, e, x.votes); err != nil {
		return err
	}

	x.doc = e.DocumentOf(f.table)
	if f.kind == typeXLSX || f.kind == typeZIP || name == popolo { // the other formats cannot contain it
		x.doc.Sealed = fl.checkpoints(ctx, selectedDepartments(q))
		if x.votes != nil {
			x.votes.Sealed = x.doc.Sealed
		}
	}

	if f.table != "" {
		x.table = &x.doc.Tables[0]
	}

	var b bytes.Buffer
	if err := f.write(&b, x); err != nil {
		return err
	}

	var opened []*peoplev1.Opened
	c := access.CallerFrom(ctx)
	for _, h := range access.Targets(q) {
		if c.Account != "" && c.Evaluates(h) {
			opened = append(opened, &peoplev1.Opened{Workspace: h.Workspace, Kind: access.LogFile, About: name})
		}
	}

	fl.Guard.LogAccess(ctx, c, opened...)
	stem, end, _ := strings.Cut(cmp.Or(r.PathValue("workspace"), "tavolo-departments")+"-"+name, ".")
	reply.SetAttachment(w, stem, end)
	reply.WriteBytes(w, http.StatusOK, f.kind, b.Bytes())

	return nil
}

func selectedDepartments(q *apiv1.ListRoleLedgerRequest) []string {
	if q.Workspace != "" {
		return []string{q.Workspace}
	}
	return q.Period.GetDepartments()
}

// release decides which counts of people a file shows, and records them before the file is sent. Files without
// such a table release nothing.
func (fl *Files) release(ctx context.Context, f exportFile, e *export.Evaluation, votes *export.Published) error {
	switch {
	case votes != nil && fl.Releases == nil:
		votes.Withhold()
	case votes != nil: // a file of votes contains no findings
		return votes.Release(ctx, fl.Releases)
	case fl.Releases != nil && (f.table == "" || f.table == "findings"):
		return e.Release(ctx, fl.Releases)
	}

	return nil
}

// exportRequestForMany parses the request for a file of several departments (PlaceRequest). The file of votes exists
// only for a single department.
func (fl *Files) exportRequestForMany(r *http.Request) (*apiv1.ListRoleLedgerRequest, error) {
	q := r.URL.Query()
	if strings.Trim(q.Get("departments"), ",") == "" && q.Get("place") == "" || r.PathValue("file") == popolo {
		return nil, decider.Refuse("gateway/bad-parameter", "parameter", "departments")
	}
	chosen, _, err := fl.placeRequest(r, q.Has("place"))
	return chosen, err
}

// periodParameters lists the parameters that files and reports accept.
var periodParameters = []string{"from", "to", "asOf", "as_of", "knownAt", "who", "initiative", "scope", "area", "stage", "kind", "lang"}
