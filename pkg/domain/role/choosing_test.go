package role_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The invariants of DESIGN.md for random decisions among several options.

func drawOptionMinutes(t *rapid.T) *minutesfile.File {
	return withChange(drawMinutes(t), func(_ *minutesfile.File, d *minutesfile.Decision) {
		d.Options = nil
		for i := range rapid.IntRange(2, 4).Draw(t, "options") {
			d.Options = append(d.Options, minutesfile.Option{ID: "o" + strconv.Itoa(i)})
		}

		original := d.Charter
		d.Charter = &minutesfile.Charter{Rule: drawOptionsRule(t, d)}
		if original != nil {
			d.Charter.Ratification, d.Charter.PrecommittedBy, d.Charter.Electorate = original.Ratification, original.PrecommittedBy, original.Electorate
		}

		d.Tally, d.TallyByConstituency, d.ClaimedConsensus, d.ClaimedOutcome = nil, nil, false, ""
		chosen := map[string]minutesfile.Elector{}
		for i := range d.Electorate {
			e := &d.Electorate[i]
			if e.Standing == minutesfile.StandingVeto || e.Standing == minutesfile.StandingConsent {
				e.Standing = minutesfile.StandingBindingVote
			}

			e.Ballot, e.Advice, e.Cast = "", "", false
			advises := e.Standing == minutesfile.StandingConsulted
			if !advises && (!e.Standing.HasVote() || !mayVote(e)) || chance(t, "no ballot", 1, 8) {
				continue
			}

			drawSelection(t, d, e)
			if first, ok := chosen[votingBloc(e)]; ok && !chance(t, "broken", 1, 8) {
				e.Choices, e.Ranking = first.Choices, first.Ranking
			}

			chosen[votingBloc(e)] = *e
		}

		d.Charter.Rule.Quorum = nil
		votersAtOpening := 0
		for _, e := range d.Electorate {
			if e.Standing.HasVote() && !e.Recused && !e.Late {
				votersAtOpening++
			}
		}

		if votersAtOpening >= 2 && chance(t, "quorum", 1, 8) {
			d.Charter.Rule.Quorum = &minutesfile.Quorum{Count: 2}
		}
	})
}

// votingBloc returns the same name for electors who vote as one.
func votingBloc(e *minutesfile.Elector) string {
	if e.Proxy != nil && !e.Proxy.Instructed || e.Participant == "v0" || e.Mandate != "" {
		return "one"
	}
	return e.Participant
}

func drawOptionsRule(t *rapid.T, d *minutesfile.Decision) *minutesfile.Rule {
	r := &minutesfile.Rule{Tie: rapid.SampledFrom([]minutesfile.Tie{minutesfile.TieDefer, minutesfile.TieRunoff}).Draw(t, "tie"),
		Method: rapid.SampledFrom([]minutesfile.Method{minutesfile.MethodOne, minutesfile.MethodOne, minutesfile.MethodOne, minutesfile.MethodApproval, minutesfile.MethodApproval, minutesfile.MethodDots, minutesfile.MethodRanked}).Draw(t, "method")}
	switch r.Method {
	case minutesfile.MethodDots:
		r.Dots, r.Most = 3, 2
	case minutesfile.MethodRanked:
		r.Count = rapid.SampledFrom([]minutesfile.Counting{"", minutesfile.CountIRV}).Draw(t, "count")
	}

	if chance(t, "support", 1, 5) {
		r.MinSupport = minutesfile.Fraction{Num: 1, Den: rapid.Int64Range(1, 3).Draw(t, "support of")}
	}
	if r.Count == "" && chance(t, "places", 1, 6) {
		r.Places = 2
	}

	return r
}

func drawSelection(t *rapid.T, d *minutesfile.Decision, e *minutesfile.Elector) {
	ids := append(rapid.Permutation(d.Options).Draw(t, "order"), minutesfile.Option{ID: minutesfile.NoneOfThese})
	switch d.Charter.Rule.Method {
	case minutesfile.MethodRanked:
		order := minutesfile.Ranking{{ids[0].ID}}
		if chance(t, "more", 2, 3) {
			order = append(order, []string{ids[1].ID})
		}
		e.Ranking = &order
	case minutesfile.MethodDots:
		e.Choices = &minutesfile.Choices{ids[0].ID: 2, ids[1].ID: 1}
	case minutesfile.MethodApproval:
		e.Choices = &minutesfile.Choices{ids[0].ID: 1, ids[1].ID: 1}
	default:
		e.Choices = &minutesfile.Choices{rapid.SampledFrom(ids).Draw(t, "one").ID: 1}
	}
}

