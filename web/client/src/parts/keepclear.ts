// Keeps a sticky message off everything that can be pressed.
const gap = 8; // pixels

// place moves the message to the free strip nearest to the window's edges. Without one, it stays at the top of the page.
function place(box: HTMLElement): void {
  const controls = [...document.querySelectorAll("main :is(a, button, input, select, summary, textarea, label)")]
    .map((control) => control.getBoundingClientRect())
    .filter(({ height, top, bottom }) => height > 0 && bottom > 0 && top < innerHeight);
  const height = box.offsetHeight;
  const isFree = (at: number) =>
    at + height <= innerHeight && controls.every(({ top, bottom }) => bottom <= at || top >= at + height);

  const lowest = innerHeight - height;
  const tops = [gap, lowest - gap, ...controls.map(({ bottom }) => bottom + gap)].sort(
    (a, b) => Math.min(a, lowest - a) - Math.min(b, lowest - b),
  );
  const isPageTop = (box.parentElement?.getBoundingClientRect().top ?? 0) >= 0;
  const top = isPageTop ? undefined : tops.find(isFree);
  box.style.top = top === undefined ? "auto" : `${top}px`;
}

// keepClear returns the function that stops it.
export function keepClear(box: HTMLElement): () => void {
  const update = () => place(box);
  const resizing = new ResizeObserver(update);
  update();
  resizing.observe(document.body);
  addEventListener("scroll", update);

  return () => {
    resizing.disconnect();
    removeEventListener("scroll", update);
  };
}
