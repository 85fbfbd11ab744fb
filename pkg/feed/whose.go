package feed

import (
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file words what a group only advised or was told, which must not read as its own decision. It goes by an entry's
// rule, which entries from earlier versions have too.

func isOutside(e *feedv1.Entry) bool { return e.Rule.GetMethod() == eventv1.Method_METHOD_ELSEWHERE }

// IsOthersToDecide reports whether an adopted outcome is an outside decision, or advice.
func IsOthersToDecide(e *feedv1.Entry) bool {
	return e.Outcome == eventv1.Outcome_OUTCOME_ADOPTED && (isOutside(e) || e.Rule.GetOnlyAdvises())
}

// inPlaceOfApproved returns the outcome of an entry for which IsOthersToDecide is true.
func (l translator) inPlaceOfApproved(e *feedv1.Entry) string {
	if isOutside(e) {
		return l.text("feed/decided-by-others")
	}

	switch decision.Label(e.Summary.GetLabel()) {
	case decision.LabelAccepted:
		return l.text("feed/accepted")
	case decision.LabelAcceptedInPart:
		return l.text("feed/accepted-in-part")
	}
	return l.text("feed/request-or-opinion")
}

// origin says who decided or advised, and when.
func (l translator) origin(e *feedv1.Entry, day string) string {
	group := groupAndDepartment(e)
	switch {
	case isOutside(e) && e.Rule.ByManagement:
		return l.text("feed/management-decided", "day", day)
	case isOutside(e):
		return l.text("feed/others-decided", "day", day)
	case e.Rule.GetOnlyAdvises():
		return l.text("feed/advised-on", "day", day)
	case group != "":
		return l.text("feed/closed-by", "group", group, "day", day)
	}
	return l.text("feed/closed-on", "day", day)
}
