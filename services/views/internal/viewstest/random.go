package viewstest

import (
	"time"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
)

var randomPeople = []minutesfile.Participant{
	{ID: "u1", Constituency: "user"}, {ID: "u2", Constituency: "user"}, {ID: "p1", Constituency: "professional"},
	{ID: "p2", Constituency: "professional"}, {ID: "p3", Constituency: "professional"},
}

// randomSession is a generator of random events for one session of the test group, whose id is "i".
type randomSession struct {
	*recorder
	t                 *rapid.T
	sessionID, itemID string
	openedAt          time.Time
}

// RecordRandom writes several random sessions to a new workspace, with recurring items and corrections.
func RecordRandom(t *rapid.T, log *eventlog.Log, workspace string) {
	commandRecorder := newRecorder(t, log, workspace)
	for sessionIndex := range rapid.IntRange(1, 5).Draw(t, "sessions") {
		file := randomMinutes(t, workspace)
		s := randomSession{
			recorder: commandRecorder, t: t, sessionID: "i:" + file.Session.ID, itemID: "i:" + file.Items[0].ID,
			openedAt: file.Session.OpenedAt,
		}
		decisionMayExist := sessionIndex > 0 // an earlier iteration may have picked the same random session id
		s.importMinutes(file, decisionMayExist)
		s.changeLater()
		s.decideByConsent()
	}
}

func randomMinutes(t *rapid.T, workspace string) *minutesfile.File {
	openedAt := time.Date(2026, 1, 1+rapid.IntRange(0, 300).Draw(t, "day"), 16, 0, 0, 0, time.UTC)
	rule := &minutesfile.Rule{Method: "majority", Threshold: minutesfile.Majority, Base: "cast", Tie: "defer"}
	vote := minutesfile.Decision{ID: "d", Charter: &minutesfile.Charter{Rule: rule}}
	for _, person := range randomPeople {
		vote.Electorate = append(vote.Electorate, minutesfile.Elector{
			Participant: person.ID, Standing: "binding_vote", Weight: 1, Present: true,
			Ballot: pickOne[minutesfile.Choice](t, "ballot", "for", "against", "abstain", ""),
		})
	}
	if rapid.Bool().Draw(t, "reversed") {
		vote.Acts = []minutesfile.Act{{Kind: "reversed", By: "p1", At: openedAt.AddDate(0, 1, 0)}}
	}

	agendaItem := minutesfile.Item{
		ID: pickOne(t, "item", "a", "b"), ProposedBy: pickOne(t, "proposer", "", "u1", "p1"),
		Decisions: []minutesfile.Decision{vote},
	}
	for range rapid.IntRange(0, 2).Draw(t, "contributions") {
		advice := minutesfile.Contribution{By: pickOne(t, "by", randomPeople...).ID, Kind: "advice", Seconds: 10}
		agendaItem.Contributions = append(agendaItem.Contributions, advice)
	}

	return &minutesfile.File{
		Format: minutesfile.Format, Department: minutesfile.Department{ID: workspace}, Initiative: minutesfile.Initiative{ID: "i"},
		Participants: randomPeople, Items: []minutesfile.Item{agendaItem},
		Session: minutesfile.Session{
			ID: pickOne(t, "session", "s0", "s1", "s2", "s3"), OpenedAt: openedAt, ClosedAt: openedAt.Add(time.Hour),
		},
	}
}

func pickOne[T any](t *rapid.T, label string, values ...T) T {
	return rapid.SampledFrom(values).Draw(t, label)
}

// tryCommands uses the fixed test time importTime if occurredAt is zero.
func (s randomSession) tryCommands(occurredAt time.Time, bodies ...proto.Message) {
	for _, body := range bodies {
		command := decidertest.Command(body)
		command.Actor, command.OccurredAt = nil, present.Time(occurredAt)
		_, _ = s.execute(command, importTime)
	}
}

