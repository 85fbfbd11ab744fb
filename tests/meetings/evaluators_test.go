package meetings

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

var (
	decisionField    = regexp.MustCompile(`name="decision" value="([^"]+)"`)
	participantNames = []string{"Ada", "Bruno", "Carla", "Giulia"}
)

// An evaluator judges decisions before reading how Tavolo judged them, and then compares. A second evaluator who
// opens the same address judges the same sample.
func TestCoding_HidesRolesUntilFinished(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	eva, ugo := giulia.Evaluator("Eva"), giulia.Evaluator("Ugo")

	start := "/w/" + DSM + "/coding"
	giulia.Server.Browser().ExpectPage(start, nil, http.StatusUnauthorized)
	eva.ExpectPage(start, url.Values{
		"do": {"begin"}, "n": {"0"}, "who": {"users:strict"},
	}, http.StatusUnprocessableEntity)

	body, sample, status := "", "", 0
	Until(t, "the record of a moment ago, from which a sample is drawn, has the examples", func() bool {
		time.Sleep(PollPause)
		body, sample, status = eva.Page(start, url.Values{"do": {"begin"}, "n": {"3"}, "who": {"users:strict"}})
		return strings.Contains(body, "Decision 1 of 3")
	})

	if status != http.StatusOK || !strings.Contains(sample, "seed=") {
		t.Fatalf("the coding began with %d at %s, want 200 and a seed in the address:\n%s", status, sample, body)
	}

	var reasons []string // the sentence for every reason
	for _, code := range catalogue.Pages.Codes("en") {
		if strings.HasPrefix(code, "page/part-they-") {
			reasons = append(reasons, catalogue.Pages.Say("en", code))
		}
	}

	judge := func(who *Browser, body, role string) (decisions []string) {
		for range 3 {
			found := decisionField.FindStringSubmatch(body)
			if found == nil {
				t.Fatalf("nothing to judge in\n%s", body)
			}

			text := html.UnescapeString(body)
			for _, word := range slices.Concat(reasons, participantNames) {
				if len(word) > 2 && strings.Contains(text, word) {
					t.Errorf("the page to judge reveals %q", word)
				}
			}

			decisions = append(decisions, found[1])
			body, _, _ = who.Page(sample, url.Values{
				"do": {"judge"}, "decision": {found[1]}, "role": {role}, "reason": {"Said by <" + role + ">"},
			})
		}

		return decisions
	}

	file := strings.Replace(sample, start, "/v1/workspaces/"+DSM+"/coding.csv", 1)
	finish := url.Values{"do": {"finish"}}
	eva.ExpectPage(sample, finish, http.StatusUnprocessableEntity, `role="alert"`) // nothing is judged yet

	first := judge(eva, body, "decisive")
	if _, _, status := eva.Page(file, nil); status == http.StatusOK {
		t.Error("the file of judgements can be downloaded before the coding is finished")
	}

	eva.ExpectPage(sample, finish, http.StatusOK, "Decisions judged alike: ", "!person 2")

	body, _, _ = ugo.Page(sample, nil)
	if second := judge(ugo, body, "none"); !slices.Equal(first, second) {
		t.Errorf("Eva judged %v, Ugo %v; want the same sample", first, second)
	}
	ugo.ExpectPage(sample, finish, http.StatusOK, "You and person 2", "Said by &lt;decisive&gt;")
	body = eva.ExpectPage(file, nil, http.StatusOK)
	if strings.Count(body, "\n") != 10 || strings.Count(body, "Said by <none>") != 3 {
		t.Errorf("file of judgements:\n%s\nwant 10 lines, 3 of them with Ugo's reason", body)
	}

	eva.Page(sample, url.Values{"do": {"judge"}, "decision": {first[0]}, "role": {"none"}, "reason": {"After all"}})
	eva.ExpectPage(file, nil, http.StatusOK, "!After all") // a judgement is final after the comparison

	noa := giulia.Evaluator("Noa") // skips one decision and changes one answer
	for _, form := range []url.Values{
		{"decision": {first[0]}, "role": {"none"}, "reason": {"At first"}},
		{"decision": {first[1]}, "leave": {"1"}},
		{"decision": {first[2]}, "role": {"none"}, "reason": {"Silent"}},
		{"decision": {first[0]}, "role": {"decisive"}, "reason": {"On second thoughts"}},
	} {
		form.Set("do", "judge")
		noa.ExpectPage(sample, form, http.StatusOK)
	}

	body = noa.ExpectPage(sample, finish, http.StatusOK, "! of 3.")
	if !regexp.MustCompile(`judged alike: \d of 2\.`).MatchString(body) {
		t.Errorf("comparison:\n%s\nwant one of the 2 decisions that were not skipped", body)
	}
	noa.ExpectPage(file, nil, http.StatusOK, first[1]+",1,,,", first[0]+",1,decisive,On second thoughts,")
}

