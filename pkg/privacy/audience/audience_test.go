package audience_test

import (
	"context"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	csm    = audience.Group{Workspace: "dsm", Initiative: "csm"}
	people = []markedtext.Person{
		{ID: "allows", Name: "Ada"}, {ID: "unasked", Name: "Ivo"}, {ID: "no-name", Name: "Mino"}, {ID: "no-words", Name: "Paola"},
	}
)

// newGroup has the people, each with the consent that her id says, and then the later facts.
func newGroup(later ...proto.Message) *initiative.State {
	facts := []proto.Message{&eventv1.InitiativeOpened{}}
	for _, person := range people {
		facts = append(facts, &eventv1.ParticipantEnrolled{Participant: person.ID, Name: sealed(person.Name)})
	}
	facts = append(facts,
		&eventv1.ConsentStated{Participant: "unasked", Consent: initiative.WordsInMinutes, Unasked: true},
		&eventv1.ConsentStated{Participant: "no-name", Consent: initiative.NameInMinutes},
		&eventv1.ConsentStated{Participant: "no-words", Consent: initiative.WordsInMinutes})

	group := &initiative.State{}
	for _, fact := range append(facts, later...) {
		initiative.Evolve(group, decider.Fact{Event: decidertest.At(decidertest.Now, fact)})
	}
	return group
}

// sealed stands in for the people service: a text is its own key and its own ciphertext.
func sealed(text string) *eventv1.Sealed {
	return &eventv1.Sealed{KeyId: []byte(text), Ciphertext: []byte(text)}
}

func decrypt(words decider.Words) string { return string(words.Sealed.GetCiphertext()) }

func marked(typed string) markedtext.Text {
	return markedtext.NewNames(people).Mark(markedtext.Plain(typed))
}

func readerIn(place audience.Place) audience.Audience {
	return audience.From(audience.In(audience.ForMembers(context.Background(), csm), place))
}

func TestPlaceDecidesNamesAndQuotations(t *testing.T) {
	type reading struct{ Title, Quoted string }

	group, title := newGroup(), marked("Ada, Ivo, Mino, Paola")
	for place, want := range map[audience.Place]reading{
		audience.Room:        {"Ada, Ivo, […], […]", "Ada Ivo Mino "},
		audience.Minutes:     {"Ada, […], […], […]", "Ada Ivo Mino "},
		audience.MinutesFile: {"Ada, […], […], […]", "Ada Mino "},
		audience.OwnData:     {"Ada, […], […], […]", "Ada Ivo Mino Paola "},
		audience.Program:     {"Ada, Ivo, Mino, Paola", "Ada Ivo Mino Paola "},
	} {
		reader := readerIn(place)
		got := reading{Title: reader.ShowInside(group)(title, audience.AsTitle)}
		for _, person := range people {
			if !reader.Withholds(decider.Words{Of: person.ID}, group) {
				got.Quoted += person.Name + " "
			}
		}

		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", place, d)
		}
	}
}

func TestHiddenAndUncheckedTextsAreWithheld(t *testing.T) {
	room := readerIn(audience.Room)

	if !room.Withholds(decider.Words{Hidden: true}, newGroup()) {
		t.Error("a text that a facilitator hid is shown")
	}
	if !room.Withholds(decider.Words{Of: "allows"}, nil) {
		t.Error("a member's words are shown without the group's consents")
	}
	if room.Withholds(decider.Words{}, nil) {
		t.Error("a text of the whole group is withheld")
	}
}

func TestNoLaterStepLetsAnOutsiderIn(t *testing.T) {
	for name, ctx := range map[string]context.Context{
		"no place":  audience.ForMinutes(t.Context()),
		"outsider":  audience.ForMembers(audience.ForMinutes(audience.ForOutsiders(t.Context())), csm),
		"addressee": audience.ForMembers(audience.ForAddressee(t.Context()), csm),
		"neighbour": audience.ForMembers(audience.ForProgram(t.Context()), audience.Group{Workspace: "dsm", Initiative: "casa"}),
	} {
		if reader := audience.From(ctx); reader.IsInside(csm) || reader.IsProgram() {
			t.Errorf("%s: the reader is inside the group, want outside", name)
		}
	}
}

