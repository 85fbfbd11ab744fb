package minutes_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/minutes"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An exported file contains every text of a meeting, and importing it elsewhere gives the same record.

// spoken collects the texts of a meeting.
type spoken struct{ words []string }

func (s *spoken) say(what string) *commandv1.Text {
	word := fmt.Sprintf("%s no. %d", what, len(s.words)+1)
	s.words = append(s.words, word)
	return text(word)
}

// anyMeeting holds a random meeting, in which every optional part can be present or missing.
func anyMeeting(t *rapid.T, h *held, s *spoken) {
	const ws, in, it, d = "dsm", "csm:s1", "csm:i1", "csm:s1:d1"

	may := func(what string, then ...func() proto.Message) {
		if rapid.Bool().Draw(t, what) {
			for _, do := range then {
				h.asked(do())
			}
		}
	}

	enrol, seat := &commandv1.EnrolParticipants{Workspace: ws, Initiative: "csm"}, &commandv1.SeatParticipants{Workspace: ws, Session: in}
	var voters []*eventv1.Elector
	for _, id := range []string{"u1", "u2", "p1"} {
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: id, Ref: text(id), Name: s.say("name"), Constituency: map[string]string{"u1": "user", "u2": "user", "p1": "professional"}[id]})
		seat.Seats = append(seat.Seats, &eventv1.ParticipantSeated{Participant: id})
		voters = append(voters, &eventv1.Elector{Participant: id, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true, Weight: 1})
	}

	var place *commandv1.Text
	if rapid.Bool().Draw(t, "place") {
		place = s.say("place")
	}

	enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: "away", Ref: text("away"), Constituency: "family"})
	h.asked(&commandv1.FoundWorkspace{Workspace: ws, Name: s.say("department")}, &commandv1.OpenInitiative{Workspace: ws, Initiative: "csm", Title: s.say("initiative")}, enrol,
		&commandv1.PrepareSession{Workspace: ws, Session: in, Title: s.say("session"), StartsAt: timestamppb.New(opening), Place: place}, &commandv1.OpenSession{Workspace: ws, Session: in}, seat,
		&commandv1.ProposeItem{Workspace: ws, Item: it, Title: s.say("item"), ProposedBy: "u1"}, &commandv1.SetAgenda{Workspace: ws, Session: in, Items: []string{it}})

	may("reworded", func() proto.Message {
		return &commandv1.DescribeItem{Workspace: ws, Item: it, Title: s.say("item"), ProposedBy: "u1"}
	})

	refuse := func() proto.Message {
		return &commandv1.RefuseItem{Workspace: ws, Item: it, Reason: s.say("because not")}
	}

	admit := func() proto.Message {
		return &commandv1.AdmitItem{Workspace: ws, Item: it, Reason: s.say("because")}
	}

	judged := rapid.SampledFrom([]string{"never", "admitted", "refused and admitted", "refused at last"}).Draw(t, "judged")
	if judged == "refused and admitted" {
		h.asked(refuse())
	}
	if judged == "admitted" || judged == "refused and admitted" {
		h.asked(admit())
	}

	if rapid.Bool().Draw(t, "another refused") {
		const kept = "csm:i2"
		h.asked(&commandv1.ProposeItem{Workspace: ws, Item: kept, Title: s.say("item"), ProposedBy: "u2"}, &commandv1.DescribeItem{Workspace: ws, Item: kept, Title: s.say("item"), ProposedBy: "away"},
			&commandv1.RefuseItem{Workspace: ws, Item: kept, Reason: s.say("because not")})
		may("admitted later", func() proto.Message {
			return &commandv1.AdmitItem{Workspace: ws, Item: kept, Reason: s.say("because")}
		})
	}

	may("document", func() proto.Message {
		url := "https://example.org/a_b?c=1&d=2"
		s.words = append(s.words, url)
		return &commandv1.LinkAttachment{Workspace: ws, Item: it, Title: s.say("document"), Url: text(url), By: rapid.SampledFrom([]string{"p1", "away"}).Draw(t, "linked by")}
	})

	may("contribution", func() proto.Message {
		return &commandv1.RecordContributions{Workspace: ws, Item: it, Session: in, Contributions: []*commandv1.Contribution{{By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL, Text: s.say("contribution")}}}
	})

	h.asked(&commandv1.PoseDecision{Workspace: ws, Decision: d, Item: it, Question: s.say("question")})
	charter := &commandv1.WriteCharter{Workspace: ws, Decision: d, Charter: &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_NONE,
		Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO, Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}}}}
	if rapid.Bool().Draw(t, "ratified") {
		charter.Charter.Ratification, charter.Ratifier = eventv1.Ratification_RATIFICATION_LEGALITY, s.say("ratifier")
	}

	h.asked(charter)

	amend := func() proto.Message {
		return &commandv1.AmendProposal{Workspace: ws, Decision: d, Text: s.say("text"), Objector: "u2"}
	}

	may("amended", amend)
	may("amended again", amend)
	h.asked(&commandv1.OpenVoting{Workspace: ws, Decision: d, Electors: voters},
		&commandv1.CastBallots{Workspace: ws, Decision: d, Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR}, {Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}},
		&commandv1.CloseVoting{Workspace: ws, Decision: d}, &commandv1.CloseSession{Workspace: ws, Session: in})

	if judged == "refused at last" {
		h.asked(refuse())
	}

	corrected := func() proto.Message { return correction(h, s) }
	may("corrected", corrected)
	may("corrected again", corrected)

	may("explained", func() proto.Message {
		return &commandv1.RecordAct{Workspace: ws, Decision: d, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED, By: "p1"}, Reason: s.say("reason")}
	})

	for _, who := range []string{"u1", "u2"} {
		how := rapid.SampledFrom([]string{"no dispute", "open", "proposed", "declined", "agreed", "taken back"}).Draw(t, "dispute of "+who)
		if how == "no dispute" {
			continue
		}

		h.asked(&commandv1.ContestMinutes{Workspace: ws, Decision: d, By: who, Text: s.say("dispute")})
		own := &eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}

		settle := func() proto.Message {
			return &commandv1.SettleDispute{Workspace: ws, Decision: d, By: "p1", ContestedBy: who, Text: s.say("proposal")}
		}

		decline := func() {
			h.do(decidertest.Asked(own, &commandv1.AnswerSettlement{Workspace: ws, Decision: d, By: who, Text: s.say("answer")}))
		}

		may("proposed before", settle)
		if rapid.Bool().Draw(t, "declined before") {
			h.asked(settle())
			decline()
		}

		if how != "open" && how != "taken back" {
			h.asked(settle())
		}

		if how == "agreed" && rapid.Bool().Draw(t, "declined first") {
			decline()
			h.do(decidertest.Asked(own, &commandv1.SettleDispute{Workspace: ws, Decision: d, By: who, Text: s.say("answer")}))
			continue
		}

		switch how {
		case "declined", "agreed":
			h.do(decidertest.Asked(own, &commandv1.AnswerSettlement{Workspace: ws, Decision: d, By: who, Agreed: how == "agreed", Text: s.say("answer")}))
		case "taken back":
			h.do(decidertest.Asked(own, &commandv1.WithdrawDispute{Workspace: ws, Decision: d, By: who, Text: s.say("taking back")}))
		}
	}
}

