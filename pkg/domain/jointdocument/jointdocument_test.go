package jointdocument_test

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/jointdocument"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	yes       = eventv1.Endorsement_ENDORSEMENT_YES
	withdrawn = eventv1.Endorsement_ENDORSEMENT_WITHDRAWN
)

var (
	sealed            = &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: []byte("words")}
	words             = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
	created           = &eventv1.JointDocumentCreated{Title: sealed}
	createdWithSource = &eventv1.JointDocumentCreated{Title: sealed, Source: sealed}
)

// testGroup has the participants u1 to u3, the associations a1 and a2, and u1 as the delegate of a1.
func testGroup(decisions map[string]*decision.State, withdrawnItems ...string) jointdocument.Group {
	return jointdocument.Group{
		Takes:        func(participant string) bool { return slices.Contains([]string{"u1", "u2", "u3"}, participant) },
		Organisation: func(participant string) bool { return participant == "a1" || participant == "a2" },
		Represents:   func(participant, organisation string) bool { return participant == "u1" && organisation == "a1" },
		Withdrawn:    func(item string) bool { return slices.Contains(withdrawnItems, item) },
		Decisions:    decisions,
	}
}

func scenario(t testing.TB, group jointdocument.Group) decidertest.Scenario[jointdocument.State] {
	return decidertest.For(t, decidertest.Rules[jointdocument.State]{
		Decide: func(s *jointdocument.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return jointdocument.Decide(s, cmd, group, decidertest.Now)
		},
		Evolve: jointdocument.Evolve,
	})
}

func written(passage, number uint32, replaces ...uint32) *eventv1.PassageWritten {
	return &eventv1.PassageWritten{Passage: passage, Number: number, Text: sealed, Replaces: replaces, By: "u1"}
}

func published(version uint32, texts ...uint32) *eventv1.VersionPublished {
	v := &eventv1.VersionPublished{Version: version}
	for i, text := range texts {
		v.Passages = append(v.Passages, &eventv1.PublishedPassage{Text: text, ShownNumber: uint32(i + 1)})
	}
	return v
}

// vote returns a closed decision on an item, opened by the commit began.
func vote(item string, startSeq uint64, outcome eventv1.Outcome) *decision.State {
	return &decision.State{Phase: decision.Closed, Item: item, FirstSeq: startSeq, OpenedSeq: startSeq, Outcome: outcome}
}

func TestCreateAndWrite(t *testing.T) {
	t.Parallel()

	given := scenario(t, testGroup(nil))
	given.When(&commandv1.CreateJointDocument{Title: words}).Then(created)
	given.When(&commandv1.CreateJointDocument{}).Refused("jointdocument/title-missing")
	given.Given(created).When(&commandv1.CreateJointDocument{Title: words}).Refused("jointdocument/already-created")
	given.When(&commandv1.WritePassage{Text: words, By: "u1"}).Refused("jointdocument/unknown")
	given = given.Given(created)
	given.When(&commandv1.WritePassage{Text: words, By: "u1"}).Then(written(1, 1))
	given.When(&commandv1.WritePassage{By: "u1"}).Refused("jointdocument/text-missing")
	given.When(&commandv1.WritePassage{Text: words, By: "x"}).Refused("jointdocument/not-participant")
	given.When(&commandv1.RaiseHand{}).Refused("jointdocument/not-its-command")
	given = given.Given(written(1, 1), written(2, 2))
	given.When(&commandv1.WritePassage{Text: words, By: "u1", Passage: 1, Replaces: []uint32{1}}).Then(written(1, 3, 1))
	given.When(&commandv1.WritePassage{Text: words, By: "u1", Passage: 3}).Refused("jointdocument/passage-unknown")
	given.When(&commandv1.WritePassage{Text: words, By: "u1", Passage: 1, Replaces: []uint32{2}}).
		Refused("jointdocument/passage-unknown")

	inserted := written(3, 3)
	inserted.After = 1
	if s := given.Given(inserted).State(); s.Passages[1].Number != 3 {
		t.Errorf("the passage after the first one is %d, want 3", s.Passages[1].Number)
	}

	remove := &commandv1.RemovePassage{Passage: 1, Texts: []uint32{1}, By: "u1"}
	removed := &eventv1.PassageRemoved{Passage: 1, Texts: []uint32{1}, By: "u1"}
	given.When(remove).Then(removed)
	given.Given(removed).When(remove).Then()
	given.When(&commandv1.RemovePassage{Passage: 1, By: "x"}).Refused("jointdocument/not-participant")
	given.When(&commandv1.RemovePassage{Passage: 9, By: "u1"}).Refused("jointdocument/passage-unknown")
}

