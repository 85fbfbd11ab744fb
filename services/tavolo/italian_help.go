package main

import (
	"bytes"
	"cmp"
	"io"
	"os"
	"strings"

	"github.com/alecthomas/kong"
	"golang.org/x/term"
)

// Translations of --help. The English stands with each command and option; the tables add the Italian. A test walks
// through all commands and reports missing entries.

// italianHelp maps the English help of a command, an argument or an option to the Italian one.
var italianHelp = map[string]string{
	"Tavolo records co-production meetings and shows, from the record, which role each person really had.": "Tavolo registra gli incontri di coprogettazione e mostra, dal registro, che ruolo ha avuto davvero ciascuno.",
	"Show context-sensitive help.": "Mostra questo aiuto.",

	"Run Tavolo. The first start prints the address to open.":                                                                                                                                            "Avvia Tavolo. La prima volta scrive l'indirizzo da aprire.",
	"Judge minutes files: who had which role, why, and what proves it. Nothing is installed, kept or sent.":                                                                                              "Giudica dei verbali: chi ha avuto quale ruolo, perché, e che cosa lo prova. Non si installa, non resta e non parte nulla.",
	"Record minutes files for good. The same file twice changes nothing; a corrected one is recorded as a correction.":                                                                                   "Registra dei verbali per sempre. Lo stesso file due volte non cambia nulla; uno corretto resta come correzione.",
	"Do something in a running Tavolo as its operator: cancel a vote, move a meeting, propose how to settle a dispute. Nobody votes, agrees or speaks for somebody else.":                                "Fa qualcosa in un Tavolo acceso, come suo gestore: annullare un voto, spostare un incontro, proporre come chiudere una contestazione. Nessuno vota, approva o parla al posto di altri.",
	"Explain why a department's record went on from a copy. The entry that says so stays.":                                                                                                               "Spiega perché il registro di un dipartimento è ripartito da una copia. La voce che lo dice resta.",
	"What happened: mistake (the entry was made by mistake), recorded-again, or lost.":                                                                                                                   "Che cosa è successo: mistake (la voce è stata scritta per errore), recorded-again (registrato di nuovo) o lost (perso).",
	"Number of the entry in the record, as on the department's page of the record. Default: the last one that says so.":                                                                                  "Numero della voce nel registro, come nella pagina del registro del dipartimento. Se manca: l'ultima che lo dice.",
	"List, create and withdraw the tokens of a department's programs. Each allows one thing only.":                                                                                                       "Elenca, crea e ritira i codici dei programmi di un dipartimento. Ognuno permette una cosa sola.",
	"Create a token with this name, such as that of the program.":                                                                                                                                        "Crea un codice con questo nome, per esempio quello del programma.",
	"What the new token allows: figures, feeds, or minutes (with --group).":                                                                                                                              "Che cosa permette il nuovo codice: figures (i numeri), feeds (le notizie) o minutes (i verbali, con --group).",
	"Id of the initiative whose minutes it may record.":                                                                                                                                                  "Codice del percorso di cui può registrare i verbali.",
	"Last day of the new token. Default: in a year.":                                                                                                                                                     "Ultimo giorno del nuovo codice. Se manca: tra un anno.",
	"Withdraw a token at once, by its id in the list.":                                                                                                                                                   "Ritira subito un codice, con il suo numero nell'elenco.",
	"Say whether a running Tavolo is ready, for health checks.":                                                                                                                                          "Dice se un Tavolo acceso è pronto, per i controlli automatici.",
	"Say who had which role in everything recorded.":                                                                                                                                                     "Dice chi ha avuto quale ruolo, in tutto quello che è registrato.",
	"Explain one answer: the rule, the events, and what would have made it decisive.":                                                                                                                    "Spiega una risposta: la regola, i fatti, e che cosa avrebbe reso decisionale quel ruolo.",
	"Say what evaluators ask of a period: Table 3 beside the published one, departments, what an auditor would circle, figures.":                                                                         "Dice quello che chi valuta chiede di un periodo: la tavola 3 accanto a quella pubblicata, i dipartimenti, che cosa guardare da vicino, i numeri.",
	"Write roles, departments, Table 3 and findings for other programs: SPSS, Excel, CSV, a data package, Popolo.":                                                                                       "Scrive ruoli, dipartimenti, tavola 3 e rilievi per altri programmi: SPSS, Excel, CSV, un pacchetto di dati, Popolo.",
	"Record an invented year of many departments, to try things out and to measure. The same seed invents the same year.":                                                                                "Registra un anno inventato di molti dipartimenti, per provare e per misurare. Lo stesso seme inventa lo stesso anno.",
	"Say what each vote can do under a rule, before anyone votes, and propose rules under which the users could matter.":                                                                                 "Dice che cosa può ogni voto con una regola, prima che si voti, e propone regole con cui gli utenti potrebbero contare.",
	"Check that a record was not changed, with files alone: nothing is asked of anybody.":                                                                                                                "Controlla che un registro non sia stato cambiato, con i soli file: non si chiede nulla a nessuno.",
	"File with a checkpoint: history.txt of a department (/v1/workspaces/ID/export/history.txt), saved minutes, a feed, a workbook, a data package, or the text of the code that is printed on minutes.": "File con un sigillo: history.txt di un dipartimento (/v1/workspaces/CODICE/export/history.txt), un verbale salvato, un feed, una cartella di Excel, un pacchetto di dati, o il testo del codice stampato sui verbali.",
	"Somebody's name, as the list has it: then their devices are listed.":                                                                                                                                "Il nome di qualcuno, come sta nell'elenco: allora si vedono i suoi dispositivi.",
	"Sign this person out of a device, by its id in the list, or of all of them: all. A stolen phone opens nothing then.":                                                                                "Fa uscire questa persona da un dispositivo, con il codice che ha nell'elenco, o da tutti: all. Così un telefono rubato non apre più niente.",
	"Remove this person's passkeys, if they lost all of them.":                                                                                                                                           "Toglie le passkey di questa persona, se le ha perse tutte.",
	"Have another department keep what your record was, or keep it for another one.":                                                                                                                     "Fa conservare a un altro dipartimento com'era il proprio registro, o lo conserva per un altro.",
	"Write the file that another department keeps for this one: hashes of everything recorded, no words.":                                                                                                "Scrive il file che un altro dipartimento conserva per questo: le impronte di tutto il registro, nessuna parola.",
	"Pass the figures of departments to another machine, or read those of another one.":                                                                                                                  "Passare i dati dei dipartimenti a un'altra macchina, o leggere quelli di un'altra.",
	"Write the figures of this machine's departments to a signed file, for the machine that shows a region or the country. It has no person, group or decision.":                                         "Scrivere i dati dei dipartimenti di questa macchina in un file firmato, per la macchina che mostra una regione o l'Italia. Non contiene persone, gruppi o decisioni.",
	"Read the file of another machine, so that the pages of the region and the country count its departments.":                                                                                           "Leggere il file di un'altra macchina, così le pagine della regione e dell'Italia contano i suoi dipartimenti.",
	"File to write, such as /shared/figures-here.txt.":                                                                                                                                                   "File da scrivere, per esempio /shared/figures-here.txt.",
	"File that the other machine wrote.":                                                                                                                                                                 "File scritto dall'altra macchina.",
	"Public key of the other machine, from the people who run it. There, 'tavolo figures write' prints it.":                                                                                              "Chiave pubblica dell'altra macchina, avuta da chi la gestisce. Lì la scrive 'tavolo figures write'.",
	"Id of a department that does not take part. Repeat it for several.":                                                                                                                                 "Id di un dipartimento che non partecipa. Si può ripetere.",
	"File to write, such as /media/stick/tavolo-witness.zip.":                                                                                                                                            "File da scrivere, per esempio /media/chiavetta/tavolo-witness.zip.",
	"Keep what another department sent, and say if its record does not continue what you have of it.":                                                                                                    "Conserva quello che ha mandato un altro dipartimento, e dice se il suo registro non continua quello che si ha.",
	"File that the other department sent, or history.txt of one.":                                                                                                                                        "File mandato dall'altro dipartimento, o un history.txt.",
	"Your own data folder, where it is kept.":                                                                                                                                                            "La propria cartella dei dati, dove si conserva.",
	"Begin anew with a record that does not continue what is kept, because they told you of a restore. What was kept stays beside it.":                                                                   "Ricomincia con un registro che non continua quello conservato, perché hanno avvisato di un ripristino. Quello di prima resta accanto.",
	"List whose checkpoints are kept here.":                                                                                                                                                              "Elenca di chi si conservano qui i sigilli.",
	"Your own data folder.":                                                                                                                                                                              "La propria cartella dei dati.",
	"Anything kept from an earlier day that has a checkpoint. Then it is checked that today's record begins with that one.":                                                                              "Qualunque cosa conservata da un giorno precedente che abbia un sigillo. Si controlla che il registro di oggi cominci con quello.",
	"Public key that you were given. Default: the one that came with what you kept.":                                                                                                                     "La chiave pubblica ricevuta. Se manca, quella che era in ciò che si è conservato.",
	"List who belongs to a department, what they may do, and their short id there.":                                                                                                                      "Elenca chi fa parte di un dipartimento, che cosa può fare, e il suo codice breve lì.",
	"Give somebody who lost their phone their seat back, as its operator.":                                                                                                                               "Ridà il suo posto a chi ha perso il telefono, come gestore.",
	"Id of the initiative where they have a seat.":                                                                                                                                                       "Il codice dell'iniziativa in cui ha un posto.",
	"Their name, as the group knows it.":                                                                                                                                                                 "Il suo nome, come lo conosce il gruppo.",
	"Print the role rules.":                                                                                                                                                                              "Scrive le regole dei ruoli.",
	"Fold the whole log again and compare with the views that are in use.":                                                                                                                               "Rilegge tutto il registro e lo confronta con le viste in uso.",
	"Invite somebody to a department as its operator: the first facilitator, or whoever is locked out.":                                                                                                  "Invita qualcuno in un dipartimento, come gestore: chi facilita per primo, o chi è rimasto fuori.",
	"The department's id.": "Il codice del dipartimento.",
	"Have somebody forgotten as the operator: their name and their words, for ever. What the group decided stays.":                              "Fa dimenticare una persona, come gestore: il suo nome e le sue parole, per sempre. Quello che il gruppo ha deciso resta.",
	"Say how long a department keeps people's data, what another period would delete, and decide one.":                                          "Dice per quanto tempo un dipartimento conserva i dati delle persone, che cosa cancellerebbe un'altra durata, e ne decide una.",
	"Try or decide a period for words, documents or people.":                                                                                    "Prova o decide una durata per le parole (words), i documenti (documents) o le persone (people).",
	"For how many months, 6 to 600. 0: it is kept.":                                                                                             "Per quanti mesi, da 6 a 600. 0: si conserva.",
	"Decide it: the legal basis, and where the department wrote it down. Without it nothing changes.":                                           "Decide: la base giuridica, e dove il dipartimento l'ha scritta. Senza, non cambia niente.",
	"An initiative's id in which they have a seat.":                                                                                             "Il codice di un'iniziativa in cui ha un posto.",
	"Their short id there, such as u4, or their pseudonym.":                                                                                     "La sua sigla lì, come u4, oppure il suo pseudonimo.",
	"Why, without names: it stands on record.":                                                                                                  "Perché, senza nomi: resta agli atti.",
	"Without the week in which they can stop it on their own devices. Be sure who asked.":                                                       "Senza la settimana in cui la persona può fermare tutto dai suoi dispositivi. Essere certi di chi l'ha chiesto.",
	"File on another disk for a second copy of the list of who was forgotten: so they stay forgotten when an older backup is put back.":         "File su un altro disco per una seconda copia dell'elenco di chi è stato dimenticato: così resta dimenticato anche se si rimette una copia più vecchia.",
	"What whoever enters may do: read, take-part, facilitate, administer.":                                                                      "Che cosa può fare chi entra: read legge, take-part partecipa, facilitate facilita, administer amministra.",
	"How many people may enter with it. 0: any number.":                                                                                         "Quante persone possono entrare. 0: quante si vuole.",
	"For how many hours it holds, at most 1440.":                                                                                                "Per quante ore vale, al massimo 1440.",
	"Copy everything that must not be lost, while Tavolo runs: the record to one folder, its keys to another.":                                  "Copia tutto quello che non si deve perdere, a Tavolo acceso: il registro in una cartella, le sue chiavi in un'altra.",
	"Put a backup into an empty folder, or prove that it can be done (--drill).":                                                                "Rimette una copia in una cartella vuota, o prova che si può fare (--drill).",
	"Data folder, of a running or a stopped Tavolo.":                                                                                            "Cartella dei dati, di un Tavolo acceso o spento.",
	"Folder for the record. Each backup adds only what is new.":                                                                                 "Cartella per il registro. Ogni copia aggiunge solo quello che è nuovo.",
	"Folder for the keys of names and texts, on another disk or machine: who has both can read everything.":                                     "Cartella per le chiavi di nomi e testi, su un altro disco o computer: chi ha tutte e due può leggere tutto.",
	"Address of the outside NATS server that has the log. It keeps running.":                                                                    "Indirizzo del server NATS esterno che ha il registro. Resta acceso.",
	"File with the password of the user operator on that server.":                                                                               "File con la password dell'utente operator su quel server.",
	"Address of the other machine, whose standby takes over when this one fails, such as 10.0.0.2:8430 (docs/operations.md, Several machines).": "Indirizzo dell'altra macchina, che subentra quando questa si guasta, come 10.0.0.2:8430 (docs/operations.md, Several machines).",
	"Address of this machine for the other one.":                                                                                                "Indirizzo di questa macchina per l'altra.",
	"File standby.pem of tavolo nats-config, the same on both machines.":                                                                        "File standby.pem di tavolo nats-config, uguale sulle due macchine.",
	"Take over once although the other machine has changes that this one lacks: they are lost.":                                                 "Subentra una volta anche se l'altra macchina ha dati che qui mancano: vanno persi.",
	"Write the complete configuration of a cluster, with certificates: a server's name and address, such as n1=10.0.0.1. Give it 3 or 5 times.": "Scrive la configurazione completa di un gruppo di server, con i certificati: nome e indirizzo di un server, come n1=10.0.0.1. Si ripete 3 o 5 volte.",

	"Offer blind votes: secret votes in which the server does not learn whose ballot it stores. Not yet reviewed from outside; read SECURITY.md first.": "Offre i voti ciechi: voti segreti in cui il server non sa di chi è la scheda che conserva. Non ancora verificati da esperti esterni; leggi prima SECURITY.md.",

	"With the department's own login (docs/operations.md):":                                                                         "Con l'accesso del dipartimento (docs/operations.md):",
	"Address of the OpenID Connect provider, such as https://login.example.it. Needs --public-url.":                                 "Indirizzo del provider OpenID Connect, come https://login.example.it. Serve --public-url.",
	"Name of Tavolo at the provider (client id).":                                                                                   "Nome di Tavolo presso il provider (client id).",
	"File with the client secret.":                                                                                                  "File con il client secret.",
	"What people call this login. The button shows it.":                                                                             "Come le persone chiamano questo accesso. Si legge sul pulsante.",
	"Address of the provider inside your own network, such as 10.0.0.5:443. May be given again. Default: only the public internet.": "Indirizzo del provider dentro la propria rete, come 10.0.0.5:443. Si può ripetere. Se manca: solo Internet pubblica.",
	"With a standby on a second machine:":                                                                                           "Con una riserva su una seconda macchina:",
	"On how many servers of a cluster the record is stored: 3 or 5. With --nats, also raises it for what is recorded already.":      "Su quanti server di un gruppo si conserva il registro: 3 o 5. Con --nats lo aumenta anche per quello che è già registrato.",
	"Address of the running cluster whose secrets.yaml is in the folder.":                                                           "Indirizzo del gruppo di server acceso il cui secrets.yaml è nella cartella.",
	"How many pages can be open at once, on all devices together.":                                                                  "Quante pagine possono stare aperte insieme, su tutti i dispositivi.",
	"E-mail address of the operator, for warnings about a failed backup, a full disk or an expiring certificate. Needs --smtp.":     "Indirizzo e-mail di chi gestisce Tavolo, per avvisi su una copia non riuscita, un disco pieno o un certificato che scade. Serve --smtp.",
	"How many backups to keep; older ones are removed. 0: all.":                                                                     "Quante copie tenere; le più vecchie si tolgono. 0: tutte.",
	"Folder with backups of the record, as --to of tavolo backup.":                                                                  "Cartella con le copie del registro, come --to di tavolo backup.",
	"Folder with backups of the keys, as --keys-to.":                                                                                "Cartella con le copie delle chiavi, come --keys-to.",
	"Data folder to make. It must be empty or missing.":                                                                             "Cartella dei dati da creare. Deve essere vuota o non esserci.",
	"Leave out the answers to open questionnaires without names, if the backup is too old for them.":                                "Lascia fuori le risposte ai questionari aperti senza nomi, se la copia è troppo vecchia per averle.",
	"Name of the backup, such as 20261220T081200Z. Default: the newest.":                                                            "Nome della copia, come 20261220T081200Z. Se manca: la più nuova.",
	"Only prove that the backup can be restored: into a temporary folder. Nothing else is touched.":                                 "Prova soltanto che la copia si può ripristinare: in una cartella provvisoria. Non tocca altro.",
	"List the ids in the log that may say what a title or a name says: older versions made ids of titles.":                          "Elenca i codici del registro che possono dire quello che dice un titolo o un nome: le versioni di prima facevano i codici dai titoli.",
	"Measure this machine: each figure beside its floor, from the same run.":                                                        "Misura questo computer: ogni numero accanto al minimo possibile, nella stessa prova.",
	"Write the configuration of an outside NATS server: one user per service, the same grants as inside.":                           "Scrive la configurazione di un server NATS esterno: un utente per servizio, con gli stessi permessi di quello interno.",
	"Print the version.": "Scrive la versione.",

	"Minutes files (tavolo-minutes/1), YAML or JSON.": "Verbali (tavolo-minutes/1), in YAML o JSON.",
	"Short ids of participants who are the same person although another name is recorded for them. Without it that is asked and nothing is recorded.":                                 "Sigle di partecipanti che sono la stessa persona, anche se nel registro hanno un altro nome. Senza, Tavolo lo chiede e non registra nulla.",
	"The files replace the meetings that have their ids, although day and title are others. Without it that is asked.":                                                                "I file sostituiscono gli incontri con gli stessi codici, anche se giorno e titolo sono altri. Senza, Tavolo lo chiede.",
	"What to do, by its name in the API, such as CancelVoting, DescribeSession, CallOffSession, ReopenSession, HandOverLead, SettleDispute. A name that there is not lists them all.": "Che cosa fare, con il suo nome nell'API, come CancelVoting, DescribeSession, CallOffSession, ReopenSession, HandOverLead, SettleDispute. Un nome che non c'è le fa elencare tutte.",
	"What it needs: workspace=dsm decision=orari:s:d reason='Opened by mistake'.":                                                                                                     "Che cosa le serve: workspace=dsm decision=orari:s:d reason='Aperto per sbaglio'.",
	"The decision: initiative:session:decision, or its own id where only one decision has it.":                                                                                        "La decisione: iniziativa:incontro:decisione, oppure il solo codice se ce l'ha una decisione soltanto.",
	"A person's short id, or a group such as users:strict.":                                                                                                                           "La sigla di una persona, o un gruppo come users:strict.",
	"A minutes file: the power under the charter of each of its decisions.":                                                                                                           "Un verbale: il potere secondo il patto di ognuna delle sue decisioni.",
	"Folder for nats-server.conf and secrets.yaml.":                                                                                                                                   "Cartella per nats-server.conf e secrets.yaml.",
	"Data folder of a stopped Tavolo.": "Cartella dei dati di un Tavolo spento.",
	"Address of a running Tavolo, such as http://127.0.0.1:8420. It is asked instead of the data folder.":                     "Indirizzo di un Tavolo acceso, come http://127.0.0.1:8420. Risponde lui, al posto della cartella dei dati.",
	"The operator's token of that server. Default: the file operator-token of the data folder, for a server on this machine.": "Il codice di accesso del gestore di quel server. Se manca: il file operator-token della cartella dei dati, per un server su questo computer.",
	"Address of the running Tavolo.":                                                                           "Indirizzo del Tavolo acceso.",
	"Data folder of the running Tavolo, whose operator's token is shown.":                                      "Cartella dei dati del Tavolo acceso: lì c'è il codice di accesso del gestore.",
	"The operator's token. Default: the file operator-token of the data folder, for a server on this machine.": "Il codice di accesso del gestore. Se manca: il file operator-token della cartella dei dati, per un server su questo computer.",

	"Only this department's id.":                                    "Solo il dipartimento con questo codice.",
	"Only this department's id. Default: all that may be read.":     "Solo il dipartimento con questo codice. Se manca: tutti quelli che si possono leggere.",
	"The department's id, where several have such a decision.":      "Il codice del dipartimento, se più di uno ha una decisione con quel codice.",
	"Only departments of these regions.":                            "Solo i dipartimenti di queste regioni.",
	"Only this initiative's id.":                                    "Solo l'iniziativa con questo codice.",
	"Only this session: its id, or initiative:session.":             "Solo questo incontro: il suo codice, o iniziativa:incontro.",
	"Only this decision: initiative:session:decision.":              "Solo questa decisione: iniziativa:incontro:decisione.",
	"Only this person's short id, or a group such as users:strict.": "Solo la persona con questa sigla, o un gruppo come users:strict.",
	"Which view of users.":                                          "Quali utenti contare.",
	"Decisions closed on or after this day.":                        "Decisioni chiuse da questo giorno in poi.",
	"Decisions closed up to the end of this day.":                   "Decisioni chiuse fino alla fine di questo giorno.",
	"What was decided on or after this day.":                        "Che cosa è stato deciso da questo giorno in poi.",
	"What was decided up to the end of this day.":                   "Che cosa è stato deciso fino alla fine di questo giorno.",
	"Read the record as it was known at the end of this day, or at this moment: without what was recorded later. Default: all it knows.":          "Legge il registro com'era noto alla fine di questo giorno, o in questo momento: senza ciò che è stato registrato dopo. Se manca: tutto ciò che sa.",
	"Read the record as it stood at the end of this day, or at this moment. Default: now.":                                                        "Legge il registro com'era alla fine di questo giorno, o in questo momento. Se manca: adesso.",
	"The median role of the users over all these decisions instead of each decision.":                                                             "Il ruolo mediano degli utenti in tutte queste decisioni, al posto di ogni decisione.",
	"How to write the answer: table for people, document for programs (one JSON object), json for older programs (several, one after the other).": "Come scrivere la risposta: table per le persone, document per i programmi (un solo oggetto JSON), json per i programmi più vecchi (più oggetti, uno dopo l'altro).",
	"Why the files correct decisions that are recorded already. Readers see it beside what was changed; without it, that no reason was given.":    "Perché i file correggono decisioni già registrate. Chi legge lo vede accanto a che cosa è cambiato; se manca, legge che non c'è un motivo.",
	"Print the tables of the whole report: departments, Table 3, findings, figures. Default: its first page.":                                     "Scrive le tabelle del rapporto intero: dipartimenti, Tabella 3, rilievi, cifre. Se manca, la prima pagina.",
	"Like --full, with every finding instead of three examples of each kind.":                                                                     "Come --full, ma con tutti i rilievi invece di tre esempi per tipo.",
	"How to write the answer.": "Come scrivere la risposta.",
	"How to write the answer: table for people, json for programs, csv for spreadsheets.":                                                              "Come scrivere la risposta: table per le persone, json per i programmi, csv per i fogli di calcolo.",
	"sav (SPSS), xlsx (Excel), csv (for programs), csv-it (for Italian spreadsheets), zip (data package with all tables), popolo (motions and votes).": "sav (SPSS), xlsx (Excel), csv (per i programmi), csv-it (per i fogli di calcolo italiani), zip (pacchetto di dati con tutte le tabelle), popolo (mozioni e voti).",
	"Which table, for sav and csv.":             "Quale tabella, per sav e csv.",
	"Labels instead of codes, in csv and xlsx.": "Parole al posto dei codici, in csv e xlsx.",
	"Leave out all numbers of people.":          "Lascia fuori ogni numero di persone.",
	"File to write. Default: a name that begins with tavolo, in this folder; - writes to the terminal or a pipe.": "File da scrivere. Se manca: un nome che comincia con tavolo, in questa cartella; - scrive sul terminale o in una pipe.",
	"Language: it or en. Default: that of the terminal.":                                                          "Lingua: it o en. Se manca: quella del terminale.",

	"How many departments.":                  "Quanti dipartimenti.",
	"How many decisions in all.":             "Quante decisioni in tutto.",
	"The same number invents the same year.": "Lo stesso numero inventa lo stesso anno.",
	"When it happens.":                       "Quando succede.",
	"In how many departments users have no role, a consultative, a decisive, another one; in proportion. Default: as in the published survey.": "In quanti dipartimenti gli utenti non hanno ruolo, ne hanno uno consultivo, uno decisionale, un altro; in proporzione. Se manca: come nell'indagine pubblicata.",
	"Data folder to fill. It must be new: invented departments stand beside no real ones.":                                                     "Cartella dei dati da riempire. Deve essere nuova: i dipartimenti inventati non stanno accanto a quelli veri.",

	"Weights of the votes, such as 4,4,4,2,2,1.":                                                         "Pesi dei voti, come 4,4,4,2,2,1.",
	"Weight of votes in favour that is needed. Default: more than half.":                                 "Peso dei voti a favore che serve. Se manca: più della metà.",
	"How many options there are, where people choose among several. With --method, --voters and --side.": "Quante proposte ci sono, quando si sceglie tra più di una. Con --method, --voters e --side.",
	"How they choose: one,approval,dots,ranked.":                                                         "Come si sceglie: one (una sola), approval (quante si vuole), dots (punti), ranked (in ordine).",
	"How many people vote.":        "Quante persone votano.",
	"How many of them vote alike.": "Quante di loro votano allo stesso modo.",

	"Folder for everything that is kept: log, keys, views.":                                                                                                    "Cartella per tutto quello che resta: registro, chiavi, viste.",
	"Address of the web client and the API. Others reach it only with --public-url.":                                                                           "Indirizzo delle pagine e dell'API. Gli altri ci arrivano solo con --public-url.",
	"Address under which others reach Tavolo, such as https://tavolo.example.it. Invitations point to it.":                                                     "Indirizzo a cui gli altri trovano Tavolo, come https://tavolo.example.it. Gli inviti portano lì.",
	"Address or network (CIDR) of a proxy in front, whose X-Forwarded-For is believed. May be given again.":                                                    "Indirizzo o rete (CIDR) di un proxy davanti a Tavolo, di cui si crede l'X-Forwarded-For. Si può ripetere.",
	"Receiver inside your own network that webhooks may go to, such as 10.0.0.5:8443; without TLS too. May be given again. Default: only the public internet.": "Destinatario nella propria rete a cui i webhook possono andare, come 10.0.0.5:8443, anche senza TLS. Si può ripetere. Se manca: solo internet.",
	"Certificate (PEM), when Tavolo is to speak TLS itself.":                                                                                                   "Certificato (PEM), se è Tavolo stesso a parlare TLS.",
	"Its key (PEM).": "La sua chiave (PEM).",
	"Run only these services: people, ledger, views, clerk, feeds, ballots, gateway. Default: all.":                                                        "Avvia solo questi servizi: people, ledger, views, clerk, feeds, ballots, gateway. Se manca: tutti.",
	"Address where associations read the feeds over NATS, such as 127.0.0.1:4222. Others reach it only with --tls-cert. Default: nowhere.":                 "Indirizzo a cui le associazioni leggono i feed con NATS, come 127.0.0.1:4222. Gli altri ci arrivano solo con --tls-cert. Se manca: da nessuna parte.",
	"Where associations find NATS, when it is not --feeds-nats itself: behind a proxy, or an outside server. /feeds shows it.":                             "Dove le associazioni trovano NATS, se non è proprio --feeds-nats: dietro un proxy, o un server esterno. Si legge in /feeds.",
	"File with another way to put regions together into macro areas (see docs/operations.md); may be given again. The two of the survey are there anyway.": "File con un altro modo di unire le regioni in macroaree (vedi docs/operations.md); si può ripetere. I due dell'indagine ci sono comunque.",
	"Address of an outside NATS server. Default: one inside.":                                                                                              "Indirizzo di un server NATS esterno. Se manca: uno interno.",
	"Address of the outside NATS server for associations, when it is not the one of --nats (tavolo nats-config --readers-apart).":                          "Indirizzo del server NATS esterno per le associazioni, se non è quello di --nats (tavolo nats-config --readers-apart).",
	"File with the password of each service's user on the outside server (made by tavolo nats-config).":                                                    "File con la password dell'utente di ogni servizio sul server esterno (lo crea tavolo nats-config).",
	"Record the example minutes of a small group first, so that there is something to look at.":                                                            "Prima registra i verbali di esempio di un piccolo gruppo, così c'è qualcosa da guardare.",
	"Mail server for notices to who asks for them, such as smtps://mail.example.it or smtp://mail.example.it:587. Default: no e-mail.":                     "Server di posta per gli avvisi a chi li chiede, come smtps://mail.example.it o smtp://mail.example.it:587. Se manca: nessuna e-mail.",
	"Address that notices come from. Whoever sees a mailbox sees it, so let it say nothing of what the department does.":                                   "Indirizzo da cui partono gli avvisi. Lo vede chiunque guardi la posta: non deve dire di che cosa si occupa il dipartimento.",
	"File with user and password for the mail server, a line each. Default: TAVOLO_SMTP_USER and TAVOLO_SMTP_PASSWORD, or no sign-in.":                     "File con utente e password del server di posta, uno per riga. Se manca: TAVOLO_SMTP_USER e TAVOLO_SMTP_PASSWORD, o nessun accesso.",
	"Go on although the photos and documents of meetings are missing. They stay missing.":                                                                  "Va avanti anche se mancano le foto e i documenti degli incontri. Restano persi.",
	"How to log.": "Come scrivere il diario del programma.",
	"When something is missing and stays so (docs/operations.md):":                                                    "Quando manca qualcosa, e non si ritrova (docs/operations.md):",
	"Go on as another user than the one who owns the data.":                                                           "Va avanti anche se l'utente non è quello a cui appartengono i dati.",
	"Go on although departments, or the end of their record, are missing. What is missing is lost.":                   "Va avanti anche se mancano dei dipartimenti, o la fine del loro registro. Quello che manca è perso.",
	"Go on without the accounts. Everybody has to be invited again.":                                                  "Va avanti senza gli account. Tutti devono ricevere un nuovo invito.",
	"Go on without the keys of names and texts, or with older ones. What they sealed stays unreadable.":               "Va avanti senza le chiavi di nomi e testi, o con chiavi più vecchie. Quello che chiudevano resta illeggibile.",
	"Go on without the memory of published figures. Numbers may then be told that tell too much beside earlier ones.": "Va avanti senza la memoria dei numeri già pubblicati. Si potrebbero allora dire numeri che, accanto a quelli di prima, dicono troppo.",
	"Go on without the subscriptions of associations. They need new ones, and entries get other numbers.":             "Va avanti senza le iscrizioni delle associazioni. Devono farne di nuove, e le voci prendono altri numeri.",

	"Let associations read the feeds from a second server, whose readers-server.conf is written too: no stranger reaches the one with the log.": "Fa leggere i feed alle associazioni da un secondo server, di cui si scrive anche readers-server.conf: nessun estraneo arriva a quello con il registro.",

	"Write the figures as JSON.":                                                                                "Scrive i numeri in JSON.",
	"How many commits the views are built anew from.":                                                           "Da quanti atti si ricostruiscono le viste.",
	"How often each pair is measured.":                                                                          "Quante volte si misura ogni coppia.",
	"Folder on the disk to measure. Default: the system's temporary folder.":                                    "Cartella sul disco da misurare. Se manca: quella temporanea del sistema.",
	"Measure one thing only: all,append,projection,ledger,votes,rooms,screens,line,feeds,power,process,survey.": "Misura una cosa sola: all,append,projection,ledger,votes,rooms,screens,line,feeds,power,process,survey.",
	"Measure the pages of evaluators only, on this data folder, such as tavolo generate makes.":                 "Misura solo le pagine di chi valuta, su questa cartella dei dati, come quelle che fa tavolo generate.",
	"With --year: only pages whose name contains this text.":                                                    "Con --year: solo le pagine con questo testo nel nome.",
}

