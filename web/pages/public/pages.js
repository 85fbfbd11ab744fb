// The buttons that copy what stands beside them. Without this script they stay hidden.
for (const button of document.querySelectorAll("button[data-copy]")) {
  const says = button.textContent;
  button.hidden = !navigator.clipboard;
  button.addEventListener("click", async () => {
    await navigator.clipboard.writeText(document.getElementById(button.dataset.copy).textContent);
    button.textContent = button.dataset.copied;
    setTimeout(() => { button.textContent = says; }, 3000);
  });
}

// A letter has its link only once it is sent, but a browser copies only during the tap. So the clipboard gets a promise.
// If that fails, the form is sent as without this script, and the next page has the text.
const copies = document.querySelector("button[data-copies]");
copies?.addEventListener("click", async (event) => {
  if (!window.ClipboardItem) return;
  event.preventDefault();
  try {
    const body = new URLSearchParams([...new FormData(copies.form), [copies.name, copies.value]]);
    const sent = fetch(copies.form.action, { method: "POST", body });
    const text = sent.then(async (receipt) => {
      const message = await fetch(`${receipt.url}&as-text`);
      if (!message.ok || !message.headers.get("Content-Type").startsWith("text/plain")) throw new Error("not sent");
      return new Blob([await message.text()], { type: "text/plain" });
    });
    await Promise.all([text, navigator.clipboard.write([new ClipboardItem({ "text/plain": text })])]);
    location.assign(`${(await sent).url}#copied`);
  } catch {
    copies.form.requestSubmit(copies);
  }
});

// A filter applies as soon as it is chosen. Arrow keys choose each option that they pass, so they get the button back.
for (const form of document.querySelectorAll("form[data-applies]")) {
  const button = form.querySelector("button");
  button.hidden = true;
  form.addEventListener("keydown", (event) => { if (!["Tab", "Shift"].includes(event.key)) button.hidden = false; });
  form.addEventListener("change", () => { if (button.hidden) form.requestSubmit(); });
  addEventListener("pageshow", () => form.reset());
}

// A page that prints itself at once does so in web/client/src/pagedevice.ts, which knows whether minutes lack something.
document.querySelector("button[data-print]")?.addEventListener("click", () => print());

// A browser that can write into the margins repeats the footer on each page. The policy allows no style in the page.
const footer = document.querySelector("[data-page-number]");
if (footer && "CSSMarginRule" in window) {
  const quoted = (text) => `"${CSS.escape(text)}"`;
  const number = footer.dataset.pageNumber.split(/\{(pages?)\}/).map((part, i) => (i % 2 ? `counter(${part})` : quoted(part)));
  document.documentElement.style.setProperty("--footer", quoted(footer.textContent));
  document.documentElement.style.setProperty("--page-number", number.join(" "));
  footer.classList.replace("on-paper", "in-margin");
}

// A page that says what is recorded is read anew when it is shown again.
if (document.querySelector("[data-renews]")) {
  addEventListener("visibilitychange", () => { if (!document.hidden) location.reload(); });
  addEventListener("pageshow", (event) => { if (event.persisted) location.reload(); });
}

// A link in an e-mail has the code after "#", which browsers do not send to the server.
const typed = document.querySelector("input.paper-code[name=code]");
if (typed && location.hash.length > 1) {
  typed.value = location.hash.slice(1);
  history.replaceState(null, "", location.pathname + location.search);
  typed.form.requestSubmit();
}

// A form that lacked a passkey is sent again once the browser has used or created one.
const lacking = document.querySelector("form[data-passkey]");
lacking?.addEventListener("submit", async (event) => {
  event.preventDefault();
  const ask = async (method, body) => {
    const answer = await fetch(`/tavolo.api.v1.AccountService/${method}`, {
      method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body),
    });
    if (!answer.ok) throw new Error(method);
    return answer.json();
  };
  const create = lacking.dataset.passkey === "missing", says = lacking.querySelector("[data-failed]");
  says.textContent = "";
  try {
    const { options } = await ask("AskPasskey", { use: create ? "PASSKEY_USE_CREATE" : "PASSKEY_USE_CONFIRM" });
    const publicKey = decodeOptions(JSON.parse(options).publicKey);
    const made = await (create ? navigator.credentials.create({ publicKey }) : navigator.credentials.get({ publicKey }));
    await ask("UsePasskey", { credential: encodeCredential(made) });
    lacking.submit();
  } catch {
    says.textContent = says.dataset.failed;
  }
});

// decodeOptions and encodeCredential convert the binary fields of WebAuthn, as web/client/src/entering/webauthn.ts does.
function decodeOptions(json) {
  const decode = (text) => Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (c) => c.charCodeAt(0));
  const decodeId = (value) => ({ ...value, id: decode(value.id) });
  return {
    ...json, challenge: decode(json.challenge), user: json.user && decodeId(json.user),
    allowCredentials: json.allowCredentials?.map(decodeId), excludeCredentials: json.excludeCredentials?.map(decodeId),
  };
}

function encodeCredential({ id, type, response: source }) {
  const response = { transports: source.getTransports?.() };
  for (const field of ["clientDataJSON", "attestationObject", "authenticatorData", "signature", "userHandle"]) {
    if (!source[field]) continue;
    const base64 = btoa(String.fromCharCode(...new Uint8Array(source[field])));
    response[field] = base64.replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
  }
  return JSON.stringify({ id, rawId: id, type, response });
}

// A browser can keep a page with its answers for Back, and the next person may hold the device by then.
addEventListener("pagehide", () => {
  for (const field of document.querySelectorAll("[data-private] input:checked")) field.checked = false;
  for (const list of document.querySelectorAll("[data-private] select")) list.value = "";
});
