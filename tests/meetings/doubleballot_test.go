package meetings

import (
	"net/http"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const twoBallots = "e ha avuto due voti"

// doubleVote is a closed vote in which Ada voted yes on her phone, and the facilitator entered a yes under her other name.
type doubleVote struct {
	*eveningVote
	ada           *Browser
	listed, phone string
	others        map[string]*Browser
}

func holdDoubleVote(t *testing.T, others ...eventv1.Choice) doubleVote {
	v := doubleVote{eveningVote: openEvening(t), others: map[string]*Browser{}}
	v.server.Operator().SendAll(&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true})
	invitation := v.giulia.Invite(0).Secret
	facilitator := v.server.Browser()
	facilitator.Enter(v.giulia.Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Fabio")
	v.listed = v.giulia.AddByName("Ada Verdi", "user")
	v.giulia.SendAll(
		&commandv1.SetAgenda{Workspace: DSM, Session: v.session, Items: []string{Orari + ":cucina"}},
		&commandv1.SeatParticipants{Workspace: DSM, Session: v.session, Seats: []*eventv1.ParticipantSeated{{Participant: v.listed}}},
	)
	v.ada, v.phone = v.sit(invitation, "Ada")

	choices := map[string]eventv1.Choice{}
	for i, choice := range others {
		browser, seat := v.sit(invitation, []string{"Bea", "Ciro", "Dino", "Elsa", "Fede", "Gina", "Ivo"}[i])
		v.others[seat], choices[seat] = browser, choice
	}

	v.giulia.SendAll(&commandv1.OpenVoting{Workspace: DSM, Decision: v.decision})
	ExpectCode(t, "her ballot", v.vote(v.ada, v.phone, yes), "")
	ExpectCode(t, "the entered ballot", v.vote(facilitator, v.listed, yes), "")
	for seat, browser := range v.others {
		ExpectCode(t, "another ballot", v.vote(browser, seat, choices[seat]), "")
	}
	v.giulia.SendAll(
		&commandv1.CloseVoting{Workspace: DSM, Decision: v.decision}, &commandv1.CloseSession{Workspace: DSM, Session: v.session})

	MustCallAs[apiv1.MergeSeatsResponse](v.giulia,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: v.listed, With: v.phone})
	return v
}

func (v doubleVote) split() {
	MustCallAs[apiv1.MergeSeatsResponse](v.giulia,
		&apiv1.SplitSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: v.phone, From: v.listed})
}

func (v doubleVote) expectPages(inMinutes []string, inPublic ...string) {
	v.t.Helper()
	v.giulia.ExpectPage("/w/"+DSM+"/s/"+v.session+"/minutes?lang=it", nil, http.StatusOK, inMinutes...)
	v.server.Browser().ExpectPage("/w/"+DSM+"/d/"+v.decision+"?lang=it", nil, http.StatusOK, inPublic...)
}

func (v doubleVote) claim() (code string) {
	return v.ada.Call(&commandv1.ContestMinutes{
		Workspace: DSM, Decision: v.decision, By: v.listed, Ballot: &eventv1.BallotClaim{Choice: yes},
	}, &commandv1.Receipt{})
}

func TestClosedVoteCountsAMergedPersonOnce(t *testing.T) {
	t.Parallel()

	v := holdDoubleVote(t, yes, yes, yes, yes, yes, no, no)
	v.expectPages([]string{"Favorevoli 6, contrari 2", "!" + twoBallots}, "!Favorevoli 6", "!"+twoBallots)

	v.split()
	v.expectPages([]string{"Favorevoli 7, contrari 2"}, "!Favorevoli 7")
}

func TestMergeChangesAResultOnlyWithTheOtherVoters(t *testing.T) {
	t.Parallel()

	v := holdDoubleVote(t, yes, yes, yes, no, no, no, no)
	v.expectPages([]string{"Favorevoli 5, contrari 4", twoBallots}, twoBallots, "!Ada")

	ExpectCode(t, "her claim", v.claim(), "")
	agreed := 0
	for seat, browser := range v.others {
		if got := v.decisionView(0).Outcome; (got == eventv1.Outcome_OUTCOME_ADOPTED) != (agreed < 4) {
			t.Fatalf("the outcome is %v after %d of 7 have agreed", got, agreed)
		}
		if agreed == 4 {
			break
		}
		browser.SendAll(&commandv1.AnswerBallotClaim{Workspace: DSM, Decision: v.decision, By: seat, ClaimedBy: v.listed, Agreed: true})
		agreed++
	}

	v.expectPages([]string{"Favorevoli 4, contrari 4", "!" + twoBallots}, "!"+twoBallots)
	if view := v.decisionView(0); len(view.Ballots) != 8 || view.CorrectedBallots[0].TallyBefore.For != 5 {
		t.Errorf("%d ballots and the corrections %v, want 8 ballots, and the earlier count kept", len(view.Ballots), view.CorrectedBallots)
	}
}

func TestResultOnWhichPeopleReliedKeepsBothBallots(t *testing.T) {
	t.Parallel()

	v := holdDoubleVote(t, yes, no, no)
	v.giulia.SendAll(&commandv1.RecordFollowUp{Workspace: DSM, Decision: v.decision, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE})
	ExpectCode(t, "her claim", v.claim(), "decision/outcome-acted-on")
	v.expectPages([]string{twoBallots}, twoBallots)

	v.split()
	v.expectPages([]string{"!" + twoBallots}, "!"+twoBallots)
}
