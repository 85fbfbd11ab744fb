package main

import (
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// page opens a page, or submits a form to it, and follows redirects. It returns the last page and its address.
func (b *browser) page(address string, form url.Values) (body, at string, status int) {
	b.h.t.Helper()

	base := "http://" + b.h.node.Gateway.Addr()
	method, sent := http.MethodGet, io.Reader(nil)
	if form != nil {
		method, sent = http.MethodPost, strings.NewReader(form.Encode())
	}

	r, err := http.NewRequestWithContext(b.h.t.Context(), method, base+address, sent)
	if err != nil {
		b.h.t.Fatal(err)
	}

	r.Header.Set("Origin", base)
	r.Header.Set("Accept-Language", "en")

	if form != nil {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}

	response, err := b.client.Do(r)
	if err != nil {
		b.h.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()

	data, err := io.ReadAll(response.Body)
	if err != nil {
		b.h.t.Fatal(err)
	}

	return string(data), response.Request.URL.RequestURI(), response.StatusCode
}

// evaluator admits a person who may read the department but is a member of no group.
func (b *browser) evaluator(name string) *browser {
	b.h.t.Helper()
	made := do[apiv1.InvitationMade](b, "AccountService/Invite", &apiv1.InviteRequest{Workspace: dsm, Grant: apiv1.Grant_GRANT_READ})
	e := b.h.browser()
	do[apiv1.MeView](e, "AccountService/Enter", &apiv1.EnterRequest{Secret: made.Secret, Name: name, Id: newID()})
	return e
}

var (
	toJudge = regexp.MustCompile(`name="decision" value="([^"]+)"`)
	names   = []string{"Ada", "Bruno", "Carla", "Giulia"}
)

// An evaluator judges decisions before reading how Tavolo judged them, and then compares. A second evaluator who
// opens the same address judges the same sample.
func TestCoding_HidesRolesUntilFinished(t *testing.T) {
	t.Parallel()

	_, giulia := withExample(t)
	eva, ugo := giulia.evaluator("Eva"), giulia.evaluator("Ugo")

	start := "/w/" + dsm + "/coding"
	if _, _, status := giulia.h.browser().page(start, nil); status != http.StatusUnauthorized {
		t.Errorf("nobody in particular judges: %d", status)
	}
	if _, _, status := eva.page(start, url.Values{"do": {"begin"}, "n": {"0"}, "who": {"users:strict"}}); status != http.StatusUnprocessableEntity {
		t.Errorf("a sample of nothing: %d", status)
	}

	body, sample, status := "", "", 0
	// Retry: the sample uses the record of a moment ago, and this server is new.
	for ; !strings.Contains(body, "Decision 1 of 3"); time.Sleep(pollPause) {
		if t.Context().Err() != nil {
			t.Fatal(body)
		}
		body, sample, status = eva.page(start, url.Values{"do": {"begin"}, "n": {"3"}, "who": {"users:strict"}})
	}

	if status != http.StatusOK || !strings.Contains(sample, "seed=") {
		t.Fatalf("%d %s\n%s", status, sample, body)
	}

	var answers []string // the sentence for every reason
	for _, code := range catalogue.Codes("en") {
		if strings.HasPrefix(code, "reason/") {
			answers = append(answers, catalogue.Sentence(code, "en", nil))
		}
	}

	judge := func(who *browser, body, role string) (decisions []string) {
		for range 3 {
			found := toJudge.FindStringSubmatch(body)
			if found == nil {
				t.Fatalf("nothing to judge in\n%s", body)
			}

			read := html.UnescapeString(body)
			for _, answer := range slices.Concat(answers, names) {
				if len(answer) > 2 && strings.Contains(read, answer) {
					t.Errorf("whoever judges reads %q", answer)
				}
			}

			decisions = append(decisions, found[1])
			body, _, _ = who.page(sample, url.Values{"do": {"judge"}, "decision": {found[1]}, "role": {role}, "reason": {"Said by <" + role + ">"}})
		}

		return decisions
	}

	file := strings.Replace(sample, start, "/v1/workspaces/"+dsm+"/coding.csv", 1)
	if body, _, status := eva.page(sample, url.Values{"do": {"finish"}}); status != http.StatusUnprocessableEntity || !strings.Contains(body, `role="alert"`) {
		t.Errorf("finished with nothing judged: %d", status)
	}

	first := judge(eva, body, "decisive")
	if _, _, status := eva.page(file, nil); status == http.StatusOK {
		t.Error("the answers can be had before the end")
	}

	body, _, _ = eva.page(sample, url.Values{"do": {"finish"}})
	if !strings.Contains(body, "Decisions judged alike: ") || strings.Contains(body, "person 2") {
		t.Errorf("the comparison is\n%s", body)
	}

	body, _, _ = ugo.page(sample, nil)
	if second := judge(ugo, body, "none"); !slices.Equal(first, second) {
		t.Errorf("Eva judged %v, Ugo %v", first, second)
	}
	if body, _, _ = ugo.page(sample, url.Values{"do": {"finish"}}); !strings.Contains(body, "You and person 2") || !strings.Contains(body, "Said by &lt;decisive&gt;") {
		t.Errorf("Ugo does not read where Eva differs:\n%s", body)
	}
	if body, _, status = eva.page(file, nil); status != http.StatusOK || strings.Count(body, "\n") != 10 || strings.Count(body, "Said by <none>") != 3 {
		t.Errorf("%d\n%s", status, body)
	}

	if _, _, status = eva.page(sample, url.Values{"do": {"judge"}, "decision": {first[0]}, "role": {"none"}, "reason": {"After all"}}); status == http.StatusOK {
		body, _, _ = eva.page(file, nil)
		if strings.Contains(body, "After all") {
			t.Error("a judgement was changed after the comparison")
		}
	}

	noa := giulia.evaluator("Noa") // skips one decision and changes one answer
	for _, form := range []url.Values{{"decision": {first[0]}, "role": {"none"}, "reason": {"At first"}}, {"decision": {first[1]}, "leave": {"1"}}, {"decision": {first[2]}, "role": {"none"}, "reason": {"Silent"}}, {"decision": {first[0]}, "role": {"decisive"}, "reason": {"On second thoughts"}}} {
		form.Set("do", "judge")
		if body, _, status = noa.page(sample, form); status != http.StatusOK {
			t.Fatalf("%v: %d\n%s", form, status, body)
		}
	}

	if body, _, _ = noa.page(sample, url.Values{"do": {"finish"}}); !regexp.MustCompile(`judged alike: \d of 2\.`).MatchString(body) || strings.Contains(body, " of 3.") {
		t.Errorf("what was left out is compared:\n%s", body)
	}
	if body, _, _ = noa.page(file, nil); !strings.Contains(body, first[1]+",1,,,") || !strings.Contains(body, first[0]+",1,decisive,On second thoughts,") {
		t.Errorf("%s", body)
	}
}

// Participants can read who evaluates their group and what each evaluator opened. Evaluators cannot read that list.
func TestReadersPageListsWhatEvaluatorsOpened(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	eva, carla := giulia.evaluator("Eva"), h.browser()
	carla.enter(giulia.invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Carla")

	readers := "/w/" + dsm + "/readers"
	if body, _, status := carla.page(readers, nil); status != http.StatusOK || !strings.Contains(body, "Eva") || !strings.Contains(body, "Has not opened anything yet.") {
		t.Errorf("before anything was opened: %d\n%s", status, body)
	}

	view := eva.initiative()
	decision := view.Decisions[0]
	if _, _, status := eva.page("/w/"+dsm+"/d/"+decision.Id+"/page", nil); status != http.StatusOK {
		t.Fatal(status)
	}
	if _, _, status := eva.page("/v1/workspaces/"+dsm+"/export/decisions.csv", nil); status != http.StatusOK {
		t.Fatal(status)
	}

	watched := view.Decisions[1] // over a live connection, like pages with a script
	watchTopic(t, eva, "decision:"+watched.Id).until("snapshot", "")

	for name, who := range map[string]*browser{"who takes part": carla, "who leads": giulia} {
		body, _, status := who.page(readers, nil)
		for _, want := range []string{decision.Question, watched.Question, "the figures", "the file decisions.csv", "the group " + view.Initiative.Title} {
			if read := regexp.MustCompile(`<[^>]*>`).ReplaceAllString(html.UnescapeString(body), ""); status != http.StatusOK || strings.Count(read, want) != 1 {
				t.Errorf("%s: %d, %q is there %d times in\n%s", name, status, want, strings.Count(read, want), read)
			}
		}
	}

	if _, _, status := eva.page(readers, nil); status != http.StatusForbidden {
		t.Errorf("an evaluator reads the list: %d", status)
	}
	if _, _, status := h.browser().page(readers, nil); status != http.StatusUnauthorized {
		t.Errorf("anybody reads the list: %d", status)
	}
}

// One invitation admits an evaluator to several departments. Only an administrator of all of them can create it, but
// an administrator of one can revoke it.
func TestInvitationAdmitsEvaluatorToSeveralDepartments(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	for _, id := range []string{"dsm-a", "dsm-b"} {
		do[commandv1.Receipt](giulia, "WorkspaceService/FoundWorkspace", &commandv1.FoundWorkspace{Workspace: id, Name: &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "Department " + id}}, Region: "03"})
	}

	q := &apiv1.InviteRequest{Workspace: dsm, Also: []string{"dsm-a", "dsm-b"}, Grant: apiv1.Grant_GRANT_READ}
	made := do[apiv1.InvitationMade](giulia, "AccountService/Invite", q)
	if look := do[apiv1.InvitationView](h.browser(), "AccountService/LookAtInvitation", &apiv1.LookAtInvitationRequest{Secret: made.Secret}); look.Also != 2 {
		t.Errorf("%v", look)
	}

	eva := h.browser()
	me := do[apiv1.MeView](eva, "AccountService/Enter", &apiv1.EnterRequest{Secret: made.Secret, Name: "Eva", Id: newID()})
	var reads []string
	for _, m := range me.Memberships {
		if m.Initiative == "" && m.Grant == apiv1.Grant_GRANT_READ {
			reads = append(reads, m.Workspace)
		}
	}

	if slices.Sort(reads); !slices.Equal(reads, []string{"dsm-a", "dsm-b", dsm}) {
		t.Errorf("Eva reads %v", reads)
	}

	only := h.browser()
	do[apiv1.MeView](only, "AccountService/Enter", &apiv1.EnterRequest{Secret: do[apiv1.InvitationMade](giulia, "AccountService/Invite", &apiv1.InviteRequest{Workspace: "dsm-a", Grant: apiv1.Grant_GRANT_FACILITATE}).Secret, Name: "Ugo", Id: newID()})

	for _, file := range []string{"decisions.csv", "findings.csv", "tavolo.xlsx"} {
		address := "/v1/export/" + file + "?departments=" + dsm + ",dsm-a"
		if body, _, status := eva.page(address, nil); status != http.StatusOK || file == "decisions.csv" && strings.Count(body, "\n"+dsm+",") != 4 {
			t.Errorf("%s of two departments: %d %.300s", file, status, body)
		}
		if _, _, status := only.page(address, nil); status != http.StatusForbidden {
			t.Errorf("%s for whoever may read one of them: %d", file, status)
		}
	}

	for what, refused := range map[string]*apiv1.InviteRequest{
		"another's department": {Workspace: "dsm-a", Also: []string{"dsm-b"}, Grant: apiv1.Grant_GRANT_READ},
		"more than to read":    {Workspace: "dsm-a", Also: []string{"dsm-a"}, Grant: apiv1.Grant_GRANT_TAKE_PART},
	} {
		if code := only.ask("AccountService/Invite", refused, &apiv1.InvitationMade{}); code != "account/grant-beyond-own" {
			t.Errorf("%s: %q", what, code)
		}
	}

	if held := do[apiv1.ListInvitationsResponse](only, "AccountService/RevokeInvitation", &apiv1.RevokeInvitationRequest{Workspace: "dsm-a", Id: made.Id}); slices.ContainsFunc(held.Invitations, func(i *apiv1.Invitation) bool { return i.Id == made.Id }) {
		t.Error("the invitation still holds")
	}
	if code := h.browser().ask("AccountService/Enter", &apiv1.EnterRequest{Secret: made.Secret, Name: "Late", Id: newID()}, &apiv1.MeView{}); code != "account/invitation-ended" {
		t.Errorf("after its end: %q", code)
	}
}
