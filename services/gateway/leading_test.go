package gateway_test

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// A temporary leader leads only that session, and can change nothing that outlasts it.
func TestWhoLeadsOneMeetingLeadsThatOne(t *testing.T) {
	t.Parallel()

	h := open(t)
	leads := []string{"orari:s"}

	h.respond("leads", func(q proto.Message) (proto.Message, error) {
		if q := q.(*apiv1.LeadsRequest); q.Participant != "me" || q.Initiative != "orari" {
			return &apiv1.LeadsResponse{}, nil
		}
		return &apiv1.LeadsResponse{Sessions: leads}, nil
	})

	anna := h.signIn("anna", in(takePart, "me"))
	for _, c := range []struct{ method, body, code string }{
		{"SessionService/SetCurrentItem", `{"workspace":"dsm","session":"orari:s","item":"orari:i"}`, ""},
		{"SessionService/CloseSession", `{"workspace":"dsm","session":"orari:s"}`, ""},
		{"SessionService/SeatParticipants", `{"workspace":"dsm","session":"orari:s","seats":[{"participant":"other"}]}`, ""},
		{"ItemService/GiveFloor", `{"workspace":"dsm","item":"orari:i","session":"orari:s","participant":"other"}`, ""},
		{"ItemService/AdmitItem", `{"workspace":"dsm","item":"orari:i","reason":{"clear":"R"}}`, ""},
		{"DecisionService/OpenVoting", `{"workspace":"dsm","decision":"orari:s:d"}`, ""},
		{"DecisionService/CloseVoting", `{"workspace":"dsm","decision":"orari:s:d"}`, ""},
		{"DecisionService/CancelVoting", `{"workspace":"dsm","decision":"orari:s:d","reason":{"clear":"R"}}`, ""},
		{"DecisionService/StrikeDecision", `{"workspace":"dsm","decision":"orari:s:d"}`, ""},
		{"SessionService/TakeBackOpening", `{"workspace":"dsm","session":"orari:s"}`, ""},

		{"SessionService/SetCurrentItem", `{"workspace":"dsm","session":"orari:t","item":"orari:i"}`, "gateway/not-permitted"},
		{"DecisionService/OpenVoting", `{"workspace":"dsm","decision":"orari:t:d"}`, "gateway/not-permitted"},
		{"DecisionService/OpenVoting", `{"workspace":"dsm","decision":"altro:s:d"}`, "gateway/not-permitted"},
		{"SessionService/SetAgenda", `{"workspace":"dsm","session":"orari:s","items":["altro:i"]}`, "gateway/not-permitted"},
		{"SessionService/PrepareSession", `{"workspace":"dsm","session":"orari:s"}`, "gateway/not-permitted"},
		{"SessionService/CorrectSession", `{"workspace":"dsm","session":"orari:s"}`, "gateway/not-permitted"},
		{"ItemService/RefuseItem", `{"workspace":"dsm","item":"orari:i","reason":{"clear":"R"}}`, "gateway/not-permitted"},
		{"DecisionService/StrikeDecision", `{"workspace":"dsm","decision":"orari:s:d","reason":{"clear":"R"}}`, "gateway/not-permitted"},
		{"InitiativeService/DescribeInitiative", `{"workspace":"dsm","initiative":"orari"}`, "gateway/not-permitted"},
		{"AccountService/Invite", `{"workspace":"dsm","initiative":"orari"}`, "gateway/not-permitted"},
		{"AccountService/Invite", `{"workspace":"dsm","initiative":"orari","session":"orari:t"}`, "gateway/not-permitted"},
		{"AccountService/Invite", `{"workspace":"dsm","initiative":"orari","session":"orari:s","grant":"GRANT_FACILITATE"}`, "gateway/not-permitted"},
		{"AccountService/SetGrant", `{"workspace":"dsm","initiative":"orari","account":"a","grant":"GRANT_FACILITATE"}`, "gateway/not-permitted"},
	} {
		before := len(h.commands)
		if r := h.post(c.method, c.body, anna...); r.header.Get("Tavolo-Code") != c.code {
			t.Errorf("%s %s: %d %s, want %q", c.method, c.body, r.status, r.body, c.code)
		} else if c.code == "" {
			if actor := h.commands[before].Commands[0].Actor; actor.Participant != "me" || actor.Capacity != eventv1.Capacity_CAPACITY_FACILITATOR {
				t.Errorf("%s is recorded as by %v", c.method, actor)
			}
		}
	}

	leads = nil // the lead was withdrawn
	if r := h.post("SessionService/CloseSession", `{"workspace":"dsm","session":"orari:s"}`, anna...); code(t, r) != "gateway/not-permitted" {
		t.Errorf("after it was taken back: %d %s", r.status, r.body)
	}
}

