package meetings

import (
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const pastSession = Orari + ":passato"

// pastVotes has one decision for each way in which minutes can state a vote.
const pastVotes = `format: tavolo-minutes/1
department: {id: ` + DSM + `, name: DSM}
initiative: {id: ` + Orari + `, title: Comitato}
session: {id: passato, title: Incontro, opened_at: 2025-03-05, closed_at: 2025-03-05, present_count: 5}
participants:
  - {id: x1, constituency: user, name: Lia}
  - {id: x2, constituency: user, name: Tea}
  - {id: x3, constituency: professional, name: Ugo}
items:
  - id: passato-1
    title: Proposte
    decisions:
      - id: totals
        question: Refuso totals.
        charter: {rule: {method: majority}}
        electorate: [{participant: x1, standing: binding_vote}, {participant: x2, standing: binding_vote}, {participant: x3, standing: binding_vote}]
        present_count: 4
        tally: {for: 6, against: 1, abstain_unknown: true}
        stated_outcome: adopted
      - id: rejected
        question: Refuso rejected.
        charter: {rule: {method: majority}}
        present_count: 7
        tally: {for: 1, against: 6}
        stated_outcome: rejected
      - id: sides
        question: Refuso sides.
        charter: {rule: {method: constituencies, constituencies: [{of: [user]}, {of: [professional]}]}}
        present_count: {user: 2, professional: 5}
        tally: {for: 6, against: 1}
        tally_by_constituency: {user: {for: 2, against: 0}, professional: {for: 4, against: 1}}
      - id: named
        question: Refuso named.
        charter: {rule: {method: majority}}
        electorate:
          - {participant: x1, standing: binding_vote, ballot: for}
          - {participant: x2, standing: binding_vote, ballot: for}
          - {participant: x3, standing: binding_vote, ballot: against}
      - id: secret
        question: Refuso secret.
        charter: {rule: {method: majority}, secret: true}
        electorate:
          - {participant: x1, standing: binding_vote, cast: true}
          - {participant: x2, standing: binding_vote, cast: true}
          - {participant: x3, standing: binding_vote, cast: true}
        tally: {for: 2, against: 1}
      - id: result
        question: Refuso result.
        charter: {rule: {method: majority}}
        present_count: 7
        stated_outcome: adopted
      - id: claimed
        question: Refuso claimed.
        charter: {rule: {method: consensus}}
        electorate: [{participant: x1, standing: binding_vote}, {participant: x3, standing: binding_vote}]
        claimed_consensus: true
        claimed_outcome: rejected
      - id: election
        question: Refuso election.
        options: [{id: o1, title: Nord, votes: 2, place: 1}, {id: o2, title: Sud, votes: 1}]
        charter: {rule: {method: one}, secret: true}
        electorate:
          - {participant: x1, standing: binding_vote, cast: true}
          - {participant: x2, standing: binding_vote, cast: true}
          - {participant: x3, standing: binding_vote, cast: true}
        stated_outcome: adopted
      - id: options
        question: Refuso options.
        options: [{id: o1, title: Sabato}, {id: o2, title: Domenica}]
        charter: {rule: {method: approval}}
        electorate:
          - {participant: x1, standing: binding_vote, choices: [o1, o2]}
          - {participant: x3, standing: binding_vote, choices: [o1]}
      - id: lot
        question: Refuso lot.
        charter: {rule: {method: majority, tie: lot}}
        electorate: [{participant: x1, standing: binding_vote, ballot: for}, {participant: x3, standing: binding_vote, ballot: against}]
        lot: {drawn: [for]}
`

var pastVoteIDs = strings.Fields("totals rejected sides named secret result claimed election options lot")

type pastMeeting struct {
	*notedMeeting
	marta, evaluator *Browser
}

func importPastVotes(t *testing.T) pastMeeting {
	e := openNotedMeeting(t)
	e.send(e.operator, &apiv1.ImportMinutesRequest{Name: "passato.yaml", File: []byte(pastVotes)})
	return pastMeeting{e, e.devices["Marta"], e.operator.Evaluator("Eva")}
}

func (m pastMeeting) approve() {
	m.send(m.marta, &commandv1.AdoptMinutes{
		Workspace: DSM, Session: pastSession, InSession: notedSession, Read: decidertest.LatestMinutes(),
	})
}

func (m pastMeeting) session() *apiv1.SessionView {
	return MustCallAs[apiv1.SessionView](m.marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: pastSession})
}

