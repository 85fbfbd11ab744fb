package minutesfile

import (
	"cmp"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (p *importPlan) decisionID(localID string) string { return p.sessionID() + ":" + localID }

// decisionImport collects the commands that import one decision.
type decisionImport struct {
	*importPlan
	decision Decision
	id       string
	path     string
	steps    []Step
}

func (p *decisionImport) add(subpath string, occurredAt *timestamppb.Timestamp, body proto.Message) {
	p.steps = append(p.steps, newStep(p.path+subpath, occurredAt, body))
}

func (p *importPlan) decisionSteps(itemIndex, decisionIndex int) []Step {
	item := p.file.Items[itemIndex]
	d := item.Decisions[decisionIndex]
	plan := decisionImport{
		importPlan: p, decision: d, id: p.decisionID(d.ID), path: p.file.DecisionPath(itemIndex, decisionIndex),
	}

	plan.poseQuestion(item.ID)
	if d.MemberRequest {
		plan.add("", p.closedAt, &commandv1.RecordMemberRequest{
			Workspace: p.workspaceID(), Decision: plan.id, Item: p.itemID(item.ID), By: p.pseudonyms[d.AskedBy],
		})
		plan.recordActs(0, len(d.Acts))
		return plan.steps
	}

	plan.openVoting()
	const present, absent = true, false
	arrivedLate := func(e Elector) bool { return e.Late }
	leftEarly := func(e Elector) bool { return e.Left }
	plan.notePresence(p.openedAt, present, arrivedLate)
	plan.addBallotsAndAdvice()
	plan.reportResult()
	plan.notePresence(p.closedAt, absent, leftEarly)

	firstActAfterClose := slices.IndexFunc(d.Acts, func(act Act) bool { return !precedesClose(act, p.file.sessionEnd()) })
	if firstActAfterClose < 0 {
		firstActAfterClose = len(d.Acts)
	}
	plan.recordActs(0, firstActAfterClose)
	plan.closeVoting()
	plan.recordActs(firstActAfterClose, len(d.Acts))

	return plan.steps
}

func (p *decisionImport) poseQuestion(itemID string) {
	d := p.decision
	p.add("", p.openedAt, &commandv1.PoseDecision{
		Workspace: p.workspaceID(), Decision: p.id, Item: p.itemID(itemID), Question: plaintext(d.Question),
	})

	if d.Charter != nil || len(d.Options) > 0 {
		p.add(".charter", p.openedAt, p.charterCommand())
	}

	for i, amendment := range d.Amendments {
		p.add(".amendments["+strconv.Itoa(i)+"]", p.openedAt, &commandv1.AmendProposal{
			Workspace: p.workspaceID(), Decision: p.id, Text: plaintext(amendment.Text),
			TakesUp: uint32(amendment.TakesUp), Objector: p.pseudonyms[amendment.Objector],
		})
	}
}

// charterCommand returns the WriteCharter command, which sets the decision's options and voting procedure. openVoting
// lists most voters. Those who join after voting opens are listed here, so that they get their rights on arrival.
func (p *decisionImport) charterCommand() *commandv1.WriteCharter {
	d := p.decision
	command := &commandv1.WriteCharter{Workspace: p.workspaceID(), Decision: p.id, Options: optionCommands(d.Options)}
	if d.Charter == nil {
		return command
	}

	command.Charter = p.charterMessage(d.Charter)
	command.Charter.Rule = cmp.Or(p.baseline.storedRule(d), command.Charter.Rule)
	command.Ratifier = plaintext(d.Charter.Ratifier)
	if d.Lot != nil && d.Lot.Seed != "" { // commit to the seed of the random tie-break before the vote
		command.LotHash = multichoice.SeedHash(d.Lot.Seed)
	}

	for _, elector := range d.Electorate {
		if d.joinsLater(elector) {
			command.Electors = append(command.Electors, p.electorMessage(elector))
		}
	}

	return command
}

// joinsLater reports whether e becomes a voter only after voting has opened. That happens if e arrived late, and the
// voting procedure (Charter) gives a vote to whoever is in the room (ElectorateHere).
func (d *Decision) joinsLater(e Elector) bool {
	return e.Late && d.Charter != nil && d.Charter.Electorate == ElectorateHere
}

func (p *importPlan) electorMessage(e Elector) *eventv1.Elector {
	message := &eventv1.Elector{
		Participant: p.pseudonyms[e.Participant], Standing: toProto[eventv1.Standing](e.Standing),
		Weight: uint64(e.Weight), Present: e.Present, Recused: e.Recused, Mandate: e.Mandate, SideHidden: e.SideHidden,
	}
	if e.Proxy != nil {
		message.Proxy = &eventv1.Proxy{To: p.pseudonyms[e.Proxy.To], Instructed: e.Proxy.Instructed}
	}

	return message
}

// openVoting adds the command that opens the vote with its list of voters. A late arrival starts as absent, or is left
// out if only arriving makes them a voter (joinsLater). Unnamed is the head count of anonymous voters.
func (p *decisionImport) openVoting() {
	command := &commandv1.OpenVoting{
		Workspace: p.workspaceID(), Decision: p.id, Unnamed: headCountMap(p.decision.PresentCount),
	}
	for _, elector := range p.decision.Electorate {
		if !p.decision.joinsLater(elector) {
			elector.Present = elector.Present && !elector.Late
			command.Electors = append(command.Electors, p.electorMessage(elector))
		}
	}

	p.add(".electorate", p.openedAt, command)
}

func (p *decisionImport) notePresence(occurredAt *timestamppb.Timestamp, present bool, filter func(Elector) bool) {
	for _, elector := range p.decision.Electorate {
		if filter(elector) {
			p.add(".electorate", occurredAt, &commandv1.NotePresence{
				Workspace: p.workspaceID(), Decision: p.id, Participant: p.pseudonyms[elector.Participant], Present: present,
				SideHidden: elector.SideHidden,
			})
		}
	}
}

func (p *decisionImport) addBallotsAndAdvice() {
	var advice []*eventv1.AdviceGiven
	var ballots []*eventv1.BallotCast
	for _, elector := range p.decision.Electorate {
		pseudonym := p.pseudonyms[elector.Participant]
		origin := toProto[eventv1.BallotOrigin](elector.BallotBy)

		if elector.Ballot != "" {
			choice := toProto[eventv1.Choice](elector.Ballot)
			ballots = append(ballots, &eventv1.BallotCast{Participant: pseudonym, Choice: choice, Origin: origin})
		}
		if elector.Advice != "" {
			recommendation := toProto[eventv1.Choice](elector.Advice)
			advice = append(advice, &eventv1.AdviceGiven{Participant: pseudonym, Advice: recommendation})
		}

		selection := elector.selection()
		if selection == nil {
			continue
		}
		if elector.Standing == StandingConsulted {
			advice = append(advice, &eventv1.AdviceGiven{Participant: pseudonym, Selection: selection})
		} else {
			ballots = append(ballots, &eventv1.BallotCast{Participant: pseudonym, Selection: selection, Origin: origin})
		}
	}

	if len(advice) > 0 {
		p.add(".electorate", p.openedAt, &commandv1.GiveAdvice{Workspace: p.workspaceID(), Decision: p.id, Advice: advice})
	}
	if len(ballots) > 0 {
		p.add(".electorate", p.closedAt, &commandv1.CastBallots{Workspace: p.workspaceID(), Decision: p.id, Ballots: ballots})
	}
}

func (p *decisionImport) reportResult() {
	d := p.decision
	report := &eventv1.TallyReported{Total: tallyMessage(d.Tally)}
	report.Options, _ = statedOptionResults(d.Options)
	for _, elector := range d.Electorate {
		if elector.Cast {
			report.TookPart = append(report.TookPart, p.pseudonyms[elector.Participant])
		}
	}
	report.ByConstituency = convertByConstituency[string](d.TallyByConstituency,
		func(subtotal Tally) *eventv1.Tally { return tallyMessage(&subtotal) })

	if d.Tally != nil || len(report.TookPart) > 0 {
		p.add(".tally", p.closedAt, &commandv1.ReportTally{Workspace: p.workspaceID(), Decision: p.id, Tally: report})
	}
	if d.ClaimedConsensus {
		p.add(".claimed_outcome", p.closedAt, &commandv1.ClaimConsensus{
			Workspace: p.workspaceID(), Decision: p.id, Outcome: toProto[eventv1.Outcome](d.ClaimedOutcome),
		})
	}
}

func (p *decisionImport) closeVoting() {
	d := p.decision
	_, winners := statedOptionResults(d.Options) // empty unless the vote was secret
	p.add("", p.closedAt, &commandv1.CloseVoting{
		Workspace: p.workspaceID(), Decision: p.id, Stated: toProto[eventv1.Outcome](d.StatedOutcome), Winners: winners,
	})

	if d.Lot != nil {
		p.add(".lot", p.closedAt, &commandv1.DrawLot{
			Workspace: p.workspaceID(), Decision: p.id, Seed: d.Lot.Seed, Drawn: d.Lot.Drawn,
		})
	}
}

func (p *decisionImport) recordActs(start, end int) {
	for i := start; i < end; i++ {
		act := p.decision.Acts[i]
		p.add(".acts["+strconv.Itoa(i)+"]", timestamppb.New(act.At), &commandv1.RecordAct{
			Workspace: p.workspaceID(), Decision: p.id, Act: p.actMessage(act), Reason: plaintext(act.Reason),
		})
	}
}

func (p *importPlan) actMessage(act Act) *eventv1.ActRecorded {
	event := &eventv1.ActRecorded{
		Kind: toProto[eventv1.ActKind](act.Kind), Owner: p.pseudonymInAct(act.Owner), Due: act.Due.stringOrEmpty(),
		Objector: p.pseudonymInAct(act.Objector), AllowedByRule: act.AllowedByRule, WholeDay: act.WholeDay,
		SameAsOutcome: act.SameAsOutcome != nil && *act.SameAsOutcome, InPart: act.InPart,
	}

	if !act.WrittenAt.IsZero() {
		event.WrittenAt = timestamppb.New(act.WrittenAt)
	}
	if act.By == Electorate {
		event.ByElectorate = true
	} else {
		event.By = p.pseudonymInAct(act.By)
	}

	return event
}

// pseudonymInAct also finds members whom the file does not list, because a later act may name them.
func (p *importPlan) pseudonymInAct(shortID string) string {
	return cmp.Or(p.pseudonyms[shortID], p.baseline.Members[shortID].Participant)
}

// CharterOf holds the voting setup of one decision in a minutes file: its voting rule and its voters.
type CharterOf struct {
	// Decision is the full id of the decision that has this voting setup. Path locates it in the minutes file.
	Decision, Path string
	// Rule is the decision's voting rule, or nil. It names people by short ids such as "u1", not by pseudonyms.
	Rule     *eventv1.Rule
	Electors []*eventv1.Elector
}

// Charters returns the voting setup (rule and voters) of every decision in f but a member's request. Each voter has
// the participant's constituency, and is identified by the id that the file uses.
func Charters(f *File) []CharterOf {
	p := &importPlan{file: f, baseline: &Recorded{}, pseudonyms: map[string]string{}}
	participants := f.participantsByID()
	for id := range participants { // keep the file's ids instead of replacing them with pseudonyms
		p.pseudonyms[id] = id
	}

	var votingSetups []CharterOf
	for i, item := range f.Items {
		for j, d := range item.Decisions {
			if d.MemberRequest {
				continue
			}

			setup := CharterOf{Decision: p.decisionID(d.ID), Path: f.DecisionPath(i, j), Rule: p.defaultRule()}
			// Take the rule and the voters from the commands that an import would send.
			for _, step := range p.decisionSteps(i, j) {
				if writeCharter := step.Command.GetWriteCharter(); writeCharter.GetCharter().GetRule() != nil {
					setup.Rule = writeCharter.Charter.Rule
					setup.Rule.Options = uint32(len(writeCharter.Options))
				}
				if openVoting := step.Command.GetOpenVoting(); openVoting != nil {
					setup.Electors = openVoting.Electors
				}
			}

			for _, elector := range setup.Electors {
				elector.Constituency = string(participants[elector.Participant].Constituency)
				elector.EmployedByDepartment = participants[elector.Participant].EmployedByDepartment
			}

			votingSetups = append(votingSetups, setup)
		}
	}

	return votingSetups
}
