// A mail server for tests. It accepts every message, except to addresses that do not exist.
import { createServer } from "node:net";
import { freePort } from "./tavolo.mjs";

// mailbox adds each message to letters: its recipient (to), its source (raw) and its decoded text.
export async function mailbox(letters, exists = () => true) {
  const port = await freePort();
  const server = createServer((line) => {
    let text = "",
      words = false,
      to = "";
    const say = (answer) => line.write(`${answer}\r\n`);
    say("220 posta");
    line.on("error", () => {});
    line.on("data", (data) => {
      text += data;
      for (;;) {
        const end = text.indexOf(words ? "\r\n.\r\n" : "\r\n");
        if (end < 0) return;
        const said = text.slice(0, end);
        text = text.slice(end + (words ? 5 : 2));
        if (words) {
          letters.push({
            to,
            raw: said,
            text: Buffer.from(
              said
                .replace(/=\r\n/g, "")
                .replace(/=([0-9A-F]{2})/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16))),
              "latin1",
            ).toString(),
          });
          words = false;
          say("250 taken");
        } else if (/^RCPT/i.test(said)) {
          to = said;
          say(exists(to) ? "250 ok" : "550 5.1.1 no such mailbox");
        } else if (/^DATA/i.test(said)) {
          words = true;
          say("354 go on");
        } else if (/^QUIT/i.test(said)) line.end("221 bye\r\n");
        else say("250 ok");
      }
    });
  }).listen(port, "127.0.0.1");
  return { port, server };
}
