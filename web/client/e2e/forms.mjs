// Sends the forms of pages without JavaScript as a browser would, with the cookies of a browser context but without a
// page. Tests use it for the people who repeat what one person has already done by tapping.
import assert from "node:assert/strict";

const entities = { "&amp;": "&", "&lt;": "<", "&gt;": ">", "&#34;": '"', "&#39;": "'", "&#43;": "+" };
const decode = (html) => html.replace(/&[#\w]+;/g, (entity) => entities[entity] ?? entity);

async function received(response) {
  const html = await response.text();
  assert.ok(response.ok(), `${response.url()} responds with ${response.status()}: ${html}`);
  return { url: response.url(), html };
}

const load = async (context, url) => received(await context.request.get(url, { headers: { "Accept-Language": "it" } }));

// formWith returns the HTML of the first form of a page that contains a text.
function formWith({ html }, text) {
  const form = html.match(/<form .*?<\/form>/gs)?.find((f) => f.includes(text));
  assert.ok(form, `no form contains ${text}: ${html}`);
  return form;
}

// submit posts a form with its hidden fields and the given ones, and returns the page that follows.
async function submit(context, page, form, fields) {
  const hidden = [...form.matchAll(/<input type="hidden" name="([^"]*)" value="([^"]*)"/g)],
    data = new URLSearchParams([...hidden.map(([, name, value]) => [name, decode(value)]), ...Object.entries(fields)]),
    to = new URL(decode(/^<form [^>]*action="([^"]*)"/.exec(form)?.[1] ?? ""), page.url);
  const headers = { Origin: to.origin, "Accept-Language": "it", "Content-Type": "application/x-www-form-urlencoded" };
  return received(await context.request.post(to.href, { headers, data: data.toString() }));
}

// field returns the form field that gives an answer: the option whose label contains it, or else the text field.
function field(form, answer) {
  const options = [...form.matchAll(/<input type="radio" name="([^"]*)"[^>]* value="([^"]*)"[^>]*>(.*?)<\/label>/gs)];
  if (options.length === 0) return { [/<(?:textarea|input type="text")[^>]* name="([^"]*)"/.exec(form)[1]]: answer };
  const option = options.find(([, , , label]) => decode(label).includes(answer));
  assert.ok(option, `no option is called ${answer}: ${form}`);
  return { [option[1]]: option[2] };
}

// answerQuestions answers a questionnaire, one answer for each question. With a code, it enters that code first.
export async function answerQuestions(context, url, answers, code) {
  let page = await load(context, url);
  if (code) page = await submit(context, page, formWith(page, 'id="code"'), { code });
  for (const answer of answers) {
    const form = formWith(page, 'name="at"');
    page = await submit(context, page, form, { ...field(form, answer), do: "next" });
  }
  assert.match(page.html, /Le tue risposte sono arrivate\./);
}

// sendForm presses the button with a label on the page at an address, and returns the HTML of the page that follows.
export async function sendForm(context, url, label) {
  const page = await load(context, url),
    form = formWith(page, `>${label}</button>`),
    [button] = form.match(/<button .*?<\/button>/gs).filter((b) => b.includes(`>${label}<`)),
    [, name, value] = / name="([^"]*)" value="([^"]*)"/.exec(button) ?? [];
  return (await submit(context, page, form, name ? { [name]: value } : {})).html;
}
