package role_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
)

// Random minutes: one session, one item, one decision, and two to seven voters under any rule, with proxies,
// mandates, advice, objections and acts.

var (
	sessionStart = time.Date(2026, 3, 5, 15, 0, 0, 0, time.UTC)
	sessionEnd   = sessionStart.Add(2 * time.Hour)
)

func drawMinutes(t *rapid.T) *minutesfile.File {
	f := &minutesfile.File{Format: minutesfile.Format, Department: minutesfile.Department{ID: "dsm"}, Initiative: minutesfile.Initiative{ID: "csm"},
		Session: minutesfile.Session{ID: "s1", OpenedAt: sessionStart, ClosedAt: sessionEnd}}
	d := minutesfile.Decision{ID: "d1"}
	d.Electorate = drawVoters(t, f)
	bystanders := drawBystanders(t, f, &d)
	d.Charter = &minutesfile.Charter{Rule: drawRule(t, f, d.Electorate)}

	if chance(t, "formal", 1, 5) {
		d.Charter.Ratification = rapid.SampledFrom([]minutesfile.Ratification{minutesfile.RatificationNone, minutesfile.RatificationLegality, minutesfile.RatificationMerit}).Draw(t, "ratification")
	}
	if chance(t, "bound", 1, 8) {
		d.Charter.PrecommittedBy = "dir"
	}

	switch {
	case chance(t, "no charter", 1, 25):
		d.Charter = nil
		drawBallots(t, &d)
	case chance(t, "secret", 1, 12) && len(d.Charter.Rule.Veto)+len(d.Charter.Rule.RequiresFor) == 0 && d.Charter.Rule.MinMembersFor == 0 && d.Charter.Rule.Method != minutesfile.MethodSole:
		drawSecretBallots(t, f, &d)
	case chance(t, "claimed", 1, 25):
		d.ClaimedConsensus, d.ClaimedOutcome = true, minutesfile.OutcomeAdopted
	default:
		drawBallots(t, &d)
	}

	drawMovements(t, &d)
	d.Electorate = append(d.Electorate, bystanders...)
	d.Acts = drawActs(t, d.Electorate)
	f.Items = []minutesfile.Item{{ID: "i1", ProposedBy: rapid.SampledFrom([]string{"", "v0", "dir"}).Draw(t, "proposer"), Contributions: drawContributions(t, f), Decisions: []minutesfile.Decision{d}}}

	return f
}

// chance returns true with the probability favourable/total. A rapid range would prefer small numbers.
func chance(t *rapid.T, label string, favourable, total int) bool {
	odds := make([]bool, total)
	for i := range favourable {
		odds[total-1-i] = true
	}
	return rapid.SampledFrom(odds).Draw(t, label)
}

func drawParticipant(t *rapid.T, f *minutesfile.File, id string) {
	p := minutesfile.Participant{ID: id, Constituency: rapid.SampledFrom([]minutesfile.Constituency{"user", "user", "professional", "professional", "family", "psw", "association"}).Draw(t, "constituency")}
	p.EmployedByDepartment = p.Constituency == "psw" || chance(t, "employed", 1, 8)
	f.Participants = append(f.Participants, p)
}

func drawVoters(t *rapid.T, f *minutesfile.File) []minutesfile.Elector {
	n := rapid.SampledFrom([]int{2, 3, 3, 4, 4, 5, 5, 6, 7}).Draw(t, "voters")
	equal := rapid.Bool().Draw(t, "equal")
	var electors []minutesfile.Elector
	for i := range n {
		e := minutesfile.Elector{Participant: fmt.Sprint("v", i), Standing: minutesfile.StandingBindingVote, Weight: 1, Present: true}
		drawParticipant(t, f, e.Participant)

		if !equal {
			e.Weight = rapid.SampledFrom([]int64{1, 1, 2, 3, 4, 5, 9}).Draw(t, "weight")
		}

		switch rapid.SampledFrom([]string{"", "", "", "", "", "", "away", "away", "veto", "delegated", "consent", "recused", "m1", "m1", "m2"}).Draw(t, "trait") {
		case "away":
			e.Present = false
		case "veto":
			e.Standing = minutesfile.StandingVeto
		case "delegated":
			e.Standing = minutesfile.StandingDelegated
		case "consent":
			e.Standing = minutesfile.StandingConsent
		case "recused":
			e.Recused = i > 0
		case "m1":
			e.Mandate = "m1"
		case "m2":
			e.Mandate = "m2"
		}

		electors = append(electors, e)
	}

	for i := range electors {
		if e := &electors[i]; i > 0 && !e.Recused && chance(t, "proxy", 1, 10) && electors[0].Present && electors[0].Proxy == nil {
			e.Proxy = &minutesfile.Proxy{To: "v0", Instructed: rapid.Bool().Draw(t, "instructed")}
		}
	}

	return electors
}

