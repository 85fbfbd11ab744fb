// The clock of the browser tests, their servers and their pages. Each file of tests begins at the same noon, which is
// that of pkg/testkit/testclock. A test takes every date from here, so that it does not depend on the day on which it runs.
const noon = Date.parse("2026-11-17T12:00:00+01:00");

export const day = 86_400_000; // milliseconds

// How many milliseconds this clock is behind the machine's.
let behind;

// backToNoon also sets the clock of the programs that are started from now on.
export function backToNoon() {
  behind = Date.now() - noon;
  process.env.TAVOLO_CLOCK_BEHIND = `${behind}ms`;
}
backToNoon();

export const now = () => Date.now() - behind;

// timeIn returns the moment so many milliseconds from now, as the API writes it.
export const timeIn = (milliseconds) => new Date(now() + milliseconds).toISOString();

const dayOf = (moment) => new Date(moment).toLocaleDateString("sv", { timeZone: "Europe/Rome" });

// dayIn returns the day so many days from now, as yyyy-mm-dd. It is the day in Italy, as on Tavolo's pages.
export const dayIn = (days) => dayOf(now() + days * day);

// flagsFor returns the flags that start a server at another moment.
export const flagsFor = (moment) => [`--clock-behind=${Date.now() - moment}ms`, `--confirm-date=${dayOf(moment)}`];

// daysLeft counts the days until a moment of the machine's clock, by which cookies and the offline copy expire.
export const daysLeft = (expiry) => (expiry - Date.now()) / day;

// shareClock gives this clock to the pages of a browser context.
export const shareClock = (context) => context.addInitScript(setClockBack, behind);

// setClock moves the clock of the pages that a context loads from now on.
export const setClock = (context, url, moment) =>
  context.addCookies([{ name: "behind", value: `${Date.now() - moment}`, url }]);

// setClockBack runs in each page. Playwright's clock would replace the timers too.
function setClockBack(usually) {
  const cookies = location.protocol.startsWith("http") ? document.cookie : "";
  const behind = Number(/\bbehind=(-?\d+)/.exec(cookies)?.[1] ?? usually);
  const MachineDate = Date;
  const now = () => MachineDate.now() - behind;

  globalThis.Date = new Proxy(MachineDate, {
    construct: (target, args) => new target(...(args.length > 0 ? args : [now()])),
    get: (target, name) => (name === "now" ? now : target[name]),
  });
  Object.defineProperty(performance, "timeOrigin", { value: performance.timeOrigin - behind });

  // No script reaches the service worker in time, so it reads the expiry of the offline copy by the machine's clock.
  if (!("Cache" in globalThis)) return;
  const { put } = Cache.prototype;
  Cache.prototype.put = function (request, response) {
    const expiry = MachineDate.parse(response.headers.get("Expires"));
    if (expiry) response.headers.set("Expires", new MachineDate(expiry + behind).toUTCString());
    return put.call(this, request, response);
  };
}
