package peopletext

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/peopletable"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const plans = eventv1.Matter_MATTER_PLANS

func TestEveryReasonOfAMarkHasASentence(t *testing.T) {
	t.Parallel()

	inNoMark := []role.Reason{
		role.CapacityUndeclared, role.Unattributable, role.OnlySidePresent, role.Erased, role.NoDecision, role.AdviceAdopted,
	}
	reasons := []string{peopletable.NotAtMeeting, peopletable.NotInRoom, peopletable.Questioned}
	for _, rule := range role.Rules {
		for _, given := range rule.Gives {
			if !slices.Contains(inNoMark, given.Reason) {
				reasons = append(reasons, string(given.Reason))
			}
		}
	}

	for _, summary := range []*feedv1.Summary{
		nil, {Outside: &feedv1.OutsideSummary{}}, {Outside: &feedv1.OutsideSummary{ByManagement: true}},
		{Request: &feedv1.RequestSummary{ToOtherBody: true}},
	} {
		for _, reason := range reasons {
			if key := "page/part-they-" + reasonCode(&apiv1.RoleMark{Reason: reason}, summary); !catalogue.Pages.Has(key) {
				t.Errorf("%s has no text, want one", key)
			}
		}
	}
}

// tableOf takes each person's marks as letters, in the order of peopletable.Kinds: D, C, L, V, A, O, Q.
func tableOf(people string) *apiv1.PeopleTable {
	table := &apiv1.MarkTable{Columns: []*apiv1.MarkColumn{{Matter: plans}}}
	for marks := range strings.FieldsSeq(people) {
		cell := &apiv1.MarkCell{}
		for i, kind := range peopletable.Kinds() {
			cell.Counts = append(cell.Counts, &apiv1.MarkCount{Kind: kind, Decisions: uint32(strings.Count(marks, "DCLVAOQ"[i:i+1]))})
		}
		table.People = append(table.People, &apiv1.MarkRow{Cells: []*apiv1.MarkCell{cell}})
	}
	return &apiv1.PeopleTable{Groups: []*apiv1.PeopleOfGroup{{Table: table}}}
}

func TestHeadline_FollowsEachPersonsMedian(t *testing.T) {
	t.Parallel()

	for people, want := range map[string]string{
		"DDD DAA":     "all of these people decided with the others.",
		"CCL CCL LAA": "most of these people gave opinions, and none decided.",
		"DLL DLL":     "these people had little or no say, and 2 decided at least once.",
		"DDD CCC":     "these people had different roles, and 1 decided at least once.",
		"AAA VVA":     "these people took little or no part.",
		"DQQ DQQ":     "the record cannot tell the roles.",
		"CCC":         "this person gave opinions.",
	} {
		if got := (Writer{Language: "en"}).Headline(tableOf(people))[0].Claim; got != want {
			t.Errorf("headline of %s = %q, want %q", people, got, want)
		}
	}
}

func TestNotConfirmed_ReachesHeadlineAndColumn(t *testing.T) {
	t.Parallel()

	w, table := Writer{Language: "en"}, tableOf("D D")
	table.Rows = []*apiv1.MatterRow{{Matter: plans, Word: "not_confirmed"}}
	table.Groups[0].Rows = []*apiv1.MatterRow{
		{Matter: plans, Word: "too_few", Decisions: 2, Parts: []*apiv1.RowPart{{Confirmed: proto.Uint32(1)}}},
	}

	got := w.Headline(table)[0].Caveat + " " + w.Basis(table, table.Groups[0], plans, 1).String()
	if want := "Not confirmed. 1 decision, users confirmed 1 of the group's 2. Not confirmed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHeadline_NeverContradictsTheFirstPage(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ people, word, want string }{
		{"DLA DLA", "none", "these people had little or no say, and 2 decided at least once."},
		{"CAA CAA", "none", "these people took little or no part."},
		{"DCA DCA", "consultative", "all of these people gave opinions, and 2 decided at least once."},
		{"DAA AAD", "decisive", "all of these people decided with the others."},
		{"DDD DDD", "none", "service users mostly had no say."},
	} {
		table := tableOf(c.people)
		table.Rows = []*apiv1.MatterRow{{Matter: plans, Word: c.word}}
		if got := (Writer{Language: "en"}).Headline(table)[0].String(); !strings.HasSuffix(got, c.want) {
			t.Errorf("headline of %s beside %s = %q, want it to end with %q", c.people, c.word, got, c.want)
		}
	}
}
