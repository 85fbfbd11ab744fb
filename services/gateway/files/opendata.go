package files

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/privacy/publishedcounts"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Anyone may download /open-data/{workspace}/download. Each file is cached until the workspace's next commit, and for
// at most openDataTTL. A client that already has the file gets status 304. Many downloads therefore cost only one
// export.

const (
	// openDataTTL is how long a file is cached.
	openDataTTL = time.Minute
	// maxOpenDataBytes limits the cache for all departments; the oldest files are evicted first.
	maxOpenDataBytes = 32 << 20
)

// openDataCache caches the latest open data files, and limits the work for them.
type openDataCache struct {
	requestQueue *exportQueue
	buildQueue   *exportQueue
	mu           sync.Mutex
	files        []openDataFile // the oldest first
}

// openDataFile is a cached file.
type openDataFile struct {
	workspace, format, lang string
	// sequence is the last commit of the workspace when the file was written.
	sequence  uint64
	writtenAt time.Time
	// asOf is the time that the file gives as the date of its data.
	asOf *timestamppb.Timestamp
	data []byte
}

func newOpenDataCache() *openDataCache {
	const noWaiting = 0
	return &openDataCache{
		requestQueue: newExportQueue(maxOpenDataRequests, noWaiting),
		buildQueue:   newExportQueue(maxOpenDataBuilds, maxQueuedOpenDataBuilds),
	}
}

func (f *openDataFile) sameRequest(other *openDataFile) bool {
	return f.workspace == other.workspace && f.format == other.format && f.lang == other.lang
}

// cached returns the cached file that has the same workspace, format, language and event log sequence as want, or a
// zero file if there is none. fresh reports whether the file is younger than openDataTTL, and so may be served.
func (c *openDataCache) cached(want *openDataFile, now time.Time) (last openDataFile, fresh bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, f := range c.files {
		if f.sameRequest(want) && f.sequence == want.sequence {
			return f, now.Sub(f.writtenAt) < openDataTTL
		}
	}

	return openDataFile{}, false
}

func (c *openDataCache) store(f openDataFile) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.files = slices.DeleteFunc(c.files, func(old openDataFile) bool { return old.sameRequest(&f) })
	c.files = append(c.files, f)

	size := 0
	for i, file := range slices.Backward(c.files) {
		size += len(file.data)
		if size > maxOpenDataBytes {
			c.files = slices.Delete(c.files, 0, i+1)
			return
		}
	}
}

// An unknown department and a department without public data get the same refusal.
func (fl *Files) serveOpenData(w http.ResponseWriter, r *http.Request, cache *openDataCache) error {
	want := openDataFile{workspace: r.PathValue("workspace"), format: r.URL.Query().Get("format")}
	contentType, name, extension := "application/json", want.workspace+"-tavolo-votes", "json"
	if want.format != "popolo" {
		contentType, name, extension = typeZIP, want.workspace+"-open-data", "zip"
		want.format, want.lang = "zip", fl.exportLanguage(r)
	}

	department, err := fl.findDepartment(r.Context(), want.workspace)
	if err != nil {
		return err
	}

	want.sequence = department.Sequence
	cachedFile, isFresh := cache.cached(&want, fl.Now())
	if !isFresh {
		err := cache.buildQueue.run(w, r, func() (err error) {
			if cachedFile, isFresh = cache.cached(&want, fl.Now()); isFresh { // another request just built it
				return nil
			}
			expiredFile := cachedFile
			if cachedFile, err = fl.buildOpenData(r.Context(), department, want, expiredFile); err == nil {
				cache.store(cachedFile)
			}
			return err
		})
		if err != nil {
			return err
		}
	}

	reply.SetAttachment(w, name, extension)
	reply.WriteWithETag(w, r, contentType, cachedFile.data)
	return nil
}

