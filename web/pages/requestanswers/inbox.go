package requestanswers

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// This file decides which requests a reader gets, and whether they can answer.

// inbox holds the requests of one page.
type inbox struct {
	workspace string
	now       time.Time
	group     *apiv1.InitiativeView
	// requests are oldest first.
	requests []*apiv1.ListedOutcome
	// decision is nil on the page of all requests.
	decision *apiv1.DecisionView
	// link is the secret with which the reader came, or "" for a member.
	link string
	// linkOpensList is true for the link of a letter or of the whole group, and false for that of one request.
	linkOpensList bool
	// allPath leads from one request to the page of all, if the reader has one.
	allPath string

	isAddressee, facilitates bool
}

// inboxLoader authorizes the reader and loads the requests that the URL refers to.
type inboxLoader func(*site.Request) (inbox, error)

func loadAllAsMember(r *site.Request) (box inbox, err error) {
	box = inbox{workspace: r.Workspace(), now: r.Now(), isAddressee: true}
	groupID := r.PathValue("initiative")
	if box.group, err = site.LoadInitiative(r, groupID); err != nil {
		return box, err
	}

	me := participantIn(r, groupID)
	if me == "" {
		return box, nil
	}

	r.ReadAs(access.AsCaller)
	list, err := listRequests(r, groupID)
	box.requests = slices.DeleteFunc(list.GetOutcomes(), func(outcome *apiv1.ListedOutcome) bool {
		return !requeststage.IsWithManagement(outcome.Summary) || !requeststage.IsAddressedTo(me, outcome, list.Management)
	})
	return box, err
}

func loadOneAsMember(r *site.Request) (box inbox, err error) {
	box.workspace, box.now = r.Workspace(), r.Now()
	if box.decision, err = rpc.GetDecision.Call(r.Context(), r.API, decisionQuery(r)); err != nil {
		return box, err
	}

	id := box.decision.Id
	request, me := listed(box.decision), participantIn(r, id)
	box.requests, box.facilitates = []*apiv1.ListedOutcome{request}, r.Caller().Facilitates(r.InitiativeOf(id))
	if me != "" || box.facilitates {
		list, err := listRequests(r, id) // only for who answers, so its texts may be those for outsiders
		if err != nil {
			return box, err
		}
		box.isAddressee = requeststage.IsAddressedTo(me, request, list.Management)
	}
	if box.isAddressee && requeststage.IsWithManagement(request.Summary) {
		box.allPath = doc.InitiativeAddress(box.workspace, r.InitiativeOf(id).Initiative, "/requests")
	}

	box.group, err = site.LoadInitiative(r, id)
	return box, err
}

func loadAllByLink(r *site.Request) (inbox, error) {
	box, err := openLink(r, r.PathValue("initiative"))
	if err != nil || !box.linkOpensList {
		return box, refuseLink(r, err)
	}

	box.requests = slices.DeleteFunc(box.requests, func(outcome *apiv1.ListedOutcome) bool {
		return !requeststage.IsWithManagement(outcome.Summary)
	})
	box.group, err = site.LoadUnredactedInitiative(r, box.workspace, r.PathValue("initiative"))
	return box, err
}

// loadOneByLink accepts the request's own link, and that of a letter or the group if its page has the request.
func loadOneByLink(r *site.Request) (inbox, error) {
	id := r.PathValue("decision")
	box, err := openLink(r, id)
	if err == nil {
		box.decision, err = rpc.GetDecision.Unredacted(r.Context(), r.API, decisionQuery(r))
	}
	if err != nil {
		return box, refuseLink(r, err)
	}

	request := box.find(id)
	if box.linkOpensList && requeststage.IsWithManagement(request.GetSummary()) {
		box.allPath = doc.AnswersLinkAddress(box.workspace, r.InitiativeOf(id).Initiative, box.link)
	} else if !decision.IsLinkSecret(box.link, box.decision.Request.GetLinkHash()) {
		return box, refuseLink(r, nil)
	}

	box.requests = []*apiv1.ListedOutcome{cmp.Or(request, listed(box.decision))}
	box.group, err = site.LoadUnredactedInitiative(r, box.workspace, id)
	return box, err
}

