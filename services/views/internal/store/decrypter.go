package store

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
	"tavolo/pkg/text/usertext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/present"
)

const (
	// maxRequestTexts and maxRequestBytes limit one request to the people service. A response is no longer than its
	// request, and both must stay well below bus.MaxPayload.
	maxRequestTexts, maxRequestBytes = 5000, 4 << 20
	// maxResponseTextBytes is the total size of the texts in a response beyond which further texts are truncated.
	maxResponseTextBytes = 4 << 20
	// truncatedLength is the number of characters to which texts are cut once a response exceeds maxResponseTextBytes.
	truncatedLength = 200
	// Responses with more than largeResponseBytes of texts share maxBytesInProgress, because building one takes ten
	// times its texts. The limit spares a meeting's screens, which have at most 256 KiB of speech.
	largeResponseBytes, maxBytesInProgress = 320 << 10, 4 << 20
)

// Decrypter decrypts the names and texts of one response. It first collects the encrypted ("sealed") texts, and then
// sends them to the people service in as few requests as possible. Every text that the views service returns passes
// through a Decrypter, and is what package audience allows the reader in the context of Build or Fetch.
type Decrypter struct {
	ws       *Workspace
	group    *initiative.State // has the authors' consents; may be nil
	reader   audience.Audience
	facts    textFacts
	maxBytes int // the total size beyond which further texts are truncated; 0 means no limit

	showByGroup  map[string]func(markedtext.Text, audience.Rule) string
	namesByGroup map[string]*markedtext.Names
	// approvedNames is what the approved minutes of the workspace are searched for. They belong to one group.
	approvedNames *markedtext.Names

	queued         []decider.Words
	positions      map[textKey]int // the index of each text in encrypted and decrypted
	encrypted      []*peoplev1.SealedWords
	decrypted      []string                // the plain texts so far; decrypted[i] belongs to encrypted[i]
	marked         map[int]markedtext.Text // the texts with their names, by position
	keepsMarks     bool
	keepsOutdated  bool
	decryptedBytes int
	markedNames    []markedtext.Person
	markedTexts    []markedtext.Text
}

// textKey identifies a sealed text. It includes the commit and the field, because a text can be decrypted only at the
// place in the log for which it was sealed.
type textKey struct{ commit, field, keyID string }

func newTextKey(text decider.Words) textKey {
	return textKey{commit: text.Commit, field: text.Field, keyID: string(text.Sealed.KeyId)}
}

// Decrypter returns a decrypter for one response.
func (w *Workspace) Decrypter() *Decrypter {
	return &Decrypter{ws: w, positions: map[textKey]int{}, marked: map[int]markedtext.Text{}}
}

// In tells d the group of its texts. Without the group's consents, no text that has an author is shown.
func (d *Decrypter) In(group *initiative.State) *Decrypter {
	d.group = group
	return d
}

// Truncating makes d shorten texts once the response exceeds maxResponseTextBytes. It is for responses without pages.
func (d *Decrypter) Truncating() *Decrypter {
	d.maxBytes = maxResponseTextBytes
	return d
}

// KeepingMarks makes the texts available to Marked.
func (d *Decrypter) KeepingMarks() *Decrypter {
	d.keepsMarks = true
	return d
}

// AsSent gives an outsider a replaced text instead of its successor. It is only for the texts of a letter, which the
// addressee has already. Erasures and hidden names apply as ever.
func (d *Decrypter) AsSent() *Decrypter {
	d.keepsOutdated = true
	return d
}

// Build builds a response whose texts are decrypted in bulk. It calls build twice. In the first call, the decrypt
// function only collects the texts and returns "". In the second call, it returns the decrypted texts.
func (d *Decrypter) Build(ctx context.Context, build func(present.Decrypt)) error {
	queueForDecryption := func(text decider.Words) string {
		d.Add(text)
		return ""
	}
	build(queueForDecryption)

	release, err := d.awaitRoom(ctx)
	if err != nil {
		return err
	}
	defer release()

	if err := d.Fetch(ctx); err != nil {
		return err
	}

	build(d.Text)
	return nil
}

// awaitRoom lets a transaction pass: the connections limit those, and a response in progress may need its connection.
func (d *Decrypter) awaitRoom(ctx context.Context) (release func(), err error) {
	var bytes int64
	for _, text := range d.queued {
		bytes += int64(len(text.Sealed.Ciphertext))
	}
	if bytes <= largeResponseBytes || d.ws.snapshotSeq != 0 {
		return func() {}, nil
	}

	room, bytes := d.ws.Reader.Store.largeTexts, min(bytes, maxBytesInProgress)
	if err := room.Acquire(ctx, bytes); err != nil {
		return nil, err
	}
	return func() { room.Release(bytes) }, nil
}

// Add queues encrypted texts for the next Fetch.
func (d *Decrypter) Add(texts ...decider.Words) {
	for _, text := range texts {
		if text.Sealed != nil {
			d.queued = append(d.queued, text)
		}
	}
}

// admitQueued drops duplicates, and the texts that the reader does not get.
func (d *Decrypter) admitQueued() {
	for _, text := range d.queued {
		key := newTextKey(text)
		if _, isAdmitted := d.positions[key]; !isAdmitted && !d.reader.Withholds(text, d.group) {
			d.positions[key] = len(d.encrypted)
			d.encrypted = append(d.encrypted,
				&peoplev1.SealedWords{Commit: text.Commit, Field: text.Field, Sealed: text.Sealed})
		}
	}
	d.queued = nil
}

