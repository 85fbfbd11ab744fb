package overviewtext

import (
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/locale"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Department is what a territory knows about one of its departments.
type Department struct {
	ID, Name string
	// Headline is nil if the department's signed file has no matters, or no figures for the request.
	Headline *apiv1.Headline
	// SignedAt is the time of its file. It is zero for a department of this server.
	SignedAt time.Time
	// Gap says why Headline is nil.
	Gap Gap
}

// Gap is the reason why a signed file gives no first page.
type Gap string

// The values of Gap.
const (
	WithoutMatters Gap = "without_matters"
	SignedEarlier  Gap = "signed_earlier" // before the period began
	NotInFile      Gap = "not_in_file"    // a file has whole years, without filters
)

var gapKeys = map[Gap]string{
	WithoutMatters: "page/region-without-matters", SignedEarlier: "page/region-signed-earlier",
	NotInFile: "page/region-not-in-file",
}

// Page returns the department's first page, or nil.
func (d Department) Page() *apiv1.FirstPage { return d.Headline.GetFirstPage() }

// Signed gives the day of the department's file. It is "" for a department of this server.
func (w Writer) Signed(d Department) string {
	if d.SignedAt.IsZero() {
		return ""
	}
	return w.say("page/region-signed", "day", locale.Deadline(w.Language, italy.Day(d.SignedAt)))
}

// Gap says why the department has no figures, or is "".
func (w Writer) Gap(d Department) string {
	if d.Gap == "" {
		return ""
	}
	return w.say(gapKeys[d.Gap])
}

// AsOf ends a wait when the department's file was signed, because the answer may have come since.
func (w Writer) AsOf(d Department) Writer {
	if !d.SignedAt.IsZero() && d.SignedAt.Before(w.Now) {
		w.Now = d.SignedAt
	}
	return w
}
