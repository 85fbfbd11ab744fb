// Package headlinetext describes a department's headline in sentences. The headline is the median role of service users
// in the department's decisions. It comes with its basis (how much data there is), its direction over time, checks (the
// median computed in other ways), and cautions (warnings that it may mislead).
//
// The report, the command line and exported files all use this package, and the client uses the same texts.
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

// Writer produces translated sentences about the median role of service users in a department's decisions.
type Writer struct {
	Language string
	// Groups has the titles of initiatives by id. An initiative without a title appears with its id.
	Groups map[string]string
}

// translate returns the translated text for a key. pairs are alternating argument names and values of any type.
func (w Writer) translate(key string, pairs ...any) string {
	texts := make([]string, len(pairs))
	for i, value := range pairs {
		texts[i] = fmt.Sprint(value)
	}
	return catalogue.Pages.Say(w.Language, key, texts...)
}

func (w Writer) roleName(code string) string { return strings.ToLower(w.translate("role/" + code)) }

// groupTitle returns a group's title, or its id if it has no title.
func (w Writer) groupTitle(id string) string {
	title := cmp.Or(w.Groups[id], id)
	return typed.Own(title) // isolates right-to-left text, so that it cannot reorder the sentence
}

// Basis describes the data behind a median role: the numbers of decisions, meetings and service users, how the
// decisions were recorded, and how many were left out.
func (w Writer) Basis(basis *apiv1.Basis) string {
	// A service user who belongs to several groups is counted once in each, and the sentence must say so.
	isCountedPerGroup := basis.Groups > 1 && basis.GetUsers() > 1
	usersSentence := w.translate("page/basis-users", "n", basis.GetUsers())
	switch {
	case basis.Users == nil:
		usersSentence = w.translate("page/basis-users-withheld")
	case basis.UsersIncomplete && basis.GetUsers() == 0:
		usersSentence = w.translate("page/basis-users-unknown")
	case isCountedPerGroup && basis.UsersIncomplete:
		usersSentence = w.translate("page/basis-users-by-group-at-least", "n", basis.GetUsers())
	case isCountedPerGroup:
		usersSentence = w.translate("page/basis-users-by-group", "n", basis.GetUsers())
	case basis.UsersIncomplete:
		usersSentence = w.translate("page/basis-users-at-least", "n", basis.GetUsers())
	}

	decisions := w.translate("page/basis-decisions", "n", basis.Decisions)
	meetings := w.translate("page/basis-meetings", "n", basis.Meetings)
	return strings.Join([]string{
		w.translate("page/basis", "decisions", decisions, "meetings", meetings),
		usersSentence,
		w.translate("page/basis-origin", "here", basis.HeldHere, "later", basis.WrittenLater), // live, or from minutes
		w.translate("page/basis-left-out", "n", basis.LeftOut),
	}, " ")
}

// Direction describes whether the role of service users became stronger or weaker during the period, with the
// confidence interval of the change.
func (w Writer) Direction(direction *apiv1.Direction) string {
	difference := direction.GetDifference()
	if difference == nil { // too few decisions
		return w.translate("page/direction-too_few")
	}

	laterShare, earlierShare := difference.First, difference.Second // the difference is First minus Second
	verdict := w.translate("page/direction-" + direction.Code)
	numbers := w.translate("page/direction-numbers-"+direction.Role,
		"before", earlierShare.GetN(), "before_all", earlierShare.GetOf(),
		"after", laterShare.GetN(), "after_all", laterShare.GetOf(),
		"low", w.Points(difference.Interval.GetLow()), "high", w.Points(difference.Interval.GetHigh()))
	return verdict + " " + numbers
}

// Points formats a difference in percentage points, such as "-1.5", with an explicit sign and the language's decimal
// separator. It uses the minus sign U+2212, which is as wide as a plus.
func (w Writer) Points(points string) string {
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

// CheckName returns the name of a check, which is an alternative way to compute the median role, such as once per
// meeting. initiative is used only by the check that leaves out one group.
func (w Writer) CheckName(code, initiative string) string {
	return w.translate("page/check-"+code, "group", w.groupTitle(initiative))
}

// CheckResult describes the result of a robustness check, which recomputes the median role in another way. If there is
// no result, it says why. stakeholderGroupsHidden is true if the reader may not see which stakeholder group people
// belong to.
func (w Writer) CheckResult(check *apiv1.RoleCheck, stakeholderGroupsHidden bool) string {
	switch {
	case check.Roles == nil && stakeholderGroupsHidden:
		return w.translate("page/figure-withheld")
	case check.Roles == nil: // the check uses items that service users marked as important, and there are too few
		return w.translate("page/check-few-marks")
	case check.Roles.Role == "": // too few cases for a median
		return w.translate("page/check-too-few", "n", check.Roles.Cases)
	}

	median := check.Roles.Role
	return w.translate("page/check-result",
		"role", w.translate("role/"+median), "n", check.Roles.Distribution[median], "all", check.Roles.Cases)
}

// Caution returns the sentence for a warning about a department's median role, with the numbers behind it.
func (w Writer) Caution(caution *apiv1.Caution) string {
	key := "page/caution-" + caution.Code
	if caution.Share == nil { // the exact numbers are withheld, so give only a rough range
		return w.translate(key + "-band")
	}

	pairs := []any{"n", caution.Share.N, "all", caution.Share.Of}
	switch evidence.CautionCode(caution.Code) {
	case evidence.Fragile: // another way of computing the median gives a lower role
		pairs = append(pairs, "check", w.CheckName(caution.Subject, caution.Initiative), "role", w.roleName(caution.Role))
	case evidence.NotInvited: // the role is higher in the decisions to which service users were invited
		pairs = append(pairs, "role", w.roleName(caution.Role))
	case evidence.FrequentFinding: // one procedural irregularity occurs often
		pairs = append(pairs, "finding", w.translate("finding/"+caution.Subject))
	}

	sentence := w.translate(key, pairs...)
	if others := caution.Others; others != nil { // the same share for the other participants
		sentence += " " + w.translate("page/caution-others", "n", others.N, "all", others.Of)
	}

	return sentence
}

// CautionName returns the short translated name of a kind of warning.
func (w Writer) CautionName(code string) string { return w.translate("page/caution-name-" + code) }

// Band describes how service users voted during a time span as a rough range, such as "more than two thirds", because
// the exact numbers could reveal ballots. from and to are the span's formatted first and last day.
func (w Writer) Band(span *apiv1.BallotSpan, from, to string) string {
	return w.translate("page/band-"+span.Band, "from", from, "to", to)
}
