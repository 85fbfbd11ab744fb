package ballots_test

import (
	"context"
	"crypto/sha256"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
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

func (s *testServer) lookUpCode(code string) (*ballotsv1.CodeResponse, error) {
	return bus.Call(context.Background(), s.gateway, ballotcall.LookUpCode, &ballotsv1.CodeRequest{Code: hashCode(code)})
}

func TestStoredBallotsWithCodesCount(t *testing.T) {
	t.Parallel()
	s := startVote(t)
	for _, voter := range []string{"u1", "u2"} {
		noError(t, s.services[0].StoreVoteWithCode(t.Context(), "dsm", vote, voter, yes, hashCode("of "+voter)))
	}
	s.close()
	noError(t, s.start(serverOptions{}))

	wantRefusal(t, errorOf(s.lookUpCode("of u1")), "ballots/code-unknown")
	must(s.cast(newID(), "u2", no))(t) // replaces the ballot that her code cast
	for i, voter := range []string{"u3", "u4", "u5", "u6"} {
		must(s.cast(newID(), voter, []eventv1.Choice{yes, no}[i%2]))(t)
	}

	noError(t, s.closeVote(vote, newID()))
	s.wantResult(t, 3, 3)
	s.wantNothingLeft(t)
}

func TestCodesAreStoredEncrypted(t *testing.T) {
	t.Parallel()
	const code = "KXWRTPQM"
	s, open := startMeeting(t), scaleCommand(totalsOnly, askListed)
	open.Recipients = &commandv1.NewRecipients{Participants: participants[:5], People: 1}
	noError(t, s.sendAll(open))
	s.issueAnswerCodes(t, []string{"#1"}, code)
	noError(t, s.answerWithCode("#1", code, "1"))

	if files := wantInNoFile(t, s.dir, []byte(code), hashCode(code)[:8]); files < 3 {
		t.Errorf("searched %d files, want at least 3", files)
	}
}

func TestPrintedCodesSurviveARepeatedRequest(t *testing.T) {
	t.Parallel()
	s, open := startMeeting(t), scaleCommand(totalsOnly, askListed)
	open.Recipients = &commandv1.NewRecipients{Participants: participants[:5], People: 1}
	noError(t, s.sendAll(open))

	id := newID()
	give := &commandv1.GiveAnswerCodes{Workspace: "dsm", Questionnaire: questionnaireID, Respondents: []string{"#1"}}
	issue := func(code string) error { return errorOf(s.sendWithCodes(id, facilitator, give, hashCodes(code))) }

	noError(t, issue("one"))
	noError(t, issue("one"))
	wantRefusal(t, issue("other"), "ballots/codes-shown")
	noError(t, s.answerWithCode("#1", "one", "1"))
}
