package ballots_test

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// periodLength is the length of a period in tests.
const periodLength = time.Hour

var closeSession = &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}

func (s *testServer) openPeriod() error {
	end := timestamppb.New(time.Now().Add(periodLength))
	return s.sendAll(&commandv1.OpenInfluencePeriod{Workspace: "dsm", ClosesAt: end})
}

func (s *testServer) submitInfluence(participant string, role eventv1.PerceivedRole, extent uint32) error {
	return errorOf(s.send(newID(), asParticipant(participant), &commandv1.SubmitInfluence{
		Workspace: "dsm", Session: "csm:s1", Participant: participant, Role: role, Extent: extent,
	}))
}

// submitForAll lets the participants perceive no, a consultative and a decisive role in turn, with extent 1, 2 and 3.
func (s *testServer) submitForAll(t *testing.T) {
	t.Helper()
	roles := []eventv1.PerceivedRole{
		eventv1.PerceivedRole_PERCEIVED_ROLE_NONE, eventv1.PerceivedRole_PERCEIVED_ROLE_CONSULTATIVE,
		eventv1.PerceivedRole_PERCEIVED_ROLE_DECISIVE,
	}
	for i, participant := range participants {
		noError(t, s.submitInfluence(participant, roles[i%3], uint32(i%3+1)))
	}
}

func (s *testServer) replayDepartment(t *testing.T) *workspace.State {
	t.Helper()
	state, _ := s.replay(t, aggregate.Workspace, "dsm")
	return state.Workspace
}

// After a meeting in which users decided with the others, eleven people say how much influence users had. At the end of
// the period the result compares that with the record, and the next period begins.
func TestInfluence_IsReleasedAtTheEndOfThePeriod(t *testing.T) {
	t.Parallel()
	const none = eventv1.PerceivedRole_PERCEIVED_ROLE_NONE
	s := startVote(t)
	for _, voter := range participants {
		must(s.cast(newID(), voter, yes))(t)
	}
	noError(t, errors.Join(s.closeVote(vote, newID()), s.sendAll(closeSession)))
	wantRefusal(t, s.submitInfluence("u1", none, 1), "influence/not-asked-now")

	noError(t, s.openPeriod())
	noError(t, s.submitInfluence("u1", eventv1.PerceivedRole_PERCEIVED_ROLE_CONSULTATIVE, 5)) // replaced below
	s.submitForAll(t)
	wantRefusal(t, s.submitInfluence("u7", none, 1), "influence/not-at-the-meeting")

	s.advanceClock(periodLength)
	waitUntil(t, "the next period begins", func() bool { return len(s.replayDepartment(t).InfluencePeriods) == 2 })

	department := s.replayDepartment(t)
	first := department.InfluencePeriods[0]
	wantEqual(t, "people", first.Result.GetPeople(), 11)
	wantEqual(t, "constituencies", len(first.Result.Results), 2)
	users := first.Result.Results[1]
	if users.Constituency != "user" || users.Answers != 6 || users.Roles.GetLower() != 4 || users.Extent != 2 {
		t.Errorf("result = %v, want 6 answers of users with extent 2, and 4 below the evidenced role", users)
	}
	if next := department.Influence(); next == nil || !next.ClosesAt.After(first.ClosesAt) {
		t.Errorf("next period = %v, want one that ends after %v", next, first.ClosesAt)
	}

	noError(t, s.submitInfluence("u1", none, 1))
}

// The process is killed at each step of the close. The period still closes exactly once, with every answer that got a
// receipt.
func TestInfluenceSurvivesAKillAtEveryStepOfItsClose(t *testing.T) {
	t.Parallel()

	run := func(s *testServer, t *testing.T) {
		openBallots := &commandv1.CastBallots{Workspace: "dsm", Decision: vote}
		for _, voter := range participants {
			openBallots.Ballots = append(openBallots.Ballots, &eventv1.BallotCast{Participant: voter, Choice: yes})
		}
		noError(t, errors.Join(s.openMeeting(), s.pose(vote, false), s.sendAll(
			&commandv1.OpenVoting{Workspace: "dsm", Decision: vote}, openBallots,
			&commandv1.CloseVoting{Workspace: "dsm", Decision: vote}, closeSession,
		), s.openPeriod()))
		s.submitForAll(t)

		s.advanceClock(periodLength)
		s.services[0].Wake()
		waitUntil(t, "a step of the close kills the process", func() bool { return false })
	}

	check := func(s *testServer, t *testing.T) {
		waitUntil(t, "the next period begins and the first key is gone", func() bool {
			periods := s.replayDepartment(t).InfluencePeriods
			return len(periods) > 1 && s.keyIsGone(periods[0].Box)
		})

		periods := s.replayDepartment(t).InfluencePeriods
		wantEqual(t, "people", periods[0].Result.GetPeople(), 11)
		wantEqual(t, "constituencies", len(periods[0].Result.Results), 2)

		usedBoxes := map[string]bool{periods[0].Box: true}
		for _, period := range periods[1:] {
			wantEqual(t, "a later period has an earlier box", usedBoxes[period.Box], false)
			wantEqual(t, "people in a later period", period.Result.GetPeople(), 0)
			usedBoxes[period.Box] = true
		}
	}

	steps := []string{"marker", "next key", "recorded", "key destroyed", "purged"}
	killAtSteps(t, killPlan{run: run, check: check, steps: steps})
}