// drawMovements has people come and go during the vote, under a charter with an electorate rule. People whom the voting rule
// names or counts are present from the start; otherwise the vote could not open.
func drawMovements(t *rapid.T, d *minutesfile.Decision) {
	if d.Charter == nil || !chance(t, "people come and go", 1, 2) {
		return
	}

	r := d.Charter.Rule
	d.Charter.Electorate = rapid.SampledFrom([]minutesfile.ElectorateRule{minutesfile.ElectorateHere, minutesfile.ElectorateGroup, minutesfile.ElectorateListed}).Draw(t, "who has a vote")

	namesNoVoters := r.Quorum == nil && len(r.Constituencies)+len(r.Veto)+len(r.RequiresFor) == 0 && r.MinMembersFor == 0 && r.Chair == "" && r.Holder == "" && r.Threshold.Kind != minutesfile.ThresholdVotes
	if d.Charter.Electorate == minutesfile.ElectorateHere && !namesNoVoters {
		d.Charter.Electorate = minutesfile.ElectorateGroup
	}

	for i := range d.Electorate {
		if e := &d.Electorate[i]; i > 0 && e.Present && e.Proxy == nil { // the first one holds the proxies
			e.Late, e.Left = chance(t, "late", 1, 4), chance(t, "left", 1, 4)
		}
	}
}

func drawBystanders(t *rapid.T, f *minutesfile.File, d *minutesfile.Decision) []minutesfile.Elector {
	var bystanders []minutesfile.Elector
	for i := range rapid.SampledFrom([]int{0, 1, 2, 3}).Draw(t, "bystanders") {
		e := minutesfile.Elector{Participant: fmt.Sprint("b", i), Weight: 1, Present: rapid.Bool().Draw(t, "present"),
			Standing: rapid.SampledFrom([]minutesfile.Standing{minutesfile.StandingConsulted, minutesfile.StandingConsulted, minutesfile.StandingInformed, minutesfile.StandingNone}).Draw(t, "standing")}
		drawParticipant(t, f, e.Participant)
		if e.Standing == minutesfile.StandingConsulted {
			e.Advice = rapid.SampledFrom([]minutesfile.Choice{"", minutesfile.ChoiceFor, minutesfile.ChoiceAgainst, minutesfile.ChoiceAbstain}).Draw(t, "advice")
		}
		bystanders = append(bystanders, e)
	}

	f.Participants = append(f.Participants, minutesfile.Participant{ID: "dir", Constituency: "director"})
	return bystanders
}

func drawThreshold(t *rapid.T, totalWeight int64) minutesfile.Threshold {
	switch rapid.SampledFrom([]string{"majority", "majority", "share", "votes"}).Draw(t, "threshold") {
	case "share":
		den := rapid.SampledFrom([]int64{2, 3, 4, 5}).Draw(t, "den")
		return minutesfile.Threshold{Kind: minutesfile.ThresholdFraction, Fraction: minutesfile.Fraction{Num: rapid.Int64Range(1, den).Draw(t, "num"), Den: den}}
	case "votes":
		return minutesfile.Threshold{Kind: minutesfile.ThresholdVotes, Votes: rapid.Int64Range(1, totalWeight).Draw(t, "votes")}
	}

	return minutesfile.Majority
}

