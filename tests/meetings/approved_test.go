package meetings

import (
	"archive/zip"
	"io/fs"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	notedDecision = notedSession + ":d"
	nextSession   = Orari + ":dopo"
	notedMinutes  = "/w/" + DSM + "/s/" + notedSession + "/minutes"
	notedFile     = "/v1/workspaces/" + DSM + "/sessions/" + notedSession + "/minutes."
)

// approve gives the meeting notes, a contribution, a vote that waits for the management, an agreement and a task of
// Ada's, and has the next meeting approve its minutes.
func (e *notedMeeting) approve() {
	ada, marta := e.ids["Ada"], e.devices["Marta"]
	e.send(marta, takeNotes("Ada propone il lago, Mino il mare.", "Piero teme il pullman."),
		&commandv1.RecordContributions{Workspace: DSM, Item: tripItem, Session: notedSession,
			Contributions: []*commandv1.Contribution{
				{By: ada, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText("Meglio il treno")},
			}},
		&commandv1.PoseDecision{Workspace: DSM, Decision: notedDecision, Item: tripItem,
			Question: ClearText("Andiamo al lago")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: notedDecision, Charter: &eventv1.Charter{
			Rule:         &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Ratification: eventv1.Ratification_RATIFICATION_MERIT,
			Electorate:   &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: notedDecision},
		&commandv1.CastBallots{Workspace: DSM, Decision: notedDecision, Ballots: []*eventv1.BallotCast{
			{Participant: ada, Choice: eventv1.Choice_CHOICE_FOR},
			{Participant: e.ids["Mino"], Choice: eventv1.Choice_CHOICE_FOR},
			{Participant: e.ids["Olga"], Choice: eventv1.Choice_CHOICE_FOR},
		}},
		&commandv1.CloseVoting{Workspace: DSM, Decision: notedDecision},
		&commandv1.RecordAgreement{Workspace: DSM, Decision: notedSession + ":a", Item: tripItem,
			Wording: ClearText("Si parte alle nove"), LastWord: eventv1.LastWord_LAST_WORD_GROUP},
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Session: notedSession, Item: tripItem, Participant: ada,
			Text: ClearText("Chiedere il pulmino"),
		},
		&commandv1.PostponeItem{Workspace: DSM, Session: notedSession, Item: coffeeItem},
		&commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: nextSession, Place: ClearText("Sala grande")},
		&commandv1.OpenSession{Workspace: DSM, Session: nextSession},
		&commandv1.AdoptMinutes{
			Workspace: DSM, Session: notedSession, InSession: nextSession, Read: decidertest.LatestMinutes(),
		})
}

var minutesArticle = regexp.MustCompile(`(?s)<article.*</article>`)

func (e *notedMeeting) minutes() map[string]string {
	e.t.Helper()
	marta := e.devices["Marta"]

	word := marta.ExpectPage(notedFile+"docx", nil, http.StatusOK)
	archive, err := zip.NewReader(strings.NewReader(word), int64(len(word)))
	if err != nil {
		e.t.Fatal(err)
	}
	document, err := fs.ReadFile(archive, "word/document.xml")
	if err != nil {
		e.t.Fatal(err)
	}

	return map[string]string{
		"page": minutesArticle.FindString(marta.ExpectPage(notedMinutes, nil, http.StatusOK)),
		"Word": strings.ReplaceAll(string(document), "<w:p>", "\n<w:p>"),
		"JSON": marta.ExpectPage(notedFile+"json", nil, http.StatusOK),
	}
}

func TestNewApprovalKeepsTheWordsOfItsDraft(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.approve()
	minutes := e.devices["Marta"].ExpectPage(notedFile+"md?lang=it", nil, http.StatusOK)
	ExpectTexts(t, "approved minutes", minutes, "Approvato ", "Favorevoli 3, contrari 0", "Nessun contrario.")
}

const (
	isOwnRight   = "a person's right over their name or their words outranks the approval"
	isProtection = "it removes what harms a person"
	isCorrection = "a correction of the record ends the approval"
)

// mayChangeApprovedMinutes lists the commands after which approved minutes can differ, each with its reason.
var mayChangeApprovedMinutes = map[protoreflect.Name]string{
	"StateConsents": isOwnRight, "NameParticipant": isOwnRight, "WordContribution": isOwnRight,
	"WithdrawContribution": isOwnRight,
	"HideContribution":     isProtection, "ForgetContribution": isProtection, "ForgetNotes": isProtection,
	"SetPublication": "a group that chooses minutes without names protects its earlier members too",
	"CorrectSession": isCorrection, "CorrectDecision": isCorrection, "CorrectContributions": isCorrection,
	"StrikeDecision": isCorrection, "ReopenSession": isCorrection, "TakeBackOpening": isCorrection,
	"AdoptMinutes": "the meeting that approved them can take that back",
}

