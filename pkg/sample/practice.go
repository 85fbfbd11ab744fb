package sample

import (
	"fmt"

	"tavolo/pkg/minutes"
)

// Practice selects how the generated departments treat service users.
type Practice string

const (
	// AsSurveyed departments give service users the roles in Year.Roles, using a mix of good and bad procedures.
	AsSurveyed Practice = ""
	// Honest departments intend to give service users the same role, decisive or consultative, in all their groups. By
	// chance they still reject proposals, miss deadlines and defer items, at the rates in honest.go.
	Honest Practice = "honest"
	// Tokenistic departments only appear to involve service users. Each follows one pattern from tokenism.go, whose
	// name is part of its id.
	Tokenistic Practice = "tokenistic"
	// Both alternates honest and tokenistic departments.
	Both Practice = "both"
)

// applyPractice makes d an honest or a tokenistic department, as practice requires. n is the department's index.
// Successive departments cycle through honestProfiles or tokenismPatterns.
func (d *department) applyPractice(practice Practice, n int) {
	if practice == Both { // alternate, and count each practice separately
		practice = []Practice{Honest, Tokenistic}[n%2]
		n /= 2
	}

	switch practice {
	case Honest:
		d.honest, d.excludesUsers = &honestProfiles[n%len(honestProfiles)], false
		d.id = fmt.Sprintf("honest-%s-%03d", d.honest.name, n+1)
		d.target = []targetRole{targetDecisive, targetConsultative}[n%2]
		if minimum := d.honest.minDecisions; minimum > 0 {
			d.decisionCount = minimum + n%minimum // varies by department
		}
	case Tokenistic:
		d.tokenism = &tokenismPatterns[n%len(tokenismPatterns)]
		d.id = fmt.Sprintf("%s-%03d", d.tokenism.name, n+1)
	}
}

// toMinutes returns the department as a minutes file describes it, with a name that marks it as invented.
func (d *department) toMinutes() minutes.Department {
	return minutes.Department{ID: d.id, Name: "Dipartimento di " + d.region + " (inventato)", Region: d.region}
}

// CountDecisions returns the number of decisions that Make generates. With honest or tokenistic departments it can
// differ from y.Decisions.
func (y Year) CountDecisions() (n int) {
	if y.Practice == AsSurveyed {
		return y.Decisions
	}

	for _, initiative := range y.Make() {
		for _, meeting := range initiative.Meetings {
			for _, item := range meeting.File.Items {
				n += len(item.Decisions)
			}
		}
	}

	return n
}
