package role_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func caseIn(t *testing.T, people, item string) *role.Case {
	t.Helper()
	return caseOf(t, parseMinutes(t, meetingYAML(people, item)))
}

// seats returns an attendance list. A minus marks a person who stayed away.
func seats(people string) (list []session.Seat) {
	for word := range strings.FieldsSeq(people) {
		id, isAway := strings.CutPrefix(word, "-")
		list = append(list, session.Seat{Participant: id, Constituency: constituency(id), Absent: isAway})
	}
	return list
}

// checkVerdicts compares lines such as "u1 none absent entitled_absent", which have all flags in alphabetical order.
func checkVerdicts(t *testing.T, name string, c *role.Case, want ...string) {
	t.Helper()

	var got []string
	for _, line := range want {
		j, _ := role.JudgeOf(c, strings.Fields(line)[0])
		flags := slices.Sorted(slices.Values(role.Observations(j.Flags, j.CanStop)))
		got = append(got, strings.TrimSpace(fmt.Sprintf("%s %s %s %s", j.Who, j.Role, j.Reason, strings.Join(flags, " "))))
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("%s (-want +got):\n%s", name, d)
	}
}

func TestRoundsAndThumbsGiveAVoice(t *testing.T) {
	t.Parallel()

	others := vote("for", "p1", "p2") + entry("p3", "binding_vote", "present: false")
	informed := caseIn(t, "u1 p1 p2 p3", decisionYAML(majority, entry("u1", "informed", "")+others, "")).Decision
	entitled := caseIn(t, "u1 p1 p2 p3", decisionYAML(majority, entry("u1", "binding_vote", "")+others, "")).Decision
	closed, later := informed.ClosedAt, informed.ClosedAt.Add(time.Second)
	const heard, unknown, unheard = "consultative voice_only", "other participation_unknown", "none informed_only"

	for name, test := range map[string]struct {
		turn         item.Turn
		activity     session.Activity
		room         string
		person, side string
	}{
		"her turn":                      {turn: item.Turn{By: "u1", At: closed}, person: heard, side: heard},
		"her turn after the close":      {turn: item.Turn{By: "u1", At: later}, person: unheard, side: unheard},
		"another's turn":                {turn: item.Turn{By: "p1", At: closed}, person: unheard, side: unheard},
		"more thumbs than other people": {activity: session.Activity{Up: 1, Between: 1, Down: 1, At: closed}, person: unheard, side: heard},
		"more notes than other people":  {activity: session.Activity{Notes: 3}, person: unheard, side: heard},
		"as many as the others":         {activity: session.Activity{Notes: 2}, person: unheard, side: unknown},
		"a single note":                 {activity: session.Activity{Notes: 1}, person: unheard, side: unknown},
		"no note":                       {activity: session.Activity{Spoke: 3}, person: unheard, side: unheard},
		"notes after the close":         {activity: session.Activity{Notes: 3, At: later}, person: unheard, side: unheard},
		"notes on another item":         {activity: session.Activity{Notes: 3, Item: "csm:i2"}, person: unheard, side: unheard},
		"a guest may have written":      {activity: session.Activity{Notes: 3}, room: "u1 p1 p2 f1", person: unheard, side: unknown},
		"an absent guest has not":       {activity: session.Activity{Notes: 3}, room: "u1 p1 p2 -f1", person: unheard, side: heard},
		"an unlisted voter may have":    {activity: session.Activity{Notes: 2}, room: "u1 p1", person: unheard, side: unknown},
		"the side was away":             {activity: session.Activity{Notes: 3}, room: "-u1 p1 p2", person: unheard, side: unheard},
	} {
		if test.activity.Item == "" {
			test.activity.Item = informed.Item
		}
		if test.room == "" {
			test.room = "u1 p1 p2"
		}
		caseFor := func(vote *decision.State) *role.Case {
			meeting := &session.State{Seats: seats(test.room), Forms: []session.Activity{test.activity}}
			return role.NewCase(vote, &item.State{Turns: []item.Turn{test.turn}}, meeting, recordedAt)
		}
		withUnusedVote := map[string]string{heard: heard, unknown: "none absent", unheard: "none absent"}

		checkVerdicts(t, name, caseFor(informed), "u1 "+test.person, "users:strict "+test.side)
		checkVerdicts(t, name+", with an unused vote", caseFor(entitled),
			"u1 "+withUnusedVote[test.person]+" entitled_absent", "users:strict "+withUnusedVote[test.side]+" entitled_absent")

	}
}

