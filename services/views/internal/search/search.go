// Package search finds decisions with their answers, agenda items, minutes, attachments, tasks and joint documents.
//
// The index exists only in memory, and holds hashes of word stems instead of words. It yields only candidates. Each
// candidate's text is then decrypted again under the current consents, so erased, hidden or withheld words are never
// found, even if the index still has them.
package search

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"unicode/utf8"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

const (
	maxQueryCharacters                 = 200
	defaultResultCount, maxResultCount = 10, 200
)

// searcher holds the state of one search in one group.
type searcher struct {
	ws         *store.Workspace
	groupID    audience.Group
	group      *initiative.State
	reader     audience.Audience
	queryWords []wordTerms
	candidates []*entry
	// reach is that of the most private texts that the search covers.
	reach reach
	// privatePast has the sorted row ids of the decisions that an outsider searches as if the group were private.
	privatePast []int64
}

// match is a search hit: an object, such as a decision, whose visible texts contain all the search words.
type match struct {
	*entry
	// matchedText is the entry's first text that contains a search word.
	matchedText string
}

func (x *Index) startSearch(
	ctx context.Context, ws *store.Workspace, initiativeID, query string, filter func(*entry) bool,
) (*searcher, error) {
	if count := utf8.RuneCountInString(query); count > maxQueryCharacters {
		return nil, decider.Refuse("query/words-too-long",
			"count", strconv.Itoa(count), "limit", strconv.Itoa(maxQueryCharacters))
	}
	group, err := ws.Get(ctx, aggregate.Initiative, initiativeID)
	if err != nil {
		return nil, err
	}

	s := &searcher{
		ws: ws, groupID: audience.Group{Workspace: ws.ID, Initiative: initiativeID}, group: group.Initiative,
		reader: audience.From(ctx), queryWords: parseQuery(query),
	}
	if s.reader.IsInside(s.groupID) {
		s.reach = insideOnly
	} else if s.group.Public {
		s.reach = alsoPublic
		privatePast := sqlq.On(ctx, ws.DB).Query(store.PrivatePast + ` ORDER BY decision`)
		if s.privatePast, err = privatePast.Column[int64](); err != nil {
			return nil, err
		}
	}
	if len(s.queryWords) == 0 {
		return s, nil
	}

	entries, err := x.entries(ctx, ws, initiativeID)
	for _, e := range entries {
		if filter(e) && s.allWordsIn(e.texts) {
			s.candidates = append(s.candidates, e)
		}
	}

	return s, err
}

func (s *searcher) allWordsIn(texts []indexedText) bool {
	for _, w := range s.queryWords {
		if !slices.ContainsFunc(texts, func(t indexedText) bool { return t.terms.containsWord(w) }) {
			return false
		}
	}
	return true
}

// relevantTexts omits texts beyond the reader's reach, and those whose author was erased or refuses to be quoted.
func (s *searcher) relevantTexts(e *entry) (texts []indexedText) {
	reach := s.reach
	if _, isPrivate := slices.BinarySearch(s.privatePast, e.rowID); isPrivate {
		reach = everyReader
	}

	for _, t := range e.texts {
		isReadable := t.reach <= reach && !s.isWithheld(e, t.encrypted.Author())
		if isReadable && slices.ContainsFunc(s.queryWords, t.terms.containsWord) {
			texts = append(texts, t)
		}
	}
	return texts
}

// isWithheld reports whether an author's text in the entry must be hidden. This is so if the author was erased. A
// contribution to a discussion is also hidden if the author refuses to be quoted in the minutes.
func (s *searcher) isWithheld(e *entry, author string) bool {
	if author == "" { // the text belongs to the whole group
		return false
	}
	refusesQuotation := e.isDiscussion && s.group.Refuses(author, initiative.WordsInMinutes)
	return s.group.IsErased(author) || refusesQuotation
}

