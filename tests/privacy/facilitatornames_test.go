package privacy

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
	"tavolo/web/pages"
)

// handoutRoutes are the pages and files that a facilitator shows or hands to the group.
var handoutRoutes = regexp.MustCompile(`/s/\{session\}/(minutes|invitation)|/\{questionnaire\}($|/\{|/\w+\.)`)

func TestFacilitatorReadsNamesExceptInHandouts(t *testing.T) {
	t.Parallel()

	const withPhone, withoutPhone = "Ada", "Ilaria"
	group := prepareGroup(t)
	record := &namingRecord{
		exchangeServer: startFromCopy(t, group.options), idOf: map[string]string{}, filled: map[protoreflect.FullName]bool{},
	}
	record.group = group
	record.enrol(exchangeGroup, withoutPhone)
	record.prepareMeeting()
	record.send("facilitator", &commandv1.SeatParticipants{
		Session: exchangeSession, Seats: []*eventv1.ParticipantSeated{{Participant: record.idOf[withoutPhone]}},
	})
	record.talk()
	record.ask()
	record.decide()

	var aliases []string
	for _, name := range []string{withPhone, withoutPhone} {
		aliases = append(aliases, record.refuseName(name))
	}
	name := regexp.MustCompile(`\b(` + withPhone + `|` + withoutPhone + `)\b`)
	alias := regexp.MustCompile(`(` + strings.Join(aliases, "|") + `)\b`)

	handouts, screens := record.readPages("facilitator")
	ExpectHidden(t, "the facilitator's handouts", handouts, name)
	ExpectHidden(t, "the facilitator's screens", screens, alias)
	ExpectTexts(t, "the facilitator's screens", joinAll(screens), withPhone, withoutPhone)

	handouts, screens = record.readPages("stand-in and companion")
	ExpectHidden(t, "a member's handouts", handouts, name)
	ExpectHidden(t, "a member's screens", screens, name)
	ExpectTexts(t, "a member's screens", joinAll(screens), aliases...)
}

// refuseName returns the alias that the member then has.
func (r *namingRecord) refuseName(name string) string {
	id := r.idOf[name]
	r.as(id, &commandv1.StateConsents{
		Workspace: exchangeWorkspace, Initiative: exchangeGroup, Participant: id,
		Consents: []*eventv1.ConsentStated{{Participant: id, Consent: "name_in_minutes"}},
	})
	return doc.NewGroupPeople("en", nil).Alias(&apiv1.ParticipantView{Ref: FindParticipant(r.readGroup(), id).Ref})
}

func (r *namingRecord) readPages(reader string) (handouts, screens map[string]string) {
	parameters := r.group.parameters()
	parameters["participant"] = []string{r.idOf["Ada"], r.idOf["Ilaria"]}
	parameters["jointdocument"] = []string{"casa:testo"}

	handouts, screens = map[string]string{}, map[string]string{}
	for _, route := range pages.Routes(true) {
		if route.Get == nil {
			continue
		}

		pages := screens
		if handoutRoutes.MatchString(route.Path) {
			pages = handouts
		}
		for _, path := range PathsFor(route.Path, parameters) {
			_, body := MustSend(r.T, r.group.readers[reader], http.MethodGet, r.URL+path, "", "Accept-Language", "en")
			pages[path] = string(Unzip(r.T, body))
		}
	}

	return handouts, screens
}
