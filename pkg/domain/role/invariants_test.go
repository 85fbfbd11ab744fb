package role_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/minutes"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The invariants (a) to (g) of roles.md for random minutes.

// label formats a judgement without its figures.
func label(j role.Judgement) string {
	return fmt.Sprintf("%s R%d %s, at the decision %s", j.Role, j.Rule, j.Reason, j.RoleAtDecision)
}

// whole formats a complete judgement.
func whole(j role.Judgement) string {
	return fmt.Sprint(label(j), " power ", j.Power, " ", j.Shapley, " pivotal ", j.Pivotal, " ", j.Flags, " ", j.Evidence)
}

// normalizeVoters fails unless every party has the same judgement in both cases, as formatted by told. other maps a
// party to its name in the second case.
func normalizeVoters(
	t *rapid.T, why string, one, two map[string]role.Judgement, told func(role.Judgement) string, who func(string) string,
) {
	t.Helper()
	for name, j := range one {
		o, ok := two[who(name)]
		if !ok || told(j) != told(o) {
			t.Fatalf("%s: %s was %s, %s is %s", why, name, told(j), who(name), told(o))
		}
	}
}

func same(name string) string { return name }

// (a)
func TestRoleDependsOnlyOnEventsAndRules(t *testing.T) {
	t.Parallel()

	decidertest.Draws(t, 3, func(t *rapid.T) {
		x := record(t, file(t))
		one := x.asOf(recordedAt)["d1"]
		first := judged(one)
		normalizeVoters(t, "judged again", first, judged(one), whole, same)
		normalizeVoters(t, "folded again from the bytes", first, judged(x.asOf(recordedAt)["d1"]), whole, same)

		for i := range x.log { // as restored from an archive: decoded and encoded again
			raw, err := proto.Marshal(x.commit(i))
			if err != nil {
				t.Fatal(err)
			}
			x.log[i].raw = raw
		}

		normalizeVoters(t, "decoded and encoded once more", first, judged(x.asOf(recordedAt)["d1"]), whole, same)
	}, nil)
}

// (b)
func TestLaterEventsDoNotChangePastRoles(t *testing.T) {
	t.Parallel()

	later := 0
	decidertest.Draws(t, 3, func(t *rapid.T) {
		x := record(t, file(t))
		then := closed.AddDate(0, 0, rapid.SampledFrom([]int{0, 5, 15, 30}).Draw(t, "then"))
		before := judged(x.asOf(then)["d1"])

		after := func(body proto.Message) {
			cmd := decidertest.Command(body)
			cmd.OccurredAt = timestamppb.New(then.Add(time.Duration(rapid.SampledFrom([]int{1, 48, 2000}).Draw(t, "hours")) * time.Hour))
			_ = x.do(cmd) // a refused command has no effect either
		}

		after(&commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{Kind: rapid.SampledFrom([]eventv1.ActKind{
			eventv1.ActKind_ACT_KIND_REVERSED, eventv1.ActKind_ACT_KIND_FINAL_ACT, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, eventv1.ActKind_ACT_KIND_DEFERRED, eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED,
		}).Draw(t, "act"), By: "dir", Objector: "v0"}})
		after(&commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{{By: "v0", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE}, {By: "dir", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Answers: 1, Reply: eventv1.Reply_REPLY_ACCEPTED}}})
		after(&commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Participant: "v0", Constituency: "institution"})
		after(&commandv1.DescribeItem{Workspace: "dsm", Item: "csm:i1", ProposedBy: "v1"})
		after(&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "dir"}}})
		after(&commandv1.ContestMinutes{Workspace: "dsm", Decision: d1, By: "v0"})
		normalizeVoters(t, "what came later", before, judged(x.asOf(then)["d1"]), whole, same)

		if now := judged(x.asOf(then.AddDate(1, 0, 0))["d1"]); label(now["v0"]) != label(before["v0"]) {
			later++
		}
	}, func() string {
		if later == 0 {
			return "nothing that came later ever mattered"
		}
		return ""
	})
}

