package evidence

import (
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestAnswersConfirmOnlyIfTwoUsersGaveThem(t *testing.T) {
	t.Parallel()

	type counted = eventv1.AgreementAnswersCounted
	const few, many = eventv1.UsersConfirmation_USERS_CONFIRMATION_FEW, eventv1.UsersConfirmation_USERS_CONFIRMATION_MANY
	for name, test := range map[string]struct {
		users   string
		counted *counted
		want    usersAnswer
	}{
		"before the count":        {"--", nil, notCounted},
		"two users confirm":       {"--", &counted{TwoStrictUsers: true, StrictUsers: few}, confirmed},
		"an older count of many":  {"--", &counted{StrictUsers: many}, confirmed},
		"one user and a relative": {"--", &counted{TwoBroadUsers: true, StrictUsers: few}, unconfirmed},
		"a member denies":         {"--", &counted{Answers: &eventv1.AgreementAnswers{AnyDenied: true}}, noAnswer},
		"only one could answer":   {"-", &counted{StrictUsers: few}, noAnswer},
	} {
		if agreement, users := liveAgreement(test.users, test.counted); usersAnswerTo(agreement, users, 0) != test.want {
			t.Errorf("%s: answer %d, want %d", name, usersAnswerTo(agreement, users, 0), test.want)
		}
	}
}

func liveAgreement(users string, counted *eventv1.AgreementAnswersCounted) (*decision.State, role.Party) {
	people, party := openVote(users, "--")
	agreement := &decision.State{}
	for _, event := range decider.Events(nil,
		&eventv1.DecisionPosed{},
		&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}}},
		&eventv1.VotingOpened{Electors: people.Electors}, &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED},
	) {
		decision.Evolve(agreement, decider.Fact{Event: event, Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR, Participant: "p1"}})
	}
	agreement.AnswersCounted = counted
	return agreement, party
}
