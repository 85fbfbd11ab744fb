package demo

import (
	"context"
	"crypto/subtle"
	"slices"
	"sync"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/access"
)

// Link signs a browser in as an invented person.
type Link struct {
	// RoleKey is the key of the text that says who the person is.
	Name, RoleKey string

	grant                  apiv1.Grant
	page                   string
	secret, account, token string
}

// Path returns the link without the server's address.
func (l Link) Path() string { return gateway.DemoPath + l.secret }

// evaluatorPage selects all years, because early in a year the visitor's own meeting is the only one of the latest.
const evaluatorPage = "/w/" + Workspace + "/audit?period=all"

// No one administers anything, so the links reach no department that is added later.
var cast = [...]Link{
	{Name: "Chiara", RoleKey: "cli/tour-facilitator", grant: apiv1.Grant_GRANT_FACILITATE, page: "/"},
	{Name: "Anna", RoleKey: "cli/tour-user", grant: apiv1.Grant_GRANT_TAKE_PART, page: "/"},
	{Name: "Teresa", RoleKey: "cli/tour-management", grant: apiv1.Grant_GRANT_TAKE_PART, page: "/"},
	{Name: "Vera", RoleKey: "cli/tour-evaluator", grant: apiv1.Grant_GRANT_READ, page: evaluatorPage},
}

// LinkCount is the number of links in a new demo.
const LinkCount = len(cast)

// Links holds the demo's links. Their secrets are stored nowhere, so they end with the process.
type Links struct {
	mu    sync.Mutex
	nc    *nats.Conn
	links []Link
}

// Make gives each person an account, unless she has one, and a new link. It skips those whom the group lacks, and makes
// no link into a department that only has the demo's id.
func (l *Links) Make(ctx context.Context, nc *nats.Conn, language string) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.nc = nc
	seats, err := inventedSeats(ctx, nc)
	if err != nil || len(seats) == 0 {
		return err
	}

	for _, link := range cast {
		if link.account, err = ensureAccount(ctx, nc, link, seats[link.Name]); err != nil {
			return err
		}
		if link.account == "" {
			continue
		}

		if link.token, err = signIn(ctx, nc, link.account); err != nil {
			return err
		}
		_, err = bus.Call(ctx, nc, peoplecall.SetLanguage, &peoplev1.LanguageRequest{Account: link.account, Language: language})
		if err != nil {
			return err
		}

		link.secret = access.NewSecret(access.SecretBytes)
		l.links = append(l.links, link)
	}
	return nil
}

// All returns the links that Make has made.
func (l *Links) All() []Link {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.links)
}

// Open is a gateway.DemoLink. It replaces another invented person in the browser, but not the visitor's own account, to
// which she may have no other way back.
func (l *Links) Open(ctx context.Context, secret, browserToken string) (token, page string, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	i := slices.IndexFunc(l.links, func(link Link) bool {
		return subtle.ConstantTimeCompare([]byte(link.secret), []byte(secret)) == 1
	})
	if i < 0 {
		return "", "", decider.Refuse("gateway/demo-link")
	}

	visitor, err := identify(ctx, l.nc, browserToken)
	if err != nil {
		return "", "", err
	}
	isInvented := slices.ContainsFunc(l.links, func(link Link) bool { return link.account == visitor.Account })
	if visitor.Account != "" && !isInvented {
		return "", "", decider.Refuse("gateway/demo-signed-in")
	}

	link := &l.links[i]
	person, err := l.signedIn(ctx, link)
	if err != nil {
		return "", "", err
	}
	if reachesBeyondDemo(person) {
		return "", "", decider.Refuse("gateway/demo-link")
	}
	return link.token, link.page, nil
}

// signedIn gives the person a new device if a visitor has signed her out.
func (l *Links) signedIn(ctx context.Context, link *Link) (*peoplev1.IdentifyResponse, error) {
	person, err := identify(ctx, l.nc, link.token)
	if err != nil || person.Account == link.account && person.Personal {
		return person, err
	}

	if link.token, err = signIn(ctx, l.nc, link.account); err != nil {
		return nil, err
	}
	return identify(ctx, l.nc, link.token)
}

func reachesBeyondDemo(person *peoplev1.IdentifyResponse) bool {
	return person.Administers || slices.ContainsFunc(person.Memberships, func(m *apiv1.Membership) bool {
		return m.Workspace != Workspace && m.Workspace != ExampleWorkspace
	})
}
