package meetings

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/html"
	"google.golang.org/protobuf/encoding/protojson"

	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

// This file has the readers of the drawn year that read English words and files, as people do.

var labelWords = map[string]string{
	"rejected": "Rejected", "refused": "Refused", "unanswered": "No answer recorded", "unsent": "Not recorded as sent",
	"waiting": "Waiting for management", "done": "Done", "overdue": "Overdue", "answered": "Answered",
	"accepted": "Accepted", "accepted_in_part": "Accepted in part", "decided": "Decided",
	"decided_by_others": "Decided by others",
}

var stepWords = map[eventv1.FollowUpStep]string{
	stepSent: "It was handed over.", stepYes: "The answer is yes.", stepInPart: "The answer is yes, in part.",
	stepNo: "The answer is no.", stepAnswered: "The answer has come.", stepNotYet: "Not yet.",
	stepStopped: "The group no longer waits.", stepDone: "Done.",
}

var (
	anyLabel = func() *regexp.Regexp {
		pattern := regexp.MustCompile("Waiting for " + otherBody + "|" + strings.Join(slices.Collect(maps.Values(labelWords)), "|"))
		pattern.Longest()
		return pattern
	}()
	claimsDecision = regexp.MustCompile(`Approved|[Tt]he group decided|Service users decided|[Dd]ecided by (the group|Girasole)`)
	tellsSending   = regexp.MustCompile(`sent yet|Waiting for (management|an answer)|handed over|is due by`)
	claimsRequest  = regexp.MustCompile(`(opinion|Question) of the group|[Tt]he group asked`)
)

func wordsOfLabel(o *modelOutcome, label string) string {
	if label == "waiting" && o.otherBody != "" {
		return "Waiting for " + o.otherBody
	}
	return labelWords[label]
}

// expect checks that a passage about an outcome has some phrases, and gives the group nothing that is not its own.
func (r *yearReading) expect(o *modelOutcome, passage string, phrases ...string) {
	for _, phrase := range phrases {
		if !strings.Contains(passage, phrase) {
			r.errorf("%s: got %q, want %q in it", o.mark, passage, phrase)
		}
	}
	if o.kind != groupDecision && claimsDecision.MatchString(passage) || o.kind == memberRequest && claimsRequest.MatchString(passage) {
		r.errorf("%s: got %q, want nothing that makes the %s the group's own", o.mark, passage, o.kind)
	}
}

// expectLabel checks that a passage has a label, and no other.
func (r *yearReading) expectLabel(o *modelOutcome, passage, label string, phrases ...string) {
	if got, want := slices.Compact(anyLabel.FindAllString(passage, -1)), wordsOfLabel(o, label); !slices.Equal(got, []string{want}) {
		r.errorf("%s: got %q, want the one label %q", o.mark, passage, want)
	}
	r.expect(o, passage, phrases...)
}

// answerPhrases returns the reason of an answer if the reader may know it, and whether the group wrote the answer down.
func answerPhrases(o *modelOutcome, isOutsider bool) (phrases []string) {
	answer := o.answer()
	switch {
	case answer == nil:
		return nil
	case answer.own:
		phrases = []string{"The answer came from the management"}
	default:
		phrases = []string{"wrote down"}
	}

	if !isOutsider || answer.mayLeave() {
		phrases = append(phrases, answer.reason)
	}
	return phrases
}

// historyPhrases are answerPhrases as a decision's own page has them.
func historyPhrases(o *modelOutcome, isOutsider bool) []string {
	phrases := answerPhrases(o, isOutsider)
	if len(phrases) > 0 {
		phrases[0] = map[eventv1.FollowUpStep]string{
			stepYes: "says yes.", stepInPart: "says yes, in part.", stepNo: "says no.", stepAnswered: "answers.",
		}[o.answer().step]
	}
	return phrases
}

// passages has the rows or items of a page, by the mark of the outcome or task that each is about.
type passages map[string][]string

func (p passages) add(text string) {
	text = strings.Join(strings.Fields(text), " ")
	if mark := cmp.Or(outcomeMark.FindString(text), anyMark.FindString(text)); mark != "" {
		p[mark] = append(p[mark], text)
	}
}

