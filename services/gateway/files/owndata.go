package files

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/internal/owndata"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// This file exports all data about a person (GDPR, articles 15 and 20). Only that person gets it, not even the
// operator.

// maxEmbeddedDocumentBytes limits the total size of the photos and PDFs in a person's data export. Further documents
// are only listed, and remain available on the pages of their sessions.
const maxEmbeddedDocumentBytes = 32 << 20

// OwnData returns the handler that serves all data about the signed-in person as a download: as HTML if asHTML is set,
// and otherwise as JSON.
func (fl *Files) OwnData(asHTML bool) reply.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		reqCtx := access.FromContext(r.Context())
		if reqCtx.Account == "" {
			return decider.Refuse("account/signed-out")
		}
		// On a shared device, another user may have signed in since the download link was rendered.
		if err := reqCtx.CheckPageAccount(r.URL.Query().Get(access.FieldPerson)); err != nil {
			return err
		}

		data, err := fl.collectOwnData(r.Context(), reqCtx, asHTML)
		if err != nil {
			return err
		}

		var content bytes.Buffer
		contentType, extension := "application/json", "json"
		if asHTML {
			contentType, extension = "text/html; charset=utf-8", "html"
			err = data.HTML(&content, fl.language(r))
		} else {
			err = writeOwnData(&content, data)
		}
		if err != nil {
			return fmt.Errorf("write export of the account's personal data: %w", err)
		}

		reply.SetAttachment(w, "tavolo", extension)
		w.Header().Set("Cache-Control", "no-store")
		reply.WriteBytes(w, http.StatusOK, contentType, content.Bytes())

		return nil
	}
}

func (fl *Files) collectOwnData(
	ctx context.Context, reqCtx *access.RequestContext, withRoles bool,
) (*owndata.Data, error) {
	account, err := rpc.GetMe.Call(ctx, fl.API, &apiv1.GetMeRequest{})
	if err != nil {
		return nil, err
	}

	if account.Shared { // on a shared device, People lists other users, who do not belong in the export
		account.People = nil
	}

	devices, err := rpc.ListDevices.Call(ctx, fl.API, &apiv1.ListDevicesRequest{})
	if err != nil {
		return nil, err
	}

	notifications, err := fl.API.CallPeople(ctx, peoplecall.News,
		&peoplev1.NewsRequest{Account: reqCtx.Account, Whole: true}) // Whole: do not mask email addresses
	if err != nil {
		return nil, err
	}

	drafts, err := fl.API.CallPeople(ctx, peoplecall.QuestionnaireDrafts,
		&peoplev1.QuestionnaireDraftsRequest{Account: reqCtx.Account})
	if err != nil {
		return nil, err
	}

	data := &owndata.Data{
		MadeAt: fl.Now(), Account: account, Devices: devices.Devices,
		NotificationChannels: notifications.Ways,
	}
	for _, draft := range drafts.Drafts {
		fields, err := url.ParseQuery(draft.Form)
		if err != nil {
			return nil, fmt.Errorf("parse draft of a questionnaire: %w", err)
		}
		data.Drafts = append(data.Drafts, owndata.Draft{SavedAt: draft.SavedAt.AsTime(), Fields: fields})
	}

	remainingBytes := maxEmbeddedDocumentBytes
	for _, membership := range slices.Concat(account.Memberships, account.FormerMemberships) {
		if membership.Participant == "" {
			continue
		}

		groupData, err := fl.collectSeats(ctx, membership, &remainingBytes)
		if err == nil && withRoles && !membership.SecretsWithheld {
			groupData.Roles, err = fl.collectRoles(ctx, membership, groupData.Events.Entries)
		}
		if err != nil {
			return nil, err
		}
		data.Groups = append(data.Groups, groupData)
	}

	if account.Admitted != nil {
		data.WithholdSecrets()
	}
	return data, nil
}

// collectSeats returns the data of all of a person's merged seats. Of a seat whose secrets this account may not read
// (docs/rules/admissions.md), it returns what the whole group sees.
func (fl *Files) collectSeats(ctx context.Context, membership *apiv1.Membership, remainingBytes *int) (owndata.GroupData, error) {
	group, err := rpc.GetInitiative.Unredacted(audience.ForProgram(ctx), fl.API, &apiv1.GetInitiativeRequest{
		Workspace: membership.Workspace, Initiative: membership.Initiative, WithoutLists: true, Recent: true,
	})
	if err != nil {
		return owndata.GroupData{}, err
	}

	own := cmp.Or(membership.Second, membership.Participant)
	data, err := fl.collectGroupData(ctx, membership, own, remainingBytes)
	for _, seat := range access.SeatsOf(group, membership.Participant) {
		if seat == own || err != nil {
			continue
		}

		var other owndata.GroupData
		if other, err = fl.collectGroupData(ctx, membership, seat, remainingBytes); err == nil {
			// An erasure also removes the other account, and with it the record that it never agreed.
			isErased := slices.ContainsFunc(group.Participants, func(row *apiv1.ParticipantView) bool {
				return row.Participant == seat && row.Forgotten
			})
			if isErased || membership.SecretsWithheld || seat != membership.Participant && (membership.SecondWithheld || membership.Second != "") {
				other.WithholdSecrets()
			}
			data.Append(other)
		}
	}
	return data, err
}

