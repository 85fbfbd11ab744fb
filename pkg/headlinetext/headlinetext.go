// Package headlinetext describes a department's headline in sentences. The headline is the median role of service users
// in the department's decisions. It comes with its basis (how much data there is), its direction over time, checks (the
// median computed in other ways), and cautions (warnings that it may mislead).
//
// The report's annexes and exported files use this package, and the client uses the same texts. No first page shows
// this median.
package headlinetext

import (
	"cmp"
	"fmt"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Writer turns statistics into translated sentences. The statistics measure how much say service users (patients) had
// in a department's decisions.
type Writer struct {
	Language string
	// Groups has the titles of initiatives by id. An initiative without a title appears with its id.
	Groups map[string]string
}

func (w Writer) translate(key string, pairs ...any) string {
	texts := make([]string, len(pairs))
	for i, value := range pairs {
		texts[i] = fmt.Sprint(value)
	}
	return catalogue.Pages.Say(w.Language, key, texts...)
}

func (w Writer) roleName(code string) string { return strings.ToLower(w.translate("role/" + code)) }

func (w Writer) groupTitle(id string) string {
	return typed.Isolate(cmp.Or(w.Groups[id], id)) // isolates right-to-left text, so that it cannot reorder the sentence
}

// DescribeSample describes the data behind a department's participation statistics: the numbers of decisions, meetings
// and service users, how the decisions were recorded, and how many were left out.
func (w Writer) DescribeSample(sample *apiv1.Basis) string {
	decisionCountText := w.translate("page/basis-decisions", "n", sample.Decisions)
	meetingCountText := w.translate("page/basis-meetings", "n", sample.Meetings)
	return strings.TrimSpace(strings.Join([]string{
		w.translate("page/basis", "decisions", decisionCountText, "meetings", meetingCountText),
		w.DescribeUsers(sample),
		w.translate("page/basis-origin", "here", sample.HeldHere, "later", sample.WrittenLater),
		w.translate("page/basis-left-out", "n", sample.LeftOut),
		w.DescribeVouching(sample.Vouching),
	}, " "))
}

// DescribeUsers says how many service users attended.
func (w Writer) DescribeUsers(sample *apiv1.Basis) string {
	// A service user who belongs to several groups is counted once in each, and the sentence must say so.
	isCountedPerGroup := sample.Groups > 1 && sample.GetUsers() > 1
	switch {
	case sample.Users == nil:
		return w.translate("page/basis-users-withheld")
	case sample.UsersIncomplete && sample.GetUsers() == 0:
		return w.translate("page/basis-users-unknown")
	case isCountedPerGroup && sample.UsersIncomplete:
		return w.translate("page/basis-users-by-group-at-least", "n", sample.GetUsers())
	case isCountedPerGroup:
		return w.translate("page/basis-users-by-group", "n", sample.GetUsers())
	case sample.UsersIncomplete:
		return w.translate("page/basis-users-at-least", "n", sample.GetUsers())
	}

	return w.translate("page/basis-users", "n", sample.GetUsers())
}

// DescribeVouching says who vouches for the decisive roles. It returns "" if there are none, or if that is withheld.
func (w Writer) DescribeVouching(vouching *apiv1.Vouching) string {
	if vouching == nil {
		return ""
	}

	sentence := w.translate("page/basis-vouching", "users", vouching.ConfirmedByUsers,
		"word", vouching.InApprovedMinutes+vouching.OnNoteTakersWord) // staff can approve minutes alone
	if vouching.AnswersWithheld {
		sentence += " " + w.translate("page/basis-vouching-withheld")
	}
	return sentence
}

// DescribeTrend says whether service users had more or less say in the second half of a period than in the first. It
// gives the share of decisions for each half (N out of Of), and the confidence interval of the difference.
func (w Writer) DescribeTrend(trend *apiv1.Direction) string {
	shareChange := trend.GetDifference()
	if shareChange == nil {
		return w.translate("page/direction-too_few")
	}

	laterShare, earlierShare := shareChange.First, shareChange.Second // the difference is First minus Second
	trendSentence := w.translate("page/direction-" + trend.Code)
	numbersSentence := w.translate("page/direction-numbers-"+trend.Role,
		"before", earlierShare.GetN(), "before_all", earlierShare.GetOf(),
		"after", laterShare.GetN(), "after_all", laterShare.GetOf(),
		"low", w.FormatPoints(shareChange.Interval.GetLow()), "high", w.FormatPoints(shareChange.Interval.GetHigh()))
	return trendSentence + " " + numbersSentence
}

// FormatPoints formats a difference in percentage points, such as "-1.5", with an explicit sign and the language's
// decimal separator. It uses the minus sign U+2212, which is as wide as a plus.
func (w Writer) FormatPoints(points string) string {
	switch {
	case strings.HasPrefix(points, "-"):
		points = "−" + points[1:]
	case points != "0.0":
		points = "+" + points
	}

	if strings.HasPrefix(w.Language, catalogue.Italian) {
		return strings.Replace(points, ".", ",", 1)
	}
	return points
}

// CheckName returns the display name of a robustness check, such as recounting the roles once per meeting. groupID is
// used only by the check that leaves out one group.
func (w Writer) CheckName(code, groupID string) string {
	if isFromSignedFile := code == "without_group" && groupID == ""; isFromSignedFile {
		return w.translate("page/check-without-one-group")
	}
	return w.translate("page/check-"+code, "group", w.groupTitle(groupID))
}

// CheckResult describes the result of a robustness check, or says why there is none. Each decision gives service users
// a role, such as "consultative" or "decisive", and a check computes the median of those roles in an alternative way.
// stakeholderGroupsHidden is true if the reader may not see which stakeholder group people belong to.
func (w Writer) CheckResult(check *apiv1.RoleCheck, stakeholderGroupsHidden bool) string {
	switch {
	case check.Roles == nil && stakeholderGroupsHidden:
		return w.translate("page/figure-withheld")
	case check.Roles == nil: // this check covers only items that users marked as important; there are too few
		return w.translate("page/check-few-marks")
	case check.Roles.Role == "":
		return w.translate("page/check-too-few", "n", check.Roles.Cases)
	}

	medianRole := check.Roles.Role
	return w.translate("page/check-result",
		"role", w.translate("role/"+medianRole), "n", check.Roles.Distribution[medianRole], "all", check.Roles.Cases)
}

// DescribeWarning returns the sentence, with numbers, for a warning that a department's main statistic may mislead.
// That statistic is the median role (how much say service users had) over the department's decisions.
func (w Writer) DescribeWarning(warning *apiv1.Caution) string {
	key := "page/caution-" + warning.Code
	if warning.Share == nil {
		return w.translate(key + "-band")
	}

	messageArgs := []any{"n", warning.Share.N, "all", warning.Share.Of}
	switch evidence.CautionCode(warning.Code) {
	case evidence.Fragile:
		messageArgs = append(messageArgs,
			"check", w.CheckName(warning.Subject, warning.Initiative), "role", w.roleName(warning.Role))
	case evidence.NotInvited:
		messageArgs = append(messageArgs, "role", w.roleName(warning.Role))
	case evidence.NotInTime:
		key += "-" + cmp.Or(warning.Subject, evidence.AllItems)
	case evidence.FrequentFinding:
		messageArgs = append(messageArgs, "finding", w.translate("finding/"+warning.Subject))
	}

	sentence := w.translate(key, messageArgs...)
	if others := warning.Others; others != nil {
		sentence += " " + w.translate("page/caution-others", "n", others.N, "all", others.Of)
	}

	return sentence
}

// CautionName returns the short translated name of a kind of warning.
func (w Writer) CautionName(code string) string { return w.translate("page/caution-name-" + code) }

// DescribeRoughShare says roughly how often service users won a contested vote during a time span, such as "more than
// two thirds of the time". Exact numbers could reveal ballots. from and to are the formatted first and last day.
func (w Writer) DescribeRoughShare(span *apiv1.BallotSpan, from, to string) string {
	return w.translate("page/band-"+span.Band, "from", from, "to", to)
}
