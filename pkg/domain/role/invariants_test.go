package role_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/testkit/longrun"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The invariants (a) to (g) of DESIGN.md for random minutes.

func formatRole(j role.Judgement) string {
	return fmt.Sprintf("%s R%d %s, at the decision %s", j.Role, j.Rule, j.Reason, j.RoleAtDecision)
}

func formatJudgement(j role.Judgement) string {
	return fmt.Sprint(formatRole(j), " power ", j.Power, " ", j.Shapley, " pivotal ", j.Pivotal, " ", j.Flags, " ", j.Evidence)
}

func formatSorted(j role.Judgement) string {
	j.Flags = slices.Sorted(slices.Values(j.Flags))
	return formatJudgement(j)
}

// requireSameJudgements fails unless every party has the same formatted judgement in both cases. rename maps a party
// to its name in the second case.
func requireSameJudgements(
	t *rapid.T, change string, want, got map[string]role.Judgement,
	format func(role.Judgement) string, rename func(string) string,
) {
	t.Helper()
	for name, j := range want {
		if other, ok := got[rename(name)]; !ok || format(other) != format(j) {
			t.Fatalf("%s: judgement of %s = %s, want that of %s, %s", change, rename(name), format(other), name, format(j))
		}
	}
}

func sameName(name string) string { return name }

// (a)
func TestRoleDependsOnlyOnEventsAndRules(t *testing.T) {
	t.Parallel()

	decidertest.Draws(t, longrun.Choose(1, 3), func(t *rapid.T) {
		ledger := record(t, drawMinutes(t))
		c := ledger.caseAt(recordedAt)
		first := judgeByParty(c)
		requireSameJudgements(t, "judged again", first, judgeByParty(c), formatJudgement, sameName)
		requireSameJudgements(t, "folded again from the bytes", first, judgeByParty(ledger.caseAt(recordedAt)), formatJudgement, sameName)

		for i := range ledger.log { // as restored from an archive: decoded and encoded again
			raw, err := proto.Marshal(ledger.commit(i))
			if err != nil {
				t.Fatal(err)
			}
			ledger.log[i].raw = raw
		}

		requireSameJudgements(t, "decoded and encoded once more", first, judgeByParty(ledger.caseAt(recordedAt)), formatJudgement, sameName)
	}, nil)
}

// (b)
func TestLaterEventsDoNotChangePastRoles(t *testing.T) {
	t.Parallel()

	changedLater := 0
	decidertest.Draws(t, longrun.Choose(1, 3), func(t *rapid.T) {
		ledger := record(t, drawMinutes(t))
		instant := sessionEnd.AddDate(0, 0, rapid.SampledFrom([]int{0, 5, 15, 30}).Draw(t, "then"))
		before := judgeByParty(ledger.caseAt(instant))

		executeLater := func(body proto.Message) {
			cmd := decidertest.Command(body)
			cmd.OccurredAt = timestamppb.New(instant.Add(time.Duration(rapid.SampledFrom([]int{1, 48, 2000}).Draw(t, "hours")) * time.Hour))
			_ = ledger.execute(cmd) // a refused command has no effect either
		}

		executeLater(&commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{Kind: rapid.SampledFrom([]eventv1.ActKind{
			eventv1.ActKind_ACT_KIND_REVERSED, eventv1.ActKind_ACT_KIND_FINAL_ACT, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, eventv1.ActKind_ACT_KIND_DEFERRED, eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED,
		}).Draw(t, "act"), By: "dir", Objector: "v0"}})
		executeLater(&commandv1.RecordContributions{Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{{By: "v0", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE}, {By: "dir", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Answers: 1, Reply: eventv1.Reply_REPLY_ACCEPTED}}})
		executeLater(&commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Participant: "v0", Constituency: "institution"})
		executeLater(&commandv1.DescribeItem{Workspace: "dsm", Item: "csm:i1", ProposedBy: "v1"})
		executeLater(&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: "dir"}}})
		executeLater(&commandv1.ContestMinutes{Workspace: "dsm", Decision: d1, By: "v0"})
		requireSameJudgements(t, "what came later", before, judgeByParty(ledger.caseAt(instant)), formatJudgement, sameName)

		if now := judgeByParty(ledger.caseAt(instant.AddDate(1, 0, 0))); formatRole(now["v0"]) != formatRole(before["v0"]) {
			changedLater++
		}
	}, func() string {
		if changedLater == 0 {
			return "no later event changed a role"
		}
		return ""
	})
}

