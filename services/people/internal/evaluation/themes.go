package evaluation

import (
	"context"
	"slices"
	"strconv"

	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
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
	// roleOfThemedText is the value of the role field for a text that was given a theme. It is only a placeholder:
	// themes share a table with classified decisions, and the theme itself is stored in the reason field.
	roleOfThemedText = "theme"
	// maxThemeCharacters is the maximum length of a theme: a few words.
	maxThemeCharacters = 80
	// evaluatorsPerSample is the number of people who assign themes to the same texts.
	evaluatorsPerSample = 2
)

// assignThemes stores the theme that an evaluator assigned to one text (req.Put), if the request has one. It returns
// that evaluator's themes so far. Once two evaluators have finished, the response also contains the themes of both.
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
	finishedAccounts, err := c.firstFinishers(ctx, req)
	if err != nil {
		return nil, err
	}

	if req.Put != nil || req.Finish {
		bothFinished := len(finishedAccounts) == evaluatorsPerSample
		if bothFinished && !slices.Contains(finishedAccounts, req.Account) { // a third evaluator
			return nil, decider.Refuse("themes/done")
		}
		if err := c.store(ctx, req, checkTheme); err != nil {
			return nil, err
		}
		if finishedAccounts, err = c.firstFinishers(ctx, req); err != nil { // the evaluator may have just finished
			return nil, err
		}
	}

	resp := &peoplev1.CodingResponse{Finished: uint32(len(finishedAccounts))}
	resp.Own, err = c.read(ctx, req.Account, req)
	if err == nil && len(finishedAccounts) == evaluatorsPerSample {
		resp.Compared, err = c.readAll(ctx, finishedAccounts, req)
	}

	return resp, err
}

// firstFinishers returns the accounts that finished assigning themes to a sample: at most the two earliest.
func (c classifications) firstFinishers(ctx context.Context, req *peoplev1.CodingRequest) ([]string, error) {
	finished, err := c.finishedEvaluators(ctx, req)
	return finished[:min(len(finished), evaluatorsPerSample)], err
}

// checkTheme validates the theme that an evaluator assigned to a text, and trims it in place. Themes reuse the message
// for classified decisions: coded.Reason holds the theme, and coded.Decision identifies the text.
func checkTheme(coded *peoplev1.Coded) error {
	coded.Reason = typed.Line(coded.Reason)

	excessCharacters := typed.Over(coded.Reason, maxThemeCharacters)
	isThemedOrSkipped := coded.Role == roleOfThemedText || coded.Role == roleOfSkippedItem
	switch {
	case !valid.ID(coded.Decision) || !isThemedOrSkipped:
		return valid.ErrMalformed
	case coded.Reason == "" && coded.Role == roleOfThemedText:
		return decider.Refuse("themes/missing")
	case excessCharacters > 0:
		return decider.Refuse("themes/too-long", "over", strconv.Itoa(excessCharacters))
	}

	return nil
}