func TestAReaderIsInsideOnlyHerGroups(t *testing.T) {
	casa, otherCSM := audience.Group{Workspace: "dsm", Initiative: "casa"}, audience.Group{Workspace: "sud", Initiative: "csm"}
	department := audience.Group{Workspace: "dsm"}
	member := audience.ForMembers(t.Context(), csm)

	for name, test := range map[string]struct {
		ctx  context.Context
		want []audience.Group
	}{
		"a context without a place":   {t.Context(), nil},
		"a member of no group":        {audience.ForMembers(t.Context()), nil},
		"a member":                    {member, []audience.Group{csm}},
		"a member of two groups":      {audience.ForMembers(t.Context(), casa, otherCSM), []audience.Group{casa, otherCSM}},
		"the latest groups count":     {audience.ForMembers(member, casa), []audience.Group{casa}},
		"an administrator":            {audience.ForMembers(t.Context(), department), []audience.Group{csm, casa, department}},
		"the operator":                {audience.ForMembers(t.Context(), audience.Everywhere), []audience.Group{csm, casa, department, otherCSM}},
		"the program":                 {audience.ForProgram(audience.ForOutsiders(member)), []audience.Group{csm, casa, department, otherCSM}},
		"a member's public page":      {audience.ForOutsiders(member), nil},
		"a public page, whoever asks": {audience.ForMembers(audience.ForOutsiders(t.Context()), csm), nil},
		"a member's letter":           {audience.ForAddressee(member), nil},
	} {
		var inside, withAllTotals []audience.Group
		for _, group := range []audience.Group{csm, casa, department, otherCSM} {
			if audience.From(test.ctx).IsInside(group) {
				inside = append(inside, group)
			}
			if audience.From(test.ctx).ReadsAllTotals(group) {
				withAllTotals = append(withAllTotals, group)
			}
		}

		if !cmp.Equal(inside, test.want) || !cmp.Equal(withAllTotals, test.want) {
			t.Errorf("%s is inside %v and reads all totals of %v, want %v", name, inside, withAllTotals, test.want)
		}
	}
}

// abilities names what holds for the reader of a context in the group csm.
func abilities(ctx context.Context) (names []string) {
	reader := audience.From(ctx)
	for name, holds := range map[string]bool{
		"inside": reader.IsInside(csm), "all totals": reader.ReadsAllTotals(csm), "addressee": reader.IsAddressee(),
		"own data": reader.IsOwnData(), "program": reader.IsProgram(), "searched": reader.SearchesNames(),
		"new names": reader.ReadsNewNames(audience.AsTitle), "new names in passages": reader.ReadsNewNames(audience.AsPassage),
	} {
		if holds {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func TestEachWayLeadsToItsPlace(t *testing.T) {
	member := audience.ForMembers(t.Context(), csm)
	report := func(ctx context.Context, period *apiv1.EvidencePeriod) context.Context {
		return audience.ForReport(ctx, &apiv1.ListYearsRequest{Period: period})
	}
	forOutsiders := &apiv1.EvidencePeriod{ForOutsiders: true}
	room, minutes := []string{"all totals", "inside", "new names"}, []string{"all totals", "inside", "new names", "searched"}

	for name, test := range map[string]struct {
		ctx  context.Context
		want []string
	}{
		"a member is in the room":                {member, room},
		"also if the program asks for her":       {audience.ForMembers(audience.ForProgram(t.Context()), csm), room},
		"the minutes":                            {audience.ForMinutes(member), minutes},
		"the minutes, before she is known":       {audience.ForMembers(audience.ForMinutes(t.Context()), csm), minutes},
		"the minutes, with marks of erasures":    {audience.WithErasureMarks(audience.ForMinutes(member)), minutes},
		"a minutes file gets no new names":       {audience.In(member, audience.MinutesFile), []string{"all totals", "inside"}},
		"her download":                           {audience.In(member, audience.OwnData), []string{"all totals", "inside", "own data"}},
		"the program":                            {audience.ForProgram(t.Context()), []string{"all totals", "inside", "program"}},
		"a letter stays one":                     {audience.ForMinutes(audience.ForAddressee(member)), []string{"addressee"}},
		"a request without a period":             {audience.ForReport(member, "no period"), room},
		"a period that asks for no report":       {report(member, &apiv1.EvidencePeriod{}), room},
		"a report keeps only her totals":         {report(member, forOutsiders), []string{"all totals"}},
		"no later step gives that report names":  {audience.ForMembers(audience.ForMinutes(report(member, forOutsiders)), csm), []string{"all totals"}},
		"a report gives an outsider no totals":   {report(audience.ForOutsiders(member), forOutsiders), nil},
		"the evaluators' report has none either": {report(member, &apiv1.EvidencePeriod{ForOutsiders: true, ForEvaluators: true}), nil},
	} {
		if d := cmp.Diff(test.want, abilities(test.ctx)); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}
