package minutesfile

import (
	"cmp"
	"encoding/json"
	"slices"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// recordedDecision is a decision that is already in the event log, with the questionnaires and focus groups that
// informed it.
type recordedDecision struct {
	Decision
	itemID  string
	sources *eventv1.SourcesConsulted
}

func (p *importPlan) correctSession(recorded *File) {
	p.correctSessionDetails(recorded)

	// Entries are deleted from these maps as they are found in the file. The entries that remain were removed from the
	// minutes.
	unmatchedItems := map[string]Item{}
	unmatchedDecisions := map[string]recordedDecision{}
	for _, item := range recorded.Items {
		unmatchedItems[item.ID] = item
		for _, d := range item.Decisions {
			unmatchedDecisions[d.ID] = recordedDecision{Decision: d, itemID: item.ID, sources: p.sourcesForDecision(&item, &d)}
		}
	}

	p.recordRejectedItems()
	p.recordOuterNotes()
	for i, item := range p.file.Items {
		path, recordedItem := itemPath(i), unmatchedItems[item.ID]
		p.recordItem(item, path)
		p.syncSources(item, recordedItem, path+".sources")
		p.recordNotes(item, recordedItem, path)
		p.correctContributions(item, recordedItem, path+".contributions")
		delete(unmatchedItems, item.ID)

		for j, d := range item.Decisions {
			if previous, exists := unmatchedDecisions[d.ID]; exists {
				p.correctDecision(i, j, previous)
				delete(unmatchedDecisions, d.ID)
			} else {
				p.recordNewDecision(i, j)
			}
		}

		p.addFinalAgendaRejection(item, path)
	}

	p.deleteRemovedParts(recorded, unmatchedItems, unmatchedDecisions)
}

func (p *importPlan) deleteRemovedParts(
	recorded *File, removedItems map[string]Item, removedDecisions map[string]recordedDecision,
) {
	for _, item := range recorded.Items { // not over the maps, so that the order is deterministic
		if _, isRemoved := removedItems[item.ID]; isRemoved {
			emptyItem := Item{ID: item.ID}
			p.syncSources(emptyItem, item, "items") // syncing with an empty item deletes the questionnaires
			p.correctContributions(emptyItem, item, "items")
		}

		for _, d := range item.Decisions {
			// A file does not delete what an export would omit too.
			if _, isRemoved := removedDecisions[d.ID]; isRemoved && !slices.Contains(p.baseline.NotExported, d.ID) {
				p.add("items", p.openedAt, &commandv1.StrikeDecision{
					Workspace: p.workspaceID(), Decision: p.decisionID(d.ID), Reason: plaintext("not in the corrected minutes"),
				})
			}
		}
	}
}

func (p *importPlan) correctSessionDetails(recorded *File) {
	session := p.file.Session
	listed := p.file.participantsByID()
	attendance := slices.DeleteFunc(participantsWithoutNames(recorded), func(participant Participant) bool {
		_, isListed := listed[participant.ID]
		return !isListed && slices.Contains(p.baseline.OnlyMentioned, participant.ID)
	})
	sameAttendance := slices.EqualFunc(participantsWithoutNames(p.file), attendance,
		func(a, b Participant) bool { return equalJSON(a, b) })
	sameAgenda := slices.EqualFunc(p.file.Items, recorded.Items, func(a, b Item) bool { return a.ID == b.ID })
	if sameAttendance && sameAgenda && equalJSON(session, recorded.Session) {
		return
	}

	command := &commandv1.CorrectSession{
		Workspace: p.workspaceID(), Session: p.sessionID(), Title: plaintext(session.Title),
		Kind: toProto[eventv1.SessionKind](session.Kind), OpenedAt: p.openedAt, Seats: p.correctedAttendance(recorded), Items: p.agendaIDs(),
		WholeDay: session.WholeDay, Unnamed: headCountMap(session.PresentCount), Place: plaintext(session.Place),
	}
	if !session.ClosedAt.IsZero() {
		command.ClosedAt = p.closedAt
	}

	p.add("session", p.openedAt, command)
}

// correctedAttendance does not seat a person whom an export lists only because it mentions her, such as an absent member
// who counted for a quorum.
func (p *importPlan) correctedAttendance(recorded *File) (seats []*eventv1.ParticipantSeated) {
	exported := recorded.participantsByID()
	for i, seat := range p.attendance() {
		person := p.file.Participants[i]
		person.Name = exported[person.ID].Name
		if !slices.Contains(p.baseline.OnlyMentioned, person.ID) || !equalJSON(person, exported[person.ID]) {
			seats = append(seats, seat)
		}
	}
	return seats
}

// changesDay reports whether the file gives the meeting another day, which its decisions and contributions must follow.
func (p *importPlan) changesDay() bool {
	return formatDay(p.file.Session.OpenedAt) != formatDay(p.baseline.Session.Session.OpenedAt)
}

func (p *importPlan) correctContributions(item, recorded Item, path string) {
	// Take the file's contributions, but do not overwrite a text that was corrected or removed in Tavolo.
	contributions, _ := p.baseline.withProtectedTexts(item, recorded.Contributions)
	isRedated := p.changesDay() && len(contributions) > 0 && len(p.baseline.HeldHere) == 0
	if isRedated || !equalJSON(contributions, recorded.Contributions) {
		p.add(path, p.openedAt, &commandv1.CorrectContributions{
			Workspace: p.workspaceID(), Item: p.itemID(item.ID), Session: p.sessionID(),
			Contributions: p.contributionMessages(contributions), Decisions: p.baseline.Decided,
		})
	}
}

func (p *importPlan) correctDecision(itemIndex, decisionIndex int, recorded recordedDecision) {
	item := &p.file.Items[itemIndex]
	fileDecision := item.Decisions[decisionIndex]
	changedSources := p.correctedSources(item, &fileDecision, recorded.sources)
	// CorrectedBecause has one reason per correction. The file repeats the recorded reasons first, but may have fewer.
	oldReasonCount := min(len(recorded.CorrectedBecause), len(fileDecision.CorrectedBecause))
	newReasons := fileDecision.CorrectedBecause[oldReasonCount:]

	// Exclude some fields from the comparison by giving them their recorded values.
	fileDecision = withRecordedBallotBy(fileDecision, recorded.Decision)
	if outcome, isSecret := p.baseline.SecretOutcomes[fileDecision.ID]; isSecret {
		fileDecision = withRecordedCount(fileDecision, recorded.Decision, outcome)
	}
	if outcome, ok := p.baseline.OverrulingOutcomes[fileDecision.ID]; ok && fileDecision.StatedOutcome == outcome {
		fileDecision.StatedOutcome = recorded.StatedOutcome
	}
	fileDecision.Sources = recorded.Sources   // already compared by correctedSources
	fileDecision.Disputes = recorded.Disputes // importing a file never changes recorded disputes
	fileDecision.CorrectedBecause = recorded.CorrectedBecause
	fileDecision.Acts = recorded.Acts // compared by mergeActs
	if applied, ok := p.baseline.AppliedCharters[fileDecision.ID]; ok && equalJSON(applied.Charter, fileDecision.Charter) {
		fileDecision.Charter = recorded.Charter
	}
	isRedated := p.changesDay() && !slices.Contains(p.baseline.HeldHere, fileDecision.ID)
	isRestUnchanged := changedSources == nil && !isRedated && item.ID == recorded.itemID &&
		equalJSON(recorded.Decision, fileDecision) && !p.changesVotersSide(fileDecision.ID)

	inFile := &item.Decisions[decisionIndex]
	acts, changesActs := p.baseline.mergeActs(*inFile, recorded.Acts)
	isKeptAgainstFile := func(a Act) bool { return !containsAct(inFile.Acts, a) && !p.baseline.Acts[inFile.ID].isFixed(a) }
	explainsOmission := len(newReasons) > 0 && slices.ContainsFunc(acts, isKeptAgainstFile) // so the file is not unchanged
	if isRestUnchanged && !changesActs && !explainsOmission {
		return
	}
	inFile.Acts = acts
	if !slices.Contains(p.baseline.HeldHere, inFile.ID) { // past minutes go on following the standing rule
		inFile.Charter = fileDecision.Charter
		if !p.changesVotersSide(inFile.ID) && hasSameCount(fileDecision, recorded.Decision) {
			inFile.restoreWithheldCount(fileDecision)
		}
	}

	if len(newReasons) == 0 {
		newReasons = []string{""} // one correction without a reason
	}
	steps := withSources(p.decisionSteps(itemIndex, decisionIndex), changedSources)
	p.replaceDecision(itemIndex, decisionIndex, steps, newReasons)
	p.steps[len(p.steps)-1].Command.GetCorrectDecision().Rewords = !sameWording(fileDecision, recorded.Decision)
}

func sameWording(a, b Decision) bool {
	return a.Question == b.Question &&
		slices.EqualFunc(a.Amendments, b.Amendments, func(a, b Amendment) bool { return a.Text == b.Text }) &&
		slices.EqualFunc(a.Options, b.Options, func(a, b Option) bool { return a.Title == b.Title })
}

// An import must not change who entered a ballot.
func withRecordedBallotBy(d, recorded Decision) Decision {
	d.Electorate = slices.Clone(d.Electorate)
	for i, elector := range d.Electorate {
		index := slices.IndexFunc(recorded.Electorate, func(previous Elector) bool {
			return previous.Participant == elector.Participant && sameBallot(previous, elector)
		})
		if index >= 0 {
			d.Electorate[i].BallotBy = recorded.Electorate[index].BallotBy
		}
	}

	return d
}

func sameBallot(a, b Elector) bool {
	return a.Ballot == b.Ballot && equalJSON(a.Choices, b.Choices) && equalJSON(a.Ranking, b.Ranking)
}

// withProtectedTexts returns the contributions of the file's item. If a contribution's text was removed or corrected in
// Tavolo, the recorded text replaces the file's text. ignored counts the texts of the file that were discarded.
func (r *Recorded) withProtectedTexts(item Item, recorded []Contribution) (contributions []Contribution, ignored int) {
	hidden := slices.DeleteFunc(slices.Clone(r.Unsaid[item.ID]), func(i int) bool { return slices.Contains(r.OnlyRefused[item.ID], i) })
	contributions = withOmittedWords(item.Contributions, recorded, hidden)
	for _, i := range slices.Concat(r.Unsaid[item.ID], r.Mended[item.ID]) {
		if i >= len(contributions) || i >= len(recorded) || contributions[i].By != recorded[i].By {
			continue // the file has no matching contribution at this position
		}
		if contributions[i].Text != "" && contributions[i].Text != recorded[i].Text {
			ignored++
		}
		contributions[i].Text = recorded[i].Text
	}

	return contributions, ignored
}

// withOmittedWords gives each contribution without a text the recorded one, because its speaker may have allowed her
// words since the file was exported. It pairs each speaker's contributions in their order.
func withOmittedWords(inFile, recorded []Contribution, unsaid []int) []Contribution {
	var bySpeaker map[string][]Contribution
	for i, contribution := range recorded {
		if slices.Contains(unsaid, i) { // hidden words must not reappear at another position
			contribution.Text = ""
		}
		appendToMap(&bySpeaker, contribution.By, contribution)
	}

	contributions := slices.Clone(inFile)
	for i, contribution := range contributions {
		if own := bySpeaker[contribution.By]; len(own) > 0 {
			contributions[i].Text = cmp.Or(contribution.Text, own[0].Text)
			bySpeaker[contribution.By] = own[1:]
		}
	}
	return contributions
}

// CountIgnoredTexts returns how many texts in the file f an import will ignore. An import never overwrites a
// contribution that was corrected, withdrawn or hidden in Tavolo, a text that was erased, or an item's newer title.
func CountIgnoredTexts(f *File, recorded *Recorded) (ignoredTexts int) {
	ignoredTexts = keepErasedTexts(normalize(f), recorded).ignored
	for _, item := range f.Items {
		if recorded.hasOutdatedTitle(item) {
			ignoredTexts++
		}
	}
	if recorded.Session == nil {
		return ignoredTexts
	}

	for _, item := range f.Items {
		for _, recordedItem := range recorded.Session.Items {
			if recordedItem.ID == item.ID {
				_, ignoredInItem := recorded.withProtectedTexts(item, recordedItem.Contributions)
				ignoredTexts += ignoredInItem
			}
		}
	}

	return ignoredTexts
}

// participantsWithoutNames returns the participants without names, because names belong to the initiative and not to
// the session.
func participantsWithoutNames(f *File) []Participant {
	participants := slices.Clone(f.Participants)
	for i := range participants {
		participants[i].Name = ""
	}

	// The record lists the guests last.
	guests := slices.DeleteFunc(slices.Clone(participants), func(p Participant) bool { return !p.Guest })
	return append(slices.DeleteFunc(participants, func(p Participant) bool { return p.Guest }), guests...)
}

func equalJSON(a, b any) bool {
	jsonA, errA := json.Marshal(a)
	jsonB, errB := json.Marshal(b)
	return errA == nil && errB == nil && string(jsonA) == string(jsonB)
}
