// Package text groups the handling of text: the catalogue of all sentences, languages and dates, what users type, and
// texts with marked names. Code belongs here if it works on any text. Choosing the sentence for a fact belongs in
// pkg/wording.
package text
