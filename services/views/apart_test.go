package views

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestDepartmentsOfOneName_AreToldApart(t *testing.T) {
	t.Parallel()
	all := []*apiv1.WorkspaceView{
		{Id: "a", Name: "DSM Nord", Region: "Umbria"}, {Id: "b", Name: "DSM Nord", Region: "Lazio"},
		{Id: "c", Name: "DSM Nord", Region: "Lazio"}, {Id: "d", Name: "DSM Sud", Region: "Lazio"},
	}
	tellApart(all)

	for i, want := range []string{"Umbria", "b", "c", ""} {
		if all[i].Apart != want {
			t.Errorf("%s is told apart by %q, want %q", all[i].Id, all[i].Apart, want)
		}
	}
}
