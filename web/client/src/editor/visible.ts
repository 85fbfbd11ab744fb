// Parses pasted HTML, and takes out what the writer could not see where she copied it.

type Policies = { createPolicy: (name: string, rules: Policy) => Policy };
type Policy = { createHTML: (html: string) => string };

// parse returns a document of its own, which runs no script and loads nothing. Styles are renamed or taken out, because
// the page's security policy would report each.
function parse(html: string): Document {
  const quiet = html
    .replace(/<style[\s\S]*?(<\/style>|$)/gi, "")
    .replace(/<(base|link|meta)\b[^<>]*>/gi, "")
    .replace(/<[a-z][^<>]*>/gi, (tag) => tag.replace(/\sstyle\s*=/gi, " data-style="));
  const policy = (window as { trustedTypes?: Policies }).trustedTypes?.createPolicy("paste", {
    createHTML: (inert) => inert,
  });
  return new DOMParser().parseFromString(policy?.createHTML(quiet) ?? quiet, "text/html");
}

export const styleOf = (element: Element): string => (element.getAttribute("data-style") ?? "").toLowerCase();

// LibreOffice Calc puts a cell's comment into <comment>.
const neverShown =
  "script, style, title, template, noscript, svg, math, object, iframe, select, textarea, button, xml, comment, " +
  "audio, video, canvas, datalist, [hidden], dialog:not([open]), details:not([open]) > :not(summary)";

const hidingDeclarations = [
  /^(display:none|visibility:(hidden|collapse)|opacity:0(\.0*)?|color:transparent)$/,
  /^mso-(hide:all|(element|special-character):comment.*)$/,
  /^clip:rect\(([01](px)?,?){4}\)$/, // for screen readers only
];

function hides(style: string): boolean {
  const declarations = style
    .toLowerCase()
    .replace(/\s|!important/g, "")
    .split(";");
  const has = (pattern: RegExp) => declarations.some((declaration) => pattern.test(declaration));
  return hidingDeclarations.some(has) || (has(/^overflow:hidden$/) && has(/^(max-)?(height|width):0[a-z]*$/));
}

// hidingSelectors passes over the rules in @media, which are for paper or for another screen.
function hidingSelectors(html: string): string[] {
  return [...html.matchAll(/<style[^>]*>([\s\S]*?)<\/style>/gi)]
    .flatMap(([, sheet = ""]) => sheet.replace(/<!--|-->|\/\*[\s\S]*?\*\/|@media[\s\S]*?\}\s*\}/g, "").split("}"))
    .map((rule) => rule.split("{"))
    .flatMap(([selector = "", style = ""]) => (hides(style) ? [selector] : []));
}

function matching(body: Element, selector: string): Element[] {
  try {
    return [...body.querySelectorAll(selector)];
  } catch {
    return []; // Office writes selectors that no browser knows
  }
}

// An e-mail sets the size 0 around columns whose words have a size of their own.
function dropSizeless(element: Element, inherited: boolean): void {
  const size = /(?:^|[;\s])font-size:\s*([^;]+)/.exec(styleOf(element))?.[1];
  const isSizeless = size ? Number.parseFloat(size) === 0 : inherited;
  for (const node of [...element.childNodes]) {
    if (node instanceof Element) dropSizeless(node, isSizeless);
    else if (isSizeless) node.remove();
  }
}

// Only LibreOffice states every background. Elsewhere, white words may stand on a picture or on a dark page.
function inColourOfBackground(body: Element, html: string): Element[] {
  if (!/name="generator" content="LibreOffice/i.test(html)) return [];

  const painted = "[bgcolor], [background], [data-style*=background]";
  return matching(body, "font[color]").filter((font) => {
    const behind = font.closest(painted);
    const colour = behind ? behind.getAttribute("bgcolor") : "#ffffff";
    const isAlike = font.getAttribute("color")?.toLowerCase() === colour?.toLowerCase();
    return isAlike && !font.querySelector(`${painted}, [color]`);
  });
}

export function visibleBodyOf(html: string): Element {
  const { body } = parse(html);
  const unseen = [
    ...[neverShown, ...hidingSelectors(html)].flatMap((selector) => matching(body, selector)),
    ...matching(body, "[data-style]").filter((element) => hides(styleOf(element))),
    ...inColourOfBackground(body, html),
  ];

  // Rows and cells stay, empty, so that no other cell moves.
  for (const element of unseen) {
    if (element.matches("td, th")) element.replaceChildren();
    else if (element.matches("tr")) for (const cell of element.children) cell.replaceChildren();
    else element.remove();
  }
  dropSizeless(body, false);
  return body;
}
