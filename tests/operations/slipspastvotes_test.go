package operations

import (
	"fmt"
	"net/url"
	"strconv"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// The votes from past minutes that a secretary corrects and removes during the sequences. Neither is an erasure, so a
// restore brings back the vote as its backup has it.

const pastVoters = 7

const pastMinutes = `format: tavolo-minutes/1
department: {id: ` + DSM + `}
initiative: {id: ` + Orari + `, title: Orari del Centro diurno, scope: area, area: rehabilitation, stage: design}
session: {id: %[1]s, opened_at: 2025-03-05, closed_at: 2025-03-05, present_count: 7}
participants: []
items:
  - id: %[1]s
    title: Il pulmino
    decision: {id: voto, question: %[1]s, charter: {rule: {method: majority}}, present_count: 7, tally: {for: 6, against: 1}}
`

type pastVote struct {
	*thing
	id string
}

func describePastVote(wording string, inFavour, against uint64, isAdopted bool) string {
	return fmt.Sprintf("%s, %d to %d, adopted: %v", wording, inFavour, against, isAdopted)
}

// changePastVote corrects or removes the latest past vote. If that is gone, it imports another.
func (m *runningMeeting) changePastVote() {
	if *slipsProgram != "" { // a released program may lack the page
		return
	}
	if m.values[m.pastVote.thing] == "" {
		m.importPastVote()
		return
	}

	form, want := url.Values{"command": {NewID()}, "do": {"remove-past"}, "text": {"Ricopiato male"}}, ""
	if isCorrected := m.random.IntN(4) > 0; isCorrected {
		wording, inFavour := m.newMarker("delibera"), m.random.Uint64N(pastVoters+1)
		form.Set("do", "correct-past")
		form.Set("wording", wording)
		form.Set("for", strconv.FormatUint(inFavour, 10))
		form.Set("against", strconv.FormatUint(pastVoters-inFavour, 10))
		want = describePastVote(wording, inFavour, pastVoters-inFavour, 2*inFavour > pastVoters)
		m.tally.add(corrections)
	}

	m.t.Logf("%s becomes %q", m.pastVote.name, want)
	m.repeat(m.postAs(m.operator, "/w/"+DSM+"/d/"+m.pastVote.id+"/correct", formType, form.Encode()))
	m.set(m.pastVote.thing, want, lostByRestore)
}

func (m *runningMeeting) importPastVote() {
	marker := m.newMarker("verbale")
	m.record(&apiv1.ImportMinutesRequest{Name: "verbale.yaml", File: fmt.Appendf(nil, pastMinutes, marker)})

	session := Orari + ":" + marker
	read := func(r *reading) string {
		view := query[*apiv1.SessionView](r, r.operator, &apiv1.GetSessionRequest{Workspace: DSM, Session: session})
		for _, vote := range view.Items[0].Decisions {
			if vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
				return describePastVote(vote.Question, vote.Tally.GetFor(), vote.Tally.GetAgainst(), vote.Summary.Label == "decided")
			}
		}
		return ""
	}
	m.pastVote = pastVote{m.watch("vote of "+marker, describePastVote(marker, 6, 1, true), read), session + ":voto"}
}
