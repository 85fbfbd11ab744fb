package files

import (
	"net/http"

	"tavolo/pkg/bus/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// If the account cannot be read, the browser's language serves.
func (fl *Files) language(r *http.Request) string {
	var me *peoplev1.MeResponse
	if caller := access.CallerFrom(r.Context()); caller.Account != "" && caller.Device != "" {
		me, _ = fl.API.CallPeople(r.Context(), peoplecall.Me, &peoplev1.MeRequest{Device: caller.Device})
	}
	return access.PageLanguage(r, me.GetMe().GetLanguage())
}
