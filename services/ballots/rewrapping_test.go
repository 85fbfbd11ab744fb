package ballots_test

import (
	"errors"
	"path/filepath"
	"testing"

	"tavolo/pkg/privacy/vault"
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
	open := scaleCommand(wholeAnswers, askGroup)
	open.WithCodes = true
	noError(t, s.sendAll(open))
	s.issueAnswerCodes(t, participants[:6], participants[:6]...) // the code is the id
	for _, respondent := range participants[:5] {
		noError(t, s.answerWithCode(respondent, respondent, "1"))
	}

	current.Become(vault.NewKEK(2, secondSecret, first))
	noError(t, s.services[0].Rewrap(t.Context()))
	s.close()

	const folder = "dsm/" + questionnaireID
	answersDir, secondOnly := filepath.Join(s.dir, "answers"), vault.NewKEK(2, secondSecret)
	wantEqual(t, "answers that the old KEK opens", must(ballots.InspectAnswers(answersDir, first))(t)[folder].Opened, 0)
	noError(t, s.start(serverOptions{kek: secondOnly}))
	wantEqual(t, "answers that the new KEK opens", must(ballots.InspectAnswers(answersDir, secondOnly))(t)[folder].Opened, 5)

	noError(t, s.answerWithCode(participants[5], participants[5], "1"))
	must(s.cast(newID(), "u1", yes))(t)
	noError(t, s.closeVote(vote, newID()))
	s.wantResult(t, 6, 5)
}
