package meetings

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// admitListed lists a member, and lets her phone in.
func admitListed(facilitator *Browser, name string) (phone *Browser, participant string) {
	participant, phone = facilitator.AddByName(name, "user"), facilitator.Server.Browser()
	MustCallAs[apiv1.MeView](phone, &apiv1.AskBackRequest{Secret: facilitator.Invite(0).Secret, Name: name})

	list := MustCallAs[apiv1.ListArrivalsResponse](facilitator, &apiv1.ListArrivalsRequest{Workspace: DSM, Initiative: Orari})
	MustCallAs[apiv1.ConfirmReturnResponse](facilitator, &apiv1.ConfirmReturnRequest{
		Workspace: DSM, Initiative: Orari, ReturnId: list.Claims[0].ReturnId, Participant: list.Claims[0].Participant,
	})
	return phone, participant
}

func TestEndedLinkLeadsOnlyMembersIn(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	phone, elisa := admitListed(giulia, "Elisa")
	link := giulia.Invite(apiv1.Grant_GRANT_FACILITATE)
	look := &apiv1.LookAtInvitationRequest{Secret: link.Secret, RecogniseMember: true}
	if MustCallAs[apiv1.InvitationView](phone, look).Member {
		t.Error("a member passes a link that offers her more, want her to be asked")
	}

	MustCallAs[apiv1.ListInvitationsResponse](giulia,
		&apiv1.RevokeInvitationRequest{Workspace: DSM, Initiative: Orari, Id: link.Id})
	if !MustCallAs[apiv1.InvitationView](phone, look).Member {
		t.Error("a member does not pass an ended link")
	}

	giulia.SendAll(&commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: elisa, Reason: ClearText("Moved.")})
	for who, browser := range map[string]*Browser{"stranger": server.Browser(), "former member": phone} {
		ExpectCode(t, who, browser.Call(look, &apiv1.InvitationView{}), "account/invitation-ended")
	}
}

func TestUseRenewsTheCookie(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)

	for path, method := range map[string]string{peopleAddress: "GET", apipath.AccountServiceGetMe: "POST"} {
		response, _ := MustSend(t, giulia.Client, method, server.URL()+path, "{}",
			"Origin", server.URL(), "Content-Type", "application/json")
		ExpectTexts(t, "cookies of "+path, fmt.Sprint(response.Header["Set-Cookie"]), "tavolo-device=", "Max-Age=34560000")
	}
}

func TestFounderKeepsNothingAfterAHandover(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	link := giulia.Invite(0)
	founder := giulia.Enter(link.Secret, "").Account
	phone, elisa := admitListed(giulia, "Elisa")
	spare := MustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{Workspace: DSM, Grant: apiv1.Grant_GRANT_ADMINISTER})
	for name, maker := range map[string]*Browser{"hers": giulia, "the operator's": server.Operator()} {
		MustCallAs[apiv1.CreateTokenResponse](maker, &apiv1.CreateTokenRequest{
			Workspace: DSM, Name: name, Right: apiv1.TokenRight_TOKEN_RIGHT_FIGURES,
			ExpiresAt: timestamppb.New(testclock.Now().Add(time.Hour)),
		})
	}

	page := peopleAddress + "/" + elisa + "/handover"
	giulia.ExpectPage(page, url.Values{"administration": {"on"}}, http.StatusUnprocessableEntity)
	giulia.ExpectPage(page, url.Values{"giver": {"leave"}, "administration": {"on"}, "end-invitations": {"on"}}, http.StatusOK)
	forHer := &apiv1.HandOverRequest{Workspace: DSM, Initiative: Orari, Successor: elisa, Giver: founder, Administration: true}
	ExpectCode(t, "handover in another's name", phone.Call(forHer, &apiv1.HandOverResponse{}), "gateway/not-permitted")
	phone.ExpectPage(peopleAddress, nil, http.StatusOK, "can still open the group")
	MustCallAs[apiv1.MeView](phone, &apiv1.AnswerHandoverRequest{Giver: phone.Me().Handover.GetGiver(), Accept: true})
	phone.ExpectPage(peopleAddress, nil, http.StatusOK, "!can still open the group")

	if me := giulia.Me(); me.Administers || len(me.Memberships) > 0 {
		t.Errorf("founder = %v, want no right", me)
	}
	for _, secret := range []string{link.Secret, spare.Secret} {
		entry := &apiv1.EnterRequest{Secret: secret, Name: "Lia", Id: NewID()}
		ExpectCode(t, "her invitation", server.Browser().Call(entry, &apiv1.MeView{}), "account/invitation-ended")
	}
	for _, token := range MustCallAs[apiv1.ListTokensResponse](phone, &apiv1.ListTokensRequest{Workspace: DSM}).Tokens {
		if got, want := token.WithdrawnAt != nil, token.Name == "hers"; got != want {
			t.Errorf("token %q withdrawn = %t, want %t", token.Name, got, want)
		}
	}
}

