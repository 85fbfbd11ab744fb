package role_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/minutes"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The invariants of roles.md for random decisions among several options.

// choosing draws minutes with a choice among two to four options.
func choosing(t *rapid.T) *minutes.File {
	return changed(file(t), func(_ *minutes.File, d *minutes.Decision) {
		d.Options = nil
		for i := range rapid.IntRange(2, 4).Draw(t, "options") {
			d.Options = append(d.Options, minutes.Option{ID: "o" + strconv.Itoa(i)})
		}

		was := d.Charter
		d.Charter = &minutes.Charter{Rule: optionsRule(t, d)}
		if was != nil {
			d.Charter.Ratification, d.Charter.PrecommittedBy, d.Charter.Electorate = was.Ratification, was.PrecommittedBy, was.Electorate
		}

		d.Tally, d.TallyByConstituency, d.ClaimedConsensus, d.ClaimedOutcome = nil, nil, false, ""
		chosen := map[string]minutes.Elector{}
		for i := range d.Electorate {
			e := &d.Electorate[i]
			if e.Standing == minutes.StandingVeto || e.Standing == minutes.StandingConsent {
				e.Standing = minutes.StandingBindingVote
			}

			e.Ballot, e.Advice, e.Cast = "", "", false
			asked := e.Standing == minutes.StandingConsulted
			if !asked && (!e.Standing.HasVote() || !mayVote(e)) || pick(t, "no ballot", 1, 8) {
				continue
			}

			choose(t, d, e)
			if first, ok := chosen[votingBloc(e)]; ok && !pick(t, "broken", 1, 8) {
				e.Choices, e.Ranking = first.Choices, first.Ranking
			}

			chosen[votingBloc(e)] = *e
		}

		d.Charter.Rule.Quorum = nil
		first := 0
		for _, e := range d.Electorate {
			if e.Standing.HasVote() && !e.Recused && !e.Late {
				first++
			}
		}

		if first >= 2 && pick(t, "quorum", 1, 8) {
			d.Charter.Rule.Quorum = &minutes.Quorum{Count: 2}
		}
	})
}

// votingBloc returns the same name for electors who vote as one.
func votingBloc(e *minutes.Elector) string {
	if e.Proxy != nil && !e.Proxy.Instructed || e.Participant == "v0" || e.Mandate != "" {
		return "one"
	}
	return e.Participant
}

func optionsRule(t *rapid.T, d *minutes.Decision) *minutes.Rule {
	r := &minutes.Rule{Tie: rapid.SampledFrom([]minutes.Tie{minutes.TieDefer, minutes.TieRunoff}).Draw(t, "tie"),
		Method: rapid.SampledFrom([]minutes.Method{minutes.MethodOne, minutes.MethodOne, minutes.MethodOne, minutes.MethodApproval, minutes.MethodApproval, minutes.MethodDots, minutes.MethodRanked}).Draw(t, "method")}
	switch r.Method {
	case minutes.MethodDots:
		r.Dots, r.Most = 3, 2
	case minutes.MethodRanked:
		r.Count = rapid.SampledFrom([]minutes.Counting{"", minutes.CountIRV}).Draw(t, "count")
	}

	if pick(t, "support", 1, 5) {
		r.MinSupport = minutes.Fraction{Num: 1, Den: rapid.Int64Range(1, 3).Draw(t, "support of")}
	}
	if r.Count == "" && pick(t, "places", 1, 6) {
		r.Places = 2
	}

	return r
}

func choose(t *rapid.T, d *minutes.Decision, e *minutes.Elector) {
	ids := append(rapid.Permutation(d.Options).Draw(t, "order"), minutes.Option{ID: minutes.NoneOfThese})
	switch d.Charter.Rule.Method {
	case minutes.MethodRanked:
		order := minutes.Ranking{{ids[0].ID}}
		if pick(t, "more", 2, 3) {
			order = append(order, []string{ids[1].ID})
		}
		e.Ranking = &order
	case minutes.MethodDots:
		e.Choices = &minutes.Choices{ids[0].ID: 2, ids[1].ID: 1}
	case minutes.MethodApproval:
		e.Choices = &minutes.Choices{ids[0].ID: 1, ids[1].ID: 1}
	default:
		e.Choices = &minutes.Choices{rapid.SampledFrom(ids).Draw(t, "one").ID: 1}
	}
}

