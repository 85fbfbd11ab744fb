package session_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const photo = eventv1.DocumentKind_DOCUMENT_KIND_JPEG

var (
	add   = &commandv1.AddDocument{By: "u1", Title: words, Kind: photo, Bytes: 9, File: "f1", Key: words}
	added = &eventv1.DocumentAdded{Number: 1, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed}
	taken = &eventv1.DocumentWithdrawn{Number: 1, DestroyedKeys: [][]byte{[]byte("key"), []byte("key")}}
)

func as(participant string, capacity eventv1.Capacity, body proto.Message) *commandv1.Command {
	return decidertest.Asked(&eventv1.Actor{Participant: participant, Capacity: capacity}, body)
}

func TestDocumentsCanBeAddedInEveryPhase(t *testing.T) {
	t.Parallel()

	scenario(t).Given(prepared).When(add).Then(added)
	scenario(t).Given(prepared, opened).When(add).Then(added)
	scenario(t).Given(prepared, opened, closed, added).When(add).Then(&eventv1.DocumentAdded{Number: 2, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed})
	scenario(t).When(add).Refused("session/unknown")

	for code, change := range map[string]func(*commandv1.AddDocument){
		"nobody":    func(c *commandv1.AddDocument) { c.By = "x9" },
		"no words":  func(c *commandv1.AddDocument) { c.Title = nil },
		"no key":    func(c *commandv1.AddDocument) { c.Key = nil },
		"too large": func(c *commandv1.AddDocument) { c.Bytes = session.DocumentBytesMost + 1 },
	} {
		wrong := proto.CloneOf(add)
		change(wrong)
		switch outcome := scenario(t).Given(prepared).When(wrong); code {
		case "nobody":
			outcome.Refused("session/not-enrolled")
		case "no words":
			outcome.Refused("session/document-without-title")
		default:
			outcome.Refused("command/malformed")
		}
	}

	full := scenario(t).Given(prepared)
	for i := range uint32(30) {
		full = full.Given(&eventv1.DocumentAdded{Number: i + 1, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f", Key: sealed})
	}

	full.When(add).Refused("session/documents-too-many")
	full.Given(taken).When(add).Then(&eventv1.DocumentAdded{Number: 31, By: "u1", Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed})
}

func TestOnlyTheOwnerCanWithdrawADocument(t *testing.T) {
	t.Parallel()

	const takesPart, runs = eventv1.Capacity_CAPACITY_PARTICIPANT, eventv1.Capacity_CAPACITY_FACILITATOR
	back, given := &commandv1.WithdrawDocument{Number: 1}, scenario(t).Given(prepared, opened, closed, added)
	given.When(as("u1", takesPart, back)).Then(taken)
	given.When(as("u1", runs, back)).Then(taken)
	given.When(as("u2", takesPart, back)).Refused("session/document-of-another")
	given.When(as("u2", runs, back)).Refused("session/document-of-another")
	given.When(as("", eventv1.Capacity_CAPACITY_OPERATOR, back)).Then(taken)
	given.Given(taken).When(as("u1", takesPart, back)).Then()
	given.When(as("u1", takesPart, &commandv1.WithdrawDocument{Number: 2})).Refused("session/no-such-document")

	if d := given.Given(taken).State().Documents[0]; d.Title.Sealed != nil || d.Key.Sealed != nil || !d.Withdrawn || d.File != "f1" {
		t.Errorf("after it was taken back there is %+v", d)
	}

	nobodys := scenario(t).Given(prepared, &eventv1.DocumentAdded{Number: 1, Title: sealed, Kind: photo, Bytes: 9, File: "f1", Key: sealed})
	nobodys.When(as("", takesPart, back)).Refused("session/document-of-another")
	nobodys.When(as("", runs, back)).Then(taken)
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
	given.Given(taken).When(hide).Refused("session/document-withdrawn")

	if d := given.Given(hidden).State().Documents[0]; !d.Hidden || d.Reason.Sealed == nil || d.Key.Sealed == nil {
		t.Errorf("hidden it is %+v", d)
	}

	given.Given(hidden).When(as("u1", eventv1.Capacity_CAPACITY_PARTICIPANT, &commandv1.WithdrawDocument{Number: 1})).Then(taken)
}

// A correction replaces the facts of the meeting, but not its documents.
func TestDocumentsSurviveACorrectionOfTheMeeting(t *testing.T) {
	t.Parallel()
	if s := scenario(t).Given(prepared, opened, added, &eventv1.SessionCorrected{Title: sealed}).State(); len(s.Documents) != 1 {
		t.Errorf("%d documents are left", len(s.Documents))
	}
	if before, after := scenario(t).Given(prepared, opened, closed).State(), scenario(t).Given(prepared, opened, closed, added).State(); after.MinutesSeq <= before.MinutesSeq {
		t.Error("minutes with another photo are the same minutes")
	}
}