// openLink loads the group's requests. The caller must then check the link, and keep only what it opens.
func openLink(r *site.Request, id string) (inbox, error) {
	r.ReadAs(audience.ForAddressee)
	list, err := listRequests(r, id)
	return inbox{
		workspace: r.Workspace(), now: r.Now(), link: r.PathValue("link"), isAddressee: true,
		requests:      list.GetOutcomes(),
		linkOpensList: list.GetOfLetter() || decision.IsLinkSecret(r.PathValue("link"), list.GetManagement().GetLinkHash()),
	}, err
}

// refuseLink gives an unknown id and a wrong secret the same error, so that the response does not reveal what exists.
func refuseLink(r *site.Request, err error) error {
	if err != nil && r.IsTemporary(err) {
		return err
	}
	return decider.Refuse("gateway/confirm-link")
}

func participantIn(r *site.Request, id string) string {
	if group := r.InitiativeOf(id); r.Caller().GrantIn(group) >= apiv1.Grant_GRANT_TAKE_PART {
		return r.Caller().ParticipantIn(group)
	}
	return ""
}

func listRequests(r *site.Request, id string) (*apiv1.ListOutcomesResponse, error) {
	request := &apiv1.ListOutcomesRequest{
		Workspace: r.Workspace(), Initiative: r.InitiativeOf(id).Initiative, AtLeastSequence: r.MinSequence(),
	}
	if link := r.PathValue("link"); link != "" {
		request.LinkHash = access.HashSecret(link)
	}
	return rpc.ListOutcomes.Unredacted(r.Context(), r.API, request)
}

func decisionQuery(r *site.Request) *apiv1.GetDecisionRequest {
	return &apiv1.GetDecisionRequest{
		Workspace: r.Workspace(), Decision: r.PathValue("decision"), AtLeastSequence: r.MinSequence(),
	}
}

func listed(view *apiv1.DecisionView) *apiv1.ListedOutcome {
	return &apiv1.ListedOutcome{Id: view.Id, Summary: view.Summary, Request: view.Request}
}

func (b inbox) find(id string) *apiv1.ListedOutcome {
	if i := slices.IndexFunc(b.requests, func(o *apiv1.ListedOutcome) bool { return o.Id == id }); i >= 0 {
		return b.requests[i]
	}
	return nil
}

// address returns the page that says more about a request.
func (b inbox) address(id string) string {
	if b.link != "" {
		return "/confirm/" + b.workspace + "/" + id + "/" + b.link
	}
	return doc.DecisionAddress(b.workspace, id)
}

// words names people only to members.
func (b inbox) words(loc doc.Locale, outcome *apiv1.ListedOutcome) outcometext.Words {
	people := doc.NewGroupPeople(loc, b.group.GetParticipants())
	name := func(id string) string {
		if b.link != "" || people.HidesName(id) {
			return ""
		}
		return people.Name(id)
	}

	names := outcometext.Names{AskedBy: name(b.decision.GetAskedBy()), RecordedBy: name(requeststage.Writer(outcome.Request))}
	words := loc.OutcomeWords(outcome.Summary, names)
	words.Course = withoutDeadline(loc, words.Course, outcome.Summary)
	// The summary lacks a reason that stays in the group. A link's holder can still read their own.
	if b.link == "" || b.decision.GetRequest().GetOrigin() == apiv1.AnswerOrigin_ANSWER_ORIGIN_LINK {
		words.Reason = cmp.Or(words.Reason, b.decision.GetRequest().GetReason())
	}
	return words
}

// status says how the page's one request stands.
func (b inbox) status(loc doc.Locale) doc.Block {
	words := b.words(loc, b.requests[0])
	line := append(doc.Strong(words.Label+". "), doc.UserText(words.SentencesIn(string(loc)))...)
	if due := deadline(loc, b.requests[0].Summary, b.now); due != "" {
		line = line.Add(" ", doc.Strong(due)...)
	}
	return doc.Block{Para: &doc.Para{Line: line, Class: "notice"}}
}
