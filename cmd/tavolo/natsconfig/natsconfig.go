// Package natsconfig writes the configuration for external NATS servers, and reads the passwords of the NATS users.
package natsconfig

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"go.yaml.in/yaml/v3"

	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/storage/atomicfile"
)

const (
	secretsFile = "secrets.yaml"
	configFile  = "nats-server.conf"
)

// ReadSecrets reads a secrets file, which maps each NATS user to its password. The file must not be readable by other
// system users.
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

// WriteServer writes the configuration and the passwords for a single external NATS server into dir. It then prints the
// commands that start NATS and Tavolo. If separateReaders is set, it also configures a second NATS server for outside
// feed readers.
func WriteServer(t *terminal.Terminal, dir string, replicas int, separateReaders bool) error {
	secrets, err := newSecrets(dir, replicas)
	if err != nil {
		return err
	}

	secretsPath := filepath.Join(dir, secretsFile)
	if localfile.Exists(secretsPath) {
		return terminal.Refuse("cli/secrets-exist", "file", secretsPath)
	}
	if err := writeSecrets(secretsPath, secrets); err != nil {
		return err
	}

	feedServerConfigPath := filepath.Join(dir, "readers-server.conf")
	if separateReaders {
		if err := writeConfig(feedServerConfigPath, secrets, bus.WriteReadersConfig); err != nil {
			return err
		}
		delete(secrets, bus.Issuer) // without the issuer key, the main server admits no feed readers
	}

	configPath := filepath.Join(dir, configFile)
	if err := writeConfig(configPath, secrets, bus.WriteConfig); err != nil {
		return err
	}

	// Without -sd, NATS would store the event log in a temporary folder. Without -a, every machine in the network could
	// connect and try passwords.
	_, _ = fmt.Fprintf(t.Out, "nats-server -c %s -a 127.0.0.1 -sd %s\n", configPath, filepath.Join(dir, "log"))
	readersFlag := ""
	if separateReaders {
		_, _ = fmt.Fprintf(t.Out, "nats-server -c %s -a 127.0.0.1 -p 4223\n", feedServerConfigPath)
		readersFlag = " --nats-readers nats://127.0.0.1:4223"
	}

	_, err = fmt.Fprintf(t.Out, "tavolo serve --nats nats://127.0.0.1:4222%s --nats-secrets %s\n",
		readersFlag, secretsPath)
	return err
}

// writeConfig writes a configuration that only its owner may read, because it contains passwords.
func writeConfig(path string, secrets map[string]string, write func(io.Writer, map[string]string) error) error {
	return atomicfile.WriteFunc(path, func(file *os.File) error { return write(file, secrets) })
}
