package report

import (
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// minBesideSurvey is the number of departments that must answer before a territory is set beside the survey.
const minBesideSurvey = 3

const surveySource = "Lasalvia, Bodini, Fin, Bonetto, BMC Health Services Research, 2025, doi 10.1186/s12913-025-13407-z"

var surveyedRoles = []string{"decisive", "consultative", "none", "other"}

// besideSurvey never says how many roles are not confirmed, because answers are secret.
func (r report) besideSurvey() []doc.Block {
	whole := r.input.table3
	table := r.Table("page/report-survey-caption", "page/report-survey-caption")
	table.Class, table.Widths = "beside-survey", []int{3, 1, 1, 1, 1}
	recorded := []doc.Line{r.Plain("page/report-survey-recorded", "name", usertext.Isolate(r.input.Name), "year", r.periodInTitle())}
	published := []doc.Line{r.Plain("page/report-survey-published")}
	share := func(s *apiv1.TableShare) doc.Line {
		return r.Plain("page/count-of", "count", s.GetN(), "all", s.GetOf())
	}

	var missing, questioned uint32
	for _, role := range surveyedRoles {
		i := slices.IndexFunc(whole.GetRows(), func(row *apiv1.Table3Row) bool { return row.Item == "role" && row.Option == role })
		if i < 0 || whole.Rows[i].Evidenced.GetOf() < minBesideSurvey {
			return nil
		}

		row := whole.Rows[i]
		table.Columns = append(table.Columns, r.optionName(row))
		recorded, published = append(recorded, share(row.Evidenced)), append(published, share(row.Published))
		missing, questioned = row.Missing+whole.ReceivedLeftOut, questioned+row.Questioned
	}
	table.Rows = [][]doc.Line{recorded, published}

	note := sentences(r.Say("page/report-survey-rule"), r.counted("page/table3-too-few", whole.TooFew),
		r.counted("page/report-survey-missing", missing), r.counted("page/report-survey-questioned", questioned),
		r.Say("page/report-survey-sources"))
	return []doc.Block{r.Section("survey", "page/report-survey", doc.Block{Table: table}, doc.Note(note))}
}