func drawRule(t *rapid.T, f *minutesfile.File, electors []minutesfile.Elector) *minutesfile.Rule {
	base := rapid.SampledFrom([]minutesfile.Base{minutesfile.BaseCast, minutesfile.BaseCast, minutesfile.BasePresent, minutesfile.BaseMembers})
	heads, weight := map[minutesfile.Constituency]int64{}, map[minutesfile.Constituency]int64{}
	var ids []string
	var codes []minutesfile.Constituency
	totalWeight := int64(0)

	for i, e := range electors {
		if e.Recused {
			continue
		}
		ids = append(ids, e.Participant)
		code := f.Participants[i].Constituency
		if heads[code]++; heads[code] == 1 {
			codes = append(codes, code)
		}
		weight[code] += e.Weight
		totalWeight += e.Weight
	}

	r := &minutesfile.Rule{Method: rapid.SampledFrom([]minutesfile.Method{minutesfile.MethodMajority, minutesfile.MethodMajority, minutesfile.MethodMajority, minutesfile.MethodMajority, minutesfile.MethodConstituencies, minutesfile.MethodConstituencies, minutesfile.MethodUnanimity, minutesfile.MethodConsent, minutesfile.MethodSole}).Draw(t, "method")}
	switch r.Method {
	case minutesfile.MethodSole:
		r.Holder = rapid.SampledFrom(ids).Draw(t, "holder")
	case minutesfile.MethodUnanimity:
		r.Base = base.Draw(t, "base")
	case minutesfile.MethodMajority:
		r.Threshold, r.Base = drawThreshold(t, totalWeight), base.Draw(t, "base")
	case minutesfile.MethodConstituencies:
		for _, code := range codes {
			if len(r.Constituencies) == 0 || rapid.Bool().Draw(t, "of") {
				r.Constituencies = append(r.Constituencies, minutesfile.ConstituencyRule{Of: []minutesfile.Constituency{code}, Threshold: drawThreshold(t, weight[code]), Base: base.Draw(t, "base")})
			}
		}
		if chance(t, "overall", 1, 3) {
			r.Threshold, r.Base = drawThreshold(t, totalWeight), base.Draw(t, "base")
		}
	}

	if r.Method == minutesfile.MethodMajority || r.Method == minutesfile.MethodConstituencies {
		if r.Tie = rapid.SampledFrom([]minutesfile.Tie{minutesfile.TieStatusQuo, minutesfile.TieChair, minutesfile.TieDefer}).Draw(t, "tie"); r.Tie == minutesfile.TieChair {
			r.Chair = rapid.SampledFrom(ids).Draw(t, "chair")
		}
		if chance(t, "names", 1, 8) {
			r.Veto, r.RequiresFor = []string{rapid.SampledFrom(ids).Draw(t, "veto")}, []string{rapid.SampledFrom(ids).Draw(t, "required")}
			r.MinMembersFor = rapid.Int64Range(0, int64(len(ids))).Draw(t, "members")
		}
	}

	if chance(t, "quorum", 1, 6) {
		r.Quorum = &minutesfile.Quorum{Count: rapid.Int64Range(1, int64(len(ids))).Draw(t, "count")}
	}

	return r
}

func mayVote(e *minutesfile.Elector) bool { return !e.Recused && (e.Present || e.Proxy != nil) }

// drawBallots draws ballots. Uninstructed proxies mostly follow their holder's own ballot, and members of a mandate mostly
// vote alike.
func drawBallots(t *rapid.T, d *minutesfile.Decision) {
	choice := rapid.SampledFrom([]minutesfile.Choice{minutesfile.ChoiceFor, minutesfile.ChoiceFor, minutesfile.ChoiceFor, minutesfile.ChoiceAgainst, minutesfile.ChoiceAgainst, minutesfile.ChoiceAbstain, ""})
	mandated, holderChoice := map[string]minutesfile.Choice{}, minutesfile.Choice("")
	for i := range d.Electorate {
		e := &d.Electorate[i]
		if !mayVote(e) {
			continue
		}

		e.Ballot = choice.Draw(t, "ballot")
		if e.Mandate != "" && e.Ballot != "" {
			if m, ok := mandated[e.Mandate]; ok && !chance(t, "broken", 1, 6) {
				e.Ballot = m
			}
			mandated[e.Mandate] = e.Ballot
		}

		if (i == 0 || e.Proxy != nil && !e.Proxy.Instructed) && e.Ballot != "" {
			if holderChoice != "" && !chance(t, "split", 1, 8) {
				e.Ballot = holderChoice
			}
			holderChoice = e.Ballot
		}
	}
}

