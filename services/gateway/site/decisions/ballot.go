package decisions

import (
	"io"
	"strconv"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The ballot form: a slip for the reader and one for each person who gave them a proxy. It shows as recorded only
// what the ledger has recorded.

// Ballot is the page of a ballot.
type Ballot struct {
	Question, Proposal string
	// DecisionAddress is the address of the decision's page.
	DecisionAddress string
	// Problem is why the last ballot was refused, or "".
	Problem string
	// Deadline is the text about the end of the vote.
	Deadline string
	// Changes explains why there is a new round of voting and what changed in the proposal.
	Changes []doc.Line
	// Repeat links to the vote that replaces a cancelled one.
	Repeat doc.Line
	Slips  []Slip
}

var ballotTemplate = doc.NewTemplate(templates, "slip.html", "ballot.html")

// Render writes the page.
func (b Ballot) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, ballotTemplate, doc.Titled(frame.Lang.Say("page/ballot-page"), b.Question), b)
}

// Action returns the address to which the slips are sent.
func (b Ballot) Action() string { return strings.TrimSuffix(b.DecisionAddress, "/page") + "/ballot" }

// Slip is a ballot that the reader may cast or has cast.
type Slip struct {
	// Index is the index of the slip on the page.
	Index int
	// Participant is the participant id of the voter, and Of their name as text.
	Participant, Title string
	// Open reports that the ballot can be cast now.
	Open bool
	// Status is the text about the recorded ballot.
	Status string
	// Notes explain how to mark the slip and, in a secret vote, who will see what.
	Notes []string
	// Command is the id of this form; see CommandID.
	Command string
	// Consent reports that the decision is by consent, which changes the names of the choices.
	Consent bool
	// Round is the consent round to which the form responds.
	Round   uint32
	Choices []Choice
	// Options replace Choices in a decision among several options;
	// Several reports that more than one may be marked.
	Options []SlipOption
	Several bool
	Button  string
}

// Choice is a choice on a slip.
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
	// Me is the reader's participant id.
	Me string
	// Own contains the reader's ballots in the session of the decision.
	Own []*apiv1.OwnBallot
	// Problem is why the last ballot was refused.
	Problem string
	// NewCommandID returns a new command id for a form.
	NewCommandID func() string
	// RepeatID is the id of the open vote that repeats this cancelled one, if Me may vote in it.
	RepeatID string
	// Now is the time of the page.
	Now *timestamppb.Timestamp
}

// choiceValues are the values of the choices in a form, in the order of the slip. They never appear in addresses.
var choiceValues = []string{"for", "against", "abstain"}

// choices maps the values in a form to choices.
var choices = map[string]eventv1.Choice{
	"for": eventv1.Choice_CHOICE_FOR, "against": eventv1.Choice_CHOICE_AGAINST, "abstain": eventv1.Choice_CHOICE_ABSTAIN,
}

