package report

import (
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// shareText formats a proportion as "n of all (percent)". It returns a placeholder text if the figure has no cases, or
// is withheld because it could reveal a person's stakeholder group.
func (r report) shareText(share *apiv1.TableShare) string {
	if share == nil && r.input.Figures.GetSidesWithheld() { // a "side" is a stakeholder group
		return r.Say("page/figure-withheld")
	}
	if total := share.GetOf(); total == 0 {
		return r.Say("page/strength-nothing")
	}
	return r.Say("page/strength-of", "n", share.N, "all", share.Of, "percent", r.percent(share))
}

func (r report) formatNumber(v float64, digits int) string {
	return r.Decimals(strconv.FormatFloat(v, 'f', digits, 64))
}

// influenceIndicators returns the table of indicators of how much influence service users had, such as their voting
// power and their share of speaking time.
func (r report) influenceIndicators() []doc.Block {
	figures := r.input.Figures

	// overDecisions formats a value together with the number of decisions that it is based on.
	overDecisions := func(value float64, digits int, decisions uint32) string {
		if decisions == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.Say("page/strength-over", "value", r.formatNumber(value, digits), "n", decisions)
	}

	valueOrNone := func(value float64, digits int, cases uint32) string {
		if cases == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.formatNumber(value, digits)
	}

	speakingRatioText := r.Say("page/strength-nothing")
	if figures != nil && figures.Voice != nil { // service users' share of speaking time, divided by their share of people
		speakingRatioText = r.formatNumber(figures.GetVoice(), 2)
	}

	pivotalText := r.shareText(figures.GetPivotal()) // how often their votes could have changed the outcome
	const asManyAsNeeded = -1                        // for strconv.FormatFloat: use as many decimals as needed
	marginText := overDecisions(figures.GetMedianMargin(), asManyAsNeeded, figures.GetWithMargin())
	if figures.GetBallotsWithheld() { // these figures would reveal how people voted
		pivotalText = r.Say("page/strength-withheld")
		marginText = pivotalText
	}

	table := r.Table("page/strength-caption", "page/strength-measure", "page/strength-value", "page/strength-what")
	addRow := func(nameKey, explanationKey, value string) {
		table.AddRow(r.Plain(nameKey), doc.Plain(value), r.Plain(explanationKey))
	}

	powerText := overDecisions(figures.GetMedianPower()*100, 0, figures.GetWithPower()) // voting power in percent
	giniText := valueOrNone(figures.GetGini(), 2, figures.GetSeconds().GetOf())         // inequality of speaking time
	medianDaysToAnswer := valueOrNone(figures.GetMedianDays(), 1, figures.GetAnswered().GetN())
	medianDelay := valueOrNone(figures.GetMedianDelay(), 1, figures.GetWithDate()) // days past the implementation deadline

	if figures.GetSidesWithheld() { // these figures would reveal who is a service user
		withheld := r.Say("page/figure-withheld")
		speakingRatioText, medianDaysToAnswer, giniText = withheld, withheld, withheld
	}

	addRow("page/strength-power", "page/strength-power-means", powerText)
	addRow("page/strength-pivotal", "page/strength-pivotal-means", pivotalText)
	addRow("page/strength-margin", "page/strength-margin-means", marginText)
	addRow("page/strength-conditional", "page/strength-conditional-means", r.conditionalSuccess())
	addRow("page/strength-agenda", "page/strength-agenda-means", r.shareText(figures.GetAgenda()))
	addRow("page/strength-refused", "page/strength-refused-means", r.shareText(figures.GetRefused()))
	addRow("page/strength-voice", "page/strength-voice-means", speakingRatioText)
	addRow("page/strength-gini", "page/strength-gini-means", giniText)
	addRow("page/strength-answered", "page/strength-answered-means", r.shareText(figures.GetAnswered()))
	addRow("page/strength-days", "page/strength-days-means", medianDaysToAnswer)
	addRow("page/strength-changed", "page/strength-changed-means", r.shareText(figures.GetChanged()))
	addRow("page/strength-implemented", "page/strength-implemented-means", r.shareText(figures.GetImplemented()))
	addRow("page/strength-delay", "page/strength-delay-means", medianDelay)

	return []doc.Block{r.Paragraph("page/strength-intro"), {Table: table}}
}

// conditionalSuccess formats how often service users won a vote against the majority of professionals, with a
// confidence interval. If there are too few such votes, it says so instead.
func (r report) conditionalSuccess() string {
	figures := r.input.Figures
	var parts []string
	switch {
	case figures.GetEnough(): // at least five such votes
		interval := r.Say("page/strength-between", "interval", r.interval(figures.ConditionalInterval))
		parts = append(parts, r.shareText(figures.ConditionalSuccess)+". "+interval+".")
		if figures.SuccessWithheld {
			parts = append(parts, r.Say("page/withheld-partly"))
		}
	case figures.GetSuccessWithheld():
		parts = append(parts, r.Say("page/strength-withheld"))
	default:
		parts = append(parts, r.Say("page/strength-needs-five", "n", figures.GetConditionalSuccess().GetOf()))
	}

	// If a period's exact counts are withheld for privacy, give a rough range such as "more than two thirds".
	for _, span := range figures.GetConditionalBands() {
		lastDay := span.To.AsTime().AddDate(0, 0, -1) // To is exclusive
		roughRange := r.textWriter(nil).Band(span, r.Date(span.From), r.Day(lastDay))
		parts = append(parts, roughRange)
	}

	return strings.Join(parts, " ")
}

// percent formats a share as a percentage. It returns a dash if the share is undefined.
func (r report) percent(share *apiv1.TableShare) string {
	if share.GetPercent() == "" {
		return "–"
	}
	return r.Decimals(share.Percent) + "%"
}

// interval formats a range of percentages, such as "10–25%". It returns a dash if interval is nil.
func (r report) interval(interval *apiv1.TableInterval) string {
	if interval == nil {
		return "–"
	}
	return r.Decimals(interval.Low) + "–" + r.Decimals(interval.High) + "%"
}
