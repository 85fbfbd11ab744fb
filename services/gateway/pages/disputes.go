package pages

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// disputeWarnings returns what a reader must know first: disputes and corrections.
func (c decisionPage) disputeWarnings() (all []Block) {
	if c.d.Contested {
		open := c.d.OpenDisputes
		if len(open) == 0 && c.d.ContestedBy != "" {
			open = []*apiv1.OpenDisputeView{{By: c.d.ContestedBy, Text: c.d.Contest}}
		}

		l := c.Plain("page/contested")
		for _, x := range open {
			if !c.anonymous { // the texts are about persons
				l = l.Add(" ", c.dispute(x)...)
			}
		}

		all = append(all, Block{Para: &Para{Line: l, Class: "notice"}})
	}

	all = append(all, c.correctedBallots()...)
	for _, x := range c.d.Disputes {
		if c.anonymous {
			break // the texts are about persons
		}

		l := append(plain(c.say("page/was-contested", "who", c.name(x.By))+" "), c.quote(x.By, x.Text)...)
		if x.End != eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK {
			l = l.Add(" "+c.say("page/was-settled")+" ", c.quote(x.SettledBy, x.How)...)
		}
		if how := c.label(x.End); how != "" {
			l = l.Add(" (" + how + ")")
		}

		all = append(all, Block{Para: &Para{Line: l, Class: "note"}})
	}

	if c.d.Corrections > 0 {
		all = append(all, c.Note("page/corrected", "n", n(c.d.Corrections)))
	}

	return all
}

// dispute describes an objection to the minutes and the proposed settlement.
func (c decisionPage) dispute(x *apiv1.OpenDisputeView) Line {
	l := append(plain(c.say("page/contested-by", "who", c.name(x.By))+" "), c.quote(x.By, x.Text)...)
	if x.Ballot != nil {
		l = append(plain(c.claimText(x)+" "), c.quote(x.By, x.Text)...)
	}
	if x.ProposedAt == nil {
		return l
	}

	l = l.Add(" "+c.say("page/dispute-proposed")+" ", c.quote(x.ProposedBy, x.Proposal)...)
	switch {
	case x.Declined:
		l = l.Add(" "+c.say("page/dispute-declined", "who", c.name(x.By))+" ", c.quote(x.By, x.Answer)...)
	case x.LapsesAt != nil:
		l = l.Add(" " + c.say("page/dispute-lapses", "day", c.date(x.LapsesAt)))
	}

	return l
}
