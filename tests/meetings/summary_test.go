package meetings

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/testkit/testclock"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

// Seeded lives of decisions, each in a department of its own, are read through every query of the contract, every
// page of the route table, and the feeds. All of them must show the same wording and state.

// decisionLife is one decision, with the wording, the state and the label that its steps must lead to.
type decisionLife struct {
	operator          *Browser
	workspace         string
	question, wording string
	// Summaries have the label, and the exported tables the state.
	state, label string
	sequence     uint64
	// steps restate the vote in a correction.
	steps []proto.Message
}

const (
	summaryGroup, summarySession = "g", "g:s"
	summaryItem, summaryDecision = "g:i", "g:s:d"
)

// summaryEndings lists a state, a label, and the steps after the vote that lead to them. "ratified" concerns the charter,
// and "opposed" the last ballot. "agreed" replaces the vote with an agreement. After "soon", the clerk notes the missed
// deadline.
var summaryEndings = [][]string{
	{"overdue", "overdue", "soon", "clerk"},
	{"adopted", "decided", "correct"},
	{"adopted", "accepted", "ratified", "confirm"},
	{"rejected", "rejected", "opposed"},
	{"awaiting_management", "unsent", "ratified", "late"},
	{"refused", "refused", "ratified", "refuse"},
	{"replaced", "replaced", "replace"},
	{"reversed", "reversed", "differ"},
	{"done", "done", "late", "do"},
	{"not_done", "not_done", "decline"},
	{"in_progress", "in_progress", "plan", "explain"},
	{"no_decision", "no_decision", "defer"},
	{"struck", "struck", "strike"},
	{"done", "done", "agreed", "late", "do"},
	{"awaiting_management", "unsent", "agreed", "ratified"},
	{"refused", "refused", "agreed", "ratified", "refuse"},
}

// usualSteps select the lives that the usual run also reads through every query and page.
var usualSteps = []string{"correct", "opposed", "strike", "agreed"}

func isUsualStep(step string) bool { return slices.Contains(usualSteps, step) }

func (l *decisionLife) send(commands ...proto.Message) {
	l.operator.Server.T.Helper()
	for _, command := range commands {
		l.fillIDs(command.ProtoReflect(), "workspace")
		l.sequence = max(l.sequence, MustCallAs[commandv1.Receipt](l.operator, command).Sequence)
	}
}

// fillIDs sets those of the named fields that a message has, and returns their number.
func (l *decisionLife) fillIDs(message protoreflect.Message, names ...protoreflect.Name) (filled int) {
	ids := map[protoreflect.Name]string{
		"workspace": l.workspace, "initiative": summaryGroup, "session": summarySession, "decision": summaryDecision,
	}
	for _, name := range names {
		field := message.Descriptor().Fields().ByName(name)
		if field != nil && field.Kind() == protoreflect.StringKind && !field.IsList() {
			message.Set(field, protoreflect.ValueOfString(ids[name]))
			filled++
		}
	}

	return filled
}

func (l *decisionLife) openMeeting() (voter string) {
	l.send(&commandv1.FoundWorkspace{Name: ClearText("DSM")},
		&commandv1.OpenInitiative{Initiative: summaryGroup, Title: ClearText("Gruppo")},
		&commandv1.SetPublication{Initiative: summaryGroup, Public: true, WithPast: true},
		&commandv1.EnrolParticipants{Initiative: summaryGroup, Enrolments: []*commandv1.Enrolment{
			{Ref: ClearText("u1"), Constituency: "user"},
		}})
	voter = MustCallAs[apiv1.InitiativeView](l.operator, &apiv1.GetInitiativeRequest{
		Workspace: l.workspace, Initiative: summaryGroup, AtLeastSequence: l.sequence,
	}).Participants[0].Participant

	l.send(&commandv1.PrepareSession{Session: summarySession, Title: ClearText("Incontro")},
		&commandv1.ProposeItem{Item: summaryItem, Title: ClearText("Orari")},
		&commandv1.SetAgenda{Session: summarySession, Items: []string{summaryItem}},
		&commandv1.OpenSession{Session: summarySession},
		&commandv1.SeatParticipants{Session: summarySession, Seats: []*eventv1.ParticipantSeated{{Participant: voter}}})
	return voter
}

