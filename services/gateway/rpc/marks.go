package rpc

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/privacy/sealing"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file marks the names in every text but the notes (docs/rules/notes.md). The writer's marks come first, then those
// of the text that she corrects or copies, and then recognition.

const (
	// sessionsForCopy and sessionsForGap are how many of the group's latest sessions are searched for the source of a text.
	sessionsForCopy, sessionsForGap = 1, 12
	// maxMarkedPeople limits the keys that the marks of one text can cost.
	maxMarkedPeople = 1000
)

// spellOutRuns gives each text that came as runs its plain form too, which is what the steps before sealing read.
func spellOutRuns(message protoreflect.Message) {
	if text, ok := message.Interface().(*commandv1.Text); ok && len(text.Runs) > 0 && text.GetSealed() == nil {
		text.Form = &commandv1.Text_Clear{Clear: markedtext.FromRuns(text.Runs).Typed()}
		return
	}
	for nested := range access.NestedMessages(message) {
		spellOutRuns(nested)
	}
}

// textMarker marks the texts of one command. It asks the views only if the command has a text that can name members.
type textMarker struct {
	api *API
	cmd *commandv1.Command

	asked *apiv1.NamedPeopleRequest
	known *apiv1.NamedPeople
	names *markedtext.Names
	// viewsErr is why known is empty.
	viewsErr error
}

func (api *API) marker(ctx context.Context, cmd *commandv1.Command) sealing.Marker {
	m := &textMarker{api: api, cmd: cmd}
	return func(field sealing.Field, text markedtext.Text) (markedtext.Text, string, error) {
		return m.mark(ctx, field, text)
	}
}

func (m *textMarker) mark(
	ctx context.Context, field sealing.Field, text markedtext.Text,
) (marked markedtext.Text, initiative string, err error) {
	workspace, target, err := aggregate.TargetOf(m.cmd)
	if err != nil || target.Kind == aggregate.Workspace && m.cmd.GetAnswerCaution() == nil {
		return markedtext.Plain(text.Typed()), "", err
	}
	if count := len(text.People()); count > maxMarkedPeople {
		return nil, "", decider.Refuse("command/too-many", "count", strconv.Itoa(count), "most", strconv.Itoa(maxMarkedPeople))
	}

	own := ownSubject(target, field.Parent)
	req := m.request(workspace, target, own, field, text)
	m.ask(ctx, req)
	initiative = cmp.Or(req.Initiative, workspace)

	// A new text does not wait for the views, because a vote must be able to open without them.
	if m.viewsErr != nil {
		if field.MayNameMembers && (text.HasGap() || corrects(m.cmd)) {
			return nil, "", m.viewsErr
		}
		return text, initiative, nil
	}

	text = m.withEarlierMarks(own, field, m.withinGroup(text))
	marked = m.names.Mark(m.names.KeepFullNames(text))
	if field.MayNameMembers && !text.HasMarks() { // no writer has said where the names end
		marked = m.names.WithSurnames(marked)
	}
	return marked, initiative, nil
}

// corrects reports whether a command replaces a recorded title, wording or task, and is no step towards a vote.
func corrects(cmd *commandv1.Command) bool {
	return cmd.GetDescribeSession() != nil || cmd.GetCorrectSession() != nil || cmd.GetDescribeItem() != nil ||
		cmd.GetCorrectDecision() != nil || cmd.GetChangeTask() != nil || cmd.GetTakeTask().GetNumber() > 0 ||
		cmd.GetRecordAgreement().GetReplace() || cmd.GetRecordOutsideDecision().GetReplace() ||
		cmd.GetRecordMemberRequest().GetReplace() || cmd.GetRecordAgreement().GetCorrects() ||
		cmd.GetRecordOutsideDecision().GetCorrects() || cmd.GetRecordMemberRequest().GetCorrects() ||
		cmd.GetWriteLetterhead() != nil || cmd.GetExplainRequest() != nil
}

// ownSubject names what a text belongs to, like apiv1.MarkedText.Of.
func ownSubject(target aggregate.Key, parent protoreflect.Message) string {
	switch owner := parent.Interface().(type) {
	case *commandv1.TakeTask:
		return "task:" + strconv.Itoa(int(owner.Number))
	case *commandv1.ChangeTask:
		return "task:" + strconv.Itoa(int(owner.Number))
	case *commandv1.ExplainRequest:
		return "request:" + owner.Decision
	case *commandv1.LetterheadText:
		return "letterhead:" + strconv.Itoa(int(owner.Part))
	}
	return string(target.Kind) + ":" + target.ID
}

