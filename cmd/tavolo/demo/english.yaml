# The English for each phrase of year.yaml and of the example minutes.

# The department and its group
DSM Valle Serena: Valle Serena Mental Health
Casa di quartiere: Neighbourhood house
Assemblea: House meeting
Sala comune: Common room
Riguarda tutta la casa.: It concerns the whole house.
Azienda sanitaria di Valle Serena (inventata), via dell'Esempio 1. E-mail privacy@valle-serena.example.:
  Valle Serena Health Authority (invented), 1 Example Street. E-mail privacy@valle-serena.example.
Scrivi a rpd@valle-serena.example.: Write to dpo@valle-serena.example.
Mostrare come funziona Tavolo. Le persone e gli incontri sono inventati.:
  To show how Tavolo works. The people and the meetings are invented.
Nessuna. È una prova. Non scrivere qui dati veri.: None. This is a demo. Do not write real data here.
È il computer di chi ha avviato la prova.: The computer of the person who started the demo.
Nessuno, perché è una prova.: No one, because this is a demo.
accessibilita@valle-serena.example (inventato): accessibility@valle-serena.example (invented)

# The meetings
Come stiamo insieme: How we get along
Servono poche regole, che valgano per tutti.: We need a few rules that apply to everyone.
Per molti conta soprattutto che quello che si racconta qui resti qui.: For many it matters most that what is said here stays here.
Adottiamo le regole della casa.: We adopt the house rules.
Appendere le regole in sala: Put the rules up in the common room
La sala d'attesa del centro: The centre's waiting room
Si aspetta anche un'ora, e le sedie sono quattro.: People wait for up to an hour, and there are four chairs.
Chiediamo più sedie e l'acqua nella sala d'attesa.: We ask for more chairs and water in the waiting room.

Un orto nel cortile: A vegetable garden in the yard
Il cortile è vuoto, e c'è chi sa coltivare i pomodori.: The yard is empty, and some of us know how to grow tomatoes.
Serve qualcuno che annaffi d'estate. Faremo dei turni.: It needs watering in summer. We will take turns.
Facciamo un orto nel cortile.: We make a vegetable garden in the yard.
Preparare la terra: Prepare the soil
Arrivare alla casa il sabato: Getting to the house on Saturdays
Il sabato l'autobus non passa, e chi non guida resta a casa.: There is no bus on Saturdays, so those who do not drive stay at home.
Chiediamo una navetta il sabato mattina.: We ask for a shuttle on Saturday mornings.
Quest'anno non ci sono soldi per un autista. Ne riparliamo con il prossimo bilancio.:
  There is no money for a driver this year. We will look again with the next budget.

Una gita insieme: A day out together
Vorrei andare al mare. È a un'ora di treno.: I would like to go to the sea. It is an hour by train.
Per una gita servono due operatori.: A trip needs two members of staff.
Fare una gita al mare?: Go on a trip to the sea?
Comprare i biglietti del treno: Buy the train tickets

La sala del fumo: A place to smoke
D'inverno fuori fa freddo.: It is cold outside in winter.
Il fumo arriva fino in cucina.: The smoke gets into the kitchen.
Permettere di fumare nella veranda?: Allow smoking on the veranda?
La fermata dell'autobus: The bus stop
Quando piove si aspetta senza riparo.: When it rains, there is no cover.
Chiediamo una pensilina alla fermata davanti alla casa.: We ask for a shelter at the bus stop by the house.
Comune di Valle Serena: Valle Serena Council
Scrivere la lettera al Comune: Write the letter to the council

Il laboratorio di cucina: The cooking class
Il lunedì mattina la cucina è libera.: The kitchen is free on Monday mornings.
La mattina con le medicine faccio fatica ad alzarmi.: My medication makes it hard to get up in the morning.
Tenere il laboratorio di cucina il lunedì alle 9?: Hold the cooking class on Mondays at 9 am?
Alle 9 metà di noi non riesce a venire.: Half of us cannot come at 9.
Tenere il laboratorio di cucina il giovedì alle 15?: Hold the cooking class on Thursdays at 3 pm?
Avvisare tutti del nuovo orario: Tell everyone the new time
La casa durante le ferie: The house during the holidays
Quando la casa chiude, le famiglie restano sole.: When the house closes, families are on their own.
Chiediamo che la casa resti aperta ogni giorno anche durante le ferie.: We ask for the house to stay open every day during the holidays.
Con i turni possiamo coprire tre mattine a settimana.: Our shifts can cover three mornings a week.

Chi accoglie i nuovi: Who welcomes newcomers
Il primo giorno aiuta parlare con chi c'è già passato.: On the first day it helps to talk to someone who has been through it.
Chi accoglie fa prima un breve corso.: Those who welcome others take a short course first.
Chiediamo un corso per chi affianca le persone nuove.: We ask for a course for those who support newcomers.
I nuovi orari del centro: The centre's new hours
La direzione ha chiesto il nostro parere. Avevamo proposto due pomeriggi lunghi.:
  The management asked for our opinion. We had proposed two late afternoons.
Il centro resta aperto fino alle 19 il martedì.: The centre stays open until 7 pm on Tuesdays.

L'attesa per lo psicologo: The wait for a psychologist
Per un primo colloquio si aspettano quattro mesi.: The wait for a first appointment is four months.
Chiediamo un primo colloquio con lo psicologo entro un mese.: We ask for a first talk with a psychologist within a month.
La direzione ne parlerà con l'azienda sanitaria.: The management will raise it with the health authority.

