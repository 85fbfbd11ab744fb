package files

import (
	"bytes"
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Signed checkpoints (package logproof) let a reader prove later that the event log was not changed. They reveal only
// how much a department recorded, so every member of one of its groups may read them.

// historyFile is the name of the download that lists the hashes of all commits of a workspace, for `tavolo verify`.
const historyFile = "history.txt"

// CheckpointRoutes registers the two routes with which members verify a workspace's event log. One returns a signed
// checkpoint of the log, and the other returns the hashes of all commits.
func (fl *Files) CheckpointRoutes(handle func(pattern string, handler reply.Handler)) {
	queue := newExportQueue(maxRunningExports, maxQueuedExports)

	handle("GET /v1/workspaces/{workspace}/checkpoint", func(w http.ResponseWriter, r *http.Request) error {
		if err := fl.requireMember(r); err != nil {
			return err
		}

		// With ?since=, the response also proves that the log extends the log of that earlier size.
		earlierSize, err := strconv.ParseUint(r.URL.Query().Get("since"), 10, 63)
		if err != nil && r.URL.Query().Has("since") {
			return badParameter("since")
		}

		checkpoint, err := fl.Checkpoint(r.Context(), r.PathValue("workspace"), earlierSize)
		if err != nil {
			return err
		}

		reply.WriteJSON(w, http.StatusOK, checkpoint)
		return nil
	})

	handle("GET /v1/workspaces/{workspace}/export/"+historyFile, func(w http.ResponseWriter, r *http.Request) error {
		if err := fl.requireMember(r); err != nil {
			return err
		}

		return queue.run(w, r, func() error {
			var hashes bytes.Buffer
			if err := fl.History(r.Context(), r.PathValue("workspace"), &hashes); err != nil {
				return err
			}
			reply.SetAttachment(w, r.PathValue("workspace")+"-history", "txt")
			reply.WriteBytes(w, http.StatusOK, "text/plain; charset=utf-8", hashes.Bytes())
			return nil
		})
	})
}

// CheckpointForMember returns a signed checkpoint (logproof.Standing) of a department's event log. The request's path
// names the department. The caller must be a member of the department, or have read access to it.
func (fl *Files) CheckpointForMember(r *http.Request) (*logproof.Standing, error) {
	if err := fl.requireMember(r); err != nil {
		return nil, err
	}
	return fl.Checkpoint(r.Context(), r.PathValue("workspace"), 0)
}

// requireMember refuses a caller who is neither a member of the department nor has read access to it. It refuses every
// caller if checkpoints are not configured.
func (fl *Files) requireMember(r *http.Request) error {
	caller, workspace := access.CallerFrom(r.Context()), r.PathValue("workspace")
	isMember := slices.ContainsFunc(caller.Memberships, func(m *apiv1.Membership) bool { return m.Workspace == workspace })
	hasReadAccess := caller.GrantIn(access.InitiativeRef{Workspace: workspace}) >= apiv1.Grant_GRANT_READ

	switch {
	case !caller.Authenticated():
		return decider.Refuse("account/signed-out")
	case !isMember && !hasReadAccess:
		return decider.Refuse("gateway/not-permitted", "method", "Checkpoint")
	case fl.Checkpoint == nil || fl.History == nil:
		return decider.Refuse("gateway/not-found")
	}

	return nil
}

// currentCheckpoint returns nil if signing fails or is not configured, so that a file can be served without the
// checkpoint.
func (fl *Files) currentCheckpoint(ctx context.Context, workspace string) *logproof.Standing {
	if fl.Checkpoint == nil {
		return nil
	}

	signed, err := fl.Checkpoint(ctx, workspace, 0)
	if err != nil {
		return nil
	}

	return signed
}

// checkpointText returns "" if a department has no checkpoint, or if the signing keys differ.
func checkpointText(
	ctx context.Context, workspaces []string, checkpointOf func(context.Context, string) *logproof.Standing,
) string {
	var publicKey, text string
	for _, workspace := range slices.Compact(slices.Sorted(slices.Values(workspaces))) {
		signed := checkpointOf(ctx, workspace)
		if signed == nil {
			return ""
		}
		if publicKey != "" && signed.Key != publicKey {
			return ""
		}
		if text == "" {
			publicKey, text = signed.Key, signed.Key+"\n"
		}
		text += "\n" + signed.Checkpoint
	}

	return text
}

// dailyCheckpoints caches the checkpoints that feeds contain, one per department and day. A checkpoint reveals the
// length of the event log, so more frequent checkpoints would reveal when a department's groups are active.
type dailyCheckpoints struct {
	mu                     sync.Mutex // guards the fields below
	day                    string
	checkpointByDepartment map[string]*logproof.Standing
}

// Checkpoints are cached for a day, because fresher ones would reveal when a department's groups are active.
func (fl *Files) todaysCheckpoints(ctx context.Context, entries []*feedv1.NumberedEntry) string {
	var workspaces []string
	for _, entry := range entries {
		workspaces = append(workspaces, entry.Entry.Workspace)
	}

	cache := &fl.dailyCheckpoints
	cache.mu.Lock()
	defer cache.mu.Unlock()

	if today := italy.Day(fl.Now()); cache.day != today {
		cache.day, cache.checkpointByDepartment = today, map[string]*logproof.Standing{}
	}

	return checkpointText(ctx, workspaces, func(ctx context.Context, workspace string) *logproof.Standing {
		if cache.checkpointByDepartment[workspace] == nil {
			cache.checkpointByDepartment[workspace] = fl.currentCheckpoint(ctx, workspace)
		}
		return cache.checkpointByDepartment[workspace]
	})
}

// MinutesCheckpoint returns a department's current checkpoint as text and as a QR code, for printing on minutes. It
// returns nil if there is no checkpoint. Callers must not modify the result.
func (fl *Files) MinutesCheckpoint(r *http.Request, workspace string) *doc.Checkpoint {
	signed := fl.currentCheckpoint(r.Context(), workspace)
	if signed == nil {
		return nil
	}

	keyAndCheckpoint := signed.Key + "\n\n" + signed.Checkpoint
	// Reuse the last QR code until a commit changes the checkpoint, because drawing it takes several milliseconds.
	if cached, ok := fl.checkpointQRs.Load(workspace); ok && cached.(*doc.Checkpoint).Text == keyAndCheckpoint {
		return cached.(*doc.Checkpoint)
	}

	svg, err := rpc.DrawQR(keyAndCheckpoint)
	if err != nil {
		return nil
	}

	checkpoint := &doc.Checkpoint{
		Text: keyAndCheckpoint, QR: "data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString([]byte(svg)),
	}
	fl.checkpointQRs.Store(workspace, checkpoint)

	return checkpoint
}
