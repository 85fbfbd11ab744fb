package access

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// A facilitator reads each member's consents, a member only her own, and an evaluator numbers (docs/rules/readers.md).
func TestWhoReadsWhatOfAPerson(t *testing.T) {
	t.Parallel()

	const (
		private = ` consents: {consent: "research" given: true} side_source: {own: true} consent_sources: {key: "research" value: {}}
			open_questions: 1 forgotten_because: "asked" membership_end: {reason: "ill"} body: "association" ref: "u4" `
		forLeaders = ` alike: "ada" awaits_room_question: true `
		shown      = ` name: "Ada" namesake: 2 present: true employed_by_department: true `
		refusal    = ` consents: {consent: "name_in_minutes"} `
	)
	for _, test := range []struct {
		name, given string
		want        becomes
	}{
		{"another person", `participant: "ada" number: 7` + shown + private + forLeaders, becomes{
			facilitators: `participant: "ada"` + shown + private + forLeaders,
			members:      `participant: "ada" membership_end: {}` + shown,
			evaluators:   `participant: "ada" number: 7 ref: "persona 7" present: true body: "association" membership_end: {}`,
		}},
		{"oneself", `participant: "me"` + shown + private + forLeaders, becomes{
			aMember | aStandIn:                 `participant: "me"` + shown + private,
			anAdmittedDevice | anInvitedReader: `participant: "me" membership_end: {}` + shown,
			evaluators:                         `participant: "me" ref: "persona" present: true body: "association" membership_end: {}`,
		}},
		{"a row without an id is no one's own", `consents: {}`, becomes{members: ``, evaluators: `ref: "persona"`}},
		{"a refused name", `participant: "ada" name: "Ada" ref: "u4"` + refusal, becomes{
			members: `participant: "ada" ref: "p-e3d54bffc9"`, evaluators: `participant: "ada" ref: "persona"`,
		}},
		{"no name", `participant: "ada" ref: "u4"`, becomes{
			members: `participant: "ada" ref: "u4"`, evaluators: `participant: "ada" ref: "persona"`,
		}},
		{"a name that was allowed", `name: "Ada" consents: {consent: "name_in_minutes" given: true}`, becomes{
			members: `name: "Ada"`, evaluators: `ref: "persona"`,
		}},
		{"a name that no one asked about", `name: "Ada" consents: {consent: "name_in_minutes" unasked: true}`, becomes{
			members: `name: "Ada"`, evaluators: `ref: "persona"`,
		}},
		{"an organisation that shows its side", `body: "association" consents: {consent: "capacity_beside_name" given: true}`, becomes{
			members: `body: "association"`, evaluators: `ref: "persona" body: "association"`,
		}},
		{"one that refuses to", `body: "association" consents: {consent: "capacity_beside_name"}`, becomes{
			members: ``, evaluators: `ref: "persona" body: "association"`,
		}},
	} {
		// rows puts the person among the members and the guests. Evaluators get no guests.
		rows := func(list string) (given string, want becomes) {
			want = becomes{}
			for kind, row := range test.want {
				want[kind] = list + `: {` + row + `}`
				if kind != evaluators {
					want[kind] += ` guests: {` + row + `}`
				}
			}
			return list + `: {` + test.given + `} guests: {` + test.given + `}`, want
		}

		given, want := rows("participants")
		checkReaders(t, test.name+" in the group", Reader.RedactInitiative, given, want)
		given, want = rows("seats")
		checkReaders(t, test.name+" in a meeting", Reader.RedactSession, given, want)
	}

	checkReaders(t, "a proposer", Reader.RedactProposals, `participants: {participant: "ada" consents: {}}`, becomes{
		members: `participants: {participant: "ada"}`, evaluators: `participants: {participant: "ada" ref: "persona"}`,
	})
}

func TestWhoReadsWhatOfAGroup(t *testing.T) {
	t.Parallel()

	const group = `initiative: {id: "orari" title: "Hours"} tasks: {} letterhead: {} ended_because: "Ada left"
		decisions: [{question: "Open?" summary: {label: "decided" tally: {for: 9} request: {reason: "Ada is ill"}}}, {id: "orari:s:e"}]
		items: {title: "Saturdays" attachments: {} contributions: {} decisions: {}} `
	const withdrawn = `items: {title: "Sundays" withdrawn_early: true}`
	const forEvaluators = `initiative: {id: "orari" title: "Hours"}
		decisions: [{question: "Open?" summary: {label: "decided" request: {}}}, {id: "orari:s:e"}] items: {title: "Saturdays"} ` + withdrawn

	checkReaders(t, "group", Reader.RedactInitiative, group+withdrawn, becomes{members: group, evaluators: forEvaluators})
	checkReaders(t, "group's page", Reader.RedactGroup, `group: {`+group+withdrawn+`}`, becomes{
		members: `group: {` + group + `}`, evaluators: `group: {` + forEvaluators + `}`,
	})
	checkReaders(t, "page without a group", Reader.RedactGroup, ``, nil)
}

