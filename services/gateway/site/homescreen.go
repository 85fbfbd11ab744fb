package site

import (
	"net/http"
	"slices"
	"strings"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/catalogue"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Manifest serves the web app manifest for home screens. It names no person and no group, because the name appears
// below the icon. On iOS the icon's address signs its owner in, because an installed app does not share the
// browser's cookie (services/people/internal/signin/icons.go).
func (st *Site) Manifest(w http.ResponseWriter, r *http.Request) error {
	v, start := access.FromContext(r.Context()), "/"
	if v.Account != "" && isIOS(r.UserAgent()) {
		secret := access.NewSecret(access.TokenBytes)
		kept, err := rpc.CallPeople(r.Context(), st.API, peoplecall.MakeIcon, &peoplev1.MakeIconRequest{
			Account: v.Account, Device: v.Device, Secret: access.HashSecret(secret),
		})
		if err == nil && kept.Made { // otherwise the icon asks for the recovery phrase
			start = "/enter#" + rpc.IconPrefix + chosenLanguage(r) + "." + secret
		}
	}

	reply.WriteBytes(w, http.StatusOK, "application/manifest+json", pages.Manifest(start))
	return nil
}

// chosenLanguage returns the language from the reader's cookie, or "".
func chosenLanguage(r *http.Request) string {
	if kept, err := r.Cookie(access.LanguageCookie); err == nil && slices.Contains(catalogue.Languages(), kept.Value) {
		return kept.Value
	}
	return ""
}

// isIOS reports whether the browser runs on iOS or iPadOS. An iPad and Safari on a Mac both identify as
// Macintosh, so Safari on a Mac counts too.
func isIOS(userAgent string) bool {
	has := func(s string) bool { return strings.Contains(userAgent, s) }
	return has("iPhone") || has("iPad") || has("Macintosh") && has("Version/")
}
