package main

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/ops/safehttp"
	"tavolo/services/gateway/access"
	"tavolo/services/people"
)

func (c *serveCmd) nodeOptions(t *terminal.Terminal) (options node.Options, err error) {
	if err := c.checkFlags(); err != nil {
		return options, err
	}

	options = node.Options{
		Dir: c.Data, Services: c.Services, Version: version, Accept: c.AcceptedLosses,
		OtherDirs: slices.Collect(maps.Values(c.DataOf)), SaveLastRun: true, ConfirmedDate: c.ConfirmDate,
		Logger: t.Logger(), LogRequests: c.LogRequests,
		NATS: c.NATS, NATSReaders: c.NATSReaders, FeedsNATS: c.FeedsNATS, FeedsNATSURL: c.FeedsNATSURL,
		Listen: c.Listen, PublicURL: c.PublicURL, Proxies: c.Proxies, TLSCert: c.TLSCert, TLSKey: c.TLSKey,
		MaxPages: c.MaxConnectedPages, BlindVotes: c.BlindVotes, AlertTo: c.AlertTo, ErasureListCopy: c.ErasureListCopy,
		AllowRAMDisk: c.InMemory, AllowLoopback: c.AllowLoopback, RetryImmediately: c.RetryImmediately,
		NoticeCheckInterval: c.NewsInterval, CheckpointInterval: c.CheckpointInterval, ViewsDelay: c.ViewsLate,
		Clock: t.Clock,
	}
	if len(c.Services) == 0 {
		options.Services = node.AllServices
	}

	for _, receiver := range c.WebhookReceivers {
		address, err := netip.ParseAddrPort(receiver)
		if err != nil || address.Port() == 0 {
			return options, terminal.Refuse("cli/serve-receiver-invalid", "value", strconv.Quote(receiver))
		}
		options.Receivers = append(options.Receivers, address)
	}

	if options.OutboundProxy, err = parseProxy(c.OutboundProxy); err != nil {
		return options, err
	}
	if options.Mail, err = c.mailServer(); err != nil {
		return options, err
	}
	if options.Login, err = c.Login.provider(c.PublicURL, c.AllowLoopback); err != nil {
		return options, err
	}
	if options.Partitions, err = readPartitions(c.PartitionFiles); err != nil {
		return options, err
	}
	if c.NATS != "" {
		options.Secrets, err = natsconfig.ReadSecrets(c.NATSSecrets)
	}

	return options, err
}

func (c *serveCmd) checkFlags() error {
	for _, service := range c.Services {
		if err := checkServiceName(service); err != nil {
			return err
		}
	}

	hasExternalNATS := c.NATS != ""
	switch {
	case c.AlertTo != "" && c.SMTP == "":
		return terminal.Refuse("cli/serve-alerts-need-smtp")
	case c.ConfirmDate != "" && !isDate(c.ConfirmDate):
		return terminal.Refuse("cli/serve-confirm-date-invalid", "value", strconv.Quote(c.ConfirmDate))
	case c.MaxConnectedPages < 0:
		return terminal.Refuse("cli/serve-max-pages-invalid", "value", c.MaxConnectedPages)
	case len(c.Services) > 0 && !hasExternalNATS:
		return terminal.Refuse("cli/serve-services-need-nats")
	case c.FeedsNATS != "" && hasExternalNATS:
		return terminal.Refuse("cli/serve-feeds-nats-outside")
	case c.NATSReaders != "" && !hasExternalNATS:
		return terminal.Refuse("cli/serve-readers-need-nats")
	case c.FeedsNATSURL != "" && !isNATSAddress(c.FeedsNATSURL):
		return terminal.Refuse("cli/serve-feeds-url-invalid")
	case c.FeedsNATSURL != "" && !hasExternalNATS && c.FeedsNATS == "": // no server would accept feed readers
		return terminal.Refuse("cli/serve-feeds-url-unused")
	}

	return nil
}

// packagedProxies is the value of --trusted-proxy in the package's unit.
var packagedProxies = []string{"127.0.0.1", "::1"}

// trustsItsProxy does not count the package's default if Tavolo listens for other machines, where the proxy then
// probably is.
func (c *serveCmd) trustsItsProxy() bool {
	return len(c.Proxies) > 0 && (!slices.Equal(c.Proxies, packagedProxies) || access.IsLoopback(access.Hostname(c.Listen)))
}

