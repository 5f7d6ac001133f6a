// Guesses which paragraphs of a plain text are code. That only chooses their font: a wrong guess changes no character.

/** @typedef {{ text: string, isCode: boolean }} Part */

/** One empty line. Further ones stay within their paragraph, where they can be shown. */
export const paragraphBreak = /(?<!\n)\n\n(?!\n)/;

const sentence = /^\p{Lu}\p{Ll}* .* .*[.?!:]$|(?:(?<!\S)[\p{L}'’]+[,.;:!?]? ){5}|[。、，]/u;
const item = /^(?:[-*+•–>]+|\d+[.)])\s/;
const comment = /^(?:#|\/\/|\/?\* )/;
const signsOfCode = [
  /^(?:[$❯]|>>>) [a-z./~]|^<[/!?]?[a-z]|\d\d:\d\d:\d\d|\w(?:Error|Exception):/, // a prompt, a tag, a log
  /[{}[(\\]$|[\])"]\s?;$|^[\])}]/, // brackets at the ends of a line
  /\w\((?![a-z]{1,3}\))|\S=\S| [-+:=!]?= |\w::|&&|\$[({]/, // calls and operators
  /\s--?[a-z]|(?:^|[\s"])[.~]*\/\w+\//i, // options and paths
  /[^\s.!?:] {3,}\S|\S\t+\S/, // columns
];

/**
 * 1 for code, -1 for prose, and 0 if the line can be both.
 * @type {(line: string, at: number, lines: string[]) => number}
 */
function voteOf(line, at, lines) {
  const words = line.trim().replace(/(?:https?:\/\/|www\.)\S+|`[^`]+`/g, 'word').replace(/ (?:--|#|\/\/) .*/, '');
  if (comment.test(words)) return 0;
  if (sentence.test(words)) return /\);$|\{$/.test(words) ? 1 : -1;
  if (item.test(words) && !words.startsWith('>>> ')) return 0;
  const isNested = /^\s+[^\s\p{Lu}]/u.test(line) && /^\s*[^\s\p{Lu}].*:\s*$/u.test(lines[at - 1] ?? '');
  if (isNested || signsOfCode.some(sign => sign.test(words))) return 1;
  return /^\p{Lu}\p{Ll}+(?:[ ,]|$)/u.test(line) ? -1 : 0;
}

/**
 * Divides a text into code and prose. A paragraph that can be both is code if it continues code, or if the text has no prose.
 * @param {string} text Its lines end with \n.
 * @returns {Part[]} One empty line is between them.
 */
export function divide(text) {
  const paragraphs = text.split(paragraphBreak);
  const votes = paragraphs.map(paragraph => Math.sign(paragraph.split('\n').map(voteOf).reduce((sum, vote) => sum + vote)));
  const isProgram = votes.includes(1) && !votes.includes(-1);
  /** @type {Part[]} */
  const parts = [];
  for (const [i, paragraph] of paragraphs.entries()) {
    const last = parts.at(-1);
    const continues = last?.isCode && (/^\s/.test(paragraph) || (!votes[i] && votes.slice(i).find(vote => vote) === 1));
    const isCode = isProgram || votes[i] > 0 || Boolean(continues);
    if (last?.isCode === isCode) last.text += `\n\n${paragraph}`;
    else parts.push({ text: paragraph, isCode });
  }
  return parts;
}