func (l *decisionLife) agree(ratified bool) {
	agreement := &commandv1.RecordAgreement{
		Decision: summaryDecision, Item: summaryItem, Wording: ClearText(l.question), LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	}
	if ratified {
		agreement.LastWord = eventv1.LastWord_LAST_WORD_MANAGEMENT
	}

	l.openMeeting()
	l.send(agreement, &commandv1.CloseSession{Session: summarySession}) // the feeds wait for the close
}

// vote holds a vote by consent, in which objections change the text some times. Without any, the text to be decided is
// written beforehand.
func (l *decisionLife) vote(objections int, ratified, opposed bool) {
	voter := l.openMeeting()
	charter := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}
	if ratified {
		charter.Ratification = eventv1.Ratification_RATIFICATION_MERIT
	}
	cast := func(choice eventv1.Choice) proto.Message {
		ballot := &eventv1.BallotCast{Participant: voter, Choice: choice}
		return &commandv1.CastBallots{Decision: summaryDecision, Ballots: []*eventv1.BallotCast{ballot}}
	}

	write := &commandv1.WriteCharter{Decision: summaryDecision, Charter: charter}
	open := &commandv1.OpenVoting{Decision: summaryDecision, Electors: []*eventv1.Elector{BindingElector(voter)}}
	l.send(&commandv1.PoseDecision{Decision: summaryDecision, Item: summaryItem, Question: ClearText(l.question)})
	if objections == 0 {
		l.wording = "Martedi" + l.workspace
		l.send(&commandv1.AmendProposal{Decision: summaryDecision, Text: ClearText(l.wording)})
	}
	l.send(write, open)

	for n := range objections {
		l.wording = fmt.Sprint("Giovedi", n, l.workspace)
		l.send(cast(eventv1.Choice_CHOICE_AGAINST),
			&commandv1.AmendProposal{Decision: summaryDecision, Text: ClearText(l.wording), Objector: voter},
			&commandv1.BeginRound{Decision: summaryDecision, Round: eventv1.Round_ROUND_CONSENT})
	}

	lastBallot, closing := cast(eventv1.Choice_CHOICE_FOR), &commandv1.CloseVoting{Decision: summaryDecision}
	if opposed {
		lastBallot = cast(eventv1.Choice_CHOICE_AGAINST)
	}
	l.send(lastBallot, closing, &commandv1.CloseSession{Session: summarySession})
	l.steps = []proto.Message{write, open, lastBallot, closing}
}

func (l *decisionLife) correct() {
	l.question, l.wording = "Corretta"+l.workspace, "Corretta"+l.workspace
	pose := &commandv1.PoseDecision{
		Workspace: l.workspace, Decision: summaryDecision, Item: summaryItem, Question: ClearText(l.question),
	}

	correction := &commandv1.CorrectDecision{Decision: summaryDecision, Reason: ClearText("Errore")}
	for _, step := range append([]proto.Message{pose}, l.steps...) {
		correction.Steps = append(correction.Steps, commandv1.NewCommand(step))
	}
	l.send(correction)
}

func (l *decisionLife) followUp(step string) {
	soon := testclock.Now().Add(3 * time.Second).Format(time.RFC3339Nano)
	nextMonth := testclock.Now().AddDate(0, 1, 0).Format(time.RFC3339Nano)
	acts := map[string]*eventv1.ActRecorded{
		"soon":    {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: soon},
		"confirm": {Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true},
		"differ":  {Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT},
		"replace": {Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true},
		"late":    {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: testclock.Now().Format(time.RFC3339Nano)},
		"plan":    {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: nextMonth},
		"explain": {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED},
		"do":      {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED},
		"decline": {Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED},
		"defer":   {Kind: eventv1.ActKind_ACT_KIND_DEFERRED},
	}
	if act := acts[step]; act != nil {
		l.send(&commandv1.RecordAct{Decision: summaryDecision, Act: act, Reason: ClearText("Motivo")})
	}

	switch step {
	case "strike":
		l.send(&commandv1.StrikeDecision{Decision: summaryDecision, Reason: ClearText("Errore")})
	case "correct":
		l.correct()
	case "refuse":
		l.send(&commandv1.AnswerConfirmation{
			Decision: summaryDecision, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, Reason: ClearText("Motivo"),
		})
	}
}

