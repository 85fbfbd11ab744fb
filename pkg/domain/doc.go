// Package domain holds the business rules of Tavolo. The packages below it do no I/O and use neither the clock nor
// randomness. Each is either a decider, which returns the events that a command causes, or a set of pure functions
// that derive information from events. A rule belongs here if it says what may happen or what an outcome means. The
// packages import only one another and the contract.
//
// Screens and documents use the words of docs/glossary.md. Some names in the code differ from them, because events and
// the API cannot be renamed:
//
//   - A department is a workspace. It has its own event log.
//   - A group is an initiative.
//   - A meeting is a session.
//   - A side, such as service users, families or professionals, is a constituency.
//   - The rule of a decision is its charter, which is fixed before voting opens.
//   - The last word is the ratification.
//
// The code also needs these terms:
//
//   - An item is a topic on an agenda, and can return in later meetings. A contribution is what a participant said
//     about it.
//   - A decision is a question with its rule, its electorate, the vote or agreement, the outcome and what followed.
//   - The electorate is everyone who is informed, consulted or entitled to vote. An elector's standing says which.
//   - A seat is one entry of an attendance list, or one participant id of a person.
//   - An office, such as chair or secretary, is a task in one meeting.
//   - A role is none, consultative, decisive or other. Package role derives it from the events; it is never entered.
//   - Power is how often a vote would change the outcome under the rule (package power).
//   - A tutor is a participant whom another one chose for support. A signal is an obstacle to a person's taking part,
//     which only they and their tutor can read (package evidence).
//   - A delegation is the participants who represent an organisation in a group.
//   - A sealed text is encrypted. Each name and text in the event log has its own key, so that it can be erased.
//
// Other packages store events (pkg/eventlog), authorize commands (services/gateway/access) and have the
// sentences that people read (pkg/text/catalogue).
package domain