// The commands come from the contract, and their fields are filled by name and type.
func TestNoCommandChangesApprovedMinutes(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.approve()
	approved := e.minutes()
	ExpectTexts(t, "the approved page", approved["page"], "Chiedere il pulmino", "Ada propone il lago", "Sala grande")

	// Those that end something come last, so that the others are still accepted.
	var commands []protoreflect.MessageDescriptor
	for _, method := range APIMethods() {
		command := method.Descriptor.Input()
		if command.ParentFile().Package() == "tavolo.command.v1" && mayChangeApprovedMinutes[command.Name()] == "" {
			commands = append(commands, command)
		}
	}
	rank := func(command protoreflect.MessageDescriptor) int {
		return slices.Index([]protoreflect.Name{"WithdrawItem", "EndMembership", "EndInitiative"}, command.Name())
	}
	slices.SortStableFunc(commands, func(a, b protoreflect.MessageDescriptor) int { return rank(a) - rank(b) })

	accepted := map[protoreflect.Name]bool{}
	for _, descriptor := range commands {
		sequenceBefore := e.sequence
		for _, command := range e.variants(descriptor) {
			for _, sender := range []*Browser{e.devices["Ada"], e.devices["Marta"], e.operator} {
				if receipt := (&commandv1.Receipt{}); sender.Call(command, receipt) == "" && receipt.Commits > 0 {
					e.sequence = receipt.Sequence
					break
				}
			}
		}
		if e.sequence == sequenceBefore {
			continue
		}

		accepted[descriptor.Name()] = true
		e.server.AwaitViews()
		if diff := cmp.Diff(approved, e.minutes()); diff != "" {
			t.Fatalf("minutes after %s (-approved +now):\n%s", descriptor.Name(), diff)
		}
	}

	t.Logf("accepted %d of %d: %v", len(accepted), len(commands), slices.Sorted(maps.Keys(accepted)))
	for _, name := range []protoreflect.Name{
		"TakeTask", "EndTask", "DescribeItem", "DescribeInitiative", "DescribeWorkspace", "RecordContributions",
		"RecordAct", "ContestMinutes", "DeclareCapacity", "EndMembership", "WithdrawItem",
	} {
		if !accepted[name] {
			t.Errorf("%s was never accepted, so the test proves nothing about it", name)
		}
	}
}

// variants returns a command with only its references and texts, and with each value of its enums.
func (e *notedMeeting) variants(descriptor protoreflect.MessageDescriptor) (commands []proto.Message) {
	const mostEnumValues = 12
	for choice := range mostEnumValues {
		command := e.fill(descriptor, choice, 2)
		if !slices.ContainsFunc(commands, func(other proto.Message) bool { return proto.Equal(other, command) }) {
			commands = append(commands, command)
		}
	}
	return commands
}

func (e *notedMeeting) fill(descriptor protoreflect.MessageDescriptor, choice, depth int) proto.Message {
	references := map[protoreflect.Name]string{
		"workspace": DSM, "initiative": Orari, "session": notedSession, "in_session": nextSession, "item": tripItem,
		"decision": notedDecision, "participant": e.ids["Ada"], "by": e.ids["Ada"], "proposed_by": e.ids["Marta"],
		"constituency": "family", "due": "2099-01-01", "paragraph": "nuovo", "questionnaire": Orari + ":q",
		"jointdocument": Orari + ":t", "absent": e.ids["Olga"], "items": coffeeItem,
	}

	soon := testclock.Now().Truncate(time.Hour).Add(48 * time.Hour)
	messageType, _ := protoregistry.GlobalTypes.FindMessageByName(descriptor.FullName())
	message := messageType.New()
	for i := range descriptor.Fields().Len() {
		field := descriptor.Fields().Get(i)
		var value protoreflect.Value
		switch {
		case field.IsMap() || field.Name() == "since":
			continue
		case field.Kind() == protoreflect.StringKind && references[field.Name()] != "":
			value = protoreflect.ValueOfString(references[field.Name()])
		case field.Kind() == protoreflect.Uint32Kind && field.Name() == "number":
			value = protoreflect.ValueOfUint32(uint32(1 - choice%2))
		case field.Kind() == protoreflect.BoolKind:
			value = protoreflect.ValueOfBool(choice%4 > 1)
		case field.Enum() != nil:
			value = protoreflect.ValueOfEnum(field.Enum().Values().Get(choice % field.Enum().Values().Len()).Number())
		case field.Message() == nil || field.Message().Name() == "Sealed" || field.Message().Name() == "Command":
			continue
		case field.Message().Name() == "Text":
			value = protoreflect.ValueOfMessage(ClearText("https://example.org/dopo").ProtoReflect())
		case field.Message().Name() == "Timestamp":
			value = protoreflect.ValueOfMessage(timestamppb.New(soon).ProtoReflect())
		case depth > 0 && (field.IsList() || field.Name() == "act"):
			value = protoreflect.ValueOfMessage(e.fill(field.Message(), choice, depth-1).ProtoReflect())
		default:
			continue
		}

		if field.IsList() {
			message.Mutable(field).List().Append(value)
		} else {
			message.Set(field, value)
		}
	}

	return message.Interface()
}

