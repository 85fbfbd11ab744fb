package minutes

import (
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/options"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Conversion of one decision of a file to commands.

func (p *stepPlan) decisionID(own string) string { return p.session() + ":" + own }

// decision returns the commands of one decision, from the question to the acts that followed.
func (p *stepPlan) decision(n, d int) []Step {
	x, path := p.file.Items[n].Decisions[d], p.file.DecisionPath(n, d)
	ws, id := p.ws(), p.decisionID(x.ID)
	var steps []Step

	add := func(place string, at *timestamppb.Timestamp, c *commandv1.Command) {
		c.OccurredAt = at
		steps = append(steps, Step{place, c})
	}

	add(path, p.opened, &commandv1.Command{Of: &commandv1.Command_PoseDecision{
		PoseDecision: &commandv1.PoseDecision{
			Workspace: ws, Decision: id, Item: p.item(p.file.Items[n].ID), Question: clearText(x.Question),
		},
	}})
	var charter *commandv1.WriteCharter

	if x.Charter != nil || len(x.Options) > 0 {
		charter = &commandv1.WriteCharter{Workspace: ws, Decision: id, Options: optionCommands(x.Options)}
		if x.Charter != nil {
			charter.Charter, charter.Ratifier = p.charter(x.Charter), clearText(x.Charter.Ratifier)
			if x.Lot != nil && x.Lot.Seed != "" {
				charter.LotHash = options.SeedHash(x.Lot.Seed)
			}
		}
		add(path+".charter", p.opened, &commandv1.Command{Of: &commandv1.Command_WriteCharter{WriteCharter: charter}})
	}

	for i, a := range x.Amendments {
		add(path+".amendments["+strconv.Itoa(i)+"]", p.opened, &commandv1.Command{Of: &commandv1.Command_AmendProposal{AmendProposal: &commandv1.AmendProposal{Workspace: ws, Decision: id,
			Text: clearText(a.Text), TakesUp: uint32(a.TakesUp), Objector: p.pseudonym[a.Objector]}}})
	}

	var came, went []string
	open, cast, advice, took := &commandv1.OpenVoting{Workspace: ws, Decision: id, Unnamed: heads(x.PresentCount)}, &commandv1.CastBallots{Workspace: ws, Decision: id}, &commandv1.GiveAdvice{Workspace: ws, Decision: id}, []string(nil)
	for _, e := range x.Electorate {
		who := p.pseudonym[e.Participant]
		elector := &eventv1.Elector{Participant: who, Standing: value[eventv1.Standing](e.Standing), Weight: uint64(e.Weight), Present: e.Present, Recused: e.Recused, Mandate: e.Mandate}
		if e.Proxy != nil {
			elector.Proxy = &eventv1.Proxy{To: p.pseudonym[e.Proxy.To], Instructed: e.Proxy.Instructed}
		}

		switch {
		// Without a vote at the opening, but planned by the charter.
		case e.Late && x.Charter != nil && x.Charter.Electorate == ElectorateHere:
			came, charter.Electors = append(came, who), append(charter.Electors, elector)
		case e.Late:
			came, elector.Present = append(came, who), false
			fallthrough
		default:
			open.Electors = append(open.Electors, elector)
		}

		if e.Left {
			went = append(went, who)
		}
		if e.Ballot != "" {
			cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: who, Choice: value[eventv1.Choice](e.Ballot), Origin: value[eventv1.BallotOrigin](e.BallotBy)})
		}
		if e.Advice != "" {
			advice.Advice = append(advice.Advice, &eventv1.AdviceGiven{Participant: who, Advice: value[eventv1.Choice](e.Advice)})
		}

		if chosen := e.selection(); chosen != nil && e.Standing == StandingConsulted {
			advice.Advice = append(advice.Advice, &eventv1.AdviceGiven{Participant: who, Selection: chosen})
		} else if chosen != nil {
			cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: who, Selection: chosen, Origin: value[eventv1.BallotOrigin](e.BallotBy)})
		}

		if e.Cast {
			took = append(took, who)
		}
	}

	add(path+".electorate", p.opened, &commandv1.Command{Of: &commandv1.Command_OpenVoting{OpenVoting: open}})

	note := func(at *timestamppb.Timestamp, who []string, present bool) {
		for _, w := range who {
			add(path+".electorate", at, &commandv1.Command{Of: &commandv1.Command_NotePresence{NotePresence: &commandv1.NotePresence{Workspace: ws, Decision: id, Participant: w, Present: present}}})
		}
	}

	note(p.opened, came, true)
	if len(advice.Advice) > 0 {
		add(path+".electorate", p.opened, &commandv1.Command{Of: &commandv1.Command_GiveAdvice{GiveAdvice: advice}})
	}
	if len(cast.Ballots) > 0 {
		add(path+".electorate", p.closed, &commandv1.Command{Of: &commandv1.Command_CastBallots{CastBallots: cast}})
	}

	got, winners := figures(x.Options)
	if x.Tally != nil || len(took) > 0 {
		report := &eventv1.TallyReported{Total: tally(x.Tally), TookPart: took, Options: got}
		for code, part := range x.TallyByConstituency {
			if report.ByConstituency == nil {
				report.ByConstituency = map[string]*eventv1.Tally{}
			}
			report.ByConstituency[string(code)] = tally(&part)
		}
		add(path+".tally", p.closed, &commandv1.Command{Of: &commandv1.Command_ReportTally{ReportTally: &commandv1.ReportTally{Workspace: ws, Decision: id, Tally: report}}})
	}

	if x.ClaimedConsensus {
		add(path+".claimed_outcome", p.closed, &commandv1.Command{Of: &commandv1.Command_ClaimConsensus{ClaimConsensus: &commandv1.ClaimConsensus{Workspace: ws, Decision: id, Outcome: value[eventv1.Outcome](x.ClaimedOutcome)}}})
	}

	note(p.closed, went, false)

	closing := func() {
		add(path, p.closed, &commandv1.Command{Of: &commandv1.Command_CloseVoting{CloseVoting: &commandv1.CloseVoting{Workspace: ws, Decision: id, Stated: value[eventv1.Outcome](x.StatedOutcome), Winners: winners}}})
		if x.Lot != nil {
			add(path+".lot", p.closed, &commandv1.Command{Of: &commandv1.Command_DrawLot{DrawLot: &commandv1.DrawLot{Workspace: ws, Decision: id, Seed: x.Lot.Seed, Drawn: x.Lot.Drawn}}})
		}
	}

	closedYet := false
	for a, act := range x.Acts {
		if !closedYet && !beforeClose(act, p.file.end()) {
			closing()
			closedYet = true
		}
		add(path+".acts["+strconv.Itoa(a)+"]", timestamppb.New(act.At), &commandv1.Command{
			Of: &commandv1.Command_RecordAct{RecordAct: &commandv1.RecordAct{
				Workspace: ws, Decision: id, Act: p.act(act), Reason: clearText(act.Reason),
			}},
		})
	}

	if !closedYet {
		closing()
	}

	return steps
}

