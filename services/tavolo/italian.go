package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"regexp"
	"strconv"
	"syscall"

	"connectrpc.com/connect"
)

// Translations of the sentences of the command line. The code has them in English; the table adds the Italian, with
// the same formatting verbs in the same order. A test reports missing entries.

// italian maps an English format to the Italian one.
var italian = map[string]string{
	"If a decision was changed, readers see that no reason was given. State the reason of a correction with --because, or in the file with corrected_because.\n": "Se è cambiata una decisione, chi legge vede che manca il motivo. Il motivo di una correzione si scrive con --because, o nel file con corrected_because.\n",
	"tavolo: there is no act called %q. These there are: %s.":                                   "tavolo: non c'è un'azione %q. Ci sono queste: %s.",
	"tavolo: %s is no address of a server. Write one such as http://127.0.0.1:8420.":            "tavolo: %s non è l'indirizzo di un server. Scriverne uno come http://127.0.0.1:8420.",
	"tavolo: %q is not understood. %s takes these, each as name=value: %s.":                     "tavolo: %q non si capisce. %s vuole queste voci, ognuna come nome=valore: %s.",
	"tavolo: %s is no value for %s. Write it as JSON: a number, true, or [\"a\", \"b\"].":       "tavolo: %s non è un valore per %s. Scriverlo in JSON: un numero, true, oppure [\"a\", \"b\"].",
	"Proposed: number %d in the record. The dispute goes on until whoever raised it answers.\n": "Proposto: numero %d nel registro. La contestazione resta aperta finché non risponde chi l'ha fatta.\n",
	"Explained. The entry stays, and readers see the explanation beside it.\n":                  "Spiegato. La voce resta, e chi legge vede accanto la spiegazione.\n",
	"Explained by the operator: %s\n":                                                           "Spiegazione di chi gestisce Tavolo: %s\n",
	"This token is shown only now. It holds until %s:\n  %s\n":                                  "Questo codice si vede solo adesso. Vale fino al %s:\n  %s\n",
	"%s  %s: %s. Until %s.":            "%s  %s: %s. Fino al %s.",
	" Last used on %s.":                " Usato l'ultima volta il %s.",
	" Withdrawn on %s.":                " Ritirato il %s.",
	"No program has a token here.\n":   "Qui nessun programma ha un codice.\n",
	"Ready.\n":                         "Pronto.\n",
	"Ready, with a warning: %s\n":      "Pronto, con un avviso: %s\n",
	"It was so already.\n":             "Era già così.\n",
	"Done: number %d in the record.\n": "Fatto: numero %d nel registro.\n",
	"%q is not a date. Write a day such as 2026-03-19, or a moment such as 2026-03-19T18:00:00+01:00":                                                 "%q non è una data. Scrivere un giorno come 2026-03-19, o un momento come 2026-03-19T18:00:00+01:00",
	"tavolo: a summary is written as table or json. Leave --summary out for a csv of every role.":                                                     "tavolo: un riassunto si scrive come table o json. Per un csv di ogni ruolo togliere --summary.",
	"%s\t%s\tn=%d\t%s\texcluded %d\tbest %s, worst %s\n":                                                                                              "%s\t%s\tn=%d\t%s\tescluse %d\tla migliore %s, la peggiore %s\n",
	"tavolo: no closed decision is called %q. `tavolo roles` lists them.":                                                                             "tavolo: nessuna decisione chiusa si chiama %q. `tavolo roles` le elenca.",
	"tavolo: several decisions are called %q. Write one of them in full (and --workspace where departments share it): %s":                             "tavolo: più decisioni si chiamano %q. Scriverne una per intero (e --workspace se è di più dipartimenti): %s",
	"tavolo: give either a minutes file or --weights, not both.":                                                                                      "tavolo: indicare un verbale oppure --weights, non tutti e due.",
	"tavolo: write a minutes file, or weights: `tavolo power --weights 4,4,4,2,2,1 --threshold 12`.":                                                  "tavolo: scrivere un verbale, oppure dei pesi: `tavolo power --weights 4,4,4,2,2,1 --threshold 12`.",
	"weight\tpower\t\tnormalised\tShapley-Shubik\tprevent\tinitiate\t\n":                                                                              "peso\tpotere\t\tnormalizzato\tShapley-Shubik\tfermare\tavviare\t\n",
	"tavolo: --feeds-nats-url takes the address where associations find NATS, such as tls://nats.example.it:4222, without a name and password in it.": "tavolo: --feeds-nats-url vuole l'indirizzo a cui le associazioni trovano NATS, per esempio tls://nats.example.it:4222, senza nome né password.",
	"tavolo: --smtp takes smtps://HOST or smtp://HOST:587, without a name and password in it, and needs --smtp-from ADDRESS.":                         "tavolo: --smtp vuole smtps://HOST oppure smtp://HOST:587, senza nome né password, e ha bisogno di --smtp-from INDIRIZZO.",
	"tavolo: --login-address takes an address and a port, such as 10.0.0.5:443, not %q.":                                                              "tavolo: --login-address vuole un indirizzo e una porta, per esempio 10.0.0.5:443, e non %q.",
	"tavolo: the department's login needs --login-issuer https://…, --login-client, --login-secret, --login-label and --public-url.":                  "tavolo: l'accesso del dipartimento ha bisogno di --login-issuer https://…, --login-client, --login-secret, --login-label e --public-url.",
	"tavolo: --webhook-receiver takes an address and a port, such as 10.0.0.5:8443, not %q.":                                                          "tavolo: --webhook-receiver vuole un indirizzo e una porta, per esempio 10.0.0.5:8443, e non %q.",
	"tavolo: others can read %s. Write `chmod 600 %s` and start again.":                                                                               "tavolo: altri possono leggere %s. Scrivere `chmod 600 %s` e ripartire.",
	"tavolo: %s holds no token. Remove it; the next start makes another one.":                                                                         "tavolo: in %s non c'è un codice di accesso. Toglierlo: al prossimo avvio se ne crea un altro.",
	"tavolo %s, rules %s\n":                                                                                                           "tavolo %s, regole %s\n",
	"  %s\t%s\tn=%d\t%s\texcluded %d\t%s\n":                                                                                           "  %s\t%s\tn=%d\t%s\tescluse %d\t%s\n",
	"tavolo: %v. Write `tavolo --help` to see what there is.\n":                                                                       "tavolo: %v. Scrivere `tavolo --help` per vedere che cosa c'è.\n",
	"tavolo: there is nothing in %s. Name the data folder with --data DIR.":                                                           "tavolo: in %s non c'è nulla. Indicare la cartella dei dati con --data CARTELLA.",
	"tavolo: there is nothing in %s. Name the data folder with --data DIR, or a running server with --server URL.":                    "tavolo: in %s non c'è nulla. Indicare la cartella dei dati con --data CARTELLA, o un server acceso con --server INDIRIZZO.",
	"tavolo: another tavolo is running on %s. Ask it with --server http://ADDRESS instead of --data, or stop it first.":               "tavolo: un altro tavolo sta usando %s. Chiedere a lui con --server http://INDIRIZZO invece di --data, o prima fermarlo.",
	"Whoever opens this link comes in, until %s:\n  %s\nOr the code %s, typed at %s/enter.\n":                                         "Chi apre questo link entra, fino al %s:\n  %s\nOppure il codice %s, scritto su %s/enter.\n",
	"tavolo: the backup is made; that it was could not be noted for the status page: %v\n":                                            "tavolo: la copia è fatta; non si è potuto annotarlo per la pagina di stato: %v\n",
	"tavolo: the backup is good; that it was tried could not be noted for the status page: %v\n":                                      "tavolo: la copia è buona; non si è potuto annotare la prova per la pagina di stato: %v\n",
	"%s: cannot be written (%v). Check the name and whether you may write there.":                                                     "%s: non si può scrivere (%v). Controllare il nome e se si ha il permesso di scrivere lì.",
	"%s: figures of %s. On the other machine: `tavolo figures read FILE --key %s`.\n":                                                 "%s: dati di %s. Sull'altra macchina: `tavolo figures read FILE --key %s`.\n",
	"%s: figures of %s. They count from now on.\n":                                                                                    "%s: dati del %s. Da adesso contano.\n",
	"%s: this Tavolo has the department itself, so its figures in the file do not count.\n":                                           "%s: questo dipartimento è già in questo Tavolo, quindi i suoi dati nel file non contano.\n",
	"The file has no department, so none of this sender counts from now on.\n":                                                        "Nel file non c'è nessun dipartimento: da adesso non ne conta nessuno di questo mittente.\n",
	"tavolo: there is no department %s here. Its id is in the address of its pages: /w/ID.":                                           "tavolo: qui non c'è nessun dipartimento %s. Il suo id è nell'indirizzo delle sue pagine: /w/ID.",
	"  %s: as of %s, from another machine\n":                                                                                          "  %s: dati del %s, da un'altra macchina\n",
	"%s: what your record is now, of %s. Whoever keeps it sees later whether it was changed. They type `tavolo witness keep FILE`.\n": "%s: com'è adesso il vostro registro, di %s. Chi lo conserva vede poi se è stato cambiato. Scrive `tavolo witness keep FILE`.\n",
	"ATTENTION: the record of %s is not what it was. %s\n":                                                                            "ATTENZIONE: il registro di %s non è più quello di prima. %s\n",
	"Tell them, and keep both files: `tavolo verify %s --earlier %s` shows it to anybody.\n":                                          "Avvisare chi lo gestisce, e conservare tutti e due i file: `tavolo verify %s --earlier %s` lo mostra a chiunque.\n",
	"tavolo: a record does not continue what is kept of it. If they told you of a restore, write --after-restore.":                    "tavolo: un registro non continua quello che se ne conserva. Se hanno avvisato di un ripristino, scrivere --after-restore.",
	"%s: continues what you had. Kept, with %s of %s.\n":                                                                              "%s: continua quello che c'era. Conservato, con %s del %s.\n",
	"%s: nothing new since %s.\n":                                                                                                     "%s: niente di nuovo dal %s.\n",
	"Nothing is kept here for anybody. `tavolo witness keep FILE` begins.\n":                                                          "Qui non si conserva niente per nessuno. Si comincia con `tavolo witness keep FILE`.\n",
	"%s: %s, of %s, in %s\n":                                                                                        "%s: %s, del %s, in %s\n",
	"  ATTENTION: a later record does not continue it: %s\n":                                                        "  ATTENZIONE: un registro arrivato dopo non lo continua: %s\n",
	"Backup %s: %s of %s, %d MB, of which %d MB are new.\n":                                                         "Copia %s: %s di %s, %d MB, di cui %d MB nuovi.\n",
	"Backup %s, without the record: %d MB, of which %d MB are new.\n":                                               "Copia %s, senza il registro: %d MB, di cui %d MB nuovi.\n",
	"The record is on an outside NATS server. To include it, add --nats URL --nats-secrets FILE.\n":                 "Il registro sta su un server NATS esterno. Per copiare anche quello, aggiungere --nats URL --nats-secrets FILE.\n",
	"tavolo: --replicas takes a number from 1 to 5. A cluster of three servers stores 3.":                           "tavolo: --replicas vuole un numero da 1 a 5. Un gruppo di tre server ne conserva 3.",
	"tavolo: %s is of an older version. Take another folder, and give its files to the servers and services first.": "tavolo: %s è di una versione più vecchia. Prendere un'altra cartella, e dare prima i suoi file ai server e ai servizi.",
	"%s now on %d servers. Copy the line replicas of %s to the services, and restart them.\n":                       "%s adesso su %d server. Copiare la riga replicas di %s nei servizi, e riavviarli.\n",
	"tavolo: --standby is for the services that run once. Add --services people,ballots,views,clerk,feeds; gateway and ledger run on every machine in a process of their own.": "tavolo: --standby è per i servizi che esistono una volta sola. Aggiungere --services people,ballots,views,clerk,feeds; gateway e ledger vanno su ogni macchina, in un processo a parte.",
	"tavolo: the file of --nats-secrets has no line standby. `tavolo nats-config` makes one that has it.":                                                                      "tavolo: al file di --nats-secrets manca la riga standby. `tavolo nats-config` ne crea uno che ce l'ha.",
	"tavolo: --standby needs --standby-key FILE, the file standby.pem that `tavolo nats-config` makes.":                                                                        "tavolo: --standby ha bisogno di --standby-key FILE, il file standby.pem che crea `tavolo nats-config`.",
	"Tavolo stands by for %s.\n": "Tavolo è pronto a subentrare a %s.\n",
	"tavolo: a cluster has 3 or 5 servers. Write --node NAME=HOST once for each.":                                         "tavolo: un gruppo ha 3 o 5 server. Scrivere --node NOME=HOST una volta per ciascuno.",
	"tavolo: --node takes a name of its own and an address, such as n1=10.0.0.1, not %q.":                                 "tavolo: --node vuole un nome diverso per ogni server e un indirizzo, come n1=10.0.0.1, non %q.",
	"tavolo: --node needs a folder without secrets.yaml, and does not go with --readers-apart.":                           "tavolo: --node ha bisogno di una cartella senza secrets.yaml, e non va insieme a --readers-apart.",
	"On %s, with a copy of the folder %s at the same place:\n  nats-server -c %s -sd /var/lib/nats\n":                     "Su %s, con una copia della cartella %s nello stesso posto:\n  nats-server -c %s -sd /var/lib/nats\n",
	"The services, each with the server of its own machine first:\n  tavolo serve --nats %s --nats-secrets %s\n":          "I servizi, ognuno con il server della propria macchina per primo:\n  tavolo serve --nats %s --nats-secrets %s\n",
	"tavolo: --max-pages takes a number from 1, not %d.":                                                                  "tavolo: --max-pages vuole un numero da 1 in su, non %d.",
	"This program was built without its web pages: only the API and the pages under /public work.\n":                      "Questo programma è stato compilato senza le sue pagine web: funzionano solo l'API e le pagine sotto /public.\n",
	"To build them, run `go tool -modfile=deploy/tools.mod task build` in the source folder, with Node.js 20 or newer.\n": "Per averle, scrivere `go tool -modfile=deploy/tools.mod task build` nella cartella dei sorgenti, con Node.js 20 o più nuovo.\n",
	"tavolo: --alert-to sends e-mail and needs a mail server. Add --smtp URL and --smtp-from ADDRESS.":                    "tavolo: --alert-to manda e-mail e ha bisogno di un server di posta. Aggiungere --smtp URL e --smtp-from INDIRIZZO.",
	"tavolo: the failed backup could not be noted for the status page: %v\n":                                              "tavolo: la copia non è riuscita, e non si è potuto annotarlo per la pagina di stato: %v\n",
	"Older backups removed: %d.\n":                                                                                                              "Copie più vecchie tolte: %d.\n",
	"Restored the backup of %s into %s: %s of %s.\n":                                                                                            "Ripristinata la copia del %s in %s: %s di %s.\n",
	"Nothing was changed: the record of %s, with %s on %s, begins with the %s signed on %s.\n":                                                  "Niente è stato cambiato: il registro di %s, con %s il %s, comincia con le %s firmate il %s.\n",
	"Nothing is missing or changed: this is the record of %s with its %s, as it was signed on %s.\n":                                            "Niente manca e niente è stato cambiato: questo è il registro di %s con le sue %s, come è stato firmato il %s.\n",
	"The checkpoint is genuine: on %s the record of %s had %s.\n":                                                                               "Il sigillo è autentico: il %s il registro di %s aveva %s.\n",
	"Keep it. With history.txt of a later day, `tavolo verify history.txt --earlier %s` says whether anything was changed since.\n":             "Conservarlo. Con history.txt di un altro giorno, `tavolo verify history.txt --earlier %s` dice se da allora qualcosa è stato cambiato.\n",
	"On %s the record went on from a copy with %s; what came after that may be missing.\n":                                                      "Il %s il registro è ripartito da una copia con %s; quello che veniva dopo può mancare.\n",
	"The key came with the file. Compare it with the one that whoever runs Tavolo gave you: %s\n":                                               "La chiave era nel file stesso. Confrontarla con quella avuta da chi gestisce Tavolo: %s\n",
	"What was recorded after that moment is not in it. Start with `tavolo serve --data %s`.\n":                                                  "Quello che è stato registrato dopo quel momento non c'è. Avviare con `tavolo serve --data %s`.\n",
	"tavolo: there is no backup %q in %s. These there are: %s.":                                                                                 "tavolo: non c'è una copia %q in %s. Ci sono queste: %s.",
	"The backup of %s can be restored: %s of %s, read in %d seconds. Nothing was changed.\n":                                                    "La copia del %s si può ripristinare: %s di %s, letti in %d secondi. Niente è cambiato.\n",
	"They will be forgotten on %s. Until then they can stop it on their own devices.\n":                                                         "Sarà dimenticata il %s. Fino ad allora la persona può fermare tutto dai suoi dispositivi.\n",
	"Decided today, at most %d would be deleted on %s. Nothing was changed: add --basis to decide it.\n":                                        "Decidendolo oggi, se ne cancellerebbero al massimo %d il %s. Niente è cambiato: per decidere aggiungere --basis.\n",
	"%s: kept, nobody decided an end. Deleted so far: %d.\n":                                                                                    "%s: si conserva, nessuno ha deciso una scadenza. Cancellati finora: %d.\n",
	"%s: kept for %d months (%s). On %s at most %d are deleted; so far it was %d.\n":                                                            "%s: si conserva per %d mesi (%s). Il %s se ne cancellano al massimo %d; finora sono stati %d.\n",
	"They are forgotten. Backups of the keys made before today still open what they said: remove those that you need no more.\n":                "È stata dimenticata. Le copie delle chiavi fatte prima aprono ancora quello che ha detto: togliere quelle che non servono più.\n",
	"tavolo: nobody has the short id %q in %s. `tavolo roles` shows the short ids.":                                                             "tavolo: nessuno ha la sigla %q in %s. `tavolo roles` mostra le sigle.",
	"it was asked for and is not done yet. The log of the server says why":                                                                      "è stato chiesto e non è ancora fatto. Il log del server dice perché",
	"tavolo: nobody called %q has a seat there. `tavolo user %s --initiative %s` lists who does.":                                               "tavolo: nessuno che si chiama %q ha un posto lì. `tavolo user %s --initiative %s` dice chi ce l'ha.",
	"tavolo: nobody waits as %q. On the new phone they open an invitation to the group and ask to be recognised; then write this again.":        "tavolo: nessuno aspetta come %q. Sul telefono nuovo deve aprire un invito del gruppo e chiedere di essere riconosciuto; poi scrivere di nuovo questo comando.",
	"tavolo: --sign-out needs the name of the person: `tavolo user %s NAME --sign-out %s`.":                                                     "tavolo: --sign-out vuole il nome della persona: `tavolo user %s NOME --sign-out %s`.",
	"tavolo: nobody called %q belongs there. `tavolo user %s` lists who does; with --initiative ID those of a group.":                           "tavolo: lì non c'è nessuno che si chiama %q. `tavolo user %s` elenca chi c'è; con --initiative CODICE chi è in un gruppo.",
	"%s  %s, since %s, last seen %s\n":                                                                                                          "%s  %s, dal %s, visto per l'ultima volta il %s\n",
	"%s is signed in nowhere. `tavolo reset` gives them their seat back on a new device.\n":                                                     "%s non è entrato da nessun dispositivo. `tavolo reset` ridà il posto su uno nuovo.\n",
	"tavolo: %s has no device %s. Without --sign-out their devices are listed.":                                                                 "tavolo: %s non ha un dispositivo %s. Senza --sign-out si vede l'elenco.",
	"%s has no passkey now, and can create another one on their own page.\n":                                                                    "%s ora non ha più passkey, e può crearne un'altra nella sua pagina.\n",
	"%s is signed out of %s. What they said and voted stays.\n":                                                                                 "%s è uscito da %s. Quello che ha detto e votato resta.\n",
	"tavolo: more than one person is called %q. Whoever leads the group can tell them apart, in the meeting.":                                   "tavolo: più di una persona si chiama %q. Chi guida il gruppo le può distinguere, nell'incontro.",
	"%s has their seat back on the new phone. The record says that it was by your word, and their other devices ask them whether it is true.\n": "%s ha di nuovo il suo posto, sul telefono nuovo. Il registro dice che è stato su parola del gestore, e gli altri suoi dispositivi gli chiedono se è vero.\n",
	"Read %s: %s of %s.\n":                  "Letto %s: %s di %s.\n",
	"No id has a word in it.\n":             "Nessun codice contiene una parola.\n",
	"workspace\tkind\tid\tsince\tcommits\n": "dipartimento\ttipo\tcodice\tdal\tregistrazioni\n",
	"%d have a word in them that may say what a title or a name says. They stand in clear in the log and its copies, in addresses, in feeds and in exports; SECURITY.md says what that means.\n": "%d contengono una parola che può dire quello che dice un titolo o un nome. Restano leggibili nel registro e nelle sue copie, negli indirizzi, nei feed e nelle esportazioni; SECURITY.md spiega che cosa vuol dire.\n",
	"%s: %d commits, no hole\n": "%s: %d registrazioni, nessuna mancante\n",
	"Replayed %d commits: the views equal a fresh replay, byte for byte.\n":                                            "Rilette %d registrazioni: le viste sono uguali a quelle rifatte da capo, byte per byte.\n",
	"tavolo: --roles takes four numbers of departments that are not negative, and not all nothing, such as 21,35,4,1.": "tavolo: --roles vuole quattro numeri di dipartimenti, non negativi e non tutti zero, per esempio 21,35,4,1.",
	"tavolo: --roles takes four numbers, such as 21,35,4,1: no role, consultative, decisive, other.":                   "tavolo: --roles vuole quattro numeri, per esempio 21,35,4,1: nessun ruolo, consultivo, decisionale, altro.",
	"tavolo: there must be a department, and %d decisions for each: for %d departments write --decisions %d or more.":  "tavolo: serve almeno un dipartimento, e %d decisioni per ognuno: per %d dipartimenti scrivere --decisions %d o più.",
	"tavolo: %s is there already. Name a new folder with --data DIR.":                                                  "tavolo: %s c'è già. Indicare una cartella nuova con --data CARTELLA.",
	"%s: %d decisions in %s of %s, all invented.\n":                                                                    "%s: %d decisioni in %s di %s, tutte inventate.\n",
	"%s recorded, %d corrected, %d unchanged.\n":                                                                       "Registrati: %s; corretti: %d; invariati: %d.\n",
	"%s: cannot be read (%v). Check the name and whether you may read it.":                                             "%s: non si può leggere (%v). Controllare il nome e il permesso di lettura.",
	"tavolo: the server does not answer (%s). Check the address and that it is running.\n":                             "tavolo: il server non risponde (%s). Controllare l'indirizzo e che sia acceso.\n",
	"the server does not answer (%s). Check the address and that it is running":                                        "il server non risponde (%s). Controllare l'indirizzo e che sia acceso",
	"the server answers %s":              "il server risponde %s",
	"the data folder cannot be read: %w": "la cartella dei dati non si può leggere: %w",
	"the views differ from a fresh replay of the log, first at: %s. Delete the folder views and start again: they are rebuilt": "le viste non sono uguali al registro riletto da capo; prima differenza: %s. Cancellare la cartella views e ripartire: si rifanno da sole",
	"tavolo: interrupted.\n":                         "tavolo: interrotto.\n",
	"tavolo: there is no service %q. There are: %s.": "tavolo: il servizio %q non c'è. Ci sono: %s.",
	"tavolo: --services runs some services only and needs --nats URL, the server where the others are.":                      "tavolo: --services avvia solo alcuni servizi e ha bisogno di --nats INDIRIZZO, il server dove sono gli altri.",
	"tavolo: --feeds-nats opens the NATS server inside. With --nats readers come to the outside server, at its own address.": "tavolo: --feeds-nats apre il server NATS interno. Con --nats chi legge va al server esterno, al suo indirizzo.",
	"tavolo: --nats-readers is a second outside server, for associations alone. Name the first one with --nats URL.":         "tavolo: --nats-readers è un secondo server esterno, solo per le associazioni. Indicare il primo con --nats INDIRIZZO.",
	"tavolo: --feeds-nats-url says where NATS is found, and nothing opens it. Add --feeds-nats HOST:PORT.":                   "tavolo: --feeds-nats-url dice dove si trova NATS, ma niente lo apre. Aggiungere --feeds-nats HOST:PORTA.",
	"Tavolo is ready: %s\n":                                          "Tavolo è pronto: %s\n",
	"Tavolo is ready: %s.\n":                                         "Tavolo è pronto: %s.\n",
	"Associations read the feeds over NATS at %s.\n":                 "Le associazioni leggono i feed con NATS a %s.\n",
	"Only this machine can reach it; --public-url lets others in.\n": "Lo raggiunge solo questo computer; --public-url fa entrare gli altri.\n",
	"Stop with Ctrl-C; everything is kept in %s.\n":                  "Si ferma con Ctrl-C; tutto resta in %s.\n",
	"Nobody has entered yet. Open this link to be the first facilitator; it holds for 24 hours and for one person:\n  %s\n":  "Non è ancora entrato nessuno. Chi apre questo link facilita per primo; vale 24 ore e per una persona:\n  %s\n",
	"tavolo: an outside NATS server needs --nats-secrets FILE, the passwords of its users. `tavolo nats-config` makes both.": "tavolo: un server NATS esterno ha bisogno di --nats-secrets FILE, le password dei suoi utenti. `tavolo nats-config` crea tutti e due.",
	"tavolo: %s cannot be read. `tavolo nats-config` makes it.":                                                              "tavolo: %s non si può leggere. Lo crea `tavolo nats-config`.",
	"tavolo: %s is not a list of `service: password`. `tavolo nats-config` makes it.":                                        "tavolo: %s non è un elenco di `servizio: password`. Lo crea `tavolo nats-config`.",
	"tavolo: %s exists already. Take another folder, or remove it to make new passwords.":                                    "tavolo: %s c'è già. Prendere un'altra cartella, o toglierlo per creare password nuove.",
	"Numbers of people are left out: %s, where earlier exports are remembered, is not on this machine.\n":                    "I numeri di persone sono lasciati fuori: %s, dove restano le esportazioni di prima, non è su questo computer.\n",
}

