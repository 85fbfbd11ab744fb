// Whether the group decides or only asks, and the last word under which that is stored (docs/rules/requests.md).

// Kind lacks the third kind, which has a sheet of its own: someone else decided.
export type Kind = "decided" | "asked";

export type LastWord = "LAST_WORD_GROUP" | "LAST_WORD_MANAGEMENT" | "LAST_WORD_ADVICE";

const kinds: Record<string, Kind> = {
  LAST_WORD_GROUP: "decided",
  LAST_WORD_MANAGEMENT: "asked",
  LAST_WORD_ADVICE: "asked",
};

// kindOf returns undefined for a group whose answer is "it depends", or that gave none.
export const kindOf = (lastWord: string | undefined): Kind | undefined => kinds[lastWord ?? ""];

export function lastWordOf(kind: Kind, usualLastWord: string | undefined): LastWord {
  if (kind === "decided") return "LAST_WORD_GROUP";
  return usualLastWord === "LAST_WORD_MANAGEMENT" ? usualLastWord : "LAST_WORD_ADVICE";
}
