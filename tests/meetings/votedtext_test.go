package meetings

import (
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// holdVote opens and closes a posed decision by majority, in which Ada casts the only ballot.
func (e *notedMeeting) holdVote(decision string, ratification eventv1.Ratification, choice eventv1.Choice) {
	e.t.Helper()
	e.send(e.devices["Marta"],
		&commandv1.WriteCharter{Workspace: DSM, Decision: decision, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Ratification: ratification,
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: decision},
		&commandv1.CastBallots{Workspace: DSM, Decision: decision, Ballots: []*eventv1.BallotCast{
			{Participant: e.ids["Ada"], Choice: choice},
		}},
		&commandv1.CloseVoting{Workspace: DSM, Decision: decision})
}

// erase erases the one wording of a meeting, or of the group, that has these words.
func (e *notedMeeting) erase(session, words string) {
	e.t.Helper()
	list := MustCallAs[apiv1.ListWordingsResponse](e.operator,
		&apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: session, AtLeastSequence: e.sequence})
	found := slices.DeleteFunc(list.Wordings, func(w *apiv1.ErasableWording) bool { return !strings.Contains(w.Text, words) })
	if len(found) != 1 {
		e.t.Fatalf("wordings with %q = %v, want one", words, found)
	}
	e.send(e.operator,
		&commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Wordings: found[0].Ids, Reason: ClearText("Offende")})
}

func TestEveryReaderGetsTheVotedText(t *testing.T) {
	t.Parallel()

	const question, firstText, end = "Approviamo la proposta sugli orari?", "Apriamo alle nove.", "chiudiamo a mezzanotte"
	votedText := "Come chiede Olga, " + strings.Repeat("apriamo anche il sabato, ", 10) + end
	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true})
	e.send(marta,
		&commandv1.PoseDecision{Workspace: DSM, Decision: notedDecision, Item: tripItem, Question: ClearText(question)},
		&commandv1.AmendProposal{Workspace: DSM, Decision: notedDecision, Text: ClearText(firstText)},
		&commandv1.AmendProposal{Workspace: DSM, Decision: notedDecision, Text: ClearText(votedText)})
	e.holdVote(notedDecision, eventv1.Ratification_RATIFICATION_MERIT, eventv1.Choice_CHOICE_FOR)
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	const group, decisionPage = "/w/" + DSM + "/i/" + Orari, "/w/" + DSM + "/d/" + notedDecision + "/page"
	stranger, evaluator := e.server.Browser(), e.operator.Evaluator("Eva")
	readers := []struct {
		browser *Browser
		address string
	}{
		{marta, group + "/letter"}, {marta, group + "/decisions"},
		{stranger, "/public/feed.atom"}, {stranger, "/public/" + DSM}, {stranger, decisionPage},
		{evaluator, decisionPage}, {evaluator, "/w/" + DSM + "/audit/decisions"},
	}
	feedHas := func(text string) func() bool {
		return func() bool {
			_, feed := e.server.Get("", "/public/feed.atom")
			return strings.Contains(string(feed), text)
		}
	}

	Until(t, "the feed has the text", feedHas(end))
	for _, reader := range readers {
		reader.browser.ExpectPage(reader.address, nil, http.StatusOK, end, "!chiede Olga")
	}
	marta.ExpectPage(group+"/letter", nil, http.StatusOK, "!"+question, "!"+firstText)
	marta.ExpectPage(decisionPage, nil, http.StatusOK, question)
	if got := marta.SearchKinds("mezzanotte"); got != "decision" {
		t.Errorf("a search for the last word finds %q, want the decision", got)
	}

	e.erase(notedSession, end)
	Until(t, "the feed has lost the text", func() bool { return !feedHas(end)() })
	for _, reader := range readers {
		reader.browser.ExpectPage(reader.address, nil, http.StatusOK, "!"+end, "!"+question, "!"+firstText)
	}
}

const houseRules, houseRulesPage = Orari + ":regole", "/w/" + DSM + "/t/" + Orari + ":regole"

func (e *notedMeeting) writeHouseRules(passages ...string) {
	e.send(e.devices["Marta"], &commandv1.CreateJointDocument{Workspace: DSM, Jointdocument: houseRules, Title: ClearText("Regole")})
	for _, text := range passages {
		e.send(e.devices["Ada"],
			&commandv1.WritePassage{Workspace: DSM, Jointdocument: houseRules, By: e.ids["Ada"], Text: ClearText(text)})
	}
}

func (e *notedMeeting) bringPassage(passage uint32, item string) {
	e.send(e.devices["Ada"],
		&commandv1.TablePassage{Workspace: DSM, Jointdocument: houseRules, By: e.ids["Ada"], Passage: passage, Item: item})
}

func (e *notedMeeting) voteOnItem(decision, item string, choice eventv1.Choice) {
	e.send(e.devices["Marta"], &commandv1.PoseDecision{Workspace: DSM, Decision: decision, Item: item, Question: ClearText("Regole")})
	e.holdVote(decision, eventv1.Ratification_RATIFICATION_NONE, choice)
}

func (e *notedMeeting) publishHouseRules() {
	draft := MustCallAs[apiv1.ListJointDocumentsResponse](e.devices["Marta"],
		&apiv1.ListJointDocumentsRequest{Workspace: DSM, Jointdocument: houseRules}).Documents[0]
	e.send(e.devices["Marta"], &commandv1.PublishVersion{Workspace: DSM, Jointdocument: houseRules, Change: draft.Change})
}

