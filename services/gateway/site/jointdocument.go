package site

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// Joint documents (docs/rules/joint-documents.md), all without JavaScript:
//
//	/w/{workspace}/i/{initiative}/texts                 the documents of a group
//	/w/{workspace}/i/{initiative}/organisations         the organisations and their delegates
//	/w/{workspace}/t/{jointdocument}                    the draft
//	/w/{workspace}/t/{jointdocument}/passages/{passage} a passage of the draft, to change or dispute it
//	/w/{workspace}/t/{jointdocument}/{version}          a published version; ?since= compares it with an earlier one

// textGroup returns the group of a page, with its people.
func (st *Site) textGroup(r *http.Request, initiative string) (*apiv1.InitiativeView, error) {
	req := &apiv1.GetInitiativeRequest{
		Workspace: r.PathValue("workspace"), Initiative: initiative, AtLeastSequence: minimumSequence(r),
	}
	return rpc.GetInitiative.Call(r.Context(), st.API, req)
}

func (st *Site) listTexts(
	r *http.Request, req *apiv1.ListJointDocumentsRequest,
) ([]*apiv1.JointDocumentView, error) {
	req.Workspace, req.AtLeastSequence = r.PathValue("workspace"), minimumSequence(r)
	all, err := rpc.ListJointDocuments.Call(r.Context(), st.API, req)
	return all.GetDocuments(), err
}

// text returns the joint document of an address, and its group.
func (st *Site) text(r *http.Request, version, since uint32) (
	*apiv1.JointDocumentView, *apiv1.InitiativeView, error,
) {
	id := r.PathValue("jointdocument")
	all, err := st.listTexts(r, &apiv1.ListJointDocumentsRequest{Jointdocument: id, Version: version, Since: since})
	if err != nil {
		return nil, nil, err
	}

	initiative, _, _ := strings.Cut(id, ":")
	group, err := st.textGroup(r, initiative)
	return all[0], group, err
}

// newID returns a random id of an aggregate in an initiative, from the id of the command that creates it.
func newID(initiative, prefix, command string) string {
	return initiative + ":" + prefix + "-" + strings.ReplaceAll(command, "-", "")[22:]
}

// TextListForms lists the joint documents of a group, and lets facilitators begin one.
func TextListForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	initiative := r.PathValue("initiative")
	all, err := st.listTexts(r, &apiv1.ListJointDocumentsRequest{Initiative: initiative})
	if err != nil {
		return formPage{}, err
	}

	group, err := st.textGroup(r, initiative)
	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.TextList(lang, in, group, all) },
		command: func(f pages.SubmittedForm) proto.Message {
			id, whole := f.ID()
			if f.Do != pages.DoBeginText || !whole {
				return nil
			}
			return &commandv1.CreateJointDocument{
				Workspace: in.Workspace, Jointdocument: newID(initiative, "t", id), Title: rpc.ClearText(typed.Line(f.Text)),
			}
		},
	}, err
}

// textItem returns the id of the agenda item that a form creates.
func textItem(d *apiv1.JointDocumentView, f pages.SubmittedForm) string {
	id, _ := f.ID()
	initiative, _, _ := strings.Cut(d.Id, ":")
	return newID(initiative, "i", id)
}

// proposeText proposes an agenda item about a joint document, with a link to the text.
func proposeText(
	r *http.Request, in pages.FormReader, d *apiv1.JointDocumentView, f pages.SubmittedForm, title, anchor string,
	send sendCommand,
) error {
	address := access.FromContext(r.Context()).Base + pages.TextAddress(in.Workspace, d.Id, 0) + anchor
	err := send(&commandv1.ProposeItem{
		Workspace: in.Workspace, Item: textItem(d, f), Title: rpc.ClearText(title), ProposedBy: in.Me,
		Purpose: eventv1.ItemPurpose_ITEM_PURPOSE_DECIDE,
	})
	if err != nil {
		return err
	}

	return send(&commandv1.LinkAttachment{
		Workspace: in.Workspace, Item: textItem(d, f), Title: rpc.ClearText(title), Url: rpc.ClearText(address), By: in.Me,
	})
}

