package evidence_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/readmodel/evidence"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	handedOver = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	yes        = eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	inPart     = eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART
	no         = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
	answered   = eventv1.FollowUpStep_FOLLOW_UP_STEP_ANSWERED
	stopped    = eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING
	done       = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE
)

var someWords = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte("k")}}}

// liveItem is an item that a service user raised at the meeting of 5 January 2026, with the id of its outcome.
type liveItem struct {
	w            *testWorkspace
	id, decision string
}

func (i liveItem) on(date string, body proto.Message) {
	i.w.t.Helper()
	i.w.executeAt(date, commandv1.NewCommand(body))
}

const meetingDay = "2026-01-05"

func (i liveItem) agree(agreement *commandv1.RecordAgreement) {
	agreement.Workspace, agreement.Decision, agreement.Item, agreement.Wording = "dsm", i.decision, i.id, someWords
	i.on(meetingDay, agreement)
}

func (i liveItem) advise() {
	i.agree(&commandv1.RecordAgreement{LastWord: eventv1.LastWord_LAST_WORD_ADVICE})
}

func (i liveItem) decide() {
	i.agree(&commandv1.RecordAgreement{LastWord: eventv1.LastWord_LAST_WORD_GROUP})
}

func (i liveItem) report(date string, step eventv1.FollowUpStep, due string) {
	i.on(date, &commandv1.RecordFollowUp{Workspace: "dsm", Decision: i.decision, Step: step, Due: due})
}

func (i liveItem) callOff(writtenOn, day string) {
	i.on(writtenOn, &commandv1.RecordFollowUp{
		Workspace: "dsm", Decision: i.decision, Step: followup.StepCalledOff, Reason: someWords, Day: day,
	})
}

func (i liveItem) send() {
	i.advise()
	i.report("2026-01-06", handedOver, "")
}

func (i liveItem) hear(followed eventv1.Followed) {
	i.on(meetingDay, &commandv1.RecordOutsideDecision{
		Workspace: "dsm", Decision: i.decision, Item: i.id, Wording: someWords, ByManagement: true,
		Hearing: commandv1.Hearing_HEARING_HEARD_FIRST, Followed: followed,
	})
}

// decideWithDayOfTask records a decision and its task as version 1.7.0 did.
func (i liveItem) decideWithDayOfTask(due string) {
	i.decide()
	i.addTask(meetingDay, due)

	act := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: due, FromTasks: true}
	event := eventv1.NewEvent(timestamppb.New(day(meetingDay)), act)
	i.w.commit(aggregate.Key{Kind: aggregate.Decision, ID: i.decision}, nil, []*eventv1.Event{event})
}

func (i liveItem) addTask(date, due string) (finish func(date string)) {
	i.on(date, &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Decision: i.decision, Text: someWords, Due: due})

	var number uint32
	for _, a := range i.w.aggregates {
		if a.Initiative != nil {
			number = uint32(len(a.Initiative.Tasks))
		}
	}
	return func(date string) {
		i.on(date, &commandv1.EndTask{
			Workspace: "dsm", Initiative: "csm", Number: number, End: eventv1.TaskEnd_TASK_END_DONE, DecisionDone: true,
		})
	}
}

