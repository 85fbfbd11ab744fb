package namesearch_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/text/markedtext"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/namesearch"
)

// record is a group's log, together with what the people service would know of its texts.
type record struct {
	t         interface{ Fatal(...any) }
	group     *aggregate.Aggregate
	commits   []*eventv1.Commit
	versions  map[string]uint64
	texts     map[string]markedtext.Text
	positions map[string][]*peoplev1.NamePosition
}

func newRecord(t interface{ Fatal(...any) }) *record {
	return &record{
		t: t, group: aggregate.New(aggregate.Key{Kind: aggregate.Initiative, ID: "g"}), versions: map[string]uint64{},
		texts: map[string]markedtext.Text{}, positions: map[string][]*peoplev1.NamePosition{},
	}
}

func (r *record) must(err error) {
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *record) append(kind aggregate.Kind, id string, facts ...proto.Message) {
	at := timestamppb.New(time.Unix(int64(1e9+len(r.commits)), 0))
	r.versions[id]++
	commit := &eventv1.Commit{
		Aggregate: string(kind), AggregateId: id, Version: r.versions[id], RecordedAt: at, Events: decider.Events(at, facts...),
	}
	if r.commits = append(r.commits, commit); kind == aggregate.Initiative {
		r.must(r.group.Apply(uint64(len(r.commits)), commit))
	}
}

func (r *record) seal(text markedtext.Text) *eventv1.Sealed {
	key := fmt.Sprint(len(r.texts))
	r.texts[key] = text
	return &eventv1.Sealed{KeyId: []byte(key)}
}

func (r *record) open(sealed *eventv1.Sealed) *peoplev1.OpenedWords {
	key, isErased := sealed.GetKeyId(), r.group.Initiative.IsErased
	text, found := slices.Clone(r.texts[string(key)]), slices.Clone(r.positions[string(key)])
	for i := range text {
		if slices.ContainsFunc(text[i].People, isErased) {
			text[i].Typed = ""
		}
	}
	return &peoplev1.OpenedWords{Text: text.Typed(), Names: text.Offsets("g"), FoundNames: found}
}

func (r *record) read(sealed *eventv1.Sealed) markedtext.Text {
	opened := r.open(sealed)
	for i, position := range opened.FoundNames {
		opened.FoundNames[i] = proto.CloneOf(position)
		opened.FoundNames[i].Erased = slices.ContainsFunc(position.Participants, r.group.Initiative.IsErased)
	}
	return markedtext.FromOffsets(opened).WithPositions(opened.FoundNames)
}

func (r *record) names() *markedtext.Names {
	decrypt := func(name decider.Words) string { return r.open(name.Sealed).Text }
	return markedtext.NewNames(markedtext.Members(r.group.Initiative, &session.State{}, decrypt))
}

func (r *record) enrol(id, name string) {
	r.append(aggregate.Initiative, "g", &eventv1.ParticipantEnrolled{Participant: id, Name: r.seal(markedtext.Plain(name))})
}

func (r *record) write(text markedtext.Text) *eventv1.Sealed {
	sealed := r.seal(text)
	r.append(aggregate.Decision, fmt.Sprint("g:s:", len(r.commits)), &eventv1.DecisionPosed{Question: sealed})
	return sealed
}

// endName searches while the names that are sealed apart can still be read, as the store does.
func (r *record) endName(id string, fact proto.Message) {
	before := *r
	before.group = r.group.Clone()
	r.append(aggregate.Initiative, "g", fact)

	search := namesearch.New("g", []namesearch.Change{{Seq: uint64(len(r.commits)), Participant: id}})
	for i, commit := range r.commits {
		r.must(search.Add(uint64(i+1), commit))
	}

	var opened []*peoplev1.OpenedWords
	for _, text := range search.Texts() {
		opened = append(opened, before.open(text.Sealed))
	}
	for _, position := range search.Positions(opened) {
		r.positions[string(position.KeyId)] = append(r.positions[string(position.KeyId)], position)
	}
}

func (r *record) readOutside(sealed *eventv1.Sealed) string {
	source := audience.Source{Kind: aggregate.Decision, Field: "question"}
	return audience.Audience{}.ShowOutside(r.read(sealed).WithoutTitlesAt(markedtext.Ellipsis), source, r.names())
}

// hasMoreWords reports whether after has a word that does not stand in before, in that order.
func hasMoreWords(after, before string) bool {
	rest := strings.Fields(before)
	for word := range strings.FieldsSeq(strings.ReplaceAll(after, markedtext.Ellipsis, "")) {
		i := slices.Index(rest, word)
		if i < 0 {
			return true
		}
		rest = rest[i+1:]
	}
	return false
}

// The names share words, and some of those count as a name only with a capital, or only beside another word.
var (
	drawnNames = []string{"Anna Costa", "Anna De Luca", "Luca Neri", "Anna", "zia Anna", "Costa Nicolò", "Nicolo Re", "Rosa"}
	drawnWords = append([]string{"anna costa", "zia", "costa", "Costa Anna", "luca", "rosa", "Neri", "viene", ","}, drawnNames...)
)

func TestNoChangeOfMembersShowsOutsidersMore(t *testing.T) {
	for range longrun.Choose(1, 20) { // each check draws a hundred groups
		rapid.Check(t, changeMembers)
	}
}

