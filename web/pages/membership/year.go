package membership

import (
	"cmp"
	"net/http"
	"strconv"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/people"
)

var proposalStates = map[string]string{
	"proposed": "page/proposal-proposed", "admitted": "page/proposal-admitted",
	"not_admitted": "page/proposal-not-admitted", "withdrawn": "page/proposal-withdrawn",
}

func showYear(r *site.Request) error {
	target, participant := r.InitiativeOf(r.PathValue("initiative")), r.PathValue("participant")
	year, page, err := loadYear(r, target, participant)
	if err != nil {
		return err
	}

	page.Proposals = proposalRows(r.Locale(), target.Workspace, target.Initiative, year)
	page.OtherYears = doc.Line{r.Locale().Link("page/year-before", "?year="+doc.Itoa(year.Year-1))}
	if int(year.Year) < r.Now().In(doc.Rome).Year() {
		page.OtherYears = append(page.OtherYears, r.Locale().Link("page/year-after", "?year="+doc.Itoa(year.Year+1)))
	}

	if participant != r.Caller().ParticipantIn(target) { // a facilitator prints it for a member without a phone
		members, err := loadRoster(r)
		if err != nil {
			return err
		}
		page.Title = r.Say("page/year-of", "name", members.name(participant), "year", year.Year)
	}

	return r.Show(http.StatusOK, page)
}

// loadYear opens on the latest year with decisions, unless the member joined after it.
func loadYear(r *site.Request, target access.InitiativeRef, participant string) (*apiv1.OwnYear, people.Year, error) {
	load := func(number uint32) (*apiv1.OwnYear, people.Year, error) {
		year, err := rpc.GetOwnYear.Call(r.Context(), r.API, &apiv1.GetOwnYearRequest{
			Workspace: target.Workspace, Initiative: target.Initiative, Participant: participant, Year: number,
		})
		if err != nil {
			return nil, people.Year{}, err
		}
		return year, people.OwnYear(r.Locale(), target.Workspace, year), nil
	}
	if requested, _ := strconv.ParseUint(r.URL.Query().Get("year"), 10, 16); requested > 0 {
		return load(uint32(requested))
	}

	latest, err := site.LatestYear(r, target.Initiative)
	if err != nil {
		return nil, people.Year{}, err
	}
	year, page, err := load(latest)
	if err == nil && len(page.Matters) == 0 && int(latest) != r.Now().In(doc.Rome).Year() {
		return load(0)
	}
	return year, page, err
}

func proposalRows(loc doc.Locale, workspace, initiative string, year *apiv1.OwnYear) (proposals []doc.Row) {
	for _, proposal := range year.Proposals {
		row := doc.Row{Title: cmp.Or(usertext.Isolate(proposal.Title), loc.Say("page/year-no-title")), Note: loc.Date(proposal.At)}
		if proposal.Decision != "" {
			row.Href, row.Status = doc.DecisionAddress(workspace, proposal.Decision), loc.Outcome(proposal.Summary)
		} else {
			row.Href = doc.InitiativeAddress(workspace, initiative, "/items")
			row.Status = &doc.Status{Text: loc.Say(proposalStates[proposal.State]), Icon: "dash"}
		}

		words := outcometext.InList(string(loc), proposal.Summary)
		words.Reason = usertext.Isolate(cmp.Or(proposal.Reason, words.Reason))
		if sentences := words.Sentences(); sentences != "" {
			row.Lines = []string{sentences}
		}
		proposals = append(proposals, row)
	}
	return proposals
}
