package files

import (
	"bytes"
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
)

// Signed checkpoints (package history) let a reader prove later that the record was not changed:
//
// /v1/workspaces/{workspace}/checkpoint
//     returns the current checkpoint; ?since=SIZE adds the proof that the record extends an earlier one.
// /v1/workspaces/{workspace}/export/history.txt
//     returns the hash of every commit, for `tavolo verify`.
//
// Both reveal only how much a department recorded, so every member of one of its groups may read them.

const historyFile = "history.txt"

// CheckpointRoutes registers the routes for checkpoints.
func (fl *Files) CheckpointRoutes(handle func(pattern string, handler Handler)) {
	queue := newExportQueue(exportsAtOnce, exportsWaiting)

	handle("GET /v1/workspaces/{workspace}/checkpoint", func(w http.ResponseWriter, r *http.Request) error {
		if err := fl.requireMember(r); err != nil {
			return err
		}

		since, err := strconv.ParseUint(r.URL.Query().Get("since"), 10, 63)
		if err != nil && r.URL.Query().Has("since") {
			return badParameter("since")
		}

		checkpoint, err := fl.Checkpoint(r.Context(), r.PathValue("workspace"), since)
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

// RecordStanding returns the state of the record of a department, for its members.
func (fl *Files) RecordStanding(r *http.Request) (*history.Standing, error) {
	if err := fl.requireMember(r); err != nil {
		return nil, err
	}
	return fl.Checkpoint(r.Context(), r.PathValue("workspace"), 0)
}

// requireMember refuses callers who are not members of the department, and
// every caller if checkpoints are not configured.
func (fl *Files) requireMember(r *http.Request) error {
	caller, workspace := access.CallerFrom(r.Context()), r.PathValue("workspace")
	isMember := slices.ContainsFunc(caller.Memberships, func(m *apiv1.Membership) bool { return m.Workspace == workspace })

	switch {
	case !caller.Authenticated():
		return decider.Refuse("account/signed-out")
	case !isMember && caller.GrantIn(access.InitiativeRef{Workspace: workspace}) < apiv1.Grant_GRANT_READ:
		return decider.Refuse("gateway/not-permitted", "method", "Checkpoint")
	case fl.Checkpoint == nil || fl.History == nil:
		return decider.Refuse("gateway/not-found")
	}

	return nil
}

// checkpoints returns the public key and a checkpoint of each department as
// text. It returns "" if signing fails, so that the export succeeds anyway.
func (fl *Files) checkpoints(ctx context.Context, workspaces []string) string {
	if fl.Checkpoint == nil {
		return ""
	}

	text := ""
	for _, workspace := range slices.Compact(slices.Sorted(slices.Values(workspaces))) {
		signed, err := fl.Checkpoint(ctx, workspace, 0)
		if err != nil {
			return ""
		}
		if text == "" {
			text = signed.Key + "\n"
		}
		text += "\n" + signed.Checkpoint
	}

	return text
}

// dailyCheckpoints caches the checkpoints for feeds, one per department and day. A checkpoint contains the size
// of the record, so more frequent ones would reveal when the groups of a department record something.
type dailyCheckpoints struct {
	mu           sync.Mutex // guards the fields below
	day          string
	byDepartment map[string]string // checkpoint by department
}

func (fl *Files) todaysCheckpoints(ctx context.Context, entries []*feedv1.NumberedEntry) string {
	var workspaces []string
	for _, entry := range entries {
		workspaces = append(workspaces, entry.Entry.Workspace)
	}

	cache := &fl.dailyCheckpoints
	cache.mu.Lock()
	defer cache.mu.Unlock()

	if today := time.Now().UTC().Format(time.DateOnly); cache.day != today {
		cache.day, cache.byDepartment = today, map[string]string{}
	}

	var key, text string
	for _, workspace := range slices.Compact(slices.Sorted(slices.Values(workspaces))) {
		if cache.byDepartment[workspace] == "" {
			cache.byDepartment[workspace] = fl.checkpoints(ctx, []string{workspace})
		}

		publicKey, signed, _ := strings.Cut(cache.byDepartment[workspace], "\n\n")
		if signed == "" || key != "" && publicKey != key { // signing is not available
			return ""
		}
		if key == "" {
			key, text = publicKey, publicKey+"\n"
		}

		text += "\n" + signed
	}

	return text
}

// MinutesCheckpoint returns the checkpoint that minutes show, or nil if signing fails, so that the minutes appear
// anyway.
func (fl *Files) MinutesCheckpoint(r *http.Request, workspace string) *doc.Checkpoint {
	if fl.Checkpoint == nil {
		return nil
	}

	signed, err := fl.Checkpoint(r.Context(), workspace, 0)
	if err != nil {
		return nil
	}

	text := signed.Key + "\n\n" + signed.Checkpoint
	picture, err := rpc.DrawQR(text)
	if err != nil {
		return nil
	}

	return &doc.Checkpoint{
		Text: text, QR: "data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString([]byte(picture)),
	}
}