func (p *stepPlan) act(a Act) *eventv1.ActRecorded {
	r := &eventv1.ActRecorded{Kind: value[eventv1.ActKind](a.Kind), Owner: p.pseudonym[a.Owner], Due: a.Due.words(), Objector: p.pseudonym[a.Objector], AllowedByRule: a.AllowedByRule, SameAsOutcome: a.SameAsOutcome != nil && *a.SameAsOutcome, WholeDay: a.WholeDay}
	if a.By == Electorate {
		r.ByElectorate = true
	} else {
		r.By = p.pseudonym[a.By]
	}
	return r
}

func utc(t time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return t.UTC()
}

// CharterOf has the rule and the electorate of one decision in a file.
type CharterOf struct {
	// Decision is the full id, and Path the path in the file.
	Decision, Path string
	// Rule is nil if none was recorded. It refers to participants by their ids in the file.
	Rule     *eventv1.Rule
	Electors []*eventv1.Elector
}

// Charters returns the rule and the electorate of every decision in the file, including the constituencies.
func Charters(f *File) []CharterOf {
	p := &stepPlan{file: f, recorded: &Recorded{}, pseudonym: map[string]string{}}
	capacity := map[string]Participant{}
	for _, x := range f.Participants {
		p.pseudonym[x.ID], capacity[x.ID] = x.ID, x
	}

	var all []CharterOf
	for n := range f.Items {
		for d := range f.Items[n].Decisions {
			c := CharterOf{Decision: p.decisionID(f.Items[n].Decisions[d].ID), Path: f.DecisionPath(n, d)}
			for _, s := range p.decision(n, d) {
				if w := s.Command.GetWriteCharter(); w != nil {
					if c.Rule = w.Charter.GetRule(); c.Rule != nil {
						c.Rule.Options = uint32(len(w.Options))
					}
				}

				if c.Rule == nil {
					c.Rule = p.defaultRule()
				}
				if o := s.Command.GetOpenVoting(); o != nil {
					c.Electors = o.Electors
				}
			}

			for _, e := range c.Electors {
				e.Constituency, e.EmployedByDepartment = string(capacity[e.Participant].Constituency), capacity[e.Participant].EmployedByDepartment
			}

			all = append(all, c)
		}
	}

	return all
}