// (c) The order of lists does not matter, and two voters of one constituency are interchangeable.
func TestVotersOfAConstituencyAreInterchangeable(t *testing.T) {
	t.Parallel()

	decidertest.Draws(t, longrun.Choose(1, 3), func(t *rapid.T) {
		f := drawMinutes(t)
		before := judgeByParty(caseOf(t, f))

		reordered := withChange(f, func(f *minutesfile.File, d *minutesfile.Decision) {
			f.Participants = rapid.Permutation(f.Participants).Draw(t, "participants")
			d.Electorate = rapid.Permutation(d.Electorate).Draw(t, "electorate")
		})

		requireSameJudgements(t, "in another order", before, judgeByParty(caseOf(t, reordered)), formatSorted, sameName)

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

		requireSameJudgements(t, "changed places", before, judgeByParty(caseOf(t, renameParticipants(f, swap))), formatSorted, swap)
	}, nil)
}

func renameParticipants(f *minutesfile.File, rename func(string) string) *minutesfile.File {
	renameAll := func(ids []string) []string {
		renamed := slices.Clone(ids)
		for i, id := range ids {
			renamed[i] = rename(id)
		}
		return renamed
	}

	return withChange(f, func(f *minutesfile.File, d *minutesfile.Decision) {
		f.Items[0].ProposedBy = rename(f.Items[0].ProposedBy)
		for i := range f.Items[0].Contributions {
			f.Items[0].Contributions[i].By = rename(f.Items[0].Contributions[i].By)
		}

		for i, e := range d.Electorate {
			d.Electorate[i].Participant = rename(e.Participant)
			if e.Proxy != nil {
				d.Electorate[i].Proxy = &minutesfile.Proxy{To: rename(e.Proxy.To), Instructed: e.Proxy.Instructed}
			}
		}

		for i, act := range d.Acts {
			d.Acts[i].By, d.Acts[i].Objector, d.Acts[i].Owner = rename(act.By), rename(act.Objector), rename(act.Owner)
		}

		if d.Charter != nil && d.Charter.Rule != nil {
			c, r := *d.Charter, *d.Charter.Rule
			c.PrecommittedBy = rename(c.PrecommittedBy)
			r.Chair, r.Holder, r.Veto, r.RequiresFor = rename(r.Chair), rename(r.Holder), renameAll(r.Veto), renameAll(r.RequiresFor)
			c.Rule = &r
			d.Charter = &c
		}
	})
}

// flipBallots swaps for and against on some ballots. Members of a mandate or of an uninstructed proxy change together,
// because a mandate whose members differ would be a different record.
func flipBallots(t *rapid.T, f *minutesfile.File) *minutesfile.File {
	flips := map[string]bool{}

	return withChange(f, func(_ *minutesfile.File, d *minutesfile.Decision) {
		for i := range d.Electorate {
			e := &d.Electorate[i]
			bloc := votingBloc(e)
			if _, drawn := flips[bloc]; !drawn {
				flips[bloc] = rapid.Bool().Draw(t, "turn")
			}
			if flips[bloc] {
				e.Ballot = map[minutesfile.Choice]minutesfile.Choice{minutesfile.ChoiceFor: minutesfile.ChoiceAgainst, minutesfile.ChoiceAgainst: minutesfile.ChoiceFor, minutesfile.ChoiceAbstain: minutesfile.ChoiceAbstain}[e.Ballot]
			}
		}
	})
}