// People write, replace and remove texts in any order, each on the basis of what they last read. A text is either still
// in the draft, or the person who replaced it had read it. Passages change in the same way whatever their order.
func TestSimultaneousEditsLoseNothing(t *testing.T) {
	t.Parallel()

	withSeveralTexts := 0
	decidertest.Draws(t, 3, func(t *rapid.T) {
		s, seq := &jointdocument.State{}, uint64(0)
		apply := func(events []*eventv1.Event) {
			seq++
			for _, f := range decider.FactsOf(seq, &eventv1.Commit{Events: events}) {
				jointdocument.Evolve(s, f)
			}
		}

		apply([]*eventv1.Event{eventv1.NewEvent(nil, created), eventv1.NewEvent(nil, written(1, 1))})
		read := map[string][]uint32{"u1": {1}, "u2": {1}, "u3": {1}}
		seen := map[string]map[uint32]bool{"u1": {1: true}, "u2": {1: true}, "u3": {1: true}}
		replacedBy := map[uint32]string{}

		for range rapid.IntRange(1, 20).Draw(t, "steps") {
			participant := rapid.SampledFrom([]string{"u1", "u2", "u3"}).Draw(t, "who")
			step := rapid.SampledFrom([]string{"read", "write", "remove"}).Draw(t, "step")
			var cmd proto.Message
			switch step {
			case "read":
				read[participant] = slices.Clone(s.Passages[0].Texts)
				for _, text := range read[participant] {
					seen[participant][text] = true
				}
				continue
			case "write":
				cmd = &commandv1.WritePassage{Passage: 1, Text: words, Replaces: read[participant], By: participant}
			case "remove":
				cmd = &commandv1.RemovePassage{Passage: 1, Texts: read[participant], By: participant}
			}

			before := slices.Clone(s.Passages[0].Texts)
			events, err := jointdocument.Decide(s, decidertest.Command(cmd), testGroup(nil), decidertest.Now)
			if err != nil {
				t.Fatal(err)
			}

			apply(events)
			for _, text := range before {
				if !slices.Contains(s.Passages[0].Texts, text) {
					replacedBy[text] = participant
				}
			}
		}

		for n := range s.Texts {
			text := uint32(n + 1)
			participant, replaced := replacedBy[text]
			if inDraft := slices.Contains(s.Passages[0].Texts, text); inDraft == replaced || replaced && !seen[participant][text] {
				t.Fatalf("text %d: in draft %v, replaced by %q; want it in the draft or replaced by a reader", text, inDraft, participant)
			}
		}

		if len(s.Passages[0].Texts) > 1 {
			withSeveralTexts++
		}
	}, func() string {
		if withSeveralTexts < 20 {
			return "too few passages with several texts"
		}
		return ""
	})
}

func TestPublishRefusesWhatWasNotReadOrIsDisputed(t *testing.T) {
	t.Parallel()

	publish := func(change uint32, decisions ...string) *commandv1.PublishVersion {
		return &commandv1.PublishVersion{Change: change, Decisions: decisions}
	}

	given := scenario(t, testGroup(nil)).Given(created)
	given.When(publish(0)).Refused("jointdocument/empty")
	given = given.Given(written(1, 1), written(2, 2)) // commits 2 and 3
	given.When(publish(1)).Refused("jointdocument/changed")
	given.When(publish(2)).Then(published(1, 1, 2))
	given.Given(published(1, 1, 2)).When(publish(2)).Refused("jointdocument/unchanged")
	given.Given(written(1, 3, 1), written(1, 4, 1)).When(publish(4)).Refused("jointdocument/several-texts")

	tabled := &eventv1.PassageTabled{Passage: 2, Item: "i1", By: "u2"}
	if events := given.Given(tabled); events.State().Change != 2 {
		t.Error("a discussion changes the draft")
	}

	given.Given(tabled).When(publish(2)).Then(published(1, 1, 2))
	disputed := &eventv1.PassageTabled{Passage: 2, Item: "i1", By: "u2", Objection: sealed} // commit 4
	given.Given(disputed).When(publish(2)).Refused("jointdocument/disputed")

	for name, c := range map[string]struct {
		decision *decision.State
		settles  bool
	}{
		"adopted after the objection":        {vote("i1", 5, eventv1.Outcome_OUTCOME_ADOPTED), true},
		"decided before the objection":       {vote("i1", 4, eventv1.Outcome_OUTCOME_ADOPTED), true},
		"decided about an earlier text":      {vote("i1", 2, eventv1.Outcome_OUTCOME_ADOPTED), false},
		"decided on another item":            {vote("i2", 5, eventv1.Outcome_OUTCOME_ADOPTED), false},
		"still open":                         {&decision.State{Phase: decision.Open, Item: "i1", OpenedSeq: 5}, false},
		"cancelled":                          {&decision.State{Phase: decision.Cancelled, Item: "i1", OpenedSeq: 5}, false},
		"deferred by the group without vote": {deferred("i1", 5), true},
	} {
		votes := map[string]*decision.State{"d1": c.decision}
		given := scenario(t, testGroup(votes)).Given(created, written(1, 1), written(2, 2), disputed)
		if !c.settles {
			given.When(publish(2, "d1")).Refused("jointdocument/disputed")
			continue
		}
		want := published(1, 1, 2)
		want.Passages[1].Decision = "d1"
		t.Log(name)
		given.When(publish(2, "d1")).Then(want)
	}

	scenario(t, testGroup(nil, "i1")).Given(created, written(1, 1), written(2, 2), disputed).When(publish(2)).
		Then(published(1, 1, 2)) // the proposer withdrew the item
}

