package decisions

import (
	"io"
	"strconv"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/rulenotes"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/forms"
)

// A vote is shown as recorded only after the event log has stored it.

// BallotPage is the template data for the page on which a participant votes.
type BallotPage struct {
	Question, Proposal string
	// AskedAs is the question with which the text in Question was put, or "".
	AskedAs string
	// RuleSummary describes the voting rule and who makes the final decision.
	RuleSummary string
	// RemovedMembersWarning is set if people were removed from the group shortly before the vote.
	RemovedMembersWarning string
	DecisionAddress       string
	// Problem is the error message for the submitted ballot, or "".
	Problem string
	// Deadline is the note below the ballots. It normally says when voting ends. After a stop or a cancellation, it
	// reports that instead.
	Deadline  string
	IsOnSlips bool
	// NewRoundNotes explain why there is a new round of voting and what changed in the proposal.
	NewRoundNotes []doc.Line
	// ReplacementLink is set if this vote was cancelled. It leads to the vote that replaces it.
	ReplacementLink doc.Line
	BallotForms     []BallotForm
}

var ballotTemplate = doc.NewTemplate(templates, "slip.html", "ballot.html")

// Render writes the page.
func (b BallotPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, ballotTemplate, doc.Titled(frame.Lang.Say("page/ballot-page"), b.Question), b)
}

// Action returns the URL to which the ballot forms are posted.
func (b BallotPage) Action() string {
	return strings.TrimSuffix(b.DecisionAddress, "/page") + "/ballot"
}

// BallotForm is the ballot form for one voter: the reader, or a person for whom the reader votes by proxy.
type BallotForm struct {
	// Index is the index of the form on the page.
	Index int
	// Participant is the voter's id. Title is the form's heading, which says whose ballot it is.
	Participant, Title string
	// Open reports that the ballot can be cast now.
	Open bool
	// Status is a sentence that says whether a vote is recorded, and which.
	Status string
	// Notes explain how to fill in the ballot.
	Notes   []string
	Readers *doc.Readers
	// Command is the UUID in the form's hidden field "command". It ensures that a form sent twice counts once.
	Command string
	// Secret is true for a secret vote. The form submits both, so that ballotRetryPage can say who will see the vote.
	Secret, FewCanVote bool
	// Consent is true for the voting method "consent", in which a proposal passes unless someone objects. The choices
	// then have different labels.
	Consent bool
	// Round numbers the rounds of a decision by consent, in which everyone is asked again after an objection.
	Round   uint32
	Choices []Choice
	// Options is used instead of Choices if the decision is among several options. MultipleChoice is true if the voter
	// may select more than one.
	Options        []BallotOption
	MultipleChoice bool
	Button         string
}

// Choice is one radio button on a yes/no ballot form.
type Choice struct {
	// Value is the value in the form: for, against or abstain.
	Value string
	Text  string
	// Hint explains the choice, or is "".
	Hint   string
	Chosen bool
}

// BallotInput is the data for the page of a ballot.
type BallotInput struct {
	Workspace  string
	Decision   *apiv1.DecisionView
	Initiative *apiv1.InitiativeView
	Readership doc.Readership
	// Me is the reader's participant id.
	Me string
	// OwnBallots lists the reader's ballots in this meeting, cast or not, including proxy ballots.
	OwnBallots []*apiv1.OwnBallot
	// Problem is the error message for the submitted ballot, or "".
	Problem string
	// NewCommandID returns a new command id for a form.
	NewCommandID func() string
	// ReplacementID is the id of the open vote that replaces this one if it was cancelled. It is empty unless the
	// reader may vote in the replacement.
	ReplacementID string
	// Now is the time at which the page is rendered.
	Now *timestamppb.Timestamp
}

// choiceValues lists the form values of a yes/no ballot in display order. They reveal a vote, so never put them in a
// URL.
var choiceValues = []string{"for", "against", "abstain"}

// choiceByFormValue maps each value of the form field "choice" to its vote.
var choiceByFormValue = map[string]eventv1.Choice{
	"for": eventv1.Choice_CHOICE_FOR, "against": eventv1.Choice_CHOICE_AGAINST, "abstain": eventv1.Choice_CHOICE_ABSTAIN,
}

