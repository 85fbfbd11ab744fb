package regioninbox

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/readmodel/itempaths"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// LimitFirstPage leaves of a department's first page what a territory reads, whether the department is on this server
// or sends a file. threshold is the department's threshold for small cells.
func LimitFirstPage(headline *apiv1.Headline, threshold int) {
	page := headline.FirstPage
	signedfigures.DropSingleCases(page)

	for _, wait := range page.LongestWaits {
		year, month, day := wait.At.AsTime().In(italy.Zone).Date()
		wait.At = timestamppb.New(time.Date(year, month, day, 0, 0, 0, 0, italy.Zone))
	}
	for _, visit := range page.Visits {
		if int(visit.GetAsked()) < threshold {
			visit.Asked = nil
		}
	}

	if basis := headline.Basis; basis != nil && int(min(basis.GetUsers(), basis.GetPeople()-basis.GetUsers())) < threshold {
		basis.People = nil
	}

	isFew := page.Proposals.GetRaised() > 0 && int(page.Proposals.GetRaised()) < threshold
	if isFew || itempaths.HasSmallSide(headline.Path, threshold) {
		page.Proposals = nil
	}
}
