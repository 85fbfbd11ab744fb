package rpc

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

type languageKey struct{}

// ForPage returns a context whose responses have their gaps in the page's language (package placeholder). lang is called
// only when a response has a gap.
func ForPage(ctx context.Context, lang func() string) context.Context {
	return context.WithValue(ctx, languageKey{}, lang)
}

// ForCache undoes ForPage, for a response that readers of all languages share.
func ForCache(ctx context.Context) context.Context { return context.WithValue(ctx, languageKey{}, nil) }

// TranslateGaps translates a response if ctx comes from ForPage. Only a response from a cache needs this call.
func TranslateGaps(ctx context.Context, response proto.Message) {
	lang, isPage := ctx.Value(languageKey{}).(func() string)
	_, hasOnlyIDs := response.(*apiv1.ListEventsResponse) // and most of the messages of an export
	if isPage && !hasOnlyIDs {
		placeholder.Translate(response.ProtoReflect(), lang)
	}
}
