package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says which roles service users confirmed themselves (docs/rules/figures.md, "Who vouches for a role").

// usersAnswer is what service users said about an agreement.
type usersAnswer int

const (
	// noAnswer means that this is no agreement, that too few service users could answer, or that a member denied it.
	noAnswer usersAnswer = iota
	notCounted
	unconfirmed
	confirmed
)

func usersAnswerTo(vote *decision.State, users role.Party, definition int) usersAnswer {
	counted := vote.AnswersCounted
	if vote.TakesAnswers() {
		return notCounted
	}

	mayAnswer := func(user string) bool { return vote.MayAnswer(user, vote.CanonicalID) }
	if counted == nil || counted.Answers.GetAnyDenied() || !includesTwo(users, mayAnswer) {
		return noAnswer
	}

	byTwo := perUserDefinition[bool]{counted.TwoStrictUsers, counted.TwoBroadUsers}[definition]
	byHowMany := perUserDefinition[eventv1.UsersConfirmation]{counted.StrictUsers, counted.BroadUsers}[definition]
	if byTwo || byHowMany == eventv1.UsersConfirmation_USERS_CONFIRMATION_MANY {
		return confirmed
	}
	return unconfirmed
}

func includesTwo(users role.Party, matches func(user string) bool) bool {
	count := 0
	for _, user := range users.Members {
		if matches(user) {
			count++
		}
	}
	return count >= decision.UsersToConfirm
}

// answerSet is some agreements whose secret answers count only together.
type answerSet struct {
	size       int
	releasedAt time.Time
	// joins is nil, except for the last one or two agreements of a year, which count only with the set before them.
	joins *answerSet
}

func (s *answerSet) isWithin(found map[*answerSet]int) bool {
	return found[s] == s.size && (s.joins == nil || s.joins.isWithin(found))
}

// collectAnswerSets takes all decisions of one group, so that no filter can cut a smaller set out of them.
func collectAnswerSets(decisions []*decisionFacts, definition int) {
	usersCouldAnswer := func(d *decisionFacts) bool { return d.userInfluence[definition].answer != noAnswer }
	for _, agreements := range agreementsByTotal(decisions, definition, usersCouldAnswer) {
		var previous *answerSet
		for _, batch := range divideIntoBatches(agreements) {
			if slices.ContainsFunc(batch.agreements, takesAnswers) || batch.isShort() && previous == nil {
				break
			}

			set := &answerSet{size: len(batch.agreements), releasedAt: batch.endsAt}
			if batch.isShort() { // left out for good, they could cost an honest group its word
				set.joins = previous
			}
			for _, d := range batch.agreements {
				d.userInfluence[definition].answerSet = set
				if d.answersCountedAt.After(set.releasedAt) {
					set.releasedAt = d.answersCountedAt
				}
			}
			previous = set
		}
	}
}

// answerTotal identifies the total in which the answers about an agreement count.
type answerTotal struct {
	year   int
	matter eventv1.Matter
	role   role.Role
}

// agreementsByTotal sorts each list by time.
func agreementsByTotal(
	decisions []*decisionFacts, definition int, keep func(*decisionFacts) bool,
) map[answerTotal][]*decisionFacts {
	agreements := map[answerTotal][]*decisionFacts{}
	for _, d := range decisions {
		influence := &d.userInfluence[definition]
		if keep(d) && !d.isConfirmedAtVisit && !influence.roleReason.Excludes() {
			key := answerTotal{quarterStart(d.closedAt).Year(), d.matter, influence.role}
			agreements[key] = append(agreements[key], d)
		}
	}

	for _, list := range agreements {
		slices.SortFunc(list, func(a, b *decisionFacts) int { return a.closedAt.Compare(b.closedAt) })
	}
	return agreements
}

// agreementBatch is the agreements of as many whole quarters as it takes to collect three. The last batch of a year can
// be short, and then ends with the year.
type agreementBatch struct {
	agreements []*decisionFacts
	endsAt     time.Time
}

func (b agreementBatch) isShort() bool { return len(b.agreements) < role.LeastIncluded }

// divideIntoBatches takes the agreements of one year, in order.
func divideIntoBatches(agreements []*decisionFacts) (batches []agreementBatch) {
	first := 0
	for i, d := range agreements {
		quarter, isLast := quarterStart(d.closedAt), i+1 == len(agreements)
		batch := agreementBatch{agreements[first : i+1], quarter.AddDate(0, monthsPerQuarter, 0)}
		if !isLast && (batch.isShort() || agreements[i+1].closedAt.Before(batch.endsAt)) {
			continue
		}

		if batch.isShort() {
			batch.endsAt = time.Date(quarter.Year()+1, time.January, 1, 0, 0, 0, 0, quarter.Location())
		}
		batches, first = append(batches, batch), i+1
	}
	return batches
}

// confirmByAnswers counts the answers of each set that has been released, and that is wholly among votes.
func confirmByAnswers(votes []Vote, asOf time.Time) {
	found := map[*answerSet]int{}
	for i := range votes {
		found[votes[i].answerSet]++
	}

	for i := range votes {
		v := &votes[i]
		if v.isConfirmed || v.usersAnswer == noAnswer {
			continue
		}

		set := v.answerSet
		counts := set != nil && set.isWithin(found) && !asOf.Before(set.releasedAt)
		v.isConfirmed = counts && v.usersAnswer == confirmed
		v.isAnswerWithheld = !counts && v.usersAnswer != notCounted
	}
}
