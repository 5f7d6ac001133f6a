// Each program writes its own kind of HTML. This reduces it to the plain elements that the schema reads.

import { reduceFormulas, writeSmall } from './foreign-formulas.js';

/** @typedef {{ del?: boolean, strong?: boolean, em?: boolean, code?: boolean }} Look */

const blocks = 'p, div, h1, h2, h3, h4, h5, h6, ul, ol, li, blockquote, pre, hr, dl, dt, dd, table, caption, thead, tbody, tfoot, tr, '
  + 'td, th, section, article, header, footer, main, aside, nav, figure, figcaption, address, center, details, summary';
const formatted = 'a, img, strong, em, del, code, pre, hr, li, table, blockquote, h1, h2, h3, h4, h5, h6, details, .spoiler, [data-note]';
const invisible = 'script, noscript, template, title, meta, xml, svg, select, textarea, iframe, object, colgroup, [hidden], '
  + 'button:not(:is(h1, h2, h3, h4, h5, h6, dt) > [aria-expanded])';
/** The comments and tracked deletions of Word, on a computer and on the web. */
const notes = '[data-style*="mso-element:comment"], .MsoCommentReference, .msocomanchor, .msoDel, del[cite^="mailto:"], '
  + '[class*=TrackChangeTextDeletion]';
const monospace = /^[^,]*(mono(?!type)|courier|consolas|menlo|monaco|console|\bcode\b)/;

/** A joined cell can ask for a thousand columns. */
const maxSpan = 50;

/**
 * @param {string} html
 * @returns {{ body: HTMLElement, isCode: boolean, isMonospaced: boolean, isAltered: boolean, isFormatted: boolean }} Editors and terminals
 *   copy code. An altered text says something else than its plain version.
 */
export function reduceHtml(html) {
  const body = parse(html);
  // The tasks of this board are buttons for those who can tick them. Their names are no part of the text.
  for (const box of body.querySelectorAll('button.tick')) box.closest('li')?.setAttribute('data-checked', `${box.ariaChecked}`);
  for (const each of body.querySelectorAll('.task .ticker, .tick-fault, .formula-fault')) each.remove();
  const hasNotes = body.querySelector(notes) !== null;
  for (const each of body.querySelectorAll(notes)) each.remove();
  const hasFormulas = reduceFormulas(body);
  for (const each of body.querySelectorAll('*'))
    if (each.matches(invisible) || styleOf(each, 'display') === 'none') each.remove();
  reduceForms(body);
  rebuildWordLists(body);
  unwrapLayoutTables(body);
  const texts = textsIn(body).filter(text => text.data.trim());
  const isMonospaced = texts.length > 0 && texts.every(text => lookOf(text).code);
  const isCode = isMonospaced && !hasNotes && !body.querySelector('code, table, li, a[href], img, .spoiler');
  const hasSmallDigits = writeSmallDigits(body);
  keepLineBreaks(body);
  reduceLinks(body);
  reduceInlines(body, isMonospaced);
  reduceBlocks(body);
  body.querySelectorAll('table').forEach(reduceTable);
  reduceLines(body);
  const isAltered = hasNotes || hasSmallDigits || hasFormulas;
  return { body, isCode, isMonospaced, isAltered, isFormatted: isAltered || body.querySelector(formatted) !== null };
}

// --- Reading ---------------------------------------------------------------------------------------------------------------

/**
 * The result runs no scripts and loads nothing. The page's security policy refuses styles even there, so they become `data-style`.
 * @param {string} html
 */
function parse(html) {
  const sheet = new CSSStyleSheet();
  const styles = /<style\b[^>]*>([\s\S]*?)<\/style>/gi;
  sheet.replaceSync([...html.matchAll(styles)].map(style => style[1]).join('\n'));
  const source = html.replace(styles, '').replace(/<(base|link|meta)\b[^>]*>/gi, '')
    .replace(/<[a-z](?:"[^"]*"|'[^']*'|[^<>"'])*>/gi, tag => tag.replace(/(?<=[\s"'])style\s*=/gi, 'data-style='));
  // Excel can leave out the element around its rows.
  const hasLooseRows = /<t[rd]\b/i.test(source) && !/<table\b/i.test(source);
  const { body } = new DOMParser().parseFromString(hasLooseRows ? `<table>${source}</table>` : source, 'text/html');
  for (const rule of [...sheet.cssRules].reverse()) {
    if (!(rule instanceof CSSStyleRule)) continue;
    for (const each of body.querySelectorAll(rule.selectorText))
      each.setAttribute('data-style', `${rule.style.cssText};font-family:${rule.style.fontFamily};${each.getAttribute('data-style')}`);
  }
  return body;
}

