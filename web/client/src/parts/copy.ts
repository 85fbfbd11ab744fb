// Copies the text of a field.
import type { Key } from "../words";
import { announce } from "./announce";

// copy puts the text of a field on the clipboard and announces it. If the browser refuses, it selects the text, so
// that the person can copy it.
export async function copy(field: string, copied: Key, selected: Key): Promise<void> {
  const input = document.getElementById(field) as HTMLInputElement | HTMLTextAreaElement | null;
  try {
    await navigator.clipboard.writeText(input?.value ?? "");
    announce({ key: copied });
  } catch {
    input?.select();
    announce({ key: selected });
  }
}
