// Tavolo behind a proxy, with exactly the lines that docs/install.md prints: only the names of the two ends are put in. Each proxy is a child process on a
// port of its own of this machine, and asks nobody outside for a certificate.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { request as plain } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "./tavolo.mjs";

// The host of the manual. The browser is told that it is this machine; nothing looks it up.
export const host = "tavolo.example.it", asHere = `--host-resolver-rules=MAP ${host} 127.0.0.1`;

const manual = readFileSync(new URL("../../../docs/install.md", import.meta.url), "utf8");

// printed gives the one block of the manual that has a word in it, as somebody would copy it.
export function printed(word) {
  const blocks = [...manual.matchAll(/^( *)```\n([^]*?)^ *```/gm)].map(([, indent, text]) => text.replaceAll(new RegExp(`^${indent}`, "gm"), "")).filter((text) => text.includes(word));
  if (blocks.length !== 1) throw new Error(`${blocks.length} blocks of the manual have ${word}`);
  return blocks[0];
}

const kinds = {
  caddy: {
    scheme: "https",
    settings: (folder, port, to) => `{
      admin off
      local_certs
      skip_install_trust
      auto_https disable_redirects
      default_bind 127.0.0.1
      storage file_system ${folder}/caddy
    }
    ${printed("reverse_proxy").replace(host, `${host}:${port}`).replace("127.0.0.1:8420", `127.0.0.1:${to}`)}`,
    command: (file) => ["caddy", ["run", "--adapter", "caddyfile", "--config", file]],
  },
  nginx: {
    scheme: "http",
    settings: (folder, port, to) => `daemon off; pid ${folder}/pid; error_log stderr; events {}
    http {
      access_log off; client_body_temp_path ${folder}/body; proxy_temp_path ${folder}/proxy; fastcgi_temp_path ${folder}/f; uwsgi_temp_path ${folder}/u; scgi_temp_path ${folder}/s;
      server {
        listen 127.0.0.1:${port};
        server_name ${host};
        ${printed("proxy_pass").replaceAll("127.0.0.1:8420", `127.0.0.1:${to}`)}
      }
    }`,
    command: (file, folder) => ["nginx", ["-p", folder, "-c", file, "-e", "stderr"]],
  },
};
export const proxies = Object.keys(kinds);

// reserve gives the public address that a proxy will have, for Tavolo has to know it first.
export async function reserve(kind) {
  const port = await freePort();
  return { kind, port, address: `${kinds[kind].scheme}://${host}:${port}` };
}

// startProxy puts a proxy before a Tavolo. change alters the settings, to see what happens with others.
export async function startProxy({ kind, port, address }, to, change = (text) => text) {
  const folder = mkdtempSync(join(tmpdir(), `tavolo-${kind}-`)), file = join(folder, "settings");
  chmodSync(folder, 0o755); // started by root, nginx writes long requests as another user
  writeFileSync(file, change(kinds[kind].settings(folder, port, to)));
  const [program, given] = kinds[kind].command(file, folder);
  const child = spawn(program, given, { stdio: ["ignore", "ignore", "pipe"], env: { ...process.env, HOME: folder, XDG_DATA_HOME: folder, XDG_CONFIG_HOME: folder } });
  let log = "";
  child.stderr.on("data", (text) => { log += text; });
  await until(`${kind} to answer`, () => {
    if (child.exitCode !== null) throw new Error(`${kind} ended: ${log}`);
    return answers(address, port);
  });
  return { end: async () => {
    child.kill("SIGTERM");
    if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
    rmSync(folder, { recursive: true, force: true });
  } };
}

const answers = (address, port) => new Promise((go) => {
  const ask = address.startsWith("https") ? request : plain;
  const asked = ask({ host: "127.0.0.1", port, servername: host, headers: { Host: `${host}:${port}` }, path: "/livez", rejectUnauthorized: false, timeout: 5000 }, (r) => { r.resume(); go(r.statusCode === 200); });
  asked.on("error", () => go(false));
  asked.on("timeout", () => asked.destroy());
  asked.end();
});
