package questionnaire_test

import (
	"encoding/csv"
	"encoding/json"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tavolo/pkg/domain/questionnaire"
)

// The fixtures are 61 invented answers and 135 invented departments, whose tables are those of the survey of 2025.

func readTable(t *testing.T, name string) (rows []map[string]string) {
	t.Helper()

	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()

	lines, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, name := range lines[0] {
			row[name] = line[i]
		}
		rows = append(rows, row)
	}

	return rows
}

func readQuestions(t *testing.T) (result []questionnaire.Question) {
	t.Helper()

	data, err := os.ReadFile("../survey2025/questions.json")
	if err != nil {
		t.Fatal(err)
	}

	var questions []struct {
		ID, Kind string
		Options  []struct{ Code string }
		AskedIf  struct {
			Question string
			AnyOf    []string `json:"any_of"`
		} `json:"asked_if"`
	}
	if err := json.Unmarshal(data, &questions); err != nil {
		t.Fatal(err)
	}

	for _, q := range questions {
		question := questionnaire.Question{Code: q.ID, Kind: one, AskedIf: q.AskedIf.Question, AnyOf: q.AskedIf.AnyOf}
		if q.Kind == "several" {
			question.Kind = several
		}
		for _, o := range q.Options {
			question.Options = append(question.Options, questionnaire.Option{Code: o.Code})
		}
		result = append(result, question)
	}

	return result
}

func TestTables_MatchThePublishedSurvey(t *testing.T) {
	t.Parallel()

	questions, rows := readQuestions(t), []questionnaire.Row(nil)
	for _, line := range readTable(t, "testdata/survey-answers.csv") {
		row := questionnaire.Row{Answers: map[string]questionnaire.Given{}}
		for _, q := range questions {
			if given := strings.Fields(line[q.Code]); len(given) > 0 {
				row.Answers[q.Code] = questionnaire.Given{Options: given}
			}
		}
		rows = append(rows, row)
	}

	tables, cells := questionnaire.Tables(questions, rows), readTable(t, "../survey2025/figures.csv")
	for _, cell := range cells {
		i := slices.IndexFunc(tables, func(t questionnaire.Table) bool { return t.Question == cell["question"] })
		people := 0
		for _, row := range rows {
			if slices.Contains(row.Answers[cell["question"]].Options, cell["option"]) {
				people++
			}
		}

		n, base := strconv.Itoa(people), strconv.Itoa(tables[i].Base)
		percent := questionnaire.FormatPercent(questionnaire.TenthsOfPercent(people, tables[i].Base))
		if n != cell["n"] || base != cell["base"] || percent != cell["percent"] {
			t.Errorf("%s, %s: %s of %s = %s %%, want %v", cell["question"], cell["option"], n, base, percent, cell)
		}
	}

	if len(cells) != 104 {
		t.Errorf("%d cells, want 104", len(cells))
	}

	areas := tables[slices.IndexFunc(tables, func(t questionnaire.Table) bool { return t.Question == "areas" })]
	if areas.NotAsked != 26 || areas.NotAnswered != 0 {
		t.Errorf("areas: %d not asked and %d not answered, want 26 and 0", areas.NotAsked, areas.NotAnswered)
	}
}

func TestCoverage_MatchesThePublishedSurvey(t *testing.T) {
	t.Parallel()

	var units []questionnaire.Unit
	for _, line := range readTable(t, "testdata/survey-units.csv") {
		residents, _ := strconv.ParseUint(line["residents"], 10, 64)
		units = append(units, questionnaire.Unit{
			Area: line["area"] + " " + line["group"], Answered: line["answered"] == "yes",
			WithoutTerritory: line["territory"] == "no", Residents: residents,
		})
	}

	coverage := func(area string) questionnaire.Coverage {
		return questionnaire.CoverageOf(units, func(u questionnaire.Unit) bool {
			return slices.Contains(append(strings.Fields(u.Area), "all"), area)
		})
	}

	if c := coverage("all"); c.Answered != 61 || c.Listed != 135 || questionnaire.TenthsOfPercent(c.Answered, c.Listed) != 452 ||
		c.Covered != 30_932_942 || c.Residents != 59_813_887 {
		t.Errorf("national coverage = %+v, want 61 of 135 with 30,932,942 of 59,813,887 residents", c)
	}

	for area, percent := range map[string]int{
		"north_east": 63, "north_west": 54, "centre": 30, "south": 40, "islands": 18,
	} {
		if c := coverage(area); int(math.Floor(float64(c.Answered)*100/float64(c.Listed)+0.5)) != percent {
			t.Errorf("%s: %d of %d answered, want %d %%", area, c.Answered, c.Listed, percent)
		}
	}

	for area, tenths := range map[string]int{"all": 517, "north": 649, "centre": 485, "south_islands": 387} {
		if c := coverage(area); questionnaire.TenthsOfPercent(int(c.Covered), int(c.Residents)) != tenths {
			t.Errorf("%s: %d of %d residents, want %d tenths of a percent", area, c.Covered, c.Residents, tenths)
		}
	}
}