// collectRoles returns a person's roles in each year since her first entry.
func (fl *Files) collectRoles(
	ctx context.Context, membership *apiv1.Membership, entries []*apiv1.OfOneEntry,
) (tables []*apiv1.MarkTable, err error) {
	thisYear := fl.Now().In(italy.Zone).Year()
	firstYear := thisYear
	for _, entry := range entries {
		if entry.At != nil {
			firstYear = min(firstYear, entry.At.AsTime().In(italy.Zone).Year())
		}
	}

	ctx = audience.ForMembers(ctx, audience.Group{Workspace: membership.Workspace, Initiative: membership.Initiative})
	for year := firstYear; year <= thisYear; year++ {
		own, err := rpc.GetOwnYear.Unredacted(audience.In(ctx, audience.OwnData), fl.API, &apiv1.GetOwnYearRequest{
			Workspace: membership.Workspace, Initiative: membership.Initiative, Participant: membership.Participant,
			Year: uint32(year),
		})
		if err != nil {
			return nil, err
		}
		tables = append(tables, own.Table)
	}
	return tables, nil
}

// collectGroupData embeds the documents that the person uploaded as long as they fit into *remainingBytes, and
// subtracts their size from it.
func (fl *Files) collectGroupData(
	ctx context.Context, membership *apiv1.Membership, seat string, remainingBytes *int,
) (groupData owndata.GroupData, err error) {
	workspace := membership.Workspace
	groupData = owndata.GroupData{
		Workspace: workspace, Initiative: membership.Initiative, Files: map[int]owndata.File{},
	}
	ctx = audience.ForMembers(ctx, audience.Group{Workspace: workspace, Initiative: membership.Initiative})
	groupData.Events, err = rpc.PersonalRecord.Unredacted(audience.In(ctx, audience.OwnData), fl.API, &apiv1.OfOneRequest{
		Workspace: workspace, Initiative: membership.Initiative, Participant: seat,
	})
	if err != nil || fl.Documents == nil {
		return groupData, err
	}

	for i, entry := range groupData.Events.Entries {
		if entry.Event != "document_added" {
			continue
		}
		added := &eventv1.DocumentAdded{}
		eventJSON, sessionID := entry.Facts, entry.Id
		if err := protojson.Unmarshal([]byte(eventJSON), added); err != nil || added.By != seat {
			continue
		}

		document, err := fl.queryStoredFiles(ctx, workspace, sessionID, added.Number)
		if err != nil {
			return groupData, err
		}
		if document.File == "" {
			continue
		}

		file := owndata.File{Type: documentTypes[document.Kind].contentType}
		if int(added.Bytes) <= *remainingBytes {
			if file.Content, err = fl.Documents.Get(workspace, sessionID, document.File, document.Key); err != nil {
				return groupData, err
			}
			*remainingBytes -= len(file.Content)
		}
		groupData.Files[i] = file
	}

	return groupData, nil
}

func writeOwnData(content *bytes.Buffer, data *owndata.Data) error {
	var encodeErr error
	encode := func(message proto.Message) json.RawMessage {
		encoded, err := protojson.Marshal(message)
		if err != nil {
			encodeErr = err
		}
		return encoded
	}

	type file struct {
		Entry   int    `json:"entry"` // index in entries
		Type    string `json:"type"`
		Content []byte `json:"content,omitempty"`
	}
	type groupJSON struct {
		Workspace  string            `json:"workspace"`
		Initiative string            `json:"initiative"`
		Title      string            `json:"title"`
		Entries    []json.RawMessage `json:"entries"`
		Mentions   []json.RawMessage `json:"mentions,omitempty"`
		Files      []file            `json:"files,omitempty"`
	}

	document := struct {
		MadeAt  time.Time         `json:"madeAt"`
		Account json.RawMessage   `json:"account"`
		Devices []json.RawMessage `json:"devices"`
		Notices []json.RawMessage `json:"notices"`
		Seats   []groupJSON       `json:"seats"`
		Drafts  []owndata.Draft   `json:"questionnaireDrafts,omitempty"`
	}{MadeAt: data.MadeAt.UTC(), Account: encode(data.Account), Drafts: data.Drafts}

	for _, device := range data.Devices {
		document.Devices = append(document.Devices, encode(device))
	}
	for _, notificationChannel := range data.NotificationChannels {
		document.Notices = append(document.Notices, encode(notificationChannel))
	}

	for _, group := range data.Groups {
		encodedGroup := groupJSON{Workspace: group.Workspace, Initiative: group.Initiative, Title: group.Events.Title}
		for i, entry := range group.Events.Entries {
			encodedGroup.Entries = append(encodedGroup.Entries, encode(entry))
			if upload, ok := group.Files[i]; ok {
				encodedGroup.Files = append(encodedGroup.Files, file{Entry: i, Type: upload.Type, Content: upload.Content})
			}
		}
		for _, mention := range group.Events.Mentions {
			encodedGroup.Mentions = append(encodedGroup.Mentions, encode(mention))
		}
		document.Seats = append(document.Seats, encodedGroup)
	}

	if encodeErr != nil {
		return encodeErr
	}

	encoder := json.NewEncoder(content)
	encoder.SetIndent("", " ")

	return encoder.Encode(document)
}