func TestPublishingKeepsTheNumbersOfPassages(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.writeHouseRules("Silenzio dopo le 22", "In cucina si fuma", "Ognuno lava i piatti")
	e.bringPassage(2, tripItem)
	e.voteOnItem(notedDecision, tripItem, eventv1.Choice_CHOICE_AGAINST)
	e.publishHouseRules()

	e.devices["Ada"].ExpectPage(houseRulesPage, nil, http.StatusOK, "Passage 2", "Passage 3")
	e.devices["Ada"].ExpectPage(houseRulesPage+"/1", nil, http.StatusOK, "Passage 1", "!Passage 2", "Passage 3", "i piatti")
}

func TestALetterHasThePassagesThatWereVoted(t *testing.T) {
	t.Parallel()

	const voted, secret = "apriamo alle otto", "AAAAAAAAAAAAAAAAAAAAAA"
	const group = "/w/" + DSM + "/i/" + Orari
	e := openNotedMeeting(t)
	marta, linkHash := e.devices["Marta"], sha256.Sum256([]byte(secret))
	e.writeHouseRules("Come chiede Olga, "+voted, "Ognuno lava i piatti")
	e.bringPassage(1, tripItem)
	e.send(marta, &commandv1.PoseDecision{Workspace: DSM, Decision: notedDecision, Item: tripItem, Question: ClearText("Regole")})
	e.holdVote(notedDecision, eventv1.Ratification_RATIFICATION_MERIT, eventv1.Choice_CHOICE_FOR)
	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	marta.ExpectPage(group+"/letter", nil, http.StatusOK, voted, "!chiede Olga", "!i piatti")

	e.send(marta, &commandv1.SendLetter{
		Workspace: DSM, Initiative: Orari, Letter: "prima", Requests: []string{notedDecision}, LinkHash: linkHash[:],
	})
	expectInLetterAndLink := func(texts ...string) {
		t.Helper()
		marta.ExpectPage(group+"/letters/prima", nil, http.StatusOK, texts...)
		e.server.Browser().ExpectPage("/confirm/"+DSM+"/"+Orari+"/requests/"+secret, nil, http.StatusOK, texts...)
	}

	e.send(e.devices["Ada"], &commandv1.WritePassage{
		Workspace: DSM, Jointdocument: houseRules, By: e.ids["Ada"], Passage: 1, Replaces: []uint32{1}, Text: ClearText("Mai rumore"),
	})
	expectInLetterAndLink(voted, "!chiede Olga", "!Mai rumore")

	e.erase("", "Mai rumore")
	expectInLetterAndLink("Regole", "!"+voted)
}

func TestOpenPassageCanBeVotedOnAgain(t *testing.T) {
	t.Parallel()

	const offer = "Vote on this text together"
	e := openNotedMeeting(t)
	ada := e.devices["Ada"]
	e.writeHouseRules("Silenzio dopo le 22")
	e.bringPassage(1, tripItem)
	ada.ExpectPage(houseRulesPage, nil, http.StatusOK, "!"+offer)
	e.voteOnItem(notedDecision, tripItem, eventv1.Choice_CHOICE_FOR)
	ada.ExpectPage(houseRulesPage, nil, http.StatusOK, "!"+offer)

	e.send(ada, &commandv1.WritePassage{
		Workspace: DSM, Jointdocument: houseRules, By: e.ids["Ada"], Passage: 1, Replaces: []uint32{1}, Text: ClearText("Mai rumore"),
	})
	ada.ExpectPage(houseRulesPage, nil, http.StatusOK, offer)

	// The meeting ends without a word on the new item.
	e.bringPassage(1, coffeeItem)
	ada.ExpectPage(houseRulesPage, nil, http.StatusOK, "!"+offer)
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	ada.ExpectPage(houseRulesPage, nil, http.StatusOK, offer)

	ada.Submit(houseRulesPage, "text-table", "", "", http.StatusOK, "!"+offer)
}

func TestAdministratorErasesOnePassage(t *testing.T) {
	t.Parallel()

	const harmful, other = "Il vicino ruba", "Silenzio dopo le 22"
	e := openNotedMeeting(t)
	ada := e.devices["Ada"]
	rewrite := func(name, text string, replaces uint32) {
		e.send(e.devices[name], &commandv1.WritePassage{
			Workspace: DSM, Jointdocument: houseRules, By: e.ids[name], Passage: 1, Replaces: []uint32{replaces},
			Text: ClearText(text),
		})
	}
	e.writeHouseRules(harmful, other)
	rewrite("Mino", harmful+" le biciclette", 1)
	e.bringPassage(1, tripItem)
	e.voteOnItem(notedDecision, tripItem, eventv1.Choice_CHOICE_FOR)
	e.publishHouseRules()

	pages := []string{houseRulesPage, houseRulesPage + "/1", houseRulesPage + "/passages/1/history", notedMinutes}
	for _, page := range pages {
		ada.ExpectPage(page, nil, http.StatusOK, "vicino")
	}
	e.operator.ExpectPage("/w/"+DSM+"/i/"+Orari+"/erase", nil, http.StatusOK, "Passage of a joint document")

	e.erase("", harmful+" le biciclette")
	for _, page := range pages {
		ada.ExpectPage(page, nil, http.StatusOK, "!vicino", "!biciclette", "[Text erased]")
	}
	ada.ExpectPage(houseRulesPage+"/1", nil, http.StatusOK, other)
	if got := ada.SearchKinds("biciclette"); got != "" {
		t.Errorf("a search for an erased word finds %q, want nothing", got)
	}

	rewrite("Ada", "[erased] Chiudiamo le bici", 3)
	ada.ExpectPage(houseRulesPage, nil, http.StatusOK, "[erased] Chiudiamo le bici")
}
