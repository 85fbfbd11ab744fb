// Package headlinetext puts into sentences what a department's counts of roles rest on, and the cautions about them.
package headlinetext

import (
	"strings"

	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Writer turns statistics into translated sentences. The statistics measure how much say service users had
// in a department's decisions.
type Writer struct {
	Language string
}

func (w Writer) translate(key string, pairs ...any) string {
	return catalogue.Pages.Say(w.Language, key, pairs...)
}

// DescribeSample describes the data behind a department's participation statistics: the numbers of decisions, meetings
// and service users, how the decisions were recorded, and how many were left out.
func (w Writer) DescribeSample(sample *apiv1.Basis) string {
	return strings.TrimSpace(strings.Join([]string{
		w.sampleSize(sample), w.DescribeUsers(sample), w.sampleOrigin(sample), w.DescribeVouching(sample.Vouching),
	}, " "))
}

// DescribeDecisions is DescribeSample without its sentences about service users.
func (w Writer) DescribeDecisions(sample *apiv1.Basis) string {
	return w.sampleSize(sample) + " " + w.sampleOrigin(sample)
}

func (w Writer) sampleSize(sample *apiv1.Basis) string {
	return w.translate("page/basis", "decisions", w.translate("page/basis-decisions", "n", sample.Decisions),
		"meetings", w.translate("page/basis-meetings", "n", sample.Meetings))
}

func (w Writer) sampleOrigin(sample *apiv1.Basis) string {
	return w.translate("page/basis-origin", "here", sample.HeldHere, "later", sample.WrittenLater) + " " +
		w.translate("page/basis-left-out", "n", sample.LeftOut)
}

// DescribeUsers says how many service users attended.
func (w Writer) DescribeUsers(sample *apiv1.Basis) string {
	// A service user who belongs to several groups is counted once in each, and the sentence must say so.
	isCountedPerGroup := sample.Groups > 1 && sample.GetUsers() > 1
	switch {
	case sample.Users == nil:
		return w.translate("page/basis-users-withheld")
	case sample.UsersIncomplete && sample.GetUsers() == 0:
		return w.translate("page/basis-users-unknown")
	case isCountedPerGroup && sample.UsersIncomplete:
		return w.translate("page/basis-users-by-group-at-least", "n", sample.GetUsers())
	case isCountedPerGroup:
		return w.translate("page/basis-users-by-group", "n", sample.GetUsers())
	case sample.UsersIncomplete:
		return w.translate("page/basis-users-at-least", "n", sample.GetUsers())
	}

	return w.translate("page/basis-users", "n", sample.GetUsers())
}

// DescribeVouching says who vouches for the decisive roles. It returns "" if there are none, or if that is withheld.
func (w Writer) DescribeVouching(vouching *apiv1.Vouching) string {
	if vouching == nil {
		return ""
	}

	sentence := w.translate("page/basis-vouching", "users", vouching.ConfirmedByUsers,
		"word", vouching.InApprovedMinutes+vouching.OnNoteTakersWord) // staff can approve minutes alone
	if vouching.AnswersWithheld {
		sentence += " " + w.translate("page/basis-vouching-withheld")
	}
	return sentence
}

// DescribeWarning returns the sentence for a caution, with its numbers unless they are withheld.
func (w Writer) DescribeWarning(warning *apiv1.Caution) string {
	key := "page/caution-" + warning.Code
	if warning.Share == nil {
		return w.translate(key + "-band")
	}
	return w.translate(key, "n", warning.Share.N, "all", warning.Share.Of)
}

// StepName returns the name of a step of the path.
func (w Writer) StepName(code string) string { return w.translate("page/path-" + code) }

// CautionName returns the short translated name of a kind of warning.
func (w Writer) CautionName(code string) string { return w.translate("page/caution-name-" + code) }