// translate returns a format in the language of the terminal.
func translate(format string) string {
	if text, known := italian[format]; known && language() == "it" {
		return text
	}
	return format
}

// say prints a sentence in the language of the terminal.
func say(w io.Writer, format string, args ...any) (int, error) {
	return fmt.Fprintf(w, translate(format), args...)
}

// refuse returns a refusal in the language of the terminal.
func refuse(format string, args ...any) refused {
	return refused{fmt.Sprintf(translate(format), args...)}
}

// failure returns an error that is not a refusal, in the language of the terminal.
func failure(format string, args ...any) error { return fmt.Errorf(translate(format), args...) }

// italianNouns maps the nouns that count is called with to the Italian singular and plural.
var italianNouns = map[string][2]string{
	"session": {"incontro", "incontri"}, "decision": {"decisione", "decisioni"}, "department": {"dipartimento", "dipartimenti"},
	"commit": {"registrazione", "registrazioni"}, "workspace": {"dipartimento", "dipartimenti"}, "device": {"dispositivo", "dispositivi"},
}

func count(n int, noun string) string {
	one, several := noun, noun+"s"
	if words, known := italianNouns[noun]; known && language() == "it" {
		one, several = words[0], words[1]
	}
	if n == 1 {
		return "1 " + one
	}

	return strconv.Itoa(n) + " " + several
}

