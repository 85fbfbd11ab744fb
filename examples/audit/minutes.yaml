# Invented minutes. Everyone agrees, but the management has the last word.
# With "ratification: none" and without "acts", the roles become decisive.
format: tavolo-minutes/1
department: {id: dsm-lago, name: Lakeside mental health department, region: Lombardia}
initiative: {id: garden, title: Garden committee}
session: {id: m1, title: March meeting, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants:
  - {id: u1, name: Ada, constituency: user}
  - {id: u2, name: Bruno, constituency: user}
  - {id: p1, name: Carla, constituency: professional}
items:
  - id: i1
    title: Our weekends
    proposed_by: u1
    decision:
      id: d1
      question: Open the garden on Saturdays?
      charter: {rule: {method: agreement}, ratification: merit, matter: service}
      acts:
        - {kind: final_act, same_as_outcome: false, at: 2026-03-20}   # the management says no
