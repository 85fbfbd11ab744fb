package report

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

func TestEachCautionOfARowNamesItsPeriods(t *testing.T) {
	t.Parallel()

	with := func(codes ...string) (headlines []*apiv1.Headline) {
		var cautions []*apiv1.Caution
		for _, code := range codes {
			cautions = append(cautions, &apiv1.Caution{Code: code})
		}
		return []*apiv1.Headline{{Workspace: "a", Cautions: cautions}, {Workspace: "b", Cautions: cautions}}
	}
	decided := []*apiv1.YearRow{{Workspace: "a", Parts: adviceWith(1)}}
	years := []*apiv1.YearCounts{{Year: 2024, Rows: decided}, {Year: 2025, Rows: decided}, {Year: 2026}}

	input := sampleTerritory()
	input.From, input.To, input.MainResults = "", "", &apiv1.ListHeadlinesResponse{Headlines: with("outvoted", "one_meeting")}
	input.bySpan = map[yearSpan][]*apiv1.Headline{
		{}: input.MainResults.Headlines, {2024, 2026}: with("one_meeting"), {2025, 2025}: with("abstained"), {2026, 2026}: with("one_meeting"),
	}
	r := newTerritoryReport("en", input)
	name := func(code string) string { return ": " + r.textWriter().CautionName(code) + "." }

	for department, want := range map[string]string{
		"a": "Caution for 2024–2026 and for 2026" + name("one_meeting") + "\nCaution for 2025" + name("abstained") +
			"\nCaution for the whole record" + name("outvoted"),
		"b": "Caution for the whole record" + name("outvoted") + "\nCaution for the whole record and for 2026" + name("one_meeting"),
	} {
		doctest.Want(t, "cautions of "+department, doc.PlainText(r.cautionsOf(yearRow{department: department}, years)), want)
	}
}
