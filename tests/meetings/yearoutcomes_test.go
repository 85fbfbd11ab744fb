package meetings

import (
	"bytes"
	"fmt"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// This file has the steps of the drawn year that record, correct and remove outcomes.

// raise turns to a new item, and returns its outcome, which the server does not have yet.
func (y *drawnYear) raise() *modelOutcome {
	o := y.newItem()
	y.send(y.noteTaker, &commandv1.SetCurrentItem{Session: y.current.id, Item: o.item})
	return o
}

func (y *drawnYear) newItem() *modelOutcome {
	number := len(y.outcomes) + 1
	o := &modelOutcome{
		id: fmt.Sprint(y.current.id, ":d", number), item: fmt.Sprint(Orari, ":i", number), meeting: y.current,
		proposer: pickOne(y.random, matching(y.members(), y.isServiceUser)), present: y.members(),
	}
	y.outcomes, y.current.agenda = append(y.outcomes, o), append(y.current.agenda, o.item)

	y.send(y.noteTaker,
		&commandv1.ProposeItem{Item: o.item, Title: ClearText(fmt.Sprint("Punto ", number)), ProposedBy: o.proposer.id},
		&commandv1.SetAgenda{Session: y.current.id, Items: []string{o.item}, Append: true})
	return o
}

func (y *drawnYear) word(o *modelOutcome, terms outcomeTerms) (wording *commandv1.Text) {
	o.outcomeTerms, o.at, o.removed = terms, y.now, false
	o.sentAtOnce = y.hasManager && o.isRequest() && terms.otherBody == ""
	o.mark, wording = y.write("Esito")
	return wording
}

// agree records an outcome without a vote.
func (y *drawnYear) agree(terms outcomeTerms) *modelOutcome {
	o := y.raise()
	y.send(y.noteTaker, outcomeCommand(o, y.word(o, terms), false))
	return o
}

func outcomeCommand(o *modelOutcome, wording *commandv1.Text, replace bool) proto.Message {
	switch o.kind {
	case memberRequest:
		return &commandv1.RecordMemberRequest{Decision: o.id, Item: o.item, Wording: wording, Replace: replace, By: o.proposer.id}
	case outsideDecision:
		hearing := commandv1.Hearing_HEARING_ONLY_TOLD
		if o.heard {
			hearing = commandv1.Hearing_HEARING_HEARD_FIRST
		}
		return &commandv1.RecordOutsideDecision{
			Decision: o.id, Item: o.item, Wording: wording, Replace: replace,
			ByManagement: true, Hearing: hearing, Followed: o.followed,
		}
	}

	agreement := &commandv1.RecordAgreement{
		Decision: o.id, Item: o.item, Wording: wording, Replace: replace,
		LastWord: eventv1.LastWord_LAST_WORD_ADVICE, OpenQuestion: o.openQuestion,
	}
	switch {
	case o.kind == groupDecision:
		agreement.LastWord = eventv1.LastWord_LAST_WORD_GROUP
	case o.ratified:
		agreement.LastWord = eventv1.LastWord_LAST_WORD_MANAGEMENT
	case o.otherBody != "":
		agreement.OtherBody = ClearText(o.otherBody)
	}
	return agreement
}

func (y *drawnYear) vote(terms outcomeTerms, inFavour bool) bool {
	o := y.raise()
	o.byVote, o.rejected = true, !inFavour
	question := y.word(o, terms)

	charter := &eventv1.Charter{
		Rule:         &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Ratification: eventv1.Ratification_RATIFICATION_NONE, OnlyAdvises: o.kind == groupRequest && !o.ratified,
	}
	if o.ratified {
		charter.Ratification = eventv1.Ratification_RATIFICATION_MERIT
	}
	if o.kind == outsideDecision {
		charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: y.manager.id}
	}

	choice := map[bool]eventv1.Choice{true: eventv1.Choice_CHOICE_FOR, false: eventv1.Choice_CHOICE_AGAINST}[inFavour]
	opening, ballots := &commandv1.OpenVoting{Decision: o.id}, &commandv1.CastBallots{Decision: o.id}
	advice := &commandv1.GiveAdvice{Decision: o.id}
	for _, person := range o.present {
		elector := BindingElector(person.id)
		opening.Electors = append(opening.Electors, elector)
		if o.kind == outsideDecision && person != y.manager {
			elector.Standing = eventv1.Standing_STANDING_CONSULTED
			advice.Advice = append(advice.Advice, &eventv1.AdviceGiven{Participant: person.id, Advice: choice})
		} else {
			ballots.Ballots = append(ballots.Ballots, &eventv1.BallotCast{Participant: person.id, Choice: choice})
		}
	}

	y.send(y.noteTaker, &commandv1.PoseDecision{Decision: o.id, Item: o.item, Question: question},
		&commandv1.WriteCharter{Decision: o.id, Charter: charter}, opening)
	if len(advice.Advice) > 0 {
		y.send(y.noteTaker, advice)
	}
	y.send(y.noteTaker, ballots, &commandv1.CloseVoting{Decision: o.id})
	return true
}

