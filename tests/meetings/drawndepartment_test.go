package meetings

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Departments are drawn as minutes files, and counted while they are drawn.

var (
	drawnMatters = []string{"plans", "service", "group"}
	drawnRoles   = []string{"Decisive", "Consultative", "No say"}
	drawnResults = []string{
		"done", "done in part", "followed", "without an answer", "overdue", "not followed", "refused", "did not pass",
		"not recorded as done",
	}
)

// The first meeting is in the year before the second.
type drawnDecision struct {
	meeting, matter, role int
	result                string
}

type drawnDepartment struct {
	id                                     string
	users, people, proposed, items         int
	sent, answered, accepted, inPart, done int
	// usersAt counts the service users at each meeting, and so in each year.
	usersAt [2]int
	// roles is indexed like drawnMatters and drawnRoles.
	roles     [3][3]int
	decisions []drawnDecision
	// deciders has the sentence of each Decisive row.
	deciders  []string
	plans     []string
	files     []string
	followUps []*commandv1.RecordFollowUp
}

// drawDepartment stays below the number of rows that an overview lists.
func drawDepartment(id string, random *rand.Rand) *drawnDepartment {
	d, came := &drawnDepartment{id: id}, map[string]bool{}
	for meeting := range 2 {
		var present []string
		for _, side := range []string{"u", "p"} {
			for _, n := range random.Perm(8)[:1+random.IntN(7)] {
				present = append(present, side+strconv.Itoa(n))
			}
		}

		file := fmt.Sprintf("format: tavolo-minutes/1\ndepartment: {id: %s, name: %[1]s}\ninitiative: {id: g}\n"+
			"session: {id: s%[2]d, opened_at: %[3]d-03-05T16:00:00Z, closed_at: %[3]d-03-05T18:00:00Z}\nparticipants:\n",
			id, meeting, 2025+meeting)
		for _, person := range present {
			file += fmt.Sprintf("  - {id: %s, constituency: %s}\n", person, map[bool]string{true: "user", false: "professional"}[isUser(person)])
			came[person] = true
			d.usersAt[meeting] += oneIf(isUser(person))
		}
		file += "items:\n"
		for range 2 + random.IntN(2-meeting) {
			file += d.drawItem(meeting, present, random)
		}
		d.files = append(d.files, file)
	}

	for person := range came {
		d.people, d.users = d.people+1, d.users+oneIf(isUser(person))
	}
	return d
}

func isUser(person string) bool { return person[0] == 'u' }

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

func (d *drawnDepartment) drawItem(meeting int, present []string, random *rand.Rand) string {
	d.items++
	proposer, matter, wording := present[random.IntN(len(present))], random.IntN(3), fmt.Sprintf("Esito%s%d", d.id, d.items)
	d.proposed += oneIf(isUser(proposer))
	if matter == 0 {
		d.plans = append(d.plans, wording)
	}

	charter, elector, role := "rule: {method: majority}", "standing: binding_vote, ballot: for", 0
	acts, result := "", "not recorded as done"
	switch random.IntN(10) {
	case 0:
		charter, elector = "rule: {method: agreement}", "standing: binding_vote"
	case 1:
		charter, elector, role, result = "rule: {method: elsewhere, by_management: true}", "standing: informed", 2, ""
	case 2, 3, 4:
		charter, elector, role = "rule: {method: agreement}, ratification: merit", "standing: binding_vote", 1
		acts, result = "      acts: [{kind: sent}]\n", d.drawAnswer(fmt.Sprintf("g:s%d:d%d", meeting, d.items), random)
	case 5:
		charter, elector, role, result = `rule: {method: elsewhere}, followed: "yes"`, "standing: consulted", 1, "followed"
	case 6:
		charter, elector, role, result = `rule: {method: elsewhere}, followed: "no"`, "standing: consulted", 1, "not followed"
	case 7:
		acts, result = "      acts: [{kind: implementation_due, owner: "+proposer+", due: 2026-06-30}]\n", "overdue"
	case 8:
		elector, result = "standing: binding_vote, ballot: against", "did not pass"
	}
	d.decisions = append(d.decisions, drawnDecision{meeting, matter, role, result})
	d.roles[matter][role]++
	if role == 0 {
		users := len(slices.DeleteFunc(slices.Clone(present), func(person string) bool { return !isUser(person) }))
		d.deciders = append(d.deciders, fmt.Sprintf("Service users were %d of the %d people who decided.", users, len(present)))
	}

	item := fmt.Sprintf("  - id: i%[1]d\n    proposed_by: %[2]s\n    decision:\n      id: d%[1]d\n      question: %[3]s\n"+
		"      charter: {matter: %[4]s, %[5]s}\n      electorate:\n", d.items, proposer, wording, drawnMatters[matter], charter)
	for _, person := range present {
		item += fmt.Sprintf("        - {participant: %s, %s}\n", person, elector)
	}
	return item + acts
}

func (d *drawnDepartment) drawAnswer(decision string, random *rand.Rand) (result string) {
	n := random.IntN(6)
	steps := [][]eventv1.FollowUpStep{
		nil, {stepNo}, {stepYes}, {stepInPart}, {stepYes, stepDone}, {stepInPart, stepDone},
	}[n]

	d.sent, d.answered = d.sent+1, d.answered+oneIf(steps != nil)
	d.inPart, d.done = d.inPart+oneIf(slices.Contains(steps, stepInPart)), d.done+oneIf(slices.Contains(steps, stepDone))
	d.accepted += oneIf(steps != nil && steps[0] != stepNo)
	for _, step := range steps {
		d.followUps = append(d.followUps,
			&commandv1.RecordFollowUp{Workspace: d.id, Decision: decision, Step: step, Reason: ClearText("Motivo")})
	}
	return []string{"without an answer", "refused", "not recorded as done", "not recorded as done", "done", "done in part"}[n]
}

func (d *drawnDepartment) record(operator *Browser) {
	for _, file := range d.files {
		MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "a.yaml", File: []byte(file)})
	}
	operator.AgreeToResearch(d.id, "g")
	for _, followUp := range d.followUps {
		MustCallAs[commandv1.Receipt](operator, followUp)
	}
}