// (d)
func TestFlippedBallotsWithSameOutcomeKeepRoles(t *testing.T) {
	t.Parallel()

	compared := 0
	decidertest.Draws(t, longrun.Choose(1, 3), func(t *rapid.T) {
		f := drawMinutes(t)
		original, flipped := caseOf(t, f), caseOf(t, flipBallots(t, f))
		if original.Decision.Outcome != flipped.Decision.Outcome {
			return
		}
		requireSameJudgements(t, "other people agreed", judgeByParty(original), judgeByParty(flipped), formatRole, sameName)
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

	changedOutcomes := 0
	decidertest.Draws(t, longrun.Choose(1, 3), func(t *rapid.T) {
		f := drawMinutes(t)
		original, flipped := caseOf(t, f), caseOf(t, flipBallots(t, f))
		if original.Decision.Outcome != flipped.Decision.Outcome {
			changedOutcomes++
		}
		flipped.Decision.Outcome, flipped.Decision.OutcomeReason = original.Decision.Outcome, original.Decision.OutcomeReason
		requireSameJudgements(t, "the same outcome by other ballots", judgeByParty(original), judgeByParty(flipped), formatRole, sameName)
	}, func() string {
		if changedOutcomes < 50 {
			return fmt.Sprint(changedOutcomes, " outcomes would have turned")
		}
		return ""
	})
}

// (e)
func TestDecisiveGroupHasAMemberWithUsedVote(t *testing.T) {
	t.Parallel()

	decisive := 0
	decidertest.Draws(t, longrun.Choose(1, 3), func(t *rapid.T) {
		f := drawMinutes(t)
		c := caseOf(t, f)
		d := f.Items[0].Decisions[0]
		used := map[string]bool{}

		for _, e := range d.Electorate {
			binding := e.Standing != minutesfile.StandingConsulted && e.Standing != minutesfile.StandingInformed && e.Standing != minutesfile.StandingNone && !e.Recused
			objected := slices.ContainsFunc(d.Acts, func(a minutesfile.Act) bool { return a.Objector == e.Participant })
			used[e.Participant] = binding && (e.Ballot != "" || e.Cast || objected)
		}

		byParty := judgeByParty(c)
		for _, p := range c.Parties() {
			if byParty[p.Who].Role != role.Decisive {
				continue
			}
			decisive++
			if !slices.ContainsFunc(p.Members, func(id string) bool { return used[id] }) {
				t.Fatalf("%s has no member who voted, want a role other than %s", p.Who, formatRole(byParty[p.Who]))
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

	covered := map[string]int{}
	decidertest.Draws(t, longrun.Choose(1, 5), func(t *rapid.T) {
		f := drawMinutes(t)
		t.Log(formatMinutes(f))

		for _, j := range judgeByParty(caseOf(t, f)) {
			if j.Power == nil {
				continue
			}

			switch {
			case j.Reason == role.TokenVote:
				covered["token"]++
				if j.Power.Sign() != 0 || j.Pivotal == role.IsPivotal || !slices.Contains(j.Flags, "zero_power") {
					t.Fatalf("token vote of %s = %s, want no power, not pivotal, and zero_power", j.Who, formatJudgement(j))
				}
			case j.Rule > 8 && j.Power.Sign() == 0:
				covered["by participation"]++
				if !slices.Contains(j.Flags, "power_by_participation") {
					t.Fatalf("%s without power = %s, want the flag power_by_participation", j.Who, formatJudgement(j))
				}
			case j.Rule > 8 && slices.Contains(j.Flags, "power_by_participation"):
				t.Fatalf("%s with power = %s, want no flag power_by_participation", j.Who, formatJudgement(j))
			}
		}
	}, func() string {
		if covered["token"] < 50 || covered["by participation"] < 10 {
			return fmt.Sprint(covered)
		}
		return ""
	})
}

// isMonotone reports whether (g) applies to a rule: it has two outcomes, and a vote against never helps a
// proposal more than staying away. A deferred tie is a third outcome. With a threshold over those present or all
// members and a casting vote of the chair, an abstention can prevent a tie that a vote against creates.
func isMonotone(c *minutesfile.Charter) bool {
	if c == nil || c.Rule.Tie == minutesfile.TieDefer {
		return c == nil
	}
	breaksMonotony := func(th minutesfile.Threshold, b minutesfile.Base) bool {
		return c.Rule.Tie == minutesfile.TieChair && th.Kind == minutesfile.ThresholdMajority && b != minutesfile.BaseCast
	}
	return !breaksMonotony(c.Rule.Threshold, c.Rule.Base) && !slices.ContainsFunc(c.Rule.Constituencies, func(r minutesfile.ConstituencyRule) bool { return breaksMonotony(r.Threshold, r.Base) })
}

// (g)
func TestRemovingVoterWithoutPowerKeepsOtherRoles(t *testing.T) {
	t.Parallel()

	removals := 0
	decidertest.Draws(t, longrun.Choose(1, 5), func(t *rapid.T) {
		f := drawMinutes(t)
		t.Log(formatMinutes(f))
		c := caseOf(t, f)
		byParty := judgeByParty(c)
		d := f.Items[0].Decisions[0]
		var powerless []string

		for _, e := range d.Electorate {
			if byParty[e.Participant].Reason == role.TokenVote && isIndependent(d, e) {
				powerless = append(powerless, e.Participant)
			}
		}

		if len(powerless) == 0 || len(powerless) == len(c.Decision.Poll().Voters) || !isMonotone(d.Charter) {
			return
		}

		removed := rapid.SampledFrom(powerless).Draw(t, "out")
		reduced := caseOf(t, f)
		reduced.Decision.Electors = slices.DeleteFunc(reduced.Decision.Electors, func(e *eventv1.Elector) bool { return e.Participant == removed })
		delete(reduced.Decision.Ballots, removed)
		afterRemoval := judgeByParty(reduced)

		for _, p := range c.Parties() {
			if slices.Contains(p.Members, removed) {
				continue
			}

			before, after := byParty[p.Who], afterRemoval[p.Who]
			if after.Reason == role.Unattributable { // only organisations are left, and their members are unknown
				continue
			}
			if (slices.Contains(before.Flags, "power_by_participation") || slices.Contains(after.Flags, "power_by_participation")) && tookNoSide(c, p) {
				continue // such votes are compared with the ballots cast, which change when a voter is removed
			}
			if formatRole(before) != formatRole(after) || fmt.Sprint(before.Power) != fmt.Sprint(after.Power) {
				t.Fatalf("judgement of %s without %s = %s, want %s", p.Who, removed, formatJudgement(after), formatJudgement(before))
			}
		}

		removals++
	}, func() string {
		if removals < 20 {
			return fmt.Sprint(removals, " were taken out")
		}
		return ""
	})
}

// tookNoSide reports whether a member took part without a ballot for or against: by an abstention or only by an
// objection.
func tookNoSide(c *role.Case, p role.Party) bool {
	return slices.ContainsFunc(p.Members, func(id string) bool {
		ballot, voted := c.Decision.Ballots[id]
		objected := slices.ContainsFunc(c.Decision.Acts, func(a decision.Act) bool { return a.Objector == id })
		return ballot.Choice == eventv1.Choice_CHOICE_ABSTAIN || !voted && objected
	})
}

// isIndependent reports whether no proxy, mandate or rule refers to this voter.
func isIndependent(d minutesfile.Decision, e minutesfile.Elector) bool {
	r := d.Charter.Rule
	named := e.Participant == r.Chair || e.Participant == r.Holder || slices.Contains(r.Veto, e.Participant) || slices.Contains(r.RequiresFor, e.Participant)
	held := slices.ContainsFunc(d.Electorate, func(o minutesfile.Elector) bool { return o.Proxy != nil && o.Proxy.To == e.Participant })
	return !named && !held && e.Proxy == nil && e.Mandate == ""
}
