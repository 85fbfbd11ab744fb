package minutesfile_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An exported file contains every text of a meeting, and importing it elsewhere gives the same record.

// textLog collects the texts of a meeting.
type textLog struct{ texts []string }

func (texts *textLog) newText(what string) *commandv1.Text {
	word := fmt.Sprintf("%s no. %d", what, len(texts.texts)+1)
	texts.texts = append(texts.texts, word)
	return sealedText(word)
}

// anyMeeting holds a random meeting, in which every optional part can be present or missing.
func anyMeeting(t *rapid.T, record *testRecord, texts *textLog) {
	const workspaceID, sessionID, itemID, decisionID = "dsm", "csm:s1", "csm:i1", "csm:s1:d1"

	maybe := func(what string, commands ...func() proto.Message) {
		if rapid.Bool().Draw(t, what) {
			for _, command := range commands {
				record.run(command())
			}
		}
	}

	enrol, seat := &commandv1.EnrolParticipants{Workspace: workspaceID, Initiative: "csm"}, &commandv1.SeatParticipants{Workspace: workspaceID, Session: sessionID}
	var voters []*eventv1.Elector
	for _, id := range []string{"u1", "u2", "p1"} {
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: id, Ref: sealedText(id), Name: texts.newText("name"), Constituency: map[string]string{"u1": "user", "u2": "user", "p1": "professional"}[id]})
		seat.Seats = append(seat.Seats, &eventv1.ParticipantSeated{Participant: id})
		voters = append(voters, &eventv1.Elector{Participant: id, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true, Weight: 1})
	}

	var place *commandv1.Text
	if rapid.Bool().Draw(t, "place") {
		place = texts.newText("place")
	}

	enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: "away", Ref: sealedText("away"), Constituency: "family"})
	record.run(&commandv1.FoundWorkspace{Workspace: workspaceID, Name: texts.newText("department")}, &commandv1.OpenInitiative{Workspace: workspaceID, Initiative: "csm", Title: texts.newText("initiative")}, enrol,
		&commandv1.PrepareSession{Workspace: workspaceID, Session: sessionID, Title: texts.newText("session"), StartsAt: timestamppb.New(opening), Place: place}, &commandv1.OpenSession{Workspace: workspaceID, Session: sessionID}, seat,
		&commandv1.ProposeItem{Workspace: workspaceID, Item: itemID, Title: texts.newText("item"), ProposedBy: "u1"}, &commandv1.SetAgenda{Workspace: workspaceID, Session: sessionID, Items: []string{itemID}})

	maybe("reworded", func() proto.Message {
		return &commandv1.DescribeItem{Workspace: workspaceID, Item: itemID, Title: texts.newText("item"), ProposedBy: "u1"}
	})

	refuse := func() proto.Message {
		return &commandv1.RefuseItem{Workspace: workspaceID, Item: itemID, Reason: texts.newText("because not")}
	}

	admit := func() proto.Message {
		return &commandv1.AdmitItem{Workspace: workspaceID, Item: itemID, Reason: texts.newText("because")}
	}

	admission := rapid.SampledFrom([]string{"never", "admitted", "refused and admitted", "refused at last"}).Draw(t, "judged")
	if admission == "refused and admitted" {
		record.run(refuse())
	}
	if admission == "admitted" || admission == "refused and admitted" {
		record.run(admit())
	}

	if rapid.Bool().Draw(t, "another refused") {
		const refusedID = "csm:i2"
		record.run(&commandv1.ProposeItem{Workspace: workspaceID, Item: refusedID, Title: texts.newText("item"), ProposedBy: "u2"}, &commandv1.DescribeItem{Workspace: workspaceID, Item: refusedID, Title: texts.newText("item"), ProposedBy: "away"},
			&commandv1.RefuseItem{Workspace: workspaceID, Item: refusedID, Reason: texts.newText("because not")})
		maybe("admitted later", func() proto.Message {
			return &commandv1.AdmitItem{Workspace: workspaceID, Item: refusedID, Reason: texts.newText("because")}
		})
	}

	maybe("document", func() proto.Message {
		url := "https://example.org/a_b?c=1&d=2"
		texts.texts = append(texts.texts, url)
		return &commandv1.LinkAttachment{Workspace: workspaceID, Item: itemID, Title: texts.newText("document"), Url: sealedText(url), By: rapid.SampledFrom([]string{"p1", "away"}).Draw(t, "linked by")}
	})

	maybe("contribution", func() proto.Message {
		return &commandv1.RecordContributions{Workspace: workspaceID, Item: itemID, Session: sessionID, Contributions: []*commandv1.Contribution{{By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: texts.newText("contribution")}}}
	})

	record.run(&commandv1.PoseDecision{Workspace: workspaceID, Decision: decisionID, Item: itemID, Question: texts.newText("question")})
	charter := &commandv1.WriteCharter{Workspace: workspaceID, Decision: decisionID, Charter: &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_NONE,
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO, Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}}}}
	if rapid.Bool().Draw(t, "ratified") {
		charter.Charter.Ratification, charter.Ratifier = eventv1.Ratification_RATIFICATION_LEGALITY, texts.newText("ratifier")
	}

	record.run(charter)

	amend := func() proto.Message {
		return &commandv1.AmendProposal{Workspace: workspaceID, Decision: decisionID, Text: texts.newText("text"), Objector: "u2"}
	}

	maybe("amended", amend)
	maybe("amended again", amend)
	record.run(&commandv1.OpenVoting{Workspace: workspaceID, Decision: decisionID, Electors: voters},
		&commandv1.CastBallots{Workspace: workspaceID, Decision: decisionID, Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR}, {Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}},
		&commandv1.CloseVoting{Workspace: workspaceID, Decision: decisionID}, &commandv1.CloseSession{Workspace: workspaceID, Session: sessionID})

	if admission == "refused at last" {
		record.run(refuse())
	}

	corrected := func() proto.Message { return correction(record, texts) }
	maybe("corrected", corrected)
	maybe("corrected again", corrected)

	maybe("explained", func() proto.Message {
		return &commandv1.RecordAct{Workspace: workspaceID, Decision: decisionID, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED, By: "p1"}, Reason: texts.newText("reason")}
	})

	for _, who := range []string{"u1", "u2"} {
		ending := rapid.SampledFrom([]string{"no dispute", "open", "proposed", "declined", "agreed", "taken back"}).Draw(t, "dispute of "+who)
		if ending == "no dispute" {
			continue
		}

		record.run(&commandv1.ContestMinutes{Workspace: workspaceID, Decision: decisionID, By: who, Text: texts.newText("dispute")})
		disputant := &eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}

		settle := func() proto.Message {
			return &commandv1.SettleDispute{Workspace: workspaceID, Decision: decisionID, By: "p1", ContestedBy: who, Text: texts.newText("proposal")}
		}

		decline := func() {
			record.execute(decidertest.Asked(disputant, &commandv1.AnswerSettlement{Workspace: workspaceID, Decision: decisionID, By: who, Text: texts.newText("answer")}))
		}

		maybe("proposed before", settle)
		if rapid.Bool().Draw(t, "declined before") {
			record.run(settle())
			decline()
		}

		if ending != "open" && ending != "taken back" {
			record.run(settle())
		}

		if ending == "agreed" && rapid.Bool().Draw(t, "declined first") {
			decline()
			record.execute(decidertest.Asked(disputant, &commandv1.SettleDispute{Workspace: workspaceID, Decision: decisionID, By: who, Text: texts.newText("answer")}))
			continue
		}

		switch ending {
		case "declined", "agreed":
			record.execute(decidertest.Asked(disputant, &commandv1.AnswerSettlement{Workspace: workspaceID, Decision: decisionID, By: who, Agreed: ending == "agreed", Text: texts.newText("answer")}))
		case "taken back":
			record.execute(decidertest.Asked(disputant, &commandv1.WithdrawDispute{Workspace: workspaceID, Decision: decisionID, By: who, Text: texts.newText("taking back")}))
		}
	}
}

