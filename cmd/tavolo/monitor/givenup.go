package monitor

import (
	"encoding/hex"
	"maps"
	"slices"
	"strings"
)

// GivenUpFile holds the GivenUp, with one key id in hexadecimal on each line. Backups include it.
const GivenUpFile StatusFile = "given-up"

// GivenUp is the set of texts and files that the operator has declared lost for good, by the ids of their keys. A drill
// passes without them. They are not erased: a restore that finds one brings it back.
type GivenUp map[string]bool

// ReadGivenUp returns what was given up in any of the data folders.
func ReadGivenUp(dataDirs ...string) GivenUp {
	givenUp := GivenUp{}
	for _, dir := range dataDirs {
		for id := range strings.FieldsSeq(GivenUpFile.read(dir)) {
			givenUp[id] = true
		}
	}
	return givenUp
}

// Has reports whether the text or file with that key was given up.
func (g GivenUp) Has(keyID []byte) bool { return g[hex.EncodeToString(keyID)] }

// Add gives up the text or file with that key.
func (g GivenUp) Add(keyID []byte) { g[hex.EncodeToString(keyID)] = true }

// Write stores the set in a data folder.
func (g GivenUp) Write(dataDir string) error {
	return GivenUpFile.write(dataDir, strings.Join(slices.Sorted(maps.Keys(g)), "\n")+"\n")
}
