package files

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/publiclist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
)

// The queries behind the public page and the public calendars. Their responses are cached too, because some pages
// cannot be cached whole, such as those that show the name of a signed-in reader.

// maxListedDecisions is the largest page of decisions that the views return, and the most that a calendar has.
const maxListedDecisions = 200

// PublicDecisions returns a page of a list of public decisions. departments are those that the filter covers.
func (fl *Files) PublicDecisions(
	r *http.Request, departments []*apiv1.WorkspaceView, filter *feedv1.PublicFilter, page *apiv1.ListPage,
) (*apiv1.ListGroupDecisionsResponse, error) {
	req := publiclist.Decisions(filter, page)
	return cachedQuery(r.Context(), fl, fl.cacheFor(r), departments, rpc.PublicDecisions, req)
}

// PublicLabels returns the labels that the public decisions of a department have, or of all if workspace is "".
func (fl *Files) PublicLabels(r *http.Request, departments []*apiv1.WorkspaceView, workspace string) ([]string, error) {
	req := &apiv1.PublicDecisionsRequest{Workspace: workspace, OnlyLabels: true}
	list, err := cachedQuery(r.Context(), fl, &fl.publicCache, departments, rpc.PublicDecisions, req)
	return list.GetLabels(), err
}

// ListedMeetings returns the meetings that accompany a list of public decisions, from the day of from onwards.
func (fl *Files) ListedMeetings(
	r *http.Request, departments []*apiv1.WorkspaceView, filter *feedv1.PublicFilter, from time.Time,
) ([]publiclist.Meeting, error) {
	var listed *apiv1.ListGroupDecisionsResponse
	if publiclist.SelectsDecisions(filter) {
		var err error
		if listed, err = fl.PublicDecisions(r, departments, filter, &apiv1.ListPage{Size: maxListedDecisions}); err != nil {
			return nil, err
		}
	}

	return publiclist.Meetings(filter, departments, listed.GetDecisions(),
		func(department *apiv1.WorkspaceView) ([]*apiv1.PublicMeeting, error) {
			return fl.publicMeetings(r.Context(), department, from)
		})
}

func (fl *Files) publicMeetings(
	ctx context.Context, department *apiv1.WorkspaceView, from time.Time,
) ([]*apiv1.PublicMeeting, error) {
	startOfDay := italy.StartOfDay(from) // so that requests share a cache entry
	req := &apiv1.PublicMeetingsRequest{Workspace: department.Id, From: timestamppb.New(startOfDay)}
	resp, err := cachedQuery(ctx, fl, &fl.publicCache, []*apiv1.WorkspaceView{department}, rpc.PublicMeetings, req)
	return resp.GetMeetings(), err
}

// cachedQuery caches the response until a department's next commit or the end of the minute.
func cachedQuery[Req, Resp proto.Message](
	ctx context.Context, fl *Files, cache *publicCache, departments []*apiv1.WorkspaceView,
	query rpc.InternalQuery[Req, Resp], req Req,
) (resp Resp, err error) {
	encodedRequest, err := proto.MarshalOptions{Deterministic: true}.Marshal(req)
	if err != nil {
		return resp, fmt.Errorf("marshal the request for public data into a cache key: %w", err)
	}

	var logPositions strings.Builder
	for _, department := range departments {
		fmt.Fprintf(&logPositions, "%s@%d ", department.Id, department.Sequence)
	}

	key := newPublicContentKey(fmt.Sprintf("%T %s", req, encodedRequest), logPositions.String(), fl.Now())
	encodedResponse, err := cache.getOrBuild(key, func() ([]byte, error) {
		uncachedResponse, err := query.Unredacted(rpc.ForCache(ctx), fl.API, req)
		if err != nil {
			return nil, err
		}
		return proto.Marshal(uncachedResponse)
	})
	if err != nil {
		return resp, err
	}

	resp = resp.ProtoReflect().New().Interface().(Resp)
	err = proto.Unmarshal(encodedResponse, resp)
	rpc.TranslateGaps(ctx, resp)
	return resp, err
}
