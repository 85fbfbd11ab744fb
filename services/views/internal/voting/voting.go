// Package voting answers the queries about decisions, their ballots, and the joint documents that they adopt. While
// voting is open, a view shows who has voted but not how; only GetOwnBallots returns a person's own choice.
package voting

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// Endpoints returns the bus endpoints of this package's queries.
func Endpoints(s *store.Store) []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(query.GetDecision, store.AtSequence(s, getDecision)),
		bus.Handle(query.GetOwnBallots, store.AtSequence(s, getOwnBallots)),
		bus.Handle(query.GetBallotPapers, store.AtSequence(s, getBallotPapers)),
		bus.Handle(query.Lot, store.AtSequence(s, getLot)),
		bus.Handle(query.ListOwnAgreements, store.AtSequence(s, listOwnAgreements)),
		bus.Handle(query.DueAnswerCounts, store.AtSequence(s, listDueAnswerCounts)),
		bus.Handle(query.ListJointDocuments, store.AtSequence(s, listJointDocuments)),
	}
}

func getDecision(ctx context.Context, ws *store.Workspace, req *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	seq := ws.Sequence()
	vote, group, err := ws.GetDecision(ctx, req.Decision)
	if err != nil {
		return nil, err
	}

	// The vote may be about passages of jointly written documents that were put ("tabled") on its agenda item.
	_, sessionID, _ := decision.Split(vote.ID)
	documents, err := ws.DocumentsVotedOn(ctx, sessionID, vote.Decision.Item)
	if err != nil {
		return nil, err
	}

	sources, err := priorConsultations(ctx, ws, vote)
	if err != nil {
		return nil, err
	}

	meeting, err := ws.Get(ctx, aggregate.Session, sessionID)
	if err != nil {
		return nil, err
	}

	staysPrivate, err := ws.StaysPrivate(ctx, vote, group.Initiative)
	if err != nil {
		return nil, err
	}

	var view *apiv1.DecisionView
	viewInput := Prepare(vote, group.Initiative, meeting.Session, documents, ws.Now())
	err = ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		view = viewInput.View(Complete, seq, decrypt)
		view.StaysPrivate = staysPrivate
		for _, source := range sources {
			view.Sources = append(view.Sources, source.view(decrypt))
		}
	})

	AddBallotBoxes(ctx, ws, view)
	return view, err
}

// getBallotPapers returns what is needed to audit a blind vote, in which each ballot carries an anonymous token (a
// "paper"). The response says who took a token, which tokens were counted, and the public key to verify them. It is a
// separate query, because the decision's view goes to every client and must stay small.
func getBallotPapers(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetBallotPapersRequest,
) (*apiv1.GetBallotPapersResponse, error) {
	agg, _, err := ws.GetDecision(ctx, req.Decision)
	if err != nil {
		return nil, err
	}

	vote := agg.Decision
	if !vote.Blind() {
		return nil, decider.Refuse("decision/not-blind")
	}

	resp := &apiv1.GetBallotPapersResponse{
		Box: vote.Box.Id, Modulus: vote.Box.PaperKey.Modulus, WithoutPaper: vote.WithoutPaper(),
		Cast: vote.SecretResult().GetPapers(), // the tokens that were used; empty until the ballots are counted
	}
	for _, paper := range vote.Papers {
		resp.Taken = append(resp.Taken, vote.CanonicalID(paper.Participant))
	}

	return resp, nil
}

// getLot returns the decrypted seed for the random draw (lot) that breaks a tie, so that the clerk can carry out the
// draw. The response is empty unless the vote has closed with a tie and the draw is still pending.
func getLot(ctx context.Context, ws *store.Workspace, req *apiv1.LotRequest) (*apiv1.LotResponse, error) {
	resp := &apiv1.LotResponse{}
	vote, err := ws.Get(ctx, aggregate.Decision, req.Decision)
	if err != nil || !vote.Decision.AwaitsLot() {
		return resp, err
	}

	return resp, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) { resp.Seed = decrypt(vote.Decision.Lot.Seed) })
}

// consultation is a questionnaire or focus group that was held in preparation for a decision (docs/rules/asking.md).
type consultation struct {
	*eventv1.ConsultedSource
	title decider.Words
	// sessionID is the session of the focus group. For a consultation known only from imported minutes, it is the
	// session of those minutes.
	sessionID string
}

func priorConsultations(
	ctx context.Context, ws *store.Workspace, vote *aggregate.Aggregate,
) (sources []consultation, err error) {
	_, sessionID, _ := decision.Split(vote.ID)
	for _, source := range vote.Decision.Sources {
		// key identifies the aggregate that stores the consultation's title: the questionnaire, the agenda item (for
		// imported minutes), or the focus group's session.
		key := aggregate.Key{Kind: aggregate.Questionnaire, ID: source.Questionnaire}
		if source.FromMinutes {
			key = aggregate.Key{Kind: aggregate.Item, ID: vote.Decision.Item}
		} else if source.Session != "" {
			key = aggregate.Key{Kind: aggregate.Session, ID: source.Session}
		}

		load := ws.Loader(ctx)
		aggregateWithTitle, err := load(key)
		if err != nil {
			return nil, err
		}

		entry := consultation{ConsultedSource: source, title: aggregateWithTitle.Title(), sessionID: source.Session}
		if source.FromMinutes {
			entry.title, entry.sessionID = decider.Words{}, sessionID
			// Find the consultation among those that imported minutes report. reported.People holds the consultation's
			// id, and reported.In is the session of the minutes.
			for _, reported := range aggregateWithTitle.Item.StatedSources(sessionID) {
				if decision.SourceID(reported.Consultation()) == decision.SourceID(source) {
					entry.title, entry.sessionID = reported.Result.Title, reported.In
				}
			}
		}
		sources = append(sources, entry)
	}

	return sources, nil
}

func (s consultation) view(decrypt present.Decrypt) *apiv1.ItemSource {
	view := &apiv1.ItemSource{
		Session: s.sessionID, FocusGroup: s.Session != "", Title: decrypt(s.title), Answered: s.Answered,
	}
	if !s.FromMinutes { // a questionnaire that only imported minutes mention cannot be linked to
		view.Questionnaire = s.Questionnaire
	}
	for _, constituency := range s.Asked {
		view.Asked += constituency.People
	}

	return view
}
