package aggregate

import (
	"slices"
	"strconv"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func checkFounded(cmd *commandv1.Command, load Load) error {
	ws, _, err := Of(cmd)
	if err != nil {
		return err
	}

	w, err := load(Key{Workspace, ws})
	if err != nil {
		return err
	}

	if !w.Workspace.Founded {
		return decider.Refuse("workspace/unknown", "workspace", ws)
	}

	return nil
}

// checkReferences refuses a command that refers to a session or item that does not exist or belongs to another
// initiative.
func checkReferences(a *Aggregate, cmd *commandv1.Command, load Load) error {
	home, _ := a.InitiativeKey()
	ours := func(key Key) error {
		if err := key.check(); err != nil {
			return err
		}
		if of, _ := key.InitiativeKey(); of != home {
			return decider.Refuse("id/of-another-initiative", "kind", string(key.Kind))
		}
		return nil
	}

	has := func(key Key) error {
		if err := ours(key); err != nil {
			return err
		}

		x, err := load(key)
		switch {
		case err != nil:
			return err
		case x.Version > 0:
			return nil
		case key.Kind == Session:
			return decider.Refuse("session/unknown", "session", key.ID)
		case key.Kind == Questionnaire:
			return decider.Refuse("questionnaire/unknown")
		default:
			return decider.Refuse("item/unknown", "item", key.ID)
		}
	}

	going := func(id string) error { // checks that the session is open
		if err := has(Key{Session, id}); err != nil {
			return err
		}

		in, err := load(Key{Session, id})
		switch {
		case err != nil:
			return err
		case in.Session.Phase == session.Prepared:
			return decider.Refuse("session/not-open")
		case in.Session.Phase == session.Closed:
			return decider.Refuse("session/closed")
		case in.Session.Phase == session.CalledOff:
			return decider.Refuse("session/called-off")
		}

		return nil
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_PrepareSession:
		if c.PrepareSession.PartOf != "" {
			return has(Key{Session, c.PrepareSession.PartOf})
		}
	case *commandv1.Command_AssignWorkingGroups:
		return each(c.AssignWorkingGroups.Groups, func(id string) error { return checkGroup(a, id, ours, load) })
	case *commandv1.Command_ChooseWorkingGroup:
		return checkGroup(a, c.ChooseWorkingGroup.Group, ours, load)
	case *commandv1.Command_SetCurrentItem:
		if c.SetCurrentItem.Item != "" {
			return ours(Key{Item, c.SetCurrentItem.Item})
		}
	case *commandv1.Command_OpenQuestionnaire:
		q := c.OpenQuestionnaire
		if err := checkDepartments(q.Recipients); err != nil {
			return err
		}

		if q.Respondents == eventv1.Respondents_RESPONDENTS_PRESENT {
			if err := going(q.Session); err != nil {
				return err
			}
		}

		if q.Repeats != "" {
			if err := has(Key{Questionnaire, q.Repeats}); err != nil {
				return err
			}
		}

		if q.Item != "" {
			return has(Key{Item, q.Item})
		}
	case *commandv1.Command_AddRecipients:
		return checkDepartments(c.AddRecipients.Recipients)
	case *commandv1.Command_LinkSource:
		return checkSource(c.LinkSource, has, load)
	case *commandv1.Command_StateSources:
		return has(Key{Session, c.StateSources.Session})
	case *commandv1.Command_WritePassage:
		if c.WritePassage.Item != "" {
			return has(Key{Item, c.WritePassage.Item})
		}
	case *commandv1.Command_TablePassage:
		return has(Key{Item, c.TablePassage.Item})
	case *commandv1.Command_CallTutor:
		in, err := load(home)
		if err == nil && in.Initiative.Tutor(c.CallTutor.Participant) == "" {
			err = decider.Refuse("initiative/nobody-beside")
		}
		return err
	case *commandv1.Command_RaiseHand:
		return going(c.RaiseHand.Session)
	case *commandv1.Command_GiveFloor:
		return going(c.GiveFloor.Session)
	case *commandv1.Command_LowerHand:
		return has(Key{Session, c.LowerHand.Session})
	case *commandv1.Command_ReturnFloor:
		return has(Key{Session, c.ReturnFloor.Session})
	case *commandv1.Command_WordContribution:
		if err := has(Key{Session, c.WordContribution.Session}); err != nil {
			return err
		}
		return checkTypist(a, c.WordContribution, load)
	case *commandv1.Command_WithdrawContribution:
		return has(Key{Session, c.WithdrawContribution.Session})
	case *commandv1.Command_HideContribution:
		return has(Key{Session, c.HideContribution.Session})
	case *commandv1.Command_ForgetContribution:
		return has(Key{Session, c.ForgetContribution.Session})
	case *commandv1.Command_SetAgenda: // items may be on an agenda before they are proposed
		return each(c.SetAgenda.Items, func(id string) error { return ours(Key{Item, id}) })
	case *commandv1.Command_CorrectSession:
		return each(c.CorrectSession.Items, func(id string) error { return ours(Key{Item, id}) })
	case *commandv1.Command_RecordContributions:
		if err := has(Key{Session, c.RecordContributions.Session}); err != nil {
			return err
		}
		return checkReports(c.RecordContributions, ours, load)
	case *commandv1.Command_CorrectContributions:
		return has(Key{Session, c.CorrectContributions.Session})
	case *commandv1.Command_PoseDecision:
		if c.PoseDecision.Reword {
			return nil // the decision exists, with its item
		}

		_, in, _ := decision.Split(c.PoseDecision.Decision)
		if err := has(Key{Session, in}); err != nil {
			return err
		}
		if err := has(Key{Item, c.PoseDecision.Item}); err != nil {
			return err
		}

		return checkRepeated(c.PoseDecision, load)
	case *commandv1.Command_AmendProposal:
		return checkTakenUp(a, c.AmendProposal.TakesUp, load)
	case *commandv1.Command_CorrectDecision:
		for _, step := range c.CorrectDecision.Steps {
			if pose := step.GetPoseDecision(); pose != nil {
				return has(Key{Item, pose.Item})
			}
		}
	}

	return nil
}

// checkTypist refuses changes to a contribution's text by the person who typed it for the speaker, once the minutes are
// approved. The speaker can still change it.
func checkTypist(a *Aggregate, c *commandv1.WordContribution, load Load) error {
	if c.EnteredBy == "" || c.EnteredBy == c.By || c.Text.GetSealed() == nil {
		return nil
	}

	in, err := load(Key{Session, c.Session})
	if err != nil {
		return err
	}

	if len(in.Session.Approvals) > 0 && slices.ContainsFunc(a.Item.In(c.Session), func(x item.Contribution) bool { return x.Number == c.Number && x.Text != nil }) {
		return decider.Refuse("item/minutes-approved")
	}

	return nil
}

// checkTakenUp refuses an amendment that refers to a contribution
// which does not exist for the decision's item in its session.
func checkTakenUp(a *Aggregate, number uint32, load Load) error {
	if number == 0 || a.Decision.Item == "" {
		return nil
	}

	x, err := load(Key{Item, a.Decision.Item})
	if err != nil {
		return err
	}

	_, in, _ := decision.Split(a.ID)
	if !slices.ContainsFunc(x.Item.In(in), func(c item.Contribution) bool { return c.Number == number }) {
		return decider.Refuse("decision/takes-up-nothing", "number", strconv.FormatUint(uint64(number), 10))
	}

	return nil
}

func each(ids []string, check func(string) error) error {
	for _, id := range ids {
		if err := check(id); err != nil {
			return err
		}
	}
	return nil
}
