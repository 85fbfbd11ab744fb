package access

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestPageLanguageIsTheFirstValidChoice(t *testing.T) {
	t.Parallel()

	for _, test := range []struct{ name, parameter, account, cookie, want string }{
		{"the address before the account", "it-x-facile", "it", "it", "it-x-facile"},
		{"the account before the cookie", "de", "it-x-facile", "it", "it-x-facile"},
		{"the cookie before the browser", "", "", "it-x-facile", "it-x-facile"},
		{"the browser at last", "", "", "de", "en"},
	} {
		request := httptest.NewRequest(http.MethodGet, "/?lang="+test.parameter, nil)
		request.Header.Set("Accept-Language", "en")
		request.AddCookie((&RequestContext{}).NewLanguageCookie(test.cookie))
		if got := PageLanguage(request, test.account); got != test.want {
			t.Errorf("%s: language = %s, want %s", test.name, got, test.want)
		}
	}
}
