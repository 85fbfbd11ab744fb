package decisions

import (
	"io"
	"slices"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Paper codes for a secret vote: the leader's page, which creates and prints them, and the page on which a voter
// types a code and votes on any device.

// Paper is the page for voting with a code: it shows the field for the code, then the slip, then the receipt.
type Paper struct {
	Kind, Title, Problem string
	// Code is the typed code. The form contains it, never an address. Vote has the ids of the workspace and the decision.
	Code, Vote string
	// Slip is set if the code is valid; Proposal and Deadline describe its vote.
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
func codeEntryPage(loc doc.Locale, code, problem string) Paper {
	return Paper{Kind: loc.Say("page/ballot-page"), Title: loc.Say("page/paper-ask"), Code: code, Problem: problem}
}

// paperSlipPage builds the page with the slip of a valid code.
func paperSlipPage(loc doc.Locale, code string, input BallotInput) Paper {
	decision := input.Decision
	input.Own = []*apiv1.OwnBallot{{Decision: decision.Id, Participant: input.Me, Open: true}}
	ballot := ballotPage(loc, input)
	slip := ballot.Slips[0]
	voter := doc.NewGroupPeople(loc, input.Initiative.GetParticipants()).Name(input.Me)
	slip.Title = loc.Say("page/paper-slip", "who", voter)
	slip.Status = loc.Say("page/paper-alone")

	return Paper{
		Kind: loc.Say("page/ballot-page"), Title: feedv1.Wording(decision), Problem: input.Problem, Code: code,
		Vote: input.Workspace + " " + decision.Id, Slip: &slip, Proposal: ballot.Proposal, Deadline: ballot.Deadline,
	}
}

// receiptPage builds the page with the receipt.
func receiptPage(loc doc.Locale, receipt string) Paper {
	return Paper{Kind: loc.Say("page/ballot-page"), Title: loc.Say("page/paper-done"), Receipt: receiptCode(receipt)}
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
func codesPage(loc doc.Locale, input CodesInput) Codes {
	decision := input.Decision
	people := doc.NewGroupPeople(loc, input.Initiative.GetParticipants())
	page := "/w/" + input.Workspace + "/d/" + decision.Id
	codes := Codes{
		Title: feedv1.Wording(decision), Problem: input.Problem, Links: doc.Line{loc.Link("page/to-decision", page+"/page")},
		Command: input.NewCommandID(), Address: input.Address,
	}

	hasCode := map[string]bool{}
	for _, given := range decision.PaperCodes {
		if !given.Ended {
			hasCode[given.Participant] = true
		}
	}

	codes.Given = describeCodes(people, decision)

	acceptsBallots := decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && !decision.Stopped
	codes.CanCreate = input.Leads && decision.Charter.GetBoxed() &&
		(acceptsBallots || decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_POSED)
	for _, who := range codeRecipients(input) {
		codes.People = append(codes.People, CodeFor{Participant: who, Name: people.Name(who), HasCode: hasCode[who]})
		if code := input.NewCodes[who]; code != "" {
			codes.Slips = append(codes.Slips, CodeSlip{Name: people.Name(who), Code: doc.GroupByFour(code)})
		}
	}

	return codes
}

// codeRecipients returns who can get a code: the voters or, before the electorate is known, the members of the group.
func codeRecipients(input CodesInput) (recipients []string) {
	electors := input.Decision.Electors
	if input.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_POSED {
		electors = input.Decision.PlannedElectors
	}

	for _, member := range input.Initiative.GetParticipants() {
		isVotingMember := func(e *eventv1.Elector) bool {
			return e.Participant == member.Participant && decision.Binding(e.Standing) && !e.Recused
		}
		if (member.Body == "" && len(electors) == 0) || slices.ContainsFunc(electors, isVotingMember) {
			recipients = append(recipients, member.Participant)
		}
	}

	return recipients
}
