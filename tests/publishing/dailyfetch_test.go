package publishing

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// fetchingRegion is a region's server, and a department's server behind an HTTPS proxy. Both have the same clock.
type fetchingRegion struct {
	t          *testing.T
	authority  *Authority
	department *NodeServer
	proxy      *HTTPSServer
	server     *Background
	data, url  string

	ahead atomic.Int64
	// tampers makes the proxy change a figure.
	tampers atomic.Bool
	// served has the files that the proxy has passed on.
	served LogBuffer
}

func startFetchingRegion(t *testing.T) *fetchingRegion {
	r := &fetchingRegion{t: t, authority: NewAuthority(t), data: filepath.Join(t.TempDir(), "data")}
	r.department = StartServer(t, node.Options{Clock: r.now})
	RecordExamples(t, r.department.Node)

	target := &url.URL{Scheme: "http", Host: r.department.Node.Gateway.Addr()}
	r.proxy = StartHTTPS(t, r.authority.Issue("127.0.0.1"), &httputil.ReverseProxy{
		Rewrite: func(request *httputil.ProxyRequest) { request.SetURL(target) }, ModifyResponse: r.passOn,
	})

	r.start()
	return r
}

func (r *fetchingRegion) now() time.Time { return testclock.Now().Add(time.Duration(r.ahead.Load())) }

func (r *fetchingRegion) passOn(response *http.Response) error {
	defer response.Body.Close()
	file, err := io.ReadAll(response.Body)
	if r.tampers.Load() {
		file = bytes.Replace(file, []byte(`"n":`), []byte(`"n":1`), 1)
	}

	_, _ = r.served.Write(file)
	response.Header.Del("Content-Length")
	response.Body = io.NopCloser(bytes.NewReader(file))
	return err
}

func (r *fetchingRegion) start() {
	r.t.Helper()
	r.server, r.url = r.authority.StartTrusting(Program(r.t, "serve", "--data", r.data, "--listen", "127.0.0.1:0",
		"--webhook-receiver", r.proxy.Addr, ClockAt(r.now())))
}

// restartAfter restarts the region's server, which otherwise looks for due files only every ten minutes.
func (r *fetchingRegion) restartAfter(pause time.Duration) {
	r.t.Helper()
	if err := r.server.Stop(syscall.SIGTERM); err != nil {
		r.t.Fatalf("the region's server ended with %v", err)
	}
	r.ahead.Add(int64(pause))
	r.start()
}

func (r *fetchingRegion) receivedPage(method string, form url.Values) string {
	r.t.Helper()
	_, page := MustSend(r.t, OperatorClient(r.t, r.data), method, r.url+"/received", form.Encode(),
		"Origin", r.url, "Content-Type", "application/x-www-form-urlencoded")
	return string(page)
}

// expect waits until the page of received files has a text, and then checks its other texts and the stored file.
func (r *fetchingRegion) expect(wantFile func() string, awaited string, texts ...string) (stored string) {
	r.t.Helper()
	var page string
	Until(r.t, "the page says "+awaited, func() bool {
		page = r.receivedPage(http.MethodGet, nil)
		return strings.Contains(page, awaited)
	})
	ExpectTexts(r.t, "the page of received files", page, texts...)

	paths, _ := filepath.Glob(filepath.Join(r.data, datadir.FiguresFolder, "*.txt"))
	if len(paths) != 1 {
		r.t.Fatalf("stored files = %v, want one", paths)
	}
	stored = string(ReadFile(r.t, paths[0]))
	if want := wantFile(); stored != want {
		r.t.Errorf("the stored file is\n%s\nwant\n%s", stored, want)
	}
	return stored
}

func TestDailyFetch_RenewsOnlyWithAGoodFile(t *testing.T) {
	t.Parallel()

	const failed = "The last attempt failed"
	region := startFetchingRegion(t)
	page := admit(region.department, apiv1.Grant_GRANT_ADMINISTER, DSM).ExpectPage("/w/"+DSM+"/figures",
		url.Values{"do": {"allow-fetch"}, "text": {"Regione"}}, http.StatusOK)
	address := region.proxy.URL + find(t, `(/w/[^\s"<]+/figures#[\w-]+)`, page)
	region.receivedPage(http.MethodPost,
		url.Values{"do": {"add-address"}, "address": {address}, "words": {find(t, wordsPattern, page)}})
	region.expect(region.served.Take, "figures of 17 November 2026", "!"+failed)

	region.restartAfter(24 * time.Hour)
	good := region.expect(region.served.Take, "figures of 18 November 2026", "!"+failed)
	lastGood := func() string { return good }

	region.tampers.Store(true)
	region.restartAfter(24 * time.Hour)
	region.expect(lastGood, failed, "figures of 18 November 2026")
	ExpectTexts(t, "the refused file", region.served.Take(), "tavolo-figures/")
	region.tampers.Store(false)

	region.proxy.Certificate.Store(region.authority.InvalidCertificates("127.0.0.1")["other name"])
	region.restartAfter(time.Hour)
	region.expect(lastGood, "did not send its file", "figures of 18 November 2026")
	if got := region.served.Take(); got != "" {
		t.Errorf("a server with another name got the token, and answered %s; want no request", got)
	}

	region.proxy.Certificate.Store(region.authority.Issue("127.0.0.1"))
	region.restartAfter(time.Hour)
	region.expect(region.served.Take, "figures of 19 November 2026", "!"+failed)
}
