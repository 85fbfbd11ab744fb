// Addresses. Each screen has one that can be reloaded, kept and sent to somebody.
import { signal } from "@preact/signals";

export type Route =
  | { screen: "home" }
  | { screen: "me"; show?: string; seat?: string }
  | { screen: "enter"; back: string | undefined }
  // past: a past meeting that is being written down. decision: its live ballot and acts.
  | { screen: ScreenOfGroup; workspace: string; id: string; part?: string | undefined }
  | { screen: "following" | "admin" }
  | { screen: "nowhere" };

// The screens below /w/{workspace}/, by what stands before and after their id. All other addresses there are pages of the server.
const screensOfGroup = {
  i: "start", "i/settings": "settings", "i/start": "start", "i/meetings/new": "newMeeting", "i/past": "past", s: "session", "s/projector": "projector", "d/live": "decision",
} as const;
type ScreenOfGroup = typeof screensOfGroup[keyof typeof screensOfGroup];

// read finds the screen of an address.
export function read(path: string, query = ""): Route {
  if (path === "/") return { screen: "home" };
  if (path === "/me") return { screen: "me", ...Object.fromEntries([...new URLSearchParams(query)].filter(([name]) => name === "show" || name === "seat")) };
  if (path === "/enter") return { screen: "enter", back: ours(new URLSearchParams(query).get("back")) };
  if (path === "/admin") return { screen: "admin" };
  if (path === "/following") return { screen: "following" };
  const [, workspace = "", letter = "", id = "", below = "", part] = /^\/w\/([^/]+)\/([isd])\/([^/]+)(\/settings(?=\/)|.*)\/?(\w+)?$/.exec(path) ?? [];
  const screen = screensOfGroup[letter + below as keyof typeof screensOfGroup];
  try {
    return screen ? { screen, workspace: decodeURIComponent(workspace), id: decodeURIComponent(id), ...part && { part } } : { screen: "nowhere" };
  } catch {
    return { screen: "nowhere" }; // not an encoding of anything
  }
}

// ours lets through only the way back to a page of ours: an address that came from outside must lead nowhere else.
const ours = (back: string | null): string | undefined =>
  back !== null && /^\/(me($|\?show=)|following$|admin$|table3|territory|w\/[\w%-])/.test(back) ? back : undefined;

// A colon is what ids are joined with, and is plain in a path.
const part = (id: string): string => encodeURIComponent(id).replaceAll("%3A", ":");

export const address = {
  home: "/",
  me: "/me",
  admin: "/admin",
  // The way in; afterwards one goes on to `back`.
  enter: (back?: string): string => back ? `/enter?${new URLSearchParams({ back })}` : "/enter",
  initiative: (workspace: string, id: string): string => `/w/${part(workspace)}/i/${part(id)}`,
  past: (workspace: string, id: string): string => `/w/${part(workspace)}/i/${part(id)}/past`,
  session: (workspace: string, id: string): string => `/w/${part(workspace)}/s/${part(id)}`,
  projector: (workspace: string, id: string): string => `/w/${part(workspace)}/s/${part(id)}/projector`,
  audit: (workspace: string): string => `/w/${part(workspace)}/audit`,
  territory: "/territory",
  following: "/following",
  decision: (workspace: string, id: string): string => `/w/${part(workspace)}/d/${part(id)}`,
  // Where people vote on a decision and act on it.
  liveDecision: (workspace: string, id: string): string => `/w/${part(workspace)}/d/${part(id)}/live`,
};

// initiativeOf and sessionOf read the ids of which a longer one is made: initiative:session:decision.
export const initiativeOf = (id: string): string => id.split(":")[0] ?? "";
export const sessionOf = (id: string): string => id.split(":").slice(0, 2).join(":");

// The secret of an invitation that the address brought. It is known to this page alone, until it is used or the page is left.
export const secret = signal("");

function here(): Route {
  if (location.pathname === "/enter" && location.hash.length > 1) {
    secret.value = location.hash.slice(1);
    history.replaceState(null, "", location.pathname + location.search); // nobody reads it over a shoulder, in the history or on a photograph
  }
  return read(location.pathname, location.search);
}

export const route = signal<Route>({ screen: "nowhere" });

// Moves within the page since it was loaded. The first screen does not take the focus, every later one does.
export const moves = signal(0);

// start follows the address bar.
export function start(): void {
  route.value = here();
  addEventListener("popstate", () => {
    moves.value++;
    route.value = here();
  });
}

// go opens an address of ours, which may be a page of the server; `instead` leaves no way back to the one before.
export function go(href: string, instead = false): void {
  if (read(new URL(href, location.href).pathname).screen === "nowhere") return instead ? location.replace(href) : location.assign(href);
  if (instead) history.replaceState(null, "", href);
  else history.pushState(null, "", href);
  moves.value++;
  route.value = here();
  scrollTo(0, 0);
}
