package group

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// This file builds "We asked. Here are the answers.", a group's year for the notice board (docs/rules/requests.md).

// The room on one A4 page, as pages.css prints it: the lines of counts and outcomes, and the characters in a line of each column.
const (
	linesPerSheet, headingLines                                    = 32, 2
	leadWidth, askedWidth, answerWidth, waitingWidth, decidedWidth = 95, 37, 36, 62, 72
)

type answersPage struct {
	Group, Year, Summary, NextMeeting, Updated string
	Answered, Waiting, Unsent, Decided         []answersRow
	DecidedByOthers                            []answersRow
	// Meetings and Outcomes count the year, and may be empty.
	Meetings, Outcomes string
	// HasHandedOver is set if a request has the mark of the footnote.
	HasHandedOver bool
	Years         []link
}

type answersRow struct {
	Wording, Origin, Day string
	IsHandedOver         bool
	// Icon is the name of the answer's icon in frame.css.
	Icon, Answer, Reason, AnswerNote string
	Result, ResultNote               string
}

// answerStyles has the icon of each code of answerCode, in the order in which the page counts them.
var answerStyles = []struct{ code, icon, countKey string }{
	{"yes", "check", "page/board-n-yes"}, {"in_part", "half", "page/board-n-in-part"},
	{"no", "cross", "page/board-n-no"}, {"answered", "check", "page/board-n-answered"},
	{"passed_on", "dash", "page/board-n-passed-on"}, {"called_off", "dash", "page/board-n-called-off"},
	{"", "dash", "page/board-n-unanswered"},
}

// answerCode returns RequestSummary.answer, or what happened in place of an answer.
func answerCode(summary *feedv1.Summary) string {
	switch request := summary.Request; {
	case request.GetAnswer() != "":
		return request.Answer
	case request.GetPassedOnAt() != nil:
		return "passed_on"
	case outcometext.LabelOf(summary) == decision.LabelCalledOff:
		return "called_off"
	}
	return ""
}

var answersTemplate = doc.NewTemplate(templates, "section.html", "answers.html")

func (p answersPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, answersTemplate, doc.Head{Title: frame.Lang.Say("page/board-title"), Script: true}, p)
}

func buildAnswersPage(req groupRequest) (doc.Page, error) {
	year := min(req.requestedPage().Year, uint32(req.now.In(doc.Rome).Year()))
	if year == 0 {
		var err error
		if year, err = site.LatestYear(req.http, req.groupID); err != nil {
			return nil, err
		}
	}

	// pageRoute has checked that the caller may read the group. The page leaves it, so its texts lose their names.
	ctx := audience.ForOutsiders(req.http.Context())
	list, listErr := rpc.ListOutcomes.Unredacted(ctx, req.http.API,
		&apiv1.ListOutcomesRequest{Workspace: req.Workspace, Initiative: req.groupID, Year: year})
	titles, titlesErr := rpc.GetTitles.Unredacted(ctx, req.http.API,
		&apiv1.GetTitlesRequest{Workspace: req.Workspace, Initiative: req.groupID})
	upcoming, upcomingErr := req.loadMeetings(apiv1.MeetingSelection_MEETING_SELECTION_AHEAD, &apiv1.ListPage{Size: 5})
	meetings, meetingsErr := req.loadMeetingsLine(year)
	if err := cmp.Or(listErr, titlesErr, upcomingErr, meetingsErr); err != nil {
		return nil, err
	}

	page := req.newAnswersPage(year, list.Outcomes)
	page.Group, page.Meetings = req.displayTitle(titles.Group), meetings
	for _, meeting := range upcoming.Meetings {
		if session := meeting.Session; session.StartsAt.AsTime().After(req.now) && page.NextMeeting == "" &&
			session.Phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED &&
			session.Kind != eventv1.SessionKind_SESSION_KIND_PUBLIC_EVENT {
			page.NextMeeting = req.Say("page/board-next", "when", req.Start(session))
		}
	}
	return page, nil
}

