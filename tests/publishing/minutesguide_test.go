package publishing

import (
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

const march, april = "2026-03-05", "2026-04-09"

// guideMinutes returns the guide's minutes file with some replacements.
func guideMinutes(t *testing.T, oldNew ...string) []byte {
	return []byte(strings.NewReplacer(oldNew...).Replace(guideBlocks(t, "minutes.md", "yaml")[0].code))
}

// withDecisionKeys replaces the charter of a file with one of the guide's later examples.
func withDecisionKeys(t *testing.T, file []byte, example int) []byte {
	keys := strings.ReplaceAll(guideBlocks(t, "minutes.md", "yaml")[example].code, "\n", "\n      ")
	return regexp.MustCompile(`charter: .*`).ReplaceAllLiteral(file, []byte(keys))
}

func (s guideShell) save(day string, file []byte) {
	WriteFile(s.t, filepath.Join(s.dir, day+".yaml"), file)
}

func (s guideShell) importYear(texts ...string) {
	s.t.Helper()
	printed := s.run(guideBlock{code: guideLine(s.t, "minutes.md", "./tavolo import") + "\n"})
	ExpectTexts(s.t, "the import", printed, texts...)
}

func TestMinutesGuide_RunsAlsoForASecondMeeting(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	shell := shellBeside(t, server)
	shell.save(march, guideMinutes(t))
	shell.run(append(guideBlocks(t, "api.md", "sh")[:1], guideBlocks(t, "minutes.md", "sh")...)...)
	ExpectTexts(t, "the audit", string(ReadFile(t, filepath.Join(shell.dir, "roles.txt"))), "agreed")

	aprilFile := guideMinutes(t, march, april, "Our weekends", "The next trip")
	shell.save(april, withDecisionKeys(t, aprilFile, 2))
	shell.importYear("1 meeting recorded, 0 corrected, 1 unchanged", "!another title")

	shell.save(march, guideMinutes(t, "Saturdays", "Sundays"))
	shell.importYear("0 meetings recorded, 1 corrected, 1 unchanged")
	shell.importYear("0 corrected, 2 unchanged")

	operator := server.Operator()
	operator.ExpectPage("/w/"+DSM+"/s/g1:"+march+"/minutes", nil, http.StatusOK, "Our weekends", "Sundays", "!The next trip",
		"!Next meeting")
}

func TestExampleMinutes_ImportTwiceWithoutChange(t *testing.T) {
	t.Parallel()

	files, _ := filepath.Glob("../../examples/*.yaml")
	args := append([]string{"import", "--data", filepath.Join(t.TempDir(), "data"), exampleWithSources}, files...)
	ExpectTexts(t, "the import", ExpectCommand(t, 0, "3 meetings recorded", args...), "!another title")
	ExpectCommand(t, 0, "0 corrected, 3 unchanged", args...)
}

// A refusal would advise another id, and so make the author record the meeting twice.
func TestFileSentTwiceAtOnce_IsRecordedOnce(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	for _, day := range []string{march, april, "2026-05-07"} {
		request := &apiv1.ImportMinutesRequest{File: guideMinutes(t, march, day)}
		var codes [2]string
		var receipts [2]commandv1.Receipt
		var senders sync.WaitGroup
		for i := range receipts {
			operator := server.Operator()
			senders.Go(func() { codes[i] = operator.Call(request, &receipts[i]) })
		}
		senders.Wait()

		if codes != [2]string{} || (receipts[0].Commits == 0) == (receipts[1].Commits == 0) {
			t.Errorf("%s: refusals %q, %d and %d commits; want none, and commits of only one import",
				day, codes, receipts[0].Commits, receipts[1].Commits)
		}
	}
}

func TestReusedItemID_IsRefused(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	shell, operator := shellBeside(t, server), server.Operator()
	file := func(day, id, title string) []byte {
		return guideMinutes(t, march+"-i1", id, march, day, "title: Our weekends", "title: "+title)
	}

	shell.save(march, file(march, "1", "Walks"))
	shell.save(april, file(april, "1", "Lunch"))
	printed := shell.run(guideBlock{code: "./tavolo import 2026-*.yaml || echo status $?\n"})
	ExpectTexts(t, "the import", printed, april+".yaml:9:5 items[0].id", "another title", "status 2")

	shell.save(april, file(april, "2", "Lunch"))
	shell.importYear("2 meetings recorded")

	third := &apiv1.ImportMinutesRequest{Name: "m.yaml", File: file("2026-05-07", "1", "Bus")}
	if code := operator.Call(third, &commandv1.Receipt{}); code != "minutes/refused" {
		t.Errorf("a third meeting with the id gives %q, want a refusal", code)
	}
}

func TestMinutesGuide_RecordsAnAnsweredRequest(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	shell := shellBeside(t, server)
	shell.save(march, withDecisionKeys(t, guideMinutes(t), 1))

	shell.importYear("1 meeting recorded")
	shell.importYear("0 corrected, 1 unchanged")
	server.Operator().ExpectPage("/w/"+DSM+"/d/g1:"+march+":d1", nil, http.StatusOK, "Accepted", "Consultative")
}

func TestImportWithoutEnd_IsPastAndCanBeEnded(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	operator, meeting := server.Operator(), "g1:"+march
	request := &apiv1.ImportMinutesRequest{Name: "m.yaml", File: guideMinutes(t, ", closed_at: "+march, "")}
	receipt := MustCallAs[commandv1.Receipt](operator, request)

	summary := func() *apiv1.SessionSummary {
		request := &apiv1.GetSessionRequest{Workspace: DSM, Session: meeting, AtLeastSequence: receipt.Sequence}
		return MustCallAs[apiv1.SessionView](operator, request).Session
	}
	if got := summary(); got.Phase != apiv1.SessionPhase_SESSION_PHASE_CLOSED || got.ClosedAt != nil || got.Forgotten {
		t.Errorf("the meeting = %v, want it closed without an end", got)
	}
	for selection, want := range map[apiv1.MeetingSelection]int{
		apiv1.MeetingSelection_MEETING_SELECTION_AHEAD: 0, apiv1.MeetingSelection_MEETING_SELECTION_HELD: 1,
		apiv1.MeetingSelection_MEETING_SELECTION_UNSPECIFIED: 1,
	} {
		list := &apiv1.ListGroupMeetingsRequest{Workspace: DSM, Initiative: "g1", Selection: selection}
		if got := len(MustCallAs[apiv1.ListGroupMeetingsResponse](operator, list).Meetings); got != want {
			t.Errorf("%v has %d meetings, want %d", selection, got, want)
		}
	}
	if again := MustCallAs[commandv1.Receipt](operator, request); again.Commits != 0 || again.Sequence != receipt.Sequence {
		t.Errorf("the second receipt = %v, want the log to stay at %d", again, receipt.Sequence)
	}

	operator.ExpectPage("/w/"+DSM+"/s/"+meeting+"/minutes", nil, http.StatusOK, "These minutes state no end")
	change := "/w/" + DSM + "/s/" + meeting + "/change"
	operator.ExpectPage(change, nil, http.StatusOK, "These minutes state no end")
	operator.ExpectPage(change, url.Values{"do": {"state-end"}, "command": {NewID()}}, http.StatusOK)
	receipt.Sequence++
	if got := summary(); !got.ClosedAt.AsTime().Equal(got.OpenedAt.AsTime()) || got.Approval == nil {
		t.Errorf("the meeting = %v, want a draft that ends on its own day", got)
	}
}

func TestImportWithoutEnd_GetsNothingFromToday(t *testing.T) {
	t.Parallel()

	operator := StartServer(t, node.Options{}).Operator()
	MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{Name: "m.yaml", File: guideMinutes(t, ", closed_at: "+march, "")})
	receipt := MustCallAs[commandv1.Receipt](operator, &commandv1.ProposeItem{Workspace: DSM, Item: "g1:today", Title: ClearText("A trip")})

	view := MustCallAs[apiv1.SessionView](operator,
		&apiv1.GetSessionRequest{Workspace: DSM, Session: "g1:" + march, AtLeastSequence: receipt.Sequence})
	ExpectTexts(t, "the past meeting", view.String(), "!A trip")
}

