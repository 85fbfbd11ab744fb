package files

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// snapshot describes citable figures that never change. Tavolo stores nothing for it: the address contains both of
// its times, and the record can be read as of any past time. The checksum is that of decisions.csv at the same
// times. That file contains no words of people, and every reader of the workspace can verify it.
type snapshot struct {
	// Name is short enough to say aloud: the department, the day, and the start of the checksum.
	Name string `json:"name"`
	// Address is the page with these figures, File the file of the checksum.
	Address string `json:"address"`
	File    string `json:"file"`
	SHA256  string `json:"sha256"`
	AsOf    string `json:"asOf"`
	KnownAt string `json:"knownAt"`
	Rules   string `json:"rules"`
	// Citation is in the language of the request.
	Citation string `json:"citation"`
}

// snapshotOf is what a snapshot is about. Its page and its file take the same parameters.
type snapshotOf struct {
	// name begins the name of the snapshot; title is that of the department or territory.
	name, title string
	page, file  string // addresses without the base and the parameters
	table       string
}

// snapshot names the figures that an address selects. Without times in the address it uses the current ones.
func (fl *Files) snapshot(w http.ResponseWriter, r *http.Request, q *apiv1.ListRoleLedgerRequest, of snapshotOf) error {
	p := q.Period
	if now := time.Now().UTC().Truncate(time.Second).Add(time.Second); p.KnownAt == nil || p.KnownAt.AsTime().After(now) {
		p.KnownAt = timestamppb.New(now) // the views wait for it, so that recent commits are included
	}
	if p.AsOf == nil || p.AsOf.AsTime().After(p.KnownAt.AsTime()) {
		p.AsOf = p.KnownAt
	}

	for _, at := range []*timestamppb.Timestamp{p.AsOf, p.KnownAt} {
		at.Nanos = 0 // the address has no fractions of a second
	}

	e, err := export.GatherFor(r.Context(), rpc.Queries{API: fl.API}, q, of.table)
	if err != nil {
		return err
	}

	var b bytes.Buffer
	if err := (export.CSV{}).Write(&b, &e.DocumentOf(of.table).Tables[0]); err != nil {
		return err
	}

	sum := sha256.Sum256(b.Bytes())
	s := snapshot{
		SHA256: hex.EncodeToString(sum[:]), AsOf: FormatTime(p.AsOf), KnownAt: FormatTime(p.KnownAt),
		Rules: e.Departments.Rules,
	}
	s.Name = of.name + "-" + p.KnownAt.AsTime().Format(time.DateOnly) + "-" + s.SHA256[:8]
	with := r.URL.Query()
	with.Del("lang")
	with.Del("as_of")
	with.Set("asOf", s.AsOf)
	with.Set("knownAt", s.KnownAt)
	base := access.FromContext(r.Context()).Base + "/"
	s.File = base + of.file + "?" + with.Encode()

	if chosen := with.Get("departments"); chosen != "" { // the name that pages of the client use
		with.Del("departments")
		with.Set("ws", chosen)
	}

	if with.Get("place") == nation {
		with.Del("place")
	}

	s.Address = base + of.page + "?" + with.Encode()
	name := of.title
	if n := slices.IndexFunc(e.Workspaces.Workspaces, func(x *apiv1.WorkspaceView) bool {
		return x.Id == name && x.Name != ""
	}); n >= 0 {
		name = e.Workspaces.Workspaces[n].Name
	}

	s.Citation = catalogue.Sentence("evidence/citation", exportLanguage(w, r), map[string]string{
		"department": name, "day": p.KnownAt.AsTime().Format(time.DateOnly), "name": s.Name, "rules": s.Rules,
		"address": s.Address})
	reply.WriteJSON(w, http.StatusOK, s)

	return nil
}

// FormatTime formats a time as in the addresses of snapshots.
func FormatTime(t *timestamppb.Timestamp) string { return t.AsTime().UTC().Format(time.RFC3339) }
