// Package sampledata generates a plausible year of co-production: departments all over Italy with their initiatives,
// sessions, votes, advice, rejected items, proxies, overridden decisions and follow-up. All people and facts are
// fictional. The same seed always gives the same result.
//
//	sample.go    Year: the size, the seed, and how many departments give service users each role
//	mix.go       the decision procedures that a department uses to get the intended median role
//	meeting.go   the sessions of an initiative as minutes files, and the items proposed before a session
//	vote.go      one decision by a given procedure: charter, electorate, ballots and follow-up
//	talk.go      a group's first meeting, with notes and agreements
//	small.go     the small agreements of a planning table
//	practice.go  honest (honest.go) and tokenistic (tokenism.go) departments, to test the evaluation's warnings
//	untold.go    events that minutes omit: rounds of consent, replaced rules, and decisions made elsewhere
//	history.go   many years of one department, instead of one year of many departments
//
// The data is meant for trials and measurements. It does not model real departments and allows no conclusions about
// them.
//
// The output consists of minutes files, which are imported like any others. Meeting.Weave adds the events that minutes
// cannot express to the commands of that import.
package sampledata

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/minutesfile"
)

// Year holds the settings of the sample-data generator, which produces one year of meetings for many departments.
type Year struct {
	// Departments and Decisions say how many departments and how many decisions to generate in all. Each department
	// gets a minimum number of decisions (LeastPerDepartment).
	Departments, Decisions int
	Seed                   uint64
	// Calendar is the year number, such as 2025, in which all generated events occur.
	Calendar int
	// Roles is a ratio: how many departments give service users no say, advice or a vote in strategic planning.
	Roles Roles
	// Practice selects whether departments involve service users sincerely or for show. If it is set, Roles is ignored.
	Practice Practice
}

// LeastPerDepartment is the minimum number of decisions in each sample department. With fewer, the generator could not
// control how much say service users have in most of them.
const LeastPerDepartment = 12

// Roles is a histogram of departments. Each field counts the departments whose service users mostly have that role.
type Roles struct{ None, Consultative, Decisive, Other int }

// Survey is the result of the published national survey of 61 departments: how many gave service users each role.
var Survey = Roles{None: 21, Consultative: 35, Decisive: 4, Other: 1}

// Initiative is a project of a department with its sessions in order.
type Initiative struct {
	Workspace, ID string
	Meetings      []Meeting
}

// Meeting is one generated session.
type Meeting struct {
	File *minutesfile.File
	// Ahead lists the agenda items that were proposed ahead of the meeting.
	Ahead []EarlyProposal
	// Untold holds the meeting's extra events, which a minutes file cannot express.
	Untold Untold
}

// EarlyProposal is an agenda item that was proposed ahead of a session, and was then admitted to the agenda or
// rejected.
type EarlyProposal struct {
	Item, Title       string
	By                string
	Proposed, Decided time.Time
	// Refused is true if the item was not admitted to the agenda.
	Refused bool
	// Reason is the explanation that was given for admitting or refusing the item.
	Reason string
}

// department holds the parameters from which one department's data is generated.
type department struct {
	id, region string
	// userRole is how much say service users should have in most of the department's generated decisions.
	userRole      medianUserRole
	decisionCount int
	// excludesUsers is true if no service user takes part in any session.
	excludesUsers bool
	// goodFaith holds the settings of a department that sincerely involves service users. It is nil for others.
	goodFaith          *goodFaithProfile
	decidesByAgreement bool
	// sham is the trick by which the department only pretends to involve service users. It is nil for others.
	sham *shamParticipation
}

// Make generates the sample data that y describes. It returns the working groups (initiatives) of all departments, with
// their meetings.
func (y Year) Make() (initiatives []Initiative) {
	for n, department := range y.departments() {
		rng := rand.New(rand.NewPCG(y.Seed, uint64(n)+1)) // each department has its own random stream
		initiatives = append(initiatives, y.generateInitiatives(department, rng)...)
	}
	return initiatives
}

func (y Year) departments() []department {
	rng := rand.New(rand.NewPCG(y.Seed, 0))
	userRoles := y.userRoles()
	rng.Shuffle(len(userRoles), func(i, j int) { userRoles[i], userRoles[j] = userRoles[j], userRoles[i] })

	// Trentino-Alto Adige (04) is omitted, because its two autonomous provinces are listed separately
	regions := slices.DeleteFunc(territory.Regions(), func(r territory.Region) bool { return r.Code == "04" })
	sizeWeights := make([]float64, y.Departments)
	for i := range sizeWeights {
		sizeWeights[i] = 0.5 + rng.ExpFloat64()
	}

	extraDecisions := apportion(y.Decisions-y.Departments*LeastPerDepartment, sizeWeights)
	departments := make([]department, y.Departments)
	for i := range departments {
		// Two thirds of the departments that give service users no say do not even invite them.
		excludesUsers := userRoles[i] == usersMostlyLeftOut && rng.IntN(3) > 0
		departments[i] = department{
			id: fmt.Sprintf("dsm-%03d", i+1), region: regions[i%len(regions)].It, userRole: userRoles[i],
			decisionCount: LeastPerDepartment + extraDecisions[i], excludesUsers: excludesUsers,
		}
		departments[i].applyPractice(y.Practice, i)
	}

	return departments
}