// liveMeeting opens a meeting with six items of a service user, and leaves it open.
func liveMeeting(t *testing.T, settle func(liveItem)) *testWorkspace {
	w := newTestWorkspace(t)
	w.actor, w.withSideEffects = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, true
	record := func(body proto.Message) { liveItem{w: w}.on(meetingDay, body) }

	members := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}
	seats := &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	for id := range strings.FieldsSeq("u1 u2 u3 p1") {
		members.Enrolments = append(members.Enrolments, &commandv1.Enrolment{Participant: id, Constituency: constituency(id)})
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: id})
	}
	record(&commandv1.FoundWorkspace{Workspace: "dsm"})
	record(&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"})
	record(members)

	agenda := &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1"}
	for n := range 6 {
		agenda.Items = append(agenda.Items, fmt.Sprint("csm:i", n))
		record(&commandv1.ProposeItem{Workspace: "dsm", Item: agenda.Items[n], ProposedBy: "u1"})
	}
	record(&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"})
	record(agenda)
	record(&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"})
	record(seats)

	for n, id := range agenda.Items {
		settle(liveItem{w, id, fmt.Sprint("csm:s1:d", n)})
	}
	return w
}

// followUpFigures has the users' path, and the findings about what followed the decisions.
type followUpFigures struct {
	Path, Findings string
	// Fate has the effect of the decisions in force, and says whether others were vetoed or the proposals failed.
	Fate string
}

func (w *testWorkspace) followUpFigures(asOf time.Time) followUpFigures {
	record, timeline := w.asOf(asOf)
	reading := record.Reading(timeline)
	data := reading.PeriodData(evidence.Strict, time.Time{}, time.Time{}, asOf)

	var fates, findings []string
	for _, vote := range data.Votes {
		if vote.Effect != evidence.EffectNotAdopted {
			fates = append(fates, string(vote.Effect))
		}
		if vote.Traits.Has(evidence.WasVetoed) {
			fates = append(fates, "vetoed")
		}
	}
	for _, proposal := range data.Proposals {
		if proposal.Result == evidence.ProposalFailed {
			fates = append(fates, "failed")
		}
	}

	for _, finding := range reading.Findings(time.Time{}, time.Time{}, asOf) {
		codes := []evidence.Code{evidence.AnswerLate, evidence.AnswerChanged, evidence.RequestUnsent, evidence.NotCarriedOut}
		if slices.Contains(codes, finding.Code) {
			findings = append(findings, string(finding.Code))
		}
	}

	return followUpFigures{
		Path: describeFunnel(data.Path.Users), Findings: strings.Join(slices.Compact(findings), " "),
		Fate: strings.Join(slices.Compact(fates), " "),
	}
}

func TestFiguresFollowWhatCameOfAnOutcome(t *testing.T) {
	t.Parallel()

	const waiting, lost, seenByNoOne = "6 6 6 0+6 0 0", "6 6 6 0-6 0 0", "6 6 6 6 6 0+6"
	const inForce = "6 6 6 6 0+6 0"
	askTheTown := func(i liveItem) {
		i.agree(&commandv1.RecordAgreement{OtherBody: someWords})
		i.report("2026-01-06", handedOver, "")
	}

	for name, c := range map[string]struct {
		settle func(liveItem)
		asOf   string
		want   followUpFigures
	}{
		"an opinion waits": {liveItem.send, "2026-02-01", followUpFigures{Path: waiting}},
		"no one answers": {
			liveItem.send, "2026-06-01", followUpFigures{Path: lost, Findings: "answer_late"},
		},
		"the wait counts from the sending": {
			func(i liveItem) { i.advise(); i.report("2026-05-20", handedOver, "") },
			"2026-06-01", followUpFigures{Path: waiting, Findings: "request_unsent"},
		},
		"an unsent request blames no management, and its day binds no one": {
			func(i liveItem) {
				i.agree(&commandv1.RecordAgreement{LastWord: eventv1.LastWord_LAST_WORD_MANAGEMENT, Due: "2026-02-01"})
			},
			"2026-06-01", followUpFigures{Path: lost, Findings: "request_unsent"},
		},
		"a letter of day 6 is written down on day 70": {
			func(i liveItem) {
				i.send()
				i.on("2026-03-17", &commandv1.RecordFollowUp{Workspace: "dsm", Decision: i.decision, Step: yes, Day: "2026-01-12"})
			},
			"2026-04-01", followUpFigures{Path: inForce, Fate: "no_due_date"},
		},
		"the management is persuaded later": {
			func(i liveItem) {
				i.send()
				i.report("2026-01-12", no, "")
				i.on("2026-03-17", &commandv1.RecordFollowUp{Workspace: "dsm", Decision: i.decision, Step: yes, Day: "2026-03-17"})
			},
			"2026-04-01", followUpFigures{Path: inForce, Fate: "no_due_date", Findings: "answer_changed"},
		},
		"passing on is a reply, and the wait goes on": {
			func(i liveItem) {
				i.send()
				i.on("2026-01-12", &commandv1.RecordFollowUp{
					Workspace: "dsm", Decision: i.decision, Step: followup.StepPassedOn, OtherBody: someWords,
				})
			},
			"2026-06-01", followUpFigures{Path: lost},
		},
		"the group calls it off": {
			func(i liveItem) { i.decide(); i.report("2026-01-12", followup.StepCalledOff, "") },
			"2026-02-01", followUpFigures{Path: "6 6 6 6 0-6 0", Fate: "not_done"},
		},
		"a request is called off in time": {
			func(i liveItem) { i.send(); i.callOff("2026-02-05", "") },
			"2026-06-01", followUpFigures{Path: lost, Fate: "failed"},
		},
		"an earlier day for calling off hides no late answer": {
			func(i liveItem) { i.send(); i.callOff("2026-02-06", "2026-01-10") },
			"2026-06-01", followUpFigures{Path: lost, Fate: "failed", Findings: "answer_late"},
		},
		"the group stops waiting": {
			func(i liveItem) { i.send(); i.report("2026-02-10", stopped, "") },
			"2026-02-11", followUpFigures{Path: lost, Fate: "failed", Findings: "answer_late"},
		},
		"the management refuses": {
			func(i liveItem) { i.send(); i.report("2026-01-20", no, "") },
			"2026-02-01", followUpFigures{Path: lost, Fate: "vetoed failed"},
		},
		"another body refuses late": {
			func(i liveItem) { askTheTown(i); i.report("2026-05-20", no, "") },
			"2026-06-01", followUpFigures{Path: lost, Fate: "failed"},
		},
		"the management grants in part, and does it by its own day": {
			func(i liveItem) {
				i.agree(&commandv1.RecordAgreement{LastWord: eventv1.LastWord_LAST_WORD_ADVICE, Due: "2026-02-01"})
				i.report("2026-01-20", inPart, "2026-05-01")
				i.report("2026-05-01", done, "")
			},
			"2026-06-01", followUpFigures{Path: seenByNoOne, Fate: "done"},
		},
		"a late yes still has time to be carried out": {
			func(i liveItem) { i.send(); i.report("2026-05-20", yes, "") },
			"2026-06-01", followUpFigures{Path: inForce, Fate: "no_due_date", Findings: "answer_late"},
		},
		"the next meeting writes the answer down": {
			func(i liveItem) {
				i.send()
				i.on("2026-02-16", &commandv1.RecordFollowUp{
					Workspace: "dsm", Decision: i.decision, InSession: "csm:s1", Step: yes, Due: "2026-09-01",
				})
			},
			"2026-06-01", followUpFigures{Path: inForce, Fate: "due_later"},
		},
		"a question is answered": {
			func(i liveItem) {
				i.agree(&commandv1.RecordAgreement{OpenQuestion: true})
				i.report("2026-01-20", answered, "")
			},
			"2026-02-01", followUpFigures{Path: seenByNoOne},
		},
		"the director hears the group and follows it": {
			func(i liveItem) { i.hear(eventv1.Followed_FOLLOWED_YES) },
			"2026-11-01", followUpFigures{Path: inForce, Fate: "no_due_date"},
		},
		"the director hears the group and does otherwise": {
			func(i liveItem) { i.hear(eventv1.Followed_FOLLOWED_NO) },
			"2026-02-01", followUpFigures{Path: lost, Fate: "failed"},
		},
		"a member's request is no decision": {
			func(i liveItem) {
				i.on(meetingDay, &commandv1.SetCurrentItem{Workspace: "dsm", Session: "csm:s1", Item: i.id})
				i.on(meetingDay, &commandv1.RecordMemberRequest{Workspace: "dsm", Decision: i.decision, Item: i.id, Wording: someWords})
				i.report("2026-01-20", no, "")
			},
			"2026-03-01", followUpFigures{Path: "6 6 0+6 0 0 0"},
		},
		"a task's day is not the decision's": {
			func(i liveItem) { i.decide(); i.addTask(meetingDay, "2026-09-01") },
			"2026-06-01", followUpFigures{Path: "6 6 6 6 0-6 0", Fate: "no_due_date"},
		},
		"a task without a day is done": {
			func(i liveItem) { i.decide(); i.addTask(meetingDay, "")("2026-05-01") },
			"2026-06-01", followUpFigures{Path: seenByNoOne, Fate: "done"},
		},
		"the meeting's second task postpones nothing": {
			func(i liveItem) { i.decideWithDayOfTask("2026-02-01"); i.addTask(meetingDay, "2026-09-01") },
			"2026-06-01", followUpFigures{Path: inForce, Fate: "due_later"},
		},
		"a later task hides no delay": {
			func(i liveItem) { i.decideWithDayOfTask("2026-02-01"); i.addTask("2026-05-01", "2026-09-01") },
			"2026-06-01", followUpFigures{Path: "6 6 6 6 0-6 0", Fate: "due_later"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := liveMeeting(t, c.settle).followUpFigures(day(c.asOf))
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("figures (-want +got):\n%s", diff)
			}
		})
	}
}

func TestDormantOpinionsWaitWithoutAFinding(t *testing.T) {
	t.Parallel()

	w := newTestWorkspace(t)
	w.monthly(10, func(id string, n int) string {
		return raisedInTurn(n, vote(id, id, majority+", only_advises: true", allAgree, ""))
	})

	want := pathPage{Users: "20 20 20 0+20 0 0", Others: "10 10 10 0+10 0 0"}
	if diff := cmp.Diff(want, w.pathPage(endOfYear)); diff != "" {
		t.Errorf("first page (-want +got):\n%s", diff)
	}
	if got := w.followUpFigures(endOfYear).Findings; got != "" {
		t.Errorf("findings = %q, want none", got)
	}
}
