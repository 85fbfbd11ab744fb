package evidence

import (
	"bytes"
	"reflect"
	"testing"
	"time"

	"tavolo/pkg/domain/decider/decidertest"
)

func fullPart() Part {
	at := time.Date(2025, 3, 4, 17, 30, 0, 999, time.UTC)
	found := []Finding{{Code: "token_vote", Decisions: []string{"a", "b"}, Item: "i", Initiative: "n", Groups: []string{"user"}, People: 3, At: at, Evidence: []uint64{1, 1 << 63}}}
	return Part{
		decision: &decisionFacts{id: "n:s:d", item: "i", closedAt: at, openedSeq: 7, closedSeq: 9, outcome: 2, fate: fateAwaited, fateSince: at,
			implementation: implementationFacts{due: at, doneAt: at.Add(time.Hour), explained: true},
			confirmation:   pendingConfirmation{deadline: at, lateAnswerSeq: 12},
			userInfluence: perUserDefinition[userInfluence]{
				{gotPreferredOutcome: "yes", professionalsDisagreed: true, power: 0.25},
				{power: -1, abstained: true},
			}, findings: found, actSeqs: []uint64{8}},
		session: &sessionExtract{id: "n:s", openedAt: at, kind: 2, attendanceList: []classifiedMember{{
			participant: "p1", isServiceUser: perUserDefinition[bool]{true, false},
		}}},
		item: &itemFacts{id: "i", proposer: "p1", proposedAt: at, admissionRefused: true},
		discussion: &discussion{
			item: "i", session: "n:s", hasSpokenWords: true,
			advice: []adviceFacts{{Number: 1, By: "p1", At: at, Seq: 5, answered: true}},
		},
		initiative: &initiativeFacts{
			id: "n", members: []classifiedMember{{participant: "p1"}}, withSide: []string{"p1"}, findings: found,
		},
	}
}

func TestReadPart_DecodesAppendedPart(t *testing.T) {
	t.Parallel()
	for _, p := range []Part{{}, {item: &itemFacts{id: "i"}}, fullPart()} {
		got, err := ReadPart(p.Append(nil))
		if err != nil || !reflect.DeepEqual(got, p) {
			t.Errorf("ReadPart = %+v, %v; want %+v", got, err, p)
		}
	}
}

// Truncated data and data with extra bytes are refused.
func TestReadPart_RefusesTruncatedData(t *testing.T) {
	t.Parallel()
	data := fullPart().Append(nil)
	for n := 1; n < len(data); n++ {
		if p, err := ReadPart(data[:n]); err == nil || !reflect.DeepEqual(p, Part{}) {
			t.Fatalf("ReadPart of %d of %d bytes = %+v, want a refusal", n, len(data), p)
		}
	}

	_, err := ReadPart(append(data, 0))
	decidertest.Answer{T: t, Err: err}.Refused("evidence/part-unreadable")
}

func FuzzReadPart(f *testing.F) {
	f.Add([]byte{})
	f.Add(fullPart().Append(nil))

	f.Fuzz(func(t *testing.T, data []byte) {
		p, err := ReadPart(data)
		if err != nil {
			return
		}
		written := p.Append(nil)
		again, err := ReadPart(written)
		if err != nil || !bytes.Equal(again.Append(nil), written) {
			t.Errorf("%x is encoded again as %x, which does not round-trip: %v", data, written, err)
		}
	})
}
