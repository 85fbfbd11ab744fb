// What changed in a document, and the document after it: a JSON merge patch (RFC 7386) that says of a list what changed in its lines
// (services/gateway/live/lines.go).
export type Json = null | boolean | number | string | Json[] | { [name: string]: Json };
type Object_ = { [name: string]: Json };

const isObject = (value: Json | undefined): value is Object_ =>
  typeof value === "object" && value !== null && !Array.isArray(value);

// merge gives the document after a patch. The document itself is left as it was. It throws when the lines of a list are not those that the patch is about.
export function merge(document: Json | undefined, patch: Json): Json {
  if (!isObject(patch)) return patch;
  if (Array.isArray(document) && "sum" in patch) return lines(document, patch as unknown as Lines);
  const result: Object_ = Object.create(null);
  Object.assign(result, isObject(document) ? document : {});
  for (const [name, change] of Object.entries(patch)) {
    if (change === null) delete result[name];
    else result[name] = merge(result[name], change);
  }
  return result;
}

interface Lines { by?: string; gone?: string[]; put?: [string, ...Json[]][]; in?: Object_; sum: number }

function lines(list: Json[], { by, gone = [], put = [], in: changed = {}, sum }: Lines): Json[] {
  const id = (line: Json) => String(by ? (line as Object_)[by] : line);
  const without = (ids: string[]) => { list = list.filter((line) => !ids.includes(id(line))); };
  without(gone);
  for (const [after, ...more] of put) {
    without(more.map(id));
    list.splice(list.findIndex((line) => id(line) === after) + 1, 0, ...more);
  }
  let check = 0;
  for (const unit of list.map(id).join().split("")) check = check * 31 + unit.charCodeAt(0) | 0;
  if (check !== sum) throw sum;
  return list.map((line) => Object.hasOwn(changed, id(line)) ? merge(line, changed[id(line)]!) : line);
}
