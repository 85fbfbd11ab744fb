# Un anno del gruppo «Casa di quartiere». Persone e fatti sono inventati.
department: DSM Valle Serena
region: Toscana
group: Casa di quartiere
title: Assemblea
place: Sala comune
reason: Riguarda tutta la casa.
people:
  user: [Anna, Davide, Elisa, Karim, Marta, Paolo, Ugo, Zoe]
  family: [Franca, Sergio]
  psw: [Nadia, Omar]
  professional: [Chiara, Giulio, Irene, Luca, Silvia]
  director: [Teresa]
withoutPhone: [Nadia, Omar]
hideSide: [Davide, Paolo, Sergio, Ugo, Zoe]
firstMeeting: {Zoe: 11}
lastMeeting: {Ugo: 34}
noteTaker: Chiara
director: Teresa
notice:
  controller: Azienda sanitaria di Valle Serena (inventata), via dell'Esempio 1. E-mail privacy@valle-serena.example.
  officer: Scrivi a rpd@valle-serena.example.
  purposes: Mostrare come funziona Tavolo. Le persone e gli incontri sono inventati.
  basis: Nessuna. È una prova. Non scrivere qui dati veri.
  hosting: È il computer di chi ha avviato la prova.
  authority: Nessuno, perché è una prova.
  accessibility_contact: accessibilita@valle-serena.example (inventato)

