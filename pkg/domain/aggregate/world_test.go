package aggregate_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/testkit/longrun"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// These tests run random commands against every kind of aggregate
// in every phase, and check these invariants (invariants.md):
//
//	INV-06  no event outside the life cycle, every refusal typed
//	        Decide changes nothing and never panics; the state is the fold of the bytes

// lifeCycle lists the events that may occur in each phase, by kind. It is written from the package comments,
// independently of the code.
var lifeCycle = map[string]string{
	"workspace not founded": "workspace_founded",
	"workspace founded":     "caution_answered workspace_described restore_reported retention_stated retention_reported small_cells_set contact_published notice_entry_written influence_switched influence_period_opened influence_period_closed",
	"initiative not open":   "initiative_opened",
	"initiative open":       "delegation_set initiative_ended initiative_reopened initiative_described participant_enrolled capacity_declared participant_named consent_stated room_asked publication_set places_published letterhead_written request_explained letter_sent letter_linked letter_link_revoked letter_taken_back unlogged_decision_reported tutor_chosen person_confirmed standing_rule_set task_taken task_ended task_reviewed visit_recorded visit_withdrawn management_named participant_forgotten wording_forgotten seats_merged seats_split membership_ended membership_resumed",
	"session unknown":       "session_prepared",
	"session prepared":      "attendee_merged notes_forgotten working_groups_assigned dates_asked dates_answered dates_answer_taken_back dates_answer_merged date_chosen dates_ended session_opened session_described participant_seated participant_left agenda_set vote_begun session_called_off lead_asked lead_agreed lead_given session_corrected " + documents,
	"session open":          "attendee_merged attendance_corrected notes_moved paragraph_written paragraph_removed notes_forgotten item_postponed working_groups_assigned session_closed session_described participant_seated participant_left agenda_set current_item_set session_paused session_resumed vote_begun opening_taken_back lead_asked lead_agreed lead_given session_corrected clarity_asked clarity_given circle_begun circle_answered temperature_taken capacity_noted writing_begun note_written writing_ended tutor_called " + documents,
	"session closed":        "attendee_merged capacity_noted lead_given minutes_sent approval_ended approval_lapsed agenda_set vote_begun notes_moved attendance_corrected paragraph_written paragraph_removed notes_forgotten item_postponed themes_recorded minutes_approved minutes_adopted session_reopened opening_taken_back session_corrected " + documents,
	"session called off":    "notes_forgotten session_reopened session_corrected " + documents,
	"item unknown":          "item_proposed",
	"item proposed":         "item_admitted item_refused item_withdrawn item_described contribution_recorded contributions_corrected contribution_worded contribution_withdrawn contribution_hidden contribution_forgotten " + underDiscussion + attached,
	"item admitted":         "item_withdrawn item_described contribution_recorded contributions_corrected contribution_worded contribution_withdrawn contribution_hidden contribution_forgotten " + underDiscussion + attached,
	"item refused":          "item_admitted item_described contributions_corrected contribution_worded contribution_withdrawn contribution_hidden contribution_forgotten " + attached,
	"item withdrawn":        "item_described contributions_corrected contribution_worded contribution_withdrawn contribution_hidden contribution_forgotten " + attached,
	"decision unknown":      "decision_posed",
	"decision posed":        "outcome_compared elector_merged member_asked proxy_given decision_posed charter_written standing_rule_applied round_begun proposal_amended voting_opened act_recorded decision_corrected decision_struck " + disputes,
	"decision open":         "outcome_compared standing_rule_applied ballot_paper_taken box_unlocked sources_consulted proxy_given round_begun proposal_amended presence_noted elector_joined elector_merged elector_split capacity_noted proxy_taken_back ballot_cast advice_given tally_reported consensus_claimed voting_closed voting_stopped voting_resumed voting_cancelled act_recorded decision_corrected decision_struck " + disputes,
	"decision closed":       "outcome_compared outcome_text_erased vote_released elector_merged elector_split double_ballots_noted sides_added agreement_answered agreement_answers_counted sources_consulted lot_drawn voting_closed act_recorded act_carried_over act_taken_back confirmation_requested deadline_missed standing_rule_applied minutes_contested ballot_claim_answered ballot_corrected decision_corrected decision_struck inquiry_made inquiry_answered " + disputes,
	"decision asked":        "outcome_compared outcome_text_erased agreement_answers_counted act_recorded act_carried_over act_taken_back confirmation_requested decision_corrected decision_struck",
	"decision struck":       "outcome_compared decision_posed decision_corrected",
	"decision cancelled":    "decision_corrected decision_struck " + disputes,

	"questionnaire unknown":   "questionnaire_created questions_set recipients_added questionnaire_opened",
	"questionnaire open":      "recipients_added answer_codes_given closing_time_moved wording_corrected reminder_requested answers_submitted answers_withdrawn questionnaire_closed questionnaire_cancelled reply_published themes_recorded answers_forgotten",
	"questionnaire closed":    "answers_withdrawn reply_published themes_recorded answer_text_deleted answers_forgotten",
	"questionnaire cancelled": "",

	"jointdocument unknown": "joint_document_created",
	"jointdocument created": "passage_written passage_moved passage_removed passage_tabled version_published endorsement_stated",
}

