package aggregate

import (
	"cmp"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// maxChosenPassages limits the passages of one outcome.
const maxChosenPassages = 200

// checkChosenPassages refuses a text that does not exist yet, which would be adopted as soon as someone wrote it.
func (r referenceChecker) checkChosenPassages(cmd *commandv1.Command) error {
	chosen := cmp.Or(cmd.GetRecordAgreement().GetPassages(), cmd.GetRecordOutsideDecision().GetPassages(),
		cmd.GetRecordMemberRequest().GetPassages()).GetTexts()
	if len(chosen) > maxChosenPassages {
		return decider.Refuse("command/malformed")
	}

	for _, text := range chosen {
		document, err := loadWithin(r.target.Key, Key{JointDocument, text.Jointdocument}, r.load)
		if err != nil {
			return err
		}
		if text.Number == 0 || int(text.Number) > len(document.JointDocument.Revisions()) {
			return decider.Refuse("jointdocument/passage-unknown")
		}
	}
	return nil
}

func loadDocumentContext(
	document *Aggregate, cmd *commandv1.Command, members *initiative.State, load Load,
) (jointdocument.Group, error) {
	isItemWithdrawn := map[string]bool{}
	related := jointdocument.Group{
		Takes:        activeMemberCheck(members),
		Organisation: members.IsOrganisation,
		Represents:   members.Represents,
		Withdrawn:    func(item string) bool { return isItemWithdrawn[item] },
		Decisions:    map[string]*decision.State{},
	}

	publish := cmd.GetPublishVersion()
	if publish == nil {
		return related, nil
	}

	for _, passage := range document.JointDocument.Passages {
		for _, itemLink := range passage.DiscussionRequests() {
			agendaItem, err := load(Key{Item, itemLink.Item})
			if err != nil {
				return related, err
			}
			isItemWithdrawn[itemLink.Item] = agendaItem.Item.Phase == item.Withdrawn
		}
	}

	for _, id := range publish.Decisions {
		vote, err := loadWithin(document.Key, Key{Decision, id}, load)
		if err != nil {
			return related, err
		}
		related.Decisions[id] = vote.Decision
	}

	return related, nil
}