// correction records the decision again unchanged with a reason, as the import of a file would.
func correction(record *testRecord, texts *textLog) proto.Message {
	record.t.Helper()
	f := record.snapshot().File(decrypt)
	c := &commandv1.CorrectDecision{Workspace: "dsm", Decision: "csm:s1:d1", Reason: texts.newText("correction")}
	f.Items[0].Decisions[0].CorrectedBecause = nil

	for _, step := range minutesfile.Steps(f, &minutesfile.Recorded{}, idsAsPseudonyms(f)) {
		if _, key, err := aggregate.TargetOf(step.Command); err == nil && key.Kind == aggregate.Decision {
			c.Steps = append(c.Steps, step.Command)
		}
	}

	seal(c.ProtoReflect())
	return c
}

func TestExportedMeetingImportsAsTheSameRecord(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		record, texts := newTestRecord(t), &textLog{}
		anyMeeting(t, record, texts)
		f, raw := writeAndParse(t, record.snapshot().File(decrypt))
		for _, word := range texts.texts {
			if !strings.Contains(raw, word) {
				t.Fatalf("the export lacks %q\n%s", word, raw)
			}
		}

		elsewhere := importFile(t, f)
		if _, again := writeAndParse(t, elsewhere.snapshot().File(decrypt)); again != raw {
			t.Fatalf("export after an import elsewhere (-want +got):\n%s", decidertest.Differ(strings.Split(raw, "\n"), strings.Split(again, "\n")))
		}
		if diff := decidertest.Differ(record.roles(), elsewhere.roles()); diff != "" {
			t.Fatalf("roles after an import elsewhere (-want +got):\n%s", diff)
		}
	})
}

