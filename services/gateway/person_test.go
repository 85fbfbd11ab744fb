package gateway_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	api "tavolo/proto/tavolo/api/v1/apiv1connect"
	. "tavolo/services/gateway/internal/gatewaytest"
	"testing"
)

// Bruno's page is still open on a shared tablet when Ada, who holds his proxy, takes over the tablet.
func TestPageOfAnotherPerson_IsRefused(t *testing.T) {
	h := StartVoting(t)
	for _, method := range []string{api.AccountServiceAskToBeForgottenProcedure, api.AccountServiceRenameProcedure,
		api.AccountServiceMakeWayBackProcedure, api.AccountServiceStayProcedure, api.AccountServiceSignOutProcedure,
		api.AccountServiceAskForNewsProcedure, api.AccountServiceListDevicesProcedure, api.DecisionServiceCastBallotsProcedure, api.ItemServiceRaiseHandProcedure,
		api.SessionServicePauseSessionProcedure, api.DecisionServiceGetOwnBallotsProcedure} {
		r := h.Post(method, `{}`, slices.Concat(Ada, []string{
			"Origin", h.URL(""), "Tavolo-Person", "a2",
		})...)
		if r.Status != http.StatusUnauthorized || r.Code() != "account/other-person" {
			t.Errorf("%s: %d %s", method, r.Status, r.Body)
		}
	}

	for _, path := range []string{"/me/data.html", "/me/data.json", "/me/words"} {
		if r := h.Get(path+"?person=a2", Ada...); r.Status != http.StatusUnauthorized ||
			r.Code() != "account/other-person" {
			t.Errorf("%s: %d %s", path, r.Status, r.Code())
		}
		if r := h.Get(path+"?person=a1", Ada...); r.Code() == "account/other-person" {
			t.Errorf("%s refuses its own person", path)
		}
	}

	const ballot = `{"workspace":"dsm","decision":"orari:s:d","ballots":[{"participant":"p-ada","choice":"CHOICE_FOR"}]}`
	// Older clients without the header, and the page of the signed-in person.
	for _, own := range [][]string{nil, {"Tavolo-Person", "a1"}} {
		if r := h.Post(api.DecisionServiceCastBallotsProcedure, ballot, slices.Concat(
			Ada, []string{"Origin", h.URL("")}, own,
		)...); r.Status != http.StatusOK {
			t.Errorf("%v: %d %s", own, r.Status, r.Body)
		}
	}

	if got := len(h.Recorded()); got != 2 {
		t.Errorf("%d commands", got)
	}
}

func TestFormOfAnotherPerson_IsRefused(t *testing.T) {
	h := StartVoting(t)
	page := h.Get(ballotPage, Ada...)
	if !strings.Contains(page.Body, `name="person" value="a1"`) {
		t.Fatalf("the form does not name its person: %s", page.Body)
	}

	form := map[string][]string{
		"command": {commandField.FindStringSubmatch(page.Body)[1]}, "participant": {"p-bruno"}, "choice": {"for"},
		"person": {"a2"},
	}
	if r := cast(h, form); r.Status != http.StatusUnauthorized || r.Code() != "account/other-person" ||
		len(h.Recorded()) != 0 {
		t.Errorf("Bruno's ballot, cast by Ada as his proxy: %d %s %v", r.Status, r.Code(), h.Recorded())
	}

	form["person"] = []string{"a1"}
	if r := cast(h, form); r.Status != http.StatusSeeOther {
		t.Errorf("Ada's own form: %d %s", r.Status, r.Body)
	}
}

// The forms for paper codes name no person, because a code is valid on any device.
func TestForms_ContainTheirAccount(t *testing.T) {
	t.Parallel()

	begin := regexp.MustCompile(`<form method="post"[^\n]*\n([^\n]*)`)
	files, err := filepath.Glob("site/*/*.html")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, next := range begin.FindAllStringSubmatch(string(text), -1) {
			if file != "site/decisions/paper.html" && next[1] != `{{template "person" $}}` {
				t.Errorf("%s: a form begins with %s", file, next[1])
			}
		}
	}
}