func (m pastMeeting) isApproved() bool {
	return m.session().Session.GetApproval().GetApprovedAt() != nil
}

func (m pastMeeting) vote(id string) *apiv1.DecisionView {
	return MustCallAs[apiv1.DecisionView](m.marta, &apiv1.GetDecisionRequest{Workspace: DSM, Decision: pastSession + ":" + id})
}

// count returns the result, the totals and the winners of a vote. A small secret vote shows no numbers.
func (m pastMeeting) count(id string) string {
	view := m.vote(id)
	count := view.Summary.Label
	if tally := view.Tally; tally.GetFor()+tally.GetAgainst() > 0 && len(view.Options) == 0 {
		count += fmt.Sprintf(" %d-%d", tally.For, tally.Against)
	}
	for _, option := range view.Options {
		if option.Place > 0 {
			count += fmt.Sprintf(" %s %d", option.Title, option.Votes)
		}
	}
	return count
}

func (m pastMeeting) findings(id string) (codes []string) {
	all := MustCallAs[apiv1.ListFindingsResponse](m.evaluator,
		&apiv1.ListFindingsRequest{Workspace: DSM, Period: &apiv1.EvidencePeriod{CaughtUp: true}}).Findings
	for _, finding := range all {
		isOfCorrection := slices.Contains([]string{"outcome_changed", "rewritten", "vote_cancelled"}, finding.Code)
		if isOfCorrection && slices.Contains(finding.Decisions, pastSession+":"+id) {
			codes = append(codes, finding.Code)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(codes)))
}

func pastFormAddress(id string) string {
	return "/w/" + DSM + "/d/" + pastSession + ":" + id + "/correct"
}

var (
	inputPattern  = regexp.MustCompile(`<input type="(?:number|text)"[^>]* name="([^"]+)" value="([^"]*)"`)
	selectPattern = regexp.MustCompile(`(?s)<select[^>]* name="([^"]+)".*?<option value="([^"]*)" selected`)
)

// submit sends the form as a browser does: with every value that it shows, and with these changes.
func (m pastMeeting) submit(id string, changes url.Values, wantStatus int, texts ...string) {
	m.t.Helper()
	page := m.marta.ExpectPage(pastFormAddress(id), nil, http.StatusOK)

	form := url.Values{}
	for _, field := range append(inputPattern.FindAllStringSubmatch(page, -1), selectPattern.FindAllStringSubmatch(page, -1)...) {
		form.Set(field[1], html.UnescapeString(field[2]))
	}
	maps.Copy(form, url.Values{"command": {NewID()}, "do": {"correct-past"}, "text": {"Ricopiato male."}})
	maps.Copy(form, changes)
	m.marta.ExpectPage(pastFormAddress(id), form, wantStatus, texts...)
}

func TestTidiedPastVoteKeepsItsCount(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	reasons := regexp.MustCompile(`,\s*"corrected_because": \[[^\]]*\]`)
	want, wantRoles := strings.ReplaceAll(m.exported(pastSession), "Refuso", "Testo"), m.sidesAndRoles(pastSession)

	for i, id := range pastVoteIDs {
		if i%2 == 1 {
			m.approve()
		}
		m.marta.ExpectPage("/w/"+DSM+"/d/"+pastSession+":"+id, nil, http.StatusOK, pastFormAddress(id))
		m.submit(id, url.Values{"wording": {"Testo " + id + "."}}, http.StatusOK, "Testo "+id+".", "Ricopiato male.")

		if m.isApproved() || m.findings(id) != nil {
			t.Errorf("%s: approved %v, findings %v; want a draft and no finding", id, m.isApproved(), m.findings(id))
		}
	}

	if diff := cmp.Diff(withoutVersion(want), withoutVersion(reasons.ReplaceAllString(m.exported(pastSession), ""))); diff != "" {
		t.Errorf("minutes file (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(wantRoles, m.sidesAndRoles(pastSession)); diff != "" {
		t.Errorf("roles (-want +got):\n%s", diff)
	}
	if got := m.count("totals"); got != "decided 6-1" {
		t.Errorf("the vote of 6 to 1 reads %q", got)
	}
}

func TestPastVoteIsRewordedAgainAfterAnErasure(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	m.submit("totals", url.Values{"wording": {"Secondo testo."}}, http.StatusOK, "Secondo testo.")

	forget := &commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Reason: ClearText("Chiesto")}
	listing := &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: pastSession}
	for _, wording := range MustCallAs[apiv1.ListWordingsResponse](m.operator, listing).Wordings {
		if wording.Text == "Refuso totals." {
			forget.Wordings = wording.Ids
		}
	}
	m.operator.SendAll(forget)

	m.submit("totals", url.Values{"wording": {"Terzo testo."}}, http.StatusOK, "Terzo testo.")
}