// (c) The order of lists does not matter, and two voters of one constituency are interchangeable.
func TestVotersOfAConstituencyAreInterchangeable(t *testing.T) {
	t.Parallel()

	decidertest.Draws(t, 3, func(t *rapid.T) {
		f := file(t)
		before := judged(caseOf(t, f))

		turned := changed(f, func(f *minutes.File, d *minutes.Decision) {
			f.Participants = rapid.Permutation(f.Participants).Draw(t, "participants")
			d.Electorate = rapid.Permutation(d.Electorate).Draw(t, "electorate")
		})

		unflagged := func(j role.Judgement) string { j.Flags = slices.Sorted(slices.Values(j.Flags)); return whole(j) }
		normalizeVoters(t, "in another order", before, judged(caseOf(t, turned)), unflagged, same)

		a, b := rapid.SampledFrom(f.Participants).Draw(t, "one"), rapid.SampledFrom(f.Participants).Draw(t, "other")
		if a.Constituency != b.Constituency || a.EmployedByDepartment != b.EmployedByDepartment {
			return
		}

		swap := func(id string) string {
			switch id {
			case a.ID:
				return b.ID
			case b.ID:
				return a.ID
			}
			return id
		}

		normalizeVoters(t, "changed places", before, judged(caseOf(t, renamed(f, swap))), unflagged, swap)
	}, nil)
}

// renamed replaces everyone's id in the decision and keeps their constituencies.
func renamed(f *minutes.File, to func(string) string) *minutes.File {
	all := func(ids []string) []string {
		var out []string
		for _, id := range ids {
			out = append(out, to(id))
		}
		return out
	}

	return changed(f, func(f *minutes.File, d *minutes.Decision) {
		f.Items[0].ProposedBy = to(f.Items[0].ProposedBy)
		for i := range f.Items[0].Contributions {
			f.Items[0].Contributions[i].By = to(f.Items[0].Contributions[i].By)
		}

		for i, e := range d.Electorate {
			d.Electorate[i].Participant = to(e.Participant)
			if e.Proxy != nil {
				d.Electorate[i].Proxy = &minutes.Proxy{To: to(e.Proxy.To), Instructed: e.Proxy.Instructed}
			}
		}

		for i, act := range d.Acts {
			d.Acts[i].By, d.Acts[i].Objector, d.Acts[i].Owner = to(act.By), to(act.Objector), to(act.Owner)
		}

		if d.Charter != nil && d.Charter.Rule != nil {
			c, r := *d.Charter, *d.Charter.Rule
			c.PrecommittedBy = to(c.PrecommittedBy)
			r.Chair, r.Holder, r.Veto, r.RequiresFor = to(r.Chair), to(r.Holder), all(r.Veto), all(r.RequiresFor)
			c.Rule = &r
			d.Charter = &c
		}
	})
}

// flipped swaps for and against on some ballots. Members of a mandate or of an uninstructed proxy change together,
// because a mandate whose members differ would be a different record.
func flipped(t *rapid.T, f *minutes.File) *minutes.File {
	turn, bloc := map[string]bool{}, func(e *minutes.Elector) string {
		switch {
		case e.Proxy != nil && !e.Proxy.Instructed || e.Participant == "v0" || e.Mandate == "m1" || e.Mandate == "m2":
			return "one"
		}
		return e.Participant
	}

	return changed(f, func(_ *minutes.File, d *minutes.Decision) {
		for i := range d.Electorate {
			e := &d.Electorate[i]
			if _, asked := turn[bloc(e)]; !asked {
				turn[bloc(e)] = rapid.Bool().Draw(t, "turn")
			}
			if turn[bloc(e)] {
				e.Ballot = map[minutes.Choice]minutes.Choice{minutes.ChoiceFor: minutes.ChoiceAgainst, minutes.ChoiceAgainst: minutes.ChoiceFor, minutes.ChoiceAbstain: minutes.ChoiceAbstain}[e.Ballot]
			}
		}
	})
}