func TestWhoReadsWhatOfAMeeting(t *testing.T) {
	t.Parallel()

	checkReaders(t, "the group's own papers", Reader.RedactSession,
		`session: {title: "March" called_off_because: "Ada is ill"} talk: {who: "ada"} tasks: {} documents: {} minutes_frame: {} waiting: {}
		dates: {} open_points: {} management: {} late_changes: {} changes_to_approve: {} later_notes: {} last_entry_at: {} earlier_end_at: {}
		items: {title: "Saturdays" attachments: {} sources: {} postponed_in: {} from_called_off: {} passages: {}
			contributions: {by: "ada" text: "Yes"} decisions: {ballots: {participant: "ada" choice: CHOICE_FOR}}}`,
		becomes{evaluators: `session: {title: "March"} talk: {who: "ada"} items: {title: "Saturdays"
			contributions: {by: "ada" words_gone: WORDS_GONE_OF_GROUP} decisions: {ballots: {participant: "ada"}}}`})

	checkReaders(t, "what only facilitators need", Reader.RedactSession, `missing_sides: 1 dates: {answered: 1 answers: {}}`,
		becomes{members: `dates: {answered: 1}`, evaluators: ``})
}

func TestOnlyAuthorAndFacilitatorsReadWhyHidden(t *testing.T) {
	t.Parallel()

	const own, others = `{by: "me" hidden_reason: "rude"}`, `{by: "ada" hidden_reason: "rude"}`
	const all, onlyOwn, none = `[` + own + `,` + others + `]`, `[` + own + `, {by: "ada"}]`, `[{by: "me"}, {by: "ada"}]`
	meeting := func(list string) string {
		return `documents: ` + list + ` items: {contributions: ` + list + ` from_called_off: ` + list + `}`
	}

	checkReaders(t, "meeting", Reader.RedactSession, meeting(all), becomes{
		seatedMembers: meeting(onlyOwn), anInvitedReader: meeting(none), evaluators: `items: {contributions: ` + none + `}`,
	})
	checkReaders(t, "contributions", Reader.RedactContributions, `contributions: `+all, becomes{
		seatedMembers: `contributions: ` + onlyOwn, anInvitedReader | evaluators: `contributions: ` + none,
	})
}

func TestEvaluatorsLearnThatWordsStayInTheGroup(t *testing.T) {
	t.Parallel()

	checkReaders(t, "contributions", Reader.RedactContributions,
		`contributions: [{text: "Yes" entered_by: "bea"}, {text_left_out: true}, {seconds: 30}]`,
		becomes{evaluators: `contributions: [{words_gone: WORDS_GONE_OF_GROUP}, {words_gone: WORDS_GONE_OF_GROUP}, {seconds: 30}]`})
}

func TestDepartmentsListOnlyWhatOneMayRead(t *testing.T) {
	t.Parallel()

	const (
		whole    = `workspaces: {id: "dsm" initiatives: [{id: "orari"}, {id: "cucina"}]} `
		other    = `workspaces: {id: "sud" initiatives: {id: "orari"}} `
		empty    = `workspaces: {id: "new"} `
		received = `workspaces: {id: "far" signed_at: {}} `
	)
	check := func(name string, caller Caller, want string) {
		list := parse[*apiv1.ListWorkspacesResponse](t, whole+other+empty+received)
		NewRequest(caller, nil, &apiv1.ListWorkspacesRequest{}).Reader().RedactWorkspaces(list)
		checkMessage(t, name, list, want)
	}

	for listed, want := range map[kinds]string{
		thePublic | anAssociation: ``,
		members | aFacilitator | aFacilitatingProgram | aGroupsReadToken: `workspaces: {id: "dsm" initiatives: {id: "orari"}}`,
		aNeighbour:                   `workspaces: {id: "dsm" initiatives: {id: "cucina"}}`,
		aStranger:                    other,
		anAdministrator | evaluators: whole + received,
		serverWide:                   whole + other + empty + received,
	} {
		for kind := range callersByKind {
			if kind&listed != 0 {
				check(kind.String(), kind.caller(), want)
			}
		}
	}
	check("the evaluator of a department without groups", personWith(rightIn(InitiativeRef{Workspace: "new"}, mayRead)), empty+received)
	check("a withdrawn right", personWith(rightIn(department, apiv1.Grant_GRANT_UNSPECIFIED)), ``)
}

func TestAssociationReadsItsSubscriptionWithoutLabel(t *testing.T) {
	t.Parallel()

	const scope = `scope: {places: {workspace: "dsm" initiative: "orari"}}`
	const ours, ofAll = `subscriptions: {id: "ours" label: "Aps" ` + scope + `} `, `subscriptions: {id: "all" label: "Region"}`
	for kind := range callersByKind {
		want := map[kinds]string{
			anAssociation: `subscriptions: {id: "ours" ` + scope + `}`, aFacilitator: ours, anAdministrator: ours,
			aFacilitatingProgram: ours, // its token never reaches the method
			aServerAdministrator: ours + ofAll, theOperator: ours + ofAll,
		}[kind]

		list := parse[*apiv1.ListSubscriptionsResponse](t, ours+ofAll)
		kind.reader().RedactSubscriptions(list)
		checkMessage(t, kind.String(), list, want)
	}
}
