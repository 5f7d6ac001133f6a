// Reads Markdown into nodes.

import MarkdownIt from 'markdown-it';
import cjkFriendly from 'markdown-it-cjk-friendly';
import { addressOf } from './addresses.js';
import { blockSyntax } from './block-syntax.js';
import { inlineSyntax, joiner } from './inline-syntax.js';
import { schema } from './schema.js';
import { areRenumbered, productsIn } from './typed-numbers.js';

/** @import { Env, Token } from 'markdown-it' */
/** @import { Attrs, Mark, Node } from 'prosemirror-model' */
/** @typedef {{ token: Token, children: Branch[] }} Branch */

/** The server shows deeper texts as they were written. */
const maxDepth = 30;

// biome-ignore lint/suspicious/noControlCharactersInRegex: the colors of terminals begin with this character
export const colors = /\x1b\[[\d;:?]*[A-Za-z]/g;
const { nodes, marks } = schema;
const parser = new MarkdownIt().use(cjkFriendly).use(inlineSyntax).use(blockSyntax).disable('strip_references');
Object.assign(parser, { normalizeLink: String, normalizeLinkText: String, validateLink: () => true });

/** @param {string} text */
const textOf = text => (text ? [schema.text(text)] : []);

/** @param {string} markdown */
export const sourceBlock = markdown => nodes.source.create(null, textOf(markdown.replace(/\r\n?/g, '\n')));

/** @param {Token} token */
function targetOf(token) {
  const address = String(token.attrGet('href') ?? token.attrGet('src'));
  if (!addressOf(address)) throw new RangeError('The board shows this link as it was written.');
  return address;
}

/** @param {Token} token */
function markOf(token) {
  if (token.type !== 'link_open') return schema.mark(token.tag === 's' ? 'strike' : token.type.replace('_open', ''));
  return marks.link.create({ href: targetOf(token), title: token.attrGet('title'), angled: token.markup === 'autolink' });
}

/** @type {(token: Token) => string} */
const wordsOf = token => token.children?.map(wordsOf).join('') ?? (token.tag === 'br' ? ' ' : token.content);

/** @type {(tokens: Token[], isTyped: boolean) => Node[]} */
function inlinesOf(tokens, isTyped) {
  const products = isTyped ? productsIn(tokens) : [];
  /** @type {{ end: string, mark: Mark }[]} */
  const open = [];
  /** @type {(token: Token, i: number) => Node[]} */
  const contentOf = (token, i) => {
    if (products.includes(token)) return textOf(token.markup);
    if (token.type === 'text') return textOf(token.content.replaceAll(joiner, '').replace(/[\r\n]/g, ' '));
    if (token.type === 'code_inline') return [schema.text(token.content, [marks.code.create()])];
    if (token.type === 'literal') return [schema.text(token.content, [marks.literal.create()])];
    if (token.type === 'image') return [nodes.image.create({ src: targetOf(token), alt: wordsOf(token) })];
    if (token.type === 'dollar') return [nodes.dollar.create()];
    if (token.tag === 'br') return [nodes.hard_break.create()];
    if (token.type === 'spoiler_open' && open.some(({ mark }) => mark.type === marks.link))
      throw new RangeError('The board covers the whole link.');
    if (token.type.endsWith('_open')) open.push({ end: token.type.replace('_open', '_close'), mark: markOf(token) });
    else if (open.pop()?.end !== token.type) throw new RangeError('The board covers more than the spoiler.');
    return token.type === 'link_open' && tokens[i + 1].type === 'link_close' ? textOf(addressOf(targetOf(token)) ?? '') : [];
  };
  return tokens.flatMap((token, i) =>
    contentOf(token, i).map(node => node.mark(open.reduce((set, { mark }) => mark.addToSet(set), node.marks))));
}

/** @type {(item: Branch, content: Node[]) => Node} */
function itemOf(item, content) {
  if (content[0]?.type !== nodes.paragraph) return nodes.list_item.create(null, [nodes.paragraph.create(), ...content]);
  const box = /^\[([ xX])\][ \t]/.exec(item.children[0].children[0].token.content);
  if (!box) return nodes.list_item.create(null, content);
  if (!content[0].textContent.startsWith(box[0].trim())) throw new RangeError('The box is also the label of a link.');
  return nodes.list_item.create({ checked: box[1] !== ' ' }, [content[0].cut(box[0].length), ...content.slice(1)]);
}

/**
 * The blocks of the items of a list, with their numbers as text.
 * @param {readonly Node[]} items
 * @param {(index: number) => string} signOf
 * @param {boolean} areLines The items share a paragraph.
 */
export function withNumbersAsText(items, signOf, areLines) {
  /** @type {Node[]} */
  const blocks = [];
  for (const [i, { children: [first, ...rest], attrs: { checked } }] of items.entries()) {
    const above = areLines && blocks.at(-1)?.type === nodes.paragraph ? blocks.pop() : null;
    const sign = schema.text(`${signOf(i)} ${{ true: '[x] ', false: '[ ] ' }[String(checked)] ?? ''}`);
    const lines = above ? [...above.children, nodes.hard_break.create()] : [];
    blocks.push(nodes.paragraph.create(null, [...lines, sign, ...first.children]), ...rest);
  }
  return blocks;
}

/**
 * @param {Branch} branch
 * @param {boolean} isTyped
 * @returns {Node[]}
 * @throws {RangeError} If the editor cannot show it.
 */
function nodesOf(branch, isTyped) {
  const { token, children } = branch;
  if (token.level > maxDepth) throw new RangeError('The text is nested too deeply.');
  const [type, content] = [token.type.replace('_open', ''), children.flatMap(child => nodesOf(child, isTyped))];
  /** @param {Attrs | null} attrs */
  const make = attrs => [schema.node(type, attrs, content.length || nodes[type].isTextblock ? content : nodes.paragraph.create())];
  switch (type) {
    case 'inline':
      return inlinesOf(token.children ?? [], isTyped);
    case 'heading':
      return make({ level: Number(token.tag[1]) });
    case 'fence':
    case 'code_block':
      return [nodes.code_block.create({ language: parser.utils.unescapeAll(token.info).trim() }, textOf(token.content.replace(/\n$/, '')))];
    case 'hr':
      return [nodes.horizontal_rule.create()];
    case 'note':
      return [sourceBlock(token.content)];
    case 'list_item':
      return [itemOf(branch, content)];
    case 'bullet_list':
    case 'ordered_list': {
      const numbers = children.map(item => item.token.info);
      const tight = children.every(item => item.children.every(block => block.token.tag !== 'p' || block.token.hidden));
      if (isTyped && numbers[0] && areRenumbered(numbers)) return withNumbersAsText(content, i => numbers[i] + token.markup, tight);
      return make({ tight, sign: token.markup, order: Number(numbers[0]), repeats: /^1(,1)+$/.test(numbers.join()) });
    }
    case 'reference_definition':
    case 'oversized_table':
      throw new RangeError('No node has this form.');
    default:
      return make(token.meta);
  }
}

/**
 * The links and pictures that name a definition.
 * @type {(branch: Branch) => { label: string, address: string, title: string }[]}
 */
const referencesIn = ({ token, children }) => [
  ...children.flatMap(referencesIn),
  ...(token.children ?? []).filter(link => link.meta?.label).map(link => ({
    label: String(link.meta?.label).toLowerCase(),
    address: String(link.attrGet('href') ?? link.attrGet('src')),
    title: link.type === 'image' ? '' : String(link.attrGet('title') ?? ''),
  })),
];

/** @type {(make: () => Node[]) => Node[] | null} */
function ifShown(make) {
  try {
    return make();
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/**
 * The content of a paragraph, in which products keep their stars; null if the editor cannot show it.
 * @param {string} markdown
 */
export const readLine = markdown => ifShown(() => inlinesOf(parser.parseInline(markdown, {})[0].children ?? [], true));

/**
 * Says whether a line of a text is in a block of code. The first line has the number 0.
 * @param {string} markdown
 * @returns {(line: number) => boolean}
 */
export function codeLinesIn(markdown) {
  const blocks = parser.parse(markdown, {}).filter(token => token.tag === 'code');
  return line => blocks.some(({ map }) => map && map[0] <= line && line < map[1]);
}

/**
 * The outermost blocks of a text, with their places in it. Only white space is between them.
 * @param {string} markdown
 * @param {(block: string) => boolean} isTyped Whether the block keeps its numbers. Only then can it become several nodes.
 * @param {Env['references']} definitions Those of links, by label. They win over those in the text, which are added.
 */
export function readBlocks(markdown, isTyped = () => false, definitions = {}) {
  /** @type {Branch[][]} */
  const path = [[]];
  for (const token of parser.parse(markdown.replace(colors, ''), { references: definitions })) {
    const branch = { token, children: [] };
    if (token.nesting < 0) path.shift();
    else path[0].push(branch);
    if (token.nesting > 0) path.unshift(branch.children);
  }
  const lines = [...markdown.matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)];
  return path[0].map(branch => {
    let [first, next] = branch.token.map ?? [0, 1];
    while (next - 1 > first && /^[ \t]*$/.test(lines[next - 1][1])) next--;
    const [from, to] = [lines[first].index, lines[next - 1].index + lines[next - 1][1].length];
    const text = markdown.slice(from, to);
    const shown = ifShown(() => nodesOf(branch, isTyped(text)));
    return { from, to, text, references: referencesIn(branch), nodes: shown ?? [sourceBlock(text)] };
  });
}
