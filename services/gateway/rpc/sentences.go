package rpc

import (
	"context"
	"net/http"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/reply"
)

// addSentences puts a response's codes into words for a program. It runs after the redaction, so that a sentence says
// no more than the codes.
func (api *API) addSentences(ctx context.Context, request, response proto.Message, header http.Header) {
	say := func(key string, args map[string]string) string {
		return api.Replies.Sentence(key, reply.Language(header), args)
	}

	api.explainRoles(ctx, reply.Language(header), request, response)
	switch response := response.(type) {
	case *apiv1.WhyResponse:
		response.Sentence = roletext.Legend(response, func(key string) string { return say(key, nil) })
	case *commandv1.Receipt:
		if warning := response.Warning; warning != nil && warning.Message == "" {
			var sentences []string
			for _, field := range warning.Fields {
				sentences = append(sentences, say(warning.Code, map[string]string{"field": field}))
			}
			warning.Message = strings.Join(sentences, " ")
		}
	}
}
