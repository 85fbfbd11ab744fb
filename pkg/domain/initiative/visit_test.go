package initiative_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const plans, service = eventv1.Matter_MATTER_PLANS, eventv1.Matter_MATTER_SERVICE

var visited = &eventv1.VisitRecorded{
	Number: 1, Day: "2026-03-05", Asked: 3, Confirmed: []eventv1.Matter{plans}, Denied: []eventv1.Matter{service},
	By: "e1", Evaluator: sealed, Organisation: sealed,
}

func asEvaluator(body proto.Message) *commandv1.Command {
	return decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_EVALUATOR}, body)
}

func recordVisit() *commandv1.RecordVisit {
	return &commandv1.RecordVisit{
		Day: "2026-03-05", Asked: 3, Confirmed: []eventv1.Matter{plans}, Denied: []eventv1.Matter{service},
		DecidedWithoutThem: new(false), By: "e1", Evaluator: words, Organisation: words,
	}
}

func TestSheetIsMadeBeforeItsVisitEnds(t *testing.T) {
	t.Parallel()

	for madeAt, isPossible := range map[string]bool{
		"2026-02-20T09:00:00+01:00": true, "2026-03-05T00:30:00+01:00": true,
		"2026-03-06T00:00:00+01:00": false, "2025-03-04T12:00:00+01:00": false,
	} {
		moment, _ := time.Parse(time.RFC3339, madeAt)
		command, event := recordVisit(), proto.CloneOf(visited)
		command.SheetMadeAt, event.SheetMadeAt = timestamppb.New(moment), timestamppb.New(moment)
		if outcome := scenario(t).Given(opened).When(asEvaluator(command)); isPossible {
			outcome.Then(event)
		} else {
			outcome.Refused("visit/sheet")
		}
	}

	future := recordVisit()
	future.Day, future.SheetMadeAt = italy.Day(decidertest.Now), timestamppb.New(decidertest.Now.Add(time.Minute))
	scenario(t).Given(opened).When(asEvaluator(future)).Refused("visit/sheet")
}

func TestEvaluatorRecordsOneVisitEachDay(t *testing.T) {
	t.Parallel()

	scenario(t).Given(opened).When(asEvaluator(recordVisit())).Then(visited)
	scenario(t).Given(opened, visited).When(asEvaluator(recordVisit())).Refused("visit/same-day")

	second := proto.CloneOf(visited)
	second.Number = 2
	scenario(t).Given(opened, visited, &eventv1.VisitWithdrawn{Number: 1}).When(asEvaluator(recordVisit())).Then(second)

	byColleague := recordVisit()
	byColleague.By, second.By = "e2", "e2"
	scenario(t).Given(opened, visited).When(asEvaluator(byColleague)).Then(second)
}

func TestIncompleteOrImpossibleVisitIsRefused(t *testing.T) {
	t.Parallel()

	type visit = commandv1.RecordVisit
	given, with := scenario(t).Given(opened), func(change func(*visit)) *commandv1.Command {
		command := recordVisit()
		change(command)
		return asEvaluator(command)
	}

	for _, day := range []string{"2026-03-06", "2025-03-04", "2026-02-30"} {
		given.When(with(func(v *visit) { v.Day = day })).Refused("visit/day")
	}
	given.When(with(func(v *visit) { v.Asked = 2 })).Refused("visit/asked")
	given.When(with(func(v *visit) { v.Asked = 201 })).Refused("visit/asked")
	given.When(with(func(v *visit) { v.Denied = v.Confirmed })).Refused("visit/answers")
	given.When(with(func(v *visit) { v.Denied = []eventv1.Matter{0} })).Refused("visit/answers")
	given.When(with(func(v *visit) { v.DecidedWithoutThem = nil })).Refused("visit/answers")
	given.When(with(func(v *visit) { v.Missing = &eventv1.MissingDecisions{Matters: []eventv1.Matter{0}} })).
		Refused("visit/answers")
	given.When(with(func(v *visit) { v.Organisation = nil })).Refused("visit/organisation")
	given.When(with(func(v *visit) { v.Evaluator = nil })).Refused("visit/not-evaluator")
}

func TestNoOtherCapacityRecordsOrWithdrawsVisits(t *testing.T) {
	t.Parallel()

	for number := range eventv1.Capacity_name {
		if actor := (&eventv1.Actor{Capacity: eventv1.Capacity(number)}); actor.Capacity != eventv1.Capacity_CAPACITY_EVALUATOR {
			scenario(t).Given(opened).When(decidertest.Asked(actor, recordVisit())).Refused("visit/not-evaluator")
			scenario(t).Given(opened, visited).When(decidertest.Asked(actor, &commandv1.WithdrawVisit{Number: 1, By: "e1"})).
				Refused("visit/not-evaluator")
		}
	}
}

func TestEvaluatorWithdrawsOnlyHerOwnVisit(t *testing.T) {
	t.Parallel()

	given, withdrawn := scenario(t).Given(opened, visited), &eventv1.VisitWithdrawn{Number: 1}
	given.When(asEvaluator(&commandv1.WithdrawVisit{Number: 1, By: "e2"})).Refused("visit/not-yours")
	given.When(asEvaluator(&commandv1.WithdrawVisit{Number: 2, By: "e1"})).Refused("visit/not-yours")
	given.When(asEvaluator(&commandv1.WithdrawVisit{Number: 1, By: "e1"})).Then(withdrawn)
	given.Given(withdrawn).When(asEvaluator(&commandv1.WithdrawVisit{Number: 1, By: "e1"})).Then()
}
