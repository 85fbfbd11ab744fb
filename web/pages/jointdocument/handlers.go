package jointdocument

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// These are the first letters of the ids of new joint documents, agenda items and sessions (meetings).
const documentIDPrefix, itemIDPrefix, sessionIDPrefix = "t", "i", "s"

func loadGroup(r *site.Request, id string) (*apiv1.InitiativeView, error) {
	request := site.RecentRequest(r.Workspace(), id)
	request.AtLeastSequence = r.MinSequence()
	return rpc.GetInitiative.Call(r.Context(), r.API, request)
}

// loadDocument loads the draft, unless the caller has set request.Version. It sets the workspace, document id and
// minimum sequence of request itself.
func loadDocument(
	r *site.Request, request *apiv1.ListJointDocumentsRequest,
) (*apiv1.JointDocumentView, *apiv1.InitiativeView, error) {
	request.Workspace, request.Jointdocument = r.Workspace(), r.PathValue("jointdocument")
	request.AtLeastSequence = r.MinSequence()
	list, err := rpc.ListJointDocuments.Call(r.Context(), r.API, request)
	if err != nil {
		return nil, nil, err
	}

	group, err := loadGroup(r, request.Jointdocument) // a document's id starts with its group's id
	return list.Documents[0], group, err
}

func passageNumberFromURL(r *site.Request) uint32 {
	number, _ := strconv.ParseUint(r.PathValue("passage"), 10, 32)
	return uint32(number)
}

// newID returns the full id, "initiative:prefix…", for an object that a form creates. A retry of the same form gives
// the same id. idInInitiative is the id of the initiative (group), or of any object in it.
func newID(idInInitiative, prefix string, form forms.Submission) string {
	initiative, _, _ := strings.Cut(idInInitiative, ":")
	commandID, _ := form.ID()
	return initiative + ":" + site.NewID(prefix, commandID)
}

func loadListFormPage(r *site.Request, caller forms.Viewer) (site.FormPage, error) {
	groupID := r.PathValue("initiative")
	list, err := rpc.ListJointDocuments.Call(r.Context(), r.API, &apiv1.ListJointDocumentsRequest{
		Workspace: r.Workspace(), Initiative: groupID, AtLeastSequence: r.MinSequence(),
	})
	if err != nil {
		return site.FormPage{}, err
	}

	group, err := loadGroup(r, groupID)
	if err != nil {
		return site.FormPage{}, err
	}

	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page { return listPage(r.Locale(), viewer, group, list.Documents) },
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actionCreateDocument {
				return nil
			}
			return &commandv1.CreateJointDocument{
				Workspace: caller.Workspace, Jointdocument: newID(groupID, documentIDPrefix, form),
				Title: rpc.ClearText(usertext.Line(form.Text)),
			}
		},
	}, nil
}

func proposeItem(r *site.Request, caller forms.Viewer, itemID, title, path string, send site.SendCommand) error {
	err := send(&commandv1.ProposeItem{
		Workspace: caller.Workspace, Item: itemID, Title: rpc.ClearText(title), ProposedBy: caller.Proposer(""),
		Purpose: eventv1.ItemPurpose_ITEM_PURPOSE_DECIDE,
	})
	if err != nil {
		return err
	}

	return send(&commandv1.LinkAttachment{
		Workspace: caller.Workspace, Item: itemID, Title: rpc.ClearText(title),
		Url: rpc.ClearText(r.AccessContext().Base + path),
		By:  caller.Me,
	})
}

func loadDraftFormPage(r *site.Request, caller forms.Viewer) (site.FormPage, error) {
	draft, group, err := loadDocument(r, &apiv1.ListJointDocumentsRequest{})
	if err != nil {
		return site.FormPage{}, err
	}

	workspace, undecided := caller.Workspace, undecidedPassages(draft)
	agendaCommand := func(form forms.Submission, passage uint32) proto.Message {
		return &commandv1.TablePassage{
			Workspace: workspace, Jointdocument: draft.Id, Passage: passage, Item: newID(draft.Id, itemIDPrefix, form),
			By: caller.Me,
		}
	}

	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page { return draftPage(r.Locale(), viewer, group, draft) },
		Before: func(form forms.Submission, send site.SendCommand) error {
			if form.Act != actionPutOnAgenda {
				return nil
			}

			itemID := newID(draft.Id, itemIDPrefix, form)
			if err := proposeItem(r, caller, itemID, draft.Title, draftPath(workspace, draft.Id), send); err != nil {
				return err
			}
			for _, passage := range undecided[1:] { // Command below returns the command for the first passage
				if err := send(agendaCommand(form, passage)); err != nil {
					return err
				}
			}
			return nil
		},
		Command: func(form forms.Submission) proto.Message {
			switch {
			case form.Act == actionAddPassage:
				return &commandv1.WritePassage{
					Workspace: workspace, Jointdocument: draft.Id, Text: rpc.ClearText(form.Text), By: caller.Me,
				}
			case form.Act == actionPutOnAgenda && len(undecided) > 0:
				return agendaCommand(form, undecided[0])
			case form.Act == actionPublishVersion:
				// The form submits numbers such as "12 3 5": the draft's revision, and then the rejected passages to
				// publish as dissenting views.
				revisionDigits, dissentNumbers, _ := strings.Cut(form.Subject, " ")
				revision, _ := strconv.ParseUint(revisionDigits, 10, 32)
				return &commandv1.PublishVersion{
					Workspace: workspace, Jointdocument: draft.Id, Change: uint32(revision), Dissent: parseNumbers(dissentNumbers),
				}
			}
			return nil
		},
	}, nil
}

