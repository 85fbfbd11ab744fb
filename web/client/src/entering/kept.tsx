// Each device remembers the size and root hash of its departments' records, and checks on return that the present
// record is an extension of that state. So participants notice a rewritten record, even if the operator
// rewrote it. The notice stays until the person confirms that they have read it.
import { useEffect, useState } from "preact/hooks";
import type { WorkspaceViewJson } from "../gen/tavolo/api/v1/record_pb";
import { me } from "../me";
import { Button, Notice } from "../parts/form";
import { day, t, withWords } from "../words";
import { advised } from "./advised";
import { type State, begins } from "./proof";

interface Standing extends State {
  proof?: string[];
  restores?: { kept: number; at: string }[];
}

interface Difference {
  name: string;
  // When the record, by its own account, was restored from a backup; undefined if it does not say so.
  copied: string | undefined;
  read: () => void;
}

const key = (workspace: string): string => `tavolo-record:${me.value?.account ?? ""}:${workspace}`;

// compare checks the record of one department. It returns undefined if the record was only extended, or if that
// cannot be checked.
async function compare({ id = "", name = "" }: WorkspaceViewJson): Promise<Difference | undefined> {
  const kept = JSON.parse(localStorage.getItem(key(id)) ?? "null") as State | null;
  const answer = await fetch(`/v1/workspaces/${encodeURIComponent(id)}/checkpoint${kept ? `?since=${kept.size}` : ""}`);
  if (!answer.ok) return undefined;
  const now = (await answer.json()) as Standing;
  const keep = () => localStorage.setItem(key(id), JSON.stringify({ size: now.size, root: now.root }));
  if (!kept || (await begins(now, kept, now.proof ?? [], (data) => crypto.subtle.digest("SHA-256", data)))) {
    keep();
    return undefined;
  }
  return { name: name || id, copied: now.restores?.findLast((r) => r.kept < kept.size)?.at, read: keep };
}

// Advice shows administrators the warnings about the server.
function Advice() {
  const [todo, say] = useState<string[]>([]);
  useEffect(() => void withWords(advised(), "comparing").then(say, () => {}), []);
  return todo.length > 0 ? (
    <Notice>
      {todo.map((one) => (
        <p key={one}>{one}</p>
      ))}
      <p>
        <a href="/status">{t("web/machine")}</a>
      </p>
    </Notice>
  ) : null;
}

export function Kept({ list: all }: { list: { workspace: WorkspaceViewJson; initiatives: unknown[] }[] }) {
  // Only departments in which this person is a participant.
  const list = all.filter((d) => d.initiatives.length > 0).map((d) => d.workspace);
  const [found, show] = useState<Difference[]>([]),
    ids = list.map((w) => w.id).join(" ");
  useEffect(() => {
    if (!globalThis.crypto?.subtle) return; // without https a browser does not compute hashes
    let left = false;
    void withWords(Promise.all(list.map((w) => compare(w).catch(() => undefined))), "comparing").then((all) => {
      if (!left) show(all.filter((d) => d !== undefined));
    });
    return () => {
      left = true;
    };
  }, [ids]);
  return (
    <>
      {me.value?.administers && <Advice />}
      {found.map((d) => (
        <Notice key={d.name}>
          <p>
            {d.copied
              ? t("web/record-copied", { name: d.name, day: day(d.copied) })
              : t("web/record-changed", { name: d.name })}
          </p>
          <Button
            look="plain"
            onClick={() => {
              d.read();
              show(found.filter((other) => other !== d));
            }}
          >
            {t("web/record-read")}
          </Button>
        </Notice>
      ))}
    </>
  );
}