func TestRightsChangeOnThePeoplesPages(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	phone, elisa := admitListed(giulia, "Elisa")
	reader := server.Browser()
	account := reader.Enter(giulia.Invite(apiv1.Grant_GRANT_READ).Secret, "Rita").Account

	giulia.ExpectPage(peopleAddress+"/"+elisa+"/facilitate", url.Values{"facilitates": {"yes"}}, http.StatusOK)
	phone.ExpectPage(peopleAddress+"/readers", url.Values{account: {"nothing"}}, http.StatusOK)
	reader.ExpectPage(peopleAddress, nil, http.StatusForbidden)

	giulia.ExpectPage(peopleAddress+"/"+elisa+"/facilitate", url.Values{"facilitates": {"no"}}, http.StatusOK)
	phone.ExpectPage(peopleAddress+"/readers", nil, http.StatusForbidden)
}

func TestMergedBrowsersReadOnlyTheirOwnAnswers(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	const questionnaire = Orari + ":idee"
	browsers, secret := map[string]*Browser{}, giulia.Invite(0).Secret
	browsers["admitted"], _ = admitListed(giulia, "Elisa")
	for _, name := range []string{"first", "second", "third"} {
		browsers[name] = server.Browser()
		browsers[name].Enter(secret, name)
	}
	giulia.SendAll(&commandv1.OpenQuestionnaire{
		Workspace: DSM, Questionnaire: questionnaire, Title: ClearText("Idee"), ClosesAt: timestamppb.New(testclock.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{DraftQuestion(KindText, 0)},
	})

	var sequence uint64
	seat := func(name string) string { return browsers[name].Me().Memberships[0].Participant }
	answer := func(name string) {
		sequence = MustCallAs[commandv1.Receipt](browsers[name], &commandv1.SubmitAnswers{
			Workspace: DSM, Questionnaire: questionnaire, Respondent: seat(name),
			Answers: []*commandv1.GivenAnswer{{Question: "q1", By: seat(name), Text: ClearText("idea-" + name)}},
		}).Sequence
	}
	withoutDrafts := func(browser *Browser) *Browser {
		client, root := NewPhone(), MustURL(t, server)
		client.Jar.SetCookies(root, browser.Client.Jar.Cookies(root))
		return &Browser{Server: server, Client: client}
	}
	expectAnswer := func(reader, author string) {
		t.Helper()
		address := fmt.Sprintf("/ask/%s/%s?at=%d", DSM, questionnaire, sequence)
		tab := withoutDrafts(browsers[reader]).OpenTab(address)
		if len(tab.All("button", "value", "change")) > 0 {
			tab.Do("change")
		}
		page := strings.Join(tab.Values("q1"), "")
		for name := range browsers {
			if got := strings.Contains(page, "idea-"+name); got != (name == author) {
				t.Errorf("%s reads the answer of %s: %t, want %t", reader, name, got, !got)
			}
		}
	}

	for name := range browsers {
		answer(name)
	}
	for earlier, later := range map[string]string{"first": "second", "admitted": "third"} {
		MustCallAs[apiv1.MergeSeatsResponse](giulia,
			&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: seat(earlier), With: seat(later)})
		expectAnswer(earlier, earlier)
		expectAnswer(later, later)

		answer(later)
		expectAnswer(earlier, "")
		expectAnswer(later, later)
	}
}
