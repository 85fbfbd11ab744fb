package decisions

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// DisputeWarnings returns the notices for the top of a decision's page: open disputes about its minutes, corrected
// ballots, ended disputes, and the number of corrections. Public pages omit the disputes' texts, which mention people.
func (b Builder) DisputeWarnings() (blocks []doc.Block) {
	if b.Decision.Contested {
		openDisputes := b.Decision.OpenDisputes
		// Without that list, use ContestedBy and Contest: the author and the text of the oldest open dispute.
		if len(openDisputes) == 0 && b.Decision.ContestedBy != "" {
			openDisputes = []*apiv1.OpenDisputeView{{By: b.Decision.ContestedBy, Text: b.Decision.Contest}}
		}

		warning := b.Plain("page/contested")
		if !b.Anonymous {
			for _, dispute := range openDisputes {
				warning = warning.Add(" ", b.disputeLine(dispute)...)
			}
		}

		blocks = append(blocks, doc.Block{Para: &doc.Para{Line: warning, Class: "notice"}})
	}

	if note := b.DoubleBallotNote(); note != "" {
		blocks = append(blocks, doc.Notice(note))
	}
	blocks = append(blocks, b.ballotCorrectionNotices()...)
	if !b.Anonymous {
		blocks = append(blocks, b.endedDisputeNotes()...)
	}
	if b.Decision.Corrections > 0 {
		blocks = append(blocks, b.Note("page/corrected", "n", b.Decision.Corrections))
	}

	return blocks
}

// DoubleBallotNote says why a vote has more ballots than people, or is empty. It names no one.
func (b Builder) DoubleBallotNote() string {
	if len(b.Decision.CountedTwice) == 0 {
		return ""
	}
	return b.Say("page/counted-twice", "n", len(b.Decision.CountedTwice))
}

func (b Builder) endedDisputeNotes() (notes []doc.Block) {
	for _, dispute := range b.Decision.Disputes {
		line := b.attributedQuote("page/was-contested", dispute.By, dispute.Text)
		if dispute.End != eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK {
			line = line.Add(" "+b.Say("page/was-settled")+" ", b.quoteSettlement(dispute.SettledBy, dispute.How)...)
		}
		if ending := b.Label(dispute.End); ending != "" {
			line = line.Add(" (" + ending + ")")
		}
		notes = append(notes, doc.Block{Para: &doc.Para{Line: line, Class: "note"}})
	}
	return notes
}

func (b Builder) quoteSettlement(authorID, text string) doc.Line {
	if text == "" {
		return doc.Plain(b.MissingWords(apiv1.WordsGone_WORDS_GONE_WITHHELD))
	}
	return b.Quote(authorID, text)
}

func (b Builder) attributedQuote(introKey, authorID, text string) doc.Line {
	intro := b.Say(introKey, "who", b.Name(authorID))
	return append(doc.Plain(intro+" "), b.Quote(authorID, text)...)
}

func (b Builder) disputeLine(dispute *apiv1.OpenDisputeView) doc.Line {
	line := b.attributedQuote("page/contested-by", dispute.By, dispute.Text)
	if dispute.Text == "" && !b.Anonymous {
		line = line.Add(b.MissingWords(apiv1.WordsGone_WORDS_GONE_WITHHELD))
	}
	if dispute.Ballot != nil {
		line = append(doc.Plain(b.miscountClaimText(dispute)+" "), b.Quote(dispute.By, dispute.Text)...)
	}
	if dispute.ProposedAt == nil {
		return line
	}

	line = line.Add(" "+b.Say("page/dispute-proposed")+" ", b.quoteSettlement(dispute.ProposedBy, dispute.Proposal)...)
	switch {
	case dispute.Declined:
		intro := b.Say("page/dispute-declined", "who", b.Name(dispute.By))
		line = line.Add(" "+intro+" ", b.Quote(dispute.By, dispute.Answer)...)
	case dispute.LapsesAt != nil:
		line = line.Add(" " + b.Say("page/dispute-lapses", "day", b.Date(dispute.LapsesAt)))
	}

	return line
}
