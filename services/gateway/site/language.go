package site

import (
	"context"
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
)

// A person has one language, which only the language menu changes. "?lang=" in a link or a bookmark translates one page.

// Locale returns the language of the page.
func (r *Request) Locale() doc.Locale {
	if r.locale == "" {
		r.locale = doc.Locale(access.PageLanguage(r.Request, r.callerProfile().GetLanguage()))

		// A visitor who comes with a link, such as an invitation to a survey, reads the next pages in its language too.
		_, err := r.Cookie(access.LanguageCookie)
		if err != nil && r.Caller().Account == "" && r.URL.Query().Get("lang") == string(r.locale) {
			http.SetCookie(r.Writer, r.AccessContext().NewLanguageCookie(string(r.locale)))
		}
	}
	return r.locale
}

// Say returns the catalogue text for key in the user's language. pairs are alternating placeholder names and values.
func (r *Request) Say(key string, pairs ...any) string { return r.Locale().Say(key, pairs...) }

// SaveLanguage makes the language in the address that of the person and the browser. Call it only for the menu.
func (r *Request) SaveLanguage() {
	language := r.URL.Query().Get("lang")
	if !slices.Contains(catalogue.Languages(), language) {
		return
	}

	r.locale = doc.Locale(language)
	http.SetCookie(r.Writer, r.AccessContext().NewLanguageCookie(language))
	if r.Caller().Account != "" {
		ctx, cancel := context.WithTimeout(r.Context(), headerQueryTimeout)
		defer cancel()
		// If this fails, the next page has the earlier language, and the person chooses again.
		_, _ = rpc.SetLanguage.Call(ctx, r.API, &apiv1.SetLanguageRequest{Language: language})
	}
}

// followLanguageMenu saves a language that was chosen in the menu. After a link it redirects, so that neither the
// browser's history nor a bookmark repeats the choice.
func (r *Request) followLanguageMenu(kind Kind) (redirected bool) {
	query := r.URL.Query()
	isButton := r.Context().Value(languageChangeKey{}) != nil
	isLink := r.Method == http.MethodGet && query.Has(doc.ChooseLanguageParam)
	if !isButton && !isLink {
		return false
	}

	if referer, err := url.Parse(r.Referer()); isButton || (err == nil && referer.Host == r.Host) {
		if kind == NoAuthPageRoute {
			_ = r.Authenticate() // a visitor gets only the cookie
		}
		r.SaveLanguage()
	}
	if isButton {
		return false
	}

	query.Del(doc.ChooseLanguageParam)
	if r.Caller().Account != "" { // a visitor's browser may reject the cookie
		query.Del("lang")
	}
	_ = r.Redirect((&url.URL{Path: r.URL.Path, RawQuery: query.Encode()}).String())
	return true
}