// A participant who contests the minutes without having been present must appear in the file.
func TestExportIncludesAbsentDisputants(t *testing.T) {
	t.Parallel()
	record := typicalSession(t)
	record.run(&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "away", Ref: sealedText("away"), Constituency: "family"}}},
		&commandv1.ContestMinutes{Workspace: "dsm", Decision: "csm:s1:d1", By: "away", Text: sealedText("nobody told us")})

	f, _ := writeAndParse(t, record.snapshot().File(decrypt))
	if disputant := f.Participants[len(f.Participants)-1]; disputant.ID != "away" || !disputant.Absent || f.Items[0].Decisions[0].Disputes[0].By != "away" {
		t.Errorf("export = %+v, want the absent disputant as its last participant", f)
	}
}

// An additional reason in a file explains the correction that the file makes.
func TestImportRecordsReasonsOfCorrections(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	f, _ := writeAndParse(t, record.snapshot().File(decrypt))
	d := &f.Items[0].Decisions[0]
	d.CorrectedBecause = []string{"a slip of the pen"}

	checkNoSteps(t, "a reason without a change", f, record.snapshot().Recorded(decrypt))

	d.Question = "A bus?"
	for _, texts := range minutesfile.Steps(f, record.snapshot().Recorded(decrypt), idsAsPseudonyms(f)) {
		seal(texts.Command.ProtoReflect())
		record.execute(texts.Command)
	}

	again, _ := writeAndParse(t, record.snapshot().File(decrypt))
	if got := again.Items[0].Decisions[0]; got.Question != "A bus?" || len(got.CorrectedBecause) != 1 || got.CorrectedBecause[0] != "a slip of the pen" {
		t.Errorf("corrected decision = %+v, want the new question and one reason", got)
	}
	checkNoSteps(t, "a second import", f, record.snapshot().Recorded(decrypt))
}

// Minutes from before a department changed its region must not move the change to their own day.
func TestOldMinutesKeepTheRegionOfTheirDay(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	record.run(&commandv1.DescribeWorkspace{Workspace: "dsm", Region: "Umbria"}) // after the session
	f, _ := writeAndParse(t, record.snapshot().File(decrypt))
	f.Department.Name, f.Department.Region = "Another name", ""

	described := minutesfile.Steps(f, record.recorded(), idsAsPseudonyms(f))[0].Command.GetDescribeWorkspace()
	if described == nil || described.Region != "" {
		t.Errorf("first step = %v, want a new name without a region, as on the day of the session", described)
	}
}
