package minutesfile

import (
	"cmp"
	"net/url"
	"strings"
	"time"

	"tavolo/pkg/text/markedtext"
)

// This file defines the documents, the amendments and the disputes that minutes can contain.

// Document is a link to a document that is attached to an agenda item.
type Document struct {
	Title string `json:"title"`
	URL   string `json:"url"` // http or https
	// By is the id of the participant who added the document.
	By string `json:"by,omitempty"`
}

// Amendment holds the full text of a proposal after one revision.
type Amendment struct {
	Text string `json:"text"`
	// TakesUp refers to the discussion contribution that the amendment is based on. It counts from 1; 0 means none.
	TakesUp int64 `json:"takes_up,omitempty"`
	// Objector is the id of the participant whose objection the amendment addresses.
	Objector string `json:"objector,omitempty"`
}

// Dispute is a participant's claim that the minutes of a decision are wrong, with the proposals to settle it and its
// outcome.
type Dispute struct {
	// By is the id of the participant who raised the dispute.
	By   string    `json:"by"`
	Text string    `json:"text,omitempty"`
	At   time.Time `json:"at,omitzero"`
	// EarlierProposals are the settlement proposals that preceded Proposal, oldest first. Each was replaced or
	// declined.
	EarlierProposals []Settlement `json:"earlier_proposals,omitempty"`

	// ProposedBy is the id of the participant who made the latest proposal to settle the dispute. It is empty if the
	// system's operator made that proposal, or if there is none.
	ProposedBy string `json:"proposed_by,omitempty"`
	// Proposal is the text of the latest proposal to settle the dispute.
	Proposal   string    `json:"proposal,omitempty"`
	ProposedAt time.Time `json:"proposed_at,omitzero"`
	// Ended is the dispute's outcome, for example DisputeAgreed. An open dispute has "" or DisputeDeclined.
	Ended DisputeEnd `json:"ended,omitempty"`
	// Answer is the complainant's last message. It either replies to Proposal or explains why they withdrew.
	Answer  string    `json:"answer,omitempty"`
	EndedAt time.Time `json:"ended_at,omitzero"`
}

func (d Dispute) hasProposal() bool { return d.Proposal != "" || d.ProposedBy != "" }

// Settlement is a failed proposal to settle a dispute about minutes. It was declined, or a newer proposal replaced it.
type Settlement struct {
	// By is the id of the participant who made the proposal. It is empty if the operator made it.
	By       string    `json:"by,omitempty"`
	Text     string    `json:"text,omitempty"`
	At       time.Time `json:"at,omitzero"`
	Declined bool      `json:"declined,omitempty"`
	Answer   string    `json:"answer,omitempty"`
}

// DisputeEnd is how a dispute about minutes ended.
type DisputeEnd string

// The ways in which a dispute can end. DisputeDeclined means that only the proposal was declined; the dispute stays
// open.
const (
	DisputeAgreed    DisputeEnd = "agreed"
	DisputeTakenBack DisputeEnd = "taken_back"
	DisputeLapsed    DisputeEnd = "lapsed" // the proposed settlement got no answer in time
	DisputeDeclined  DisputeEnd = "declined"
)

// disputeOutcomes are the allowed values of a dispute's key `ended`. "Lapsed" means that no answer came in time.
var disputeOutcomes = []DisputeEnd{DisputeAgreed, DisputeTakenBack, DisputeLapsed, DisputeDeclined}

var documentCodec = objectCodec[Document]{
	name: "document", inline: true,
	fields: []fieldCodec[Document]{
		textField("title", func(d *Document) *string { return &d.Title }).asRequired(),
		valueField("url", "", func(d *Document) *string { return &d.URL }, readURL, newTextNode).asRequired(),
		idField("by", func(d *Document) *string { return &d.By }),
	},
}

func readURL(r *reader, n *node) string {
	// The record with which an import compares a file is read here too, and its addresses can have lost a name.
	address, err := url.Parse(strings.ReplaceAll(n.value, markedtext.Ellipsis, "name"))
	isWebAddress := err == nil && address.Host != "" && (address.Scheme == "http" || address.Scheme == "https")
	if n.kind != textNode || !isWebAddress {
		r.reportBadType(n, "minutes/url")
		return ""
	}
	return n.value
}

var amendmentCodec = objectCodec[Amendment]{
	name: "amendment", inline: true,
	fields: []fieldCodec[Amendment]{
		textField("text", func(a *Amendment) *string { return &a.Text }).asRequired(),
		numberField("takes_up", 1, 0, func(a *Amendment) *int64 { return &a.TakesUp }),
		idField("objector", func(a *Amendment) *string { return &a.Objector }),
	},
}

