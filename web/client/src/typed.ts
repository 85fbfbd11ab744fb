// What holds for every text that people type: how long it is, as people count, and that it turns no words but its own. The program has the same rules
// (pkg/text/usertext), and a test holds the two together.

const signsPerCharacter = 10; // else one letter could carry a page of accents

// over is by how many characters a text is longer than it may be; 0 when it is not. A letter with its accents is one, and so is a family in one picture.
export function over(text: string, most: number): number {
  if (text.length <= most) return 0;
  const signs = [...text].length, characters = "Segmenter" in Intl ? [...new Intl.Segmenter().segment(text)].length : signs;
  return Math.max(0, Math.max(characters, Math.ceil(signs / signsPerCharacter)) - most);
}

// Signs that have what is beside them read from right to left, or in another order: the scripts, and the invisible marks.
const turns = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}\u202a-\u202e\u2066-\u2069]/u;

// own sets a text of somebody's apart within a sentence of ours, where it would turn the words around it. What is set apart already stays as it is.
export const own = (text: string): string =>
  turns.test(text) && turns.test(text.replace(/\u2068[^\u2066-\u2069]*\u2069/gu, "")) ? `\u2068${text.replace(/[\u202a-\u202e\u2066-\u2069]/gu, "")}\u2069` : text;
