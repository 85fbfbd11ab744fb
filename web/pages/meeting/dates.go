package meeting

import (
	"io"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// DatePollInput holds the data for the page of a date poll, which asks people on which days they can attend a meeting.
// Answering needs only the poll's link, and no JavaScript. The page shows how many people can come, but not who.
type DatePollInput struct {
	Response *apiv1.DatesResponse
	// OwnAnswer is the visitor's latest answer. It is nil if there is none, or if several people share the device.
	OwnAnswer    *apiv1.DatesAnswerView
	SharedDevice bool
	Name         string // the initial value of the name field
	// FormID is the UUID in the form's hidden field. The id of the resulting command is derived from it.
	FormID string
	// RefusedAnswer is the answer that was just submitted and refused, or nil.
	RefusedAnswer *SubmittedAvailability
	Problem       string
	// DuplicateName is set if an earlier answer from this shared device has the name that was just submitted. The page
	// then asks whether the user is that same person.
	DuplicateName string
	// JustAnsweredOrWithdrew reports that the visitor has just sent or withdrawn an answer.
	JustAnsweredOrWithdrew bool
	Now                    time.Time
}

// newDays returns the days to come that were proposed after the visitor's answer.
func (input DatePollInput) newDays() (values []string) {
	for _, day := range input.OwnAnswer.GetUnanswered() {
		if !day.AsTime().Before(input.Now) {
			values = append(values, dateValue(day))
		}
	}
	return values
}

// SubmittedAvailability is a submitted answer to a date poll.
type SubmittedAvailability struct {
	Name       string
	Days       []string // the start times that the person can attend, in RFC 3339 format
	NoDaySuits bool
}

// The values of the form field "do", which says which button of the date poll was pressed.
const (
	actionWithdrawAnswer    = "take-back"
	actionNextPerson        = "next" // clears the page, so that another person can answer on the same device
	actionConfirmSamePerson = "same" // "I am the person who already answered under this name"
)

// DatePollPage is the template data of the page for finding a date.
type DatePollPage struct {
	Kind, Title string
	Facts       []doc.Line
	// Status is a sentence about the state of the poll or of the user's answer. Problem is an error message.
	Status, Problem string
	Open            bool
	FormID, Name    string // a hidden UUID that makes resubmitting safe, and the name field's value
	// ShowNameField shows the name field. NoDaySuits checks the box "I cannot come on any of these days".
	ShowNameField, NoDaySuits bool
	Days                      []DayCheckbox
	// Button is the text of the submit button. SamePersonButton is the text of the button that confirms "I am the same
	// person", or "" to hide that button.
	Button, SamePersonButton string
	HasAnswered              bool
	SharedDevice             bool
}

var datePollTemplate = doc.NewTemplate(templates, "dates.html")

// Render writes the page.
func (d DatePollPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, datePollTemplate, doc.Head{Title: d.Kind + " " + usertext.Isolate(d.Title)}, d)
}

// DayCheckbox is the checkbox for one proposed day. AvailabilityText says how many people can come on that day.
type DayCheckbox struct {
	Value, Text, AvailabilityText string
	Chosen                        bool
}

func datePollPage(loc doc.Locale, input DatePollInput) DatePollPage {
	session, poll := input.Response.GetSession(), input.Response.GetDates()
	page := DatePollPage{
		Kind: loc.Say("page/dates"), Title: session.GetTitle(), Problem: input.Problem,
		HasAnswered: input.OwnAnswer != nil, SharedDevice: input.SharedDevice,
	}
	if session.GetPlace() != "" {
		page.Facts = append(page.Facts, doc.Place(session.Place))
	}
	if session.GetMinutes() > 0 {
		page.Facts = append(page.Facts, loc.Plain("page/minutes-n", "n", session.Minutes))
	}

	switch {
	case session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		page.Status = loc.Say("page/dates-called-off")
	case poll.GetChosen() != nil:
		page.Status = loc.Say("page/dates-chosen", "day", startText(loc, session.GetStartsAt(), input.Now))
	case !poll.GetOpen():
		page.Status = loc.Say("page/dates-over")
	default:
		page.addAnswerForm(loc, input)
		page.addDayCheckboxes(loc, input)
	}

	return page
}

func (d *DatePollPage) addAnswerForm(loc doc.Locale, input DatePollInput) {
	d.Open = true
	d.ShowNameField = input.OwnAnswer == nil
	d.FormID, d.Name = input.FormID, input.Name
	d.Button = loc.Say("page/dates-send")
	switch {
	case len(input.newDays()) > 0:
		d.Status = loc.Say("page/dates-again", "who", input.OwnAnswer.Name)
	case input.OwnAnswer != nil:
		d.Status = loc.Say("page/dates-yours", "who", input.OwnAnswer.Name)
		d.Button = loc.Say("page/dates-change")
	case input.JustAnsweredOrWithdrew && input.SharedDevice:
		d.Status = loc.Say("page/dates-next")
	case input.JustAnsweredOrWithdrew: // a change was recorded and no answer is left, so it was a withdrawal
		d.Status = loc.Say("page/dates-gone")
	}

	if input.RefusedAnswer != nil {
		d.Name = input.RefusedAnswer.Name
	}
	if input.DuplicateName != "" {
		d.Problem = loc.Say("page/dates-same", "who", input.DuplicateName)
		d.SamePersonButton = loc.Say("page/dates-same-yes")
	}
}

// The days in the visitor's stored answer are preselected. If a submitted answer was just refused, its days are
// preselected instead.
func (d *DatePollPage) addDayCheckboxes(loc doc.Locale, input DatePollInput) {
	chosenDays := dateValues(input.OwnAnswer.GetCan())
	d.NoDaySuits = input.OwnAnswer != nil && len(chosenDays) == 0 && len(input.newDays()) == 0
	if refused := input.RefusedAnswer; refused != nil {
		chosenDays, d.NoDaySuits = refused.Days, refused.NoDaySuits
	}

	for _, day := range input.Response.GetDates().Dates {
		if day.StartsAt.AsTime().Before(input.Now) {
			continue
		}
		checkbox := DayCheckbox{Value: dateValue(day.StartsAt), Text: startText(loc, day.StartsAt, input.Now)}
		checkbox.Chosen = slices.Contains(chosenDays, checkbox.Value)
		if slices.Contains(input.newDays(), checkbox.Value) {
			checkbox.AvailabilityText = loc.Say("page/dates-new")
		} else if day.Asked > 0 {
			checkbox.AvailabilityText = loc.Say("page/dates-can", "can", day.Can, "asked", day.Asked)
		}
		d.Days = append(d.Days, checkbox)
	}
}

func dateValue(instant *timestamppb.Timestamp) string {
	return instant.AsTime().UTC().Format(time.RFC3339)
}

func dateValues(instants []*timestamppb.Timestamp) (values []string) {
	for _, instant := range instants {
		values = append(values, dateValue(instant))
	}
	return values
}

func startText(loc doc.Locale, instant *timestamppb.Timestamp, now time.Time) string {
	if instant == nil {
		return ""
	}

	start := instant.AsTime().In(doc.Rome)
	day := loc.Day(start)
	if start.Year() == now.In(doc.Rome).Year() {
		day = strings.TrimSuffix(day, " "+doc.Itoa(start.Year()))
	}

	weekday := loc.Say("page/weekday-" + doc.Itoa(int(start.Weekday())))
	return loc.Say("page/dates-day", "weekday", weekday, "day", day, "time", doc.FormatClock(instant))
}
