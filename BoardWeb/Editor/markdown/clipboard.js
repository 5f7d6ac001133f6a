// Makes content of what is pasted or selected.

import { DOMParser, Fragment, Slice } from 'prosemirror-model';
import { Transform } from 'prosemirror-transform';
import { addressOf } from './addresses.js';
import { parse } from './document.js';
import { reduceHtml } from './foreign-html.js';
import { isLetter, markdownOfProse } from './prose.js';
import { schema } from './schema.js';
import { writeBlocks } from './write.js';

/** @import { Node } from 'prosemirror-model' */
/** @import { Transaction } from 'prosemirror-state' */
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
function removeMissingPictures(change) {
  /** @type {Picture[]} */
  const pictures = [];
  change.doc.descendants((node, pos) => {
    if (isMissing(node)) pictures.push({ src: node.attrs.src, alt: node.attrs.alt, pos: pos - pictures.length });
  });
  for (const { pos } of pictures) change.delete(pos, pos + 1);
  return pictures;
}

/**
 * The document in a clipboard; none if its plain version is as good.
 * @param {string} html
 * @param {string} plain
 * @param {boolean} isInLine A few words of a heading or a list are then no heading or list.
 * @returns {{ doc?: Node, isCode?: boolean }}
 */
function read(html, plain, isInLine) {
  // Browsers copy an address as a link with the title of its page.
  if (!html || /^https?:\S+$/.test(plain.trim())) return {};
  const { body, isCode, isFormatted } = reduceHtml(html);
  if (isLetter(plain) && (isCode || body.querySelector('pre')?.textContent?.trim() === body.textContent?.trim())) return {};
  if (plain && (isCode || !isFormatted)) return { isCode };
  const doc = documentOf(body);
  let only = doc;
  while (only.childCount === 1 && !only.isTextblock && only.type !== nodes.spoiler_block) only = only.child(0);
  if (isInLine && only.isTextblock && !only.type.spec.code)
    return { doc: schema.node('doc', null, nodes.paragraph.create(null, only.content)) };
  return doc.childCount ? { doc } : {};
}

/**
 * Reads text as Markdown. If that formats nothing, it was no Markdown, and its backslashes stay.
 * @param {string} text
 * @param {boolean} isProse It comes from a document, where a tab indents a paragraph.
 */
function readPlain(text, isProse) {
  const doc = parse(markdownOfProse(isProse && !text.includes('```') ? text.replace(/^\t+/gm, '') : text), '');
  /** @param {Node} node */
  const isFormatted = node => node.marks.length > 0 || node.type === nodes.image;
  if (!text.includes('\\') || doc.children.some(block => block.type !== nodes.paragraph || block.children.some(isFormatted))) return doc;
  return schema.node('doc', null, text.trim().split(/\n\s*\n/).map(lines =>
    nodes.paragraph.create(null, lines.split('\n').flatMap(line => [nodes.hard_break.create(), schema.text(line)]).slice(1))));
}

/**
 * All words and pictures of a document in one line.
 * @param {Node} block
 * @returns {Node[]}
 */
function lineOf(block) {
  if (block.isInline) return [block.type === nodes.image ? block : schema.text(block.textContent.replaceAll('\n', ' '), block.marks)];
  const line = block.children.flatMap((child, i) => (i && child.isBlock ? [schema.text(' '), ...lineOf(child)] : lineOf(child)));
  return block.type === nodes.spoiler_block ? line.map(node => node.mark(marks.spoiler.create().addToSet(node.marks))) : line;
}

/**
 * Replaces the selection by a clipboard. Text without formatting is read as Markdown.
 * @param {Transaction} tr
 * @param {string} html The rich version; empty if there is none.
 * @param {string} plain
 */
