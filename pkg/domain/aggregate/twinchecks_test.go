package aggregate_test

import (
	"fmt"
	"slices"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
)

// This file has what must hold of each correction that the twins make after the close.

func (tw *twins) checkRaisedRolesAreFound(before evening) {
	ascending := []role.Role{role.Other, role.Consultative, role.Decisive}
	for _, id := range before.session().Votes {
		was := map[string]role.Role{}
		for _, j := range before.judgements(id) {
			was[j.Who] = j.Role
		}

		rises := func(j role.Judgement) bool {
			if _, wasJudged := was[j.Who]; !wasJudged && j.Role == role.Other { // a new side in contested minutes
				return false
			}
			return role.IsGroup(j.Who) && slices.Index(ascending, j.Role) > slices.Index(ascending, was[j.Who])
		}
		if slices.ContainsFunc(tw.wrong.judgements(id), rises) {
			if tw.seen["raised role"]++; !tw.wrong.hasFinding(id, evidence.OutcomeChanged) {
				tw.t.Fatalf("seed %d: a corrected %s raises a role in %s without a finding", tw.seed, tw.mistake, id)
			}
		}
	}
}

// checkReverseLosesNothing makes the mistake again, in a copy of the corrected evening.
func (tw *twins) checkReverseLosesNothing(before evening, minute int) {
	reversed, id := evening{tw.wrong.clone(), tw.t}, tw.written.id
	reverse := tw.written.command(tw.steps[tw.madeAt].there, true, tw.mistake == "wording" || tw.mistake == "kind")
	if !slices.Contains(mistakesInOutcome, tw.mistake) || reversed.send(atMinute(minute, reverse)) != nil {
		return
	}

	want := before.outlasting(id)
	if d := cmp.Diff(want, reversed.outlasting(id)); d != "" {
		tw.t.Fatalf("seed %d: a corrected %s and its reverse (-before +after):\n%s", tw.seed, tw.mistake, d)
	}
	for name := range want {
		tw.seen[name]++
	}
}

func (e evening) outlasting(id string) map[string]string {
	vote, history, kept := e.decision(id), decision.HistoryOf(e.decision(id)), map[string]string{}
	for name, isThere := range map[string]bool{
		"block": e.hasFinding(id, evidence.NotCarriedOut), "answer": history.Answer != nil, "doubt": history.IsDoubted,
		"denial": vote.IsDenied(), "dispute": vote.Disputed,
	} {
		if isThere {
			kept[name] = fmt.Sprint("counts: ", decision.Counts(decision.InFigures(vote)))
		}
	}

	if request := vote.Request(); request != nil && !request.SentAt.IsZero() {
		kept["sending"] = fmt.Sprint(request.SentAt, request.Due)
	}
	return kept
}
