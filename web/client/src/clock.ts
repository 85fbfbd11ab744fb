// What time it is, by the server's clock: that of a phone can be wrong by minutes, and then somebody would have spoken since tomorrow, and a vote could not be
// closed in a quarter of an hour. Every duration and every deadline asks here.

// How many milliseconds the server's clock is ahead of this device's: no less and no more than this, as far as answers told.
let least = -Infinity, most = Infinity;
// The same as `most`, for the page's own clock.
let mostInPage = Infinity;

// heard takes a moment that the server wrote into an answer, in milliseconds and known to `within`, and when it was asked, by this device's clock.
export function heard(at: number, asked: number, within = 0): void {
  const low = at - Date.now(), high = at + within - asked;
  if (Number.isNaN(at)) return;
  const fits = low <= most && high >= least; // else the device's clock was set meanwhile
  [least, most] = fits ? [Math.max(least, low), Math.min(most, high)] : [low, high];
  mostInPage = Date.now() + most - performance.now();
}

// latest is a time that the server's clock has not passed, also if the device has slept or its clock was set back since the last answer. Before any, it is Infinity.
export const latest = (): number => Math.ceil(Math.max(Date.now() + most, performance.now() + mostInPage));

// now is what Date.now would say if the device's clock were right. A clock that may be right is taken as it is.
export const now = (): number => Date.now() + (least <= 0 && most >= 0 ? 0 : Math.round((least + most) / 2));
