package confirmation

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strconv"

	"tavolo/pkg/domain/decision"
	"tavolo/services/gateway/access"
)

// secretLink derives the secrets of a request's or a group's links from a server key. The event log stores only a
// secret's hash, so the page derives the secret again to display the current link. The key changes at every restart. An
// older link still works, but can no longer be displayed.
type secretLink struct {
	key []byte
	// subject is the workspace with the id of the request or the group.
	subject string
	// count is the number of links that were made, and hash that of the one that works.
	count uint32
	hash  []byte
}

func (l secretLink) exists() bool { return len(l.hash) > 0 }

// current returns the secret of the link that works, or "" if there is none or it was made with another key.
func (l secretLink) current() string {
	if secret := l.secret(int(l.count) - 1); decision.IsLinkSecret(secret, l.hash) {
		return secret
	}
	return ""
}

func (l secretLink) nextHash() []byte { return access.HashSecret(l.secret(int(l.count))) }

func (l secretLink) secret(number int) string {
	mac := hmac.New(sha256.New, l.key)
	mac.Write([]byte("confirm\n" + l.subject + "\n" + strconv.Itoa(number)))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:access.SecretBytes])
}

func decisionPath(workspace, id string) string { return "/w/" + workspace + "/d/" + id }

func requestLinkPath(workspace, id, secret string) string {
	return "/confirm/" + workspace + "/" + id + "/" + secret
}

func groupLinkPath(workspace, initiative, secret string) string {
	return "/confirm/" + workspace + "/" + initiative + "/requests/" + secret
}