/**
 * The last value of a property in the element's own style, in lower case.
 * @param {Element} element
 * @param {string} property A regular expression.
 */
function styleOf(element, property) {
  const all = element.getAttribute('data-style')?.matchAll(new RegExp(`(?:^|;)\\s*${property}\\s*:\\s*([^;\\s][^;]*)`, 'gi'));
  return [...(all ?? [])].at(-1)?.[1].trim().toLowerCase();
}

/**
 * How a text looks. The nearest element decides: Google Docs puts everything into a `b` that is not bold.
 * @param {Node} node
 * @returns {Look}
 */
function lookOf(node) {
  /** @type {Look} */
  const look = {};
  for (let each = node.parentElement; each; each = each.parentElement) {
    const [weight, slant] = [styleOf(each, 'font-weight'), styleOf(each, 'font-style')];
    const font = styleOf(each, 'font-family') ?? each.getAttribute('face')?.toLowerCase();
    if (weight || each.matches('b, strong')) look.strong ??= !weight || /bold|[6-9]00/.test(weight);
    if (slant || each.matches('i, em')) look.em ??= !slant || /italic|oblique/.test(slant);
    if (font) look.code ??= monospace.test(font);
    if (each.matches('code, kbd, samp, tt, pre')) look.code = true;
    if (each.matches('s, del, strike') || styleOf(each, 'text-decoration(?:-line)?')?.includes('line-through')) look.del = true;
    if (each.matches('h1, h2, h3, h4, h5, h6, th')) look.strong = false; // they are bold anyway
  }
  return look;
}

/** @type {(node: Node) => Text[]} */
const textsIn = node => (node instanceof Text ? [node] : [...node.childNodes].flatMap(textsIn));

/** @param {Element} element */
function unwrap(element) {
  element.replaceWith(...element.childNodes);
}

/**
 * Puts a node into a new element.
 * @param {ChildNode} node
 * @param {string} tag
 */
function wrap(node, tag) {
  const element = /** @type {Document} */ (node.ownerDocument).createElement(tag);
  node.replaceWith(element);
  element.append(node);
  return element;
}

// --- Reducing --------------------------------------------------------------------------------------------------------------

/**
 * The board shows its own files only by their path.
 * @param {string} address
 */
const pathOf = address => (address.startsWith(`${location.origin}/`) ? address.slice(location.origin.length) : address);

/**
 * Finds spoilers, tasks, footnotes, mentions and files as this board, Discourse, Discord, GitHub and Google Docs show them.
 * @param {HTMLElement} body
 */
function reduceForms(body) {
  /** @type {(selector: string) => Element[]} */
  const all = selector => [...body.querySelectorAll(selector)];
  /** @type {(link: Element | null) => string} */
  const addressIn = link => link?.getAttribute('href') ?? '';

  // Other sites give these names other meanings.
  for (const name of ['data-image', 'data-source', 'data-note', 'data-title'])
    for (const each of all(`[${name}]`)) each.removeAttribute(name);
  for (const each of all('.spoiler > input, .folded > summary, .footnote-backref, [data-footnote-backref]')) each.remove();
  all('details.folded').forEach(unwrap);
  // The title of a topic is not for every reader of the new text.
  for (const link of all('a.topic-link')) link.replaceChildren(addressIn(link));
  for (const link of all('a.mention')) link.replaceWith(link.textContent?.replace(/^@(.* .*)$/, '@"$1"') ?? '');
  for (const player of all('span.player:has(> a[download])')) {
    const medium = body.ownerDocument.createElement('img');
    medium.setAttribute('src', addressIn(player.querySelector('a')));
    medium.alt = player.textContent ?? '';
    player.replaceWith(medium, ' ');
  }
  for (const size of all('a.file-card > small')) {
    size.parentElement?.setAttribute('data-title', size.textContent ?? '');
    size.remove();
  }
  all('a:has(> img:only-child)').filter(link => pathOf(addressIn(link)).startsWith('/f/')).forEach(unwrap);
  for (const box of all('li > input[type=checkbox]:first-child, li > p:first-child > input[type=checkbox]:first-child')) {
    if (box.previousSibling?.textContent?.trim()) continue;
    box.closest('li')?.setAttribute('data-checked', String(box.hasAttribute('checked')));
    box.remove();
  }
  for (const item of all('li[aria-checked]')) {
    item.setAttribute('data-checked', item.getAttribute('aria-checked') ?? '');
    item.querySelector(':scope > img')?.remove();
  }
  for (const mark of all('sup.footnote-ref, sup:has(> [data-footnote-ref])'))
    mark.replaceWith(`[^${mark.textContent?.replace(/\W/g, '')}]`);
  for (const list of all('ol.footnotes, .footnotes > ol')) {
    for (const [i, note] of [...list.children].entries()) {
      wrap(note, 'section').dataset.note = note.getAttribute('value') ?? String(i + 1);
      unwrap(note);
    }
    unwrap(list);
  }
  for (const spoiler of all('.spoiler, .spoiled, .spoiler-blurred, [class*=spoilerContent]')) {
    if (spoiler.textContent?.trim() || spoiler.querySelector('img'))
      wrap(spoiler, spoiler.matches(blocks) || spoiler.querySelector(blocks) ? 'details' : 'span').className = 'spoiler';
    if (spoiler.matches('details, span, label, div')) unwrap(spoiler);
  }
}

