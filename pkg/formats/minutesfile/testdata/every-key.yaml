# Every key of the format at least once; all of it can have happened.
format: tavolo-minutes/1
department: {id: dsm-bologna, name: DSM-DP Bologna, region: Emilia-Romagna}
initiative: {id: csm-orari, title: Orari del Centro diurno, scope: area, area: rehabilitation, stage: design, standing_rule: {source: "Regolamento, art. 4", since: 2024-01-01, last_word: group, rule: {method: majority}}}
session: {id: 2026-03-05, title: Terzo incontro, kind: meeting, opened_at: 2026-03-05T16:00:00+01:00, closed_at: 2026-03-05T18:00:00+01:00, place: Sala grande, present_count: 15}
participants:
  - {id: u1, constituency: user, name: Prova Uno}
  - {id: u2, constituency: user}
  - {id: u3, constituency: user}
  - {id: 12, constituency: family}
  - {id: s1, constituency: psw, employed_by_department: true}
  - {id: p1, constituency: professional, appointed: [facilitator, secretary]}
  - {id: p2, constituency: professional}
  - {id: dir, constituency: director}
  - {id: guest}
  - {id: sole, constituency: association, name: Associazione Sole, body: association, speaks_for: [user], excused: true}
  - {id: s2, constituency: psw, from: "16:30", until: 2026-03-05T17:30:00+01:00}
  - {id: visitor, guest: true}
