package public

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/text/catalogue"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

func buildManifest(startURL string) []byte {
	const blue, white = "#0066cc", "#ffffff"
	data, err := json.Marshal(map[string]any{
		"id": "/", "name": "Tavolo", "short_name": "Tavolo", "start_url": startURL, "scope": "/", "display": "standalone",
		"theme_color": blue, "background_color": white,
		"icons": []map[string]string{{"src": "/icon.png", "type": "image/png", "sizes": "512x512", "purpose": "any"},
			{"src": "/icon.png", "type": "image/png", "sizes": "512x512", "purpose": "maskable"}},
	})
	if err != nil {
		panic("encode web app manifest: " + err.Error()) // unreachable: the manifest contains only strings
	}

	return data
}

// The manifest names no person or group, because anyone who sees the phone can read the app's name.
func serveManifest(r *site.Request) error {
	startURL := "/"
	// On iOS an installed app does not share the browser's cookies, so its start URL carries a sign-in secret.
	if visit := r.AccessContext(); visit.Account != "" && isIOS(r.UserAgent()) {
		secret := access.NewSecret(access.TokenBytes)
		response, err := r.API.CallPeople(r.Context(), peoplecall.MakeIcon, &peoplev1.MakeIconRequest{
			Account: visit.Account, Device: visit.Device, Secret: access.HashSecret(secret),
		})
		// If the secret could not be stored, the installed app asks for the account's recovery phrase instead.
		if err == nil && response.Made {
			startURL = "/enter#" + rpc.IconPrefix + cookieLanguage(r) + "." + secret
		}
	}

	reply.WriteBytes(r.Writer, http.StatusOK, "application/manifest+json", buildManifest(startURL))
	return nil
}

func cookieLanguage(r *site.Request) string {
	if cookie, err := r.Cookie(access.LanguageCookie); err == nil && slices.Contains(catalogue.Languages(), cookie.Value) {
		return cookie.Value
	}
	return ""
}

// isIOS reports whether the browser runs on iOS or iPadOS. An iPad and Safari on a Mac both identify as Macintosh, so
// Safari on a Mac counts too.
func isIOS(userAgent string) bool {
	mentions := func(word string) bool { return strings.Contains(userAgent, word) }
	isDesktopSafari := mentions("Macintosh") && mentions("Version/")
	return mentions("iPhone") || mentions("iPad") || isDesktopSafari
}