// TextDraftForms shows a draft, and offers to add a passage, to bring the text to a meeting and to publish a version.
func TextDraftForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	d, group, err := st.text(r, 0, 0)
	table := func(f pages.SubmittedForm) (all []*commandv1.TablePassage) {
		for _, p := range pages.Undecided(d) {
			all = append(all, &commandv1.TablePassage{
				Workspace: in.Workspace, Jointdocument: d.Id, Passage: p, Item: textItem(d, f), By: in.Me,
			})
		}
		return all
	}

	return formPage{
		first: func(_ string, f pages.SubmittedForm, send sendCommand) error {
			if f.Do != pages.DoTableText {
				return nil
			}
			err := proposeText(r, in, d, f, d.Title, "", send)
			for i, c := range table(f) {
				if err == nil && i > 0 { // the first one is the command of the form
					err = send(c)
				}
			}
			return err
		},
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.TextDraft(lang, in, group, d) },
		command: func(f pages.SubmittedForm) proto.Message {
			switch f.Do {
			case pages.DoAddPassage:
				return &commandv1.WritePassage{
					Workspace: in.Workspace, Jointdocument: d.Id, Text: rpc.ClearText(f.Text), By: in.Me,
				}
			case pages.DoTableText:
				if all := table(f); len(all) > 0 {
					return all[0]
				}
			case pages.DoPublishText:
				change, _ := strconv.ParseUint(f.Who, 10, 32)
				return &commandv1.PublishVersion{
					Workspace: in.Workspace, Jointdocument: d.Id, Change: uint32(change),
				}
			}

			return nil
		},
	}, err
}

// PassageForms shows a passage of the draft, and offers to change, dispute or remove it.
func PassageForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	d, group, err := st.text(r, 0, 0)
	if err != nil {
		return formPage{}, err
	}

	number, _ := strconv.ParseUint(r.PathValue("passage"), 10, 32)
	passage, now := uint32(number), &apiv1.PassageView{}
	for _, p := range d.Passages {
		if p.Passage == passage {
			now = p
		}
	}

	write := func(f pages.SubmittedForm) *commandv1.WritePassage {
		return &commandv1.WritePassage{
			Workspace: in.Workspace, Jointdocument: d.Id, Text: rpc.ClearText(f.Text), By: in.Me,
		}
	}

	draft := pages.TextAddress(in.Workspace, d.Id, 0)
	return formPage{
		next: draft,
		page: func(lang string, in pages.FormReader) pages.FormPage {
			return pages.TextPassage(lang, in, group, d, passage)
		},
		problem: func(lang string, f pages.SubmittedForm) string { // the same text again would open what the group decided
			same := func(text *apiv1.PassageText) bool { return text.Text == f.Text }
			if f.Do == pages.DoWritePassage && len(now.Texts) == 1 && slices.ContainsFunc(now.Texts, same) {
				return pages.Say(lang, "page/text-as-before")
			}
			return ""
		},
		first: func(lang string, f pages.SubmittedForm, send sendCommand) error {
			if f.Do != pages.DoDispute {
				return nil
			}
			return proposeText(r, in, d, f, pages.PassageTitle(lang, d.Title, f.Who), "#p"+r.PathValue("passage"), send)
		},
		command: func(f pages.SubmittedForm) proto.Message {
			switch f.Do {
			case pages.DoWritePassage:
				c := write(f)
				c.Passage, c.Replaces = passage, pages.ParseTexts(f.Who)
				return c
			case pages.DoInsertPassage:
				c := write(f)
				c.After = passage
				return c
			case pages.DoRemovePassage:
				return &commandv1.RemovePassage{
					Workspace: in.Workspace, Jointdocument: d.Id, Passage: passage, Texts: pages.ParseTexts(f.Who), By: in.Me,
				}
			case pages.DoDispute:
				return &commandv1.TablePassage{
					Workspace: in.Workspace, Jointdocument: d.Id, Passage: passage, Item: textItem(d, f), By: in.Me,
					Objection: rpc.ClearText(f.Text),
				}
			case pages.DoEndDispute:
				return &commandv1.WithdrawItem{Workspace: in.Workspace, Item: f.Who}
			}

			return nil
		},
	}, nil
}

