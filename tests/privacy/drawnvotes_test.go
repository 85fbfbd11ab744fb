package privacy

import (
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
	bySides := doubleMajority()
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

func TestRulesOfTheYearHaveEveryField(t *testing.T) {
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

func simpleMajority() *eventv1.Rule { return &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY} }

func doubleMajority() *eventv1.Rule {
	rule := majorityOfEachSide()
	rule.Constituencies[1].Of = []string{"director", "family", "professional", "psw"}
	return rule
}

func withQuorumOfUsers(rule *eventv1.Rule, users uint32) *eventv1.Rule {
	rule.Quorum = &eventv1.Quorum{Constituencies: map[string]uint32{"user": users}}
	return rule
}

func ofTheRoom(rule *eventv1.Rule) *eventv1.Charter {
	return &eventv1.Charter{Rule: rule, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}
}

// ofTheGroup returns a charter that can be opened whoever has come.
func ofTheGroup(rule *eventv1.Rule) *eventv1.Charter {
	return &eventv1.Charter{Rule: rule, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_GROUP}}
}

func usersAlone(othersAdvise bool) *eventv1.Charter {
	charter := ofTheGroup(simpleMajority())
	charter.Electorate.Constituencies, charter.Electorate.OthersAdvise = []string{"user"}, othersAdvise
	charter.Electorate.Standing = eventv1.Standing_STANDING_DELEGATED
	return charter
}

// everyCharter returns a vote of each kind. Where one names a person, it is Alba, who hides her side.
func (x *exchange) everyCharter() (charters []*commandv1.WriteCharter) {
	alba := x.idOf["Alba"]
	add := func(charter *eventv1.Charter, lines ...*eventv1.Elector) {
		charters = append(charters, &commandv1.WriteCharter{Charter: charter, Electors: lines})
	}

	for _, rule := range append(rulesWithEveryField(alba), withQuorumOfUsers(simpleMajority(), 5),
		&eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}) {
		add(ofTheGroup(rule))
	}
	for _, rule := range []*eventv1.Rule{simpleMajority(), doubleMajority()} {
		secret := ofTheGroup(rule)
		secret.Boxed = true
		add(secret)
	}
	add(usersAlone(true))
	add(usersAlone(false))
	for _, standing := range []eventv1.Standing{eventv1.Standing_STANDING_VETO, eventv1.Standing_STANDING_CONSULTED} {
		add(ofTheRoom(simpleMajority()), &eventv1.Elector{Participant: alba, Standing: standing, Weight: 1})
	}

	return charters
}

func (x *exchange) poseVote(m heldMeeting, charter *commandv1.WriteCharter) (id string) {
	charter.Decision = x.newDecision(m)
	if decision.AmongOptions(charter.Charter.Rule.Method) {
		charter.Options = []*commandv1.Option{{Id: "a", Title: ClearText("Il sabato")}, {Id: "b", Title: ClearText("La domenica")}}
	}
	x.play("facilitator", &commandv1.PoseDecision{Decision: charter.Decision, Item: m.item, Question: ClearText("Apriamo?")}, charter)
	return charter.Decision
}

func (x *exchange) holdVotes(m heldMeeting, charters []*commandv1.WriteCharter) {
	shownUsers := slices.DeleteFunc(slices.Clone(m.present), func(p string) bool { return !slices.Contains(x.shownUsers, p) })
	for _, c := range charters {
		id, electorate := x.poseVote(m, c), c.Charter.Electorate
		x.play("facilitator", &commandv1.OpenVoting{Decision: id})

		voters, advisers := m.present, []string(nil)
		switch {
		case c.Charter.Rule.Holder != "":
			voters = []string{c.Charter.Rule.Holder}
		case electorate.OthersAdvise:
			voters, advisers = shownUsers, x.shownOthers[:1]
		case len(electorate.Constituencies) > 0:
			voters = shownUsers
		case len(c.Electors) > 0 && !decision.CanVote(c.Electors[0].Standing):
			advisers = []string{c.Electors[0].Participant}
			voters = slices.DeleteFunc(slices.Clone(voters), func(p string) bool { return p == advisers[0] })
		}

		for _, adviser := range advisers {
			x.play("facilitator", &commandv1.GiveAdvice{
				Decision: id, Advice: []*eventv1.AdviceGiven{{Participant: adviser, Advice: eventv1.Choice_CHOICE_FOR}},
			})
		}
		if ballots := x.drawBallots(id, c.Charter.Rule, voters); c.Charter.Boxed {
			x.castInSecret(ballots)
		} else {
			x.play("facilitator", ballots)
		}
		x.play("facilitator", &commandv1.CloseVoting{Decision: id})
	}
}

func (x *exchange) drawBallots(id string, rule *eventv1.Rule, voters []string) *commandv1.CastBallots {
	const yes, no, neither = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN

	command := &commandv1.CastBallots{Decision: id}
	for _, voter := range voters {
		ballot := &eventv1.BallotCast{Participant: voter}
		switch {
		case decision.AmongOptions(rule.Method):
			ballot.Selection = &eventv1.Selection{Marks: []*eventv1.Mark{{Option: pick(x, []string{"a", "a", "b"}), Number: 1}}}
		case rule.Method == eventv1.Method_METHOD_CONSENT: // an objection needs a reason
			ballot.Choice = yes
		default:
			ballot.Choice = pick(x, []eventv1.Choice{yes, yes, yes, no, no, neither})
		}
		command.Ballots = append(command.Ballots, ballot)
	}

	return command
}

func (x *exchange) castInSecret(ballots *commandv1.CastBallots) {
	for _, srv := range x.servers {
		for _, ballot := range ballots.Ballots {
			srv.as(ballot.Participant, &commandv1.CastSecretBallot{
				Workspace: exchangeWorkspace, Decision: ballots.Decision, Participant: ballot.Participant, Choice: ballot.Choice,
			})
		}
	}
}

// voteWithProxies lets Alba vote for two readers who have left the room, whose own roles could then tell her side.
func (x *exchange) voteWithProxies(m heldMeeting) {
	givers := []string{"member", "hiding member"}
	for _, giver := range givers {
		x.play("facilitator", seating(m.session, x.idOf[giver]), &commandv1.UnseatParticipant{Session: m.session, Participant: x.idOf[giver]})
	}

	for _, isInstructed := range []bool{false, true} {
		id := x.poseVote(m, &commandv1.WriteCharter{Charter: ofTheGroup(simpleMajority())})
		var commands []proto.Message
		for _, giver := range givers {
			x.play(giver, &commandv1.GiveProxy{Decision: id, Participant: x.idOf[giver], To: x.idOf["Alba"], Instructed: isInstructed})
			commands = append(commands, x.drawBallots(id, simpleMajority(), []string{x.idOf[giver]}))
		}
		x.play("facilitator", &commandv1.OpenVoting{Decision: id}, x.drawBallots(id, simpleMajority(), m.present[:3]))
		x.play("Alba", commands...)
		x.play("facilitator", &commandv1.CloseVoting{Decision: id})
	}
}
