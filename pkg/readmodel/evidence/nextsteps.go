package evidence

import (
	"slices"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// NextStep is one thing that the first page says to do.
type NextStep struct {
	Code       NextStepCode
	Initiative string
	// Quote is zero if the step is about the whole group, or if its decision may not be quoted.
	Quote Quote
}

// NextStepCode is a kind of thing to do. Its values are part of the API and must not change.
type NextStepCode string

// The values of NextStepCode, the most urgent first.
const (
	NextAnswer         NextStepCode = "answer"
	NextHear           NextStepCode = "hear"
	NextTalkAgain      NextStepCode = "talk_again"
	NextTalkAfterVisit NextStepCode = "talk_after_visit"
	NextVisit          NextStepCode = "visit"
)

const (
	maxNextSteps = 3
	// ordinaryWait is how long a request waits before the page asks for its answer.
	ordinaryWait = 30 * 24 * time.Hour
)

func (p *FirstPage) nextSteps(waits []Quote, latestFirst []*Vote, asOf time.Time) (steps []NextStep) {
	waits = slices.DeleteFunc(slices.Clone(waits), func(wait Quote) bool { return wait.PassedOn })
	if len(waits) > 0 && asOf.Sub(waits[0].At) >= ordinaryWait {
		steps = append(steps, NextStep{Code: NextAnswer, Initiative: initiativeOf(waits[0].Decision), Quote: waits[0]})
	}

	addLatest := func(code NextStepCode, matches func(*Vote) bool) {
		if i := slices.IndexFunc(latestFirst, matches); i >= 0 {
			step := NextStep{Code: code, Initiative: latestFirst[i].Initiative}
			if latestFirst[i].mayBeQuoted() {
				step.Quote = latestFirst[i].quote()
			}
			steps = append(steps, step)
		}
	}
	addLatest(NextHear, func(v *Vote) bool { return v.Matter == eventv1.Matter_MATTER_PLANS && v.partKind() == WordNone })
	addLatest(NextTalkAgain, func(v *Vote) bool { return v.Questioned && !v.awaitsAnswers })

	if i := slices.IndexFunc(p.Visits, func(v Visit) bool { return v.Contradicts() }); i >= 0 {
		steps = append(steps, NextStep{Code: NextTalkAfterVisit, Initiative: p.Visits[i].Initiative})
	}
	if i := slices.IndexFunc(p.Rows, func(row MatterRow) bool { return row.Word == WordNotConfirmed }); i >= 0 {
		steps = append(steps, NextStep{Code: NextVisit, Initiative: groupToVisit(p.Rows[i].Matter, latestFirst)})
	}
	return firstOf(steps, maxNextSteps)
}

// groupToVisit returns the group with the most unconfirmed decisive roles in a matter.
func groupToVisit(matter eventv1.Matter, latestFirst []*Vote) (group string) {
	counts := map[string]int{}
	for _, v := range latestFirst {
		if v.Matter == matter && isDecisive(v) && !v.isConfirmed {
			counts[v.Initiative]++
			if counts[v.Initiative] > counts[group] {
				group = v.Initiative
			}
		}
	}
	return group
}
