package architecture

import (
	"regexp"
	"strings"
	"testing"
)

var (
	// uploadReaders matches the packages through which the files of users pass.
	uploadReaders = regexp.MustCompile(`^(web|services/gateway|cmd/tavolo/sandbox|pkg/formats/(doc|minutesdraft|minutesfile))/|^pkg/formats/signedfigures/[^/]+$`)
	// temporaryFile also matches the parsers of net/http and mime/multipart that move a large upload to the disk.
	temporaryFile = regexp.MustCompile(
		`\bos\.(CreateTemp|MkdirTemp|TempDir)\(|\.(ParseMultipartForm|FormFile|FormValue|PostFormValue)\(|\)\.ReadForm\(`)
)

func TestUploadsStayOutOfTheTemporaryFolder(t *testing.T) {
	t.Parallel()

	for _, path := range projectFiles(t, ".go") {
		if !uploadReaders.MatchString(path) || isTest(path) || strings.Contains(path, "test/") {
			continue
		}
		if call := temporaryFile.FindString(readFile(t, path)); call != "" {
			t.Errorf("%s calls %s, which can leave an upload in the temporary folder; want it read in memory", path, call)
		}
	}
}
