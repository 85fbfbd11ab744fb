package files

import (
	"context"
	"net/http"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/privacy/publishedcounts"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/reply"
)

// releaseReadTimeout limits how long a command may take to send its tables.
const releaseReadTimeout = time.Minute

// applyDisclosureRules keeps an export from revealing individuals when someone compares it with earlier exports. It
// checks the file's counts of people against the list of published counts, and adds them to it. votes is nil unless the
// file contains vote results.
func (fl *Files) applyDisclosureRules(
	ctx context.Context, file exportFile, evaluation *export.Evaluation, votes *export.Published,
) error {
	includesFindingsTable := file.table == "" || file.table == "findings" // "" means all tables

	switch {
	case votes != nil: // the vote totals are this file's only head counts
		return votes.Release(ctx, publishedcounts.OverNATS(fl.Conn))
	case includesFindingsTable: // that table says how many people each finding affects
		return evaluation.Release(ctx, publishedcounts.OverNATS(fl.Conn))
	}

	return nil
}

// serveRelease passes on the tables of a file that `tavolo export` writes. Only the operator may send them, because
// invented tables would block later files, and their refusals would reveal hidden counts.
func (fl *Files) serveRelease(w http.ResponseWriter, r *http.Request) error {
	if !access.CallerFrom(r.Context()).Operator {
		return decider.Refuse("gateway/not-permitted", "method", "Release")
	}

	request := &peoplev1.ReleaseRequest{}
	body, err := fl.Edge.Read(w, r, edge.BodyLimit{
		Bytes: bus.MaxPayload, Timeout: releaseReadTimeout, Message: request.ProtoReflect().Descriptor(), AnyValues: true,
	})
	if err != nil {
		return err
	}
	if protojson.Unmarshal(body, request) != nil || slices.ContainsFunc(request.Tables, publishedcounts.IsMalformed) {
		return decider.Refuse("gateway/unreadable")
	}

	if err := publishedcounts.OverNATS(fl.Conn)(r.Context(), request); err != nil {
		return err
	}
	return reply.WriteMessage(w, &peoplev1.ReleaseResponse{})
}