// buildOpenData generates a department's open data download, and returns file with its content filled in. expired is an
// outdated cache entry for the same event log position, or the zero value.
func (fl *Files) buildOpenData(
	ctx context.Context, department *apiv1.WorkspaceView, file, expired openDataFile,
) (openDataFile, error) {
	file.writtenAt = fl.Now()
	evaluation, votes, err := fl.collectOpenData(ctx, department)
	if err != nil {
		return file, err
	}

	if file.format == "popolo" {
		// Record the vote totals as published (Release). That fails if comparing them with earlier files would reveal
		// too much, for example after a correction. In that case, remove all totals from the file (Withhold).
		err := votes.Release(ctx, publishedcounts.OverNATS(fl.Conn))
		if strings.HasPrefix(decider.CodeOf(err), "disclosure/") {
			votes.Withhold()
		} else if err != nil {
			return file, err
		}

		var content bytes.Buffer
		err = export.WritePopolo(&content, votes)
		file.data = content.Bytes()
		return file, err
	}

	currentAsOf := evaluation.Roles.AsOf
	writePackage := func(asOf *timestamppb.Timestamp) ([]byte, error) {
		var content bytes.Buffer
		evaluation.Roles.AsOf, file.asOf = asOf, asOf
		openData := evaluation.Open()
		err := export.WritePackage(&content, openData, file.lang)
		return content.Bytes(), err
	}

	// If only the date would differ from the expired file, keep the old date, so that the ETag stays the same.
	if expired.data != nil {
		file.data, err = writePackage(expired.asOf)
		if err != nil || bytes.Equal(file.data, expired.data) {
			return file, err
		}
	}

	file.data, err = writePackage(currentAsOf)
	return file, err
}

// findDepartment checks no permissions.
func (fl *Files) findDepartment(ctx context.Context, workspace string) (*apiv1.WorkspaceView, error) {
	workspaces, err := fl.API.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	i := slices.IndexFunc(workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == workspace })
	if i < 0 {
		return nil, decider.Refuse("gateway/not-found")
	}

	return workspaces[i], nil
}

func (fl *Files) publicInitiatives(
	ctx context.Context, department *apiv1.WorkspaceView,
) (public []*apiv1.InitiativeView, err error) {
	for _, initiative := range department.Initiatives {
		view, err := rpc.GetInitiative.Unredacted(ctx, fl.API, &apiv1.GetInitiativeRequest{
			Workspace: department.Id, Initiative: initiative.Id,
		})
		if err != nil {
			return nil, err
		}
		if view.Public {
			public = append(public, view)
		}
	}

	if len(public) == 0 {
		return nil, decider.Refuse("gateway/not-found")
	}

	return public, nil
}

// collectOpenData includes only what the public pages show.
func (fl *Files) collectOpenData(
	ctx context.Context, department *apiv1.WorkspaceView,
) (*export.Evaluation, *export.Published, error) {
	ctx = access.Reader{}.HideSides(ctx)
	initiatives, err := fl.publicInitiatives(ctx, department)
	if err != nil {
		return nil, nil, err
	}

	evaluation := &export.Evaluation{
		Workspaces: &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{department}},
		Roles:      &apiv1.ListRolesResponse{},
	}
	votesExport := &export.Published{Departments: map[string]string{department.Id: department.Name}}

	for _, group := range initiatives {
		meetings := map[string]*apiv1.SessionSummary{}
		for _, meeting := range group.Sessions {
			meetings[meeting.Id] = meeting
		}

		request := &apiv1.ListRolesRequest{Workspace: department.Id, Initiative: group.Initiative.GetId()}
		list, err := query.AllRoles(request, func(page *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
			return rpc.ListRoles.Unredacted(ctx, fl.API, page)
		})
		if err != nil {
			return nil, nil, err
		}

		evaluation.Roles.Rules, evaluation.Roles.AsOf = list.Rules, list.AsOf
		for _, decision := range list.Decisions {
			details, err := rpc.GetDecision.Unredacted(ctx, fl.API, &apiv1.GetDecisionRequest{
				Workspace: department.Id, Decision: decision.Initiative + ":" + decision.Session + ":" + decision.Id,
			})
			if err != nil {
				return nil, nil, err
			}
			if access.IsUnpublished(details, meetings[decision.Initiative+":"+decision.Session]) {
				continue
			}

			decision.Roles = access.RedactPublicRoles(decision.Roles)
			evaluation.Roles.Decisions = append(evaluation.Roles.Decisions, decision)
			vote := export.VoteOf(decision, details)
			vote.Question, vote.Told = feedv1.Wording(details), export.PublicFigures(details)
			votesExport.Votes = append(votesExport.Votes, vote)
		}
	}

	return evaluation, votesExport, nil
}
