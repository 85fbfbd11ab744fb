package sampledata

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// A group's first meeting talks until it agrees. It draws the same random numbers as a meeting that votes, and gives
// service users the same roles.

// Note is a paragraph about the item with the id Item.
type Note struct{ Item, Text string }

var paragraphs = []string{
	"Ne abbiamo parlato a lungo. Alcuni avevano dei dubbi sui tempi.",
	"Chi frequenta il centro ha raccontato come va oggi.",
	"Gli operatori hanno spiegato che cosa si può fare con i turni di adesso.",
}

func (g *generator) decideWithoutVote(decision *minutesfile.Decision, procedure decisionProcedure) {
	switch procedure {
	case doubleMajority, jointMajority, consent, ratified:
		decision.Charter.Rule = &minutesfile.Rule{Method: minutesfile.MethodAgreement}
		decision.Electorate = g.consentElectors(noBallot)
	case noUsersInGroup:
		decision.Charter.Rule = &minutesfile.Rule{Method: minutesfile.MethodAgreement}
		decision.Electorate = presentElectors(g.professionals, minutesfile.StandingConsent, noBallot)
	case usersInformed:
		decision.Charter.Rule = &minutesfile.Rule{Method: minutesfile.MethodElsewhere, ByManagement: true}
		decision.Electorate = presentElectors(slices.Concat(g.users, g.professionals), minutesfile.StandingInformed, noBallot)
	}
}

func (u *Untold) replaceVoteWithNotes(item minutesfile.Item) {
	u.Notes = append(u.Notes, Note{Item: item.ID, Text: paragraphs[len(u.Notes)%len(paragraphs)]})

	decision := item.Decisions[0]
	if decision.Charter == nil {
		return
	}
	if method := decision.Charter.Rule.Method; method == minutesfile.MethodAgreement || method == minutesfile.MethodElsewhere {
		u.Eased = slices.DeleteFunc(u.Eased, func(id string) bool { return id == decision.ID })
		u.Rounds = slices.DeleteFunc(u.Rounds, func(r Rounds) bool { return r.Decision == decision.ID })
	}
}

func noteSteps(file *minutesfile.File, notes []Note) (steps []minutesfile.Step) {
	group := file.Initiative.ID
	for i, note := range notes {
		steps = append(steps, newStep("session", timestamppb.New(file.Session.ClosedAt), &commandv1.TakeNotes{
			Workspace: file.Department.ID, Session: group + ":" + file.Session.ID, Item: group + ":" + note.Item,
			Edits: []*commandv1.ParagraphEdit{{Paragraph: fmt.Sprint("n", i+1), Text: clearText(note.Text)}},
		}))
	}
	return steps
}
