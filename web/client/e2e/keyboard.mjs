// Using a page without a pointer.
import assert from "node:assert/strict";

// byKeyboard reaches a control with Tab alone, forwards or backwards, and presses it with Enter.
export async function byKeyboard(control) {
  const { keyboard } = control.page();
  const direction = (target) => {
    if (!target.isConnected) return "gone";
    if (target === document.activeElement) return "";
    return target.compareDocumentPosition(document.activeElement) & Node.DOCUMENT_POSITION_FOLLOWING
      ? "Shift+Tab"
      : "Tab";
  };
  // Finding a control by its role costs more than a key, so it is found again only if the page replaced it.
  let element = await control.elementHandle();
  for (let keys = 0; ; keys++) {
    const key = await element.evaluate(direction);
    if (!key) break;
    assert.ok(keys < 40, `Tab does not reach ${control}`);
    if (key === "gone") element = await control.elementHandle();
    else await keyboard.press(key);
  }
  if (await element.evaluate((e) => e.matches("button"))) await keyboard.press("Enter");
}
