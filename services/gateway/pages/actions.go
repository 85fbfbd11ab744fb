package pages

import (
	"cmp"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// mostActions is the number of things to act on that a first page names.
const mostActions = 3

// action is a kind of finding, with how often and in how many departments it was found.
type action struct {
	code           string
	n, departments uint32
}

// actions returns the kinds of findings that most departments share; among equals those found most often, then the
// weightiest, which the counts list first.
func actions(counts []*apiv1.FindingCount) (all []action) {
	for _, c := range counts {
		i := slices.IndexFunc(all, func(a action) bool { return a.code == c.Code })
		if i < 0 {
			i, all = len(all), append(all, action{code: c.Code})
		}
		all[i].n, all[i].departments = all[i].n+c.N, all[i].departments+1
	}

	slices.SortStableFunc(all, func(a, b action) int {
		return cmp.Or(cmp.Compare(b.departments, a.departments), cmp.Compare(b.n, a.n))
	})

	return all[:min(mostActions, len(all))]
}

// actOn lists what the first page asks its readers to do, each with a link to its evidence.
func (r report) actOn(counts []*apiv1.FindingCount, href func(code string) string) Block {
	var lines []Line
	for _, a := range actions(counts) {
		found := r.say("page/report-found", "n", n(a.n))
		if a.departments > 1 {
			found = r.say("page/report-found-in", "n", n(a.n), "departments", n(a.departments))
		}
		lines = append(lines, Line{{Text: r.say("page/act-" + a.code), Strong: true}, {Text: " "}, {
			Text: found, Href: href(a.code),
		}})
	}

	title := plain(r.say("page/report-act"))
	if len(lines) == 0 {
		return section("act", title, emptyNote(r.say("page/report-no-findings")))
	}

	return section("act", title, numbered(lines))
}

// countsIn counts the findings of one department by kind.
func countsIn(found []*apiv1.FindingView) (all []*apiv1.FindingCount) {
	for _, f := range found {
		i := slices.IndexFunc(all, func(c *apiv1.FindingCount) bool { return c.Code == f.Code })
		if i < 0 {
			i, all = len(all), append(all, &apiv1.FindingCount{Workspace: f.Workspace, Code: f.Code})
		}
		all[i].N++
	}

	return all
}
