package role_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Five professionals decide. Before, their group had asked twelve people, three of them users.
func TestSourcesProveAdvice(t *testing.T) {
	t.Parallel()

	count := func(code string, people, employed uint32) *eventv1.ConstituencyCount {
		return &eventv1.ConstituencyCount{Constituency: code, People: people, Employed: employed}
	}

	asked := []*eventv1.ConstituencyCount{count("professional", 9, 9), count("user", 3, 0)}
	for name, c := range map[string]struct {
		source *eventv1.ConsultedSource
		who    string
		role   role.Role
		reason role.Reason
	}{
		"no source": {nil, "users:strict", role.None, role.NotInvited},
		"ten of twelve answer": {
			&eventv1.ConsultedSource{Asked: asked, Answered: 10}, "users:strict", role.Consultative, role.AdviceGiven,
		},
		"nine of twelve answer": {
			&eventv1.ConsultedSource{Asked: asked, Answered: 9}, "users:strict", role.Other, role.ParticipationUnknown,
		},
		"nobody answers": {&eventv1.ConsultedSource{Asked: asked}, "users:strict", role.None, role.NotInvited},
		"a user answers with a name": {
			namedSource("u9", count("user", 1, 0), asked), "users:strict", role.Consultative, role.AdviceGiven,
		},
		"an employed user does": {namedSource("u9", count("user", 1, 1), asked), "users:strict", role.None, role.NotInvited},
		"only a professional does": {
			namedSource("p9", count("professional", 1, 1), asked), "users:strict", role.None, role.NotInvited,
		},
		"ten professionals do, one of whom joined later": {
			&eventv1.ConsultedSource{
				Asked: asked, Answered: 10, Respondents: []string{"p9"}, AnsweredBy: []*eventv1.ConstituencyCount{
					count("professional", 10, 10),
				},
			}, "users:strict", role.None, role.NotInvited,
		},
		"the count of users is public": {
			releasedSource(count("user", 6, 0), count("user", 8, 2)), "users:strict", role.Consultative, role.AdviceGiven,
		},
		"they may all be employed": {
			releasedSource(count("user", 6, 0), count("user", 12, 6)), "users:strict", role.Other, role.ParticipationUnknown,
		},
		"professionals decide": {
			&eventv1.ConsultedSource{Asked: asked, Answered: 12}, "constituency:professional", role.Decisive, role.BindingVote,
		},
	} {
		d, now := &decision.State{}, timestamppb.New(time.Date(2026, 3, 5, 18, 0, 0, 0, time.UTC))
		charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}
		opened := &eventv1.VotingOpened{}
		for _, id := range []string{"p1", "p2", "p3", "p4", "p5"} {
			opened.Electors = append(opened.Electors, &eventv1.Elector{
				Participant: id, Constituency: "professional", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true,
				Weight: 1,
			})
		}

		facts := []proto.Message{&eventv1.DecisionPosed{}, &eventv1.CharterWritten{Charter: charter}, opened}
		if c.source != nil {
			facts = append(facts, &eventv1.SourcesConsulted{Sources: []*eventv1.ConsultedSource{c.source}})
		}
		for _, e := range opened.Electors {
			facts = append(facts, &eventv1.BallotCast{Participant: e.Participant, Choice: eventv1.Choice_CHOICE_FOR})
		}
		facts = append(facts, &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED})

		for i, e := range decider.Events(now, facts...) {
			decision.Evolve(d, decider.Fact{Event: e, Seq: uint64(i + 1)})
		}

		j, ok := role.JudgeOf(role.NewCase(d, nil, nil, now.AsTime()), c.who)
		if !ok || j.Role != c.role || j.Reason != c.reason {
			t.Errorf("%s: %s is %s %s, want %s %s", name, c.who, j.Role, j.Reason, c.role, c.reason)
		}
	}
}

func namedSource(who string, answeredBy *eventv1.ConstituencyCount, asked []*eventv1.ConstituencyCount) *eventv1.ConsultedSource {
	return &eventv1.ConsultedSource{
		Asked: asked, Answered: 1, Respondents: []string{who}, AnsweredBy: []*eventv1.ConstituencyCount{answeredBy},
	}
}

// releasedSource returns a questionnaire whose result gives the number of users who answered. Many others were asked too.
func releasedSource(answered, asked *eventv1.ConstituencyCount) *eventv1.ConsultedSource {
	return &eventv1.ConsultedSource{
		Asked: []*eventv1.ConstituencyCount{{Constituency: "professional", People: 40}, asked}, Answered: 20,
		AnsweredBy: []*eventv1.ConstituencyCount{answered},
	}
}
