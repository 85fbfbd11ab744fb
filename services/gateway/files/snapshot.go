package files

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/locale/italy"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Snapshot describes statistics as of a fixed time, so that they can be cited. Nothing is stored for a snapshot: the
// statistics can always be recomputed from the times asOf and knownAt in its URL. Its checksum covers the exported CSV
// table. That table has no personal texts, so every reader of the workspace can download and verify it.
type Snapshot struct {
	// Name is short enough to say aloud: the department, the day, and the start of the checksum.
	Name string `json:"name"`
	// Address is the URL of the statistics page. File is the URL of the CSV table. SHA256 is the checksum of that
	// table.
	Address string `json:"address"`
	File    string `json:"file"`
	SHA256  string `json:"sha256"`
	AsOf    string `json:"asOf"`
	KnownAt string `json:"knownAt"`
	// Rules is the version of the rules that classify the decisions.
	Rules string `json:"rules"`
	// Citation is in the language of the request.
	Citation string `json:"citation"`
}

// snapshotSubject is the department or territory that a snapshot is about.
type snapshotSubject struct {
	namePrefix string
	// title identifies the territory (by name) or the department (by id) in the text for citing the statistics.
	title string
	// pagePath and filePath are the URL paths of the statistics page and of the CSV file, without the leading slash.
	pagePath, filePath string
	// table is the name of the exported table that the checksum is computed from.
	table string
}

// Cite returns the snapshot of a department or, if territory is set, of its Table 3. r must have the parameters from
// which req was parsed. Cite waits in the queue of the exports.
func (fl *Files) Cite(
	w http.ResponseWriter, r *http.Request, req *apiv1.ListRoleLedgerRequest, territory *Territory,
) (result *Snapshot, err error) {
	if err := fl.API.Permit(r.Context(), req); err != nil {
		return nil, err
	}

	escapedID := url.PathEscape(req.Workspace)
	queue, subject := fl.oneDepartmentQueue, snapshotSubject{
		namePrefix: req.Workspace, title: req.Workspace, table: "decisions",
		pagePath: "w/" + escapedID + "/audit", filePath: "v1/workspaces/" + escapedID + "/export/decisions.csv",
	}
	if territory != nil {
		queue, subject = fl.multiDepartmentQueue, snapshotSubject{
			namePrefix: strings.ReplaceAll(cmp.Or(territory.Code, wholeCountry), "/", "-") + "-table3",
			title:      territory.title(fl.exportLanguage(r)),
			table:      "table3", pagePath: "table3", filePath: "v1/export/table3.csv",
		}
	}

	err = queue.run(w, r, func() error {
		result, err = fl.takeSnapshot(r, req, subject)
		return err
	})
	return result, err
}

func (fl *Files) serveSnapshot(w http.ResponseWriter, r *http.Request) (err error) {
	var req *apiv1.ListRoleLedgerRequest
	var territory *Territory
	if r.PathValue("workspace") == "" {
		req, territory, err = fl.ParseTerritoryRequest(r)
	} else {
		req, err = ParseExportRequest(r)
	}
	if err != nil {
		return err
	}

	result, err := fl.Cite(w, r, req, territory)
	if err == nil {
		reply.WriteJSON(w, http.StatusOK, result)
	}
	return err
}

func (fl *Files) takeSnapshot(r *http.Request, req *apiv1.ListRoleLedgerRequest, subject snapshotSubject) (*Snapshot, error) {
	period := req.Period
	pinTimes(period, fl.Now())

	evaluation, err := export.GatherFor(r.Context(), rpc.Queries{API: fl.API}, req, subject.table)
	if err != nil {
		return nil, err
	}

	table := &evaluation.DocumentOf(subject.table).Tables[0]
	hash := sha256.New()
	if err := (export.CSV{}).Write(hash, table); err != nil {
		return nil, fmt.Errorf("compute the hash of table %s: %w", subject.table, err)
	}

	checksum := hex.EncodeToString(hash.Sum(nil))
	day := italy.Day(period.KnownAt.AsTime())
	result := &Snapshot{
		Name: subject.namePrefix + "-" + day + "-" + checksum[:8], SHA256: checksum,
		AsOf: FormatTime(period.AsOf), KnownAt: FormatTime(period.KnownAt), Rules: evaluation.Departments.Rules,
	}
	result.setURLs(r, subject)

	title := subject.title
	for _, department := range evaluation.Workspaces.Workspaces {
		if department.Id == subject.title && department.Name != "" {
			title = department.Name
		}
	}
	result.Citation = catalogue.Sentence("evidence/citation", fl.exportLanguage(r), map[string]string{
		"department": title, "day": day, "name": result.Name, "rules": result.Rules, "address": result.Address,
	})

	return result, nil
}

// pinTimes makes a period's statistics reproducible by setting its two cut-off times. AsOf is the time that the
// statistics describe. KnownAt excludes everything that was recorded later.
//
// A missing or future KnownAt becomes the next full second. A missing or later AsOf becomes KnownAt. Fractions of a
// second are dropped, because the permanent URL of the statistics has only whole seconds.
func pinTimes(period *apiv1.EvidencePeriod, now time.Time) {
	nextSecond := now.UTC().Truncate(time.Second).Add(time.Second)
	if period.KnownAt == nil || period.KnownAt.AsTime().After(nextSecond) {
		period.KnownAt = timestamppb.New(nextSecond) // queries wait until then, so they include the latest commits
	}
	if period.AsOf == nil || period.AsOf.AsTime().After(period.KnownAt.AsTime()) {
		period.AsOf = period.KnownAt
	}

	period.AsOf.Nanos, period.KnownAt.Nanos = 0, 0
}

// setURLs sets s.File to the URL of the CSV file, and s.Address to the URL of the statistics page. Both URLs keep the
// request's parameters, and add the snapshot's times.
func (s *Snapshot) setURLs(r *http.Request, subject snapshotSubject) {
	base, parameters := access.FromContext(r.Context()).Base+"/", r.URL.Query()
	parameters.Del("lang")
	parameters.Del("figures")
	parameters.Set("asOf", s.AsOf)
	parameters.Set("knownAt", s.KnownAt)
	s.File = base + subject.filePath + "?" + parameters.Encode()

	// Pages use "ws" instead of "departments", and omit "place" for the whole country.
	if departments := parameters.Get("departments"); departments != "" {
		parameters.Del("departments")
		parameters.Set("ws", departments)
	}
	if parameters.Get("place") == wholeCountry {
		parameters.Del("place")
	}
	s.Address = base + subject.pagePath + "?" + parameters.Encode()
}

// FormatTime formats a time for the URL of a snapshot: RFC 3339 in UTC.
func FormatTime(t *timestamppb.Timestamp) string { return t.AsTime().UTC().Format(time.RFC3339) }
