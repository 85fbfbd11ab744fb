package rpc

import (
	"context"
	"net/http"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/reply"
)

// addSentences puts a response's codes into words for a program. It runs after the redaction, so that a sentence says
// no more than the codes.
func (api *API) addSentences(ctx context.Context, request, response proto.Message, header http.Header) {
	api.explainRoles(ctx, reply.Language(header), request, response)
	if why, ok := response.(*apiv1.WhyResponse); ok {
		say := func(key string) string { return api.Replies.Sentence(key, reply.Language(header), nil) }
		why.Sentence = roletext.Legend(why, say)
	}
}
