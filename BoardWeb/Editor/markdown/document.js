// Opens and saves a text. What its author has not changed keeps its bytes.

import { align, mergesOf } from './merge.js';
import { readBlocks, sourceBlock } from './read.js';
import { schema } from './schema.js';
import { keysOf } from './typed-numbers.js';
import { write, writeBlocks } from './write.js';
import { target } from './write-line.js';

/** @import { Node } from 'prosemirror-model' */

/** How often a text is read again while saving, before all of it gets the editor's spelling. */
const maxChecks = 40;

/**
 * The blocks of a text as the editor writes them. Texts with the same meaning have the same result.
 * @param {string} markdown
 */
const meaningOf = (markdown, definitions = {}) =>
  readBlocks(markdown, undefined, { ...definitions }).map(({ from, to, nodes }) => ({ from, to, text: write(nodes[0]) }));

/**
 * The old form of those definitions of links that still exist. If the author has changed one, its links follow it.
 * @param {string} before
 * @param {string} now
 */
function keptDefinitions(before, now) {
  const [old, current] = [{}, {}];
  if (!before.includes(']:')) return old;
  readBlocks(before, undefined, old);
  readBlocks(now, undefined, current);
  return Object.fromEntries(Object.entries(old).filter(([label]) => label in current));
}

/**
 * A block that would not be the same after writing stays as source.
 * @param {string} markdown
 * @param {(block: string) => boolean} [isTyped]
 */
const blocksOf = (markdown, isTyped) => readBlocks(markdown, isTyped).map(block => {
  const texts = writeBlocks(block.nodes).join('\n\n');
  const isStable = texts === block.text || (texts && meaningOf(texts).map(each => each.text).join('\n\n') === texts);
  return isStable ? block : { ...block, nodes: [sourceBlock(block.text)] };
});

/** The text that was saved last, with its blocks. Saving happens after each key. */
let opened = { source: '', blocks: blocksOf('') };

/**
 * @param {string} source Markdown.
 * @param {string} stored The text that the board has. Lists and products that are not in it keep their typed numbers.
 */
export function parse(source, stored = source) {
  const asTyped = readBlocks(stored, () => true);
  const known = new Set(readBlocks(stored).flatMap((block, i) => (block.nodes[0].eq(asTyped[i].nodes[0]) ? [] : keysOf(block.text))));
  const blocks = blocksOf(source, block => !keysOf(block).some(key => known.has(key)));
  /** @type {Node[]} */
  const content = [];
  for (const [i, { from, nodes: [first, ...rest] }] of blocks.entries()) {
    // Dates directly under a paragraph are lines of it.
    const continues = [content.at(-1), first].every(node => node?.type === schema.nodes.paragraph)
      && /^\r?\n$/.test(source.slice(blocks[i - 1].to, from));
    const above = continues && content.pop();
    content.push(above ? above.copy(above.content.addToEnd(schema.node('hard_break')).append(first.content)) : first, ...rest);
  }
  return schema.node('doc', { source }, content.length ? content : schema.node('paragraph'));
}

/**
 * For each block, the index of the block that it was; -1 for new ones.
 * @param {string[]} now
 * @param {string[]} before
 */
function originsOf(now, before) {
  const kept = align(now, before);
  const origins = kept.map((origin, i) => (origin < 0 ? before.findIndex((text, k) => text === now[i] && !kept.includes(k)) : origin));
  /** @param {string} text */
  const wordsOf = text => new Set(text.match(/[\p{L}\p{N}]+/gu));
  const left = before.flatMap((text, index) => (origins.includes(index) ? [] : [{ index, words: wordsOf(text) }]));
  for (const [i, text] of now.entries()) {
    if (origins[i] >= 0 || !left.length) continue;
    const words = [...wordsOf(text)];
    const scores = left.map(old => words.filter(word => old.words.has(word)).length + (old.index === i ? 0.5 : 0));
    const best = Math.max(...scores);
    if (best > 0) origins[i] = left[scores.indexOf(best)].index;
  }
  return origins;
}

/**
 * Ways to write a block, those first that keep most of its old text.
 * @param {ReturnType<typeof blocksOf>[number]} old
 * @param {string} now The block as the editor writes it.
 */
function* spellingsOf({ text, nodes, references }, now) {
  // The board shows a definition that no link names any more.
  let named = now;
  for (const { label, address, title } of references) named = named.split(`]${target(address, title)}`).join(`][${label}]`);
  const before = write(nodes[0]);
  if (before === now) yield text;
  else if (named !== now) yield mergesOf(text, before, now).next().value ?? now;
  yield* mergesOf(text, before, named);
  yield* [named, now];
}

/**
 * One of several texts. The next one is only made if this one fails.
 * @param {Iterator<string>} texts
 */
function choiceOf(texts) {
  return {
    text: String(texts.next().value),
    /** False if there is no other one. */
    advance() {
      let next = texts.next();
      while (next.value === this.text) next = texts.next();
      this.text = next.value ?? this.text;
      return !next.done;
    },
  };
}

/**
 * The Markdown of a document. Old text can mean something else beside new text, for example a fence that was never closed. So the result is
 * read again, and the first block that is wrong gets its next spelling.
 * @param {Node} doc
 * @returns {string}
 */
export function serialize(doc) {
  const [source, now] = [doc.attrs.source, writeBlocks(doc.children)];
  const plain = now.join('\n\n');
  if (!source || !plain) return plain;
  if (opened.source !== source) opened = { source, blocks: blocksOf(source) };
  const { blocks } = opened;
  const before = blocks.map(block => write(block.nodes[0]));
  if (plain === before.join('\n\n')) return source;
  const origins = originsOf(now, before);
  const parts = origins.map((origin, i) => {
    const old = blocks[origin];
    const follows = old && origin === (i ? origins[i - 1] + 1 : 0) && (origin > 0 || i === 0);
    const usual = i ? '\n\n' : '';
    const gaps = follows ? [source.slice(blocks[origin - 1]?.to, old.from), usual] : [usual];
    return { gap: choiceOf(gaps.values()), block: choiceOf(old ? spellingsOf(old, now[i]) : [now[i]].values()) };
  });
  const end = origins.at(-1) === blocks.length - 1 ? source.slice(blocks.at(-1)?.to) : '';
  const definitions = keptDefinitions(source, plain);
  let wanted;
  for (let check = 0; check < maxChecks; check++) {
    let text = '';
    const ends = parts.map(part => {
      text += part.gap.text + part.block.text;
      return text.length;
    });
    if (text === plain) return text + end;
    const found = meaningOf(text + end, definitions);
    if (found.length === now.length && found.every((block, i) => block.text === now[i])) return text + end;
    wanted ??= meaningOf(plain).map(block => block.text);
    const wrong = [...wanted, undefined].findIndex((block, i) => block !== found[i]?.text);
    if (wrong < 0) return text + end;
    const { from, to } = found[wrong] ?? { from: text.length, to: text.length };
    const at = ends.findIndex(place => place >= from);
    const next = to > ends[at] ? parts[at + 1] : undefined;
    if (![next?.gap, parts[at]?.block, next?.block, parts[at]?.gap].some(choice => choice?.advance())) break;
  }
  return plain;
}
