publiccodeYmlVersion: "0.4"
name: Tavolo
url: "https://example.org/tavolo.git" # a placeholder, because the format requires an address
softwareVersion: 2.0.0
platforms: [linux]
categories: [collaboration, it-security]
developmentStatus: beta # until a real group has tried it
softwareType: standalone/web
description:
  it:
    shortDescription: Dove un gruppo di co-produzione in salute mentale si riunisce e decide, e vede che ruolo ha avuto ciascuno.
    longDescription: >
      Tavolo serve agli incontri in cui chi usa i servizi di salute mentale, i familiari e gli operatori decidono insieme. Il gruppo scrive gli
      appunti su un solo computer, anche senza connessione, e ne ricava il verbale e l'elenco di che cosa ha chiesto e di com'è finita. Se vuole
      contare i voti, può votare dal telefono. Dal registro, e solo da quello, Tavolo mostra per ogni persona e per ogni parte se il ruolo è stato
      nessuno, consultivo, decisionale o altro, perché, e che cosa lo prova. I nomi e i testi sono cifrati; il registro non si modifica, si
      corregge. Nessun gruppo vero lo ha ancora provato.
    features:
      - Appunti su un solo computer, anche senza connessione
      - Verbali da stampare, anche per Word e in YAML e JSON
      - Richieste alla direzione e risposte, in un foglio per la bacheca
      - Ruoli ricavati dal registro, con le prove
      - Voti dal telefono, con il potere di voto prima del voto
      - Pagine in italiano, inglese e italiano facile
legal:
  license: BSD-3-Clause
maintenance:
  type: none
localisation:
  localisationReady: true
  availableLanguages: [it, en]