// endorsements are the answers of the forms.
var endorsements = map[string]eventv1.Endorsement{
	pages.DoEndorse: eventv1.Endorsement_ENDORSEMENT_YES, pages.DoNotEndorse: eventv1.Endorsement_ENDORSEMENT_NO,
	pages.DoTakeAnswerBack: eventv1.Endorsement_ENDORSEMENT_WITHDRAWN,
}

// TextVersionForms shows a published version, and lets delegates answer for their organisation.
func TextVersionForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	version, err := strconv.ParseUint(r.PathValue("version"), 10, 32)
	if err != nil || version == 0 {
		return formPage{}, decider.Refuse("jointdocument/version-unknown")
	}

	before, _ := strconv.ParseUint(r.URL.Query().Get("since"), 10, 32)
	since := uint32(before)
	d, group, err := st.text(r, uint32(version), since)

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage {
			return pages.TextVersion(lang, in, group, d, access.FromContext(r.Context()).Base, since)
		},
		command: func(f pages.SubmittedForm) proto.Message {
			answer, known := endorsements[f.Do]
			if !known {
				return nil
			}
			return &commandv1.StateEndorsement{
				Workspace: in.Workspace, Jointdocument: d.Id, Version: d.Version, Organisation: f.Who, Endorsement: answer,
				By: in.Me,
			}
		},
	}, err
}

// OrganisationForms shows the organisations of a group, and lets facilitators change who represents them.
func OrganisationForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	initiative := r.PathValue("initiative")
	group, err := st.textGroup(r, initiative)
	begun := &commandv1.SetDelegation{Workspace: in.Workspace, Initiative: initiative}

	set := func(organisation string, change func(delegates []string) []string) *commandv1.SetDelegation {
		c := &commandv1.SetDelegation{Workspace: in.Workspace, Initiative: initiative, Organisation: organisation}
		for _, p := range group.Participants {
			if p.Participant == organisation {
				c.Seats, c.Delegates = p.GetDelegation().GetSeats(), slices.Clone(p.GetDelegation().GetDelegates())
			}
		}
		c.Delegates = change(c.Delegates)
		return c
	}

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage {
			return pages.Organisations(lang, in, group, r.URL.Query().Get("of"))
		},
		problem: func(lang string, f pages.SubmittedForm) string {
			if _, whole := pages.ParseNumber(f.Text); f.Do == pages.DoSetSeats && f.Text != "" && !whole {
				return pages.Say(lang, "page/text-seats-lacks")
			}
			return ""
		},
		first: func(_ string, f pages.SubmittedForm, send sendCommand) error {
			if f.Do != pages.DoAddBody {
				return nil
			}

			name := typed.Line(f.Text)
			added := &commandv1.Enrolment{
				Ref: rpc.ClearText(name), Name: rpc.ClearText(name), Constituency: "association", Body: "association",
			}
			err := send(&commandv1.EnrolParticipants{
				Workspace: in.Workspace, Initiative: initiative, Enrolments: []*commandv1.Enrolment{added},
			})
			begun.Organisation = added.Participant // the gateway assigned it

			return err
		},
		command: func(f pages.SubmittedForm) proto.Message {
			organisation, person, _ := strings.Cut(f.Who, " ")
			switch f.Do {
			case pages.DoAddBody:
				return begun
			case pages.DoSendDelegate:
				return set(organisation, func(delegates []string) []string {
					return append(delegates, person)
				})
			case pages.DoRecallDelegate:
				return set(organisation, func(delegates []string) []string {
					return slices.DeleteFunc(delegates, func(who string) bool { return who == person })
				})
			case pages.DoSetSeats:
				c := set(f.Who, func(delegates []string) []string { return delegates })
				c.Seats, _ = pages.ParseNumber(f.Text) // an empty field removes the limit
				return c
			}

			return nil
		},
	}, err
}
