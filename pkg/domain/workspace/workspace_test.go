package workspace_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/workspace"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func scenario(t *testing.T) decidertest.Scenario[workspace.State] {
	return decidertest.For(t, decidertest.Rules[workspace.State]{
		Decide: func(s *workspace.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return workspace.Decide(s, cmd, decidertest.Now)
		},
		Evolve: workspace.Evolve,
	})
}

var (
	sealed  = &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: []byte("words")}
	words   = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
	found   = &commandv1.FoundWorkspace{Workspace: "dsm", Name: words, Region: "Emilia-Romagna"}
	founded = &eventv1.WorkspaceFounded{Name: sealed, Region: "Emilia-Romagna"}
)

func TestWorkspaceIsFoundedOnce(t *testing.T) {
	t.Parallel()
	scenario(t).When(found).Then(founded)
	scenario(t).Given(founded).When(found).Refused("workspace/already-founded")
}

func TestDescribeWorkspaceNeedsAWorkspace(t *testing.T) {
	t.Parallel()
	describe := &commandv1.DescribeWorkspace{Workspace: "dsm", Name: words, Region: "Veneto"}
	scenario(t).When(describe).Refused("workspace/unknown")
	described := &eventv1.WorkspaceDescribed{Name: sealed, Region: "Veneto"}
	scenario(t).Given(founded).When(describe).Then(described)

	if s := scenario(t).Given(founded, described).State(); s.Region != "Veneto" || s.Name.Commit != "c2" || s.Name.Field != "name" {
		t.Errorf("got the region %s and the name %+v, want Veneto and the name of c2", s.Region, s.Name)
	}
}

func TestDepartmentMovesFromADayThatHasCome(t *testing.T) {
	t.Parallel()
	move := func(since time.Time) *commandv1.DescribeWorkspace {
		return &commandv1.DescribeWorkspace{Workspace: "dsm", Name: words, Region: "Veneto", Since: timestamppb.New(since)}
	}

	earlier := decidertest.Now.Add(-24 * time.Hour)
	described := &eventv1.WorkspaceDescribed{Name: sealed, Region: "Veneto"}
	scenario(t).Given(founded).When(move(earlier)).Then(decidertest.At(earlier, described))
	scenario(t).Given(founded).When(move(decidertest.Now.Add(time.Hour))).Refused("workspace/since-later")
}

func TestWorkspaceRefusesOtherCommands(t *testing.T) {
	t.Parallel()
	scenario(t).Given(founded).When(&commandv1.OpenSession{Workspace: "dsm", Session: "a:b"}).Refused("workspace/not-its-command")
}

func TestEventsUseTheTimeOfTheCommand(t *testing.T) {
	t.Parallel()
	cmd := decidertest.Command(found)
	earlier := decidertest.Now.AddDate(-1, 0, 0)
	cmd.OccurredAt = decidertest.At(earlier, founded).OccurredAt
	scenario(t).When(cmd).Then(decidertest.At(earlier, founded))
	scenario(t).When(found).Then(decidertest.At(decidertest.Now, founded))
}

func TestReportRestoreIsRecorded(t *testing.T) {
	t.Parallel()
	report := &commandv1.ReportRestore{Workspace: "dsm", Kept: 12, Checkpoint: "tavolo/dsm"}
	scenario(t).When(report).Refused("workspace/unknown")
	scenario(t).Given(founded).When(report).Then(&eventv1.RestoreReported{Kept: 12, Checkpoint: "tavolo/dsm"})
}

func TestExplainRestoreNamesARestore(t *testing.T) {
	t.Parallel()
	const nothingMissing = eventv1.RestoreExplanation_RESTORE_EXPLANATION_NOTHING_MISSING
	restored := &eventv1.RestoreReported{Kept: 12, Checkpoint: "tavolo/dsm"}

	explain := func(entry uint64) *commandv1.ExplainRestore {
		return &commandv1.ExplainRestore{Workspace: "dsm", Entry: entry, Explanation: nothingMissing}
	}

	explained := &eventv1.RestoreReported{Kept: 12, Explains: 2, Explanation: nothingMissing}
	scenario(t).When(explain(0)).Refused("workspace/unknown")
	scenario(t).Given(founded).When(explain(0)).Refused("workspace/no-restore")
	scenario(t).Given(founded, restored).When(explain(9)).Refused("workspace/not-a-restore")
	scenario(t).Given(founded, restored).When(explain(0)).Then(explained)
	scenario(t).Given(founded, restored, explained).When(explain(2)).Then()
}
