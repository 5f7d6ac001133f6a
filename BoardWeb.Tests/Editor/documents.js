// Runs in the browser for BrowserTests.Documents.cs.

import { markdown } from '/js/rich-text.min.js';

const { schema, parse, serialize } = markdown;
const file = '/f/01234567-89ab-7def-8123-456789abcdef';
const words = ['tea', 'Milk', 'größer', '花子', '「茶」', 'שלום', '😀', '3', '17.', '1)', '3*4', 'my_cup', '@ann', '@ann_b',
  ':smile:', '10:30:45',
  'https://tea.example/a_b*c', 'www.tea.example', '&amp;', '<b>', '<https://tea.example>', '[x]', '[^1]', '[a]: b', '[a](/b)', '[spoiler]',
  '[/spoiler]', '[details]', '[/details]', '</details>', '||', '**', '~~', '```', '---', '===', 'C:\\tea', ...'*_`~|[]()<>!#-+=&\\:.,\'$/'];

/** A random document. The same seed gives the same one. */
export function generate(seed) {
  let state = Math.imul(seed + 1, 2654435761);
  const below = limit => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  const oneOf = all => all[below(all.length)];
  const some = (most, make) => Array.from({ length: 1 + below(most) }, (_, i) => make(i));
  const text = () => some(3, () => oneOf(below(2) ? words : words.slice(0, 8)) + oneOf(['', ' '])).join('');
  const marks = () => (below(2) ? [] : Object.values(schema.marks))
    .filter(type => type !== schema.marks.literal && !below(3))
    .map(type => type.create({ href: oneOf(['https://link.example/a_(b)?c&copy;', '/link/a|b c']) }));
  const line = breaks => some(5, () => {
    if (breaks && !below(7)) return schema.node('hard_break');
    return below(20) ? schema.text(text(), marks()) : schema.node('image', { src: `${file}/a-40x30.png`, alt: `a${text()}` });
  });
  const paragraph = () => schema.node('paragraph', null, line(true));
  const blocks = depth => some(3, () => block(depth + 1));
  const items = depth => some(3, () => schema.node('list_item', { checked: oneOf([null, null, true, false]) },
    [below(9) ? paragraph() : schema.node('paragraph'), ...(below(3) ? [] : blocks(depth))]));
  const block = depth => oneOf([
    paragraph,
    paragraph,
    paragraph,
    () => schema.node('heading', { level: 1 + below(6) }, line(false)),
    () => schema.node('code_block', { language: oneOf(['', 'sh']) }, schema.text(some(3, text).join(oneOf(['\n', '\n\n  ', '\t'])))),
    () => schema.node('horizontal_rule'),
    () => {
      const sides = some(3, () => oneOf([null, 'center', 'right']));
      const cells = y => sides.map(align => schema.node(y ? 'table_cell' : 'table_header', { align }, below(5) ? line(false) : null));
      return schema.node('table', null, some(3, y => schema.node('table_row', null, cells(y))));
    },
    () => schema.node('blockquote', null, blocks(depth)),
    () => schema.node('bullet_list', { tight: below(3) > 0 }, items(depth)),
    () => schema.node('ordered_list', { order: oneOf([1, 1, 0, 9]) }, items(depth)),
    () => schema.node('details', { title: text() }, blocks(depth)),
    () => schema.node('spoiler_block', null, blocks(depth)),
  ].slice(0, depth > 2 ? 7 : undefined))();
  return schema.node('doc', null, blocks(0));
}

const inert = document.implementation.createHTMLDocument();

/** The elements that the editor makes of a node. */
function show(node) {
  const build = (spec, content) => {
    if (!Array.isArray(spec)) return spec === 0 ? content : [spec];
    const element = inert.createElement(spec[0]);
    for (const part of spec.slice(1)) {
      if (part.constructor !== Object) element.append(...build(part, content));
      else for (const [name, value] of Object.entries(part)) if (value !== null) element.setAttribute(name, value);
    }
    return [element];
  };
  const own = node.isText ? [node.text] : build(node.type.spec.toDOM?.(node) ?? ['div', 0], node.children.flatMap(show));
  return node.marks.reduceRight((content, mark) => build([...mark.type.spec.toDOM(mark), 0], content), own);
}

