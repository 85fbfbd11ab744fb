// A TCP proxy that can fall silent like a bad Wi-Fi: connections stay open, but no data passes.
import { once } from "node:events";
import { connect, createServer } from "node:net";

// startProxy forwards to a local port. silence() affects the existing connections and, with `later`, also new ones,
// until hear() is called.
export async function startProxy(port) {
  const pairs = new Set();
  let silent = false,
    unanswered = 0;
  const server = createServer((client) => {
    const upstream = connect(port, "127.0.0.1"),
      pair = { silent, client, upstream };
    if (silent) unanswered++;
    pairs.add(pair);
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ]) {
      from.on("data", (data) => pair.silent || to.write(data));
      from.on("error", () => {});
      from.on("close", () => {
        if (pair.silent && from === upstream) return; // the browser must not notice
        pairs.delete(pair);
        to.destroy();
      });
    }
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    base: `http://127.0.0.1:${server.address().port}`,
    // unanswered counts connections that were accepted while the proxy was silent.
    get unanswered() {
      return unanswered;
    },
    silence({ later = false } = {}) {
      silent = later;
      for (const pair of pairs) pair.silent = true;
    },
    hear() {
      silent = false;
    },
    end() {
      for (const { client, upstream } of pairs) for (const socket of [client, upstream]) socket.destroy();
      server.close();
    },
  };
}