func loadPassageFormPage(r *site.Request, caller forms.Viewer) (site.FormPage, error) {
	draft, group, err := loadDocument(r, &apiv1.ListJointDocumentsRequest{})
	if err != nil {
		return site.FormPage{}, err
	}

	number, draftURL := passageNumberFromURL(r), draftPath(caller.Workspace, draft.Id)

	return site.FormPage{
		Next: draftURL,
		Page: func(viewer forms.Viewer) forms.Page { return passagePage(r.Locale(), viewer, group, draft, number) },
		Check: func(form forms.Submission) string { // saving an unchanged text would reopen a decided passage
			unchanged := slices.ContainsFunc(draft.Passages, func(passage *apiv1.PassageView) bool {
				return passage.Passage == number && len(passage.Texts) == 1 && passage.Texts[0].Text == form.Text
			})
			if form.Act == actionEditPassage && unchanged {
				return r.Say("page/text-as-before")
			}
			return ""
		},
		Before: func(form forms.Submission, send site.SendCommand) error {
			i := slices.IndexFunc(draft.Passages, func(passage *apiv1.PassageView) bool { return passage.Passage == number })
			if form.Act != actionRaiseObjection {
				return nil
			}
			if i < 0 {
				return decider.Refuse("jointdocument/passage-unknown")
			}

			// An objection needs an agenda item, on which the group will discuss the passage.
			title := draft.Title + ": " + strings.ToLower(r.Say("page/text-passage", "n", draft.Passages[i].ShownNumber))
			passageURL := draftURL + "#p" + r.PathValue("passage")
			return proposeItem(r, caller, newID(draft.Id, itemIDPrefix, form), title, passageURL, send)
		},
		Command: func(form forms.Submission) proto.Message { return passageCommand(caller, draft.Id, number, form) },
	}, nil
}

// passageCommand converts a form from passagePage into its command, or returns nil for an unknown action. id identifies
// the joint document. form.Subject is a hidden field whose meaning depends on the action.
func passageCommand(caller forms.Viewer, id string, passage uint32, form forms.Submission) proto.Message {
	workspace, text := caller.Workspace, rpc.ClearText(form.Text)

	switch form.Act {
	case actionEditPassage:
		return &commandv1.WritePassage{
			Workspace: workspace, Jointdocument: id, Text: text, By: caller.Me, Passage: passage,
			Replaces: parseNumbers(form.Subject), // the revisions that the user saw
		}
	case actionInsertPassage:
		return &commandv1.WritePassage{Workspace: workspace, Jointdocument: id, Text: text, By: caller.Me, After: passage}
	case actionMovePassage:
		predecessor, _ := strconv.ParseUint(form.Subject, 10, 32)
		return &commandv1.MovePassage{
			Workspace: workspace, Jointdocument: id, Passage: passage, After: uint32(predecessor), By: caller.Me,
		}
	case actionRemovePassage:
		return &commandv1.RemovePassage{ // Texts are the revisions that the user saw
			Workspace: workspace, Jointdocument: id, Passage: passage, Texts: parseNumbers(form.Subject), By: caller.Me,
		}
	case actionRaiseObjection:
		return &commandv1.TablePassage{
			Workspace: workspace, Jointdocument: id, Passage: passage, Item: newID(id, itemIDPrefix, form), By: caller.Me,
			Objection: text,
		}
	case actionWithdrawObjection:
		return &commandv1.WithdrawItem{Workspace: workspace, Item: form.Subject}
	}

	return nil
}

