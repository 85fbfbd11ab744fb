package gateway_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Bruno's page is still open on a shared tablet when Ada, who holds his proxy, takes over the tablet.
func TestPageOfAnotherPerson_IsRefused(t *testing.T) {
	h := openPages(t)
	for _, method := range []string{"AccountService/AskToBeForgotten", "AccountService/Rename",
		"AccountService/MakeWayBack", "AccountService/Stay", "AccountService/SignOut",
		"AccountService/AskForNews", "AccountService/ListDevices", "DecisionService/CastBallots", "ItemService/RaiseHand",
		"SessionService/PauseSession", "DecisionService/GetOwnBallots"} {
		r := h.post(method, `{}`, slices.Concat(ada, []string{
			"Origin", "http://" + h.gateway.Addr(), "Tavolo-Person", "a2",
		})...)
		if r.status != http.StatusUnauthorized || code(t, r) != "account/other-person" {
			t.Errorf("%s: %d %s", method, r.status, r.body)
		}
	}

	for _, path := range []string{"/me/data.html", "/me/data.json", "/me/words"} {
		if r := h.do(http.MethodGet, path+"?person=a2", "", ada...); r.status != http.StatusUnauthorized ||
			r.header.Get("Tavolo-Code") != "account/other-person" {
			t.Errorf("%s: %d %s", path, r.status, r.header.Get("Tavolo-Code"))
		}
		if r := h.do(http.MethodGet, path+"?person=a1", "", ada...); r.header.Get("Tavolo-Code") == "account/other-person" {
			t.Errorf("%s refuses its own person", path)
		}
	}

	const ballot = `{"workspace":"dsm","decision":"orari:s:d","ballots":[{"participant":"p-ada","choice":"CHOICE_FOR"}]}`
	// Older clients without the header, and the page of the signed-in person.
	for _, own := range [][]string{nil, {"Tavolo-Person", "a1"}} {
		if r := h.post("DecisionService/CastBallots", ballot, slices.Concat(
			ada, []string{"Origin", "http://" + h.gateway.Addr()}, own,
		)...); r.status != http.StatusOK {
			t.Errorf("%v: %d %s", own, r.status, r.body)
		}
	}

	if got := len(h.recorded()); got != 2 {
		t.Errorf("%d commands", got)
	}
}

func TestFormOfAnotherPerson_IsRefused(t *testing.T) {
	h := openPages(t)
	page := h.do(http.MethodGet, ballotPage, "", ada...)
	if !strings.Contains(page.body, `name="person" value="a1"`) {
		t.Fatalf("the form does not name its person: %s", page.body)
	}

	form := map[string][]string{
		"command": {commandField.FindStringSubmatch(page.body)[1]}, "participant": {"p-bruno"}, "choice": {"for"},
		"person": {"a2"},
	}
	if r := h.cast(form); r.status != http.StatusUnauthorized || r.header.Get("Tavolo-Code") != "account/other-person" ||
		len(h.recorded()) != 0 {
		t.Errorf("Bruno's ballot, cast by Ada as his proxy: %d %s %v", r.status, r.header.Get("Tavolo-Code"), h.recorded())
	}

	form["person"] = []string{"a1"}
	if r := h.cast(form); r.status != http.StatusSeeOther {
		t.Errorf("Ada's own form: %d %s", r.status, r.body)
	}
}

// The forms for paper codes name no person, because a code is valid on any device.
func TestForms_ContainTheirAccount(t *testing.T) {
	t.Parallel()

	begin := regexp.MustCompile(`<form method="post"[^\n]*\n([^\n]*)`)
	files, err := filepath.Glob("pages/*.html")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, next := range begin.FindAllStringSubmatch(string(text), -1) {
			if file != "pages/paper.html" && next[1] != `{{template "person" $}}` {
				t.Errorf("%s: a form begins with %s", file, next[1])
			}
		}
	}
}
