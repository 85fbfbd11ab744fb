package sampledata_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/readmodel/evidence"
)

func TestOneYearsFactsGiveTheFiguresOfAll(t *testing.T) {
	t.Parallel()

	groups := sampledata.History{Years: 3, Groups: 1, Seed: 1, LastYear: 2024}.Make()
	for _, group := range groups {
		for i := range group.Meetings {
			group.Meetings[i].Untold.Extras = nil // only a server can encrypt their texts
		}
	}

	record := recordYear(t, groups)[0]
	all := record.Reading(record.timeline)
	start := time.Date(2023, time.January, 1, 0, 0, 0, 0, italy.Zone)
	end := start.AddDate(1, 0, 0)

	for _, from := range []time.Time{start, start.AddDate(0, 4, 10)} {
		figures := func(facts *evidence.Reading) []any {
			data := facts.ForEvaluators(from, end, record.AsOf).PeriodData(evidence.Strict, from, end, record.AsOf)
			basis := data.Basis()
			if data.AttendanceBySession = nil; basis.Decisions == 0 {
				t.Fatal("the period has no decisions")
			}
			return []any{data, basis, facts.Findings(from, end, record.AsOf)}
		}

		everyField := cmp.Exporter(func(reflect.Type) bool { return true })
		if d := cmp.Diff(figures(all), figures(all.During(start, end)), everyField); d != "" {
			t.Errorf("figures from %v (-of all facts +of the year's):\n%s", from, d)
		}
	}
}
