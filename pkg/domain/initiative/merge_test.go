package initiative_test

import (
	"slices"
	"testing"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	u2         = &eventv1.ParticipantEnrolled{Participant: "u2", Ref: sealed, Constituency: "user"}
	mergeTwo   = &commandv1.MergeSeats{Participant: "u1", With: "u2"}
	mergedTwo  = &eventv1.SeatsMerged{Participant: "u2", Into: "u1"}
	splitTwo   = &commandv1.SplitSeats{Participant: "u1", From: "u2"}
	splitAgain = &eventv1.SeatsSplit{Participant: "u2", From: "u1"}
)

func TestMergeSeats_KeepsTheFirst(t *testing.T) {
	t.Parallel()
	scenario(t).Given(opened, u1, u2).When(mergeTwo).Then(mergedTwo)
	scenario(t).Given(opened, u1, u2).When(&commandv1.MergeSeats{Participant: "u2", With: "u1"}).Then(mergedTwo)
	scenario(t).Given(opened, u1, u2, mergedTwo).When(mergeTwo).Then()
	scenario(t).Given(opened, u1, u2).When(&commandv1.MergeSeats{
		Participant: "u1", With: "u1",
	}).Refused("initiative/merge-oneself")
	scenario(t).Given(opened, u1).When(mergeTwo).Refused("initiative/not-enrolled")
	ward := &eventv1.ParticipantEnrolled{Participant: "u2", Ref: sealed, Body: "ward"}
	scenario(t).Given(opened, u1, ward).When(mergeTwo).Refused("initiative/merge-body")
}

func TestSplitSeats_UndoesAMerge(t *testing.T) {
	t.Parallel()
	scenario(t).Given(opened, u1, u2, mergedTwo).When(splitTwo).Then(splitAgain)
	scenario(t).Given(opened, u1, u2, mergedTwo, splitAgain).When(splitTwo).Then()
	scenario(t).Given(opened, u1, u2).When(splitTwo).Then(splitAgain) // two people of one name, who were never merged
	scenario(t).Given(opened, u1, u2, mergedTwo, splitAgain).When(mergeTwo).Then(mergedTwo)
	scenario(t).Given(opened, u1, u2, mergedTwo, &eventv1.ParticipantForgotten{Participant: "u1"}).When(splitTwo).Then(splitAgain)
}

func TestMergedParticipants_CountOnce(t *testing.T) {
	t.Parallel()
	second := &eventv1.SeatsMerged{Participant: "u3", Into: "u2"}

	s := scenario(t).Given(opened, u1, u2, u3, second, mergedTwo).State()
	if got := s.ActiveMembers(); !slices.Equal(got, []string{"u1"}) || s.CanonicalID("u3") != "u1" || s.CanonicalID("u1") != "u1" {
		t.Errorf("after two merges: got %v present and u3 as %s, want only u1", got, s.CanonicalID("u3"))
	}

	s = scenario(t).Given(opened, u1, u2, u3, second, mergedTwo, splitAgain).State()
	if got := s.ActiveMembers(); !slices.Equal(got, []string{"u1", "u2"}) || s.CanonicalID("u3") != "u2" || !s.TwoPeople("u2", "u1") {
		t.Errorf("after the split: got %v present and u3 as %s, want [u1 u2] and u2", got, s.CanonicalID("u3"))
	}
}

func TestMergedParticipant_KeepsTheirTasks(t *testing.T) {
	t.Parallel()
	taken := &eventv1.TaskTaken{Number: 1, Text: sealed, Participant: "u2"}
	done := asParticipant("u1", endTask(taskDone))
	scenario(t).Given(opened, u1, u2, taken).When(done).Refused("initiative/task-of-another")
	scenario(t).Given(opened, u1, u2, taken, mergedTwo).When(done).
		Then(&eventv1.TaskEnded{Number: 1, End: taskDone, LeavesDecisionOpen: true})
}
