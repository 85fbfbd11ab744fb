package monitor

import (
	"cmp"
	"net/url"
	"path/filepath"
	"strings"

	"tavolo/pkg/domain/decider"
)

// A copy of a data folder has the original's e-mail addresses, webhooks and signing keys. Its public address is the one
// thing that must differ, so a folder sends nothing under an address other than its home.

// noPublicAddress is the address of an installation without --public-url.
const noPublicAddress = "localhost"

// Address returns the host of a URL, with its port unless that is a default one. It also accepts a bare host.
func Address(publicURL string) string {
	if parsed, err := url.Parse(publicURL); err == nil && parsed.Host != "" {
		publicURL = parsed.Host
	}
	host := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(publicURL), ":443"), ":80")
	return cmp.Or(host, noPublicAddress)
}

// ReadHome returns the address under which a data folder may send.
func ReadHome(dataDir string) string {
	return cmp.Or(HomeFile.read(dataDir), Address(ReadSettings(dataDir).UsedURL))
}

// WriteHome stores the address under which a data folder may send.
func WriteHome(dataDir, address string) error {
	if HomeFile.read(dataDir) == address {
		return nil
	}
	return HomeFile.write(dataDir, address+"\n")
}

// NextHome returns a folder's home for a start under publicURL. The home moves only if the operator confirms the new
// address, or if the folder never had a public one.
func NextHome(home, publicURL, confirmedURL string) string {
	address := Address(publicURL)
	if home == noPublicAddress || confirmedURL != "" && Address(confirmedURL) == address {
		return address
	}
	return home
}

// IsTestCopy reports whether a restore filled a data folder without replacing the original. It has no home.
func IsTestCopy(dataDir string) bool { return TestCopy.read(dataDir) != "" }

// RefuseUndecidedRestore fails with folder/restore-undecided if an earlier version left it to the first start whether a
// folder replaces the original. The start of a test copy would cancel the open questionnaires without names.
func RefuseUndecidedRestore(dataDir string) error {
	if IsTestCopy(dataDir) && undecidedFile.read(dataDir) != "" {
		return decider.Refuse("folder/restore-undecided", "file", filepath.Join(dataDir, StatusFolder, string(undecidedFile)))
	}
	return nil
}

// IsAway reports whether a data folder is a test copy, or last ran under an address other than its home.
func IsAway(dataDir string) bool {
	settings := ReadSettings(dataDir)
	return IsTestCopy(dataDir) || settings.Listen != "" && ReadHome(dataDir) != Address(settings.PublicURL)
}
