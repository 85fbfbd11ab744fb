package session

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file implements the date poll, which finds the date of a meeting (docs/rules/choices.md). The organizer proposes
// some dates. Anyone with the link, member or not, answers on which of them they can come. The organizer then chooses
// one. A date poll is not a decision about services, so it gives no one a role.
//
//	AskDates ──► AnswerDates … ──► ChooseDate, can be repeated ──► the meeting begins
//	                           └──► EndDates: the poll ends, and the names are erased
//
// The gateway links each answer to the device on which it was given; see web/pages/meeting.

const (
	// maxDates and minDates are the most and the fewest dates that a date poll may propose. They reuse the limits on
	// the number of options in a vote.
	maxDates, minDates = multichoice.Most, multichoice.Fewest
	// maxDatesAnswers is the maximum number of answers in a date poll, so that misuse of its link cannot flood the
	// event log.
	maxDatesAnswers = 500
	// maxAnswerIDBytes is the maximum length of the id of an answer in a date poll.
	maxAnswerIDBytes = 64
)

// Dates is the state of a poll that finds the date of a meeting.
type Dates struct {
	// Days lists the proposed dates in chronological order.
	Days []Day
	// Link is the secret token in the URL at which people answer the date poll. It is stored as an encrypted text.
	Link decider.Words
	// Answers lists the answers in the order in which people first gave them.
	Answers []DatesAnswer
	// Chosen is the date that the organizer chose, or zero.
	Chosen time.Time
	// Ended is true if the poll was ended, which removes its dates and answers.
	Ended bool
}

// Day is one of the dates that a date poll proposes.
type Day struct {
	StartsAt time.Time
	// Seq is the log sequence of the commit that first proposed the date. People who answered the poll earlier have not
	// seen this date.
	Seq uint64
}

// DatesAnswer is a person's latest answer in a date poll.
type DatesAnswer struct {
	// Answer is not the content but the id of this answer to the poll. The id stays when the person changes the answer.
	Answer string
	Name   decider.Words
	// Can lists the proposed dates to which the person answered "I can come".
	Can []time.Time
	Seq uint64
	// MergedInto is the id of another answer by the same person, or empty. Merged answers count as one.
	MergedInto string
}

// LatestAnswers returns each person's latest answer to the date poll. One person can have several answers for two
// reasons. Their answers may have been merged as duplicates, or they may have two participant ids. canonicalID maps a
// duplicate participant id to the id that the person keeps.
func (d *Dates) LatestAnswers(canonicalID func(participant string) string) []DatesAnswer {
	var latestPerPerson []DatesAnswer
	indexByPerson := map[string]int{}
	for _, answer := range d.Answers {
		mergedIDs := d.mergedAnswerIDs(answer)
		personID := canonicalID(mergedIDs[len(mergedIDs)-1])
		i, isSeen := indexByPerson[personID]
		switch {
		case !isSeen:
			indexByPerson[personID] = len(latestPerPerson)
			latestPerPerson = append(latestPerPerson, answer)
		case answer.Seq > latestPerPerson[i].Seq:
			latestPerPerson[i] = answer
		}
	}

	return latestPerPerson
}

// mergedAnswerIDs follows the merges of duplicate answers in the date poll. If answer A was merged into B, and B into
// C, it returns the ids A, B, C. It stops at a cycle, and before an answer that was withdrawn.
func (d *Dates) mergedAnswerIDs(answer DatesAnswer) []string {
	answerIDs := []string{answer.Answer}
	for answer.MergedInto != "" && !slices.Contains(answerIDs, answer.MergedInto) {
		mergeTargetIndex := d.answerIndex(answer.MergedInto)
		if mergeTargetIndex < 0 {
			break
		}
		answer = d.Answers[mergeTargetIndex]
		answerIDs = append(answerIDs, answer.Answer)
	}
	return answerIDs
}

// DatesOpen reports whether the meeting has a date poll that accepts answers.
func (s *State) DatesOpen() bool {
	if s.Phase != Prepared || s.Dates == nil {
		return false
	}
	return !s.Dates.Ended && s.Dates.Chosen.IsZero()
}

func (d *Dates) answerIndex(id string) int {
	return slices.IndexFunc(d.Answers, func(a DatesAnswer) bool { return a.Answer == id })
}