func ballotPage(loc doc.Locale, input BallotInput) BallotPage {
	decision := input.Decision
	people := doc.NewGroupPeople(loc, input.Initiative.GetParticipants())
	builder := Builder{People: people, Decision: decision}

	page := BallotPage{
		Question: feedv1.Wording(decision), Proposal: decision.Proposal, AskedAs: questionBesideText(decision),
		DecisionAddress: doc.DecisionAddress(input.Workspace, decision.Id), Problem: input.Problem,
		RuleSummary:           strings.TrimSpace(builder.RuleAndFinalDecider() + " " + builder.About(eventv1.Matter_MATTER_UNSPECIFIED)),
		RemovedMembersWarning: builder.RemovedMembersWarning(),
	}
	if page.Proposal == page.Question {
		page.Proposal = ""
	}
	for _, note := range builder.newRoundNotes() {
		page.NewRoundNotes = append(page.NewRoundNotes, note.Para.Line)
	}

	for _, ownBallot := range input.OwnBallots {
		if ownBallot.Decision == decision.Id {
			form := newBallotForm(people, input, ownBallot)
			form.Index = len(page.BallotForms)
			page.BallotForms = append(page.BallotForms, form)
		}
	}

	switch {
	case decision.Stopped:
		page.Deadline = loc.Say("page/stopped")
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		page.Deadline = cancellationText(loc, decision)
		page.ReplacementLink = replacementVoteLink(loc, input.Workspace, input.ReplacementID)
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && decision.Charter.GetOnSlips():
		page.Deadline, page.IsOnSlips = loc.Say("page/slips-how"), true
		if len(decision.Comparable) > 0 {
			page.Deadline += " " + loc.Say("page/comparable")
		}
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && decision.ClosesAt != nil:
		page.Deadline = loc.Say("page/ballot-until", "when", loc.Moment(decision.ClosesAt))
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		page.Deadline = loc.Say("page/ballot-until-close")
	}

	return page
}

func newBallotForm(people doc.People, input BallotInput, ownBallot *apiv1.OwnBallot) BallotForm {
	decision := input.Decision
	form := BallotForm{Participant: ownBallot.Participant}
	form.Status, form.Open = ballotStatus(people.Locale, decision, ownBallot)

	titleKey, buttonKey := "page/my-ballot", "page/vote"
	byProxy := ownBallot.Participant != input.Me
	switch {
	case byProxy && hasVoted(ownBallot):
		titleKey, buttonKey = "page/proxy-ballot", "page/change-vote-for"
	case byProxy:
		titleKey, buttonKey = "page/proxy-ballot", "page/vote-for"
	case ownBallot.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED:
		buttonKey = "page/confirm-vote"
		recorder := people.Say("page/facilitator-or-program")
		if ownBallot.EnteredBy != "" {
			recorder = people.Name(ownBallot.EnteredBy)
		}
		form.Status += " " + people.Say("page/entered-for-you", "who", recorder)
	case hasVoted(ownBallot):
		buttonKey = "page/change-vote"
	}
	if (Builder{Decision: decision}).hasLapsedProxy(ownBallot.Participant) {
		form.Status += " " + people.Say("page/proxy-lapsed-own")
	}
	voterName := people.Name(ownBallot.Participant)
	form.Title = people.Say(titleKey, "who", voterName)
	form.Button = people.Say(buttonKey, "who", voterName)

	if !form.Open {
		return form
	}
	form.Command = input.NewCommandID()
	form.Notes, form.Readers = ballotHints(people.Locale, decision), ballotReaders(people.Locale, input, byProxy)
	form.Secret, form.FewCanVote = decision.Charter.GetBoxed(), decision.GetBox().GetFewCanVote()

	if len(decision.Options) > 0 {
		seed := decision.Id + " " + ownBallot.Participant // each voter gets their own stable order
		form.Options = shuffle(ballotOptions(people.Locale, decision, ownBallot.Selection), seed)
		form.MultipleChoice = decision.Charter.GetRule().GetMethod() != eventv1.Method_METHOD_ONE
		return form
	}

	form.Consent, form.Round = usesConsentRule(decision), decision.ConsentRound
	for _, value := range choiceValues {
		choice := choiceByFormValue[value]
		radio := Choice{Value: value, Text: choiceOnBallot(people.Locale, decision, choice), Chosen: ownBallot.Choice == choice}
		if form.Consent && (choice != eventv1.Choice_CHOICE_ABSTAIN || rulenotes.InView(decision).IsAbstentionNeutral()) {
			radio.Hint = people.Say("page/means-" + value)
		}
		form.Choices = append(form.Choices, radio)
	}

	return form
}

