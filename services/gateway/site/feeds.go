package site

import (
	"net"
	"net/http"
	"net/url"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
)

// FeedPage serves the instructions for the feeds.
func (st *Site) FeedPage(w http.ResponseWriter, r *http.Request) {
	if err := st.Guard.Authenticate(r, access.FromContext(r.Context())); err != nil {
		st.RefusePage(w, r, err)
		return
	}

	base := access.FromContext(r.Context()).Base
	readers := natsAddressFor(st.ReadersURL, base)
	if err := st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc {
		return pages.Feeds(lang, base, readers)
	}); err != nil {
		st.RefusePage(w, r, err)
	}
}

// natsAddressFor returns the NATS address for a client that reached the server
// at base, or "" if that client cannot reach NATS.
func natsAddressFor(readers, base string) string {
	u, err := url.Parse(readers)
	if err != nil || readers == "" {
		return ""
	}

	here, err := url.Parse(base)
	if err != nil {
		return ""
	}

	switch host := u.Hostname(); {
	case host == "":
		u.Host = net.JoinHostPort(here.Hostname(), u.Port())
	// NATS listens only on this machine, and the client is elsewhere.
	case access.IsLoopback(host) && !access.IsLoopback(here.Hostname()):
		return ""
	}

	return u.String()
}
