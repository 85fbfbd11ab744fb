// spliced is Array.prototype.toSpliced, which Chrome 109 lacks.
export function spliced<T>(list: readonly T[], start: number, count: number, ...added: T[]): T[] {
  const copy = [...list];
  copy.splice(start, count, ...added);
  return copy;
}
