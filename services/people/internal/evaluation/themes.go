package evaluation

import (
	"context"
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/usertext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/valid"
)

// Two people (the coders) independently assign one theme to each text from a focus group or an open question. Their
// themes are stored with their accounts, and neither coder can read the other's themes until both have finished. Only
// the list of themes on which they then agree goes into the event log.

const (
	// themesPrefix starts the stored name of each sample of texts. Samples of decisions are stored in the same table,
	// and have no prefix.
	themesPrefix = "themes:"
	// themeMarker marks a stored classification as the theme of a text. It goes in the role field, which themes do not
	// otherwise use. The theme itself goes in the reason field.
	themeMarker = "theme"
	// maxThemeCharacters is the maximum length of a theme: a few words.
	maxThemeCharacters = 80
	// evaluatorsPerTextSet is the number of evaluators who independently assign themes to the same set of texts.
	evaluatorsPerTextSet = 2
)

// assignThemes stores the theme that an evaluator assigned to one text (req.Put), if the request has one. It returns
// that evaluator's themes so far. Once two evaluators have finished, the response also contains the themes of both.
// Themes reuse the "coding" messages for classifying decisions; req.Sample names the set of texts.
//
// It fails with coding/finished for a change after finishing, and with themes/done for a third evaluator. Invalid input
// causes themes/missing, themes/too-long or coding/too-many.
func (c classifications) assignThemes(
	ctx context.Context, req *peoplev1.CodingRequest,
) (*peoplev1.CodingResponse, error) {
	if !valid.UUID(req.Account) || !valid.ID(req.Workspace) || !valid.ID(req.Sample) {
		return nil, valid.ErrMalformed
	}

	req.Sample = themesPrefix + req.Sample
	finishedEvaluators, err := c.firstTwoEvaluatorsDone(ctx, req)
	if err != nil {
		return nil, err
	}

	if req.Put != nil || req.Finish {
		if len(finishedEvaluators) == evaluatorsPerTextSet && !slices.Contains(finishedEvaluators, req.Account) {
			return nil, decider.Refuse("themes/done")
		}
		if err := c.store(ctx, req, checkTheme); err != nil {
			return nil, err
		}
		// The evaluator may have just finished.
		if finishedEvaluators, err = c.firstTwoEvaluatorsDone(ctx, req); err != nil {
			return nil, err
		}
	}

	resp := &peoplev1.CodingResponse{Finished: uint32(len(finishedEvaluators))}
	resp.Own, err = c.read(ctx, req.Account, req)
	if err == nil && len(finishedEvaluators) == evaluatorsPerTextSet {
		resp.Compared, err = c.readAll(ctx, finishedEvaluators, req)
	}

	return resp, err
}

func (c classifications) firstTwoEvaluatorsDone(ctx context.Context, req *peoplev1.CodingRequest) ([]string, error) {
	finished, err := c.finishedEvaluators(ctx, req)
	return finished[:min(len(finished), evaluatorsPerTextSet)], err
}

// checkTheme validates the theme that an evaluator assigned to a text, and trims it in place. The message type was
// designed for classifying decisions, so its fields have other meanings here:
//   - Decision is the id of the text;
//   - Reason is the theme;
//   - Role says whether the text was given a theme or skipped.
func checkTheme(assignment *peoplev1.Coded) error {
	assignment.Reason = usertext.Line(assignment.Reason)

	excessCharacters := usertext.Excess(assignment.Reason, maxThemeCharacters)
	hasValidMarker := assignment.Role == themeMarker || assignment.Role == roleOfSkippedItem
	switch {
	case !valid.ID(assignment.Decision) || !hasValidMarker:
		return valid.ErrMalformed
	case assignment.Reason == "" && assignment.Role == themeMarker:
		return decider.Refuse("themes/missing")
	case excessCharacters > 0:
		return decider.Refuse("themes/too-long", "over", strconv.Itoa(excessCharacters))
	}

	return nil
}
