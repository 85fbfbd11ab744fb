package membership

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPrivateRound_LeavesOwnAnswersAlone(t *testing.T) {
	t.Parallel()

	type sources = map[string]*apiv1.AnswerSource
	own, entered := &apiv1.AnswerSource{Own: true}, &apiv1.AnswerSource{Entered: true}
	for name, tt := range map[string]struct {
		side        *apiv1.AnswerSource
		consents    sources
		again, want string
	}{
		"side skipped on her phone": {consents: sources{"capacity_beside_name": own}, want: "research"},
		"again, with her own no":    {side: entered, consents: sources{"research": own}, again: "anna", want: "side"},
		"again, with her own side":  {side: own, consents: sources{"research": entered}, again: "anna", want: "research"},
		"another person again":      {side: entered, consents: sources{"research": entered}, again: "bruno"},
	} {
		member := &apiv1.ParticipantView{Participant: "anna", SideSource: tt.side, ConsentSources: tt.consents}

		var codes []string
		for _, q := range (privateRound{again: tt.again}).questionsFor(member) {
			codes = append(codes, q.code)
		}
		if got := strings.Join(codes, " "); got != tt.want {
			t.Errorf("%s: questions = %q, want %q", name, got, tt.want)
		}
	}
}

func TestOnlyItsGiverReplacesAnOwnConsent(t *testing.T) {
	t.Parallel()

	marta := &apiv1.ParticipantView{Participant: "marta", ConsentSources: map[string]*apiv1.AnswerSource{"research": {Own: true}}}
	for writer, want := range map[string]int{"marta": 1, "luca": 0} {
		if got := len(researchQuestion.choices[0].statements(marta, writer)); got != want {
			t.Errorf("%s states %d consents for Marta, want %d", writer, got, want)
		}
	}
}

func TestRoundBeforeAVoteAsksEveryHiddenSide(t *testing.T) {
	t.Parallel()

	const consent = "capacity_beside_name"
	own, entered := &apiv1.AnswerSource{Own: true}, &apiv1.AnswerSource{Entered: true}
	for name, tt := range map[string]struct {
		side              string
		sideSource, shows *apiv1.AnswerSource
		want              string
	}{
		"a service user":    {side: "user", sideSource: entered, want: "show"},
		"a professional":    {side: "professional", sideSource: entered, want: "show"},
		"no side":           {want: "side show"},
		"a shown side":      {side: "user", sideSource: entered, shows: entered},
		"side on her phone": {side: "user", sideSource: own},
	} {
		member := &apiv1.ParticipantView{Participant: "anna", Constituency: tt.side, SideSource: tt.sideSource}
		if tt.shows != nil {
			member.Consents = []*eventv1.ConsentStated{{Consent: consent, Given: true}}
			member.ConsentSources = map[string]*apiv1.AnswerSource{consent: tt.shows}
		}

		var codes []string
		for _, q := range (privateRound{isBeforeVote: true}).questionsFor(member) {
			codes = append(codes, q.code)
		}
		if got := strings.Join(codes, " "); got != tt.want {
			t.Errorf("%s: questions = %q, want %q", name, got, tt.want)
		}
	}
}
