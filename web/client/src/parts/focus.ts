// Keeps the focus when the control that has it goes away. The browser would give it to no one, and a screen reader would
// start again at the top of the page.

// A field for text is reached by its label, so that no phone opens its keyboard and no words land in another field.
const texts = "h1, h2, h3, h4, h5, legend, label[for], .loading";
const controls = "button, a[href], summary, [type=checkbox], [type=radio]";
const fields = "input, textarea, select, [contenteditable]";

interface Place {
  control: HTMLElement;
  // The range around the control collapses to the gap that it leaves, also if a parent is removed or moved.
  range: Range;
  dialog: HTMLDialogElement | null;
}

let latest: Place | undefined;
let belowDialog: Place | undefined;

export function keepFocus(): void {
  addEventListener("focusin", ({ target: control }) => {
    if (!(control instanceof HTMLElement) || !control.isConnected) return;
    latest = { control, range: new Range(), dialog: control.closest("dialog") };
    latest.range.selectNode(control);
    if (!latest.dialog) belowDialog = latest;
  });

  // The wait lets a change finish, and a screen lead the focus elsewhere.
  let frame = 0;
  const checkSoon = () => {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(check);
  };
  addEventListener("focusout", checkSoon);
  const changes = { subtree: true, childList: true, attributeFilter: ["class", "disabled", "hidden"] };
  new MutationObserver(checkSoon).observe(document.body, changes);
}

// isFocusDue reports whether the focus is about to move: at the next frame if it is lost, or when a part has loaded.
export const isFocusDue = () => document.activeElement?.matches(latest ? ".loading, body" : ".loading");

// What only screen readers get is one pixel wide.
const isUsable = (element: HTMLElement) => element.offsetWidth > 1 && !element.matches(":disabled");

function check(): void {
  if (!latest) return;

  const { control, range, dialog } = latest;
  const isLost = range.collapsed || !control.getClientRects().length || control.matches(":disabled");
  const active = document.activeElement;
  if (active !== document.body && !(active === control && isLost)) return;

  const place = dialog && !dialog.open ? belowDialog : latest;
  latest = undefined;
  if (isLost && place) restore(place); // otherwise the person tapped beside the control
}

function restore({ control, range }: Place): void {
  const same = control.isConnected ? control : document.getElementById(control.id);
  if (same && tryFocus(same)) return;

  // A person who was typing would press a button with her next space.
  const wanted = control.matches(fields) && !control.matches(controls) ? texts : `${texts}, ${controls}`;
  for (let area = range.startContainer as Element | null; area; area = area.parentElement) {
    const near = [...area.querySelectorAll<HTMLElement>(wanted)];
    const following = near.filter((element) => range.comparePoint(element, 0) >= 0);
    if ([...following, ...near.reverse()].some(tryFocus)) return;
  }
}

function tryFocus(element: HTMLElement): boolean {
  if (!isUsable(element)) return false;
  if (element.matches(texts)) element.tabIndex = -1;
  element.focus({ preventScroll: true });
  if (element.matches(controls) && element.matches(":focus-visible")) element.scrollIntoView({ block: "nearest" });
  return document.activeElement === element;
}
