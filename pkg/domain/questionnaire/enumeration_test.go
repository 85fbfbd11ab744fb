package questionnaire_test

import (
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A reader knows who was asked, for whom they sit, that all answered, and the rules of the release. These tests list
// every way in which a small group can answer, and sort them by what the reader sees. A person's answer is revealed if
// it is the same in all ways that look alike (promises.md).

// The codes of the two options.
const yes, no = "1", "2"

// Each person says no, says yes and skips the follow-up, or says yes and answers it.
const saysNo, saysYes, followsUp = 0, 1, 2

// sideAnswers has the number of people of one side who answer in each way.
type sideAnswers [3]int

func allSideAnswers(people int) (all []sideAnswers) {
	for against := range people + 1 {
		for skipping := range people + 1 - against {
			all = append(all, sideAnswers{against, skipping, people - against - skipping})
		}
	}
	return all
}

// submissions alternates the answers to the follow-up, after so many earlier ones, so that they do not mark a side.
func (a sideAnswers) submissions(side string, earlier int) (all []questionnaire.SealedAnswers) {
	for way, people := range a {
		for i := range people {
			answers := []*commandv1.SecretAnswer{{Question: "q1", Options: []string{yes}}}
			switch way {
			case saysNo:
				answers[0].Options[0] = no
			case followsUp:
				option := []string{yes, no}[(earlier+i)%2]
				answers = append(answers, &commandv1.SecretAnswer{Question: "q2", Options: []string{option}})
			}
			all = append(all, questionnaire.SealedAnswers{Constituency: side, Answers: answers})
		}
	}
	return all
}

func withFollowUp(kind eventv1.QuestionKind, terms *eventv1.QuestionnaireOpened) *questionnaire.State {
	options := []questionnaire.Option{{Code: yes}, {Code: no}}
	return &questionnaire.State{Terms: terms, Questions: []questionnaire.Question{
		{Code: "q1", Kind: kind, Options: options},
		{Code: "q2", Kind: one, Options: options, AskedIf: "q1", AnyOf: []string{yes}},
	}}
}

// revealedSide returns a description of a view that determines the first answer of the people of one side, or "".
func revealedSide(users, staff int, view func([]questionnaire.SealedAnswers) string) string {
	type possible struct{ no, yes bool }
	byView := map[string][2]possible{}
	for _, ofUsers := range allSideAnswers(users) {
		for _, ofStaff := range allSideAnswers(staff) {
			seen := view(append(ofUsers.submissions("user", 0), ofStaff.submissions("professional", ofUsers[followsUp])...))
			sides := byView[seen]
			for i, side := range []sideAnswers{ofUsers, ofStaff} {
				sides[i].no = sides[i].no || side[saysNo] > 0
				sides[i].yes = sides[i].yes || side[saysYes]+side[followsUp] > 0
			}
			byView[seen] = sides
		}
	}

	for seen, sides := range byView {
		for i, side := range sides {
			if side.no != side.yes {
				return fmt.Sprintf("side %d in %s", i, strings.TrimSpace(seen))
			}
		}
	}

	return ""
}

func TestRelease_DeterminesNoAnswer(t *testing.T) {
	t.Parallel()

	for _, size := range [][2]int{{5, 0}, {7, 0}, {9, 0}, {6, 1}, {4, 4}, {6, 3}, {6, 5}, {7, 7}} {
		for _, kind := range []eventv1.QuestionKind{one, several} {
			for _, breakdown := range []eventv1.Breakdown{0, totalFirst, constituenciesOnly} {
				state := withFollowUp(kind, &eventv1.QuestionnaireOpened{Breakdown: breakdown})
				revealed := revealedSide(size[0], size[1], func(submissions []questionnaire.SealedAnswers) string {
					return fmt.Sprint(state.Release(state.AnonymizeAnswers(submissions, everyone)))
				})
				if revealed != "" {
					t.Errorf("%v people, %v, %v: the result reveals %s, want no answer", size, kind, breakdown, revealed)
				}
			}
		}
	}
}

func TestResults_WithholdsRecordedFollowUp(t *testing.T) {
	t.Parallel()

	state := withFollowUp(one, &eventv1.QuestionnaireOpened{})
	state.Closing = &eventv1.QuestionnaireClosed{Answered: 7, Results: []*eventv1.QuestionResult{
		{Question: "q1", Telling: eventv1.AnswerTelling_ANSWER_TELLING_ALMOST_ALL, AlmostAll: yes, Answered: 7},
		{Question: "q2", Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS, Answered: 7},
	}}

	if got := state.Results()[1]; got.Answered != 0 || state.Closing.Results[1].Answered != 7 {
		t.Errorf("follow-up = %v, recorded as %v; want it withheld, and the record unchanged", got, state.Closing.Results[1])
	}
}

// Seven people of each side were asked, so only the number of those who answered keeps a side from being named.
func TestWholeAnswers_DetermineNoAnswerOfASide(t *testing.T) {
	t.Parallel()

	state := withFollowUp(one, &eventv1.QuestionnaireOpened{Anonymity: anonymous, Asked: []*eventv1.ConstituencyCount{
		{Constituency: "professional", People: 7}, {Constituency: "user", People: 7},
	}})

	for _, size := range [][2]int{{9, 1}, {6, 4}, {6, 5}, {7, 7}} {
		revealed := revealedSide(size[0], size[1], func(submissions []questionnaire.SealedAnswers) string {
			rows := state.AnonymizeAnswers(submissions, everyone).Rows.GetClear()
			if !strings.HasPrefix(rows, "constituency") { // rows show what was answered, but must not add by whom
				return ""
			}
			return rows
		})
		if revealed != "" {
			t.Errorf("%v people: the file reveals %s, want no answer", size, revealed)
		}
	}
}

func TestProtectRows_RemovesRecordedConstituencies(t *testing.T) {
	t.Parallel()

	got, err := questionnaire.ProtectRows("constituency,q1\nprofessional,2\n" + strings.Repeat("user,1\n", 6))
	if want := "q1\n" + strings.Repeat("1\n", 6) + "2\n"; got != want || err != nil {
		t.Errorf("ProtectRows = %q, %v; want %q", got, err, want)
	}
}