items:
  - id: i1
    title: Apertura del sabato
    proposed_by: u1
    contributions:
      - {by: u1, kind: proposal, seconds: 90, text: "Aprire anche di sabato: è il giorno più lungo"}
      - {by: p1, kind: statement, seconds: 200, answers: 1}
      - {by: dir, kind: report, answers: 1, reply: partly}
    decision:
      id: d1
      question: Aprire il Centro diurno il sabato mattina?
      charter:
        rule:
          method: majority
          threshold: majority
          base: cast
          tie: chair
          chair: p2
          quorum: {fraction: 1/2, by_weight: true, constituencies: {user: 2}}
          veto: [u1]
          requires_for: [s1]
          min_members_for: 4
          second_call: {quorum: {fraction: 1/3, by_weight: true}, after_minutes: 60}
        ratification: none
        secret: false
        precommitted_by: dir
      electorate:
        - {participant: u1, standing: binding_vote, ballot: for}
        - {participant: s1, standing: veto, weight: 2, ballot: for}
        - {participant: p1, standing: binding_vote, mandate: m1, ballot: against}
        - {participant: p2, standing: binding_vote, mandate: m1, ballot: against, ballot_by: entered, late: true, left: true}
        - {participant: u2, standing: binding_vote, proxy: {to: u1, instructed: false}, ballot: for}
        - {participant: u3, standing: binding_vote, present: false, proxy: {to: u1, instructed: true}, ballot: abstain}
        - {participant: 12, side_hidden: true, standing: binding_vote, recused: true}
        - {participant: dir, standing: informed}
        - {participant: guest, standing: consulted, advice: for}
      acts:
        - {kind: final_act, by: dir, same_as_outcome: true, at: 2026-03-09T10:00:00+01:00}
        - {kind: implementation_due, owner: p1, due: 2026-04-01}
        - {kind: objection_raised, objector: p1, at: 2026-03-05T17:00:00+01:00}
        - {kind: objection_dismissed, objector: p1, by: electorate, allowed_by_rule: true}
        - {kind: reversed, by: electorate, at: 2026-05-05T17:00:00+02:00}
        - {kind: implemented}
  - id: i2
    title: Scelta del logo
    decisions:
      - id: d2
        question: Quale logo?
        charter:
          rule:
            method: constituencies
            constituencies:
              - {of: [user, family], threshold: "2/3", base: present, min_present: 2}
              - {of: [professional], threshold: 1}
            quorum: {count: 5}
            call: second
          secret: true
        electorate:
          - {participant: u1, standing: binding_vote, cast: true}
          - {participant: u2, standing: binding_vote, cast: true}
          - {participant: u3, standing: binding_vote, cast: true}
          - {participant: p1, standing: binding_vote, cast: true, weight: 2}
          - {participant: p2, standing: binding_vote}
        tally: {for: 3, against: 2, abstain: 0}
        tally_by_constituency: {user: {for: 2, against: 1}, professional: {for: 1, against: 1}}
      - id: d3
        question: Consenso sul percorso
        charter:
          rule: {method: consensus}
        electorate:
          - {participant: u1, standing: consent}
        claimed_consensus: true
        claimed_outcome: adopted
      - id: d4
        question: Decide il direttore
        charter:
          rule: {method: sole, holder: dir}
        electorate:
          - {participant: dir, standing: binding_vote, ballot: for}
      - {id: d5, question: Rinviata, acts: [{kind: deferred}]}
  - id: i3
    title: Una navetta
    earlier_titles: [Un bus la sera, "Un bus: quando?"]
    refused_because: Costa troppo
    admitted_because: Lo chiedono in tanti
    notes: [Il sabato il bus non passa., Se ne parla da un anno.]
    postponed: true
    documents: [{title: Orari dei bus, url: "https://example.org/orari?a=1&b_c=2", by: u1}]
    decision:
      id: d6
      question: Chiedere una navetta?
      amendments: [{text: Una navetta la sera}, {text: Una navetta il sabato sera, takes_up: 1, objector: u2}]
      charter: {rule: {method: majority}, ratification: legality, ratifier: La direzione, confirmer: dir, confirm_within_days: 30, confirm_from_sending: true}
      present_count: {user: 12, undeclared: 3}
      tally: {for: 20, against: 1, abstain_unknown: true}
      stated_outcome: adopted
      acts: [{kind: implementation_refused, by: dir, reason: Mancano i fondi}]
      disputes:
        - {by: u1, text: Eravamo di più, at: 2026-03-06T10:00:00+01:00, earlier_proposals: [{by: p2, text: Si aggiunge una nota, at: 2026-03-06T11:00:00+01:00, declined: true, answer: Non basta}], proposed_by: p1, proposal: Si corregge, proposed_at: 2026-03-07T10:00:00+01:00, ended: agreed, answer: Va bene, ended_at: 2026-03-08T10:00:00+01:00}
      corrected_because: [Mancava un voto]
  - id: i4
    title: Il giorno
    decisions:
      - id: d7
        question: In quale giorno apriamo?
        options: [{id: sab, title: Sabato}, {id: dom, title: Domenica}, {id: lun}]
        charter:
          rule: {method: approval, tie: runoff, requires: [user], min_support: 1/3, places: 1}
        electorate:
          - {participant: u1, standing: binding_vote, choices: [sab, dom]}
          - {participant: u2, standing: binding_vote, choices: sab}
          - {participant: p1, standing: binding_vote, choices: [none]}
          - {participant: dir, standing: consulted, choices: [lun]}
      - id: d8
        question: A chi vanno i fondi?
        options: [{id: bus, title: Navetta}, {id: orto, title: Orto}]
        charter:
          rule: {method: dots, dots: 5, most: 3}
        electorate:
          - {participant: u2, standing: binding_vote, choices: {bus: 3, orto: 2}}
      - id: d9
        question: Chi ci rappresenta?
        options: [{id: ada, title: Ada}, {id: ivo, title: Ivo}, {id: eva, title: Eva}]
        charter:
          rule: {method: ranked, count: stv, places: 2}
        electorate:
          - {participant: u3, standing: binding_vote, ranking: [ada, [ivo, none]]}
      - id: d10
        question: Chi comincia?
        options: [{id: ada, title: Ada}, {id: ivo, title: Ivo}]
        charter:
          rule: {method: one, tie: lot}
        electorate:
          - {participant: u1, standing: binding_vote, choices: ada}
          - {participant: u2, standing: binding_vote, choices: ivo}
        lot: {seed: f3Zk0}
      - id: d11
        question: Chi finisce?
        options: [{id: ada, title: Ada}, {id: ivo, title: Ivo}]
        charter:
          rule: {method: one, tie: lot}
        electorate:
          - {participant: u1, standing: binding_vote, choices: ada}
          - {participant: u2, standing: binding_vote, choices: ivo}
        lot: {drawn: [ivo]}
      - id: d12
        question: Di che colore è la porta?
        options: [{id: blu, title: Blu, votes: 2, place: 1}, {id: rosa, title: Rosa, votes: 1}]
        charter: {secret: true, rule: {method: one}}
        electorate:
          - {participant: u1, standing: binding_vote, cast: true}
          - {participant: u2, standing: binding_vote, cast: true}
          - {participant: u3, standing: binding_vote, cast: true}
          - {participant: p1, standing: binding_vote, cast: true}
          - {participant: p2, standing: binding_vote, cast: true}
        stated_outcome: adopted
  - id: i6
    title: Il pranzo
    sources:
      - id: q1
        kind: questionnaire
        title: Domande sul pranzo
        closed_on: 2026-02-27
        asked: {user: 14, professional: 6}
        answered: 17
        answered_at_least: {user: 11}
        questions:
          - {text: A che ora, answered: 16, options: [{title: Alle 12, people: 5}, {title: Alle 13, people: 11}]}
          - text: Che cosa manca
            several: true
            answered: 8
            options: [{title: Verdura, people: almost_all}, {title: Frutta, people: 4}]
            none_of_these: few_or_none
          - {text: Il tempo basta, ratings: [1, 2, 2, 7, 4]}
        reply: {outcome: accepted, text: Da maggio, due: 2026-05-04, given_on: 2026-03-02}
      - id: f1
        kind: focus_group
        asked: {user: 4, family: 2}
        answered: {user: 3}
        employed_users: {asked: 1, answered: 1}
        respondents: [u3]
    decision: {id: d13, sources: [q1], stated_outcome: adopted}
  - id: i20
    title: La macchina del caffè
    decisions:
      - id: d20
        question: Comprarla nuova
        charter: {rule: {method: agreement}, only_advises: true, to_other_body: true, ratifier: Comune, open_question: true}
        electorate: [{participant: u1, standing: consent}]
        acts: [{kind: sent}, {kind: not_yet}, {kind: stopped_waiting}, {kind: passed_on, written_at: 2026-12-01T10:00:00Z}, {kind: final_act, by: p1, same_as_outcome: true, in_part: true}]
      - id: d21
        question: Non si ripara
        charter: {rule: {method: elsewhere, by_management: true}}
        electorate: [{participant: u1, standing: consulted}]
      - id: d22
        question: Si sposta in cucina
        charter: {rule: {method: elsewhere}, followed: in_part, matter: service}
        electorate: [{participant: u2, standing: consulted}]
        acts: [{kind: implemented, from_tasks: true}]
      - {id: d23, question: Un bollitore, member_request: true, asked_by: u3, acts: [{kind: not_yet, reason: Si vedrà}]}
refused_items:
  - id: i5
    title: Un cinema in giardino
    proposed_by: u2
    earlier_titles: [Un cinema]
    refused_because: Non tocca a noi deciderlo
    admitted_because: A giugno se ne parla
    documents: [{title: Il preventivo, url: "https://example.org/cinema"}]
opening_notes: [La seduta si apre in giardino.]
closing_notes: [La seduta è tolta alle cinque.]
version: v0
