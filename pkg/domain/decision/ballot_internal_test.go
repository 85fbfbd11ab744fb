package decision

import (
	"testing"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOriginOfAnImportedBallotIsNoSignIn(t *testing.T) {
	t.Parallel()

	file := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	for cast, want := range map[*eventv1.BallotCast]eventv1.BallotOrigin{
		{Participant: "u1"}:                    eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED,
		{Participant: "u1", EnteredBy: "u1"}:   eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED,
		{Participant: "u1", EnteredBy: "p1"}:   originEntered,
		{Participant: "u1", Origin: originOwn}: originOwn,
	} {
		if got, isSignedIn := agreed().ballotOrigin(cast, file); got != want || isSignedIn {
			t.Errorf("%v: %v and signed in: %t, want %v without a sign-in", cast, got, isSignedIn, want)
		}
	}
}
