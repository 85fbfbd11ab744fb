package role

import (
	"encoding/binary"
	"math/big"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Figures beside a role. They never change the role (figures.md).

// AnsweredWithin is the time limit for an answer to advice. A later answer does not count (figures.md, answers).
const AnsweredWithin = 30 * 24 * time.Hour

// Strength has the figures of one party in one decision.
type Strength struct {
	// Margin is the smallest number of the party's ballots that would have changed the outcome, with all others
	// unchanged. It is 0 if they could not have changed it, if the ballots are secret, or if the outcome does not
	// follow from ballots.
	Margin int
	// Ballots is the number of ballots that the party cast, open or secret.
	Ballots int
	// Prevent and Initiate are Coleman's powers to prevent and to initiate action (Coleman 1971), in [0,1]; nil if
	// power is undefined.
	Prevent, Initiate *big.Rat
	// Seconds is the party's speaking time on the item up to the close, SecondsAll everyone's; 0 if not measured.
	Seconds, SecondsAll int
	// Voice is the party's share of speaking time divided by its share of the people present. 1 is proportional; 0
	// means silent or not measured.
	Voice float64
	// AdviceGiven counts the party's advice and proposals on the item up to the close. AdviceAnswered counts those
	// that another person answered within AnsweredWithin.
	AdviceGiven, AdviceAnswered int
	// Success is "yes" if the party's ballot (for a group, the majority by weight) equals the outcome, "no" if not,
	// and "" if either is missing or secret. Agreement with the outcome is not power (Barry 1980).
	Success string
}

// Strength returns the figures of a party.
func (c *Case) Strength(party Party) Strength {
	f, s := c.facts(party), Strength{}
	for _, i := range f.x {
		id := f.poll.Voters[i].Participant
		if c.choice(f.poll)(i) != eventv1.Choice_CHOICE_UNSPECIFIED || f.d.Ballots[id].Selection != nil || f.c.tookPartInSecret(id) {
			s.Ballots++
		}
	}

	if c.amongOptions() { // for several options, margin, Prevent and Initiate are undefined
		s.Success = f.successAmongOptions()
		s.Seconds, s.SecondsAll, s.Voice = f.voice()
		s.AdviceGiven, s.AdviceAnswered = f.responses()
		return s
	}

	if who := f.powerVoters(); len(who) > 0 && f.d.Charter.GetRule() != nil {
		if index, ok := c.index(f.poll, who); ok {
			s.Prevent, s.Initiate = index.Prevent(), index.Initiate()
		}
	}

	s.Margin, s.Success = f.margin(), f.success()
	s.Seconds, s.SecondsAll, s.Voice = f.voice()
	s.AdviceGiven, s.AdviceAnswered = f.responses()

	return s
}

// Success returns only Strength.Success.
func (c *Case) Success(party Party) string {
	if c.amongOptions() {
		return c.facts(party).successAmongOptions()
	}
	return c.facts(party).success()
}

// Margin returns only Strength.Margin.
func (c *Case) Margin(party Party) int {
	if c.amongOptions() {
		return 0
	}
	return c.facts(party).margin()
}

func (f *facts) margin() int {
	if f.d.Secret != nil || f.poll.Outcome(f.c.choice(f.poll)).Outcome != f.outcome {
		return 0
	}
	return f.poll.Margin(f.c.choice(f.poll), f.x)
}

// powerVoters returns the voters whose power is computed: those who took part, or if there are none, all voters of the
// party.
func (f *facts) powerVoters() []int {
	if len(f.x) > 0 {
		return f.x
	}
	return f.b
}

func (f *facts) success() string {
	yes, no := f.originalWeights()
	switch {
	case yes == no, f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return ""
	case (yes > no) == (f.outcome == eventv1.Outcome_OUTCOME_ADOPTED):
		return "yes"
	default:
		return "no"
	}
}

// originalWeights returns the party's weight for and against as originally cast. It counts a dismissed objection as
// against, because otherwise dismissing objections would improve the figures. It does not count a withdrawn or
// integrated one.
func (f *facts) originalWeights() (yes, no uint64) {
	yes, no = f.weights()
	for _, i := range f.x {
		id := f.poll.Voters[i].Participant
		if f.d.Ballots[id].Choice == eventv1.Choice_CHOICE_AGAINST && f.d.Choice(id) == eventv1.Choice_CHOICE_ABSTAIN &&
			f.objectionDismissed(id) {
			no += f.poll.Voters[i].Weight
		}
	}

	return yes, no
}

// objectionDismissed reports whether the participant's objection was finally dismissed.
func (f *facts) objectionDismissed(objector string) bool {
	aside := false
	for _, a := range f.d.Acts {
		if a.Objector != objector || f.d.Superseded(a) {
			continue
		}
		switch a.Kind {
		case eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
			aside = true
		case eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN:
			aside = false
		}
	}

	return aside
}

// voice computes the share among the people present: everyone in the session whom the electorate does not mark as
// absent.
func (f *facts) voice() (seconds, all int, voice float64) {
	for _, said := range f.c.Contributions {
		all += int(said.Seconds)
		if slices.Contains(f.party.Members, said.By) {
			seconds += int(said.Seconds)
		}
	}

	members, everyone := 0, 0
	for _, p := range f.c.Participants {
		if e := f.c.findElector(p.ID); e != nil && !e.Present {
			continue
		}
		everyone++
		if slices.Contains(f.party.Members, p.ID) {
			members++
		}
	}

	if all == 0 || members == 0 {
		return seconds, all, 0
	}

	return seconds, all, float64(seconds) * float64(everyone) / (float64(all) * float64(members))
}

func (f *facts) responses() (given, answered int) {
	for _, said := range f.c.Contributions {
		asks := said.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE || said.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
		if !asks || !slices.Contains(f.party.Members, said.By) {
			continue
		}
		given++
		if slices.ContainsFunc(f.c.Replies, func(r Contribution) bool {
			return r.Session == said.Session && r.Answers == said.Number && r.By != said.By && r.At.Sub(said.At) <= AnsweredWithin
		}) {
			answered++
		}
	}

	return given, answered
}

// Pivotal says whether the party's ballots could have changed the outcome.
type Pivotal string

// The values of Pivotal. It is empty if no ballots are recorded.
const (
	IsPivotal  Pivotal = "true"
	NotPivotal Pivotal = "false"
	Suppressed Pivotal = "suppressed" // for a secret ballot, the value would reveal choices
)

// strength adds power and pivotality if there is a rule and the party has a vote.
func (f *facts) strength(j *Judgement) {
	if f.c.amongOptions() {
		f.strengthAmongOptions(j)
		return
	}

	if f.d.Charter.GetRule() == nil || len(f.b) == 0 {
		return
	}

	if index, ok := f.c.index(f.poll, f.powerVoters()); ok {
		j.Power = index.Banzhaf
		if f.party.Group {
			j.Prevent, j.Initiate = index.Prevent(), index.Initiate()
		} else {
			j.Shapley = index.Shapley
		}
		if index.Banzhaf.Cmp(weakPower) < 0 {
			f.addFlag(Weak)
		}
	}

	j.CanStop = j.RoleAtDecision == Decisive && f.stopsAlone()
	if len(f.x) > 0 {
		j.Pivotal = f.pivotal()
	}
}

func (f *facts) pivotal() Pivotal {
	if f.d.Secret != nil && f.d.Charter.GetSecret() {
		return f.pivotalBySecret()
	}
	if len(f.d.Ballots) == 0 {
		return ""
	}

	pivotal := false
	if len(f.x) == 1 {
		pivotal = f.c.pivotalEach(f.poll)[f.x[0]]
	} else {
		pivotal = f.poll.Pivotal(f.c.choice(f.poll), f.x)
	}

	if pivotal {
		return IsPivotal
	}

	return NotPivotal
}

// pivotalBySecret computes pivotality from the totals by constituency, if they may be published and the party
// consists of whole constituencies. Anything finer would reveal choices.
func (f *facts) pivotalBySecret() Pivotal {
	if !f.party.Group || !f.c.Publishable() {
		return Suppressed
	}

	var codes []string
	in := map[int]bool{}
	for _, i := range f.b {
		in[i] = true
		if code := f.poll.Voters[i].Constituency; !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
	}

	for i, v := range f.poll.Voters {
		if slices.Contains(codes, v.Constituency) && !in[i] {
			return Suppressed
		}
	}

	if f.poll.PivotalOfTotals(f.d.Secret, codes) {
		return IsPivotal
	}

	return NotPivotal
}

// smallestPublishable is the minimum size of a constituency whose totals may be published (figures.md, small cells).
const smallestPublishable = 5

// Publishable reports whether the totals by constituency of a secret ballot may be shown: they are complete, and
// each constituency has at least smallestPublishable voters and is not unanimous.
func (c *Case) Publishable() bool {
	t := c.Decision.Secret
	if t == nil || len(t.ByConstituency) == 0 {
		return false
	}

	size := map[string]int{}
	for _, v := range c.poll().Voters {
		size[v.Constituency]++
	}

	for code, n := range size {
		part := t.ByConstituency[code]
		if n < smallestPublishable || part == nil {
			return false
		}
		whole := part.For + part.Against + part.Abstain
		if part.For == whole || part.Against == whole || part.Abstain == whole {
			return false
		}
	}

	return true
}

func (c *Case) pivotalEach(p *decision.Poll) []bool {
	if c.pivotCache == nil {
		c.pivotCache = p.PivotalEach(c.choice(p))
	}
	return c.pivotCache
}

// index returns the joint power of some voters. For a single player it reads a table that is computed once for all.
func (c *Case) index(p *decision.Poll, who []int) (power.Index, bool) {
	if c.indexFailed {
		return power.Index{}, false
	}

	if c.indexCache == nil {
		game, player := p.Game(c.blocs()...)
		all, err := c.Games.All(game)
		if err != nil {
			c.indexFailed = true
			return power.Index{}, false
		}
		c.indexCache, c.playerCache = all, player
	}

	at := c.playerCache[who[0]]
	if !slices.ContainsFunc(who, func(i int) bool { return c.playerCache[i] != at }) {
		return c.indexCache[at], true
	}

	var digits []byte
	for _, i := range who {
		digits = binary.AppendUvarint(digits, uint64(i))
	}

	key := string(digits)
	if index, known := c.groupCache[key]; known {
		return index, true
	}

	game, player := p.Game(append(slices.Clone(c.blocs()), who)...)
	index, err := c.Games.Of(game, player[who[0]])
	if err != nil {
		return power.Index{}, false
	}

	if c.groupCache == nil {
		c.groupCache = map[string]power.Index{}
	}

	c.groupCache[key] = index
	return index, true
}
