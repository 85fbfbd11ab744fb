// A page notices that another device changed its person's ballot after 15 to 30 seconds (useSlowly in src/api.ts).
// Tests fire that timer instead of waiting for it.
import { until } from "./tavolo.mjs";

// recordTimers makes the pages that a context loads from now on remember their timers of that length.
export const recordTimers = (context) =>
  context.addInitScript(() => {
    const { setTimeout: set, clearTimeout: clear } = window,
      slow = new Map();
    window.clearTimeout = (id) => {
      slow.delete(id);
      clear(id);
    };
    window.setTimeout = (run, ms, ...args) => {
      if (!(ms >= 15_000 && ms <= 30_000)) return set(run, ms, ...args);
      const fire = () => {
        window.clearTimeout(id);
        run(...args);
      };
      const id = set(fire, ms);
      slow.set(id, fire);
      return id;
    };
    window.fireSlowTimers = () => {
      for (const fire of [...slow.values()]) fire();
    };
  });

// showsLater fires the recorded timers of a page until an element is visible.
export const showsLater = (locator) =>
  until(`${locator} to show`, async () => {
    await locator.page().evaluate(() => window.fireSlowTimers());
    return locator.isVisible();
  });