// ballotPage builds the page of a ballot.
func ballotPage(l doc.Locale, in BallotInput) Ballot {
	d := in.Decision
	p := doc.NewGroupPeople(l, in.Initiative.GetParticipants())

	b := Ballot{
		Question: Heading(d), Proposal: d.Proposal, DecisionAddress: "/w/" + in.Workspace + "/d/" + d.Id + "/page",
		Problem: in.Problem,
	}
	if b.Proposal == b.Question {
		b.Proposal = ""
	}

	for _, block := range (Builder{People: p, Decision: d}).repeatNotes() {
		b.Changes = append(b.Changes, block.Para.Line)
	}

	for _, own := range in.Own {
		if own.Decision == d.Id {
			slip := newSlip(p, in, own)
			slip.Index = len(b.Slips)
			b.Slips = append(b.Slips, slip)
		}
	}

	switch {
	case d.Stopped:
		b.Deadline = l.Say("page/stopped")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		b.Deadline, b.Repeat = cancellationText(l, d), repeatLink(l, in.Workspace, in.RepeatID)
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && d.ClosesAt != nil:
		b.Deadline = l.Say("page/ballot-until", "when", l.Moment(d.ClosesAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		b.Deadline = l.Say("page/ballot-until-close")
	}

	return b
}

// newSlip builds the slip for one of the reader's ballots.
func newSlip(p doc.People, in BallotInput, own *apiv1.OwnBallot) Slip {
	d := in.Decision
	s := Slip{Participant: own.Participant}
	s.Status, s.Open = slipStatus(p.Locale, d, own)

	title, button := "page/my-ballot", "page/vote"
	switch byProxy := own.Participant != in.Me; {
	case byProxy && hasBallot(own):
		title, button = "page/proxy-ballot", "page/change-vote-for"
	case byProxy:
		title, button = "page/proxy-ballot", "page/vote-for"
	case own.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED:
		button = "page/confirm-vote"
		s.Status += " " + p.Say("page/entered-for-you", "who", p.Name(own.EnteredBy))
	case hasBallot(own):
		button = "page/change-vote"
	}
	s.Title = p.Say(title, "who", p.Name(own.Participant))
	s.Button = p.Say(button, "who", p.Name(own.Participant))

	if !s.Open {
		return s
	}
	s.Command = in.NewCommandID()
	s.Notes = voterNotes(p.Locale, d)

	if len(d.Options) > 0 {
		s.Options = shuffle(slipOptions(p.Locale, d, own.Selection), d.Id+" "+own.Participant)
		s.Several = d.Charter.GetRule().GetMethod() != eventv1.Method_METHOD_ONE
		return s
	}

	s.Consent, s.Round = asksConsent(d), d.ConsentRound
	for _, value := range choiceValues {
		c := Choice{Value: value, Text: choiceName(p.Locale, d, choices[value]), Chosen: own.Choice == choices[value]}
		if s.Consent {
			c.Hint = p.Say("page/means-" + value)
		}
		s.Choices = append(s.Choices, c)
	}

	return s
}

// slipStatus says what is recorded of a ballot, and reports whether it can be cast on this page now.
func slipStatus(l doc.Locale, d *apiv1.DecisionView, own *apiv1.OwnBallot) (status string, open bool) {
	blind := d.GetBox().GetBlind()

	switch {
	case own.PaperTaken:
		return l.Say("page/paper-taken"), false
	case d.Reworded: // the recorded ballot is about the earlier text
		return l.Say("page/reworded"), false
	case own.Open && blind != nil && !blind.Unlocked:
		return l.Say("page/box-locked"), false
	case own.Receipt != "": // a secret ballot is never shown
		return l.Say("page/in-box"), own.Open
	case own.Selection != nil:
		return l.Say("page/recorded-is", "choice", selectionText(l, d, own.Selection)), own.Open
	case hasBallot(own):
		return l.Say("page/recorded-is", "choice", choiceName(l, d, own.Choice)), own.Open
	case own.Open:
		return l.Say("page/not-cast-yet"), true
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED: // the views no longer have its ballots
		return l.Say("page/cancelled"), false
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED, d.Stopped:
		return l.Say("page/not-cast-late"), false
	}

	return l.Say("page/not-open-yet"), false
}

// voterNotes returns the explanations for voters.
func voterNotes(l doc.Locale, d *apiv1.DecisionView) (all []string) {
	rule := d.Charter.GetRule()
	switch {
	case len(d.Options) == 0:
	case rule.GetMethod() == eventv1.Method_METHOD_APPROVAL:
		all = append(all, l.Say("page/mark-all"))
	case rule.GetMethod() == eventv1.Method_METHOD_DOTS:
		all = append(all, l.Say("page/mark-dots", "n", doc.Itoa(rule.Dots), "most", doc.Itoa(rule.Most)))
	case rule.GetMethod() == eventv1.Method_METHOD_RANKED:
		all = append(all, l.Say("page/mark-order"))
	}

	if asksConsent(d) {
		all = append(all, l.Say("page/objection-who-sees"))
	}
	if d.Charter.GetBoxed() {
		all = append(all, l.Say("page/secret-who-sees"), l.Say("page/secret-limit"))
	}
	if len(d.Comparable) > 0 {
		all = append(all, l.Say("page/comparable"))
	}

	return all
}

func hasBallot(own *apiv1.OwnBallot) bool {
	return own.Choice != eventv1.Choice_CHOICE_UNSPECIFIED || own.Selection != nil || own.Receipt != ""
}

// SentBallot is a submitted ballot form.
type SentBallot struct{ Command, Participant, Choice, Consent string }

// parseConsentRound returns the round in the field "consent" of a ballot form. Older pages state none.
func parseConsentRound(field string) uint32 {
	round, err := strconv.ParseUint(field, 10, 32)
	if err != nil {
		return 0
	}
	return uint32(round)
}

// unsentBallot builds the page for a ballot that could not be processed for the moment. It keeps the choice and the
// command id, so that sending the ballot again counts once. It uses only the form, because services may be
// unavailable. ok is false if the form is invalid.
func unsentBallot(l doc.Locale, workspace, decision string, sent SentBallot) (b Ballot, ok bool) {
	_, chosen := choices[sent.Choice]
	if _, whole := forms.CommandID(sent.Command, sent.Participant, sent.Choice); !chosen || !whole {
		return b, false
	}

	d := &apiv1.DecisionView{Id: decision}
	if sent.Consent != "" {
		d.Charter = &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}
	}

	s := Slip{
		Participant: sent.Participant, Open: true, Title: l.Say("page/not-sent-choice"), Command: sent.Command,
		Consent: sent.Consent != "", Round: parseConsentRound(sent.Consent), Button: l.Say("page/send-again"),
		Notes: voterNotes(l, d),
	}

	for _, value := range choiceValues {
		s.Choices = append(s.Choices, Choice{
			Value: value, Text: choiceName(l, d, choices[value]), Chosen: value == sent.Choice,
		})
	}

	return Ballot{
		Question: l.Say("page/not-sent"), DecisionAddress: "/w/" + workspace + "/d/" + decision + "/page",
		Problem: l.Say("page/not-sent-what"), Slips: []Slip{s},
	}, true
}

// recordedPage builds the page that shows the recorded ballot after voting.
func recordedPage(l doc.Locale, in BallotInput) doc.Document {
	d := in.Decision
	p := doc.NewGroupPeople(l, in.Initiative.GetParticipants())
	document := doc.Document{Kind: l.Say("page/ballot-page"), Title: l.Plain("page/recorded"), Renews: true}
	f := []doc.Fact{l.FactLines("page/question", doc.OptionalLine(doc.OwnWords(Heading(d))))}

	if d.Proposal != "" && d.Proposal != Heading(d) {
		f = append(f, l.FactLines("page/proposal", doc.OptionalLine(doc.OwnWords(d.Proposal))))
	}

	page := "/w/" + in.Workspace + "/d/" + d.Id
	if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		document.Title = doc.Plain(cancellationText(l, d))
		document.Blocks = []doc.Block{doc.Facts(f...)}
		document.Actions = append(repeatLink(l, in.Workspace, in.RepeatID), l.Link("page/to-decision", page+"/page"))
		return document
	}

	open, recorded := false, false
	for _, own := range in.Own {
		if own.Decision == d.Id {
			s := newSlip(p, BallotInput{Decision: d, Me: in.Me, NewCommandID: func() string { return "" }}, own)
			f = append(f, doc.Fact{Name: s.Title, Values: doc.OptionalLine(doc.Plain(s.Status))})
			open = open || own.Open
			recorded = recorded || hasBallot(own)
		}
	}

	document.Blocks = append(document.Blocks, doc.Facts(f...))
	if !recorded { // the reader opened the address without voting
		document.Title = l.Plain("page/nothing-recorded")
	}

	if in.Now != nil {
		document.Blocks = append(document.Blocks, l.Note("page/recorded-now", "time", doc.FormatClock(in.Now)))
		document.Actions = append(document.Actions, l.Link("page/look-again", page+"/ballot/recorded"))
	}

	switch {
	case open && recorded:
		document.Blocks = append(document.Blocks, l.Paragraph("page/may-change"))
		document.Actions = append(document.Actions, l.Link("page/change-vote", page+"/ballot"))
	case open:
		document.Actions = append(document.Actions, l.Link("page/vote", page+"/ballot"))
	}

	document.Actions = append(document.Actions, l.Link("page/to-decision", page+"/page"))
	return document
}
