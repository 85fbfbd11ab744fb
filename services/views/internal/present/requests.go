package present

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// RequestTexts are the encrypted texts of a request's summary.
type RequestTexts struct {
	Body, Reason decider.Words
}

// SealedRequestTexts returns the name of the body that was asked, and the reason or the news that may leave the group.
func SealedRequestTexts(vote *decision.State) (texts RequestTexts) {
	request := vote.Request()
	if request == nil {
		return texts
	}

	h := decision.HistoryOf(vote)
	if h.PassedOn != nil {
		texts.Body = h.PassedOn.Body
	} else if vote.Charter.ToOtherBody {
		texts.Body = vote.Ratifier
	}

	for _, act := range h.Standing {
		isNews := h.Answer == nil && act.Kind == eventv1.ActKind_ACT_KIND_NOT_YET
		isReply := h.Reply() != nil && act.Number == h.Reply().Number
		if act.ReasonMayLeave && (isNews || isReply) {
			texts.Reason = act.Words
		}
	}
	if h.Stage == followup.CalledOff && h.Answer == nil && h.Ending.ReasonMayLeave {
		texts.Reason = h.Ending.Words
		if h.PassedOn != nil { // a summary has room for one reason, which would read as that of the wrong side
			texts.Reason = decider.Words{}
		}
	}
	return texts
}

func (t RequestTexts) fill(summary *feedv1.Summary, decrypt Decrypt) {
	if request := summary.Request; request != nil {
		request.Body, request.Reason = decrypt(t.Body), decrypt(t.Reason)
	}
}

// Management returns who answers a group's requests.
func Management(group *initiative.State) *apiv1.ManagementView {
	named := group.Management
	return &apiv1.ManagementView{
		Participant: group.CanonicalID(named.Participant), LinkHash: named.LinkHash, Links: uint32(named.Links),
	}
}

// Acts returns the views of some of a decision's follow-ups.
func Acts(vote *decision.State, acts []decision.Act, decrypt Decrypt) (views []*apiv1.ActView) {
	for _, act := range acts {
		if followup.IsDoubt(act) {
			continue
		}

		view := &apiv1.ActView{
			Act: act.ActRecorded, At: Time(act.At), Reason: decrypt(act.Words), Sequence: act.Seq, Step: vote.Step(act),
			OtherBody: decrypt(act.Body), Mistaken: act.Mistaken, CarriedOver: decision.IsCarriedOver(vote, act),
			CanBeTakenBack: !act.ByLink() && slices.Contains(vote.Acts, act) && decision.CanBeTakenBack(vote, act),
		}
		if !decision.IsObjection(act.Kind) {
			view.RecordedBy = act.Actor.GetParticipant()
		}

		switch isOfRequest := followup.IsReply(act) || view.Step == followup.StepSent || view.Step == followup.StepNotYet; {
		case isOfRequest && (act.ByLink() || act.WithLink):
			view.Origin = apiv1.AnswerOrigin_ANSWER_ORIGIN_LINK
		case isOfRequest && act.InPerson():
			view.Origin = apiv1.AnswerOrigin_ANSWER_ORIGIN_IN_PERSON
		}
		views = append(views, view)
	}
	return views
}

// leavesMark is false for a task that its own meeting dropped, which never stood in the minutes.
func leavesMark(group *initiative.State, task *initiative.Task) bool {
	return group.IsErased(task.Participant) && task.AsAgreed().End != eventv1.TaskEnd_TASK_END_DROPPED
}

// TasksOfDecision leaves out dropped tasks, except those of an erased person, which leave their mark.
func TasksOfDecision(group *initiative.State, decisionID string, decrypt Decrypt) []*apiv1.TaskView {
	var tasks []initiative.Task
	for i := range group.Tasks {
		task := &group.Tasks[i]
		if task.Decision == decisionID && (task.End != eventv1.TaskEnd_TASK_END_DROPPED || leavesMark(group, task)) {
			tasks = append(tasks, *task)
		}
	}
	return Tasks(group, tasks, decrypt)
}

// LastTask returns the number of the task whose tick raises the question whether the decision is done too, or 0.
func LastTask(group *initiative.State, decisionID string, vote *decision.State) uint32 {
	open := slices.DeleteFunc(group.TasksOf(decisionID), func(task initiative.Task) bool { return !task.Open() })
	if len(open) != 1 || vote.Kind() != decision.KindDecision || !decision.HistoryOf(vote).Stage.IsToBeDone() {
		return 0
	}
	return open[0].Number
}

// Reminders returns when letters reminded of a request.
func Reminders(group *initiative.State, decisionID string) (times []*timestamppb.Timestamp) {
	for _, letter := range group.Letters.Sent {
		if slices.Contains(letter.Reminders, decisionID) {
			times = append(times, Time(letter.SentAt))
		}
	}
	return times
}

// Tasks returns the views of some of a group's tasks.
func Tasks(group *initiative.State, tasks []initiative.Task, decrypt Decrypt) (views []*apiv1.TaskView) {
	for _, task := range tasks {
		view := &apiv1.TaskView{
			Number: task.Number, Text: decrypt(task.Text), Participant: group.CanonicalID(task.Participant),
			Due: task.Due, Session: task.Session, Item: task.Item, Decision: task.Decision, TakenAt: Time(task.TakenAt),
			End: task.End, EndedAt: Time(task.EndedAt), ChangedAt: Time(task.ChangedAt),
		}
		view.Erased = view.Text == "" && leavesMark(group, &task)
		for _, other := range task.Others() {
			view.Others = append(view.Others, group.CanonicalID(other))
		}
		views = append(views, view)
	}

	return views
}
