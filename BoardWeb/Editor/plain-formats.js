// What the tools and the Enter key do to plain Markdown.

/** @import { Host } from './main.js' */

/** The parts of a line: spaces and the signs of quotes, lists and headings; its words; spaces. */
export const lineParts = /^((?:\s|>|(?:[-+*]|\d+[.)]|#+)\s)*)(.*?)(\s*)$/;

/**
 * Markdown shows the stars of an emphasis that begins or ends with a space, with punctuation beside a letter, or in another paragraph.
 * @param {string} words One line without spaces around it.
 * @param {string} mark
 * @param {string} before The text before the words.
 * @param {string} after The text after the words.
 */
function emphasized(words, mark, before, after) {
  const start = (/[\p{L}\p{N}]$/u.test(before) && /^[\p{P}\p{S}\s]+/u.exec(words)?.[0].length) || 0;
  const end = words.length - ((/^[\p{L}\p{N}]/u.test(after) && /[\p{P}\p{S}\s]+$/u.exec(words)?.[0].length) || 0);
  return start < end ? words.slice(0, start) + mark + words.slice(start, end) + mark + words.slice(end) : words;
}

/**
 * @param {Host} host
 * @returns {Record<string, (value: string) => void>} By the name of the tool.
 */
export function formats({ text, insert }) {
  // The selection without the spaces around it, which a double click includes on Windows.
  function chosen() {
    const all = text.value.slice(text.selectionStart, text.selectionEnd);
    const from = text.selectionEnd - all.trimStart().length;
    const words = all.trim();
    return { from, words, before: text.value.slice(0, from), after: text.value.slice(from + words.length) };
  }

  /** @type {(open: string, close: string, part?: ReturnType<typeof chosen>) => void} */
  const around = (open, close, { from, words } = chosen()) => {
    insert(text, open + words + close, from, from + words.length);
    text.setSelectionRange(from + open.length, from + open.length + words.length);
  };

  /**
   * At the end of formatted words, the second use of a tool leads out of them. Spaces go outside too.
   * @param {string} open
   * @param {string} close
   */
  function leave(open, close = open) {
    const { from, words, before, after } = chosen();
    const line = before.slice(before.lastIndexOf('\n') + 1);
    const isOpen = open === close ? line.replace(/^[ >]*\* /, '').split(open).length % 2 === 0 : line.includes(open);
    if (words || !isOpen || !after.startsWith(close) || /(^|\s)[*~`]+$/.test(line)) return false;
    const spaces = line.slice(line.trimEnd().length);
    insert(text, close + spaces, from - spaces.length, from + close.length);
    return true;
  }

  /** @param {string} mark */
  function emphasize(mark) {
    const { from, words, before, after } = chosen();
    const [left, right] = mark === '~~' ? [/~*$/, /^~*/] : [/\**$/, /^\**/];
    const stars = Math.min(left.exec(before.slice(-3))?.[0].length ?? 0, right.exec(after)?.[0].length ?? 0);
    if (leave(mark)) return;
    if (stars === 3 || stars === mark.length) { // the second use removes it
      insert(text, words, from - mark.length, from + words.length + mark.length);
      return text.setSelectionRange(from - mark.length, from - mark.length + words.length);
    }
    const lines = words.split('\n');
    const value = lines.map((line, i) => {
      const beginsLine = i > 0 || /(^|\n)[ \t>]*$/.test(before);
      const [, signs = '', middle = line, spaces = ''] = (beginsLine ? lineParts : /^()(.*?)(\s*)$/).exec(line) ?? [];
      return signs + emphasized(middle, mark, i > 0 || signs ? '' : before, i < lines.length - 1 ? '' : after) + spaces;
    }).join('\n');
    if (!words || value === mark + words + mark) return around(mark, mark);
    insert(text, value, from, from + words.length);
    text.setSelectionRange(from, from + value.length);
  }

  function code(isBlock = false) {
    const selected = chosen();
    const { words, before, after } = selected;
    const ticks = '`'.repeat(Math.max(0, ...(words.match(/`+/g) ?? []).map(run => run.length)) + 1);
    if (!isBlock && !words.includes('\n')) return ticks.length > 1 ? around(`${ticks} `, ` ${ticks}`) : around(ticks, ticks);
    // A fence needs a line of its own, and the first line of the code keeps its indentation.
    const indent = /(?:^|\n)([ \t]*)$/.exec(before)?.[1];
    const fence = ticks.padEnd(3, '`');
    const whole = { ...selected, from: selected.from - (indent?.length ?? 0), words: (indent ?? '') + words };
    around(`${indent === undefined ? '\n' : ''}${fence}\n`, `\n${fence}${/^[ \t]*(\n|$)/.test(after) ? '' : '\n'}`, whole);
  }

  // Around several lines, each tag needs a line of its own.
  function spoiler() {
    const { words, before, after } = chosen();
    if (!words.includes('\n')) return around('[spoiler]', '[/spoiler]');
    around(`${/(^|\n)[ \t]*$/.test(before) ? '' : '\n'}[spoiler]\n`, `\n[/spoiler]${/^[ \t]*(\n|$)/.test(after) ? '' : '\n'}`);
  }

  /** @param {string} mark */
  function lines(mark) {
    const from = text.value.slice(0, text.selectionStart).lastIndexOf('\n') + 1;
    insert(text, text.value.slice(from, text.selectionEnd).replace(/^|(?<=\n)(?!$)/g, mark), from);
  }

  /** @param {string} mark Replaces the sign of a heading. */
  function heading(mark) {
    const from = text.value.slice(0, text.selectionStart).lastIndexOf('\n') + 1;
    const line = text.value.slice(from, text.selectionEnd);
    if (line || mark) insert(text, line.replace(/^(#+ )?/, mark), from);
  }

  /** @param {string} address */
  function link(address) {
    const { from, words } = chosen();
    const target = address.replace(/[()]/g, '\\$&');
    if (address) insert(text, `[${(words || address).replace(/(?<!\\)[[\]]/g, '\\$&')}](${target})`, from, from + words.length);
  }

  return {
    Bold: () => emphasize('**'),
    Italic: () => emphasize('*'),
    Strike: () => emphasize('~~'),
    Code: () => leave('`') || code(),
    CodeBlock: () => code(true),
    Paragraph: () => heading(''),
    Heading: () => heading('# '),
    Subheading: () => heading('## '),
    Quote: () => lines('> '),
    List: () => lines('- '),
    Numbers: () => lines('1. '),
    Tasks: () => lines('- [ ] '),
    Link: link,
    Spoiler: () => leave('[spoiler]', '[/spoiler]') || spoiler(),
    Details: title => around(`\n\n[details="${title}"]\n`, '\n[/details]\n\n'),
    Table: () => around('\n\n| ', ' |  |\n| --- | --- |\n|  |  |\n\n'),
    Rule: () => insert(text, '\n\n---\n\n', text.selectionEnd),
    Emoji: emoji => insert(text, emoji),
    Insert: markdown => insert(text, markdown),
  };
}

/**
 * Enter begins the next item of a list. In an empty item, it ends the list.
 * @param {Host} host
 */
export function continueLists({ text, insert }) {
  let continued = '';
  // An author who types a sign or a date of their own does not want the one that Enter has added.
  text.addEventListener('beforeinput', event => {
    const before = event.data === ' ' && event.cancelable ? text.value.slice(0, text.selectionStart) : '';
    const [, added, own] = /\n[ \t>]*(\d+[.)] +)(\d+[.)])$/.exec(before) ?? /\n[ \t>]*(- +)(-)$/.exec(before) ?? [];
    if (!own || before !== continued + own) return;
    event.preventDefault();
    insert(text, `${own} `, before.length - added.length - own.length);
  });
  text.addEventListener('keydown', event => {
    const isPlain = !(event.shiftKey || event.ctrlKey || event.metaKey || event.altKey || event.isComposing || event.defaultPrevented);
    if (event.key !== 'Enter' || !isPlain) return;
    const before = text.value.slice(0, text.selectionStart);
    const line = before.slice(before.lastIndexOf('\n') + 1);
    const [, indent, sign, box, words] = /^([ \t>]*)([-+*] +|\d{1,3}[.)] +)(\[[ xX]\] )?(.*)$/.exec(line) ?? [];
    const isCode = (before.match(/^[ >]*(```|~~~)/gm)?.length ?? 0) % 2 === 1;
    if (!sign || isCode || /^([-*] *){3,}$/.test(line)) return;
    event.preventDefault();
    if (words.trim() || !/^\s*$/.test(text.value.slice(text.selectionStart).split('\n')[0]))
      insert(text, `\n${indent}${sign.replace(/\d+/, number => `${Number(number) + 1}`)}${box ? '[ ] ' : ''}`);
    else insert(text, '\n', before.length - line.length);
    continued = text.value.slice(0, text.selectionStart);
  });
}