// permuteOptions permutes the options on the ballots of each bloc. "None of these" stays as it is.
func permuteOptions(t *rapid.T, f *minutesfile.File) *minutesfile.File {
	return withChange(f, func(_ *minutesfile.File, d *minutesfile.Decision) {
		namesByBloc := map[string]map[string]string{}
		for i := range d.Electorate {
			e := &d.Electorate[i]
			name := namesByBloc[votingBloc(e)]
			if name == nil {
				name = map[string]string{minutesfile.NoneOfThese: minutesfile.NoneOfThese}
				for n, o := range rapid.Permutation(d.Options).Draw(t, "exchanged") {
					name[d.Options[n].ID] = o.ID
				}
				namesByBloc[votingBloc(e)] = name
			}

			if e.Choices != nil {
				choices := minutesfile.Choices{}
				for id, n := range *e.Choices {
					choices[name[id]] = n
				}
				e.Choices = &choices
			}

			if e.Ranking != nil {
				var order minutesfile.Ranking
				for _, place := range *e.Ranking {
					order = append(order, []string{name[place[0]]})
				}
				e.Ranking = &order
			}
		}
	})
}

func TestInvariantsHoldAmongOptions(t *testing.T) {
	t.Parallel()

	covered := map[string]int{}
	decidertest.Draws(t, 1, func(t *rapid.T) {
		f := drawOptionMinutes(t)
		t.Log(formatMinutes(f))
		ledger := record(t, f)
		original := ledger.caseAt(recordedAt)
		byParty := judgeByParty(original)

		// (a), (b)
		instant := sessionEnd.AddDate(0, 0, rapid.SampledFrom([]int{0, 15}).Draw(t, "then"))
		before := judgeByParty(ledger.caseAt(instant))
		later := decidertest.Command(&commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, By: "dir"}})
		later.OccurredAt = timestamppb.New(instant.Add(time.Hour))
		_ = ledger.execute(later)
		requireSameJudgements(t, "what came later", before, judgeByParty(ledger.caseAt(instant)), formatJudgement, sameName)

		// (c)
		reordered := withChange(f, func(f *minutesfile.File, d *minutesfile.Decision) {
			f.Participants = rapid.Permutation(f.Participants).Draw(t, "participants")
			d.Electorate = rapid.Permutation(d.Electorate).Draw(t, "electorate")
			d.Options = rapid.Permutation(d.Options).Draw(t, "options turned")
		})

		requireSameJudgements(t, "people and options in another order", byParty, judgeByParty(caseOf(t, reordered)),
			func(j role.Judgement) string {
				if slices.Contains(j.Flags, role.PowerEstimated) { // other random profiles are drawn
					j.Power, j.Flags = nil, slices.DeleteFunc(slices.Clone(j.Flags), func(f string) bool { return f == "weak" })
				}
				return formatSorted(j)
			}, sameName)

		// (d), (f2)
		permuted := caseOf(t, permuteOptions(t, f))
		if permuted.Decision.Outcome != original.Decision.Outcome {
			covered["another outcome"]++
		}

		permuted.Decision.Outcome, permuted.Decision.Winners = original.Decision.Outcome, original.Decision.Winners
		requireSameJudgements(t, "the same outcome by other ballots", byParty, judgeByParty(permuted), func(j role.Judgement) string {
			if j.Reason == role.AdviceAdopted {
				j.Reason = role.AdviceGiven // whether advice was followed depends on its content
			}
			return formatRole(j)
		}, sameName)

		for _, p := range original.Parties() {
			j := byParty[p.Who]
			if j.Role == role.Decisive { // (e)
				covered["decisive"]++
				if !slices.ContainsFunc(p.Members, func(id string) bool {
					_, cast := original.Decision.Ballots[id]
					return cast || slices.ContainsFunc(f.Items[0].Decisions[0].Acts, func(a minutesfile.Act) bool { return a.Objector == id })
				}) {
					t.Fatalf("%s has no member who voted, want a role other than %s", p.Who, formatJudgement(j))
				}
			}

			if j.Reason == role.TokenVote { // (f)
				covered["token"]++
				if j.Power != nil && j.Power.Sign() != 0 || j.Pivotal == role.IsPivotal {
					t.Fatalf("token vote of %s = %s, want no power and not pivotal", p.Who, formatJudgement(j))
				}
			}
		}

		checkRemovingPowerlessVoter(t, f, original, byParty, covered)
	}, func() string {
		if covered["token"] < 3 || covered["decisive"] < 100 || covered["another outcome"] < 10 || covered["taken out"] < 1 {
			return fmt.Sprint(covered)
		}
		return ""
	})

	t.Log(covered)
}