func (y *drawnYear) canBeTakenBack(o *modelOutcome) bool {
	return o.meeting == y.current && o.stands() && !o.byVote
}

// replaceOutcome corrects a wrong wording or a wrong kind. The outcome keeps its tasks.
func (y *drawnYear) replaceOutcome() bool {
	o, found := drawOne(y, y.outcomes, y.canBeTakenBack)
	if !found {
		return false
	}

	y.takeBack(o)
	terms := pickOne(y.random, []outcomeTerms{{kind: groupDecision}, y.drawRequest(groupRequest), y.drawOutside()})
	y.send(y.noteTaker, outcomeCommand(o, y.word(o, terms), true))
	return true
}

func (y *drawnYear) takeOutcomeBack() bool {
	o, found := drawOne(y, y.outcomes, y.canBeTakenBack)
	if found {
		y.withdraw(o)
	}
	return found
}

func (y *drawnYear) withdraw(o *modelOutcome) {
	y.send(y.noteTaker, &commandv1.TakeBackOutcome{Decision: o.id})
	y.takeBack(o)
	for _, task := range matching(o.tasks, (*modelTask).isOpen) {
		task.dropped = true
	}
}

// removeItem tries to take an item off the agenda, which works only once its outcome is taken back.
func (y *drawnYear) removeItem() bool {
	o, found := drawOne(y, y.outcomes, y.canBeTakenBack)
	if !found {
		return false
	}

	agenda := matching(y.current.agenda, func(item string) bool { return item != o.item })
	command := &commandv1.SetAgenda{Workspace: DSM, Session: y.current.id, Items: agenda}
	ExpectCode(y.t, "removing "+o.item, y.noteTaker.Call(command, &commandv1.Receipt{}), "session/item-has-outcome")

	y.withdraw(o)
	y.send(y.noteTaker, command)
	y.current.agenda = agenda
	return true
}

func (y *drawnYear) strikeOutcome() bool {
	o, found := drawOne(y, y.outcomes, (*modelOutcome).stands)
	if found {
		y.send(y.noteTaker, &commandv1.StrikeDecision{Decision: o.id, Reason: ClearText("Un errore")})
		o.removed, o.meeting.approved = true, nil
	}
	return found
}

// correctWording imports the meeting's own file with one word changed, which must change nothing else. It leaves out
// the words that an addressee has read or answered.
func (y *drawnYear) correctWording() bool {
	o, found := drawOne(y, y.outcomes, func(o *modelOutcome) bool {
		wasRead := o.last(func(f followUp) bool { return f.step == stepSent || f.own || f.isAnswer() }) != nil
		return o.isPublic() && len(o.steps)+len(o.tasks) > 0 && !wasRead
	})
	if !found {
		return false
	}

	file := MustCallAs[apiv1.ExportMinutesResponse](y.noteTaker,
		&apiv1.ExportMinutesRequest{Workspace: DSM, Session: o.meeting.id, WithLaterChanges: true}).File
	mark, _ := y.write("Esito")
	y.note("%s becomes %s", o.mark, mark)
	y.noteSequence(MustCallAs[commandv1.Receipt](y.noteTaker, &apiv1.ImportMinutesRequest{
		Name: "minutes.json", File: bytes.ReplaceAll(file, []byte(o.mark), []byte(mark)),
		Because: y.withLastingNames("Un refuso"),
	}))
	o.mark, o.meeting.approved = mark, nil
	return true
}
