package public

import (
	"testing"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestIndex_LinksToEachGroup(t *testing.T) {
	t.Parallel()

	departments := []*apiv1.WorkspaceView{{
		Id: "dsm", Name: "Vallechiara", Initiatives: []*apiv1.InitiativeSummary{{Id: "pranzo", Title: "Il pranzo <insieme>"}},
	}}

	page := doctest.HTML(t, "it", indexPage("it", departments))
	doctest.WantTexts(t, "index", page, `<a href="/w/dsm/i/pranzo/meetings">Il pranzo &lt;insieme&gt;</a>`)
}
