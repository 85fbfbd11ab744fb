// Words that read as a web address lead to that address, also after they were corrected or pasted.
import { isHistoryTransaction } from "prosemirror-history";
import type { Node } from "prosemirror-model";
import { Plugin, type Transaction } from "prosemirror-state";
import { lettersOf } from "./names";
import { changedRange } from "./patch";
import { marks } from "./schema";

export const looksLikeAddress = (word: string): boolean =>
  /^(\w*:?\/\/|www\.|[\w.-]+\.([a-z]{2,}\/|(it|eu|uk|org|com|net|info|gov|edu)\b))\S*$/i.test(word);

const withoutPunctuation = (word: string): string =>
  word.replace(word.includes("(") ? /[.,;:!?»”"]+$/ : /[.,;:!?)»”"]+$/, "");

const bare = (address: string): string => address.replace(/^(https?:\/\/)?(www\.)?|\/$/g, "");

// link leaves an address that is broken or abridged without a target.
function link(tr: Transaction, from: number, word: string): Transaction {
  const address = withoutPunctuation(word);
  const href = address.includes("//") ? address : `https://${address}`;
  const isWhole = /^https?:\/\/[^/…\ufffc][^…\ufffc]*$/.test(href);
  return isWhole ? tr.addMark(from, from + address.length, marks.link.create({ href })) : tr;
}

// linkAddress links the web address that ends at a position.
export function linkAddress(tr: Transaction, pos: number): Transaction {
  const $pos = tr.doc.resolve(pos);
  const word = /(?:^|[\s(])(https?:\/\/\S+)$/.exec(lettersOf($pos.parent).slice(0, $pos.parentOffset))?.[1];
  return word ? link(tr, pos - word.length, word) : tr;
}

interface Link {
  from: number;
  to: number;
  href: string;
}

function linksIn(block: Node): Link[] {
  const links: Link[] = [];
  block.forEach((node, from) => {
    const href = marks.link.isInSet(node.marks)?.attrs.href;
    const last = links.at(-1);
    if (last?.to === from && last.href === href) last.to += node.nodeSize;
    else if (href) links.push({ from, to: from + node.nodeSize, href });
  });
  return links;
}

function retarget(tr: Transaction, start: number, end: number): Transaction {
  let previous = "";
  tr.doc.nodesBetween(start, end, (block, pos) => {
    if (!block.isTextblock) return true;

    for (const { from, to, href } of linksIn(block)) {
      const letters = lettersOf(block);
      const first =
        from - (/(https?:\S*|[\w.-]*)$/.exec(letters.slice(0, from).split(/\s/).at(-1) ?? "")?.[0].length ?? 0);
      const [word = ""] = letters.slice(first).split(/\s/, 1);
      const address = withoutPunctuation(word);
      const isAddress = looksLikeAddress(address);
      const isRight = address === href || (!address.includes("//") && bare(address) === bare(href));
      const isSplitOff = href === previous + word;
      previous = word;
      if (isAddress ? isRight : !isSplitOff) continue;

      tr.removeMark(pos + 1 + from, pos + 1 + to, marks.link);
      if (isAddress) link(tr, pos + 1 + first, word);
    }
    return false;
  });
  return tr;
}

// A new mark on the word that a phone's keyboard is composing would end or repeat it, so that waits for `composed`.
export const followAddresses = new Plugin({
  appendTransaction([change], old, { doc, tr, selection }) {
    if (
      !change ||
      change.getMeta("composition") ||
      change.getMeta("addToHistory") === false ||
      isHistoryTransaction(change)
    )
      return null;

    const range = change.getMeta("composed")
      ? { from: selection.from, end: selection.to }
      : changedRange(old.doc.content, doc.content);
    return range && retarget(tr, range.from, range.end).docChanged ? tr : null;
  },
});
