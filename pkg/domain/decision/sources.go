package decision

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// SourceID returns the full id of the questionnaire or of the focus group session that source describes.
func SourceID(source *eventv1.ConsultedSource) string {
	return cmp.Or(source.GetQuestionnaire(), source.GetSession())
}

// AskedIn returns, for each constituency, a lower bound on how many people a questionnaire or focus group reached. It
// takes the larger of two recorded numbers: people asked and people who answered. The second can be larger, because
// members may join later and minutes may omit who was asked.
func AskedIn(source *eventv1.ConsultedSource) (counts []*eventv1.ConstituencyCount) {
	for _, headCount := range slices.Concat(source.Asked, source.AnsweredBy) {
		sameConstituency := func(c *eventv1.ConstituencyCount) bool { return c.Constituency == headCount.Constituency }
		i := slices.IndexFunc(counts, sameConstituency)
		if i < 0 {
			counts = append(counts, proto.CloneOf(headCount))
			continue
		}

		maxCount := counts[i]
		if IsComplete(source) {
			nonEmployees := max(maxCount.People-maxCount.Employed, headCount.People-headCount.Employed)
			maxCount.Employed = max(maxCount.Employed, headCount.Employed)
			maxCount.People = nonEmployees + maxCount.Employed
		} else {
			maxCount.People = max(maxCount.People, headCount.People)
		}
	}

	return counts
}

// IsComplete reports whether a questionnaire or focus group (source) has complete data on its respondents: the
// constituency and employment status of each.
func IsComplete(source *eventv1.ConsultedSource) bool {
	// A source may name respondents only if its counts by constituency and employment are complete.
	return source.Complete || len(source.Respondents) > 0
}

// HeldLive reports whether the vote was held live in Tavolo rather than imported from minutes. A correction of the
// decision does not change the answer.
func (s *State) HeldLive() bool { return s.heldInTavolo }
