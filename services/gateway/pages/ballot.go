package pages

import (
	"strconv"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The ballot form: a slip for the reader and one for each person who gave them a proxy. It shows as recorded only
// what the ledger has recorded.

// Ballot is the page of a ballot.
type Ballot struct {
	Question, Proposal string
	// Page is the address of the decision's page.
	Page string
	// Problem is why the last ballot was refused, or "".
	Problem string
	// Until is the text about the end of the vote.
	Until string
	// Again explains why there is a new round of voting and what changed in the proposal.
	Again []Line
	// Elsewhere links to the vote that replaces a cancelled one.
	Elsewhere Line
	Slips     []Slip
}

// Slip is a ballot that the reader may cast or has cast.
type Slip struct {
	// At is the index of the slip on the page.
	At int
	// Participant is the participant id of the voter, and Of their name as text.
	Participant, Of string
	// Open reports that the ballot can be cast now.
	Open bool
	// Now is the text about the recorded ballot.
	Now string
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
	Says  string
	// Means explains the choice, or is "".
	Means  string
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
	// Command returns a new command id for a form.
	Command func() string
	// Again is the id of the open vote that repeats this cancelled one, if Me may vote in it.
	Again string
	// Now is the time of the page.
	Now *timestamppb.Timestamp
}

// choiceValues are the values of the choices in a form, in the order of the slip. They never appear in addresses.
var choiceValues = []string{"for", "against", "abstain"}

// choices maps the values in a form to choices.
var choices = map[string]eventv1.Choice{"for": eventv1.Choice_CHOICE_FOR, "against": eventv1.Choice_CHOICE_AGAINST, "abstain": eventv1.Choice_CHOICE_ABSTAIN}

// ParseChoice parses the choice in a form; ok is false if it is invalid.
func ParseChoice(value string) (c eventv1.Choice, ok bool) {
	c, ok = choices[value]
	return c, ok
}

// BallotPage builds the page of a ballot.
func BallotPage(lang string, in BallotInput) Ballot {
	l, d := locale(lang), in.Decision
	p := newGroupPeople(l, in.Initiative.GetParticipants())

	b := Ballot{
		Question: decisionHeading(d), Proposal: d.Proposal, Page: "/w/" + in.Workspace + "/d/" + d.Id + "/page",
		Problem: in.Problem,
	}
	if b.Proposal == b.Question {
		b.Proposal = ""
	}

	for _, block := range (decisionPage{people: p, d: d}).repeatNotes() {
		b.Again = append(b.Again, block.Para.Line)
	}

	for _, own := range in.Own {
		if own.Decision == d.Id {
			slip := newSlip(p, in, own)
			slip.At = len(b.Slips)
			b.Slips = append(b.Slips, slip)
		}
	}

	switch {
	case d.Stopped:
		b.Until = l.say("page/stopped")
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		b.Until, b.Elsewhere = cancellationText(l, d), repeatLink(l, in.Workspace, in.Again)
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && d.ClosesAt != nil:
		b.Until = l.say("page/ballot-until", "when", l.moment(d.ClosesAt))
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		b.Until = l.say("page/ballot-until-close")
	}

	return b
}

// newSlip builds the slip for one of the reader's ballots.
func newSlip(p people, in BallotInput, own *apiv1.OwnBallot) Slip {
	d := in.Decision
	s := Slip{Participant: own.Participant}
	s.Now, s.Open = slipStatus(p.locale, d, own)

	title, button := "page/my-ballot", "page/vote"
	switch byProxy := own.Participant != in.Me; {
	case byProxy && hasBallot(own):
		title, button = "page/proxy-ballot", "page/change-vote-for"
	case byProxy:
		title, button = "page/proxy-ballot", "page/vote-for"
	case own.Origin == eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED:
		button = "page/confirm-vote"
		s.Now += " " + p.say("page/entered-for-you", "who", p.name(own.EnteredBy))
	case hasBallot(own):
		button = "page/change-vote"
	}
	s.Of = p.say(title, "who", p.name(own.Participant))
	s.Button = p.say(button, "who", p.name(own.Participant))

	if !s.Open {
		return s
	}
	s.Command = in.Command()
	s.Notes = voterNotes(p.locale, d)

	if len(d.Options) > 0 {
		s.Options = shuffle(slipOptions(p.locale, d, own.Selection), d.Id+" "+own.Participant)
		s.Several = d.Charter.GetRule().GetMethod() != eventv1.Method_METHOD_ONE
		return s
	}

	s.Consent, s.Round = asksConsent(d), d.ConsentRound
	for _, value := range choiceValues {
		c := Choice{Value: value, Says: choiceName(p.locale, d, choices[value]), Chosen: own.Choice == choices[value]}
		if s.Consent {
			c.Means = p.say("page/means-" + value)
		}
		s.Choices = append(s.Choices, c)
	}

	return s
}

// slipStatus says what is recorded of a ballot, and reports whether it can be cast on this page now.
func slipStatus(l locale, d *apiv1.DecisionView, own *apiv1.OwnBallot) (status string, open bool) {
	blind := d.GetBox().GetBlind()

	switch {
	case own.PaperTaken:
		return l.say("page/paper-taken"), false
	case d.Reworded: // the recorded ballot is about the earlier text
		return l.say("page/reworded"), false
	case own.Open && blind != nil && !blind.Unlocked:
		return l.say("page/box-locked"), false
	case own.Receipt != "": // a secret ballot is never shown
		return l.say("page/in-box"), own.Open
	case own.Selection != nil:
		return l.say("page/recorded-is", "choice", selectionText(l, d, own.Selection)), own.Open
	case hasBallot(own):
		return l.say("page/recorded-is", "choice", choiceName(l, d, own.Choice)), own.Open
	case own.Open:
		return l.say("page/not-cast-yet"), true
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED: // the views no longer have its ballots
		return l.say("page/cancelled"), false
	case d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED, d.Stopped:
		return l.say("page/not-cast-late"), false
	}

	return l.say("page/not-open-yet"), false
}

// voterNotes returns the explanations for voters.
func voterNotes(l locale, d *apiv1.DecisionView) (all []string) {
	rule := d.Charter.GetRule()
	switch {
	case len(d.Options) == 0:
	case rule.GetMethod() == eventv1.Method_METHOD_APPROVAL:
		all = append(all, l.say("page/mark-all"))
	case rule.GetMethod() == eventv1.Method_METHOD_DOTS:
		all = append(all, l.say("page/mark-dots", "n", n(rule.Dots), "most", n(rule.Most)))
	case rule.GetMethod() == eventv1.Method_METHOD_RANKED:
		all = append(all, l.say("page/mark-order"))
	}

	if asksConsent(d) {
		all = append(all, l.say("page/objection-who-sees"))
	}
	if d.Charter.GetBoxed() {
		all = append(all, l.say("page/secret-who-sees"), l.say("page/secret-limit"))
	}
	if len(d.Comparable) > 0 {
		all = append(all, l.say("page/comparable"))
	}

	return all
}

func hasBallot(own *apiv1.OwnBallot) bool {
	return own.Choice != eventv1.Choice_CHOICE_UNSPECIFIED || own.Selection != nil || own.Receipt != ""
}

// SentBallot is a submitted ballot form.
type SentBallot struct{ Command, Participant, Choice, Consent string }

// ConsentRound returns the round in the field "consent" of a ballot form. Older pages state none.
func ConsentRound(field string) uint32 {
	round, err := strconv.ParseUint(field, 10, 32)
	if err != nil {
		return 0
	}
	return uint32(round)
}

// UnsentBallot builds the page for a ballot that could not be processed for the moment. It keeps the choice and the
// command id, so that sending the ballot again counts once. It uses only the form, because services may be
// unavailable. ok is false if the form is invalid.
func UnsentBallot(lang, workspace, decision string, sent SentBallot) (b Ballot, ok bool) {
	_, chosen := ParseChoice(sent.Choice)
	if _, whole := CommandID(sent.Command, sent.Participant, sent.Choice); !chosen || !whole {
		return b, false
	}

	l, d := locale(lang), &apiv1.DecisionView{Id: decision}
	if sent.Consent != "" {
		d.Charter = &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}
	}

	s := Slip{
		Participant: sent.Participant, Open: true, Of: l.say("page/not-sent-choice"), Command: sent.Command,
		Consent: sent.Consent != "", Round: ConsentRound(sent.Consent), Button: l.say("page/send-again"),
		Notes: voterNotes(l, d),
	}

	for _, value := range choiceValues {
		s.Choices = append(s.Choices, Choice{Value: value, Says: choiceName(l, d, choices[value]), Chosen: value == sent.Choice})
	}

	return Ballot{Question: l.say("page/not-sent"), Page: "/w/" + workspace + "/d/" + decision + "/page", Problem: l.say("page/not-sent-what"), Slips: []Slip{s}}, true
}

