package evidence_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestEachDecisionWithASayHasOneResult(t *testing.T) {
	t.Parallel()

	const plans, early, late = eventv1.Matter_MATTER_PLANS, "2026-02-05", "2026-02-06"
	decide := func(i liveItem) {
		i.agree(&commandv1.RecordAgreement{Matter: plans, LastWord: eventv1.LastWord_LAST_WORD_GROUP, Due: early})
	}
	advise := func(i liveItem) {
		i.agree(&commandv1.RecordAgreement{Matter: plans, LastWord: eventv1.LastWord_LAST_WORD_ADVICE})
	}
	hear := func(followed eventv1.Followed) func(liveItem) {
		return func(i liveItem) {
			i.on(meetingDay, &commandv1.RecordOutsideDecision{
				Workspace: "dsm", Decision: i.decision, Item: i.id, Wording: someWords, Matter: plans,
				Hearing: commandv1.Hearing_HEARING_HEARD_FIRST, Followed: followed,
			})
		}
	}

	withDay := func(settle func(liveItem)) func(liveItem) {
		return func(i liveItem) {
			settle(i)
			i.report("2026-01-06", followup.StepPromised, early)
		}
	}

	type steps = []eventv1.FollowUpStep
	for _, c := range []struct {
		settle     func(liveItem)
		steps      steps
		asOf, want string
	}{
		{decide, nil, early, "to_do"},
		{decide, nil, late, "overdue"},
		{decide, steps{followup.StepBegun}, early, "in_progress"},
		{decide, steps{done}, late, "done"},
		{decide, steps{followup.StepBlocked}, late, "blocked"},
		{decide, steps{followup.StepReversed}, late, "reversed"},
		{decide, steps{followup.StepCalledOff}, late, "called_off"},
		{advise, nil, late, "unsent"},
		{advise, steps{handedOver}, early, "waiting"},
		{advise, steps{handedOver}, late, "answer_overdue"},
		{advise, steps{handedOver, stopped}, late, "unanswered"},
		{advise, steps{handedOver, no}, late, "refused"},
		{advise, steps{handedOver, yes}, late, "to_do"}, // its role's reason says that the advice was adopted
		{advise, steps{handedOver, inPart, done}, late, "done_in_part"},
		{hear(eventv1.Followed_FOLLOWED_YES), nil, late, "followed"},
		{hear(eventv1.Followed_FOLLOWED_YES), steps{followup.StepReversed}, late, "reversed"},
		{hear(eventv1.Followed_FOLLOWED_IN_PART), nil, late, "followed_in_part"},
		{hear(eventv1.Followed_FOLLOWED_NO), steps{done}, late, "not_followed"},
		{withDay(hear(eventv1.Followed_FOLLOWED_NO)), nil, late, "not_followed"},
		{withDay(hear(eventv1.Followed_FOLLOWED_YES)), nil, late, "overdue"},
		{hear(eventv1.Followed_FOLLOWED_UNSPECIFIED), nil, late, "decided_by_others"},
	} {
		t.Run(c.want, func(t *testing.T) {
			w := liveMeeting(t, func(i liveItem) {
				c.settle(i)
				for _, step := range c.steps {
					command := &commandv1.RecordFollowUp{Workspace: "dsm", Decision: i.decision, Step: step, Reason: someWords}
					if followup.NamesOthers(step) {
						command.OtherBody = someWords
					}
					i.on("2026-01-06", command)
				}
			})
			asOf, _ := time.Parse(time.DateOnly, c.asOf)
			record, timeline := w.asOf(asOf)
			facts := record.Reading(timeline)

			for name, parts := range map[string][]evidence.RowPart{
				"first page": facts.PeriodData(evidence.Strict, time.Time{}, time.Time{}, asOf).FirstPage(asOf).Plans().Parts,
				"year":       facts.PartsByYear(evidence.Strict, plans, asOf)[2026],
			} {
				if len(parts) != 1 || !cmp.Equal(parts[0].Results, map[string]int{c.want: 6}) {
					t.Errorf("%s has the parts %+v, want 6 %s", name, parts, c.want)
				}
			}
		})
	}
}

func TestNotYetAfterAYearIsOverdue(t *testing.T) {
	t.Parallel()

	const plans, notYet = eventv1.Matter_MATTER_PLANS, followup.StepNotYet
	const accepted, anniversary, dayAfter, later = "2026-03-01", "2027-03-01", "2027-03-02", "2027-06-01"
	type step struct {
		day  string
		step followup.Step
		due  string
	}
	granted, putOff := step{accepted, yes, ""}, step{dayAfter, notYet, ""}
	for name, c := range map[string]struct {
		isOwn bool
		steps []step
		want  string
	}{
		"silence":            {false, []step{granted}, "to_do"},
		"exactly a year":     {false, []step{granted, {anniversary, notYet, ""}}, "to_do"},
		"more than a year":   {false, []step{granted, putOff}, "overdue"},
		"before the yes":     {false, []step{{accepted, handedOver, ""}, putOff, {later, yes, ""}}, "to_do"},
		"a later day is set": {false, []step{granted, putOff, {later, followup.StepPromised, "2030-01-01"}}, "to_do"},
		"done in the end":    {false, []step{granted, putOff, {later, done, ""}}, "done"},
		"the group's own":    {true, []step{putOff}, "overdue"},
	} {
		t.Run(name, func(t *testing.T) {
			agreement := map[bool]eventv1.LastWord{true: eventv1.LastWord_LAST_WORD_GROUP, false: eventv1.LastWord_LAST_WORD_MANAGEMENT}
			w := liveMeeting(t, func(i liveItem) {
				i.agree(&commandv1.RecordAgreement{Matter: plans, LastWord: agreement[c.isOwn]})
				for _, s := range c.steps {
					i.on(s.day, &commandv1.RecordFollowUp{Workspace: "dsm", Decision: i.decision, Step: s.step, Due: s.due, Reason: someWords})
				}
			})
			asOf := time.Date(2029, time.January, 1, 0, 0, 0, 0, time.UTC)
			record, timeline := w.asOf(asOf)
			facts := record.Reading(timeline)

			if d := cmp.Diff(map[string]int{c.want: 6}, facts.PartsByYear(evidence.Strict, plans, asOf)[2026][0].Results); d != "" {
				t.Errorf("results (-want +got):\n%s", d)
			}
			if got := facts.List(evidence.Strict, time.Time{}, time.Time{}, asOf)[0].Result; got != c.want {
				t.Errorf("listed result = %q, want %q", got, c.want)
			}
		})
	}
}
