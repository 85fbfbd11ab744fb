package report

import (
	"strconv"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// measure returns a table row with a figure, its value and its explanation.
func (r report) measure(name, means, value string) []doc.Line {
	return []doc.Line{r.Plain(name), doc.Plain(value), r.Plain(means)}
}

func (r report) shareText(s *apiv1.TableShare) string {
	if s.GetOf() == 0 {
		return r.Say("page/strength-nothing")
	}
	return r.Say("page/strength-of", "n", doc.Itoa(s.N), "all", doc.Itoa(s.Of), "percent", r.percent(s))
}

func (r report) number(v float64, digits int) string {
	return r.Decimals(strconv.FormatFloat(v, 'f', digits, 64))
}

// strength returns the table of the measures of how strong the role was.
func (r report) strength() []doc.Block {
	figures := r.input.Figures

	overDecisions := func(value float64, digits int, decisions uint32) string {
		if decisions == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.Say("page/strength-over", "value", r.number(value, digits), "n", doc.Itoa(decisions))
	}

	conditional := r.Say("page/strength-needs-five", "n", doc.Itoa(figures.GetConditionalSuccess().GetOf()))
	if figures.GetEnough() {
		interval := r.Say("page/strength-between", "interval", r.interval(figures.ConditionalInterval))
		conditional = r.shareText(figures.ConditionalSuccess) + ". " + interval
	}

	voice := r.Say("page/strength-nothing")
	if figures != nil && figures.Voice != nil {
		voice = r.number(figures.GetVoice(), 2)
	}

	valueOrNone := func(value float64, digits int, cases uint32) string {
		if cases == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.number(value, digits)
	}

	pivotal, margin := r.shareText(figures.GetPivotal()), overDecisions(
		figures.GetMedianMargin(), -1, figures.GetWithMargin(),
	)
	if figures.GetBallotsWithheld() {
		pivotal = r.Say("page/strength-withheld")
		margin = pivotal
	}

	table := r.Table("page/strength-caption", "page/strength-measure", "page/strength-value", "page/strength-what")
	table.Rows = [][]doc.Line{
		r.measure(
			"page/strength-power", "page/strength-power-means",
			overDecisions(figures.GetMedianPower()*100, 0, figures.GetWithPower()),
		),
		r.measure("page/strength-pivotal", "page/strength-pivotal-means", pivotal),
		r.measure("page/strength-margin", "page/strength-margin-means", margin),
		r.measure("page/strength-conditional", "page/strength-conditional-means", conditional),
		r.measure("page/strength-agenda", "page/strength-agenda-means", r.shareText(figures.GetAgenda())),
		r.measure("page/strength-refused", "page/strength-refused-means", r.shareText(figures.GetRefused())),
		r.measure("page/strength-voice", "page/strength-voice-means", voice),
		r.measure(
			"page/strength-gini", "page/strength-gini-means", valueOrNone(figures.GetGini(), 2, figures.GetSeconds().GetOf()),
		),
		r.measure("page/strength-answered", "page/strength-answered-means", r.shareText(figures.GetAnswered())),
		r.measure(
			"page/strength-days", "page/strength-days-means",
			valueOrNone(figures.GetMedianDays(), 1, figures.GetAnswered().GetN()),
		),
		r.measure("page/strength-changed", "page/strength-changed-means", r.shareText(figures.GetChanged())),
		r.measure("page/strength-implemented", "page/strength-implemented-means", r.shareText(figures.GetImplemented())),
		r.measure(
			"page/strength-delay", "page/strength-delay-means", valueOrNone(figures.GetMedianDelay(), 1, figures.GetWithDate()),
		),
	}

	return []doc.Block{r.Paragraph("page/strength-intro"), {Table: table}}
}
