package demo

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has the meetings in which people talk and one person takes notes.

func (b *commandBuilder) addAsNoteTaker(body proto.Message) {
	b.addAs(b.NoteTaker, body)
	b.commands[len(b.commands)-1].Actor.Capacity = eventv1.Capacity_CAPACITY_FACILITATOR
}

func (b *commandBuilder) takeNotes(session, itemID string, item agendaItem) {
	previous := ""
	for _, paragraph := range item.Notes {
		id := fmt.Sprint("n", len(b.commands))
		b.addAsNoteTaker(&commandv1.TakeNotes{
			Workspace: Workspace, Session: session, Item: itemID,
			Edits: []*commandv1.ParagraphEdit{{Paragraph: id, After: previous, Text: text(paragraph)}},
		})
		previous = id
	}
}

func (item agendaItem) matter() eventv1.Matter {
	return eventv1.Matter(eventv1.Matter_value["MATTER_"+strings.ToUpper(item.Matter)])
}

// recordOutcome reports whether the item has an outcome.
func (b *commandBuilder) recordOutcome(session, decisionID, itemID string, item agendaItem) bool {
	switch {
	case item.Agreed != "":
		b.addAsNoteTaker(&commandv1.RecordAgreement{
			Workspace: Workspace, Decision: decisionID, Item: itemID, Wording: text(item.Agreed), Matter: item.matter(),
		})
	case item.Asked != "":
		b.addAsNoteTaker(&commandv1.RecordAgreement{
			Workspace: Workspace, Decision: decisionID, Item: itemID, Wording: text(item.Asked),
			LastWord: eventv1.LastWord_LAST_WORD_ADVICE, OtherBody: optionalText(item.To), Matter: item.matter(),
		})
	case item.AskedAlone != "":
		b.addAsNoteTaker(&commandv1.RecordMemberRequest{
			Workspace: Workspace, Decision: decisionID, Item: itemID, Wording: text(item.AskedAlone),
			By: b.pseudonyms[item.By],
		})
	case item.Heard != "":
		b.addAsNoteTaker(&commandv1.RecordOutsideDecision{
			Workspace: Workspace, Decision: decisionID, Item: itemID, Wording: text(item.Heard), ByManagement: true,
			Hearing: commandv1.Hearing_HEARING_HEARD_FIRST, Followed: eventv1.Followed_FOLLOWED_IN_PART,
			Matter: item.matter(),
		})
	case item.Told != "":
		b.addAsNoteTaker(&commandv1.RecordOutsideDecision{
			Workspace: Workspace, Decision: decisionID, Item: itemID, Wording: text(item.Told),
			ByManagement: true, Hearing: commandv1.Hearing_HEARING_ONLY_TOLD, Matter: item.matter(),
		})
	default:
		b.addAsNoteTaker(&commandv1.PostponeItem{Workspace: Workspace, Session: session, Item: itemID})
		return false
	}
	return true
}

func (b *commandBuilder) answerAgreement(decisionID string, item agendaItem, staysOpen bool) {
	if item.Agreed == "" && item.Asked == "" {
		return
	}

	count := &commandv1.CountAgreementAnswers{Workspace: Workspace, Decision: decisionID}
	for _, name := range slices.Concat(item.Confirmed, item.Denied) {
		answer := decision.AnswerText(b.pseudonyms[name], slices.Contains(item.Confirmed, name))
		b.addAs(name, &commandv1.AnswerAgreement{
			Workspace: Workspace, Decision: decisionID, Participant: b.pseudonyms[name], Answer: text(answer),
		})
		b.commands[len(b.commands)-1].Actor.Participant = ""
		count.Answers = append(count.Answers, answer)
	}

	if !staysOpen {
		b.addAsFacilitator(count)
	}
}
