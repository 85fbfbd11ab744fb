// Counts what a person taps in a browser context, across its pages.

// Reaching a field counts once, unless the page put the cursor there. Playwright does not use the page's own focus().
function watchTaps() {
  const add = (n) => sessionStorage.setItem("taps", Number(sessionStorage.getItem("taps")) + n);
  const reached = new WeakSet();
  const { focus } = HTMLElement.prototype;
  HTMLElement.prototype.focus = function (options) {
    reached.add(this);
    focus.call(this, options);
  };

  addEventListener("pointerdown", () => add(1), true);
  addEventListener("input", ({ target }) => {
    if (target.matches("select")) add(2);
    else if (!reached.has(target) && !target.matches("[type=radio], [type=checkbox]")) add(1);
    reached.add(target);
  });
}

export const countTaps = (context) => context.addInitScript(watchTaps);

// tapsIn returns the taps on a page while `work` runs.
export async function tapsIn(page, work) {
  const total = () => page.evaluate(() => Number(sessionStorage.getItem("taps")));
  const before = await total();
  await work();
  return (await total()) - before;
}