// recheckCandidates rechecks the index's candidates against their decrypted texts, because authors may have been erased
// or have withdrawn their consent. It returns the candidates that still contain all the search words.
func (s *searcher) recheckCandidates(ctx context.Context, candidates []*entry) (matches []match, err error) {
	textsByCandidate := make([][]readableText, len(candidates))
	err = s.ws.Decrypter().In(s.group).Build(ctx, func(decrypt present.Decrypt) {
		for i, e := range candidates {
			switch {
			case e.document != nil:
				textsByCandidate[i] = s.readDocument(e.document, decrypt)
			case e.notes != nil:
				textsByCandidate[i] = s.readNotes(e.notes, decrypt)
			default:
				textsByCandidate[i] = s.readEntry(e, decrypt)
			}
		}
	})
	if err != nil {
		return nil, err
	}

	for i, e := range candidates {
		var visibleTexts []indexedText
		for _, t := range textsByCandidate[i] {
			visibleTexts = append(visibleTexts, indexedText{terms: t.terms})
		}
		if s.allWordsIn(visibleTexts) {
			matches = append(matches, match{entry: e, matchedText: textsByCandidate[i][0].plaintext})
		}
	}

	return matches, nil
}

// readableText is a decrypted text with its search terms.
type readableText struct {
	plaintext string
	terms     termSet
}

func (s *searcher) readEntry(e *entry, decrypt present.Decrypt) (texts []readableText) {
	for _, t := range s.relevantTexts(e) {
		plaintext := decrypt(t.encrypted)
		if placeholder.IsNote(plaintext) { // the index still has the words that the note replaces
			continue
		}
		if audience.HasGap(plaintext) { // the index also has the names that are hidden now
			t.terms = stemmer{}.termsOf(plaintext)
		}
		if plaintext != "" && slices.ContainsFunc(s.queryWords, t.terms.containsWord) {
			texts = append(texts, readableText{plaintext: plaintext, terms: t.terms})
		}
	}
	return texts
}

// readDocument decrypts the title and the current passages of a joint document, and returns the texts that contain a
// search word. It stems the texts again, because the index also covers old wordings that have been replaced.
func (s *searcher) readDocument(document *jointdocument.State, decrypt present.Decrypt) (texts []readableText) {
	plainTexts := []string{decrypt(document.Title)}
	for _, number := range visibleTextNumbers(document) {
		plainTexts = append(plainTexts, present.PassageWording(document, s.group, number, decrypt).Text)
	}
	return s.matchingTexts(plainTexts)
}

func (s *searcher) readNotes(meeting *session.State, decrypt present.Decrypt) []readableText {
	var paragraphs []string
	for _, note := range s.reader.Notes(s.groupID, s.group, meeting, decrypt) {
		paragraphs = append(paragraphs, note.Parts.String())
	}
	return s.matchingTexts(paragraphs)
}

func (s *searcher) matchingTexts(plainTexts []string) (texts []readableText) {
	wordStemmer := stemmer{}
	for _, plainText := range plainTexts {
		passage := readableText{plaintext: plainText, terms: wordStemmer.termsOf(plainText)}
		if hasAllWords := s.allWordsIn([]indexedText{{terms: passage.terms}}); hasAllWords {
			return []readableText{passage}
		}
		if slices.ContainsFunc(s.queryWords, passage.terms.containsWord) {
			texts = append(texts, passage)
		}
	}

	return texts
}

// firstMatches returns only the first match for each object.
func (s *searcher) firstMatches(ctx context.Context, n int) (matches []match, err error) {
	seen := map[[2]string]bool{}
	for batch := range slices.Chunk(s.candidates, n) {
		batchMatches, err := s.recheckCandidates(ctx, batch)
		if err != nil {
			return nil, err
		}

		for _, m := range batchMatches {
			if key := [2]string{m.kind, m.id}; !seen[key] {
				seen[key] = true
				matches = append(matches, m)
			}
		}
		if len(matches) >= n {
			break
		}
	}

	return matches, nil
}

