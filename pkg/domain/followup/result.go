package followup

import (
	"slices"
	"time"

	"tavolo/pkg/domain/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Result is what has come of a decision, as tables count it (docs/rules/figures.md, "The squares"). Its values are
// part of the API and of signed files.
type Result string

// The values of Result.
const (
	ResultDone            Result = "done"
	ResultDoneInPart      Result = "done_in_part" // the part that was granted is done
	ResultFollowed        Result = "followed"
	ResultFollowedInPart  Result = "followed_in_part"
	ResultAnswered        Result = "answered"
	ResultInProgress      Result = "in_progress"
	ResultAnswerOverdue   Result = "answer_overdue"
	ResultUnanswered      Result = "unanswered"
	ResultOverdue         Result = "overdue"
	ResultBlocked         Result = "blocked"
	ResultReversed        Result = "reversed"
	ResultNotFollowed     Result = "not_followed"
	ResultRefused         Result = "refused"
	ResultRejected        Result = "rejected"
	ResultCalledOff       Result = "called_off"
	ResultReplaced        Result = "replaced"
	ResultUnsent          Result = "unsent"
	ResultWaiting         Result = "waiting"
	ResultPassedOn        Result = "passed_on"
	ResultDecidedByOthers Result = "decided_by_others"
	ResultToDo            Result = "to_do"
)

// Results has all values of Result, in the order in which pages count them.
var Results = []Result{
	ResultDone, ResultDoneInPart, ResultFollowed, ResultFollowedInPart, ResultAnswered, ResultInProgress,
	ResultAnswerOverdue, ResultUnanswered, ResultOverdue, ResultBlocked, ResultReversed, ResultNotFollowed,
	ResultRefused, ResultRejected, ResultCalledOff, ResultReplaced, ResultUnsent, ResultWaiting, ResultPassedOn,
	ResultDecidedByOthers, ResultToDo,
}

// IsStalled reports whether lists print the result in red. A refusal is an answer, so they do not mark it.
func (r Result) IsStalled() bool {
	switch r {
	case ResultAnswerOverdue, ResultUnanswered, ResultOverdue, ResultBlocked, ResultReversed, ResultNotFollowed:
		return true
	}
	return false
}

var stageResults = map[Stage]Result{
	Unsent: ResultUnsent, Waiting: ResultWaiting, PassedOn: ResultPassedOn, Unanswered: ResultUnanswered,
	Answered: ResultAnswered, Refused: ResultRefused, Accepted: ResultToDo, AcceptedInPart: ResultToDo, Decided: ResultToDo,
	DecidedByOthers: ResultDecidedByOthers, InProgress: ResultInProgress, Done: ResultDone, CalledOff: ResultCalledOff,
	Replaced: ResultReplaced, Blocked: ResultBlocked, Reversed: ResultReversed,
}

// Result returns the result while no deadline has passed. followed is that of an outside decision.
func (h History) Result(followed eventv1.Followed) Result {
	switch {
	case followed == eventv1.Followed_FOLLOWED_NO:
		return ResultNotFollowed
	case h.IsOverruled():
		return ResultReversed
	case h.terms.IsAdopted && (h.Stage.HasEnded() || h.Stage == Refused):
	case followed == eventv1.Followed_FOLLOWED_YES:
		return ResultFollowed
	case followed == eventv1.Followed_FOLLOWED_IN_PART:
		return ResultFollowedInPart
	case !h.terms.IsAdopted:
		return ResultRejected
	case h.Stage == Done && h.Answer != nil && h.Answer.InPart:
		return ResultDoneInPart
	}
	return stageResults[h.Stage]
}

// NotYetAfterAYear returns when the group first wrote "not yet" more than a year after the yes or, if the outcome
// needed none, after the decision. It is zero if the group never did.
func (h History) NotYetAfterAYear(decidedAt time.Time) time.Time {
	since := decidedAt
	if h.terms.ExpectsAnswer && h.grantedAt.After(since) {
		since = h.grantedAt
	}

	anniversary := italy.Day(since.In(italy.Zone).AddDate(1, 0, 0))
	for _, act := range h.Standing {
		if act.Kind == eventv1.ActKind_ACT_KIND_NOT_YET && act.IsWrittenDown() && italy.Day(act.At) > anniversary {
			return act.At
		}
	}
	return time.Time{}
}

// IsOverruled reports whether others have set aside the rejection of a proposal.
func (h History) IsOverruled() bool { return h.terms.IsRejected && h.WasSetAside() }

// WasSetAside reports whether others have ever decided against the result, even if a later step agrees with it.
func (h History) WasSetAside() bool {
	return slices.ContainsFunc(h.Standing, func(act Act) bool {
		differs := act.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT && !act.SameAsOutcome
		return !act.ByElectorate && (differs || act.Kind == eventv1.ActKind_ACT_KIND_REVERSED)
	})
}
