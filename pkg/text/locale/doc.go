// Package locale has the conventions of language and country, which know nothing of meetings: days and the time zone,
// the order of names, the numbers of a list, and where a sentence ends.
package locale