// Only an item under discussion has speakers and raised hands; any item can have documents.
const (
	underDiscussion = "hand_raised hand_lowered floor_given floor_returned "
	attached        = "attachment_linked attachment_removed source_linked sources_stated spoke_in_round"
	// Pictures may be added before, during and after a meeting.
	documents = "document_added document_withdrawn document_hidden document_forgotten"
	// A dispute survives the correction of the decision, in any resulting phase.
	disputes = "settlement_proposed settlement_declined dispute_settled"
)

func phase(a *aggregate.Aggregate) string {
	name := func(i int, names ...string) string { return string(a.Kind) + " " + names[i] }
	switch a.Kind {
	case aggregate.Workspace:
		return name(boolIndex(a.Workspace.Founded), "not founded", "founded")
	case aggregate.Initiative:
		return name(boolIndex(a.Initiative.Opened), "not open", "open")
	case aggregate.Session:
		return name(int(a.Session.Phase), "unknown", "prepared", "open", "closed", "called off")
	case aggregate.Item:
		return name(int(a.Item.Phase), "unknown", "proposed", "admitted", "refused", "withdrawn")
	case aggregate.JointDocument:
		return name(boolIndex(a.JointDocument.Created), "unknown", "created")
	case aggregate.Questionnaire:
		return name(int(a.Questionnaire.Phase), "unknown", "open", "closed", "cancelled")
	default:
		return name(int(a.Decision.Phase), "unknown", "posed", "open", "closed", "struck", "cancelled", "asked")
	}
}

func boolIndex(b bool) int {
	if b {
		return 1
	}
	return 0
}

// sampleValues has the values for string fields, by field name. Other fields get people.
var sampleValues = map[protoreflect.Name][]string{
	"workspace": {"dsm"}, "initiative": {"csm"}, "session": {"csm:s1", "csm:s1", "csm:s1", "csm:s9"}, "item": {"csm:i1", "csm:i1", "csm:i1", "csm:i9"},
	"items": {"csm:i1", "csm:i2"}, "part_of": {"", "csm:s1"}, "group": {"csm:g1"}, "groups": {"csm:g1"},
	"reports_on": {"", "", "csm:g1"}, "sessions": {"csm:s1"}, "decision": {"csm:s1:d1"},
	"questionnaire": {"csm:q1", "csm:q2", "csm:q9"}, "jointdocument": {"csm:t1", "csm:t9"},
	"constituency": {"user", "professional", ""}, "of": {"user", "professional", ""},
	"due": {"2026-04-01", "", "soon"}, "mandate": {"", "", "m1"}, "region": {"Veneto"}, "holder": {"", "u1", "p1"}, "chair": {"", "u1"},
}

var people = []string{"u1", "u2", "p1", "u1", "u2", "p1", "u1", "u2", "p1", "x9", ""}

// rapid draws evenly from a list, but not from a range.
var numbers = []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19}

func fill(t *rapid.T, m protoreflect.Message, depth int) {
	if at, ok := m.Interface().(*timestamppb.Timestamp); ok {
		at.Seconds = decidertest.Now.Add(time.Duration(rapid.IntRange(-2, 2).Draw(t, "hours")) * time.Hour).Unix()
		return
	}

	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if o := f.ContainingOneof(); o != nil && rapid.IntRange(0, o.Fields().Len()-1).Draw(t, "of") != f.Index()-o.Fields().Get(0).Index() {
			continue
		}

		switch {
		case f.IsMap():
			codes := m.Mutable(f).Map()
			for range rapid.IntRange(0, 2).Draw(t, "codes") {
				v := codes.NewValue()
				if f.MapValue().Kind() == protoreflect.MessageKind {
					fill(t, v.Message(), depth+1)
				} else {
					v = randomValue(t, f.MapValue())
				}
				codes.Set(protoreflect.ValueOfString(rapid.SampledFrom([]string{"user", "professional"}).Draw(t, "code")).MapKey(), v)
			}
		case f.IsList() && depth < 3:
			list := m.Mutable(f).List()
			for range rapid.SampledFrom([]int{1, 1, 1, 0, 2, 3}).Draw(t, "length") {
				if f.Kind() == protoreflect.MessageKind {
					e := list.NewElement()
					fillElement(t, e.Message(), depth)
					list.Append(e)
				} else {
					list.Append(randomValue(t, f))
				}
			}
		case f.IsList():
		case f.Kind() == protoreflect.MessageKind:
			if depth < 6 && rapid.IntRange(0, 3).Draw(t, "present") > 0 {
				fill(t, m.Mutable(f).Message(), depth+1)
			}
		default:
			m.Set(f, randomValue(t, f))
		}
	}
}

