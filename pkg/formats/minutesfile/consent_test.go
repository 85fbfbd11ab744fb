package minutesfile_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A vote by consent has rounds, objections and answers in a certain order. A minutes file has only one ballot for
// each person and dated acts. Its audit must still match the record.

// openConsentVote is a vote by consent that has just opened, with two users, two professionals and an adviser.
func openConsentVote(t reporter, method eventv1.Method) *testRecord {
	record := newTestRecord(t)
	record.run(&commandv1.FoundWorkspace{Workspace: "dsm"}, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"})
	enrol, seat := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}, &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	var electors []*eventv1.Elector

	for _, id := range []string{"u1", "u2", "p1", "p2", "f1"} {
		code := map[byte]string{'u': "user", 'p': "professional", 'f': "family"}[id[0]]
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: id, Ref: sealedText(id), Constituency: code})
		seat.Seats = append(seat.Seats, &eventv1.ParticipantSeated{Participant: id})
		electors = append(electors, &eventv1.Elector{Participant: id, Standing: eventv1.Standing_STANDING_CONSENT, Present: true, Weight: 1})
	}

	electors[4].Standing = eventv1.Standing_STANDING_CONSULTED
	record.run(enrol, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1", StartsAt: timestamppb.New(opening)}, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}, seat,
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", Title: sealedText("bus")}, &commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s1", Items: []string{"csm:i1"}},
		&commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d1", Item: "csm:i1"},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: "csm:s1:d1", Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: method}, Ratification: eventv1.Ratification_RATIFICATION_NONE, Implementer: "p1", Due: "2026-05-01"}},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: "csm:s1:d1", Electors: electors})

	return record
}

func (record *testRecord) try(body proto.Message) bool {
	c := decidertest.Command(body)
	_, key, _ := aggregate.TargetOf(c)
	a, _ := record.load(key)

	events, err := aggregate.Decide(a, c, record.load, opening.Add(time.Duration(record.seq+1)*time.Minute))
	if err != nil || len(events) == 0 {
		return false
	}

	record.execute(c)
	return true
}

func (record *testRecord) judgements() map[string]string {
	r := record.snapshot()
	d := r.Decisions[0].State
	judgements := map[string]string{"outcome": d.Final().String()}
	for _, j := range role.Judge(role.NewCase(d, r.Items[0].State, r.Session, opening.AddDate(1, 0, 0))) {
		judgements[j.Who] = fmt.Sprint(j.Role, " R", j.Rule, " ", j.Reason, " then ", j.RoleAtDecision, " power ", j.Power, " ", j.Shapley, " ", j.Pivotal, " ", j.Flags)
	}
	return judgements
}

// anyCommand draws a possible event during or after a vote by consent.
func anyCommand(t *rapid.T) proto.Message {
	const d1 = "csm:s1:d1"
	who := rapid.SampledFrom([]string{"u1", "u2", "p1", "p2"})
	switch rapid.SampledFrom([]string{"cast", "cast", "cast", "everyone", "everyone", "object", "act", "act", "act", "amend", "anew", "anew", "move", "claim", "put off", "close", "end"}).Draw(t, "what") {
	case "cast":
		choice := rapid.SampledFrom([]eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN}).Draw(t, "choice")
		return &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: who.Draw(t, "whose"), Choice: choice}}}
	case "everyone":
		ballots := &commandv1.CastBallots{Workspace: "dsm", Decision: d1}
		for _, id := range []string{"u1", "u2", "p1", "p2"} {
			ballots.Ballots = append(ballots.Ballots, &eventv1.BallotCast{Participant: id, Choice: rapid.SampledFrom([]eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST}).Draw(t, "choice")})
		}
		return ballots
	case "object":
		return &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: who.Draw(t, "whose"), Choice: eventv1.Choice_CHOICE_AGAINST}}}
	case "act":
		a := &eventv1.ActRecorded{By: "p1", Objector: who.Draw(t, "objector"), AllowedByRule: rapid.Bool().Draw(t, "allowed")}
		a.Kind = rapid.SampledFrom([]eventv1.ActKind{eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN, eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED}).Draw(t, "kind")
		a.AllowedByRule = a.AllowedByRule && a.Kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED
		return &commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: a}
	case "amend":
		return &commandv1.AmendProposal{Workspace: "dsm", Decision: d1, Text: sealedText("another"), Objector: rapid.SampledFrom([]string{"", "u1", "p1"}).Draw(t, "for")}
	case "anew":
		return &commandv1.BeginRound{Workspace: "dsm", Decision: d1, Round: eventv1.Round_ROUND_CONSENT}
	case "move":
		return &commandv1.NotePresence{Workspace: "dsm", Decision: d1, Participant: who.Draw(t, "who"), Present: rapid.Bool().Draw(t, "present")}
	case "claim":
		return &commandv1.ClaimConsensus{Workspace: "dsm", Decision: d1, Outcome: eventv1.Outcome_OUTCOME_ADOPTED}
	case "put off":
		if rapid.IntRange(0, 3).Draw(t, "really") > 0 {
			return &commandv1.BeginRound{Workspace: "dsm", Decision: d1, Round: eventv1.Round_ROUND_CONSENT}
		}
		return &commandv1.RecordAct{Workspace: "dsm", Decision: d1, Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_DEFERRED}}
	case "close":
		return &commandv1.CloseVoting{Workspace: "dsm", Decision: d1}
	default:
		return &commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"}
	}
}

