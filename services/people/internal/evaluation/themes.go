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

// Two people independently assign one theme to each text of a focus group or of a question. Like the classifications of
// evaluators, what they enter is stored with their accounts, and neither reads the other's themes before both have
// finished. Only the list on which they then agree goes into the record.

const (
	// themesPrefix distinguishes samples of texts from those of decisions.
	themesPrefix = "themes:"
	// markThemed marks a text that was given a theme. The theme is stored in the field Reason.
	markThemed = "theme"
	// maxThemeCharacters is the maximum length of a theme: a few words.
	maxThemeCharacters = 80
	// codersPerSample is the number of people who assign themes to the same texts.
	codersPerSample = 2
)

// codeThemes stores a theme, if the request has one, and returns the person's themes so far. After both coders have
// finished, every reader also gets the themes of both.
//
// Refusals: coding/finished for a change after finishing; themes/done for a third person; themes/missing,
// themes/too-long; coding/too-many.
func (c codings) codeThemes(ctx context.Context, req *peoplev1.CodingRequest) (*peoplev1.CodingResponse, error) {
	if !valid.UUID(req.Account) || !valid.ID(req.Workspace) || !valid.ID(req.Sample) {
		return nil, valid.ErrUnreadable
	}

	req.Sample = themesPrefix + req.Sample
	finished, err := c.firstCoders(ctx, req)
	if err != nil {
		return nil, err
	}

	if req.Put != nil || req.Finish {
		if len(finished) == codersPerSample && !slices.Contains(finished, req.Account) {
			return nil, decider.Refuse("themes/done")
		}
		if err := c.store(ctx, req, checkTheme); err != nil {
			return nil, err
		}
		if finished, err = c.firstCoders(ctx, req); err != nil {
			return nil, err
		}
	}

	resp := &peoplev1.CodingResponse{Finished: uint32(len(finished))}
	resp.Own, err = c.read(ctx, req.Account, req)
	if err == nil && len(finished) == codersPerSample {
		resp.Compared, err = c.readAll(ctx, finished, req)
	}

	return resp, err
}

// firstCoders returns the accounts that first finished a sample of texts, at most two.
func (c codings) firstCoders(ctx context.Context, req *peoplev1.CodingRequest) ([]string, error) {
	finished, err := c.finishedCoders(ctx, req)
	return finished[:min(len(finished), codersPerSample)], err
}

// checkTheme checks the theme of a text, and removes superfluous spaces.
func checkTheme(coded *peoplev1.Coded) error {
	coded.Reason = typed.Line(coded.Reason)

	excess := typed.Over(coded.Reason, maxThemeCharacters)
	isKnownMark := coded.Role == markThemed || coded.Role == markSkipped
	switch {
	case !valid.ID(coded.Decision) || !isKnownMark:
		return valid.ErrUnreadable
	case coded.Reason == "" && coded.Role == markThemed:
		return decider.Refuse("themes/missing")
	case excess > 0:
		return decider.Refuse("themes/too-long", "over", strconv.Itoa(excess))
	}

	return nil
}
