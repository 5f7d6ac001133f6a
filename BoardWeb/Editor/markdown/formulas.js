// Says what a formula is. The server has the same rules in Forum/Posts/Formulas.cs. In a document, a formula is text with its dollar signs.

import { bareAddressesIn } from './addresses.js';

/** @import { Node } from 'prosemirror-model' */

/** Whether the text of this page can have formulas. It must be set before a text is read. */
export const formulas = { areOn: false };

const inLine = new RegExp('(?<![A-Za-z\\d$`])(?:\\$`[^`\\n]+`\\$|\\$\\$(?<displayed>(?:\\\\[^`]|[^\\\\$`]|\\$(?!\\$))+)\\$\\$(?![$`])'
  + '|\\$(?<single>(?:\\\\[^`\\n]|[^\\\\$`\\n])+)\\$(?![$`]))', 'y');
const inLines = /\$\$(?:(?!\$\$)[^`\n])*(?:\n(?:(?!\$\$)[^`\n])*)+\$\$(?=[ \t]*(?:\n|$))/y;
const beginsVariable = /^(?:_?[A-Za-z\d]|[{(]|\.\d)/;
const onlyTex = /^\\[A-Za-z]|\^[*{\\]|[_\\]\{/;
const markup = /:\/\/|\]\(\/|\[\/?spoiler\]|[[<]\/details[\]>]/i;
const command = /\\[A-Za-z{]/;
const words = new RegExp([
  /^(?:[#@?!%&),;:"'/]|\.(?!\d))/u,
  /^[\d.,]+(?:\*+|_+|~~|\|\|)[\s,.;:]/u,
  /^\d[^\\^_=+<>]*(?:(?:\p{L}{2}|\/\p{L})[,.:]?|;) \d[\d.,]*$/u,
  /[\u3000-\u9fff\uac00-\ud7af\uff00-\uffef]/u,
  /^(?!\s*\p{L}(?!\p{L}))(?:[^\\^_=+<>-]|_(?=\p{L}{2})|-(?! ))*?\s[("'*_~[|]*\p{L}{2,}(?!\p{L}| *[-=+^(<>/]|_[^\s_])/u,
].map(pattern => pattern.source).join('|'), 'u');
const amounts = /^\d[\d.,]*(?:, \d[\d.,]*)+$/;
const nextIsPrice = /^[^$\n]{0,80}\d ?\$(?![^\s.,;:!?)])/;
const beforeVariable = /(?:[^\\][/:;="~–&]|[^\\^_]-|\s')$/;

/** @param {string} tex */
const isBalanced = tex => tex.split(/[([{]/).length === tex.split(/[)\]}]/).length;

/** @param {string} tex */
const isProse = tex => !tex.trim() || markup.test(tex) || (!command.test(tex) && (words.test(tex) || !isBalanced(tex)));

/** @param {string} tex */
function fitsSingleDollars(tex) {
  if (tex === tex.trim()) return !beforeVariable.test(tex);
  return /^\s.*[\\^_].*\s$/.test(tex) && !words.test(tex) && !words.test(tex.trim());
}

/**
 * The formula within a line that begins at a place; empty if there is none.
 * @type {(text: string, at: number) => string}
 */
export function formulaAt(text, at) {
  inLine.lastIndex = at;
  const found = formulas.areOn ? inLine.exec(text) : null;
  const { displayed, single } = found?.groups ?? {};
  const tex = displayed ?? single;
  if (!found || !tex) return found?.[0] ?? '';
  if (isProse(tex) || (beginsVariable.test(text.slice(inLine.lastIndex, inLine.lastIndex + 2)) && !onlyTex.test(tex))) return '';
  // $5-$10, 5$ or 8$
  if (amounts.test(tex) && (/\d[-–/]/.test(text.substring(at - 2, at)) || nextIsPrice.test(text.slice(inLine.lastIndex)))) return '';
  return (displayed ? !tex.includes('\n') || /[\\^_=]/.test(tex) : fitsSingleDollars(tex)) ? found[0] : '';
}

/**
 * The lines of the formula that begins with $$ at a place, and ends in a later line; null if there is none.
 * @type {(text: string, at: number) => string[] | null}
 */
export function formulaLinesAt(text, at) {
  inLines.lastIndex = at;
  const [first, ...rest] = (formulas.areOn && inLines.exec(text)?.[0].split('\n')) || [];
  if (!first) return null;
  const margin = text.slice(text.lastIndexOf('\n', at) + 1, at).replace(/[^>\t]/g, ' ');
  if (!rest.every(line => line.startsWith(margin) || line.trimEnd() === margin.trimEnd())) return null;
  const lines = [first, ...rest.map(line => line.slice(margin.length))];
  const tex = lines.join('\n').slice(2, -2);
  if (lines.some(line => !line.trim()) && !command.test(tex)) return null;
  return (first.trimEnd() === '$$' ? markup.test(tex) : isProse(tex)) ? null : lines;
}

/**
 * The beginnings and ends of the formulas in the text of a document.
 * @param {string} text
 */
export function formulasIn(text) {
  /** @type {[number, number][]} */
  const found = [];
  if (!formulas.areOn || !text.includes('$')) return found;
  const addresses = [...bareAddressesIn(text)];
  for (const { index } of text.matchAll(/(?<!\\)\$(?!`)/g)) {
    const isTaken = [...addresses, ...found.slice(-1)].some(([from, to]) => from <= index && index < to);
    const length = isTaken ? 0 : formulaAt(text, index).length;
    if (length) found.push([index, index + length]);
  }
  return found;
}

/**
 * The same for a paragraph, heading or cell. Code between dollar signs is a formula too.
 * @param {Node} block
 */
export function formulasOf(block) {
  /** @type {[number, number][]} */
  const found = [];
  if (!formulas.areOn || block.type.spec.code) return found;
  block.forEach((node, at, i) => {
    const [text, before, after] = [node, block.maybeChild(i - 1), block.maybeChild(i + 1)].map(each => each?.text ?? '');
    const isCode = node.marks.some(mark => mark.type.spec.code);
    if (!isCode) for (const [from, to] of formulasIn(text)) found.push([at + from, at + to]);
    else if (before.endsWith('$') && formulaAt(`${before}\`${text}\`${after}`, before.length - 1))
      found.push([at - 1, at + text.length + 1]);
  });
  return found;
}

/**
 * Whether a place is in a formula, or in one that is still being typed.
 * @param {string} line The text before the caret.
 * @param {number} at
 */
export function isInFormula(line, at) {
  const finished = formulasIn(line);
  if (!formulas.areOn || finished.some(([from, to]) => from <= at && at < to)) return formulas.areOn;
  const rest = line.slice(finished.at(-1)?.[1]);
  const tex = /(?<![A-Za-z\d$`\\])\$(?:\$|(?!\s)|(?= .*[\\^_]))((?:\\.|[^\\$`\ufffc])*)$/.exec(rest)?.[1];
  return tex !== undefined && at >= line.length - tex.length && !markup.test(tex) && (command.test(tex) || !words.test(tex));
}

/**
 * Whether a text becomes a part of a formula that begins before it.
 * @type {(before: string, text: string, after: string) => boolean}
 */
export const completesFormula = (before, text, after) =>
  formulasIn(before + text + after).some(([from, to]) => from < before.length && before.length + text.length <= to);