// drawSecretBallots draws ballots and records only their totals and the people who took part.
func drawSecretBallots(t *rapid.T, f *minutesfile.File, d *minutesfile.Decision) {
	d.Charter.Secret = true
	d.Tally, d.TallyByConstituency = &minutesfile.Tally{}, map[minutesfile.Constituency]minutesfile.Tally{}
	for i := range d.Electorate {
		if e := &d.Electorate[i]; e.Standing == minutesfile.StandingVeto {
			e.Standing = minutesfile.StandingBindingVote
		}
	}

	drawBallots(t, d)
	for i := range d.Electorate {
		e, code := &d.Electorate[i], f.Participants[i].Constituency
		if e.Ballot == "" {
			continue
		}

		part := d.TallyByConstituency[code]
		for _, sum := range []*minutesfile.Tally{d.Tally, &part} {
			switch e.Ballot {
			case minutesfile.ChoiceFor:
				sum.For += e.Weight
			case minutesfile.ChoiceAgainst:
				sum.Against += e.Weight
			default:
				sum.Abstain += e.Weight
			}
		}

		d.TallyByConstituency[code] = part
		e.Ballot, e.Cast = "", true
	}
}

func drawContributions(t *rapid.T, f *minutesfile.File) []minutesfile.Contribution {
	var contributions []minutesfile.Contribution
	for range rapid.SampledFrom([]int{0, 0, 0, 1, 2, 3}).Draw(t, "contributions") {
		c := minutesfile.Contribution{By: rapid.SampledFrom(f.Participants).Draw(t, "by").ID, Seconds: 30,
			Kind: rapid.SampledFrom([]minutesfile.ContributionKind{minutesfile.ContributionStatement, minutesfile.ContributionAdvice, minutesfile.ContributionProposal}).Draw(t, "kind")}
		if n := len(contributions); n > 0 && chance(t, "answers", 1, 2) {
			c.Answers, c.Reply = int64(n), minutesfile.ReplyAccepted
		}
		contributions = append(contributions, c)
	}

	return contributions
}

func drawActs(t *rapid.T, electors []minutesfile.Elector) []minutesfile.Act {
	var acts []minutesfile.Act
	for range rapid.SampledFrom([]int{0, 0, 0, 0, 1, 2}).Draw(t, "acts") {
		a := minutesfile.Act{At: sessionEnd.AddDate(0, 0, rapid.SampledFrom([]int{1, 10, 20, 40}).Draw(t, "days"))}
		someone := rapid.SampledFrom(electors).Draw(t, "someone").Participant
		same := rapid.Bool().Draw(t, "same")
		switch a.Kind = rapid.SampledFrom([]minutesfile.ActKind{minutesfile.ActReversed, minutesfile.ActReversed, minutesfile.ActFinalAct, minutesfile.ActImplementationRefused, minutesfile.ActImplementationDue, minutesfile.ActObjectionDismissed, minutesfile.ActDeferred, minutesfile.ActImplemented}).Draw(t, "act"); a.Kind {
		case minutesfile.ActReversed:
			a.By = rapid.SampledFrom([]string{"dir", "dir", minutesfile.Electorate, someone}).Draw(t, "by")
		case minutesfile.ActFinalAct:
			a.By, a.SameAsOutcome = "dir", &same
		case minutesfile.ActObjectionDismissed:
			a.By, a.Objector, a.AllowedByRule = "dir", someone, rapid.Bool().Draw(t, "allowed")
			if rapid.Bool().Draw(t, "in the meeting") {
				a.At = sessionEnd
			}
		case minutesfile.ActImplementationRefused:
			a.By = "dir"
		case minutesfile.ActImplementationDue:
			a.Due = minutesfile.Deadline{At: time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC), WholeDay: true}
		}

		acts = append(acts, a)
	}

	return acts
}

// withChange copies minutes deeply enough to change the electorate, its order and its ballots.
func withChange(f *minutesfile.File, change func(f *minutesfile.File, d *minutesfile.Decision)) *minutesfile.File {
	changed := *f
	changed.Participants = slices.Clone(f.Participants)
	changed.Items = slices.Clone(f.Items)
	changed.Items[0].Contributions = slices.Clone(f.Items[0].Contributions)
	changed.Items[0].Decisions = slices.Clone(f.Items[0].Decisions)
	d := &changed.Items[0].Decisions[0]
	d.Electorate = slices.Clone(d.Electorate)
	d.Acts = slices.Clone(d.Acts)
	change(&changed, d)

	return &changed
}

func caseOf(t rapid.TB, f *minutesfile.File) *role.Case { return record(t, f).caseAt(recordedAt) }

func formatMinutes(f *minutesfile.File) string {
	raw, err := json.Marshal(f)
	if err != nil {
		return err.Error()
	}
	return string(raw)
}
