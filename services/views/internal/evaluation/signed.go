package evaluation

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/figures/region"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/tables"
)

// signedDepartment answers from a signed file what a local department answers from its tables, in the same values.
type signedDepartment struct {
	region.Excerpt
	file *region.Department
	// counts are the decisions that pass the request's filters.
	counts []areaCount
}

func (s *selection) newSignedDepartment(file *region.Department, excerpt region.Excerpt) *signedDepartment {
	d := &signedDepartment{Excerpt: excerpt, file: file}
	for _, quarter := range excerpt.Quarters {
		for _, tally := range quarter.Tallies {
			if tally.N == 0 || !passesFilter(s.Scope, tally.Scope) || !passesFilter(s.Area, tally.Area) {
				continue
			}

			d.counts = append(d.counts, areaCount{area: areaKey(tally.Scope, tally.Area), roleCount: roleCount{
				month: tables.MonthNumber(region.QuarterStart(quarter).UnixMilli()),
				Tally: evidence.Tally{Role: role.Role(tally.Role), Reason: role.Reason(tally.Reason), N: int(tally.N)},
			}})
		}
	}
	return d
}

func (d *signedDepartment) roleCounts() []roleCount {
	counts := make([]roleCount, len(d.counts))
	for i, count := range d.counts {
		counts[i] = count.roleCount
	}
	return counts
}

func (d *signedDepartment) summaries(options summaryOptions) (summaries []evidence.Aggregate) {
	talliesByKey := map[string][]evidence.Tally{}
	for _, count := range d.counts {
		key := d.file.ID
		if options.level == evidence.ByQuarter {
			key += "/" + count.quarter()
		}
		talliesByKey[key] = append(talliesByKey[key], count.Tally)
	}

	for _, key := range slices.Sorted(maps.Keys(talliesByKey)) {
		summaries = append(summaries, evidence.OverTallies(key, talliesByKey[key], options.minDecisions))
	}
	return summaries
}

func (d *signedDepartment) addSurveyFacts(facts *evidence.Department) {
	for _, quarter := range d.Quarters {
		facts.Met, facts.Tools = facts.Met || quarter.Met, facts.Tools || quarter.Tools
		facts.Engages, facts.Unsaid = facts.Engages || quarter.Engages, facts.Unsaid || quarter.Unsaid
		facts.Areas = append(facts.Areas, quarter.Areas...)
		facts.AreaUnknown = facts.AreaUnknown || region.HasUnknownArea(quarter)
	}
	slices.Sort(facts.Areas)
	facts.Areas = slices.Compact(facts.Areas)
}

func (d *signedDepartment) result() departmentResult {
	roles := evidence.QuarterRoles{}
	for _, count := range d.counts {
		if !count.Reason.Excludes() {
			roles.Add(time.UnixMilli(tables.MonthStart(count.month)), count.Role, count.N)
		}
	}

	headline := proto.CloneOf(d.Year.Headline)
	headline.Workspace, headline.Direction = d.file.ID, trendMessage(evidence.DirectionOver(roles))
	headline.Name, headline.Spread = d.file.Name, proto.CloneOf(d.Year.Spread)
	region.CompleteVisits(headline.FirstPage, d.file.Detail.Views[0].Quarters)
	return departmentResult{apiResult: headline, roles: roles}
}

func (d *signedDepartment) findingCounts(code string) (counts []*apiv1.FindingCount) {
	for _, count := range d.Year.Findings {
		if passesFilter(code, count.Code) {
			counts = append(counts, &apiv1.FindingCount{Workspace: d.file.ID, Code: count.Code, N: count.N})
		}
	}
	return counts
}

// addSignedStrength adds one department's signed figures to sum. Unless that department is alone, the result has no
// medians.
func addSignedStrength(sum, signed *apiv1.GetFiguresResponse, isAlone bool) *apiv1.GetFiguresResponse {
	sidesLeftOut := sum.SidesEnteredLeftOut
	if signed.SidesEntered == nil {
		sidesLeftOut++
	}
	if isAlone {
		alone := proto.CloneOf(signed)
		alone.SidesEnteredLeftOut = sidesLeftOut
		return alone
	}

	plus := func(a, b *apiv1.TableShare) *apiv1.TableShare {
		return shareMessage(evidence.Share{Part: int(a.GetN() + b.GetN()), Whole: int(a.GetOf() + b.GetOf())})
	}
	contestedWins := plus(sum.ConditionalSuccess, signed.ConditionalSuccess)
	return &apiv1.GetFiguresResponse{
		WithoutMedians: true, BallotsWithheld: true, SuccessWithheld: sum.SuccessWithheld || signed.SuccessWithheld,

		Success: plus(sum.Success, signed.Success), ConditionalSuccess: contestedWins,
		Enough: contestedWins.Of >= evidence.LeastDivergent, Pivotal: plus(nil, nil),

		Seconds: plus(sum.Seconds, signed.Seconds), Turns: plus(sum.Turns, signed.Turns),
		Agenda: plus(sum.Agenda, signed.Agenda), Refused: plus(sum.Refused, signed.Refused),
		RefusedOthers: plus(sum.RefusedOthers, signed.RefusedOthers), Answered: plus(sum.Answered, signed.Answered),
		Implemented: plus(sum.Implemented, signed.Implemented), Changed: plus(sum.Changed, signed.Changed),
		SidesEntered: plus(sum.SidesEntered, signed.SidesEntered), SidesEnteredLeftOut: sidesLeftOut,

		Pending: sum.Pending + signed.Pending, Adopted: sum.Adopted + signed.Adopted, Partly: sum.Partly + signed.Partly,
		AdviceRefused: sum.AdviceRefused + signed.AdviceRefused, DueLater: sum.DueLater + signed.DueLater,
	}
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
