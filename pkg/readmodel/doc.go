// Package readmodel groups the pure computations behind queries, such as the evaluators' figures, the table of people
// and the summary of an outcome. A computation belongs here if it reads the record's state and changes nothing. Its
// tables belong in the service views.
package readmodel
