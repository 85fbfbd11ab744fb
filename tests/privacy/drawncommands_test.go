package privacy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/systemtest"
)

const (
	closedVote, openVote, draftVote = exchangeSession + ":chiuso", exchangeSession + ":aperto", exchangeSession + ":bozza"
	agreed                          = exchangeSession + ":accordo"
	namedQuestionnaire              = "casa:nomi"
	firstGroup, secondGroup         = "casa:gruppo-1", "casa:gruppo-2"
)

// drawnIDs has the values of the string fields of commands, by their name. The last id of a kind is new. A field of
// another name gets a person, which is what most of them hold, unless it is in unsetFields.
var drawnIDs = map[string][]string{
	"workspace": {exchangeWorkspace}, "initiative": {exchangeGroup},
	"session":       {exchangeSession, firstGroup, "casa:aperto", "casa:oggi", "casa:nuovo"},
	"item":          {exchangeItem, "casa:punto-0", "casa:nuovo"},
	"decision":      {openVote, closedVote, draftVote, exchangeSession + ":nuovo"},
	"questionnaire": {namedQuestionnaire, "casa:nuovo"}, "jointdocument": {"casa:testo", "casa:nuovo"},
	"group": {firstGroup, secondGroup}, "question": {"q1"}, "option": {"1", "2"},
	"constituency": {"user", "professional", "family"}, "due": {"2099-01-31"}, "taken_on": {"2020-01-31"},
	"consent": {"capacity_beside_name", "name_in_minutes", "words_in_minutes", "research"},
}

var (
	fieldSynonyms = map[string]string{
		"sessions": "session", "in_session": "session", "part_of": "session", "items": "item", "decisions": "decision",
		"groups": "group", "options": "option", "constituencies": "constituency", "of": "constituency",
		"requires": "constituency",
	}
	// unsetFields would make most commands malformed, or would be chosen by the server.
	unsetFields = strings.Fields(`id body speaks_for region merged_into department repeats same_as entered_by reports_on
		code box seed link lot file checkpoint mandate unnamed sources steps blind closed`)
)

// sideOf stands for a person's side until a server replaces it with its own.
func sideOf(person string) string { return "side-of-" + person }

