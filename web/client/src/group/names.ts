// namesIn returns the names in a text with one name a line. A single line with several commas is a list too; one comma
// may be part of a name. The numbers and bullets of a pasted list are left out.
export function namesIn(text: string): string[] {
  const tidy = (part: string) =>
    part
      .replace(/^\s*(\d+[.)]|[-–•*·])/, "")
      .trim()
      .replace(/\s+/g, " ");
  const clean = (parts: string[]) => parts.map(tidy).filter(Boolean);
  const lines = clean(text.split("\n"));
  const listed = clean(text.split(/[,;]/));
  return lines.length === 1 && listed.length > 2 ? listed : lines;
}

// firstRepeated returns the first new name that is already taken, or that stands twice.
export function firstRepeated(names: string[], taken: string[]): string | undefined {
  const same = (a: string, b: string) => a.localeCompare(b, undefined, { sensitivity: "base" }) === 0;
  return names.find((name, i) => [...taken, ...names.slice(0, i)].some((other) => same(name, other)));
}