// Neither facilitators nor programs of the operator may ask or agree for another person.
func TestNobodyAsksToLeadForAnotherPerson(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.respond("grants", func(proto.Message) (proto.Message, error) {
		return &apiv1.ListGrantsResponse{Grants: []*apiv1.GrantLine{{Account: "account-giulia", Participant: "giulia", Grant: facilitate}, {Account: "account-anna", Participant: "me", Grant: takePart}}}, nil
	})

	anna, giulia := h.signIn("anna", in(takePart, "me")), h.signIn("giulia", in(facilitate, "giulia"))
	for _, c := range []struct {
		name, method, who, code string
		as                      []string
	}{
		{"anna for herself", "AskToLead", "me", "", anna},
		{"anna for another", "AskToLead", "other", "gateway/for-oneself", anna},
		{"who can lead anyway", "AskToLead", "giulia", "session/leads-already", giulia},
		{"giulia for anna", "AskToLead", "me", "gateway/for-oneself", giulia},
		{"anna agrees", "AgreeToLead", "me", "", anna},
		{"anna agrees for another", "AgreeToLead", "other", "gateway/for-oneself", anna},
		{"giulia agrees for anna", "AgreeToLead", "me", "gateway/for-oneself", giulia},
		{"the operator agrees for anna", "AgreeToLead", "me", "gateway/for-oneself", nil},
	} {
		before := len(h.commands)
		more := map[string]string{"AskToLead": `"canLead":["forged"]`, "AgreeToLead": `"with":"x"`}[c.method]
		r := h.post("SessionService/"+c.method, fmt.Sprintf(`{"workspace":"dsm","session":"orari:s","participant":"%s",%s}`, c.who, more), c.as...)
		if got := r.header.Get("Tavolo-Code"); got != c.code {
			t.Errorf("%s: %d %s, want %q", c.name, r.status, r.body, c.code)
		}

		if c.code == "" && c.method == "AskToLead" {
			if got := h.commands[before].Commands[0].GetAskToLead().CanLead; !slices.Equal(got, []string{"giulia"}) {
				t.Errorf("who can lead is %v", got)
			}
		}
	}
}

// A leader is present if they led recently and have the session open. If their
// device is disconnected, others can ask for the lead.
func TestNobodyAsksToLeadWhileSomebodyDoes(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.respond("grants", func(proto.Message) (proto.Message, error) {
		return &apiv1.ListGrantsResponse{Grants: []*apiv1.GrantLine{{Account: "account-giulia", Participant: "giulia", Grant: facilitate}}}, nil
	})

	h.session("S", 1)
	anna, giulia := h.signIn("anna", in(takePart, "me")), h.signIn("giulia", in(facilitate, "giulia"))

	asks := func() string {
		return h.post("SessionService/AskToLead", `{"workspace":"dsm","session":"orari:s","participant":"me"}`, anna...).header.Get("Tavolo-Code")
	}

	room := h.dial(giulia...)
	room.subscribe("session:orari:s")
	room.nextMessage()

	if got := asks(); got != "" {
		t.Errorf("she looks on and has led nothing: %q", got)
	}
	if r := h.post("SessionService/SetCurrentItem", `{"workspace":"dsm","session":"orari:s","item":"orari:i"}`, giulia...); r.status != 200 {
		t.Fatalf("%d %s", r.status, r.body)
	}
	if got := asks(); got != "session/leader-here" {
		t.Errorf("she leads: %q", got)
	}

	_ = room.conn.Close()
	for got := asks(); got != ""; got = asks() { // until the gateway notices the disconnect
		if got != "session/leader-here" {
			t.Fatalf("her phone is away: %q", got)
		}
	}
}

func TestRecoveryPhrase_IsParsedHashedAndRateLimited(t *testing.T) {
	t.Parallel()

	h := open(t)
	var heard [][]byte

	h.respond("come_back", func(q proto.Message) (proto.Message, error) {
		heard = append(heard, q.(*peoplev1.ComeBackRequest).Secret)
		return nil, decider.Refuse("account/words-unknown")
	})

	for i, c := range []struct{ words, code string }{
		{"mela fiume", "account/words-number"}, {"mela fiume xxxx sole libro amico", "account/word-unknown"},
		{"mela fiume tavolo stella libro amico", "account/words-unknown"}, {"back-MELA-river-tavlo-star-libro-amico", "account/words-unknown"},
	} {
		if r := h.post("AccountService/ComeBack", fmt.Sprintf(
			`{"words":"%s"}`, c.words,
		), anonymous...); code(t, r) != c.code {
			t.Errorf("%d: %d %s, want %s", i, r.status, r.body, c.code)
		}
	}

	if len(heard) != 2 || string(heard[0]) != string(heard[1]) || len(heard[0]) != 32 {
		t.Errorf("people heard %x", heard)
	}

	for range 8 {
		h.post("AccountService/ComeBack", `{"words":"mela fiume tavolo stella libro amico"}`, anonymous...)
	}

	if r := h.post("AccountService/ComeBack", `{"words":"mela fiume tavolo stella libro amico"}`, anonymous...); code(t, r) != "account/too-many-tries" || len(heard) != 10 {
		t.Errorf("after ten wrong ones: %d %s; people heard %d", r.status, r.body, len(heard))
	}
}