// opening returns the steps that bring a meeting to where most commands apply. The two people act one after the other,
// so that each step could tell them apart, and alike in the vote that closes. If the second is absent, that vote is one
// of the room and does not count sides, and an agreement follows it.
func (x *exchange) opening() (steps []step) {
	const workspace, session, item = exchangeWorkspace, exchangeSession, exchangeItem
	alba, bice, ada, bruno := x.people[firstPerson], x.people[secondPerson], x.idOf["member"], x.idOf["stand-in"]
	by := func(sender string, commands ...proto.Message) {
		for _, command := range commands {
			steps = append(steps, step{sender, command})
		}
	}
	seat := func(people ...string) proto.Message {
		command := &commandv1.SeatParticipants{Workspace: workspace, Session: session}
		for _, person := range people {
			command.Seats = append(command.Seats, &eventv1.ParticipantSeated{Participant: person})
		}
		return command
	}
	prepare := func(id, partOf string) proto.Message {
		return &commandv1.PrepareSession{Workspace: workspace, Session: id, Title: ClearText("Incontro"), PartOf: partOf}
	}
	pose := func(id string) proto.Message {
		return &commandv1.PoseDecision{Workspace: workspace, Decision: id, Item: item, Question: ClearText("Apriamo?")}
	}
	charter := func(id string, rule *eventv1.Rule, sides ...string) proto.Message {
		return &commandv1.WriteCharter{Workspace: workspace, Decision: id, Charter: &eventv1.Charter{
			Rule: rule, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_GROUP, Constituencies: sides},
		}}
	}
	hand := func(person string) proto.Message {
		return &commandv1.RaiseHand{Workspace: workspace, Item: item, Session: session, Participant: person}
	}
	majority := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}

	by("Bice", &commandv1.EndMembership{Workspace: workspace, Initiative: exchangeGroup, Participant: bice})
	by("administrator", &commandv1.ResumeMembership{Workspace: workspace, Initiative: exchangeGroup, Participant: bice})
	by("facilitator", prepare(session, ""), &commandv1.OpenSession{Workspace: workspace, Session: session},
		seat(x.people[secondPerson+1:]...),
		&commandv1.HandOverLead{Workspace: workspace, Session: session, Participant: bruno})
	by("stand-in", seat(alba))
	by("Alba", &commandv1.ProposeItem{Workspace: workspace, Item: item, Title: ClearText("Il sabato"), ProposedBy: alba})
	by("stand-in", &commandv1.AdmitItem{Workspace: workspace, Item: item, Reason: ClearText("Riguarda tutti.")},
		&commandv1.SetAgenda{Workspace: workspace, Session: session, Items: []string{item}},
		&commandv1.SetCurrentItem{Workspace: workspace, Session: session, Item: item},
		pose(draftVote))
	by("facilitator", charter(draftVote, majority, "user"))
	by("stand-in",
		&commandv1.WriteCharter{
			Workspace: workspace, Decision: draftVote, Charter: &eventv1.Charter{Rule: majority},
			Electors: []*eventv1.Elector{BindingElector(alba)},
		},
		pose(openVote), charter(openVote, majorityOfEachSide()))
	by("Bice", &commandv1.GiveProxy{Workspace: workspace, Decision: openVote, Participant: bice, To: ada})
	by("stand-in", &commandv1.OpenVoting{Workspace: workspace, Decision: openVote},
		&commandv1.RecordContributions{
			Workspace: workspace, Item: item, Session: session, Contributions: []*commandv1.Contribution{{
				By: alba, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Seconds: 95, Text: ClearText("Apriamo."),
			}},
		})
	present, closedCharter := x.people, charter(closedVote, majorityOfEachSide())
	if x.isSecondAbsent {
		present = slices.Delete(slices.Clone(x.people), secondPerson, secondPerson+1)
		closedCharter = &commandv1.WriteCharter{Workspace: workspace, Decision: closedVote, Charter: &eventv1.Charter{
			Rule: majority, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}}
	} else {
		by("stand-in", seat(bice))
		by("Bice", hand(bice))
	}
	by("member", hand(ada))

	vote := &commandv1.CastBallots{Workspace: workspace, Decision: closedVote}
	for _, person := range present {
		vote.Ballots = append(vote.Ballots, &eventv1.BallotCast{Participant: person, Choice: eventv1.Choice_CHOICE_FOR})
	}
	by("facilitator", pose(closedVote), closedCharter,
		&commandv1.OpenVoting{Workspace: workspace, Decision: closedVote}, vote,
		&commandv1.CloseVoting{Workspace: workspace, Decision: closedVote},
		prepare(firstGroup, session), prepare(secondGroup, session),
		&commandv1.AssignWorkingGroups{Workspace: workspace, Session: session, Groups: []string{firstGroup, secondGroup}},
		&commandv1.OpenQuestionnaire{
			Workspace: workspace, Questionnaire: namedQuestionnaire, Title: ClearText("Il sabato"),
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
			Recipients: &commandv1.NewRecipients{Participants: []string{alba, ada}}, ClosesAt: x.later(),
			Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER, Text: ClearText("Vieni?")}},
		},
		&commandv1.CreateJointDocument{Workspace: workspace, Jointdocument: "casa:testo", Title: ClearText("Il patto")})
	by("Alba",
		&commandv1.WritePassage{Workspace: workspace, Jointdocument: "casa:testo", By: alba, Text: ClearText("Apriamo.")})
	if !x.isSecondAbsent {
		by("Alba",
			&commandv1.ContestMinutes{Workspace: workspace, Decision: closedVote, By: alba, Text: ClearText("Manca una frase.")})
	} else {
		by("stand-in", &commandv1.RecordAgreement{
			Workspace: workspace, Decision: agreed, Item: item, Wording: ClearText("Apriamo."),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		})
	}

	return steps
}

// ending returns the steps that end what is still going on, which releases its figures.
func (x *exchange) ending() []step {
	return []step{
		{"facilitator", &commandv1.CloseQuestionnaire{Workspace: exchangeWorkspace, Questionnaire: namedQuestionnaire}},
		{"facilitator", &commandv1.CloseSession{Workspace: exchangeWorkspace, Session: exchangeSession}},
		{"facilitator", &commandv1.CloseVoting{Workspace: exchangeWorkspace, Decision: openVote}},
	}
}

func (g *drawnGroup) later() *timestamppb.Timestamp {
	return timestamppb.New(g.options.Clock().Add(20 * time.Hour))
}