// relatedSubjects returns what a command names beside its target, the closest first.
func relatedSubjects(parent protoreflect.Message) (subjects []string) {
	for _, link := range [][2]string{{"repeats", "decision"}, {"decision", "decision"}, {"item", "item"}, {"part_of", "session"}} {
		field := parent.Descriptor().Fields().ByName(protoreflect.Name(link[0]))
		if field != nil && field.Kind() == protoreflect.StringKind && !field.IsList() && parent.Has(field) {
			subjects = append(subjects, link[1]+":"+parent.Get(field).String())
		}
	}
	return subjects
}

func (m *textMarker) request(
	workspace string, target aggregate.Key, own string, field sealing.Field, text markedtext.Text,
) *apiv1.NamedPeopleRequest {
	req := &apiv1.NamedPeopleRequest{Workspace: workspace, Session: m.cmd.GetTakeTask().GetSession()}
	if target.Kind == aggregate.Workspace { // an answer to a caution can name the members of any group
		return req
	}

	req.Initiative, _, _ = strings.Cut(target.ID, ":")
	if target.Kind == aggregate.Decision {
		_, req.Session, _ = decision.Split(target.ID)
	}

	req.TextsOf = []string{own}
	if field.MayNameMembers {
		req.TextsOf, req.LatestSessions = append(req.TextsOf, relatedSubjects(field.Parent)...), sessionsForCopy
		if text.HasGap() {
			req.LatestSessions = sessionsForGap
		}
	}
	return req
}

// ask keeps the last response if it has all that req asks for.
func (m *textMarker) ask(ctx context.Context, req *apiv1.NamedPeopleRequest) {
	isNew := func(subject string) bool { return !slices.Contains(m.asked.TextsOf, subject) }
	if m.viewsErr != nil ||
		m.asked != nil && req.LatestSessions <= m.asked.LatestSessions && !slices.ContainsFunc(req.TextsOf, isNew) {
		return
	}

	known, err := bus.Call(audience.ForProgram(ctx), m.api.Conn, query.NamedPeople, req)
	if code := decider.CodeOf(err); code == "initiative/unknown" || code == "workspace/unknown" {
		known, err = &apiv1.NamedPeople{}, nil
	}
	if err != nil {
		m.api.Logger.WarnContext(ctx, "gateway: failed to read members' names; a text is sealed whole", "error", err)
		m.viewsErr = err
		return
	}

	m.asked, m.known, m.names = req, known, namesOf(known)
}

// withinGroup returns a text whose marks name only people of the group. The name of a member who was erased while the text
// waited in an outbox is gone.
func (m *textMarker) withinGroup(text markedtext.Text) markedtext.Text {
	isErased := func(id string) bool { return slices.Contains(m.known.Erased, id) }
	isStranger := func(id string) bool {
		return !slices.ContainsFunc(m.known.People, func(person *apiv1.NamedPerson) bool { return person.Participant == id })
	}

	text = slices.Clone(text)
	for i, run := range text {
		switch people := slices.DeleteFunc(slices.Clone(run.People), isStranger); {
		case slices.ContainsFunc(run.People, isErased):
			text[i].Typed = ""
		case len(people) == 0 && len(run.People) > 0:
			text[i].People = m.names.Mark(markedtext.Plain(run.Typed)).People()
		default:
			text[i].People = people
		}
	}
	return text
}

func (m *textMarker) withEarlierMarks(own string, field sealing.Field, text markedtext.Text) markedtext.Text {
	// The group reads every name in the other fields, so a hidden one must not get there.
	if text.HasGap() && !field.MayNameMembers {
		return text
	}

	_, isAmendment := field.Parent.Interface().(*commandv1.AmendProposal)
	replaced := m.stored(func(stored *apiv1.StoredText) bool {
		return stored.Of == own && (stored.Field == field.Name || isAmendment && stored.Field == "question")
	})

	// A vote that is held again gets the amendment of the earlier one, which is no correction of its own question.
	isSame := func(stored *apiv1.StoredText) bool { return stored.Shown == text.Typed() }
	if copied, ok := markedtext.Copy(m.stored(isSame), text); ok && isAmendment {
		return copied
	}
	if corrected, ok := markedtext.Correct(replaced, text); ok || !field.MayNameMembers {
		return corrected
	}

	for _, subject := range relatedSubjects(field.Parent) {
		related := m.stored(func(stored *apiv1.StoredText) bool { return stored.Of == subject })
		if copied, ok := markedtext.Copy(related, text); ok {
			return copied
		}
	}
	copied, _ := markedtext.Copy(m.stored(func(*apiv1.StoredText) bool { return true }), text)
	return copied
}

func (m *textMarker) stored(matches func(*apiv1.StoredText) bool) (texts []markedtext.Earlier) {
	for _, stored := range m.known.Texts {
		if matches(stored) {
			texts = append(texts, markedtext.Earlier{Text: markedtext.FromRuns(stored.Runs), Shown: stored.Shown})
		}
	}
	return texts
}