func TestVersionLeavesOutRejectedPassages(t *testing.T) {
	t.Parallel()

	votes := map[string]*decision.State{"d1": vote("i1", 5, eventv1.Outcome_OUTCOME_REJECTED)}
	given := scenario(t, testGroup(votes)).
		Given(created, written(1, 1), written(2, 2), &eventv1.PassageTabled{Passage: 2, Item: "i1", By: "u2"})
	given.When(&commandv1.PublishVersion{Change: 2}).Then(published(1, 1))

	withDissent := published(1, 1, 2)
	withDissent.Passages[1].Decision = "d1"
	given.When(&commandv1.PublishVersion{Change: 2, Dissent: []uint32{2}}).Then(withDissent)
}

func TestNumbersStayAfterTheFirstItem(t *testing.T) {
	t.Parallel()

	inserted := func(passage, after uint32) *eventv1.PassageWritten {
		e := written(passage, passage)
		e.After = after
		return e
	}
	wantNumbers := func(s *jointdocument.State, want ...uint32) {
		t.Helper()
		var got []uint32
		for _, passage := range s.Draft() {
			got = append(got, s.ShownNumber(passage))
		}
		if !slices.Equal(got, want) {
			t.Errorf("numbers of the draft = %v, want %v", got, want)
		}
	}

	given := scenario(t, testGroup(nil)).Given(created, written(1, 1), written(2, 2), inserted(3, 1))
	wantNumbers(given.State(), 1, 2, 3)

	given = given.Given(&eventv1.PassageTabled{Passage: 3, Item: "i1", By: "u2"}, inserted(4, 1),
		&eventv1.PassageRemoved{Passage: 1, Texts: []uint32{1}}, &eventv1.PassageMoved{Passage: 2})
	wantNumbers(given.State(), 3, 4, 2)
	wantNumbers(given.Given(written(1, 5)).State(), 3, 1, 4, 2)
}

func deferred(item string, startSeq uint64) *decision.State {
	act := decision.Act{ActRecorded: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_DEFERRED}}
	return &decision.State{Phase: decision.Posed, Item: item, FirstSeq: startSeq, Acts: []decision.Act{act}}
}

func TestTablePassage(t *testing.T) {
	t.Parallel()
	given := scenario(t, testGroup(nil)).Given(created, written(1, 1))
	table := &commandv1.TablePassage{Passage: 1, Item: "i1", By: "u2", Objection: words}
	tabled := &eventv1.PassageTabled{Passage: 1, Item: "i1", By: "u2", Objection: sealed}
	given.When(table).Then(tabled)
	given.Given(tabled).When(table).Then()
	given.When(&commandv1.TablePassage{Passage: 1, Item: "i1", By: "x"}).Refused("jointdocument/not-participant")
	given.When(&commandv1.TablePassage{Passage: 2, Item: "i1", By: "u2"}).Refused("jointdocument/passage-unknown")
}

