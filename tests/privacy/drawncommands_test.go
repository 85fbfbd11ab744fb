package privacy

import (
	"fmt"
	"slices"
	"strings"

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

// playOpening brings a meeting to where most commands apply. Alba and Bice, who hide their sides, act one after the other.
func (x *exchange) playOpening() {
	const session, item = exchangeSession, exchangeItem
	alba, bice, ada := x.idOf["Alba"], x.idOf["Bice"], x.idOf["member"]
	others := slices.DeleteFunc(slices.Clone(x.people), func(person string) bool { return person == bice })
	x.sessions = append(x.sessions, session, firstGroup)
	x.decisions = append(x.decisions, openVote, closedVote, draftVote)
	prepare := func(id, partOf string) proto.Message {
		return &commandv1.PrepareSession{Session: id, Title: ClearText("Incontro"), PartOf: partOf}
	}
	pose := func(id string) proto.Message {
		return &commandv1.PoseDecision{Decision: id, Item: item, Question: ClearText("Apriamo?")}
	}
	charter := func(id string, charter *eventv1.Charter) proto.Message {
		return &commandv1.WriteCharter{Decision: id, Charter: charter}
	}
	hand := func(person string) proto.Message {
		return &commandv1.RaiseHand{Item: item, Session: session, Participant: person}
	}

	x.play("Bice", &commandv1.EndMembership{Initiative: exchangeGroup, Participant: bice})
	x.play("administrator", &commandv1.ResumeMembership{Initiative: exchangeGroup, Participant: bice})
	x.play("facilitator", prepare(session, ""), &commandv1.OpenSession{Session: session}, seating(session, others...),
		&commandv1.HandOverLead{Session: session, Participant: x.idOf["stand-in"]})
	x.play("Alba", &commandv1.ProposeItem{Item: item, Title: ClearText("Il sabato"), ProposedBy: alba})
	x.play("stand-in", &commandv1.AdmitItem{Item: item, Reason: ClearText("Riguarda tutti.")},
		&commandv1.SetAgenda{Session: session, Items: []string{item}},
		&commandv1.SetCurrentItem{Session: session, Item: item},
		pose(draftVote), pose(openVote), charter(openVote, ofTheGroup(doubleMajority())))
	x.play("facilitator", charter(draftVote, usersAlone(true)))
	x.play("Bice", &commandv1.GiveProxy{Decision: openVote, Participant: bice, To: ada})
	x.play("stand-in", &commandv1.OpenVoting{Decision: openVote}, proposal(session, item, alba), seating(session, bice))
	x.play("Bice", hand(bice))
	x.play("member", hand(ada))

	x.play("facilitator", pose(closedVote), charter(closedVote, ofTheGroup(doubleMajority())),
		&commandv1.OpenVoting{Decision: closedVote}, x.drawBallots(closedVote, doubleMajority(), x.people),
		&commandv1.CloseVoting{Decision: closedVote},
		prepare(firstGroup, session), prepare(secondGroup, session),
		&commandv1.AssignWorkingGroups{Session: session, Groups: []string{firstGroup, secondGroup}},
		&commandv1.OpenQuestionnaire{
			Questionnaire: namedQuestionnaire, Title: ClearText("Il sabato"),
			Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
			Recipients: &commandv1.NewRecipients{Participants: []string{alba, ada}}, ClosesAt: x.later(),
			Questions: []*commandv1.NewQuestion{{Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER, Text: ClearText("Vieni?")}},
		},
		&commandv1.CreateJointDocument{Jointdocument: "casa:testo", Title: ClearText("Il patto")})
	x.play("Alba", &commandv1.WritePassage{Jointdocument: "casa:testo", By: alba, Text: ClearText("Apriamo.")},
		&commandv1.ContestMinutes{Decision: closedVote, By: alba, Text: ClearText("Manca una frase.")})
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
	hasSecret := slices.Contains(d.hidden, d.subject)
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
	person := pick(d.exchange, []string{d.idOf["Alba"], d.idOf["Bice"], pick(d.exchange, d.people)})
	isSpeaker := name == "participant" || name == "by" || name == "respondent" || name == "proposed_by"
	if isSpeaker && d.sender != "" && (d.sender != d.idOf["facilitator"] || name == "by") {
		person = d.sender
	}
	if person == d.idOf["facilitator"] && name != "by" {
		person = d.idOf["Alba"]
	}
	if name == "participant" {
		d.subject = person
	}

	return person
}
