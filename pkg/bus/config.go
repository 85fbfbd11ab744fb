package bus

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/template"
	"time"

	"tavolo/pkg/domain/decider"
)

// This file generates the configuration of a NATS server from the grants in grants.go. The embedded server starts from
// the same text, so its permissions cannot differ from those of an external server or a cluster.

const (
	// MaxPayload is the size limit of a NATS message in bytes. NATS advises against larger messages. Commits have the
	// lower limit eventlog.MaxCommit.
	MaxPayload = 8 << 20
	// AnswerWithin is the response timeout: the NATS server drops a service's response if it takes longer than this.
	AnswerWithin = 2 * time.Minute
	// maxFileStore is the server's limit for the size of its files, in bytes: 1 PiB.
	maxFileStore = 1 << 50
	// minPasswordBytes is the minimum length of a service's password.
	minPasswordBytes = 16
)

// responseTimeout is how long the generated NATS configuration lets a service take to respond. It is a variable so that
// tests can shorten it.
var responseTimeout = AnswerWithin

// WriteConfig writes the accounts, users and JetStream settings for an external NATS server or cluster. The operator
// must add the listen address, TLS and cluster routes. Like the embedded server, that server syncs every write and
// enables no leaf nodes, MQTT or WebSocket.
//
// passwords maps each NATS user name from Services to a bcrypt hash or a plaintext password of at least 16 bytes.
// Otherwise the error code is bus/password. The output contains these passwords, so only the server may read it.
//
// To enable external feed readers, set passwords[Issuer] to a private key from NewIssuer. Only the matching public key
// is written.
func WriteConfig(w io.Writer, passwords map[string]string) error {
	// These NATS users (for secret ballots and stream administration) were added in later versions of Tavolo.
	// An older password file has no passwords for them, and they are then left out of the configuration.
	newerNATSUsers := []string{Ballots, Box, Keeper, TimersKeeper, BoxKeeper}
	isOmitted := func(user string) bool { return slices.Contains(newerNATSUsers, user) && passwords[user] == "" }
	users := slices.DeleteFunc(Services(), isOmitted)

	const inProcessOnly = false
	return writeConfig(w, passwords, users, inProcessOnly)
}

// WriteReadersConfig writes the configuration of a separate NATS server for external feed readers. The only service on
// that server is the feeds service, whose user is called Herald. A separate server keeps external clients, and the key
// that signs their credentials, away from the main server, which stores the event log.
func WriteReadersConfig(w io.Writer, passwords map[string]string) error {
	if passwords[Issuer] == "" {
		return fmt.Errorf("%w: the key for signing feed readers' credentials is missing from the passwords map",
			decider.Refuse("bus/password", "service", Issuer))
	}

	const inProcessOnly = false
	return writeConfig(w, passwords, []string{Herald}, inProcessOnly)
}

// WriteEmbeddedConfig writes the configuration of the embedded server. If inProcessOnly is true, the services may
// connect only from within the server's process.
func WriteEmbeddedConfig(w io.Writer, passwords map[string]string, inProcessOnly bool) error {
	return writeConfig(w, passwords, Services(), inProcessOnly)
}

// writeConfig writes a NATS configuration with a user for each of the given services. If inProcessOnly is true, these
// users may connect only from within the server's process.
func writeConfig(w io.Writer, passwords map[string]string, services []string, inProcessOnly bool) error {
	for _, service := range services {
		password := passwords[service]
		if len(password) < minPasswordBytes || strings.ContainsFunc(password, isForbiddenInPassword) {
			return fmt.Errorf("%w: every service needs a password of at least %d printable ASCII characters, "+
				"without quote or backslash", decider.Refuse("bus/password", "service", service), minPasswordBytes)
		}
	}

	type user struct {
		Name, Password string
		InProcessOnly  bool
		Grant
	}
	data := struct {
		Log, Services, Readers, Box, Sys                  string // names of the NATS accounts
		ServerState, Kick, LogAPI                         string // subjects
		Issuer                                            string // public key that verifies feed readers' credentials, or ""
		Herald                                            string // the user that authorizes feed readers
		MaxPayload, MaxReaders, AuthTimeout, MaxFileStore int
		Users                                             map[string][]user // by account
		Names                                             []string          // of all users
		Exports                                           []subjectExport   // from the event log's account
	}{
		Log: logAccount, Services: servicesAccount, Readers: readersAccount, Box: boxAccount, Sys: systemAccount,
		ServerState: serverStateSubject, Kick: disconnectSubject, LogAPI: LogAPI, Herald: Herald,
		MaxPayload: MaxPayload, MaxFileStore: maxFileStore, MaxReaders: maxReaders, AuthTimeout: AuthTimeoutSeconds,
		Users: map[string][]user{}, Names: services, Exports: logExports,
	}

	if seed := passwords[Issuer]; seed != "" {
		var err error
		if data.Issuer, err = issuerPublicKey(seed); err != nil {
			return err
		}
	}

	for _, service := range services {
		grant := grants[service]
		serviceUser := user{Name: service, Password: passwords[service], InProcessOnly: inProcessOnly, Grant: grant}
		data.Users[grant.account] = append(data.Users[grant.account], serviceUser)
	}

	return configTemplate.Execute(w, data)
}

