package files

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
)

// ParseExportRequest parses the URL parameters of an export or a report, and refuses unknown and repeated parameters.
// The result is a filter for the "role ledger", which lists who had which role in each decision.
func ParseExportRequest(r *http.Request) (*apiv1.ListRoleLedgerRequest, error) {
	parameters := r.URL.Query()
	if parameters.Has("figures") { // printed citations of version 1 have it, and their readers need to know what to do
		return nil, decider.Refuse("gateway/earlier-figures")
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

// exportParameters lists the parameters that files and reports accept.
var exportParameters = []string{
	"from", "to", "asOf", "knownAt", "who", "initiative", "scope", "area", "stage", "kind", "origin", "lang",
}

// parsePeriod parses the parameters that select the time range of an export or a report.
func parsePeriod(parameters url.Values) (period *apiv1.EvidencePeriod, err error) {
	period = &apiv1.EvidencePeriod{Who: cmp.Or(parameters.Get("who"), evidence.Strict), CaughtUp: true}

	// parse returns nil for a missing parameter, and sets err for an invalid one.
	parse := func(name string) *timestamppb.Timestamp {
		text := parameters.Get(name)
		if text == "" {
			return nil
		}

		instant, ok := rpc.ParseTime(name, text)
		if !ok {
			err = badParameter(name)
		}
		return timestamppb.New(instant)
	}

	period.From, period.To = parse("from"), parse("to")
	period.AsOf, period.KnownAt = parse("asOf"), parse("knownAt")

	return period, err
}

// FormatTime formats a time for the parameter of a URL: RFC 3339 in UTC, without fractions of a second.
func FormatTime(t *timestamppb.Timestamp) string { return t.AsTime().UTC().Format(time.RFC3339) }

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
		if values[0] == "" || !slices.Contains(exportParameters, name) {
			others = append(others, name)
		}
	}
	return WithoutParameters(r, others...)
}
