package publishing

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"net/http"
	"regexp"
	"testing"

	. "tavolo/tests/systemtest"
)

var archiveRoute = regexp.MustCompile(`(\.docx|\.odt|\.ods|\.xlsx|/word|/download|/\{file\})$`)

// LibreOffice 24.8 and newer refuse a file in which an uncompressed entry has a data descriptor.
func TestArchives_DeclareSizesOfUncompressedEntries(t *testing.T) {
	t.Parallel()
	const hasDataDescriptor = 0x8

	group := startUsedGroup(t)
	uncompressed := map[string]bool{}
	for _, route := range ReadableRoutes() {
		archives := 0
		for _, path := range PathsFor(route, group.parameters) {
			archive := group.downloadArchive(path)
			if archive == nil {
				continue
			}
			archives++

			for _, entry := range archive.File {
				if _, err := fs.ReadFile(archive, entry.Name); err != nil {
					t.Errorf("%s: read %s: %v", path, entry.Name, err)
				}
				if entry.Method != zip.Store {
					continue
				}
				uncompressed[entry.Name] = true
				if entry.Flags&hasDataDescriptor != 0 {
					t.Errorf("%s: the uncompressed entry %s has a data descriptor", path, entry.Name)
				}
			}
		}

		if archives == 0 && archiveRoute.MatchString(route) {
			t.Errorf("%s gave no archive; give it something to show in startUsedGroup", route)
		}
	}

	if len(uncompressed) < 2 || !uncompressed["mimetype"] {
		t.Errorf("uncompressed entries = %v, want mimetype and the letter's picture", uncompressed)
	}
}

// downloadArchive returns nil if an address gives neither the facilitator nor the operator a ZIP archive.
func (g usedGroup) downloadArchive(path string) *zip.Reader {
	if path == "/v1/export/tavolo.xlsx" || path == "/v1/export/tavolo-data.zip" {
		path += "?departments=" + g.Room.Workspace
	}

	for _, reader := range []*Browser{g.facilitator, g.Operator()} {
		_, data := MustSend(g.T, reader.Client, http.MethodGet, g.URL+path, "")
		if archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data))); err == nil {
			return archive
		}
	}
	return nil
}
