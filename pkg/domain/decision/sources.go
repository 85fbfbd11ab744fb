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

// AskedIn returns, for each constituency, how many people a questionnaire or focus group asked at least. It takes the
// larger of two recorded numbers: people asked and people who answered. The second can be larger, because members may
// join later and minutes may omit who was asked.
func AskedIn(source *eventv1.ConsultedSource) (counts []*eventv1.ConstituencyCount) {
	for _, recorded := range slices.Concat(source.Asked, source.AnsweredBy) {
		sameConstituency := func(c *eventv1.ConstituencyCount) bool { return c.Constituency == recorded.Constituency }
		i := slices.IndexFunc(counts, sameConstituency)
		if i < 0 {
			counts = append(counts, proto.CloneOf(recorded))
			continue
		}

		largest := counts[i]
		if IsComplete(source) { // everyone's employment is known, so compare employees and the others separately
			nonEmployees := max(largest.People-largest.Employed, recorded.People-recorded.Employed)
			largest.Employed = max(largest.Employed, recorded.Employed)
			largest.People = nonEmployees + largest.Employed
		} else {
			largest.People = max(largest.People, recorded.People)
		}
	}

	return counts
}

// IsComplete reports whether the constituency and the employment status are known for every respondent of a
// questionnaire or focus group.
func IsComplete(source *eventv1.ConsultedSource) bool {
	// Respondents who are listed by id have a known constituency and employment.
	return source.Complete || len(source.Respondents) > 0
}

// HeldHere reports whether the vote was held live in Tavolo rather than imported from minutes. A correction of the
// decision does not change the answer.
func (s *State) HeldHere() bool { return s.heldInTavolo }

// AskedBefore returns the sorted codes of the constituencies (stakeholder groups) that were consulted before voting
// opened. A constituency counts as consulted if one questionnaire or focus group asked at least minPeople of its
// members. Several questionnaires are not added up, because they may have asked the same people.
func (s *State) AskedBefore(minPeople int) (codes []string) {
	for _, source := range s.Sources {
		for _, asked := range AskedIn(source) {
			if asked.Constituency != "" && int(asked.People) >= minPeople {
				codes = append(codes, asked.Constituency)
			}
		}
	}

	slices.Sort(codes)
	return slices.Compact(codes)
}
