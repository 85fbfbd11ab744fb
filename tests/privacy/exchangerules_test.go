package privacy

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// fieldsSetByTavolo has the fields of a rule that no charter states. Neither can name a person.
var fieldsSetByTavolo = []protoreflect.Name{"options", "call", "by_management"}

// rulesWithEveryField returns rules that a vote accepts. They name one person wherever a rule can.
func rulesWithEveryField(person string) []*eventv1.Rule {
	const majority = eventv1.Method_METHOD_MAJORITY
	third, named := &eventv1.Fraction{Numerator: 1, Denominator: 3}, []string{person}
	bySides := majorityOfEachSide()
	bySides.Veto, bySides.Threshold = named, &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}

	return []*eventv1.Rule{
		{Method: majority, Tie: eventv1.Tie_TIE_CHAIR, Chair: person},
		{Method: majority, Veto: named, Base: eventv1.Base_BASE_PRESENT},
		{Method: majority, RequiresFor: named, MinMembersFor: 2, Quorum: &eventv1.Quorum{Count: 3}, SecondCall: &eventv1.SecondCall{}},
		{Method: eventv1.Method_METHOD_SOLE, Holder: person},
		bySides,
		{Method: eventv1.Method_METHOD_APPROVAL, Requires: []string{"user"}, MinSupport: third, Places: 1},
		{Method: eventv1.Method_METHOD_DOTS, Dots: 3, Most: 2},
		{Method: eventv1.Method_METHOD_RANKED, Counting: eventv1.Counting(1)},
	}
}

func TestRulesOfTheExchangeHaveEveryField(t *testing.T) {
	t.Parallel()

	fields := (&eventv1.Rule{}).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		isSet := slices.ContainsFunc(rulesWithEveryField("p"), func(rule *eventv1.Rule) bool { return rule.ProtoReflect().Has(field) })
		if !isSet && !slices.Contains(fieldsSetByTavolo, field.Name()) {
			t.Errorf("no rule of rulesWithEveryField sets %s", field.Name())
		}
	}
}

// compareRules holds a vote under each rule on two servers. The person whom the rules name has the first of two sides on
// one, and the second on the other. All vote alike, so that nothing but the rule can tell.
func (g *preparedGroup) compareRules(t *testing.T, first, second string) {
	sides := slices.Concat([]string{first, second, "user", "user", "user", "user"}, slices.Repeat([]string{"professional"}, len(g.people)-6))
	rules := rulesWithEveryField(g.people[firstPerson])
	if first == "user" { // SECURITY.md says that the missing role hints at a service user who decides alone
		rules = slices.DeleteFunc(rules, func(rule *eventv1.Rule) bool { return rule.Holder != "" })
	}

	var charters []*commandv1.WriteCharter
	for _, rule := range rules {
		charters = append(charters, &commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: rule}})
	}
	for number := range int32(len(eventv1.Standing_name)) { // a line of the electorate names a person too
		if right := eventv1.Standing(number); decision.CanVote(right) {
			line := &eventv1.Elector{Participant: g.people[firstPerson], Standing: right, Weight: 1}
			rule := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
			charters = append(charters, &commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: rule}, Electors: []*eventv1.Elector{line}})
		}
	}

	var ids []string
	for n, charter := range charters {
		charter.Workspace, charter.Decision = exchangeWorkspace, fmt.Sprint(exchangeSession, ":regola-", n)
		charter.Charter.Electorate = &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
		ids = append(ids, charter.Decision)
	}

	var servers [2]*exchangeServer
	for i, sides := range [][]string{sides, exchanged(sides)} {
		srv := startFromCopy(t, g.options)
		servers[i], srv.group = srv, g
		srv.discuss(secrets{sides: sides, speaker: thirdPerson})
		for _, charter := range charters {
			srv.voteAlike(proto.CloneOf(charter))
		}
		srv.asFacilitator(&commandv1.CloseSession{Workspace: exchangeWorkspace, Session: exchangeSession})
		srv.AwaitFeeds()
	}

	for _, reader := range []string{"public", "association"} {
		expectSameReading(t, reader, servers[0].readAbout(reader, ids...), servers[1].readAbout(reader, ids...))
	}
	if _, entries := servers[0].Get("", "/public/feed.json"); bytes.Count(entries, []byte(`"ruleInWords"`)) != len(ids) {
		t.Errorf("the public feed = %s, want an entry for each of %d rules", entries, len(ids))
	}
}

func (srv *exchangeServer) voteAlike(charter *commandv1.WriteCharter) {
	srv.T.Helper()

	id := charter.Decision
	choice, selection := eventv1.Choice_CHOICE_FOR, (*eventv1.Selection)(nil)
	if decision.AmongOptions(charter.Charter.Rule.Method) {
		charter.Options = []*commandv1.Option{{Id: "a", Title: ClearText("Il sabato")}, {Id: "b", Title: ClearText("La domenica")}}
		choice, selection = 0, &eventv1.Selection{Marks: []*eventv1.Mark{{Option: "a", Number: 1}}}
	}

	ballots := &commandv1.CastBallots{Workspace: exchangeWorkspace, Decision: id}
	for _, voter := range srv.group.people {
		ballots.Ballots = append(ballots.Ballots, &eventv1.BallotCast{Participant: voter, Choice: choice, Selection: selection})
	}
	srv.asFacilitator(
		&commandv1.PoseDecision{Workspace: exchangeWorkspace, Decision: id, Item: exchangeItem, Question: ClearText("Apriamo?")},
		charter, &commandv1.OpenVoting{Workspace: exchangeWorkspace, Decision: id}, ballots,
		&commandv1.CloseVoting{Workspace: exchangeWorkspace, Decision: id})
}
