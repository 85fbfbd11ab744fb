package minutes

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Conversion of the sources in a file to commands. record_sources_export.go converts them back.

var answerReplies = map[Reply]eventv1.AnswerReply{
	ReplyAccepted: eventv1.AnswerReply_ANSWER_REPLY_YES,
	ReplyPartly:   eventv1.AnswerReply_ANSWER_REPLY_PARTLY,
	ReplyRefused:  eventv1.AnswerReply_ANSWER_REPLY_NO,
}

// stateSources records the sources of an item if they differ from those of was, the recorded item. It leaves out
// those that the record has from elsewhere.
func (p *stepPlan) stateSources(x, was Item, path string) {
	command := func(sources []Source) *commandv1.StateSources {
		c := &commandv1.StateSources{Workspace: p.ws(), Item: p.item(x.ID), Session: p.session()}
		for _, s := range sources {
			if !slices.Contains(p.recorded.FixedSources[x.ID], s.ID) {
				c.Sources = append(c.Sources, p.source(&s))
			}
		}
		return c
	}

	if c := command(x.Sources); !proto.Equal(c, command(was.Sources)) {
		p.add(path, p.opened, &commandv1.Command{Of: &commandv1.Command_StateSources{StateSources: c}})
	}
}

// consulted returns the sources that count for a decision, or nil if there are none.
func (p *stepPlan) consulted(x *Item, d *Decision) *eventv1.SourcesConsulted {
	sources := x.countedSources(d)
	if len(sources) == 0 {
		return nil
	}

	slices.SortFunc(sources, func(a, b Source) int { return strings.Compare(a.ID, b.ID) })
	all := &eventv1.SourcesConsulted{}
	for _, s := range sources {
		all.Sources = append(all.Sources, p.people(&s))
	}

	return all
}

// correctedSources returns the sources that count for a recorded decision if the file changes them, and otherwise nil.
// Of a vote that was held in Tavolo, it reports only added sources, which the ledger then refuses: files from before
// the format had sources must not remove any.
func (p *stepPlan) correctedSources(x *Item, d *Decision, recorded *eventv1.SourcesConsulted) *eventv1.SourcesConsulted {
	stated := p.consulted(x, d)
	added := slices.ContainsFunc(stated.GetSources(), func(s *eventv1.ConsultedSource) bool {
		return !slices.ContainsFunc(recorded.GetSources(), func(was *eventv1.ConsultedSource) bool {
			return was.Questionnaire == s.Questionnaire && was.Session == s.Session
		})
	})

	switch {
	case proto.Equal(stated, recorded), !added && slices.Contains(p.recorded.HeldHere, d.ID):
		return nil
	case stated == nil:
		return &eventv1.SourcesConsulted{}
	}

	return stated
}

// withSources sets the sources in the step that opens the voting.
func withSources(steps []Step, sources *eventv1.SourcesConsulted) []Step {
	for _, s := range steps {
		if open := s.Command.GetOpenVoting(); open != nil {
			open.Sources = sources
		}
	}
	return steps
}

// source returns a source with the totals that the ledger will record, so that a second import finds no difference.
func (p *stepPlan) source(s *Source) *commandv1.NewSource {
	c := &commandv1.NewSource{People: p.people(s), Title: clearText(s.Title), ClosedAt: s.ClosedOn.noon()}
	for i, q := range s.Questions {
		question := &commandv1.NewQuestion{Kind: q.kind(), Text: clearText(q.Text)}
		for _, o := range q.Options {
			question.Options = append(question.Options, &commandv1.NewOption{Title: clearText(o.Title)})
		}

		total := q.total(i, q.base(s))
		if total != nil {
			c.Results = append(c.Results, total)
		} else if question.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE { // as an export has it
			question.Kind = eventv1.QuestionKind_QUESTION_KIND_TEXT
		}

		c.Questions = append(c.Questions, question)
	}

	if r := s.Reply; r != nil {
		c.Reply = &commandv1.NewReply{
			Reply: answerReplies[r.Outcome], Text: clearText(r.Text), Due: string(r.Due), At: r.GivenOn.noon(),
		}
	}

	return c
}

// people returns who was asked and who answered.
func (p *stepPlan) people(s *Source) *eventv1.ConsultedSource {
	people := &eventv1.ConsultedSource{FromMinutes: true, Answered: uint32(s.Answered.Total), Complete: s.isComplete()}
	if id := p.file.Initiative.ID + ":" + s.ID; s.Kind == SourceFocusGroup {
		people.Session = id
	} else {
		people.Questionnaire = id
	}

	var asked, answered int64
	if e := s.EmployedUsers; e != nil {
		if asked = e.Asked; e.Answered != nil && people.Complete {
			answered = *e.Answered
		}
	}

	known := s.AnsweredAtLeast
	if s.Answered.By != nil {
		known = &s.Answered.By
	}

	people.Asked, people.AnsweredBy = constituencyCounts(s.Asked, asked), constituencyCounts(known, answered)
	for _, id := range s.Respondents {
		people.Respondents = append(people.Respondents, p.pseudonym[id])
	}

	return people
}

func constituencyCounts(count *HeadCount, employedUsers int64) (all []*eventv1.ConstituencyCount) {
	people := heads(count)
	for _, code := range slices.Sorted(maps.Keys(people)) {
		c := &eventv1.ConstituencyCount{Constituency: code, People: people[code]}
		if Constituency(code) == ConstituencyUser {
			c.Employed = uint32(employedUsers)
		}
		all = append(all, c)
	}

	return all
}

func (q *SourceQuestion) kind() eventv1.QuestionKind {
	switch {
	case len(q.Ratings) > 0:
		return eventv1.QuestionKind_QUESTION_KIND_SCALE
	case q.Several:
		return eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	case len(q.Options) > 0:
		return eventv1.QuestionKind_QUESTION_KIND_ONE
	}

	return eventv1.QuestionKind_QUESTION_KIND_TEXT
}

// total returns what readers may see of the counts of a question, or nil. index is its position in the source.
func (q *SourceQuestion) total(index int, base int64) *eventv1.QuestionResult {
	outline, total := questionnaire.Outline(index, q.kind(), len(q.Options)), &eventv1.QuestionResult{Answered: uint32(base)}
	for i, count := range q.counts() {
		c := &eventv1.OptionCount{Option: outline.Options[i].Code, People: uint32(max(count, 0))}
		if count == AlmostAll {
			c.Bound = eventv1.CountBound_COUNT_BOUND_ALMOST_ALL
		}
		total.Counts = append(total.Counts, c)
	}

	return outline.ReleaseTotal(total)
}

// noon returns the time that the record uses for the day, or nil for an empty Day.
func (d Day) noon() *timestamppb.Timestamp {
	at, err := time.Parse(time.DateOnly, string(d))
	if err != nil {
		return nil
	}
	return timestamppb.New(noon(at))
}

func sourcesPath(item int) string { return "items[" + strconv.Itoa(item) + "].sources" }
