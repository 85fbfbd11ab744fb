package confirmation

import (
	"embed"
	"io"
	"slices"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// This file builds the page on which the department's management confirms or rejects a group's decision.

// viewerRole says what the person who views the confirmation page may do there.
type viewerRole int

const (
	member      viewerRole = iota // may only read the page
	confirmer                     // the group member who may confirm or reject the decision for the management
	linkHolder                    // may confirm or reject the decision through the secret link, without an account
	facilitator                   // may enter a confirmation or rejection that managers gave outside Tavolo
)

// confirmationRequest is a decision that needs the management's confirmation, together with its group and the role of
// the person viewing it.
type confirmationRequest struct {
	workspace  string
	decision   *apiv1.DecisionView
	group      *apiv1.InitiativeView
	viewerRole viewerRole
}

func (req confirmationRequest) awaitsAnswer() bool {
	return req.decision.Summary.GetWaitsFor() == decision.NextStepConfirmation
}

// answerForm is the form in which the management confirms or rejects a decision, with the values that were last
// entered.
type answerForm struct {
	// Command is a UUID from which the command id is derived, so that a form that is sent twice runs only once.
	Command string
	// Answer is "yes" to confirm the decision or "no" to reject it, and Reason is the explanation.
	Answer, Reason string
	// Question is the form's heading, and Effect is a sentence that explains what submitting the form does.
	Question, Effect string
}

// The values of answerForm.Answer.
const answerYes, answerNo = "yes", "no"

// answerPage is the template data for the page on which the management confirms or rejects a decision.
type answerPage struct {
	Kind, Title, Problem string // the label above the heading, the heading, and an error message
	Blocks, After        []doc.Block
	// Form is nil if the reader cannot answer.
	Form *answerForm
}

//go:embed answer.html
var templates embed.FS

var answerTemplate = doc.NewTemplate(templates, "answer.html")

// Render writes the page.
func (p answerPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, answerTemplate, doc.Titled(p.Kind, p.Title), p)
}

func buildAnswerPage(loc doc.Locale, req confirmationRequest, form answerForm) answerPage {
	people := doc.NewGroupPeople(loc, req.group.GetParticipants())
	cameBySecretLink := req.viewerRole == linkHolder // such a visitor is not signed in, and may see no names
	people.Anonymous = cameBySecretLink
	builder := decisions.Builder{People: people, Decision: req.decision}

	page := answerPage{
		Kind: loc.Say("page/confirm-answer"), Title: feedv1.Wording(req.decision), Blocks: req.decisionSummary(builder),
	}
	if !cameBySecretLink {
		page.After = linkBlock(loc, "page/confirm-history", doc.DecisionAddress(req.workspace, req.decision.Id))
	}

	if req.decision.Confirmation.GetAnsweredAt() == nil && !req.awaitsAnswer() {
		page.Blocks = append(page.Blocks, loc.Notice("page/confirm-not-awaited", "state", loc.DecisionState(req.decision)))
		return page
	}
	if !req.awaitsAnswer() || req.viewerRole == member {
		page.Blocks = append(page.Blocks, builder.ConfirmationStatus()...)
		return page
	}

	if req.viewerRole == facilitator {
		page.Blocks = slices.Concat(page.Blocks, builder.ConfirmationStatus(),
			linkBlock(loc, "page/request", req.path()+"/request"))
		form.Question, form.Effect = loc.Say("page/confirm-record"), loc.Say("page/confirm-record-effect")
	} else {
		page.Kind = loc.Say("page/confirm-asks")
		page.Blocks = append(page.Blocks, req.deadlineNotice(loc)...)
		form.Question, form.Effect = loc.Say("page/confirm-question"), loc.Say("page/confirm-effect")
	}

	page.Form = &form
	return page
}

func (req confirmationRequest) decisionSummary(builder decisions.Builder) (blocks []doc.Block) {
	decisionText := feedv1.Wording(req.decision)
	if proposal := req.decision.Proposal; proposal != "" && proposal != decisionText {
		blocks = append(blocks, doc.Paragraph(doc.UserText(proposal)))
	}

	var winningOptions []doc.Line
	for _, option := range req.decision.Options {
		if option.Place > 0 {
			winningOptions = append(winningOptions, doc.UserText(option.Title))
		}
	}

	if len(winningOptions) > 0 {
		blocks = append(blocks, doc.Facts(builder.FactLines("page/confirm-chosen", winningOptions)))
	}

	voteText := builder.Say("page/confirm-voted", "day", builder.Date(req.decision.ClosedAt)) + " " + builder.Totals()
	if req.viewerRole == linkHolder { // the page header shows the group's name only to members
		return append(blocks, doc.Paragraph(doc.UserText(req.group.GetInitiative().GetTitle()).Add(". "+voteText)))
	}
	return append(blocks, doc.Paragraph(doc.Plain(voteText)))
}

func (req confirmationRequest) deadlineNotice(loc doc.Locale) []doc.Block {
	summary := req.decision.Summary
	if summary.Until == "" {
		return nil
	}

	deadline := loc.FormatDay(summary.Until)
	if summary.Late {
		return []doc.Block{loc.Notice("page/confirm-late", "day", deadline)}
	}
	return []doc.Block{doc.Paragraph(doc.Strong(loc.Say("page/confirm-by", "day", deadline)))}
}

func (req confirmationRequest) path() string { return "/w/" + req.workspace + "/d/" + req.decision.Id }

func linkBlock(loc doc.Locale, key, address string) []doc.Block {
	link := loc.Link(key, address)
	return []doc.Block{{Link: &link}}
}