func checkServiceName(name string) error {
	if !slices.Contains(node.AllServices, name) {
		return terminal.Refuse("cli/serve-service-unknown",
			"name", strconv.Quote(name), "names", strings.Join(node.AllServices, ", "))
	}
	return nil
}

func isDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

func isNATSAddress(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}

	hasNATSScheme := u.Scheme == "tls" || u.Scheme == "nats"
	hasExtraParts := u.User != nil || u.Path != "" || u.RawQuery != "" || u.Fragment != ""
	return hasNATSScheme && u.Hostname() != "" && !hasExtraParts
}

// parseProxy returns nil for an empty address. Its error omits the address, which may contain a password.
func parseProxy(address string) (*url.URL, error) {
	if address == "" {
		return nil, nil
	}

	proxy, err := url.Parse(address)
	isHTTP := err == nil && (proxy.Scheme == "http" || proxy.Scheme == "https")
	if !isHTTP || proxy.Hostname() == "" {
		return nil, terminal.Refuse("cli/serve-proxy-invalid")
	}

	return proxy, nil
}

// The password is not a flag, because all users of the machine can see a command line.
func (c *serveCmd) mailServer() (*people.Mail, error) {
	if c.SMTP == "" {
		return nil, nil
	}

	mail := &people.Mail{
		Server: c.SMTP, From: c.SMTPFrom, User: os.Getenv("TAVOLO_SMTP_USER"), Password: os.Getenv("TAVOLO_SMTP_PASSWORD"),
	}
	if c.SMTPLogin != "" { // a file with the user and the password overrides the environment
		var err error
		if mail.User, mail.Password, err = localfile.ReadLogin(c.SMTPLogin); err != nil {
			return nil, err
		}
	}

	if !mail.IsValid() {
		return nil, terminal.Refuse("cli/serve-smtp-invalid")
	}

	return mail, nil
}

func readPartitions(files []string) (territory.Partitions, error) {
	var partitions []*territory.Partition
	for _, path := range files {
		data, err := localfile.Read(path)
		if err != nil {
			return nil, err
		}

		text, _ := minutesfile.DecodeText(data)
		partition, err := territory.Parse(text)
		if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
			return nil, terminal.Refusal(path + ": " + terminal.Explain(refusal))
		}
		partitions = append(partitions, partition)
	}

	return territory.PartitionsWith(partitions...)
}

// loginFlags configure the department's OpenID Connect provider.
type loginFlags struct {
	Issuer     string   `name:"login-issuer" placeholder:"URL"`
	Client     string   `name:"login-client" placeholder:"ID"`
	SecretFile string   `name:"login-secret" placeholder:"FILE" type:"path"`
	Label      string   `name:"login-label" placeholder:"TEXT"`
	Addresses  []string `name:"login-address" placeholder:"ADDRESS:PORT"`
}

// provider validates the flags and returns the configured OpenID Connect provider, or nil if there is none.
// allowLoopback allows a provider on this machine, for tests.
func (f loginFlags) provider(publicURL string, allowLoopback bool) (*people.Login, error) {
	requiredFlags := []string{f.Issuer, f.Client, f.SecretFile, f.Label}
	if cmp.Or(requiredFlags...) == "" {
		return nil, nil
	}

	login := &people.Login{Issuer: f.Issuer, Client: f.Client, Label: strings.TrimSpace(f.Label)}
	for _, rawAddress := range f.Addresses {
		address, err := netip.ParseAddrPort(rawAddress)
		if err != nil || address.Port() == 0 {
			return nil, terminal.Refuse("cli/login-address-invalid", "value", strconv.Quote(rawAddress))
		}
		login.Internal = append(login.Internal, address)
	}

	isIssuerURLMalformed, _ := safehttp.Check(f.Issuer, allowLoopback, login.Internal...)
	lacksFlag := login.Client == "" || f.SecretFile == "" || login.Label == ""
	lacksRedirectURL := publicURL == "" && !allowLoopback
	if isIssuerURLMalformed || lacksFlag || lacksRedirectURL {
		return nil, terminal.Refuse("cli/login-incomplete")
	}

	secret, err := localfile.ReadPrivate(f.SecretFile)
	login.Secret = strings.TrimSpace(secret)
	return login, err
}
