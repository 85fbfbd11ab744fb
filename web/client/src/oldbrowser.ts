// Tells the user of an older browser than those of browsers.mjs why screens may fail. The client starts all the same,
// because voting often still works. The build makes ES5 of this file, and for that it must declare no variable.

// The unit lh came with Chrome 109 and Safari 16.4, and :has() with Firefox 121.
function isRecent(): boolean {
  return (
    [Array.prototype.at, Array.prototype.findLast, Object.hasOwn, window.structuredClone, window.CSS].every(Boolean) &&
    CSS.supports("(width: 1lh) and selector(:has(a))")
  );
}

// The page has the sentence at its end, so that the link which skips to the content is otherwise the first.
function showOnTop(sentence: HTMLElement | null): void {
  if (sentence) document.body.insertBefore(sentence, document.body.firstChild).removeAttribute("hidden");
}

if (!isRecent()) {
  showOnTop(document.getElementById("old-browser"));
  document.addEventListener("DOMContentLoaded", () => showOnTop(document.getElementById("old-browser")));
}
