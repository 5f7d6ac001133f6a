// What a document can contain. It allows only what Markdown can store.

import { Fragment, Schema } from 'prosemirror-model';
import { addressOf, mediumOf } from './addresses.js';

/** @import { DOMOutputSpec, Node, NodeSpec } from 'prosemirror-model' */

const oneLine = '(text | image | dollar)*';
const container = { group: 'block', content: 'block+', defining: true };
const verbatim = { group: 'block', content: 'text*', marks: '', code: true, defining: true };
const ownDirection = { dir: 'auto' };

/** @param {string | number | boolean} usual */
const attribute = usual => ({ default: usual, validate: typeof usual });

/** @type {(tag: string) => NodeSpec} */
const cell = tag => ({
  content: oneLine,
  isolating: true,
  attrs: { align: { default: null } },
  parseDOM: [{ tag, getAttrs: dom => ({ align: ['center', 'right'].find(side => dom.classList.contains(side)) ?? null }) }],
  toDOM: node => [tag, { class: node.attrs.align }, 0],
});

/** @type {(node: Node) => DOMOutputSpec} */
function showImage({ attrs: { src, alt } }) {
  const [medium, data] = [mediumOf(src), { 'data-image': src, 'data-alt': alt }];
  if (!medium) return ['a', { class: 'remote', href: addressOf(src), ...data }, alt || (addressOf(src) ?? '')];
  if (medium.tag === 'img') return ['img', { src, alt, width: medium.width, height: medium.height, ...data }];
  return ['span', { class: 'player', ...data }, [medium.tag, { src, controls: '', preload: 'none' }], ['span', alt]];
}

