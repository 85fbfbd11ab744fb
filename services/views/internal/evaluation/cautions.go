package evaluation

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/cautiontext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
)

// This file chooses the cautions that every page gives a department for a period (docs/rules/figures.md, "Cautions").

// yearsTogether is the number of years that are also judged as one. A share needs five cases, which a small group
// seldom has in one year.
const yearsTogether = 3

// cautionYears returns the years whose cautions a department gets beside those of the period. They depend on no other
// department, so that a territory cannot give it other cautions than its own pages do.
func (s *selection) cautionYears(withDecisions []uint32) (spans []*apiv1.YearSpan) {
	var ended []uint32
	var running uint32
	for _, year := range slices.Sorted(slices.Values(withDecisions)) {
		switch {
		case int(year) > s.lastYear():
		case int(year) < s.asOf.In(italy.Zone).Year():
			ended = append(ended, year)
		default:
			running = year
		}
	}

	if len(ended) > 0 {
		first, last := ended[max(0, len(ended)-yearsTogether)], ended[len(ended)-1]
		spans = append(spans, &apiv1.YearSpan{First: last, Last: last})
		if first < last {
			spans = append(spans, &apiv1.YearSpan{First: first, Last: last})
		}
	}
	if running != 0 {
		spans = append(spans, &apiv1.YearSpan{First: running, Last: running})
	}
	return spans
}

// limitsOf returns zero times for the whole record. to is exclusive.
func limitsOf(span *apiv1.YearSpan) (from, to time.Time) {
	if span.Last == 0 {
		return from, to
	}
	from = time.Date(int(span.First), time.January, 1, 0, 0, 0, 0, italy.Zone)
	return from, from.AddDate(int(span.Last-span.First)+1, 0, 0)
}

// withFurther adds the cautions of some years, unless the list has their kind.
func withFurther(cautions []*apiv1.Caution, span *apiv1.YearSpan, ofSpan *apiv1.Headline) []*apiv1.Caution {
	for _, caution := range cautiontext.Shown(ofSpan) {
		if !slices.ContainsFunc(cautions, func(listed *apiv1.Caution) bool { return listed.Code == caution.Code }) {
			caution = proto.CloneOf(caution) // that of a signed file is shared
			caution.Years = span
			cautions = append(cautions, caution)
		}
	}
	return cautions
}

// localCautions completes the cautions of the period, and adds the department's answers.
func (s *selection) localCautions(ctx context.Context, d department, cautions []*apiv1.Caution) ([]*apiv1.Caution, error) {
	years, err := s.yearsWithDecisions(ctx, d)
	if err != nil {
		return nil, err
	}

	for _, span := range s.cautionYears(years) {
		inYears := *s
		inYears.from, inYears.to = limitsOf(span)
		if inYears.from.Equal(s.from) && inYears.to.Equal(s.to) {
			continue
		}

		inYears.skipOtherYears()
		facts, err := inYears.departmentFacts(ctx, d)
		if err != nil {
			return nil, err
		}

		ofSpan := &apiv1.Headline{}
		for _, caution := range evidence.Cautions(inYears.periodData(facts)) {
			ofSpan.Cautions = append(ofSpan.Cautions, cautionMessage(caution, false))
		}
		cautions = withFurther(cautions, span, ofSpan)
	}
	return cautions, s.addRepliesToCautions(ctx, d, cautions)
}

// signedCautions is localCautions for a file, which has only single years and the whole record. isKnown is false if it
// has none of those that are needed.
func (s *selection) signedCautions(file *regioninbox.Department, cautions []*apiv1.Caution) (_ []*apiv1.Caution, isKnown bool) {
	if !s.isAnsweredBy(file, needs{year: true}) {
		return cautions, false
	}

	for _, span := range s.cautionYears(file.YearsWithDecisions(s.stakeholders)) {
		if span.First < span.Last {
			span = &apiv1.YearSpan{}
		}

		from, to := limitsOf(span)
		if excerpt, _ := file.Excerpt(s.stakeholders, from, to); excerpt.Year != nil {
			cautions, isKnown = withFurther(cautions, span, excerpt.Year.Headline), true
		}
	}
	return cautions, isKnown
}

// addRepliesToCautions ignores s.asOf, because a reply is always written after the period that it is about.
func (s *selection) addRepliesToCautions(ctx context.Context, d department, cautions []*apiv1.Caution) error {
	if len(cautions) == 0 {
		return nil
	}
	agg, err := d.Find(ctx, aggregate.Workspace, d.ID)
	if err != nil || agg == nil {
		return err
	}

	replyByWarning := map[*apiv1.Caution]workspace.Answer{}
	for _, caution := range cautions {
		from, to := s.from, s.to
		if caution.Years != nil {
			from, to = limitsOf(caution.Years)
		}
		if reply, found := agg.Workspace.CommentOn(caution.Code, from, to); found {
			replyByWarning[caution] = reply
		}
	}

	return d.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for caution, reply := range replyByWarning {
			caution.Answer, caution.AnsweredAt = decrypt(reply.Text), timestamppb.New(reply.At)
		}
	})
}