// fillElement fills a message in a list. The steps of a correction are commands about decisions.
func fillElement(t *rapid.T, m protoreflect.Message, depth int) {
	if step, ok := m.Interface().(*commandv1.Command); ok {
		proto.Merge(step, randomCommand(t, "decision", depth+1))
		return
	}
	fill(t, m, depth+1)
}

func randomValue(t *rapid.T, f protoreflect.FieldDescriptor) protoreflect.Value {
	switch f.Kind() {
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(rapid.IntRange(0, 3).Draw(t, "yes") > 0)
	case protoreflect.EnumKind:
		n := f.Enum().Values().Len()
		// unspecified or undefined
		if rapid.SampledFrom([]int{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}).Draw(t, "odd") == 1 {
			return protoreflect.ValueOfEnum(protoreflect.EnumNumber(rapid.SampledFrom([]int{0, n, -1}).Draw(t, "code")))
		}
		return protoreflect.ValueOfEnum(f.Enum().Values().Get(rapid.SampledFrom(numbers[1:n]).Draw(t, "code")).Number())
	case protoreflect.Uint32Kind:
		return protoreflect.ValueOfUint32(rapid.SampledFrom([]uint32{0, 0, 0, 0, 1, 1, 2, 3, 1 << 31}).Draw(t, "n"))
	case protoreflect.Uint64Kind:
		return protoreflect.ValueOfUint64(rapid.SampledFrom([]uint64{0, 0, 1, 1, 1, 2, 3, 1 << 32, 1 << 63}).Draw(t, "n"))
	case protoreflect.DoubleKind:
		return protoreflect.ValueOfFloat64(2.5)
	case protoreflect.BytesKind:
		return protoreflect.ValueOfBytes([]byte("words"))
	default:
		pool, ok := sampleValues[f.Name()]
		if !ok {
			pool = people
		}
		return protoreflect.ValueOfString(rapid.SampledFrom(pool).Draw(t, string(f.Name())))
	}
}

