package ballots

import (
	"crypto/hpke"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"math/big"
	"slices"

	"github.com/cloudflare/circl/blindsign/blindrsa"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The key that signs the ballot papers of a blind vote (RFC 9474, RSABSSA-SHA384-PSS-Randomized). The log has its
// private part, encrypted with the secret of the vote, so destroying that secret destroys it too.

const (
	paperKeyBits = 3072
	// paperKeyExponent is the public exponent of every key that crypto/rsa generates.
	paperKeyExponent = 65537
	// serialBytes is the length of the random prefix that RFC 9474 puts before a message.
	serialBytes = 32
)

// paperKeyInfo keeps an encrypted paper key from being read as a ballot, and the reverse.
func (s *secret) paperKeyInfo() []byte { return slices.Concat(s.info, []byte("\x00paper key")) }

func (s *secret) newPaperKey() (*eventv1.PaperKey, error) {
	key, err := rsa.GenerateKey(rand.Reader, paperKeyBits)
	if err != nil {
		return nil, err
	}

	sealed, err := hpke.Seal(
		s.private.PublicKey(), hpke.HKDFSHA256(), hpke.AES256GCM(), s.paperKeyInfo(), x509.MarshalPKCS1PrivateKey(key),
	)

	return &eventv1.PaperKey{Modulus: key.N.Bytes(), Sealed: sealed}, err
}

// signPaper signs a blinded paper. The same input always gives the same signature, so none is stored.
func (s *secret) signPaper(k *eventv1.PaperKey, blinded []byte) ([]byte, error) {
	encoded, err := hpke.Open(s.private, hpke.HKDFSHA256(), hpke.AES256GCM(), s.paperKeyInfo(), k.GetSealed())
	if err != nil {
		return nil, err
	}

	key, err := x509.ParsePKCS1PrivateKey(encoded)
	if err != nil {
		return nil, err
	}

	return blindrsa.NewSigner(key).BlindSign(blinded)
}

// isSigned reports whether a paper was signed for this box. It needs only the public key from the event log.
func isSigned(p *eventv1.BallotPaper, box *eventv1.Box) bool {
	if box.GetPaperKey() == nil || len(p.GetSerial()) != serialBytes {
		return false
	}
	public := &rsa.PublicKey{N: new(big.Int).SetBytes(box.PaperKey.Modulus), E: paperKeyExponent}
	verifier, err := blindrsa.NewVerifier(blindrsa.SHA384PSSRandomized, public)
	return err == nil && verifier.Verify(slices.Concat(p.Serial, []byte(box.Id)), p.Signature) == nil
}