// Recorded builds the page that shows the recorded ballot after voting.
func Recorded(lang string, in BallotInput) Doc {
	l, d := locale(lang), in.Decision
	p := newGroupPeople(l, in.Initiative.GetParticipants())
	doc := Doc{Kind: l.say("page/ballot-page"), Title: l.Plain("page/recorded"), Renews: true}
	f := []Fact{l.FactLines("page/question", optionalLine(ownWords(decisionHeading(d))))}

	if d.Proposal != "" && d.Proposal != decisionHeading(d) {
		f = append(f, l.FactLines("page/proposal", optionalLine(ownWords(d.Proposal))))
	}

	page := "/w/" + in.Workspace + "/d/" + d.Id
	if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		doc.Title = plain(cancellationText(l, d))
		doc.Blocks = []Block{facts(f...)}
		doc.Actions = append(repeatLink(l, in.Workspace, in.Again), l.Link("page/to-decision", page+"/page"))
		return doc
	}

	open, recorded := false, false
	for _, own := range in.Own {
		if own.Decision == d.Id {
			s := newSlip(p, BallotInput{Decision: d, Me: in.Me, Command: func() string { return "" }}, own)
			f = append(f, Fact{Of: s.Of, Says: optionalLine(plain(s.Now))})
			open = open || own.Open
			recorded = recorded || hasBallot(own)
		}
	}

	doc.Blocks = append(doc.Blocks, facts(f...))
	if !recorded { // the reader opened the address without voting
		doc.Title = l.Plain("page/nothing-recorded")
	}

	if in.Now != nil {
		doc.Blocks = append(doc.Blocks, l.Note("page/recorded-now", "time", formatClock(in.Now)))
		doc.Actions = append(doc.Actions, l.Link("page/look-again", page+"/ballot/recorded"))
	}

	switch {
	case open && recorded:
		doc.Blocks = append(doc.Blocks, l.Paragraph("page/may-change"))
		doc.Actions = append(doc.Actions, l.Link("page/change-vote", page+"/ballot"))
	case open:
		doc.Actions = append(doc.Actions, l.Link("page/vote", page+"/ballot"))
	}

	doc.Actions = append(doc.Actions, l.Link("page/to-decision", page+"/page"))
	return doc
}
