package membership

import (
	"cmp"
	"io"
	"net/http"
	"slices"
	"strconv"

	"tavolo/internal/outcometext"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

var yearTemplate = doc.NewTemplate(templates, "year.html")

// yearPage lists a member's decisions by role, and their proposals. A facilitator prints it for a member without a
// phone.
type yearPage struct {
	Title, Summary string
	Sections       []rowSection
	Years          doc.Line
}

func (p yearPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, yearTemplate, doc.Head{Title: p.Title, Script: true}, p)
}

var roleHeadings = []struct{ role, key string }{
	{"decisive", "page/year-decisive"}, {"consultative", "page/year-consultative"},
	{"none", "page/year-none"}, {"other", "page/year-other"}, {"questioned", "page/year-questioned"},
}

var proposalStates = map[string]string{
	"proposed": "page/proposal-proposed", "admitted": "page/proposal-admitted",
	"not_admitted": "page/proposal-not-admitted", "withdrawn": "page/proposal-withdrawn",
}

func showYear(r *site.Request) error {
	target, participant := r.InitiativeOf(r.PathValue("initiative")), r.PathValue("participant")
	requestedYear, _ := strconv.ParseUint(r.URL.Query().Get("year"), 10, 16)
	year, err := rpc.GetOwnYear.Call(r.Context(), r.API, &apiv1.GetOwnYearRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, Participant: participant, Year: uint32(requestedYear),
	})
	if err != nil {
		return err
	}

	absences, err := loadAbsences(r, participant, year)
	if err != nil {
		return err
	}

	page := buildYearPage(r.Locale(), target.Workspace, target.Initiative, year, absences)
	if participant != r.Caller().ParticipantIn(target) {
		people, err := loadRoster(r)
		if err != nil {
			return err
		}
		page.Title = r.Say("page/year-of", "name", people.name(participant), "year", year.Year)
	}

	return r.Show(http.StatusOK, page)
}

// loadAbsences returns, by session id, a sentence for each meeting that decided on a member's proposal without them.
func loadAbsences(r *site.Request, participant string, year *apiv1.OwnYear) (map[string]string, error) {
	absences := map[string]string{}
	for _, proposal := range year.Proposals {
		tookPart := slices.ContainsFunc(year.Decisions, func(d *apiv1.OwnDecision) bool { return d.Id == proposal.Decision })
		session := doc.SessionOf(proposal.Decision)
		if _, isLoaded := absences[session]; isLoaded || tookPart || proposal.Summary.GetDecidedAt() == nil {
			continue
		}

		absence, err := site.LoadOwnAbsence(r, session, participant)
		if err != nil {
			return nil, err
		}
		absences[session] = absence
	}

	return absences, nil
}

// headingOf keeps a questioned agreement apart, so that the member who denied it does not read that they decided it.
func headingOf(d *apiv1.OwnDecision) string {
	if label := d.Summary.GetLabel(); decision.Label(label) == decision.LabelQuestioned {
		return label
	}
	return d.Role
}

func buildYearPage(loc doc.Locale, workspace, initiative string, year *apiv1.OwnYear, absences map[string]string) yearPage {
	title := func(text string) string { return cmp.Or(typed.Isolate(text), loc.Say("page/year-no-title")) }
	page := yearPage{
		Title: loc.Say("page/year-own", "year", year.Year), Summary: loc.Say("page/year-nothing"),
		Years: doc.Line{loc.Link("page/year-before", "?year="+doc.Itoa(year.Year-1))},
	}
	if len(year.Decisions) > 0 {
		page.Summary = loc.Say("page/year-decisions", "n", len(year.Decisions))
	}

	for _, heading := range roleHeadings {
		var rows []doc.Row
		for _, d := range year.Decisions {
			if headingOf(d) == heading.role {
				rows = append(rows, doc.Row{
					Title: title(d.Wording), Href: doc.DecisionAddress(workspace, d.Id), Note: loc.Date(d.At),
					Status: loc.Outcome(d.Summary),
				})
			}
		}
		if len(rows) > 0 {
			page.Sections = append(page.Sections, rowSection{loc.Say(heading.key, "n", len(rows)), rows})
		}
	}

	var proposals []doc.Row
	for _, proposal := range year.Proposals {
		row := doc.Row{Title: title(proposal.Title), Note: loc.Date(proposal.At)}
		if proposal.Decision != "" {
			row.Href, row.Status = doc.DecisionAddress(workspace, proposal.Decision), loc.Outcome(proposal.Summary)
		} else {
			row.Href = doc.InitiativeAddress(workspace, initiative, "/items")
			row.Status = &doc.Status{Text: loc.Say(proposalStates[proposal.State]), Icon: "dash"}
		}

		words := loc.OutcomeWords(proposal.Summary, outcometext.Names{})
		words.Reason = typed.Isolate(cmp.Or(proposal.Reason, words.Reason))
		if sentences := words.Sentences(); sentences != "" {
			row.Lines = []string{sentences}
		}
		if absence := absences[doc.SessionOf(proposal.Decision)]; absence != "" {
			row.Lines = append(row.Lines, loc.Say("page/own-proposed")+" "+absence)
		}
		proposals = append(proposals, row)
	}
	if len(proposals) > 0 {
		page.Sections = append(page.Sections, rowSection{loc.Say("page/year-proposals"), proposals})
	}

	return page
}