func (d *Dates) dayIndex(at time.Time) int {
	if d == nil {
		return -1
	}
	return slices.IndexFunc(d.Days, func(day Day) bool { return day.StartsAt.Equal(at) })
}

func (s *State) requireDatePoll() error {
	switch {
	case s.Phase != Prepared:
		return decider.Refuse("session/dates-too-late")
	case s.Dates == nil:
		return decider.Refuse("session/no-dates")
	}
	return nil
}

// withdrawPollAnswer lists the encryption key of the person's name in its event, so that the key is destroyed.
func (s *State) withdrawPollAnswer(c *commandv1.TakeBackDatesAnswer) (proto.Message, error) {
	if err := s.requireDatePoll(); err != nil {
		return nil, err
	}

	i := s.Dates.answerIndex(c.Answer)
	if i < 0 {
		return nil, nil
	}
	name := s.Dates.Answers[i].Name
	return &eventv1.DatesAnswerTakenBack{Answer: c.Answer, DestroyedKeys: decider.Keys(name.Sealed)}, nil
}

func (s *State) chooseDate(c *commandv1.ChooseDate, now time.Time) (proto.Message, error) {
	if err := s.requireDatePoll(); err != nil {
		return nil, err
	}

	start := timeOrZero(c.StartsAt)
	switch {
	case s.Dates.dayIndex(start) < 0:
		return nil, decider.Refuse("session/dates-changed")
	case start.Before(now):
		return nil, decider.Refuse("session/date-past")
	case start.Equal(s.Dates.Chosen) && start.Equal(s.StartsAt):
		return nil, nil
	}

	return &eventv1.DateChosen{StartsAt: timestamppb.New(start)}, nil
}

func (s *State) endDates() (proto.Message, error) {
	if err := s.requireDatePoll(); err != nil || s.Dates.Ended {
		return nil, err
	}

	pollEndedEvent := &eventv1.DatesEnded{}
	for _, answer := range s.Dates.Answers {
		pollEndedEvent.DestroyedKeys = append(pollEndedEvent.DestroyedKeys, decider.Keys(answer.Name.Sealed)...)
	}

	return pollEndedEvent, nil
}

// mergeDatesAnswers undoes the merge if c.Into is empty.
func (s *State) mergeDatesAnswers(c *commandv1.MergeDatesAnswers) (proto.Message, error) {
	if err := s.requireDatePoll(); err != nil {
		return nil, err
	}

	answerIndex, intoIndex := s.Dates.answerIndex(c.Answer), s.Dates.answerIndex(c.Into)
	isTargetMissing := c.Into != "" && intoIndex < 0
	switch {
	case answerIndex < 0 || isTargetMissing:
		return nil, decider.Refuse("session/dates-changed")
	case c.Into == s.Dates.Answers[answerIndex].MergedInto:
		return nil, nil
	case intoIndex >= 0 && slices.Contains(s.Dates.mergedAnswerIDs(s.Dates.Answers[intoIndex]), c.Answer):
		return nil, nil // already merged in the other direction; this would close a cycle
	}

	return &eventv1.DatesAnswerMerged{Answer: c.Answer, Into: c.Into}, nil
}

func distinctTimes(timestamps []*timestamppb.Timestamp) (times []time.Time) {
	for _, timestamp := range timestamps {
		times = append(times, timestamp.AsTime())
	}
	slices.SortFunc(times, time.Time.Compare)
	return slices.CompactFunc(times, time.Time.Equal)
}

func (s *State) askDates(c *commandv1.AskDates, now time.Time) (proto.Message, error) {
	if s.Phase != Prepared {
		return nil, decider.Refuse("session/dates-too-late")
	}

	startTimes := distinctTimes(c.StartsAt)
	if len(startTimes) < minDates || len(startTimes) > maxDates {
		return nil, decider.Refuse(
			"session/dates-how-many", "fewest", strconv.Itoa(minDates), "most", strconv.Itoa(maxDates),
			"found", strconv.Itoa(len(startTimes)),
		)
	}

	fact := &eventv1.DatesAsked{}
	isUnchanged := s.DatesOpen() && len(startTimes) == len(s.Dates.Days)
	for _, start := range startTimes {
		isNew := s.Dates.dayIndex(start) < 0
		if isNew && start.Before(now) {
			return nil, decider.Refuse("session/date-past")
		}
		isUnchanged = isUnchanged && !isNew
		fact.StartsAt = append(fact.StartsAt, timestamppb.New(start))
	}

	needsLink := s.Dates == nil || s.Dates.Ended || c.NewLink
	switch {
	case needsLink && c.Link.GetSealed() == nil:
		return nil, decider.Refuse("command/malformed") // the gateway generates the link
	case needsLink:
		fact.Link = c.Link.GetSealed()
	case isUnchanged:
		return nil, nil
	}

	return fact, nil
}

