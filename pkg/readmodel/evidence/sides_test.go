package evidence_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/readmodel/evidence"
)

func TestSideChangesNeedAnEarlierSide(t *testing.T) {
	t.Parallel()
	vote := day("2026-04-09")
	var history []evidence.MembershipChange
	state := func(who string, before time.Duration, side string) {
		history = append(history, evidence.MembershipChange{
			Participant: who, At: vote.Add(-before), Seq: uint64(len(history) + 1), For: side + " false",
		})
	}
	const month = 30 * 24 * time.Hour

	state("switched", month, "professional")
	state("switched", time.Hour, "user")
	state("first answer", month, "undeclared")
	state("first answer", time.Hour, "user")
	state("long ago", 2*month, "professional")
	state("long ago", month, "user")
	state("wrong tap", month, "user")
	state("wrong tap", time.Hour, "family")
	state("wrong tap", time.Minute, "user")
	state("through no side", 2*month, "professional")
	state("through no side", month, "undeclared")
	state("through no side", time.Hour, "user")
	state("afterwards", month, "user")
	state("afterwards", -time.Hour, "family")

	want := map[string]uint64{"switched": 2, "through no side": 12}
	if d := cmp.Diff(want, evidence.SideChanges(history, vote)); d != "" {
		t.Errorf("SideChanges (-want +got):\n%s", d)
	}
}
