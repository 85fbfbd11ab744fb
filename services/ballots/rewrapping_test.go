package ballots_test

import (
	"errors"
	"path/filepath"
	"testing"

	"tavolo/pkg/vault"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ballots"
)

// The KEK changes and is destroyed during a secret vote with a code on paper and a questionnaire with whole answers.
func TestRewrap_KeepsBallotsCodesAndAnswers(t *testing.T) {
	t.Parallel()
	first, secondSecret, current := vault.NewKEK(1, vault.Key{1}), vault.Key{2}, vault.NewKEK(1, vault.Key{1})
	s := startServer(t, serverOptions{kek: current})
	noError(t, errors.Join(s.openMeeting(), s.openVote(vote)))
	for i, voter := range participants[1:] {
		must(s.cast(newID(), voter, []eventv1.Choice{yes, no}[i%2]))(t)
	}
	noError(t, s.sendAll(scaleCommand(wholeAnswers, askGroup)))
	s.answerAll(t, "1", participants[:5]...)
	s.issueAnswerCodes(t, participants[5:6], "one")

	current.Become(vault.NewKEK(2, secondSecret, first))
	noError(t, s.services[0].Rewrap(t.Context()))
	s.close()

	const folder = "dsm/" + questionnaireID
	answersDir, secondOnly := filepath.Join(s.dir, "answers"), vault.NewKEK(2, secondSecret)
	wantEqual(t, "answers that the old KEK opens", must(ballots.InspectAnswers(answersDir, first))(t)[folder].Opened, 0)
	noError(t, s.start(serverOptions{kek: secondOnly}))
	wantEqual(t, "answers that the new KEK opens", must(ballots.InspectAnswers(answersDir, secondOnly))(t)[folder].Opened, 5)

	noError(t, s.answerWithCode(participants[5], "one", "1"))
	must(s.cast(newID(), "u1", yes))(t)
	noError(t, s.closeVote(vote, newID()))
	s.wantResult(t, 6, 5)
}
