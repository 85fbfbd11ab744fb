package minutesfile_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// People come and go during a vote. The audit of the exported minutes matches the record, and importing them again
// changes nothing.
func TestExportOfVoteWithArrivalsAndDepartures(t *testing.T) {
	t.Parallel()

	everyone := []string{"u1", "u2", "u3", "p1", "p2", "p3"}
	const d1 = "csm:s1:d1"

	rapid.Check(t, func(t *rapid.T) {
		original := newTestRecord(t)
		runAs := func(who string, body proto.Message) {
			cmd := decidertest.Command(body)
			cmd.Actor = &eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
			if who == "" {
				cmd.Actor.Capacity = eventv1.Capacity_CAPACITY_FACILITATOR
			}
			original.execute(cmd)
		}

		enrol := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}
		for _, id := range everyone {
			enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: id, Ref: sealedText(id), Constituency: map[byte]string{'u': "user", 'p': "professional"}[id[0]]})
		}

		present := map[string]bool{}
		move := func(who string) {
			if present[who] = !present[who]; present[who] {
				runAs("", &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{{Participant: who}}})
			} else {
				runAs("", &commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: who})
			}
		}

		original.run(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"}, enrol,
			&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1", StartsAt: timestamppb.New(opening)}, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"},
			&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", Title: sealedText("bus")}, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}},
			&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1"})

		for _, who := range everyone[:rapid.IntRange(1, 6).Draw(t, "there at first")] {
			move(who)
		}

		who := rapid.SampledFrom([]eventv1.ElectorateRule{eventv1.ElectorateRule_ELECTORATE_RULE_HERE, eventv1.ElectorateRule_ELECTORATE_RULE_GROUP}).Draw(t, "who votes")
		runAs("", &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_NONE, Electorate: &eventv1.Electorate{Rule: who}, Rule: &eventv1.Rule{
			Method: eventv1.Method_METHOD_MAJORITY, Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}, Tie: eventv1.Tie_TIE_STATUS_QUO,
			Base: rapid.SampledFrom([]eventv1.Base{eventv1.Base_BASE_CAST, eventv1.Base_BASE_PRESENT, eventv1.Base_BASE_MEMBERS}).Draw(t, "base"), Quorum: &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}}}}})
		runAs("", &commandv1.OpenVoting{Workspace: "dsm", Decision: d1})

		for range rapid.IntRange(0, 12).Draw(t, "steps") {
			participant := rapid.SampledFrom(everyone).Draw(t, "who")
			if !present[participant] || rapid.Bool().Draw(t, "moves") {
				move(participant)
				continue
			}
			choice := rapid.SampledFrom([]eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN}).Draw(t, "choice")
			runAs(participant, &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: participant, Choice: choice}}})
		}

		runAs("", &commandv1.CloseVoting{Workspace: "dsm", Decision: d1})
		runAs("", &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})

		f, exported := writeAndParse(t, original.snapshot().File(decrypt))
		again := importFile(t, f)
		if diff := decidertest.Differ(original.judgements(), again.judgements()); diff != "" {
			t.Fatalf("judgements after import (-want +got):\n%s\n%s", diff, exported)
		}

		pseudonyms := map[string]string{}
		for _, id := range everyone {
			pseudonyms[id] = id
		}

		for _, record := range []*testRecord{original, again} {
			for _, step := range minutesfile.Steps(f, record.snapshot().Recorded(decrypt), pseudonyms) {
				// Texts are not sealed here, so imported items have no titles.
				if step.Command.GetDescribeItem() == nil {
					t.Fatalf("second import has the step %v, want none\n%s", step, exported)
				}
			}
		}
	})
}
