// The readings of a pasted plain text. As text and as code, readers get all its characters. Only as Markdown do its signs format it.

import { bareAddressesIn } from './addresses.js';
import { withDollarSigns } from './bracket-formulas.js';
import { parse } from './document.js';
import { formulasIn } from './formulas.js';
import { colors, readLine } from './read.js';
import { schema } from './schema.js';
import { divide, paragraphBreak } from './source.js';

/** @import { Node } from 'prosemirror-model' */
/** @typedef {'Text' | 'Code' | 'Markdown'} Name */
/** @typedef {{ name?: Name, doc: Node }} Reading One with both text and code has no name. */
/**
 * @typedef {object} Place Where a text is pasted.
 * @property {string} before The last character of the line so far; empty at its beginning.
 * @property {boolean} isInLine One line of the text then begins no block.
 */

const { nodes, marks } = schema;

const markdown = new RegExp([
  /^ *(?:`{3,}[\w+#.-]*|\[\/?spoiler\]|\[\/details\])[ \t]*$/, // a fence, or the tag of a hidden part
  /^~~~(?:~*\w+)?[ \t]*$/, // a fence of tildes; with indented ones, compilers underline code
  /\|.*\n(?! *- )(?=.*\|) *\|? *:?-+:? *(?:\| *:?-+:? *)*(?:\| *)?$/, // the rule below the head of a table, but no item of YAML
  /\[[^[\]\n]+\]\(https?:\/\/[^\s)]+(?: "[^"\n]*")?\)/, // a link
].map(pattern => pattern.source).join('|'), 'im');

/** What Markdown, browsers or the editor would drop: white space at the ends of a line or in a run, joiners, and the quotes of a name. */
const fragile = /^[ \t]+|(?<![ \t])[ \t]+$|(?<= )[ \t]+|\t[ \t]*|^[^\S\n]|[^\S\n]$|\u2060|[@＠﹫](?="[^"\n]+")/gm;

/**
 * The signs that can stay unescaped in a text. The server shows the source of a post that has more than 4,000 of them outside of code
 * blocks. The limit here leaves room for the rest of the post.
 */
const [looseSigns, maxLooseSigns] = [/[*_<>!~:]/g, 3000];

/** @param {readonly Node[]} content */
const docOf = content => schema.node('doc', null, content);

/** @param {string} text */
const withoutEmptyEnds = text => text.replace(/^\s*\n/, '').replace(/(?<!\s)([^\S\n]*)\n\s*$/, '$1');

/**
 * Whether a text is unmistakably Markdown.
 * @param {string} text
 */
export const isMarkdown = text => markdown.test(text);

/** @param {string} text */
export const isOneLine = text => !text.trim().includes('\n');

/**
 * The places of the dollar signs that could begin or end a formula.
 * @param {string} text
 */
function dollarsIn(text) {
  if (!formulasIn(text).length) return [];
  const addresses = [...bareAddressesIn(text)];
  return [...text.matchAll(/\$/g)].filter(({ index }) => !addresses.some(([from, to]) => from <= index && index < to));
}

/**
 * @param {string} text
 * @param {string} before See Place.
 * @param {boolean} isOpen The author can write on in its last line.
 */
function paragraphOf(text, before, isOpen) {
  const line = before + text + (isOpen ? '.' : '');
  const special = [...line.matchAll(fragile), ...dollarsIn(line), ...line.matchAll(/\n/g)].sort((a, b) => a.index - b.index);
  /** @type {Node[]} */
  const content = [];
  let done = before.length;
  for (const { 0: signs, index } of special) {
    const end = index + signs.length;
    if (end <= done) continue;
    if (index > done) content.push(schema.text(line.slice(done, index)));
    if (signs === '\n') content.push(nodes.hard_break.create());
    else if (signs === '$') content.push(nodes.dollar.create());
    else content.push(schema.text(line.slice(Math.max(index, done), end), [marks.literal.create()]));
    done = end;
  }
  const rest = text.slice(done - before.length);
  return nodes.paragraph.create(null, rest ? [...content, schema.text(rest)] : content);
}

/** @type {(text: string, before?: string, isOpen?: boolean) => Node[]} */
const paragraphsOf = (text, before = '', isOpen = false) =>
  text.split(paragraphBreak).map((lines, i, all) => paragraphOf(lines, i ? '' : before, isOpen && i === all.length - 1));

/** @type {(code: string, language?: string) => Node} */
const blockOf = (code, language = '') => nodes.code_block.create({ language }, schema.text(withoutEmptyEnds(code) || ' '));

/** @type {(source: string, place: Place) => Node} */
function asMarkdown(source, { isInLine }) {
  const line = isInLine && isOneLine(source) && readLine(source.trim());
  return line ? docOf([nodes.paragraph.create(null, line)]) : parse(source, '');
}

/** @type {(node: Node) => boolean} */
const isPlain = node => (node.isText ? node.marks.every(mark => mark.type === marks.literal)
  : [nodes.doc, nodes.paragraph, nodes.hard_break].includes(node.type) && node.children.every(isPlain));

/**
 * Whether two documents have no formats, and differ only in their white space.
 * @type {(a: Node, b: Node) => boolean}
 */
const areAlike = (a, b) => isPlain(a) && isPlain(b) && a.textContent.replace(/\s/g, '') === b.textContent.replace(/\s/g, '');

/**
 * The readings of a text that differ. The most likely one is the first.
 * @param {string} pasted It is not blank, and its lines end with \n.
 * @param {Place} place
 * @param {{ wanted?: Name, language?: string }} origin What is known about the text.
 * @returns {Reading[]}
 */
export function readingsOf(pasted, place, { wanted, language }) {
  const [{ before, isInLine }, all] = [place, pasted.replace(colors, '')];
  const text = before ? all : all.replace(/^\s*\n/, '');
  const isSpan = isInLine && isOneLine(text);
  /** @type {Reading} */
  const written = { name: 'Text', doc: docOf(paragraphsOf(text, before, true)) };
  const span = nodes.paragraph.create(null, schema.text(text.trim() || ' ', [marks.code.create()]));
  /** @type {Reading} */
  const code = { name: 'Code', doc: docOf([isSpan ? span : blockOf(text, language)]) };
  /** @type {Reading} */
  const formatted = { name: 'Markdown', doc: asMarkdown(wanted === 'Markdown' ? text : withDollarSigns(text), place) };
  const markdownIfOther = areAlike(formatted.doc, written.doc) ? [] : [formatted];
  const parts = divide(withoutEmptyEnds(text));
  const isCode = parts.every(part => part.isCode);
  if (wanted === 'Markdown' || (!wanted && isMarkdown(text))) return [formatted, ...(isCode ? [code, written] : [written, code])];
  if ((text.match(looseSigns)?.length ?? 0) > maxLooseSigns) return [{ name: 'Code', doc: docOf([blockOf(text, language)]) }];

  // Code within a line shows a run of spaces as one. Without a space before it, a text continues something, such as an address.
  const fitsLine = !/\s\s|\t/.test(text.replace(/\n+$/, '')) && !/[^\s("„“:]/.test(before);
  const isWord = !/\s/.test(text.trimEnd());
  if (wanted === 'Text' || (isSpan && !fitsLine) || (isWord && !wanted)) return [written, ...markdownIfOther, code];
  if (wanted === 'Code' || isCode) return [code, written, ...markdownIfOther];
  if (parts.length === 1) return [written, ...markdownIfOther, code];
  const blocks = parts.flatMap((part, i) => (part.isCode ? blockOf(part.text) : paragraphsOf(part.text, i ? '' : before)));
  return [{ doc: docOf(blocks) }, ...markdownIfOther, code, written];
}
