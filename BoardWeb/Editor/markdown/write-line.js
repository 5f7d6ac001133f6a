// Writes the content of a paragraph, a heading or a cell as Markdown.

import { Fragment } from 'prosemirror-model';
import { addressOf, bareAddressAt, bareAddressesIn, hasScheme } from './addresses.js';
import { formulaAt, formulasIn } from './formulas.js';
import { emoji, joiner, literalSign, mention, noteMark } from './inline-syntax.js';
import { readLine } from './read.js';
import { schema } from './schema.js';

/** @import { Mark, Node } from 'prosemirror-model' */
/** @typedef {Node | { mark: Mark, parts: Part[] }} Part */
/**
 * @typedef {object} Piece
 * @property {string} text Markdown.
 * @property {'open' | 'close'} [side] For the signs of an emphasis.
 * @property {string} [instead] For a bare address: what to write if it would end elsewhere.
 * @property {boolean} [isPlain] Its dollar signs begin no formula.
 * @property {boolean} [isSpace] Spaces and tabs that readers get as they are.
 * @property {string} [asText] For a formula: what to write if it would be none between its neighbours.
 */

const { nodes, marks } = schema;
const signs = new RegExp([
  `(${mention}|${noteMark}(?!\\()|(?<=[\\p{L}\\p{Nd}])_+(?=[\\p{L}\\p{Nd}])|(?<=\\S )\\*(?= ))`,
  '[*_`[|]|\\\\(?![\\p{L}\\p{Nd}])|(?<![^~])~|~(?![^~])|&(?=#?\\w+;)|<(?! )|(?<![a-zA-Z\\d]):(?=([\\w+-]+):)',
  // What is no address in the text could be one in Markdown, where other characters are around it.
  '(?<=[hH][tT][tT][pP][sS]?|[mM]ailto):(?=\\S)|(?<=[wW]{3})\\.(?=\\S)',
].join('|'), 'gu');

/** A mention would take the beginning of an address after this. */
const endsInName = /[@＠﹫][-._~\p{L}\p{N}\p{M}]{0,45}$/u;
const literalSigns = new RegExp(`([ \\t]+|${literalSign})`);

/** @param {string} sign */
const referenceTo = sign => `&#${sign.codePointAt(0)};`;

/**
 * Such a mark stays on its text, and has no other marks within it.
 * @param {Mark} mark
 */
const isInnermost = mark => mark.type === marks.code || mark.type === marks.literal;

/** @type {(text: string, isInLink?: boolean) => string} */
function escaped(text, isInLink) {
  if (isInLink) return text.split(']').map(part => escaped(part)).join('\\]');
  return text.replace(signs, (sign, kept, name) => (kept || (name && !emoji[name]) ? sign : `\\${sign}`));
}

