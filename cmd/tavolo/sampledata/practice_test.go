package sampledata_test

import (
	"flag"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/cautiontext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

var honestYears = flag.Int("honest-years", 0, "measure the rate of false cautions over this many years of 60 departments")

var honestPractices = []sampledata.Practice{sampledata.Honest, sampledata.HonestByAgreement}

// countCautioned adds the honest departments of a year to the shares with a caution, and logs each caution. It returns
// how many of them have one on an evaluator's pages.
func countCautioned(t *testing.T, year sampledata.Year, byTemper map[string]evidence.Share) (onPages int) {
	year.Calendar, year.Roles = 2025, sampledata.Survey
	for _, d := range recordYear(t, year.Make()) {
		facts := d.Reading(d.timeline)
		if showsCaution(facts.ForEvaluators(time.Time{}, time.Time{}, d.AsOf), d.AsOf) {
			onPages++
		}

		rows := facts.PeriodData(evidence.Strict, time.Time{}, time.Time{}, d.AsOf)
		cautions := evidence.Cautions(rows)
		for _, c := range cautions {
			t.Logf("seed %d, %s with %d votes: %s %+v", year.Seed, d.Workspace, len(rows.Votes), c.Code, c.Share)
		}

		temper := strings.Split(d.Workspace, "-")[1]
		byTemper[temper] = evidence.Share{Part: byTemper[temper].Part + min(len(cautions), 1), Whole: byTemper[temper].Whole + 1}
	}
	return onPages
}

func showsCaution(facts *evidence.Reading, asOf time.Time) bool {
	rows, headline := facts.PeriodData(evidence.Strict, time.Time{}, time.Time{}, asOf), &apiv1.Headline{}
	for _, c := range evidence.Cautions(rows) {
		headline.Cautions = append(headline.Cautions, &apiv1.Caution{Code: string(c.Code), FollowedGroup: c.FollowedGroup})
	}
	return len(cautiontext.Shown(headline)) > 0
}

func TestHonestDepartmentsRarelyGetACaution(t *testing.T) {
	t.Parallel()

	for _, practice := range honestPractices {
		byTemper := map[string]evidence.Share{}
		countCautioned(t, sampledata.Year{Departments: 15, Decisions: 350, Seed: 1, Practice: practice}, byTemper)

		cautioned := 0
		for _, share := range byTemper {
			cautioned += share.Part
		}
		if len(byTemper) != 5 || cautioned > 1 {
			t.Errorf("%s departments with a caution = %+v, want five tempers and at most one department", practice, byTemper)
		}
	}
}

func TestRateOfFalseCautions(t *testing.T) {
	if *honestYears == 0 {
		t.Skip("a long measurement; -honest-years N runs it over N generated years")
	}

	for _, practice := range honestPractices {
		byTemper, onPages := map[string]evidence.Share{}, 0
		for seed := range uint64(*honestYears) {
			onPages += countCautioned(t, sampledata.Year{Departments: 60, Decisions: 2000, Seed: seed + 1, Practice: practice}, byTemper)
		}
		t.Logf("%s departments with a caution: %+v; on an evaluator's pages: %d", practice, byTemper, onPages)
	}
}
