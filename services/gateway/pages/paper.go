package pages

import (
	"io"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Paper codes for a secret vote: the leader's page, which creates and prints them, and the page on which a voter
// types a code and votes on any device.

// Paper is the page for voting with a code: it shows the field for the code, then the slip, then the receipt.
type Paper struct {
	Kind, Title, Problem string
	// Code is the typed code. The form contains it, never an address.
	// Of contains the ids of the workspace and the decision.
	Code, Of string
	// Slip is set if the code is valid; Proposal and Until describe its vote.
	Slip            *Slip
	Proposal, Until string
	// Receipt is set after the ballot was cast.
	Receipt string
}

// PaperAsk builds the page that asks for a code.
func PaperAsk(lang, code, problem string) Paper {
	l := locale(lang)
	return Paper{Kind: l.say("page/ballot-page"), Title: l.say("page/paper-ask"), Code: code, Problem: problem}
}

// PaperSlip builds the page with the slip of a valid code.
func PaperSlip(lang, code string, in BallotInput) Paper {
	l, d := locale(lang), in.Decision
	in.Own = []*apiv1.OwnBallot{{Decision: d.Id, Participant: in.Me, Open: true}}
	b := BallotPage(lang, in)
	slip := b.Slips[0]
	slip.Of = l.say("page/paper-slip", "who", newGroupPeople(l, in.Initiative.GetParticipants()).name(in.Me))
	slip.Now = l.say("page/paper-alone")

	return Paper{Kind: l.say("page/ballot-page"), Title: d.Question, Problem: in.Problem, Code: code, Of: in.Workspace + " " + d.Id, Slip: &slip, Proposal: b.Proposal, Until: b.Until}
}

// PaperDone builds the page with the receipt.
func PaperDone(lang, receipt string) Paper {
	l := locale(lang)
	return Paper{Kind: l.say("page/ballot-page"), Title: l.say("page/paper-done"), Receipt: ReceiptCode(receipt)}
}

// ReceiptCode formats a receipt for comparison by eye: its first sixteen
// characters in groups of four. The client uses the same format.
func ReceiptCode(receipt string) string { return groupByFour(receipt[:min(16, len(receipt))]) }

// Codes is the page that creates codes, and the sheet with new ones.
type Codes struct {
	Title, Problem string
	Links          Line
	Command        string
	// May reports that codes can be created. People lists who can
	// get a code, and Given describes the codes given so far.
	May    bool
	People []CodeFor
	Given  []string
	// Slips are the new codes to print. They are shown only once.
	Slips []CodeSlip
	// Address is the page for typing codes, in a form that people can read aloud.
	Address string
}

// CodeFor is a person who can get a code.
type CodeFor struct {
	Participant, Name string
	// Has reports that the person has a valid code.
	Has bool
}

// CodeSlip is the slip to print for one person.
type CodeSlip struct{ Name, Code string }

// CodesInput is the data for the page.
type CodesInput struct {
	FormReader
	Decision   *apiv1.DecisionView
	Initiative *apiv1.InitiativeView
	// Made contains the new codes by participant id.
	Made map[string]string
	// Address is the page for typing codes.
	Address string
}

// CodesPage builds the page.
func CodesPage(lang string, in CodesInput) Codes {
	l, d := locale(lang), in.Decision
	p := newGroupPeople(l, in.Initiative.GetParticipants())
	page := "/w/" + in.Workspace + "/d/" + d.Id
	c := Codes{Title: d.Question, Problem: in.Problem, Links: Line{l.Link("page/to-decision", page+"/page")}, Command: in.Command(), Address: in.Address}

	has := map[string]bool{}
	for _, given := range d.PaperCodes {
		if !given.Ended {
			has[given.Participant] = true
		}
	}

	c.Given = describeCodes(p, d)

	accepting := d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && !d.Stopped
	c.May = in.Leads && d.Charter.GetBoxed() && (accepting || d.Phase == apiv1.DecisionPhase_DECISION_PHASE_POSED)
	for _, who := range codeRecipients(in) {
		c.People = append(c.People, CodeFor{Participant: who, Name: p.name(who), Has: has[who]})
		if code := in.Made[who]; code != "" {
			c.Slips = append(c.Slips, CodeSlip{Name: p.name(who), Code: groupByFour(code)})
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

// Paper writes the page for voting with a code.
func (f Frame) Paper(w io.Writer, p Paper) error {
	return f.write(w, "paper.html", page{Frame: f, Title: p.Kind + ": " + typed.Own(p.Title), Paper: p})
}

// Codes writes the page that creates codes.
func (f Frame) Codes(w io.Writer, c Codes) error {
	return f.write(w, "codes.html", page{
		Frame: f, Title: locale(f.Lang).say("page/codes") + ": " + typed.Own(c.Title), Codes: c,
	})
}