export function paste(tr, html, plain) {
  const { $from } = tr.selection;
  const text = plain.replace(/\r\n?/g, '\n').replace(/^\ufeff|\0/g, '');
  const around = tr.storedMarks ?? $from.marks();
  const isInLine = $from.parent.inlineContent && $from.parentOffset > 0;
  const isOneLine = !text.includes('\n');
  const isVerbatim = $from.parent.type.spec.code || (isOneLine && marks.code.isInSet(around));
  let { doc, isCode } = isVerbatim ? {} : read(html, text, isInLine);
  if (!doc) {
    doc = isCode && text ? schema.node('doc', null, nodes.code_block.create(null, schema.text(text))) : readPlain(text, html !== '');
    const isNoBlock = isOneLine && doc.child(0).type !== nodes.paragraph
      && (isInLine || doc.child(0).type.spec.code || /^ *\d/.test(text));
    if (isVerbatim || isNoBlock || !text.trim()) {
      if (text) tr.insertText(isVerbatim ? text : text.replaceAll('\n', ' '));
      return [];
    }
  }
  const isInCell = [nodes.table_cell, nodes.table_header].includes($from.parent.type);
  /** @param {Node | null} block */
  const isParagraph = block => block?.type === nodes.paragraph;
  if (isInCell || (doc.childCount === 1 && isParagraph(doc.firstChild))) {
    const line = isInCell ? lineOf(doc) : [...doc.child(0).children];
    if (/^ +\S/.test(text)) line.unshift(schema.text(' '));
    if (/\S +$/.test(text)) line.push(schema.text(' '));
    const marked = line.map(node => node.mark(node.marks.reduce((set, mark) => mark.addToSet(set), around)));
    tr.replaceSelection(new Slice(Fragment.from(marked), 0, 0));
  } else tr.replaceSelection(new Slice(doc.content, Number(isParagraph(doc.firstChild)), Number(isParagraph(doc.lastChild))));
  return removeMissingPictures(tr);
}

/** @param {string} before */
function isInCode(before) {
  const fences = before.match(/^ *(```|~~~)/gm) ?? [];
  return fences.length % 2 === 1 || (before.slice(before.lastIndexOf('\n') + 1).match(/(?<!\\)`+/g) ?? []).length % 2 === 1;
}

/**
 * The Markdown of a clipboard.
 * @param {string} html The rich version.
 * @param {string} plain The plain version. It counts if there is no formatting, and for code from editors and terminals.
 * @param {string} before The text before the place where it is pasted.
 * @param {string} after The text after that place.
 * @param {{ src: string, alt: string }[]} pictures Gets those that were left out.
 */
export function markdownOf(html, plain, before, after, pictures = []) {
  const { doc, isCode } = isInCode(before) ? { doc: undefined, isCode: true } : read(html, plain, /[^\n]$/.test(before));
  // Indented lines directly below others can continue a list.
  const isFragment = !plain.includes('\n') || (/^\s/.test(plain) && /\S *\n? *$/.test(before));
  if (!doc) return isCode || isFragment ? plain : markdownOfProse(plain);
  const change = new Transform(doc);
  pictures.push(...removeMissingPictures(change));
  const markdown = writeBlocks(change.doc.children).join('\n\n');
  if (!markdown) return plain;
  if (doc.children.every(block => block.type === nodes.paragraph))
    return (/^ /.test(plain) ? ' ' : '') + markdown + (/ $/.test(plain) ? ' ' : '');
  return (before && '\n\n'.slice(/\n*$/.exec(before.slice(-2))?.[0].length)) + markdown + '\n\n'.slice(/^\n*/.exec(after)?.[0].length);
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
    if (!hasParts && !around.matches('.spoiler, .as-typed, a, del, strong, em, code, pre')) continue;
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
  for (const text of holder.querySelectorAll('.as-typed')) text.setAttribute('data-style', 'white-space: pre');
  for (const heading of holder.querySelectorAll('h3, h4, h5, h6')) heading.setAttribute('data-level', `${Number(heading.tagName[1]) - 2}`);
  // As in the clipboard, addresses are absolute.
  for (const link of holder.querySelectorAll('a')) link.setAttribute('href', link.href);
  for (const picture of holder.querySelectorAll('img')) picture.setAttribute('src', picture.src);
  return writeBlocks(documentOf(reduceHtml(holder.innerHTML).body).children).join('\n\n');
}
