// What is pasted into a field with Markdown: the plain view, or the form before the editor has loaded.

import { Transform } from 'prosemirror-transform';
import { withDollarSigns } from './bracket-formulas.js';
import { linesOf, read, removeMissingPictures, worthOffering } from './clipboard.js';
import { completesFormula, formulasIn } from './formulas.js';
import { isOneLine, readingsOf } from './plain-text.js';
import { codeLinesIn } from './read.js';
import { schema } from './schema.js';
import { divide } from './source.js';
import { writeBlocks } from './write.js';

/** @import { Node } from 'prosemirror-model' */
/** @import { Picture } from './clipboard.js' */
/** @import { Name, Place, Reading } from './plain-text.js' */

const { nodes } = schema;

/**
 * Whether a text is pasted within the code or a formula of Markdown.
 * @type {(before: string, text: string, after: string) => boolean}
 */
function isInCode(before, text, after) {
  const lines = before.split('\n');
  const line = lines.at(-1) ?? '';
  return [before.match(/\$\$/g), line.match(/(?<!\\)`+/g)].some(signs => (signs ?? []).length % 2 === 1)
    || codeLinesIn(`${before}x`)(lines.length - 1) || completesFormula(line, text, after);
}

/**
 * The Markdown of a document, with the space or the empty lines that it needs at its place.
 * @type {(doc: Node, plain: string, before: string, after: string) => string}
 */
function markdownAt(doc, plain, before, after) {
  const markdown = writeBlocks(doc.children).join('\n\n');
  if (!markdown) return plain;
  if (!doc.children.every(block => block.type === nodes.paragraph))
    return (before && '\n\n'.slice(/\n*$/.exec(before.slice(-2))?.[0].length)) + markdown + '\n\n'.slice(/^\n*/.exec(after)?.[0].length);
  const [first, last] = [/^(?:\n+| )/.exec(plain)?.[0] ?? '', /(?:(?<!\n)\n+| )$/.exec(plain)?.[0] ?? ''];
  const isKept = first === ' ' && !/\S$/.test(before.slice(-1)) && markdown.startsWith('&#32;');
  return (isKept ? '' : first) + markdown + last;
}

/** A fence around these would show a spoiler, or the signs of a formula or a format. */
const ownSyntax = /^ *(?:\$\$|\\[[(]|`|\*\*\w)|\[spoiler\]|\|\|[^\s|].*\|\||\]\(\//im;

/**
 * In the field for Markdown, a plain text is Markdown. Only its code gets fences, and a letter keeps its indentation and signature.
 * @type {(text: string, first: Reading, before: string) => 'as pasted' | 'fenced' | 'as read'}
 */
function useInSource(text, first, before) {
  // Indented lines directly below others can continue a list.
  const continues = /^\s/.test(text) && /\S *\n? *$/.test(before.slice(-100));
  if (first.name === 'Markdown' || continues || ownSyntax.test(text) || formulasIn(text).length) return 'as pasted';
  if (!first.name) return 'fenced';
  const isLetter = /^(?: {4}|\t|-- ?$)/m.test(text) && !/^\s*(?:#+|[-*+>]|\d+[.)]) |[*_`[\\]/m.test(text);
  return first.name === 'Code' || isLetter ? 'as read' : 'as pasted';
}

/**
 * Markdown with fences around those of its paragraphs that are code, unless they are indented as code.
 * @param {string} text
 */
const withFences = text => divide(text).map(({ text: part, isCode }) => (isCode && /^(?! {4}|\t)./m.test(part) && part.trim()
  ? writeBlocks([nodes.code_block.create(null, schema.text(part.replace(/\n+$/, '')))])[0] : part)).join('\n\n');

/**
 * The ways to write a clipboard into a field with Markdown. The most likely one is the first.
 * @param {{ html: string, plain: string, wanted?: Name }} clipboard See pastesOf.
 * @param {string} before The text before the place where it is pasted.
 * @param {string} after The text after that place.
 * @param {boolean} isSource The author has chosen to write Markdown. Otherwise the field only waits for the editor.
 * @returns {{ name?: Name, markdown: string, pictures?: Picture[] }[]} With the pictures that were left out.
 */
export function markdownsOf({ html, plain, wanted }, before, after, isSource) {
  if (isInCode(before, plain, after)) return [{ markdown: plain }];
  const text = linesOf(plain);
  const origin = read(html, text, /[^\n]$/.test(before));
  if (origin.doc) {
    const change = new Transform(origin.doc);
    const pictures = removeMissingPictures(change);
    return [{ markdown: markdownAt(change.doc, plain.replace(/^\n+|\n+$/g, ''), before, after), pictures }];
  }
  if (!text.trim()) return [{ markdown: plain }];
  /** @type {Place} */
  const place = { before: before.slice(-1).replace('\n', ''), isInLine: /[^\n]$/.test(before) || /^[^\n]/.test(after) };
  const readings = readingsOf(text, place, { wanted, ...origin });
  const source = { name: /** @type {Name} */ ('Markdown'), markdown: wanted === 'Markdown' ? plain : withDollarSigns(text) };
  const all = readings.map(({ name, doc }) => (name === 'Markdown' ? source : { name, markdown: markdownAt(doc, text, before, after) }));
  if (!isSource) return worthOffering(all, text);
  const use = origin.wanted ? 'as read' : useInSource(text, readings[0], before);
  const first = { 'as pasted': source, 'as read': all[0], fenced: { markdown: withFences(text) } }[use];
  if (isOneLine(text) && all[0].name === 'Text' && all[0].markdown === first.markdown) return [first];
  return [first, ...all, source].filter((one, i, ones) => ones.findIndex(({ markdown }) => markdown === one.markdown) === i);
}
