package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/services/gateway/rpc"
)

// minTokenLength is the shortest token that ReadToken accepts. It guards against an empty or truncated file, because an
// empty token would make every client the operator.
const minTokenLength = 20

// OperatorToken returns the bearer token that grants full access to the API. The first call creates it in the data
// folder, readable only by the owner. Storing it there is safe, because anyone who can read it can read the encryption
// keys too.
func OperatorToken(dataDir string) (string, error) {
	return readOrCreateToken(filepath.Join(dataDir, datadir.OperatorTokenFile))
}

func readOrCreateToken(path string) (string, error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		token := rpc.NewToken()
		for strings.HasPrefix(token, "-") { // the command line would read it as a flag
			token = rpc.NewToken()
		}
		if err := atomicfile.WriteIfMissing(path, []byte(token+"\n")); err != nil {
			return "", err
		}
	}

	return ReadToken(path)
}

// ReadToken reads a token from a file. It fails if other users can read the file, or if the token is too short.
func ReadToken(path string) (string, error) {
	if err := localfile.CheckPrivate(path); err != nil {
		return "", err
	}

	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}

	token := strings.TrimSpace(string(data))
	if len(token) < minTokenLength {
		return "", terminal.Refuse("cli/token-file-empty", "file", path)
	}

	return token, nil
}
