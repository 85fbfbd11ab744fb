package visit

import (
	"cmp"
	"embed"
	"io"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site"
)

type visitPage struct {
	// Sheet says when the list was made, which the form asks for.
	Group, Period, Sheet string
	// Department is the address of the department's first page.
	Department string
	// Done confirms a form, and Problem refuses it. WhyNot says why the reader may not record a visit.
	Done, Problem, WhyNot string
	Matters               []matterList
	// Others are the decisions that are in no row of the first page.
	Others []listedDecision
	Form   *form
	Visits []ownVisit
}

type matterList struct {
	Name, field string
	Decisions   []listedDecision
}

type listedDecision struct{ Day, Wording, How string }

type ownVisit struct {
	Number       uint32
	Day, Command string
	Lines        []string
}

//go:embed visit.html
var templates embed.FS

var pageTemplate = doc.NewTemplate(templates, "visit.html")

func (p *visitPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, pageTemplate, doc.Head{Title: frame.Lang.Say("page/visit-title"), Script: true}, p)
}

var roleTexts = map[string]string{
	"decisive": "page/visit-role-decisive", "consultative": "page/visit-role-consultative", "none": "page/visit-role-none",
}

func listByMatter(loc doc.Locale, decisions []*apiv1.DecisionRoles) (matters []matterList, others []listedDecision) {
	byMatter := map[eventv1.Matter][]listedDecision{}
	for _, d := range decisions {
		label := outcometext.LabelOf(d.Summary)
		if label == decision.LabelNoDecision || label == decision.LabelStruck {
			continue
		}

		// The wording of a vote is its question, which does not show a no.
		day := loc.Date(d.ClosedAt)
		if label == decision.LabelRejected || label == decision.LabelRefused {
			day += " · " + outcometext.Label(string(loc), label)
		}

		role := ""
		if len(d.Roles) > 0 {
			role = d.Roles[0].Role
		}
		how := loc.Say(groupsPart(d.Summary)) + " " + loc.Say(cmp.Or(roleTexts[role], "page/visit-role-other"))
		if decision.Status(d.State) == decision.StatusReversed || outcomesummary.Has(d.Summary, outcomesummary.Overruled) {
			how += " " + loc.Say("page/visit-reversed")
		}

		byMatter[d.Matter] = append(byMatter[d.Matter], listedDecision{
			Day: day, Wording: usertext.Isolate(cmp.Or(d.Summary.GetWording(), "…")), How: how,
		})
	}

	for _, matter := range decision.Matters() {
		matters = append(matters, matterList{
			Name: matterName(loc, matter), field: fieldOf(matter), Decisions: byMatter[matter],
		})
	}
	return matters, byMatter[eventv1.Matter_MATTER_UNSPECIFIED]
}

func groupsPart(summary *feedv1.Summary) (textKey string) {
	switch kind := decision.Kind(summary.GetKind()); {
	case kind == decision.KindOutside && summary.Outside.GetHeard():
		return "page/visit-heard"
	case kind == decision.KindOutside:
		return "page/visit-told"
	case kind == decision.KindMemberRequest:
		return "page/visit-member-requested"
	case kind == decision.KindRequest:
		return "page/visit-requested"
	}
	return "page/visit-decided"
}

func ownVisits(loc doc.Locale, visits []*apiv1.VisitView) (listed []ownVisit) {
	for _, visit := range visits {
		lines := []string{loc.Say("page/visit-own-asked", "n", visit.GetAsked())}
		for _, matter := range decision.Matters() {
			answer := notAsked
			if slices.Contains(visit.Confirmed, matter) {
				answer = yes
			} else if slices.Contains(visit.Denied, matter) {
				answer = no
			}
			lines = append(lines,
				matterName(loc, matter)+". "+loc.Say("page/visit-was-so")+" "+loc.Say(answerTexts[answer])+".")
		}

		if visit.Missing != nil {
			lines = append(lines, overviewtext.Writer{Language: string(loc)}.Missing(visit.Missing))
		}
		if visit.DecidedWithoutThem {
			lines = append(lines, loc.Say("page/visit-own-without"))
		} else if visit.Missing == nil {
			lines = append(lines, loc.Say("page/visit-own-not-without"))
		}
		listed = append(listed, ownVisit{
			Number: visit.Number, Day: loc.FormatDay(visit.Day), Command: site.NewFormID(), Lines: lines,
		})
	}

	return listed
}
