package sampledata

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file generates the events of a session that a minutes file cannot express: a voting rule that is replaced before
// the vote, the rounds of a consent process, and reports of decisions made elsewhere. None of them changes a role.

// Probabilities in percent.
const (
	ruleReplacedPercent   = 2  // a decision's voting rule replaced a stricter rule just before the vote
	objectionRoundPercent = 30 // chance that an objection changes the text of a decision by consent
	outsideReportPercent  = 2  // chance, per session, that someone reports a decision made outside Tavolo
	newcomerPercent       = 2  // a new participant joins at a session other than the first
)

// Untold holds the extra events of a generated session: those that a minutes file cannot express. It refers to
// decisions and people by their ids in the minutes file.
type Untold struct {
	// Eased lists decision ids. Each decision first required unanimity, and got an easier rule just before the vote.
	Eased []string
	// Rounds has one entry for each decision by consent that needed a second round after an objection.
	Rounds []Rounds
	// Reports lists decisions that the minutes omit. They were made outside Tavolo, and a participant reported them.
	Reports []Report
	// Notes has the paragraphs of the note-taker, in order.
	Notes []Note
	// Extras has the session's task, shared document and questionnaire. It is set only in multi-year sample data.
	Extras *MeetingExtras
}

// Rounds describes a decision by consent that took two rounds. Decision is its id. In the first round, the participant
// Objector objected. Text is the amended proposal for the second round.
type Rounds struct{ Decision, Objector, Text string }

// Report is a participant's report of a decision that was made outside Tavolo.
type Report struct {
	By, Text string
	On, At   time.Time // the day of the decision, and the time of the report
}

// addEventsOutsideMinutes randomly extends events with things that a minutes file cannot express. The decision's voting
// rule may be relaxed just before the vote (Eased), or an objection may force a second round (Rounds).
func (g *generator) addEventsOutsideMinutes(events *Untold, decision minutesfile.Decision, procedure decisionProcedure) {
	if hasRule := decision.Charter != nil; hasRule && g.chance(ruleReplacedPercent) {
		events.Eased = append(events.Eased, decision.ID)
	}

	if procedure == consent && g.chance(objectionRoundPercent) {
		objector := g.pick(g.professionals)
		if g.chance(60) {
			objector = g.pick(g.users)
		}
		amendedText := g.pick(italianTexts().AmendedProposals)
		events.Rounds = append(events.Rounds, Rounds{Decision: decision.ID, Objector: objector, Text: amendedText})
	}
}

func (g *generator) addOutsideDecisionReport(events *Untold, file *minutesfile.File) {
	if !g.chance(outsideReportPercent) {
		return
	}

	decidedAt := g.daysAfter(1, 10)
	report := Report{
		By: pick(g.rng, file.Participants).ID, Text: g.pick(italianTexts().UnrecordedDecisions),
		On: decidedAt.Truncate(day), At: decidedAt.AddDate(0, 0, 1),
	}
	if report.At.Before(g.yearEnd) {
		events.Reports = append(events.Reports, report)
	}
}

func (g *generator) addNewcomer() {
	p := minutesfile.Participant{
		ID: "n1", Name: g.pick(italianTexts().FirstNames),
		Constituency: minutesfile.ConstituencyProfessional, EmployedByDepartment: true,
	}
	if len(g.users) > 0 && g.chance(25) {
		p.Constituency, p.EmployedByDepartment = minutesfile.ConstituencyUser, false
		g.users = append(g.users, p.ID)
	} else { // insert before the last professional, who is the facilitator
		g.professionals = slices.Insert(g.professionals, len(g.professionals)-1, p.ID)
	}

	g.participants = append(g.participants, p)
	g.hasNewcomerJoined, g.newcomerID = true, p.ID
}

