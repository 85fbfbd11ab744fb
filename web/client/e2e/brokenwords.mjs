// brokenWords returns the ordinary words that a page splits between two lines. It runs in the page. Longer strings, such
// as addresses and codes, may break anywhere.
export function brokenWords() {
  const ordinaryWord = /(?<!\S)[«"(]?\p{L}{2,16}[»").,:;?]*(?!\S)/gu;
  const broken = new Set();
  const range = document.createRange();
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);

  for (let text = texts.nextNode(); text; text = texts.nextNode()) {
    const parent = text.parentElement;
    if (!parent.checkVisibility() || parent.closest("pre, code") || parent.getBoundingClientRect().width < 2) continue;
    range.selectNodeContents(text);
    if (range.getClientRects().length < 2) continue;

    for (const { 0: word, index } of text.data.matchAll(ordinaryWord)) {
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      const lines = new Set([...range.getClientRects()].filter(({ width }) => width > 0).map(({ top }) => top));
      if (lines.size > 1) broken.add(word);
    }
  }
  return [...broken];
}
