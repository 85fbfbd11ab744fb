package aggregate

import (
	"encoding/hex"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file finds the texts that an administrator can erase with ForgetWording (docs/rules/names.md).

// erasableText says what the text in a field is, with a code of ErasableWording.kinds in the API.
type erasableText struct {
	kind string
	// replaces is true if the text takes the place of the earlier ones of its kind in the aggregate, or of its option or
	// task.
	replaces bool
}

// PassageKind is the kind of the words that one edit added to a passage of a joint document. They are only pieces, so a
// list of wordings must put the passage together.
const PassageKind = "passage"

// erasableTexts is keyed like sealedTexts. A test checks that it has every text that stays in a group's record.
var erasableTexts = map[protoreflect.FullName]erasableText{
	"DecisionPosed.question":  {"decision", true},
	"ProposalAmended.text":    {"amendment", false},
	"Option.title":            {"option", true},
	"CharterWritten.ratifier": {"addressee", true},
	"ActRecorded.ratifier":    {"addressee", true},
	"TaskTaken.text":          {"task", true},

	"ItemProposed.title":        {"item", true},
	"ItemDescribed.title":       {"item", true},
	"SessionPrepared.title":     {"meeting", true},
	"SessionDescribed.title":    {"meeting", true},
	"SessionCorrected.title":    {"meeting", true},
	"SessionPrepared.place":     {"place", true},
	"SessionDescribed.place":    {"place", true},
	"SessionCorrected.place":    {"place", true},
	"InitiativeOpened.title":    {"group", true},
	"InitiativeDescribed.title": {"group", true},

	"QuestionnaireCreated.title":   {"questionnaire", false},
	"QuestionnaireCreated.purpose": {"questionnaire", false},
	"Question.text":                {"questionnaire", false},
	"AnswerOption.title":           {"questionnaire", false},
	"WordingCorrected.text":        {"questionnaire", false},
	"Organisation.name":            {"questionnaire", false},
	"ReplyPublished.text":          {"questionnaire", false},
	"Theme.text":                   {"questionnaire", false},
	"StatedSource.title":           {"questionnaire", false},

	"JointDocumentCreated.title":  {"document", false},
	"JointDocumentCreated.source": {"document", false},
	"PassageWritten.stated_in":    {"document", false},
	"PassageWritten.text":         {PassageKind, false},
	"AttachmentLinked.title":      {"document", false},
	"LetterheadWritten.text":      {"document", true},
	"StandingRuleSet.source":      {"document", false},

	"ActRecorded.reason":            {"reason", false},
	"DecisionCorrected.reason":      {"reason", false},
	"DecisionStruck.reason":         {"reason", false},
	"VotingCancelled.reason":        {"reason", false},
	"ItemAdmitted.reason":           {"reason", false},
	"ItemRefused.reason":            {"reason", false},
	"SessionCalledOff.reason":       {"reason", false},
	"AttendanceCorrected.reason":    {"reason", false},
	"RequestExplained.reason":       {"reason", true},
	"InitiativeEnded.reason":        {"reason", false},
	"QuestionnaireCancelled.reason": {"reason", false},

	"UnloggedDecisionReported.text": {"remark", false},
	"PassageTabled.objection":       {"remark", false},
	"InquiryMade.text":              {"remark", false},
	"InquiryAnswered.text":          {"remark", false},
	"MinutesContested.text":         {"remark", false},
	"DisputeSettled.text":           {"remark", false},
	"SettlementProposed.text":       {"remark", false},
	"SettlementDeclined.text":       {"remark", false},
}

// Wording is one recorded copy of a text that ForgetWording can erase.
type Wording struct {
	decider.Words
	Kind string
	// Session is the id of the session that a task arose from. It is empty for other texts.
	Session   string
	WrittenAt time.Time
	// Earlier is true if the copy has been corrected, replaced or struck.
	Earlier bool

	slot string
	// onlyIn is the id of the session whose minutes alone have this title of an item, or empty.
	onlyIn string
}

// ID returns the id by which ForgetWording names the copy.
func (w Wording) ID() string { return hex.EncodeToString(w.Sealed.KeyId) }

// Wordings are the texts of one aggregate, each before the one that replaced it.
type Wordings []Wording

// FindWordings returns the erasable texts in the commits of one aggregate, including those that are gone.
func FindWordings(commits ...*eventv1.Commit) (found Wordings) {
	for _, commit := range commits {
		for _, event := range commit.Events {
			correction := event.GetDecisionCorrected()
			if event.GetDecisionStruck() != nil || correction != nil && !correction.Restatement.GetKeepsWording() {
				found.markEarlier(func(w Wording) bool { return w.slot != "" || w.Kind == "amendment" })
			}
			found.add(commit, event, event.ProtoReflect())
		}
	}
	return found
}

func (ws *Wordings) add(commit *eventv1.Commit, event *eventv1.Event, message protoreflect.Message) {
	for field, child := range children(message) {
		sealed, isText := sealedText(field, child)
		if !isText {
			ws.add(commit, event, child)
			continue
		}

		text, isErasable := erasableTexts[textName(field)]
		if !isErasable || len(sealed.KeyId) == 0 {
			continue
		}

		wording := Wording{
			Commit: commit.Id, Field: string(field.Name()), Sealed: sealed,
			Kind: text.kind, Session: event.GetTaskTaken().GetSession(), WrittenAt: event.OccurredAt.AsTime(),
		}
		if text.replaces {
			wording.slot = text.kind + " " + slotWithinKind(message)
		}
		if edit := event.GetItemDescribed(); edit.GetKeepsWording() {
			wording.onlyIn, wording.Earlier = edit.InSession, true
		}
		ws.insert(wording)
	}
}

// insert puts the title of an old notebook before the item's present title, which it does not replace.
func (ws *Wordings) insert(wording Wording) {
	sharesSlot := func(w Wording) bool { return w.slot != "" && w.slot == wording.slot }
	if wording.onlyIn == "" {
		ws.markEarlier(sharesSlot)
	}

	position := slices.IndexFunc(*ws, func(w Wording) bool { return sharesSlot(w) && !w.Earlier })
	if position < 0 {
		position = len(*ws)
	}
	*ws = slices.Insert(*ws, position, wording)
}

func slotWithinKind(message protoreflect.Message) string {
	switch parent := message.Interface().(type) {
	case *eventv1.Option:
		return parent.Id
	case *eventv1.LetterheadWritten:
		return parent.Part.String()
	case *eventv1.RequestExplained:
		return parent.Decision
	case *eventv1.TaskTaken:
		return strconv.Itoa(int(parent.Number))
	}
	return ""
}

func (ws Wordings) markEarlier(matches func(Wording) bool) {
	for i := range ws {
		ws[i].Earlier = ws[i].Earlier || matches(ws[i])
	}
}

// WithEarlier returns the copies that have one of the ids, and the earlier wordings that they replaced. An
// amendment has replaced the question and the amendments before it.
func (ws Wordings) WithEarlier(ids []string) (chosen Wordings) {
	isReplaced := map[string]bool{}
	hasAmendment := false
	for _, wording := range slices.Backward(ws) {
		own := wording.slot + wording.onlyIn
		isAmended := hasAmendment && (wording.Kind == "decision" || wording.Kind == "amendment")
		if isReplaced[wording.slot] || isReplaced[own] || isAmended || slices.Contains(ids, wording.ID()) {
			chosen, isReplaced[own] = append(chosen, wording), wording.slot != ""
			hasAmendment = hasAmendment || wording.Kind == "amendment"
		}
	}
	return chosen
}

func noteErasedTexts(decisions []Key, at *timestamppb.Timestamp) (changes []SideEffect) {
	for _, key := range decisions {
		changes = append(changes, SideEffect{key, decider.Events(at, &eventv1.OutcomeTextErased{})})
	}
	return changes
}
