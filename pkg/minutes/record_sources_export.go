package minutes

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Conversion of the recorded sources of an item to those of a file.

// SourceRecord is a closed questionnaire or focus group.
type SourceRecord struct {
	People   *eventv1.ConsultedSource
	Title    decider.Words
	ClosedAt time.Time
	// Result is nil for a focus group that was held in Tavolo.
	Result *questionnaire.State
}

// addSources adds to the last item of a file its sources, and to its decisions which ones count. decisions are the
// recorded forms of the item's decisions.
//
// A source has the people that it had when voting opened, because they prove the roles. If they differ between two
// votes, for example after a respondent withdrew, the source appears twice.
func (r *Record) addSources(f *File, of ItemRecord, decisions []DecisionRecord, refs map[string]string, open Open) {
	x, in := &f.Items[len(f.Items)-1], r.InitiativeID+":"+r.SessionID
	var people []*eventv1.ConsultedSource // of each of x.Sources

	add := func(s SourceRecord) {
		source := f.sourceOf(s, refs, open)
		stem := source.ID[:min(len(source.ID), MaxIDLength-len("-1000"))]
		for n := 2; slices.ContainsFunc(x.Sources, func(s Source) bool { return s.ID == source.ID }); n++ {
			source.ID = stem + "-" + strconv.Itoa(n)
		}
		x.Sources, people = append(x.Sources, source), append(people, s.People)
	}

	known := slices.Clone(r.Sources[of.ID])
	for _, s := range of.StatedSources(in) {
		known = append(known, SourceRecord{s.People, s.Result.Title, s.Result.ClosesAt, s.Result})
		if s.In == in {
			add(known[len(known)-1])
		}
	}

	for i, d := range decisions {
		counted := []string{}
		for _, then := range d.Sources {
			at := slices.IndexFunc(people, func(p *eventv1.ConsultedSource) bool { return proto.Equal(p, then) })
			if at < 0 {
				source := findSource(known, then)
				source.People, at = then, len(people)
				add(source)
			}
			counted = append(counted, x.Sources[at].ID)
		}

		x.Decisions[i].Sources = &counted
	}

	for _, s := range r.Sources[of.ID] {
		listed := slices.ContainsFunc(people, func(p *eventv1.ConsultedSource) bool { return sameSource(p, s.People) })
		if !listed && (!s.ClosedAt.After(f.end()) || f.Session.ClosedAt.IsZero() && day(s.ClosedAt) == day(f.end())) {
			add(s)
		}
	}

	for i, d := range x.Decisions {
		if len(*d.Sources) == len(x.Sources) && !slices.ContainsFunc(x.Sources, f.closedWithin) {
			x.Decisions[i].Sources = nil
		}
	}
}

func sameSource(a, b *eventv1.ConsultedSource) bool {
	return a.Questionnaire == b.Questionnaire && a.Session == b.Session
}

// findSource returns the source with the same id, or the zero value.
func findSource(all []SourceRecord, like *eventv1.ConsultedSource) SourceRecord {
	for _, s := range all {
		if sameSource(s.People, like) {
			return s
		}
	}
	return SourceRecord{}
}

// fixedSources returns the ids of an item's sources that the minutes of this session did not state, and so cannot
// change. session is the recorded session as a file, or nil.
func (r *Record) fixedSources(of ItemRecord, session *File) (ids []string) {
	for _, link := range of.Sources {
		ids = append(ids, ownID(link.Questionnaire+link.Session))
	}

	if session != nil {
		for _, x := range session.Items {
			for _, s := range x.Sources {
				if x.ID == ownID(of.ID) {
					ids = append(ids, s.ID)
				}
			}
		}
	}

	return slices.DeleteFunc(ids, func(id string) bool {
		return slices.ContainsFunc(of.Stated, func(s questionnaire.Stated) bool {
			return s.In == r.InitiativeID+":"+r.SessionID && ownID(decision.SourceID(s.People)) == id
		})
	})
}

