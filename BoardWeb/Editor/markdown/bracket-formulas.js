// Gives dollar signs to the formulas that pasted Markdown has between brackets.

import { formulaAt, formulaLinesAt } from './formulas.js';
import { codeLinesIn } from './read.js';

/** Code, the addresses of links and formulas with dollar signs; or else a formula between \( and \), or between \[ and \]. */
const inBrackets = new RegExp([
  /(?<fence>`{3,}|~{3,})[\s\S]*?(?:\k<fence>|$)|(?<ticks>`+)[^\n]+?\k<ticks>|\]\((?:\\.|[^\s)])*\)|\$\$[^$]+\$\$/,
  /\\\((?<inner>(?:\\[^()\n]|[^\\`\n])+)\\\)/,
  /\\\[(?<displayed>(?:\\[^[\]]|[^\\`])+)\\\](?!(?:\\.|[^\\[\]\n])*\]\()|\\./, // not in the text of a link
].map(pattern => pattern.source).join('|'), 'g');

/**
 * Chat assistants write formulas as \(x\) and \[x\], which Markdown would damage. They get dollar signs, or else stay as they are.
 * @param {string} markdown
 */
export function withDollarSigns(markdown) {
  const isCode = codeLinesIn(markdown);
  let [result, done] = ['', 0];
  for (const { 0: written, index, groups: { inner = '', displayed = '' } = {} } of markdown.matchAll(inBrackets)) {
    // Other programs write a backslash before any bracket: \[1\].
    if (!inner.trim() && !/[\\^=\n]|[\w)}][_+] ?[\w({]/.test(displayed)) continue;
    if (isCode(markdown.slice(0, index).split('\n').length - 1)) continue;
    const end = index + written.length;
    const [before, after] = [result + markdown.slice(done, index), markdown.slice(end, end + 2)];
    const margin = before.slice(before.lastIndexOf('\n') + 1);
    const tex = (inner || displayed).trim().replace(/\s*\n\s*/g, ' ');
    // In a table, only code can contain a bar.
    const forms = [...(displayed ? [`$$${displayed}$$`, `$$${tex}$$`] : []), ...(tex.includes('|') ? [] : [`$${tex}$`]), `$\`${tex}\`$`];
    // The patterns of sed and grep have such brackets too.
    const formula = /['"]\S+$/.test(margin.slice(-100)) ? undefined
      : forms.find(form => (form.includes('\n') ? formulaLinesAt : formulaAt)(margin + form + after, margin.length));
    result = before + (formula ?? written.replace(/[\\*_[\]<>|~$&:]|(?<=^ *)[-+=#]/gm, '\\$&'));
    done = end;
  }
  return result + markdown.slice(done);
}
