// Closes a page of the server when its reader loses a right with which it was loaded.
import { hasLostRight } from "./rights";

// In milliseconds. These pages have no live connection.
const checkEvery = 5_000;

export function closeWhenRightEnds(): void {
  const rights = document.body.dataset.rights?.split(" ");
  if (!rights) return;

  const check = async () => {
    if (document.hidden || !navigator.onLine) return;

    const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" };
    const response = await fetch("/tavolo.api.v1.AccountService/GetMe", request);
    if (!response.ok || !hasLostRight(rights, await response.json())) return;

    document.body.replaceChildren();
    location.replace(location.pathname + location.search); // a reload would send the last form again
  };

  const tryCheck = () => void check().catch(() => {});
  setInterval(tryCheck, checkEvery);
  document.addEventListener("visibilitychange", tryCheck);
}