/**
 * What a reader sees: blocks, lines, and each character with its formatting. Punctuation may have left an emphasis, and pictures that
 * follow each other may be a grid.
 */
function outline(root) {
  const visit = node => {
    const around = selector => node.parentElement.closest(selector);
    if (node.nodeType === 3) {
      const link = around('a[href*=link]');
      const strict = `${around('code') ? 'c' : ''}${around(':is(span, label).spoiler') ? 'h' : ''}`
        + (link ? decodeURI(link.getAttribute('href')) : '');
      const emphases = ['strong', 'em', 'del'].filter(around).join();
      return node.data.replaceAll('\u2060', '').replace(/\s/g, ' ').replace(/\S/gu, sign => {
        const look = strict + (/\p{P}/u.test(sign) ? '' : emphases);
        return look ? `${sign}‹${look}›` : sign;
      });
    }
    const [tag, inner] = [node.localName, [...node.childNodes].map(visit).join('')];
    if (tag === 'br') return '↵';
    if (tag === 'img') return `▣${node.getAttribute('src')}▣`;
    if (tag === 'p') return `¶${inner}¶`;
    if (tag === 'pre') return `⟦pre ${encodeURI(node.textContent.replace(/\n+$/, ''))}⟧`;
    if (tag === 'summary' && node.parentElement.matches('.spoiler')) return '';
    if (!node.matches('h3, h4, h5, h6, blockquote, hr, ul, ol, li, table, tr, th, td, details, summary')) return inner;
    const checked = node.matches('.task') ? (node.dataset.checked ?? node.querySelector('input').checked) : '';
    return `⟦${tag}.${node.className}${checked}${node.getAttribute('start') ?? ''}⟫${inner}⟧`;
  };
  return [...root.childNodes].map(visit).join('').replace(/ +/g, ' ').replace(/ ?↵ ?/g, '↵').replace(/[ ↵¶]*¶[ ↵¶]*/g, '¶')
    .replace(/[ ↵¶]*([⟦⟫⟧]|^|$)[ ↵¶]*/g, '$1').replace(/▣[ ↵¶]+▣/g, '▣▣');
}

export const outlineOfDocument = doc => outline(show(doc)[0]);

export const outlineOfHtml = html => outline(Object.assign(inert.createElement('div'), { innerHTML: html }));

export const written = seed => serialize(generate(seed));

/** The outlines of a generated document, of its post, and of the post opened again. */
export const outlines = (seed, html) => [outlineOfDocument(generate(seed)), outlineOfHtml(html), outlineOfDocument(parse(written(seed)))];

/** The outlines of a stored text in the editor and as a post. */
export const outlinesOfText = (text, html) => [outlineOfDocument(parse(text)), outlineOfHtml(html)];

/** Opens a text, replaces the first place with these characters, and saves it. */
export function replaced(text, old, replacement) {
  const doc = parse(text);
  let at;
  doc.descendants((node, pos) => {
    if (node.text?.includes(old)) at ??= pos + node.text.indexOf(old);
  });
  return saveWith(doc, at, old, replacement);
}

function saveWith(doc, at, old, replacement) {
  const slice = schema.node('paragraph', null, schema.text(replacement, doc.nodeAt(at).marks)).slice(0);
  return serialize(doc.replace(at, at + old.length, slice));
}

/** Opens a text, adds blocks before the one with this index, and saves it. */
export function inserted(text, index, blocks) {
  const doc = parse(text);
  return serialize(doc.type.create(doc.attrs, doc.children.toSpliced(index, 0, ...parse(blocks).children)));
}

/**
 * Saves a text unchanged, and with one word changed, for up to so many words. Returns the results in which something else has changed.
 * Words that also say where a link leads are skipped: the scheme of an address, and the label of a definition.
 */
