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
	s.UsedURL = s.PublicURL // the most recent non-empty URL
	s.FormerURL, s.HostChangedAt = previous.FormerURL, previous.HostChangedAt

	switch host := hostname(s.PublicURL); {
	case host == "": // no public URL in this run
		s.UsedURL = previous.UsedURL
	case host == hostname(previous.FormerURL): // changed back to the former host name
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

// BackupFolders are the destinations of the last backup of a data folder.
type BackupFolders struct {
	DataBackupDir string `json:"record"` // the folder of the data backup
	KeysDir       string `json:"keys"`   // the folder of the key backup
}

// ReadBackupFolders returns the backup destinations stored in a data folder, or the zero value if there are none.
func ReadBackupFolders(dataDir string) (folders BackupFolders) {
	_ = json.Unmarshal([]byte(backupFolders.read(dataDir)), &folders) // the next backup replaces a damaged file
	return folders
}

// Write stores the destinations in a data folder.
func (f BackupFolders) Write(dataDir string) error { return backupFolders.writeJSON(dataDir, f) }

func (file StatusFile) writeJSON(dataDir string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return file.write(dataDir, string(text)+"\n")
}
