// Gives a tap to the button on which the finger landed. While people vote, the page can move between the touch and its
// release; browsers would then drop the tap, or give it to another button.
const slip = 10; // pixels that a finger moves within one tap

let pressed: { button: Element; x: number; y: number } | undefined;

addEventListener(
  "pointerdown",
  ({ target, clientX: x, clientY: y }) => {
    const button = (target as Element).closest("button");
    pressed = button ? { button, x, y } : undefined;
  },
  true,
);
addEventListener(
  "click",
  (event) => {
    const { button, x, y } = pressed ?? {};
    pressed = undefined;
    if (!button || !event.detail || button.contains(event.target as Node)) return; // detail is 0 for a key
    if (Math.hypot(event.clientX - (x ?? 0), event.clientY - (y ?? 0)) > slip) return;
    event.preventDefault();
    event.stopPropagation();
    button.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true, detail: 1 }));
  },
  true,
);
