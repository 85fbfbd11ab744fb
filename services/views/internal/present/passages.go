package present

import (
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// PassagesOf returns the passages that a decision is about, without those that were erased with their authors.
func PassagesOf(
	vote *decision.State, documents []*aggregate.Aggregate, group *initiative.State, decrypt Decrypt,
) (passages []*apiv1.TabledPassage) {
	for _, document := range documents {
		for _, revision := range document.JointDocument.VotedOn(vote) {
			if text := PassageWording(document.JointDocument, group, revision, decrypt).Text; text != "" {
				passages = append(passages, &apiv1.TabledPassage{Jointdocument: document.ID, Number: revision, Text: text})
			}
		}
	}
	return passages
}

// VotedPassages returns as one text the passages that stand for a decision's proposal. It returns "" if the decision
// has a proposal or options of its own.
func VotedPassages(vote *decision.State, documents []*aggregate.Aggregate, group *initiative.State, decrypt Decrypt) string {
	if vote.Proposal.Sealed != nil || len(vote.Options) > 0 {
		return ""
	}

	var texts []string
	passages := PassagesOf(vote, documents, group, decrypt)
	for _, passage := range passages {
		if placeholder.IsGone(passage.Text) && len(passages) > 1 { // the note is translated only where it stands alone
			passage.Text = markedtext.Ellipsis
		}
		texts = append(texts, passage.Text)
	}
	return strings.Join(texts, "\n\n")
}

// PassageWording decrypts one version (wording) of a passage in a document that the group writes together. number
// identifies the version. Text by authors whose personal data was erased is omitted. A passage that an
// administrator erased is placeholder.Erased, and one whose words are all lost is placeholder.Lost.
func PassageWording(
	document *jointdocument.State, group *initiative.State, number uint32, decrypt Decrypt,
) jointdocument.FullText {
	var note string
	wording := document.FullText(number, func(text jointdocument.Text) string {
		if group.IsErased(text.By) {
			return ""
		}

		words := decrypt(text.Words)
		if placeholder.IsGone(words) { // later revisions would cut the note by their offsets
			note = words
			return ""
		}
		return words
	})
	if note != "" && wording.Text == "" {
		return jointdocument.Placeholder(note)
	}

	wording.Text = audience.FinishPassage(wording.Text)
	return wording
}
