package questionnaires

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// maxNamedRespondents is the largest number of respondents whose names are shown next to their answers. With more
// respondents the result page only links to the names, because they clutter the page and are costly to decrypt.
const maxNamedRespondents = 200

func countNamedRespondents(view *apiv1.QuestionnaireView) int {
	var respondents []string
	for _, question := range view.Questions {
		respondents = append(respondents, question.Authors...)
		for _, option := range question.Options {
			respondents = append(respondents, option.ChosenBy...)
		}
	}

	slices.Sort(respondents)
	return len(slices.Compact(respondents))
}

func removeRespondents(view *apiv1.QuestionnaireView) {
	for _, question := range view.Questions {
		question.Authors = nil
		for _, option := range question.Options {
			option.ChosenBy = nil
		}
	}
}

// If the result names no respondent, the caller is the only participant that is loaded, which avoids decrypting the
// other names.
func loadGroupForResult(r *site.Request, view *apiv1.QuestionnaireView) (*apiv1.InitiativeView, error) {
	request := groupRequest(r, view.Item)
	if countNamedRespondents(view) == 0 {
		request.People = []string{r.Caller().ParticipantIn(groupInPath(r))}
		request.WithoutNamesakes = true // looking for people with the same name would decrypt all names
	}
	return rpc.GetInitiative.Call(r.Context(), r.API, request)
}
