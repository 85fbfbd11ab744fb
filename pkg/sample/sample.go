// Package sample generates a plausible year of co-production: departments all over the country with their
// initiatives and sessions, votes, advice, refused items, proxies, overridden decisions, and follow-up. All people
// and facts are fictional. The same seed always gives the same result.
//
//	Year (here)  its size, its seed, and which role users have in how many departments
//	mix.go       which decisions a department makes, so that its median role is the intended one
//	meeting.go   the sessions of an initiative as minutes files, and items proposed or refused before a session
//	vote.go      one decision of a kind: charter, electorate, ballots, follow-up
//	untold.go    what minutes omit: rounds of consent, rules replaced before a vote, reports of decisions made elsewhere
//
// The data is meant for trials and measurements. It does not model real departments and allows no conclusions
// about them.
//
// The result is what a secretary could have written, and is imported like any minutes; Weave adds the rest to the
// commands.
package sample

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/minutes"
)

// Year configures the generated data.
type Year struct {
	// Departments and Decisions are total numbers. Each department has at least LeastPerDepartment decisions.
	Departments, Decisions int
	Seed                   uint64
	// Calendar is the calendar year of all events.
	Calendar int
	// Roles sets the proportion of departments by the role of users in strategic planning.
	Roles Roles
}

// LeastPerDepartment is the number of decisions that a department needs to reach its intended role.
const LeastPerDepartment = 12

// Roles contains numbers of departments by the median role of their users.
type Roles struct{ None, Consultative, Decisive, Other int }

// Survey contains the results of the published survey of 61 departments.
var Survey = Roles{None: 21, Consultative: 35, Decisive: 4, Other: 1}

// Initiative is a project of a department with its sessions in order.
type Initiative struct {
	Workspace, ID string
	Meetings      []Meeting
}

// Meeting is a session, with the items proposed before it and the events that its minutes omit.
type Meeting struct {
	File   *minutes.File
	Ahead  []Ahead
	Untold Untold
}

// Ahead is an item that was proposed before the session and then admitted to its agenda or refused with a reason.
type Ahead struct {
	Item, Title, By   string // id of a participant in the file
	Proposed, Decided time.Time
	Refused           bool
	Reason            string
}

// department holds the random properties of a department.
type department struct {
	id, region string
	target     target
	decisions  int
	// closed means that no user takes part in any session.
	closed bool
}

// Make generates the year.
func (y Year) Make() []Initiative {
	var all []Initiative
	for n, d := range y.departments() {
		all = append(all, y.initiatives(d, rand.New(rand.NewPCG(y.Seed, uint64(n)+1)))...)
	}
	return all
}

// departments draws the size, region and role of each department.
func (y Year) departments() []department {
	r := rand.New(rand.NewPCG(y.Seed, 0))
	targets := y.targets()
	r.Shuffle(len(targets), func(i, j int) { targets[i], targets[j] = targets[j], targets[i] })

	// its two autonomous provinces are listed separately
	regions := slices.DeleteFunc(territory.Regions(), func(x territory.Region) bool { return x.Code == "04" })
	weights := make([]float64, y.Departments)
	for i := range weights {
		weights[i] = 0.5 + r.ExpFloat64()
	}

	sizes := share(y.Decisions-y.Departments*LeastPerDepartment, weights)
	all := make([]department, y.Departments)
	for i := range all {
		all[i] = department{id: fmt.Sprintf("dsm-%03d", i+1), region: regions[i%len(regions)].It, target: targets[i], decisions: LeastPerDepartment + sizes[i], closed: targets[i] == toNone && r.IntN(3) > 0}
	}

	return all
}

// targets returns a role for each department, in the proportion of Year.Roles.
func (y Year) targets() []target {
	numbers := share(y.Departments, []float64{float64(y.Roles.None), float64(y.Roles.Consultative), float64(y.Roles.Decisive), float64(y.Roles.Other)})
	var all []target
	for t, n := range numbers {
		all = append(all, slices.Repeat([]target{target(t)}, n)...)
	}
	return all
}

// share divides a whole number in proportion to weights, by the largest remainder method.
func share(whole int, weights []float64) []int {
	sum := 0.0
	for _, w := range weights {
		sum += w
	}

	parts, rest, order := make([]int, len(weights)), make([]float64, len(weights)), make([]int, len(weights))
	left := whole
	for i, w := range weights {
		exact := float64(whole) * w / sum
		parts[i], order[i] = int(exact), i
		rest[i] = exact - float64(parts[i])
		left -= parts[i]
	}

	slices.SortStableFunc(order, func(a, b int) int {
		switch {
		case rest[a] > rest[b]:
			return -1
		case rest[a] < rest[b]:
			return 1
		}
		return 0
	})

	for i := range left {
		parts[order[i%len(order)]]++
	}

	return parts
}

// topics lists initiatives other than strategic planning.
var topics = []struct {
	id, title string
	area      minutes.Area
}{
	{"orari", "Orari del Centro diurno", minutes.AreaRehabilitation}, {"percorsi", "Revisione dei percorsi di cura", minutes.AreaCarePathways},
	{"casa", "Una casa per chi esce", minutes.AreaNewServices}, {"formazione", "Formazione degli operatori", minutes.AreaStaffTraining}, {"sport", "Sport e quartiere", minutes.AreaRehabilitation},
}

// initiatives divides the decisions of a department. About a third concern strategic planning, which is the
// subject of the survey.
func (y Year) initiatives(d department, r *rand.Rand) []Initiative {
	strategic := max(LeastPerDepartment/2, d.decisions*35/100)
	if d.target == toOther {
		strategic = undeterminedSize
	}

	stage := []minutes.Stage{minutes.StageCommission, minutes.StageDesign, minutes.StageDeliver, minutes.StageAssess}
	made := []Initiative{y.initiative(d, minutes.Initiative{ID: "piano", Title: "Piano del dipartimento", Scope: minutes.ScopeStrategicPlanning, Stage: stage[r.IntN(len(stage))]}, d.target.mix(strategic), r)}
	left := d.decisions - strategic
	order := r.Perm(len(topics))[:1+r.IntN(3)]

	for n, size := range share(left, slices.Repeat([]float64{1}, len(order))) {
		if size == 0 {
			continue
		}
		t := topics[order[n]]
		made = append(made, y.initiative(d, minutes.Initiative{ID: t.id, Title: t.title, Scope: minutes.ScopeArea, Area: t.area, Stage: stage[r.IntN(len(stage))]}, target(r.IntN(int(toOther))).mix(size), r))
	}

	return made
}
