package publishing

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

type listedDecision struct {
	workspace, group, area, word, state string
	page                                string
}

// recordListedDecisions records two departments, each with two public groups and a private one. It returns the
// decisions of the public groups.
func recordListedDecisions(server *NodeServer, random *rand.Rand) (public []listedDecision) {
	endings := map[string]string{
		"adopted": "ballot: for}]", "rejected": "ballot: against}]",
		"overdue": "ballot: for}], acts: [{kind: implementation_due, owner: p, due: 2026-04-01}]",
		"done":    "ballot: for}], acts: [{kind: implemented, by: p, at: 2026-04-01T10:00:00Z}]",
	}

	for _, workspace := range []string{"nord", "sud"} {
		for group, area := range map[string]string{"gite": "rehabilitation", "corsi": "staff_training", "chiuso": "other"} {
			file := fmt.Sprintf(`format: tavolo-minutes/1
department: {id: %s}
initiative: {id: %s, scope: area, area: %s}
session: {id: s, opened_at: 2026-03-05T16:00:00Z, closed_at: 2026-03-05T18:00:00Z}
participants: [{id: p, constituency: professional}]
items:
`, workspace, group, area)

			for i, state := range slices.Sorted(maps.Keys(endings)) {
				word := []string{"navetta", "biblioteca"}[random.IntN(2)]
				file += fmt.Sprintf("  - {id: i%d, title: Punto, decision: {id: d%[1]d, question: Serve la %s, "+
					"charter: {rule: {method: majority}}, electorate: [{participant: p, standing: binding_vote, %s}}\n",
					i, word, endings[state])
				if group != "chiuso" {
					page := fmt.Sprintf("/w/%s/d/%s:s:d%d/page", workspace, group, i)
					public = append(public, listedDecision{workspace, group, area, word, state, page})
				}
			}

			server.ImportMinutes([]byte(file))
			MustCallAs[commandv1.Receipt](server.Operator(),
				&commandv1.SetPublication{Workspace: workspace, Initiative: group, Public: true, WithPast: true})
		}

		server.Operator().SendAll(&commandv1.SetPublication{Workspace: workspace, Initiative: "chiuso"})
	}

	server.AwaitEntries(server.Subscribe(`{}`).Token, len(public))
	return public
}

var (
	decisionPagePattern = regexp.MustCompile(`/w/\w+/d/[\w:]+/page`)
	summaryLinkPattern  = regexp.MustCompile(`/summaries/[\w-]+`)
)

func decisionPagesIn(text string) []string {
	pages := decisionPagePattern.FindAllString(strings.ReplaceAll(text, "\r\n ", ""), -1)
	slices.Sort(pages)
	return slices.Compact(pages)
}

func TestFollowing_EveryChannelHasTheFilteredDecisions(t *testing.T) {
	t.Parallel()

	texts, mailServer := OpenInbox(t)
	server := StartServer(t, node.Options{Mail: mailServer, Limits: WithoutRateLimits()})
	random := rand.New(rand.NewPCG(60, 1))
	public := recordListedDecisions(server, random)
	visitor := server.Browser()

	for draw := range 18 {
		model, filter, workspace := public[random.IntN(len(public))], url.Values{}, ""
		if random.IntN(2) == 0 {
			workspace = model.workspace
		}
		for _, parameter := range [][2]string{{"q", model.word}, {"area", model.area}, {"state", model.state}} {
			if random.IntN(3) == 0 {
				filter.Set(parameter[0], parameter[1])
			}
		}
		if random.IntN(2) == 0 {
			filter.Set("group", model.group)
		}

		var want []string
		for _, d := range public {
			matches := workspace == "" || workspace == d.workspace
			for name, value := range map[string]string{"q": d.word, "area": d.area, "state": d.state, "group": d.group} {
				matches = matches && (!filter.Has(name) || filter.Get(name) == value)
			}
			if matches {
				want = append(want, d.page)
			}
		}
		slices.Sort(want)

		read := func(below, more string) string {
			_, data := server.Get("", strings.TrimSuffix("/public/"+workspace, "/")+below+"?"+filter.Encode()+more)
			return string(data)
		}

		form := url.Values{"address": {fmt.Sprintf("ada%d@example.it", draw)}}
		visitor.ExpectPage("/summaries?department="+workspace+"&"+filter.Encode(), form, http.StatusOK)
		visitor.ExpectPage(summaryLinkPattern.FindString(texts.Next(t)), url.Values{"do": {"news-confirm"}}, http.StatusOK)

		for channel, text := range map[string]string{
			"page": read("", "") + read("", "&page=2"), "Atom": read("/feed.atom", ""), "JSON Feed": read("/feed.json", ""),
			"calendar": read("/calendar.ics", "&decisions=true"), "summary": texts.Next(t),
		} {
			if d := cmp.Diff(want, decisionPagesIn(text)); d != "" {
				t.Errorf("%s of %q with %v (-want +got):\n%s", channel, workspace, filter, d)
			}
		}
	}

	for _, path := range []string{"/public/nord/feed.atom?group=chiuso", "/public/calendar.ics?group=chiuso"} {
		if response, _ := server.Get("", path); response.StatusCode != http.StatusNotFound {
			t.Errorf("%s = %d, want 404 as for an unknown group", path, response.StatusCode)
		}
	}

	var older []string
	for next := server.URL + "/public/feed.json?state=done&limit=3"; next != ""; {
		_, data := server.Get("", strings.TrimPrefix(next, server.URL))
		var page struct {
			Next string `json:"next_url"`
		}
		if err := json.Unmarshal(data, &page); err != nil {
			t.Fatal(err)
		}
		older, next = append(older, string(data)), page.Next
	}
	if got := decisionPagesIn(strings.Join(older, "")); len(got) != 4 || len(older) < 2 {
		t.Errorf("%d pages of a filtered feed have %v, want the four finished decisions on several pages", len(older), got)
	}
}

