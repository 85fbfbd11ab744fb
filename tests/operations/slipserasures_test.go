package operations

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/privacy/erasurelist"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The kinds of erasures that the sequences draw.

// erasable is something that people have added and can erase.
type erasable struct {
	things []*thing
	erase  attempt
	// loggedAtEnd is in the log once an erasure is complete that goes on after its response.
	loggedAtEnd string
	// correct changes the wording, and undo takes the erasure back. Most kinds have neither.
	correct, undo func()
}

type erasureKind struct {
	add func(*runningMeeting) erasable
	// covers has the events with destroyed keys, and the kinds of the list's entries, that the kind causes.
	covers string
}

var erasureKinds = map[string]erasureKind{
	"contribution erased":    {erasedContribution, "ContributionForgotten ContributionWorded"},
	"contribution withdrawn": {withdrawnContribution, "ContributionWithdrawn"},
	"paragraph erased":       {erasedParagraph, "NotesForgotten ParagraphWritten"},
	"paragraph removed":      {removedParagraph, "ParagraphRemoved"},
	"photo erased":           {erasedPhoto, "DocumentForgotten file"},
	"photo withdrawn":        {withdrawnPhoto, "DocumentWithdrawn"},
	"title erased":           {erasedTitle, "WordingForgotten"},
	"sent request erased":    {erasedRequest, "WordingForgotten"},
	"outcome taken back":     {takenBackOutcome, "DecisionStruck"},
	"date answer taken back": {takenBackDatesAnswer, "DatesAnswerTakenBack"},
	"date poll ended":        {endedDatePoll, "DatesEnded"},
	"answer withdrawn":       {withdrawnAnswer, "AnswersWithdrawn AnswersSubmitted"},
	"answers erased":         {erasedAnswers, "AnswersForgotten"},
	"nameless answer erased": {deletedAnswerText, "AnswerTextDeleted"},

	"person erased":         {erasedPerson, "ParticipantForgotten ParticipantNamed"},
	"erasure requested":     {requestedErasure, "request"},
	"request cancelled":     {cancelledRequest, "request"},
	"device signed out":     {signedOutDevice, "sign-in"},
	"words replaced":        {replacedWords, "words"},
	"card replaced":         {replacedCard, "card"},
	"address removed":       {removedAddress, "channel"},
	"grant lowered":         {loweredGrant, "right"},
	"membership ended":      {endedMembership, "right left"},
	"right withdrawn":       {withdrawnRight, "right"},
	"invitation revoked":    {revokedInvitation, "invitation"},
	"token withdrawn":       {withdrawnToken, "token"},
	"consent withdrawn":     {withdrawnConsent, "consent"},
	"group made private":    {privateGroup, "public"},
	"places made private":   {privatePlaces, "places"},
	"minutes without names": {minutesWithoutNames, "names"},
	"subscription revoked":  {revokedSubscription, "subscription"},
	"webhook ended":         {endedWebhook, "webhook"},
	"follower gone":         {goneFollower, "follower"},
}

// notDrawn says why the sequences leave out an event or a kind of entry.
var notDrawn = map[string]string{
	"ContributionsCorrected":  "it corrects by a second import of minutes",
	"AgreementAnswersCounted": "no query shows the answers",
	"RetentionReported":       "it needs months",
	"answers":                 "the tests of restored answers try it",
	"removed":                 "a removal is refused while a vote is open",
	"organisation":            "no query shows the address",
	"link":                    "no query of the API shows a letter's link",
	"passkey":                 "passkeys need a host name, and the machines have only addresses",
	"workspace":               "the tests of erased departments try it",
	"last-day":                "it ends no access yet, and the tests of accountdb try it",
	"login":                   "it needs the department's login provider",
}

func TestSlips_DrawEveryErasureOfContract(t *testing.T) {
	t.Parallel()

	var contract []string
	facts := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	for i := range facts.Len() {
		if event := facts.Get(i).Message(); event.Fields().ByName("destroyed_keys") != nil {
			contract = append(contract, string(event.Name()))
		}
	}
	for kind := range erasurelist.IDCounts {
		contract = append(contract, string(kind))
	}

	listed := slices.Collect(maps.Keys(notDrawn))
	for _, kind := range erasureKinds {
		listed = append(listed, strings.Fields(kind.covers)...)
	}

	slices.Sort(contract)
	slices.Sort(listed)
	if diff := cmp.Diff(contract, slices.Compact(listed)); diff != "" {
		t.Errorf("erasureKinds and notDrawn (-contract +listed):\n%s", diff)
	}
}

func kindNames() []string { return slices.Sorted(maps.Keys(erasureKinds)) }

func (m *runningMeeting) drawKind() string { return kindNames()[m.random.IntN(len(erasureKinds))] }

func (m *runningMeeting) add(kind string) *erasable {
	e := erasureKinds[kind].add(m)
	added := expectation{}
	for _, t := range e.things {
		t.name, added[t] = kind+": "+t.name, []string{m.values[t]}
	}
	m.compare("what was just added", added) // otherwise its absence after an erasure would prove nothing

	m.erasables = append(m.erasables, &e)
	return &e
}

// erase waits until the erasures are complete.
func (m *runningMeeting) erase(erasables ...*erasable) {
	m.t.Helper()
	for _, e := range erasables {
		m.repeat(e.erase)
		m.tally.add(erasures)
		m.noteErasure(e, outlastsRestore)
	}
	m.check()
}

func (m *runningMeeting) noteErasure(e *erasable, force changeForce) {
	for _, t := range e.things {
		m.set(t, t.gone, force)
	}
}

// change corrects or erases, or takes an erasure back. It skips what a restore has lost.
func (m *runningMeeting) change(e *erasable) {
	isLost := func(t *thing) bool { _, isThere := m.values[t]; return !isThere }
	switch isErased := m.values[e.things[0]] == e.things[0].gone; {
	case slices.ContainsFunc(e.things, isLost), isErased && e.undo == nil:
	case isErased:
		m.t.Logf("taken back: %s", e.things[0].name)
		e.undo()
	case e.correct != nil && m.random.IntN(2) == 0:
		m.t.Logf("corrected: %s", e.things[0].name)
		m.tally.add(corrections)
		e.correct()
	default:
		m.t.Logf("erased: %s", e.things[0].name)
		m.erase(e)
	}
}

// anew builds the request at each attempt, for an erasure that depends on the present state or can follow an undo.
func anew(prepare func() attempt) attempt {
	return func() (proto.Message, error) { return prepare()() }
}
