package meetings

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/testkit/longrun"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

// This file puts members' names into the texts of the drawn year, and searches for them outside the group
// (docs/rules/names.md).

// The department writes this text, so it belongs to no group.
func TestAnswerToACautionNamesNoMember(t *testing.T) {
	t.Parallel()

	y := startYear(t, 0)
	y.openMeeting()
	for range 8 {
		y.agree(outcomeTerms{kind: outsideDecision})
	}
	y.closeMeeting(y.current)
	y.passDays(1)

	firstCaution := func(reader *Browser) *apiv1.Caution {
		request := &apiv1.ListHeadlinesRequest{Workspace: DSM, Period: &apiv1.EvidencePeriod{CaughtUp: true}}
		cautions := MustCallAs[apiv1.ListHeadlinesResponse](reader, request).Headlines[0].Cautions
		if len(cautions) == 0 {
			t.Fatal("the department has no caution, want one to answer")
		}
		return cautions[0]
	}

	const latecomer, newName = "Zefirino Trabucchi", "Fiordaliso Nuovetti"
	caution, typed := firstCaution(y.operator), "Mancavano "+y.reader.name()+" e "+latecomer
	y.noteSequence(MustCallAs[commandv1.Receipt](y.operator,
		&commandv1.AnswerCaution{Workspace: DSM, Caution: caution.Code, Text: ClearText(typed)}))

	MustCallAs[apiv1.MeView](y.devices[y.reader], &apiv1.RenameRequest{Name: newName})
	y.awaitName(y.reader, newName)
	y.awaitName(y.addByName(latecomer, "user"), latecomer)

	for reader, want := range map[*Browser]string{y.operator: typed, y.evaluator: "Mancavano […] e […]"} {
		if got := firstCaution(reader).Answer; got != want {
			t.Errorf("answer = %q, want %q", got, want)
		}
	}
}

// withNames adds the present names of three people to a text, in the ways in which people write them. They are taken in
// turn, so that everyone is named before anything happens to them.
func (y *drawnYear) withNames(text string) string {
	people := matching(y.people, func(p *modelPerson) bool { return !p.erased })
	spellings := []func(string) string{
		strings.TrimSpace, strings.ToLower, strings.ToUpper,
		func(name string) string { return strings.Fields(name)[0] },
		func(name string) string { return strings.Fields(name)[1] },
	}

	var names []string
	for range 3 {
		y.namesWritten++
		names = append(names, pickOne(y.random, spellings)(people[y.namesWritten%len(people)].name()))
	}
	return text + " con " + strings.Join(names, ", ")
}

// addNames gives names to each text of a command. Brackets enclose those that stay in the group after an erasure.
func (y *drawnYear) addNames(command proto.Message) {
	EachProseField(command.ProtoReflect(), func(message protoreflect.Message, field protoreflect.FieldDescriptor) {
		if !message.Has(field) || len(y.people) == 0 {
			return
		}

		text := message.Get(field).Message().Interface().(*commandv1.Text).GetClear()
		if proto.GetExtension(field.Options(), commandv1.E_MayNameMembers) == true {
			text = y.withNames(text)
		} else {
			text = y.withLastingNames(text)
		}
		message.Set(field, protoreflect.ValueOfMessage(ClearText(text).ProtoReflect()))
	})
}

func (y *drawnYear) withLastingNames(text string) string { return y.withNames(text+" (anche") + ")" }

var lastingNames = regexp.MustCompile(`\(anche con [^)]*\)`)

func namesOf(people []*modelPerson) (names []string) {
	for _, person := range people {
		names = append(names, person.names...)
	}
	return names
}

// subscribe lets an association follow the whole year, with its token and with a webhook.
func (y *drawnYear) subscribe() {
	made := MustCallAs[apiv1.SubscriptionMade](y.operator,
		&apiv1.CreateSubscriptionRequest{Label: "Associazione", Scope: &feedv1.FeedScope{}, Days: 366})
	y.association, y.webhooks = &http.Client{Transport: Bearer(made.Token)}, y.server.ReceiveWebhooks(made.Subscription.Id)
}

// searchOutside reads everything that outsiders can get. The usual run asks about one outcome of each meeting.
func (y *drawnYear) searchOutside() {
	y.t.Helper()

	sets := []map[string][]string{{
		"workspace": {DSM}, "initiative": {Orari}, "who": {"users:strict", y.reader.id}, "participant": {y.reader.id},
		"file": {"tavolo-data.zip", "tavolo-votes.json", "events.xes"}, "year": {fmt.Sprint(drawnYearNumber)},
	}}
	for _, meeting := range y.meetings[:longrun.Choose(2, len(y.meetings))] {
		outcomes := matching(y.outcomes, func(o *modelOutcome) bool { return o.meeting == meeting })
		for _, o := range outcomes[:min(len(outcomes), longrun.Choose(1, len(outcomes)))] {
			sets = append(sets, map[string][]string{
				"workspace": {DSM}, "initiative": {Orari}, "session": {meeting.id}, "item": {o.item}, "decision": {o.id},
				"who": {"users:strict"},
			})
		}
	}

	anyName, published := AnyWordOf(namesOf(y.people)...), matching(y.outcomes, (*modelOutcome).isPublic)
	const withGaps = " con […], […], […]"
	ExpectHidden(y.t, "evaluator", y.server.ReadEverything(y.evaluator.Client, "it", sets...), anyName, withGaps)
	ExpectHidden(y.t, "public", y.server.ReadEverything(http.DefaultClient, "it", sets...), anyName, withGaps)
	ExpectHidden(y.t, "association", y.server.ReadEverything(y.association, "it", sets[0]), anyName, withGaps)

	Until(y.t, "the webhook has every public outcome", func() bool {
		return !slices.ContainsFunc(published, func(o *modelOutcome) bool { return !y.webhooks.Has(`"` + o.id + `"`) })
	})
	ExpectHidden(y.t, "webhook", map[string]string{"deliveries": y.webhooks.String()}, anyName, withGaps)
}