func TestImport_MakesAnEarlierGuestAFormerMember(t *testing.T) {
	t.Parallel()

	const list = "participants:\n"
	operator := StartServer(t, node.Options{}).Operator()
	MustCallAs[commandv1.Receipt](operator,
		&apiv1.ImportMinutesRequest{Name: "m.yaml", File: guideMinutes(t, list, list+"  - {id: alba, guest: true}\n")})
	receipt := MustCallAs[commandv1.Receipt](operator, &apiv1.ImportMinutesRequest{
		Name: "m.yaml", File: guideMinutes(t, march, april, list, list+"  - {id: alba}\n"), FormerMembers: []string{"alba", "u1"},
	})

	group := MustCallAs[apiv1.InitiativeView](operator,
		&apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: "g1", AtLeastSequence: receipt.Sequence})
	var former []string
	for _, member := range group.Participants {
		if member.MembershipEnd != nil {
			former = append(former, member.Ref)
		}
	}
	if strings.Join(former, " ") != "alba" {
		t.Errorf("former members = %v, want only alba", former)
	}
}

func TestWhy_SaysThatAMemberWasAbsent(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	shell := shellBeside(t, server)
	shell.save(march, guideMinutes(t, "participants:\n", "participants:\n  - {id: u2, constituency: user, present: false}\n"))
	shell.importYear("1 meeting recorded")

	const sentence = "This person was not at the meeting."
	printed := shell.run(guideBlock{code: "./tavolo why d1 u2\n"})
	ExpectTexts(t, "the command", printed, "Was not at the meeting.", "!the rule", "!would have been decisive")

	_, why := server.Get(server.OperatorToken(), "/v1/workspaces/"+DSM+"/decisions/g1:"+march+":d1/why/u2", "Accept-Language", "en")
	ExpectTexts(t, "the API", string(why), sentence, "being_present", "!binding_vote")
}
