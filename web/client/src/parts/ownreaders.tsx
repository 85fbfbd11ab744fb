// Words a line on readers for the member's present consents, and names those who read more than the group. While these
// are unknown, the line assumes no refusal. The server's counterpart is pkg/formats/doc/readership.go.
import { signal } from "@preact/signals";
import { ask, me } from "../api";
import type { ReadersViewJson } from "../gen/tavolo/api/v1/readers_pb";
import { initiativeOf, route } from "../route";
import { own } from "../typed";
import { type Key, list, t } from "../words";
import { Readers } from "./readers";
import { useRenewed } from "./renewed";

// The last response for each account and group, which also serves without a connection.
const cached = signal<Record<string, ReadersViewJson>>({});

function groupOnScreen(): { workspace?: string; initiative?: string } {
  const now = route.value;
  if ("workspace" in now) return { workspace: now.workspace, initiative: initiativeOf(now.id) };
  const seats = (me.value?.memberships ?? []).filter(({ participant }) => participant);
  return seats.find(({ participant }) => now.screen === "me" && participant === now.seat) ?? seats[0] ?? {};
}

interface Props {
  named?: boolean;
  line: Key;
  // Replaces the line while she refuses her words.
  unquoted?: Key | undefined;
}

export function OwnReaders({ named = false, line, unquoted = line }: Props) {
  const { workspace = "", initiative = "" } = groupOnScreen();
  const id = `${me.value?.account} ${workspace} ${initiative}`;
  useRenewed(id, async () => {
    const view = await ask("AccountService/GetReaders", { workspace, initiative });
    cached.value = { ...cached.value, [id]: view };
  });

  const { facilitators = [], administrators = [], refusesName, refusesWords, answersWithheld } = cached.value[id] ?? {};
  // The full stop of "Dott. Neri" would end the bold first sentence.
  const shown = (name: string) => own(name.replace(/\. /g, ".\u00a0") || t("web/somebody"));
  const names = list([...facilitators, ...administrators].map(shown));
  const when = t(names ? "web/readers-today" : "web/readers-ever", { names });

  let signed = t(refusesName ? "web/readers-unsigned" : "web/readers-signed");
  if (refusesName || answersWithheld)
    signed += `. ${t(refusesName ? "web/readers-number" : "web/readers-unknown", { when })}`;
  const says = t(refusesWords ? unquoted : line, { when, signed: signed.replace(/\.$/, "") });
  return <Readers named={named} says={says} />;
}
