package overviewtext

import (
	"slices"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file words the lines of facts above an overview. A line is empty if it has no facts, or if they are withheld.

// WhoWasThere says how many service users came to the meetings.
func (w Writer) WhoWasThere(attendance *apiv1.MeetingAttendance) Text {
	users := attendance.GetUsers()
	if users == nil {
		return nil
	}
	if users.People == 0 && users.UncertainMeetings == attendance.Meetings {
		return emphasized(w.say("page/overview-people-unknown"))
	}

	share := w.share("page/overview-people", users.People, attendance.People, users.UncertainMeetings > 0)
	if users.People == 0 && users.UncertainMeetings > 0 {
		share = w.say("page/overview-people-none-known", "all", attendance.People)
	}
	var byGroup string
	if attendance.Groups > 1 {
		byGroup = w.say("page/first-people-by-group")
	}
	return emphasized(join(" ", share, w.byMeeting(attendance.Meetings, users), byGroup))
}

// WhoWasAtDecisions is WhoWasThere as far as a report may say it.
func (w Writer) WhoWasAtDecisions(basis *apiv1.Basis) Text {
	if basis.GetPeople() == 0 || basis.Users == nil {
		return nil
	}
	if *basis.Users < w.SmallCells {
		return emphasized(capitalized(w.fewCame(basis)))
	}
	return emphasized(w.share("page/overview-people-deciding", *basis.Users, *basis.People, basis.UsersIncomplete))
}

func (w Writer) share(key string, users, all uint32, isMinimum bool) string {
	var count any = users
	if isMinimum {
		count = w.say("page/overview-at-least", "n", users)
	}
	return capitalized(w.say(key, "who", w.subject(), "users", count, "all", all))
}

func (w Writer) byMeeting(meetings uint32, users *apiv1.UsersAttendance) string {
	if meetings == 1 {
		return w.say("page/overview-one-meeting")
	}

	var count any = users.Most
	if users.Fewest < users.Most {
		count = w.say("page/overview-between", "fewest", users.Fewest, "most", users.Most)
	}
	about := func(key string, n uint32) string {
		if n == 0 {
			return ""
		}
		return capitalized(w.say(key, "count", count, "meetings", w.say("page/marks-attended", "n", n, "all", meetings)))
	}

	withUsers := meetings - users.MeetingsWithout - users.UncertainMeetings
	if withUsers == meetings {
		return capitalized(w.say("page/overview-came-to-each", "count", count, "all", meetings))
	}
	return join(" ", about("page/overview-came-to-some", withUsers), about("page/overview-none-came", users.MeetingsWithout),
		about("page/overview-came-unknown", users.UncertainMeetings))
}

// WhoProposed says how many items service users proposed, and what came of them.
func (w Writer) WhoProposed(items *apiv1.UsersProposals) Text {
	all, raised, unknown := items.GetAllItems(), items.GetRaised(), items.GetUnattributed()
	if all == 0 {
		return nil
	}

	about := func(key string, n uint32) string {
		return capitalized(w.say(key, "who", w.subject(), "items", w.say("page/overview-n-items", "n", n, "all", all)))
	}

	var sentences []string
	switch {
	case raised > 0:
		results := nonEmpty(w.count("page/overview-passed", items.Passed), w.count("page/overview-failed", items.Failed),
			w.count("page/overview-open", raised-min(raised, items.Passed+items.Failed)))
		sentences = []string{about("page/overview-items", raised), w.say("page/overview-of-these", "list", w.list(results))}
	case unknown == 0:
		sentences = []string{about("page/overview-items", 0)}
	case unknown < all:
		sentences = []string{about("page/overview-items-of-others", all-unknown)}
	}
	if unknown > 0 {
		sentences = append(sentences, about("page/overview-items-unknown", unknown))
	}
	return emphasized(join(" ", sentences...))
}

// Management says what the management answered and what of it was done, in a line that has the management as its label.
func (w Writer) Management(page *apiv1.FirstPage) Text {
	counts := page.GetRequests()

	var answered string
	if sent := counts.GetSent(); sent > 0 {
		answered = w.say("page/overview-answered", "requests", w.say("page/overview-n-requests", "n", Answered(counts), "all", sent))
		answers := nonEmpty(w.count("page/overview-yes", counts.Yes), w.count("page/overview-in-part", counts.InPart),
			w.count("page/overview-no", counts.No), w.count("page/overview-questions", counts.QuestionsAnswered))
		if len(answers) > 0 {
			answered += w.say("page/overview-answers", "list", w.list(answers))
		}
		answered += "."
	}

	var done string
	if counts.GetDone() > 0 {
		done = w.say("page/overview-done", "n", counts.Done, "all", accepted(counts))
	} else if accepted(counts) > 0 {
		done = w.say("page/overview-none-done")
	}
	return emphasized(join(" ", answered, done, w.withoutAnswer(page)))
}

// WithoutAnswer is the end of Management, which is about the requests that the management has not answered.
func (w Writer) WithoutAnswer(page *apiv1.FirstPage) Text { return emphasized(w.withoutAnswer(page)) }

func (w Writer) withoutAnswer(page *apiv1.FirstPage) string {
	counts := page.GetRequests()
	return join(" ", w.longestWait(page), w.passedOn(page),
		w.count("page/first-unanswered", counts.GetUnanswered()), w.count("page/first-unsent", counts.GetUnsent()),
		w.count("page/first-called-off", counts.GetCalledOff()))
}

func (w Writer) longestWait(page *apiv1.FirstPage) string {
	waits, waiting := knownWaits(page), page.GetRequests().GetWaiting()
	var count string
	if waiting > 0 {
		count = w.count("page/first-waiting", waiting) + "."
	}

	i := slices.IndexFunc(waits, func(wait *apiv1.Quote) bool { return !isPassedOn(wait) })
	switch {
	case i < 0:
		return count
	case waits[i].Label == "": // a territory cannot tell whether that request was passed on
		return join(" ", count, w.say("page/overview-waiting-longest", "wait", w.Waited(waits[i].At)))
	case waits[i].At.AsTime().Before(w.From):
		return join(" ", count, w.say("page/overview-waiting-earlier", "wait", w.Waited(waits[i].At)))
	case waiting > 0:
		return w.say("page/overview-waiting", "n", waiting, "wait", w.Waited(waits[i].At))
	}
	return ""
}

func (w Writer) passedOn(page *apiv1.FirstPage) string {
	waits, n := page.GetLongestWaits(), page.GetRequests().GetPassedOn()
	i := slices.IndexFunc(waits, isPassedOn)
	if i < 0 {
		return w.count("page/first-passed-on", n)
	}

	waited := w.Waited(waits[i].At)
	switch {
	case waits[i].At.AsTime().Before(w.From):
		return join(" ", w.count("page/first-passed-on", n), w.say("page/overview-waiting-passed-on-earlier", "wait", waited))
	case n == 1:
		return w.say("page/overview-waiting-passed-on", "wait", waited)
	}
	return join(" ", w.count("page/first-passed-on", n), w.say("page/overview-waiting-passed-on", "wait", waited))
}

// PeersDecided counts the decisions that peer support workers took and service users did not, matter by matter.
func (w Writer) PeersDecided(page *apiv1.FirstPage) Text {
	var sentences []string
	for _, row := range page.GetRows() {
		if row.PeersDecided > 0 {
			sentences = append(sentences, w.say("page/overview-peers-decided", "n", row.PeersDecided, "on", w.On(row.Matter)))
		}
	}
	return emphasized(join(" ", sentences...))
}

// Confirmed says how many decisions service users confirmed. It never says "none", because small sets of answers do not count.
func (w Writer) Confirmed(page *apiv1.FirstPage) string {
	switch sum := vouchingOf(page); {
	case sum.confirmed > 0 && page.AnswersWithheld:
		return w.say("page/overview-confirmed-at-least", "n", sum.confirmed)
	case sum.confirmed > 0:
		return w.say("page/overview-confirmed", "n", sum.confirmed)
	}
	return ""
}

// WrittenLater says how many decisions were written down after their meeting. It is "" for none.
func (w Writer) WrittenLater(basis *apiv1.Basis) string {
	return w.countOf("page/overview-written-later", basis.GetWrittenLater(), basis.GetDecisions())
}

// Deciders says how many of those who took a decision were service users. It is "" if that is not known.
func (w Writer) Deciders(deciders *apiv1.Deciders) string {
	if deciders == nil {
		return ""
	}
	return emphasized(w.share("page/overview-deciders", deciders.Users, deciders.People, deciders.UsersIncomplete)).String()
}

// vouching adds up the parts of a department's rows.
type vouching struct {
	confirmed  uint32
	isWithheld bool
}

func vouchingOf(page *apiv1.FirstPage) (sum vouching) {
	for _, row := range page.GetRows() {
		for _, part := range row.Parts {
			canBeConfirmed := evidence.RowPart{Kind: evidence.RowWord(part.Kind)}.CanBeConfirmed()
			sum.isWithheld = sum.isWithheld || canBeConfirmed && part.Confirmed == nil
			sum.confirmed += part.GetConfirmed()
		}
	}
	return sum
}

// Uncounted says how many decisions have an assumed matter, or none.
func (w Writer) Uncounted(pages ...*apiv1.FirstPage) string {
	var inRows, assumed, unknown, toOthers uint32
	for _, page := range pages {
		assumed, unknown = assumed+page.GetMatterAssumed(), unknown+page.GetMatterUnknown()
		toOthers += page.GetToOtherBodies()
		for _, row := range page.GetRows() {
			inRows += row.Decisions
		}
	}
	return join(" ", w.countOf("page/region-assumed", assumed, inRows), w.count("page/region-unknown", unknown),
		w.count("page/overview-other-bodies", toOthers))
}
