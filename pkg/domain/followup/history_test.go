package followup_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Package aggregate draws whole sequences of commands against the fold. These are the cases that its model leaves open.

var request = followup.Terms{IsAdopted: true, ExpectsAnswer: true, IsSent: true}

// record is a log in which each step has an hour, counted from a midnight.
type record []followup.Act

func (r record) with(hour int, step followup.Step, changes ...func(*followup.Act)) record {
	at := time.Date(2027, time.January, 11, hour, 0, 0, 0, italy.Zone)
	act := followup.Act{ActRecorded: followup.Event(step), At: at, Number: len(r), Seq: uint64(hour)}
	act.WrittenAt = timestamppb.New(at)
	for _, change := range changes {
		change(&act)
	}
	return append(slices.Clip(r), act)
}

func byLink(a *followup.Act) {
	a.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}
func inMeeting(a *followup.Act) { a.InSession = "g:s" }
func inMarch(a *followup.Act)   { a.Due = "2027-03-01" }

func TestOfflineStepYieldsToALaterOne(t *testing.T) {
	done := record{}.with(9, followup.StepYes).with(18, followup.StepDone)
	for hour, want := range map[int]followup.Stage{15: followup.Done, 19: followup.Accepted} {
		if got := followup.Fold(request, done.with(hour, followup.StepNotYet, inMeeting)).Stage; got != want {
			t.Errorf("stage after a meeting's \"not yet\" of %d o'clock = %s, want %s", hour, got, want)
		}
	}
}

func TestAnswerOfPastMinutesIsTheYesThatStands(t *testing.T) {
	const yes, no = followup.StepYes, followup.StepNo
	imported := func(a *followup.Act) { a.WrittenAt = nil }

	for name, test := range map[string]struct {
		answers   []followup.Step
		wantStage followup.Stage
		wantHour  int
	}{
		"no, yes":      {[]followup.Step{no, yes}, followup.Accepted, 1},
		"no, in part":  {[]followup.Step{no, followup.StepInPart}, followup.AcceptedInPart, 1},
		"no, yes, yes": {[]followup.Step{no, yes, yes}, followup.Accepted, 1},
		"yes, no, yes": {[]followup.Step{yes, no, yes}, followup.Accepted, 2},
		"no, yes, no":  {[]followup.Step{no, yes, no}, followup.Reversed, 1},
		"no, no":       {[]followup.Step{no, no}, followup.Refused, 0},
	} {
		t.Run(name, func(t *testing.T) {
			var acts record
			for hour, step := range test.answers {
				acts = acts.with(hour, step, imported)
			}

			h := followup.Fold(request, acts)
			if h.Stage != test.wantStage || h.Answer.At.Hour() != test.wantHour {
				t.Errorf("Fold = %s with the answer of hour %d, want %s and %d", h.Stage, h.Answer.At.Hour(), test.wantStage, test.wantHour)
			}
		})
	}
}

func TestPromisedDayOutlastsASecondYes(t *testing.T) {
	promised := record{}.with(9, followup.StepYes, byLink).with(9, followup.StepPromised, byLink, inMarch)
	for step, want := range map[followup.Step]string{followup.StepYes: "2027-03-01", followup.StepNo: ""} {
		if got := followup.Fold(request, promised.with(50, step, byLink)).Due; got != want {
			t.Errorf("due date after %v = %q, want %q", step, got, want)
		}
	}
}

func TestOnlyAnOwnAnswerEndsPassingOn(t *testing.T) {
	passed := record{}.with(9, followup.StepPassedOn, byLink)
	if followup.Fold(request, passed.with(50, followup.StepYes)).PassedOn == nil {
		t.Error("a reported answer counts as the management's, want the other body's")
	}
	if followup.Fold(request, passed.with(50, followup.StepYes, byLink)).PassedOn != nil {
		t.Error("the management's answer counts as the other body's, want its own")
	}
}

// BenchmarkFold has as its floor the same acts from an earlier version, which are only read.
func BenchmarkFold(b *testing.B) {
	for name, change := range map[string]func(*followup.Act){
		"steps": func(*followup.Act) {}, "floor": func(a *followup.Act) { a.WrittenAt = nil },
	} {
		var acts record
		for i, step := range []followup.Step{followup.StepSent, followup.StepNo, followup.StepYes, followup.StepDone, followup.StepNotYet} {
			acts = acts.with(24*i, step, change)
		}
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				followup.Fold(request, acts)
			}
		})
	}
}
