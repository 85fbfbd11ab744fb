package main

// The operator's token lets a program do everything that the API can. The first start creates it in the data folder,
// readable by the owner only. A user who can read it could read the keys beside it too.

import (
	"errors"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/datadir"
	"tavolo/services/gateway/rpc"
)

func operatorToken(dir string) (string, error) {
	return readOrCreateToken(dir, datadir.OperatorTokenFile)
}

// readOrCreateToken reads a token of a data folder, or creates it.
func readOrCreateToken(dir, name string) (string, error) {
	path := filepath.Join(dir, name)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if err := createToken(path); err != nil {
			return "", err
		}
	}
	return readToken(path)
}

// createToken writes a new token unless another process was faster. The file appears whole: after a crash it is
// complete or missing.
func createToken(path string) error {
	token := rpc.NewToken()
	for strings.HasPrefix(token, "-") { // the command line would read it as a flag
		token = rpc.NewToken()
	}

	return atomicfile.WriteIfMissing(path, []byte(token+"\n"))
}

// readToken refuses a file that others may read. It also refuses an empty one, because every client would be the
// operator.
func readToken(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}

	if info.Mode().Perm()&0o077 != 0 {
		return "", refuse("tavolo: others can read %s. Write `chmod 600 %s` and start again.", path, path)
	}

	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}

	token := strings.TrimSpace(string(data))
	if len(token) < 20 {
		return "", refuse("tavolo: %s holds no token. Remove it; the next start makes another one.", path)
	}

	return token, nil
}

// token returns the token for a server: that of --token, or else that of the data folder, which is sent to this
// machine only. It is empty if there is none.
func (s source) token() (string, error) {
	if s.Token != "" {
		return s.Token, nil
	}

	u, err := url.Parse(s.Server)
	if err != nil || u.Hostname() != "localhost" && !net.ParseIP(u.Hostname()).IsLoopback() {
		return "", nil
	}

	token, err := readToken(filepath.Join(s.Data, datadir.OperatorTokenFile))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}

	return token, err
}
