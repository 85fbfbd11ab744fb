package main

import (
	"net/netip"
	"os"
	"strings"

	"tavolo/pkg/outside"
	"tavolo/services/people"
)

// loginOptions describe the department's own login.
type loginOptions struct {
	Issuer   string   `name:"login-issuer" help:"Address of the OpenID Connect provider, such as https://login.example.it. Needs --public-url." placeholder:"URL"`
	Client   string   `name:"login-client" help:"Name of Tavolo at the provider (client id)." placeholder:"ID"`
	Secret   string   `name:"login-secret" help:"File with the client secret." placeholder:"FILE" type:"path"`
	Label    string   `name:"login-label" help:"What people call this login. The button shows it." placeholder:"TEXT"`
	Internal []string `name:"login-address" help:"Address of the provider inside your own network, such as 10.0.0.5:443. May be given again. Default: only the public internet." placeholder:"ADDRESS:PORT"`
}

// login returns the configured provider, or nil without one. loopback allows one on this machine: for tests.
func (o loginOptions) login(publicURL string, loopback bool) (*people.Login, error) {
	if o.Issuer == "" && o.Client == "" && o.Secret == "" && o.Label == "" {
		return nil, nil
	}

	l := &people.Login{Issuer: o.Issuer, Client: o.Client, Label: strings.TrimSpace(o.Label)}
	for _, a := range o.Internal {
		at, err := netip.ParseAddrPort(a)
		if err != nil || at.Port() == 0 {
			return nil, refuse("tavolo: --login-address takes an address and a port, such as 10.0.0.5:443, not %q.", a)
		}
		l.Internal = append(l.Internal, at)
	}

	malformed, _ := outside.Check(o.Issuer, loopback, l.Internal...)
	if malformed || l.Client == "" || o.Secret == "" || l.Label == "" || publicURL == "" && !loopback {
		return nil, refuse("tavolo: the department's login needs --login-issuer https://…, --login-client, --login-secret, --login-label and --public-url.")
	}

	secret, err := readPrivateFile(o.Secret)
	l.Secret = strings.TrimSpace(secret)
	return l, err
}

// readPrivateFile reads a file with a secret, and refuses one that other users can read.
func readPrivateFile(name string) (string, error) {
	info, err := os.Stat(name)
	if err == nil && info.Mode().Perm()&0o077 != 0 {
		return "", refuse("tavolo: others can read %s. Write `chmod 600 %s` and start again.", name, name)
	}

	var data []byte
	if err == nil {
		data, err = os.ReadFile(name)
	}

	if err != nil {
		return "", refuse("%s: cannot be read (%v). Check the name and whether you may read it.", name, readErrorReason(err))
	}

	return string(data), nil
}
