package ballots_test

import (
	"path/filepath"
	"testing"
	"time"

	"tavolo/pkg/vault"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ballots"
)

// The KEK changes and is destroyed during a secret vote with a code on paper and a questionnaire with whole answers.
func TestRewrap_KeepsBallotsCodesAndAnswers(t *testing.T) {
	t.Parallel()

	first, second := vault.NewKEK(1, vault.Key{1}), vault.Key{2}
	dir, current := t.TempDir(), vault.NewKEK(1, vault.Key{1})
	w, err := openWorldWith(dir, 1, current)
	ok(t, err)
	ok(t, w.openMeetingAndVote(majority))
	ok(t, w.issueCodes(newID(), map[string]string{"u1": "one"}, "u1"))

	for _, who := range people()[1:] {
		_, err = w.cast(newID(), who, yes)
		ok(t, err)
	}

	ok(t, w.openScale(time.Hour, eventv1.Anonymity_ANONYMITY_ANONYMOUS, eventv1.Respondents_RESPONDENTS_GROUP))
	for _, who := range people()[:5] {
		ok(t, w.answer(newID(), who, "1"))
	}

	current.Become(vault.NewKEK(2, second, first))
	ok(t, w.ballots[0].Rewrap(t.Context()))
	w.close()

	answers := filepath.Join(dir, "answers")
	wantRefusal(t, ballots.CheckAnswers(answers, first), "backup/answers-expired")
	again, err := openWorldWith(dir, 1, vault.NewKEK(2, second))
	ok(t, err)
	t.Cleanup(again.close)

	ok(t, ballots.CheckAnswers(answers, vault.NewKEK(2, second)))
	_, err = again.castWith(newID(), "one", "u1", yes)
	ok(t, err)
	ok(t, again.closeVote(newID()))
	d, err := again.state()
	ok(t, err)

	if d.Tally == nil || int(d.Tally.For) != len(people()) {
		t.Errorf("all voted in favour, and the result is %v", d.Tally)
	}
}