// each checks that the passages are about exactly these outcomes, and visits them.
func (r *yearReading) each(p passages, outcomes []*modelOutcome, visit func(*modelOutcome, string)) {
	var want []string
	for _, o := range outcomes {
		want = append(want, o.mark)
		for _, passage := range p[o.mark] {
			visit(o, passage)
		}
	}

	slices.Sort(want)
	r.compare("outcomes", want, matching(slices.Sorted(maps.Keys(p)), outcomeMark.MatchString))
}

func (r *yearReading) fetch(reader *Browser, address string) string {
	content, _, status := reader.Page(address, nil)
	if status != http.StatusOK {
		r.errorf("%s has the status %d, want 200: %s", address, status, textOf(parsePage(content)))
		return ""
	}

	content = Unzip(r.t, []byte(content))
	r.checkSecrets(reader, address, content)
	return content
}

func parsePage(page string) *html.Node {
	root, _ := html.Parse(strings.NewReader(page)) // a string cannot fail to be read
	return root
}

func textOf(node *html.Node) string {
	var words []string
	for n := range node.Descendants() {
		if n.Type == html.TextNode {
			words = append(words, strings.Fields(n.Data)...)
		}
	}
	return strings.Join(words, " ")
}

// addElements adds the elements of a page that have one of the tags. "dl>div" is a fact of a document.
func (p passages) addElements(page string, tags ...string) passages {
	return p.addMatching(page, func(node *html.Node) bool {
		return slices.Contains(tags, node.Data) || slices.Contains(tags, node.Parent.Data+">"+node.Data)
	})
}

func (p passages) addMatching(page string, matches func(element *html.Node) bool) passages {
	for node := range parsePage(page).Descendants() {
		if node.Type == html.ElementNode && matches(node) {
			p.add(textOf(node))
		}
	}
	return p
}

// list returns the rows of all pages of a list.
func (r *yearReading) list(reader *Browser, address, tag string) passages {
	rows := passages{}
	for number, hasMore := 1, true; hasMore; number++ {
		page := r.fetch(reader, fmt.Sprint(address, "?page=", number))
		rows.addElements(page, tag)
		hasMore = strings.Contains(page, fmt.Sprint("page=", number+1))
	}
	return rows
}

func (r *yearReading) public() []*modelOutcome { return matching(r.outcomes, (*modelOutcome).isPublic) }

// meetingsToRead returns the latest meeting, those whose outcomes have changed, and one more in turn.
func (r *yearReading) meetingsToRead() []*modelMeeting {
	return matching(r.meetings, func(m *modelMeeting) bool {
		return m == r.meetings[len(r.meetings)-1] || m == r.meetings[r.steps%len(r.meetings)] ||
			slices.ContainsFunc(r.outcomes, func(o *modelOutcome) bool { return o.meeting == m && o.hasChanged })
	})
}

func (r *yearReading) outcomesOf(meeting *modelMeeting) []*modelOutcome {
	return matching(r.recorded(), func(o *modelOutcome) bool { return o.meeting == meeting })
}