// (d)
func TestFlippedBallotsWithSameOutcomeKeepRoles(t *testing.T) {
	t.Parallel()

	compared := 0
	decidertest.Draws(t, 3, func(t *rapid.T) {
		f := file(t)
		one, two := caseOf(t, f), caseOf(t, flipped(t, f))
		if one.Decision.Outcome != two.Decision.Outcome {
			return
		}
		normalizeVoters(t, "other people agreed", judged(one), judged(two), label, same)
		compared++
	}, func() string {
		if compared < 100 {
			return fmt.Sprint(compared, " were compared")
		}
		return ""
	})
}

// (f2)
func TestRoleIsIndependentOfBallotDirection(t *testing.T) {
	t.Parallel()

	turned := 0
	decidertest.Draws(t, 3, func(t *rapid.T) {
		f := file(t)
		one, two := caseOf(t, f), caseOf(t, flipped(t, f))
		if one.Decision.Outcome != two.Decision.Outcome {
			turned++
		}
		two.Decision.Outcome, two.Decision.OutcomeReason = one.Decision.Outcome, one.Decision.OutcomeReason
		normalizeVoters(t, "the same outcome by other ballots", judged(one), judged(two), label, same)
	}, func() string {
		if turned < 50 {
			return fmt.Sprint(turned, " outcomes would have turned")
		}
		return ""
	})
}

// (e)
func TestDecisiveGroupHasAMemberWithUsedVote(t *testing.T) {
	t.Parallel()

	decisive := 0
	decidertest.Draws(t, 3, func(t *rapid.T) {
		f := file(t)
		c := caseOf(t, f)
		d := f.Items[0].Decisions[0]
		used := map[string]bool{}

		for _, e := range d.Electorate {
			binding := e.Standing != minutes.StandingConsulted && e.Standing != minutes.StandingInformed && e.Standing != minutes.StandingNone && !e.Recused
			objected := slices.ContainsFunc(d.Acts, func(a minutes.Act) bool { return a.Objector == e.Participant })
			used[e.Participant] = binding && (e.Ballot != "" || e.Cast || objected)
		}

		by := judged(c)
		for _, p := range c.Parties() {
			if by[p.Who].Role != role.Decisive {
				continue
			}
			decisive++
			if !slices.ContainsFunc(p.Members, func(id string) bool { return used[id] }) {
				t.Fatalf("%s is decisive by nobody's vote: %s", p.Who, label(by[p.Who]))
			}
		}
	}, func() string {
		if decisive < 500 {
			return fmt.Sprint(decisive, " were decisive")
		}
		return ""
	})
}

// (f) A party without power, under the rule and among those who took part, could not have changed the outcome.
func TestPartyWithoutPowerIsNotPivotal(t *testing.T) {
	t.Parallel()

	met := map[string]int{}
	decidertest.Draws(t, 5, func(t *rapid.T) {
		f := file(t)
		t.Log(minutesOf(f))

		if !monotone(f.Items[0].Decisions[0].Charter) {
			return
		}

		for _, j := range judged(caseOf(t, f)) {
			if j.Power == nil {
				continue
			}

			switch {
			case j.Reason == role.TokenVote:
				met["token"]++
				if j.Power.Sign() != 0 || j.Pivotal == role.IsPivotal || !slices.Contains(j.Flags, "zero_power") {
					t.Fatalf("%s has a token vote: %s", j.Who, whole(j))
				}
			case j.Rule > 8 && j.Power.Sign() == 0:
				met["by participation"]++
				if !slices.Contains(j.Flags, "power_by_participation") {
					t.Fatalf("%s has no power and is not told so: %s", j.Who, whole(j))
				}
			case j.Rule > 8 && slices.Contains(j.Flags, "power_by_participation"):
				t.Fatalf("%s has power and is told that others left it: %s", j.Who, whole(j))
			}
		}
	}, func() string {
		if met["token"] < 50 || met["by participation"] < 10 {
			return fmt.Sprint(met)
		}
		return ""
	})
}