func TestEachOrganisationEndorsesTheLastVersionForItself(t *testing.T) {
	t.Parallel()

	state := func(version uint32, organisation, delegate string, answer eventv1.Endorsement) *commandv1.StateEndorsement {
		return &commandv1.StateEndorsement{Version: version, Organisation: organisation, By: delegate, Endorsement: answer}
	}

	stated := func(version uint32, answer eventv1.Endorsement) *eventv1.EndorsementStated {
		return &eventv1.EndorsementStated{Version: version, Organisation: "a1", Endorsement: answer, By: "u1"}
	}

	given := scenario(t, testGroup(nil)).Given(created, written(1, 1), published(1, 1))
	given.When(state(1, "a1", "u1", yes)).Then(stated(1, yes))
	given.When(state(1, "a1", "u1", withdrawn)).Then()
	given.Given(stated(1, yes)).When(state(1, "a1", "u1", yes)).Then()
	given.When(state(1, "a2", "u1", yes)).Refused("jointdocument/not-delegate")
	given.When(state(1, "u2", "u1", yes)).Refused("jointdocument/not-organisation")
	given.When(state(2, "a1", "u1", yes)).Refused("jointdocument/version-unknown")
	given.When(state(1, "a1", "u1", eventv1.Endorsement_ENDORSEMENT_UNSPECIFIED)).Refused("command/malformed")

	given = given.Given(stated(1, yes), written(1, 2, 1))
	if s := given.State(); s.Versions[0].Passages[0].Text != 1 || s.Versions[0].Endorsement("a1") != yes {
		t.Error("a change of the draft changes the endorsed version")
	}

	given = given.Given(published(2, 2))
	if given.State().Versions[1].Endorsement("a1") == yes {
		t.Error("the endorsement moved to the next version")
	}

	given.When(state(1, "a1", "u1", eventv1.Endorsement_ENDORSEMENT_NO)).Refused("jointdocument/newer-version")
	given.When(state(1, "a1", "u1", withdrawn)).Then(stated(1, withdrawn))
}

// An old document states what its decisions do not, with the source, and who endorsed it.
func TestOnlyDocumentsWithASourceStateAStatus(t *testing.T) {
	t.Parallel()

	minority := eventv1.PassageStatus_PASSAGE_STATUS_MINORITY_VIEW
	write := &commandv1.WritePassage{Text: words, By: "u1", Item: "i1", Stated: minority, StatedIn: words}
	fact := &eventv1.PassageWritten{
		Passage: 1, Number: 1, Text: sealed, By: "u1", Item: "i1", Stated: minority, StatedIn: sealed,
	}
	scenario(t, testGroup(nil)).Given(created).When(write).Refused("jointdocument/without-source")
	given := scenario(t, testGroup(nil)).Given(createdWithSource)
	given.When(write).Then(fact)
	given.When(&commandv1.WritePassage{Text: words, By: "u1", Stated: minority}).Refused("jointdocument/status-without-source")
	publish := &commandv1.PublishVersion{Change: 1, EndorsedBy: []string{"a1"}}
	given.Given(fact).When(publish).
		Then(published(1, 1), &eventv1.EndorsementStated{Version: 1, Organisation: "a1", Endorsement: yes})
	given.Given(fact).When(&commandv1.PublishVersion{Change: 1, EndorsedBy: []string{"u1"}}).
		Refused("jointdocument/not-organisation")
	scenario(t, testGroup(nil)).Given(created, written(1, 1)).When(publish).Refused("jointdocument/without-source")
}

func TestCompareMarksEachPassage(t *testing.T) {
	t.Parallel()
	s := scenario(t, testGroup(nil)).Given(
		created, written(1, 1), written(2, 2), written(3, 3), written(4, 4), written(2, 5, 2), written(5, 6),
	).State()
	got := s.Compare([]uint32{1, 2, 3, 4}, []uint32{1, 5, 6, 4})

	want := []jointdocument.Change{
		{Passage: 1, Before: 1, After: 1}, {Passage: 2, Before: 2, After: 5}, {Passage: 3, Before: 3},
		{Passage: 5, After: 6}, {Passage: 4, Before: 4, After: 4},
	}
	if !slices.Equal(got, want) {
		t.Errorf("Compare = %v, want %v", got, want)
	}
}

