package decision

import (
	"maps"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Calculation compares the votes of a party with those that a threshold needs if every voter present votes for or
// against. It uses no ballots.
type Calculation struct {
	// Of lists the constituencies that the threshold counts. Empty: everyone.
	Of                 []string
	Votes, Needed, All uint64
	// Any People voters of Constituency together have at least Have votes, which is enough. 0: no other constituency
	// has enough.
	People       int
	Constituency string
	Have         uint64
}

// Calculations returns a calculation for each threshold. If one person decides, that person has the only vote. A vote
// among options has none.
func (p *Poll) Calculations(who []int) (all []Calculation) {
	switch m := p.rule.GetMethod(); {
	case p.rule == nil || AmongOptions(m):
		return nil
	case m == eventv1.Method_METHOD_SOLE && slices.Contains(who, p.holder):
		return []Calculation{{Votes: 1, Needed: 1, All: 1}}
	case m == eventv1.Method_METHOD_SOLE && p.holder >= 0:
		return []Calculation{{Needed: 1, All: 1, People: 1, Constituency: p.Voters[p.holder].Constituency, Have: 1}}
	case m == eventv1.Method_METHOD_SOLE:
		return nil
	}

	for _, c := range p.conditions {
		x := Calculation{Of: c.of}
		others := map[string][]uint64{}
		for i, v := range p.Voters {
			if !c.in[i] || !v.Here && c.base != eventv1.Base_BASE_MEMBERS {
				continue
			}
			x.All += v.Weight
			if slices.Contains(who, i) {
				x.Votes += v.Weight
			} else if v.Here {
				others[v.Constituency] = append(others[v.Constituency], v.Weight)
			}
		}

		x.Needed = c.needed(x.All)
		for _, code := range slices.Sorted(maps.Keys(others)) {
			weights, have := others[code], uint64(0)
			slices.Sort(weights) // the voters with the smallest weights are the worst case
			for n, w := range weights {
				if have += w; have >= x.Needed {
					if x.People == 0 || n+1 < x.People {
						x.People, x.Constituency, x.Have = n+1, code, have
					}
					break
				}
			}
		}

		all = append(all, x)
	}

	return all
}
