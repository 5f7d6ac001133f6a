// Writing in plain Markdown, in the form's own field.

import { isTile } from './files.js';
import { htmlOf, markdownsOf } from './markdown/index.js';
import { continueLists, formats, lineParts } from './plain-formats.js';
import { fieldOf } from './suggestions.js';

/** @import { Host, Pasted, Surface } from './main.js' */

/**
 * Replaces a part of the text. Caret, selection, focus and scroll positions stay, and so do the steps that can be undone.
 * @param {Host} host
 * @param {string} value
 * @param {number} from
 * @param {number} to
 */
function replaceQuietly({ text, insert }, value, from, to) {
  const { selectionStart, selectionEnd, selectionDirection, scrollTop, form } = text;
  const [focused, selection, place, className] = [document.activeElement, getSelection(), [scrollX, scrollY], form?.className];
  const { anchorNode, anchorOffset = 0, focusNode, focusOffset = 0 } = selection ?? {};
  /** @param {number} at */
  const moved = at => (at <= from ? at : Math.max(at, to) + value.length - (to - from));
  // Browsers record a step for undoing only in the field that has the focus.
  insert(text, value, from, to);
  text.setSelectionRange(moved(selectionStart), moved(selectionEnd), selectionDirection);
  if (focused === text) text.dispatchEvent(new Event('caret'));
  else {
    text.blur();
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
    if (anchorNode && focusNode && !focused?.matches('input, textarea'))
      selection?.setBaseAndExtent(anchorNode, anchorOffset, focusNode, focusOffset);
    if (form) form.className = className ?? ''; // a closed form for replies opens with the focus
  }
  text.scrollTop = scrollTop;
  scrollTo({ left: place[0], top: place[1], behavior: 'instant' });
}

/**
 * Gives each file a paragraph, and pictures and videos one together. Inside a line, a table or an empty item, they stay in their line.
 * @param {Host} host
 * @param {string} address The address in one of the marks that were inserted together.
 * @param {boolean} isAttached False if they were pasted. Then they stay at the caret.
 */
function placeMarks(host, address, isAttached) {
  const { text } = host;
  const run = [...text.value.matchAll(/(?:!\[[^\]\n]*\]\(upload-\w+\))+/g)].find(found => found[0].includes(`(${address})`));
  if (!run) return;
  const [before, after] = [text.value.slice(0, run.index), text.value.slice(run.index + run[0].length)];
  const [left, right] = [before.slice(before.lastIndexOf('\n') + 1), after.split('\n')[0]];
  const marks = run[0].split(/(?<=\(upload-\w+\))(?=!)/);
  const isInLine = left.trim() && (right.trim() || /^\s*\|/.test(left) || !lineParts.exec(left)?.[2]);
  let value = isAttached ? marks.join(' ') : run[0];
  if (isAttached && !isInLine) {
    const tiles = marks.filter(mark => isTile(mark.split(' …]')[0]));
    const paragraphs = [tiles.join('\n'), ...marks.filter(mark => !tiles.includes(mark))];
    const above = /(^|\n\n)$/.test(before) ? '' : left ? '\n\n' : '\n';
    value = above + paragraphs.filter(Boolean).join('\n\n') + '\n\n'.slice(/^\n*/.exec(after)?.[0].length);
  } else if (/^( {4}|\t)/.test(left)) value = `\n\n${value}`; // in an indented line, which is code, the link would be shown as text
  if (value !== run[0]) replaceQuietly(host, value, run.index, run.index + run[0].length);
}

/**
 * A file leaves a mark in the text until its link is known.
 * @param {Host} host
 * @returns {Surface['reserve']}
 */
