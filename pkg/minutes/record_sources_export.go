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

// addSources adds the sources of the file's last item, and lists in each decision those that count. decisions are the
// recorded forms of the item's decisions.
//
// A source has the people that it had when voting opened, because they prove the roles. If they differ between two
// votes, for example after a respondent withdrew, the source appears twice.
func (r *Record) addSources(
	f *File, record ItemRecord, decisions []DecisionRecord, shortIDs map[string]string, open Open,
) {
	item := &f.Items[len(f.Items)-1]
	sessionID := r.fullSessionID()
	var people []*eventv1.ConsultedSource // of each of item.Sources

	add := func(s SourceRecord) {
		source := f.exportSource(s, shortIDs, open)
		stem := source.ID[:min(len(source.ID), MaxIDLength-len("-1000"))]
		for n := 2; slices.ContainsFunc(item.Sources, func(s Source) bool { return s.ID == source.ID }); n++ {
			source.ID = stem + "-" + strconv.Itoa(n)
		}
		item.Sources = append(item.Sources, source)
		people = append(people, s.People)
	}

	available := slices.Clone(r.Sources[record.ID])
	for _, s := range record.StatedSources(sessionID) {
		source := SourceRecord{People: s.People, Title: s.Result.Title, ClosedAt: s.Result.ClosesAt, Result: s.Result}
		available = append(available, source)
		if s.In == sessionID {
			add(source)
		}
	}

	for i, d := range decisions {
		counted := []string{}
		for _, atOpening := range d.Sources {
			index := slices.IndexFunc(people, func(p *eventv1.ConsultedSource) bool { return proto.Equal(p, atOpening) })
			if index < 0 {
				source := findSource(available, atOpening)
				source.People = atOpening
				index = len(people)
				add(source)
			}
			counted = append(counted, item.Sources[index].ID)
		}

		item.Decisions[i].Sources = &counted
	}

	for _, s := range r.Sources[record.ID] {
		listed := slices.ContainsFunc(people, func(p *eventv1.ConsultedSource) bool { return sameSource(p, s.People) })
		onDayOfOpenSession := f.Session.ClosedAt.IsZero() && formatDay(s.ClosedAt) == formatDay(f.end())
		if !listed && (!s.ClosedAt.After(f.end()) || onDayOfOpenSession) {
			add(s)
		}
	}

	for i, d := range item.Decisions {
		allCount := len(*d.Sources) == len(item.Sources)
		if allCount && !slices.ContainsFunc(item.Sources, f.closedOnSessionDay) { // the default needs no list
			item.Decisions[i].Sources = nil
		}
	}
}

func sameSource(a, b *eventv1.ConsultedSource) bool {
	return a.Questionnaire == b.Questionnaire && a.Session == b.Session
}

// findSource returns the source with the same id, or the zero value.
func findSource(sources []SourceRecord, wanted *eventv1.ConsultedSource) SourceRecord {
	for _, s := range sources {
		if sameSource(s.People, wanted) {
			return s
		}
	}
	return SourceRecord{}
}

// fixedSources returns the ids of an item's sources that the minutes of this session did not state, and so cannot
// change. session is the recorded session as a file, or nil.
func (r *Record) fixedSources(record ItemRecord, session *File) (ids []string) {
	for _, link := range record.Sources {
		ids = append(ids, ownID(link.Questionnaire+link.Session)) // only one of the two is set
	}

	if session != nil {
		for _, item := range session.Items {
			for _, s := range item.Sources {
				if item.ID == ownID(record.ID) {
					ids = append(ids, s.ID)
				}
			}
		}
	}

	return slices.DeleteFunc(ids, func(id string) bool {
		return slices.ContainsFunc(record.Stated, func(s questionnaire.Stated) bool {
			return s.In == r.fullSessionID() && ownID(decision.SourceID(s.People)) == id
		})
	})
}