// exchanged permutes the options on the ballots of each bloc. "None of these" stays as it is.
func exchanged(t *rapid.T, f *minutes.File) *minutes.File {
	return changed(f, func(_ *minutes.File, d *minutes.Decision) {
		other := map[string]map[string]string{}
		for i := range d.Electorate {
			e := &d.Electorate[i]
			name := other[votingBloc(e)]
			if name == nil {
				name = map[string]string{minutes.NoneOfThese: minutes.NoneOfThese}
				for n, o := range rapid.Permutation(d.Options).Draw(t, "exchanged") {
					name[d.Options[n].ID] = o.ID
				}
				other[votingBloc(e)] = name
			}

			if e.Choices != nil {
				choices := minutes.Choices{}
				for id, n := range *e.Choices {
					choices[name[id]] = n
				}
				e.Choices = &choices
			}

			if e.Ranking != nil {
				var order minutes.Ranking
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

	met := map[string]int{}
	decidertest.Draws(t, 1, func(t *rapid.T) {
		f := choosing(t)
		t.Log(minutesOf(f))
		x := record(t, f)
		one := x.asOf(recordedAt)["d1"]
		by := judged(one)
		unflagged := func(j role.Judgement) string { j.Flags = slices.Sorted(slices.Values(j.Flags)); return whole(j) }

		// (a), (b)
		then := closed.AddDate(0, 0, rapid.SampledFrom([]int{0, 15}).Draw(t, "then"))
		before := judged(x.asOf(then)["d1"])
		later := decidertest.Command(&commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, By: "dir"}})
		later.OccurredAt = timestamppb.New(then.Add(time.Hour))
		_ = x.do(later)
		normalizeVoters(t, "what came later", before, judged(x.asOf(then)["d1"]), whole, same)

		// (c)
		turned := changed(f, func(f *minutes.File, d *minutes.Decision) {
			f.Participants = rapid.Permutation(f.Participants).Draw(t, "participants")
			d.Electorate = rapid.Permutation(d.Electorate).Draw(t, "electorate")
			d.Options = rapid.Permutation(d.Options).Draw(t, "options turned")
		})

		normalizeVoters(t, "people and options in another order", by, judged(caseOf(t, turned)),
			func(j role.Judgement) string {
				if slices.Contains(j.Flags, role.PowerEstimated) { // other random profiles are drawn
					j.Power, j.Flags = nil, slices.DeleteFunc(slices.Clone(j.Flags), func(f string) bool { return f == "weak" })
				}
				return unflagged(j)
			}, same)

		// (d), (f2)
		two := caseOf(t, exchanged(t, f))
		if two.Decision.Outcome != one.Decision.Outcome {
			met["another outcome"]++
		}

		two.Decision.Outcome, two.Decision.Winners = one.Decision.Outcome, one.Decision.Winners
		normalizeVoters(t, "the same outcome by other ballots", by, judged(two), func(j role.Judgement) string {
			if j.Reason == role.AdviceAdopted {
				j.Reason = role.AdviceGiven // whether advice was followed depends on its content
			}
			return label(j)
		}, same)

		for _, p := range one.Parties() {
			j := by[p.Who]
			if j.Role == role.Decisive { // (e)
				met["decisive"]++
				if !slices.ContainsFunc(p.Members, func(id string) bool {
					_, cast := one.Decision.Ballots[id]
					return cast || slices.ContainsFunc(f.Items[0].Decisions[0].Acts, func(a minutes.Act) bool { return a.Objector == id })
				}) {
					t.Fatalf("%s is decisive by nobody's vote: %s", p.Who, whole(j))
				}
			}

			if j.Reason == role.TokenVote { // (f)
				met["token"]++
				if j.Power != nil && j.Power.Sign() != 0 || j.Pivotal == role.IsPivotal {
					t.Fatalf("%s has a token vote: %s", p.Who, whole(j))
				}
			}
		}

		withoutNull(t, f, one, by, met)
	}, func() string {
		if met["token"] < 3 || met["decisive"] < 100 || met["another outcome"] < 10 || met["taken out"] < 1 {
			return fmt.Sprint(met)
		}
		return ""
	})

	t.Log(met)
}

// withoutNull tests (g). It skips shares of the ballots cast, which are not monotone: a voter who leaves also
// reduces the total.
func withoutNull(t *rapid.T, f *minutes.File, one *role.Case, by map[string]role.Judgement, met map[string]int) {
	d := f.Items[0].Decisions[0]
	if d.Charter.Rule.MinSupport.Num > 0 || d.Charter.Rule.Quorum != nil {
		return
	}

	for _, e := range d.Electorate {
		if by[e.Participant].Reason != role.TokenVote || !alone(d, e) {
			continue
		}

		rest := record(t, f).asOf(recordedAt)["d1"]
		rest.Decision.Electors = slices.DeleteFunc(rest.Decision.Electors, func(x *eventv1.Elector) bool { return x.Participant == e.Participant })
		delete(rest.Decision.Ballots, e.Participant)
		now := judged(rest)

		for _, p := range one.Parties() {
			if two := now[p.Who]; !slices.Contains(p.Members, e.Participant) && two.Reason != role.Unattributable && label(by[p.Who]) != label(two) {
				t.Fatalf("without %s, %s: %s, and with: %s", e.Participant, p.Who, whole(two), whole(by[p.Who]))
			}
		}

		met["taken out"]++
		return
	}
}

func TestLookAhead_AmongOptions(t *testing.T) {
	t.Parallel()
	var electors []*eventv1.Elector
	for i, code := range []string{"user", "professional", "professional"} {
		electors = append(electors, &eventv1.Elector{Participant: "v" + strconv.Itoa(i), Constituency: code, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true})
	}

	p, err := role.LookAhead(&eventv1.Rule{Method: eventv1.Method_METHOD_ONE, Options: 3}, electors)
	// From choices_power.csv: one, 3 options, 3 voters.
	if err != nil || len(p.Seats) != 3 || p.Seats[0].Index.Banzhaf.RatString() != "3/4" || len(p.Alternatives) != 0 {
		t.Errorf("%+v %v", p, err)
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

	p, err := role.LookAhead(&eventv1.Rule{Method: eventv1.Method_METHOD_APPROVAL, Options: 3}, electors)
	if err != nil || len(p.Seats) != len(electors) {
		t.Fatalf("%d seats, %v", len(p.Seats), err)
	}

	for i, s := range p.Seats {
		if first := p.Seats[i%2].Index.Banzhaf; s.Index.Banzhaf == nil || s.Index.Banzhaf.Cmp(first) != 0 {
			t.Fatalf("number %d has %v, and the first of the same weight %v", i, s.Index.Banzhaf, first)
		}
	}
}