function marksOfFiles(host) {
  const { form, text, insert } = host;
  /** @type {Map<string, string>} The Markdown of the files that were uploaded, by the address in their mark. */
  const links = new Map();

  // A mark that the author has deleted stays deleted, and a description that they have written into it is kept.
  function replaceMarks() {
    for (const mark of [...text.value.matchAll(/!\[([^\]\n]*)\]\((upload-\w+)\)/g)].reverse()) {
      const link = links.get(mark[2]);
      if (link === undefined) continue;
      const described = /(^|…)$/.test(mark[1]) ? link : link.replace(/\[.*?\]\(/, () => `[${mark[1]}](`);
      const end = mark.index + mark[0].length;
      // A file that has failed leaves no empty paragraph.
      const gap = !link && /(^|\n\n)$/.test(text.value.slice(0, mark.index)) ? /^\n{0,2}/.exec(text.value.slice(end))?.[0] : '';
      replaceQuietly(host, described, mark.index, end + (gap?.length ?? 0));
    }
  }
  // Undoing can bring a mark back.
  form.addEventListener('submit', replaceMarks);

  return (files, isAttached) => {
    const addresses = files.map(() => `upload-${Math.random().toString(36).slice(2, 7)}`);
    insert(text, files.map((file, i) => `![${file.name.replace(/[[\]]/g, '')} …](${addresses[i]})`).join(''), text.selectionEnd);
    placeMarks(host, addresses[0], isAttached);
    return addresses.map(address => ({
      finish(link) {
        links.set(address, link);
        replaceMarks();
      },
    }));
  };
}

/**
 * Replaces a pasted text by the Markdown of its most likely reading.
 * @param {Host} host
 * @param {Pasted} pasted
 * @param {number} at Where it was pasted.
 * @param {import('./readings.js').Offer} offer
 * @returns The pictures that Markdown cannot name.
 */
export function convert(host, { html, plain, details, isMarkdown }, at, offer) {
  const { value } = host.text;
  const from = value.startsWith(plain, at) ? at : value.indexOf(plain);
  const [before, after] = [value.slice(0, from), value.slice(from + plain.length)];
  const clipboard = { html: htmlOf(html, details ?? ''), plain, wanted: isMarkdown ? /** @type {const} */ ('Markdown') : undefined };
  const all = markdownsOf(clipboard, before, after, host.form.classList.contains('markdown'));
  let shown = plain;

  /** @param {(typeof all)[number]} one */
  function show(one) {
    // The editor may have taken the place of the field by now.
    if (host.text.hidden) host.insert(host.text, one.markdown, from, from + shown.length);
    else if (one.markdown !== shown) replaceQuietly(host, one.markdown, from, from + shown.length);
    shown = one.markdown;
    offer(all.filter(other => other !== one).map(other => ({ name: other.name, choose: () => show(other) })));
  }
  // The author may have changed it already, or pasted the address of a link.
  if (from >= 0 && !before.endsWith('](')) show(all[0]);
  return (all[0].pictures ?? []).map(({ src, alt }) => ({ src, alt }));
}

/**
 * Says in the clipboard that a part of the field is Markdown, so that it keeps its meaning when it is pasted on this board.
 * @param {Host} host
 */
function markCopies({ text, insert }) {
  for (const type of /** @type {const} */ (['copy', 'cut']))
    text.addEventListener(type, event => {
      const selected = text.value.slice(text.selectionStart, text.selectionEnd);
      if (!selected || !event.clipboardData) return;
      for (const format of ['text/plain', 'text/markdown']) event.clipboardData.setData(format, selected);
      event.preventDefault();
      if (type === 'cut') insert(text, '');
    });
}

/**
 * @param {Host} host
 * @returns {Surface}
 */
export function plainSurface(host) {
  const { text, insert } = host;
  const tools = formats(host);
  continueLists(host);
  markCopies(host);
  return {
    ...fieldOf(text, insert),
    focus: () => text.focus({ preventScroll: true }),
    use: (tool, value = '') => tools[tool]?.(value),
    formats: () => ({}),
    reserve: marksOfFiles(host),
    quote(markdown, next, isWriting) {
      const before = text.value.trimEnd();
      if (!isWriting) return insert(text, `${before && '\n\n'}${markdown}\n\n${next}`, before.length, text.value.length);
      const at = /^[\s\S]*\n\n/.exec(text.value.slice(0, text.selectionStart))?.[0].length ?? 0;
      replaceQuietly(host, `${markdown}\n\n`, at, at);
    },
  };
}