// Fetch asks the people service, which holds the keys, to decrypt ("open") the texts that were added since the last
// call.
func (d *Decrypter) Fetch(ctx context.Context) error {
	d.reader, d.facts = audience.From(ctx), d.ws.textFacts()
	if err := d.useTodaysConsents(ctx); err != nil {
		return err
	}
	d.admitQueued()
	pending := d.encrypted[len(d.decrypted):]
	if len(pending) == 0 {
		return nil
	}

	// If a member's name changes meanwhile, a text may have been opened without its position, and searched without it.
	// Only a new position repeats the work: names may change faster than they are searched for.
	for unfetched := *d; ; *d = unfetched {
		before, err := d.ws.awaitPositions(ctx, pending)
		if err != nil {
			return err
		}
		if err := d.fetchAdmitted(ctx); err != nil {
			return err
		}
		if after, err := d.ws.awaitPositions(ctx, pending); err != nil || after == before {
			return err
		}
	}
}

func (d *Decrypter) fetchAdmitted(ctx context.Context) error {
	for len(d.decrypted) < len(d.encrypted) {
		pending := d.encrypted[len(d.decrypted):]
		pending = pending[:countFitting(pending)]

		origins, err := d.findOrigins(ctx, pending)
		if err != nil {
			return err
		}
		standing, isWithdrawn, err := d.standingTexts(ctx, pending, origins)
		if err != nil {
			return err
		}

		opened, err := d.ws.open(ctx, standing)
		if err != nil {
			return err
		}

		for i, words := range opened {
			if isWithdrawn[i] {
				d.decrypted = append(d.decrypted, audience.InPlaceOfWithdrawn(standing[i].Field))
				continue
			}
			isErased, err := d.readsAsErased(ctx, standing[i], words, origins)
			if err != nil {
				return err
			}
			if isErased {
				d.decrypted = append(d.decrypted, placeholder.Erased)
				continue
			}
			if words.Text == "" && !words.Gone && isProse(standing[i].Field) {
				words.Text = placeholder.Lost
			}

			inNotes, err := d.markFoundNames(ctx, standing[i], words, origins)
			if err != nil {
				return err
			}
			text, err := d.show(ctx, standing[i], words, origins)
			if err != nil {
				return err
			}

			if d.reader.IsOwnData() || d.keepsMarks && d.reader.IsInside(audience.Group{Workspace: d.ws.ID}) {
				d.marked[len(d.decrypted)] = markedtext.FromOffsets(words)
			}
			d.decrypted = append(d.decrypted, markedtext.ParagraphWithPositions(d.truncate(usertext.Text(text)), inNotes))
		}
	}

	return nil
}

// open returns texts as the people service decrypts them. Its only other caller is the search for former names,
// which passes on no text.
func (w *Workspace) open(ctx context.Context, texts []*peoplev1.SealedWords) (opened []*peoplev1.OpenedWords, err error) {
	for len(opened) < len(texts) {
		pending := texts[len(opened):]
		req := &peoplev1.OpenRequest{Workspace: w.ID, Words: pending[:countFitting(pending)]}
		resp, err := bus.Call(ctx, w.Reader.Store.Conn, peoplecall.Open, req)
		if err != nil {
			return nil, err
		}
		if len(resp.Words) != len(req.Words) {
			return nil, decider.Refuse("people/answer-incomplete")
		}
		opened = append(opened, resp.Words...)
	}
	return opened, nil
}

// isProse reports whether a note can stand in for the texts of a field. It cannot for a name, a code or an address,
// which other code compares or follows.
func isProse(field string) bool {
	return slices.Contains([]string{"question", "text", "title", "reason", "objection", "place", "purpose"}, field)
}

// countFitting returns at least one.
func countFitting(texts []*peoplev1.SealedWords) int {
	totalBytes := 0
	for i, text := range texts {
		totalBytes += proto.Size(text)
		if (i == maxRequestTexts || totalBytes > maxRequestBytes) && i > 0 {
			return i
		}
	}

	return len(texts)
}

// truncate shortens a text if the response would otherwise exceed maxBytes, and adds its length to the running total.
func (d *Decrypter) truncate(text string) string {
	if d.maxBytes > 0 && d.decryptedBytes+len(text) > d.maxBytes {
		if letters := []rune(text); len(letters) > truncatedLength {
			text = string(letters[:truncatedLength]) + "…"
		}
	}

	d.decryptedBytes += len(text)
	return text
}

// Text returns the plain text of an encrypted text, once Fetch has decrypted it. It returns "" if the text is empty,
// was not fetched, must not be shown, or its key was destroyed. Erased prose is placeholder.Erased (see readsAsErased), and
// prose whose key is lost is placeholder.Lost.
func (d *Decrypter) Text(text decider.Words) string {
	if text.Sealed == nil {
		return ""
	}
	if d.reader.Withholds(text, d.group) {
		return d.reader.InPlaceOfWithheld(text, d.group)
	}
	if i, isQueued := d.positions[newTextKey(text)]; isQueued && i < len(d.decrypted) {
		return d.decrypted[i]
	}

	return ""
}

// Marked returns a fetched text with all its names, which package audience must still hide. It is empty unless the
// reader is downloading her own data, or d is KeepingMarks for a reader inside the workspace's groups.
func (d *Decrypter) Marked(text decider.Words) markedtext.Text {
	if text.Sealed == nil {
		return nil
	}
	if i, isQueued := d.positions[newTextKey(text)]; isQueued {
		return d.marked[i]
	}

	return nil
}
