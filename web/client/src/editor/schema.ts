// What notes can contain. The rules for parsing read only what the browser itself changes in the field: pasted markup
// never reaches them (clipboard.ts).
import { Schema } from "prosemirror-model";

const keptOut = { default: false };

export const schema = new Schema({
  nodes: {
    doc: { content: "(paragraph | list | table)+" },
    paragraph: {
      content: "inline*",
      whitespace: "pre",
      attrs: { indent: { default: 0 }, keptOut },
      parseDOM: [{ tag: "p" }],
      toDOM: ({ attrs: { indent } }) => ["p", indent ? { style: `--indent: ${indent}` } : {}, 0],
    },
    list: {
      content: "point+",
      attrs: { isNumbered: { default: false }, firstNumber: { default: 0 }, numbering: { default: "" } },
      parseDOM: [{ tag: "ul" }, { tag: "ol", attrs: { isNumbered: true } }],
      toDOM: ({ attrs }) => [
        attrs.isNumbered ? "ol" : "ul",
        {
          class: "points",
          start: attrs.firstNumber || null,
          type: attrs.numbering[0],
          "data-numbering": attrs.numbering || null,
        },
        0,
      ],
    },
    point: { content: "paragraph (paragraph | list)*", parseDOM: [{ tag: "li" }], toDOM: () => ["li", 0] },
    table: { content: "row+", isolating: true, parseDOM: [{ tag: "table" }], toDOM: () => ["table", ["tbody", 0]] },
    row: {
      content: "cell+",
      attrs: { indent: { default: 0 }, keptOut },
      parseDOM: [{ tag: "tr" }],
      toDOM: () => ["tr", 0],
    },
    cell: { content: "inline*", whitespace: "pre", isolating: true, parseDOM: [{ tag: "td" }], toDOM: () => ["td", 0] },
    text: { group: "inline" },
    // A name that the writer cannot read, and that goes back to the server unchanged.
    hiddenName: {
      group: "inline",
      inline: true,
      atom: true,
      selectable: false,
      attrs: { name: {} },
      leafText: () => "[…]",
      toDOM: () => ["span", "[…]"],
    },
  },
  marks: {
    link: { attrs: { href: {} }, inclusive: false, toDOM: ({ attrs: { href } }) => ["a", { href, title: href }, 0] },
    bold: { parseDOM: [{ tag: "b" }, { tag: "strong" }], toDOM: () => ["b", 0] },
    // Neither of these two has a look of its own: look.ts draws what follows from them.
    keptOut: { inclusive: false, toDOM: () => ["span", 0] },
    name: { attrs: { verdict: {}, words: {} }, inclusive: false, toDOM: () => ["span", 0] },
  },
});

export const { nodes, marks } = schema;

export const isWebAddress = (text: string): boolean => /^https?:\/\/\S+$/.test(text);
