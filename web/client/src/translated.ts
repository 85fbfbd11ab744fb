// Browsers that translate a page take its texts out and put something of their own there: Chrome and Edge a <font>, Safari another text. Preact goes on to
// change, move and remove the texts that it made, which nobody sees any more, and the page keeps old sentences ("the vote is not open yet") while the vote
// goes on. So each text that was taken out goes back to its place, empty, right before what stands for it. What happens to it then can be seen, and happens to
// its translation too; the browser translates what is new.

interface Translation { by: ChildNode; words: string }
const translations = new WeakMap<Node, Translation>(); // by the text of ours
const originals = new WeakMap<Node, Text>(); // by what stands for it
const ours = new WeakSet<Node>();

// followTranslations is called once, before the first screen is rendered. What browsers and their extensions call is not this page's own createTextNode.
export function followTranslations(): void {
  const make = document.createTextNode;
  document.createTextNode = (words) => {
    const text = make.call(document, words);
    ours.add(text);
    return text;
  };
  const observer = new MutationObserver((records) => {
    for (const record of records) settle(record);
    observer.takeRecords(); // what was just done here
  });
  observer.observe(document.getElementById("app")!, { subtree: true, childList: true, characterData: true });
}

function settle({ type, target, removedNodes, addedNodes, previousSibling, nextSibling }: MutationRecord): void {
  if ((target as HTMLElement).isContentEditable) return; // the editor's texts, which the browser makes too
  if (type === "characterData") return forget(target); // the page says something new
  for (const node of removedNodes) {
    if (node.isConnected) continue; // it was moved
    const by = [...addedNodes, previousSibling, nextSibling].find(isForeign), original = originals.get(node);
    if (original?.isConnected) by ? stand(original, by, translations.get(original)!.words) : restore(original);
    else if (ours.has(node)) by && !translations.has(node) ? stand(node as Text, by, (node as Text).data) : forget(node);
  }
  // A text that moves takes its translation along, and nothing that the page puts after a text comes between the two.
  for (const node of addedNodes) for (const text of [node, node.previousSibling]) {
    const by = text ? translations.get(text)?.by : undefined;
    if (by?.isConnected && text!.nextSibling !== by) (text as Text).after(by);
  }
}

// isForeign tells what a translator made, and what stands for no text yet.
const isForeign = (node: Node | null): node is ChildNode =>
  node !== null && node.isConnected && !originals.has(node) && (node.nodeName === "FONT" || node.nodeType === Node.TEXT_NODE && !ours.has(node));

function stand(text: Text, by: ChildNode, words: string): void {
  text.data = "";
  by.before(text);
  translations.set(text, { by, words });
  originals.set(by, text);
}

// forget takes the translation of a text away.
function forget(text: Node): void {
  const translation = translations.get(text);
  translations.delete(text);
  translation?.by.remove();
}

// restore: the translator took back what it made, and the text shows again.
function restore(text: Text): void {
  const { words } = translations.get(text)!;
  translations.delete(text);
  text.data = words;
}
