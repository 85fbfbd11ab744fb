package natsconfig

import (
	"bytes"
	"crypto/rand"
	"embed"
	"errors"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"tavolo/pkg/bus"
	"tavolo/pkg/history"
	"tavolo/services/tavolo/terminal"
)

// Keys in the secrets file for the values that all gateways of a cluster must share. Only ClusterPlan.Write sets them.
const (
	OperatorToken = "operator-token"
	MetricsToken  = "metrics-token"
	SigningKey    = "signing"
)

const (
	// natsFolder is the folder on a cluster machine that holds the configuration of its NATS server.
	natsFolder = "/etc/tavolo/nats"
	// gatewayPort accepts HTTP requests. standbyPort carries the replication between the leader and the standby.
	gatewayPort, standbyPort = "8420", "8430"
)

// secretsByFile maps each secrets file of a cluster machine to the names of the secrets in it. front.yaml is for the
// process that runs the gateway and the ledger, and single.yaml is for the other services. No file gets the passwords
// that can reconfigure streams.
var secretsByFile = map[string][]string{
	"front.yaml": {bus.Gateway, bus.Operator, bus.Ledger, bus.Replicas, bus.CA, OperatorToken, MetricsToken, SigningKey},
	"single.yaml": {
		bus.People, bus.Reader, bus.Ballots, bus.Box, bus.Views, bus.Clerk, bus.Feeds, bus.Herald, bus.Issuer,
		bus.Standby, bus.Replicas, bus.CA,
	},
}

//go:embed machine/*
var machineFiles embed.FS

// ClusterPlan describes a cluster. Every machine runs a NATS server. The first two machines also run Tavolo's services.
type ClusterPlan struct {
	Dir       string   // the output folder, with one subfolder per machine; must be empty or missing at first
	Nodes     []string // the NATS servers, each as name=host or name=host:port
	PublicURL string
	// SigningKey is the checkpoint signing key of a backup that will be restored into the cluster. If it is empty, a
	// new key is generated.
	SigningKey string
}

// machineConfig is the template data for one machine's configuration files. On a machine that runs no Tavolo services,
// only Name, PublicURL and PublicHost are set.
type machineConfig struct {
	Name, PublicURL, PublicHost string
	NATS                        string   // the comma-separated URLs of all NATS servers, starting with this machine's
	Gateway                     string   // host:port of this machine's gateway
	Standby                     string   // host:port at which this machine listens for replication
	PeerStandby                 string   // host:port at which the other machine listens for replication
	Gateways                    []string // host:port of the gateways on both machines
}

// Write writes one installation folder for each machine of the cluster, and prints how to install them.
func (p ClusterPlan) Write(t *terminal.Terminal) error {
	servers, err := parseServers(p.Nodes)
	if err != nil {
		return err
	}
	if servers[0].Host == servers[1].Host { // these two run Tavolo's services, as leader and standby
		return terminal.Refuse("cli/cluster-same-host")
	}

	publicURL, err := url.Parse(p.PublicURL)
	if err != nil || !isHTTPOrigin(p.PublicURL, publicURL) {
		return terminal.Refuse("cli/cluster-url-invalid")
	}
	if entries, _ := os.ReadDir(p.Dir); len(entries) > 0 {
		return terminal.Refuse("cli/cluster-folder-not-empty", "folder", p.Dir)
	}

	secrets, err := p.writeSharedFiles(servers)
	if err != nil {
		return err
	}

	for i, server := range servers {
		if err := p.writeMachine(describeMachine(servers, i, publicURL), secrets); err != nil {
			return err
		}
		_ = t.Say("cli/cluster-install", "host", server.Host, "folder", filepath.Join(p.Dir, server.Name))
	}

	return t.Say("cli/cluster-next-steps", "first", servers[0].Host, "second", servers[1].Host, "folder", p.Dir)
}

func isHTTPOrigin(raw string, parsed *url.URL) bool {
	isHTTP := parsed.Scheme == "https" || parsed.Scheme == "http"
	origin := parsed.Scheme + "://" + parsed.Host
	return isHTTP && parsed.Hostname() != "" && strings.TrimRight(raw, "/") == origin
}

func (p ClusterPlan) writeSharedFiles(servers []bus.ClusterServer) (map[string]string, error) {
	secrets, err := newSecrets(p.Dir, len(servers))
	if err != nil {
		return nil, err
	}

	secrets[OperatorToken] = rand.Text() + rand.Text()
	secrets[MetricsToken] = rand.Text() + rand.Text()
	secrets[SigningKey] = p.SigningKey
	if p.SigningKey == "" {
		if secrets[SigningKey], err = history.NewKey(); err != nil {
			return nil, err
		}
	}

	return secrets, writeClusterFiles(p.Dir, servers, secrets, natsFolder)
}

// describeMachine returns the template data for servers[index]. Only the first two machines run Tavolo's services.
func describeMachine(servers []bus.ClusterServer, index int, publicURL *url.URL) machineConfig {
	config := machineConfig{
		Name: servers[index].Name, PublicURL: publicURL.Scheme + "://" + publicURL.Host, PublicHost: publicURL.Host,
	}
	if runsServices := index < 2; !runsServices {
		return config
	}

	var urls []string
	ownServerFirst := slices.Concat(servers[index:], servers[:index])
	for _, server := range ownServerFirst {
		urls = append(urls, "tls://"+server.Address())
	}
	config.NATS = strings.Join(urls, ",")

	for _, server := range servers[:2] {
		config.Gateways = append(config.Gateways, net.JoinHostPort(server.Host, gatewayPort))
	}
	config.Gateway = config.Gateways[index]
	config.Standby = net.JoinHostPort(servers[index].Host, standbyPort)
	config.PeerStandby = net.JoinHostPort(servers[1-index].Host, standbyPort)

	return config
}

func (p ClusterPlan) writeMachine(config machineConfig, secrets map[string]string) error {
	folder := filepath.Join(p.Dir, config.Name)
	names := []string{"install.sh", "tavolo-nats.service"}
	if runsServices := config.Gateway != ""; runsServices {
		names = append(names, "machine.env", "tavolo-single.service", "tavolo.conf", "tavolo-backup.conf", "haproxy.cfg")
		if err := p.writeServiceSecrets(folder, secrets); err != nil {
			return err
		}
	}

	templates, err := template.ParseFS(machineFiles, "machine/*")
	if err != nil {
		return err
	}

	for _, name := range names {
		var text bytes.Buffer
		renderErr := templates.ExecuteTemplate(&text, name, config)
		writeErr := os.WriteFile(filepath.Join(folder, name), text.Bytes(), 0o600)
		if err := errors.Join(renderErr, writeErr); err != nil {
			return err
		}
	}

	return nil
}

func (p ClusterPlan) writeServiceSecrets(folder string, secrets map[string]string) error {
	for file, names := range secretsByFile {
		selected := map[string]string{}
		for _, name := range names {
			selected[name] = secrets[name]
		}
		if err := writeSecrets(filepath.Join(folder, file), selected); err != nil {
			return err
		}
	}

	key, err := os.ReadFile(filepath.Join(p.Dir, standbyKeyFile))
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, standbyKeyFile), key, 0o600)
}
