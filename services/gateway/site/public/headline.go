package public

import (
	"slices"
	"strings"

	"tavolo/internal/paths"
	"tavolo/internal/publiclist"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// headline is the role of service users in a department's public groups, with what members may read beside it. It has
// none of the department's answers, which were written for evaluators.
type headline struct {
	Role     doc.Line
	Basis    string
	Cautions []string
	Limits   string
	Path     []string
}

func loadHeadline(r *site.Request, filter *feedv1.PublicFilter, department *apiv1.WorkspaceView) (*headline, error) {
	var public access.Reader
	request := &apiv1.ListHeadlinesRequest{
		Workspace: filter.Workspace, Initiative: filter.Initiative, Area: filter.Area, OnlyPublic: true,
	}
	access.RestrictHeadlines(&public, request)

	list, err := rpc.ListHeadlines.Unredacted(public.HideSides(r.Context()), r.API, request)
	if err != nil || len(list.Headlines) == 0 || list.Basis.GetDecisions() == 0 {
		return nil, err
	}

	result := list.Headlines[0]
	tooFewAttended := result.Basis.GetUsers() == 1 || slices.ContainsFunc(result.Cautions, saysNoUserAttended)
	public.RedactHeadlines(list)
	return newHeadline(r.Locale(), result, department, tooFewAttended), nil
}

func newHeadline(
	loc doc.Locale, result *apiv1.Headline, department *apiv1.WorkspaceView, tooFewAttended bool,
) *headline {
	writer := headlinetext.Writer{Language: string(loc), Groups: map[string]string{}}
	for _, group := range department.Initiatives {
		writer.Groups[group.Id] = publiclist.GroupTitle(department, group.Id)
	}

	h := &headline{Basis: writer.DescribeSample(result.Basis), Path: pathLines(loc, writer, result.Path.GetAll())}
	switch role := result.Roles.GetRole(); {
	case tooFewAttended:
		h.Role = loc.Plain("page/public-few-attended")
	case role == "":
		h.Role = loc.Plain("page/territory-few")
	default:
		h.Role = loc.RoleName(role).Add(": " + loc.Say("page/public-"+role))
	}

	for _, entry := range headlinetext.Shown(result.Cautions) {
		if !tooFewAttended || !revealsRole(entry[0]) {
			h.Cautions = append(h.Cautions, writer.DescribeEntry(entry))
		}
	}

	limits := append([]string{loc.Say("page/blind-spots") + ":"}, writer.DescribeBlindSpots(result)...)
	if len(h.Cautions) == 0 {
		limits = append([]string{writer.NoCautions(result)}, limits...)
	}
	h.Limits = strings.Join(limits, " ")
	return h
}

func pathLines(loc doc.Locale, writer headlinetext.Writer, steps []*apiv1.PathStep) (lines []string) {
	if paths.Raised(steps) == 0 {
		return nil
	}

	for _, step := range steps {
		line := writer.StepName(step.Code) + ": " + doc.Itoa(step.Reached)
		if step.Waiting > 0 {
			line += " · " + loc.Say("page/path-waiting", "n", step.Waiting)
		}
		if step.Lost > 0 {
			line += " · " + loc.Say("page/path-lost", "n", step.Lost)
		}
		lines = append(lines, line)
	}
	return lines
}

// saysNoUserAttended recognizes a caution that must stay withheld, because it says that none of those present is a
// service user.
func saysNoUserAttended(caution *apiv1.Caution) bool {
	return evidence.CautionCode(caution.Code) == evidence.UsersAbsent && caution.Share.GetN() == caution.Share.GetOf()
}

func revealsRole(caution *apiv1.Caution) bool {
	code := evidence.CautionCode(caution.Code)
	return code == evidence.NoRole || code == evidence.NotInvited || code == evidence.Fragile
}
