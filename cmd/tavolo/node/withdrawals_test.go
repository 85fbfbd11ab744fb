package node

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/erasurelist"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRestoreRevokesOnlyARevivedLink(t *testing.T) {
	t.Parallel()
	hash, none := []byte{1}, decision.RevokedLinkHash()
	ofLetter := &commandv1.RevokeLetterLink{Workspace: "w", Initiative: "g", Letter: "a"}

	for _, test := range []struct {
		id                 string
		given, ended, want proto.Message
	}{
		{"g", &eventv1.LetterLinked{Letter: "a"}, &eventv1.LetterLinkRevoked{Letter: "a"}, ofLetter},
		{"g", &eventv1.LetterLinked{Letter: "a"}, &eventv1.LetterTakenBack{Letter: "a"}, ofLetter},
		{
			"g", &eventv1.ManagementNamed{LinkHash: hash}, &eventv1.ManagementNamed{},
			&commandv1.NameManagement{Workspace: "w", Initiative: "g", LinkHash: []byte{}},
		},
		{
			"g:s:d", &eventv1.ConfirmationRequested{LinkHash: hash}, &eventv1.ConfirmationRequested{LinkHash: none},
			&commandv1.RequestConfirmation{Workspace: "w", Decision: "g:s:d", LinkHash: none},
		},
	} {
		var log []eventlog.Recorded
		for i, fact := range []proto.Message{test.given, test.ended, test.given, test.ended, test.given} {
			at := timestamppb.New(time.Unix(int64(i), 0))
			commit := &eventv1.Commit{AggregateId: test.id, RecordedAt: at, Events: decider.Events(at, fact)}
			log = append(log, eventlog.Recorded{Commit: commit})
		}

		entry := erasurelist.Stated("w", 4, log[3].Commit, nil)[0]
		for restored, want := range []proto.Message{nil, test.want, nil, test.want, nil, nil} {
			if got := withdrawalCommand(entry, log[:restored]); !proto.Equal(got, want) {
				t.Errorf("%T, %d commits restored: got %v, want %v", test.ended, restored, got, want)
			}
		}
	}
}
