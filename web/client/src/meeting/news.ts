// What is new in the room between two states, for who hears the screen: the item, the floor, a pause. Only the facilitator hears of raised hands. The cards
// right below show these too, so who looks at the screen need not read them twice.
import { decisionNews } from "../deciding/news";
import type { SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import type { News } from "../parts/news";
import { named, people } from "../parts/people";
import { current } from "./here";

export function roomNews(before: SessionViewJson, after: SessionViewJson, mine: string | undefined, facilitates = false): News[] {
  const news: News[] = [], all = people(after.seats), item = current(after);
  if (after.currentItem !== before.currentItem && item) news.push({ key: "web/room-news-item", with: { title: item.title ?? "" } });
  if (Boolean(after.paused) !== Boolean(before.paused) && after.session?.phase === "SESSION_PHASE_OPEN") news.push({ key: after.paused ? "web/room-news-paused" : "web/room-news-resumed" });
  const speaks = after.floor?.speaking;
  if (speaks && speaks !== before.floor?.speaking) news.push(speaks === mine ? { key: "web/room-you-speak" } : { key: "web/room-speaks", with: { who: named(all, speaks) } });
  const raised = (after.floor?.hands ?? []).filter((who) => who !== mine && !before.floor?.hands?.includes(who));
  if (facilitates && raised.length > 0) news.push({ key: "web/room-news-hands", with: { who: raised.map((who) => named(all, who)).join(", ") } });
  return [...news.map((m) => ({ ...m, shown: true })), ...newsOf(before, after, mine)];
}

// newsOf has at most one message a kind, because a burst must not become a speech. What the person here said is no news to them.
export function newsOf(before: SessionViewJson, after: SessionViewJson, mine?: string): News[] {
  const news: News[] = [], all = people(after.seats);
  const said = contributions(after).filter((c) => !(mine && c.by === mine) && !contributions(before).some((o) => o.key === c.key));
  if (said.length === 1) news.push({ key: "web/news-said", with: { who: named(all, said[0]!.by) } });
  if (said.length > 1) news.push({ key: "web/news-said-n", with: { n: said.length } });
  for (const d of decisions(after)) news.push(...decisionNews(decisions(before).find((o) => o.id === d.id), d));
  const there = present(after), was = present(before);
  if (there !== was) news.push({ key: "web/news-there", with: { n: there } });
  if (after.session?.phase !== before.session?.phase) {
    if (after.session?.phase === "SESSION_PHASE_OPEN") news.push({ key: "web/news-begun" });
    if (after.session?.phase === "SESSION_PHASE_CLOSED") news.push({ key: "web/news-over" });
  }
  return news;
}

const decisions = (view: SessionViewJson) => (view.items ?? []).flatMap((i) => i.decisions ?? []);
const present = (view: SessionViewJson) => (view.seats ?? []).filter((s) => s.present).length;
const contributions = (view: SessionViewJson) =>
  (view.items ?? []).flatMap((i) => (i.contributions ?? []).filter((c) => !c.beforehand).map((c) => ({ key: `${i.id} ${c.number}`, by: c.by })));
