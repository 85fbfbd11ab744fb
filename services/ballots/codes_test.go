package ballots_test

import (
	"context"
	"crypto/sha256"
	"testing"

	"tavolo/internal/transport/call/ballotcall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func hashCode(code string) []byte {
	sum := sha256.Sum256([]byte(code))
	return sum[:]
}

func hashCodes(codes ...string) *commandv1.BoxWork {
	work := &commandv1.BoxWork{}
	for _, code := range codes {
		work.Codes = append(work.Codes, hashCode(code))
	}
	return work
}

// issueCodes issues a code to each voter as the gateway does: it sends only their hashes.
func (s *testServer) issueCodes(id string, voters []string, codes ...string) error {
	give := &commandv1.GivePaperCodes{Workspace: "dsm", Decision: vote, Participants: voters}
	return errorOf(s.sendWithCodes(id, facilitator, give, hashCodes(codes...)))
}

func (s *testServer) lookUpCode(code string) (*ballotsv1.CodeResponse, error) {
	return bus.Call(context.Background(), s.gateway, ballotcall.LookUpCode, &ballotsv1.CodeRequest{Code: hashCode(code)})
}

func (s *testServer) castWithCode(id, code, voter string, choice eventv1.Choice) (receipt string, err error) {
	ballot := &commandv1.CastSecretBallot{Workspace: "dsm", Decision: vote, Participant: voter, Choice: choice}
	resp, err := s.sendWithCodes(id, asParticipant(voter), ballot, &commandv1.BoxWork{Code: hashCode(code)})
	return resp.GetBallot(), err
}

func TestPaperCodeCastsOneBallot(t *testing.T) {
	t.Parallel()
	const unknown = "ballots/code-unknown"
	s := startMeeting(t)
	cast := func(code, voter string, choice eventv1.Choice) error {
		return errorOf(s.castWithCode(newID(), code, voter, choice))
	}

	// Codes are issued before the vote, so that they can be printed.
	noError(t, s.pose(vote, true))
	issueID := newID()
	noError(t, s.issueCodes(issueID, participants[:4], "one", "two", "three", "four"))
	wantRefusal(t, errorOf(s.lookUpCode("one")), "ballots/code-early")
	noError(t, s.sendAll(&commandv1.OpenVoting{Workspace: "dsm", Decision: vote}))

	wantEqual(t, "unused code", must(s.lookUpCode("one"))(t),
		&ballotsv1.CodeResponse{Workspace: "dsm", Decision: vote, Participant: "u1"})
	wantRefusal(t, errorOf(s.lookUpCode("guessed")), unknown)
	wantRefusal(t, cast("one", "u2", yes), unknown) // a code does not work for another participant

	ballotID := newID()
	receipt := must(s.castWithCode(ballotID, "one", "u1", yes))(t)
	wantEqual(t, "receipt of a repeated ballot", must(s.castWithCode(ballotID, "one", "u1", yes))(t), receipt)
	wantRefusal(t, cast("one", "u1", no), "ballots/code-used")
	wantEqual(t, "the code is used", must(s.lookUpCode("one"))(t).Used, true)

	// A ballot cast while signed in invalidates the participant's code, whether it was used or not.
	must(s.cast(newID(), "u2", no))(t)
	wantRefusal(t, cast("two", "u2", yes), "decision/own-ballot")
	noError(t, cast("three", "u3", yes))
	must(s.cast(newID(), "u3", no))(t)
	wantRefusal(t, cast("three", "u3", yes), "decision/own-ballot")

	// Repeating the request with other codes fails. A new code invalidates the earlier one, and a revoked code no
	// longer works.
	noError(t, s.issueCodes(issueID, participants[:4], "one", "two", "three", "four"))
	wantRefusal(t, s.issueCodes(issueID, participants[:4], "one", "two", "three", "other"), "ballots/codes-shown")
	noError(t, s.issueCodes(newID(), []string{"u4"}, "four again"))
	wantRefusal(t, errorOf(s.lookUpCode("four")), unknown)
	noError(t, s.sendAll(&commandv1.TakeBackPaperCodes{Workspace: "dsm", Decision: vote, Participants: []string{"u4"}}))
	wantRefusal(t, cast("four again", "u4", yes), unknown)

	// A participant can change the ballot with a new code: the last ballot counts.
	noError(t, s.issueCodes(newID(), []string{"u1", "u4"}, "one again", "last"))
	noError(t, cast("one again", "u1", no))
	for _, voter := range []string{"u5", "u6", "p1"} {
		must(s.cast(newID(), voter, yes))(t)
	}

	noError(t, s.closeVote(vote, newID()))
	wantRefusal(t, cast("last", "u4", yes), "decision/not-open")
	issued := s.wantResult(t, 3, 3).PaperCodes
	wantEqual(t, "codes in the log", len(issued), 7)
	wantEqual(t, "who issued the first", issued[0].GivenBy, "p1")

	waitUntil(t, "the codes are deleted", func() bool { return decider.CodeOf(errorOf(s.lookUpCode("last"))) == unknown })
	s.wantNothingLeft(t)
}

func TestPaperCodesAreStoredEncrypted(t *testing.T) {
	t.Parallel()
	const code = "KXWRTPQM"
	s := startVote(t)
	noError(t, s.issueCodes(newID(), []string{"u1"}, code))
	must(s.castWithCode(newID(), code, "u1", yes))(t)

	if files := wantInNoFile(t, s.dir, []byte(code), hashCode(code)[:8]); files < 3 {
		t.Errorf("searched %d files, want at least 3", files)
	}
}
