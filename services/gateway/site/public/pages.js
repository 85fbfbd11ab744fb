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
    const { publicKey } = JSON.parse(options);
    const made = await (create
      ? navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(publicKey) })
      : navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(publicKey) }));
    await ask("UsePasskey", { credential: JSON.stringify(made) });
    lacking.submit();
  } catch {
    says.textContent = says.dataset.failed;
  }
});