func TestAgreement_MatchesPublishedFigures(t *testing.T) {
	t.Parallel()

	near := func(a float64, b string) bool {
		want, err := strconv.ParseFloat(b, 64)
		return err == nil && math.Abs(a-want) < 2e-6
	}

	for _, line := range readTable(t, "testdata/agreement.csv") {
		var counts []int
		for _, degree := range []string{"totally_disagree", "disagree", "neutral", "agree", "fully_agree"} {
			n, _ := strconv.Atoi(line[degree])
			counts = append(counts, n)
		}

		answers := questionnaire.ExpandRatings(counts)
		quartiles := questionnaire.Quantile(answers, 3, 4) - questionnaire.Quantile(answers, 1, 4)
		median := questionnaire.Quantile(answers, 1, 2)
		if !near(median, line["median"]) || !near(quartiles, line["iqr_type7"]) {
			t.Errorf("%s: median %v, quartiles %v apart; want %v", line["name"], median, quartiles, line)
		}

		if agreed := questionnaire.StatusOf(counts) == questionnaire.Agreed; agreed != (line["convergent_75_15"] == "yes") {
			t.Errorf("%s: agreed = %v, want %s", line["name"], agreed, line["convergent_75_15"])
		}
	}

}

func TestStatus_OfRatedStatements(t *testing.T) {
	t.Parallel()

	users, others := []int{3, 2, 1, 0, 0}, []int{0, 0, 2, 15, 17}
	for _, c := range []struct {
		counts []int
		want   questionnaire.Status
	}{
		{[]int{1, 0, 0, 3, 4}, questionnaire.Agreed},
		{[]int{1, 2, 2, 10, 5}, questionnaire.Agreed},
		{[]int{2, 2, 1, 10, 5}, questionnaire.Undecided},
		{[]int{3, 2, 3, 15, 17}, questionnaire.Agreed},
		{[]int{0, 0, 0, 0, 4}, questionnaire.NotAssessed},
		{users, questionnaire.Refused},
	} {
		if got := questionnaire.StatusOf(c.counts); got != c.want {
			t.Errorf("StatusOf(%v) = %q, want %q", c.counts, got, c.want)
		}
	}

	if !questionnaire.ConstituenciesDiffer([][]int{users, others}) ||
		questionnaire.ConstituenciesDiffer([][]int{others, others}) {
		t.Error("ConstituenciesDiffer is wrong: want true for the medians 1.5 and 4.5, and false for equal ones")
	}
}

func TestEstimate_ByStrata(t *testing.T) {
	t.Parallel()

	rounded := func(f float64) int { return int(math.Round(1000 * f)) }
	for name, c := range map[string]struct {
		strata []questionnaire.Stratum
		want   [3]int
	}{
		"areas": {[]questionnaire.Stratum{{0, 9, 30}, {1, 19, 30}, {2, 21, 39}, {1, 12, 36}}, [3]int{61, 29, 124}},
		"islands merged with the south": {
			[]questionnaire.Stratum{{0, 9, 30}, {1, 19, 30}, {2, 21, 39}, {1, 10, 25}, {0, 2, 11}}, [3]int{61, 29, 124},
		},
		"all answered": {[]questionnaire.Stratum{{3, 10, 10}}, [3]int{300, 300, 300}},
		"no one chose": {[]questionnaire.Stratum{{0, 61, 135}}, [3]int{0, 0, 34}},
	} {
		share, low, high, ok := questionnaire.Estimate(c.strata)
		if got := [3]int{rounded(share), rounded(low), rounded(high)}; !ok || got != c.want {
			t.Errorf("%s: Estimate in thousandths = %v, want %v", name, got, c.want)
		}
	}

	if _, _, _, ok := questionnaire.Estimate([]questionnaire.Stratum{{0, 0, 5}}); ok {
		t.Error("Estimate without answers is ok, want not ok")
	}
}
