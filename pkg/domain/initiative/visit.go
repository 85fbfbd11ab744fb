package initiative

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file records evaluators' visits (docs/rules/figures.md, "An evaluator's visit"). The gateway decides who may
// make one, because the log knows no rights.

// MinAsked and MaxAsked limit the number of service users whom an evaluator asks. The answers of fewer could be traced
// to a person, and a higher number is a slip of the finger.
const MinAsked, MaxAsked = 3, 200

// Visit is what service users told an evaluator about the group's decisions.
type Visit struct {
	Number uint32
	// Day is the first moment of the visit's day in Italy.
	Day time.Time
	// SheetMadeAt is the minute in which the list of decisions was made, or zero if the visit does not say.
	SheetMadeAt time.Time
	// Seq is the log sequence of the commit that recorded the visit.
	Seq                uint64
	Asked              uint32
	Confirmed, Denied  []eventv1.Matter
	DecidedWithoutThem bool
	// Missing is nil if they were not asked what the list lacks.
	Missing *eventv1.MissingDecisions
	// By is the pseudonym of the evaluator's account.
	By                                    string
	Evaluator, Organisation, RightGivenBy decider.Words
	RightGivenByOperator                  bool
	Withdrawn                             bool
}

func (s *State) recordVisit(c *commandv1.RecordVisit, actor *eventv1.Actor, now time.Time) (proto.Message, error) {
	day, err := italy.ParseDay(c.Day)
	isOnSameDay := func(v Visit) bool { return v.By == c.By && v.Day.Equal(day) && !v.Withdrawn }

	switch {
	case !isEvaluator(actor, c.By) || c.Evaluator.GetSealed() == nil:
		return nil, decider.Refuse("visit/not-evaluator")
	case err != nil || day.After(now) || !day.AddDate(1, 0, 1).After(now):
		return nil, decider.Refuse("visit/day", "example", italy.Day(now))
	case c.SheetMadeAt != nil && !isSheetFor(day, c.SheetMadeAt.AsTime(), now):
		return nil, decider.Refuse("visit/sheet")
	case c.Asked < MinAsked || c.Asked > MaxAsked:
		return nil, decider.Refuse("visit/asked", "least", strconv.Itoa(MinAsked), "most", strconv.Itoa(MaxAsked),
			"found", strconv.FormatUint(uint64(c.Asked), 10))
	case c.DecidedWithoutThem == nil && c.Missing == nil, !areDifferentMatters(c.Missing.GetMatters()),
		!areDifferentMatters(slices.Concat(c.Confirmed, c.Denied)):
		return nil, decider.Refuse("visit/answers")
	case c.Organisation.GetSealed() == nil:
		return nil, decider.Refuse("visit/organisation")
	case slices.ContainsFunc(s.Visits, isOnSameDay):
		return nil, decider.Refuse("visit/same-day")
	}

	return &eventv1.VisitRecorded{
		Number: uint32(len(s.Visits) + 1), Day: c.Day, SheetMadeAt: c.SheetMadeAt, Asked: c.Asked,
		Confirmed: slices.Sorted(slices.Values(c.Confirmed)), Denied: slices.Sorted(slices.Values(c.Denied)),
		DecidedWithoutThem: c.GetDecidedWithoutThem(), Missing: c.Missing,
		By: c.By, Evaluator: c.Evaluator.GetSealed(), Organisation: c.Organisation.GetSealed(),
		RightGivenBy: c.RightGivenBy.GetSealed(), RightGivenByOperator: c.RightGivenByOperator,
	}, nil
}

// isSheetFor reports whether a sheet could list decisions for a visit on a day.
func isSheetFor(day, madeAt, now time.Time) bool {
	return madeAt.After(day.AddDate(-1, 0, 0)) && madeAt.Before(day.AddDate(0, 0, 1)) && !madeAt.After(now)
}

func (s *State) withdrawVisit(c *commandv1.WithdrawVisit, actor *eventv1.Actor) (proto.Message, error) {
	switch visit := s.Visit(c.Number); {
	case !isEvaluator(actor, c.By):
		return nil, decider.Refuse("visit/not-evaluator")
	case visit == nil || visit.By != c.By:
		return nil, decider.Refuse("visit/not-yours")
	case visit.Withdrawn:
		return nil, nil
	}
	return &eventv1.VisitWithdrawn{Number: c.Number}, nil
}

func isEvaluator(actor *eventv1.Actor, pseudonym string) bool {
	return actor.GetCapacity() == eventv1.Capacity_CAPACITY_EVALUATOR && pseudonym != ""
}

func areDifferentMatters(matters []eventv1.Matter) bool {
	distinct := slices.Compact(slices.Sorted(slices.Values(matters)))
	return len(distinct) == len(matters) && !slices.Contains(matters, eventv1.Matter_MATTER_UNSPECIFIED)
}

// Visit returns the visit with a number, or nil.
func (s *State) Visit(number uint32) *Visit {
	if number == 0 || int(number) > len(s.Visits) {
		return nil
	}
	return &s.Visits[number-1]
}

func (s *State) evolveVisitRecorded(e *eventv1.VisitRecorded, f decider.Fact) {
	day, _ := italy.ParseDay(e.Day) // recordVisit has checked it
	var sheetMadeAt time.Time
	if e.SheetMadeAt != nil {
		sheetMadeAt = e.SheetMadeAt.AsTime().Truncate(time.Minute)
	}

	s.Visits = append(s.Visits, Visit{
		Number: e.Number, Day: day, SheetMadeAt: sheetMadeAt, Seq: f.Seq, Asked: e.Asked,
		Confirmed: e.Confirmed, Denied: e.Denied, DecidedWithoutThem: e.DecidedWithoutThem, Missing: e.Missing, By: e.By,
		Evaluator: f.SealedText("evaluator", e.Evaluator), Organisation: f.SealedText("organisation", e.Organisation),
		RightGivenBy: f.SealedText("right_given_by", e.RightGivenBy), RightGivenByOperator: e.RightGivenByOperator,
	})
}

func (s *State) evolveVisitWithdrawn(e *eventv1.VisitWithdrawn) {
	if visit := s.Visit(e.Number); visit != nil {
		visit.Withdrawn = true
	}
}
