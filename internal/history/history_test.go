package history_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/history"
	"tavolo/internal/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Package aggregate draws whole sequences of commands against the fold. These are the cases that its model leaves open.

var request = history.Terms{IsAdopted: true, ExpectsAnswer: true, IsSent: true}

// record is a log in which each step has an hour, counted from a midnight.
type record []history.Act

func (r record) with(hour int, step history.Step, changes ...func(*history.Act)) record {
	at := time.Date(2027, time.January, 11, hour, 0, 0, 0, italy.Zone)
	act := history.Act{ActRecorded: history.Event(step), At: at, Number: len(r), Seq: uint64(hour)}
	act.WrittenAt = timestamppb.New(at)
	for _, change := range changes {
		change(&act)
	}
	return append(slices.Clip(r), act)
}

func byLink(a *history.Act) {
	a.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}
func inMeeting(a *history.Act) { a.InSession = "g:s" }
func inMarch(a *history.Act)   { a.Due = "2027-03-01" }

func TestOfflineStepYieldsToALaterOne(t *testing.T) {
	done := record{}.with(9, history.StepYes).with(18, history.StepDone)
	for hour, want := range map[int]history.Stage{15: history.Done, 19: history.Accepted} {
		if got := history.Fold(request, done.with(hour, history.StepNotYet, inMeeting)).Stage; got != want {
			t.Errorf("stage after a meeting's \"not yet\" of %d o'clock = %s, want %s", hour, got, want)
		}
	}
}

func TestPromisedDayOutlastsASecondYes(t *testing.T) {
	promised := record{}.with(9, history.StepYes, byLink).with(9, history.StepPromised, byLink, inMarch)
	for step, want := range map[history.Step]string{history.StepYes: "2027-03-01", history.StepNo: ""} {
		if got := history.Fold(request, promised.with(50, step, byLink)).Due; got != want {
			t.Errorf("due date after %v = %q, want %q", step, got, want)
		}
	}
}

func TestOnlyAnOwnAnswerEndsPassingOn(t *testing.T) {
	passed := record{}.with(9, history.StepPassedOn, byLink)
	if history.Fold(request, passed.with(50, history.StepYes)).PassedOn == nil {
		t.Error("a reported answer counts as the management's, want the other body's")
	}
	if history.Fold(request, passed.with(50, history.StepYes, byLink)).PassedOn != nil {
		t.Error("the management's answer counts as the other body's, want its own")
	}
}

// BenchmarkFold has as its floor the same acts from an earlier version, which are only read.
func BenchmarkFold(b *testing.B) {
	for name, change := range map[string]func(*history.Act){
		"steps": func(*history.Act) {}, "floor": func(a *history.Act) { a.WrittenAt = nil },
	} {
		var acts record
		for i, step := range []history.Step{history.StepSent, history.StepNo, history.StepYes, history.StepDone, history.StepNotYet} {
			acts = acts.with(24*i, step, change)
		}
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				history.Fold(request, acts)
			}
		})
	}
}
