package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/cmd/tavolo/sampledata"
)

// citable is a table that can be cited. Each address ends so that a parameter can follow.
type citable struct {
	name string
	// page has the button, create is the address for programs, and overview is the first page about the same subject.
	page, create, overview string
	// citation is the path of the last citation that was created.
	citation string
}

// citationRowsName selects the rows of benchCitations with the option Page.
const citationRowsName = "citation"

// benchCitations compares creating a citation with loading its page. It then starts Tavolo again, and compares the first
// load of the citation with that of the overview. It leaves its citations in the data folder.
func benchCitations(
	ctx context.Context, p Program, options Options, department string, progress io.Writer,
) (rows []ResultRow, err error) {
	tables := []*citable{
		{name: "department", page: "/w/" + department + "/audit/data?", create: "/v1/workspaces/" + department + "/snapshot?",
			overview: "/w/" + department + "/audit"},
		{name: "country", page: "/table3?", create: "/v1/table3/snapshot?", overview: "/territory"},
	}

	for _, measure := range []func(*citable, sender, int) (ResultRow, error){(*citable).timeCreating, (*citable).timeOpening} {
		err := withYear(ctx, p, options, progress, func(send sender) error {
			for _, table := range tables {
				row, err := measure(table, send, options.Rounds)
				if err != nil {
					return fmt.Errorf("measure the citation of the %s: %w", table.name, err)
				}
				rows = append(rows, row)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return rows, nil
}

func (c *citable) timeCreating(send sender, rounds int) (ResultRow, error) {
	var pageMillis, createMillis []float64
	var pageCPU, createCPU float64
	for round := range rounds {
		// The period has all decisions, and differs in each round, so that each citation is stored.
		period := "from=" + time.Date(1990, 1, 1+round, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		_, warmUpErr := send(benchRequest{path: c.page + period})
		page, pageErr := timeRequest(send, benchRequest{path: c.page + period})
		created, createErr := timeRequest(send, benchRequest{c.create + period, &emptypb.Empty{}})
		if err := errors.Join(warmUpErr, pageErr, createErr); err != nil {
			return ResultRow{}, err
		}

		c.citation = citationPath(created.body)
		pageMillis, createMillis = append(pageMillis, page.millis), append(createMillis, created.millis)
		pageCPU, createCPU = pageCPU+page.cpuMillis, createCPU+created.cpuMillis
	}

	note := fmt.Sprintf("floor: its page; processor %.0f to %.0f ms", pageCPU/float64(rounds), createCPU/float64(rounds))
	return compareToBaseline(c.name+": creating a citation", "ms", "at most 2 of the floor", note, pageMillis, createMillis), nil
}

func (c *citable) timeOpening(send sender, _ int) (ResultRow, error) {
	citation, citationErr := timeRequest(send, benchRequest{path: c.citation})
	overview, overviewErr := timeRequest(send, benchRequest{path: c.overview})

	note := fmt.Sprintf("floor: the overview; processor %.0f to %.0f ms", overview.cpuMillis, citation.cpuMillis)
	return compareToBaseline(c.name+": a citation after a start", "ms", "below the floor", note,
		[]float64{overview.millis}, []float64{citation.millis}), errors.Join(citationErr, overviewErr)
}

type timedResponse struct {
	body              []byte
	millis, cpuMillis float64
}

func timeRequest(send sender, request benchRequest) (timedResponse, error) {
	began, cpuBefore := time.Now(), ownProcessorTime()
	body, err := send(request)
	return timedResponse{body, millisecondsSince(began), ownProcessorTime() - cpuBefore}, err
}

// citationPath returns the path of the page of a citation that was just created, or "".
func citationPath(response []byte) string {
	address, err := url.Parse(JSONString(response, "address"))
	if err != nil {
		return ""
	}
	return address.Path
}

// citeLastYear gives the routes of citations something to show.
func (d *DepartmentServer) citeLastYear(ctx context.Context) error {
	path := fmt.Sprintf("/v1/workspaces/%s/snapshot?from=%[2]d-01-01&to=%[2]d-12-31", sampledata.HistoryWorkspace, d.history.LastYear)
	created, err := d.send(ctx, Evaluator, path, []byte("{}"), gunzipResponse)
	d.citation = strings.TrimPrefix(citationPath(created.body), "/citations/")
	return err
}
