package privacy

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages/minutes"
)

// The tests of what the group itself reads of refused and erased names, and of erased texts (docs/rules/notes.md).

const refusing = "Ottavia Ferrandi"

func refuseName(workspace, group, participant string) *commandv1.StateConsents {
	return &commandv1.StateConsents{
		Workspace: workspace, Initiative: group, Participant: participant,
		Consents: []*eventv1.ConsentStated{{Participant: participant, Consent: "name_in_minutes"}},
	}
}

var (
	// notPassedOn matches the forms beside the minutes, and the file that can be imported.
	notPassedOn = regexp.MustCompile(`(/letterhead|/send|/approval|\.json)$`)
	// pageFrame matches the navigation of a page, which is not printed.
	pageFrame    = regexp.MustCompile(`(?s)<header class="top">.*?</header>|<nav .*?</nav>`)
	wholeMinutes = regexp.MustCompile(`/minutes(/large|(-only)?\.\w+)?$`)
	// plainText undoes the escapes of Markdown and ODT.
	plainText = strings.NewReplacer(`\`, "", "<text:s/>", " ")
)

// readMinutes returns every page and file of the minutes that a group passes on.
func readMinutes(server *NodeServer, client *http.Client, workspace string, sessions ...string) map[string]string {
	sources := map[string]string{}
	for _, route := range minutes.Routes {
		if notPassedOn.MatchString(route.Path) {
			continue
		}

		for _, path := range PathsFor(route.Path, map[string][]string{"workspace": {workspace}, "session": sessions}) {
			sources[path] = plainText.Replace(pageFrame.ReplaceAllString(server.Read(client, "en", http.MethodGet, path, ""), ""))
			if route.Kind == site.FileRoute && !strings.HasPrefix(sources[path], statusOK) {
				server.T.Errorf("GET %s = %.200s, want the file", path, sources[path])
			}
		}
	}
	return sources
}

func TestMinutesHideRefusedAndErasedNamesEverywhere(t *testing.T) {
	t.Parallel()

	group := prepareGroup(t)
	options, later := group.options, group.options.Clock().Add(time.Minute)
	options.Clock = func() time.Time { return later }
	record := &namingRecord{
		exchangeServer: startFromCopy(t, options), names: []string{consenting, refusing, former, renamed, erased, erasedTwin},
		idOf: map[string]string{}, filled: map[protoreflect.FullName]bool{},
		candidates: []string{consenting, erased},
	}
	record.group = group

	// One member refuses before the texts are written, and one afterwards.
	record.enrol(exchangeGroup, refusing)
	record.as(record.idOf[refusing], refuseName(exchangeWorkspace, exchangeGroup, record.idOf[refusing]))
	record.prepareMeeting()
	record.talk()
	record.ask()
	record.decide()
	record.voteOnPassage()
	record.shareDocuments()
	record.handOutLinks()
	record.endOtherGroup()
	record.send("facilitator",
		&commandv1.AnswerConfirmation{Decision: exchangeDecisions[0], Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO},
		&commandv1.CloseSession{Session: exchangeSession},
		&commandv1.CorrectAttendance{Session: exchangeSession, Present: []string{record.idOf[consenting]}},
	)
	record.correct()
	record.as(record.idOf[former], refuseName(exchangeWorkspace, exchangeGroup, record.idOf[former]))
	record.changeMembers()
	record.expectAllTextFieldsFilled()

	for _, reader := range []string{"member", "facilitator"} {
		sources := readMinutes(record.NodeServer, group.readers[reader], exchangeWorkspace, exchangeSession, "casa:prima")
		ExpectHidden(t, "the minutes of the "+reader, sources, AnyWordOf(refusing, former, erased, erasedTwin))
		for path, text := range sources {
			if want := " per " + consenting + ", someone, someone"; wholeMinutes.MatchString(path) && !strings.Contains(text, want) {
				t.Errorf("%s, %s: no text has %q", reader, path, want)
			}
		}
	}

	parameters := group.parameters()
	parameters["jointdocument"] = []string{jointDocument}
	room := record.ReadEverything(group.readers["facilitator"], "en", parameters)
	ExpectHidden(t, "the room", room, AnyWordOf(erased, erasedTwin), inOtherTexts+" per "+consenting+", "+refusing)
	record.expectDownloadsFitTheirReaders(parameters)
}

// erase returns once the record has the erasure.
func (r *wordingRecord) erase(participant string) {
	r.T.Helper()
	MustCallAs[apiv1.ForgetPersonResponse](r.operator,
		&apiv1.ForgetPersonRequest{Workspace: DSM, Initiative: Orari, Participant: participant, Reason: "Lo chiede", AtOnce: true})
	Until(r.T, "the person is erased", func() bool {
		group := MustCallAs[apiv1.InitiativeView](r.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari})
		return FindParticipant(group, participant).Forgotten
	})
}

func (r *wordingRecord) room(session string) *apiv1.SessionView {
	return MustCallAs[apiv1.SessionView](r.operator,
		&apiv1.GetSessionRequest{Workspace: DSM, Session: session})
}

func (r *wordingRecord) page(path string) string {
	return r.Read(r.operator.Client, "en", http.MethodGet, path, "")
}

func TestErasedNameLeavesOptionsAndMinutesFile(t *testing.T) {
	t.Parallel()
	const said = "Ottavia Ferrandi and Annetta Zorzelli are back on the ward"
	r := openWordingRecord(t, "Riunione", "Notizie")
	nives := r.operator.AddByName("Nives", "user")
	ottavia, annetta := r.operator.AddByName(refusing, "user"), r.operator.AddByName("Annetta Zorzelli", "user")
	r.operator.SendAll(
		refuseName(DSM, Orari, ottavia),
		&commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: nives,
			Consents: []*eventv1.ConsentStated{{Participant: nives, Consent: "words_in_minutes", Given: true}}},
		&commandv1.SeatParticipants{
			Workspace: DSM, Session: wordingSession, Seats: []*eventv1.ParticipantSeated{{Participant: nives}},
		},
		&commandv1.RecordContributions{
			Workspace: DSM, Item: wordingItem, Session: wordingSession,
			Contributions: []*commandv1.Contribution{
				{By: nives, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: ClearText(said)},
			},
		},
		&commandv1.PoseDecision{Workspace: DSM, Decision: firstOutcome, Item: wordingItem, Question: ClearText("Chi?")},
		&commandv1.WriteCharter{
			Workspace: DSM, Decision: firstOutcome,
			Charter: &eventv1.Charter{
				Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_ONE},
				Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
			},
			Options: []*commandv1.Option{{Id: "a", Title: ClearText("Annetta Zorzelli")}, {Id: "b", Title: ClearText(refusing)}},
		},
		&commandv1.OpenVoting{Workspace: DSM, Decision: firstOutcome},
		&commandv1.CastBallots{Workspace: DSM, Decision: firstOutcome, Ballots: []*eventv1.BallotCast{{
			Participant: nives, Selection: &eventv1.Selection{Marks: []*eventv1.Mark{{Option: "a", Number: 1}}},
		}}},
		&commandv1.CloseVoting{Workspace: DSM, Decision: firstOutcome},
		&commandv1.LinkAttachment{
			Workspace: DSM, Item: wordingItem, Title: ClearText("Il blog di Annetta"), Url: ClearText("https://annetta.example.org"),
		},
		closeWordingSession,
		// Her former name must go with her.
		&commandv1.NameParticipant{Workspace: DSM, Initiative: Orari, Participant: annetta, Name: ClearText("Nuvola")},
	)
	olderFile := r.minutesFile()
	ExpectTexts(t, "the file before the erasure", olderFile, said, `"Annetta Zorzelli"`, "annetta.example.org")
	r.erase(annetta)
	r.operator.AddByName("Annetta Zorzelli", "user") // she returns as a new person

	item := r.room(wordingSession).Items[0]
	if got, want := item.Contributions[0].Text, "Ottavia Ferrandi and […] are back on the ward"; got != want {
		t.Errorf("the room reads %q, want %q", got, want)
	}
	if options := item.Decisions[0].Options; options[0].Title != "[…]" || options[1].Title != refusing {
		t.Errorf("options = %v, want a gap, and the candidate who only refuses her name in the minutes", options)
	}
	ExpectTexts(t, "the minutes", r.page("/w/"+DSM+"/s/"+wordingSession+"/minutes/annex"),
		"Someone and someone are back on the ward")

	file := r.minutesFile()
	ExpectHidden(t, "a member", map[string]string{"the minutes file": file}, AnyWordOf("Annetta Zorzelli"),
		"Ottavia Ferrandi and […] are back on the ward")
	for name, imported := range map[string]string{"the file": file, "the older file": olderFile} {
		receipt := MustCallAs[commandv1.Receipt](r.operator, &apiv1.ImportMinutesRequest{File: []byte(imported)})
		if receipt.Commits != 0 {
			t.Errorf("importing %s recorded %d commits, want none", name, receipt.Commits)
		}
	}
}

func TestRefusedNameLeavesAMergedSeatToo(t *testing.T) {
	t.Parallel()
	r := openWordingRecord(t, "Riunione", "Notizie")
	first, second := r.operator.AddByName("Mafalda Corvi", "user"), r.operator.AddByName("Mafi Corvi", "user")
	r.operator.SendAll(
		&commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: second, Consents: []*eventv1.ConsentStated{
			{Participant: second, Consent: "name_in_minutes", Given: true},
		}},
		&commandv1.SeatParticipants{Workspace: DSM, Session: wordingSession, Seats: []*eventv1.ParticipantSeated{{Participant: second}}},
		agreeOn(firstOutcome, "Si apre il sabato, con Mafi Corvi"),
		closeWordingSession,
	)
	r.approveMinutes()

	MustCallAs[apiv1.MergeSeatsResponse](r.operator,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: second, With: first})
	r.operator.SendAll(&commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: first, Consents: []*eventv1.ConsentStated{
		{Participant: first, Consent: "name_in_minutes", Given: true},
	}})
	present, _, _ := strings.Cut(r.page("/w/"+DSM+"/s/"+wordingSession+"/minutes"), "Si apre il sabato")
	ExpectTexts(t, "those present", present, "Corvi")

	r.operator.SendAll(refuseName(DSM, Orari, first))
	sources := readMinutes(r.NodeServer, r.operator.Client, DSM, wordingSession)
	ExpectHidden(t, "the minutes", sources, AnyWordOf("Mafi Corvi"), "Si apre il sabato")
}

func TestRefusedWordsLeaveAMergedSeatToo(t *testing.T) {
	t.Parallel()
	const said = "Ero in reparto"
	for name, isApproved := range map[string]bool{"draft": false, "merged after the approval": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := openWordingRecord(t, "Riunione", "Notizie")
			first, second := r.operator.AddByName("Mafalda Corvi", "user"), r.operator.AddByName("Mafi Corvi", "user")
			answer := func(seat string, given bool) *commandv1.StateConsents {
				return &commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: seat, Consents: []*eventv1.ConsentStated{
					{Participant: seat, Consent: "name_in_minutes", Given: given},
					{Participant: seat, Consent: "words_in_minutes", Given: given},
				}}
			}
			r.operator.SendAll(
				answer(first, true), answer(second, true),
				&commandv1.SeatParticipants{Workspace: DSM, Session: wordingSession, Seats: []*eventv1.ParticipantSeated{{Participant: second}}},
				&commandv1.RecordContributions{Workspace: DSM, Item: wordingItem, Session: wordingSession, Contributions: []*commandv1.Contribution{
					{By: second, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: ClearText(said)},
				}},
				closeWordingSession,
			)
			if isApproved {
				r.approveMinutes()
			}
			MustCallAs[apiv1.MergeSeatsResponse](r.operator,
				&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: second, With: first})

			const annex = "/w/" + DSM + "/s/" + wordingSession + "/minutes/annex"
			const file = "/v1/workspaces/" + DSM + "/sessions/" + wordingSession + "/minutes.json"
			expect := func(texts ...string) {
				for _, path := range []string{annex, file} {
					ExpectTexts(t, path, r.page(path), texts...)
				}
			}
			expect("Corvi", said)
			r.operator.SendAll(answer(first, false))
			expect("Notizie", "!Corvi", "!"+said)
			ExpectTexts(t, "the room", r.room(wordingSession).String(), "Notizie", "!"+said)
		})
	}
}

func TestErasingAMergedSeatNeitherMakesNorEndsARefusal(t *testing.T) {
	t.Parallel()
	for want, allowsWords := range map[string]bool{"porta le chiavi": true, "!porta le chiavi": false} {
		r := openWordingRecord(t, "Riunione", "Notizie")
		first, second := r.operator.AddByName("Mafalda Corvi", "user"), r.operator.AddByName("Mafi Corvi", "user")
		r.operator.SendAll(
			&commandv1.TakeNotes{Workspace: DSM, Session: wordingSession, Item: wordingItem, Edits: []*commandv1.ParagraphEdit{
				{Paragraph: "a", Text: ClearText("Mafi porta le chiavi.")},
			}},
			&commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: first, Consents: []*eventv1.ConsentStated{
				{Participant: first, Consent: "words_in_minutes", Given: allowsWords},
			}},
			closeWordingSession,
		)
		r.approveMinutes()
		MustCallAs[apiv1.MergeSeatsResponse](r.operator,
			&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: second, With: first})
		r.erase(second)

		file := r.page("/v1/workspaces/" + DSM + "/sessions/" + wordingSession + "/minutes.json")
		ExpectTexts(t, "the minutes file", file, want, "!Mafi")
	}
}

func (r *wordingRecord) approveMinutes() {
	const next = Orari + ":dopo"
	r.operator.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: next, Kind: eventv1.SessionKind_SESSION_KIND_MEETING},
		&commandv1.OpenSession{Workspace: DSM, Session: next},
		&commandv1.AdoptMinutes{Workspace: DSM, Session: wordingSession, InSession: next, Read: decidertest.LatestMinutes()},
		&commandv1.CloseSession{Workspace: DSM, Session: next},
	)
}

func TestNewcomerChangesNoApprovedContribution(t *testing.T) {
	t.Parallel()
	const said = "Massimo 50 euro a testa"
	r := openWordingRecord(t, "Riunione", "Notizie")
	r.operator.SendAll(
		&commandv1.StateConsents{Workspace: DSM, Initiative: Orari, Participant: r.people[0], Consents: []*eventv1.ConsentStated{
			{Participant: r.people[0], Consent: "words_in_minutes", Given: true},
		}},
		&commandv1.RecordContributions{Workspace: DSM, Item: wordingItem, Session: wordingSession, Contributions: []*commandv1.Contribution{
			{By: r.people[0], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: ClearText(said)},
		}},
		closeWordingSession,
	)
	r.approveMinutes()

	r.operator.AddByName("Massimo Verdi", "user")
	ExpectTexts(t, "the minutes", r.page("/w/"+DSM+"/s/"+wordingSession+"/minutes/annex"), said)
}

func TestRefusedNameStaysHiddenWhenSheReturns(t *testing.T) {
	t.Parallel()
	r := openWordingRecord(t, "Riunione", "Notizie")
	r.operator.SendAll(agreeOn(firstOutcome, "Si va a trovare Ottavia"), closeWordingSession)
	ottavia := r.operator.AddByName(refusing, "user")
	r.operator.SendAll(refuseName(DSM, Orari, ottavia))
	r.approveMinutes()

	r.operator.SendAll(
		&commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: ottavia, Reason: ClearText("Trasloco")},
		&commandv1.ResumeMembership{Workspace: DSM, Initiative: Orari, Participant: ottavia},
	)
	sources := readMinutes(r.NodeServer, r.operator.Client, DSM, wordingSession)
	ExpectHidden(t, "the minutes", sources, AnyWordOf(refusing), "Si va a trovare")
}

func TestPassageWithErasedNameCanBeRevised(t *testing.T) {
	t.Parallel()
	const document = Orari + ":testo"
	r := openWordingRecord(t, "Riunione", "Notizie")
	annetta := r.operator.AddByName("Annetta Zorzelli", "user")
	revise := func(text string, replaces ...uint32) {
		r.operator.SendAll(&commandv1.WritePassage{
			Workspace: DSM, Jointdocument: document, By: r.people[0], Text: ClearText(text),
			Passage: uint32(len(replaces)), Replaces: replaces,
		})
	}
	expect := func(want string) {
		t.Helper()
		list := MustCallAs[apiv1.ListJointDocumentsResponse](r.operator, &apiv1.ListJointDocumentsRequest{
			Workspace: DSM, Jointdocument: document, HistoryOf: 1,
		})
		history := list.Documents[0].History
		if got := history[len(history)-1].Text.Text; got != want {
			t.Errorf("passage = %q, want %q", got, want)
		}
	}

	r.operator.SendAll(&commandv1.CreateJointDocument{Workspace: DSM, Jointdocument: document, Title: ClearText("Carta")})
	revise("Annetta Zorzelli zappa l’orto ogni sabato mattina.")
	revise("Annetta Zorzelli cura l’orto ogni sabato mattina.", 1)
	r.erase(annetta)
	expect("[…] cura l’orto ogni sabato mattina.")

	revise("[…] cura l’orto ogni sabato sera.", 2)
	expect("[…] cura l’orto ogni sabato sera.")
}

func TestErasedTextsLeaveTheirMark(t *testing.T) {
	t.Parallel()
	const next, ownItem, mark = Orari + ":next", Orari + ":chiavi", "[Text erased]"
	r := openWordingRecord(t, "Riunione", "Laboratorio")
	annetta := r.operator.AddByName("Annetta Zorzelli", "user")
	task := func(item, decision string) *commandv1.TakeTask {
		return &commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Participant: annetta, Session: wordingSession, Item: item, Decision: decision,
			Text: ClearText("zzold"),
		}
	}
	r.operator.SendAll(
		&commandv1.ProposeItem{Workspace: DSM, Item: ownItem, Title: ClearText("Chiavi")},
		&commandv1.SetAgenda{Workspace: DSM, Session: wordingSession, Items: []string{ownItem}, Append: true},
		agreeOn(firstOutcome, "Si apre il sabato"),
		&commandv1.SeatParticipants{Workspace: DSM, Session: wordingSession, Seats: []*eventv1.ParticipantSeated{{Participant: annetta}}},
		&commandv1.RecordContributions{Workspace: DSM, Item: wordingItem, Session: wordingSession, Contributions: []*commandv1.Contribution{
			{By: annetta, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: ClearText("zzold")},
		}},
		task(wordingItem, ""), task(wordingItem, firstOutcome), task(ownItem, ""), task(ownItem, ""),
		&commandv1.EndTask{Workspace: DSM, Initiative: Orari, Number: 4, End: eventv1.TaskEnd_TASK_END_DROPPED},
		closeWordingSession,
		&commandv1.PrepareSession{Workspace: DSM, Session: next, Kind: eventv1.SessionKind_SESSION_KIND_MEETING},
		&commandv1.OpenSession{Workspace: DSM, Session: next},
		&commandv1.ReviewTask{
			Workspace: DSM, Initiative: Orari, Number: 1, InSession: next, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE,
		},
		&commandv1.AdoptMinutes{Workspace: DSM, Session: wordingSession, InSession: next, Read: decidertest.LatestMinutes()},
		&commandv1.CloseSession{Workspace: DSM, Session: next},
	)
	if r.room(wordingSession).Session.Approval.GetApprovedAt() == nil {
		t.Fatal("the first minutes are not approved")
	}
	r.erase(annetta)
	Until(t, "the API has no text", func() bool { return r.room(wordingSession).Tasks[0].Text == "" })

	if tasks := r.room(wordingSession).Tasks; !tasks[0].Erased || tasks[3].Erased {
		t.Errorf("tasks = %v, want a mark for the first, and none for the one that the meeting dropped", tasks)
	}

	// The task that the meeting itself dropped never stood in the minutes.
	for session, want := range map[string]int{wordingSession: 3, next: 1} {
		sources := readMinutes(r.NodeServer, r.operator.Client, DSM, session)
		ExpectHidden(t, "the minutes", sources, regexp.MustCompile(`zzold|\[erased\]|Unfinished items`))
		for path, text := range sources {
			if got := strings.Count(text, mark); wholeMinutes.MatchString(path) && got != want {
				t.Errorf("%s has %d marks, want %d", path, got, want)
			}
		}
	}

	ExpectTexts(t, "her contribution", r.page("/w/"+DSM+"/s/"+wordingSession+"/minutes"), "Words erased.")
	for _, path := range []string{"/i/" + Orari + "/tasks?ended", "/i/" + Orari + "/tasks/2", "/d/" + firstOutcome} {
		ExpectTexts(t, path, r.page("/w/"+DSM+path), mark)
	}
}
