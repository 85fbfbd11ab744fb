package meetings

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/followup"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const groupPages = "/w/" + DSM + "/i/" + Orari

func TestFormerMemberWithdrawsHerConsents(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	ada, marta := e.devices["Ada"], e.devices["Marta"]
	e.send(marta, takeNotes("Ada propone il lago."), &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	e.send(ada, &commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"]})
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "Ada", "propone il lago")

	ada.ExpectPage(groupPages+"/membership?lang=en", nil, http.StatusOK, groupPages+"/consents")
	ada.ExpectPage(groupPages+"/consents", url.Values{"command": {NewID()}}, http.StatusUnprocessableEntity)
	ada.ExpectPage(groupPages+"/consents",
		url.Values{"command": {NewID()}, "name_in_minutes": {"on"}, "words_in_minutes": {"on"}}, http.StatusOK)
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "!Ada", "!propone il lago")

	if source := FindParticipant(e.operator.Initiative(), e.ids["Ada"]).ConsentSources["name_in_minutes"]; !source.Own {
		t.Errorf("the refusal is recorded as %v, want her own, which no facilitator can replace", source)
	}
	if _, path, _ := e.devices["Mino"].Page(groupPages+"/consents", nil); path != "/me" {
		t.Errorf("a member is led to %s, want her profile", path)
	}
}

func TestTopicOutlastsAMerge(t *testing.T) {
	t.Parallel()

	const topic = Orari + ":orto"
	for _, proposer := range []string{"Ada", "Mino"} {
		e := announceNotedMeeting(t, notedOptions(), nil)
		e.send(e.devices[proposer],
			&commandv1.ProposeItem{Workspace: DSM, Item: topic, Title: ClearText("Un orto"), ProposedBy: e.ids[proposer]})
		MustCallAs[apiv1.MergeSeatsResponse](e.devices["Marta"],
			&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: e.ids["Mino"], With: e.ids["Ada"]})
		Until(t, "the accounts know of the merge", func() bool { return e.devices["Mino"].Me().Memberships[0].Second != "" })

		// Neither has agreed to the merge, so neither reads the other's consents.
		for name, other := range map[string]string{"Ada": "Mino", "Mino": "Ada"} {
			download := e.devices[name].ExpectPage("/me/data.json", nil, http.StatusOK, "Un orto")
			if got := strings.Count(download, `"participant_enrolled"`); got != 1 {
				t.Errorf("%s's download has %d enrolments, want none of %s's", name, got, other)
			}
		}
		e.send(e.devices["Mino"], &commandv1.WithdrawItem{Workspace: DSM, Item: topic})
	}
}

func TestRefusedWordsAreGoneFromThePast(t *testing.T) {
	t.Parallel()

	const objection = "Mi fa paura."
	e, id := openNotedMeeting(t), agreementID(0)
	ada, mino := e.devices["Ada"], e.devices["Mino"]
	e.send(e.devices["Marta"],
		&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Andiamo al lago?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: id})
	e.send(ada, &commandv1.RecordAct{Workspace: DSM, Decision: id, Reason: ClearText(objection), Act: &eventv1.ActRecorded{
		Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, By: e.ids["Ada"], Objector: e.ids["Ada"],
	}})

	then := MustCallAs[apiv1.ListRolesResponse](mino, &apiv1.ListRolesRequest{Workspace: DSM, Session: notedSession}).KnownAt
	isQuoted := func(knownAt *timestamppb.Timestamp) bool {
		view := MustCallAs[apiv1.DecisionView](mino, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: id, KnownAt: knownAt})
		return strings.Contains(view.String(), objection)
	}
	if !isQuoted(then) {
		t.Fatal("before her refusal, a query about the past lacks her objection")
	}

	e.send(ada, &commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"],
		Consents: []*eventv1.ConsentStated{{Participant: e.ids["Ada"], Consent: "words_in_minutes", Version: 3}}})
	if today, past := isQuoted(nil), isQuoted(then); today || past {
		t.Errorf("after her refusal, a member reads her objection today: %t, and in the past: %t", today, past)
	}
}

func TestDownloadOutlastsAnotherMembersErasure(t *testing.T) {
	t.Parallel()

	const text = Orari + ":regole"
	e := openNotedMeeting(t)
	e.send(e.devices["Marta"], &commandv1.CreateJointDocument{Workspace: DSM, Jointdocument: text, Title: ClearText("Regole")})
	e.send(e.devices["Ada"],
		&commandv1.WritePassage{Workspace: DSM, Jointdocument: text, By: e.ids["Ada"], Text: ClearText("Olga annaffia l'orto.")})
	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Olga"], Reason: "Chiesto", AtOnce: true,
	})
	Until(t, "Olga is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids["Olga"]).Forgotten })

	for _, address := range []string{"/me/data.html", "/me/data.json"} {
		e.devices["Ada"].ExpectPage(address, nil, http.StatusOK, "annaffia", "!Olga")
	}
}