var disputeCodec = objectCodec[Dispute]{
	name: "dispute", inline: true,
	fields: []fieldCodec[Dispute]{
		idField("by", func(d *Dispute) *string { return &d.By }).asRequired(),
		textField("text", func(d *Dispute) *string { return &d.Text }),
		dateTimeField("at", func(d *Dispute) *time.Time { return &d.At }),
		listField("earlier_proposals", &settlementCodec, func(d *Dispute) *[]Settlement { return &d.EarlierProposals }),
		idField("proposed_by", func(d *Dispute) *string { return &d.ProposedBy }),
		textField("proposal", func(d *Dispute) *string { return &d.Proposal }),
		dateTimeField("proposed_at", func(d *Dispute) *time.Time { return &d.ProposedAt }),
		enumField("ended", disputeOutcomes, "", func(d *Dispute) *DisputeEnd { return &d.Ended }),
		textField("answer", func(d *Dispute) *string { return &d.Answer }),
		dateTimeField("ended_at", func(d *Dispute) *time.Time { return &d.EndedAt }),
	},
}

var settlementCodec = objectCodec[Settlement]{
	name: "settlement", inline: true,
	fields: []fieldCodec[Settlement]{
		idField("by", func(s *Settlement) *string { return &s.By }),
		textField("text", func(s *Settlement) *string { return &s.Text }),
		dateTimeField("at", func(s *Settlement) *time.Time { return &s.At }),
		boolField("declined", false, func(s *Settlement) *bool { return &s.Declined }),
		textField("answer", func(s *Settlement) *string { return &s.Answer }),
	},
	afterRead: func(_ *reader, _ *node, s *Settlement) {
		// Agreement would have ended the dispute, so a reply to an earlier proposal means that it was declined.
		s.Declined = s.Declined || s.Answer != ""
	},
}

// maxConfirmDays is the longest deadline, in days, that can be set for ratifying a decision.
const maxConfirmDays = 365

// checkRatifier allows the keys about the ratifying authority only if the decision expects an answer.
func (c *checker) checkRatifier(charter *Charter, n *node) {
	c.checkParticipant(charter.Confirmer, n.get("confirmer"))

	needsRatification := charter.Ratification != RatificationNone
	expectsAnswer := needsRatification || charter.OnlyAdvises
	switch {
	case charter.OnlyAdvises && (needsRatification || charter.PrecommittedBy != ""):
		c.report(n.get("only_advises"), "minutes/advice-binds-no-one")
	case !charter.OnlyAdvises && (charter.ToOtherBody || charter.OpenQuestion):
		c.report(cmp.Or(n.get("to_other_body"), n.get("open_question")), "minutes/request-without-advice")
	case !needsRatification && !charter.ToOtherBody && charter.Ratifier != "":
		c.report(n.get("ratifier"), "minutes/ratifier-without-ratification")
	case !expectsAnswer && charter.Confirmer != "":
		c.report(n.get("confirmer"), "minutes/ratifier-without-ratification")
	case !expectsAnswer && charter.ConfirmWithinDays > 0:
		c.report(n.get("confirm_within_days"), "minutes/ratifier-without-ratification")
	case charter.ConfirmWithinDays > maxConfirmDays:
		c.report(n.get("confirm_within_days"), "minutes/number-too-large",
			"found", formatInt(charter.ConfirmWithinDays), "most", formatInt(maxConfirmDays))
	}
}

func (c *checker) checkDisputes(d *Decision, n *node) {
	authorsOfOpenDisputes := idSet{}
	for i, dispute := range d.Disputes {
		disputeNode := n.get("disputes").entry(i)
		c.checkParticipant(dispute.By, disputeNode.get("by"))
		c.checkParticipant(dispute.ProposedBy, disputeNode.get("proposed_by"))

		for j, proposal := range dispute.EarlierProposals {
			c.checkParticipant(proposal.By, disputeNode.get("earlier_proposals").entry(j).get("by"))
		}

		isOpen := dispute.Ended == "" || dispute.Ended == DisputeDeclined // declining a proposal leaves the dispute open
		if isOpen {
			authorsOfOpenDisputes.addUnique(c, dispute.By, disputeNode.get("by"), "minutes/duplicate-dispute")
		}

		outcomeNeedsProposal := dispute.Ended != "" && dispute.Ended != DisputeTakenBack
		if outcomeNeedsProposal && !dispute.hasProposal() {
			c.report(disputeNode.get("ended"), "minutes/nothing-proposed", "ended", string(dispute.Ended))
		}
	}
}
