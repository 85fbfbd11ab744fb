package minutesfile

import "strings"

// This file has the object codecs (see keys.go) of the questionnaires and focus groups that prepared an agenda item.

var sourceCodec = objectCodec[Source]{
	name: "source",
	fields: []fieldCodec[Source]{
		idField("id", func(s *Source) *string { return &s.ID }).asRequired(),
		enumField("kind", sourceKinds, "", func(s *Source) *SourceKind { return &s.Kind }).asRequired(),
		textField("title", func(s *Source) *string { return &s.Title }),
		dayField("closed_on", func(s *Source) *Day { return &s.ClosedOn }),
		headCountField("asked", func(s *Source) **HeadCount { return &s.Asked }),
		{
			key: "answered", required: true,
			read: func(r *reader, n *node, into *Source) {
				count := r.readHeadCount(n)
				into.Answered.Total = count.sum()
				if count != nil && n.kind == objectNode {
					into.Answered.By = *count
				}
			},
			write: func(from *Source) *node {
				if from.Answered.By == nil {
					return newNumberNode(from.Answered.Total)
				}
				return from.Answered.By.toNode()
			},
		},
		headCountField("answered_at_least", func(s *Source) **HeadCount { return &s.AnsweredAtLeast }),
		objectField("employed_users", &employedUsersCodec, func(s *Source) **EmployedUsers { return &s.EmployedUsers }),
		codesField("respondents", nil, readID, func(s *Source) *[]string { return &s.Respondents }),
		listField("questions", &sourceQuestionCodec, func(s *Source) *[]SourceQuestion { return &s.Questions }),
		objectField("reply", &sourceReplyCodec, func(s *Source) **SourceReply { return &s.Reply }),
	},
}

var employedUsersCodec = objectCodec[EmployedUsers]{
	name: "employed_users", inline: true,
	fields: []fieldCodec[EmployedUsers]{
		numberField("asked", 0, 0, func(e *EmployedUsers) *int64 { return &e.Asked }),
		optionalField("answered", func(e *EmployedUsers) **int64 { return &e.Answered },
			numberReader(0), func(people *int64) *node { return newNumberNode(*people) }),
	},
}

var sourceQuestionCodec = objectCodec[SourceQuestion]{
	name: "source_question",
	fields: []fieldCodec[SourceQuestion]{
		requiredTextField("text", func(q *SourceQuestion) *string { return &q.Text }),
		boolField("several", false, func(q *SourceQuestion) *bool { return &q.Several }),
		numberField("answered", 0, 0, func(q *SourceQuestion) *int64 { return &q.Answered }),
		listField("options", &sourceOptionCodec, func(q *SourceQuestion) *[]SourceOption { return &q.Options }),
		countField("none_of_these", func(q *SourceQuestion) *Count { return &q.NoneOfThese }),
		{
			key:   "ratings",
			read:  func(r *reader, n *node, into *SourceQuestion) { into.Ratings = readList(r, n, readCount) },
			write: func(from *SourceQuestion) *node { return newListNode(from.Ratings, oneLine, countNode) },
		},
	},
}

var sourceOptionCodec = objectCodec[SourceOption]{
	name: "source_option", inline: true,
	fields: []fieldCodec[SourceOption]{
		requiredTextField("title", func(o *SourceOption) *string { return &o.Title }),
		countField("people", func(o *SourceOption) *Count { return &o.People }),
	},
}

var sourceReplyCodec = objectCodec[SourceReply]{
	name: "source_reply", inline: true,
	fields: []fieldCodec[SourceReply]{
		enumField("outcome", replyValues, "", func(r *SourceReply) *Reply { return &r.Outcome }).asRequired(),
		textField("text", func(r *SourceReply) *string { return &r.Text }),
		dayField("due", func(r *SourceReply) *Day { return &r.Due }),
		dayField("given_on", func(r *SourceReply) *Day { return &r.GivenOn }),
	},
}

// decisionSourcesField reads and writes a decision's key `sources`, which lists the questionnaires and focus groups
// that informed the decision. An empty list means none. If the key is omitted, all sources of the agenda item apply.
var decisionSourcesField = func() fieldCodec[Decision] {
	idsCodec := codesField("sources", nil, readID, func(ids *[]string) *[]string { return ids }).withEmptyList()
	read := func(r *reader, n *node) (ids []string) {
		idsCodec.read(r, n, &ids)
		return append([]string{}, ids...) // never nil
	}
	return optionalField(idsCodec.key, func(d *Decision) **[]string { return &d.Sources }, read, idsCodec.write)
}()

func requiredTextField[T any](key string, fieldAddr func(*T) *string) fieldCodec[T] {
	f := textField(key, fieldAddr).asRequired()
	readText := f.read

	f.read = func(r *reader, n *node, into *T) {
		readText(r, n, into)
		if n.kind == textNode && strings.TrimSpace(n.value) == "" {
			r.reportInvalid(n, "minutes/nothing-written", "key", key)
		}
	}

	return f
}

func countField[T any](key string, fieldAddr func(*T) *Count) fieldCodec[T] {
	return valueField(key, 0, fieldAddr, readCount, func(c Count) *node { return countNode(&c) })
}

func readCount(r *reader, n *node) Count {
	if n.kind == numberNode {
		return Count(r.readWholeNumber(n, 0))
	}

	for maskedCount, word := range keywordByMaskedCount {
		if n.kind == textNode && n.value == word {
			return maskedCount
		}
	}

	r.reportBadType(n, "minutes/expects-count")
	return 0
}

func countNode(c *Count) *node {
	if c.isMasked() {
		return newTextNode(keywordByMaskedCount[*c])
	}
	return newNumberNode(int64(*c))
}
