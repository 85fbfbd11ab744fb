// Package outcomes groups the rules for what became of a decision or a request: its steps, its stage and its summary.
// Their sentences belong below internal/wording.
package outcomes
