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
	f := r.input.Figures

	over := func(value float64, digits int, decisions uint32) string {
		if decisions == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.Say("page/strength-over", "value", r.number(value, digits), "n", doc.Itoa(decisions))
	}

	conditional := r.Say("page/strength-needs-five", "n", doc.Itoa(f.GetConditionalSuccess().GetOf()))
	if f.GetEnough() {
		interval := r.Say("page/strength-between", "interval", r.interval(f.ConditionalInterval))
		conditional = r.shareText(f.ConditionalSuccess) + ". " + interval
	}

	voice := r.Say("page/strength-nothing")
	if f != nil && f.Voice != nil {
		voice = r.number(f.GetVoice(), 2)
	}

	middle := func(value float64, digits int, cases uint32) string {
		if cases == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.number(value, digits)
	}

	pivotal, margin := r.shareText(f.GetPivotal()), over(f.GetMedianMargin(), -1, f.GetWithMargin())
	if f.GetBallotsWithheld() {
		pivotal = r.Say("page/strength-withheld")
		margin = pivotal
	}

	t := r.Table("page/strength-caption", "page/strength-measure", "page/strength-value", "page/strength-what")
	t.Rows = [][]doc.Line{
		r.measure("page/strength-power", "page/strength-power-means", over(f.GetMedianPower()*100, 0, f.GetWithPower())),
		r.measure("page/strength-pivotal", "page/strength-pivotal-means", pivotal),
		r.measure("page/strength-margin", "page/strength-margin-means", margin),
		r.measure("page/strength-conditional", "page/strength-conditional-means", conditional),
		r.measure("page/strength-agenda", "page/strength-agenda-means", r.shareText(f.GetAgenda())),
		r.measure("page/strength-refused", "page/strength-refused-means", r.shareText(f.GetRefused())),
		r.measure("page/strength-voice", "page/strength-voice-means", voice),
		r.measure("page/strength-gini", "page/strength-gini-means", middle(f.GetGini(), 2, f.GetSeconds().GetOf())),
		r.measure("page/strength-answered", "page/strength-answered-means", r.shareText(f.GetAnswered())),
		r.measure("page/strength-days", "page/strength-days-means", middle(f.GetMedianDays(), 1, f.GetAnswered().GetN())),
		r.measure("page/strength-changed", "page/strength-changed-means", r.shareText(f.GetChanged())),
		r.measure("page/strength-implemented", "page/strength-implemented-means", r.shareText(f.GetImplemented())),
		r.measure("page/strength-delay", "page/strength-delay-means", middle(f.GetMedianDelay(), 1, f.GetWithDate())),
	}

	return []doc.Block{r.Paragraph("page/strength-intro"), {Table: t}}
}