/**
 * Word writes lists as paragraphs with a level, and with the bullet or number as text. On the web, it writes a flat list for each item.
 * @param {HTMLElement} body
 */
function rebuildWordLists(body) {
  for (const list of body.querySelectorAll(':is(ul, ol):has(> li[data-aria-level]):not(:has(li li))')) {
    for (const [i, item] of [...list.children].entries()) {
      const paragraph = wrap(item, 'p');
      paragraph.dataset.style = `mso-list:level${item.getAttribute('data-aria-level') ?? 1}`;
      if (list instanceof HTMLOListElement) paragraph.dataset.number = `${list.start + i}`;
      [...item.querySelectorAll(':scope > p:only-of-type'), item].forEach(unwrap);
    }
    while (list.parentElement?.matches('div')) unwrap(list.parentElement);
    unwrap(list);
  }
  /** @type {Element[]} The lists that the last item is in, the outermost first. */
  let open = [];
  for (const paragraph of body.querySelectorAll('p')) {
    const level = Number(/level(\d)/.exec(styleOf(paragraph, 'mso-list') ?? '')?.[1]);
    if (!level) continue;
    const sign = [...paragraph.querySelectorAll('span')].find(span => styleOf(span, 'mso-list') === 'ignore');
    const label = sign?.textContent?.trim() ?? '';
    const number = paragraph.dataset.number ?? /^(\d+)[.)]$/.exec(label)?.[1];
    // Markdown has no labels such as "§ 3" or "a)".
    if (!number && /\d|../u.test(label)) {
      sign?.replaceWith(`${label} `);
      continue;
    }
    const tag = number ? 'ol' : 'ul';
    sign?.remove();
    open = open[0] === paragraph.previousElementSibling ? open.slice(0, level) : [];
    if (open.length === level && !open[level - 1].matches(tag)) open.pop();
    const item = wrap(paragraph, 'li');
    if (number) item.setAttribute('value', number);
    if (open.length === level) open[level - 1].append(item);
    else {
      const list = wrap(item, tag);
      list.setAttribute('start', number ?? '');
      open.at(-1)?.lastElementChild?.append(list);
      while (open.length < level) open.push(list);
    }
  }
}

/**
 * Mails and old pages use tables to arrange their parts. A single cell of a spreadsheet is no table either.
 * @param {HTMLElement} body
 */
function unwrapLayoutTables(body) {
  for (const table of body.querySelectorAll('table')) {
    const cells = [...table.rows].flatMap(row => [...row.cells]);
    if (cells.length > 1 && table.role !== 'presentation' && !table.querySelector('table')) continue;
    for (const cell of cells) wrap(cell, 'div');
    [...cells, ...table.rows, ...table.querySelectorAll(':scope > :is(thead, tbody, tfoot)'), table].forEach(unwrap);
  }
}

/**
 * Chats and social networks show the line breaks of their texts by a style.
 * @param {HTMLElement} body
 */
function keepLineBreaks(body) {
  for (const each of body.querySelectorAll('[data-style]')) {
    if (each.closest('pre') || !/^(pre|break)/.test(styleOf(each, 'white-space(?:-collapse)?') ?? '')) continue;
    for (const text of textsIn(each)) {
      const lines = text.data.split('\n');
      text.replaceWith(...lines.flatMap((line, i) => (i ? [each.ownerDocument.createElement('br'), line] : [line])));
    }
  }
}