func TestPastVoteGetsItsTrueCount(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	recounted := []string{"outcome_changed", "rewritten"}
	for i, c := range []struct {
		id, changes, want string
		findings          []string
	}{
		{"totals", "for=5&against=2", "decided 5-2", recounted},
		{"rejected", "for=7&against=1&unnamed-=8&result=adopted", "decided 7-1", recounted},
		{"sides", "for=4&against=3&user-for=0&user-against=2", "rejected 4-3", recounted},
		{"named", "ballot-x2=against", "rejected 1-2", recounted},
		{"secret", "for=1&against=2&result=rejected", "rejected", recounted},
		{"result", "for=4&against=3", "decided 4-3", recounted},
		{"claimed", "result=adopted", "decided", recounted},
		{"election", "votes-o1=1&place-o1=&votes-o2=2&place-o2=1", "decided Sud 0", recounted},
		{"options", "option-o1=Il+sabato", "decided Il sabato 2", nil},
	} {
		if i%2 == 0 {
			m.approve()
		}
		changes, _ := url.ParseQuery(c.changes)
		m.submit(c.id, changes, http.StatusOK)

		if got, findings := m.count(c.id), m.findings(c.id); got != c.want || !slices.Equal(findings, c.findings) || m.isApproved() {
			t.Errorf("%s reads %q with %v, approved %v; want %q with %v in a draft",
				c.id, got, findings, m.isApproved(), c.want, c.findings)
		}
	}
}

func TestOlderPageKeepsAnotherDevicesCorrection(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	page := m.marta.ExpectPage(pastFormAddress("totals"), nil, http.StatusOK)
	initial := regexp.MustCompile(`name="initial" value="([^"]*)"`).FindStringSubmatch(page)[1]
	m.submit("totals", url.Values{"for": {"5"}, "against": {"2"}}, http.StatusOK)

	fromOlderPage := url.Values{"initial": {html.UnescapeString(initial)}, "for": {"6"}, "against": {"1"}, "wording": {"Testo nuovo."}}
	m.submit("totals", fromOlderPage, http.StatusOK, "Testo nuovo.")
	if got := m.count("totals"); got != "decided 5-2" {
		t.Errorf("the vote reads %q, want the other device's 5 to 2", got)
	}
}

func TestPastVoteRefusesWhatCannotBeTrue(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	before := m.exported(pastSession)
	for _, c := range []struct{ id, changes, want string }{
		{"totals", "for=1&against=6", "These votes give the result: Rejected"},
		{"totals", "for=9&unnamed-=7", "The numbers do not fit"},
		{"totals", "for=61", "The numbers do not fit"},
		{"totals", "for=&against=&abstain=", "both in favour and against"},
		{"totals", "against=-1", "both in favour and against"},
		{"totals", "unnamed-=molti", "whole numbers"},
		{"totals", "wording=", "A text is empty"},
		{"totals", "for=5&text=", "Write the reason"},
		{"totals", "do=remove-past&text=", "Write the reason"},
		{"sides", "for=5&against=2", "The numbers do not fit"},
		{"named", "ballot-x1=&ballot-x2=&ballot-x3=", "at least one vote"},
	} {
		changes, _ := url.ParseQuery(c.changes)
		m.submit(c.id, changes, http.StatusUnprocessableEntity, c.want)
	}

	tooLong := url.Values{"wording": {strings.Repeat("a", 20_001)}}
	m.submit("totals", tooLong, http.StatusBadRequest, "Please correct this: The text", "!.json:")

	m.send(m.marta, m.showOfHands("Andiamo al lago.", "Ada"))
	form := url.Values{"command": {NewID()}, "do": {"remove-past"}, "text": {"Non mi piace."}}
	m.devices["Ada"].ExpectPage(pastFormAddress("totals"), form, http.StatusForbidden, "only by a facilitator", "!Save the correction")
	m.marta.ExpectPage("/w/"+DSM+"/d/"+agreementID(0)+"/correct", form, http.StatusForbidden)

	if diff := cmp.Diff(before, m.exported(pastSession)); diff != "" {
		t.Errorf("minutes file (-want +got):\n%s", diff)
	}
}

