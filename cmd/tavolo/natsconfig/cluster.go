package natsconfig

import (
	"bytes"
	"context"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
)

const defaultPort = 4222

var (
	serverNamePattern = regexp.MustCompile(`^[a-z0-9-]{1,32}$`)
	hostPattern       = regexp.MustCompile(`^[\w.:-]+$`)
)

func parseServers(options []string) (servers []bus.ClusterServer, err error) {
	if len(options) != 3 && len(options) != 5 {
		return nil, terminal.Refuse("cli/cluster-size")
	}

	seen := map[string]bool{}
	for _, option := range options {
		name, address, _ := strings.Cut(option, "=")
		server := bus.ClusterServer{Name: name, Host: address, Port: defaultPort}
		var portErr error
		if host, port, err := net.SplitHostPort(address); err == nil {
			server.Host = host
			server.Port, portErr = strconv.Atoi(port)
		}

		validAddress := portErr == nil && hostPattern.MatchString(server.Host)
		if !validAddress || !serverNamePattern.MatchString(name) || seen[name] {
			return nil, terminal.Refuse("cli/cluster-node-invalid", "value", strconv.Quote(option))
		}

		seen[name] = true
		servers = append(servers, server)
	}

	return servers, nil
}

// WriteCluster writes the configuration of a NATS cluster into dir: one folder per server, and the secrets for Tavolo's
// services. It then prints the commands that start them. It fails if dir is already configured. It also fails if
// separateReaders is set, because a cluster cannot have an extra NATS server for feed readers.
func WriteCluster(t *terminal.Terminal, dir string, nodes []string, separateReaders bool) error {
	secrets, err := newSecrets(dir, len(nodes))
	if err != nil {
		return err
	}

	if separateReaders || localfile.Exists(filepath.Join(dir, secretsFile)) {
		return terminal.Refuse("cli/cluster-needs-new-folder")
	}

	servers, err := parseServers(nodes)
	if err != nil {
		return err
	}

	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	if err := writeClusterFiles(dir, servers, secrets); err != nil {
		return err
	}

	var urls []string
	for _, server := range servers {
		folder := filepath.Join(dir, server.Name)
		_ = t.Say("cli/cluster-start-server",
			"host", server.Host, "folder", folder, "file", filepath.Join(folder, configFile))
		urls = append(urls, "tls://"+server.Address())
	}

	return t.Say("cli/cluster-start-services", "urls", strings.Join(urls, ","), "file", filepath.Join(dir, secretsFile))
}

// writeClusterFiles writes into dir a folder with configuration and certificates for each NATS server. It also writes
// the secrets file.
func writeClusterFiles(dir string, servers []bus.ClusterServer, secrets map[string]string) error {
	var hosts []string
	for _, server := range servers {
		hosts = append(hosts, server.Host)
	}

	caCert, certificates, err := bus.NewCertificates(hosts)
	if err != nil {
		return err
	}
	secrets[bus.CA] = string(caCert)

	for i, server := range servers {
		folder := filepath.Join(dir, server.Name)
		var config bytes.Buffer
		if err := bus.WriteClusterConfig(&config, secrets, servers, i, folder); err != nil {
			return err
		}
		if err := os.MkdirAll(folder, 0o700); err != nil {
			return err
		}

		files := map[string][]byte{
			configFile: config.Bytes(), "cert.pem": certificates[i].Cert, "key.pem": certificates[i].Key, "ca.pem": caCert,
		}
		for name, data := range files {
			if err := os.WriteFile(filepath.Join(folder, name), data, 0o600); err != nil {
				return err
			}
		}
	}

	return writeSecrets(filepath.Join(dir, secretsFile), secrets)
}

// RaiseReplicas increases the number of replicas of the existing streams in the running cluster at url. It also writes
// the new number to the secrets file in dir, so that it applies to streams created later.
func RaiseReplicas(ctx context.Context, t *terminal.Terminal, dir, url string, replicas int) error {
	path := filepath.Join(dir, secretsFile)
	secrets, err := ReadSecrets(path)
	if err != nil {
		return err
	}

	if secrets[bus.Keeper] == "" { // older files lack this NATS user, which may change replica counts
		return terminal.Refuse("cli/secrets-outdated", "file", path)
	}

	dial := func(user string) (*nats.Conn, error) {
		return bus.DialCluster(url, user, secrets[user], secrets[bus.CA])
	}
	workspaceCount, err := bus.RaiseReplicas(ctx, dial, replicas)
	if err != nil {
		return err
	}

	secrets[bus.Replicas] = strconv.Itoa(replicas)
	if err := writeSecrets(path, secrets); err != nil {
		return err
	}

	return t.Say("cli/replicas-raised",
		"workspaces", terminal.Count("cli/n-workspaces", workspaceCount), "replicas", replicas, "file", path)
}
