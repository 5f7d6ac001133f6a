// Teaches markdown-it what the server's parsers in Forum/Posts find within a line.

import { bareAddressAt, hasScheme, inWord } from './addresses.js';
import emojiByName from './emoji.json';
import { formulaAt, formulas } from './formulas.js';

/** @import { MarkdownIt, StateInline, Token } from 'markdown-it' */

/** @type {Record<string, string>} The names that the server knows. EmojiNamesTests writes the file. */
export const emoji = Object.assign(Object.create(null), emojiByName);

/** An invisible character. It stands where Markdown needs a letter, and is no part of a document. */
export const joiner = '\u2060';

/** The pattern of a character that is stored as a reference if it has the mark `literal`. */
export const literalSign = '[^\\S\\r\\n]|[\u2060@＠﹫]';

/** The patterns of a mention and of the mark of a footnote. Both are text in a document. */
export const mention = `(?<!${inWord}|[-._%+/@＠﹫])[@＠﹫](?:"(?!\\s)(?=[^"]*[\\p{L}\\p{Nd}])(?:(?!\\]\\(|  )[^"\\\\*\`<>/;:@~\\p{C}]){1,40}`
  + '(?:~[\\da-f]{4})?(?<!\\s)"|[\\p{L}\\p{Nd}](?:[-._\\p{L}\\p{Nd}\\p{M}]{0,38}[\\p{L}\\p{Nd}\\p{M}])?)';
export const noteMark = '\\[\\^(?!(?:\\w-\\w){1,13}[_-]*\\])[-_\\p{L}\\p{Nd}]{1,40}\\]';

const tag = '<(?:[a-z][a-z\\d-]*(?: +[a-z_:][\\w:.-]*(?: *= *(?:[^\\s"\'=<>`]+|\'[^\'\\n]*\'|"[^"\\n]*"))?)* */?'
  + '|!--.*?--|\\?.*?\\?|![a-z][^>\\n]*|!\\[CDATA\\[.*?\\]\\])>';
const literal = new RegExp(`${mention}|${tag}`, 'iuy');
const isLiteralSign = new RegExp(literalSign);
const word = new RegExp(`^${inWord}`, 'u');
const wordStart = new RegExp(`(?:^|[\\s([*_~>:]|(?!${inWord})\\P{ASCII})"?$`, 'u');

/** @type {(pattern: RegExp, state: StateInline) => string} */
function match(pattern, state) {
  pattern.lastIndex = state.pos;
  return pattern.exec(state.src.slice(0, state.posMax))?.[0] ?? '';
}

/** @type {(state: StateInline) => [written: string, shown?: string]} */
function textAt(state) {
  const address = bareAddressAt(state.src.slice(0, state.posMax), state.pos);
  if (address) return [address, address.replace(/&amp;/gi, '&')];
  // Code between dollar signs stays code in a document.
  const formula = state.src[state.pos] === '$' ? formulaAt(state.src.slice(0, state.posMax), state.pos) : '';
  if (formula && formula[1] !== '`') return [formula];
  const name = match(/(?<![\p{L}\p{Nd}]):[\w+-]+:/uy, state);
  if (emoji[name.slice(1, -1)]) return [name, emoji[name.slice(1, -1)]];
  const angled = match(/<[a-z][a-z\d+.-]+:[^\s<>]*>/iy, state);
  if (angled && !hasScheme(angled.slice(1, -1))) return ['<'];
  return [match(literal, state) || match(/[^\n!&*<[\\\]_`~|](?:(?!https?:|mailto:|www\.)[^\n!&*<[\\\]_`~|:/@＠﹫$])*/iy, state)];
}

/** @type {(state: StateInline, silent: boolean) => boolean} */
function text(state, silent) {
  const [written, shown = written] = textAt(state);
  if (!silent) state.pending += shown;
  state.pos += written.length;
  return written !== '';
}

/** @type {(state: StateInline, silent: boolean) => boolean} */
function dollar(state, silent) {
  if (!formulas.areOn || !state.src.startsWith('\\$', state.pos)) return false;
  if (!silent) state.push('dollar', '', 0).content = '$';
  state.pos += 2;
  return true;
}

