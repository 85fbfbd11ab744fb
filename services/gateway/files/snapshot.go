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

	"tavolo/pkg/catalogue"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// snapshot describes statistics as of a fixed time, so that they can be cited. Nothing is stored for a snapshot: the
// statistics can always be recomputed from the times asOf and knownAt in its URL. Its checksum covers the exported CSV
// table. That table has no personal texts, so every reader of the workspace can download and verify it.
type snapshot struct {
	// Name is short enough to say aloud: the department, the day, and the start of the checksum.
	Name string `json:"name"`
	// Address is the URL of the page with these figures. File is the URL of the table that SHA256 is the checksum of.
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
	namePrefix string // the start of the snapshot's name
	// title names the subject in the citation. It is a territory's name, or a department's id.
	title string
	// pagePath and filePath are the URL paths of the statistics page and of the CSV file, without the leading slash.
	pagePath, filePath string
	// table is the name of the exported table that the checksum is computed from.
	table string
}

// serveDepartmentSnapshot serves a citable snapshot of one department's table of decisions.
func (fl *Files) serveDepartmentSnapshot(
	w http.ResponseWriter, r *http.Request, req *apiv1.ListRoleLedgerRequest,
) error {
	escapedID := url.PathEscape(req.Workspace)
	return fl.serveSnapshot(w, r, req, snapshotSubject{
		namePrefix: req.Workspace, title: req.Workspace, table: "decisions",
		pagePath: "w/" + escapedID + "/audit", filePath: "v1/workspaces/" + escapedID + "/export/decisions.csv",
	})
}

// servePlaceSnapshot serves a citable snapshot of a territory's summary statistics, the export table named "table3".
func (fl *Files) servePlaceSnapshot(
	w http.ResponseWriter, r *http.Request, req *apiv1.ListRoleLedgerRequest, place *Place,
) error {
	placeCode := cmp.Or(place.Code, wholeCountry) // for example "region/03"
	return fl.serveSnapshot(w, r, req, snapshotSubject{
		namePrefix: strings.ReplaceAll(placeCode, "/", "-") + "-table3", title: place.title(exportLanguage(w, r)),
		table: "table3", pagePath: "table3", filePath: "v1/export/table3.csv",
	})
}

// serveSnapshot serves a JSON description with which the statistics that req selects can be cited: their fixed times,
// their checksum, their URLs and a citation text.
func (fl *Files) serveSnapshot(
	w http.ResponseWriter, r *http.Request, req *apiv1.ListRoleLedgerRequest, subject snapshotSubject,
) error {
	period := req.Period
	// LatestLabels selects the old statistical method. It is allowed only to reproduce an earlier snapshot, whose URL
	// sets KnownAt.
	period.LatestLabels = period.LatestLabels && period.KnownAt != nil
	pinTimes(period)

	evaluation, err := export.GatherFor(r.Context(), rpc.Queries{API: fl.API}, req, subject.table)
	if err != nil {
		return err
	}

	table := &evaluation.DocumentOf(subject.table).Tables[0]
	hash := sha256.New()
	if err := (export.CSV{}).Write(hash, table); err != nil {
		return fmt.Errorf("compute the hash of table %s: %w", subject.table, err)
	}

	checksum := hex.EncodeToString(hash.Sum(nil))
	day := period.KnownAt.AsTime().Format(time.DateOnly)
	result := snapshot{
		Name: subject.namePrefix + "-" + day + "-" + checksum[:8], SHA256: checksum,
		AsOf: FormatTime(period.AsOf), KnownAt: FormatTime(period.KnownAt), Rules: evaluation.Departments.Rules,
	}
	result.setAddresses(r, subject, period.LatestLabels)

	title := subject.title // if this is a department's id, prefer the department's name
	for _, department := range evaluation.Workspaces.Workspaces {
		if department.Id == subject.title && department.Name != "" {
			title = department.Name
		}
	}
	result.Citation = catalogue.Sentence("evidence/citation", exportLanguage(w, r), map[string]string{
		"department": title, "day": day, "name": result.Name, "rules": result.Rules, "address": result.Address,
	})

	reply.WriteJSON(w, http.StatusOK, result)
	return nil
}

// pinTimes fixes the two times of a period, so that its statistics can be reproduced. A missing or future KnownAt
// becomes the next full second. A missing or later AsOf becomes KnownAt. Fractions of a second are dropped, because a
// snapshot's URL has none.
func pinTimes(period *apiv1.EvidencePeriod) {
	nextSecond := time.Now().UTC().Truncate(time.Second).Add(time.Second)
	if period.KnownAt == nil || period.KnownAt.AsTime().After(nextSecond) {
		period.KnownAt = timestamppb.New(nextSecond) // queries wait until then, so they include the latest commits
	}
	if period.AsOf == nil || period.AsOf.AsTime().After(period.KnownAt.AsTime()) {
		period.AsOf = period.KnownAt
	}

	period.AsOf.Nanos, period.KnownAt.Nanos = 0, 0
}

// setAddresses sets the URLs of the snapshot's CSV file (File) and of its page (Address). Both keep the request's
// parameters, and add the snapshot's times and the version of the statistical method ("figures").
func (s *snapshot) setAddresses(r *http.Request, subject snapshotSubject, usesFiguresV1 bool) {
	base, parameters := access.FromContext(r.Context()).Base+"/", r.URL.Query()
	parameters.Del("lang")
	parameters.Del("as_of") // the former name of asOf
	parameters.Set("asOf", s.AsOf)
	parameters.Set("knownAt", s.KnownAt)
	parameters.Set("figures", CurrentFigures)
	if usesFiguresV1 { // URLs of version 1 have no such parameter
		parameters.Del("figures")
	}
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
