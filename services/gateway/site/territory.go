package site

import (
	"bytes"
	"errors"
	"net/http"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// TerritoryReportPage shows the report of a territory on a period: ?place=region/03, an area, or none for the country.
func (st *Site) TerritoryReportPage(w http.ResponseWriter, r *http.Request) error {
	in, names, err := st.territoryReport(r)
	if err != nil {
		return err
	}
	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc {
		return pages.TerritoryReport(lang, in.named(names, lang))
	})
}

// TerritoryReportFile serves the same report for a word processor.
func (st *Site) TerritoryReportFile(w http.ResponseWriter, r *http.Request) error {
	in, names, err := st.territoryReport(r)
	if err != nil {
		return err
	}

	lang := access.PageLanguage(w, r)
	var b bytes.Buffer

	doc := pages.TerritoryReport(lang, in.named(names, lang)).From(access.FromContext(r.Context()).Base)
	if err := MinutesFormats["docx"].write(&b, lang, doc); err != nil {
		return err
	}

	st.sendReport(w, lang, "tavolo-"+strings.ReplaceAll(strings.ToLower(names["en"]), " ", "-")+"-report", b.Bytes())
	return nil
}

// sendReport sends a report as a file for a word processor.
func (st *Site) sendReport(w http.ResponseWriter, lang, name string, content []byte) {
	w.Header().Set("Content-Language", lang)
	w.Header().Set("Vary", "Accept-Language, Cookie")
	reply.SetAttachment(w, name, "docx")
	reply.WriteBytes(w, http.StatusOK, MinutesFormats["docx"].kind, content)
}

// territoryInput is the data of a report without the name of its territory, which depends on the language.
type territoryInput pages.TerritoryInput

func (in territoryInput) named(names map[string]string, lang string) pages.TerritoryInput {
	in.Name = names["it"]
	if lang == "en" {
		in.Name = names[lang]
	}
	return pages.TerritoryInput(in)
}

// territoryReport collects the data of a report with the reader's rights. All queries read the record at the same
// instant.
func (st *Site) territoryReport(r *http.Request) (in territoryInput, names map[string]string, err error) {
	q, place, err := st.Files.PlaceRequest(r)
	if err != nil {
		return in, nil, err
	}

	ctx, ask, values, p := r.Context(), rpc.Queries{API: st.API}, r.URL.Query(), q.Period
	in.From, in.To, in.Who, in.Chosen = values.Get("from"), values.Get("to"), p.Who, q
	if in.Who != evidence.Broad {
		in.Who = evidence.Strict
	}

	values.Del("lang")
	if !values.Has("place") {
		values.Set("place", "nation") // files need a place
	}

	in.Query, in.Place, in.Departments = "?"+values.Encode(), place.Code, place.Departments
	names = map[string]string{"it": place.It, "en": place.En}

	ledger := func(level apiv1.LedgerLevel) (*apiv1.ListRoleLedgerResponse, error) {
		return ask.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{
			Period: p, Level: level, Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind,
		})
	}

	whole, err := ledger(apiv1.LedgerLevel_LEDGER_LEVEL_NATION)
	if err != nil {
		return in, nil, err
	}

	in.Department, in.Rules, in.AsOf, in.KnownAt = onlyRow(whole), whole.Rules, whole.AsOf, whole.KnownAt
	in.Received, in.ReceivedLeftOut = whole.Received, whole.ReceivedLeftOut
	p.AsOf, p.CaughtUp = whole.AsOf, false
	p.OtherMachines = whole.ReceivedLeftOut == 0 // Table 3 has the same departments

	err = together(
		func() error {
			each, err := ledger(apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE)
			in.Rows = each.GetRows()
			return err
		},
		func() error {
			shares, err := rpc.ListShares.Call(ctx, st.API, &apiv1.ListSharesRequest{
				Period: p, Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind,
			})
			in.Shares = shares.GetGroups()
			return err
		},
		func() (err error) {
			in.Table3, err = ask.GetTable3(ctx, &apiv1.GetTable3Request{Period: p, Regional: place.Code != ""})
			return err
		},
		func() error {
			found, err := ask.ListFindings(ctx, &apiv1.ListFindingsRequest{
				Period: p, Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind, Counted: true,
			})
			in.Counts = found.GetCounts()
			return err
		},
		func() (err error) {
			in.Figures, err = ask.GetFigures(ctx, &apiv1.GetFiguresRequest{
				Period: proto.CloneOf(p), Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind,
			})
			return err
		})

	return in, names, err
}

func onlyRow(list *apiv1.ListRoleLedgerResponse) *apiv1.LedgerRow {
	if len(list.Rows) == 0 {
		return &apiv1.LedgerRow{}
	}
	return list.Rows[0]
}

// together runs functions at the same time and returns their errors.
func together(all ...func() error) error {
	failed := make([]error, len(all))
	var wg sync.WaitGroup
	for n, run := range all {
		wg.Go(func() { failed[n] = run() })
	}
	wg.Wait()
	return errors.Join(failed...)
}
