package files

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// The queries behind the public page and the public calendars. Their responses are cached too, because some pages
// cannot be cached whole, such as those that show the name of a signed-in reader.

// PublicDecisions returns a page of a department's public decisions.
func (fl *Files) PublicDecisions(
	ctx context.Context, department *apiv1.WorkspaceView, req *apiv1.PublicDecisionsRequest,
) (*apiv1.ListGroupDecisionsResponse, error) {
	return cachedQuery(ctx, fl, department, rpc.PublicDecisions, req)
}

// PublicMeetings returns the public meetings of a department that start on the same day as from (in UTC) or later.
func (fl *Files) PublicMeetings(
	ctx context.Context, department *apiv1.WorkspaceView, from time.Time,
) ([]*apiv1.PublicMeeting, error) {
	startOfDay := from.Truncate(24 * time.Hour) // so that requests share a cache entry
	req := &apiv1.PublicMeetingsRequest{Workspace: department.Id, From: timestamppb.New(startOfDay)}
	resp, err := cachedQuery(ctx, fl, department, rpc.PublicMeetings, req)
	return resp.GetMeetings(), err
}

// cachedQuery sends a query about public data. It caches the response until the department's next commit or the end of
// the minute.
func cachedQuery[Req, Resp proto.Message](
	ctx context.Context, fl *Files, department *apiv1.WorkspaceView, query rpc.InternalQuery[Req, Resp], req Req,
) (resp Resp, err error) {
	encodedRequest, err := proto.MarshalOptions{Deterministic: true}.Marshal(req)
	if err != nil {
		return resp, fmt.Errorf("marshal the request for public data into a cache key: %w", err)
	}

	requestKey, logPosition := fmt.Sprintf("%T %s", req, encodedRequest), fmt.Sprint(department.Sequence)
	key := newPublicContentKey(requestKey, logPosition, time.Now())
	encodedResponse, err := fl.publicCache.getOrBuild(key, func() ([]byte, error) {
		uncachedResponse, err := query.Unredacted(ctx, fl.API, req)
		if err != nil {
			return nil, err
		}
		return proto.Marshal(uncachedResponse)
	})
	if err != nil {
		return resp, err
	}

	// Decode into a new message of type Resp, so that each caller gets its own copy.
	resp = resp.ProtoReflect().New().Interface().(Resp)
	return resp, proto.Unmarshal(encodedResponse, resp)
}
