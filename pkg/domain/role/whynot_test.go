package role_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// remedies formats the changes that would have made a party decisive, in order, with a final stop if they do not
// suffice or are not needed.
func remedies(c *role.Case, who string) string {
	for _, p := range c.Parties() {
		if p.Who != who {
			continue
		}

		obstacles, decisiveWithout := c.Obstacles(p)
		var words []string
		for _, o := range obstacles {
			words = append(words, o.Remedy)
		}

		if !decisiveWithout {
			words = append(words, ".")
		}

		return strings.Join(words, " ")
	}

	return "not judged"
}

func TestObstacles_OfPublishedExamples(t *testing.T) {
	t.Parallel()

	want := map[string]string{
		"R01 users:strict": "binding_vote another_rule", "R02 users:strict": "binding_vote another_rule",
		"R04 users:strict": "another_rule", "R04 a5": "another_rule", "R12 u3": "objection_judged_by_group", "R13 users:strict": "assent_recorded",
		"R18 users:strict": "decision_reached", "R20 u1": "taking_part", "R22 users:strict": "not_reversed", "R25 users:strict": "not_refused",
		"R31 users:strict": "decision_reached", "R33 constituency:professional": "binding_vote", "R39 m1": "binding_vote", "R40 u9": "binding_vote",
		"R42 users:strict": "rule_recorded", "R44 users:strict": "binding_vote",
		"R05 users:strict": ".", "R10 u1": ".", // already decisive, so without obstacles
	}

	covered := map[string]bool{}
	for _, c := range examples(t) {
		f, err := minutesfile.Parse(c.ID, c.Minutes)
		if err != nil {
			t.Fatal(err)
		}

		judgedCase := caseOf(t, f)
		for key, wantRemedies := range want {
			id, who, _ := strings.Cut(key, " ")
			if id != c.ID {
				continue
			}
			covered[key] = true
			if got := remedies(judgedCase, who); got != wantRemedies {
				t.Errorf("%s: %s, want %s", key, got, wantRemedies)
			}
		}
	}

	if len(covered) != len(want) {
		t.Errorf("found %d of the examples, want all %d", len(covered), len(want))
	}
}

func TestObstacles_NameTheirRemedies(t *testing.T) {
	t.Parallel()

	outside := "proxy: {to: p1}, ballot: for"
	for _, c := range []struct{ name, people, item, who, want string }{
		{"a free hand outside", "u1 p1 p2", decisionYAML(majority, entry("u1", "binding_vote", outside)+vote("for", "p1", "p2"), ""), "u1", "proxy_instructed"},
		{"ratified on the merits", "u1 p1", decisionYAML(majority+", ratification: merit", vote("for", "u1", "p1"), ""), "u1", "no_ratification_on_merits"},
		{"entitled and away, on the merits", "u1 p1 p2", decisionYAML(majority+", ratification: merit", entry("u1", "binding_vote", "present: false")+vote("for", "p1", "p2"), ""), "u1", "taking_part no_ratification_on_merits"},
		{"told only, outweighed, reversed", "u1 p1 dir", decisionYAML(majority, entry("u1", "informed", "")+entry("p1", "binding_vote", "weight: 9, ballot: for"), acts("kind: reversed, by: dir")), "u1", "binding_vote another_rule not_reversed"},
		{"no rule and nobody asked", "u1 p1", decisionYAML("", entry("u1", "informed", "")+vote("for", "p1"), ""), "u1", "rule_recorded binding_vote"},
		{"put off and refused", "u1 p1", decisionYAML(majority, vote("for", "u1", "p1"), acts("kind: deferred", "kind: implementation_refused")), "u1", "decision_reached not_refused"},
		{"nobody of the users at the table", "p1 p2", decisionYAML(majority, vote("for", "p1", "p2"), ""), "users:strict", "binding_vote"},
		{"a mandate that outweighs, and one of its own away", "u1 p1 p2 p3", decisionYAML(majority, vote("for", "u1")+entry("p1", "binding_vote", "mandate: m, weight: 2, ballot: against")+entry("p2", "binding_vote", "mandate: m, present: false"), ""), "p2", "taking_part"},
		{"among one's own too light as well", "u1 u2 u3 p1", decisionYAML("rule: {method: majority, base: members}", vote("for", "u1")+entry("u2", "binding_vote", "weight: 4, ballot: for")+entry("u3", "binding_vote", "weight: 9, ballot: for")+vote("for", "p1"), ""), "u1", "another_rule ."},
		{"away, under the mandate of the heaviest", "u1 p1 p2", decisionYAML(majority, weighing("u1", 1, "mandate: m, present: false")+weighing("p2", 1, "mandate: n, ballot: against")+weighing("p1", 5, "mandate: m, ballot: for"), ""), "u1", "taking_part"},
		{"two told, who together would have counted", "u1 u2 p1", decisionYAML(majority, entry("u1", "informed", "")+entry("u2", "informed", "")+weighing("p1", 2, "ballot: for"), ""), "users:strict", "binding_vote"},
		{"too light for a choice", "u1 p1", decisionYAML(oneOption, weighing("u1", 1, "choices: a")+weighing("p1", 5, "choices: a"), twoOptions), "u1", "another_rule"},
		{"others decided", "u1 dir", decisionYAML("rule: {method: elsewhere}", entry("u1", "informed", ""), ""), "u1", "own_last_word"},
		{"a group that only advises", "u1 p1", decisionYAML(majority+", only_advises: true", vote("for", "u1", "p1"), ""), "u1", "own_last_word"},
		{"only totals", "u1 p1 p2", decisionYAML(majority, entry("u1", "binding_vote", "")+entry("p1", "binding_vote", "")+entry("p2", "binding_vote", ""), "        tally: {for: 1, against: 0}\n"), "u1", "voters_recorded"},
		{"capacity undeclared", "x1 p1", decisionYAML(majority, vote("for", "x1", "p1"), ""), "constituency:undeclared", "."},
		{"mixed organisations", "a1 a2", decisionYAML(majority, vote("for", "a1", "a2"), ""), "users:strict", "."},
	} {
		t.Run(c.name, func(t *testing.T) {
			judgedCase := caseOf(t, parseMinutes(t, meetingYAML(c.people, c.item)))
			if got := remedies(judgedCase, c.who); got != c.want {
				t.Errorf("%s: %s, want %s (judged %+v)", c.who, got, c.want, judgeByParty(judgedCase)[c.who])
			}
		})
	}
}

