package gateway_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/upkeep"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway"
)

// Only administrators of all workspaces read the state of the server. The metrics token gives access to the
// metrics and nothing else.
func TestOnlyServerAdministratorsReadTheStatus(t *testing.T) {
	t.Parallel()

	const watching = "a-token-that-reads-figures"
	h := openWith(t, gateway.Options{MetricsToken: watching, Upkeep: func() upkeep.State { return upkeep.State{At: time.Now()} }})
	h.setProgress(&apiv1.Standing{Workspace: "dsm", Sequence: 8, ClockBehindSeconds: 3600})
	h.devices["of-ada"] = &peoplev1.IdentifyResponse{
		Device: "d1", Account: "ada",
		Memberships: []*apiv1.Membership{{Workspace: "dsm", Grant: apiv1.Grant_GRANT_ADMINISTER}},
	}
	h.devices["of-root"] = &peoplev1.IdentifyResponse{Device: "d2", Account: "root", Administers: true}

	for _, c := range []struct {
		path, header, value string
		status              int
		has                 string
	}{
		{"/status", "Authorization", "Bearer " + operator, http.StatusOK, "L&#39;orologio di questo computer è sbagliato"},
		{"/status", "Authorization", "Bearer " + watching, http.StatusUnauthorized, ""},
		{"/status", "Cookie", "tavolo-device=of-root", http.StatusOK, ""},
		// A department's administrator does not run the server.
		{"/status", "Cookie", "tavolo-device=of-ada", http.StatusForbidden, ""},
		{"/status", "Authorization", "", http.StatusUnauthorized, ""},
		{"/v1/status", "Authorization", "Bearer " + operator, http.StatusOK, `"todo":["L'orologio`},
		{"/v1/status", "Authorization", "", http.StatusUnauthorized, ""},
		{"/metrics", "Authorization", "Bearer " + watching, http.StatusOK, "tavolo_clock_behind_seconds 3600"},
		{"/metrics", "Authorization", "Bearer " + operator, http.StatusUnauthorized, ""},
		{"/metrics", "Authorization", "", http.StatusUnauthorized, ""},
		{"/v1/workspaces", "Authorization", "Bearer " + watching, http.StatusUnauthorized, ""},
	} {
		r := h.do(http.MethodGet, c.path, "", c.header, c.value)
		if r.status != c.status || !strings.Contains(r.body, c.has) || c.status != http.StatusOK && strings.Contains(r.body, "tavolo_") {
			t.Errorf("%s with %s %s: %d %.400s", c.path, c.header, c.value, r.status, r.body)
		}
	}

	if r := open(t).do(http.MethodGet, "/metrics", "", "Authorization", "Bearer "); r.status != http.StatusNotFound {
		t.Errorf("without a token of its own: %d", r.status)
	}
}

// Only the operator can list and sign out another person's devices, for example a stolen phone.
func TestOnlyTheOperatorListsOtherPeoplesDevices(t *testing.T) {
	t.Parallel()
	h := open(t)
	ada := h.signIn("ada", &apiv1.Membership{Workspace: "dsm", Grant: apiv1.Grant_GRANT_ADMINISTER})
	for _, method := range []string{"ListDevices", "SignOut"} {
		path := "/tavolo.api.v1.AccountService/" + method
		if r := h.do(http.MethodPost, path, `{"account":"account-bruno"}`, append([]string{"Content-Type", "application/json"}, ada...)...); r.status != http.StatusForbidden {
			t.Errorf("%s: %d %s", method, r.status, r.body)
		}
	}
}
