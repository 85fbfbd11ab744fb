package letter

import (
	"bytes"
	"html"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

func letterOf(loc doc.Locale, ids string) *doc.Letter {
	rec := testRecord()
	findRequest(rec.Requests, "sent").Summary.Label = "called_off"
	findRequest(rec.Requests, "dormant").Summary.DecidedAt = timestamppb.New(rec.Now.AsTime().AddDate(-1, 0, 0))

	var requests []*apiv1.RequestInLetter
	for id := range strings.FieldsSeq(ids) {
		requests = append(requests, findRequest(rec.Requests, id))
	}
	return writer{loc, rec.Now.AsTime()}.letter(rec, requests[0].Summary.Request, requests)
}

func TestAddresseeAndSubjectFitTheRequests(t *testing.T) {
	const management, meeting = "Alla Direzione – Valleverde", ", incontro del 12 novembre 2026"
	for _, c := range []struct{ requests, addressee, subject string }{
		{"new", management, "richiesta di «Faro»" + meeting},
		{"new question", management, "richieste di «Faro»" + meeting},
		{"new dormant", management, "richieste di «Faro»"},
		{"new late", management, "richiesta di «Faro»" + meeting + ", e un sollecito"},
		{"late handed", management, "sollecito, 2 richieste di «Faro» senza risposta"},
		{"sent", management, "ritiro di quanto richiesto da «Faro»"},
		{"bus bench", "Destinatario: the Town", "richieste di «Faro»" + meeting},
	} {
		letter := letterOf("it", c.requests)
		doctest.Want(t, "addressee of "+c.requests, letter.Addressee, c.addressee)
		doctest.Want(t, "subject of "+c.requests, letter.Subject, "Oggetto: "+c.subject)
	}
}

func TestEveryFormatHasTheOrderOfALetter(t *testing.T) {
	for _, loc := range doctest.Locales() {
		for _, requests := range []string{"new question", "late", "sent", "bus"} {
			letter := letterOf(loc, requests)
			var file bytes.Buffer
			if err := letter.DOCX(&file, loc); err != nil {
				t.Fatal(err)
			}
			entries, _ := doctest.Unzip(t, file.Bytes())

			for _, format := range []struct{ name, text, sender string }{
				{"page", doctest.HTML(t, loc, page{Letter: letter}), letter.Sender},
				{"Word file", entries["word/document.xml"], letter.Sender},
				{"message", letter.Message(), "Faro"},
			} {
				rest, found := html.UnescapeString(format.text), false
				for _, part := range []string{
					letter.Addressee, letter.Subject, doc.PlainText(letter.Opening[0]), letter.Requests[0].Title,
					letter.Greeting, format.sender,
				} {
					if _, rest, found = strings.Cut(rest, part); !found || part == "" {
						t.Fatalf("%s of %q in %s lacks %q in its place:\n%s", format.name, requests, loc, part, format.text)
					}
				}
			}
		}
	}
}
