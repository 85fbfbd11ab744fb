package call

import "context"

type audienceKey struct{}

// WithAudience returns a context whose requests carry the place of their reader. Only package pkg/privacy/audience reads
// and writes the value.
func WithAudience(ctx context.Context, place string) context.Context {
	return context.WithValue(ctx, audienceKey{}, place)
}

// Audience returns the place that WithAudience or a received request put into ctx, or "".
func Audience(ctx context.Context) string {
	place, _ := ctx.Value(audienceKey{}).(string)
	return place
}
