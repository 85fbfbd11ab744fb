package files

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Files of public data, for anyone:
//
// /open-data/{workspace}/download
// a data package with the decisions of public initiatives and the roles that their pages show; ?format=popolo
// returns their votes
//
// The last file of each format is cached until something is recorded in the workspace,
// and for at most a minute, because redacting a person's words is not a commit. A
// client that has the file gets only 304. So many downloads cost one export.

const (
	// openDataTTL is how long a file is cached.
	openDataTTL = time.Minute
	// maxOpenDataBytes limits the cache for all departments; the oldest files are evicted first.
	maxOpenDataBytes = 32 << 20
)

// openDataCache caches the files of open data.
type openDataCache struct {
	sending, making *exportQueue
	mu              sync.Mutex
	files           []openDataFile // the oldest first
}

// openDataFile is a cached file.
type openDataFile struct {
	workspace, format, lang string
	// sequence is the last commit of the workspace when the file was written.
	sequence uint64
	made     time.Time
	// at is the time of the read that the file states.
	at   *timestamppb.Timestamp
	data []byte
}

func newOpenFiles() *openDataCache {
	return &openDataCache{sending: newExportQueue(openSending, 0), making: newExportQueue(openAtOnce, openWaiting)}
}

// sameRequest reports whether two files answer the same request.
func (f *openDataFile) sameRequest(as *openDataFile) bool {
	return f.workspace == as.workspace && f.format == as.format && f.lang == as.lang
}

// cached returns the cached file if nothing was recorded since. fresh
// reports whether it is also recent enough to be served.
func (o *openDataCache) cached(want *openDataFile, now time.Time) (last openDataFile, fresh bool) {
	o.mu.Lock()
	defer o.mu.Unlock()

	for _, f := range o.files {
		if f.sameRequest(want) && f.sequence == want.sequence {
			return f, now.Sub(f.made) < openDataTTL
		}
	}

	return openDataFile{}, false
}

// store caches a file in place of the previous one.
func (o *openDataCache) store(f openDataFile) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.files = append(slices.DeleteFunc(o.files, func(old openDataFile) bool { return old.sameRequest(&f) }), f)
	size := 0
	for i := len(o.files) - 1; i >= 0; i-- {
		if size += len(o.files[i].data); size > maxOpenDataBytes {
			o.files = slices.Delete(o.files, 0, i+1)
			return
		}
	}
}

// openData serves the public data of a department. A department without
// public data and an unknown one get the same refusal.
func (fl *Files) openData(w http.ResponseWriter, r *http.Request, o *openDataCache) error {
	want := openDataFile{workspace: r.PathValue("workspace"), format: r.URL.Query().Get("format")}
	kind, name := "application/json", want.workspace+"-tavolo-votes"
	if want.format != "popolo" {
		kind, name, want.format, want.lang = typeZIP, want.workspace+"-open-data", "zip", exportLanguage(w, r)
	}

	of, err := fl.department(r.Context(), want.workspace)
	if err != nil {
		return err
	}

	want.sequence = of.Sequence
	file, fresh := o.cached(&want, time.Now())
	if !fresh {
		err := o.making.run(w, r, func() (err error) {
			if file, fresh = o.cached(&want, time.Now()); fresh { // another request wrote it in the meantime
				return nil
			}
			if file, err = fl.writeOpenData(r.Context(), of, want, file); err == nil {
				o.store(file)
			}
			return err
		})
		if err != nil {
			return err
		}
	}

	reply.SetAttachment(w, name, map[string]string{"zip": "zip", "popolo": "json"}[want.format])
	reply.WriteWithETag(w, r, kind, file.data)
	return nil
}

// writeOpenData writes a file. before is the expired file at the same sequence: if only the time of the read differs,
// writeOpenData returns the same bytes again, so that its ETag stays valid.
func (fl *Files) writeOpenData(
	ctx context.Context, of *apiv1.WorkspaceView, f, before openDataFile,
) (openDataFile, error) {
	f.made = time.Now()
	e, votes, err := fl.publicEvidence(ctx, of)
	if err != nil {
		return f, err
	}

	if f.format == "popolo" {
		// The file can be requested again after a correction. It then omits the
		// counts that would reveal too much in comparison with earlier ones.
		if fl.Releases == nil || votes.Release(ctx, fl.Releases) != nil {
			votes.Withhold()
		}
		var b bytes.Buffer
		err = export.WritePopolo(&b, votes)
		f.data = b.Bytes()
		return f, err
	}

	read := e.Roles.AsOf

	pack := func(at *timestamppb.Timestamp) ([]byte, error) {
		var b bytes.Buffer
		e.Roles.AsOf, f.at = at, at
		err := export.WritePackage(&b, e.Open(), f.lang)
		return b.Bytes(), err
	}

	if before.data != nil {
		if f.data, err = pack(before.at); err != nil || bytes.Equal(f.data, before.data) {
			return f, err
		}
	}

	f.data, err = pack(read)
	return f, err
}

// department returns the view of a department. Refusal: gateway/not-found.
func (fl *Files) department(ctx context.Context, workspace string) (*apiv1.WorkspaceView, error) {
	all, err := rpc.ListWorkspaces.Unredacted(ctx, fl.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return nil, err
	}

	n := slices.IndexFunc(all.Workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == workspace })
	if n < 0 {
		return nil, decider.Refuse("gateway/not-found")
	}

	return all.Workspaces[n], nil
}

// publicInitiatives returns the ids of a department's public initiatives.
func (fl *Files) publicInitiatives(ctx context.Context, of *apiv1.WorkspaceView) (public []string, err error) {
	for _, i := range of.Initiatives {
		view, err := rpc.GetInitiative.Unredacted(ctx, fl.API, &apiv1.GetInitiativeRequest{
			Workspace: of.Id, Initiative: i.Id,
		})
		if err != nil {
			return nil, err
		}
		if view.Public {
			public = append(public, i.Id)
		}
	}

	if len(public) == 0 {
		return nil, decider.Refuse("gateway/not-found")
	}

	return public, nil
}

// publicEvidence collects what the pages of the public initiatives show.
func (fl *Files) publicEvidence(
	ctx context.Context, of *apiv1.WorkspaceView,
) (*export.Evaluation, *export.Published, error) {
	initiatives, err := fl.publicInitiatives(ctx, of)
	if err != nil {
		return nil, nil, err
	}

	e := &export.Evaluation{
		Workspaces: &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{of}}, Roles: &apiv1.ListRolesResponse{},
	}
	votes := &export.Published{Departments: map[string]string{of.Id: of.Name}}

	for _, initiative := range initiatives {
		list, err := rpc.ListRoles.Unredacted(ctx, fl.API, &apiv1.ListRolesRequest{
			Workspace: of.Id, Initiative: initiative,
		})
		if err != nil {
			return nil, nil, err
		}

		e.Roles.Rules, e.Roles.AsOf = list.Rules, list.AsOf
		for _, x := range list.Decisions {
			id := x.Initiative + ":" + x.Session + ":" + x.Id
			view, err := rpc.GetDecision.Unredacted(ctx, fl.API, &apiv1.GetDecisionRequest{
				Workspace: of.Id, Decision: id,
			})
			if err != nil {
				return nil, nil, err
			}

			x.Roles = access.PublicRoles(view, x.Roles)
			e.Roles.Decisions = append(e.Roles.Decisions, x)
			v := export.VoteOf(x, view)
			v.Question = view.Question
			votes.Votes = append(votes.Votes, v)
		}
	}

	return e, votes, nil
}
