package minutesfile

import (
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// An import refuses a stated outcome that the rule and the votes contradict, and more votes than people. The record can
// still hold both, so this file also keeps them out of an export.

// RequireStatedOutcomes lets the ledger refuse the steps of f if a vote gives another outcome than the file states. A
// step that repeats a recorded contradiction, which the file lacks, is exempt.
func RequireStatedOutcomes(f *File, steps []Step) {
	plan := &importPlan{file: f}
	mustHold := map[string]Outcome{}
	for _, item := range f.Items {
		for _, d := range item.Decisions {
			if d.StatedOutcome != "" && d.isSettledAtClose(f.sessionEnd()) {
				mustHold[plan.decisionID(d.ID)] = d.StatedOutcome
			}
		}
	}

	for _, step := range steps {
		commands := append([]*commandv1.Command{step.Command}, step.Command.GetCorrectDecision().GetSteps()...)
		for _, command := range commands {
			if closing := command.GetCloseVoting(); closing != nil {
				stated, isStated := mustHold[closing.Decision]
				closing.StatedMustHold = isStated && stated == fromProto[Outcome](closing.Stated)
			}
		}
	}
}

// isSettledAtClose is false if a lot, or a later deferral or objection, may still change the outcome.
func (d *Decision) isSettledAtClose(sessionEnd time.Time) bool {
	followsClose := func(act Act) bool { return act.Kind.concernsVote() && act.At.After(sessionEnd) }
	return d.Lot == nil && !slices.ContainsFunc(normalizeActs(d.Acts, sessionEnd), followsClose)
}

// overrulingOutcome returns the outcome of a vote if it differs from the one that its minutes stated, and otherwise "".
// A usual rule that is stated later can cause that.
func overrulingOutcome(vote *decision.State) Outcome {
	stated, counted := fromProto[Outcome](vote.StatedOutcome), fromProto[Outcome](vote.Outcome)
	if stated == "" || stated == counted || vote.Lot.Seq > 0 {
		return ""
	}
	return counted
}

// countUnlistedVoters adds to the unnamed people those whom only a vote's totals show.
func (f *File) countUnlistedVoters() {
	for _, item := range f.Items {
		for _, d := range item.Decisions {
			if unlisted := f.unlistedVoters(&d); unlisted > 0 {
				count := HeadCount{}
				if f.Session.PresentCount != nil {
					maps.Copy(count, *f.Session.PresentCount)
				}
				count[unknownConstituency] += unlisted
				f.Session.PresentCount = &count
			}
		}
	}
}
