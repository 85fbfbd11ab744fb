package about

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestReadersGetOnlyTheirOwnControllersNotice(t *testing.T) {
	t.Parallel()

	type list = []*apiv1.WorkspaceView
	private := func() *apiv1.WorkspaceView { return &apiv1.WorkspaceView{Id: "private", Name: "Private"} }
	public := func() *apiv1.WorkspaceView {
		return &apiv1.WorkspaceView{Id: "public", Name: "Public", Initiatives: []*apiv1.InitiativeSummary{{Public: true}}}
	}

	for name, c := range map[string]struct {
		requested            string
		own, all             list
		wantChosen, wantName string
		wantNamed            int
	}{
		"visitor, one workspace":     {all: list{private()}, wantChosen: "private"},
		"visitor, two workspaces":    {all: list{private(), public()}, wantNamed: 1},
		"visitor with a link":        {"private", nil, list{private(), public()}, "private", "", 1},
		"follower with a link":       {"public", nil, list{private(), public()}, "public", "Public", 1},
		"member":                     {own: list{private()}, wantChosen: "private", wantName: "Private", wantNamed: 1},
		"member of two":              {own: list{private(), public()}, wantNamed: 2},
		"member with another's link": {"private", list{public()}, nil, "private", "", 1},
	} {
		got := chooseController(c.requested, c.own, c.all)
		if got.chosen != c.wantChosen || got.chosenName() != c.wantName || len(got.named) != c.wantNamed {
			t.Errorf("%s: got %q named %q with %d to choose from, want %q named %q with %d",
				name, got.chosen, got.chosenName(), len(got.named), c.wantChosen, c.wantName, c.wantNamed)
		}
	}
}