/** @type {(address: string, title?: string | null) => string} */
export function target(address, title) {
  /** @type {(text: string, special: RegExp) => string} */
  const quoted = (text, special) => text.replace(special, '\\$&').replace(/&(?=#?\w+;)/g, '&amp;');
  const path = quoted(address, /[()<>\\|`]/g);
  return `(${/\s/.test(path) ? `<${path}>` : path}${title ? ` "${quoted(title, /["\\|`]/g).replace(/\s/g, ' ')}"` : ''})`;
}

/**
 * Divides content into what matches a pattern at its beginning, the middle, and what matches at its end. Line breaks always match.
 * @param {readonly Node[]} content
 * @param {RegExp} first
 * @param {RegExp} last
 */
function edgesOf(content, first, last = first) {
  /** @param {Node} node */
  const isSolid = node => node.type === nodes.image || node.marks.some(isInnermost);
  const text = content.map(node => (isSolid(node) ? 'x'.repeat(node.nodeSize) : node.textContent)).join('');
  let [from, to] = [0, text.length];
  while (from < to && (text[from] === '\n' || first.test(text[from]))) from++;
  while (from < to && (text[to - 1] === '\n' || last.test(text[to - 1]))) to--;
  const all = Fragment.from(content);
  return [all.cut(0, from).content, all.cut(from, to).content, all.cut(to).content];
}

/**
 * The mark that begins at a node and reaches furthest, and its end. Links are not divided, except by spoilers, which they cannot contain.
 * @param {readonly Node[]} content
 * @param {number} first
 */
function widestMark(content, first) {
  const runs = content[first].marks.filter(mark => !isInnermost(mark)).map(mark => {
    /** @param {Node} node */
    const continues = node => mark.isInSet(node.marks) && !(mark.type === marks.link && marks.spoiler.isInSet(node.marks));
    let end = first;
    while (end < content.length && continues(content[end])) end++;
    const whole = isEmphasis(mark) ? content[end]?.marks.filter(other => !isEmphasis(other) && !isInnermost(other)) : [];
    while (end > first && whole?.some(other => other.isInSet(content[end - 1].marks))) end--;
    return { mark, end };
  });
  return runs.sort((a, b) => b.end - a.end).at(0);
}

/** @param {Mark} mark */
const isEmphasis = mark => [marks.strike, marks.strong, marks.em].includes(mark.type);

/**
 * Nests the marks. Markdown allows no white space at the ends of an emphasis, and no punctuation there if a letter is outside.
 * @param {readonly Node[]} content
 * @param {boolean} movesPunctuation
 * @returns {Part[]}
 */
function partsOf(content, movesPunctuation) {
  /** @type {Part[]} */
  const parts = [];
  /** @param {Node} node */
  const addPlain = node => {
    const last = parts.at(-1);
    if (last && !('parts' in last) && last.isText && last.sameMarkup(node))
      parts[parts.length - 1] = schema.text(last.textContent + node.textContent, node.marks);
    else parts.push(node);
  };
  /** @type {(node: Node | undefined, letter: RegExp) => RegExp} */
  const edgeBeside = (node, letter) => (movesPunctuation && !node?.marks.length && letter.test(node?.text ?? '') ? /[\s\p{P}]/u : /\s/);
  for (let i = 0; i < content.length;) {
    const { mark, end = i + 1 } = widestMark(content, i) ?? {};
    if (mark) {
      const inner = content.slice(i, end).map(node => node.mark(mark.removeFromSet(node.marks)));
      let edges = edgesOf(inner, edgeBeside(content[i - 1], /[\p{L}\p{N}]$/u), edgeBeside(content[end], /^[\p{L}\p{N}]/u));
      const losesMore = [...edges[0], ...edges[2]].some(node => !node.marks.every(isEmphasis));
      if (!isEmphasis(mark) || !edges[1].length || losesMore) edges = edgesOf(inner, /\s/);
      for (const node of edges[0]) addPlain(node.mark([]));
      if (edges[1].length) parts.push({ mark, parts: partsOf(edges[1], movesPunctuation) });
      for (const node of edges[2]) addPlain(node.mark([]));
    } else addPlain(content[i]);
    i = end;
  }
  return parts;
}

/** @type {(text: string, isInLink: boolean) => Piece[]} */
function piecesOfText(text, isInLink) {
  /** @type {Piece[]} */
  const pieces = [];
  let done = 0;
  for (const [from, to] of formulasIn(text)) {
    const formula = text.slice(from, to);
    pieces.push(...piecesOfWords(text.slice(done, from), isInLink), { text: formula, asText: escaped(formula, isInLink) });
    done = to;
  }
  return [...pieces, ...piecesOfWords(text.slice(done), isInLink)];
}

/** @type {(text: string, isInLink: boolean) => Piece[]} */
function piecesOfWords(text, isInLink) {
  /** @type {(words: string) => Piece} */
  const plain = words => ({ text: escaped(words, isInLink), isPlain: true });
  const pieces = [];
  let done = 0;
  for (const [from, to] of bareAddressesIn(text)) {
    const address = text.slice(from, to);
    const instead = isInLink ? escaped(address, true) : `[${escaped(address, true)}]${target(address)}`;
    pieces.push(plain(text.slice(done, from)), { text: address.replace(/&(?=amp;)/gi, '&amp;'), instead });
    done = to;
  }
  return [...pieces, plain(text.slice(done))].filter(piece => piece.text);
}

/** @param {string} code */
function codeSpan(code) {
  const ticks = '`'.repeat(Math.max(0, ...(code.match(/`+/g) ?? []).map(run => run.length)) + 1);
  const space = /^`|`$/.test(code) || (/^ .* $/s.test(code) && /[^ ]/.test(code)) ? ' ' : '';
  return ticks + space + code + space + ticks;
}

/** @type {(part: Part, em: string, isInLink: boolean) => Piece[]} */
function piecesOf(part, em, isInLink) {
  if (!('parts' in part)) {
    if (part.type === nodes.hard_break) return [{ text: '\n' }];
    if (part.type === nodes.dollar) return [{ text: '\\$' }];
    if (marks.literal.isInSet(part.marks))
      return part.textContent.split(literalSigns).filter(Boolean)
        .map(run => ({ text: run.replace(/^./s, referenceTo), isSpace: /^[ \t]/.test(run) }));
    if (part.isText) return part.marks.length ? [{ text: codeSpan(part.textContent) }] : piecesOfText(part.textContent, isInLink);
    return [{ text: `![${escaped(part.attrs.alt.replace(/[\r\n]/g, ' '), true)}]${target(part.attrs.src)}` }];
  }
  const { type, attrs: { href, title, angled } } = part.mark;
  const inner = part.parts.flatMap(each => piecesOf(each, em, isInLink || type === marks.link));
  if (type === marks.spoiler) return [{ text: '[spoiler]' }, ...inner, { text: '[/spoiler]' }];
  if (type !== marks.link) {
    const text = { strike: '~~', strong: '**' }[type.name] ?? em;
    return [{ text, side: 'open' }, ...inner, { text, side: 'close' }];
  }
  const only = inner.length === 1 ? inner[0].text : '';
  const words = part.parts.map(each => ('parts' in each || !each.isText || each.marks.length ? ' ' : each.text)).join('');
  if (angled && !/[\s<>]/.test(words) && (hasScheme(words) || /^[\w.+-]+@[a-z\d]+(?:[.-][a-z\d]+)*$/i.test(words)))
    return [{ text: `<${words}>` }];
  // Only a bare address gets a card, or the title of its topic.
  if (only && inner[0].instead && !title && addressOf(only) === addressOf(href)) return piecesOfText(only, false);
  return [{ text: '[' }, ...inner, { text: `]${target(href, title)}` }];
}

/**
 * Escapes the dollar signs that would begin a formula together with what follows, such as the signs of an emphasis.
 * @type {(before: string, text: string, rest: string) => string}
 */
function withoutFormulas(before, text, rest) {
  let result = text;
  for (const { index } of [...text.matchAll(/\$/g)].reverse()) {
    const formula = formulaAt(before + result + rest, index + 1);
    if (formula && formula[1] !== '`') result = `${result.slice(0, index)}\\${result.slice(index)}`;
  }
  return result;
}

/**
 * In a table, only code can contain a bar.
 * @param {Piece} piece
 * @returns {Piece}
 */
const inCell = piece =>
  (piece.asText && /^(?:\\.|[^\\|])*\|/.test(piece.text) ? { ...piece, text: `$\`${piece.text.replace(/^\$\$?|\$\$?$/g, '')}\`$` } : piece);

/**
 * @param {Piece[]} pieces
 * @param {boolean} joins Puts joiners beside the signs of emphases, so that they count between any characters.
 */
function assemble(pieces, joins) {
  let rest = '';
  for (let i = pieces.length - 1; i >= 0; i--) {
    let { text, side, instead, isPlain, isSpace, asText } = pieces[i];
    const before = (pieces[i - 1]?.text ?? ' ').slice(-1);
    // Markdown allows no space at the end of a line or an emphasis.
    if (isSpace && (/^(?:\s|$)/.test(rest.slice(0, 1)) || pieces[i + 1].side)) text = text.replace(/[ \t]$/, referenceTo);
    if (joins && side === 'open') text += joiner;
    if (joins && side && [side, pieces[i - 1]?.side].includes('close')) text = joiner + text;
    if (instead && (bareAddressAt(before + text + rest, 1) !== text || endsInName.test(pieces[i - 1]?.text ?? ''))) text = instead;
    if (asText && formulaAt(before + text + rest, 1) !== text) text = withoutFormulas(before, asText, rest);
    if (isPlain) text = withoutFormulas(before, text, rest);
    // Together they would be a picture, the definition of a link, or a link to one.
    if (text.endsWith('!') && rest[0] === '[') text = `${text.slice(0, -1)}\\!`;
    if (text === '[spoiler]' && rest[0] === ':') text += '\\';
    if (rest[0] === '[' && /\[\^[^\]]+\]$/.test(text)) text += joiner;
    // Markdig begins no code after a backtick, even an escaped one.
    if (rest[0] === '`') text = text.replace(/\\`$/, '&#96;');
    rest = text + rest;
  }
  return rest;
}

/** @type {(part: Part, around?: readonly Mark[]) => Node[]} */
const flatten = (part, around = []) =>
  ('parts' in part ? part.parts.flatMap(each => flatten(each, part.mark.addToSet(around))) : [part.mark(around)]);

/**
 * Each visible character with its emphases.
 * @param {Node[]} content
 */
const lookOf = content => content.map(node =>
  (node.textContent || '!').replace(/\s/g, '').replace(/./g, `$&${node.marks.filter(isEmphasis).map(mark => mark.type.name)}`)).join('');

/**
 * Leaves out what Markdown cannot store.
 * @param {Node} node
 */
function storable(node) {
  const kept = marks.literal.removeFromSet(node.marks)
    .filter(mark => (mark.type === marks.link ? addressOf(mark.attrs.href) : node.isText || mark.type !== marks.code));
  if ([nodes.hard_break, nodes.dollar].includes(node.type) || (node.type === nodes.image && addressOf(node.attrs.src)))
    return [node.mark(kept)];
  const text = (node.text ?? node.attrs.alt).replace(/(?!\t)[\p{Cc}\u2028\u2029]/gu, ' ');
  const isLiteral = marks.literal.isInSet(node.marks) && !marks.code.isInSet(kept);
  /** @type {string[]} Every second one is literal. The author may have typed others between them. */
  const runs = isLiteral ? text.split(literalSigns) : [text.replaceAll(joiner, '')];
  return runs.flatMap((run, i) => (run ? schema.text(run, i % 2 ? marks.literal.create().addToSet(kept) : kept) : []));
}

/**
 * False for the sign of an emphasis that does not plainly stand at the edge of a word.
 * @type {(piece: Piece, i: number, all: Piece[]) => boolean}
 */
const isAroundWords = ({ side }, i, all) => !side || (side === 'open' ? /^[ \n]\p{L}/u : /^\p{L}[ \n.,]/u)
  .test((all[i - 1]?.text.at(-1) ?? ' ') + (all[i + 1]?.text[0] ?? ' '));

/**
 * Whether stars count depends on what is around them. So the plainest form that is read back correctly is taken.
 * @param {Node} block
 */
export function writeLine(block) {
  const isCell = [nodes.table_cell, nodes.table_header].includes(block.type);
  const [, content] = edgesOf(block.children.flatMap(storable), /[ \t]/, /\s/);
  /** @type {(parts: Part[], em: string) => Piece[]} */
  const piecesIn = (parts, em) => parts.flatMap(part => piecesOf(part, em, false)).map(piece => (isCell ? inCell(piece) : piece));
  for (const movesPunctuation of [false, true]) {
    const parts = partsOf(content, movesPunctuation);
    for (const em of '*_') {
      const pieces = piecesIn(parts, em);
      const text = assemble(pieces, false);
      if (pieces.every(isAroundWords)) return text;
      // Parsers disagree about where to divide a run of stars that both ends and begins something.
      if (pieces.some((piece, i) => piece.side === 'close' && pieces[i + 1]?.side === 'open' && piece.text[0] === pieces[i + 1].text[0]))
        continue;
      if (lookOf(readLine(text) ?? []) === lookOf(parts.flatMap(part => flatten(part)))) return text;
    }
  }
  return assemble(piecesIn(partsOf(content, false), '*'), true);
}
