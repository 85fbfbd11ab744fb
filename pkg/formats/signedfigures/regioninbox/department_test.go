package regioninbox

import (
	"fmt"
	"testing"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/signedfigures"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func day(text string) time.Time {
	start, _ := italy.ParseDay(text)
	return start
}

// sampleDepartment began in the third quarter of 2024, moved to another region in 2025, and signed in May 2026.
func sampleDepartment() *Department {
	view := &apiv1.SignedView{Who: "users:strict", Years: []*apiv1.SignedYear{{Year: 2024}, {Year: 2025}, {Year: 2026}, {}}}
	for i := uint32(2); i < 10; i++ {
		quarter := &apiv1.SignedQuarter{Year: 2024 + i/4, Quarter: i%4 + 1, Region: "Umbria"}
		if quarter.Year > 2024 {
			quarter.Region = "Marche"
		}
		view.Quarters = append(view.Quarters, quarter)
	}

	detail := &signedfigures.Detail{SignedFigures: &apiv1.SignedFigures{Views: []*apiv1.SignedView{view}}}
	return &Department{ID: "dsm", Detail: detail, SignedAt: day("2026-05-04")}
}

func TestExcerpt_AnswersOnlyWholeQuartersAndYears(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"", "", "8 quarters, year 0"},
		{"2020-02-03", "2030-01-01", "8 quarters, year 0"},
		{"2024-01-01", "2025-01-01", "2 quarters, year 2024"},
		{"", "2025-01-01", "2 quarters, year 2024"},
		{"2025-01-01", "2026-01-01", "4 quarters, year 2025"},
		{"2026-01-01", "2027-01-01", "2 quarters, year 2026"},
		{"2026-01-01", "2026-06-15", "2 quarters, year 2026"},
		{"2026-01-01", "2026-04-01", "1 quarters"},
		{"2025-01-01", "", "6 quarters"},
		{"2023-01-01", "2023-06-17", "0 quarters"},
		{"2025-01-02", "2026-01-01", "unknown"},
		{"2025-01-01", "2025-12-31", "unknown"},
		{"2026-01-01", "2026-05-01", "unknown"},
		{"2026-07-01", "", "unknown"},
	} {
		got := "unknown"
		excerpt, ok := sampleDepartment().Excerpt("users:strict", day(c.from), day(c.to))
		if ok {
			got = fmt.Sprint(len(excerpt.Quarters), " quarters")
		}
		if excerpt.Year != nil {
			got += fmt.Sprint(", year ", excerpt.Year.Year)
		}
		if got != c.want {
			t.Errorf("Excerpt(%q, %q) = %s, want %s", c.from, c.to, got, c.want)
		}
	}
}

func TestView_HasTheRegionOfItsDay(t *testing.T) {
	for at, want := range map[string]string{"2020-01-01": "10", "2024-12-31": "10", "2025-01-01": "11"} {
		if got := sampleDepartment().View(day(at)).RegionCode; got != want {
			t.Errorf("region on %s = %s, want %s", at, got, want)
		}
	}
}