var commandFields = (&commandv1.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("of").Fields()

func randomCommand(t *rapid.T, about string, depth int) *commandv1.Command {
	kinds := map[string]protoreflect.FieldDescriptor{}
	for i := range commandFields.Len() {
		field := commandFields.Get(i)
		if strings.Contains(string(field.Message().Fields().ByNumber(2).Name()+" "+field.Name()), about) {
			kinds[string(field.Name())] = field
		}
	}

	cmd := &commandv1.Command{}
	if rapid.Bool().Draw(t, "dated") {
		cmd.OccurredAt = timestamppb.New(decidertest.Now.Add(time.Duration(rapid.IntRange(-2, 2).Draw(t, "hours")) * time.Hour))
	}

	f := kinds[rapid.SampledFrom(slices.Sorted(maps.Keys(kinds))).Draw(t, "command")]
	fill(t, cmd.ProtoReflect().Mutable(f).Message(), depth)
	return cmd
}

// refusalCode matches the form of refusal codes.
var refusalCode = regexp.MustCompile(`^[a-z]+/[a-z][a-z-]+$`)

// check decides and applies one command, and checks the invariants.
func (ledger *testLedger) check(t rapid.TB, cmd *commandv1.Command) {
	original := proto.CloneOf(cmd)
	_, target, _ := aggregate.TargetOf(cmd)
	var before *aggregate.Aggregate
	if target.Kind != "" {
		a, _ := ledger.load(target)
		before = a.Clone()
	}

	key, events, err := ledger.decide(cmd)
	if !proto.Equal(original, cmd) {
		t.Fatalf("Decide changed the command %v", cmd)
	}

	if before != nil {
		if diff := decidertest.Differ(before, ledger.aggregates[target], "cache"); diff != "" {
			t.Fatalf("%v\nDecide changed the state:\n%s", cmd, diff)
		}
	}

	if err != nil {
		if !refusalCode.MatchString(decider.CodeOf(err)) || len(events) > 0 {
			t.Fatalf("%v\ngot the error %v and the events %v, want a refusal with a code and no event", cmd, err, events)
		}
		return
	}

	a, _ := ledger.load(key)
	besides, err := aggregate.SideEffects(a, cmd, events, ledger.load, decidertest.Now)
	if decider.CodeOf(err) == "initiative/removal-during-vote" { // the ledger then refuses the whole command
		return
	}
	if err != nil {
		t.Fatal(err)
	}

	for _, b := range append([]aggregate.SideEffect{{Key: key, Events: events}}, besides...) {
		a, _ := ledger.load(b.Key)
		trial := a.Clone()
		for _, e := range b.Events {
			// A person who was never there also leaves the agreements that have closed.
			leavesAgreement := cmd.GetCorrectAttendance() != nil && e.GetPresenceNoted() != nil
			if current := phase(trial); !leavesAgreement && !strings.Contains(" "+lifeCycle[current]+" ", " "+e.Name()+" ") {
				t.Fatalf("%v\ngot %s in phase %q, want only %s", cmd, e.Name(), current, lifeCycle[current])
			}
			trial.Evolve(decider.Fact{Event: e})
		}

		if len(b.Events) > 0 {
			if err := ledger.append(b.Key, b.Events); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func (ledger *testLedger) replayed(t rapid.TB, key aggregate.Key) *aggregate.Aggregate {
	a := aggregate.New(key)
	for _, raw := range ledger.log[key] {
		c := &eventv1.Commit{}
		if err := proto.Unmarshal(raw, c); err != nil {
			t.Fatal(err)
		}

		var seq uint64
		if _, err := fmt.Sscanf(c.Id, "c%d", &seq); err != nil {
			t.Fatal(err)
		}
		if err := a.Apply(seq, c); err != nil {
			t.Fatal(err)
		}
	}

	return a
}

const d1 = "csm:s1:d1"

func ballotFor(who, option string) *eventv1.BallotCast {
	return &eventv1.BallotCast{Participant: who, Selection: &eventv1.Selection{Marks: []*eventv1.Mark{{Option: option, Number: 1}}}}
}

// Two possible dates for a meeting.
var tomorrow, dayAfter = timestamppb.New(decidertest.Now.AddDate(0, 0, 1)), timestamppb.New(decidertest.Now.AddDate(0, 0, 2))

// Two questionnaires: the first has names, and the second has a box and ends without a result.
var (
	questions = []*commandv1.NewQuestion{
		{Kind: eventv1.QuestionKind_QUESTION_KIND_SCALE, Text: reason},
		{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: reason},
	}
	askGroup = &commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: "csm:q1", Title: reason, Item: "csm:i1", Questions: questions, ClosesAt: tomorrow,
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
	}
	askByLink = withBox(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: "csm:q2", Title: reason, Questions: questions, ClosesAt: tomorrow, Link: reason,
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_LINK,
	}, &commandv1.BoxWork{Box: &eventv1.Box{Id: "box"}})
	askWholeAnswers = withBox(&commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: "csm:q4", Title: reason, Questions: questions[:1], ClosesAt: tomorrow, Link: reason,
		Anonymity: eventv1.Anonymity_ANONYMITY_ANONYMOUS, Respondents: eventv1.Respondents_RESPONDENTS_LINK,
	}, &commandv1.BoxWork{Box: &eventv1.Box{Id: "whole"}})
	newThemes     = &commandv1.NewThemes{List: []*commandv1.NewTheme{{Text: reason, Texts: 3}}}
	secretAnswers = decidertest.Asked(nil, &commandv1.SubmitSecretAnswers{
		Workspace: "dsm", Questionnaire: "csm:q2", Respondent: "device",
		Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{"4"}}},
	})
)

// perceivedInfluence has the answers of a participant about the meeting.
var perceivedInfluence = decidertest.Asked(u1, &commandv1.SubmitInfluence{
	Workspace: "dsm", Session: "csm:s1", Participant: "u1", Role: eventv1.PerceivedRole_PERCEIVED_ROLE_NONE,
})

// secretBallot, secretAnswers and perceivedInfluence are the only accepted commands that cause no event.
var secretBallot = decidertest.Asked(u1, &commandv1.CastSecretBallot{Workspace: "dsm", Decision: d1, Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR})