func TestAgreementAskedAgainIsNoReversal(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agree(0)
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	e.answer(0, false, "Ada")
	e.openNextMeeting(1)
	e.send(e.devices["Marta"], &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: agreementID(0), InSession: marchSession, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_ASKED_AGAIN,
	})

	for _, page := range []string{"/w/" + DSM + "/d/" + agreementID(0), groupPages + "/people/" + e.ids["Ada"] + "/year"} {
		e.devices["Ada"].ExpectPage(page+"?lang=en", nil, http.StatusOK,
			"Agreement in doubt", "Asked again", "the group was asked again",
			"!Questioned", "!decided otherwise", "!changed the decision", "!Decisive")
	}

	list := MustCallAs[apiv1.ListGroupDecisionsResponse](e.devices["Ada"], &apiv1.ListGroupDecisionsRequest{Workspace: DSM, Initiative: Orari})
	if first := list.Decisions[len(list.Decisions)-1]; !first.AskedAgain || first.GroupRole != "decisive" {
		t.Errorf("the list has %v, want it asked again, with its role as it was", first)
	}
	e.devices["Ada"].ExpectPage(groupPages+"/decisions?lang=en", nil, http.StatusOK, ">Agreement in doubt<")
}

func TestDisputeSaysThatRefusedWordsAreNotRead(t *testing.T) {
	t.Parallel()

	const unread = "administrators can read what you write"
	e, page := openNotedMeeting(t), "/w/"+DSM+"/d/"+agreementID(0)
	ada, mino := e.devices["Ada"], e.devices["Mino"]
	e.agree(0)
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	e.send(ada, &commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"],
		Consents: []*eventv1.ConsentStated{{Participant: e.ids["Ada"], Consent: "words_in_minutes"}}})

	for _, form := range []string{notedMinutes + "/wrong?lang=en", page + "/change?lang=en"} {
		ada.ExpectPage(form, nil, http.StatusOK, unread)
		mino.ExpectPage(form, nil, http.StatusOK, "!"+unread, "read what you write at once")
	}

	e.send(ada, &commandv1.ContestMinutes{Workspace: DSM, Decision: agreementID(0), By: e.ids["Ada"], Text: ClearText("Avevo paura.")})
	mino.ExpectPage(page+"?lang=en", nil, http.StatusOK, "Words not reported", "!Avevo paura")

	// A settlement is read in spite of a refusal, because the other person has to answer it.
	marta := e.devices["Marta"]
	e.send(marta, &commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: e.ids["Marta"],
		Consents: []*eventv1.ConsentStated{{Participant: e.ids["Marta"], Consent: "words_in_minutes"}}})
	e.send(marta, &commandv1.SettleDispute{Workspace: DSM, Decision: agreementID(0), By: e.ids["Marta"],
		ContestedBy: e.ids["Ada"], Text: ClearText("Ne riparliamo.")})
	ada.ExpectPage(page+"?lang=en", nil, http.StatusOK, "Ne riparliamo.")

	e.send(ada, &commandv1.AnswerSettlement{Workspace: DSM, Decision: agreementID(0), By: e.ids["Ada"], Agreed: true,
		Text: ClearText("Ora va meglio.")})
	view := MustCallAs[apiv1.DecisionView](mino, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: agreementID(0)})
	file := MustCallAs[apiv1.ExportMinutesResponse](marta, &apiv1.ExportMinutesRequest{Workspace: DSM, Session: notedSession})
	ExpectTexts(t, "the decision and the minutes file", view.String()+string(file.File), "!Ne riparliamo", "!Ora va meglio")
	e.send(marta, &apiv1.ImportMinutesRequest{File: file.File})
}