// minutes have each outcome once, as it stood at the close, and one line for each step that the meeting wrote down.
func (r *yearReading) minutes() {
	for _, meeting := range r.meetingsToRead() {
		page := r.fetch(r.devices[r.reader], "/w/"+DSM+"/s/"+meeting.id+"/minutes")
		facts := passages{}.addMatching(page, func(element *html.Node) bool {
			return slices.Contains(element.Parent.Attr, html.Attribute{Key: "class", Val: "outcomes"})
		})
		lines := passages{}.addMatching(page, func(element *html.Node) bool {
			return element.Data == "dd" && textOf(element.Parent.FirstChild) == "Since last time"
		})

		r.each(facts, r.outcomesOf(meeting), func(o *modelOutcome, passage string) {
			label := cmp.Or(o.labelAtClose, r.label(o))
			switch {
			case len(facts[o.mark]) > 1:
				r.errorf("%s: got %q, want it once", o.mark, facts[o.mark])
			case o.rejected:
				r.expect(o, passage, "Voted: no")
			case label == "unsent", label == "waiting":
				if said := anyLabel.FindString(passage); said != "" {
					r.errorf("%s: got %q, want nothing about sending", o.mark, said)
				}
			case o.byVote && label == "decided":
				r.expect(o, passage, "Voted: yes", "The group decided.")
			default:
				r.expectLabel(o, passage, label)
			}
		})

		for _, o := range r.earlierOutcomes(meeting) {
			for _, f := range matching(o.steps, func(f followUp) bool { return f.in == meeting && f.step != stepSent }) {
				r.expect(o, strings.Join(lines[o.mark], " "), stepWords[f.step], f.reason)
			}
		}
		for _, task := range matching(r.tasks, func(t *modelTask) bool { return t.mark != "" }) {
			line := strings.Join(lines[cmp.Or(meeting.approvedTasks[task], task.mark)], " ")
			if step := task.reviews[meeting]; (line != "") != (step != 0) || !strings.Contains(line, stepWords[step]) {
				r.errorf("%s in %s: got the line %q, want the step %v", task.mark, meeting.id, line, step)
			}
			if task.meeting == meeting && !task.dropped && task.mark == task.agreedMark && len(facts[task.mark]) != 1 {
				r.errorf("%s in %s: got %q, want the task once", task.mark, meeting.id, facts[task.mark])
			}
			if task.mark != task.agreedMark && task.meeting == meeting && facts[task.mark] != nil {
				r.errorf("%s in %s: got %q, want the task as it was agreed", task.mark, meeting.id, facts[task.mark])
			}
		}
	}
}

// minutesFile reads the file for programs and the one for Word.
func (r *yearReading) minutesFile() {
	type act struct{ Kind string }
	type decision struct {
		Question      string
		MemberRequest bool `json:"member_request"`
		Acts          []act
		Charter       struct {
			Rule         struct{ Method string }
			Ratification string
			OnlyAdvises  bool `json:"only_advises"`
		}
	}

	for _, meeting := range r.meetingsToRead() {
		address := "/v1/workspaces/" + DSM + "/sessions/" + meeting.id + "/minutes."
		want, got := map[string]string{}, map[string]string{}
		document := r.fetch(r.devices[r.reader], address+"docx")
		for _, o := range r.outcomesOf(meeting) {
			if want[o.mark] = o.kind; !strings.Contains(document, o.mark) {
				r.errorf("the Word file of %s lacks %s", meeting.id, o.mark)
			}
		}

		var file struct {
			Items []struct {
				Decision  *decision
				Decisions []*decision
			}
		}
		content := r.fetch(r.noteTaker, address+"json")
		if err := json.Unmarshal([]byte(content[max(0, strings.Index(content, "{")):]), &file); err != nil {
			r.errorf("decode the file of %s: %v", meeting.id, err)
		}
		for _, item := range file.Items {
			for _, d := range matching(append(item.Decisions, item.Decision), func(d *decision) bool { return d != nil }) {
				kind := groupDecision
				switch method := d.Charter.Rule.Method; {
				case d.MemberRequest:
					kind = memberRequest
				case d.Charter.OnlyAdvises, d.Charter.Ratification == "merit":
					kind = groupRequest
				case method == "elsewhere", method == "sole":
					kind = outsideDecision
				}
				got[outcomeMark.FindString(d.Question)] = kind
			}
		}
		r.compare("the kinds in the file of "+meeting.id, want, got)
	}
}

func (r *yearReading) register() {
	r.each(r.list(r.devices[r.reader], groupAddress+"/decisions", "tr"), r.recorded(), func(o *modelOutcome, row string) {
		r.expectLabel(o, row, r.label(o))
	})
}

func (r *yearReading) ownYearPage() {
	page := r.fetch(r.devices[r.reader], fmt.Sprint(groupAddress, "/people/", r.reader.id, "/year?year=", drawnYearNumber))
	withRole := matching(r.recorded(), func(o *modelOutcome) bool { return o.usersRole() != "" })
	r.each(passages{}.addElements(page, "tr", "li"), withRole, func(o *modelOutcome, row string) { r.expectLabel(o, row, r.label(o)) })
}

