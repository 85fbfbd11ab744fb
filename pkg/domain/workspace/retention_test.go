package workspace_test

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const texts = eventv1.PersonalData_PERSONAL_DATA_WORDS

func TestRetentionStartsAMonthAfterTheDecision(t *testing.T) {
	t.Parallel()

	begins := decidertest.Now.Add(workspace.RetentionWarning)
	stated := &eventv1.RetentionStated{Data: texts, Months: 24, Basis: sealed, BeginsAt: timestamppb.New(begins)}
	state := &commandv1.StateRetention{Workspace: "dsm", Data: texts, Months: 24, Basis: words}
	scenario(t).When(state).Refused("workspace/unknown")
	scenario(t).Given(founded).When(state).Then(stated)

	backdated := decidertest.Command(state)
	backdated.OccurredAt = timestamppb.New(decidertest.Now.AddDate(-1, 0, 0))
	scenario(t).Given(founded).When(backdated).Then(stated) // backdating does not shorten the warning

	retention := scenario(t).Given(founded, stated).State().Retention[texts]
	if _, over := retention.Cutoff(begins.Add(-1)); over {
		t.Error("Over = true before the retention begins, want false")
	}
	if before, over := retention.Cutoff(begins); !over || !before.Equal(begins.AddDate(0, -24, 0)) {
		t.Errorf("Over when the retention begins = %v, %v, want 24 months earlier, true", before, over)
	}
	if _, over := scenario(t).Given(founded).State().Retention[texts].Cutoff(begins.AddDate(50, 0, 0)); over {
		t.Error("Over = true without a stated period, want false")
	}
}

func TestRetentionNeedsABasisAndAValidPeriod(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(founded)
	given.When(&commandv1.StateRetention{Workspace: "dsm", Data: texts, Months: 24}).Refused("workspace/retention-basis-missing")

	for _, months := range []uint32{1, 5, 601} {
		given.When(&commandv1.StateRetention{Workspace: "dsm", Data: texts, Months: months, Basis: words}).Refused("workspace/retention-months")
	}

	given.When(&commandv1.StateRetention{Workspace: "dsm", Months: 24, Basis: words}).Refused("command/malformed")
	given.When(&commandv1.StateRetention{Workspace: "dsm", Data: 77, Months: 24, Basis: words}).Refused("command/malformed")

	// removes the limit
	given.When(&commandv1.StateRetention{
		Workspace: "dsm", Data: texts, Basis: words,
	}).Then(&eventv1.RetentionStated{Data: texts, Basis: sealed})
}

func TestRetentionReportsAreCounted(t *testing.T) {
	t.Parallel()
	report := &commandv1.ReportRetention{Workspace: "dsm", Data: texts, Count: 3}
	scenario(t).When(report).Refused("workspace/unknown")
	reported := &eventv1.RetentionReported{Data: texts, Count: 3}
	scenario(t).Given(founded).When(report).Then(reported)

	if r := scenario(t).Given(founded, reported, reported).State().Retention[texts]; r.Gone != 6 || !r.GoneAt.Equal(decidertest.Now) {
		t.Errorf("retention = %+v, want 6 deletions, the last ones now", r)
	}
}

func TestSuggested_HasAValidPeriodForEachKind(t *testing.T) {
	t.Parallel()
	s := workspace.Suggested()
	for _, data := range workspace.RetainedKinds() {
		if months := s.For(data); months == 0 || workspace.CheckPeriod(months) != nil {
			t.Errorf("suggested period for %s = %d months, want a valid limit", data, months)
		}
	}

	if s.Basis == "" || len(s.Months) != len(workspace.RetainedKinds()) {
		t.Errorf("Suggested = %+v, want a basis and one period for each kind of data", s)
	}
}

func TestEachKindHasItsOwnRetention(t *testing.T) {
	t.Parallel()

	for _, kind := range workspace.RetainedKinds() {
		state := scenario(t).Given(founded, &eventv1.RetentionStated{Data: kind, Months: 24, Basis: sealed}).State()
		for _, other := range workspace.RetainedKinds() {
			if months := state.RetentionOf(other).Months; (months == 24) != (other == kind) {
				t.Errorf("after a period for %v, %v is kept for %d months", kind, other, months)
			}
		}
	}
}
