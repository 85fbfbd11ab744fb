package access

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestGroupSeesWhichOutsiderOpenedWhat(t *testing.T) {
	people := serve(t, newGuard(t), peoplecall.RecordAccess, "")
	const inGroup, logged = `workspace: "dsm" initiative: "orari" `, anAdministrator | aServerAdministrator | aFacilitatingProgram
	const evaluating = anEvaluator | anEvaluatingProgram

	for _, test := range []struct {
		name    string
		rules   Rules
		request proto.Message
		want    map[kinds]string
	}{
		{"a method without a log", Rules{}, aboutOurGroup(), nil},
		{
			"a meeting", Rules{EvaluatorLogKind: ReadOfMeeting, AdminLogKind: ReadOfGroup},
			&apiv1.GetSessionRequest{Workspace: "dsm", Session: "orari:s"},
			map[kinds]string{
				evaluating: inGroup + `kind: "meeting" about: "orari:s"`,
				logged:     inGroup + `kind: "group" about: "orari:s" administers: true`,
			},
		},
		{
			"a decision", Rules{EvaluatorLogKind: ReadOfDecision}, &apiv1.GetDecisionRequest{Workspace: "dsm", Decision: "orari:s:d"},
			map[kinds]string{evaluating: inGroup + `kind: "decision" about: "orari:s:d"`},
		},
		{
			"the people", Rules{AdminLogKind: ReadOfPeople}, aboutOurGroup(),
			map[kinds]string{logged: inGroup + `kind: "people" administers: true`},
		},
		{"the department, which is no group", Rules{AdminLogKind: ReadOfGroup}, &apiv1.ListRolesRequest{Workspace: "dsm"}, nil},
		{
			"figures", Rules{EvaluatorLogKind: ReadOfStatistics}, &apiv1.ListRolesRequest{Workspace: "dsm", Decision: "orari:s:d"},
			map[kinds]string{evaluating: `workspace: "dsm" kind: "figures"`},
		},
		{
			"findings", Rules{EvaluatorLogKind: ReadOfFindings}, aboutOurGroup(),
			map[kinds]string{evaluating: `workspace: "dsm" kind: "findings"`},
		},
	} {
		for kind := range callersByKind {
			reader := `account: "account"`
			if kind&programs != 0 {
				reader = `token: "token"`
			}

			var want []string
			for listed, entry := range test.want {
				if kind&listed != 0 {
					want = append(want, reader+` opened: {`+entry+`}`)
				}
			}
			newGuard(t).LogRead(t.Context(), kind.request(&Method{Descriptor: plantedMethod(t, nil), Rules: test.rules}, test.request))
			people.checkAsked(kind.String()+" opens "+test.name, want...)
		}
	}
}

func TestOnlyAnAdministratorOutsideTheGroupIsNoted(t *testing.T) {
	t.Parallel()

	checkWho(t, "reads as an administrator", anAdministrator|aServerAdministrator|aFacilitatingProgram, func(kind kinds) bool {
		return kind.caller().ReadsAsAdministrator(ourGroup)
	})
	if personWith(rightIn(department, mayAdminister), seatIn(ourGroup, mayTakePart)).ReadsAsAdministrator(ourGroup) {
		t.Error("an administrator reads her own group as an administrator, want as a member")
	}
}

func TestAccessIsLoggedOnceADay(t *testing.T) {
	guard := newGuard(t)
	people := serve(t, guard, peoplecall.RecordAccess, "")
	read := func(account, session string) (entry string) {
		caller := anEvaluator.caller()
		caller.Account = account
		method := &Method{EvaluatorLogKind: ReadOfMeeting}
		guard.LogRead(t.Context(), NewRequest(caller, method, &apiv1.GetSessionRequest{Workspace: "dsm", Session: session}))
		return `account: "` + account + `" opened: {workspace: "dsm" initiative: "orari" kind: "meeting" about: "` + session + `"}`
	}

	people.refuse(failure)
	read("ada", "orari:s")
	people.answer("")
	people.checkAsked("after a failed write", read("ada", "orari:s"))
	read("ada", "orari:s")
	people.checkAsked("the same again")
	people.checkAsked("another meeting", read("ada", "orari:t"))
	people.checkAsked("another evaluator", read("bea", "orari:s"))
	guard.setClock(12 * time.Hour)
	people.checkAsked("the next day", read("ada", "orari:s"))
}