// draw returns a command of a method with drawn fields, from a sender who has a chance to be permitted.
func (x *exchange) draw(method *rpc.Method) step {
	senders := []string{"facilitator"}
	switch {
	case method.Grant > apiv1.Grant_GRANT_FACILITATE:
		senders = []string{"administrator"}
	case method.Grant < apiv1.Grant_GRANT_FACILITATE:
		senders = append(senders, "Alba", "Alba", "Bice", "member")
	}
	if method.AllowsTempLeader != nil {
		senders = append(senders, "stand-in", "stand-in")
	}

	commandType, err := protoregistry.GlobalTypes.FindMessageByName(method.Descriptor.Input().FullName())
	if err != nil {
		x.t.Fatal(err)
	}

	sender, command := pick(x, senders), commandType.New()
	d := drawing{exchange: x, sender: x.idOf[sender], density: pick(x, []float64{0.15, 0.5, 0.9})}
	d.fill(command, 0)

	return step{sender, command.Interface()}
}

func pick[T any](x *exchange, values []T) T { return values[x.random.IntN(len(values))] }

// drawing fills one command.
type drawing struct {
	*exchange
	sender string
	// density is the chance that a field is set, unless most commands need it.
	density float64
	// subject is the person whom the last field "participant" named.
	subject string
}

var neededFields = strings.Fields(`workspace initiative session item decision questionnaire jointdocument participant by
	title text question reason name number kind choice consent passage group url`)

func (d *drawing) fill(message protoreflect.Message, depth int) {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		name := string(field.Name())
		chance := d.density
		if slices.Contains(neededFields, name) || (field.IsList() && depth == 0) {
			chance = 0.85
		}
		if depth == 0 && i < 2 {
			chance = 1
		}
		if field.IsMap() || slices.Contains(unsetFields, name) || d.random.Float64() >= chance {
			continue
		}

		if !field.IsList() {
			if value := d.value(field, message.NewField(field), depth); value.IsValid() {
				message.Set(field, value)
			}
			continue
		}

		list := message.Mutable(field).List()
		for range 1 + d.random.IntN(2) {
			if value := d.value(field, list.NewElement(), depth); value.IsValid() {
				list.Append(value)
			}
		}
	}
}

// value returns a drawn value for a field, or an invalid one to leave it unset. empty has the field's type.
func (d *drawing) value(field protoreflect.FieldDescriptor, empty protoreflect.Value, depth int) protoreflect.Value {
	small := pick(d.exchange, []int{1, 1, 1, 2, 5})
	switch field.Kind() {
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(d.text(string(field.Name())))
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(true)
	case protoreflect.Uint32Kind:
		return protoreflect.ValueOfUint32(uint32(small))
	case protoreflect.Uint64Kind:
		return protoreflect.ValueOfUint64(uint64(small))
	case protoreflect.EnumKind:
		values := field.Enum().Values()
		return protoreflect.ValueOfEnum(values.Get(1 + d.random.IntN(values.Len()-1)).Number())
	case protoreflect.MessageKind:
		switch empty.Message().Interface().(type) {
		case *commandv1.Text:
			if field.Name() == "url" {
				return protoreflect.ValueOfMessage(ClearText("https://example.org/").ProtoReflect())
			}
			return protoreflect.ValueOfMessage(ClearText(fmt.Sprint("Parole ", small)).ProtoReflect())
		case *timestamppb.Timestamp:
			return protoreflect.ValueOfMessage(d.later().ProtoReflect())
		case *eventv1.Sealed:
		default:
			if depth < 3 {
				d.fill(empty.Message(), depth+1)
				return empty
			}
		}
	}

	return protoreflect.Value{}
}

func (d *drawing) text(name string) string {
	hasSecret := slices.Contains(d.people[:secondPerson+1], d.subject)
	switch {
	case name == "constituency" && hasSecret:
		return sideOf(d.subject)
	case name == "consent" && hasSecret:
		return pick(d.exchange, drawnIDs[name][1:])
	case fieldSynonyms[name] != "":
		name = fieldSynonyms[name]
	}

	if values := drawnIDs[name]; values != nil {
		return pick(d.exchange, slices.Concat(values, slices.Repeat(values[:1], d.random.IntN(2*len(values)))))
	}

	// The facilitator stays out of it, because the test needs her to the end.
	person := pick(d.exchange, []string{d.people[firstPerson], d.people[secondPerson], pick(d.exchange, d.people)})
	isSpeaker := name == "participant" || name == "by" || name == "respondent" || name == "proposed_by"
	if isSpeaker && d.sender != "" && (d.sender != d.idOf["facilitator"] || name == "by") {
		person = d.sender
	}
	if person == d.idOf["facilitator"] && name != "by" {
		person = d.people[firstPerson]
	}
	if name == "participant" {
		d.subject = person
	}

	return person
}