/**
 * The server keeps the spaces and tabs after a reference to one of them (KeptSpaces).
 * @type {(state: StateInline, silent: boolean) => boolean}
 */
function reference(state, silent) {
  const written = match(/&#(?:32|9);[ \t]+(?![ \t\n]|$)|&#\d{1,5};/y, state);
  const content = written.replace(/&#(\d+);/, (_, code) => String.fromCodePoint(Number(code)));
  if (!isLiteralSign.test(content)) return false;
  if (!silent) state.push('literal', '', 0).content = content;
  state.pos += written.length;
  return true;
}

/** @type {WeakMap<StateInline, { start: number, end: number, isWikiRow: boolean }>} A line is read once, however many bars it has. */
const lines = new WeakMap();

/** @param {StateInline} state */
function lineOf(state) {
  const { src, pos } = state;
  const known = lines.get(state);
  if (known && known.start <= pos && pos < known.end) return known;
  const start = src.lastIndexOf('\n', pos) + 1;
  const [words] = src.slice(start).split('\n', 1);
  const cells = words.trim().split('||');
  const line = { start, end: start + words.length, isWikiRow: !cells[0] && !cells.at(-1) && cells.length % 2 === 0 };
  lines.set(state, line);
  return line;
}

/**
 * Whether two bars can begin or end a spoiler; null if they mean "or", or divide the cells of a wiki.
 * @param {StateInline} state
 */
function sidesOfBars(state) {
  const { start, end, isWikiRow } = lineOf(state);
  const [earlier, later] = [state.src.slice(start, state.pos), state.src.slice(state.pos + 2, end)];
  const [followsSpace, precedesSpace] = [!/\S/.test(earlier.slice(-1)), !/^\S/.test(later)];
  const isCondition = /(?<![a-z])(?:if|elseif|while) *\((?:[^)]|\([^()]*\))*$/.test(earlier.slice(-200));
  if (earlier.endsWith('|') || later[0] === '|' || (followsSpace && precedesSpace) || isWikiRow || isCondition) return null;
  return {
    opens: wordStart.test(earlier.slice(-3)) && !precedesSpace && later[0] !== "'" && !(earlier.endsWith('"') && later[0] === '"'),
    closes: !followsSpace && !word.test(later) && !/^[_^]\d/.test(later),
    followsString: earlier.endsWith("' "),
    precedesString: /^ ?'/.test(later),
  };
}

/** @type {(state: StateInline, silent: boolean) => boolean} */
function spoilerSign(state, silent) {
  // While markdown-it looks for the end of a link, it would take a tag for another link.
  const sign = silent ? '' : match(/\|\||\[\/spoiler\]|\[spoiler\]/iy, state);
  if (!sign) return false;
  const later = state.src.slice(state.pos + sign.length);
  const sides = sign === '||' ? sidesOfBars(state) : { opens: sign[1] !== '/', closes: sign[1] === '/' };
  if (!sides || (sign !== '||' && sides.opens && !/\[\/spoiler\]/i.test(later))) return false;
  Object.assign(state.push('spoiler_sign', '', 0), { content: sign, meta: sides });
  state.pos += sign.length;
  return true;
}

/** @param {StateInline} state */
function pairSpoilers(state) {
  for (const kind of '|[') {
    /** @type {Token | undefined} */
    let open;
    for (const sign of state.tokens.filter(token => token.type === 'spoiler_sign' && token.content[0] === kind)) {
      sign.type = 'text';
      if (open && sign.meta?.closes && !(open.meta?.followsString && sign.meta.precedesString)) {
        open.type = 'spoiler_open';
        sign.type = 'spoiler_close';
        open = undefined;
      } else if (!open || kind === '|') open = sign.meta?.opens ? sign : undefined;
    }
  }
}

/** @param {MarkdownIt} parser */
export function inlineSyntax(parser) {
  parser.inline.ruler.at('text', text);
  parser.inline.ruler.before('escape', 'dollar', dollar);
  parser.inline.ruler.before('entity', 'reference', reference);
  parser.inline.ruler.before('link', 'spoiler', spoilerSign);
  parser.inline.ruler2.before('fragments_join', 'spoiler', pairSpoilers);
}
