package decisions

import (
	"io"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/doc"
)

// This file builds the pages for paper codes, with which a voter casts a secret ballot on any device. No screen offers
// codes, but their addresses are released, and a code that was printed stays valid until its vote ends.

// CodeVotingPage is the template data for voting with a printed code. The page has three steps: entering the code,
// filling in the ballot, and the receipt.
type CodeVotingPage struct {
	Kind, Title, Problem string // the label above the heading, the heading, and an error message
	// Code is the code that the voter typed. It is passed in the form and never in a URL.
	Code string
	// WorkspaceAndDecision contains both ids, separated by a space.
	WorkspaceAndDecision string
	// BallotForm is set once a valid code was entered. Proposal and Deadline describe the vote.
	BallotForm         *BallotForm
	Proposal, Deadline string
	// Receipt is set after the ballot was cast.
	Receipt string
}

var paperTemplate = doc.NewTemplate(templates, "slip.html", "paper.html")

// Render writes the page.
func (p CodeVotingPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, paperTemplate, doc.Titled(p.Kind, p.Title), p)
}

func codeEntryPage(loc doc.Locale, code, problem string) CodeVotingPage {
	return CodeVotingPage{Kind: loc.Say("page/ballot-page"), Title: loc.Say("page/paper-ask"), Code: code, Problem: problem}
}

func codeBallotPage(loc doc.Locale, code string, input BallotInput) CodeVotingPage {
	decision := input.Decision
	// Build the ordinary voting page with one open ballot for the code's holder, and reuse its parts.
	input.OwnBallots = []*apiv1.OwnBallot{{Decision: decision.Id, Participant: input.Me, Open: true}}
	ordinaryPage := ballotPage(loc, input)

	form := ordinaryPage.BallotForms[0]
	voterName := doc.NewGroupPeople(loc, input.Initiative.GetParticipants()).Name(input.Me)
	form.Title = loc.Say("page/paper-slip", "who", voterName)
	form.Status = loc.Say("page/paper-alone")

	return CodeVotingPage{
		Kind: loc.Say("page/ballot-page"), Title: feedv1.Wording(decision), Problem: input.Problem, Code: code,
		WorkspaceAndDecision: input.Workspace + " " + decision.Id, BallotForm: &form,
		Proposal: ordinaryPage.Proposal, Deadline: ordinaryPage.Deadline,
	}
}

func receiptPage(loc doc.Locale, receipt string) CodeVotingPage {
	return CodeVotingPage{Kind: loc.Say("page/ballot-page"), Title: loc.Say("page/paper-done"), Receipt: formatReceipt(receipt)}
}

// formatReceipt returns a ballot receipt's first 16 characters in groups of four, as the web client does.
func formatReceipt(receipt string) string { return doc.GroupByFour(receipt[:min(16, len(receipt))]) }

// CodesPage is the template data for a sheet of new voting codes.
type CodesPage struct {
	Title string
	Codes []PrintedCode
	// Address is the URL at which voters enter their code, without "https://" so that it is easy to read aloud.
	Address string
}

// PrintedCode is a voter's name and voting code, to be printed and handed out.
type PrintedCode struct{ Name, Code string }

var codesTemplate = doc.NewTemplate(templates, "codes.html")

// Render writes the page.
func (c CodesPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, codesTemplate, doc.Titled(frame.Lang.Say("page/codes"), c.Title), c)
}

func printedCodes(loc doc.Locale, group *apiv1.InitiativeView, codesByVoter map[string]string) (codes []PrintedCode) {
	people := doc.NewGroupPeople(loc, group.GetParticipants())
	for _, member := range group.GetParticipants() {
		if code := codesByVoter[member.Participant]; code != "" {
			codes = append(codes, PrintedCode{Name: people.Name(member.Participant), Code: doc.GroupByFour(code)})
		}
	}
	return codes
}