func loadHistoryFormPage(r *site.Request, caller forms.Viewer) (site.FormPage, error) {
	passageNumber := passageNumberFromURL(r)
	draft, group, err := loadDocument(r, &apiv1.ListJointDocumentsRequest{HistoryOf: passageNumber})
	if err != nil {
		return site.FormPage{}, err
	}
	if len(draft.History) == 0 {
		return site.FormPage{}, decider.Refuse("jointdocument/passage-unknown")
	}

	return site.FormPage{
		Next: draftPath(caller.Workspace, draft.Id),
		Page: func(viewer forms.Viewer) forms.Page {
			return historyPage(r.Locale(), viewer, group, draft, passageNumber)
		},
		Command: func(form forms.Submission) proto.Message {
			revisionNumbers := parseNumbers(form.Subject)
			if form.Act != actionRestoreRevision || len(revisionNumbers) == 0 {
				return nil
			}
			// The form lists the old revision to bring back, and then the current revisions that it overwrites.
			oldRevision, currentRevisions := revisionNumbers[0], revisionNumbers[1:]
			i := slices.IndexFunc(draft.History, func(revision *apiv1.PassageRevision) bool {
				return revision.Text.GetNumber() == oldRevision
			})
			if i < 0 {
				return nil
			}

			return &commandv1.WritePassage{
				Workspace: caller.Workspace, Jointdocument: draft.Id, Passage: passageNumber, By: caller.Me,
				Text: rpc.ClearText(draft.History[i].Text.Text), Replaces: currentRevisions,
			}
		},
	}, nil
}

func downloadAs(extension string) site.Handler {
	return func(r *site.Request) error {
		version, err := strconv.ParseUint(cmp.Or(r.URL.Query().Get("version"), "0"), 10, 32)
		if err != nil {
			return decider.Refuse("jointdocument/version-unknown")
		}
		document, group, err := loadDocument(r, &apiv1.ListJointDocumentsRequest{Version: uint32(version)})
		if err != nil {
			return err
		}

		// An outsider's view of the group has no names at all, but the file says which organisations endorse it.
		asCaller := *r
		asCaller.ReadAs(audience.ForCaller)
		ownView, err := loadGroup(&asCaller, document.Id)
		if err != nil {
			return err
		}
		group.Participants = ownView.Participants

		fileName := document.Id
		if version > 0 {
			fileName += "-" + doc.Itoa(version)
		}

		return r.DownloadDocument(fileName, extension, exportDocument(r.Locale(), group, document))
	}
}

// endorsementsByAction maps a form action to the answer that it records for an organisation: yes, no or withdrawn.
var endorsementsByAction = map[string]eventv1.Endorsement{
	actionEndorse: eventv1.Endorsement_ENDORSEMENT_YES, actionDeclineToEndorse: eventv1.Endorsement_ENDORSEMENT_NO,
	actionUndoEndorsement: eventv1.Endorsement_ENDORSEMENT_WITHDRAWN,
}

func loadVersionFormPage(r *site.Request, caller forms.Viewer) (site.FormPage, error) {
	version, err := strconv.ParseUint(r.PathValue("version"), 10, 32)
	if err != nil || version == 0 {
		return site.FormPage{}, decider.Refuse("jointdocument/version-unknown")
	}
	since, _ := strconv.ParseUint(r.URL.Query().Get("since"), 10, 32)

	document, group, err := loadDocument(r, &apiv1.ListJointDocumentsRequest{Version: uint32(version), Since: uint32(since)})
	if err != nil {
		return site.FormPage{}, err
	}

	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page {
			return versionPage(r.Locale(), viewer, group, document, r.AccessContext().Base, uint32(since))
		},
		Command: func(form forms.Submission) proto.Message {
			endorsement, ok := endorsementsByAction[form.Act]
			if !ok {
				return nil
			}
			return &commandv1.StateEndorsement{
				Workspace: caller.Workspace, Jointdocument: document.Id, Version: document.Version, Organisation: form.Subject,
				Endorsement: endorsement, By: caller.Me,
			}
		},
	}, nil
}

