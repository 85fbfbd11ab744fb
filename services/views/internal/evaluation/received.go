package evaluation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/text/alphabet"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

// pinnedNow is how old an as_of may be and still mean "now": a page pins its later requests to the time of its first.
const pinnedNow = 10 * time.Minute

// needs says what a query needs of a signed file, beyond its counts by quarter.
type needs struct {
	// year is the figures of a calendar year or of the whole record, which no filter applies to.
	year bool
	// decisions is anything finer than a file has.
	decisions bool
	// acceptsSummary is set if, for the whole record, a file of version 1 is enough.
	acceptsSummary bool
}

// addReceived adds the departments on other servers to the selection, if the request asks for them. It returns the
// number of those whose files do not answer the request.
func (s *selection) addReceived(need needs) (leftOut uint32, err error) {
	if !s.Period.GetOtherMachines() || s.Workspace != "" {
		return 0, nil
	}
	received, err := s.reader.Store.Inbox.Departments()
	if err != nil {
		return 0, err
	}

	for _, d := range received {
		regionName := d.RegionAt(s.periodEnd())
		if !isListed(s.Period.Only, d.ID) || !isInRegions(regionName, s.Period.Regions) {
			continue
		}

		excerpt, hasExcerpt := d.Excerpt(s.stakeholders, s.from, s.to)
		_, hasSummary := d.Figures[s.stakeholders]
		switch {
		case hasExcerpt && len(excerpt.Quarters) == 0:
			continue
		case !s.isAnsweredBy(d, need):
			s.leftOut = append(s.leftOut, d)
			continue
		case hasExcerpt && (excerpt.Year != nil || !need.year):
			s.departments = append(s.departments, department{
				Workspace: &store.Workspace{ID: d.ID}, region: regionName, signed: s.newSignedDepartment(d, excerpt),
			})
		case d.SummaryOnly() && hasSummary && need.acceptsSummary && s.from.IsZero() && s.to.IsZero():
			s.summaries = append(s.summaries, d)
		default:
			s.leftOut = append(s.leftOut, d)
			continue
		}
	}

	slices.SortFunc(s.departments, func(a, b department) int { return cmp.Compare(a.ID, b.ID) })
	return uint32(len(s.leftOut)), nil
}

// isAnsweredBy reports whether a file can answer the request's filters and instant, whatever its period.
func (s *selection) isAnsweredBy(file *regioninbox.Department, need needs) bool {
	hasUnsignedFilter := s.Initiative != "" || s.Session != "" || s.Stage != 0 || s.Kind != 0 || s.Period.GetOrigin() != 0
	isAnswerable := !need.decisions && !hasUnsignedFilter && !s.reader.IsPast() && !(need.year && s.filtersByLabel())
	isAboutNow := s.reader.Now().Sub(s.asOf) < pinnedNow
	return isAnswerable && (isAboutNow || !file.SignedAt.After(s.asOf))
}

func (s *selection) receivedMessages() []*apiv1.ReceivedDepartment {
	var messages []*apiv1.ReceivedDepartment
	for _, d := range s.summaries {
		messages = append(messages, receivedMessage(d, d.Region))
	}
	for _, d := range s.departments {
		if d.signed != nil {
			message := receivedMessage(d.signed.file, d.region)
			message.Checkpoint = d.signed.file.Detail.Checkpoint
			messages = append(messages, message)
		}
	}
	return withDistinctNames(messages)
}

func (s *selection) leftOutMessages() (messages []*apiv1.ReceivedDepartment) {
	for _, d := range s.leftOut {
		messages = append(messages, receivedMessage(d, d.RegionAt(s.periodEnd())))
	}
	return withDistinctNames(messages)
}

func receivedMessage(d *regioninbox.Department, regionName string) *apiv1.ReceivedDepartment {
	if found, ok := territory.Find(regionName); ok {
		regionName = found.It
	}
	return &apiv1.ReceivedDepartment{
		Id: d.ID, Name: cmp.Or(d.Name, d.ID), Region: regionName, AsOf: timestamppb.New(d.SignedAt), Rules: d.Rules,
		SummaryOnly: d.SummaryOnly(),
	}
}

// withDistinctNames adds the id to each name that occurs twice, and sorts by name.
func withDistinctNames(messages []*apiv1.ReceivedDepartment) []*apiv1.ReceivedDepartment {
	countByName := map[string]int{}
	for _, message := range messages {
		countByName[message.Name]++
	}
	for _, message := range messages {
		if countByName[message.Name] > 1 {
			message.Name += " " + message.Id
		}
	}

	slices.SortFunc(messages, func(a, b *apiv1.ReceivedDepartment) int { return alphabet.Compare(a.Name, b.Name) })
	return messages
}

func (q *Queries) receivedFiles(context.Context, *apiv1.ReceivedFilesRequest) (*apiv1.ReceivedFilesResponse, error) {
	files, err := q.store.Inbox.List()
	return &apiv1.ReceivedFilesResponse{Files: files}, err
}

func (q *Queries) addFile(ctx context.Context, req *apiv1.AddFileRequest) (*apiv1.ReceivedFile, error) {
	if req.Address != "" {
		return q.store.Inbox.Subscribe(ctx, req.Address, req.Words)
	}
	return q.store.Inbox.Add(string(req.Text), req.Words)
}

func (q *Queries) removeFile(ctx context.Context, req *apiv1.RemoveFileRequest) (*apiv1.ReceivedFilesResponse, error) {
	if err := q.store.Inbox.Remove(req.Name); err != nil {
		return nil, err
	}
	return q.receivedFiles(ctx, nil)
}
