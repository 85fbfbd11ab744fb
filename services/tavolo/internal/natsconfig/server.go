package natsconfig

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/bus"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/terminal"
)

// WriteServer writes the configuration and the passwords of one server into dir, and prints the commands that use
// them. With readersApart it also configures a second server for feed readers.
func WriteServer(t *terminal.Terminal, dir string, replicas int, readersApart bool) error {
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

	readersPath := filepath.Join(dir, "readers-server.conf")
	if readersApart {
		if err := writeConfig(readersPath, secrets, bus.WriteReadersConfig); err != nil {
			return err
		}
		delete(secrets, bus.Issuer) // the first server admits no feed readers
	}

	configPath := filepath.Join(dir, configFile)
	if err := writeConfig(configPath, secrets, bus.WriteConfig); err != nil {
		return err
	}

	// Without -sd the log would lie in a temporary folder. Without -a every machine in the network could try
	// passwords.
	_, _ = fmt.Fprintf(t.Out, "nats-server -c %s -a 127.0.0.1 -sd %s\n", configPath, filepath.Join(dir, "log"))
	readersFlag := ""
	if readersApart {
		_, _ = fmt.Fprintf(t.Out, "nats-server -c %s -a 127.0.0.1 -p 4223\n", readersPath)
		readersFlag = " --nats-readers nats://127.0.0.1:4223"
	}

	_, err = fmt.Fprintf(t.Out, "tavolo serve --nats nats://127.0.0.1:4222%s --nats-secrets %s\n", readersFlag, secretsPath)
	return err
}

// writeConfig writes a configuration that only its owner may read, because it contains passwords.
func writeConfig(path string, secrets map[string]string, write func(io.Writer, map[string]string) error) error {
	return atomicfile.WriteFunc(path, func(file *os.File) error { return write(file, secrets) })
}
