package files

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/locale/italy"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
)

// ParseExportRequest parses the URL parameters of an export or a report, and refuses unknown and repeated parameters.
// The result is a filter for the "role ledger", which lists who had which role in each decision.
func ParseExportRequest(r *http.Request) (*apiv1.ListRoleLedgerRequest, error) {
	parameters := r.URL.Query()
	if parameters.Has("known_at") { // without it, as_of stays, because such an address has never been a permalink
		for spelling, name := range map[string]string{"known_at": "knownAt", "as_of": "asOf"} {
			if parameters.Has(spelling) {
				parameters[name] = append(parameters[name], parameters[spelling]...)
				parameters.Del(spelling)
			}
		}
	}

	for name, values := range parameters {
		if !slices.Contains(exportParameters, name) {
			return nil, unknownParameter(exportParameters)
		}
		if len(values) != 1 {
			return nil, badParameter(name)
		}
	}

	period, err := parsePeriod(parameters)
	if err != nil {
		return nil, err
	}

	// parseEnum returns 0 for a missing parameter. For an unknown value it also sets err.
	parseEnum := func(name string, numbersByValue map[string]int32) int32 {
		number, known := numbersByValue[parameters.Get(name)]
		if !known && parameters.Get(name) != "" {
			err = badParameter(name)
		}
		return number
	}
	period.Origin = apiv1.Origin(parseEnum("origin", apiv1.Origin_value))
	decisionFilter := &apiv1.ListRoleLedgerRequest{
		Workspace: r.PathValue("workspace"), Period: period, Initiative: parameters.Get("initiative"),
		Scope: eventv1.Scope(parseEnum("scope", eventv1.Scope_value)),
		Area:  eventv1.Area(parseEnum("area", eventv1.Area_value)),
		Stage: eventv1.Stage(parseEnum("stage", eventv1.Stage_value)),
		Kind:  eventv1.SessionKind(parseEnum("kind", eventv1.SessionKind_value)),
	}

	return decisionFilter, err
}

// exportParameters lists the parameters that files and reports accept. as_of is the former name of asOf.
var exportParameters = []string{
	"from", "to", "asOf", "as_of", "knownAt", "who", "initiative", "scope", "area", "stage", "kind", "origin",
	"figures", "lang",
}

// The values of the URL parameter "figures", which selects the version of the method for computing statistics. It keeps
// cited statistics reproducible (docs/rules/figures.md, "Citations").
const (
	// legacyMethodVersion is the old way to compute statistics. It files each decision under the categories (scope,
	// subject area, stage) that its group has today. URLs that cite this version have no "figures" parameter.
	legacyMethodVersion = "1"
	// utcMethodVersion files each decision under the categories that its group had at the time of the decision. Like the
	// legacy method, it has the days of UTC.
	utcMethodVersion = "2"
	// scopeMethodVersion has Italian days, and the roles of roles/3. Its Table 3 reads the decisions of planning groups.
	scopeMethodVersion = "3"
	// mattersMethodVersion has the matters of decisions. Its Table 3 reads the row of plans, and an unknown area as "no".
	mattersMethodVersion = "4"
	// CurrentMethodVersion counts an unknown area as missing.
	CurrentMethodVersion = "5"
)

var earlierMethodVersions = []string{legacyMethodVersion, utcMethodVersion, scopeMethodVersion, mattersMethodVersion}

// looksLikePermalink reports whether a URL was probably generated to cite statistics. In such a URL, both asOf and
// knownAt include a time of day, whereas people type only dates.
func looksLikePermalink(parameters url.Values) bool {
	return len(parameters.Get("asOf")) > len(time.DateOnly) && len(parameters.Get("knownAt")) > len(time.DateOnly)
}

// parsePeriod parses the parameters that select the time range and the method of an export or a report. Each time is an
// instant or a date. The dates in "from" and "to" are both included. A date in "asOf" or "knownAt" means the
// last second of that day, as on the command line.
func parsePeriod(parameters url.Values) (period *apiv1.EvidencePeriod, err error) {
	version := parameters.Get("figures")
	if version == "" && looksLikePermalink(parameters) {
		version = legacyMethodVersion
	}
	isEarlier := slices.Contains(earlierMethodVersions, version)
	if !isEarlier && version != "" && version != CurrentMethodVersion {
		return nil, badParameter("figures")
	}

	period = &apiv1.EvidencePeriod{
		Who: cmp.Or(parameters.Get("who"), evidence.Strict), CaughtUp: true, LatestLabels: version == legacyMethodVersion,
		BeforeFifthVersion: isEarlier && parameters.Get("knownAt") != "",
	}
	period.BeforeMatters = period.BeforeFifthVersion && version != mattersMethodVersion
	period.DaysInUtc = period.BeforeMatters && version != scopeMethodVersion
	period.EarlierRoles = period.DaysInUtc

	// parse returns nil for a missing parameter, and sets err for an invalid one.
	parse := func(name string, momentOfDay func(start time.Time) time.Time) *timestamppb.Timestamp {
		text := parameters.Get(name)
		if text == "" {
			return nil
		}
		if day, dayErr := time.ParseInLocation(time.DateOnly, text, italy.ZoneOfDays(period.DaysInUtc)); dayErr == nil {
			text = momentOfDay(day).UTC().Format(time.RFC3339)
		}

		instant, ok := rpc.ParseInstant(text)
		if !ok {
			err = badParameter(name)
		}
		return timestamppb.New(instant)
	}
	start := func(day time.Time) time.Time { return day }
	end := func(day time.Time) time.Time { return day.AddDate(0, 0, 1) }
	lastSecond := func(day time.Time) time.Time { return end(day).Add(-time.Second) }

	period.From, period.To = parse("from", start), parse("to", end)
	period.AsOf = cmp.Or(parse("asOf", lastSecond), parse("as_of", lastSecond))
	period.KnownAt = parse("knownAt", lastSecond)

	asOf, legacyAsOf := parameters.Get("asOf"), parameters.Get("as_of")
	hasConflictingAsOf := asOf != "" && legacyAsOf != "" && asOf != legacyAsOf
	if err == nil && hasConflictingAsOf {
		err = badParameter("as_of")
	}

	return period, err
}

func badParameter(name string) error {
	return decider.Refuse("gateway/bad-parameter", "parameter", name)
}

func unknownParameter(known []string) error {
	return decider.Refuse("gateway/unknown-parameter", "known", strings.Join(known, ", "))
}

// WithoutParameters returns a copy of a request without the named query parameters.
func WithoutParameters(r *http.Request, names ...string) *http.Request {
	stripped, values := r.Clone(r.Context()), r.URL.Query()
	for _, name := range names {
		values.Del(name)
	}
	stripped.URL.RawQuery = values.Encode()
	return stripped
}

// WithOnlyFilters returns a copy of a request without the query parameters that are empty, or that select no figures.
func WithOnlyFilters(r *http.Request) *http.Request {
	others := []string{"lang"}
	for name, values := range r.URL.Query() {
		if values[0] == "" || name != "known_at" && !slices.Contains(exportParameters, name) {
			others = append(others, name)
		}
	}
	return WithoutParameters(r, others...)
}
