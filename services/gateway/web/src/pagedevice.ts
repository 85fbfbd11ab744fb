// Runs on every page of the server, and looks after what the client keeps in this browser.
import { reviewCopies } from "./offlinecopy";
import { unsentWork } from "./unsentwork";

void reviewCopies();

// Only the client can send what is unsent, so it asks before a shared device passes on (entering/passing.tsx).
const passing = document.querySelector<HTMLFormElement>('header form[action="/me/switch"]');
const account = passing?.querySelector<HTMLInputElement>("[name=person]")?.value;
passing?.addEventListener("click", (event) => {
  const choice = (event.target as Element).closest("button, a");
  if (!choice || !account || unsentWork(account).length === 0) return;

  event.preventDefault();
  location.assign(`/me?${new URLSearchParams({ show: "devices", pass: choice.getAttribute("value") ?? "new" })}`);
});
