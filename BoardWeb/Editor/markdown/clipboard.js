// Makes content of what is pasted or selected.

import { DOMParser, Fragment, Slice } from 'prosemirror-model';
import { addressOf } from './addresses.js';
import { reduceHtml } from './foreign-html.js';
import { completesFormula, isInFormula } from './formulas.js';
import { isMarkdown, isOneLine, readingsOf } from './plain-text.js';
import { schema } from './schema.js';
import { divide } from './source.js';
import { writeBlocks } from './write.js';

/** @import { Node, ResolvedPos } from 'prosemirror-model' */
/** @import { Transaction } from 'prosemirror-state' */
/** @import { Transform } from 'prosemirror-transform' */
/** @import { Name } from './plain-text.js' */
/** @typedef {{ src: string, alt: string, pos: number }} Picture A picture that readers could not open, and where it was. */

const { nodes, marks } = schema;

/** @param {HTMLElement} body */
function documentOf(body) {
  const parser = DOMParser.fromSchema(schema);
  for (const note of body.querySelectorAll('[data-note]')) {
    const source = body.ownerDocument.createElement('pre');
    const text = writeBlocks(parser.parse(note).children).join('\n\n').replace(/\n(?=.)/g, '\n    ');
    source.dataset.source = '';
    source.append(`[^${note.getAttribute('data-note')}]: ${text}`);
    note.replaceWith(source);
  }
  const doc = parser.parse(body);
  // Word processors make distances with empty paragraphs.
  return doc.copy(Fragment.from(doc.children.filter(block => writeBlocks([block]).length || block.children.some(isMissing))));
}

/** @param {Node} node */
const isMissing = node => node.type === nodes.image && !addressOf(node.attrs.src);

/**
 * @param {Transform} change
 * @returns {Picture[]}
 */
export function removeMissingPictures(change) {
  /** @type {Picture[]} */
  const pictures = [];
  change.doc.descendants((node, pos) => {
    if (isMissing(node)) pictures.push({ src: node.attrs.src, alt: node.attrs.alt, pos: pos - pictures.length });
  });
  for (const { pos } of pictures) change.delete(pos, pos + 1);
  return pictures;
}

/**
 * VS Code shows all files in the font of code, so only its language says what a text is. The result stands for the rich version.
 * @param {string} html
 * @param {string} details What VS Code adds to a clipboard; empty for other programs.
 */
export function htmlOf(html, details) {
  const [, language = 'plaintext'] = /"mode":"([\w+#-]+)"/.exec(details.replace('shellscript', 'sh')) ?? [];
  if (!details) return html;
  return /plaintext|markdown/.test(language) ? '' : `<pre class="language-${language}">code</pre>`;
}

/**
 * The document in a clipboard; none if its plain version is as good.
 * @param {string} html
 * @param {string} plain
 * @param {boolean} isInLine A few words of a heading or a list are then no heading or list.
 * @returns {{ doc?: Node, wanted?: Name, language?: string }} Code is what editors and terminals copy.
 */
export function read(html, plain, isInLine) {
  // Browsers copy an address as a link with the title of its page.
  if (!html || /^https?:\S+$/.test(plain.trim())) return {};
  const { body, isCode: isFromEditor, isFormatted, isAltered, isMonospaced } = reduceHtml(html);
  const [block, parts] = [body.querySelector('pre'), divide(plain.trim())];
  const language = block?.dataset.language;
  // Mail programs show letters in the same font as code.
  const isLetter = !language && /\p{L}[.!?。]\s*\n\s*\n|,\n\n/u.test(plain) && !parts.some(part => part.isCode);
  if (isLetter && (isFromEditor || block?.textContent?.trim() === body.textContent?.trim())) return {};
  // Editors and terminals also write bold words, links and tables of lines, and in fonts that are not known here.
  const hasOnlyLooks = isMonospaced || !body.querySelector('a, img, code, pre, li, table, blockquote, h1, h2, h3, h4, h5, h6, .spoiler');
  const isProgram = hasOnlyLooks && !isAltered && !isOneLine(plain) && !isMarkdown(plain) && parts.every(part => part.isCode);
  // A few words from a terminal are only words within a sentence.
  if (plain && (isFromEditor || isProgram)) return isInLine && isOneLine(plain) ? {} : { wanted: 'Code', language };
  if (plain && !isFormatted) return {};
  const doc = documentOf(body);
  let only = doc;
  while (only.childCount === 1 && !only.isTextblock && only.type !== nodes.spoiler_block) only = only.child(0);
  if (isInLine && only.isTextblock && !only.type.spec.code)
    return { doc: schema.node('doc', null, nodes.paragraph.create(null, only.content)) };
  return doc.childCount ? { doc } : {};
}

