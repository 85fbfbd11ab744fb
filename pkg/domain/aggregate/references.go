package aggregate

import (
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func loadWithin(relatedKey, key Key, load Load) (*Aggregate, error) {
	if err := key.checkSameInitiative(relatedKey); err != nil {
		return nil, err
	}
	return load(key)
}

// keysWithin converts ids to keys of the given kind, without duplicates. It skips ids that are malformed or belong to a
// different initiative than relatedKey.
func keysWithin(relatedKey Key, kind Kind, ids []string) (keys []Key) {
	seen := map[string]bool{}
	for _, id := range ids {
		key := Key{kind, id}
		if !seen[id] && key.checkSameInitiative(relatedKey) == nil {
			keys = append(keys, key)
		}
		seen[id] = true
	}
	return keys
}

// referenceChecker validates the references from a command to other aggregates.
type referenceChecker struct {
	// target is the aggregate that the command addresses.
	target *Aggregate
	// group is the state of the target's initiative, which lists the members.
	group *initiative.State
	// load loads the other aggregates that the command refers to.
	load Load
}

func (r referenceChecker) check(cmd *commandv1.Command) error {
	switch r.target.Kind {
	case Session:
		return r.checkSessionCommand(cmd)
	case Questionnaire, JointDocument:
		return r.checkConsultationCommand(cmd)
	case Item:
		return r.checkItemCommand(cmd)
	}
	if err := r.checkChosenPassages(cmd); err != nil {
		return err
	}
	return r.checkDecisionCommand(cmd)
}

func (r referenceChecker) checkSessionCommand(cmd *commandv1.Command) error {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_PrepareSession:
		return r.requireExistsIfSet(Session, c.PrepareSession.PartOf)
	case *commandv1.Command_AssignWorkingGroups:
		return r.checkWorkingGroups(c.AssignWorkingGroups.Groups...)
	case *commandv1.Command_ChooseWorkingGroup:
		return r.checkWorkingGroups(c.ChooseWorkingGroup.Group)
	case *commandv1.Command_SetAgenda:
		if err := r.checkAgenda(c.SetAgenda.Items...); err != nil || c.SetAgenda.Append || isImport(cmd) {
			return err
		}
		return checkRecordsStay(r.target, c.SetAgenda.Items, r.group, r.load)
	case *commandv1.Command_CorrectSession:
		return r.checkAgenda(c.CorrectSession.Items...)
	case *commandv1.Command_SetCurrentItem:
		if c.SetCurrentItem.Item != "" {
			return r.checkAgenda(c.SetCurrentItem.Item)
		}
	case *commandv1.Command_CallTutor:
		if r.group.Tutor(c.CallTutor.Participant) == "" {
			return decider.Refuse("initiative/nobody-beside")
		}
	}

	return nil
}

func (r referenceChecker) checkConsultationCommand(cmd *commandv1.Command) error {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_OpenQuestionnaire:
		return r.checkQuestionnaire(c.OpenQuestionnaire)
	case *commandv1.Command_AddRecipients:
		return checkDepartments(c.AddRecipients.Recipients)
	case *commandv1.Command_WritePassage:
		return r.requireExistsIfSet(Item, c.WritePassage.Item)
	case *commandv1.Command_TablePassage:
		return r.requireExists(Item, c.TablePassage.Item)
	}

	return nil
}

func (r referenceChecker) checkItemCommand(cmd *commandv1.Command) error {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_LinkSource:
		return r.checkSource(c.LinkSource)
	case *commandv1.Command_RaiseHand:
		return r.requireOpenSession(c.RaiseHand.Session)
	case *commandv1.Command_GiveFloor:
		return r.requireOpenSession(c.GiveFloor.Session)
	case *commandv1.Command_WordContribution:
		return r.checkContributionEdit(c.WordContribution)
	case *commandv1.Command_RecordContributions:
		return r.checkContributions(c.RecordContributions)
	case *commandv1.Command_StateSources:
		return r.requireExists(Session, c.StateSources.Session)
	case *commandv1.Command_LowerHand:
		return r.requireExists(Session, c.LowerHand.Session)
	case *commandv1.Command_ReturnFloor:
		return r.requireExists(Session, c.ReturnFloor.Session)
	case *commandv1.Command_WithdrawContribution:
		return r.requireExists(Session, c.WithdrawContribution.Session)
	case *commandv1.Command_HideContribution:
		return r.requireExists(Session, c.HideContribution.Session)
	case *commandv1.Command_ForgetContribution:
		return r.requireExists(Session, c.ForgetContribution.Session)
	case *commandv1.Command_CorrectContributions:
		return r.requireExists(Session, c.CorrectContributions.Session)
	}

	return nil
}

