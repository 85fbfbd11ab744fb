package overviewtext

import (
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestCounts_NeverShowUnknownAsZero(t *testing.T) {
	t.Parallel()

	signed := func(basis *apiv1.Basis, items *apiv1.UsersProposals, progress *apiv1.RowProgress, confirmed *uint32) Department {
		row := &apiv1.MatterRow{Progress: progress, Parts: []*apiv1.RowPart{{Kind: "decisive", Decisions: 4, Confirmed: confirmed}}}
		page := &apiv1.FirstPage{Proposals: items, Rows: []*apiv1.MatterRow{row}}
		return Department{SignedAt: now, Headline: &apiv1.Headline{Basis: basis, FirstPage: page}}
	}
	seven, none, progress := proto.Uint32(7), proto.Uint32(0), &apiv1.RowProgress{}

	for want, d := range map[string]Department{
		"7 of 14 | 0 of 9 | 0": signed(
			&apiv1.Basis{Users: seven, People: proto.Uint32(14)}, &apiv1.UsersProposals{AllItems: 9}, progress, none),
		"withheld | withheld | withheld": signed(&apiv1.Basis{}, nil, progress, nil),
		"at least 7 (total withheld) | not known | 0": signed(
			&apiv1.Basis{Users: seven, UsersIncomplete: true}, &apiv1.UsersProposals{AllItems: 9, Unattributed: 9}, progress, none),
		"7 (total not in the file) | 5 (total not in the file) | 0": signed(
			&apiv1.Basis{Users: seven}, &apiv1.UsersProposals{Raised: 5}, nil, none),
		"not in the file | not in the file | not in the file": {SignedAt: now, Gap: WithoutMatters},
	} {
		c := d.Counts()
		if got := join(" | ", english.FigureOf(c.Users, c.People), english.FigureOf(c.Proposed, c.Items), english.Figure(c.Confirmed)); got != want {
			t.Errorf("cells = %q, want %q", got, want)
		}
	}
}

func TestOnlyItemsWithAKnownProposerCount(t *testing.T) {
	t.Parallel()

	for want, items := range map[string]*apiv1.UsersProposals{
		"0 of 4": {AllItems: 5, Unattributed: 1}, "2 of 5": {AllItems: 5, Raised: 2},
		"not known": {AllItems: 5, Unattributed: 5}, "withheld": nil,
	} {
		proposed, known := Department{Headline: &apiv1.Headline{FirstPage: &apiv1.FirstPage{Proposals: items}}}.KnownProposals()
		if got := english.FigureOf(proposed, known); got != want {
			t.Errorf("KnownProposals of %v = %q, want %q", items, got, want)
		}
	}
}
