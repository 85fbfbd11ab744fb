// The current screen in its frame. Each screen is loaded when it is opened.
import { computed, effect } from "@preact/signals";
import { ask, askEarly, otherPerson, roomOf, signedOut, stuck } from "./api";
import { device, loadDevice } from "./notetaker/device";
import { Above } from "./entering/above";
import { entered, facilitated, me, recognise } from "./me";
import { outbox } from "./offline/outbox";
import { Announcer, announce, hush } from "./parts/announce";
import { frame, inRoom, loadFrame, pageTitle } from "./parts/frame";
import { Loaded, bring } from "./parts/loaded";
import { Button } from "./parts/form";
import { supplied } from "./parts/supplied";
import { UnsentElsewhere } from "./parts/unsent";
import { renew } from "./renew";
import { hasLostRight, leadingRights } from "./rights";
import { address, go, moves, route } from "./route";
import { languages, speak, spoken, t, withWords } from "./words";

supplied.frame = () => import("./frame");
supplied.passkeys = () => withWords(import("./entering/passkeys"), "passkeys");

export function App() {
  if (route.value.screen === "projector") return <Screen />;
  const around = inRoom.value === "room" ? undefined : frame.value;
  return (
    <>
      <a class="skip" href="#main" onClick={skip}>{t("web/skip")}</a>
      {around && <around.Header />}
      <main id="main" tabIndex={-1} class={around ? "wrap framed" : "in-room"}>{!inRoom.value && <Announcer />}<Older />{!inRoom.value && <Above />}{inRoom.value !== "room" && <UnsentElsewhere />}<Screen /></main>
      {around && <around.Footer />}
    </>
  );
}

// A session gets the frame only when it turns out not to be the room.
effect(() => {
  if (pageTitle.value && !inRoom.value && route.value.screen !== "projector") loadFrame().catch(() => {});
});

// Each person reads in their own language, also on a shared device. A newcomer keeps the one in which they came in.
const ownLanguage = computed(() => languages.find((l) => l === me.value?.language));
effect(() => {
  if (ownLanguage.value) speak(ownLanguage.value).catch(() => {});
  else if (entered.value) ask("AccountService/SetLanguage", { language: spoken.peek().language }).catch(() => {});
});

// Only those who take notes, or have left a copy or entries on this device, need what looks after these.
effect(() => {
  const isNeeded = facilitated().length > 0 || outbox().unsent.value.some((u) => u.written);
  if (me.value && !device.value) (async () => (isNeeded || (await globalThis.caches?.keys())?.length) && loadDevice())().catch(() => {});
});

// What was done on one screen is no news on the next.
effect(() => {
  if (moves.value === 0) return;
  hush();
  void renew();
});

// Whoever is signed out, here or from another device, is led to the way in and back again afterwards.
let times = 0;
effect(() => {
  if (signedOut.value === times) return;
  times = signedOut.value;
  void recognise().catch(() => {});
  if (location.pathname !== "/enter") go(address.enter(location.pathname + location.search), true);
});

// People take turns on a device. A page that is shown again, or was refused because another person is signed in, becomes the page of the person here now.
const look = () => { if (me.value && !document.hidden) void recognise().catch(() => {}); };
document.addEventListener("visibilitychange", look);
addEventListener("pageshow", (e) => { if (e.persisted) look(); }); // a page that was just loaded knows its person
let refusals = 0;
effect(() => {
  if (otherPerson.value === refusals) return;
  refusals = otherPerson.value;
  void withWords(recognise(), "refusals").then(() => announce({ key: "web/other-person", with: { name: me.value?.name ?? "" } }), () => {});
});

function skip(event: MouseEvent) {
  event.preventDefault();
  document.getElementById("main")?.focus();
}

let heldRights: string[] = [], losses = 0;
const reader = computed(() => {
  if (me.value) {
    if (hasLostRight(heldRights, me.value)) losses++;
    heldRights = leadingRights(me.value);
  }
  return `${me.value?.account ?? ""} ${losses}`;
});

// A screen begins anew for each person, and when she loses a right: what one may see is not what another may.
function Screen() {
  const r = route.value, who = reader.value;
  switch (r.screen) {
    case "home": return <Loaded key={who} file={screens.home}>{(m) => <m.Home />}</Loaded>;
    case "enter": return <Loaded file={screens.enter}>{(m) => <m.Enter back={r.back} />}</Loaded>;
    case "me": return <Loaded key={who} file={screens.me}>{(m) => <m.Me />}</Loaded>;
    case "settings": return <Loaded key={`${who} ${r.id} ${r.part}`} file={screens.settings}>{(m) => <m.Settings {...r} />}</Loaded>;
    case "start": return <Loaded key={`${who} ${r.id} start`} file={screens.start}>{(m) => <m.Home only={{ workspace: r.workspace, initiative: r.id }} />}</Loaded>;
    case "admin": return <Loaded key={`${who} admin`} file={screens.admin}>{(m) => <m.Admin />}</Loaded>;
    case "newMeeting": return <Loaded key={`${who} ${r.id} new`} file={screens.newMeeting}>{(m) => <m.NewMeeting workspace={r.workspace} id={r.id} />}</Loaded>;
    case "session": return <Loaded key={`${who} ${r.id}`} file={screens.session}>{(m) => <m.Session workspace={r.workspace} id={r.id} />}</Loaded>;
    case "past": return <Loaded key={`${who} ${r.id}`} file={screens.past}>{(m) => <m.Past workspace={r.workspace} id={r.id} />}</Loaded>;
    case "projector": return <Loaded key={`${who} ${r.id}`} file={screens.projector}>{(m) => <m.Projector workspace={r.workspace} id={r.id} />}</Loaded>;
    case "decision": return <Loaded key={`${who} ${r.id}`} file={screens.decision}>{(m) => <m.Decision workspace={r.workspace} id={r.id} />}</Loaded>;
    case "following": return <Loaded key={who} file={screens.following}>{(m) => <m.Following />}</Loaded>;
    default: return <Loaded file={screens.nowhere}>{(m) => <m.Nowhere />}</Loaded>;
  }
}

const settings = () => withWords(import("./screens/settings"), "entering", "preparing");
const home = () => withWords(import("./screens/home"), "entering", "home");
const screens = {
  home,
  start: home,
  admin: home,
  enter: () => withWords(import("./screens/enter"), "entering"),
  me: () => withWords(import("./screens/me"), "entering", "forgetting", "profile"),
  settings,
  newMeeting: settings,
  past: () => withWords(import("./screens/past"), "past", "notebook", "attendance"),
  session: () => import("./screens/session"),
  projector: () => import("./screens/projector"),
  decision: () => import("./screens/decision"),
  following: () => withWords(import("./screens/following"), "following"),
  nowhere: () => import("./screens/nowhere"),
};

// fetchScreen asks for the file of the screen, who is here and what a session shows, before anything can be shown, so that all come together with the words.
export async function fetchScreen(): Promise<void> {
  const r = route.value;
  const session = r.screen === "session" || r.screen === "projector";
  askEarly({ "AccountService/GetMe": {}, ...session && { "SessionService/GetSession": roomOf(r.workspace, r.id) } });
  await Promise.all([bring(screens[r.screen] as () => Promise<unknown>), session || loadFrame()]).catch(() => {}); // asked for again when it is shown
}

// Older says that this page is, when it could not be loaded anew by itself.
function Older() {
  return stuck.value ? <div role="alert" class="older"><div class="notice care"><p>{t("web/older")}</p><Button onClick={() => location.reload()}>{t("web/older-load")}</Button></div></div> : null;
}