func (r referenceChecker) checkDecisionCommand(cmd *commandv1.Command) error {
	if itemID, recordsOutcome := outcomeItem(cmd); recordsOutcome {
		return r.requireExists(Item, itemID)
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_PoseDecision:
		return r.checkNewDecision(c.PoseDecision)
	case *commandv1.Command_RecordFollowUp:
		if c.RecordFollowUp.InSession != "" {
			return checkReportInMeeting(r.target.Key, c.RecordFollowUp.InSession, cmd, r.load)
		}
	case *commandv1.Command_AmendProposal:
		return r.checkCitedContribution(c.AmendProposal.TakesUp)
	case *commandv1.Command_CorrectDecision: // its steps are the commands that rebuild the decision
		for _, step := range c.CorrectDecision.Steps {
			if pose := step.GetPoseDecision(); pose != nil {
				return r.requireExists(Item, pose.Item)
			}
		}
	}

	return nil
}

func (r referenceChecker) loadExisting(kind Kind, id string) (*Aggregate, error) {
	referenced, err := loadWithin(r.target.Key, Key{kind, id}, r.load)
	if err != nil || referenced.Version > 0 {
		return referenced, err
	}

	switch kind {
	case Session:
		return nil, decider.Refuse("session/unknown", "session", id)
	case Questionnaire:
		return nil, decider.Refuse("questionnaire/unknown")
	}
	return nil, decider.Refuse("item/unknown", "item", id)
}

func (r referenceChecker) requireExists(kind Kind, id string) error {
	_, err := r.loadExisting(kind, id)
	return err
}

func (r referenceChecker) requireExistsIfSet(kind Kind, id string) error {
	if id == "" {
		return nil
	}
	return r.requireExists(kind, id)
}

func (r referenceChecker) requireOpenSession(id string) error {
	meeting, err := r.loadExisting(Session, id)
	if err != nil {
		return err
	}
	return meeting.Session.RequireOpen()
}

// checkAgenda does not require that the items exist, because an item can be put on an agenda before it is proposed.
func (r referenceChecker) checkAgenda(items ...string) error {
	for _, id := range items {
		itemKey := Key{Item, id}
		if err := itemKey.checkSameInitiative(r.target.Key); err != nil {
			return err
		}
	}
	return nil
}

func (r referenceChecker) checkQuestionnaire(c *commandv1.OpenQuestionnaire) error {
	if err := checkDepartments(c.Recipients); err != nil {
		return err
	}
	if c.Respondents == eventv1.Respondents_RESPONDENTS_PRESENT {
		if err := r.requireOpenSession(c.Session); err != nil {
			return err
		}
	}
	if err := r.requireExistsIfSet(Questionnaire, c.Repeats); err != nil {
		return err
	}

	return r.requireExistsIfSet(Item, c.Item)
}

func (r referenceChecker) checkNewDecision(c *commandv1.PoseDecision) error {
	if c.Reword {
		return nil // rewording changes only the question of an existing decision
	}
	if err := r.requireExists(Session, r.target.sessionKey().ID); err != nil {
		return err
	}
	if err := r.requireExists(Item, c.Item); err != nil {
		return err
	}
	if c.Repeats == "" {
		return nil
	}

	repeatedDecisionKey := Key{Decision, c.Repeats}
	if repeatedDecisionKey.checkSameInitiative(r.target.Key) != nil {
		return decider.Refuse("decision/repeats-nothing")
	}

	earlier, err := r.load(repeatedDecisionKey)
	if err != nil {
		return err
	}

	hasEnded := earlier.Decision.Phase == decision.Cancelled || earlier.Decision.Phase == decision.Closed
	if !hasEnded || earlier.Decision.Item != c.Item {
		return decider.Refuse("decision/repeats-nothing")
	}

	return nil
}

// checkContributionEdit validates the WordContribution command, which edits a contribution to a discussion. It refuses
// to let a typist (c.EnteredBy) replace the speaker's existing text once anyone has approved the meeting's minutes. The
// speaker (c.By) may still edit the text.
func (r referenceChecker) checkContributionEdit(c *commandv1.WordContribution) error {
	meeting, err := r.loadExisting(Session, c.Session)
	if err != nil {
		return err
	}

	typedBySomeoneElse := c.EnteredBy != "" && c.EnteredBy != c.By
	setsText := c.Text.GetSealed() != nil
	hasApproval := len(meeting.Session.Approvals) > 0 || meeting.Session.MinutesApproved()
	if !typedBySomeoneElse || !setsText || !hasApproval {
		return nil
	}

	for _, contribution := range r.target.Item.ContributionsIn(c.Session) {
		if contribution.Number == c.Number && contribution.Text != nil {
			return decider.Refuse("item/minutes-approved")
		}
	}

	return nil
}

// checkCitedContribution validates the number with which an amendment cites the discussion contribution that inspired
// it. That contribution must exist in the decision's agenda item and session. The number 0 cites nothing.
func (r referenceChecker) checkCitedContribution(number uint32) error {
	if number == 0 || r.target.Decision.Item == "" {
		return nil
	}

	agendaItem, err := r.load(Key{Item, r.target.Decision.Item})
	if err != nil {
		return err
	}

	contributions := agendaItem.Item.ContributionsIn(r.target.sessionKey().ID)
	if !slices.ContainsFunc(contributions, func(c item.Contribution) bool { return c.Number == number }) {
		return decider.Refuse("decision/takes-up-nothing", "number", strconv.FormatUint(uint64(number), 10))
	}

	return nil
}