// sourceOf converts a source. It omits questions whose wording was erased.
func (f *File) sourceOf(s SourceRecord, refs map[string]string, open Open) Source {
	x := Source{ID: ownID(decision.SourceID(s.People)), Kind: SourceQuestionnaire, Title: open(s.Title)}
	if s.People.Session != "" {
		x.Kind = SourceFocusGroup
	}
	if closed := dayOf(s.ClosedAt); closed <= dayOf(f.end()) { // a session that is still open has no end yet
		x.ClosedOn = closed
	}

	x.setPeople(s.People)
	for _, pseudonym := range s.People.Respondents { // others would get a role if the file listed them
		if slices.ContainsFunc(f.Participants, func(p Participant) bool { return p.ID == refs[pseudonym] }) {
			x.Respondents = append(x.Respondents, refs[pseudonym])
		}
	}

	if s.Result == nil {
		return x
	}

	for _, q := range s.Result.Questions {
		question := SourceQuestion{Text: open(q.Text), Several: q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL}
		worded := question.Text != "" && q.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE
		for _, o := range q.Options {
			if o.Title.Sealed != nil {
				question.Options = append(question.Options, SourceOption{Title: open(o.Title)})
				worded = worded && open(o.Title) != ""
			}
		}

		// People may have withdrawn or added answers with names since the vote.
		if total := s.Result.Total(&q); int64(total.GetAnswered()) <= x.Answered.Total {
			question.setTotal(&q, total)
		}
		if worded {
			x.Questions = append(x.Questions, question)
		}
	}

	for outcome, reply := range answerReplies {
		if r := s.Result.Reply; r.GetReply() == reply {
			x.Reply = &SourceReply{outcome, open(s.Result.ReplyText), Day(r.Due), dayOf(s.Result.RepliedAt)}
		}
	}

	return x
}

// setPeople sets who was asked and who answered. In Tavolo, people can join or leave a group while a questionnaire is
// open, so the number of those asked is raised to include all respondents.
func (s *Source) setPeople(people *eventv1.ConsultedSource) {
	all := people.Asked
	if !people.FromMinutes && len(all) > 0 {
		all = decision.AskedIn(people)
	}

	asked, employedAsked := headCountOf(all)
	known, employedAnswered := headCountOf(people.AnsweredBy)
	s.Answered.Total = int64(people.Answered)
	if employedAsked > 0 {
		s.EmployedUsers = &EmployedUsers{Asked: employedAsked}
	}

	switch {
	case decision.IsComplete(people):
		if rest := s.Answered.Total - known.sum(); rest > 0 { // organisations have no constituency
			known[""] += rest
		}
		if len(asked) > 0 && known[""] > asked[""] {
			asked[""] = known[""]
		}
		if s.Answered.By = known; employedAsked+employedAnswered > 0 {
			s.EmployedUsers = &EmployedUsers{employedAsked, &employedAnswered}
		}
	case len(known) > 0:
		s.AnsweredAtLeast = &known
	}

	if len(asked) > 0 {
		if s.Asked = &asked; s.Answered.Total > asked.sum() {
			asked[""] += s.Answered.Total - asked.sum()
		}
	}
}

func headCountOf(all []*eventv1.ConstituencyCount) (count HeadCount, employedUsers int64) {
	count = HeadCount{}
	for _, c := range all {
		if count[Constituency(c.Constituency)] = int64(c.People); Constituency(c.Constituency) == ConstituencyUser {
			employedUsers = int64(c.Employed)
		}
	}
	return count, employedUsers
}

// setTotal sets the counts of a question that has its options already. A nil total sets none.
func (q *SourceQuestion) setTotal(outline *questionnaire.Question, total *eventv1.QuestionResult) {
	if total == nil {
		return
	}

	q.Answered = int64(total.Answered)
	for i, o := range outline.Options {
		count := FewOrNone
		if i < len(total.Counts) && total.Counts[i].Bound == eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
			count = Count(total.Counts[i].People)
		} else if o.Code == total.AlmostAll ||
			i < len(total.Counts) && total.Counts[i].Bound == eventv1.CountBound_COUNT_BOUND_ALMOST_ALL {
			count = AlmostAll
		}

		switch {
		case i < len(q.Options):
			q.Options[i].People = count
		case q.Several:
			q.NoneOfThese = count
		default:
			q.Ratings = append(q.Ratings, count)
		}
	}
}
