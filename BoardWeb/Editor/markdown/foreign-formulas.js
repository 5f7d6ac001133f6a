// Finds the formulas, powers and indexes in pasted HTML. As bare text, ½ would become 12, and 10³ would become 103.

import { formulaAt } from './formulas.js';

/** What KaTeX, MathJax, Wikipedia and others put around the several forms of one formula. */
const holders = '.katex, mjx-container, .MathJax, .mwe-math-element, [data-math], math';

/** @type {Record<string, string>} */
const accents = {
  '^': 'hat', 'ˆ': 'hat', '~': 'tilde', '˜': 'tilde', '¯': 'bar', 'ˉ': 'bar', '‾': 'overline', '\u20d7': 'vec', '˙': 'dot',
};

/** @type {Record<string, string>} */
const fonts = { bold: 'mathbf', 'double-struck': 'mathbb', script: 'mathcal', fraktur: 'mathfrak' };

/** @param {Element} token A name, number, operator or text of MathML. */
function texOfToken(token) {
  const text = token.textContent.replace(/[\u200b\u2061-\u2064]/g, '').replace(/\s/g, ' ')
    .replace(/[\\{}$%&#_]/g, sign => (sign === '\\' ? '\\backslash ' : `\\${sign}`));
  const font = fonts[token.getAttribute('mathvariant') ?? ''];
  if (token.localName === 'mtext') return `\\text{${text}}`;
  if (font) return `\\${font}{${text}}`;
  return /^[a-z]{2,}$/i.test(text) ? `\\operatorname{${text}}` : text.replace(/^−$/, '-');
}

/**
 * Browsers leave the source of a formula out of the clipboard, because it is not shown.
 * @param {Element} element MathML.
 * @returns {string}
 */
function texOf(element) {
  const parts = [...element.children].map(texOf);
  const [first = '', second = '', third = ''] = parts;
  const base = /^(?:.|[\d.]+|\\\w+\{\w+\})$/u.test(first) ? first : `{${first}}`;
  switch (element.localName) {
    case 'mfrac':
      return /^0\D*$/.test(element.getAttribute('linethickness') ?? '') ? `{${first} \\atop ${second}}` : `\\frac{${first}}{${second}}`;
    case 'msqrt':
      return `\\sqrt{${parts.join('')}}`;
    case 'mroot':
      return `\\sqrt[${second}]{${first}}`;
    case 'msup':
      return `${base}^{${second}}`;
    case 'mover':
      return accents[second] ? `\\${accents[second]}{${first}}` : `\\overset{${second}}{${first}}`;
    case 'msub':
    case 'munder':
      return `${base}_{${second}}`;
    case 'msubsup':
    case 'munderover':
      return `${base}_{${second}}^{${third}}`;
    case 'mtable':
      return `\\begin{matrix}${parts.join(' \\\\ ')}\\end{matrix}`;
    case 'mtr':
      return parts.join(' & ');
    case 'mspace':
      return '\\,';
    case 'semantics':
      return first;
    case 'mphantom':
      return '';
    default:
      return parts.length ? parts.join('') : texOfToken(element);
  }
}

/**
 * Without its MathML, a formula of KaTeX has only the boxes that it is drawn with. A stack of them begins at its bottom.
 * @param {Element} box
 * @returns {string}
 */
function texOfBoxes(box) {
  const stack = box.matches('.mfrac, .msupsub, .sqrt') ? box.querySelector('.vlist') : null;
  const parts = [...(stack ?? box).children].map(texOfBoxes);
  const [lower, upper] = [parts[0], parts.at(-1)];
  if (!stack) return parts.length ? parts.join('') : texOfToken(box);
  if (box.matches('.mfrac')) return `\\frac{${upper}}{${lower}}`;
  if (box.matches('.sqrt')) return `\\sqrt{${lower}}`;
  return parts.length > 1 ? `_{${lower}}^{${upper}}` : `${box.firstElementChild?.matches('.vlist-t2') ? '_' : '^'}{${lower}}`;
}

/**
 * The source of a formula; empty if it has none.
 * @param {Element} holder
 */
function sourceOf(holder) {
  const math = holder.closest('math') ?? holder.querySelector('math');
  const picture = holder.querySelector('img')?.alt;
  const given = holder.getAttribute('data-math') || holder.querySelector('annotation[encoding$=tex]')?.textContent;
  const drawn = holder.matches('.katex') ? texOfBoxes(holder) : '';
  return (given || math?.getAttribute('alttext') || picture || (math ? texOf(math) : drawn)).replace(/\s+/g, ' ').trim();
}

/**
 * Replaces each formula by its source, as this board writes it. True if there were any.
 * @param {HTMLElement} body
 */
export function reduceFormulas(body) {
  const before = body.textContent;
  /** @type {(formula: Element, tex: string, isBlock: boolean) => void} */
  const replaceByCode = (formula, tex, isBlock) => {
    const code = Object.assign(body.ownerDocument.createElement(isBlock ? 'pre' : 'code'), { textContent: tex });
    code.className = 'language-math';
    formula.replaceWith(...(isBlock ? [code] : ['$', code, '$']));
  };
  const own = body.querySelectorAll('.formula[data-formula], code.math');
  for (const formula of own) {
    const source = formula.getAttribute('data-formula') ?? formula.textContent;
    const block = formula.closest('div.formula, pre');
    if (block) replaceByCode(block, source.trim().replace(/^\$\$(.*)\$\$$/s, '$1').trim(), true);
    else if (source[1] === '`') replaceByCode(formula, source.slice(2, -2), false);
    else formula.replaceWith(source);
  }
  for (const holder of body.querySelectorAll(holders)) {
    const tex = body.contains(holder) && sourceOf(holder);
    if (!tex) continue;
    const isDisplayed = holder.matches('[display=block], :has(math[display=block]), .katex-display > *, div[data-math]');
    const isBlock = isDisplayed && !holder.closest('td, th');
    if (!isBlock && formulaAt(`$${tex}$`, 0)) holder.replaceWith(`$${tex}$`);
    else replaceByCode(holder, tex, isBlock);
  }
  return own.length > 0 || body.textContent !== before;
}

/**
 * Writes a power or an index with small digits, or else as in 10^(2.5). Words, endings as in 1st, and references as [1] stay.
 * @param {Element} element
 * @param {boolean} isRaised
 */
export function writeSmall(element, isRaised) {
  const [text, digits] = [element.textContent.trim(), isRaised ? '⁰¹²³⁴⁵⁶⁷⁸⁹⁻⁺' : '₀₁₂₃₄₅₆₇₈₉₋₊'];
  const sign = isRaised ? '^' : '_';
  if (/^[-−–+\d]+$/.test(text)) {
    const texts = element.ownerDocument.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    for (let each = texts.nextNode(); each; each = texts.nextNode())
      each.textContent = `${each.textContent}`.replace(/\S/g, digit => digits[Number(digit)] ?? digits[digit === '+' ? 11 : 10]);
  } else if (/^[a-z\p{sc=Greek}]$/iu.test(text)) element.prepend(sign);
  else if (/\d|\p{L}[-−+/]|[-−]\p{L}/u.test(text) && !/^\[|\p{L}{3}/u.test(text)) {
    element.prepend(`${sign}(`);
    element.append(')');
  }
}
