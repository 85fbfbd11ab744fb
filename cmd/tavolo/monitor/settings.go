package monitor

import (
	"encoding/json"
	"net/url"
	"time"
)

// Settings are the network and mail settings with which the gateway last ran in a data folder. They let CLI commands
// reach and check the server without flags. They contain no secrets.
type Settings struct {
	Listen        string `json:"listen"`
	TLS           bool   `json:"tls,omitempty"`
	PublicURL     string `json:"public_url,omitempty"`
	TrustsProxy   bool   `json:"trusts_proxy,omitempty"`
	SMTP          string `json:"smtp,omitempty"`
	SMTPFrom      string `json:"smtp_from,omitempty"`
	SMTPLoginFile string `json:"smtp_login,omitempty"`
	SendsAlerts   bool   `json:"alerts,omitempty"`
	// UnknownVariables maps each variable that begins with TAVOLO_ and is no setting to the setting that it resembles,
	// or to "".
	UnknownVariables map[string]string `json:"unknown_variables,omitempty"`

	// UsedURL is the most recent non-empty PublicURL. It is kept while the server runs without a public URL.
	UsedURL string `json:"used_url,omitempty"`
	// FormerURL is the public URL before the last change of host name. HostChangedAt is the time of that change.
	FormerURL     string    `json:"former_url,omitempty"`
	HostChangedAt time.Time `json:"moved_at,omitzero"`
}

// ReadSettings returns the settings stored in a data folder, or the zero value if there are none.
func ReadSettings(dataDir string) (settings Settings) {
	_ = json.Unmarshal([]byte(SettingsFile.read(dataDir)), &settings) // the next start replaces a damaged file
	return settings
}

// Write stores the settings in a data folder.
func (s Settings) Write(dataDir string) error { return SettingsFile.writeJSON(dataDir, s) }

// WithURLHistory compares the public URL in s with that of the previous run, and returns s with the history of its URLs
// filled in. moved reports whether the server has a new host name. That matters because browsers bind cookies and
// passkeys to the host name.
func (s Settings) WithURLHistory(previous Settings, now time.Time) (_ Settings, moved bool) {
	s.UsedURL = s.PublicURL
	s.FormerURL, s.HostChangedAt = previous.FormerURL, previous.HostChangedAt

	switch host := hostname(s.PublicURL); {
	case host == "":
		s.UsedURL = previous.UsedURL
	case host == hostname(previous.FormerURL):
		s.FormerURL, s.HostChangedAt = "", time.Time{}
	case previous.UsedURL != "" && host != hostname(previous.UsedURL):
		s.FormerURL, s.HostChangedAt = previous.UsedURL, now
		moved = true
	}

	return s, moved
}

func hostname(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return parsed.Hostname()
}