// outcomePages reads the members' page and the public page of each outcome that has changed.
func (r *yearReading) outcomePages() {
	for _, o := range matching(r.recorded(), func(o *modelOutcome) bool { return o.hasChanged }) {
		address, label := "/w/"+DSM+"/d/"+o.id, wordsOfLabel(o, r.label(o))
		phrases := append(historyPhrases(o, false), o.mark, label)
		if answer := o.answer(); answer != nil && !answer.own {
			phrases = append(phrases, "Reported by "+r.people[0].name())
		}
		for _, task := range matching(o.tasks, func(t *modelTask) bool { return !t.dropped }) {
			phrases = append(phrases, task.mark)
		}
		r.expect(o, textOf(parsePage(r.fetch(r.devices[r.reader], address))), phrases...)

		if o.isPublic() {
			r.expect(o, textOf(parsePage(r.fetch(r.visitor, address+"/page"))), append(historyPhrases(o, true), o.mark, label)...)
		} else if page, _, status := r.visitor.Page(address+"/page", nil); status == http.StatusOK {
			r.checkSecrets(r.visitor, address, page)
		}
	}
}

// yearPage is printed by a member, and read by anyone who passes the notice board.
func (r *yearReading) yearPage() {
	address := fmt.Sprint(groupAddress, "/answers?year=", drawnYearNumber)
	page := r.fetch(r.devices[r.reader], address)
	_, board, _ := strings.Cut(page, "<main")
	r.checkSecrets(r.visitor, address, board)

	rows := passages{}.addElements(page, "tr", "li")
	listsDecisions := !strings.Contains(page, " of our own ")
	listed := matching(r.public(), func(o *modelOutcome) bool {
		return o.isRequest() || o.stands() && (o.kind == outsideDecision || listsDecisions && o.kind == groupDecision)
	})
	r.each(rows, listed, func(o *modelOutcome, row string) {
		var phrases []string
		if answer := o.answer(); answer != nil {
			phrases = []string{map[eventv1.FollowUpStep]string{
				stepYes: "Yes.", stepInPart: "In part.", stepNo: "No.", stepAnswered: "Answered.",
			}[answer.step]}
			if answer.mayLeave() {
				phrases = append(phrases, answer.reason)
			}
			if saysSo := strings.Contains(row, "wrote down this answer"); saysSo == answer.own {
				r.errorf("%s: got %q, want it to say who gave the answer", o.mark, row)
			}
		}

		switch label := r.label(o); label {
		case "done", "overdue", "unanswered":
			phrases = append(phrases, labelWords[label])
		case "waiting":
			since := "since " + o.sentAt().Format("2 Jan 2006")
			if r.now.Sub(o.sentAt()) > oneDay+time.Hour {
				since += ": " // how long it has waited
			}
			phrases = append(phrases, since)
		}
		r.expect(o, row, phrases...)
	})

	unanswered := matching(listed, func(o *modelOutcome) bool { return o.progress() == "waiting" || o.progress() == "unanswered" })
	want := regexp.MustCompile(fmt.Sprint(`\b`, len(unanswered), " requests? (is|are) without an answer"))
	if len(unanswered) > 0 && !want.MatchString(page) {
		r.errorf("got %q, want %q", textOf(parsePage(board)), want)
	}
}

// managementPage asks about every request that waits for the management, and offers to correct recent answers.
func (r *yearReading) managementPage() {
	forms := passages{}.addElements(r.fetch(r.linkHolder, managementAddress), "fieldset")
	asked := matching(r.outcomes, func(o *modelOutcome) bool {
		return o.isOnTheLink() && (!r.mayHaveLeftThePage(o) || forms[o.mark] != nil)
	})

	r.each(forms, asked, func(o *modelOutcome, form string) {
		if len(forms[o.mark]) > 1 {
			r.errorf("%s: got %q, want it once", o.mark, forms[o.mark])
		} else if o.answer() != nil {
			r.expect(o, form, answerPhrases(o, true)[0])
		} else {
			r.expect(o, form)
		}
	})
}

