package firstpagetext_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var regionWriter = firstpagetext.Writer{Language: "en", Now: time.Date(2026, time.December, 20, 12, 0, 0, 0, time.UTC)}

func departmentWithPlans(name, word string, parts ...*apiv1.RowPart) firstpagetext.Department {
	row := &apiv1.MatterRow{Matter: eventv1.Matter_MATTER_PLANS, Word: word, Parts: parts}
	return firstpagetext.Department{ID: name, Name: name, Page: &apiv1.FirstPage{Rows: []*apiv1.MatterRow{row}}}
}

func waitingSince(name string, month time.Month) firstpagetext.Department {
	d := departmentWithPlans(name, "consultative", &apiv1.RowPart{Kind: "consultative", Decisions: 10, Confirmed: new(uint32(8))})
	d.Page.Requests = &apiv1.RequestCounts{Sent: 18, No: 2, Waiting: 16}
	d.Page.LongestWaits = []*apiv1.Quote{{At: timestamppb.New(time.Date(2026, month, 10, 0, 0, 0, 0, time.UTC))}}
	d.Page.NextSteps = []*apiv1.NextStep{{Code: "answer"}}
	return d
}

func TestTerritory_CountsEachDepartmentOnce(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		words []string
		want  [3]string
	}{
		{[]string{"decisive", "consultative", "consultative", "none", "not_confirmed", "questioned", "too_few", "nothing"}, [3]string{
			"Service users decided with the others on plans in 1 department of 8.",
			"In 2 they gave opinions. In 1 they mostly had no say. In the other 4 we cannot tell.",
			"Cannot tell: 1 not confirmed, 1 questioned, 1 with too few decisions, 1 with nothing recorded on plans.",
		}},
		{[]string{"none", "consultative"}, [3]string{
			"Service users gave opinions on plans in 1 department of 2.", "In 1 they mostly had no say.",
		}},
		{[]string{"none"}, [3]string{"Service users mostly had no say on plans in the only department."}},
		{[]string{"not_confirmed", "other"}, [3]string{
			"We cannot tell what role service users had on plans.", "",
			"Cannot tell: 1 not confirmed, 1 with an unclear role.",
		}},
	} {
		var departments []firstpagetext.Department
		for _, word := range test.words {
			departments = append(departments, departmentWithPlans(word, word))
		}

		got := regionWriter.Territory(departments)
		if d := cmp.Diff(test.want, [3]string{got.Headline.String(), got.Rest, got.Unstated}); d != "" {
			t.Errorf("%v (-want +got):\n%s", test.words, d)
		}
	}
}

func TestDepartment_WaitEndsWhenTheFileWasSigned(t *testing.T) {
	t.Parallel()

	d := waitingSince("Borgo", time.January)
	d.SignedAt = time.Date(2026, time.May, 20, 0, 0, 0, 0, time.UTC)
	d.Page.Visits = []*apiv1.VisitView{{Day: "2026-05-04"}, {Day: "2026-02-03", DecidedWithoutThem: true}}

	row := regionWriter.Department(d)
	got := []string{row.Signed, row.Answers.String(), row.Waits}
	for _, text := range row.Evidence {
		got = append(got, text.String())
	}

	want := []string{
		"File of 20 May 2026", "2 of 18, all 2 no", "16 are waiting, one for 4 months", "8 decisions of 10",
		"Visit of 4 May 2026", "Visit of 3 February 2026: they contradict the minutes",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("row (-want +got):\n%s", d)
	}
}

func TestTerritorySteps_NameTheThreeMostUrgentDepartments(t *testing.T) {
	t.Parallel()

	questioned := departmentWithPlans("Porto", "questioned", &apiv1.RowPart{Kind: "questioned", Decisions: 11})
	questioned.Page.NextSteps = []*apiv1.NextStep{{Code: "talk_again"}}
	departments := []firstpagetext.Department{
		waitingSince("Alba", time.October), waitingSince("Borgo", time.January),
		departmentWithPlans("Fonte", "none", &apiv1.RowPart{Kind: "none", Decisions: 7}),
		{ID: "Monte", Name: "Monte", Gap: firstpagetext.SignedEarlier}, questioned,
		departmentWithPlans("Riva", "not_confirmed", &apiv1.RowPart{Kind: "decisive", Decisions: 10, Confirmed: new(uint32(0))}),
	}

	for _, test := range []struct {
		departments []firstpagetext.Department
		want        []string
	}{
		{departments, []string{"Porto: hear the group", "Borgo: ask for the answers", "Riva: visit a meeting"}},
		{departments[2:4], []string{"Fonte: ask why they were not heard", "Monte: ask for a new file"}},
	} {
		var got []string
		for _, step := range regionWriter.TerritorySteps(test.departments) {
			got = append(got, step.Action)
		}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("steps (-want +got):\n%s", d)
		}
	}
}
