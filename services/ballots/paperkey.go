package ballots

import (
	"crypto/hpke"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"math/big"
	"slices"

	//lint:ignore SA1019 RFC 9474 has no standard successor, and a key signs for only one vote
	"github.com/cloudflare/circl/blindsign/blindrsa"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles the RSA key that signs the voting tokens of a blind vote (RFC 9474, RSABSSA-SHA384-PSS-Randomized).
// The private key is stored in the event log, encrypted with the secret of the vote's box. So destroying that secret
// also destroys the private key.

const (
	// signingKeyBits is the size of the RSA key that signs the voting tokens of a blind vote.
	signingKeyBits = 3072
	// signingKeyExponent is the public exponent of every key that crypto/rsa generates.
	signingKeyExponent = 65537
	// serialBytes is the length of a voting token's serial number, which serves as the random message prefix of RFC
	// 9474.
	serialBytes = 32
)

// signingKeyInfo returns the HPKE info string for encrypting the key that signs voting tokens. It differs from the
// string for ballots, so that neither can be decrypted as the other.
func (s *ballotBoxSecrets) signingKeyInfo() []byte {
	return slices.Concat(s.info, []byte("\x00paper key"))
}

// newSigningKey generates the RSA key that signs anonymous voting tokens, which the API calls "papers". A voter
// presents such a token instead of signing in. The result has the public modulus and the encrypted private key.
func (s *ballotBoxSecrets) newSigningKey() (*eventv1.PaperKey, error) {
	key, err := rsa.GenerateKey(rand.Reader, signingKeyBits)
	if err != nil {
		return nil, err
	}

	der := x509.MarshalPKCS1PrivateKey(key)
	sealed, err := hpke.Seal(s.private.PublicKey(), hpke.HKDFSHA256(), hpke.AES256GCM(), s.signingKeyInfo(), der)
	return &eventv1.PaperKey{Modulus: key.N.Bytes(), Sealed: sealed}, err
}

// The signature is deterministic, so a repeated request can be signed again and no signature needs to be stored.
func (s *ballotBoxSecrets) signToken(signingKey *eventv1.PaperKey, blindedToken []byte) ([]byte, error) {
	der, err := hpke.Open(s.private, hpke.HKDFSHA256(), hpke.AES256GCM(), s.signingKeyInfo(), signingKey.GetSealed())
	if err != nil {
		return nil, err
	}

	privateKey, err := x509.ParsePKCS1PrivateKey(der)
	if err != nil {
		return nil, err
	}

	return blindrsa.NewSigner(privateKey).BlindSign(blindedToken)
}

// isTokenSigned needs only the public key from the event log.
func isTokenSigned(token *eventv1.BallotPaper, box *eventv1.Box) bool {
	if box.GetPaperKey() == nil || len(token.GetSerial()) != serialBytes {
		return false
	}
	public := &rsa.PublicKey{N: new(big.Int).SetBytes(box.PaperKey.Modulus), E: signingKeyExponent}
	verifier, err := blindrsa.NewVerifier(blindrsa.SHA384PSSRandomized, public)
	signedMessage := slices.Concat(token.Serial, []byte(box.Id))
	return err == nil && verifier.Verify(signedMessage, token.Signature) == nil
}
