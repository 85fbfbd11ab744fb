package questionnaire

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// WithoutSides returns a read-only copy that depends on no hidden side of the group. It knows how many people were
// asked, but not of which sides, and has results by side only if all of them show theirs.
//
// Members get no second count by shown sides, because a facilitator could subtract it from her own.
func (s *State) WithoutSides(group *initiative.State) *State {
	hidden := *s
	if s.Terms != nil {
		hidden.Terms = proto.CloneOf(s.Terms)
		hidden.Terms.Asked = decision.TotalWithoutSides(s.Terms.Asked)
	}
	if s.Closing == nil {
		return &hidden
	}

	hidden.Closing = proto.CloneOf(s.Closing)
	hidden.Closing.Asked = decision.TotalWithoutSides(s.Closing.Asked)
	if s.Terms.GetBreakdown() == eventv1.Breakdown_BREAKDOWN_UNSPECIFIED || s.countsOnlyShownSides(group) {
		return &hidden
	}

	hidden.Closing.Results = slices.DeleteFunc(hidden.Closing.Results, s.dependsOnSides)
	for _, result := range hidden.Closing.Results {
		result.Constituencies = nil
	}
	return &hidden
}

// countsOnlyShownSides reports whether each person who could have answered still shows the side that was counted.
func (s *State) countsOnlyShownSides(group *initiative.State) bool {
	isListed := s.Terms.Respondents == eventv1.Respondents_RESPONDENTS_LISTED
	for _, member := range group.Members {
		couldAnswer := !member.Guest && !member.EnrolledAt.After(s.ClosesAt)
		if isListed {
			couldAnswer = slices.ContainsFunc(s.Participants, func(recipient string) bool {
				return group.CanonicalID(recipient) == group.CanonicalID(member.Participant)
			})
		}

		statedAt := group.PersonOf(member.Participant).Side.Source.At
		if couldAnswer && (!group.ShowsSide(member.Participant) || statedAt.After(s.ClosesAt)) {
			return false
		}
	}
	return true
}

// dependsOnSides reports whether the sides decide if a question has any result. Texts are never split by side, but
// those of a follow-up question are released only if the sides' counts of the earlier question are.
func (s *State) dependsOnSides(result *eventv1.QuestionResult) bool {
	return s.HasOnlyResultsBySide() && !slices.ContainsFunc(s.Questions, func(q Question) bool {
		return q.Code == result.Question && q.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT && q.AskedIf == ""
	})
}
