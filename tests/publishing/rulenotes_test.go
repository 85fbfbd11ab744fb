package publishing

import (
	"net/http"
	"strings"
	"testing"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestPagesAndFeedSayWhoVotes(t *testing.T) {
	t.Parallel()

	meeting := openByProgram(t)
	program := meeting.Operator()
	bruno, carla := program.AddByName("Bruno", "professional"), program.AddByName("Carla", "professional")
	program.SendAll(&commandv1.SeatParticipants{Workspace: DSM, Session: unendedMeeting, Seats: []*eventv1.ParticipantSeated{
		{Participant: meeting.voter}, {Participant: bruno}, {Participant: carla},
	}})

	program.SendAll(ShowSide(bruno), ShowSide(carla))

	vote := func(name string, electorate *eventv1.Electorate, lines ...*eventv1.Elector) (page string) {
		id := unendedMeeting + ":" + name
		program.SendAll(
			&commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: unendedItem, Question: ClearText("Aprire il sabato?")},
			&commandv1.WriteCharter{Workspace: DSM, Decision: id, Electors: lines, Charter: &eventv1.Charter{
				Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Electorate: electorate,
			}},
			&commandv1.OpenVoting{Workspace: DSM, Decision: id},
			&commandv1.CastBallots{Workspace: DSM, Decision: id, Ballots: []*eventv1.BallotCast{
				{Participant: bruno, Choice: eventv1.Choice_CHOICE_FOR},
			}},
			&commandv1.CloseVoting{Workspace: DSM, Decision: id},
		)
		return "/w/" + DSM + "/d/" + id + "/page?lang=en"
	}

	const here = eventv1.ElectorateRule_ELECTORATE_RULE_HERE
	withVeto := BindingElector(carla)
	withVeto.Standing, withVeto.Weight = eventv1.Standing_STANDING_VETO, 2
	sentencesByPage := map[string][]string{
		vote("staff", &eventv1.Electorate{Rule: here, Constituencies: []string{"professional"}}): {
			"The rule gives the vote to: Professionals.",
		},
		vote("listed", &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_LISTED}, BindingElector(bruno), withVeto): {
			"Not all participants have a vote.", "Someone has a veto", "Not all votes have the same weight.",
		},
	}
	ordinary := vote("ordinary", &eventv1.Electorate{Rule: here})
	meeting.AwaitEntries(meeting.feedToken, 3)

	const everyone = "Everyone here before voting closes"
	meeting.Browser().ExpectPage(ordinary, nil, http.StatusOK, everyone)

	_, atom := meeting.Get(meeting.feedToken, "/v1/feeds/atom?lang=en")
	annex := program.ExpectPage("/w/"+DSM+"/s/"+unendedMeeting+"/minutes/annex?lang=en", nil, http.StatusOK)
	for address, sentences := range sentencesByPage {
		if page := meeting.Browser().ExpectPage(address, nil, http.StatusOK, sentences...); strings.Contains(page, everyone) {
			t.Errorf("%s says %q, want only %q", address, everyone, sentences)
		}
		ExpectTexts(t, "the feed", string(atom), sentences...)
		ExpectTexts(t, "the annex", annex, sentences...)
	}
}
