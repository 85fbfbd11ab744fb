package report

import (
	"strconv"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

func (r report) shareText(s *apiv1.TableShare) string {
	if s.GetOf() == 0 {
		return r.Say("page/strength-nothing")
	}
	return r.Say("page/strength-of", "n", s.N, "all", s.Of, "percent", r.percent(s))
}

func (r report) formatNumber(v float64, digits int) string {
	return r.Decimals(strconv.FormatFloat(v, 'f', digits, 64))
}

// strength returns the table of the measures of how strong the role was.
func (r report) strength() []doc.Block {
	figures := r.input.Figures

	overDecisions := func(value float64, digits int, decisions uint32) string {
		if decisions == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.Say("page/strength-over", "value", r.formatNumber(value, digits), "n", decisions)
	}

	conditional := r.Say("page/strength-needs-five", "n", figures.GetConditionalSuccess().GetOf())
	if figures.GetEnough() {
		interval := r.Say("page/strength-between", "interval", r.interval(figures.ConditionalInterval))
		conditional = r.shareText(figures.ConditionalSuccess) + ". " + interval
	}

	voice := r.Say("page/strength-nothing")
	if figures != nil && figures.Voice != nil {
		voice = r.formatNumber(figures.GetVoice(), 2)
	}

	valueOrNone := func(value float64, digits int, cases uint32) string {
		if cases == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.formatNumber(value, digits)
	}

	pivotal := r.shareText(figures.GetPivotal())
	const asManyAsNeeded = -1 // decimals
	margin := overDecisions(figures.GetMedianMargin(), asManyAsNeeded, figures.GetWithMargin())
	if figures.GetBallotsWithheld() {
		pivotal = r.Say("page/strength-withheld")
		margin = pivotal
	}

	table := r.Table("page/strength-caption", "page/strength-measure", "page/strength-value", "page/strength-what")
	addRow := func(nameKey, explanationKey, value string) {
		table.AddRow(r.Plain(nameKey), doc.Plain(value), r.Plain(explanationKey))
	}

	power := overDecisions(figures.GetMedianPower()*100, 0, figures.GetWithPower())
	gini := valueOrNone(figures.GetGini(), 2, figures.GetSeconds().GetOf())
	days := valueOrNone(figures.GetMedianDays(), 1, figures.GetAnswered().GetN())
	delay := valueOrNone(figures.GetMedianDelay(), 1, figures.GetWithDate())
	addRow("page/strength-power", "page/strength-power-means", power)
	addRow("page/strength-pivotal", "page/strength-pivotal-means", pivotal)
	addRow("page/strength-margin", "page/strength-margin-means", margin)
	addRow("page/strength-conditional", "page/strength-conditional-means", conditional)
	addRow("page/strength-agenda", "page/strength-agenda-means", r.shareText(figures.GetAgenda()))
	addRow("page/strength-refused", "page/strength-refused-means", r.shareText(figures.GetRefused()))
	addRow("page/strength-voice", "page/strength-voice-means", voice)
	addRow("page/strength-gini", "page/strength-gini-means", gini)
	addRow("page/strength-answered", "page/strength-answered-means", r.shareText(figures.GetAnswered()))
	addRow("page/strength-days", "page/strength-days-means", days)
	addRow("page/strength-changed", "page/strength-changed-means", r.shareText(figures.GetChanged()))
	addRow("page/strength-implemented", "page/strength-implemented-means", r.shareText(figures.GetImplemented()))
	addRow("page/strength-delay", "page/strength-delay-means", delay)

	return []doc.Block{r.Paragraph("page/strength-intro"), {Table: table}}
}

func (r report) percent(share *apiv1.TableShare) string {
	if share.GetPercent() == "" {
		return "–"
	}
	return r.Decimals(share.Percent) + "%"
}

func (r report) interval(interval *apiv1.TableInterval) string {
	if interval == nil {
		return "–"
	}
	return r.Decimals(interval.Low) + "–" + r.Decimals(interval.High) + "%"
}