// A confirmation is recorded before it takes effect, and not at all if the people service refuses it.
func TestConfirmReturn_RecordsBeforeSigningIn(t *testing.T) {
	t.Parallel()

	h := open(t)
	giulia := h.signIn("giulia", in(facilitate, "giulia"))
	body := `{"workspace":"dsm","initiative":"orari","returnId":"device","participant":"me"}`
	var seen []string
	refuse := false

	h.respond("confirm", func(q proto.Message) (proto.Message, error) {
		seen = append(seen, fmt.Sprintf("look %v after %d", q.(*peoplev1.ConfirmRequest).OnlyLook, len(h.commands)))
		if refuse {
			return nil, decider.Refuse("account/back-beyond-own")
		}
		return &peoplev1.ConfirmResponse{}, nil
	})

	if r := h.post("AccountService/ConfirmReturn", body, giulia...); r.status != 200 {
		t.Fatalf("%d %s", r.status, r.body)
	}
	if want := []string{"look true after 0", "look false after 1"}; !slices.Equal(seen, want) {
		t.Errorf("%v, want %v", seen, want)
	}
	if c := h.commands[0].Commands[0]; !proto.Equal(c.GetConfirmPerson(), &commandv1.ConfirmPerson{Workspace: "dsm", Initiative: "orari", Participant: "me"}) || c.Actor.Participant != "giulia" {
		t.Errorf("recorded is %v", c)
	}

	refuse = true
	if r := h.post("AccountService/ConfirmReturn", body, giulia...); code(t, r) != "account/back-beyond-own" || len(h.commands) != 1 {
		t.Errorf("%d %s, %d commands", r.status, r.body, len(h.commands))
	}
}

// A device that a leader confirmed must not change votes cast on the person's own devices.
func TestADeviceThatWasLetInLeavesOwnVotesAlone(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.respond("get_decision", func(proto.Message) (proto.Message, error) {
		return &apiv1.DecisionView{Ballots: []*eventv1.BallotCast{{Participant: "me"}, {Participant: "other", EnteredBy: "giulia"}}}, nil
	})

	for name, want := range map[string]string{"me": "gateway/voted-elsewhere", "other": "", "third": ""} {
		anna := h.signIn(name, in(takePart, name))
		h.mu.Lock()
		for _, who := range h.devices {
			who.LetIn = true
		}
		h.mu.Unlock()
		r := h.post("DecisionService/CastBallots", fmt.Sprintf(`{"workspace":"dsm","decision":"orari:s:d","ballots":[{"participant":"%s","choice":"CHOICE_FOR"}]}`, name), anna...)
		if got := r.header.Get("Tavolo-Code"); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

// A temporary leader can invite people to take part in the session, for one day.
func TestTemporaryLeaderMayInviteToTheSession(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.respond("leads", func(proto.Message) (proto.Message, error) {
		return &apiv1.LeadsResponse{Sessions: []string{"orari:s"}}, nil
	})

	h.respond("list_workspaces", func(proto.Message) (proto.Message, error) {
		return &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari"}}}}}, nil
	})

	h.session("S", 1)
	var asked []*peoplev1.InviteRequest

	h.respond("invite", func(q proto.Message) (proto.Message, error) {
		asked = append(asked, q.(*peoplev1.InviteRequest))
		return &peoplev1.InviteResponse{Id: "i"}, nil
	})

	for _, who := range [][]string{h.signIn("anna", in(takePart, "me")), h.signIn("giulia", in(facilitate, "giulia"))} {
		if r := h.post("AccountService/Invite", `{"workspace":"dsm","initiative":"orari","session":"orari:s"}`, who...); r.status != 200 {
			t.Fatalf("%d %s", r.status, r.body)
		}
	}

	if a, b := asked[0].Invitation, asked[1].Invitation; a.Hours != 24 || a.Grant != takePart || a.Session != "orari:s" || b.Hours != 168 {
		t.Errorf("%v; %v", a, b)
	}
}

// A leader can confirm a device as another person's, and that device must not end the person's disputes.
func TestConfirmedDeviceCannotEndDisputes(t *testing.T) {
	t.Parallel()

	h := open(t)
	anna := h.signIn("anna", in(takePart, "me"))
	for _, letIn := range []bool{true, false} {
		h.mu.Lock()
		for _, who := range h.devices {
			who.LetIn = letIn
		}

		h.mu.Unlock()

		want := map[bool]string{true: "gateway/device-new"}[letIn]
		for method, more := range map[string]string{"AnswerSettlement": `"agreed":true`, "WithdrawDispute": `"text":{}`} {
			r := h.post("DecisionService/"+method, `{"workspace":"dsm","decision":"orari:s:d","by":"me",`+more+`}`, anna...)
			if got := r.header.Get("Tavolo-Code"); got != want {
				t.Errorf("%s from a device that was let in (%v): %q, want %q", method, letIn, got, want)
			}
		}
	}
}
