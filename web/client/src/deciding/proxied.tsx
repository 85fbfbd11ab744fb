// The proxy of the person here. Its code is loaded only if there is a proxy, because few people have one.
import { Loaded } from "../parts/loaded";
import { withWords } from "../words";
import { type Desk, lapsedProxy, ownProxy } from "./desk";

const proxies = () => withWords(import("./proxies"), "charter");

// Proxied shows who votes for the person here. With `give` it offers to appoint a proxy.
export function Proxied({ desk, give = false }: { desk: Desk; give?: boolean }) {
  const proxy = ownProxy(desk.d, desk.mine);
  const lapsed = lapsedProxy(desk.d, desk.mine);
  if (lapsed) return give ? null : <Loaded file={proxies}>{(m) => <m.Lapsed desk={desk} proxy={lapsed} />}</Loaded>;
  if (!proxy && !give) return null;
  return (
    <Loaded file={proxies}>{(m) => (proxy ? <m.Given desk={desk} proxy={proxy} /> : <m.Give desk={desk} />)}</Loaded>
  );
}