// italianPlaceholders translates the placeholders of values, and the names of arguments.
var italianPlaceholders = map[string]string{
	"STRING": "TESTO", "INT": "NUMERO", "INT-64": "NUMERO", "AS-OF": "GIORNO", "FROM": "GIORNO", "TO": "GIORNO", "DIR": "CARTELLA", "HOST:PORT": "HOST:PORTA", "ID,...": "SIGLA",
	"REGION,...": "REGIONE", "SERVICES,...": "SERVIZIO", "WEIGHTS,...": "PESO", "NONE,CONSULTATIVE,DECISIVE,OTHER,...": "NESSUNO,CONSULTIVO,DECISIONALE,ALTRO",
	"decision": "decisione", "who": "chi", "act": "azione", "dir": "cartella", "field=value": "voce=valore",
}

// italianFrame translates the lines that the library adds.
var italianFrame = strings.NewReplacer(
	"Usage: ", "Uso: ",
	"\nArguments:\n", "\nArgomenti:\n",
	"\nFlags:\n", "\nOpzioni:\n",
	"\nCommands:\n", "\nComandi:\n",
	" [flags]\n", " [opzioni]\n",
	" <command>\n", " <comando>\n",
	`Run "tavolo <command> --help" for more information on a command.`, `Di più su un comando: "tavolo <comando> --help".`,
)

