package letter

import (
	"fmt"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// The log has only the hash of a link, so the gateway derives the secret again to show it. After a restart it derives
// another, which the next print adds to the letter. The paper that has left keeps working.

// secretLength gives 128 bits in rpc.CodeAlphabet.
const secretLength = 26

func secret(r *site.Request, letter *apiv1.LetterView) string {
	subject := fmt.Sprintf("letter\n%s/%s/%s\n%d", r.Workspace(), groupID(r), letter.Id, letter.Revocations)
	return r.DeriveSecret(subject, secretLength)
}

func linkHash(r *site.Request, letter *apiv1.LetterView) []byte {
	if letter.ToOtherBody {
		return nil
	}
	return access.HashSecret(secret(r, letter))
}

// linkStrip returns nil unless the letter has a link that this gateway can show.
func linkStrip(r *site.Request, letter *apiv1.LetterView) (*doc.LinkStrip, error) {
	link := secret(r, letter)
	if !slices.ContainsFunc(letter.LinkHashes, func(hash []byte) bool { return decision.IsLinkSecret(link, hash) }) {
		return nil, nil
	}

	address := r.AccessContext().Base + doc.AnswersLinkAddress(r.Workspace(), groupID(r), link)
	picture, err := rpc.DrawQRAsPNG(address)
	return &doc.LinkStrip{
		Title: r.Say("page/letter-link"), Address: address, Note: r.Say("page/letter-link-note"), Cut: r.Say("page/letter-cut"),
		QR: picture, QRName: r.Say("page/letter-qr"), TitleInMessage: r.Say("page/letter-link-only"),
	}, err
}
