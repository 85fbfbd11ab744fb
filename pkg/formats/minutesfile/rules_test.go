package minutesfile_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesfile"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const threeElectors = `format: tavolo-minutes/1
department: {id: d1}
initiative: {id: i1, title: Mensa, scope: area, area: rehabilitation}
session: {id: s1, kind: meeting, opened_at: 2026-03-06T16:00:00+01:00, closed_at: 2026-03-06T18:00:00+01:00}
participants: [{id: u1, constituency: user}, {id: p1, constituency: professional}, {id: p2, constituency: professional}]
items:
  - id: i1
    title: La mensa
    decision:
      id: d1
      question: Aprire?
      charter: {rule: {method: majority}}
      electorate: [{participant: u1, standing: binding_vote, ballot: for}, {participant: p1, standing: binding_vote, ballot: for}, {participant: p2, standing: informed}]
`

// A rule that contradicts itself, or that no vote could fulfil, is refused both when a file is read, with its
// position, and by the decider, which other clients use. Both must agree, so that imports and meetings have the same
// limits.
func TestParserAndDeciderRefuseTheSameRules(t *testing.T) {
	t.Parallel()

	users, both := []minutesfile.Constituency{"user"}, []minutesfile.ConstituencyRule{{Of: []minutesfile.Constituency{"user"}, Threshold: minutesfile.Majority}, {Of: []minutesfile.Constituency{"professional"}, Threshold: minutesfile.Majority}}
	votes := func(n int64) minutesfile.Threshold {
		return minutesfile.Threshold{Kind: minutesfile.ThresholdVotes, Votes: n}
	}
	quorumOfTwo := &minutesfile.Quorum{Count: 2}

	withSecondCall := func(second *minutesfile.SecondCall, call minutesfile.Call) minutesfile.Rule {
		return minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, Quorum: quorumOfTwo, SecondCall: second, Call: call}
	}

	for name, c := range map[string]struct {
		rule                    minutesfile.Rule
		parserCode, deciderCode string
	}{
		"a majority":                       {minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority}, "", ""},
		"both sides":                       {minutesfile.Rule{Method: "constituencies", Constituencies: both}, "", ""},
		"a quorum of all":                  {minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, Quorum: &minutesfile.Quorum{Count: 2}}, "", ""},
		"alone, and nobody named":          {minutesfile.Rule{Method: "sole"}, "minutes/sole-without-holder", "decision/sole-without-holder"},
		"alone, by who has no vote":        {minutesfile.Rule{Method: "sole", Holder: "p2"}, "minutes/rule-names-non-voter", "decision/named-without-vote"},
		"a chair who is not named":         {minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, Tie: "chair"}, "minutes/tie-without-chair", "decision/tie-without-chair"},
		"a veto without a vote":            {minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, Veto: []string{"p2"}}, "minutes/rule-names-non-voter", "decision/named-without-vote"},
		"no constituencies":                {minutesfile.Rule{Method: "constituencies"}, "minutes/no-constituency-rules", "decision/no-constituency-named"},
		"a constituency that is not there": {minutesfile.Rule{Method: "constituencies", Constituencies: []minutesfile.ConstituencyRule{{Of: []minutesfile.Constituency{"family"}, Threshold: minutesfile.Majority}}}, "minutes/constituency-without-voters", "decision/constituency-without-voters"},
		"more votes than there are":        {minutesfile.Rule{Method: "majority", Threshold: votes(3)}, "minutes/threshold-unreachable", "decision/out-of-reach"},
		"more heads than there are":        {minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, MinMembersFor: 3}, "minutes/min-members-unreachable", "decision/out-of-reach"},
		"more users than there are":        {minutesfile.Rule{Method: "constituencies", Constituencies: []minutesfile.ConstituencyRule{{Of: users, Threshold: minutesfile.Majority, MinPresent: 2}}}, "minutes/min-present-unreachable", "decision/out-of-reach"},
		"a quorum beyond all":              {minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, Quorum: &minutesfile.Quorum{Count: 3}}, "minutes/quorum-unreachable", "decision/quorum-out-of-reach"},
		"a quorum of users beyond them":    {minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, Quorum: &minutesfile.Quorum{Constituencies: map[minutesfile.Constituency]int64{"user": 2}}}, "minutes/quorum-constituency-unreachable", "decision/quorum-out-of-reach"},
		"a second call for fewer":          {withSecondCall(&minutesfile.SecondCall{Quorum: &minutesfile.Quorum{Count: 1}}, ""), "", ""},
		"a second call for as many": {
			withSecondCall(&minutesfile.SecondCall{Quorum: quorumOfTwo}, ""), "minutes/second-quorum", "decision/second-quorum-not-lower",
		},
		"a third call": {
			withSecondCall(&minutesfile.SecondCall{}, "second"), "minutes/third-call", "decision/no-third-call",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := minutesfile.Parse("m.yaml", []byte(threeElectors))
			if err != nil {
				t.Fatal(err)
			}

			f.Items[0].Decisions[0].Charter.Rule = &c.rule
			_, err = minutesfile.Parse("m.yaml", minutesfile.YAML(f))
			var problems minutesfile.Problems
			if errors.As(err, &problems); (c.parserCode == "") != (err == nil) || err != nil && problems[0].Code != c.parserCode {
				t.Errorf("Parse = %v, want %q", err, c.parserCode)
			}
			if code := firstRefusal(t, f); code != c.deciderCode {
				t.Errorf("refusal of the decider = %q, want %q", code, c.deciderCode)
			}
		})
	}
}

// firstRefusal records an unvalidated file and returns the code of the first refusal.
func firstRefusal(t *testing.T, f *minutesfile.File) string {
	record := newTestRecord(t)
	for _, s := range minutesfile.Steps(f, &minutesfile.Recorded{}, map[string]string{"": "", "u1": "u1", "p1": "p1", "p2": "p2"}) {
		_, key, err := aggregate.TargetOf(s.Command)
		if err != nil {
			t.Fatal(err)
		}

		a, _ := record.load(key)
		record.seq++
		s.Command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}

		events, err := aggregate.Decide(a, s.Command, record.load, f.Session.ClosedAt.Add(time.Hour))
		if err != nil {
			return decider.CodeOf(err)
		}

		if err := a.Apply(record.seq, &eventv1.Commit{Id: fmt.Sprint("c", record.seq), Version: a.Version + 1, Events: events}); err != nil {
			t.Fatal(err)
		}
	}

	return ""
}