func (s *State) answerDates(c *commandv1.AnswerDates) (proto.Message, error) {
	if err := s.requireDatePoll(); err != nil {
		return nil, err
	}
	if !s.DatesOpen() {
		return nil, decider.Refuse("session/dates-over")
	}

	event := &eventv1.DatesAnswered{Answer: c.Answer}
	for _, start := range distinctTimes(c.Can) {
		if s.Dates.dayIndex(start) < 0 {
			return nil, decider.Refuse("session/dates-changed")
		}
		event.Can = append(event.Can, timestamppb.New(start))
	}

	switch {
	case c.Answer == "" || len(c.Answer) > maxAnswerIDBytes:
		return nil, decider.Refuse("command/malformed") // the gateway generates the id
	case s.Dates.answerIndex(c.Answer) >= 0:
		return event, nil // a changed answer needs no name, because the first answer had it
	case c.Name.GetSealed() == nil:
		return nil, decider.Refuse("session/dates-without-name")
	case len(s.Dates.Answers) >= maxDatesAnswers:
		return nil, decider.Refuse("session/dates-too-many", "most", strconv.Itoa(maxDatesAnswers))
	}

	event.Name = c.Name.GetSealed()
	return event, nil
}

// datePollForUpdate first replaces s.Dates with a copy, because other goroutines may be reading the previous state.
func (s *State) datePollForUpdate() *Dates {
	var dates Dates
	if s.Dates != nil {
		dates = *s.Dates
		dates.Answers = slices.Clone(dates.Answers)
	}
	s.Dates = &dates
	return s.Dates
}

func (s *State) evolveDates(f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_DatesAsked:
		s.datePollForUpdate().applyProposedDates(e.DatesAsked, f)
	case *eventv1.Event_DatesAnswered:
		s.datePollForUpdate().applyAnswer(e.DatesAnswered, f)
	case *eventv1.Event_DatesAnswerTakenBack:
		poll := s.datePollForUpdate()
		id := e.DatesAnswerTakenBack.Answer
		poll.Answers = slices.DeleteFunc(poll.Answers, func(a DatesAnswer) bool { return a.Answer == id })
	case *eventv1.Event_DatesAnswerMerged:
		poll := s.datePollForUpdate()
		if i := poll.answerIndex(e.DatesAnswerMerged.Answer); i >= 0 {
			poll.Answers[i].MergedInto = e.DatesAnswerMerged.Into
		}
	case *eventv1.Event_DateChosen:
		s.reschedule(timeOrZero(e.DateChosen.StartsAt))
		s.datePollForUpdate().Chosen = s.StartsAt
	case *eventv1.Event_DatesEnded:
		s.Dates = &Dates{Link: s.datePollForUpdate().Link, Ended: true}
	}
}

func (d *Dates) applyProposedDates(e *eventv1.DatesAsked, f decider.Fact) {
	var days []Day
	for _, start := range e.StartsAt {
		day := Day{StartsAt: timeOrZero(start), Seq: f.Seq}
		if i := d.dayIndex(day.StartsAt); i >= 0 {
			day = d.Days[i] // keep the log sequence at which the date was first proposed
		}
		days = append(days, day)
	}

	d.Days = days
	d.Chosen, d.Ended = time.Time{}, false
	if e.Link != nil {
		d.Link = f.SealedText("link", e.Link)
	}
}

// A changed answer replaces the dates but keeps the person's encrypted name.
func (d *Dates) applyAnswer(e *eventv1.DatesAnswered, f decider.Fact) {
	answer := DatesAnswer{Answer: e.Answer, Name: f.SealedText("name", e.Name), Seq: f.Seq}
	for _, start := range e.Can {
		answer.Can = append(answer.Can, timeOrZero(start))
	}

	if i := d.answerIndex(e.Answer); i >= 0 {
		answer.Name, answer.MergedInto = d.Answers[i].Name, d.Answers[i].MergedInto
		d.Answers[i] = answer
	} else {
		d.Answers = append(d.Answers, answer)
	}
}
