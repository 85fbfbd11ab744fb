# What every-key.yaml leaves out: a usual rule that an export keeps, days without a time, and rarer values.
format: tavolo-minutes/1
department: {id: dsm}
initiative:
  id: csm
  standing_rule: {source: Regolamento, since: 2024-01-01, last_word: group, rule: {method: majority}}
session: {id: s1, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants:
  - {id: u1, constituency: user}
  - {id: sole, constituency: association, name: Associazione Sole, body: association, speaks_for: [user]}
items:
  - id: i1
    title: L'orto
    sources:
      - id: q1
        kind: questionnaire
        answered: {user: 8}
        questions:
          - {text: Dove, answered: 8, options: [{title: In cortile, people: almost_all}, {title: Sul tetto, people: few_or_none}]}
    decisions:
      - id: d1
        electorate: [{participant: sole, standing: binding_vote, ballot: for}]
        acts: [{kind: implemented, at: 2026-04-02}]
      - id: d2
        charter: {rule: {method: majority, tie: lot}, electorate: here}
        electorate:
          - {participant: sole, standing: binding_vote, ballot: for}
          - {participant: u1, standing: binding_vote, ballot: against, late: true}
        lot: {drawn: [for]}
