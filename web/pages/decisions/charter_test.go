package decisions

import (
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRequiredQuorum_NamesEveryGroupOfABloc(t *testing.T) {
	t.Parallel()

	builder := Builder{People: doc.NewGroupPeople("en", nil)}
	bloc := &eventv1.ConstituencyRule{Of: []string{"user", "family"}, MinPresent: 2}
	lines := builder.requiredQuorum(&eventv1.Rule{Constituencies: []*eventv1.ConstituencyRule{bloc}})

	doctest.WantTexts(t, "quorum", doc.PlainText(lines[0]),
		builder.Constituency("user"), builder.Constituency("family"), "at least 2")
}
