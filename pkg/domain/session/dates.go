package session

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/options"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The date of a meeting can be found with a poll (docs/rules/choices.md). The organizer proposes some dates. Anyone
// with the link answers which ones suit, with or without a seat in the group. The organizer then chooses one. This
// is not a decision about services, so no one gets a role from it.
//
//	AskDates ──► AnswerDates … ──► ChooseDate, can be repeated ──► the meeting begins
//	                           └──► EndDates: the poll ends, and the names are erased
//
// The device on which an answer was given identifies its author: services/gateway/site/dates.go.

const (
	// maxDates and minDates limit the number of dates, like the options of a decision.
	maxDates, minDates = options.Most, options.Fewest
	// maxDatesAnswers limits the answers, so that misuse of the link cannot fill the log. No meeting that is
	// planned with a poll has more participants.
	maxDatesAnswers = 500
	// maxAnswerIDBytes is the maximum length of an answer's id, which the device stores.
	maxAnswerIDBytes = 64
)

// Dates is the poll about the date.
type Dates struct {
	// Days are the proposed dates, in order.
	Days []Day
	// Link is the secret part of the link.
	Link decider.Words
	// Answers are in the order in which people first answered.
	Answers []DatesAnswer
	// Chosen is the chosen date, or zero. Ended means that the poll is over and has no dates any more.
	Chosen time.Time
	Ended  bool
}

// Day is one of the proposed dates.
type Day struct {
	StartsAt time.Time
	// Seq is the commit that first proposed it. Earlier answers do not cover it.
	Seq uint64
}

// DatesAnswer is a person's latest answer.
type DatesAnswer struct {
	Answer string
	Name   decider.Words
	Can    []time.Time
	Seq    uint64
	// MergedInto is the other answer of the same person, with which this one counts once, or "".
	MergedInto string
}

// Counted returns the latest answer of each person. The function person maps merged participants to the first one.
func (d *Dates) Counted(person func(participant string) string) []DatesAnswer {
	whose := func(a DatesAnswer) string {
		for seen := 0; a.MergedInto != "" && seen < len(d.Answers); seen++ {
			i := d.answer(a.MergedInto)
			if i < 0 {
				break // the other answer was withdrawn
			}
			a = d.Answers[i]
		}
		return person(a.Answer)
	}

	var all []DatesAnswer
	at := map[string]int{}
	for _, a := range d.Answers {
		who := whose(a)
		i, counted := at[who]
		switch {
		case !counted:
			at[who], all = len(all), append(all, a)
		case a.Seq > all[i].Seq:
			all[i] = a
		}
	}

	return all
}

// DatesOpen reports whether the poll accepts answers.
func (s *State) DatesOpen() bool {
	return s.Phase == Prepared && s.Dates != nil && !s.Dates.Ended && s.Dates.Chosen.IsZero()
}

func (d *Dates) answer(id string) int {
	if d == nil {
		return -1
	}
	return slices.IndexFunc(d.Answers, func(a DatesAnswer) bool { return a.Answer == id })
}

func (d *Dates) day(at time.Time) int {
	if d == nil {
		return -1
	}
	return slices.IndexFunc(d.Days, func(x Day) bool { return x.StartsAt.Equal(at) })
}

// keys returns the keys of all names.
func (d *Dates) keys() [][]byte {
	var names []*eventv1.Sealed
	for _, a := range d.Answers {
		names = append(names, a.Name.Sealed)
	}
	return decider.Keys(names...)
}

// decideDates decides the commands of this file. It returns nil if nothing changes.
func (s *State) decideDates(cmd *commandv1.Command, now time.Time) (proto.Message, error) {
	if s.Phase != Prepared {
		return nil, decider.Refuse("session/dates-too-late")
	}

	d := s.Dates
	if c := cmd.GetAskDates(); c != nil {
		return s.askDates(c, now)
	}
	if d == nil {
		return nil, decider.Refuse("session/no-dates")
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_AnswerDates:
		return s.answerDates(c.AnswerDates)
	case *commandv1.Command_TakeBackDatesAnswer:
		i := d.answer(c.TakeBackDatesAnswer.Answer)
		if i < 0 {
			return nil, nil
		}
		return &eventv1.DatesAnswerTakenBack{Answer: d.Answers[i].Answer, DestroyedKeys: decider.Keys(d.Answers[i].Name.Sealed)}, nil
	case *commandv1.Command_MergeDatesAnswers:
		return s.mergeDates(c.MergeDatesAnswers)
	case *commandv1.Command_ChooseDate:
		at := toTime(c.ChooseDate.StartsAt)
		switch {
		case d.day(at) < 0:
			return nil, decider.Refuse("session/dates-changed")
		case at.Before(now):
			return nil, decider.Refuse("session/date-past")
		case at.Equal(d.Chosen) && at.Equal(s.StartsAt):
			return nil, nil
		}
		return &eventv1.DateChosen{StartsAt: timestamppb.New(at)}, nil
	case *commandv1.Command_EndDates:
		if d.Ended {
			return nil, nil
		}
		return &eventv1.DatesEnded{DestroyedKeys: d.keys()}, nil
	}

	return nil, decider.Refuse("session/not-its-command")
}

// mergeDates merges two answers of one person, or makes one count separately again.
func (s *State) mergeDates(c *commandv1.MergeDatesAnswers) (proto.Message, error) {
	i := s.Dates.answer(c.Answer)
	switch {
	case i < 0, c.Into != "" && s.Dates.answer(c.Into) < 0:
		return nil, decider.Refuse("session/dates-changed")
	case c.Into == s.Dates.Answers[i].MergedInto:
		return nil, nil
	}

	for other, seen := c.Into, 0; other != "" && seen <= len(s.Dates.Answers); seen++ {
		if other == c.Answer {
			return nil, nil // already merged, in the other direction
		}
		if j := s.Dates.answer(other); j >= 0 {
			other = s.Dates.Answers[j].MergedInto
		} else {
			other = ""
		}
	}

	return &eventv1.DatesAnswerMerged{Answer: c.Answer, Into: c.Into}, nil
}