func withBox(body proto.Message, work *commandv1.BoxWork) *commandv1.Command {
	cmd := decidertest.Command(body)
	cmd.Box = work
	return cmd
}

func voter(id string) *eventv1.Elector {
	return &eventv1.Elector{Participant: id, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true}
}

var setStandingRule = &commandv1.SetStandingRule{
	Workspace: "dsm", Initiative: "csm", Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Source: reason,
	Decisions: []string{d1},
}

var u2 = &eventv1.Actor{Participant: "u2", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}

var u1 = &eventv1.Actor{Participant: "u1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}

func longAgo(body proto.Message) *commandv1.Command {
	cmd := decidertest.Command(body)
	cmd.OccurredAt = timestamppb.New(decidertest.Now.Add(-decision.LapsesAfter))
	return cmd
}

var (
	reason      = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}}
	closeVoting = &commandv1.CloseVoting{Workspace: "dsm", Decision: d1}
	openVoting  = &commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{
		{Participant: "u1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true}, {Participant: "p1", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true},
		{Participant: "u2", Standing: eventv1.Standing_STANDING_CONSULTED, Present: true}}}
)

func TestTourContainsEveryCommandAndIsAccepted(t *testing.T) {
	t.Parallel()
	ledger, names := newTestLedger(), map[string]bool{}
	for _, body := range tour {
		_, events, err := ledger.decide(decidertest.Command(body))
		if err != nil || (len(events) == 0) != (body == secretBallot || body == secretAnswers || body == perceivedInfluence) {
			t.Fatalf("%v: got %v, %v, want events, except for secret ballots and answers", body, events, err)
		}
		ledger.when(t, body).Accepted()
		names[commandName(decidertest.Command(body))] = true
	}

	if len(names) != commandFields.Len() {
		t.Errorf("the tour has %d commands, want all %d", len(names), commandFields.Len())
	}
}

func commandName(cmd *commandv1.Command) string {
	return string(cmd.ProtoReflect().WhichOneof(commandFields.Get(0).ContainingOneof()).Name())
}

// maxSteps is the maximum number of commands in a test run.
const maxSteps = 200

func TestRandomCommandsStayWithinTheLifeCycle(t *testing.T) {
	t.Parallel()

	positions := make([]int, len(tour))
	for i := range tour {
		positions[i] = i
	}

	decidertest.Few(t, longrun.Choose(40, 100), func(t *rapid.T) {
		ledger := newTestLedger()
		for _, body := range tour[:rapid.SampledFrom(positions).Draw(t, "beginning")] {
			ledger.check(t, proto.CloneOf(decidertest.Command(body)))
		}

		about := rapid.SampledFrom([]string{"", "decision", "decision", "session", "item"})
		for range rapid.SampledFrom([]int{1, 5, 20, 100, maxSteps}).Draw(t, "steps") {
			cmd := randomCommand(t, about.Draw(t, "about"), 0)
			if rapid.Bool().Draw(t, "sensible") {
				cmd = proto.CloneOf(decidertest.Command(tour[rapid.SampledFrom(positions).Draw(t, "which")]))
			}
			ledger.check(t, cmd)
		}

		for key, a := range ledger.aggregates {
			if diff := decidertest.Differ(ledger.replayed(t, key), a, "cache"); diff != "" {
				t.Fatalf("state of %v (-replayed +live):\n%s", key, diff)
			}
		}
	})
}

// Random runs may miss some pairs. This test tries every command in every phase of a decision.
func TestEveryCommandInEveryPhaseOfADecision(t *testing.T) {
	t.Parallel()

	ledgerInPhase := map[string]*testLedger{} // the workspace when the tour first reaches each phase
	ledger := newTestLedger()
	for _, body := range tour {
		a, _ := ledger.load(aggregate.Key{Kind: aggregate.Decision, ID: d1})
		if ledgerInPhase[phase(a)] == nil {
			ledgerInPhase[phase(a)] = ledger.clone()
		}
		ledger.check(t, proto.CloneOf(decidertest.Command(body)))
	}

	for _, phase := range []string{"unknown", "posed", "open", "closed", "struck", "cancelled"} {
		before := ledgerInPhase["decision "+phase]
		if before == nil {
			t.Errorf("the tour has no decision that is %s", phase)
			continue
		}

		tried := map[string]bool{}
		for _, body := range tour {
			cmd := proto.CloneOf(decidertest.Command(body))
			if tried[commandName(cmd)] {
				continue
			}
			tried[commandName(cmd)] = true
			before.clone().check(t, cmd)
		}
	}
}