export const schema = new Schema({
  nodes: {
    // The source is the Markdown that was opened.
    doc: { content: 'block+', attrs: { source: attribute('') } },
    paragraph: { group: 'block', content: 'inline*', parseDOM: [{ tag: 'p' }], toDOM: () => ['p', 0] },
    heading: {
      group: 'block',
      content: oneLine,
      defining: true,
      attrs: { level: attribute(1) },
      parseDOM: [{
        tag: 'h1, h2, h3, h4, h5, h6',
        getAttrs: dom => ({ level: Number(/^[1-6]$/.exec(dom.dataset.level ?? '')?.[0] ?? dom.tagName[1]) }),
      }],
      // The first two levels belong to the page.
      toDOM: ({ attrs: { level } }) =>
        [`h${Math.min(6, level + 2)}`, { 'aria-level': Math.max(2, level), 'data-level': level, ...ownDirection }, 0],
    },
    blockquote: { ...container, parseDOM: [{ tag: 'blockquote' }], toDOM: () => ['blockquote', ownDirection, 0] },
    code_block: {
      ...verbatim,
      attrs: { language: attribute('') },
      parseDOM: [{ tag: 'pre:not([data-source])', preserveWhitespace: 'full', getAttrs: dom => ({ language: dom.dataset.language }) }],
      toDOM: node => ['pre', { 'data-language': node.attrs.language || null }, ['code', 0]],
    },
    // Markdown that the editor cannot show.
    source: {
      ...verbatim,
      parseDOM: [{ tag: 'pre[data-source]', preserveWhitespace: 'full' }],
      toDOM: () => ['pre', { class: 'source', 'data-source': '' }, ['code', 0]],
    },
    horizontal_rule: { group: 'block', parseDOM: [{ tag: 'hr' }], toDOM: () => ['hr'] },
    bullet_list: {
      group: 'block',
      content: 'list_item+',
      attrs: { sign: attribute('-'), tight: attribute(true) },
      parseDOM: [{ tag: 'ul' }],
      toDOM: () => ['ul', ownDirection, 0],
    },
    ordered_list: {
      group: 'block',
      content: 'list_item+',
      // If it repeats, all its items have the number 1 in Markdown.
      attrs: { order: attribute(1), sign: attribute('.'), tight: attribute(true), repeats: attribute(false) },
      parseDOM: [{ tag: 'ol', getAttrs: dom => ({ order: Number(/^\d{1,8}$/.exec(dom.getAttribute('start') ?? '')?.[0] ?? 1) }) }],
      toDOM: ({ attrs: { order } }) => ['ol', { start: order === 1 ? null : order, ...ownDirection }, 0],
    },
    list_item: {
      content: 'paragraph block*',
      defining: true,
      attrs: { checked: { default: null, validate: 'boolean|null' } },
      parseDOM: [{ tag: 'li', getAttrs: ({ dataset: { checked } }) => ({ checked: checked ? checked === 'true' : null }) }],
      toDOM: ({ attrs: { checked } }) => ['li', checked === null ? {} : { class: 'task', 'data-checked': checked }, 0],
    },
    details: {
      ...container,
      attrs: { title: attribute(''), open: attribute(false) },
      parseDOM: [
        {
          tag: 'details:not(.spoiler)',
          getAttrs: dom => ({ title: dom.querySelector(':scope > summary')?.textContent?.trim(), open: 'open' in dom.dataset }),
        },
        { tag: 'details > summary', ignore: true },
      ],
      toDOM: ({ attrs: { title, open } }) =>
        ['details', { class: 'section', open: '', 'data-open': open ? '' : null }, ['summary', title], ['div', 0]],
    },
    spoiler_block: {
      ...container,
      parseDOM: [{ tag: 'details.spoiler' }],
      toDOM: () => ['details', { class: 'spoiler', open: '' }, ['summary'], ['div', 0]],
    },
    table: {
      group: 'block',
      content: 'table_row+',
      allowGapCursor: false,
      isolating: true,
      parseDOM: [{ tag: 'table' }],
      toDOM: () => ['table', ownDirection, ['tbody', 0]],
    },
    table_row: { content: '(table_cell | table_header)*', allowGapCursor: false, parseDOM: [{ tag: 'tr' }], toDOM: () => ['tr', 0] },
    table_cell: cell('td'),
    table_header: cell('th'),
    text: { group: 'inline' },
    image: {
      group: 'inline',
      inline: true,
      draggable: true,
      attrs: { src: { validate: 'string' }, alt: attribute('') },
      parseDOM: [
        { tag: '[data-image]', priority: 60, getAttrs: ({ dataset }) => ({ src: dataset.image, alt: dataset.alt }) },
        { tag: 'img[src^=http]', getAttrs: dom => ({ src: dom.getAttribute('src'), alt: dom.getAttribute('alt') ?? '' }) },
      ],
      toDOM: showImage,
    },
    // A dollar sign with a backslash, which begins and ends no formula.
    dollar: {
      group: 'inline',
      inline: true,
      selectable: false,
      leafText: () => '$',
      parseDOM: [{ tag: 'span.escaped-dollar' }],
      toDOM: () => ['span', { class: 'escaped-dollar' }, '$'],
    },
    hard_break: {
      group: 'inline',
      inline: true,
      selectable: false,
      linebreakReplacement: true,
      leafText: () => '\n',
      parseDOM: [{ tag: 'br' }],
      toDOM: () => ['br'],
    },
  },
  marks: {
    spoiler: { parseDOM: [{ tag: 'span.spoiler' }], toDOM: () => ['span', { class: 'spoiler' }] },
    link: {
      inclusive: false,
      // An address in angle brackets gets no card.
      attrs: { href: { validate: 'string' }, title: { default: null, validate: 'string|null' }, angled: attribute(false) },
      parseDOM: [{
        tag: 'a[href]',
        getAttrs: dom => {
          const href = dom.getAttribute('href') ?? '';
          return addressOf(href) ? { href, title: dom.dataset.title, angled: 'angled' in dom.dataset } : false;
        },
      }],
      toDOM: ({ attrs: { href, title, angled } }) =>
        ['a', { href: addressOf(href), 'data-title': title, 'data-angled': angled ? '' : null }],
    },
    strike: { parseDOM: [{ tag: 'del, s' }], toDOM: () => ['del'] },
    strong: { parseDOM: [{ tag: 'strong, b' }], toDOM: () => ['strong'] },
    em: { parseDOM: [{ tag: 'em, i' }], toDOM: () => ['em'] },
    code: { code: true, parseDOM: [{ tag: 'code' }], toDOM: () => ['code'] },
    // Pasted characters that Markdown would drop, such as an indentation. They are stored as references: &#32;
    literal: {
      inclusive: false,
      parseDOM: [{ tag: 'span.as-typed:not(:empty)', getContent: (dom, all) => Fragment.from(all.text(dom.textContent || ' ')) }],
      toDOM: () => ['span', { class: 'as-typed' }],
    },
  },
});
