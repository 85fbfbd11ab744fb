// Package influence compares the influence that people believe service users had with the role that the event log shows
// (docs/rules/asking.md). Participants answer three questions after each meeting that took a decision. Results are
// published only per constituency, for a whole department and a whole period.
package influence

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// AnswerFor is the length of the survey window: for this long after a meeting, its participants can say how much
	// influence they think service users had.
	AnswerFor = 7 * 24 * time.Hour
	// minRespondents is how many respondents a constituency needs for published results. A department can require more.
	minRespondents = 5
	// maxInfluenceRating is the top of the scale, from 1, on which respondents rate the influence of service users.
	maxInfluenceRating = 5
)

// roleRanks ranks the roles that service users can have in a decision by their influence: none, advising, or deciding.
// Roles that cannot be compared, such as Other, have rank 0.
var roleRanks = map[role.Role]int{role.None: 1, role.Consultative: 2, role.Decisive: 3}

// perceivedRanks ranks the roles that a respondent can attribute to service users, from lowest to highest. It uses the
// same numbers as roleRanks, so that a perceived role can be compared with the role in the event log.
var perceivedRanks = map[eventv1.PerceivedRole]int{
	eventv1.PerceivedRole_PERCEIVED_ROLE_NONE:         1,
	eventv1.PerceivedRole_PERCEIVED_ROLE_CONSULTATIVE: 2,
	eventv1.PerceivedRole_PERCEIVED_ROLE_DECISIVE:     3,
}

// MeetingRole returns the role that service users had in a meeting, given their role in each of its decisions. The
// result is the lower median on the scale None, Consultative, Decisive. It is Other if no role is on that scale, and ""
// if there are no decisions.
func MeetingRole(decisionRoles []role.Role) role.Role {
	if len(decisionRoles) == 0 {
		return ""
	}
	hasNoRank := func(r role.Role) bool { return roleRanks[r] == 0 }
	comparableRoles := slices.DeleteFunc(slices.Clone(decisionRoles), hasNoRank)
	if len(comparableRoles) == 0 {
		return role.Other
	}

	slices.SortFunc(comparableRoles, func(a, b role.Role) int { return cmp.Compare(roleRanks[a], roleRanks[b]) })
	return comparableRoles[(len(comparableRoles)-1)/2]
}

// AsksUntil returns the deadline of the survey that asks a meeting's participants how much influence service users had.
// It returns the zero time if the meeting is not closed, took no decision, or its deadline has passed.
func AsksUntil(meeting *session.State, hasDecision bool, now time.Time) time.Time {
	surveyDeadline := meeting.ClosedAt.Add(AnswerFor)
	if meeting.Phase != session.Closed || !hasDecision || !now.Before(surveyDeadline) {
		return time.Time{}
	}
	return surveyDeadline
}

// Check validates a participant's answers to three questions about a meeting: which role service users had (Role), how
// much influence they had (Extent), and whether the outcome would have been the same without them (Same).
func Check(c *commandv1.SubmitInfluence, meeting *session.State, hasDecision bool, now time.Time) error {
	isSurveyOpen := !AsksUntil(meeting, hasDecision, now).IsZero()
	attended := slices.ContainsFunc(meeting.Seats, func(s session.Seat) bool {
		return s.Participant == c.Participant && !s.Absent
	})
	skippedAllQuestions := c.Role == 0 && c.Extent == 0 && c.Same == 0 // one field for each question; 0 is no answer
	ratingIsOffScale := c.Extent > maxInfluenceRating

	switch {
	case !isSurveyOpen:
		return decider.Refuse("influence/not-asked-now")
	case !attended:
		return decider.Refuse("influence/not-at-the-meeting")
	case ratingIsOffScale || skippedAllQuestions:
		return decider.Refuse("command/malformed")
	}

	return nil
}

// Answer holds one person's answers about the influence of service users in one meeting.
type Answer struct {
	Person, Constituency string
	// Evidenced is the influence that the event log shows service users really had: none, consultative or decisive.
	Evidenced role.Role
	// Role is the role that the person believes service users had.
	Role eventv1.PerceivedRole
	// Extent is the person's rating of how much influence service users had, from 1 to 5, or 0 if they did not answer.
	Extent uint32
	// Same is the answer to the question "would the outcome have been the same without service users?".
	Same eventv1.SameWithout
}