func (s pageState) newAnswersPage(year uint32, outcomes []*apiv1.ListedOutcome) answersPage {
	page := answersPage{
		Year: s.Say("page/board-year", "year", year), Updated: s.Say("page/board-updated", "day", s.Day(s.now)),
	}
	for _, other := range []uint32{year - 1, year + 1} {
		if other > 0 && int(other) <= s.now.In(doc.Rome).Year() {
			page.Years = append(page.Years, link{Text: s.Say("page/board-year", "year", other), Href: "?year=" + doc.Itoa(other)})
		}
	}

	answerCounts, counted, done, asked := map[string]int{}, 0, 0, 0
	for _, outcome := range outcomes {
		summary := outcome.Summary
		row, label, request := s.answersRow(summary), outcometext.LabelOf(summary), summary.Request
		countedBefore := counted
		switch kind := decision.Kind(summary.Kind); {
		case label == decision.LabelQuestioned, label == decision.LabelReplaced:
		case kind == decision.KindOutside:
			page.DecidedByOthers = append(page.DecidedByOthers, s.othersRow(summary))
		case kind == decision.KindDecision:
			page.Decided = append(page.Decided, row)
			if label == decision.LabelDone {
				done++
			}
		case label == decision.LabelUnsent:
			page.Unsent = append(page.Unsent, row)
		case answerCode(summary) == "called_off" && request.GetSentAt() == nil:
			row.AnswerNote = s.Say("page/board-not-sent")
			page.Answered = append(page.Answered, row)
		case label.Waits():
			row.Day = ""
			row.ResultNote, row.Result = s.waitedSince(request.GetSentAt())
			page.Waiting = append(page.Waiting, row)
			answerCounts[answerCode(summary)]++
			counted++
		default:
			page.Answered = append(page.Answered, row)
			answerCounts[answerCode(summary)]++
			counted++
		}

		// The sheet also has earlier requests that still waited.
		if counted > countedBefore && summary.DecidedAt.AsTime().In(doc.Rome).Year() == int(year) {
			asked++
		}
	}

	page.HasHandedOver = slices.ContainsFunc(slices.Concat(page.Answered, page.Waiting),
		func(row answersRow) bool { return row.IsHandedOver })
	page.Outcomes = outcomesLine(s.Locale, len(page.Decided), asked, counted-asked)
	page.Summary = s.answersSummary(counted, answerCounts)
	if len(page.Decided) > 1 && page.printedLines() > linesPerSheet {
		own := s.Say("page/board-decided-n", "n", done, "all", len(page.Decided))
		page.Outcomes, page.Decided = strings.TrimSpace(own+" "+outcomesLine(s.Locale, 0, asked, counted-asked)), nil
	}
	return page
}

// waitedSince returns no length on the first day, and nothing if the day of the sending is unknown.
func (s pageState) waitedSince(sentAt *timestamppb.Timestamp) (since, length string) {
	if sentAt == nil {
		return "", ""
	}

	switch n, inMonths := outcometext.WaitLength(sentAt.AsTime(), s.now); {
	case inMonths:
		length = s.Say("page/board-months", "n", n)
	case n > 0:
		length = s.Say("page/board-days", "n", n)
	}
	return s.Say("page/board-since", "day", s.ShortDate(sentAt)), length
}

// printedLines estimates how many lines the outcomes take on paper.
func (p answersPage) printedLines() (total int) {
	lines := func(width int, texts ...string) int {
		return 1 + utf8.RuneCountInString(strings.Join(texts, " "))/width
	}

	for _, row := range p.Answered {
		total += max(2, lines(askedWidth, row.Wording, row.Origin, row.Day),
			lines(answerWidth, row.Answer, row.Reason, row.AnswerNote))
	}
	for _, row := range slices.Concat(p.Waiting, p.Unsent) {
		total += lines(waitingWidth, row.Wording, row.Origin, row.Reason)
	}
	for _, row := range p.Decided {
		total += lines(decidedWidth, row.Wording)
	}
	if len(p.DecidedByOthers) > 0 {
		total += headingLines
	}
	for _, row := range p.DecidedByOthers {
		total += lines(leadWidth, row.Wording, row.Origin, row.Result)
	}
	return total + lines(leadWidth, p.Meetings, p.Outcomes) + lines(leadWidth, p.Summary)
}

