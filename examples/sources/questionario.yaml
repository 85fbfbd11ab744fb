# Verbale di un incontro di soli operatori, preparato da un questionario su carta e da un focus group.
# Persone e fatti sono inventati.
format: tavolo-minutes/1
department: {id: dsm-esempio, name: DSM Esempio, region: Emilia-Romagna}
initiative: {id: mensa, title: La mensa del Centro diurno, scope: area, area: rehabilitation, stage: design}
session: {id: 2026-04-09, title: Riunione di équipe, opened_at: 2026-04-09 14:00, closed_at: 2026-04-09 15:00}
participants:
  - {id: p1, constituency: professional}
  - {id: p2, constituency: professional}
  - {id: p3, constituency: professional}
items:
  - id: 2026-04-09-i1
    title: L'orario del pranzo
    sources:
      - id: q1
        kind: questionnaire
        title: Tre domande sul pranzo
        closed_on: 2026-03-27
        asked: {user: 14, professional: 6}
        answered: 17                  # più dei 6 operatori: ha risposto anche chi usa i servizi
        questions:
          - text: A che ora preferisci pranzare?
            options:
              - {title: Alle 12, people: 5}
              - {title: Alle 13, people: 11}
              - {title: Non so, people: 1}
          - text: Che cosa manca?
            several: true
            options:
              - {title: Più verdura, people: 9}
              - {title: Il caffè, people: 12}
            none_of_these: 2
          - text: Il tempo per mangiare basta.
            ratings: [1, 2, 2, 7, 4]  # da «per niente d'accordo» a «del tutto d'accordo»
        reply: {outcome: partly, text: Da maggio si pranza alle 13. Per il caffè chiediamo un preventivo., due: 2026-05-04}
      - id: f1
        kind: focus_group
        title: I familiari e il pranzo
        closed_on: 2026-04-02
        asked: {family: 6}
        answered: {family: 5}
    decision:
      id: d1
      question: Spostare il pranzo alle 13?
      charter: {rule: {method: majority}}
      electorate:
        - {participant: p1, standing: binding_vote, ballot: for}
        - {participant: p2, standing: binding_vote, ballot: for}
        - {participant: p3, standing: binding_vote, ballot: against}
