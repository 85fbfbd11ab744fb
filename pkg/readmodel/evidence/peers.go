package evidence

import (
	"slices"

	"tavolo/pkg/domain/role"
)

const peersGroupID = "constituency:" + role.PSW

// PeersDecided counts the decisions in which peer support workers had a decisive role, and service users did not.
type PeersDecided struct {
	// Public counts those in which their side was large enough for its role to be published.
	All, Public int
}

type peerFacts struct{ decided, areEnough bool }

func peersIn(c *role.Case, judgements []role.Judgement) peerFacts {
	decided := slices.ContainsFunc(judgements, func(j role.Judgement) bool {
		return j.Who == peersGroupID && j.Role == role.Decisive
	})
	return peerFacts{decided: decided, areEnough: decided && slices.ContainsFunc(c.Parties(), func(side role.Party) bool {
		return side.Who == peersGroupID && len(side.Members) >= c.Decision.SmallCells.Current()
	})}
}

func (p *PeersDecided) add(v *Vote) {
	if kind := v.partKind(); !v.peers.decided || kind != WordConsultative && kind != WordNone {
		return
	}

	p.All++
	if v.peers.areEnough {
		p.Public++
	}
}