// Weave merges the meeting's extra events (m.Untold), which minutes cannot express, into the import of its minutes.
// Each of steps is one command of that import. pseudonyms maps the file's participant ids to pseudonyms.
func (m Meeting) Weave(steps []minutesfile.Step, pseudonyms map[string]string) []minutesfile.Step {
	file := m.File
	session := file.Initiative.ID + ":" + file.Session.ID
	agreeToResearch(steps)
	for _, decisionID := range m.Untold.Eased {
		steps = insertUnanimityRule(steps, file.Department.ID, session+":"+decisionID)
	}

	for _, r := range m.Untold.Rounds {
		steps = insertFailedConsentRound(steps, file, session+":"+r.Decision, pseudonyms[r.Objector], r.Text)
	}

	steps = append(steps, noteSteps(file, m.Untold.Notes)...)

	for _, r := range m.Untold.Reports {
		steps = append(steps, newStep("session", timestamppb.New(r.At), &commandv1.ReportUnloggedDecision{
			Workspace: file.Department.ID, Initiative: file.Initiative.ID, By: pseudonyms[r.By], Text: clearText(r.Text),
			TakenOn: r.On.Format(time.DateOnly),
		}))
	}

	if work := m.Untold.Extras; work != nil {
		steps = append(steps, work.importSteps(file, pseudonyms)...)
	}

	return steps
}

// agreeToResearch lets everyone who is enrolled say yes, because the tab People would otherwise be empty.
func agreeToResearch(steps []minutesfile.Step) {
	for _, step := range steps {
		for _, enrolment := range step.Command.GetEnrolParticipants().GetEnrolments() {
			enrolment.Consents = append(enrolment.Consents,
				&eventv1.ConsentStated{Consent: initiative.Research, Version: initiative.ConsentsVersion, Given: true})
		}
	}
}

func newStep(path string, occurredAt *timestamppb.Timestamp, body proto.Message) minutesfile.Step {
	command := commandv1.NewCommand(body)
	command.OccurredAt = occurredAt
	return minutesfile.Step{Path: path, Command: command}
}

// insertUnanimityRule simulates a group that relaxes its voting rule at the last moment. It inserts a command that sets
// the decision's rule to unanimity, just before the command that sets the final rule.
func insertUnanimityRule(steps []minutesfile.Step, workspace, decision string) []minutesfile.Step {
	finalRuleIndex := slices.IndexFunc(steps, func(s minutesfile.Step) bool {
		return s.Command.GetWriteCharter().GetDecision() == decision
	})
	unanimity := &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY}}
	body := &commandv1.WriteCharter{Workspace: workspace, Decision: decision, Charter: unanimity}
	finalRule := steps[finalRuleIndex]
	return slices.Insert(steps, finalRuleIndex, newStep(finalRule.Path, finalRule.Command.OccurredAt, body))
}

// insertFailedConsentRound adds a failed first attempt to the commands of a decision by consent. After the discussion
// rounds, objector votes against the proposal, and the proposal is amended to text. The ballots from the minutes then
// follow as the second attempt.
func insertFailedConsentRound(steps []minutesfile.Step, file *minutesfile.File, decision, objector, text string) []minutesfile.Step {
	workspace := file.Department.ID
	openIndex := slices.IndexFunc(steps, func(s minutesfile.Step) bool {
		return s.Command.GetOpenVoting().GetDecision() == decision
	})
	castIndex := slices.IndexFunc(steps, func(s minutesfile.Step) bool {
		return s.Command.GetCastBallots().GetDecision() == decision
	})

	stepAt := func(sinceOpening time.Duration, body proto.Message) minutesfile.Step {
		return newStep(steps[openIndex].Path, timestamppb.New(file.Session.OpenedAt.Add(sinceOpening)), body)
	}
	beginRound := func(sinceOpening time.Duration, round eventv1.Round) minutesfile.Step {
		return stepAt(sinceOpening, &commandv1.BeginRound{Workspace: workspace, Decision: decision, Round: round})
	}

	firstBallots := proto.CloneOf(steps[castIndex].Command.GetCastBallots())
	for _, b := range firstBallots.Ballots {
		if b.Participant == objector {
			b.Choice = eventv1.Choice_CHOICE_AGAINST
		}
	}

	// Insert at the later index first, so that openIndex stays valid.
	steps = slices.Insert(steps, castIndex,
		stepAt(50*time.Minute, firstBallots),
		beginRound(55*time.Minute, eventv1.Round_ROUND_AMEND),
		stepAt(65*time.Minute, &commandv1.AmendProposal{
			Workspace: workspace, Decision: decision, Text: clearText(text), Objector: objector,
		}),
		beginRound(70*time.Minute, eventv1.Round_ROUND_CONSENT))

	return slices.Insert(steps, openIndex,
		beginRound(0, eventv1.Round_ROUND_PRESENT),
		beginRound(0, eventv1.Round_ROUND_CLARIFY),
		beginRound(0, eventv1.Round_ROUND_REACT))
}

func clearText(s string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: s}}
}
