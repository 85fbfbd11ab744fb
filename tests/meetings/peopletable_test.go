package meetings

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

var personOrSquare = regexp.MustCompile(`/audit/people/([^/"]+/\d+)|<i class="square (\w+)|</table>`)

// expectSquaresOfMarks compares each person's squares in the tab People with her rows in marks.csv, by matter and date.
func expectSquaresOfMarks(t *testing.T, page, file string) {
	t.Helper()

	rows, want := csvRecords(t, file), map[string][]string{}
	slices.SortStableFunc(rows, func(a, b map[string]string) int { return strings.Compare(a["closed_on"], b["closed_on"]) })
	for _, matter := range []string{"plans", "service", "group", ""} {
		for _, row := range rows {
			if person := row["initiative"] + "/" + row["person"]; row["matter"] == matter {
				want[person] = append(want[person], strings.Replace(row["mark"], "left_out", "none", 1))
			}
		}
	}

	person, got := "", map[string][]string{}
	for _, match := range personOrSquare.FindAllStringSubmatch(page, -1) {
		if match[2] == "" {
			person = match[1]
		} else if person != "" {
			got[person] = append(got[person], match[2])
		}
	}
	if d := cmp.Diff(want, got); d != "" || len(got) == 0 {
		t.Errorf("the squares of %d people (-file +page):\n%s", len(got), d)
	}
}

func TestPeopleTable_FollowsTodaysConsentForEveryReader(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	people := e.holdUnevenMeeting()
	evaluator := e.operator.Evaluator("Eva")
	request := &apiv1.GetPeopleTableRequest{Workspace: DSM, Initiative: Orari, Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	const tab, file = "/w/" + DSM + "/audit/people", "/v1/workspaces/" + DSM + "/export/marks.csv?initiative=" + Orari
	expectRows := func(who string, reader *Browser, want int) (table *apiv1.PeopleTable) {
		t.Helper()
		table = MustCallAs[apiv1.PeopleTable](reader, request)
		inAPI := 0
		for _, group := range table.Groups {
			inAPI += len(group.Table.People)
		}
		onPage := strings.Count(reader.ExpectPage(tab+"?initiative="+Orari, nil, http.StatusOK), tab+"/"+Orari+"/")
		inFile := strings.Count(reader.ExpectPage(file, nil, http.StatusOK), ",plans,")
		if inAPI != want || onPage != want || inFile != want {
			t.Errorf("%s reads %d people in the API, %d on the page and %d in the file, want %d", who, inAPI, onPage, inFile, want)
		}
		return table
	}

	expectRows("a facilitator", e.devices["Marta"], 15)
	e.devices["Ada"].ExpectPage(file, nil, http.StatusForbidden)
	before := expectRows("an evaluator", evaluator, 15)
	// The evaluator's rows have aliases, so the operator's say which is the first service user's.
	position := slices.IndexFunc(MustCallAs[apiv1.PeopleTable](e.operator, request).Groups[0].Table.People,
		func(row *apiv1.MarkRow) bool { return row.Participant == people[1] })
	rows := before.Groups[0].Table.People
	first := rows[position]
	if !slices.IsSortedFunc(rows, func(a, b *apiv1.MarkRow) int { return int(a.Number) - int(b.Number) }) {
		t.Errorf("rows = %v, want them by number", rows)
	}
	year, proof := fmt.Sprint(tab, "/", Orari, "/"), "/w/"+DSM+"/d/"+agreementID(0)+"/why?person="
	for page, forMember := range map[string]int{year: http.StatusForbidden, proof: http.StatusNotFound} {
		evaluator.ExpectPage(fmt.Sprint(page, first.Number), nil, http.StatusOK, "Was there when the group agreed")
		e.devices["Ada"].ExpectPage(fmt.Sprint(page, first.Number), nil, forMember)
	}

	why := &apiv1.WhyRequest{Workspace: DSM, Decision: agreementID(3), Who: first.Participant}
	ExpectCode(t, "the role under an alias", MustCallAs[apiv1.WhyResponse](evaluator, why).Judgement.Participant, first.Participant)
	evaluator.ExpectPage("/w/"+DSM+"/d/"+agreementID(0), nil, http.StatusOK, "!"+proof)

	// One person refuses, one turns out to be her, and two others are one.
	e.send(e.operator, refuseResearch(people[14]))
	for kept, second := range map[string]string{people[1]: people[14], people[2]: people[15]} {
		MustCallAs[apiv1.MergeSeatsResponse](e.operator,
			&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: kept, With: second})
	}
	expectRows("an evaluator", evaluator, 12)
	rows = MustCallAs[apiv1.PeopleTable](e.operator, request).Groups[0].Table.People
	merged := rows[slices.IndexFunc(rows, func(row *apiv1.MarkRow) bool { return row.Participant == people[2] })]
	ExpectCode(t, "the merged person's first mark", merged.Cells[1].Marks[0].Kind, "decisive")

	request.Period = &apiv1.EvidencePeriod{AsOf: before.AsOf, KnownAt: before.KnownAt}
	for _, group := range MustCallAs[apiv1.PeopleTable](e.operator, request).Groups {
		for _, person := range group.Table.People {
			if person.Participant == people[1] || person.Participant == people[14] {
				t.Errorf("the earlier record has person %d, want no one who refuses today", person.Number)
			}
		}
	}

	for _, page := range []string{year, proof} {
		refused := evaluator.ExpectPage(fmt.Sprint(page, first.Number), nil, http.StatusNotFound)
		unknown := evaluator.ExpectPage(page+"999", nil, http.StatusNotFound)
		ExpectCode(t, "a refused number", textOf(parsePage(refused)), textOf(parsePage(unknown)))
	}
	ExpectCode(t, "the role of a person who refuses", evaluator.Call(why, &apiv1.WhyResponse{}), "role/not-judged")
}

