package report

import (
	"net/url"
	"strings"
	"testing"

	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/internal/tabs"
)

func TestFormerAddressesLeadToTheirSuccessors(t *testing.T) {
	t.Parallel()

	for former, want := range map[string]string{
		"dsm details?figures=3&knownAt=2026-01-01": "/w/dsm/audit?figures=3&knownAt=2026-01-01",
		"dsm strength?as_of=2026-01-01":            "/w/dsm/audit?as_of=2026-01-01",
		"dsm ledger?page=3&role=none&session=g:s":  "/w/dsm/audit/decisions?page=2&role=none&session=g%3As",
		"dsm findings?initiative=g":                "/w/dsm/audit/decisions?cautions=open&initiative=g#cautions",
		"dsm compare?against=year":                 "/w/dsm/audit/groups",
		"dsm compare?against=region/03":            "/territory/region/03",
		"dsm compare?against=b&initiative=g":       "/territory?ws=dsm%2Cb",
		"dsm list?of=plans&page=2":                 "/w/dsm/audit/decisions?matter=plans&page=2",
		"dsm list?of=requests":                     "/w/dsm/audit/decisions?of=requests",
		"dsm list?of=proposals":                    "/w/dsm/audit/proposals",
		"dsm list?of=years":                        "/w/dsm/audit/groups#years",
		"dsm shares":                               "",
		"dsm nothing":                              "",
		" shares?from=2026-01-01":                  "/territory/region/10?from=2026-01-01",
		" departments?answer=role/none":            "/territory/region/10?answer=role%2Fnone",
		"dsm departments":                          "",
		" ledger":                                  "/territory/region/10/decisions",
		" compare":                                 "",
	} {
		workspace, address, _ := strings.Cut(former, " ")
		parsed, _ := url.Parse(address)
		got, _ := successor(parsed.Path, tabs.Links{Workspace: workspace, Place: "region/10", Query: parsed.Query()})
		doctest.Want(t, former, got, want)
	}
}
