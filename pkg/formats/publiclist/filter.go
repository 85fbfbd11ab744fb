// Package publiclist defines the filter of a list of public decisions. The page, its feed, its calendar and its
// summary by e-mail all read the filter through this package, so that they select the same decisions.
package publiclist

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Parameters are the names of the filter's query parameters.
var Parameters = []string{"q", "group", "area", "state", "label", "part"}

// MaxWordsLength is the limit of a search, in characters.
const MaxWordsLength = 100

// States returns the states in which a decision is listed publicly.
func States() []decision.Status {
	return slices.DeleteFunc(decision.Statuses(), func(state decision.Status) bool {
		return state == decision.StatusPreparing || state == decision.StatusVoting || state == decision.StatusStruck
	})
}

// Labels returns the labels with which an outcome is listed publicly.
func Labels() []decision.Label {
	return slices.DeleteFunc(decision.Labels(), func(label decision.Label) bool {
		return label == decision.LabelPreparing || label == decision.LabelVoting || label == decision.LabelStruck
	})
}

// Parse reads a filter from query parameters. It refuses an invalid value, and still returns the filter of the others.
func Parse(workspace string, query url.Values) (filter *feedv1.PublicFilter, err error) {
	filter = &feedv1.PublicFilter{Workspace: workspace, Initiative: query.Get("group")}

	words := strings.Join(strings.Fields(strings.ToValidUTF8(query.Get("q"), "")), " ")
	if length := utf8.RuneCountInString(words); length > MaxWordsLength {
		err = decider.Refuse("query/words-too-long", "count", strconv.Itoa(length), "limit", strconv.Itoa(MaxWordsLength))
		words = string([]rune(words)[:MaxWordsLength])
	}
	filter.Words = words

	if area := query.Get("area"); area != "" {
		filter.Area = eventv1.Area(eventv1.Area_value["AREA_"+strings.TrimPrefix(strings.ToUpper(area), "AREA_")])
		if filter.Area == eventv1.Area_AREA_UNSPECIFIED {
			err = badParameter("area")
		}
	}

	for _, code := range []struct {
		name    string
		field   *string
		isKnown bool
	}{
		{"state", &filter.State, slices.Contains(States(), decision.Status(query.Get("state")))},
		{"label", &filter.Label, slices.Contains(Labels(), decision.Label(query.Get("label")))},
		{"part", &filter.Part, slices.Contains(Parts(), Part(query.Get("part")))},
	} {
		if value := query.Get(code.name); code.isKnown {
			*code.field = value
		} else if value != "" {
			err = badParameter(code.name)
		}
	}

	if !utf8.ValidString(filter.Initiative) {
		filter.Initiative, err = "", badParameter("group")
	}

	return filter, err
}

func badParameter(name string) error {
	return decider.Refuse("gateway/bad-parameter", "parameter", name)
}

// Query returns the parameters from which Parse reads the filter again. It is empty for a whole department or server.
func Query(filter *feedv1.PublicFilter) url.Values {
	_, area := catalogue.EnumCode(filter.GetArea())
	query := url.Values{}
	for name, value := range map[string]string{
		"q": filter.GetWords(), "group": filter.GetInitiative(), "area": area, "state": filter.GetState(),
		"label": filter.GetLabel(), "part": filter.GetPart(),
	} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return query
}

// Path returns the path of the filter's page. Its feed and its calendar are below that path.
func Path(filter *feedv1.PublicFilter) string {
	if filter.GetWorkspace() == "" {
		return "/public"
	}
	return "/public/" + url.PathEscape(filter.Workspace)
}

// Address returns the path and query of the filter's page, or of something below it, such as "/feed.atom".
func Address(filter *feedv1.PublicFilter, below string) string {
	return strings.TrimSuffix(Path(filter)+below+"?"+Query(filter).Encode(), "?")
}

// Decisions returns the query for one page of the filter's decisions.
func Decisions(filter *feedv1.PublicFilter, page *apiv1.ListPage) *apiv1.PublicDecisionsRequest {
	return &apiv1.PublicDecisionsRequest{
		Workspace: filter.GetWorkspace(), Initiative: filter.GetInitiative(), Area: filter.GetArea(),
		Words: filter.GetWords(), State: filter.GetState(), Label: filter.GetLabel(), Part: filter.GetPart(), Page: page,
	}
}

// Departments returns the departments that have a public group within the filter, each with only those groups. The
// filter's other fields are ignored. It modifies its argument.
func Departments(filter *feedv1.PublicFilter, all []*apiv1.WorkspaceView) []*apiv1.WorkspaceView {
	return slices.DeleteFunc(all, func(department *apiv1.WorkspaceView) bool {
		department.Initiatives = slices.DeleteFunc(department.Initiatives, func(group *apiv1.InitiativeSummary) bool {
			return !group.Public || !Covers(filter, department.Id, group.Id, group.Area)
		})
		return len(department.Initiatives) == 0
	})
}

// Covers reports whether a group is within the filter's department, group and area.
func Covers(filter *feedv1.PublicFilter, workspace, group string, area eventv1.Area) bool {
	return (filter.GetWorkspace() == "" || filter.Workspace == workspace) &&
		(filter.GetInitiative() == "" || filter.Initiative == group) &&
		(filter.GetArea() == eventv1.Area_AREA_UNSPECIFIED || filter.Area == area)
}
