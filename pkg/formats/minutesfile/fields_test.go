package minutesfile_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/formats/minutesfile"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// droppedByFiles has, by reason, the fields that an export and its import do not carry.
var droppedByFiles = map[string]string{
	"a file has no key for it": `
		Charter.due Charter.implementer Charter.role_asked Charter.role_promised Electorate.standing
		Electorate.constituencies Electorate.others_advise ActRecorded.ratifier DecisionPosed.passages
		MinutesContested.ballot ItemProposed.minutes ItemProposed.purpose ItemDescribed.minutes ItemDescribed.purpose
		ItemDescribed.in_session ItemDescribed.keeps_wording ItemDescribed.keeps_proposer
		SessionPrepared.minutes ParticipantSeated.elsewhere ContributionRecorded.beforehand StandingRuleSet.ends_planned`,
	"it runs a vote or a meeting that is held in Tavolo": `
		Charter.boxed Charter.on_slips CharterWritten.lot VotingOpened.answers_until VotingOpened.box
		VotingOpened.closes_at VotingOpened.show_of_hands VotingClosed.box VotingClosed.by_deadline
		StandingRuleApplied.awaits_answer ParticipantSeated.called_last SessionClosed.at_last_entry
		SessionClosed.unconfirmed`,
	"it says how, when or by whom an entry was made": `
		ActRecorded.first_recorded ActRecorded.from_tasks ActRecorded.reason_may_leave ActRecorded.undo_hash
		ActRecorded.with_link BallotCast.entered_by ContributionRecorded.entered_by Proxy.entered_at Proxy.entered_by
		DecisionCorrected.rewords
		DecisionPosed.written_up_at SessionClosed.written_up_at MemberAsked.written_later SessionOpened.written_later
		VotingOpened.written_later VotingOpened.by_shown_sides`,
	"a file has the result of a change, and not its course": `
		ActRecorded.corrected DecisionCorrected.keeps_disputes DecisionCorrected.restatement DecisionPosed.in_place_of
		DecisionPosed.repeats DecisionPosed.withholds_totals ItemPostponed.undone ParticipantSeated.apology_withdrawn
		ParagraphWritten.copy_of ParagraphWritten.destroyed_keys`,
	"it names another meeting": `
		ActRecorded.in_session ContributionRecorded.reports_on SessionPrepared.part_of`,
	"the ledger takes it from its own record": `
		Charter.standing_rule VotingOpened.removed VotingOpened.small_cells VotingOpened.room_as_of
		PresenceNoted.room_as_of ElectorJoined.room_as_of`,
	"a file states it as an answer": `
		ContributionRecorded.amends ContributionRecorded.takes_up`,
	"a file's notes are plain text": `
		ParagraphWritten.layout ParagraphWritten.names`,
	"a file has only a questionnaire's totals": `
		AnswerOption.same_as Question.any_of Question.asked_if Question.same_as QuestionResult.constituencies
		QuestionResult.lower_quartile QuestionResult.median QuestionResult.upper_quartile QuestionResult.texts`,
}

// openVotesBySide makes the votes with totals by side open ones, because an export has none of a secret vote.
func openVotesBySide(f *minutesfile.File) {
	for _, item := range f.Items {
		for _, d := range item.Decisions {
			if d.TallyByConstituency == nil {
				continue
			}
			d.Charter.Secret = false
			for i := range d.Electorate {
				d.Electorate[i].Cast = false
			}
		}
	}
}