/**
 * Word processors and terminals have further characters for the end of a line.
 * @param {string} plain
 */
export const linesOf = plain => plain.replace(/\r\n|[\r\v\x85\u2028\u2029]/g, '\n').replace(/^\ufeff|\0/g, '');

/**
 * A few plain words need no other reading.
 * @type {<T extends { name?: Name }>(readings: T[], text: string) => T[]}
 */
export const worthOffering = (readings, text) =>
  (isOneLine(text) && readings[0].name === 'Text' && readings[1].name === 'Code' ? readings.slice(0, 1) : readings);

/**
 * All words and pictures of a document in one line.
 * @param {Node} block
 * @returns {Node[]}
 */
function lineOf(block) {
  if (block.type === nodes.image || block.type === nodes.dollar) return [block];
  if (block.isInline) return [schema.text(block.textContent.replaceAll('\n', ' '), block.marks)];
  const line = block.children.flatMap((child, i) => (i && child.isBlock ? [schema.text(' '), ...lineOf(child)] : lineOf(child)));
  return block.type === nodes.spoiler_block ? line.map(node => node.mark(marks.spoiler.create().addToSet(node.marks))) : line;
}

/** @param {ResolvedPos} $pos */
const isInCell = $pos => [nodes.table_cell, nodes.table_header].includes($pos.parent.type);

/**
 * The ways to replace the selection by a clipboard. The most likely one is the first.
 * @param {Pick<Transaction, 'selection' | 'storedMarks'>} state
 * @param {string} html The rich version; empty if there is none.
 * @param {string} plain
 * @param {Name} [wanted] The reading of the plain version, if it is known.
 * @returns {{ name?: Name, change: (tr: Transaction) => Picture[] }[]}
 */
export function pastesOf({ selection: { $from, $to }, storedMarks }, html, plain, wanted) {
  const text = isInCell($from) ? linesOf(plain).replace(/^\n+|\n+$/g, '').replaceAll('\n', ' ') : linesOf(plain);
  const line = $from.parent.inlineContent ? $from.parent.textBetween(0, $from.parentOffset, '', leaf => leaf.textContent || '\ufffc') : '';
  const isInSpan = !text.includes('\n') && marks.code.isInSet(storedMarks ?? $from.marks());
  const isVerbatim = $from.parent.type.spec.code || isInSpan;
  const origin = isVerbatim ? {} : read(html, linesOf(plain), line !== '');
  const { doc } = origin;
  if (doc) return [{ change: tr => insert(tr, doc, text) }];
  const rest = $to.parent.textBetween($to.parentOffset, $to.parent.content.size, '', '\n');
  // A variable of a shell looks like a formula without its end, and a path of Windows like a command of TeX.
  const continuesFormula = !text.includes('\n')
    && (completesFormula(line, text, rest) || (/(?<![\w:])\\[A-Za-z]/.test(text) && isInFormula(line, line.length)));
  if (isVerbatim || continuesFormula || !text.trim()) {
    /** @param {Transaction} tr */
    const change = tr => {
      if (text) tr.insertText(isVerbatim ? text : text.replaceAll('\n', ' '));
      return [];
    };
    return [{ change }];
  }
  const place = { before: line.slice(-1).replace('\n', ''), isInLine: line !== '' || hasOnlyLine($from, $to) };
  return worthOffering(readingsOf(text, place, { wanted, ...origin }), text)
    .map(reading => ({ name: reading.name, change: tr => insert(tr, reading.doc, text) }));
}

/**
 * Whether a line goes on after a selection, or its place takes no block.
 * @type {(from: ResolvedPos, to: ResolvedPos) => boolean}
 */
const hasOnlyLine = ($from, $to) => $from.parent.inlineContent && ($to.parentOffset < $to.parent.content.size
  || $from.parent.type !== nodes.paragraph || ($from.node(-1).type === nodes.list_item && !$from.index(-1)));

/**
 * @param {Transaction} tr
 * @param {Node} doc
 * @param {string} text Its plain version.
 */