func TestDoubtAndDenialHaveNoAddressOfTheirOwn(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agree(0)
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	e.send(e.devices["Marta"],
		&commandv1.RecordFollowUp{Workspace: DSM, Decision: agreementID(0), Step: followup.StepDone})

	var tab *Tab
	expectAt := func(address, text string) {
		t.Helper()
		if tab.Expect(text); tab.Address.RequestURI() != address {
			t.Errorf("%q is at %s, want %s", text, tab.Address, address)
		}
	}

	decision := "/w/" + DSM + "/d/" + agreementID(0)
	for _, page := range []string{decision, decision + "/page"} {
		tab = e.devices["Ada"].OpenTab(page)
		tab.Press(tab.First("button", "name", "seen", "value", "no"))
		expectAt(page, "Hai detto")
		tab.Press(tab.First("button", "value", "undo"))
		expectAt(page, "attuata davvero")
	}

	tab = e.devices["Ada"].OpenTab(notedMinutes)
	tab.Do("ask-which")
	SetAttribute(tab.First("input", "name", "denied"), "checked", "", true)
	tab.Do("deny")
	expectAt(notedMinutes, "Hai risposto")
}

func TestSomethingWrongOffersWhatSheCanDoNow(t *testing.T) {
	t.Parallel()

	const wrong = notedMinutes + "/wrong?lang=en"
	const secret, keepOut, words, contest = "did not happen as the minutes say", "out of all minutes", "Correct your words", "contest a decision"
	e := openNotedMeeting(t)
	ada, mino, marta := e.devices["Ada"], e.devices["Mino"], e.devices["Marta"]
	e.agree(0)
	e.send(marta, &commandv1.SetCurrentItem{Workspace: DSM, Session: notedSession, Item: tripItem},
		&commandv1.RecordContributions{Workspace: DSM, Session: notedSession, Item: tripItem, Contributions: []*commandv1.Contribution{
			{By: e.ids["Ada"], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Seconds: 30},
			{By: e.ids["Mino"], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText("Al lago.")},
		}}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	ada.ExpectPage(notedMinutes+"?lang=en", nil, http.StatusOK, "Is something wrong?", "Is that how it went?", "!"+words)
	ada.ExpectPage(wrong, nil, http.StatusOK, secret, keepOut, "!"+words, contest, agreementID(0)+"/change")
	mino.ExpectPage(wrong, nil, http.StatusOK, words)

	refusal := func(code string) *eventv1.ConsentStated {
		return &eventv1.ConsentStated{Participant: e.ids["Ada"], Consent: code}
	}
	e.send(ada, &commandv1.ContestMinutes{Workspace: DSM, Decision: agreementID(0), By: e.ids["Ada"], Text: ClearText("No.")},
		&commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"],
			Consents: []*eventv1.ConsentStated{refusal("name_in_minutes"), refusal("words_in_minutes")}})
	ada.ExpectPage(wrong, nil, http.StatusOK, "!"+keepOut, "!"+contest, "leave that paragraph out", "another mistake")
}

func TestOwnWordsOutlastAMerge(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	ada, marta := e.devices["Ada"], e.devices["Marta"]
	e.send(marta, &commandv1.SetCurrentItem{Workspace: DSM, Session: notedSession, Item: tripItem},
		&commandv1.RecordContributions{Workspace: DSM, Session: notedSession, Item: tripItem, Contributions: []*commandv1.Contribution{
			{By: e.ids["Mino"], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText("Al lago.")},
		}})
	ada.ExpectPage("/me/words", nil, http.StatusOK, "!"+notedSession+"/words")

	MustCallAs[apiv1.MergeSeatsResponse](marta,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: e.ids["Mino"], With: e.ids["Ada"]})
	ada.ExpectPage("/me/words", nil, http.StatusOK, notedSession+"/words")
}

func TestOwnYearOpensOnHerLatestDecisions(t *testing.T) {
	t.Parallel()

	e := announceNotedMeeting(t, notedOptions(), nil)
	lastYear := strings.ReplaceAll(wrongYear, "2026-03-05", "2025-03-05")
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "vecchio.yaml", File: []byte(lastYear)})
	members := e.operator.Initiative().Participants
	lia := members[slices.IndexFunc(members, func(p *apiv1.ParticipantView) bool { return p.Name == "Lia" })].Participant
	e.send(e.operator, &commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":orto", Title: ClearText("Un orto"), ProposedBy: lia})

	// Her proposal is of this year, and still waits. Mino joined after the latest decision.
	e.devices["Marta"].ExpectPage(groupPages+"/people/"+lia+"/year?lang=en", nil, http.StatusOK,
		"in 2025", "Si cammina il sabato.", "1 decision of 1", "Un orto")
	e.devices["Ada"].ExpectPage(groupPages+"/answers?lang=en", nil, http.StatusOK, "Year 2025", "Si cammina il sabato.")
	e.devices["Mino"].ExpectPage(groupPages+"/people/"+e.ids["Mino"]+"/year?lang=en", nil, http.StatusOK, "Your role in 2026")
}