meetings:
  - weeksAgo: 48
    items:
      - title: Come stiamo insieme
        by: Chiara
        notes:
          - Servono poche regole, che valgano per tutti.
          - Per molti conta soprattutto che quello che si racconta qui resti qui.
        agreed: Adottiamo le regole della casa.
        matter: group
        confirmed: [Anna, Davide, Elisa, Karim, Marta, Franca]
        adoptsHouseRules: true
        tasks:
          - {text: Appendere le regole in sala, by: [Anna], dueInWeeks: -44, doneWeeksAgo: 43}
      - title: La sala d'attesa del centro
        by: Elisa
        notes:
          - Si aspetta anche un'ora, e le sedie sono quattro.
        asked: Chiediamo più sedie e l'acqua nella sala d'attesa.
        matter: service
        confirmed: [Elisa, Karim]
        steps:
          - {weeksAgo: 46, step: "yes", byDirector: true, dueInWeeks: -40}
          - {weeksAgo: 39, step: done}
  - weeksAgo: 43
    absent: [Paolo, Silvia]
    items:
      - title: Un orto nel cortile
        by: Davide
        notes:
          - Il cortile è vuoto, e c'è chi sa coltivare i pomodori.
          - Serve qualcuno che annaffi d'estate. Faremo dei turni.
        agreed: Facciamo un orto nel cortile.
        matter: group
        confirmed: [Davide, Marta]
        tasks:
          - {text: Preparare la terra, by: [Davide, Sergio], dueInWeeks: -39, doneWeeksAgo: 39}
      - title: Arrivare alla casa il sabato
        by: Sergio
        notes:
          - Il sabato l'autobus non passa, e chi non guida resta a casa.
        asked: Chiediamo una navetta il sabato mattina.
        matter: plans
        steps:
          - weeksAgo: 41
            step: "no"
            byDirector: true
            reason: Quest'anno non ci sono soldi per un autista. Ne riparliamo con il prossimo bilancio.
  - weeksAgo: 39
    items:
      - title: Una gita insieme
        by: Marta
        words: {Marta: Vorrei andare al mare. È a un'ora di treno., Luca: Per una gita servono due operatori.}
        question: Fare una gita al mare?
        matter: group
        against: [Luca, Giulio, Paolo]
        tasks:
          - {text: Comprare i biglietti del treno, by: [Marta, Luca], dueInWeeks: -35, doneWeeksAgo: 34}
  - weeksAgo: 34
    absent: [Franca]
    items:
      - title: La sala del fumo
        by: Paolo
        words: {Paolo: D'inverno fuori fa freddo., Elisa: Il fumo arriva fino in cucina.}
        question: Permettere di fumare nella veranda?
        matter: group
        votingSides: [professional, psw]
        against: [Chiara, Irene, Silvia, Luca, Nadia]
      - title: La fermata dell'autobus
        by: Karim
        notes:
          - Quando piove si aspetta senza riparo.
        asked: Chiediamo una pensilina alla fermata davanti alla casa.
        to: Comune di Valle Serena
        tasks:
          - {text: Scrivere la lettera al Comune, by: [Karim, Giulio], doneWeeksAgo: 30}
        steps:
          - {weeksAgo: 30, step: sent}
          - {weeksAgo: 16, step: "yes", dueInWeeks: 12}
  - weeksAgo: 30
    items:
      - title: Il laboratorio di cucina
        by: Silvia
        words: {Silvia: Il lunedì mattina la cucina è libera., Karim: La mattina con le medicine faccio fatica ad alzarmi.}
        question: Tenere il laboratorio di cucina il lunedì alle 9?
        matter: group
        objection: {by: Karim, text: Alle 9 metà di noi non riesce a venire.}
        amended: Tenere il laboratorio di cucina il giovedì alle 15?
        tasks:
          - {text: Avvisare tutti del nuovo orario, by: [Silvia], dueInWeeks: -27, doneWeeksAgo: 25}
      - title: La casa durante le ferie
        by: Franca
        notes:
          - Quando la casa chiude, le famiglie restano sole.
        asked: Chiediamo che la casa resti aperta ogni giorno anche durante le ferie.
        matter: service
        steps:
          - weeksAgo: 27
            step: in_part
            byDirector: true
            reason: Con i turni possiamo coprire tre mattine a settimana.
            dueInWeeks: -21
          - {weeksAgo: 20, step: done}
  - weeksAgo: 25
    absent: [Elisa, Giulio]
    items:
      - title: Chi accoglie i nuovi
        by: Anna
        notes:
          - Il primo giorno aiuta parlare con chi c'è già passato.
          - Chi accoglie fa prima un breve corso.
        asked: Chiediamo un corso per chi affianca le persone nuove.
        matter: service
        confirmed: [Anna, Karim, Sergio]
        steps:
          - {weeksAgo: 20, step: "yes", dueInWeeks: -12}
          - {weeksAgo: 11, step: done}
      - title: I nuovi orari del centro
        by: Irene
        notes:
          - La direzione ha chiesto il nostro parere. Avevamo proposto due pomeriggi lunghi.
        heard: Il centro resta aperto fino alle 19 il martedì.
        matter: service
  - weeksAgo: 20
    items:
      - title: L'attesa per lo psicologo
        by: Davide
        notes:
          - Per un primo colloquio si aspettano quattro mesi.
        asked: Chiediamo un primo colloquio con lo psicologo entro un mese.
        matter: service
        confirmed: [Davide, Elisa, Marta]
        steps:
          - {weeksAgo: 16, step: not_yet}
          - {weeksAgo: 6, step: not_yet, reason: La direzione ne parlerà con l'azienda sanitaria.}
  - weeksAgo: 16
    items:
      - title: Il piano annuale del dipartimento
        by: Giulio
        notes:
          - Nella bozza non si parla di lavoro né di casa.
        asked: Proponiamo che il piano annuale preveda tirocini e appartamenti.
        matter: plans
        steps:
          - weeksAgo: 13
            step: in_part
            byDirector: true
            reason: Nel piano entrano sei tirocini. Per gli appartamenti serve il Comune.
            dueInWeeks: 20
      - title: Internet nella casa
        by: Paolo
        notes:
          - La rete senza fili non arriva in veranda.
        askedAlone: Portare la rete senza fili anche in veranda.
        steps:
          - {weeksAgo: 16, step: "yes"}
          - {weeksAgo: 11, step: done}
  - weeksAgo: 11
    absent: [Davide]
    items:
      - title: Un computer per tutti
        by: Karim
        notes:
          - Per cercare lavoro serve un computer con la stampante.
          - La biblioteca ne regala due, ma serve il permesso della direzione.
        asked: Chiediamo di mettere due computer nella sala comune.
        matter: service
        confirmed: [Karim, Marta, Paolo]
        tasks:
          - {text: Chiedere i due computer alla biblioteca, by: [Irene], dueInWeeks: 1}
        steps:
          - {weeksAgo: 8, step: "yes", byDirector: true, dueInWeeks: 5}
      - title: Il bilancio del prossimo anno
        by: Sergio
        notes:
          - La direzione ha chiesto il nostro parere. Avevamo proposto più fondi per il lavoro e per i trasporti.
        heard: Il bilancio del dipartimento aumenta i fondi per il lavoro.
        matter: plans
      - title: La cassa comune
        by: Anna
        words: {Anna: Con la cassa comune possiamo comprare un calcetto., Franca: Io terrei i soldi per la prossima gita.}
        question: Comprare un calcetto con la cassa comune?
        matter: group
        against: [Franca, Sergio, Elisa]
  - weeksAgo: 6
    items:
      - title: La festa di quartiere
        by: Elisa
        notes:
          - Se apriamo le porte, i vicini ci conoscono.
          - Tanta gente può mettere ansia. Serve una stanza tranquilla.
        agreed: Partecipiamo alla festa di quartiere, con una stanza tranquilla.
        matter: group
        confirmed: [Anna, Elisa, Marta, Franca, Irene]
        denied: [Paolo]
        tasks:
          - {text: Preparare i volantini per la festa, by: [Elisa, Anna], dueInWeeks: 4}
      - title: Il pranzo della domenica
        by: Anna
        notes:
          - La domenica molti mangiano da soli.
        asked: Chiediamo il pranzo alla casa anche la domenica.
        matter: service
        steps:
          - {weeksAgo: 2, step: "no", reason: La domenica la mensa dell'ospedale non consegna.}
  - weeksAgo: 2
    items:
      - title: Aprire la sera
        by: Marta
        notes:
          - Chi lavora non può mai venire.
          - Per un turno in più serve il sì della direzione.
        asked: Chiediamo di aprire il mercoledì fino alle 21.
        matter: service
        confirmed: [Marta]
      - title: I lavori al tetto
        by: Luca
        notes:
          - La direzione ha già fissato le date con l'impresa.
        told: La casa resta chiusa per una settimana, durante i lavori al tetto.
        matter: service
      - title: Un cane in cortile
        by: Paolo
        notes:
          - Prima di decidere chiediamo se qualcuno è allergico.
        tasks:
          - {text: Chiedere se qualcuno è allergico ai cani, by: [Paolo]}

next:
  - {title: Il bilancio dell'orto, by: Davide}
  - {title: Le gite del prossimo anno, by: Marta}
  - {title: Un corso di fotografia, by: Karim}

questionnaire:
  title: Come va il pranzo?
  questions:
    - {text: "A che ora preferisci pranzare?", options: [Alle 12, Alle 13]}
    - {text: "Ti va di aiutare in cucina?", options: [Sì, Ogni tanto, "No"]}
  answered: [Anna, Davide, Elisa, Karim, Marta, Franca, Chiara, Irene]

houseRules:
  title: Le regole della casa
  passages:
    - {by: Anna, text: Quello che una persona racconta qui resta qui.}
    - {by: Paolo, text: Ognuno può uscire da un incontro senza dire perché.}
    - {by: Irene, text: Chi usa la cucina la lascia pulita.}
