package decision_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
)

func TestGiverLearnsThatHerProxyLapsed(t *testing.T) {
	t.Parallel()

	type facts = []proto.Message
	leftAt := decidertest.Now.Add(-time.Hour)
	former := []decision.FormerMember{{Participant: "p2", EndedAt: leftAt}}
	toPresent, toFormer := voter("u1", away, proxyTo("p1")), voter("u1", away, proxyTo("p2"))
	plan := plannedCharter(toPresent, voter("p1"))
	holderLeft := []decision.LapsedProxy{{Participant: "u1", Holder: "p2", At: leftAt, HolderLeftGroup: true}}

	for name, test := range map[string]struct {
		facts     facts
		want      []decision.LapsedProxy
		atOpening bool
	}{
		"the vote is planned":        {facts: facts{plan}},
		"the holder votes for her":   {facts: facts{plan, open(toPresent, voter("p1"))}},
		"the holder left before":     {facts: facts{plannedCharter(toFormer)}, want: holderLeft},
		"the holder left meanwhile":  {facts: facts{charter(simple), open(toFormer, voter("p1"))}, want: holderLeft},
		"the vote has closed":        {facts: facts{charter(simple), open(toFormer, voter("p1")), closed}},
		"she came herself":           {facts: facts{plan, open(voter("u1"))}},
		"she voted from elsewhere":   {facts: facts{plan, open(voter("u1", away)), ballot("u1", yes)}},
		"the holder missed the vote": {facts: facts{plan, open(voter("u1", away))}, atOpening: true},
	} {
		s := given(t, test.facts...).State()
		if test.atOpening {
			test.want = []decision.LapsedProxy{{Participant: "u1", Holder: "p1", At: s.OpenedAt}}
		}
		if d := cmp.Diff(test.want, s.LapsedProxies(former)); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}