func TestObstacles_DisputeUntilSettled(t *testing.T) {
	t.Parallel()
	ledger := record(t, parseMinutes(t, meetingYAML("u1 p1", decisionYAML(majority, vote("for", "u1", "p1"), ""))))
	ledger.mustExecute(&commandv1.ContestMinutes{Workspace: "dsm", Decision: d1, By: "u1"})
	if got := remedies(ledger.caseAt(recordedAt), "u1"); got != "minutes_settled" {
		t.Errorf("remedies = %q, want minutes_settled", got)
	}
}

func TestObstacles_LotAndErasureHaveNoRemedy(t *testing.T) {
	t.Parallel()
	for _, change := range []func(*role.Case){func(c *role.Case) { c.DrawnByLot = true }, func(c *role.Case) { c.Erased = map[string]bool{"u1": true} }} {
		judgedCase := caseOf(t, parseMinutes(t, meetingYAML("u1 p1", decisionYAML(majority, vote("for", "u1", "p1"), ""))))
		change(judgedCase)
		if got := remedies(judgedCase, "u1"); got != "." {
			t.Errorf("remedies = %q, want none", got)
		}
	}
}

// The first obstacle is the rule that applied. The search ends, and does not change the case or earlier results.
func TestObstacles_DoesNotChangeTheCase(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		ledger := record(t, drawMinutes(t))
		for id, c := range ledger.asOf(recordedAt) {
			before := fmt.Sprint(role.Judge(c))
			for _, p := range c.Parties() {
				j := judgeByParty(c)[p.Who]
				obstacles, decisiveWithout := c.Obstacles(p)
				switch {
				case j.Role == role.Decisive && (len(obstacles) > 0 || decisiveWithout):
					t.Fatalf("obstacles of the decisive %s = %v, want none", p.Who, obstacles)
				case j.Role != role.Decisive && len(obstacles) > 0 && (obstacles[0].Rule != j.Rule || obstacles[0].Reason != j.Reason):
					t.Fatalf("obstacles of %s = %v, want R%d %s first", p.Who, obstacles, j.Rule, j.Reason)
				}

				for i := 1; i < len(obstacles); i++ {
					if obstacles[i].Rule < obstacles[i-1].Rule {
						t.Fatalf("obstacles of %s = %v, want the order of the rules", p.Who, obstacles)
					}
				}

				for _, o := range obstacles {
					if o.Remedy == "" {
						t.Fatalf("obstacles of %s = %v, want a remedy for each", p.Who, obstacles)
					}
				}
			}

			if after := fmt.Sprint(role.Judge(c)); after != before {
				t.Fatalf("judgements of %s after Obstacles =\n%s\nwant\n%s", id, after, before)
			}
			if diff := decidertest.Differ(ledger.asOf(recordedAt)[id].Decision, c.Decision); diff != "" {
				t.Fatalf("Obstacles changed %s (-before +after):\n%s", id, diff)
			}
		}
	})
}

func TestObstacles_RuleAlsoGivesAnOutcome(t *testing.T) {
	t.Parallel()
	c := caseIn(t, "u1 p1", decisionYAML("", vote("for", "u1", "p1"), ""))
	c.Decision.Outcome = eventv1.Outcome_OUTCOME_NO_DECISION
	if got := remedies(c, "u1"); got != "rule_recorded" {
		t.Errorf("remedies = %q, want only rule_recorded", got)
	}
}