// Count evaluates one period of the survey on service users' influence, and returns the event that publishes the
// results. They are given per constituency (stakeholder group). An overall result would reveal omitted groups.
//
// A constituency is omitted if it has fewer than max(threshold, 5) respondents. A question is omitted if all
// respondents of the constituency, or all but one, gave the same answer.
func Count(answers []Answer, threshold int) *eventv1.InfluencePeriodClosed {
	minPeople := max(minRespondents, threshold)
	people, byConstituency := map[string]bool{}, map[string][]Answer{}
	for _, a := range answers {
		people[a.Person] = true
		byConstituency[a.Constituency] = append(byConstituency[a.Constituency], a)
	}

	surveyResults := &eventv1.InfluencePeriodClosed{People: uint32(len(people))}
	for _, code := range slices.Sorted(maps.Keys(byConstituency)) {
		if result := countConstituency(code, byConstituency[code], minPeople); result != nil {
			surveyResults.Results = append(surveyResults.Results, result)
		}
	}

	return surveyResults
}

func countConstituency(code string, answers []Answer, minPeople int) *eventv1.InfluenceResult {
	people := map[string]bool{}
	roleComparisons, sameOutcomeCounts, ratingCounts := newChoiceCounts(), newChoiceCounts(), newChoiceCounts()
	var influenceRatings []uint32
	for _, answer := range answers {
		people[answer.Person] = true

		perceivedRank, evidencedRank := perceivedRanks[answer.Role], roleRanks[answer.Evidenced]
		if perceivedRank > 0 && evidencedRank > 0 {
			roleComparisons.add(cmp.Compare(perceivedRank, evidencedRank), answer.Person)
		}
		if answer.Same != 0 {
			sameOutcomeCounts.add(int(answer.Same), answer.Person)
		}
		if answer.Extent > 0 {
			ratingCounts.add(int(answer.Extent), answer.Person)
			influenceRatings = append(influenceRatings, answer.Extent)
		}
	}

	if len(people) < minPeople {
		return nil
	}

	result := &eventv1.InfluenceResult{Constituency: code, People: uint32(len(people)), Answers: uint32(len(answers))}
	if roleComparisons.isPublishable(minPeople) {
		const higher, equal, lower = 1, 0, -1 // the results of cmp.Compare
		result.Roles = &eventv1.PerceivedCounts{
			Higher: roleComparisons.answersByChoice[higher], Equal: roleComparisons.answersByChoice[equal],
			Lower: roleComparisons.answersByChoice[lower],
		}
	}
	if ratingCounts.isPublishable(minPeople) {
		result.Extent = questionnaire.Quantile(influenceRatings, 1, 2)
	}
	if sameOutcomeCounts.isPublishable(minPeople) {
		result.Same = &eventv1.SameCounts{
			Yes:       sameOutcomeCounts.answersByChoice[int(eventv1.SameWithout_SAME_WITHOUT_YES)],
			No:        sameOutcomeCounts.answersByChoice[int(eventv1.SameWithout_SAME_WITHOUT_NO)],
			DoNotKnow: sameOutcomeCounts.answersByChoice[int(eventv1.SameWithout_SAME_WITHOUT_DO_NOT_KNOW)],
		}
	}

	return result
}

// choiceCounts tallies one survey question. It counts answers and people separately, because a person can answer after
// every meeting.
type choiceCounts struct {
	answersByChoice map[int]uint32
	peopleByChoice  map[int]map[string]bool // set of people who ever made the choice, by choice
	respondents     map[string]bool
}

func newChoiceCounts() *choiceCounts {
	return &choiceCounts{
		answersByChoice: map[int]uint32{}, peopleByChoice: map[int]map[string]bool{}, respondents: map[string]bool{},
	}
}

func (c *choiceCounts) add(choice int, person string) {
	if c.peopleByChoice[choice] == nil {
		c.peopleByChoice[choice] = map[string]bool{}
	}
	c.answersByChoice[choice]++
	c.peopleByChoice[choice][person] = true
	c.respondents[person] = true
}

// isPublishable requires answers from at least minPeople people. No choice may have been made by all of them or by all
// but one, because that would reveal their answers.
func (c *choiceCounts) isPublishable(minPeople int) bool {
	for _, people := range c.peopleByChoice {
		if disclosure.AlmostAll(len(people), len(c.respondents)) {
			return false
		}
	}
	return len(c.respondents) >= minPeople
}

// Gap measures how much respondents overrate the role of service users, from -1 to 1. It is the share of answers that
// name a higher role than the event log shows, minus the share that name a lower role. ok is false if there are no
// answers to compare.
func Gap(c *eventv1.PerceivedCounts) (gap float64, ok bool) {
	answerCount := int(c.GetHigher() + c.GetEqual() + c.GetLower())
	if answerCount == 0 {
		return 0, false
	}
	return float64(int(c.Higher)-int(c.Lower)) / float64(answerCount), true
}
