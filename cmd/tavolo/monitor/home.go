package monitor

import (
	"cmp"
	"net/url"
	"strings"

	"tavolo/pkg/bus"
)

// A copy of a data folder has the original's e-mail addresses, webhooks and signing keys. Its public address is the one
// thing that must differ, so a folder sends nothing under an address other than its home.

// noPublicAddress is the address of an installation without --public-url.
const noPublicAddress = "localhost"

// AddressedServices are the services that know the public address, and that send anything to other machines.
var AddressedServices = []string{bus.Gateway, bus.People, bus.Feeds}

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

// HasPublicHome reports whether a data folder ever ran under a public address.
func HasPublicHome(dataDir string) bool { return ReadHome(dataDir) != noPublicAddress }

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

// IsAway reports whether a data folder is a test copy, or last ran under an address other than its home.
func IsAway(dataDir string) bool {
	settings := ReadSettings(dataDir)
	return IsTestCopy(dataDir) || settings.Listen != "" && ReadHome(dataDir) != Address(settings.PublicURL)
}
