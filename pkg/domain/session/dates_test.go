package session_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func inDays(days ...int) (dates []*timestamppb.Timestamp) {
	for _, n := range days {
		dates = append(dates, timestamppb.New(decidertest.Now.AddDate(0, 0, n)))
	}
	return dates
}

var (
	threeDays = &eventv1.DatesAsked{StartsAt: inDays(3, 4, 5), Link: sealed}
	adaCan    = &eventv1.DatesAnswered{Answer: "a1", Name: sealed, Can: inDays(3, 4)}
	ivoCan    = &eventv1.DatesAnswered{Answer: "i1", Name: sealed}
	onFourth  = &eventv1.DateChosen{StartsAt: inDays(4)[0]}
)

func TestAskDatesSortsAndDeduplicates(t *testing.T) {
	t.Parallel()

	ask := func(days ...int) *commandv1.AskDates {
		return &commandv1.AskDates{StartsAt: inDays(days...), Link: words}
	}

	scenario(t).Given(prepared).When(ask(5, 3, 4, 3)).Then(threeDays)
	scenario(t).Given(prepared).When(ask(3, 3)).Refused("session/dates-how-many")
	scenario(t).Given(prepared).When(ask(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21)).Refused("session/dates-how-many")
	scenario(t).Given(prepared).When(ask(-1, 3)).Refused("session/date-past")
	scenario(t).Given(prepared).When(&commandv1.AskDates{StartsAt: inDays(3, 4)}).Refused("command/malformed")
	scenario(t).Given(prepared, opened).When(ask(3, 4)).Refused("session/dates-too-late")

	// The dates can change while people answer. The link stays the same unless the organizer requests a new one.
	scenario(t).Given(prepared, threeDays).When(ask(3, 4, 5)).Then()
	scenario(t).Given(prepared, threeDays).When(ask(4, 5, 6)).Then(&eventv1.DatesAsked{StartsAt: inDays(4, 5, 6)})
	scenario(t).Given(prepared, threeDays).When(&commandv1.AskDates{StartsAt: inDays(3, 4, 5), NewLink: true, Link: words}).Then(threeDays)
	scenario(t).Given(prepared, threeDays, &eventv1.DatesEnded{}).When(ask(3, 4, 5)).Then(threeDays)
}

func TestNewAnswerReplacesTheEarlierOne(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(prepared, threeDays, adaCan)
	given.When(&commandv1.AnswerDates{Answer: "i1", Name: words}).Then(ivoCan)
	given.When(&commandv1.AnswerDates{Answer: "a1", Name: words, Can: inDays(5, 5)}).Then(&eventv1.DatesAnswered{Answer: "a1", Can: inDays(5)})
	given.When(&commandv1.AnswerDates{Answer: "i1"}).Refused("session/dates-without-name")
	given.When(&commandv1.AnswerDates{Name: words}).Refused("command/malformed")
	given.When(&commandv1.AnswerDates{Answer: "a1", Can: inDays(9)}).Refused("session/dates-changed")
	scenario(t).Given(prepared).When(&commandv1.AnswerDates{Answer: "a1", Name: words}).Refused("session/no-dates")

	for _, ending := range []proto.Message{onFourth, &eventv1.DatesEnded{}} {
		given.Given(ending).When(&commandv1.AnswerDates{Answer: "a1"}).Refused("session/dates-over")
	}

	given.Given(opened).When(&commandv1.AnswerDates{Answer: "a1"}).Refused("session/dates-too-late")

	s := given.Given(ivoCan, &eventv1.DatesAnswered{Answer: "a1", Can: inDays(5)}).State()
	if a := s.Dates.Answers; len(a) != 2 || a[0].Name.Commit != "c3" || len(a[0].Can) != 1 || !a[0].Can[0].Equal(decidertest.Now.AddDate(0, 0, 5)) {
		t.Errorf("Answers = %v, want two, the first with its name of c3 and only day 5", a)
	}

	full := scenario(t).Given(prepared, threeDays)
	for i := range 500 {
		full = full.Given(&eventv1.DatesAnswered{Answer: time.Duration(i).String(), Name: sealed})
	}

	full.When(&commandv1.AnswerDates{Answer: "a1", Name: words}).Refused("session/dates-too-many")
	full.When(&commandv1.AnswerDates{Answer: "7ns"}).Then(&eventv1.DatesAnswered{Answer: "7ns"})
}

func TestWithdrawnAnswerDestroysItsName(t *testing.T) {
	t.Parallel()
	key := [][]byte{[]byte("key")}
	given := scenario(t).Given(prepared, threeDays, adaCan, ivoCan)
	given.When(&commandv1.TakeBackDatesAnswer{Answer: "a1"}).Then(&eventv1.DatesAnswerTakenBack{Answer: "a1", DestroyedKeys: key})
	given.When(&commandv1.TakeBackDatesAnswer{Answer: "x9"}).Then()
	given.When(&commandv1.EndDates{}).Then(&eventv1.DatesEnded{DestroyedKeys: append(key, key...)})
	given.Given(&eventv1.DatesEnded{}).When(&commandv1.EndDates{}).Then()

	if s := given.Given(&eventv1.DatesAnswerTakenBack{Answer: "a1"}).State(); len(s.Dates.Answers) != 1 || s.Dates.Answers[0].Answer != "i1" {
		t.Errorf("Answers after a withdrawal = %v, want only i1", s.Dates.Answers)
	}
	if s := given.Given(&eventv1.DatesEnded{}).State(); len(s.Dates.Answers) != 0 || s.Dates.Link.Sealed == nil {
		t.Errorf("ended poll = %v, want its link and no answers", s.Dates)
	}
}

func TestChosenDateBecomesTheMeetingsDate(t *testing.T) {
	t.Parallel()

	given := scenario(t).Given(prepared, threeDays, adaCan)
	choose := func(day int) *commandv1.ChooseDate { return &commandv1.ChooseDate{StartsAt: inDays(day)[0]} }
	given.When(choose(4)).Then(onFourth)
	given.When(choose(9)).Refused("session/dates-changed")
	given.Given(onFourth).When(choose(4)).Then()
	given.Given(onFourth).When(choose(3)).Then(&eventv1.DateChosen{StartsAt: inDays(3)[0]})
	scenario(t).Given(prepared, &eventv1.DatesAsked{StartsAt: inDays(-1, 1)}).When(choose(-1)).Refused("session/date-past")

	s := given.Given(onFourth).State()
	if !s.StartsAt.Equal(onFourth.StartsAt.AsTime()) || len(s.MovedFrom) != 0 || s.DatesOpen() {
		t.Errorf("got the start %v, moved from %v, want day 4, no move and a closed poll", s.StartsAt, s.MovedFrom)
	}

	s = given.Given(onFourth, &eventv1.DateChosen{StartsAt: inDays(3)[0]}).State()
	if len(s.MovedFrom) != 1 || !s.MovedFrom[0].Equal(onFourth.StartsAt.AsTime()) {
		t.Errorf("MovedFrom after a second choice = %v, want day 4", s.MovedFrom)
	}
	if s := given.Given(onFourth, threeDays).State(); !s.DatesOpen() || s.StartsAt.IsZero() {
		t.Errorf("after asking again: got open %v and the start %v, want an open poll and a start", s.DatesOpen(), s.StartsAt)
	}
	if s := given.Given(&eventv1.SessionCorrected{}).State(); len(s.Dates.Answers) != 1 {
		t.Errorf("Answers after a correction = %v, want the one given", s.Dates.Answers)
	}
}
