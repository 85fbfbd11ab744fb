// Package natsconfig writes the configuration of outside NATS servers, and reads the passwords of their users.
package natsconfig

import (
	"crypto/rand"
	"os"
	"strconv"

	"go.yaml.in/yaml/v3"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/bus"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/terminal"
)

const (
	secretsFile = "secrets.yaml"
	configFile  = "nats-server.conf"
)

// ReadSecrets reads the passwords of the services' users. The file must not be readable by others.
func ReadSecrets(name string) (map[string]string, error) {
	if name == "" {
		return nil, terminal.Refuse("cli/secrets-required")
	}
	if !localfile.Exists(name) {
		return nil, terminal.Refuse("cli/secrets-unreadable", "file", name)
	}
	if err := localfile.CheckPrivate(name); err != nil {
		return nil, err
	}

	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}

	secrets := map[string]string{}
	if err := yaml.Unmarshal(data, &secrets); err != nil {
		return nil, terminal.Refuse("cli/secrets-malformed", "file", name)
	}

	return secrets, nil
}

// newSecrets creates dir, and returns new passwords for a server that stores the given number of replicas.
func newSecrets(dir string, replicas int) (secrets map[string]string, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}

	secrets = map[string]string{}
	for _, user := range bus.Services() {
		secrets[user] = rand.Text()
	}
	if replicas > 1 {
		secrets[bus.Replicas] = strconv.Itoa(replicas)
	}

	secrets[bus.Issuer], err = bus.NewIssuer()
	return secrets, err
}

func writeSecrets(path string, secrets map[string]string) error {
	text, err := yaml.Marshal(secrets)
	if err != nil {
		return err
	}
	return atomicfile.Write(path, text)
}