// checkRemovingPowerlessVoter tests (g). It skips shares of the ballots cast, which are not monotone: a voter who leaves also
// reduces the total.
func checkRemovingPowerlessVoter(t *rapid.T, f *minutesfile.File, original *role.Case, byParty map[string]role.Judgement, covered map[string]int) {
	d := f.Items[0].Decisions[0]
	if d.Charter.Rule.MinSupport.Num > 0 || d.Charter.Rule.Quorum != nil {
		return
	}

	for _, e := range d.Electorate {
		if byParty[e.Participant].Reason != role.TokenVote || !isIndependent(d, e) {
			continue
		}

		reduced := caseOf(t, f)
		reduced.Decision.Electors = slices.DeleteFunc(reduced.Decision.Electors, func(x *eventv1.Elector) bool { return x.Participant == e.Participant })
		delete(reduced.Decision.Ballots, e.Participant)
		after := judgeByParty(reduced)

		for _, p := range original.Parties() {
			if j := after[p.Who]; !slices.Contains(p.Members, e.Participant) && j.Reason != role.Unattributable && formatRole(byParty[p.Who]) != formatRole(j) {
				t.Fatalf("judgement of %s without %s = %s, want %s", p.Who, e.Participant, formatJudgement(j), formatJudgement(byParty[p.Who]))
			}
		}

		covered["taken out"]++
		return
	}
}

func TestLookAhead_AmongOptions(t *testing.T) {
	t.Parallel()
	var electors []*eventv1.Elector
	for i, code := range []string{"user", "professional", "professional"} {
		electors = append(electors, &eventv1.Elector{Participant: "v" + strconv.Itoa(i), Constituency: code, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true})
	}

	p, err := role.PreviewPower(&eventv1.Rule{Method: eventv1.Method_METHOD_ONE, Options: 3}, electors)
	// From choices_power.csv: one, 3 options, 3 voters.
	if err != nil || len(p.Seats) != 3 || p.Seats[0].Index.Banzhaf.RatString() != "3/4" || len(p.Alternatives) != 0 {
		t.Errorf("LookAhead = %+v, %v, want three seats with the power 3/4 and no alternatives", p, err)
	}
}

// In a large assembly the power is an estimate. Equal voters must share it; estimating each one would take half a
// minute.
func TestEqualVotersHaveEqualPowerAmongOptions(t *testing.T) {
	t.Parallel()

	var electors []*eventv1.Elector
	for i := range 300 {
		electors = append(electors, &eventv1.Elector{Participant: "v" + strconv.Itoa(i), Constituency: []string{"user", "family", "professional"}[i%3], Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: uint64(1 + i%2), Present: true})
	}

	p, err := role.PreviewPower(&eventv1.Rule{Method: eventv1.Method_METHOD_APPROVAL, Options: 3}, electors)
	if err != nil || len(p.Seats) != len(electors) {
		t.Fatalf("LookAhead = %+v, %v, want %d seats", p, err, len(electors))
	}

	for i, s := range p.Seats {
		if first := p.Seats[i%2].Index.Banzhaf; s.Index.Banzhaf == nil || s.Index.Banzhaf.Cmp(first) != 0 {
			t.Fatalf("power of voter %d = %v, want %v as for the same weight", i, s.Index.Banzhaf, first)
		}
	}
}
