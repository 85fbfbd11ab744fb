package site

import (
	"context"
	"net/http"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
)

type voiceKey struct{}

// withVoice wraps the other middleware, because the rate limit shows an error page too.
func withVoice(voice doc.Voice, next http.Handler) http.Handler {
	if voice != doc.Impersonal {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), voiceKey{}, voice)))
	})
}

func (r *Request) voice() doc.Voice {
	voice, _ := r.Context().Value(voiceKey{}).(doc.Voice)
	return voice
}

// refusalLanguage avoids easy Italian on an impersonal page, because its refusals say "tu".
func (r *Request) refusalLanguage() string {
	if r.voice() == doc.Impersonal && r.Locale() == catalogue.EasyItalian {
		return catalogue.Italian
	}
	return string(r.Locale())
}
