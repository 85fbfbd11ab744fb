package jointdocument_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/jointdocument"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func ofBytes(size int) *eventv1.Sealed {
	return &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: make([]byte, size)}
}

func withPassages(count, size int) []proto.Message {
	facts, text := []proto.Message{created}, ofBytes(size)
	for i := range uint32(count) {
		facts = append(facts, &eventv1.PassageWritten{Passage: i + 1, Number: i + 1, Text: text, By: "u1"})
	}
	return facts
}

func write(size int, passage uint32, replaces ...uint32) *commandv1.WritePassage {
	text := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: ofBytes(size)}}
	return &commandv1.WritePassage{Text: text, By: "u1", Passage: passage, Replaces: replaces}
}

func wantAccepted(t *testing.T, given decidertest.Scenario[jointdocument.State], command proto.Message) {
	t.Helper()
	events, err := jointdocument.Decide(given.State(), decidertest.Command(command), testGroup(nil), decidertest.Now)
	if err != nil || len(events) != 1 {
		t.Errorf("got %d events and %v, want one event", len(events), err)
	}
}

func TestDraftTakesAMillionBytes(t *testing.T) {
	t.Parallel()

	given := scenario(t, testGroup(nil)).Given(withPassages(99, 10_000)...)
	wantAccepted(t, given, write(10_000, 0))
	given.When(write(10_001, 0)).Refused("jointdocument/too-long")
	wantAccepted(t, given, write(20_000, 1, 1))
	given.When(write(20_000, 1)).Refused("jointdocument/too-long") // both texts would stay
	wantAccepted(t, given.Given(&eventv1.PassageRemoved{Passage: 1, Texts: []uint32{1}}), write(20_000, 0))
}

func TestDocumentBeyondTheLimitsCanBeShortened(t *testing.T) {
	t.Parallel()
	firstHalf := &eventv1.PassagePiece{Text: 1, End: 10_000}
	keep := func(pieces ...*eventv1.PassagePiece) *commandv1.WritePassage {
		return &commandv1.WritePassage{By: "u1", Passage: 1, Replaces: []uint32{1}, Pieces: pieces}
	}

	given := scenario(t, testGroup(nil)).Given(withPassages(440, 20_000)...)
	wantAccepted(t, given, write(100, 1, 1))
	wantAccepted(t, given, keep(firstHalf))
	given.When(keep(firstHalf, firstHalf, firstHalf)).Refused("jointdocument/too-long")
	wantAccepted(t, given, &commandv1.RemovePassage{By: "u1", Passage: 1, Texts: []uint32{1}})
}

func TestHistoryHasLimits(t *testing.T) {
	t.Parallel()
	rewritten := func(times uint32, size int) []proto.Message {
		facts, text := withPassages(1, size), ofBytes(size)
		for i := range times {
			facts = append(facts, &eventv1.PassageWritten{Passage: 1, Number: i + 2, Text: text, Replaces: []uint32{i + 1}})
		}
		return facts
	}

	given := scenario(t, testGroup(nil))
	wantAccepted(t, given.Given(rewritten(298, 10)...), write(10, 1, 299))
	given.Given(rewritten(299, 10)...).When(write(10, 1, 300)).Refused("jointdocument/passage-full")
	given.Given(rewritten(199, 20_000)...).When(write(10, 0)).Refused("jointdocument/full")
	given.Given(withPassages(2000, 10)...).When(write(10, 0)).Refused("jointdocument/full")
}
