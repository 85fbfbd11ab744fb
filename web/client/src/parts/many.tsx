// Long lists: the first entries, a button for the others, and a field to search by name.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { list, t } from "../words";
import { Button } from "./form";
import { Loaded } from "./loaded";

// few is the number of entries shown at first. A list with at most `hardly` more is shown whole, because the button
// would take as much space.
const few = 12,
  hardly = 3;

// seen returns the entries that are visible before the button is pressed.
export const seen = <T,>(all: T[], first = few): T[] => (all.length <= first + hardly ? all : all.slice(0, first));

const field = () => import("./find");

interface ManyProps<T> {
  all: T[];
  // Returns the name to search by. Without it there is no search field.
  name?: (one: T) => string;
  // The number of entries shown at first.
  first?: number;
  // What the button calls the entries.
  of?: "people" | "texts";
  children: (some: T[]) => ComponentChildren;
}

export const moreLabel = (of: ManyProps<unknown>["of"], n: number): string =>
  t(of === "texts" ? "web/entries-more" : "web/people-more", { n });

export function Many<T>({ all, name, first = few, of = "people", children }: ManyProps<T>) {
  const [keep, find] = useState<((name: string) => boolean) | undefined>(),
    [whole, show] = useState(false),
    some = name && keep ? all.filter((one) => keep(name(one))) : all,
    begin = seen(some, first),
    rest = some.length - begin.length;
  return (
    <>
      {name && all.length > 2 * few && (
        <Loaded file={field}>{(m) => <m.Find n={some.length} find={(by) => find(() => by)} />}</Loaded>
      )}
      {children(whole ? some : begin)}
      {rest > 0 && (
        <Button look="small" expanded={whole} onClick={() => show(!whole)}>
          {whole ? t("web/text-less") : moreLabel(of, rest)}
        </Button>
      )}
    </>
  );
}

// enumerate joins names in a sentence. Of a long list it gives the first names and the number of the others.
export function enumerate(names: string[]): string {
  const begin = seen(names),
    rest = names.length - begin.length;
  return list(rest > 0 ? [...begin, t("web/people-others", { n: rest })] : begin);
}
