package aggregate

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file limits the lists that grow with each command and have no rule of their own, because a response must hold
// them. It counts events, so an entry that was withdrawn or replaced counts too: most of them stay in the state.

// maxListBytes limits the events of one list together. It is half of a message on the bus.
const maxListBytes = 4 << 20

// listLimit limits the events of one kind in one aggregate.
type listLimit struct {
	event string
	most  int
	// commands are those that are refused. Others cause the event in passing, and must go on: a close, or an erasure.
	commands []string
}

var listLimits = [...]listLimit{
	{"caution_answered", 5000, []string{"answer_caution"}},

	{"initiative_described", 1000, []string{"describe_initiative"}},
	{"participant_enrolled", 10_000, []string{"enrol_participants"}},
	{"standing_rule_set", 1000, []string{"set_standing_rule"}},
	{"task_taken", 10_000, []string{"take_task"}},
	{"letter_sent", 5000, []string{"send_letter"}},
	{"request_explained", 5000, []string{"explain_request"}},
	{"unlogged_decision_reported", 5000, []string{"report_unlogged_decision"}},
	{"visit_recorded", 5000, []string{"record_visit"}},

	{"session_described", 1000, []string{"describe_session"}},
	{"attendance_corrected", 5000, []string{"correct_attendance"}},
	{"document_added", 1000, []string{"add_document"}},
	{"note_written", 5000, []string{"write_note"}},
	{"writing_begun", 1000, []string{"begin_writing"}},
	{"circle_begun", 1000, []string{"begin_circle"}},
	{"temperature_taken", 1000, []string{"take_temperature"}},

	{"item_described", 1000, []string{"describe_item"}},
	{"contribution_recorded", 10_000, []string{"record_contributions"}},
	{"contribution_worded", 10_000, []string{"word_contribution"}},
	{"attachment_linked", 1000, []string{"link_attachment"}},
	{"source_linked", 1000, []string{"link_source"}},

	{"proposal_amended", 1000, []string{"amend_proposal"}},
	{"advice_given", 5000, []string{"give_advice"}},
	{"act_recorded", 5000, []string{"record_act"}},
	{"minutes_contested", 5000, []string{"contest_minutes"}},
	{"decision_corrected", 1000, []string{"correct_decision", "record_agreement", "record_outside_decision"}},

	{"wording_corrected", 1000, []string{"correct_wording"}},

	{"passage_tabled", 10_000, []string{"table_passage"}},
	{"version_published", 1000, []string{"publish_version"}},
	{"endorsement_stated", 10_000, []string{"state_endorsement"}},
}

// listSizes has the size of each list of listLimits in one aggregate.
type listSizes [len(listLimits)]struct{ events, bytes int }

// add counts an event, and returns the index of its list, or -1.
func (sizes *listSizes) add(event *eventv1.Event) int {
	if event.GetEndorsementStated().GetEndorsement() == eventv1.Endorsement_ENDORSEMENT_WITHDRAWN {
		return -1 // an organisation can always take its name back
	}

	name := event.Name()
	i := slices.IndexFunc(listLimits[:], func(limit listLimit) bool { return limit.event == name })
	if i >= 0 {
		sizes[i].events++
		sizes[i].bytes += proto.Size(event)
	}
	return i
}

// checkLists refuses a command whose events would take one of the aggregate's lists beyond its limit.
func checkLists(a *Aggregate, cmd *commandv1.Command, events []*eventv1.Event) error {
	sizes := a.lists
	for _, event := range events {
		i := sizes.add(event)
		if i < 0 || sizes[i].events <= listLimits[i].most && sizes[i].bytes <= maxListBytes {
			continue
		}

		envelope := cmd.ProtoReflect()
		name := envelope.WhichOneof(envelope.Descriptor().Oneofs().ByName("of")).Name()
		if slices.Contains(listLimits[i].commands, string(name)) {
			return refuseFullList(a.Kind, listLimits[i].event)
		}
	}
	return nil
}

func refuseFullList(kind Kind, event string) error {
	switch kind {
	case Initiative:
		return decider.Refuse("initiative/list-full", "list", event)
	case Session:
		return decider.Refuse("session/list-full", "list", event)
	case Item:
		return decider.Refuse("item/list-full", "list", event)
	case Decision:
		return decider.Refuse("decision/list-full", "list", event)
	case JointDocument:
		return decider.Refuse("jointdocument/full", "list", event)
	default:
		return decider.Refuse("command/list-full", "list", event)
	}
}