// askDates sorts the dates and removes duplicates. Dates from an earlier question may have passed meanwhile.
func (s *State) askDates(c *commandv1.AskDates, now time.Time) (proto.Message, error) {
	var days []time.Time
	for _, at := range c.StartsAt {
		days = append(days, at.AsTime())
	}

	slices.SortFunc(days, time.Time.Compare)
	days = slices.CompactFunc(days, time.Time.Equal)
	if len(days) < minDates || len(days) > maxDates {
		return nil, decider.Refuse(
			"session/dates-how-many", "fewest", strconv.Itoa(minDates), "most", strconv.Itoa(maxDates),
			"found", strconv.Itoa(len(days)),
		)
	}

	fact, same := &eventv1.DatesAsked{}, s.DatesOpen() && len(days) == len(s.Dates.Days)
	for _, at := range days {
		there := s.Dates.day(at) >= 0
		if !there && at.Before(now) {
			return nil, decider.Refuse("session/date-past")
		}
		same = same && there
		fact.StartsAt = append(fact.StartsAt, timestamppb.New(at))
	}

	if s.Dates == nil || s.Dates.Ended || c.NewLink {
		if fact.Link = c.Link.GetSealed(); fact.Link == nil {
			return nil, decider.Refuse("command/malformed") // the gateway generates the link
		}
	} else if same {
		return nil, nil
	}

	return fact, nil
}

func (s *State) answerDates(c *commandv1.AnswerDates) (proto.Message, error) {
	if !s.DatesOpen() {
		return nil, decider.Refuse("session/dates-over")
	}

	var can []time.Time
	for _, at := range c.Can {
		if s.Dates.day(at.AsTime()) < 0 {
			return nil, decider.Refuse("session/dates-changed")
		}
		can = append(can, at.AsTime())
	}

	slices.SortFunc(can, time.Time.Compare)
	can = slices.CompactFunc(can, time.Time.Equal)
	was := s.Dates.answer(c.Answer)
	switch {
	case c.Answer == "" || len(c.Answer) > maxAnswerIDBytes:
		return nil, decider.Refuse("command/malformed") // the gateway generates the id
	case was < 0 && c.Name.GetSealed() == nil:
		return nil, decider.Refuse("session/dates-without-name")
	case was < 0 && len(s.Dates.Answers) >= maxDatesAnswers:
		return nil, decider.Refuse("session/dates-too-many", "most", strconv.Itoa(maxDatesAnswers))
	}

	fact := &eventv1.DatesAnswered{Answer: c.Answer}
	if was < 0 {
		fact.Name = c.Name.GetSealed() // only the first answer contains the name
	}

	for _, at := range can {
		fact.Can = append(fact.Can, timestamppb.New(at))
	}

	return fact, nil
}

// evolveDates folds the events of this file, and reports whether the event was one of them.
func (s *State) evolveDates(f decider.Fact) bool {
	switch f.Event.Fact.(type) {
	case *eventv1.Event_DatesAsked, *eventv1.Event_DatesAnswered, *eventv1.Event_DatesAnswerTakenBack, *eventv1.Event_DateChosen, *eventv1.Event_DatesEnded, *eventv1.Event_DatesAnswerMerged:
	default:
		return false
	}

	d := Dates{}
	if s.Dates != nil { // copy: other goroutines may be reading the previous state
		d = *s.Dates
		d.Answers = slices.Clone(d.Answers)
	}

	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_DatesAsked:
		was := d.Days
		d.Days, d.Chosen, d.Ended = nil, time.Time{}, false
		for _, at := range e.DatesAsked.StartsAt {
			day := Day{toTime(at), f.Seq}
			if i := slices.IndexFunc(was, func(x Day) bool { return x.StartsAt.Equal(day.StartsAt) }); i >= 0 {
				day = was[i]
			}
			d.Days = append(d.Days, day)
		}

		if e.DatesAsked.Link != nil {
			d.Link = f.Words("link", e.DatesAsked.Link)
		}
	case *eventv1.Event_DatesAnswered:
		a := DatesAnswer{Answer: e.DatesAnswered.Answer, Name: f.Words("name", e.DatesAnswered.Name), Seq: f.Seq}
		for _, at := range e.DatesAnswered.Can {
			a.Can = append(a.Can, toTime(at))
		}
		if i := d.answer(a.Answer); i >= 0 {
			a.Name, a.MergedInto = d.Answers[i].Name, d.Answers[i].MergedInto
			d.Answers[i] = a
		} else {
			d.Answers = append(d.Answers, a)
		}
	case *eventv1.Event_DatesAnswerTakenBack:
		d.Answers = slices.DeleteFunc(d.Answers, func(a DatesAnswer) bool { return a.Answer == e.DatesAnswerTakenBack.Answer })
	case *eventv1.Event_DatesAnswerMerged:
		if i := d.answer(e.DatesAnswerMerged.Answer); i >= 0 {
			d.Answers[i].MergedInto = e.DatesAnswerMerged.Into
		}
	case *eventv1.Event_DateChosen:
		at := toTime(e.DateChosen.StartsAt)
		s.move(at)
		s.StartsAt, d.Chosen = at, at
	case *eventv1.Event_DatesEnded:
		d = Dates{Link: d.Link, Ended: true}
	}

	s.Dates = &d
	return true
}