// exportSource converts a source. It omits questions whose wording was erased.
func (f *File) exportSource(record SourceRecord, shortIDs map[string]string, open Open) Source {
	source := Source{ID: ownID(decision.SourceID(record.People)), Kind: SourceQuestionnaire, Title: open(record.Title)}
	if record.People.Session != "" {
		source.Kind = SourceFocusGroup
	}
	if closed := toDay(record.ClosedAt); closed <= toDay(f.end()) { // a session that is still open has no end yet
		source.ClosedOn = closed
	}

	source.setPeople(record.People)
	for _, pseudonym := range record.People.Respondents { // others would get a role if the file listed them
		if slices.ContainsFunc(f.Participants, func(p Participant) bool { return p.ID == shortIDs[pseudonym] }) {
			source.Respondents = append(source.Respondents, shortIDs[pseudonym])
		}
	}

	if record.Result == nil {
		return source
	}

	for _, q := range record.Result.Questions {
		question := SourceQuestion{Text: open(q.Text), Several: q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL}
		isReadable := question.Text != "" && q.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE
		for _, o := range q.Options {
			if o.Title.Sealed != nil {
				question.Options = append(question.Options, SourceOption{Title: open(o.Title)})
				isReadable = isReadable && open(o.Title) != ""
			}
		}

		// People may have withdrawn or added answers with names since the vote.
		if total := record.Result.Total(&q); int64(total.GetAnswered()) <= source.Answered.Total {
			question.setTotal(&q, total)
		}
		if isReadable {
			source.Questions = append(source.Questions, question)
		}
	}

	for outcome, reply := range answerReplies {
		if r := record.Result.Reply; r.GetReply() == reply {
			source.Reply = &SourceReply{
				Outcome: outcome, Text: open(record.Result.ReplyText), Due: Day(r.Due), GivenOn: toDay(record.Result.RepliedAt),
			}
		}
	}

	return source
}

// setPeople sets who was asked and who answered. In Tavolo, people can join or leave a group while a questionnaire is
// open, so the number of those asked is raised to include all respondents.
func (s *Source) setPeople(people *eventv1.ConsultedSource) {
	askedCounts := people.Asked
	if !people.FromMinutes && len(askedCounts) > 0 {
		askedCounts = decision.AskedIn(people)
	}

	asked, employedAsked := exportConstituencyCounts(askedCounts)
	respondents, employedAnswered := exportConstituencyCounts(people.AnsweredBy)
	s.Answered.Total = int64(people.Answered)
	if employedAsked > 0 {
		s.EmployedUsers = &EmployedUsers{Asked: employedAsked}
	}

	switch {
	case decision.IsComplete(people):
		if rest := s.Answered.Total - respondents.sum(); rest > 0 { // organisations have no constituency
			respondents[""] += rest
		}
		if len(asked) > 0 && respondents[""] > asked[""] {
			asked[""] = respondents[""]
		}
		s.Answered.By = respondents
		if employedAsked+employedAnswered > 0 {
			s.EmployedUsers = &EmployedUsers{Asked: employedAsked, Answered: &employedAnswered}
		}
	case len(respondents) > 0:
		s.AnsweredAtLeast = &respondents
	}

	if len(asked) > 0 {
		s.Asked = &asked
		if s.Answered.Total > asked.sum() {
			asked[""] += s.Answered.Total - asked.sum()
		}
	}
}

func exportConstituencyCounts(counts []*eventv1.ConstituencyCount) (count HeadCount, employedUsers int64) {
	count = HeadCount{}
	for _, c := range counts {
		count[Constituency(c.Constituency)] = int64(c.People)
		if Constituency(c.Constituency) == ConstituencyUser {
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
		hasCount := i < len(total.Counts)
		isExact := hasCount && total.Counts[i].Bound == eventv1.CountBound_COUNT_BOUND_UNSPECIFIED
		isAlmostAll := hasCount && total.Counts[i].Bound == eventv1.CountBound_COUNT_BOUND_ALMOST_ALL

		count := FewOrNone
		if isExact {
			count = Count(total.Counts[i].People)
		} else if isAlmostAll || o.Code == total.AlmostAll {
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
