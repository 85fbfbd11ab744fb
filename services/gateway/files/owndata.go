package files

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/internal/owndata"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// A file with all data about a person (GDPR, articles 15 and 20). Only the
// signed-in person gets it, not even the operator.

// maxOwnFileBytes limits the documents in the file, in bytes. The others
// remain available on the pages of their sessions.
const maxOwnFileBytes = 32 << 20

// OwnData serves the file as a page to read, or as JSON.
func (fl *Files) OwnData(read bool) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		v := access.FromContext(r.Context())
		if v.Account == "" {
			return decider.Refuse("account/signed-out")
		}
		if err := v.ForPerson(r.URL.Query().Get(access.FieldPerson)); err != nil {
			return err
		}

		d, err := fl.collectOwnData(r.Context(), v)
		if err != nil {
			return err
		}

		var b bytes.Buffer
		kind, name := "application/json", "tavolo.json"
		if read {
			kind, name = "text/html; charset=utf-8", "tavolo.html"
			err = d.HTML(&b, access.PageLanguage(w, r))
		} else {
			err = writeOwnData(&b, d)
		}

		if err != nil {
			return err
		}

		w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
		w.Header().Set("Cache-Control", "no-store")
		reply.WriteBytes(w, http.StatusOK, kind, b.Bytes())

		return nil
	}
}

func (fl *Files) collectOwnData(ctx context.Context, v *access.RequestContext) (*owndata.Data, error) {
	me, err := rpc.GetMe.Call(ctx, fl.API, &apiv1.GetMeRequest{})
	if err != nil {
		return nil, err
	}

	if me.Shared { // the list contains other people who share the device
		me.People = nil
	}

	devices, err := rpc.ListDevices.Call(ctx, fl.API, &apiv1.ListDevicesRequest{})
	if err != nil {
		return nil, err
	}

	news, err := rpc.CallPeople(ctx, fl.API, peoplecall.News, &peoplev1.NewsRequest{Account: v.Account, Whole: true})
	if err != nil {
		return nil, err
	}

	d := &owndata.Data{MadeAt: time.Now(), Account: me, Devices: devices.Devices, News: news.Ways}
	room := maxOwnFileBytes
	for _, m := range me.Memberships {
		if m.Participant == "" {
			continue
		}

		s := owndata.Seat{Workspace: m.Workspace, Initiative: m.Initiative, Files: map[int]owndata.File{}}
		s.Record, err = rpc.PersonalRecord.Unredacted(ctx, fl.API, &apiv1.OfOneRequest{
			Workspace: m.Workspace, Initiative: m.Initiative, Participant: m.Participant,
		})
		if err != nil {
			return nil, err
		}

		for i, e := range s.Record.Entries {
			added := &eventv1.DocumentAdded{}
			if e.Event != "document_added" || protojson.Unmarshal([]byte(e.Facts), added) != nil || added.By != m.Participant ||
				fl.Documents == nil {
				continue
			}

			found, err := rpc.Document.Unredacted(ctx, fl.API, &apiv1.DocumentRequest{
				Workspace: m.Workspace, Session: e.Id, Number: added.Number,
			})
			if err != nil {
				return nil, err
			}

			if found.File == "" {
				continue // withdrawn or hidden
			}

			file := owndata.File{Type: documentTypes[found.Kind][0]}
			if int(added.Bytes) <= room {
				if file.Content, err = fl.Documents.Get(m.Workspace, e.Id, found.File, found.Key); err != nil {
					return nil, err
				}
				room -= len(file.Content)
			}

			s.Files[i] = file
		}

		d.Seats = append(d.Seats, s)
	}

	return d, nil
}

// writeOwnData writes the data as JSON, with messages in the format of the API.
func writeOwnData(b *bytes.Buffer, d *owndata.Data) error {
	var failed error
	as := func(m proto.Message) json.RawMessage {
		data, err := protojson.Marshal(m)
		if err != nil {
			failed = err
		}
		return data
	}

	type file struct {
		Entry   int    `json:"entry"` // index in entries
		Type    string `json:"type"`
		Content []byte `json:"content,omitempty"`
	}
	type seat struct {
		Workspace  string            `json:"workspace"`
		Initiative string            `json:"initiative"`
		Title      string            `json:"title"`
		Entries    []json.RawMessage `json:"entries"`
		Files      []file            `json:"files,omitempty"`
	}

	out := struct {
		MadeAt  time.Time         `json:"madeAt"`
		Account json.RawMessage   `json:"account"`
		Devices []json.RawMessage `json:"devices"`
		Notices []json.RawMessage `json:"notices"`
		Seats   []seat            `json:"seats"`
	}{MadeAt: d.MadeAt.UTC(), Account: as(d.Account)}

	for _, x := range d.Devices {
		out.Devices = append(out.Devices, as(x))
	}

	for _, x := range d.News {
		out.Notices = append(out.Notices, as(x))
	}

	for _, s := range d.Seats {
		of := seat{Workspace: s.Workspace, Initiative: s.Initiative, Title: s.Record.Title}
		for i, e := range s.Record.Entries {
			of.Entries = append(of.Entries, as(e))
			if f, ok := s.Files[i]; ok {
				of.Files = append(of.Files, file{i, f.Type, f.Content})
			}
		}
		out.Seats = append(out.Seats, of)
	}

	if failed != nil {
		return failed
	}

	e := json.NewEncoder(b)
	e.SetIndent("", " ")
	return e.Encode(out)
}