func (r *yearReading) publicPage() {
	r.each(r.list(r.visitor, "/public/"+DSM, "li"), r.public(), func(o *modelOutcome, row string) {
		r.expectLabel(o, row, r.label(o), answerPhrases(o, true)...)
	})
}

func (r *yearReading) calendar() {
	file := r.fetch(r.visitor, "/public/"+DSM+"/calendar.ics?decisions=true")
	file = strings.NewReplacer("\r\n ", "", `\,`, ",", `\n`, " ").Replace(file)
	r.checkSecrets(r.visitor, "the calendar", file)

	events := passages{}
	for event := range strings.SplitSeq(file, "BEGIN:VEVENT") {
		events.add(event)
	}
	r.each(events, r.public(), func(o *modelOutcome, event string) {
		switch due, done := o.work(); {
		case o.progress() == "waiting":
			r.expect(o, event, "Deadline:", "DTSTART;VALUE=DATE:"+o.sentAt().AddDate(0, 0, 30).Format("20060102"))
			isLate := r.now.Truncate(oneDay).Sub(o.sentAt()) > 30*oneDay // a calendar counts until its last midnight
			if strings.Contains(event, "has waited for") != isLate || strings.Contains(event, "is due by") == isLate {
				r.errorf("%s: got %q, want the length of the wait in place of its last day: %t", o.mark, event, isLate)
			}
		case due != "" && !done:
			r.expect(o, event, "Deadline:", "DTSTART;VALUE=DATE:"+strings.ReplaceAll(due, "-", ""))
		default:
			r.expectLabel(o, event, r.label(o))
		}
	})
}

// isToldAs reports whether an outcome's latest entry may have a label. An entry never changes, and a missed day
// of a request need not cause one.
func (r *yearReading) isToldAs(o *modelOutcome, label string) bool {
	released := o.asReleased()
	switch label {
	case released.progress(), r.label(released):
		return true
	case "done": // an answer between meetings is news at once, and its entry has an open meeting's earlier step
		done, answer := o.step(stepDone), o.answer()
		return done != nil && answer != nil && answer.in == nil && answer.at.After(done.at)
	case "overdue": // its day has been moved since
		return o.earliestDue != "" && o.earliestDue < r.dayIn(0) && released.progress() == "decided"
	}
	return false
}

func (r *yearReading) feeds() {
	var feed struct {
		Items []struct {
			Title  string
			Text   string          `json:"content_text"`
			Tavolo json.RawMessage `json:"_tavolo"`
		}
	}
	if err := json.Unmarshal([]byte(r.fetch(r.visitor, "/public/"+DSM+"/feed.json?lang=en&limit=500")), &feed); err != nil {
		r.errorf("decode the JSON Feed: %v", err)
	}

	latest, longWaits := map[string]*feedv1.Entry{}, map[string]int{}
	for _, item := range slices.Backward(feed.Items) {
		numbered := &feedv1.NumberedEntry{}
		if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(item.Tavolo, numbered); err != nil {
			r.errorf("decode an entry: %v", err)
		}
		entry := numbered.GetEntry()
		latest[entry.GetDecision()] = entry
		if entry.GetKind() == feedv1.EntryKind_ENTRY_KIND_WAITED_LONG {
			longWaits[entry.Decision]++
		}

		if i := slices.IndexFunc(r.outcomes, func(o *modelOutcome) bool { return o.id == entry.GetDecision() }); i >= 0 {
			r.expect(r.outcomes[i], item.Title+" "+item.Text)
		}
		if said := tellsSending.FindString(item.Text); said != "" {
			r.errorf("%s: got %q, want nothing about sending", item.Title, said)
		}
		if entry.GetKind() == feedv1.EntryKind_ENTRY_KIND_STRUCK && !strings.Contains(item.Title, "of the meeting of") {
			r.errorf("got the title %q, want the day of the struck outcome", item.Title)
		}
	}

	for _, o := range r.outcomes {
		entry := latest[o.id]
		if !o.isPublic() {
			if entry != nil && entry.Kind != feedv1.EntryKind_ENTRY_KIND_STRUCK {
				r.errorf("%s: the latest entry is %v, want none or its removal", o.mark, entry.Kind)
			}
			continue
		}

		got, want := factsOfSummary(entry.GetSummary()), r.factsOfModel(o.asReleased())
		if answer := o.answer(); got.Label == "overdue" && answer != nil && !answer.mayLeave() { // a deadline does not wait
			want = r.factsOfModel(o)
			want.Reason = ""
		}
		if r.isToldAs(o, got.Label) {
			want.Label = got.Label
		}
		if want.Answer == "" { // a line of news causes no entry
			want.Reason = got.Reason
		}
		if o.hasTaskOfOpenMeeting() { // whatever follows from its tasks waits for that close
			want.Label, want.Due = got.Label, got.Due
		}
		r.compare("the latest entry", want, got)

		if isDue := r.hasWaitedLong(o); longWaits[o.id] > 1 || isDue && longWaits[o.id] == 0 {
			r.errorf("%s: %d entries tell of a long wait, want one", o.mark, longWaits[o.id])
		}
	}

	if atom := r.fetch(r.visitor, "/public/"+DSM+"/feed.atom?lang=en&limit=500"); strings.Count(atom, "<entry") != len(feed.Items) {
		r.errorf("the Atom feed has %d entries, want the %d of the JSON Feed", strings.Count(atom, "<entry"), len(feed.Items))
	}
}

