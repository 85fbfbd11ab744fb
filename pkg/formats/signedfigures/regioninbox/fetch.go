package regioninbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/ops/outgoing"
	"tavolo/pkg/ops/safehttp"
	"tavolo/pkg/storage/atomicfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	// MaxFileBytes limits a file that is uploaded or fetched. It fits into one NATS message.
	MaxFileBytes = 4 << 20

	fetchInterval, retryInterval = 24 * time.Hour, time.Hour
	// checkInterval is how often the inbox looks for files that are due.
	checkInterval = 10 * time.Minute
)

var (
	errInternalAddress error = decider.Refuse("figures/address-internal")

	addressPattern = regexp.MustCompile(`^(\S+)/w/([A-Za-z0-9_-]+)/figures#([A-Za-z0-9_-]{1,200})$`)
)

// Address returns the one line that a department's administrator passes to a region for a regular fetch. The token is
// its fragment, which a browser does not send if a person opens the line by mistake.
func Address(base, workspace, token string) string {
	return base + "/w/" + workspace + "/figures#" + token
}

// FilePath returns the path at which a server offers a department's signed file.
func FilePath(workspace string) string { return "/v1/workspaces/" + workspace + "/figures.txt" }

// Fetcher downloads signed files, under the same rules for addresses as a webhook.
type Fetcher struct {
	AllowLoopback bool
	// Allowed lists the internal addresses that the operator has allowed.
	Allowed []netip.AddrPort
	Proxy   *url.URL
	Hold    outgoing.Hold
}

// source is stored beside a file that is fetched regularly.
type source struct {
	URL     string    `json:"url"`
	Token   string    `json:"token"`
	TriedAt time.Time `json:"triedAt"`
	// Problem is the code of the error with which the last attempt failed.
	Problem string `json:"problem,omitempty"`
}

func (s source) host() string {
	address, err := url.Parse(s.URL)
	if err != nil {
		return ""
	}
	return address.Host
}

func (s source) isDue(now time.Time) bool {
	wait := fetchInterval
	if s.Problem != "" {
		wait = retryInterval
	}
	return now.Sub(s.TriedAt) >= wait || now.Before(s.TriedAt)
}

func (f *Fetcher) fetch(ctx context.Context, from source) (string, error) {
	switch isMalformed, isInternal := safehttp.Check(from.URL, f.AllowLoopback, f.Allowed...); {
	case isMalformed:
		return "", decider.Refuse("figures/address")
	case isInternal:
		return "", errInternalAddress
	}

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, from.URL, nil)
	if err != nil {
		return "", decider.Refuse("figures/address")
	}
	request.Header.Set("Authorization", "Bearer "+from.Token)
	request.Close = true

	client := f.Hold.Guard(safehttp.WithProxy(safehttp.NewClient(f.AllowLoopback, errInternalAddress, f.Allowed...), f.Proxy))
	response, err := client.Do(request)
	if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
		return "", refusal
	}
	if err != nil {
		return "", decider.Refuse("figures/unreachable")
	}
	defer func() { _ = response.Body.Close() }()

	if err := checkResponse(response); err != nil {
		return "", err
	}

	text, err := io.ReadAll(io.LimitReader(response.Body, MaxFileBytes+1))
	switch {
	case err != nil:
		return "", decider.Refuse("figures/unreachable")
	case len(text) > MaxFileBytes:
		size := max(response.ContentLength, int64(len(text)))
		return "", decider.Refuse("figures/too-large",
			"size", strconv.FormatInt((size+1023)>>10, 10), "most", strconv.Itoa(MaxFileBytes>>10))
	}
	return string(text), nil
}

// checkResponse trusts only Tavolo's error code to say that an address has ended, because a firewall or a proxy on the
// way sends the same HTTP statuses.
func checkResponse(response *http.Response) error {
	switch response.Header.Get("Tavolo-Code") {
	case "token/withdrawn", "token/expired", "account/token-unknown":
		return decider.Refuse("figures/address-ended")
	case "token/not-allowed":
		return decider.Refuse("figures/address")
	}

	switch response.StatusCode {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusProxyAuthRequired:
		return decider.Refuse("figures/blocked")
	case http.StatusOK:
		// Some firewalls send their own page with this status.
		if strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
			return decider.Refuse("figures/blocked")
		}
		return nil
	}
	return decider.Refuse("figures/unreachable")
}