// withoutSummary lists the messages that may have a question alone: the summary itself, and the history.
var withoutSummary = []protoreflect.Name{"Summary", "AskedAgainView", "CorrectionView"}

// checkQueries calls every query that takes a workspace, and compares each message that has the question. It returns
// how many it compared.
func (l *decisionLife) checkQueries(t *testing.T) (compared int) {
	for _, method := range APIMethods() {
		options, _ := method.Descriptor.Options().(*descriptorpb.MethodOptions)
		request := dynamicpb.NewMessage(method.Descriptor.Input())
		response := dynamicpb.NewMessage(method.Descriptor.Output())
		if options.GetIdempotencyLevel() != descriptorpb.MethodOptions_NO_SIDE_EFFECTS ||
			l.fillIDs(request, "workspace") == 0 {
			continue
		}

		l.fillIDs(request, "initiative", "session", "decision")
		if l.operator.Call(request, response) != "" { // it needs other arguments
			continue
		}

		_ = protorange.Range(response, func(path protopath.Values) error {
			if text, _ := path.Index(-1).Value.Interface().(string); text != l.question {
				return nil
			}

			message := path.Index(-2).Value.Message()
			field := message.Descriptor().Fields().ByName("summary")
			if field == nil {
				if name := message.Descriptor().Name(); !slices.Contains(withoutSummary, name) {
					t.Errorf("%s has the first question at %s, want a summary beside it", method.Procedure, path.Path)
				}
				return nil
			}

			got := &feedv1.Summary{}
			proto.Merge(got, message.Get(field).Message().Interface())
			if compared++; got.Wording != l.wording || got.Label != l.label {
				t.Errorf("%s at %s = %v, want %q, %s", method.Procedure, path.Path, got, l.wording, l.label)
			}
			return nil
		})
	}

	return compared
}

func (l *decisionLife) checkPages(t *testing.T) (mentions int) {
	ids := strings.NewReplacer(
		"{workspace}", l.workspace, "{initiative}", summaryGroup, "{session}", summarySession, "{decision}", summaryDecision)
	view := &apiv1.DecisionView{}
	l.operator.Call(&apiv1.GetDecisionRequest{Workspace: l.workspace, Decision: summaryDecision}, view)
	label := outcometext.AsPublished(catalogue.English, view.Summary, outcometext.Names{}).Label

	for _, route := range pages.Routes(false) {
		path := ids.Replace(route.Path)
		if route.Get == nil || strings.Contains(path, "{") || strings.HasSuffix(path, ".json") {
			continue
		}

		page, _, status := l.operator.Page(path+"?workspace="+l.workspace+"&initiative="+summaryGroup, nil)
		hasQuestion, hasWording := strings.Contains(page, l.question), strings.Contains(page, l.wording)
		if status != http.StatusOK || !hasQuestion && !hasWording {
			continue
		}

		mentions++
		hasHistory := strings.Contains(path, "/minutes") || strings.Contains(route.Path, "{decision}") ||
			strings.HasSuffix(path, "/erase")
		if !hasWording || hasQuestion && l.question != l.wording && !hasHistory {
			t.Errorf("%s shows the first question, want %q", path, l.wording)
		}

		// The minutes say how things stood at their close, and the year's page has headings in place of labels.
		endings := []string{"/minutes", "/large", "/outside", "/minutes-only.md", "/answers"}
		if slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(path, ending) }) {
			continue
		}

		isOwnPage := strings.HasSuffix(strings.TrimSuffix(route.Path, "/page"), "{decision}")
		isForm := route.Post != nil && !isOwnPage || strings.Contains(path, "/ballot")
		omitsSending := strings.Contains(path, "/minutes") && (label == "Not recorded as sent" || label == "Waiting for management")
		want := label
		if strings.HasSuffix(path, "/decisions.csv") { // its words are those of the cell that counts the decision
			want = "," + view.Summary.Label + ","
		}
		if !isForm && !omitsSending && !strings.Contains(page, want) {
			t.Errorf("%s lacks the state, want %q", path, want)
		}
	}

	return mentions
}

