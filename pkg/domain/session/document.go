package session

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the documents of a meeting, such as a photo of the flip chart or a PDF. A document belongs to the
// participant who added it, who can withdraw it and so make it unreadable. The facilitator can hide a document that
// identifies or harms a person, giving a reason, and can show it again.
//
// Documents can be added before, during and after a meeting, because people often take the photo as they leave. Minutes
// that were already approved then need a new approval.

const (
	// DocumentBytesMost is the most bytes that an uploaded document may have. 8 MiB holds a scanned report of about
	// thirty pages. Clients scale pictures down before they upload them.
	DocumentBytesMost = 8 << 20
	// maxDocuments is the maximum number of documents in a meeting, not counting withdrawn ones.
	maxDocuments = 30
)

// Document is a picture or PDF uploaded for a meeting. Its content is in an encrypted file outside the event log.
type Document struct {
	Number uint32
	// By is the participant who added the document. It is empty if that person is not a member of the group.
	By string
	// Title is the document's title, and Key is the key that decrypts its file. Both are stored encrypted.
	Title, Key decider.Words
	Kind       eventv1.DocumentKind
	Bytes      uint32
	// File is the name of the encrypted file.
	File string
	At   time.Time
	// Withdrawn is true if the content was destroyed. Hidden is true if the facilitator hid the document.
	Withdrawn, Hidden bool
	// Reason is why the document was hidden, or destroyed on the data controller's order.
	Reason decider.Words
	// Forgotten is true if the department's data controller had the document destroyed, because it shows or names a
	// person.
	Forgotten bool
}

func (s *State) document(number uint32) (Document, error) {
	if number == 0 || int(number) > len(s.Documents) {
		return Document{}, decider.Refuse("session/no-such-document", "number", strconv.Itoa(int(number)))
	}
	return s.Documents[number-1], nil
}

func (s *State) hideDocument(c *commandv1.HideDocument) (proto.Message, error) {
	hide := !c.Show
	document, err := s.document(c.Number)
	switch {
	case err != nil:
		return nil, err
	case document.Withdrawn:
		return nil, decider.Refuse("session/document-withdrawn")
	case document.Hidden == hide:
		return nil, nil
	case hide && c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("session/document-reason-missing")
	}

	return &eventv1.DocumentHidden{Number: c.Number, Reason: c.Reason.GetSealed(), Shown: c.Show}, nil
}

// forgetDocument erases an uploaded document for privacy, for example a photo on which a person can be recognized. The
// command must give a reason. It returns no event if the content is already erased, which Withdrawn indicates.
func (s *State) forgetDocument(c *commandv1.ForgetDocument) (proto.Message, error) {
	document, err := s.document(c.Number)
	if err != nil || document.Withdrawn {
		return nil, err
	}
	if c.Reason.GetSealed() == nil {
		return nil, decider.Refuse("session/document-reason-missing")
	}

	return &eventv1.DocumentForgotten{Number: c.Number, Reason: c.Reason.GetSealed(), DestroyedKeys: document.keys()}, nil
}

func (s *State) withdrawDocument(c *commandv1.WithdrawDocument, actor *eventv1.Actor) (proto.Message, error) {
	document, err := s.document(c.Number)
	switch {
	case err != nil:
		return nil, err
	case !document.mayWithdraw(actor):
		return nil, decider.Refuse("session/document-of-another")
	case document.Withdrawn:
		return nil, nil
	}

	return &eventv1.DocumentWithdrawn{Number: c.Number, DestroyedKeys: document.keys()}, nil
}

func (d Document) keys() [][]byte { return decider.Keys(d.Title.Sealed, d.Key.Sealed) }

func (s *State) addDocument(c *commandv1.AddDocument, lookUpMember decision.Roll) (proto.Message, error) {
	if _, enrolled := lookUpMember(c.By); c.By != "" && !enrolled {
		return nil, decider.Refuse("session/not-enrolled", "participant", c.By)
	}

	activeCount := 0
	for _, d := range s.Documents {
		if !d.Withdrawn {
			activeCount++
		}
	}

	isIncomplete := c.File == "" || c.Key.GetSealed() == nil || c.Kind == eventv1.DocumentKind_DOCUMENT_KIND_UNSPECIFIED
	hasInvalidSize := c.Bytes == 0 || c.Bytes > DocumentBytesMost
	switch {
	case c.Title.GetSealed() == nil:
		return nil, decider.Refuse("session/document-without-title")
	case isIncomplete || hasInvalidSize:
		return nil, decider.Refuse("command/malformed") // the gateway checks the file first
	case activeCount >= maxDocuments:
		return nil, decider.Refuse("session/documents-too-many", "most", strconv.Itoa(maxDocuments))
	}

	return &eventv1.DocumentAdded{
		Number: uint32(len(s.Documents)) + 1, By: c.By, Title: c.Title.GetSealed(),
		Kind: c.Kind, Bytes: c.Bytes, File: c.File, Key: c.Key.GetSealed(),
	}, nil
}

// People may withdraw the documents that they added. The operator may withdraw any document, on behalf of people
// without a device.
func (d Document) mayWithdraw(actor *eventv1.Actor) bool {
	switch actor.GetCapacity() {
	case eventv1.Capacity_CAPACITY_OPERATOR:
		return true
	case eventv1.Capacity_CAPACITY_FACILITATOR:
		return d.By == actor.Participant // both are empty for a facilitator who is not a member of the group
	}
	return d.By != "" && d.By == actor.GetParticipant()
}

func (d *Document) erase() {
	*d = Document{Number: d.Number, By: d.By, Kind: d.Kind, File: d.File, At: d.At, Withdrawn: true}
}

func (s *State) evolveDocuments(f decider.Fact) bool {
	updateDocument := func(number uint32, apply func(*Document)) {
		if number > 0 && int(number) <= len(s.Documents) {
			s.Documents = slices.Clone(s.Documents) // copy: other goroutines may be reading the previous state
			apply(&s.Documents[number-1])
		}
	}

	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_DocumentAdded:
		added := e.DocumentAdded
		s.Documents = append(s.Documents, Document{
			Number: added.Number, By: added.By, Title: f.SealedText("title", added.Title), Key: f.SealedText("key", added.Key),
			Kind: added.Kind, Bytes: added.Bytes, File: added.File, At: f.Event.OccurredAt.AsTime(),
		})
	case *eventv1.Event_DocumentWithdrawn:
		updateDocument(e.DocumentWithdrawn.Number, (*Document).erase)
	case *eventv1.Event_DocumentForgotten:
		updateDocument(e.DocumentForgotten.Number, func(d *Document) {
			d.erase()
			d.Forgotten, d.Reason = true, f.SealedText("reason", e.DocumentForgotten.Reason)
		})
	case *eventv1.Event_DocumentHidden:
		updateDocument(e.DocumentHidden.Number, func(d *Document) {
			d.Hidden, d.Reason = !e.DocumentHidden.Shown, f.SealedText("reason", e.DocumentHidden.Reason)
		})
	default:
		return false
	}

	return true
}