func (y Year) userRoles() (userRoles []medianUserRole) {
	countByRole := apportion(y.Departments, []float64{ // in the order of the medianUserRole constants
		float64(y.Roles.None), float64(y.Roles.Consultative), float64(y.Roles.Decisive), float64(y.Roles.Other),
	})
	for role, n := range countByRole {
		userRoles = append(userRoles, slices.Repeat([]medianUserRole{medianUserRole(role)}, n)...)
	}
	return userRoles
}

// apportion divides a whole number in proportion to weights, by the largest remainder method.
func apportion(total int, weights []float64) []int {
	sum := 0.0
	for _, w := range weights {
		sum += w
	}

	parts := make([]int, len(weights))
	remainders := make([]float64, len(weights))
	byRemainder := make([]int, len(weights))
	remaining := total
	for i, w := range weights {
		unroundedShare := float64(total) * w / sum
		parts[i], byRemainder[i] = int(unroundedShare), i
		remainders[i] = unroundedShare - float64(parts[i])
		remaining -= parts[i]
	}

	slices.SortStableFunc(byRemainder, func(a, b int) int { return cmp.Compare(remainders[b], remainders[a]) })
	for i := range remaining {
		index := byRemainder[i%len(byRemainder)]
		parts[index]++
	}

	return parts
}

// topics are the subjects of the sample working groups. The strategic planning group has no entry here.
var topics = []struct {
	id, title string
	area      minutesfile.Area
}{
	{"orari", "Orari del Centro diurno", minutesfile.AreaRehabilitation},
	{"percorsi", "Revisione dei percorsi di cura", minutesfile.AreaCarePathways},
	{"casa", "Una casa per chi esce", minutesfile.AreaNewServices},
	{"formazione", "Formazione degli operatori", minutesfile.AreaStaffTraining},
	{"sport", "Sport e quartiere", minutesfile.AreaRehabilitation},
}

// generateInitiatives generates the initiatives (projects) of a department and divides its decisions among them. About
// a third of the decisions are on plans, the subject of the published survey. The rest go to the planning table's small
// agreements and to one to three other initiatives. A department that only pretends to involve service users gets a single initiative.
func (y Year) generateInitiatives(department department, rng *rand.Rand) []Initiative {
	if department.sham != nil {
		return []Initiative{y.generateTokenistic(department, rng)}
	}

	planningDecisions := max(LeastPerDepartment/2, department.decisionCount*35/100)
	planningDecisions = min(planningDecisions, department.decisionCount)
	if department.userRole == userRoleUnknown { // too few decisions, so that no median role can be determined
		planningDecisions = decisionsIfUserRoleUnknown
	}

	stages := []minutesfile.Stage{minutesfile.StageCommission, minutesfile.StageDesign, minutesfile.StageDeliver, minutesfile.StageAssess}
	plan := minutesfile.Initiative{
		ID: "piano", Title: "Piano del dipartimento", Scope: minutesfile.ScopeStrategicPlanning, Stage: pick(rng, stages),
	}
	planningDecisionsByRole := department.userRole.splitDecisions(planningDecisions)
	otherDecisions := department.decisionCount - planningDecisions
	if y.Practice == AsSurveyed {
		planningDecisionsByRole.small = otherDecisions * smallPercent / 100
		otherDecisions -= planningDecisionsByRole.small
	}
	initiatives := []Initiative{y.generateInitiative(department, plan, planningDecisionsByRole, rng)}

	chosenTopics := rng.Perm(len(topics))[:1+rng.IntN(3)]
	equalWeights := slices.Repeat([]float64{1}, len(chosenTopics))
	for n, decisionCount := range apportion(otherDecisions, equalWeights) {
		if decisionCount == 0 {
			continue
		}

		topic := topics[chosenTopics[n]]
		initiative := minutesfile.Initiative{
			ID: topic.id, Title: topic.title, Scope: minutesfile.ScopeArea, Area: topic.area, Stage: pick(rng, stages),
		}
		role := pick(rng, []medianUserRole{usersMostlyLeftOut, usersMostlyConsulted, usersMostlyDecide})
		if department.goodFaith != nil { // a good-faith department aims for the same role in all its groups
			role = department.userRole
		}
		initiatives = append(initiatives,
			y.generateInitiative(department, initiative, role.splitDecisions(decisionCount), rng))
	}

	return initiatives
}

//go:embed texts.json
var textsJSON []byte

// itemTopic is the title of a sample agenda item, with the questions that its decisions can have.
type itemTopic struct {
	Title     string
	Questions []string
}

// italianTexts returns lists of invented Italian titles, names and reasons, from which the generator picks at random.
var italianTexts = sync.OnceValue(func() (pools struct {
	Topics, PlanTopics, SmallTopics                                   []itemTopic
	FirstNames, RefusalReasons, AmendedProposals, UnrecordedDecisions []string
}) {
	if err := json.Unmarshal(textsJSON, &pools); err != nil {
		panic("sample: decode texts.json: " + err.Error())
	}
	return pools
})

func pick[T any](rng *rand.Rand, pool []T) T { return pool[rng.IntN(len(pool))] }