func TestLaterChangesStandBesideApprovedMinutes(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.approve()
	marta, ada := e.devices["Marta"], e.devices["Ada"]
	state := func() apiv1.MinutesState {
		return MustCallAs[apiv1.SessionView](marta, &apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession}).
			Session.Approval.State
	}

	e.send(ada, &commandv1.TakeTask{
		Workspace: DSM, Initiative: Orari, Number: 1, Participant: e.ids["Ada"], Text: ClearText("Vedere se serve un mezzo"),
	})
	e.send(marta, &commandv1.RecordAct{Workspace: DSM, Decision: notedDecision,
		Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true}})
	sheet, beside, _ := strings.Cut(marta.ExpectPage(notedMinutes, nil, http.StatusOK), "</article>")
	ExpectTexts(t, "the minutes", sheet, "Chiedere il pulmino", "!Vedere se serve")
	ExpectTexts(t, "the rest of the page", beside, "Approved on", "After the approval", "!Vedere se serve un mezzo",
		"The answer is yes")

	// An export of the approved minutes lacks the final act. Importing it neither removes that nor ends the approval.
	exported := e.minutes()["JSON"]
	ExpectTexts(t, "the export", exported, "Ada propone il lago, […] il mare.", `"postponed": true`,
		"!final_act", "!pullman")
	marta.ExpectPage(notedFile+"json?with_later_changes", nil, http.StatusOK, "final_act")
	importFile := func(file string) uint32 {
		receipt := MustCallAs[commandv1.Receipt](e.operator,
			&apiv1.ImportMinutesRequest{Name: "verbale.json", File: []byte(file)})
		e.sequence = max(e.sequence, receipt.Sequence)
		e.server.AwaitViews()
		return receipt.Commits
	}
	if commits := importFile(exported); commits != 0 {
		t.Errorf("importing the export recorded %d commits, want none", commits)
	}

	e.send(ada, &commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"],
		Consents: []*eventv1.ConsentStated{{Participant: e.ids["Ada"], Consent: "name_in_minutes", Version: 1}}})
	for form, text := range e.minutes() {
		ExpectTexts(t, form+" after a withdrawn consent", text, "!Ada", "propone il lago")
	}
	if got := state(); got != apiv1.MinutesState_MINUTES_STATE_APPROVED {
		t.Errorf("the minutes are %v after a withdrawn consent, want approved", got)
	}

	today := marta.ExpectPage(notedFile+"json?with_later_changes", nil, http.StatusOK)
	importFile(strings.Replace(today, `"notes": [`, `"notes": ["Olga porta il tè.", `, 1))
	ExpectCode(t, "the corrected notes", e.notes(marta, true),
		"NAME porta il tè. | NAME propone il lago, NAME il mare. | SENTENCE")
	marta.ExpectPage(notedFile+"json", nil, http.StatusOK, "final_act")
	if got := state(); got != apiv1.MinutesState_MINUTES_STATE_DRAFT {
		t.Errorf("the minutes are %v after their notes were corrected, want a draft", got)
	}

	e.send(marta, &commandv1.AdoptMinutes{
		Workspace: DSM, Session: notedSession, InSession: nextSession, Read: decidertest.LatestMinutes(),
	},
		&commandv1.StrikeDecision{Workspace: DSM, Decision: notedDecision, Reason: ClearText("Non c'è stato")})
	if got := state(); got != apiv1.MinutesState_MINUTES_STATE_DRAFT {
		t.Errorf("the minutes are %v after a decision was struck, want a draft", got)
	}
}
