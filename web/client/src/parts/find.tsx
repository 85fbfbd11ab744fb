// The search field above a long list of people. The typed text never leaves the page.
import { useId, useState } from "preact/hooks";
import { t } from "../words";

// plain removes accents and capitals.
const plain = (name: string): string => name.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

// has reports whether a name contains every typed word.
export function has(name: string, typed: string): boolean {
  const of = plain(name);
  return plain(typed)
    .split(/\s+/)
    .every((word) => of.includes(word));
}

interface FindProps {
  // The number of people found.
  n: number;
  // find receives the filter for names; undefined shows everyone.
  find: (keep: ((name: string) => boolean) | undefined) => void;
}

export function Find({ n, find }: FindProps) {
  const [typed, type] = useState(""),
    id = useId();
  const look = (now: string) => {
    type(now);
    find(now.trim() ? (name) => has(name, now) : undefined);
  };
  return (
    <div class="ask">
      <label for={id}>{t("web/people-find")}</label>
      <input
        id={id}
        type="search"
        class="form-control"
        autoComplete="off"
        value={typed}
        onInput={(e) => look(e.currentTarget.value)}
      />
      <p role="status" class="hint">
        {typed.trim() && t("web/people-n", { n })}
      </p>
    </div>
  );
}