func TestPeopleTable_MarksNoDenialAmongFew(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	consent := refuseResearch(e.ids["Ada"])
	consent.Consents[0].Participant, consent.Consents[0].Given = e.ids["Ada"], true
	e.send(e.devices["Ada"], consent)
	e.agree(0)
	e.agree(1)
	e.answer(1, false, "Piero")
	e.openNextMeeting(2)

	e.operator.Evaluator("Eva").ExpectPage("/w/"+DSM+"/audit/people?initiative="+Orari, nil, http.StatusOK,
		"Decisive in 1 of 1", "1 more decision is not shown here.")
}

func TestEvaluatorsPagesNameNoProposer(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agree(0)
	evaluator := e.operator.Evaluator("Eva")
	for _, page := range []string{"/d/" + agreementID(0), "/i/" + Orari + "/items"} {
		e.devices["Mino"].ExpectPage("/w/"+DSM+page, nil, http.StatusOK, ", on record since ")
		evaluator.ExpectPage("/w/"+DSM+page, nil, http.StatusOK, "!, on record since ")
	}
}

func TestRolesAreTheSameWithAndWithoutPhones(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, majority := e.devices["Marta"], &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
	onPhones, entered, byHands := agreementID(0), agreementID(1), agreementID(2)
	for _, id := range []string{onPhones, entered} {
		e.send(marta, &commandv1.PoseDecision{Workspace: DSM, Decision: id, Item: tripItem, Question: ClearText("Al lago?")},
			&commandv1.WriteCharter{Workspace: DSM, Decision: id, Charter: &eventv1.Charter{
				Rule: majority, Ratification: eventv1.Ratification_RATIFICATION_NONE,
				Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
			}}, &commandv1.OpenVoting{Workspace: DSM, Decision: id})
		for name, device := range e.devices {
			ballot := &eventv1.BallotCast{Participant: e.ids[name], Choice: eventv1.Choice_CHOICE_FOR}
			if name == "Ada" {
				ballot.Choice = eventv1.Choice_CHOICE_AGAINST
			}
			if id == entered {
				device = marta
			}
			e.send(device, &commandv1.CastBallots{Workspace: DSM, Decision: id, Ballots: []*eventv1.BallotCast{ballot}})
		}
		e.send(marta, &commandv1.CloseVoting{Workspace: DSM, Decision: id})
	}
	e.send(marta,
		&commandv1.SetStandingRule{Workspace: DSM, Initiative: Orari, Rule: majority, LastWord: eventv1.LastWord_LAST_WORD_GROUP},
		&commandv1.RecordAgreement{
			Workspace: DSM, Decision: byHands, Item: tripItem, Wording: ClearText("Al lago."),
			Hands: &commandv1.ShowOfHands{Against: []string{e.ids["Ada"]}},
		})

	for _, id := range []string{onPhones, entered, byHands} {
		for _, who := range []string{"users:strict", e.ids["Ada"], e.ids["Mino"]} {
			got := MustCallAs[apiv1.WhyResponse](marta, &apiv1.WhyRequest{Workspace: DSM, Decision: id, Who: who}).Judgement
			ExpectCode(t, "the role of "+who+" in "+id, got.Role+" "+got.Reason, "decisive binding_vote")
		}
	}
}
