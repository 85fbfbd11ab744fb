package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
)

// A role says what happened, and this file says who vouches for it (docs/rules/figures.md, "Who vouches for a role").

// Vouching divides the decisions in which service users had a decisive role by the best evidence for it.
type Vouching struct {
	ConfirmedByUsers, InApprovedMinutes, OnNoteTakersWord int
	// AnswersWithheld is true if some answers about agreements are not counted, so that ConfirmedByUsers is a minimum.
	AnswersWithheld bool
}

// Plus adds up the numbers of two departments.
func (v Vouching) Plus(other Vouching) Vouching {
	return Vouching{
		ConfirmedByUsers:  v.ConfirmedByUsers + other.ConfirmedByUsers,
		InApprovedMinutes: v.InApprovedMinutes + other.InApprovedMinutes,
		OnNoteTakersWord:  v.OnNoteTakersWord + other.OnNoteTakersWord,
		AnswersWithheld:   v.AnswersWithheld || other.AnswersWithheld,
	}
}

func vouchingTraits(vote *decision.State, users role.Party) (traits Traits) {
	traits.setIf(vote.IsAgreement(), WasAgreement)
	traits.setIf(vote.AnswersCounted.GetAnswers().GetAnyDenied(), WasDenied)
	traits.setIf(slices.ContainsFunc(users.Members, vote.VotedInPerson), HasOwnBallots)
	return traits
}

func (v *Vote) addVouching(d *decisionFacts, influence *userInfluence, asOf time.Time) {
	v.Traits.setIf(!d.minutesApprovedAt.IsZero() && !d.minutesApprovedAt.After(asOf), InApprovedMinutes)
	v.usersAnswer, v.answerSet, v.isDeniedAtVisit = influence.answer, influence.answerSet, d.isDeniedAtVisit
	v.isReplaced, v.fewCouldAnswer, v.awaitsAnswers = d.denial.isReplaced, d.denial.fewCouldAnswer, d.denial.takesAnswers

	v.Questioned = d.denial.isQuestioned && !(d.denial.isDenied && d.answersCountedAt.After(asOf))
	if !v.Questioned {
		v.Traits &^= WasDenied
	}
	v.isConfirmed, v.answersDue = !v.Questioned && !v.isReplaced && d.isOpenlyConfirmed(influence), influence.answersDue
}

// isOpenlyConfirmed has the two ways to confirm a single decision. The third counts only in totals (confirmByAnswers).
func (d *decisionFacts) isOpenlyConfirmed(influence *userInfluence) bool {
	return influence.hasTwoOwnBallots || d.isConfirmedAtVisit
}

// openFindings returns a decision's findings, without the one that its confirmation has settled.
func (d *decisionFacts) openFindings() []Finding {
	if !d.isOpenlyConfirmed(&d.userInfluence[0]) {
		return d.findings
	}
	return filter(d.findings, func(f *Finding) bool { return f.Code != EnteredByStaff })
}

func isDecisive(v *Vote) bool { return v.CountsInRoleStats() && v.Role == role.Decisive }

func (r PeriodData) vouching() (vouching Vouching) {
	for i := range r.Votes {
		v := &r.Votes[i]
		if !isDecisive(v) {
			continue
		}

		vouching.AnswersWithheld = vouching.AnswersWithheld || v.isAnswerWithheld
		switch {
		case v.isConfirmed:
			vouching.ConfirmedByUsers++
		case v.Traits.Has(InApprovedMinutes):
			vouching.InApprovedMinutes++
		default:
			vouching.OnNoteTakersWord++
		}
	}
	return vouching
}