func TestStatusFollowsFromTheDecision(t *testing.T) {
	t.Parallel()

	adopted := func(tally *eventv1.Tally, acts ...*eventv1.ActRecorded) *decision.State {
		d := vote("i1", 1, eventv1.Outcome_OUTCOME_ADOPTED)
		d.Tally = tally
		for _, a := range acts {
			d.Acts = append(d.Acts, decision.Act{ActRecorded: a})
		}
		return d
	}

	unanimous, oneAgainst := &eventv1.Tally{For: 43}, &eventv1.Tally{For: 42, Against: 1}
	objected := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, Objector: "u1", Reason: sealed}

	laterAct := func(kind eventv1.ActKind) *eventv1.ActRecorded {
		return &eventv1.ActRecorded{Kind: kind, Objector: "u1"}
	}

	withoutAbstentions := func(inFavour uint64) *decision.State {
		d := adopted(&eventv1.Tally{For: inFavour, AbstainUnknown: true})
		for _, id := range []string{"u1", "u2", "u3"} {
			d.Electors = append(d.Electors, &eventv1.Elector{
				Participant: id, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
			})
		}
		return d
	}

	contested, secret := adopted(unanimous), adopted(unanimous)
	contested.Disputed, secret.Charter = true, &eventv1.Charter{Secret: true}
	for name, c := range map[string]struct {
		d    *decision.State
		want string
	}{
		"no decision":                {nil, "OPEN"},
		"all in favour":              {adopted(unanimous), "UNANIMOUS"},
		"one against, without words": {adopted(oneAgainst), "AGREED"},
		"one may have abstained":     {withoutAbstentions(2), "AGREED"},
		"nobody left to abstain":     {withoutAbstentions(3), "UNANIMOUS"},
		"no votes, claimed":          {adopted(nil), "AGREED"},
		"secret":                     {secret, "AGREED"},
		"contested":                  {contested, "OPEN"},
		"an objection":               {adopted(oneAgainst, objected), "MINORITY_VIEW"},
		"dismissed objection": {
			adopted(oneAgainst, objected, laterAct(eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED)), "MINORITY_VIEW",
		},
		"objection taken back": {
			adopted(unanimous, objected, laterAct(eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN)), "UNANIMOUS",
		},
		"objection met": {adopted(oneAgainst, objected, laterAct(eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED)), "AGREED"},
		"rejected":      {vote("i1", 1, eventv1.Outcome_OUTCOME_REJECTED), "REFUSED"},
		"deferred":      {deferred("i1", 1), "OPEN"},
	} {
		if got := strings.TrimPrefix(jointdocument.StatusOf(c.d).String(), "PASSAGE_STATUS_"); got != c.want {
			t.Errorf("%s: StatusOf = %s, want %s", name, got, c.want)
		}
	}
}

// A vote decides about the text that people had read. Another text needs another vote.
func TestANewTextIsOpenAgain(t *testing.T) {
	t.Parallel()
	votes := map[string]*decision.State{
		"d1": vote("i1", 4, eventv1.Outcome_OUTCOME_REJECTED), "d2": vote("i1", 5, eventv1.Outcome_OUTCOME_ADOPTED),
	}
	given := scenario(t, testGroup(votes)).Given(created, written(1, 1), &eventv1.PassageTabled{Passage: 1, Item: "i1", By: "u1"})

	s := given.State()
	if decisionID := s.DecidedBy(s.Passages[0], votes); decisionID != "d2" {
		t.Errorf("decided by %q, want the last vote", decisionID)
	}

	s = given.Given(created, created, written(1, 2, 1)).State()
	if decisionID := s.DecidedBy(s.Passages[0], votes); decisionID != "" {
		t.Errorf("a text that is newer than the vote is decided by %q, want no decision", decisionID)
	}
}

func TestVotedOn(t *testing.T) {
	t.Parallel()

	tabled := func(passage uint32) *eventv1.PassageTabled {
		return &eventv1.PassageTabled{Passage: passage, Item: "i1", By: "u2"}
	}

	removed := &eventv1.PassageRemoved{Passage: 2, Texts: []uint32{2}, By: "u1"}
	s := scenario(t, testGroup(nil)).Given(created, written(1, 1), written(2, 2), written(3, 3), tabled(1), tabled(2),
		written(1, 4, 1), written(1, 5, 1), removed).State()
	posed := &decision.State{Phase: decision.Posed, Item: "i1", FirstSeq: 1}
	elsewhere := &decision.State{Phase: decision.Posed, Item: "i2", FirstSeq: 1}

	for _, c := range []struct {
		name string
		d    *decision.State
		want []uint32
	}{
		{"before the vote", posed, []uint32{4, 5}},
		{"begun with the first texts", vote("i1", s.Texts[3].Seq-1, eventv1.Outcome_OUTCOME_ADOPTED), []uint32{1, 2}},
		{"on another item", elsewhere, nil},
	} {
		if got := s.VotedOn(c.d); !slices.Equal(got, c.want) {
			t.Errorf("%s: VotedOn = %v, want %v", c.name, got, c.want)
		}
	}
}