Il piano annuale del dipartimento: The department's annual plan
Nella bozza non si parla di lavoro né di casa.: The draft mentions neither work nor housing.
Proponiamo che il piano annuale preveda tirocini e appartamenti.: We propose work placements and flats for the annual plan.
Nel piano entrano sei tirocini. Per gli appartamenti serve il Comune.: The plan gets six placements. For flats we need the council.
Internet nella casa: Internet in the house
La rete senza fili non arriva in veranda.: The Wi-Fi does not reach the veranda.
Portare la rete senza fili anche in veranda.: Extend the Wi-Fi to the veranda.

Un computer per tutti: A computer for everyone
Per cercare lavoro serve un computer con la stampante.: Looking for work takes a computer and a printer.
La biblioteca ne regala due, ma serve il permesso della direzione.: The library is giving two away, but the management must agree.
Chiediamo di mettere due computer nella sala comune.: We ask for two computers in the common room.
Chiedere i due computer alla biblioteca: Ask the library for the two computers
Il bilancio del prossimo anno: Next year's budget
La direzione ha chiesto il nostro parere. Avevamo proposto più fondi per il lavoro e per i trasporti.:
  The management asked for our opinion. We had proposed more money for employment and transport.
Il bilancio del dipartimento aumenta i fondi per il lavoro.: The department's budget has more money for employment.
La cassa comune: The shared fund
Con la cassa comune possiamo comprare un calcetto.: We could buy a football table from the shared fund.
Io terrei i soldi per la prossima gita.: I would keep the money for the next trip.
Comprare un calcetto con la cassa comune?: Buy a football table from the shared fund?

La festa di quartiere: The street party
Se apriamo le porte, i vicini ci conoscono.: If we open our doors, the neighbours get to know us.
Tanta gente può mettere ansia. Serve una stanza tranquilla.: Crowds can make people anxious. We need a quiet room.
Partecipiamo alla festa di quartiere, con una stanza tranquilla.: We join the street party, with a quiet room.
Preparare i volantini per la festa: Make the leaflets for the party
Il pranzo della domenica: Sunday lunch
La domenica molti mangiano da soli.: Many eat alone on Sundays.
Chiediamo il pranzo alla casa anche la domenica.: We ask for lunch at the house on Sundays too.
La domenica la mensa dell'ospedale non consegna.: The hospital kitchen does not deliver on Sundays.

Aprire la sera: Opening in the evening
Chi lavora non può mai venire.: Those who work can never come.
Per un turno in più serve il sì della direzione.: An extra shift needs a yes from the management.
Chiediamo di aprire il mercoledì fino alle 21.: We ask to open until 9 pm on Wednesdays.
I lavori al tetto: The roof repairs
La direzione ha già fissato le date con l'impresa.: The management has already fixed the dates with the builders.
La casa resta chiusa per una settimana, durante i lavori al tetto.: The house closes for a week during the roof repairs.
Un cane in cortile: A dog in the yard
Prima di decidere chiediamo se qualcuno è allergico.: Before we decide, we ask whether anyone is allergic.
Chiedere se qualcuno è allergico ai cani: Ask whether anyone is allergic to dogs

Il bilancio dell'orto: How the garden did
Le gite del prossimo anno: Next year's trips
Un corso di fotografia: A photography course

# The questionnaire and the house rules
Come va il pranzo?: How is lunch?
A che ora preferisci pranzare?: When do you prefer to have lunch?
Alle 12: At noon
Alle 13: At 1 pm
Ti va di aiutare in cucina?: Would you like to help in the kitchen?
Sì: "Yes"
Ogni tanto: Now and then
Le regole della casa: The house rules
Quello che una persona racconta qui resta qui.: What a person says here stays here.
Ognuno può uscire da un incontro senza dire perché.: Anyone may leave a meeting without saying why.
Chi usa la cucina la lascia pulita.: If you use the kitchen, leave it clean.

# The example minutes
DSM Esempio: Example Mental Health
Orari del Centro diurno: Day centre hours
Terzo incontro: Third meeting
Apertura del sabato: Opening on Saturdays
Il sabato siamo soli. Chiediamo di aprire il Centro il sabato mattina.:
  We are alone on Saturdays. We ask for the centre to open on Saturday mornings.
Chi sarebbe presente il sabato?: Who would be there on Saturdays?
Due di noi possono coprire il primo mese.: Two of us can cover the first month.
Anche due ore vanno bene, per cominciare.: Even two hours would do, to begin with.
Aprire il Centro diurno il sabato mattina, per tre mesi di prova?: Open the day centre on Saturday mornings, for a trial of three months?
Regolamento della sala comune: Rules for the common room
Le regole vanno scritte con parole semplici.: The rules should be written in plain words.
"D'accordo: le riscriviamo insieme.": Agreed. We will rewrite them together.
Adottare il regolamento della sala comune?: Adopt the rules for the common room?

Quarto incontro: Fourth meeting
Quattro sabati aperti, in media undici persone.: We opened on four Saturdays, with eleven people on average.
"Il problema è come arrivare: il sabato l'autobus non passa.": The problem is getting here. There is no bus on Saturdays.
Chiedere una navetta per il sabato?: Ask for a shuttle on Saturdays?
Chi apre e chi chiude: Who opens and who locks up
Adottare i turni di apertura proposti dagli operatori?: Adopt the rota that the staff proposed?
