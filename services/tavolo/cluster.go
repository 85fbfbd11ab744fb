package main

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"tavolo/pkg/bus"
	"tavolo/pkg/standby"
)

const defaultNATSPort = 4222

var serverName = regexp.MustCompile(`^[a-z0-9-]{1,32}$`)

// parseNodes reads the options --node, such as n1=10.0.0.1 or n1=nats.example.it:4223.
func parseNodes(options []string) (all []bus.ClusterServer, err error) {
	if len(options) != 3 && len(options) != 5 {
		return nil, refuse("tavolo: a cluster has 3 or 5 servers. Write --node NAME=HOST once for each.")
	}

	seen := map[string]bool{}
	for _, o := range options {
		name, host, found := strings.Cut(o, "=")
		s := bus.ClusterServer{Name: name, Host: host, Port: defaultNATSPort}
		if h, port, err := net.SplitHostPort(host); err == nil {
			s.Host = h
			if s.Port, err = strconv.Atoi(port); err != nil {
				found = false
			}
		}

		valid := found && serverName.MatchString(name) && s.Host != "" && !strings.ContainsAny(s.Host, "\" \\/")
		if !valid || seen[name] {
			return nil, refuse("tavolo: --node takes a name of its own and an address, such as n1=10.0.0.1, not %q.", o)
		}

		seen[name] = true
		all = append(all, s)
	}

	return all, nil
}

// writeCluster writes a folder for each server of a cluster, and the files for the services.
func (c *natsConfigCmd) writeCluster(t *terminal, passwords map[string]string) error {
	servers, err := parseNodes(c.Nodes)
	if err != nil {
		return err
	}

	var hosts, addresses []string
	for _, s := range servers {
		hosts, addresses = append(hosts, s.Host), append(addresses, "tls://"+s.Address())
	}

	authority, certificates, err := bus.NewCertificates(hosts)
	if err != nil {
		return err
	}

	passwords[bus.Replicas], passwords[bus.CA] = strconv.Itoa(len(servers)), string(authority)
	secrets, err := yaml.Marshal(passwords)
	if err != nil {
		return err
	}

	dir, err := filepath.Abs(c.Dir)
	if err != nil {
		return err
	}

	files := map[string][]byte{filepath.Join(dir, "secrets.yaml"): secrets}
	for i, s := range servers {
		folder := filepath.Join(dir, s.Name)
		var config bytes.Buffer
		if err := bus.WriteClusterConfig(&config, passwords, servers, i, folder); err != nil {
			return err
		}
		files[filepath.Join(folder, "nats-server.conf")] = config.Bytes()
		files[filepath.Join(folder, "cert.pem")] = certificates[i].Cert
		files[filepath.Join(folder, "key.pem")] = certificates[i].Key
		files[filepath.Join(folder, "ca.pem")] = authority
	}

	for name, data := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(name, data, 0o600); err != nil {
			return err
		}
	}

	if err := standby.WriteKey(filepath.Join(dir, "standby.pem")); err != nil {
		return err
	}

	for _, s := range servers {
		_, _ = say(t.out, "On %s, with a copy of the folder %s at the same place:\n  nats-server -c %s -sd /var/lib/nats\n",
			s.Host, filepath.Join(dir, s.Name), filepath.Join(dir, s.Name, "nats-server.conf"))
	}

	_, err = say(t.out, "The services, each with the server of its own machine first:\n  tavolo serve --nats %s --nats-secrets %s\n",
		strings.Join(addresses, ","), filepath.Join(dir, "secrets.yaml"))
	return err
}