func isForbiddenInPassword(r rune) bool {
	return r <= ' ' || r >= 0x7f || strings.ContainsRune(`"'\`, r)
}

var configTemplate = template.Must(template.New("nats").Funcs(template.FuncMap{
	"answerWithin": func() string { return responseTimeout.String() },
	"list": func(subjects []string) string {
		quoted := make([]string, len(subjects))
		for i, s := range subjects {
			quoted[i] = `"` + s + `"`
		}
		return "[" + strings.Join(quoted, ", ") + "]"
	},
}).Parse(`# Written by tavolo from its table of grants. Allow-lists only; do not add no_auth_user, leafnodes, mqtt or websocket.
{{- if index .Users .Log}}
# Include it from your own file, which adds listen, tls, store_dir (at the top level) and cluster. A second jetstream block would replace
# the one below, and with it the syncing.
{{- else}}
# Include it from your own file, which adds listen and tls. Nothing is kept here.
{{- end}}
max_payload: {{.MaxPayload}}
{{- if index .Users .Log}}
jetstream {
  # Every write reaches the disk before it is acknowledged. Without it a power cut loses acknowledged records.
  sync_interval: always
  # Without a limit the server takes a share of the free space at its start, and refuses every write beyond it. This
  # limit exceeds any disk. A full disk stops the streams: free some space, then restart the server.
  max_file_store: {{.MaxFileStore}}
}
{{- end}}
system_account: {{.Sys}}
{{- if .Issuer}}
authorization {
  timeout: {{.AuthTimeout}}
  # {{.Herald}} authorizes every client that is not a user below, as a reader of the feeds.
  auth_callout { issuer: {{.Issuer}}, account: {{.Readers}}, auth_users: {{list .Names}}, allowed_accounts: ["{{.Readers}}"] }
}
{{- end}}
accounts {
  {{.Sys}} {
    # This account has no users and accepts no connections.
    limits: {max_connections: 0}
    # The ledger and the command line ask whether the server syncs. The herald closes connections of readers.
    exports: [ {service: "{{.ServerState}}", response_type: stream}, {service: "{{.Kick}}", accounts: [{{.Readers}}]} ]
  }
{{- if index .Users .Log}}
  {{.Log}} {
    jetstream: enabled
    mappings { "{{.LogAPI}}.>": "$JS.API.>" }
    exports: [
{{- range .Exports}}
      {service: "{{.Subject}}", accounts: [{{$.Services}}]{{if .MultipleResponses}}, response_type: stream{{end}}}
{{- end}}
    ]
    imports: [ {service: {account: {{.Sys}}, subject: "{{.ServerState}}"}} ]
    users: [{{template "users" (index .Users .Log)}}
    ]
  }
  {{.Services}} {
    jetstream: enabled
    imports: [
      {service: {account: {{.Sys}}, subject: "{{.ServerState}}"}}
{{- range .Exports}}
      {service: {account: {{$.Log}}, subject: "{{.Subject}}"}{{if ne .Subject .ImportAs}}, to: "{{.ImportAs}}"{{end}}}
{{- end}}
    ]
    users: [{{template "users" (index .Users .Services)}}
    ]
  }
  # Sealed ballots of secret votes. No other service is here.
  {{.Box}} {
    jetstream: enabled
    users: [{{template "users" (index .Users .Box)}}
    ]
  }
{{- end}}
  # Readers of the feeds, from outside. No stream is here.
  {{.Readers}} {
    limits: {max_connections: {{.MaxReaders}}}
    imports: [ {service: {account: {{.Sys}}, subject: "{{.Kick}}"}} ]
    users: [{{template "users" (index .Users .Readers)}}
    ]
  }
}
{{- define "users"}}
{{- range .}}
      {user: {{.Name}}, password: "{{.Password}}", {{if .InProcessOnly}}allowed_connection_types: ["IN_PROCESS"], {{end}}permissions: {
        {{- if .Publish}}
        publish: {allow: {{list .Publish}}}
        {{- end}}
        subscribe: {allow: {{list .Subscribe}}}
        {{- if .Answers}}
        allow_responses: {max: 1, expires: "{{answerWithin}}"}
        {{- end}}
      }}
{{- end}}
{{- end}}
`))
