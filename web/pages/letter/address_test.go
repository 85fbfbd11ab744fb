package letter

import (
	"bytes"
	"html"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func letterOf(loc doc.Locale, ids string) *doc.Letter {
	rec := testRecord()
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
		{"new", management, "richiesta del gruppo «Faro»" + meeting},
		{"new question", management, "richieste del gruppo «Faro»" + meeting},
		{"new dormant", management, "richieste del gruppo «Faro»"},
		{"new late", management, "richiesta del gruppo «Faro»" + meeting + ", e un sollecito"},
		{"late handed", management, "sollecito, 2 richieste del gruppo «Faro» senza risposta"},
		{"bus bench", "Destinatario: the Town", "richieste del gruppo «Faro»" + meeting},
	} {
		letter := letterOf("it", c.requests)
		doctest.Want(t, "addressee of "+c.requests, letter.Addressee, c.addressee)
		doctest.Want(t, "subject of "+c.requests, letter.Subject, "Oggetto: "+c.subject)
	}
}

func TestOpeningAnnouncesRemindersBesideNewRequests(t *testing.T) {
	for requests, want := range map[string]string{
		"new late":        "Sollecitiamo inoltre la risposta a una richiesta precedente.",
		"new late handed": "Sollecitiamo inoltre la risposta a 2 richieste precedenti.",
		"late":            "Vi preghiamo di dare riscontro a quanto segue.",
	} {
		opening := letterOf("it", requests).Opening
		doctest.Want(t, "end of the opening of "+requests, doc.PlainText(opening[len(opening)-1]), want)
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