func ballotStatus(loc doc.Locale, decision *apiv1.DecisionView, ownBallot *apiv1.OwnBallot) (status string, canVote bool) {
	// With blind signatures, voters first collect anonymous ballot papers. They can cast them only in a second stage.
	blindSignatureVote := decision.GetBox().GetBlind()
	isBeforeCastingStage := blindSignatureVote != nil && !blindSignatureVote.Unlocked
	mayCastNow := ownBallot.Open

	switch {
	case ownBallot.PaperTaken: // the server cannot know whether the anonymous paper was cast
		return loc.Say("page/paper-taken"), false
	case decision.Reworded: // the proposal's text changed, so voting pauses until the next round
		return loc.Say("page/reworded"), false
	case mayCastNow && isBeforeCastingStage:
		return loc.Say("page/box-locked"), false
	case ownBallot.Receipt != "": // a secret ballot was cast; its choice is never shown
		return loc.Say("page/in-box"), mayCastNow
	case ownBallot.Withheld:
		return loc.Say("page/recorded-withheld"), mayCastNow
	case ownBallot.Selection != nil:
		return loc.Say("page/recorded-is", "choice", selectionText(loc, decision, ownBallot.Selection)), mayCastNow
	case hasVoted(ownBallot):
		return loc.Say("page/recorded-is", "choice", choiceName(loc, decision, ownBallot.Choice)), mayCastNow
	case mayCastNow:
		return loc.Say("page/not-cast-yet"), true
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED: // the read model drops cancelled ballots
		return loc.Say("page/cancelled"), false
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED, decision.Stopped:
		return loc.Say("page/not-cast-late"), false
	}

	return loc.Say("page/not-open-yet"), false
}

func ballotHints(loc doc.Locale, decision *apiv1.DecisionView) (hints []string) {
	if len(decision.Options) > 0 {
		switch rule := decision.Charter.GetRule(); rule.GetMethod() {
		case eventv1.Method_METHOD_APPROVAL:
			hints = append(hints, loc.Say("page/mark-all"))
		case eventv1.Method_METHOD_DOTS:
			hints = append(hints, loc.Say("page/mark-dots", "n", rule.Dots, "most", rule.Most))
		case eventv1.Method_METHOD_RANKED:
			hints = append(hints, loc.Say("page/mark-order"))
		}
	}
	if decision.Charter.GetBoxed() {
		hints = append(hints, loc.Say("page/secret-limit"))
	}
	return hints
}

func ballotReaders(loc doc.Locale, input BallotInput, byProxy bool) *doc.Readers {
	decision := input.Decision
	switch {
	case decision.Charter.GetBoxed():
	case byProxy && usesConsentRule(decision):
		return doc.Named(loc.Say("page/who-reads-proxy-objection"))
	case byProxy:
		return doc.Named(loc.Say("page/who-reads-proxy-ballot"))
	case usesConsentRule(decision):
		return doc.Named(input.Readership.Line(loc, "page/who-reads-objection"))
	default:
		return doc.Named(input.Readership.Line(loc, "page/who-reads-open-ballot"))
	}

	sentences := []string{loc.Say("page/who-reads-secret-ballot")}
	if decision.GetBox().GetFewCanVote() {
		sentences[0] = loc.Say("page/few-may-guess")
	}
	// An earlier vote had almost the same voters, so comparing the results could expose a ballot.
	if len(decision.Comparable) > 0 {
		sentences = append(sentences, loc.Say("page/comparable"))
	}
	return doc.Private(sentences...)
}

func hasVoted(ballot *apiv1.OwnBallot) bool {
	return ballot.Choice != eventv1.Choice_CHOICE_UNSPECIFIED || ballot.Selection != nil || ballot.Receipt != "" ||
		ballot.Withheld
}

// SubmittedBallot contains the raw fields of a submitted ballot form. FormID is the form's hidden UUID. ConsentRound is
// the round number of a decision by consent, or "" for other voting methods.
type SubmittedBallot struct {
	FormID, Participant, Choice, ConsentRound string
	// Secret and FewCanVote repeat what the form said. They only select texts, and do not affect the vote.
	Secret, FewCanVote bool
}

// parseConsentRound returns 0 if the field has no number, as in forms from older versions.
func parseConsentRound(field string) uint32 {
	round, err := strconv.ParseUint(field, 10, 32)
	if err != nil {
		return 0
	}
	return uint32(round)
}