function insert(tr, doc, text) {
  const { $from } = tr.selection;
  const around = marks.literal.removeFromSet(tr.storedMarks ?? $from.marks());
  /** @param {Node | null} block */
  const isParagraph = block => block?.type === nodes.paragraph;
  if (isInCell($from) || (doc.childCount === 1 && isParagraph(doc.firstChild))) {
    const line = isInCell($from) ? lineOf(doc) : [...doc.child(0).children];
    if (/^ +\S/.test(text) && line[0]?.text?.[0] !== ' ') line.unshift(schema.text(' '));
    if (/\S +$/.test(text) && !line.at(-1)?.text?.endsWith(' ')) line.push(schema.text(' '));
    const marked = line.map(node => node.mark(node.marks.reduce((set, mark) => mark.addToSet(set), around)));
    tr.replaceSelection(new Slice(Fragment.from(marked), 0, 0));
    // The author's next words are no code.
    if (marks.code.isInSet(line.at(-1)?.marks ?? [])) tr.setStoredMarks(around);
  } else {
    const blocks = doc.lastChild?.type === nodes.code_block ? doc.content.addToEnd(nodes.paragraph.create()) : doc.content;
    tr.replaceSelection(new Slice(blocks, Number(isParagraph(blocks.firstChild)), Number(isParagraph(blocks.lastChild))));
  }
  return removeMissingPictures(tr);
}

/**
 * Removes the blocks that a selection only touches. A triple click ends at the beginning of the next block.
 * @param {Element} parent
 * @param {'firstChild' | 'lastChild'} side
 */
function removeEmptyEdge(parent, side) {
  const blocks = 'p, div, ul, ol, li, blockquote, pre, h3, h4, h5, h6, details, summary, table, thead, tbody, tr';
  /** @param {ChildNode} node */
  const isEmpty = node => !node.textContent?.trim()
    && (!(node instanceof Element) || (node.matches(blocks) && !node.querySelector('img, hr, video, audio')));
  for (let edge = parent[side]; edge && isEmpty(edge); edge = parent[side]) {
    if (side === 'firstChild' && edge instanceof Element && parent instanceof HTMLOListElement) parent.start++;
    edge.remove();
  }
  const edge = parent[side];
  if (edge instanceof Element && edge.matches(blocks) && !edge.matches('pre, tr')) removeEmptyEdge(edge, side);
}

/**
 * The Markdown of a part of a post, for a quote.
 * @param {Range} range
 */
export function markdownOfRange(range) {
  const holder = document.createElement('div');
  holder.append(range.cloneContents());
  const common = range.commonAncestorContainer;
  // A few words of a spoiler are a spoiler too, and those of a struck-out sentence are struck out.
  for (let around = common instanceof Element ? common : common.parentElement; around?.matches('.prose *'); around = around.parentElement) {
    const hasParts = holder.querySelector(':scope > :is(li, td, th, tr, thead, tbody)');
    if (!hasParts && !around.matches('.spoiler, .formula, .as-typed, a, del, strong, em, code, pre')) continue;
    const copy = /** @type {Element} */ (around.cloneNode());
    copy.append(...holder.childNodes);
    holder.append(copy);
  }
  // Lists and rows that begin before the selection keep their numbers and columns.
  /** @type {Element[]} */
  const begun = [];
  for (let each = range.startContainer; each !== common && each.parentNode; each = each.parentNode)
    if (each instanceof Element) begun.unshift(each);
  for (const [i, item] of begun.filter(each => each.matches('ol > li')).entries()) {
    const list = /** @type {HTMLOListElement} */ (item.parentElement);
    holder.querySelectorAll('ol')[i]?.setAttribute('start', String(list.start + [...list.children].indexOf(item)));
  }
  const skipped = begun.some(each => each.matches('tr')) ? begun.find(each => each instanceof HTMLTableCellElement)?.cellIndex : 0;
  for (let x = 0; x < (skipped ?? 0); x++) holder.querySelector('tr')?.insertCell(0);
  removeEmptyEdge(holder, 'firstChild');
  removeEmptyEdge(holder, 'lastChild');
  for (const text of holder.querySelectorAll('p.as-typed')) text.setAttribute('data-style', 'white-space: pre');
  for (const heading of holder.querySelectorAll('h3, h4, h5, h6')) heading.setAttribute('data-level', `${Number(heading.tagName[1]) - 2}`);
  // As in the clipboard, addresses are absolute.
  for (const link of holder.querySelectorAll('a')) link.setAttribute('href', link.href);
  for (const picture of holder.querySelectorAll('img')) picture.setAttribute('src', picture.src);
  return writeBlocks(documentOf(reduceHtml(holder.innerHTML).body).children).join('\n\n');
}