func (l *decisionLife) checkFiles(t *testing.T) {
	exports := "/v1/workspaces/" + l.workspace + "/export/"
	for _, file := range []string{exports + "decisions.csv", exports + "tavolo-votes.json"} {
		content, _, status := l.operator.Page(file, nil)
		if hasState := strings.Contains(content, l.state); status != http.StatusOK || hasState == (l.state == "struck") {
			t.Errorf("%s = %d, %s; want the state %s, and no struck decision", file, status, content, l.state)
		}
	}
}

func (l *decisionLife) checkFeed(t *testing.T, server *NodeServer, total int) {
	token, last := server.Subscribe(`{}`).Token, &feedv1.NumberedEntry{}
	for _, raw := range server.AwaitEntries(token, total) {
		entry := &feedv1.NumberedEntry{}
		if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal([]byte(raw), entry); err != nil {
			t.Fatalf("decode feed entry: %v", err)
		}
		if entry.Entry.Workspace == l.workspace {
			last = entry
		}
	}

	if got := last.GetEntry().GetSummary().GetLabel(); got != l.label {
		t.Errorf("label in the feed = %q, want %q", got, l.label)
	}
	if _, atom := server.Get(token, "/v1/feeds/atom"); strings.Contains(string(atom), l.wording) == (l.state == "struck") ||
		l.wording != l.question && strings.Contains(string(atom), l.question) {
		t.Errorf("the Atom feed is %s, want only the wording %q, and none if it is struck", atom, l.wording)
	}
}

func TestEveryPlaceShowsTheSummaryOfADecision(t *testing.T) {
	t.Parallel()
	t.Run("acts of programs", compareLivesOfActs)
	t.Run("steps of screens", compareDrawnHistories)
}

func compareLivesOfActs(t *testing.T) {
	t.Parallel()

	server, random := StartServer(t, node.Options{}), rand.New(rand.NewPCG(1, 1))
	var lives []*decisionLife
	entries := 0
	for n, ending := range summaryEndings {
		workspace := fmt.Sprintf("vita%02d", n)
		life := &decisionLife{
			operator: server.Operator(), workspace: workspace, state: ending[0], label: ending[1],
			question: "Lunedi" + workspace, wording: "Lunedi" + workspace,
		}

		if slices.Contains(ending, "agreed") {
			life.agree(slices.Contains(ending, "ratified"))
			entries--
		} else {
			life.vote(random.IntN(3), slices.Contains(ending, "ratified"), slices.Contains(ending, "opposed"))
		}
		for _, step := range ending[2:] {
			life.followUp(step)
		}
		lives = append(lives, life)
		entries += 1 + len(ending[2:]) // the close, and one for each step
		if slices.Contains(ending, "ratified") || slices.Contains(ending, "opposed") {
			entries--
		}
	}

	readAmended := false
	for n, life := range lives {
		life.checkFeed(t, server, entries) // also waits for the views
		life.checkFiles(t)
		if !longrun.Enabled() && !slices.ContainsFunc(summaryEndings[n], isUsualStep) {
			continue
		}

		readAmended = readAmended || life.wording != life.question && life.state != "struck"
		queries, pages := life.checkQueries(t), life.checkPages(t)
		if life.state == "struck" && pages > 1 {
			t.Errorf("%d pages mention a struck decision, want at most its own", pages)
		}
		if life.state != "struck" && (queries < 4 || pages < 5) {
			t.Errorf("%s: %d answers and %d pages mention the decision, want at least 4 and 5", life.state, queries, pages)
		}
	}
	if !readAmended {
		t.Error("no decision on the pages was amended, want one whose wording differs from its question")
	}
}
