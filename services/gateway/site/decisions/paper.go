package decisions

import (
	"io"
	"slices"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Paper codes for a secret vote: the leader's page, which creates and prints them, and the page on which a voter
// types a code and votes on any device.

// Paper is the page for voting with a code: it shows the field for the code, then the slip, then the receipt.
type Paper struct {
	Kind, Title, Problem string
	// Code is the typed code. The form contains it, never an address.
	// Of contains the ids of the workspace and the decision.
	Code, Vote string
	// Slip is set if the code is valid; Proposal and Until describe its vote.
	Slip               *Slip
	Proposal, Deadline string
	// Receipt is set after the ballot was cast.
	Receipt string
}

var paperTemplate = doc.NewTemplate(templates, "slip.html", "paper.html")

// Render writes the page.
func (p Paper) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, paperTemplate, doc.Titled(p.Kind, p.Title), p)
}

// codeEntryPage builds the page that asks for a code.
func codeEntryPage(l doc.Locale, code, problem string) Paper {
	return Paper{Kind: l.Say("page/ballot-page"), Title: l.Say("page/paper-ask"), Code: code, Problem: problem}
}

// paperSlipPage builds the page with the slip of a valid code.
func paperSlipPage(l doc.Locale, code string, in BallotInput) Paper {
	d := in.Decision
	in.Own = []*apiv1.OwnBallot{{Decision: d.Id, Participant: in.Me, Open: true}}
	b := ballotPage(l, in)
	slip := b.Slips[0]
	slip.Title = l.Say("page/paper-slip", "who", doc.NewGroupPeople(l, in.Initiative.GetParticipants()).Name(in.Me))
	slip.Status = l.Say("page/paper-alone")

	return Paper{
		Kind: l.Say("page/ballot-page"), Title: d.Question, Problem: in.Problem, Code: code, Vote: in.Workspace + " " + d.Id,
		Slip: &slip, Proposal: b.Proposal, Deadline: b.Deadline,
	}
}

// receiptPage builds the page with the receipt.
func receiptPage(l doc.Locale, receipt string) Paper {
	return Paper{Kind: l.Say("page/ballot-page"), Title: l.Say("page/paper-done"), Receipt: receiptCode(receipt)}
}

// receiptCode formats a receipt for comparison by eye: its first sixteen
// characters in groups of four. The client uses the same format.
func receiptCode(receipt string) string { return doc.GroupByFour(receipt[:min(16, len(receipt))]) }

// Codes is the page that creates codes, and the sheet with new ones.
type Codes struct {
	Title, Problem string
	Links          doc.Line
	Command        string
	// CanCreate reports that codes can be created. People lists who can
	// get a code, and Given describes the codes given so far.
	CanCreate bool
	People    []CodeFor
	Given     []string
	// Slips are the new codes to print. They are shown only once.
	Slips []CodeSlip
	// Address is the page for typing codes, in a form that people can read aloud.
	Address string
}

var codesTemplate = doc.NewTemplate(templates, "codes.html")

// Render writes the page.
func (c Codes) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, codesTemplate, doc.Titled(frame.Lang.Say("page/codes"), c.Title), c)
}

// CodeFor is a person who can get a code.
type CodeFor struct {
	Participant, Name string
	// HasCode reports that the person has a valid code.
	HasCode bool
}

// CodeSlip is the slip to print for one person.
type CodeSlip struct{ Name, Code string }

// CodesInput is the data for the page.
type CodesInput struct {
	forms.Reader
	Decision   *apiv1.DecisionView
	Initiative *apiv1.InitiativeView
	// NewCodes contains the new codes by participant id.
	NewCodes map[string]string
	// Address is the page for typing codes.
	Address string
}

// codesPage builds the page.
func codesPage(l doc.Locale, in CodesInput) Codes {
	d := in.Decision
	p := doc.NewGroupPeople(l, in.Initiative.GetParticipants())
	page := "/w/" + in.Workspace + "/d/" + d.Id
	c := Codes{
		Title: d.Question, Problem: in.Problem, Links: doc.Line{l.Link("page/to-decision", page+"/page")},
		Command: in.NewCommandID(), Address: in.Address,
	}

	has := map[string]bool{}
	for _, given := range d.PaperCodes {
		if !given.Ended {
			has[given.Participant] = true
		}
	}

	c.Given = describeCodes(p, d)

	accepting := d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && !d.Stopped
	c.CanCreate = in.Leads && d.Charter.GetBoxed() && (accepting || d.Phase == apiv1.DecisionPhase_DECISION_PHASE_POSED)
	for _, who := range codeRecipients(in) {
		c.People = append(c.People, CodeFor{Participant: who, Name: p.Name(who), HasCode: has[who]})
		if code := in.NewCodes[who]; code != "" {
			c.Slips = append(c.Slips, CodeSlip{Name: p.Name(who), Code: doc.GroupByFour(code)})
		}
	}

	return c
}

// codeRecipients returns who can get a code: the voters or, before the electorate is known, the members of the group.
func codeRecipients(in CodesInput) (all []string) {
	electors := in.Decision.Electors
	if in.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_POSED {
		electors = in.Decision.PlannedElectors
	}

	for _, v := range in.Initiative.GetParticipants() {
		votes := func(e *eventv1.Elector) bool {
			return e.Participant == v.Participant && decision.Binding(e.Standing) && !e.Recused
		}
		if v.Body == "" && len(electors) == 0 || slices.ContainsFunc(electors, votes) {
			all = append(all, v.Participant)
		}
	}

	return all
}
