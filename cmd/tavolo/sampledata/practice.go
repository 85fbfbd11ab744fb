package sampledata

import (
	"fmt"

	"tavolo/pkg/formats/minutesfile"
)

// Practice is a sample-data option. It selects whether the generated departments involve service users sincerely or
// only for show.
type Practice string

const (
	// AsSurveyed is the default. Departments mix good and bad procedures, and Year.Roles sets how much say users get.
	AsSurveyed Practice = ""
	// Honest generates departments that sincerely involve service users. Users either decide or advise throughout a
	// department. Proposals still fail, deadlines slip and items are deferred at random; honest.go has the rates.
	Honest Practice = "honest"
	// HonestByAgreement is Honest, except that every meeting talks until it agrees, and votes only where it cannot.
	HonestByAgreement Practice = "agreeing"
	// Tokenistic generates departments that only appear to involve service users. Each uses one trick from tokenism.go.
	// The department's id starts with the trick's name, as in "vetoed-002".
	Tokenistic Practice = "tokenistic"
	// HonestAndTokenistic alternates departments that sincerely involve service users with departments that pretend to.
	HonestAndTokenistic Practice = "both"
)

// applyPractice configures the sample department d to involve service users either sincerely (Honest) or only for show
// (Tokenistic). n is the department's index. Successive departments cycle through goodFaithProfiles or
// shamParticipations.
func (d *department) applyPractice(practice Practice, n int) {
	if practice == HonestAndTokenistic {
		practice = []Practice{Honest, Tokenistic}[n%2]
		n /= 2
	}

	switch practice {
	case Honest, HonestByAgreement:
		d.decidesByAgreement = practice == HonestByAgreement
		d.goodFaith, d.excludesUsers = &goodFaithProfiles[n%len(goodFaithProfiles)], false
		d.id = fmt.Sprintf("honest-%s-%03d", d.goodFaith.name, n+1)
		d.userRole = []medianUserRole{usersMostlyDecide, usersMostlyConsulted}[n%2]
		if minimum := d.goodFaith.minDecisions; minimum > 0 {
			d.decisionCount = minimum + n%minimum
		}
	case Tokenistic:
		d.sham = &shamParticipations[n%len(shamParticipations)]
		d.id = fmt.Sprintf("%s-%03d", d.sham.name, n+1)
	}
}

func (d *department) toMinutes() minutesfile.Department {
	return minutesfile.Department{ID: d.id, Name: "Dipartimento di " + d.region + " (inventato)", Region: d.region}
}

// CountDecisions returns the number of decisions in the sample data that y describes. With the default Practice
// (AsSurveyed), that is y.Decisions. Other practices adjust the number, so the data is generated and counted.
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