func loadOrganisationFormPage(r *site.Request, caller forms.Viewer) (site.FormPage, error) {
	groupID := r.PathValue("initiative")
	group, err := loadGroup(r, groupID)
	if err != nil {
		return site.FormPage{}, err
	}
	// The callbacks below share this command. When an organisation is added, Before runs first: it creates the
	// organisation and stores the new id here.
	delegation := &commandv1.SetDelegation{Workspace: caller.Workspace, Initiative: groupID}

	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page {
			return organisationsPage(r.Locale(), viewer, group, r.URL.Query().Get("of"))
		},
		Check: func(form forms.Submission) string {
			_, isNumber := r.Locale().ParseNumber(form.Text)
			if form.Act == actionSetDelegateLimit && form.Text != "" && !isNumber {
				return r.Say("page/text-seats-lacks")
			}
			return ""
		},
		Before: func(form forms.Submission, send site.SendCommand) error {
			if form.Act != actionAddOrganisation {
				return nil
			}

			orgName := usertext.Line(form.Text)
			enrolment := &commandv1.Enrolment{
				Ref: rpc.ClearText(orgName), Name: rpc.ClearText(orgName), Constituency: "association", Body: "association",
			}
			err := send(&commandv1.EnrolParticipants{
				Workspace: caller.Workspace, Initiative: groupID, Enrolments: []*commandv1.Enrolment{enrolment},
			})
			delegation.Organisation = enrolment.Participant // send has filled in the new id

			return err
		},
		Command: func(form forms.Submission) proto.Message {
			return changeDelegation(r.Locale(), delegation, group, form)
		},
	}, nil
}

func changeDelegation(
	loc doc.Locale, command *commandv1.SetDelegation, group *apiv1.InitiativeView, form forms.Submission,
) proto.Message {
	if form.Act == actionAddOrganisation {
		return command
	}

	organisationID, personID, _ := strings.Cut(form.Subject, " ")
	command.Organisation = organisationID
	for _, participant := range group.Participants {
		if participant.Participant == organisationID { // start from the current limit (Seats) and delegates
			delegation := participant.GetDelegation()
			command.Seats, command.Delegates = delegation.GetSeats(), slices.Clone(delegation.GetDelegates())
		}
	}

	switch form.Act {
	case actionAddDelegate:
		command.Delegates = append(command.Delegates, personID)
	case actionRemoveDelegate:
		command.Delegates = slices.DeleteFunc(command.Delegates, func(delegate string) bool { return delegate == personID })
	case actionSetDelegateLimit:
		command.Seats, _ = loc.ParseNumber(form.Text) // an empty field removes the limit
	default:
		return nil
	}

	return command
}

func loadWorkingGroupsFormPage(r *site.Request, caller forms.Viewer) (site.FormPage, error) {
	plenary, err := site.LoadSession(r)
	if err != nil {
		return site.FormPage{}, err
	}
	workspace, plenaryID := caller.Workspace, plenary.Session.Id

	initiative, err := loadGroup(r, plenaryID)
	if err != nil {
		return site.FormPage{}, err
	}
	list, err := rpc.ListWorkingGroups.Call(r.Context(), r.API, &apiv1.ListWorkingGroupsRequest{
		Workspace: workspace, Session: plenaryID, AtLeastSequence: r.MinSequence(),
	})
	if err != nil {
		return site.FormPage{}, err
	}

	// The working groups report to the plenary under its current agenda item, or else under its first item.
	reportItem := plenary.CurrentItem
	if reportItem == "" && len(plenary.Items) > 0 {
		reportItem = plenary.Items[0].Id
	}

	return site.FormPage{
		Page: func(viewer forms.Viewer) forms.Page {
			return workingGroupsPage(r.Locale(), viewer, initiative, plenary.Session, list.Groups, reportItem)
		},
		Command: func(form forms.Submission) proto.Message {
			switch form.Act {
			case actionAddGroup:
				return &commandv1.PrepareSession{
					Workspace: workspace, Session: newID(plenaryID, sessionIDPrefix, form), PartOf: plenaryID,
					Title: rpc.ClearText(usertext.Line(form.Text)), Kind: eventv1.SessionKind_SESSION_KIND_WORKING_GROUP,
					StartsAt: plenary.Session.StartsAt,
				}
			case actionAssignGroups:
				assignment := &commandv1.AssignWorkingGroups{Workspace: workspace, Session: plenaryID}
				for _, workingGroup := range list.Groups {
					assignment.Groups = append(assignment.Groups, workingGroup.Session.Id)
				}
				return assignment
			case actionChooseGroup:
				return &commandv1.ChooseWorkingGroup{
					Workspace: workspace, Session: plenaryID, Participant: caller.Me, Group: form.Subject,
				}
			case actionReport:
				groupReport := &commandv1.Contribution{
					By: caller.Me, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_REPORT, Text: rpc.ClearText(form.Text),
					ReportsOn: form.Subject,
				}
				return &commandv1.RecordContributions{
					Workspace: workspace, Item: reportItem, Session: plenaryID, Contributions: []*commandv1.Contribution{groupReport},
				}
			}
			return nil
		},
	}, nil
}
