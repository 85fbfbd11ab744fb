package feed

import (
	"encoding/json"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// JSON Feed 1.1 (jsonfeed.org/version/1.1), newest entry first; next_url leads to older ones. The extension
// _tavolo of an item contains the entry with its number.

const jsonFeedVersion = "https://jsonfeed.org/version/1.1"

type jsonFeed struct {
	Version     string           `json:"version"`
	Title       string           `json:"title"`
	HomePage    string           `json:"home_page_url,omitempty"`
	FeedURL     string           `json:"feed_url,omitempty"`
	NextURL     string           `json:"next_url,omitempty"`
	Language    string           `json:"language"`
	Items       []jsonItem       `json:"items"`
	Checkpoints *jsonCheckpoints `json:"_tavolo,omitempty"`
}

// jsonCheckpoints holds the signed checkpoints of the event log, for `tavolo verify`.
type jsonCheckpoints struct {
	Checkpoints string `json:"checkpoints"`
}

type jsonItem struct {
	ID          string          `json:"id"`
	URL         string          `json:"url,omitempty"`
	Title       string          `json:"title"`
	ContentText string          `json:"content_text"`
	Published   string          `json:"date_published"`
	Modified    string          `json:"date_modified,omitempty"`
	Tags        []string        `json:"tags,omitempty"`
	Language    string          `json:"language"`
	Tavolo      json.RawMessage `json:"_tavolo"`
}

// JSONFeed formats one page of entries, sorted newest first, as a JSON Feed. before and limit are the paging parameters
// of the request: the page has entries with numbers below before, or the newest entries if before is 0.
func JSONFeed(site Site, lang string, page *feedv1.PullResponse, before, limit uint64) ([]byte, error) {
	path, homePath := site.paths("json")
	pageURL := func(before uint64) string {
		return site.Query(path, "before", formatNonZero(before), "limit", formatNonZero(limit), "lang", lang)
	}

	document := jsonFeed{
		Version: jsonFeedVersion, Title: site.title(lang), HomePage: site.homeURL(homePath), Language: languageTag(lang),
		FeedURL: pageURL(before), Items: []jsonItem{},
	}
	// Only the newest page has the event log's signed checkpoints, because older pages must never change.
	if site.Sealed != "" && before == 0 {
		document.Checkpoints = &jsonCheckpoints{site.Sealed}
	}
	if page.More && len(page.Entries) > 0 {
		document.NextURL = pageURL(page.Entries[len(page.Entries)-1].N)
	}

	for _, combined := range combineFollowUps(page) {
		entryJSON, err := JSON(combined.NumberedEntry)
		if err != nil {
			return nil, err
		}

		entry := combined.Entry
		document.Items = append(document.Items, jsonItem{
			ID: entry.Id, URL: site.link(entry.Page), Title: Title(lang, entry), ContentText: contentText(lang, entry),
			Published: formatTime(combined.published), Modified: dateModified(combined), Tags: tags(entry),
			Language: languageTag(lang), Tavolo: entryJSON,
		})
	}

	return encodeJSON(document)
}

func dateModified(e combinedEntry) string {
	if e.updated.Equal(e.published) {
		return ""
	}
	return formatTime(e.updated)
}

// languageTag removes the private-use part of a language tag, so that "it-x-facile" (easy Italian) becomes "it".
func languageTag(lang string) string {
	if base, _, isPrivateUse := strings.Cut(lang, "-x-"); isPrivateUse {
		return base
	}
	return lang
}

func tags(e *feedv1.Entry) []string {
	codes := []string{enumCode(e.Kind.String(), "ENTRY_KIND_"), "workspace:" + e.Workspace, "initiative:" + e.Initiative}
	if e.Area != eventv1.Area_AREA_UNSPECIFIED {
		codes = append(codes, "area:"+enumCode(e.Area.String(), "AREA_"))
	}
	if label := Summary(e).Label; label != "" && e.Decision != "" {
		codes = append(codes, "label:"+label)
	}

	return codes
}

func enumCode(value, prefix string) string { return strings.ToLower(strings.TrimPrefix(value, prefix)) }
