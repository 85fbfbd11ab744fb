package people

import (
	"context"
	"database/sql"
	"slices"
	"strconv"

	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Two people independently assign one theme to each text of a focus group or of a question. Like the classifications of
// evaluators, what they enter is stored with their accounts, and neither reads the other's themes before both have
// finished. Only the list on which they then agree goes into the record.

const (
	// themesPrefix distinguishes samples of texts from those of decisions.
	themesPrefix = "themes:"
	// themed marks a text with a theme, which is in the field for the reason.
	themed = "theme"
	// themeCharactersMax is the maximum length of a theme: a few words.
	themeCharactersMax = 80
	// coders is the number of people who assign themes to the same texts.
	coders = 2
)

// theming stores a theme, if the request has one, and returns all that the person has assigned so far. After both people
// have finished, it returns what they assigned to every reader.
//
// Refusals: coding/finished for a change after finishing; themes/done for a third person; themes/missing,
// themes/too-long; coding/too-many.
func (a *accounts) theming(ctx context.Context, req *peoplev1.CodingRequest) (*peoplev1.CodingResponse, error) {
	if !isUUID(req.Account) || !isID(req.Workspace) || !isID(req.Sample) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	req.Sample = themesPrefix + req.Sample
	finished, err := a.finishedCoders(ctx, req)
	if err != nil {
		return nil, err
	}

	if req.Put != nil || req.Finish {
		if len(finished) >= coders && !slices.Contains(finished, req.Account) {
			return nil, decider.Refuse("themes/done")
		}
		if err := checkTheme(req.Put); err != nil {
			return nil, err
		}
		if err := a.storeCoding(ctx, req); err != nil {
			return nil, err
		}
		if finished, err = a.finishedCoders(ctx, req); err != nil {
			return nil, err
		}
	}

	db := a.db.Read()
	own, err := a.readCoding(ctx, db, req.Account, req.Workspace, req.Sample)
	resp := &peoplev1.CodingResponse{Own: own, Finished: uint32(len(finished))}
	if err != nil || len(finished) < coders {
		return resp, err
	}

	for _, id := range finished {
		one, err := a.readCoding(ctx, db, id, req.Workspace, req.Sample)
		if err != nil {
			return nil, err
		}
		resp.Compared = append(resp.Compared, one)
	}

	return resp, nil
}

// finishedCoders returns the accounts of the first people who finished a sample of texts, at most two.
func (a *accounts) finishedCoders(ctx context.Context, req *peoplev1.CodingRequest) (all []string, err error) {
	err = each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		var id string
		err := rows.Scan(&id)
		all = append(all, id)
		return err
	}, `SELECT account FROM coding WHERE workspace = ? AND sample = ? AND finished > 0
		ORDER BY finished, account LIMIT ?`, req.Workspace, req.Sample, coders)

	return all, err
}

// checkTheme checks the theme of a text, and removes superfluous spaces. put can be nil.
func checkTheme(put *peoplev1.Coded) error {
	if put == nil {
		return nil
	}

	put.Reason = typed.Line(put.Reason)
	switch over := typed.Over(put.Reason, themeCharactersMax); {
	case !isID(put.Decision) || put.Role != themed && put.Role != skipped:
		return decider.Refuse("people/request-unreadable")
	case put.Reason == "" && put.Role == themed:
		return decider.Refuse("themes/missing")
	case over > 0:
		return decider.Refuse("themes/too-long", "over", strconv.Itoa(over))
	}

	return nil
}
