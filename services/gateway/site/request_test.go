package site_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/gatewaytest"
	"tavolo/web/client"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestPageLanguage_PrefersQueryThenCookieThenBrowser(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	read := func(query string, headers ...string) Response {
		return server.Get(DecisionPage+query, append(headers, "Authorization", "Bearer "+OperatorToken)...)
	}

	read("").WantHeader("Content-Language", "it")
	read("", "Accept-Language", "en").WantHeader("Content-Language", "en")
	read("", "Accept-Language", "en", "Cookie", "tavolo-language=it-x-facile").WantHeader(
		"Content-Language", "it-x-facile",
	)
	read("?lang=xx").WantHeader("Content-Language", "it").WantHeader("Set-Cookie", "")

	read("?lang=en", "Cookie", "tavolo-language=it").WantHeader("Content-Language", "en").WantHeader("Set-Cookie", "")

	firstVisit := read("?lang=en").WantBody(`<html lang="en">`)
	if got, want := firstVisit.Header.Get("Set-Cookie"), "tavolo-language=en; Path=/; Max-Age="; !strings.HasPrefix(got, want) {
		t.Errorf("cookie after a first visit with ?lang=en = %q, want %s…", got, want)
	}
}

func TestPagesLoadOnlyLocalStylesAndOneScript(t *testing.T) {
	t.Parallel()
	server := StartVoting(t)
	page := server.Get(DecisionPage, Ada...)
	page.WantBodyWithout("style=", "onclick", "http://", "https://")

	deviceScript := `<script type="module" src="` + client.DeviceScript() + `">`
	if strings.Contains(strings.Replace(page.Body, deviceScript, "", 1), "<script") {
		t.Errorf("the page has a script besides %s", deviceScript)
	}
}

// Bruno's page is still open on a shared tablet when Ada, who holds his proxy, takes over the tablet.
func TestPageOfAnotherPerson_IsRefused(t *testing.T) {
	server := StartVoting(t)
	fromPageOf := func(account string) []string {
		return append([]string{"Origin", server.URL(""), "Tavolo-Person", account}, Ada...)
	}

	for _, procedure := range []string{
		apipath.AccountServiceAskToBeForgotten, apipath.AccountServiceRename,
		apipath.AccountServiceMakeWayBack, apipath.AccountServiceStay,
		apipath.AccountServiceSignOut, apipath.AccountServiceAskForNews,
		apipath.AccountServiceListDevices, apipath.DecisionServiceCastBallots,
		apipath.ItemServiceRaiseHand, apipath.SessionServicePauseSession,
		apipath.DecisionServiceGetOwnBallots,
	} {
		server.Post(procedure, `{}`, fromPageOf("a2")...).WantRefusal(http.StatusUnauthorized, "account/other-person")
	}

	for _, path := range []string{"/me/data.html", "/me/data.json", "/me/words"} {
		server.Get(path+"?person=a2", Ada...).WantRefusal(http.StatusUnauthorized, "account/other-person")
		if got := server.Get(path+"?person=a1", Ada...); got.Code() == "account/other-person" {
			t.Errorf("%s for its own person: got %v, want no such refusal", path, got)
		}
	}

	const ballot = `{"workspace":"dsm","decision":"orari:s:d","ballots":[{"participant":"p-ada","choice":"CHOICE_FOR"}]}`
	olderClient := append([]string{"Origin", server.URL("")}, Ada...)
	for _, headers := range [][]string{olderClient, fromPageOf("a1")} {
		server.Post(apipath.DecisionServiceCastBallots, ballot, headers...).WantOK()
	}
	server.WantCommands(2)
}

// The forms for paper codes name no person, because a code is valid on any device.
func TestForms_ContainTheirAccount(t *testing.T) {
	t.Parallel()

	begin := regexp.MustCompile(`<form method="post"[^\n]*\n([^\n]*)`)
	var files []string
	for _, pattern := range []string{"forms/*.html", "../../../pkg/formats/doc/*.html", "../../../web/pages/*/*.html"} {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("templates in %s = %v, %v; want some", pattern, found, err)
		}
		files = append(files, found...)
	}

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, next := range begin.FindAllStringSubmatch(string(text), -1) {
			if !strings.HasSuffix(file, "decisions/paper.html") && next[1] != `{{template "person" $}}` {
				t.Errorf("%s: a form begins with %s, want the field of the person", file, next[1])
			}
		}
	}
}