// summary follows the group anew whenever there is news, because a first summary is sent at once. It covers a month.
func (r *yearReading) summary() {
	isRecent := func(o *modelOutcome) bool { return r.now.Sub(o.newsAt) < 27*oneDay && !o.hasWaitedForAClose() }
	news := matching(r.public(), isRecent)
	if !slices.ContainsFunc(news, func(o *modelOutcome) bool { return o.newsAt.Equal(r.now) }) || r.failed["the feeds"] {
		return
	}

	_, message := r.server.Browser().FollowOnce(r.inbox, DSM, "en")
	r.checkSecrets(r.visitor, "the e-mail", message)

	items := passages{}
	plainText, _, _ := strings.Cut(message, "<!doctype")
	for paragraph := range strings.SplitSeq(strings.ReplaceAll(plainText, "\r", ""), "\n\n") {
		items.add(paragraph)
	}
	for _, o := range matching(r.outcomes, func(o *modelOutcome) bool { return o.removed && items[o.firstPublishedMark] != nil }) {
		r.expect(o, strings.Join(items[o.firstPublishedMark], " "), "Removed from the minutes")
		delete(items, o.firstPublishedMark)
	}

	told := matching(r.public(), func(o *modelOutcome) bool { return isRecent(o) || items[o.mark] != nil })
	r.each(items, told, func(o *modelOutcome, item string) {
		released := o.asReleased()
		switch progress := released.progress(); {
		case o.hasTaskOfOpenMeeting():
			r.expect(o, item)
		case progress == "refused", progress == "done", progress == "unanswered", progress == "decided_by_others":
			r.expect(o, item, labelWords[progress])
		case isRecent(o):
			r.expect(o, item, answerPhrases(released, true)...)
		default:
			r.expect(o, item)
		}
	})
}

// exports reads the evaluator's table of decisions.
func (r *yearReading) exports() {
	file := r.fetch(r.evaluator, "/v1/workspaces/"+DSM+"/export/decisions.csv")
	lines, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(file, "\ufeff"))).ReadAll()
	if err != nil || len(lines) == 0 {
		r.errorf("decode %q: %v", file, err)
		return
	}

	want, got := map[string]string{}, map[string]string{}
	for _, o := range matching(r.recorded(), func(o *modelOutcome) bool { return o.kind != memberRequest }) {
		want[o.id] = fmt.Sprint(o.kind, ",", r.label(o), ",", r.factsOfModel(o).Answer)
	}
	for _, line := range lines[1:] {
		cell := map[string]string{}
		for i, column := range lines[0] {
			cell[column] = line[i]
		}
		id := Orari + ":" + cell["session"] + ":" + cell["decision"]
		got[id] = cell["outcome_kind"] + "," + cell["label"] + "," + cell["request_answer"]
	}
	r.compare("kind, label and answer", want, got)
}