// Participants can read who evaluates their group and what each evaluator opened. Evaluators cannot read that list.
func TestReadersPageListsWhatEvaluatorsOpened(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	eva, carla := giulia.Evaluator("Eva"), server.Browser()
	carla.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Carla")

	readers := "/w/" + DSM + "/readers"
	carla.ExpectPage(readers, nil, http.StatusOK, "Eva", "Has not opened anything yet.")

	view := eva.Initiative()
	decision := view.Decisions[0]
	eva.ExpectPage("/w/"+DSM+"/d/"+decision.Id+"/page", nil, http.StatusOK)
	eva.ExpectPage("/v1/workspaces/"+DSM+"/export/decisions.csv", nil, http.StatusOK)

	watched := view.Decisions[1] // over a live connection, like pages with a script
	WatchTopic(t, eva, "decision:"+watched.Id).Until("snapshot", "")

	for name, reader := range map[string]*Browser{"participant": carla, "facilitator": giulia} {
		body := html.UnescapeString(reader.ExpectPage(readers, nil, http.StatusOK))
		text := regexp.MustCompile(`<[^>]*>`).ReplaceAllString(body, "")
		for _, want := range []string{
			decision.Question, watched.Question, "the figures", "the file decisions.csv",
			"the group " + view.Initiative.Title,
		} {
			if n := strings.Count(text, want); n != 1 {
				t.Errorf("the %s reads %q %d times, want once:\n%s", name, want, n, text)
			}
		}
	}

	eva.ExpectPage(readers, nil, http.StatusForbidden)
	server.Browser().ExpectPage(readers, nil, http.StatusUnauthorized)
}

// One invitation admits an evaluator to several departments. Only an administrator of all of them can create it, but
// an administrator of one can revoke it.
func TestInvitationAdmitsEvaluatorToSeveralDepartments(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	for _, id := range []string{"dsm-a", "dsm-b"} {
		MustCallAs[commandv1.Receipt](giulia, &commandv1.FoundWorkspace{
			Workspace: id, Name: ClearText("Department " + id), Region: "03",
		})
	}

	request := &apiv1.InviteRequest{Workspace: DSM, Also: []string{"dsm-a", "dsm-b"}, Grant: apiv1.Grant_GRANT_READ}
	made := MustCallAs[apiv1.InvitationMade](giulia, request)
	if view := MustCallAs[apiv1.InvitationView](server.Browser(),
		&apiv1.LookAtInvitationRequest{Secret: made.Secret}); view.Also != 2 {
		t.Errorf("invitation = %v, want 2 further departments", view)
	}

	eva := server.Browser()
	me := MustCallAs[apiv1.MeView](eva, &apiv1.EnterRequest{Secret: made.Secret, Name: "Eva", Id: NewID()})
	var reads []string
	for _, m := range me.Memberships {
		if m.Initiative == "" && m.Grant == apiv1.Grant_GRANT_READ {
			reads = append(reads, m.Workspace)
		}
	}

	if slices.Sort(reads); !slices.Equal(reads, []string{"dsm-a", "dsm-b", DSM}) {
		t.Errorf("Eva reads %v, want all three departments", reads)
	}

	ugo := server.Browser()
	invitation := MustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
		Workspace: "dsm-a", Grant: apiv1.Grant_GRANT_FACILITATE,
	})
	MustCallAs[apiv1.MeView](ugo, &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Ugo", Id: NewID()})

	for _, file := range []string{"decisions.csv", "findings.csv", "tavolo.xlsx"} {
		address := "/v1/export/" + file + "?departments=" + DSM + ",dsm-a"
		body := eva.ExpectPage(address, nil, http.StatusOK)
		if n := strings.Count(body, "\n"+DSM+","); file == "decisions.csv" && n != 4 {
			t.Errorf("%s has %d rows of the example, want 4: %.300s", file, n, body)
		}
		ugo.ExpectPage(address, nil, http.StatusForbidden)
	}

	for what, refused := range map[string]*apiv1.InviteRequest{
		"another's department": {Workspace: "dsm-a", Also: []string{"dsm-b"}, Grant: apiv1.Grant_GRANT_READ},
		"more than to read":    {Workspace: "dsm-a", Also: []string{"dsm-a"}, Grant: apiv1.Grant_GRANT_TAKE_PART},
	} {
		ExpectCode(t, what, ugo.Call(refused, &apiv1.InvitationMade{}), "account/grant-beyond-own")
	}

	remaining := MustCallAs[apiv1.ListInvitationsResponse](ugo,
		&apiv1.RevokeInvitationRequest{Workspace: "dsm-a", Id: made.Id})
	if slices.ContainsFunc(remaining.Invitations, func(i *apiv1.Invitation) bool { return i.Id == made.Id }) {
		t.Error("the revoked invitation is still listed")
	}
	ExpectCode(t, "after its end", server.Browser().Call(&apiv1.EnterRequest{
		Secret: made.Secret, Name: "Late", Id: NewID(),
	}, &apiv1.MeView{}), "account/invitation-ended")
}