// monotone reports whether (f) and (g) apply to a rule: it has two outcomes, and a vote against never helps a
// proposal more than staying away. A deferred tie is a third outcome. With a threshold over those present or all
// members and a casting vote of the chair, an abstention can prevent a tie that a vote against creates.
func monotone(c *minutes.Charter) bool {
	if c == nil || c.Rule.Tie == minutes.TieDefer {
		return c == nil
	}
	spoils := func(th minutes.Threshold, b minutes.Base) bool {
		return c.Rule.Tie == minutes.TieChair && th.Kind == minutes.ThresholdMajority && b != minutes.BaseCast
	}
	return !spoils(c.Rule.Threshold, c.Rule.Base) && !slices.ContainsFunc(c.Rule.Constituencies, func(r minutes.ConstituencyRule) bool { return spoils(r.Threshold, r.Base) })
}

// (g)
func TestRemovingVoterWithoutPowerKeepsOtherRoles(t *testing.T) {
	t.Parallel()

	taken := 0
	decidertest.Draws(t, 5, func(t *rapid.T) {
		f := file(t)
		t.Log(minutesOf(f))
		c := caseOf(t, f)
		by := judged(c)
		d := f.Items[0].Decisions[0]
		var null []string

		for _, e := range d.Electorate {
			if by[e.Participant].Reason == role.TokenVote && alone(d, e) {
				null = append(null, e.Participant)
			}
		}

		if len(null) == 0 || len(null) == len(c.Decision.Poll().Voters) || !monotone(d.Charter) {
			return
		}

		out := rapid.SampledFrom(null).Draw(t, "out")
		c2 := record(t, f).asOf(recordedAt)["d1"]
		c2.Decision.Electors = slices.DeleteFunc(c2.Decision.Electors, func(e *eventv1.Elector) bool { return e.Participant == out })
		delete(c2.Decision.Ballots, out)
		rest := judged(c2)

		for _, p := range c.Parties() {
			if slices.Contains(p.Members, out) {
				continue
			}

			one, two := by[p.Who], rest[p.Who]
			if two.Reason == role.Unattributable { // only organisations are left, and their members are unknown
				continue
			}
			if (slices.Contains(one.Flags, "power_by_participation") || slices.Contains(two.Flags, "power_by_participation")) && undecided(c, p) {
				continue // such votes are compared with the ballots cast, which change when a voter is removed
			}
			if label(one) != label(two) || fmt.Sprint(one.Power) != fmt.Sprint(two.Power) {
				t.Fatalf("without %s, %s: %s, and with: %s", out, p.Who, whole(two), whole(one))
			}
		}

		taken++
	}, func() string {
		if taken < 20 {
			return fmt.Sprint(taken, " were taken out")
		}
		return ""
	})
}

// undecided reports whether a member took part without a ballot for or against: by an abstention or only by an
// objection.
func undecided(c *role.Case, p role.Party) bool {
	return slices.ContainsFunc(p.Members, func(id string) bool {
		ballot, voted := c.Decision.Ballots[id]
		objected := slices.ContainsFunc(c.Decision.Acts, func(a decision.Act) bool { return a.Objector == id })
		return ballot.Choice == eventv1.Choice_CHOICE_ABSTAIN || !voted && objected
	})
}

// alone reports whether no proxy, mandate or rule refers to this voter.
func alone(d minutes.Decision, e minutes.Elector) bool {
	r := d.Charter.Rule
	named := e.Participant == r.Chair || e.Participant == r.Holder || slices.Contains(r.Veto, e.Participant) || slices.Contains(r.RequiresFor, e.Participant)
	held := slices.ContainsFunc(d.Electorate, func(o minutes.Elector) bool { return o.Proxy != nil && o.Proxy.To == e.Participant })
	return !named && !held && e.Proxy == nil && e.Mandate == ""
}
