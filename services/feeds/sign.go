package feeds

import (
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
)

// Messages are signed according to Standard Webhooks, in three schemes:
//
//	v1   an HMAC of id.timestamp.body, with a secret that the receiver shares
//	v2a  an Ed25519 signature of the SHA-256 of endpoint.id.timestamp.body, where endpoint is the webhook's id
//	v1a  an Ed25519 signature of the text of v1, for receivers that follow an earlier draft of the standard
//
// For v2a and v1a, the receiver needs only the subscription's public key.

const (
	secretPrefix    = "whsec_"
	publicKeyPrefix = "whpk_" // starts an encoded public key in the format of Standard Webhooks
	secretBytes     = 32
)

func newSecret() string {
	secret := make([]byte, secretBytes)
	rand.Read(secret) // never fails: the program crashes if the system has no randomness
	return secretPrefix + base64.StdEncoding.EncodeToString(secret)
}

func publicKey(key ed25519.PrivateKey) string {
	public, _ := key.Public().(ed25519.PublicKey)
	return publicKeyPrefix + base64.StdEncoding.EncodeToString(public)
}

// sign sets the id, timestamp and signature headers of a webhook request, as in Standard Webhooks.
func sign(
	header http.Header, webhookID, messageID string, now time.Time, body []byte,
	secret string, key ed25519.PrivateKey,
) error {
	secretKey, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, secretPrefix))
	if err != nil {
		return decider.Refuse("feeds/key-damaged", "file", databaseFile)
	}

	timestamp := strconv.FormatInt(now.Unix(), 10)
	signedText := append([]byte(messageID+"."+timestamp+"."), body...)
	encode := base64.StdEncoding.EncodeToString

	mac := hmac.New(sha256.New, secretKey)
	mac.Write(signedText)
	digest := sha256.Sum256(append([]byte(webhookID+"."), signedText...))
	signatures := "v1," + encode(mac.Sum(nil)) +
		" v2a," + encode(ed25519.Sign(key, digest[:])) +
		" v1a," + encode(ed25519.Sign(key, signedText))

	header.Set("Webhook-Id", messageID)
	header.Set("Webhook-Timestamp", timestamp)
	header.Set("Webhook-Signature", signatures)

	return nil
}
