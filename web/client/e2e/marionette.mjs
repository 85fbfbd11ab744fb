// Drives Debian's Firefox through Marionette, its own remote protocol. Playwright sends it commands that it does not
// know. FIREFOX names another program.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "./tavolo.mjs";

// startFirefox returns send, which runs a WebDriver command in an Italian Firefox, and end.
export async function startFirefox() {
  const profile = mkdtempSync(join(tmpdir(), "tavolo-firefox-"));
  const port = await freePort();
  writeFileSync(
    join(profile, "user.js"),
    `user_pref("marionette.port", ${port});\nuser_pref("intl.accept_languages", "it");\n`,
  );

  const flags = ["--headless", "--marionette", "--no-remote", "--profile", profile];
  const firefox = spawn(process.env.FIREFOX ?? "/usr/bin/firefox-esr", flags, { stdio: "ignore" });
  const exited = once(firefox, "exit");
  const socket = await until("Firefox to listen", () => {
    const attempt = connect(port, "127.0.0.1");
    return once(attempt, "data").then(
      () => attempt, // its greeting
      () => undefined,
    );
  });

  const send = sender(socket);
  await send("NewSession", { timeouts: { implicit: 30_000 } });
  const end = async () => {
    socket.destroy();
    firefox.kill();
    await exited;
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  };

  return { send, end };
}

// sender sends one command at a time. Each message is JSON after its length and a colon.
function sender(socket) {
  const chunks = socket[Symbol.asyncIterator]();
  return async (command, parameters) => {
    const message = JSON.stringify([0, 1, `WebDriver:${command}`, parameters]);
    socket.write(`${Buffer.byteLength(message)}:${message}`);

    let received = Buffer.alloc(0);
    const body = () => received.subarray(received.indexOf(":") + 1);
    while (!received.includes(":") || body().length < Number.parseInt(received, 10)) {
      received = Buffer.concat([received, (await chunks.next()).value]);
    }

    const [, , error, result] = JSON.parse(body());
    if (error) throw new Error(`${command}: ${error.message}`);
    return result?.value;
  };
}