func changeMembers(t *rapid.T) {
	r := newRecord(t)
	var people []string
	var wordings []*eventv1.Sealed
	name := func() string { return rapid.SampledFrom(drawnNames).Draw(t, "name") }
	change := func(apply func(id string)) func(*rapid.T) {
		return func(t *rapid.T) {
			if people = slices.DeleteFunc(people, r.group.Initiative.IsErased); len(people) == 0 {
				t.Skip("no member")
			}

			var before []string
			for _, wording := range wordings {
				before = append(before, r.readOutside(wording))
			}
			apply(rapid.SampledFrom(people).Draw(t, "member"))
			for i, wording := range wordings {
				if after := r.readOutside(wording); hasMoreWords(after, before[i]) {
					t.Fatalf("outsiders read %q, want no more than %q", after, before[i])
				}
			}
		}
	}

	t.Repeat(map[string]func(*rapid.T){
		"enrol": func(*rapid.T) {
			people = append(people, fmt.Sprint("p", len(r.commits)))
			r.enrol(people[len(people)-1], name())
		},
		"write": func(t *rapid.T) {
			var text markedtext.Text
			for _, words := range rapid.SliceOfN(rapid.SampledFrom(drawnWords), 1, 5).Draw(t, "words") {
				isDismissed := words != "," && rapid.IntRange(0, 5).Draw(t, "dismissed") == 5
				text = text.Append(markedtext.Text{{Typed: words, NotAName: isDismissed}, {Typed: " "}})
			}
			if rapid.Bool().Draw(t, "marked") {
				text = r.names().Mark(r.names().KeepFullNames(text))
			}
			wordings = append(wordings, r.write(text))
		},
		"rename": change(func(id string) {
			r.endName(id, &eventv1.ParticipantNamed{Participant: id, Name: r.seal(markedtext.Plain(name()))})
		}),
		"erase": change(func(id string) { r.endName(id, &eventv1.ParticipantForgotten{Participant: id}) }),
		"leave": change(func(id string) { r.append(aggregate.Initiative, "g", &eventv1.MembershipEnded{Participant: id}) }),
		"merge": change(func(id string) {
			if first := r.group.Initiative.CanonicalID(people[0]); id != people[0] && r.group.Initiative.CanonicalID(id) == id {
				r.append(aggregate.Initiative, "g", &eventv1.SeatsMerged{Participant: id, Into: first})
			}
		}),
	})
}

func TestNameThatOverlapsAnotherStaysHidden(t *testing.T) {
	r := newRecord(t)
	r.enrol("a", "Anna Costa")
	wording := r.write(markedtext.Plain("anna costa Nicolo Re viene"))
	r.endName("a", &eventv1.ParticipantForgotten{Participant: "a"})
	r.enrol("n", "Nicolo Re")
	r.enrol("c", "Costa Nicolò")
	r.endName("n", &eventv1.ParticipantForgotten{Participant: "n"})

	if got, want := r.readOutside(wording), "[…] […] […] viene"; got != want {
		t.Errorf("outsiders read %q, want %q", got, want)
	}
}

func TestLongerNameDoesNotUncoverAFullName(t *testing.T) {
	r := newRecord(t)
	r.enrol("l", "Anna De Luca")
	r.enrol("c", "Anna Costa")
	wording := r.write(markedtext.Text{{Typed: "Luca", NotAName: true}, {Typed: " Anna Costa viene"}})

	if got, want := r.readOutside(wording), "[…] viene"; got != want {
		t.Errorf("outsiders read %q, want %q", got, want)
	}
}

func TestNewcomerChangesNoWordOfApprovedMinutes(t *testing.T) {
	r := newRecord(t)
	r.append(aggregate.Session, "g:s", &eventv1.SessionPrepared{}, &eventv1.SessionOpened{})
	approved := r.write(markedtext.Plain("Massimo 50 euro per Massimo Neri"))
	r.append(aggregate.Session, "g:s", &eventv1.SessionClosed{}, &eventv1.MinutesAdopted{InSession: "g:s2"})
	recent := r.write(markedtext.Plain("Massimo porta i dolci"))

	r.enrol("m", "Massimo Neri")
	r.endName("m", &eventv1.ParticipantForgotten{Participant: "m"})

	got := []string{r.read(approved).Typed(), r.readOutside(approved), r.read(recent).Typed()}
	if want := []string{"Massimo 50 euro per […]", "[…] 50 euro per […]", "[…] porta i dolci"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A year has 2,000 texts of 30 words. The floor is one search of each for the members' names, as an outsider's reading does.
func BenchmarkSearch(b *testing.B) {
	for _, years := range []int{1, 10} {
		r := newRecord(b)
		for i := range 2000 * years {
			r.write(markedtext.Plain(fmt.Sprintf("Nome%d %s", i%30, strings.Repeat("apriamo il sabato ", 10))))
		}
		for i := range 30 {
			r.enrol(fmt.Sprint("p", i), fmt.Sprintf("Nome%d Cognome%d", i, i))
		}

		b.Run(fmt.Sprint("years=", years), func(b *testing.B) {
			for b.Loop() {
				clear(r.positions)
				r.endName("p0", &eventv1.ParticipantNamed{Participant: "p0", Name: r.seal(markedtext.Plain("Nome0"))})
			}
		})
		b.Run(fmt.Sprint("years=", years, "/floor"), func(b *testing.B) {
			for b.Loop() {
				names := r.names()
				for _, text := range r.texts {
					names.Mark(text)
				}
			}
		})
	}
}
