// Ids that sort by time (UUIDv7): the form that the log is fast with.
export function uuid(now = Date.now()): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  for (let i = 5, rest = now; i >= 0; i--, rest = Math.floor(rest / 256)) bytes[i] = rest % 256;
  bytes[6] = 0x70 | bytes[6]! & 0x0f;
  bytes[8] = 0x80 | bytes[8]! & 0x3f;
  const hex = Array.from(bytes, (b) => b.toString(16).padStart(2, "0")).join("");
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}

// newId gives what people create an id that says nothing: ids stand in clear in the log, in subjects and in addresses, where no title and no name may be.
// A letter says what it is (workspace, initiative, session, agenda item, decision) and keeps spreadsheets from reading a number. Of 1,000 items in an
// initiative, two have the same id once in two million times; then the record refuses the second.
export const newId = (letter: "w" | "i" | "s" | "a" | "d" | "p"): string => `${letter}-${uuid().slice(-10)}`;
