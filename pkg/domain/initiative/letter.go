package initiative

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps the letters that a group has sent, and their links (docs/rules/letters.md). Package aggregate checks
// and sends their requests.

// Letter is a letter that has left the group.
type Letter struct {
	ID     string
	SentAt time.Time
	// Seq is the log sequence of the sending. The letter says what the record said then.
	Seq uint64
	// Title and Heading are the group's at the sending.
	Title, Heading decider.Words
	// LacksPassages is true if version 1.8.0 or an earlier one sent it, which printed no passages of a joint document.
	LacksPassages bool
	// Requests were sent by this letter, and Reminders before it.
	Requests, Reminders []string
	// LinkHashes has more than one hash if the letter was printed again when its secret was no longer known.
	LinkHashes  [][]byte
	Revocations int
}

// AllRequests returns the new requests, followed by the reminders.
func (l *Letter) AllRequests() []string { return slices.Concat(l.Requests, l.Reminders) }

func (l *Letter) hasLink(hash []byte) bool {
	return slices.ContainsFunc(l.LinkHashes, func(own []byte) bool { return bytes.Equal(own, hash) })
}

// Letters are a group's letters. Copies of a state share them, so each change replaces the slice or the map.
type Letters struct {
	// Sent is oldest first, and lacks the letters that were taken back.
	Sent []Letter
	// Reasons has the group's reason for a request, by the request's id.
	Reasons map[string]decider.Words
	// Explanations has every reason that was written, oldest first, because a letter keeps the one that it had.
	Explanations []Explanation
}

// Explanation is a reason that the group wrote for a request.
type Explanation struct {
	Seq     uint64
	Request string
	Reason  decider.Words
}

// AsInLetter returns a group that has only what a letter says of it: its title, heading and reasons at the sending.
func (s *State) AsInLetter(letter *Letter) *State {
	sender := &State{Title: letter.Title}
	sender.Letterhead.Heading, sender.Letters.Reasons = letter.Heading, map[string]decider.Words{}
	for _, explanation := range s.Letters.Explanations {
		if explanation.Seq <= letter.Seq {
			sender.Letters.Reasons[explanation.Request] = explanation.Reason
		}
	}
	return sender
}

// ByID returns nil if there is no such letter.
func (l Letters) ByID(id string) *Letter {
	return l.latest(func(letter *Letter) bool { return letter.ID == id })
}

// ByLink returns the letter whose link has this hash, or nil.
func (l Letters) ByLink(hash []byte) *Letter {
	return l.latest(func(letter *Letter) bool { return letter.hasLink(hash) })
}

// ByRequest returns the latest letter that has a request, or nil.
func (l Letters) ByRequest(id string) *Letter {
	return l.latest(func(letter *Letter) bool { return slices.Contains(letter.AllRequests(), id) })
}

func (l Letters) latest(matches func(*Letter) bool) *Letter {
	for i := range slices.Backward(l.Sent) {
		if matches(&l.Sent[i]) {
			return &l.Sent[i]
		}
	}
	return nil
}

func (l Letters) explain(c *commandv1.ExplainRequest) proto.Message {
	if c.Reason.GetSealed() == nil && l.Reasons[c.Decision].Sealed == nil {
		return nil
	}
	return &eventv1.RequestExplained{Decision: c.Decision, Reason: c.Reason.GetSealed()}
}

func (l Letters) send(c *commandv1.SendLetter) (facts []proto.Message, err error) {
	linked := l.ByLink(c.LinkHash)
	if len(c.LinkHash) != 0 && len(c.LinkHash) != sha256.Size || linked != nil && linked.ID != c.Letter {
		return nil, decider.Refuse("command/malformed")
	}

	if l.ByID(c.Letter) == nil {
		facts = append(facts, &eventv1.LetterSent{Letter: c.Letter, Requests: c.Requests, Reminders: c.Reminders})
	}
	if len(c.LinkHash) > 0 && linked == nil {
		facts = append(facts, &eventv1.LetterLinked{Letter: c.Letter, LinkHash: c.LinkHash})
	}
	return facts, nil
}

func (l Letters) takeBack(c *commandv1.TakeBackLetter) (proto.Message, error) {
	if l.ByID(c.Letter) == nil {
		return nil, decider.Refuse("initiative/letter-unknown")
	}
	return &eventv1.LetterTakenBack{Letter: c.Letter}, nil
}

func (l Letters) revokeLink(c *commandv1.RevokeLetterLink) (proto.Message, error) {
	switch letter := l.ByID(c.Letter); {
	case letter == nil:
		return nil, decider.Refuse("initiative/letter-unknown")
	case len(letter.LinkHashes) == 0:
		return nil, nil
	}
	return &eventv1.LetterLinkRevoked{Letter: c.Letter}, nil
}

func (s *State) evolveLetters(f decider.Fact) {
	l := &s.Letters
	l.Sent = slices.Clone(l.Sent)

	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_RequestExplained:
		reasons := map[string]decider.Words{}
		maps.Copy(reasons, l.Reasons)
		request, reason := e.RequestExplained.Decision, f.SealedText("reason", e.RequestExplained.Reason)
		reasons[request] = reason
		l.Reasons, l.Explanations = reasons, append(slices.Clip(l.Explanations), Explanation{f.Seq, request, reason})
	case *eventv1.Event_LetterSent:
		l.Sent = append(l.Sent, Letter{
			ID: e.LetterSent.Letter, SentAt: f.Event.OccurredAt.AsTime(), Seq: f.Seq, Title: s.Title, Heading: s.Letterhead.Heading,
			Requests: e.LetterSent.Requests, Reminders: e.LetterSent.Reminders, LacksPassages: f.PredatesWordings,
		})
	case *eventv1.Event_LetterLinked:
		if letter := l.ByID(e.LetterLinked.Letter); letter != nil {
			letter.LinkHashes = append(slices.Clip(letter.LinkHashes), e.LetterLinked.LinkHash)
		}
	case *eventv1.Event_LetterLinkRevoked:
		if letter := l.ByID(e.LetterLinkRevoked.Letter); letter != nil {
			letter.LinkHashes, letter.Revocations = nil, letter.Revocations+1
		}
	case *eventv1.Event_LetterTakenBack:
		l.Sent = slices.DeleteFunc(l.Sent, func(letter Letter) bool { return letter.ID == e.LetterTakenBack.Letter })
	}
}
