package placeholder

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/locale"
)

const (
	meetingOf      = "Meeting of "
	undatedMeeting = "Meeting without a day"
)

// Meeting returns the stable form of the title of a meeting that has none. start may be zero.
func Meeting(start time.Time) string {
	if start.IsZero() {
		return undatedMeeting
	}
	return meetingOf + start.In(italy.Zone).Format(time.DateOnly)
}

// IsMeeting reports whether a title is Meeting(start), or one of its translations, which may lack the sign in "1°".
func IsMeeting(title string, start time.Time) bool {
	isTranslation := func(lang string) bool {
		original := edition.Language(lang, edition.Original)
		return title == meetingInLanguage(lang, start) || title == meetingInLanguage(original, start)
	}
	return title == Meeting(start) || !start.IsZero() && slices.ContainsFunc(catalogue.Languages(), isTranslation)
}

func meetingInLanguage(lang string, start time.Time) string {
	if start.IsZero() {
		return catalogue.Pages.Say(lang, "page/session")
	}
	return catalogue.Pages.Say(lang, "page/session-of", "day", locale.DayAndMonth(lang, start))
}

func parseMeeting(field protoreflect.FieldDescriptor, text string) (start time.Time, ok bool) {
	if name := field.Name(); name != "title" && name != "session_title" && name != "subject" {
		return start, false
	}

	day, hasDay := strings.CutPrefix(text, meetingOf)
	if !hasDay {
		return start, text == undatedMeeting
	}
	start, err := time.ParseInLocation(time.DateOnly, day, italy.Zone)
	return start, err == nil
}