// Subscribe fetches a file from an Address and adds it. From then on FetchDue keeps it current.
//
// Refusals: those of Add, outgoing/held, and figures/address, address-internal, address-ended, blocked, too-large,
// unreachable.
func (in *Inbox) Subscribe(ctx context.Context, address, words string) (*apiv1.ReceivedFile, error) {
	parts := addressPattern.FindStringSubmatch(strings.TrimSpace(address))
	if parts == nil || in.Fetcher == nil {
		return nil, decider.Refuse("figures/address")
	}

	from := source{URL: parts[1] + FilePath(parts[2]), Token: parts[3], TriedAt: in.Now()}
	text, err := in.Fetcher.fetch(ctx, from)
	if err != nil {
		return nil, err
	}

	in.writing.Lock()
	defer in.writing.Unlock()

	file, err := in.add(text, words)
	if err != nil {
		return nil, err
	}
	if err := in.saveSource(file.Name(), from); err != nil {
		return nil, err
	}
	return in.describe(file.Name(), file), nil
}

// FetchRegularly calls FetchDue until ctx ends.
func (in *Inbox) FetchRegularly(ctx context.Context) {
	for in.Fetcher != nil {
		if err := in.FetchDue(ctx); err != nil {
			in.Logger.Warn("region: failed to update the files of other servers", "error", err)
		}

		select {
		case <-ctx.Done():
			return
		case <-time.After(checkInterval):
		}
	}
}

// FetchDue fetches the files whose time has come. If a fetch fails, the last good file still counts, and List has the
// reason.
func (in *Inbox) FetchDue(ctx context.Context) error {
	files, err := in.read()
	for _, file := range files {
		from, found := in.sourceOf(file.name)
		if !found || !from.isDue(in.Now()) {
			continue
		}

		text, fetchErr := in.Fetcher.fetch(ctx, from)
		if ctx.Err() != nil {
			return nil
		}
		err = errors.Join(err, in.update(file, from, text, fetchErr))
	}
	return err
}

func (in *Inbox) update(stored *storedFile, from source, text string, problem error) error {
	in.writing.Lock()
	defer in.writing.Unlock()

	if current, found := in.sourceOf(stored.name); !found || current.Token != from.Token {
		return nil
	}
	if problem == nil {
		problem = in.replace(stored, text)
	}

	from.TriedAt, from.Problem = in.Now(), ""
	if problem != nil {
		from.Problem = cmp.Or(decider.CodeOf(problem), "figures/unreachable")
		in.Logger.Warn("region: failed to fetch the file of another server", "file", stored.name, "error", problem)
	}
	return in.saveSource(stored.name, from)
}

// replace accepts only the same department from the same server, because no person looks at a regular fetch.
func (in *Inbox) replace(stored *storedFile, text string) error {
	file, err := signedfigures.Open(text)
	if err != nil {
		return err
	}
	if file.Key != stored.content.Key || file.Name() != stored.name {
		return decider.Refuse("figures/sender-changed")
	}

	_, err = in.add(text, "")
	return err
}

func (in *Inbox) sourcePath(fileName string) string { return filepath.Join(in.Dir, fileName+".source") }

func (in *Inbox) sourceOf(fileName string) (from source, found bool) {
	content, err := os.ReadFile(in.sourcePath(fileName))
	found = err == nil && json.Unmarshal(content, &from) == nil
	return from, found
}

func (in *Inbox) saveSource(fileName string, from source) error {
	content, err := json.Marshal(from)
	if err == nil {
		err = atomicfile.Write(in.sourcePath(fileName), content)
	}
	if err != nil {
		return fmt.Errorf("save the address of a received file: %w", err)
	}
	return nil
}