func TestExportedConsentVoteKeepsRoles(t *testing.T) {
	t.Parallel()

	coverage := map[string]int{}
	run := func(t *rapid.T) {
		record := openConsentVote(t, rapid.SampledFrom([]eventv1.Method{eventv1.Method_METHOD_CONSENT, eventv1.Method_METHOD_CONSENSUS}).Draw(t, "method"))
		for range rapid.IntRange(3, 25).Draw(t, "steps") {
			record.try(anyCommand(t))
		}

		if d := record.snapshot().Decisions[0].State; d.Phase == decision.Open {
			record.try(&commandv1.BeginRound{Workspace: "dsm", Decision: "csm:s1:d1", Round: eventv1.Round_ROUND_CONSENT})
			record.try(anyCommand(t))

			if d.Reworded { // the text has just changed, and everyone is asked again
				record.try(&commandv1.BeginRound{Workspace: "dsm", Decision: "csm:s1:d1", Round: eventv1.Round_ROUND_CONSENT})
			}

			if d.Phase == decision.Open && !record.try(&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"}) {
				// A new round is impossible after the meeting, so the vote is cancelled and no file contains it.
				if record.snapshot().Session.Phase == session.Closed && d.Reworded {
					return
				}
				t.Fatal("CloseVoting was refused, want it accepted")
			}

			record.try(anyCommand(t))
		}

		f, raw := writeAndParse(t, record.snapshot().File(decrypt))
		want, got := record.judgements(), importFile(t, f).judgements()
		if diff := decidertest.Differ(want, got); diff != "" {
			t.Fatalf("judgements after import (-want +got):\n%s\n%s", diff, raw)
		}

		d := record.snapshot().Decisions[0].State
		coverage[d.Outcome.String()]++
		coverage["rounds"] += max(0, d.ConsentRound-1)
		for _, a := range d.Acts {
			if d.Superseded(a) {
				coverage["superseded"]++
			}
			if a.Late && a.Kind == eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN {
				coverage["late"]++
			}
		}

		for _, line := range want {
			if strings.HasPrefix(line, "consultative") {
				coverage["consultative"]++
			}
		}
	}

	decidertest.Draws(t, 2, run, func() string {
		for _, situation := range []string{eventv1.Outcome_OUTCOME_ADOPTED.String(), eventv1.Outcome_OUTCOME_REJECTED.String(),
			eventv1.Outcome_OUTCOME_NO_DECISION.String(),
			"rounds", "superseded", "late", "consultative"} {
			if coverage[situation] < 5 {
				return fmt.Sprint(situation, ": ", coverage)
			}
		}
		return ""
	})

	t.Log(coverage)
}

func TestOpenVoteIsNotExported(t *testing.T) {
	t.Parallel()

	record := openConsentVote(t, eventv1.Method_METHOD_CONSENT)
	record.run(&commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d1", Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: eventv1.Choice_CHOICE_AGAINST}}},
		&commandv1.GiveAdvice{Workspace: "dsm", Decision: "csm:s1:d1", Advice: []*eventv1.AdviceGiven{{Participant: "f1", Advice: eventv1.Choice_CHOICE_FOR}}})

	countBallots := func(f *minutesfile.File) (n int) {
		if len(f.Items[0].Decisions) == 0 {
			return 0
		}
		for _, e := range f.Items[0].Decisions[0].Electorate {
			if e.Ballot != "" || e.Advice != "" {
				n++
			}
		}
		return n
	}

	f, _ := writeAndParse(t, record.snapshot().File(decrypt))
	if len(f.Items[0].Decisions) != 0 {
		t.Errorf("export during the vote has the decisions %v, want none", f.Items[0].Decisions)
	}

	for _, s := range minutesfile.Steps(f, record.snapshot().Recorded(decrypt), map[string]string{"u1": "u1", "u2": "u2", "p1": "p1", "p2": "p2", "f1": "f1"}) {
		if s.Command.GetStrikeDecision() != nil {
			t.Error("importing the export strikes the open vote, want it kept")
		}
	}

	if n := countBallots(record.snapshot().Recorded(decrypt).Session); n != 2 {
		t.Errorf("Recorded has %d ballots, want 2", n)
	}

	record.run(&commandv1.CloseVoting{Workspace: "dsm", Decision: "csm:s1:d1"})
	if n := countBallots(record.snapshot().File(decrypt)); n != 2 {
		t.Errorf("export after the close has %d ballots, want 2", n)
	}
}