// readErrorReason returns the reason why a file cannot be read, in the language of the terminal.
func readErrorReason(err error) error {
	cause := errors.Unwrap(err)
	if language() == "it" {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return errors.New("il file non c'è")
		case errors.Is(err, fs.ErrPermission):
			return errors.New("manca il permesso")
		case errors.Is(err, syscall.EISDIR):
			return errors.New("è una cartella")
		}
	}

	return cause
}

// connectErrorReason returns the reason why a server does not answer, in the language of the terminal.
func connectErrorReason(err error) string {
	if language() == "it" {
		var dns *net.DNSError
		var slow net.Error
		switch {
		case errors.Is(err, syscall.ECONNREFUSED):
			return "nessuno ascolta a quell'indirizzo"
		case errors.As(err, &dns):
			return "quel nome non si trova"
		case errors.As(err, &slow) && slow.Timeout():
			return "ci mette troppo"
		}
	}

	var answered *connect.Error
	if errors.As(err, &answered) {
		return answered.Message()
	}

	return err.Error()
}

// usageErrors translates the errors of the library that parses the command line.
var usageErrors = []struct {
	english *regexp.Regexp
	italian string
}{
	{regexp.MustCompile(`^(?:expected|missing positional arguments) (.*)$`), "manca $1"},
	{regexp.MustCompile(`^expected one of (.*)$`), "serve uno tra $1"},
	{regexp.MustCompile(`^missing flags: (.*)$`), "manca l'opzione $1"},
	{regexp.MustCompile(`^unknown flag (.*), did you mean (?:one of )?(.*)\?$`), "l'opzione $1 non c'è; forse $2"},
	{regexp.MustCompile(`^unknown flag (.*)$`), "l'opzione $1 non c'è"},
	{regexp.MustCompile(`^unexpected argument (.*), did you mean (?:one of )?(.*)\?$`), "$1 non c'è; forse $2"},
	{regexp.MustCompile(`^unexpected (?:flag )?argument (.*)$`), "$1 non va qui"},
	{regexp.MustCompile(`^(.*) must be one of (.*) but got (.*)$`), "$1 deve essere uno tra $2, e qui è $3"},
	{regexp.MustCompile(`^(.*): expected a valid \d+ bit u?int but got (.*)$`), "$1 vuole un numero intero, e qui è $2"},
	{regexp.MustCompile(`^(.*): bool value must be .* but got (.*)$`), "$1 vuole true o false, e qui è $2"},
	{regexp.MustCompile(`^(.*): (?:missing value.*|expected .* value but got .*)$`), "$1: manca il valore"},
}

// usageErrorText returns what is wrong with a command line, in the language of the terminal.
func usageErrorText(err error) string {
	text := err.Error()
	if language() != "it" {
		return text
	}

	for _, m := range usageErrors {
		if m.english.MatchString(text) {
			return m.english.ReplaceAllString(text, m.italian)
		}
	}

	return text
}
