package access

import (
	"net/http"
	"slices"

	"tavolo/pkg/catalogue"
	"tavolo/services/gateway/reply"
)

// LanguageCookie is the name of the cookie that stores the user's chosen language. Server-rendered pages and the web
// client share it. It does not identify the user.
const LanguageCookie = "tavolo-language"

// languageCookieSeconds is the lifetime of the language cookie: one year.
const languageCookieSeconds = 365 * 24 * 60 * 60

// NewLanguageCookie returns the cookie that stores the user's language. The server sets it instead of JavaScript,
// because Safari deletes anything that a script stored after seven days.
func (rc *RequestContext) NewLanguageCookie(language string) *http.Cookie {
	return &http.Cookie{
		Name: LanguageCookie, Value: language, Path: "/", MaxAge: languageCookieSeconds, SameSite: http.SameSiteLaxMode,
		Secure: rc.Secure,
	}
}

// PageLanguage returns the language in which to render a page: the ?lang= parameter if it is valid, otherwise the
// language cookie, otherwise the language from the request headers. A valid ?lang= is also saved in the cookie.
func PageLanguage(w http.ResponseWriter, r *http.Request) string {
	languages := catalogue.Languages()
	if chosen := r.URL.Query().Get("lang"); slices.Contains(languages, chosen) {
		http.SetCookie(w, FromContext(r.Context()).NewLanguageCookie(chosen))
		return chosen
	}

	if cookie, err := r.Cookie(LanguageCookie); err == nil && slices.Contains(languages, cookie.Value) {
		return cookie.Value
	}

	return reply.Language(r.Header)
}
