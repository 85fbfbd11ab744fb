package session_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const photo = eventv1.DocumentKind_DOCUMENT_KIND_JPEG

var (
	add               = &commandv1.AddDocument{By: "u1", Title: words, Kind: photo, Bytes: 9, File: "f1", Key: words}
	added             = &eventv1.DocumentAdded{Number: 1, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed}
	documentWithdrawn = &eventv1.DocumentWithdrawn{Number: 1, DestroyedKeys: [][]byte{[]byte("key"), []byte("key")}}
)

func sentBy(participant string, capacity eventv1.Capacity, body proto.Message) *commandv1.Command {
	return decidertest.Asked(&eventv1.Actor{Participant: participant, Capacity: capacity}, body)
}

func TestDocumentsCanBeAddedInEveryPhase(t *testing.T) {
	t.Parallel()

	scenario(t).Given(prepared).When(add).Then(added)
	scenario(t).Given(prepared, opened).When(add).Then(added)
	scenario(t).Given(prepared, opened, closed, added).When(add).Then(&eventv1.DocumentAdded{Number: 2, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed})
	scenario(t).When(add).Refused("session/unknown")

	addWith := func(change func(*commandv1.AddDocument)) decidertest.Outcome {
		changed := proto.CloneOf(add)
		change(changed)
		return scenario(t).Given(prepared).When(changed)
	}
	addWith(func(c *commandv1.AddDocument) { c.By = "x9" }).Refused("session/not-enrolled")
	addWith(func(c *commandv1.AddDocument) { c.Title = nil }).Refused("session/document-without-title")
	addWith(func(c *commandv1.AddDocument) { c.Key = nil }).Refused("command/malformed")
	addWith(func(c *commandv1.AddDocument) { c.Bytes = session.DocumentBytesMost + 1 }).Refused("command/malformed")

	full := scenario(t).Given(prepared)
	for i := range uint32(30) {
		full = full.Given(&eventv1.DocumentAdded{Number: i + 1, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f", Key: sealed})
	}

	full.When(add).Refused("session/documents-too-many")
	full.Given(documentWithdrawn).When(add).Then(&eventv1.DocumentAdded{Number: 31, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed})
}

func TestOnlyTheOwnerCanWithdrawADocument(t *testing.T) {
	t.Parallel()

	const asParticipant, asFacilitator = eventv1.Capacity_CAPACITY_PARTICIPANT, eventv1.Capacity_CAPACITY_FACILITATOR
	withdraw, given := &commandv1.WithdrawDocument{Number: 1}, scenario(t).Given(prepared, opened, closed, added)
	given.When(sentBy("u1", asParticipant, withdraw)).Then(documentWithdrawn)
	given.When(sentBy("u1", asFacilitator, withdraw)).Then(documentWithdrawn)
	given.When(sentBy("u2", asParticipant, withdraw)).Refused("session/document-of-another")
	given.When(sentBy("u2", asFacilitator, withdraw)).Refused("session/document-of-another")
	given.When(sentBy("", eventv1.Capacity_CAPACITY_OPERATOR, withdraw)).Then(documentWithdrawn)
	given.Given(documentWithdrawn).When(sentBy("u1", asParticipant, withdraw)).Then()
	given.When(sentBy("u1", asParticipant, &commandv1.WithdrawDocument{Number: 2})).Refused("session/no-such-document")

	if d := given.Given(documentWithdrawn).State().Documents[0]; d.Title.Sealed != nil || d.Key.Sealed != nil || !d.Withdrawn || d.File != "f1" {
		t.Errorf("withdrawn document = %+v, want its file name, but no title and no key", d)
	}

	withoutOwner := scenario(t).Given(prepared, &eventv1.DocumentAdded{Number: 1, Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed})
	withoutOwner.When(sentBy("", asParticipant, withdraw)).Refused("session/document-of-another")
	withoutOwner.When(sentBy("", asFacilitator, withdraw)).Then(documentWithdrawn)
}

func TestFacilitatorCanHideAndShowADocument(t *testing.T) {
	t.Parallel()
	hide, hidden := &commandv1.HideDocument{Number: 1, Reason: words}, &eventv1.DocumentHidden{Number: 1, Reason: sealed}
	given := scenario(t).Given(prepared, added)
	given.When(hide).Then(hidden)
	given.When(&commandv1.HideDocument{Number: 1}).Refused("session/document-reason-missing")
	given.When(&commandv1.HideDocument{Number: 1, Show: true}).Then()
	given.Given(hidden).When(hide).Then()
	given.Given(hidden).When(&commandv1.HideDocument{Number: 1, Show: true}).Then(&eventv1.DocumentHidden{Number: 1, Shown: true})
	given.Given(documentWithdrawn).When(hide).Refused("session/document-withdrawn")

	if d := given.Given(hidden).State().Documents[0]; !d.Hidden || d.Reason.Sealed == nil || d.Key.Sealed == nil {
		t.Errorf("hidden document = %+v, want it hidden, with the reason and its key", d)
	}

	given.Given(hidden).When(sentBy("u1", eventv1.Capacity_CAPACITY_PARTICIPANT, &commandv1.WithdrawDocument{Number: 1})).Then(documentWithdrawn)
}

// A correction replaces the facts of the meeting, but not its documents.
func TestDocumentsSurviveACorrectionOfTheMeeting(t *testing.T) {
	t.Parallel()
	if s := scenario(t).Given(prepared, opened, added, &eventv1.SessionCorrected{Title: sealed}).State(); len(s.Documents) != 1 {
		t.Errorf("got %d documents after a correction, want 1", len(s.Documents))
	}
	if before, after := scenario(t).Given(prepared, opened, closed).State(), scenario(t).Given(prepared, opened, closed, added).State(); after.MinutesSeq <= before.MinutesSeq {
		t.Errorf("MinutesSeq after another document = %d, want more than %d", after.MinutesSeq, before.MinutesSeq)
	}
}