/**
 * Leaves only links that readers can open. Pictures of the sender's computer or mail keep an address that no link can have.
 * @param {HTMLElement} body
 */
function reduceLinks(body) {
  for (const picture of body.querySelectorAll('img')) {
    const address = picture.getAttribute('src') ?? '';
    const isEmoji = /^(?:\p{Extended_Pictographic}[^\p{L}\p{N}\s]*|\p{RI}{2}|:[\w+-]+:)$/u.test(picture.alt);
    if (isEmoji || !address) picture.replaceWith(picture.alt);
    picture.dataset.image = /^[a-z]+:/i.test(address) ? pathOf(address) : `file:${address}`;
    picture.dataset.alt = picture.alt;
  }
  for (const link of body.querySelectorAll('a')) {
    const address = link.getAttribute('href') ?? '';
    if (!/^(https?:\/\/|mailto:)/i.test(address) || !(link.textContent?.trim() || link.querySelector('img'))) unwrap(link);
    else if (link.matches('.file-card')) link.setAttribute('href', pathOf(address));
  }
  for (const box of body.querySelectorAll('input')) box.replaceWith(box.type === 'checkbox' ? `${box.checked ? '☑' : '☐'} ` : '');
}

/**
 * True if there were powers or indexes.
 * @param {HTMLElement} body
 */
function writeSmallDigits(body) {
  const before = body.textContent;
  for (const each of [...body.querySelectorAll('sup, sub, span[data-style]')].reverse()) {
    const place = each.matches('span') ? styleOf(each, 'vertical-align')?.slice(0, 3) : each.localName;
    if (place === 'sup' || place === 'sub') writeSmall(each, place === 'sup');
  }
  return body.textContent !== before;
}

/**
 * Replaces all inline elements except links by `del`, `strong`, `em` and `code`, in this order and without repetitions.
 * @param {HTMLElement} body
 * @param {boolean} isMonospaced All of the text has such a font, so the font does not mean code.
 */
