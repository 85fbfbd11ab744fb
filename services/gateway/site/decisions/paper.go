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

// This file builds the pages for paper codes, which let people without their own device take part in a secret vote. The
// meeting's leader creates and prints the codes. A voter then types a code on any device and votes.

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

// CodesPage is the template data for the page on which a meeting's leader issues and prints voting codes.
type CodesPage struct {
	Title, Problem string
	Links          doc.Line
	Command        string // the UUID in the form's hidden field; a form that is sent twice runs only once
	// CanIssue is true if the reader may create codes now.
	CanIssue        bool
	People          []CodeRecipient
	IssuedCodeNotes []string
	// NewCodes are the new codes to print. They are shown only once.
	NewCodes []PrintedCode
	// Address is the URL at which voters enter their code, without "https://" so that it is easy to read aloud.
	Address string
}

var codesTemplate = doc.NewTemplate(templates, "codes.html")

// Render writes the page.
func (c CodesPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, codesTemplate, doc.Titled(frame.Lang.Say("page/codes"), c.Title), c)
}

// CodeRecipient is a voter to whom the leader can issue a printed voting code.
type CodeRecipient struct {
	Participant, Name string
	// HasCode reports that the person has a valid code.
	HasCode bool
}

// PrintedCode is a voter's name and voting code, to be printed and handed out.
type PrintedCode struct{ Name, Code string }

// CodesInput is the data for the page on which a meeting's leader issues voting codes.
type CodesInput struct {
	forms.Viewer
	Decision   *apiv1.DecisionView
	Initiative *apiv1.InitiativeView
	// NewCodes contains the new codes by participant id.
	NewCodes map[string]string
	// Address is the URL at which voters enter their code.
	Address string
}

func codesPage(loc doc.Locale, input CodesInput) CodesPage {
	decision := input.Decision
	people := doc.NewGroupPeople(loc, input.Initiative.GetParticipants())
	page := CodesPage{
		Title: feedv1.Wording(decision), Problem: input.Problem,
		Links:   doc.Line{loc.Link("page/to-decision", doc.DecisionAddress(input.Workspace, decision.Id))},
		Command: input.NewCommandID(), Address: input.Address, IssuedCodeNotes: describePaperCodes(people, decision),
	}

	hasEncryptedBallots := decision.Charter.GetBoxed()
	isBeforeVoting := decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_POSED
	isDuringVoting := decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && !decision.Stopped
	if input.Leads && hasEncryptedBallots {
		page.CanIssue = isBeforeVoting || isDuringVoting
	}

	hasValidCode := map[string]bool{}
	for _, paperCode := range decision.PaperCodes {
		if !paperCode.Ended {
			hasValidCode[paperCode.Participant] = true
		}
	}

	for _, participantID := range codeRecipients(input) {
		name := people.Name(participantID)
		page.People = append(page.People, CodeRecipient{
			Participant: participantID, Name: name, HasCode: hasValidCode[participantID],
		})
		if code := input.NewCodes[participantID]; code != "" {
			page.NewCodes = append(page.NewCodes, PrintedCode{Name: name, Code: doc.GroupByFour(code)})
		}
	}

	return page
}

// codeRecipients returns the ids of the participants who can get a printed voting code: those with a binding vote. If
// the electorate is not known yet, it returns all members except organisations.
func codeRecipients(input CodesInput) (recipientIDs []string) {
	electors := input.Decision.Electors
	if input.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_POSED {
		electors = input.Decision.PlannedElectors
	}

	for _, member := range input.Initiative.GetParticipants() {
		isEligible := slices.ContainsFunc(electors, func(e *eventv1.Elector) bool {
			return e.Participant == member.Participant && decision.CanVote(e.Standing) && !e.Recused
		})
		if len(electors) == 0 {
			isEligible = member.OrganisationKind() == ""
		}
		if isEligible {
			recipientIDs = append(recipientIDs, member.Participant)
		}
	}

	return recipientIDs
}