export function damages(text, most) {
  const [doc, places] = [parse(text), []];
  const targets = `http https mailto ${text.match(/^[ >]*\[(?:\\.|[^\]])+\]:/gm)}`.toLowerCase().match(/\p{L}+/gu);
  doc.descendants((node, pos) => {
    for (const found of node.text?.matchAll(/[\p{L}\p{N}]+/gu) ?? [])
      if (/^\p{L}{2,}$/u.test(found[0]) && text.includes(found[0]) && !targets.includes(found[0].toLowerCase()))
        places.push([pos + found.index, found[0]]);
  });
  const results = places.filter((_, i) => i % Math.ceil(places.length / most) === 0)
    .map(([at, word]) => [saveWith(doc, at, word, 'Quagga'), word])
    .filter(([saved, word]) => saved === text || saved.replace('Quagga', word) !== text).map(([saved]) => saved);
  return serialize(doc) === text ? results : [serialize(doc), ...results];
}

/** The quote of what a post has between ‹ and ›. */
export function quoted(html) {
  const range = new Range();
  const texts = document.createTreeWalker(Object.assign(document.createElement('div'), { className: 'prose', innerHTML: html }), 4);
  for (let text = texts.nextNode(); text; text = texts.nextNode()) {
    if (text.data.includes('‹')) range.setStart(text, text.data.indexOf('‹') + 1);
    if (text.data.includes('›')) range.setEnd(text, text.data.indexOf('›'));
  }
  return markdown.markdownOfRange(range);
}

/** The source of each formula that the editor shows in a text. */
export function formulasShown(text) {
  const found = [];
  parse(text, '').descendants(node => {
    if (node.attrs.language === 'math') found.push(node.textContent);
    else if (node.isTextblock) found.push(...markdown.formulasOf(node).map(([from, to]) => node.textBetween(from, to)));
  });
  return found;
}

/** A text in the editor's own spelling. */
export const respelled = text => serialize(schema.node('doc', null, parse(text, '').content));

/** The Markdown of a clipboard in the field for Markdown. */
export const markdownOf = (html, plain, before, after) => markdown.markdownsOf({ html, plain }, before, after, true)[0].markdown;

/** The state of an editor with a text, whose caret is at the sign ‸. */
function stateOf(text) {
  const { tr } = markdown.EditorState.create({ doc: parse(text).type.create(null, parse(text).content) });
  tr.doc.descendants((node, pos) => {
    if (node.text?.includes('‸')) tr.setSelection(tr.selection.constructor.near(tr.doc.resolve(pos + node.text.indexOf('‸'))));
  });
  tr.delete(tr.selection.from, tr.selection.from + 1);
  return markdown.EditorState.create({ doc: tr.doc, selection: tr.selection });
}

function savedAfter(state, { change }) {
  const { tr } = state;
  change(tr);
  return serialize(tr.doc);
}

/** Pastes a clipboard at the sign ‸ of a text, and saves it. */
export const pastedAt = (text, html, plain) => savedAfter(stateOf(text), markdown.pastesOf(stateOf(text), html, plain)[0]);

/**
 * What is stored for a pasted text: the editor's guess, the readings as text and as code, and the guess from before the editor has loaded.
 * Each also after it was opened again and written anew.
 */
export function pasted(text) {
  const state = stateOf('‸');
  const readings = markdown.pastesOf(state, '', text.replaceAll('\n', '\r\n')).filter(({ name }, i) => !i || name !== 'Markdown');
  const early = markdown.markdownsOf({ html: '', plain: text }, '', '', false)[0].markdown;
  return [...readings.map(reading => savedAfter(state, reading)), early].flatMap(stored => [stored, respelled(stored)]);
}

/** The text of a post as this browser shows it. */
export function shown(html) {
  const post = document.body.appendChild(Object.assign(document.createElement('div'), { className: 'prose', innerHTML: html }));
  // biome-ignore lint/performance/useDomNodeTextContent: the styles decide which spaces readers get
  const text = [...post.children].map(block => block.innerText.slice(0, block.matches('pre') ? -1 : undefined)).join('\n\n');
  post.remove();
  return text;
}

export { markdown };
