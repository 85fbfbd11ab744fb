package files

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
)

// ExportRequest parses the request for a file or a report of a workspace.
func ExportRequest(r *http.Request) (*apiv1.ListRoleLedgerRequest, error) {
	p, err := parsePeriod(r)
	if err != nil {
		return nil, err
	}

	q, out := r.URL.Query(), &apiv1.ListRoleLedgerRequest{
		Workspace: r.PathValue("workspace"), Period: p, Initiative: r.URL.Query().Get("initiative"),
	}
	for name, x := range map[string]struct {
		codes map[string]int32
		set   func(int32)
	}{
		"scope": {eventv1.Scope_value, func(n int32) { out.Scope = eventv1.Scope(n) }},
		"area":  {eventv1.Area_value, func(n int32) { out.Area = eventv1.Area(n) }},
		"stage": {eventv1.Stage_value, func(n int32) { out.Stage = eventv1.Stage(n) }},
		"kind":  {eventv1.SessionKind_value, func(n int32) { out.Kind = eventv1.SessionKind(n) }},
	} {
		if code := q.Get(name); code != "" {
			n, known := x.codes[code]
			if !known {
				return nil, decider.Refuse("gateway/bad-parameter", "parameter", name)
			}
			x.set(n)
		}
	}

	return out, nil
}

// parsePeriod parses the period of a file or a report: from and to are days in UTC, both included, or instants. The
// record of a day is read at its last second, as on the command line: what holds from the next midnight is not in it.
func parsePeriod(r *http.Request) (*apiv1.EvidencePeriod, error) {
	q := r.URL.Query()
	for name, values := range q {
		if !slices.Contains(periodParameters, name) {
			return nil, decider.Refuse("gateway/unknown-parameter", "known", strings.Join(periodParameters, ", "))
		}
		if len(values) != 1 {
			return nil, decider.Refuse("gateway/bad-parameter", "parameter", name)
		}
	}

	p := &apiv1.EvidencePeriod{Who: q.Get("who"), CaughtUp: true}

	last := func(at, end time.Time) *timestamppb.Timestamp {
		if end.After(at) {
			end = end.Add(-time.Second)
		}
		return timestamppb.New(end)
	}

	if p.Who == "" {
		p.Who = evidence.Strict
	}

	for name, set := range map[string]func(from, end time.Time){
		"from":    func(from, _ time.Time) { p.From = timestamppb.New(from) },
		"to":      func(_, end time.Time) { p.To = timestamppb.New(end) },
		"as_of":   func(at, end time.Time) { p.AsOf = last(at, end) }, // the former name of asOf
		"asOf":    func(at, end time.Time) { p.AsOf = last(at, end) },
		"knownAt": func(at, end time.Time) { p.KnownAt = last(at, end) },
	} {
		text := q.Get(name)
		if text == "" {
			continue
		}

		at, ok := rpc.ParseInstant(text)
		if !ok {
			return nil, decider.Refuse("gateway/bad-parameter", "parameter", name)
		}

		end := at
		if len(text) == len(time.DateOnly) {
			end = at.AddDate(0, 0, 1)
		}

		set(at, end)
	}

	if q.Get("asOf") != "" && q.Get("as_of") != "" && q.Get("asOf") != q.Get("as_of") {
		return nil, decider.Refuse("gateway/bad-parameter", "parameter", "as_of")
	}

	return p, nil
}
