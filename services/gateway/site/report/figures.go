package report

import (
	"slices"
	"strconv"
	"strings"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// shareText returns "not known" if the denominator is 0. It returns "withheld" if the proportion could reveal a
// person's stakeholder group.
func (r report) shareText(share *apiv1.TableShare) string {
	if share == nil && r.input.Indicators.GetSidesWithheld() {
		return r.Say("page/figure-withheld")
	}
	if total := share.GetOf(); total == 0 {
		return r.Say("page/strength-nothing")
	}
	return r.Say("page/strength-of", "n", share.N, "all", share.Of, "percent", r.percent(share))
}

func (r report) formatNumber(v float64, digits int) string {
	return r.LocalizeDecimal(strconv.FormatFloat(v, 'f', digits, 64))
}

// influenceIndicators returns the table of indicators of how much influence service users had, such as their voting
// power and their share of speaking time. Each getter GetWith… returns the number of decisions behind a median. The
// translation keys for this table start with "strength".
func (r report) influenceIndicators() []doc.Block {
	indicators := r.input.Indicators

	withSampleSize := func(value float64, digits int, decisions uint32) string {
		if decisions == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.Say("page/strength-over", "value", r.formatNumber(value, digits), "n", decisions)
	}

	formatIfKnown := func(value float64, digits int, cases uint32) string {
		if cases == 0 {
			return r.Say("page/strength-nothing")
		}
		return r.formatNumber(value, digits)
	}

	speakingRatioText := r.Say("page/strength-nothing")
	if indicators != nil && indicators.Voice != nil {
		speakingRatioText = r.formatNumber(indicators.GetVoice(), 2)
	}

	couldTipVoteText := r.shareText(indicators.GetPivotal())
	const allDecimals = -1
	// The margin is the number of service users' ballots that would have had to change for another outcome.
	marginText := withSampleSize(indicators.GetMedianMargin(), allDecimals, indicators.GetWithMargin())
	if indicators.GetBallotsWithheld() { // these figures would reveal how people voted
		couldTipVoteText = r.Say("page/strength-withheld")
		marginText = couldTipVoteText
	}

	table := r.Table("page/strength-caption", "page/strength-measure", "page/strength-value", "page/strength-what")
	addRow := func(nameKey, explanationKey, value string) {
		table.AddRow(r.Plain(nameKey), doc.Plain(value), r.Plain(explanationKey))
	}

	votingPowerText := withSampleSize(indicators.GetMedianPower()*100, 0, indicators.GetWithPower())
	giniText := formatIfKnown(indicators.GetGini(), 2, indicators.GetSeconds().GetOf())
	medianDaysToAnswer := formatIfKnown(indicators.GetMedianDays(), 1, indicators.GetAnswered().GetN())
	daysLateText := formatIfKnown(indicators.GetMedianDelay(), 1, indicators.GetWithDate())

	if indicators.GetSidesWithheld() { // these figures would reveal who is a service user
		withheld := r.Say("page/figure-withheld")
		votingPowerText, speakingRatioText, medianDaysToAnswer, giniText = withheld, withheld, withheld, withheld
	}

	if indicators.GetWithoutMedians() {
		text := r.Say("page/strength-not-added")
		votingPowerText, speakingRatioText, giniText, medianDaysToAnswer, daysLateText = text, text, text, text, text
	}

	if r.hasVotes() {
		addRow("page/strength-power", "page/strength-power-means", votingPowerText)
		addRow("page/strength-pivotal", "page/strength-pivotal-means", couldTipVoteText)
		addRow("page/strength-margin", "page/strength-margin-means", marginText)
		addRow("page/strength-conditional", "page/strength-conditional-means", r.winsAgainstProfessionals())
	}
	addRow("page/strength-agenda", "page/strength-agenda-means", r.shareText(indicators.GetAgenda()))
	addRow("page/strength-refused", "page/strength-refused-means", r.shareText(indicators.GetRefused()))
	addRow("page/strength-voice", "page/strength-voice-means", speakingRatioText)
	addRow("page/strength-gini", "page/strength-gini-means", giniText)
	addRow("page/strength-answered", "page/strength-answered-means", r.shareText(indicators.GetAnswered()))
	addRow("page/strength-days", "page/strength-days-means", medianDaysToAnswer)
	addRow("page/strength-changed", "page/strength-changed-means", r.shareText(indicators.GetChanged()))
	addRow("page/strength-implemented", "page/strength-implemented-means", r.shareText(indicators.GetImplemented()))
	addRow("page/strength-delay", "page/strength-delay-means", daysLateText)

	sidesText := r.shareText(indicators.GetSidesEntered())
	if n := indicators.GetSidesEnteredLeftOut(); n > 0 {
		sidesText += ". " + r.Say("page/strength-sides-left-out", "n", n)
	}
	addRow("page/strength-sides", "page/strength-sides-means", sidesText)

	return []doc.Block{r.Paragraph("page/strength-intro"), {Table: table}}
}

// hasVotes reports whether anyone voted. For a reader who gets no figures of votes, only the decisions can tell.
func (r report) hasVotes() bool {
	figures := r.input.Indicators
	switch {
	case figures.GetPivotal().GetOf()+figures.GetSuccess().GetOf() > 0:
		return true
	case r.input.Decisions == nil: // a territory's report lists none
		return figures.GetWithPower() > 0
	}
	return slices.ContainsFunc(r.input.Decisions, func(d *apiv1.DecisionRoles) bool { return d.GetSummary().GetWay() == "" })
}

func (r report) winsAgainstProfessionals() string {
	indicators := r.input.Indicators
	var parts []string
	switch {
	case indicators.GetEnough():
		interval := r.Say("page/strength-between", "interval", r.interval(indicators.ConditionalInterval))
		parts = append(parts, r.shareText(indicators.ConditionalSuccess)+". "+interval+".")
		if indicators.SuccessWithheld {
			parts = append(parts, r.Say("page/withheld-partly"))
		}
	case indicators.GetSuccessWithheld():
		parts = append(parts, r.Say("page/strength-withheld"))
	default:
		parts = append(parts, r.Say("page/strength-needs-five", "n", indicators.GetConditionalSuccess().GetOf()))
	}

	// If a period's exact counts are withheld for privacy, give a rough range such as "more than two thirds".
	for _, span := range indicators.GetConditionalBands() {
		lastDay := span.To.AsTime().Add(-12 * time.Hour) // To is midnight in Italy or, in an earlier signed file, in UTC
		parts = append(parts, r.textWriter(nil).DescribeRoughShare(span, r.Date(span.From), r.Day(lastDay)))
	}

	return strings.Join(parts, " ")
}

func (r report) percent(share *apiv1.TableShare) string {
	if share.GetPercent() == "" {
		return "–"
	}
	return r.LocalizeDecimal(share.Percent) + "%"
}

func (r report) interval(interval *apiv1.TableInterval) string {
	if interval == nil {
		return "–"
	}
	return r.LocalizeDecimal(interval.Low) + "–" + r.LocalizeDecimal(interval.High) + "%"
}