// translateHelp translates the help of a command and all its subcommands to the language of the terminal.
func translateHelp(n *kong.Node) {
	if language() != "it" {
		return
	}

	put := func(text *string) {
		if it, known := italianHelp[*text]; known {
			*text = it
		}
	}

	put(&n.Help)
	for _, f := range n.Flags {
		put(&f.Help)
		if f.Group != nil {
			put(&f.Group.Title)
		}
		if it, known := italianPlaceholders[f.FormatPlaceHolder()]; known {
			f.PlaceHolder = it
		}
	}

	for _, p := range n.Positional {
		put(&p.Help)
		p.Name = cmp.Or(italianPlaceholders[p.Name], p.Name)
	}

	for _, child := range n.Children {
		translateHelp(child)
	}
}

// printHelp prints the help, in Italian if that is the language of the terminal.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if language() != "it" {
		return kong.DefaultHelpPrinter(options, ctx)
	}

	out := ctx.Stdout
	defer func() { ctx.Stdout = out }()

	if f, ok := out.(*os.File); ok {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil && width > 0 {
			options.WrapUpperBound = min(options.WrapUpperBound, width)
		}
	}

	var text bytes.Buffer
	ctx.Stdout = &text
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil {
		return err
	}

	_, err := io.WriteString(out, italianFrame.Replace(text.String()))
	return err
}