function reduceInlines(body, isMonospaced) {
  for (const code of body.querySelectorAll('pre')) {
    const language = /\blang(?:uage)?-([\w+#-]+)/.exec(`${code.className} ${code.querySelector('code')?.className}`)?.[1];
    for (const end of code.querySelectorAll('br')) end.replaceWith('\n');
    for (const line of code.querySelectorAll('div')) if (!line.textContent?.endsWith('\n')) line.append('\n');
    code.replaceChildren(code.textContent?.replace(/\n$/, '') ?? '');
    code.dataset.language = language ?? '';
  }
  const looks = textsIn(body)
    .filter(text => !text.parentElement?.closest('pre') && (text.data.trim() || !text.parentElement?.matches(`body, ${blocks}`)))
    .map(text => ({ text, look: lookOf(text), isFont: !text.parentElement?.closest('code, kbd, samp, tt') }));
  body.querySelectorAll(`:not(a, img, br, span.spoiler, span.as-typed, ${blocks})`).forEach(unwrap);
  for (const { text, look, isFont } of looks) {
    for (const tag of /** @type {const} */ (['del', 'strong', 'em'])) if (look[tag]) wrap(text, tag);
    if (look.code && !(isFont && isMonospaced)) wrap(text, 'code').toggleAttribute('data-font', isFont);
  }
  for (const tag of ['del', 'strong', 'em', 'code'])
    for (const each of body.querySelectorAll(tag)) {
      const earlier = each.previousSibling;
      if (earlier?.nodeName !== each.nodeName) continue;
      each.prepend(...earlier.childNodes);
      earlier.remove();
    }
}

/** @param {HTMLElement} body */
function reduceBlocks(body) {
  // Google Docs puts an inner list beside its item.
  for (const list of body.querySelectorAll(':is(ul, ol) > :is(ul, ol)')) list.previousElementSibling?.closest('li')?.append(list);
  // An item whose number is not the next one begins another list.
  for (const item of body.querySelectorAll('ol > li[value]')) {
    const [list, number] = [/** @type {HTMLOListElement} */ (item.parentElement), Number(item.getAttribute('value'))];
    const index = [...list.children].indexOf(item);
    if (index > 0 && list.start + index !== number) {
      const earlier = /** @type {Element} */ (list.cloneNode());
      earlier.append(...[...list.children].slice(0, index));
      list.before(earlier);
    }
    if (item === list.firstElementChild) list.start = number;
  }
  for (const paragraph of body.querySelectorAll('li > p:only-of-type')) {
    const siblings = [...(paragraph.parentNode?.childNodes ?? [])].filter(node => node.nodeType !== node.COMMENT_NODE);
    if (!siblings.slice(0, siblings.indexOf(paragraph)).some(node => node.textContent?.trim())) unwrap(paragraph);
  }
  // Word processors have no blocks of code, only paragraphs in a monospaced font, or one block for each line.
  for (const code of body.querySelectorAll(':not(td, th) > :is(p, div) > code[data-font]:only-child')) {
    const paragraph = /** @type {HTMLElement} */ (code.parentElement);
    if (paragraph.textContent?.trim() === code.textContent?.trim())
      wrap(paragraph, 'pre').replaceChildren(code.textContent?.replace(/\n/g, ' ') ?? '');
  }
  for (const code of body.querySelectorAll('pre + pre')) {
    const earlier = /** @type {HTMLElement} */ (code.previousElementSibling);
    const isNeighbour = code.previousSibling === earlier || !code.previousSibling?.textContent?.trim();
    if (!isNeighbour || earlier.dataset.language) continue;
    code.prepend(`${earlier.textContent}\n`);
    earlier.remove();
  }
}

/**
 * Markdown has no joined cells, no blocks in cells, and no table without a head.
 * @param {HTMLTableElement} table
 */
function reduceTable(table) {
  const rows = [...table.rows];
  /** @type {(HTMLTableCellElement | null)[][]} */
  const grid = rows.map(() => []);
  for (const [y, row] of rows.entries()) {
    let x = 0;
    for (const cell of row.cells) {
      while (grid[y][x] !== undefined) x++;
      for (const covered of grid.slice(y, y + cell.rowSpan))
        for (let i = 0; i < Math.min(cell.colSpan, maxSpan); i++) covered[x + i] = null;
      grid[y][x] = cell;
      for (const block of cell.querySelectorAll(`br, ${blocks}`)) {
        if (block.matches('.spoiler')) wrap(block, 'span').className = 'spoiler';
        block.replaceWith(' ', ...block.childNodes, ' ');
      }
    }
  }
  const sides = Array.from({ length: Math.max(...grid.map(row => row.length)) }, (_, x) => {
    const cells = grid.slice(1).flatMap(row => (row[x]?.textContent?.trim() ? row[x] : []));
    const found = new Set(cells.map(cell => styleOf(cell, 'text-align') ?? cell.getAttribute('align')?.toLowerCase() ?? cell.className));
    return found.size === 1 ? [...found][0] : '';
  });
  for (const [y, row] of rows.entries())
    row.replaceChildren(...sides.map((side, x) => {
      const cell = table.ownerDocument.createElement(y ? 'td' : 'th');
      cell.className = side;
      cell.append(...(grid[y][x]?.childNodes ?? []));
      return cell;
    }));
  if (table.caption) table.before(wrap(table.caption, 'p'));
}

/**
 * Mail programs write a `div` for each line, and word processors indent with fixed spaces.
 * @param {HTMLElement} body
 */
function reduceLines(body) {
  /** @type {(element: Element) => boolean} */
  const isLine = element => Boolean(element.textContent?.trim()) && !element.querySelector(blocks);
  for (const line of [...body.querySelectorAll('div + div')].reverse()) {
    const above = /** @type {Element} */ (line.previousElementSibling);
    if (!isLine(line) || !isLine(above) || (line.previousSibling !== above && line.previousSibling?.textContent?.trim())) continue;
    if (above.lastChild?.nodeName !== 'BR') above.append(body.ownerDocument.createElement('br'));
    above.append(...line.childNodes);
    line.remove();
  }
  for (const end of body.querySelectorAll(':is(h1, h2, h3, h4, h5, h6) br')) end.replaceWith(' ');
  body.normalize();
  for (const end of body.querySelectorAll(':is(body, p, div) > br + br'))
    if (end.previousSibling?.nodeName === 'BR') {
      end.previousSibling.remove();
      end.replaceWith(body.ownerDocument.createElement('p'));
    }
  for (const text of textsIn(body)) text.data = text.data.replaceAll('\u00a0', ' ');
}
