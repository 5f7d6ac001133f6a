// The editor of a form (docs/use/writing.md). The form's field always has the text as Markdown, so drafts and posting do not know the
// editor.

import { watchDock } from './dock.js';
import { part, settled } from './elements.js';
import { uploads } from './files.js';
import { formulas, markdownOfRange } from './markdown/index.js';
import { convert, plainSurface } from './plain.js';
import { preview } from './preview.js';
import { readings } from './readings.js';
import { richSurface } from './rich.js';
import { fieldOf, inPage, inPost, inRecipients, mention, suggest } from './suggestions.js';
import { loadPopups, toolbar } from './toolbar.js';

export { editHere } from './in-place.js';
export * as markdown from './markdown/index.js';

/** @typedef {Record<string, string>} Words See EditorField.Words. */
/** @typedef {{ html: string, plain: string, rtf: string, details?: string, isMarkdown?: boolean }} Pasted See htmlOf for the details. */
/** @typedef {{ at: number, tool?: string, pasted?: Pasted }} Step What the author did at a position of the field. */

/**
 * @typedef {object} Host What wwwroot/js/compose.js knows of a form.
 * @property {HTMLFormElement} form
 * @property {HTMLTextAreaElement} text
 * @property {HTMLElement} fault
 * @property {Step[]} steps Those from before the editor was ready.
 * @property {boolean} [isTyped] The field was empty, and all its text comes from keys.
 * @property {boolean} [isComposing] An input method is building a word.
 * @property {object} [editor] The result of equip.
 * @property {string} suggestions The word that announces them.
 * @property {string} uploadFailed
 * @property {(job: Promise<boolean>) => void} track The form waits for the job, and is not sent if its result is false.
 * @property {() => Promise<void>} discard Empties the form, and removes its draft.
 * @property {(address: string, options?: RequestInit) => Promise<Response>} request
 * @property {(form: HTMLFormElement, what: string, fields: Record<string, string>, options: object) => Promise<Response>} send
 * @property {(text: HTMLTextAreaElement | HTMLInputElement, value: string, from?: number, to?: number) => void} insert
 */

/**
 * @typedef {object} Actions
 * @property {() => void} focus
 * @property {(tool: string, value?: string) => void} use
 * @property {() => Record<string, string>} formats The tools that apply at the caret, with their values.
 * @property {(files: File[], isAttached: boolean, positions?: (number | undefined)[]) => Place[]} reserve
 * @property {(markdown: string, next: string, isWriting: boolean) => void} quote Adds it at the end, and begins the next paragraph. If the
 *   author is already writing the answer, it goes before that.
 */

/** @typedef {{ element?: HTMLElement, finish(markdown: string): void }} Place Of a file in the text. A failed one has no Markdown. */
/** @typedef {import('./suggestions.js').Field & Actions} Surface Where the author writes: rich text or plain Markdown. */

/**
 * The first line is that of PostRules.Quote, so that it follows changes of the name.
 * @param {Host} host
 * @param {HTMLElement} post
 * @param {Range} [range] Without it, the whole post is quoted.
 */
async function quoteOf(host, post, range) {
  if (range) {
    const writer = post.querySelector('.post-foot .writer b') ?? part(post, '.author');
    const name = writer.textContent.replace(/[\\[\]*`<]/g, '\\$&');
    const words = markdownOfRange(range).trim().replaceAll(`](${location.origin}/`, '](/');
    return `[**${name}**](${part(post, '.when').getAttribute('href')}):\n${words}`.replace(/^/gm, '> ');
  }
  const answer = await host.request(`/write/quote?post=${post.dataset.id}`);
  if (!answer.ok) throw new Error(`Status ${answer.status}`);
  return (await answer.text()).trim();
}

/** @param {Host} host */
export async function equip(host) {
  await loadPopups();
  await settled(host);
  const { form, text, steps } = host;
  const bar = part(form, '.bar');
  /** @type {Words} */
  const words = Object.fromEntries(`${bar.dataset.words}`.split('|').map(pair => pair.split(/=(.*)/s)));
  const isPost = form.elements.namedItem('Place') !== null;
  formulas.areOn = Boolean(part(form, '.compose').dataset.formulas);
  const plain = plainSurface(host);
  let surface = plain;
  const tools = toolbar(bar, words, () => surface);
  const files = uploads(host, words, () => surface);
  const offer = readings(host, words);
  const rich = richSurface(host, words, files, offer, tools.update);
  const showPreview = isPost ? preview(host) : undefined;

  /**
   * @param {boolean} isPlain
   * @param {Step[]} [typed] See rich.js.
   */
  function show(isPlain, typed) {
    form.classList.toggle('markdown', isPlain);
    part(bar, '[data-tool=Markdown]').ariaPressed = `${isPlain}`;
    if (isPlain === (surface === plain)) return;
    surface = isPlain ? plain : rich;
    if (isPlain) rich.hide();
    else rich.show(typed);
    showPreview?.(false);
    tools.update();
  }

  // A file has its place only in the surface where it was added.
  async function toggle() {
    const isPlain = surface !== plain;
    while (files.running.size) {
      host.fault.textContent = words.AfterUpload;
      await Promise.all(files.running);
      if (host.fault.firstChild?.textContent === words.AfterUpload) host.fault.firstChild.remove();
      await settled(host);
    }
    show(isPlain);
    offer([]);
    try {
      localStorage.setItem('editor', isPlain ? 'markdown' : 'rich');
    } catch {
      // Storage is not allowed.
    }
  }

  /** @param {Step} step */
  function run({ tool, pasted, at }) {
    if (text.readOnly) return;
    if (pasted) files.takePictures(convert(host, pasted, at, offer), pasted.rtf);
    else if (tool === 'Markdown') void toggle();
    else if (tool === 'Preview') showPreview?.();
    else if (tool) tools.use(tool);
  }

  /**
   * @param {HTMLElement} post
   * @param {Range | undefined} range
   * @param {string} before The text when the author asked for the quote.
   */
  async function quote(post, range, before) {
    const markdown = await quoteOf(host, post, range);
    await settled(host);
    // A reply notifies only the author whom it answers.
    const author = part(post, '.author').textContent;
    const isTold = form.id !== 'reply' || part(form, '.answering b').textContent === author || text.value.includes(mention(author));
    surface.quote(markdown, isTold ? '' : `${mention(author)} `, text.value !== before);
  }

  const pastes = steps.flatMap(({ pasted, at }) => (pasted ? { pictures: convert(host, pasted, at, offer), rtf: pasted.rtf } : []));
  const isSwitched = steps.some(step => step.tool === 'Markdown');
  show(form.classList.contains('markdown'), host.isTyped && !isSwitched ? steps : undefined);
  for (const step of steps.splice(0)) if (step.tool) run(step);
  for (const { pictures, rtf } of pastes) files.takePictures(pictures, rtf);

  for (const field of [plain, rich]) suggest(host, field, part(form, '.compose .names'), isPost ? inPost : inPage);
  for (const box of form.querySelectorAll('.suggests'))
    suggest(host, fieldOf(/** @type {HTMLInputElement} */ (part(box, 'input')), host.insert), part(box, '.names'), inRecipients);
  if (form.matches('.reply')) watchDock(form);
  host.editor = { run, quote, attach: files.attach, focus: () => surface.focus() };
  return host.editor;
}
