package access

import (
	"net/http"
	"slices"

	"tavolo/pkg/text/catalogue"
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

// PageLanguage returns the language of a page or a file: the first valid one of the parameter "lang", the account's
// language, the cookie, and the request's headers.
func PageLanguage(r *http.Request, accountLanguage string) string {
	candidates := []string{r.URL.Query().Get("lang"), accountLanguage}
	if cookie, err := r.Cookie(LanguageCookie); err == nil {
		candidates = append(candidates, cookie.Value)
	}

	for _, language := range candidates {
		if slices.Contains(catalogue.Languages(), language) {
			return language
		}
	}
	return reply.Language(r.Header)
}