// The fields are those of each event that an import writes. A new event that no import writes fails no test.
func TestFileKeepsOrDropsEveryField(t *testing.T) {
	t.Parallel()

	everyKey := parse(t, "every-key.yaml", readTestdata(t, "every-key.yaml"))
	everyKey.Initiative.StandingRule = nil // beside a decision without any rule, an export moves it into the charters
	openVotesBySide(everyKey)

	before, after := fieldValues{}, fieldValues{}
	for _, file := range []*minutesfile.File{everyKey, parse(t, "usual-rule.yaml", readTestdata(t, "usual-rule.yaml"))} {
		record := importFile(t, file)
		exported, _ := writeAndParse(t, record.meetingOf(file).File(decrypt))
		before.addEvents(record.events)
		after.addEvents(importFile(t, exported).events)
	}

	dropped := strings.Fields(strings.Join(slices.Collect(maps.Values(droppedByFiles)), " "))
	for _, field := range slices.Sorted(maps.Keys(before)) {
		isSet, diff := len(before[field]) > 0, decidertest.Differ(before[field], after[field])
		switch isListed := slices.Contains(dropped, field); {
		case isListed && isSet && diff == "":
			t.Errorf("%s is kept; remove it from droppedByFiles", field)
		case isListed:
		case !isSet:
			t.Errorf("%s is never imported; set it in every-key.yaml, or list it in droppedByFiles", field)
		case diff != "":
			t.Errorf("%s changes; export it, or list it in droppedByFiles (-before +after):\n%s", field, diff)
		}
	}

	for _, field := range dropped {
		if _, exists := before[field]; !exists {
			t.Errorf("%s is in no imported event; remove it from droppedByFiles", field)
		}
	}
}

func (record *testRecord) meetingOf(f *minutesfile.File) *minutesfile.Record {
	get := func(kind aggregate.Kind, id string) *aggregate.Aggregate {
		return record.aggregates[aggregate.Key{Kind: kind, ID: id}]
	}

	group, session := f.Initiative.ID, f.Initiative.ID+":"+f.Session.ID
	r := &minutesfile.Record{
		WorkspaceID: f.Department.ID, Workspace: get(aggregate.Workspace, f.Department.ID).Workspace,
		InitiativeID: group, Initiative: get(aggregate.Initiative, group).Initiative,
		SessionID: f.Session.ID, Session: get(aggregate.Session, session).Session,
	}
	for _, item := range slices.Concat(f.Items, f.Refused) {
		id := group + ":" + item.ID
		r.Items = append(r.Items, minutesfile.ItemRecord{ID: id, State: get(aggregate.Item, id).Item})
		for _, d := range item.Decisions {
			id := session + ":" + d.ID
			r.Decisions = append(r.Decisions, minutesfile.DecisionRecord{ID: id, State: get(aggregate.Decision, id).Decision})
		}
	}
	return r
}

// fieldValues has an entry such as "Charter.matter" for each field of the messages that it has met, even if none sets it.
type fieldValues map[string][]string

func (values fieldValues) addEvents(events []*eventv1.Event) {
	for _, event := range events {
		m := event.ProtoReflect()
		values.addMessage(m.Get(m.WhichOneof(m.Descriptor().Oneofs().ByName("fact"))).Message())
	}

	for _, list := range values {
		slices.Sort(list)
	}
}

func (values fieldValues) addMessage(m protoreflect.Message) {
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)

		var found []string
		switch value := m.Get(field); {
		case !m.Has(field):
		case field.IsList():
			for j := range value.List().Len() {
				found = append(found, values.visit(value.List().Get(j)))
			}
		case field.IsMap():
			for key, entry := range value.Map().Range {
				found = append(found, key.String()+"="+values.visit(entry))
			}
		default:
			found = append(found, values.visit(value))
		}

		name := fmt.Sprintf("%s.%s", m.Descriptor().Name(), field.Name())
		values[name] = append(values[name], found...)
	}
}

// visit returns a value as text. Of a message it adds the fields instead, unless that is a time or a sealed text.
func (values fieldValues) visit(value protoreflect.Value) string {
	m, isMessage := value.Interface().(protoreflect.Message)
	if !isMessage {
		return value.String()
	}
	if name := m.Descriptor().Name(); name == "Timestamp" || name == "Sealed" {
		return fmt.Sprint(m.Interface())
	}

	values.addMessage(m)
	return "set"
}