func TestFollowing_StatusReportsARelayThatRefuses(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Mail: OpenRefusingRelay(t)})
	follow := func(name string) string {
		return server.Browser().ExpectPage("/summaries?lang=en", url.Values{"address": {name + "@example.it"}}, http.StatusOK)
	}

	for i, name := range []string{"ada", "bruno", "carla"} {
		ExpectTexts(t, "the request of "+name, follow(name), "Now check your email")
		Until(t, "the status names the relay's answer", func() bool {
			mail := server.Node.Gateway.Health(t.Context()).Mail
			return mail.RefusedRecipients == i+1 && mail.RecipientAnswers == "554 5.7.1" && mail.Failing()
		})
	}
	ExpectTexts(t, "the request after three refusals", follow("dario"),
		"Tavolo cannot send email at the moment", "!Now check your email")
}

func TestFollowing_SubscriberManagesOnlyItsOwnWebhooks(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNoContent)
	}))
	defer receiver.Close()

	own, other := server.Subscribe(`{}`), server.Subscribe(`{}`)
	callWith := func(token, procedure, body string, wantStatus int) string {
		t.Helper()
		response, data := MustSend(t, http.DefaultClient, http.MethodPost, server.URL+procedure, body,
			"Authorization", "Bearer "+token)
		if response.StatusCode != wantStatus {
			t.Fatalf("%s = %d, %s; want %d", procedure, response.StatusCode, data, wantStatus)
		}
		return string(data)
	}

	var added struct{ Webhook struct{ ID string } }
	response := callWith(own.Token, apipath.FeedServiceAddWebhook, `{"url":"`+receiver.URL+`"}`, http.StatusOK)
	if err := json.Unmarshal([]byte(response), &added); err != nil {
		t.Fatal(err)
	}
	webhook := `{"webhook":"` + added.Webhook.ID + `"}`

	if got := callWith(own.Token, apipath.FeedServiceTestWebhook, webhook, http.StatusOK); !strings.Contains(got, "204") {
		t.Errorf("TestWebhook = %s, want the receiver's 204", got)
	}
	list := callWith(own.Token, apipath.FeedServiceListSubscriptions, `{}`, http.StatusOK)
	if !strings.Contains(list, added.Webhook.ID) || strings.Contains(list, other.Subscription.ID) || strings.Contains(list, "Associazione") {
		t.Errorf("ListSubscriptions = %s, want only the own subscription, without its label", list)
	}

	foreign := `{"subscription":"` + own.Subscription.ID + `","url":"` + receiver.URL + `"}`
	callWith(other.Token, apipath.FeedServiceAddWebhook, foreign, http.StatusNotFound)
	callWith(other.Token, apipath.FeedServiceEndWebhook, webhook, http.StatusNotFound)
	callWith(own.Token, apipath.FeedServiceAddWebhook, `{"url":"ftp://127.0.0.1/"}`, http.StatusBadRequest)
	callWith(own.Token, apipath.FeedServiceCreateSubscription, `{}`, http.StatusUnauthorized)
	callWith(own.Token, apipath.FeedServiceEndWebhook, webhook, http.StatusOK)

	server.CallJSON(apipath.FeedServiceRevokeSubscription, `{"subscription":"`+own.Subscription.ID+`"}`, &struct{}{})
	callWith(own.Token, apipath.FeedServiceAddWebhook, `{"url":"`+receiver.URL+`"}`, http.StatusForbidden)
}