// Decisions returns the row ids of the group's decisions that contain all the given words.
func (x *Index) Decisions(ctx context.Context, ws *store.Workspace, initiativeID, words string) ([]int64, error) {
	s, err := x.startSearch(ctx, ws, initiativeID, words, func(e *entry) bool { return e.kind == kindDecision })
	if err != nil {
		return nil, err
	}

	matches, err := s.recheckCandidates(ctx, s.candidates)
	rowIDs := make([]int64, len(matches))
	for i, m := range matches {
		rowIDs[i] = m.rowID
	}

	return rowIDs, err
}

// Search handles the SearchGroup query. It returns the newest objects in a group that contain all the words of the
// request.
func (x *Index) Search(
	ctx context.Context, ws *store.Workspace, req *apiv1.SearchGroupRequest,
) (*apiv1.SearchGroupResponse, error) {
	isInScope := func(e *entry) bool {
		switch {
		case e.kind == kindJointDocument:
			return !req.TitlesOnly && !req.WithoutJointDocuments
		case e.kind == kindTask, e.isDiscussion:
			return !req.TitlesOnly
		}
		return true
	}
	s, err := x.startSearch(ctx, ws, req.Initiative, req.Words, isInScope)
	if err != nil {
		return nil, err
	}

	if req.TitlesOnly {
		s.reach = everyReader
	}
	if req.WithoutWithdrawnEarly {
		ids, err := ws.AllWithdrawnEarly(ctx, req.Initiative)
		if err != nil {
			return nil, err
		}
		s.candidates = slices.DeleteFunc(s.candidates, func(e *entry) bool { return slices.Contains(ids, e.item) })
	}

	limit := int(min(cmp.Or(req.Most, defaultResultCount), maxResultCount))
	matches, err := s.firstMatches(ctx, limit+1) // the extra match shows whether there are more
	if err != nil {
		return nil, err
	}

	results, err := s.buildResults(ctx, matches[:min(limit, len(matches))])
	return &apiv1.SearchGroupResponse{Results: results, More: len(matches) > limit}, err
}

// aggregateKinds maps a kind of search result to the kind of aggregate that holds its title.
var aggregateKinds = map[string]aggregate.Kind{
	kindDecision: aggregate.Decision, kindItem: aggregate.Item, kindMinutes: aggregate.Session,
	kindJointDocument: aggregate.JointDocument,
}

func (s *searcher) buildResults(ctx context.Context, matches []match) (results []*apiv1.SearchResult, err error) {
	aggregates := make([]*aggregate.Aggregate, len(matches))
	for i, m := range matches {
		if m.kind == kindTask || m.kind == kindAttachment {
			continue
		}
		if aggregates[i], err = s.ws.Get(ctx, aggregateKinds[m.kind], m.id); err != nil {
			return nil, err
		}
	}

	results = make([]*apiv1.SearchResult, len(matches))
	err = s.ws.Decrypter().In(s.group).Build(ctx, func(decrypt present.Decrypt) {
		for i, m := range matches {
			result := &apiv1.SearchResult{Kind: m.kind, Id: m.id, At: present.Time(m.date)}
			switch m.kind {
			case kindDecision:
				result.Summary = present.Summary(aggregates[i].Decision, s.ws.Now(), decrypt)
				result.Title = result.Summary.Wording
			case kindMinutes:
				result.Title = present.MeetingTitle(aggregates[i].Session, decrypt)
			case kindItem:
				result.Title = decision.ShortLine(decrypt(aggregates[i].Item.Title))
			case kindJointDocument:
				result.Title = decrypt(aggregates[i].JointDocument.Title)
			default:
				result.Title = decision.ShortLine(m.matchedText)
			}
			results[i] = result
		}
	})
	if err != nil {
		return results, err
	}

	for i, m := range matches {
		if results[i].Title != m.matchedText { // otherwise the excerpt would repeat the title
			results[i].Excerpt = excerpt(m.matchedText, s.queryWords)
		}
	}

	return results, nil
}