// ballotRetryPage builds the page for resubmitting a ballot after a temporary error. It uses only the submitted form,
// because other services may be down. It keeps the command id, so that the vote cannot count twice. ok is false if the
// form is invalid.
func ballotRetryPage(loc doc.Locale, workspace, decisionID string, sent SubmittedBallot) (page BallotPage, ok bool) {
	_, isValidChoice := choiceByFormValue[sent.Choice]
	_, isValidCommand := forms.CommandID(sent.FormID, sent.Participant, sent.Choice)
	if !isValidChoice || !isValidCommand {
		return BallotPage{}, false
	}

	// The labels and hints depend on the kind of vote, so build a minimal decision from the form's hidden fields.
	minimalDecision := &apiv1.DecisionView{
		Id: decisionID, Charter: &eventv1.Charter{Boxed: sent.Secret}, Box: &apiv1.BoxView{FewCanVote: sent.FewCanVote},
	}
	usesConsent := sent.ConsentRound != ""
	if usesConsent {
		minimalDecision.Charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}
	}

	form := BallotForm{
		Participant: sent.Participant, Open: true, Title: loc.Say("page/not-sent-choice"), Command: sent.FormID,
		Consent: usesConsent, Round: parseConsentRound(sent.ConsentRound), Button: loc.Say("page/send-again"),
		Secret: sent.Secret, FewCanVote: sent.FewCanVote,
		Readers: ballotReaders(loc, BallotInput{Decision: minimalDecision}, false),
	}
	for _, value := range choiceValues { // the form does not say what an abstention does, so neither does its label
		form.Choices = append(form.Choices, Choice{
			Value: value, Text: choiceName(loc, minimalDecision, choiceByFormValue[value]), Chosen: value == sent.Choice,
		})
	}

	return BallotPage{
		Question: loc.Say("page/not-sent"), DecisionAddress: doc.DecisionAddress(workspace, decisionID),
		Problem: loc.Say("page/not-sent-what"), BallotForms: []BallotForm{form},
	}, true
}

func recordedBallotsPage(loc doc.Locale, input BallotInput) doc.Document {
	decision := input.Decision
	people := doc.NewGroupPeople(loc, input.Initiative.GetParticipants())
	page := doc.Document{Kind: loc.Say("page/ballot-page"), Title: loc.Plain("page/recorded")}
	page.Renews = true // reload when the voter returns to the tab

	question := feedv1.Wording(decision)
	facts := []doc.Fact{loc.UserTextFact("page/question", question)}
	if decision.Proposal != "" && decision.Proposal != question {
		facts = append(facts, loc.UserTextFact("page/proposal", decision.Proposal))
	}

	basePath := decisionPath(input.Workspace, decision.Id)
	decisionLink := loc.Link("page/to-decision", basePath+"/page")
	if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		page.Title = doc.Plain(cancellationText(loc, decision))
		page.Blocks = []doc.Block{doc.Facts(facts...)}
		page.Actions = append(replacementVoteLink(loc, input.Workspace, input.ReplacementID), decisionLink)
		return page
	}

	canVote, hasRecordedBallot := false, false
	for _, ownBallot := range input.OwnBallots {
		if ownBallot.Decision == decision.Id {
			// Build a ballot form only to reuse its title and status, so it needs no command id.
			formInput := BallotInput{Decision: decision, Me: input.Me, NewCommandID: func() string { return "" }}
			form := newBallotForm(people, formInput, ownBallot)
			facts = append(facts, doc.Fact{Name: form.Title, Values: doc.OptionalLine(doc.Plain(form.Status))})
			canVote = canVote || ownBallot.Open
			hasRecordedBallot = hasRecordedBallot || hasVoted(ownBallot)
		}
	}

	page.Add(doc.Facts(facts...))
	if !hasRecordedBallot { // the reader opened this URL without voting
		page.Title = loc.Plain("page/nothing-recorded")
	}

	if input.Now != nil {
		page.Add(loc.Note("page/recorded-now", "time", doc.FormatClock(input.Now)))
		page.Actions = append(page.Actions, loc.Link("page/look-again", basePath+"/ballot/recorded"))
	}

	switch {
	case canVote && hasRecordedBallot:
		page.Add(loc.Paragraph("page/may-change"))
		page.Actions = append(page.Actions, loc.Link("page/change-vote", basePath+"/ballot"))
	case canVote:
		page.Actions = append(page.Actions, loc.Link("page/vote", basePath+"/ballot"))
	}

	page.Actions = append(page.Actions, decisionLink)
	return page
}