// importMinutes also sends the decision as a correction if sendCorrection is set, because an import cannot overwrite an
// existing decision.
func (s randomSession) importMinutes(file *minutesfile.File, sendCorrection bool) {
	ws, speaker := s.workspace, pickOne(s.t, "speaker", randomPeople...).ID
	turnCommands := []proto.Message{
		&commandv1.SetCurrentItem{Workspace: ws, Session: s.sessionID, Item: s.itemID},
		&commandv1.RaiseHand{Workspace: ws, Item: s.itemID, Session: s.sessionID, Participant: speaker},
		&commandv1.PauseSession{Workspace: ws, Session: s.sessionID},
		&commandv1.GiveFloor{Workspace: ws, Item: s.itemID, Session: s.sessionID, Participant: speaker},
		&commandv1.ReturnFloor{Workspace: ws, Item: s.itemID, Session: s.sessionID, Participant: speaker},
	}

	correction := &commandv1.CorrectDecision{Workspace: ws, Decision: s.sessionID + ":d"}
	for _, step := range importSteps(file) {
		switch step.Command.Of.(type) {
		case *commandv1.Command_CloseSession:
			for _, body := range turnCommands {
				minute := rapid.IntRange(0, 90).Draw(s.t, "minute")
				s.tryCommands(s.openedAt.Add(time.Duration(minute)*time.Minute), body)
			}
		case *commandv1.Command_PoseDecision, *commandv1.Command_WriteCharter, *commandv1.Command_OpenVoting,
			*commandv1.Command_CastBallots, *commandv1.Command_CloseVoting, *commandv1.Command_RecordAct:
			correction.Steps = append(correction.Steps, step.Command)
		}
		_, _ = s.execute(step.Command, importTime)
	}

	if sendCorrection {
		s.tryCommands(s.openedAt, correction)
	}
}

func (s randomSession) changeLater() {
	t, ws := s.t, s.workspace
	if rapid.IntRange(0, 3).Draw(t, "struck") == 0 {
		s.tryCommands(time.Time{},
			&commandv1.StrikeDecision{Workspace: ws, Decision: s.sessionID + ":d", Reason: Sealed("r")})
	}
	if rapid.Bool().Draw(t, "publishes") {
		s.tryCommands(time.Time{},
			&commandv1.SetPublication{Workspace: ws, Initiative: "i", Public: rapid.Bool().Draw(t, "public"), WithPast: rapid.Bool().Draw(t, "past")})
	}

	agendaItem, _ := s.load(aggregate.Key{Kind: aggregate.Item, ID: s.itemID})
	if len(agendaItem.Item.Contributions) > 0 {
		c := pickOne(t, "contribution", agendaItem.Item.Contributions...)
		editedAt := s.openedAt.AddDate(0, 0, rapid.IntRange(0, 90).Draw(t, "days later"))
		newKind := pickOne(t, "kind",
			eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE)
		s.tryCommands(editedAt, &commandv1.WordContribution{
			Workspace: ws, Item: s.itemID, Session: c.Session, Number: c.Number, By: c.By, Kind: newKind,
		})
	}
}

func (s randomSession) decideByConsent() {
	ws, id := s.workspace, s.sessionID+":c"
	emptyText := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}}
	randomBallots := func() *commandv1.CastBallots {
		return &commandv1.CastBallots{Workspace: ws, Decision: id, Ballots: []*eventv1.BallotCast{
			Ballot("u1", pickOne(s.t, "choice", Yes, No)), Ballot("p1", pickOne(s.t, "choice", Yes, No)),
		}}
	}

	const mustConsent = eventv1.Standing_STANDING_CONSENT
	s.tryCommands(s.openedAt, &commandv1.PoseDecision{Workspace: ws, Decision: id, Item: s.itemID},
		&commandv1.WriteCharter{
			Workspace: ws, Decision: id,
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}, Due: "2026-06-01"},
			Electors: []*eventv1.Elector{
				{Participant: "u1", Standing: mustConsent, Present: true},
				{Participant: "p1", Standing: mustConsent, Present: true},
			},
		},
		&commandv1.BeginRound{Workspace: ws, Decision: id, Round: eventv1.Round_ROUND_REACT},
		&commandv1.OpenVoting{Workspace: ws, Decision: id}, randomBallots(),
		&commandv1.AmendProposal{Workspace: ws, Decision: id, Text: emptyText, Objector: "u1"},
		&commandv1.BeginRound{Workspace: ws, Decision: id, Round: eventv1.Round_ROUND_CONSENT}, randomBallots(),
		&commandv1.CloseVoting{Workspace: ws, Decision: id})

	if rapid.IntRange(0, 3).Draw(s.t, "struck") == 0 {
		s.tryCommands(s.openedAt, &commandv1.StrikeDecision{Workspace: ws, Decision: id, Reason: emptyText})
	}
}
