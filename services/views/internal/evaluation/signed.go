package evaluation

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// signedDepartment answers from a signed file what a local department answers from its tables, in the same values.
type signedDepartment struct {
	regioninbox.Excerpt
	file *regioninbox.Department
	// counts are the decisions that pass the request's filters.
	counts []roleCount
}

// roleCount is the number of a quarter's decisions with one role and reason.
type roleCount struct {
	year uint32
	role.Tally
}

func (s *selection) newSignedDepartment(file *regioninbox.Department, excerpt regioninbox.Excerpt) *signedDepartment {
	d := &signedDepartment{Excerpt: excerpt, file: file}
	for _, quarter := range excerpt.Quarters {
		for _, tally := range quarter.Tallies {
			if tally.N == 0 || !passesFilter(s.Scope, tally.Scope) || !passesFilter(s.Area, tally.Area) {
				continue
			}

			d.counts = append(d.counts, roleCount{
				year: quarter.Year,
				Role: role.Role(tally.Role), Reason: role.Reason(tally.Reason), N: int(tally.N),
			})
		}
	}
	return d
}

func (d *signedDepartment) summary() evidence.Aggregate {
	var tallies []role.Tally
	for _, count := range d.counts {
		tallies = append(tallies, count.Tally)
	}
	return evidence.OverTallies(d.file.ID, tallies, anyNumber)
}

func (d *signedDepartment) addSurveyFacts(facts *evidence.Department) {
	for _, quarter := range d.Quarters {
		facts.Met, facts.Tools = facts.Met || quarter.Met, facts.Tools || quarter.Tools
		facts.Engages, facts.Unsaid = facts.Engages || quarter.Engages, facts.Unsaid || quarter.Unsaid
		facts.Areas = append(facts.Areas, quarter.Areas...)
		facts.AreaUnknown = facts.AreaUnknown || regioninbox.HasUnknownArea(quarter)
	}
	slices.Sort(facts.Areas)
	facts.Areas = slices.Compact(facts.Areas)
}

func (d *signedDepartment) result() departmentResult {
	headline := proto.CloneOf(d.Year.Headline)
	headline.Workspace, headline.Name = d.file.ID, d.file.Name
	regioninbox.CompleteVisits(headline.FirstPage, d.file.Detail.Views[0].Quarters)
	return departmentResult{apiResult: headline}
}

func (d *signedDepartment) findingCounts(code string) (counts []*apiv1.FindingCount) {
	for _, count := range d.Year.Findings {
		if passesFilter(code, count.Code) {
			counts = append(counts, &apiv1.FindingCount{Workspace: d.file.ID, Code: count.Code, N: count.N})
		}
	}
	return counts
}

// sumBases returns only a minimum for the users if one of their numbers is withheld.
func sumBases(headlines []*apiv1.Headline) *apiv1.Basis {
	var sum evidence.Basis
	isWithheld := false
	for _, headline := range headlines {
		basis, vouching := headline.Basis, headline.Basis.GetVouching()
		isWithheld = isWithheld || basis.Users == nil && basis.Meetings > 0
		sum = sum.Plus(evidence.Basis{
			Decisions: int(basis.Decisions), HeldLive: int(basis.HeldHere), LeftOut: int(basis.LeftOut),
			Meetings: int(basis.Meetings), Groups: int(basis.Groups), Users: int(basis.GetUsers()),
			UsersIncomplete: basis.UsersIncomplete || isWithheld,
			Vouching: evidence.Vouching{
				ConfirmedByUsers: int(vouching.GetConfirmedByUsers()), InApprovedMinutes: int(vouching.GetInApprovedMinutes()),
				OnNoteTakersWord: int(vouching.GetOnNoteTakersWord()), AnswersWithheld: vouching.GetAnswersWithheld(),
			},
		})
	}

	message := sampleSizeMessage(sum)
	message.People = nil
	if isWithheld && sum.Users == 0 {
		message.Users, message.UsersIncomplete = nil, false
	}
	return message
}