func (s pageState) answersSummary(total int, answerCounts map[string]int) string {
	if total == 0 {
		return s.Say("page/board-none")
	}

	var sentences []string
	for _, style := range answerStyles {
		if count := answerCounts[style.code]; count > 0 {
			sentences = append(sentences, s.Say(style.countKey, "n", count))
		}
	}
	return strings.Join(sentences, " ")
}

// othersRow is shorter than the outcome's own words, so that it fits one printed line.
func (s pageState) othersRow(summary *feedv1.Summary) answersRow {
	row := s.answersRow(summary)
	if outcometext.LabelOf(summary) == decision.LabelDecidedByOthers { // the heading says it
		row.Result = ""
	}

	switch outside := summary.Outside; {
	case outside.GetHeard() && outside.ByManagement:
		row.Origin = s.Say("page/board-management-heard")
	case outside.GetHeard():
		row.Origin = s.Say("page/board-heard")
	case summary.Way != decision.WayElsewhere:
		row.Origin = s.OutcomeWords(summary, outcometext.Names{}).Whose
	case outside.GetByManagement():
		row.Origin = s.Say("page/board-management-told")
	default:
		row.Origin = s.Say("page/board-told")
	}
	return row
}

func (s pageState) answersRow(summary *feedv1.Summary) answersRow {
	words, request := s.OutcomeWords(summary, outcometext.Names{}), summary.Request
	originKey := "page/board-origin"
	if decision.Kind(summary.Kind) == decision.KindMemberRequest {
		originKey = "page/board-origin-member"
	}
	row := answersRow{
		Wording: s.displayTitle(summary.Wording), Origin: s.Say(originKey, "to", words.To), Day: s.ShortDate(summary.DecidedAt),
		Answer: words.Label, Result: words.Label, ResultNote: words.Result,
	}

	if request.GetPassedOnAt() != nil {
		row.Origin += ", " + s.Say("page/board-passed-on", "body", usertext.Isolate(cmp.Or(request.Body, s.Say("page/outcome-other-body"))))
	}
	if !s.isEvaluator {
		row.Reason = usertext.Isolate(strings.Join(strings.Fields(words.Reason), " "))
	}
	if request.GetAnswer() != "" {
		row.Answer = s.Say("follow_up_step/" + request.Answer)
	}
	if request.GetWrittenDown() {
		row.AnswerNote = s.Say("page/board-written-down")
	}
	row.IsHandedOver = request.GetHandedOver() && request.Answer == ""
	for _, style := range answerStyles {
		if style.code == answerCode(summary) {
			row.Icon = style.icon
		}
	}

	// Without a day or a sending, it may be that no meeting has asked whether it was done.
	switch outcometext.LabelOf(summary) {
	case decision.LabelDone:
		row.ResultNote = s.ShortDate(summary.DoneAt)
		if summary.DoneReported {
			row.ResultNote = s.Say("page/board-reported", "day", row.ResultNote)
		}
		if summary.Doubted {
			row.Result, row.ResultNote = s.Say("page/board-doubted"), ""
		}
	case decision.LabelAccepted, decision.LabelAcceptedInPart, decision.LabelDecided:
		row.Result, row.ResultNote = "", ""
		if due, err := time.ParseInLocation(time.DateOnly, summary.Due, doc.Rome); err == nil {
			row.ResultNote = s.Say("page/board-due", "day", s.ShortDate(timestamppb.New(due)))
			if summary.DueOfTask {
				row.ResultNote = s.Say("page/board-task-due", "day", s.ShortDate(timestamppb.New(due)))
			}
		}
		if summary.Due != "" || request.GetSentAt() != nil {
			row.Result = s.Say("page/board-not-done-yet")
		} else if request != nil {
			row.Result = s.Say("page/board-result-unknown")
		}
	case decision.LabelRefused:
		row.Result = outcometext.Label(string(s.Locale), decision.LabelNotDone)
	case decision.LabelCalledOff:
		if request != nil && decision.Kind(summary.Kind) != decision.KindDecision && request.Answer == "" { // the answer's column says it
			row.Result = ""
		}
	case decision.LabelAnswered, decision.LabelUnanswered:
		if decision.Kind(summary.Kind) != decision.KindDecision {
			row.Result = ""
		}
	}
	return row
}