func TestPastVoteWithoutARuleCannotPassWithAMinority(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	const voters = "present_count: 7\n        stated_outcome: adopted"
	m.importFile("passato.yaml", strings.Replace(pastVotes, "charter: {rule: {method: majority}}\n        "+voters, voters, 1))
	m.submit("result", url.Values{"for": {"2"}, "against": {"5"}}, http.StatusUnprocessableEntity, "These votes give the result")
}

func TestPastVoteSaysThatItsTextIsPublic(t *testing.T) {
	t.Parallel()

	const notice = "anyone will be able to read this text"
	m := importPastVotes(t)
	m.send(m.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true})
	m.server.AwaitViews()
	m.marta.ExpectPage(pastFormAddress("totals"), nil, http.StatusOK, "!"+notice)

	m.send(m.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	m.server.AwaitViews()
	m.marta.ExpectPage(pastFormAddress("totals"), nil, http.StatusOK, notice)
}

func TestEveryPastVoteCanBeRemoved(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	for i, id := range pastVoteIDs {
		if i%2 == 1 {
			m.approve()
		}
		if onScreen := i%4 < 2; onScreen {
			m.submit(id, url.Values{"do": {"remove-past"}}, http.StatusOK, "!Refuso "+id)
		} else {
			m.send(m.marta, &commandv1.StrikeDecision{Workspace: DSM, Decision: pastSession + ":" + id, Reason: ClearText("Doppia.")})
		}

		ExpectTexts(t, "the minutes file", m.exported(pastSession), "!Refuso "+id)
		if got := m.findings(id); !slices.Equal(got, []string{"vote_cancelled"}) || m.isApproved() {
			t.Errorf("%s: findings %v, approved %v; want vote_cancelled and a draft", id, got, m.isApproved())
		}
	}
}

func TestNoAgreementReplacesPastVote(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	for _, view := range m.session().Items[0].Decisions {
		if view.Correctable.GetAfterClose().GetReplacement() || !view.FromPastMinutes {
			t.Errorf("%s: the notebook offers %v, want only its correction as past minutes", view.Id, view.Correctable)
		}
	}

	tidied := &commandv1.RecordAgreement{
		Workspace: DSM, Decision: pastSession + ":nuovo", Item: Orari + ":passato-1", Wording: ClearText("Testo."),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP, InPlaceOf: pastSession + ":totals",
	}
	if got := m.marta.Call(tidied, &commandv1.Receipt{}); got != "decision/not-correctable" {
		t.Errorf("an agreement in place of a vote of 6 to 1: got %q, want decision/not-correctable", got)
	}
}

func TestFileThatTurnsPastVoteBackRestoresItsTask(t *testing.T) {
	t.Parallel()

	m := importPastVotes(t)
	m.send(m.marta, &commandv1.TakeTask{
		Workspace: DSM, Initiative: Orari, Decision: pastSession + ":totals", Text: ClearText("Prenotare il pulmino"),
	})

	const passed, failed = "{for: 6, against: 1, abstain_unknown: true}\n        stated_outcome: adopted", "{for: 1, against: 6}"
	m.importFile("passato.yaml", strings.Replace(pastVotes, passed, failed, 1))
	if got, tasks := m.count("totals"), m.vote("totals").Tasks; got != "rejected 1-6" || len(tasks) > 0 {
		t.Errorf("got %q with the tasks %v, want it rejected without any", got, tasks)
	}

	m.importFile("passato.yaml", pastVotes)
	if tasks := m.vote("totals").Tasks; len(tasks) != 1 || tasks[0].Text != "Prenotare il pulmino" {
		t.Errorf("tasks = %v, want the one that it had", tasks)
	}
}
