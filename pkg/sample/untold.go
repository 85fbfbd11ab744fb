package sample

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/minutes"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Events of a session that its minutes omit: a rule that is replaced before the vote, rounds of consent, and
// reports of decisions made elsewhere. None of them changes a role.

// Frequencies in percent.
const (
	easedPercent    = 2  // of decisions with a rule: another rule applied until just before the vote
	roundsPercent   = 30 // of decisions by consent: a participant objected and the text was changed
	reportPercent   = 2  // of sessions: a participant reports a decision that is missing from the record
	newcomerPercent = 2  // of sessions after the first: a participant joins the initiative
)

// Untold contains the events that the minutes of a session omit. Decisions are identified by their own ids, people
// as in the file.
type Untold struct {
	// Eased lists decisions for which unanimity was required until the final rule replaced it, just before the
	// vote.
	Eased   []string
	Rounds  []Rounds
	Reports []Report
}

// Rounds describes the rounds of a decision by consent: the proposal was presented and discussed, one participant
// objected, the text was changed, and all were asked again.
type Rounds struct{ Decision, Objector, Text string }

// Report describes a decision that was made outside the record.
type Report struct {
	By, Text string
	On, At   time.Time
}

// amended contains proposals as changed after an objection; elsewhere contains descriptions of unrecorded
// decisions.
var (
	amendedTexts = []string{
		"Lo facciamo per tre mesi, poi ne riparliamo.", "Lo facciamo, ma non di lunedì.", "Lo facciamo in due per volta.",
	}
	unrecordedDecisions = []string{
		"I turni sono stati cambiati in corridoio.", "La navetta è stata tolta con una telefonata.",
		"L'orario nuovo era già sulla porta.",
	}
)

// addUntold draws the omitted events of a decision.
func (w *writer) addUntold(u *Untold, d minutes.Decision, k kind) {
	if d.Charter != nil && w.chance(easedPercent) {
		u.Eased = append(u.Eased, d.ID)
	}

	if k == consent && w.chance(roundsPercent) {
		objector := w.any(w.professionals)
		if w.chance(60) {
			objector = w.any(w.users)
		}
		u.Rounds = append(u.Rounds, Rounds{Decision: d.ID, Objector: objector, Text: w.any(amendedTexts)})
	}
}

// report draws whether a participant reports a decision that was made since the session.
func (w *writer) report(u *Untold, f *minutes.File) {
	if !w.chance(reportPercent) {
		return
	}

	on := w.after(1, 10)
	r := Report{
		By: f.Participants[w.r.IntN(len(f.Participants))].ID, Text: w.any(unrecordedDecisions),
		On: on.Truncate(24 * time.Hour), At: on.AddDate(0, 0, 1),
	}
	if r.At.Before(w.end) {
		u.Reports = append(u.Reports, r)
	}
}

// join adds a participant before a session: usually a professional, and a user only if the initiative already has
// users.
func (w *writer) join() {
	p := minutes.Participant{ID: "n1", Name: names[w.r.IntN(len(names))], Constituency: minutes.ConstituencyProfessional, EmployedByDepartment: true}
	if len(w.users) > 0 && w.chance(25) {
		p.Constituency, p.EmployedByDepartment = minutes.ConstituencyUser, false
		w.users = append(w.users, p.ID)
	} else { // the last professional is the facilitator
		w.professionals = slices.Insert(w.professionals, len(w.professionals)-1, p.ID)
	}

	w.all = append(w.all, p)
	w.joined, w.fresh = true, p.ID
}

// Weave inserts the omitted events into the steps that record the minutes. pseudonyms maps the ids of the file.
func (m Meeting) Weave(steps []minutes.Step, pseudonyms map[string]string) []minutes.Step {
	f := m.File
	session := f.Initiative.ID + ":" + f.Session.ID
	for _, own := range m.Untold.Eased {
		steps = insertUnanimityRule(steps, f.Department.ID, session+":"+own)
	}

	for _, r := range m.Untold.Rounds {
		steps = insertRounds(steps, f, session+":"+r.Decision, pseudonyms[r.Objector], r.Text)
	}

	for _, r := range m.Untold.Reports {
		steps = append(steps, minutes.Step{Path: "session", Command: &commandv1.Command{OccurredAt: timestamppb.New(r.At), Of: &commandv1.Command_ReportUnloggedDecision{ReportUnloggedDecision: &commandv1.ReportUnloggedDecision{
			Workspace: f.Department.ID, Initiative: f.Initiative.ID, By: pseudonyms[r.By], Text: clear(r.Text), TakenOn: r.On.Format(time.DateOnly)}}}})
	}

	return steps
}

// insertUnanimityRule inserts the rule of unanimity before the final one.
func insertUnanimityRule(steps []minutes.Step, ws, decision string) []minutes.Step {
	at := slices.IndexFunc(steps, func(s minutes.Step) bool { return s.Command.GetWriteCharter().GetDecision() == decision })
	before := &commandv1.WriteCharter{Workspace: ws, Decision: decision, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY}}}
	return slices.Insert(steps, at, minutes.Step{Path: steps[at].Path, Command: &commandv1.Command{OccurredAt: steps[at].Command.OccurredAt, Of: &commandv1.Command_WriteCharter{WriteCharter: before}}})
}

// insertRounds adds the rounds of a decision by consent: those before the vote, an objection that changes the text, and a
// new vote with the ballots in the minutes.
func insertRounds(steps []minutes.Step, f *minutes.File, decision, objector, text string) []minutes.Step {
	ws, began := f.Department.ID, f.Session.OpenedAt
	open := slices.IndexFunc(steps, func(s minutes.Step) bool { return s.Command.GetOpenVoting().GetDecision() == decision })
	cast := slices.IndexFunc(steps, func(s minutes.Step) bool { return s.Command.GetCastBallots().GetDecision() == decision })

	step := func(after time.Duration, c *commandv1.Command) minutes.Step {
		c.OccurredAt = timestamppb.New(began.Add(after))
		return minutes.Step{Path: steps[open].Path, Command: c}
	}

	begin := func(after time.Duration, r eventv1.Round) minutes.Step {
		return step(after, &commandv1.Command{Of: &commandv1.Command_BeginRound{BeginRound: &commandv1.BeginRound{Workspace: ws, Decision: decision, Round: r}}})
	}

	first := proto.CloneOf(steps[cast].Command.GetCastBallots())
	for _, b := range first.Ballots {
		if b.Participant == objector {
			b.Choice = eventv1.Choice_CHOICE_AGAINST
		}
	}

	steps = slices.Insert(steps, cast,
		step(50*time.Minute, &commandv1.Command{Of: &commandv1.Command_CastBallots{CastBallots: first}}),
		begin(55*time.Minute, eventv1.Round_ROUND_AMEND),
		step(65*time.Minute, &commandv1.Command{Of: &commandv1.Command_AmendProposal{AmendProposal: &commandv1.AmendProposal{Workspace: ws, Decision: decision, Text: clear(text), Objector: objector}}}),
		begin(70*time.Minute, eventv1.Round_ROUND_CONSENT))

	return slices.Insert(steps, open, begin(0, eventv1.Round_ROUND_PRESENT), begin(0, eventv1.Round_ROUND_CLARIFY), begin(0, eventv1.Round_ROUND_REACT))
}

func clear(s string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: s}}
}
