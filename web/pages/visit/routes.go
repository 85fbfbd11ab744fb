// Package visit serves the page of an evaluator's visit to a group: the decisions that she reads to service users, the
// form for their answers, and her earlier visits (docs/rules/figures.md, "An evaluator's visit").
package visit

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Routes lists the pages of this package.
var Routes = []site.Route{
	{Path: "/w/{workspace}/i/{initiative}/visit", Get: site.SignedIn(show), Post: submit},
}

// The values of the query parameter "done", and the texts that confirm them.
const recorded, withdrawn = "recorded", "withdrawn"

var doneTexts = map[string]string{recorded: "page/visit-recorded", withdrawn: "page/visit-withdrawn"}

func show(r *site.Request) error {
	page, err := loadPage(r, nil)
	if err != nil {
		return err
	}

	if key, ok := doneTexts[r.URL.Query().Get("done")]; ok {
		page.Done = r.Say(key)
	}
	return r.Show(http.StatusOK, page)
}

// loadPage fills the form with the values of a refused one, if sent is not nil.
func loadPage(r *site.Request, sent url.Values) (*visitPage, error) {
	group, now := r.InitiativeOf(r.PathValue("initiative")), r.Now()
	today, _ := italy.ParseDay(italy.Day(now))

	own, err := rpc.ListOwnVisits.Call(r.Context(), r.API, &apiv1.ListOwnVisitsRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, AtLeastSequence: r.MinSequence(),
	})
	if err != nil {
		return nil, err
	}

	page := &visitPage{Department: "/w/" + url.PathEscape(group.Workspace) + "/audit"}
	page.Visits = ownVisits(r.Locale(), own.Visits)

	visitor, err := r.API.Visitor(r.Context(), r.Caller(), group, today)
	if err != nil {
		if r.IsTemporary(err) {
			return nil, err
		}
		page.WhyNot = r.Replies.SentenceFor(r.Refusal(err), string(r.Locale()))
		return page, nil
	}

	// The list leaves the group on paper, so it has no names even for an evaluator whom the group has invited to read.
	ctx := audience.ForOutsiders(r.Context())
	from, _ := (&evidence.Visit{Day: today}).Months()
	roles, rolesErr := rpc.ListRoles.Call(ctx, r.API, &apiv1.ListRolesRequest{
		Workspace: group.Workspace, Initiative: group.Initiative, Who: evidence.Strict, From: timestamppb.New(from),
		CaughtUp: true,
	})
	titles, titlesErr := rpc.GetTitles.Call(ctx, r.API,
		&apiv1.GetTitlesRequest{Workspace: group.Workspace, Initiative: group.Initiative})
	if err := cmp.Or(rolesErr, titlesErr); err != nil {
		return nil, err
	}

	page.Group = titles.Group
	page.Period = r.Say("page/visit-period", "from", r.Locale().Day(from), "to", r.Locale().Day(today))
	page.Sheet = r.Say("page/visit-sheet", "when", r.Locale().Moment(timestamppb.New(now)))
	page.Matters, page.Others = listByMatter(r.Locale(), roles.Decisions)

	if sent == nil {
		sent = url.Values{"command": {site.NewFormID()}, "day": {italy.Day(today)}}
		if len(own.Visits) > 0 {
			sent.Set("organisation", own.Visits[0].Organisation)
		}
	}
	page.Form = newForm(r.Locale(), sent, visitor.Name, today, page.Matters)
	return page, nil
}

func submit(r *site.Request) error {
	sent, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	group := r.InitiativeOf(r.PathValue("initiative"))
	visit, problemKey := readForm(sent)
	visit.Workspace, visit.Initiative = group.Workspace, group.Initiative
	command, done, refill := proto.Message(visit), recorded, sent
	if sent.Has("withdraw") {
		number, _ := strconv.ParseUint(sent.Get("withdraw"), 10, 32)
		command = &commandv1.WithdrawVisit{Workspace: group.Workspace, Initiative: group.Initiative, Number: uint32(number)}
		done, refill, problemKey = withdrawn, nil, ""
	}

	showProblem := func(status int, problem string) error {
		page, err := loadPage(r, refill)
		if err != nil {
			return err
		}
		if problem != page.WhyNot {
			page.Problem = problem
		}
		return r.Show(status, page)
	}

	if problemKey != "" {
		return showProblem(http.StatusUnprocessableEntity, r.Say(problemKey))
	}
	return r.Submit(sent, site.FormCommand{
		Command: command, Input: answersKey(sent),
		Next: r.URL.Path + "?done=" + done, ShowProblem: showProblem, RetryPage: retryPage(r.Locale(), sent),
	})
}
