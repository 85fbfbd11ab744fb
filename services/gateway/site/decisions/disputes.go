package decisions

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// DisputeWarnings returns what a reader must know first: disputes and corrections.
func (c Builder) DisputeWarnings() (all []doc.Block) {
	if c.Decision.Contested {
		open := c.Decision.OpenDisputes
		if len(open) == 0 && c.Decision.ContestedBy != "" {
			open = []*apiv1.OpenDisputeView{{By: c.Decision.ContestedBy, Text: c.Decision.Contest}}
		}

		l := c.Plain("page/contested")
		for _, x := range open {
			if !c.Anonymous { // the texts are about persons
				l = l.Add(" ", c.dispute(x)...)
			}
		}

		all = append(all, doc.Block{Para: &doc.Para{Line: l, Class: "notice"}})
	}

	all = append(all, c.correctedBallots()...)
	for _, x := range c.Decision.Disputes {
		if c.Anonymous {
			break // the texts are about persons
		}

		l := append(doc.Plain(c.Say("page/was-contested", "who", c.Name(x.By))+" "), c.Quote(x.By, x.Text)...)
		if x.End != eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK {
			l = l.Add(" "+c.Say("page/was-settled")+" ", c.Quote(x.SettledBy, x.How)...)
		}
		if how := c.Label(x.End); how != "" {
			l = l.Add(" (" + how + ")")
		}

		all = append(all, doc.Block{Para: &doc.Para{Line: l, Class: "note"}})
	}

	if c.Decision.Corrections > 0 {
		all = append(all, c.Note("page/corrected", "n", doc.Itoa(c.Decision.Corrections)))
	}

	return all
}

// dispute describes an objection to the minutes and the proposed settlement.
func (c Builder) dispute(x *apiv1.OpenDisputeView) doc.Line {
	l := append(doc.Plain(c.Say("page/contested-by", "who", c.Name(x.By))+" "), c.Quote(x.By, x.Text)...)
	if x.Ballot != nil {
		l = append(doc.Plain(c.claimText(x)+" "), c.Quote(x.By, x.Text)...)
	}
	if x.ProposedAt == nil {
		return l
	}

	l = l.Add(" "+c.Say("page/dispute-proposed")+" ", c.Quote(x.ProposedBy, x.Proposal)...)
	switch {
	case x.Declined:
		l = l.Add(" "+c.Say("page/dispute-declined", "who", c.Name(x.By))+" ", c.Quote(x.By, x.Answer)...)
	case x.LapsesAt != nil:
		l = l.Add(" " + c.Say("page/dispute-lapses", "day", c.Date(x.LapsesAt)))
	}

	return l
}