// correction records the decision again unchanged with a reason, as the import of a file would.
func correction(h *held, s *spoken) proto.Message {
	h.t.Helper()
	f := h.record().File(opened)
	c := &commandv1.CorrectDecision{Workspace: "dsm", Decision: "csm:s1:d1", Reason: s.say("correction")}
	f.Items[0].Decisions[0].CorrectedBecause = nil

	for _, step := range minutes.Steps(f, &minutes.Recorded{}, pseudonymsOf(f)) {
		if _, key, err := aggregate.Of(step.Command); err == nil && key.Kind == aggregate.Decision {
			c.Steps = append(c.Steps, step.Command)
		}
	}

	seal(c.ProtoReflect())
	return c
}

func TestExportedMeetingImportsAsTheSameRecord(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		h, s := newHeld(t), &spoken{}
		anyMeeting(t, h, s)
		f, raw := rewritten(t, h.record().File(opened))
		for _, word := range s.words {
			if !strings.Contains(raw, word) {
				t.Fatalf("the file lacks %q\n%s", word, raw)
			}
		}

		elsewhere := imported(t, f)
		if _, again := rewritten(t, elsewhere.record().File(opened)); again != raw {
			t.Fatalf("elsewhere the file is another: (-) here, (+) there\n%s", decidertest.Differ(strings.Split(raw, "\n"), strings.Split(again, "\n")))
		}
		if diff := decidertest.Differ(h.roles(), elsewhere.roles()); diff != "" {
			t.Fatalf("roles here (-) and there (+):\n%s", diff)
		}
	})
}

// A participant who contests the minutes without having been present must appear in the file.
func TestExportIncludesAbsentDisputants(t *testing.T) {
	t.Parallel()
	h := live(t)
	h.asked(&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "away", Ref: text("away"), Constituency: "family"}}},
		&commandv1.ContestMinutes{Workspace: "dsm", Decision: "csm:s1:d1", By: "away", Text: text("nobody told us")})

	f, _ := rewritten(t, h.record().File(opened))
	if last := f.Participants[len(f.Participants)-1]; last.ID != "away" || !last.Absent || f.Items[0].Decisions[0].Disputes[0].By != "away" {
		t.Errorf("%+v", f)
	}
}

// An additional reason in a file explains the correction that the file makes.
func TestImportRecordsReasonsOfCorrections(t *testing.T) {
	t.Parallel()

	h := live(t)
	f, _ := rewritten(t, h.record().File(opened))
	d := &f.Items[0].Decisions[0]
	d.CorrectedBecause = []string{"a slip of the pen"}

	if steps := minutes.Steps(f, h.record().Recorded(opened), pseudonymsOf(f)); len(steps) != 0 {
		t.Errorf("with nothing to correct it asks for %v", steps)
	}

	d.Question = "A bus?"
	for _, s := range minutes.Steps(f, h.record().Recorded(opened), pseudonymsOf(f)) {
		seal(s.Command.ProtoReflect())
		h.do(s.Command)
	}

	again, _ := rewritten(t, h.record().File(opened))
	if got := again.Items[0].Decisions[0]; got.Question != "A bus?" || len(got.CorrectedBecause) != 1 || got.CorrectedBecause[0] != "a slip of the pen" {
		t.Errorf("%+v", got)
	}
	if steps := minutes.Steps(f, h.record().Recorded(opened), pseudonymsOf(f)); len(steps) != 0 {
		t.Errorf("a second time it asks for %v", steps)
	}
}