func TestOutsideDecisionCountsOnlyWhatCameBefore(t *testing.T) {
	t.Parallel()

	const (
		byManagement, byOthers = "rule: {method: elsewhere, by_management: true}", "rule: {method: elsewhere}"
		userSpoke              = "contributions: [{by: u1, kind: statement}]\n"
	)
	told := entry("u1", "informed", "") + entry("dir", "informed", "") + entry("f1", "informed", "present: false")
	asked := entry("u1", "informed", "") + entry("p1", "consulted", "") + entry("f1", "consulted", "present: false")

	checkVerdicts(t, "the management tells", caseIn(t, "u1 f1 dir", userSpoke+decisionYAML(byManagement, told, "")),
		"u1 none informed_only", "f1 none not_invited",
		"dir other participation_unknown", "constituency:director other participation_unknown")
	checkVerdicts(t, "others tell", caseIn(t, "u1 f1 dir", decisionYAML(byOthers, told, "")), "dir none informed_only")
	checkVerdicts(t, "no user is there", caseIn(t, "dir", decisionYAML(byManagement, entry("dir", "informed", ""), "")),
		"users:strict none not_invited")
	checkVerdicts(t, "others ask first", caseIn(t, "u1 f1 p1", userSpoke+decisionYAML(byOthers, asked, "")),
		"p1 consultative advice_given", "u1 consultative voice_only", "f1 none not_invited")
}

func TestClaimedConsensusNeedsTheRoomAndLastWord(t *testing.T) {
	t.Parallel()

	const (
		alone      = "users:strict decisive only_side_present can_stop consensus_unverified"
		unverified = "users:strict consultative unverified_consensus consensus_unverified"
	)
	users := entry("u1", "consent", "") + entry("u2", "consent", "")
	for name, test := range map[string]struct{ terms, electorate, room, want string }{
		"another voter stayed away":        {"", users + entry("p1", "consent", "present: false"), "u1 u2", alone},
		"a professional listens":           {"", users, "u1 u2 p1", unverified},
		"a voter is listed as away":        {"", users + entry("p1", "consent", ""), "u1 u2 -p1", unverified},
		"the group only advises":           {", only_advises: true", users, "u1 u2", unverified},
		"the director has the last word":   {", ratification: merit", users, "u1 u2", unverified},
		"the director checks the law only": {", ratification: legality", users, "u1 u2", alone},
	} {
		claim := decisionYAML("rule: {method: consensus}"+test.terms, test.electorate, "claimed_consensus: true\nclaimed_outcome: adopted")
		c := role.NewCase(caseIn(t, "u1 u2 p1", claim).Decision, nil, &session.State{Seats: seats(test.room)}, recordedAt)
		checkVerdicts(t, name, c, test.want)
	}
}

func TestQuestionnaireProvesWhoWasHeard(t *testing.T) {
	t.Parallel()

	type counts = []*eventv1.ConstituencyCount
	of := func(side string, people, employed uint32) *eventv1.ConstituencyCount {
		return &eventv1.ConstituencyCount{Constituency: side, People: people, Employed: employed}
	}
	const heard, unknown, unheard = "consultative advice_given", "other participation_unknown", "none not_invited"
	asked := counts{of("user", 6, 2), of("professional", 9, 9)}

	for name, test := range map[string]struct {
		source        *eventv1.ConsultedSource
		strict, broad string
	}{
		"only others were asked":           {&eventv1.ConsultedSource{Asked: asked[1:], Answered: 4}, unheard, unheard},
		"only employed users were asked":   {&eventv1.ConsultedSource{Asked: counts{of("user", 2, 2)}, Answered: 1}, unheard, heard},
		"the employed may be all":          {&eventv1.ConsultedSource{Asked: asked, Answered: 11}, unknown, heard},
		"more than the employed":           {&eventv1.ConsultedSource{Asked: asked, Answered: 12}, heard, heard},
		"one user, who may be employed":    {&eventv1.ConsultedSource{Asked: asked, Answered: 5, AnsweredBy: counts{of("user", 1, 0)}}, unknown, heard},
		"more users than are employed":     {&eventv1.ConsultedSource{Asked: asked, Answered: 5, AnsweredBy: counts{of("user", 3, 0)}}, heard, heard},
		"one user, known not to be":        {&eventv1.ConsultedSource{Asked: asked, Answered: 1, AnsweredBy: counts{of("user", 1, 0)}, Complete: true}, heard, heard},
		"complete counts without any user": {&eventv1.ConsultedSource{Asked: asked, Answered: 1, AnsweredBy: counts{of("user", 0, 0), of("professional", 1, 1)}, Complete: true}, unheard, unheard},
	} {
		c := caseIn(t, "u1 p1", decisionYAML(majority, vote("for", "p1"), ""))
		c.Decision.Sources = []*eventv1.ConsultedSource{test.source, {}}
		checkVerdicts(t, name, c, "users:strict "+test.strict, "users:broad "+test.broad, "u1 "+unheard)
	}
}
