// Carries a change from one spelling of a text over to another one.

import { diffArrays } from 'diff';

/** The time of a comparison grows with the square of the differences. With more, all between the first and the last counts as changed. */
const maxDifferences = 600;

/**
 * For each element of one list, its index in the other one; -1 if it is not there.
 * @param {string[]} from
 * @param {string[]} to
 */
export function align(from, to) {
  const places = from.map(() => -1);
  let [x, fromEnd, toEnd] = [0, from.length, to.length];
  for (; x < fromEnd && from[x] === to[x]; x++) places[x] = x;
  while (fromEnd > x && toEnd > x && from[fromEnd - 1] === to[toEnd - 1]) places[--fromEnd] = --toEnd;
  let y = x;
  for (const { added, removed, count } of diffArrays(from.slice(x, fromEnd), to.slice(y, toEnd), { maxEditLength: maxDifferences }) ?? []) {
    for (let i = 0; i < count && !added && !removed; i++) places[x + i] = y + i;
    if (!added) x += count;
    if (!removed) y += count;
  }
  return places;
}

/**
 * Spellings differ in their signs and numbers, so lines and words are recognized by their letters. Parts without letters have no index.
 * @type {typeof align}
 */
function alignByLetters(from, to) {
  const [left, right] = [from, to]
    .map(parts => parts.map((part, index) => ({ index, key: part.replace(/\P{L}/gu, '') })).filter(part => part.key));
  const places = from.map(() => -1);
  for (const [i, place] of align(left.map(part => part.key), right.map(part => part.key)).entries())
    places[left[i].index] = right[place]?.index ?? -1;
  return places;
}

/** Texts are divided into lines, then into words and what is between them, then into characters. */
const [lines, words, characters] = [/[^\n]*\n|[^\n]+/g, /[\p{L}\p{N}]+|[^\p{L}\p{N}]+/gu, /./gsu];

/**
 * Makes the change from `before` to `after` in `original`. Where both differ from `before`, `after` wins. The result needs a check.
 * @param {string} original
 * @param {string} before
 * @param {string} after
 * @param {RegExp[]} units
 * @returns {string}
 */
function merge(original, before, after, [unit, ...smaller]) {
  if (before === after) return original;
  if (before === original || !unit) return after;
  const [own, base, changed] = [original, before, after].map(text => text.match(unit) ?? []);
  const inOwn = [...(unit === characters ? align(base, own) : alignByLetters(base, own)), own.length];
  // A word that was replaced by another one still has its place.
  const inChanged = [...(unit === words && base.length === changed.length ? base.keys() : align(base, changed)), changed.length];
  let [result, o, b, c] = ['', 0, 0, 0];
  for (let i = 0; i <= base.length; i++) {
    const [x, y] = [inOwn[i], inChanged[i]];
    if (x < 0 || y < 0) continue;
    result += merge(own.slice(o, x).join(''), base.slice(b, i).join(''), changed.slice(c, y).join(''), smaller);
    if (i < base.length) result += merge(own[x], base[i], changed[y], smaller);
    [o, b, c] = [x + 1, i + 1, y + 1];
  }
  return result;
}

/**
 * Ways to write a changed block, those first that keep most of its original text.
 * @param {string} original The block as its author wrote it.
 * @param {string} before The same block as the editor writes it.
 * @param {string} after The changed block as the editor writes it.
 */
export function* mergesOf(original, before, after) {
  const [own, base, changed] = [original, before, after].map(text => [...(text.match(words) ?? [])]);
  const at = base.findIndex((word, i) => word !== changed[i]);
  // One changed word needs no comparison, if both spellings have it equally often.
  if (at >= 0 && /[\p{L}\p{N}]/u.test(base[at]) && base.with(at, changed[at]).join('') === after) {
    const [inOwn, inBase] = [own, base].map(parts => parts.flatMap((word, i) => (word === base[at] ? i : [])));
    if (inOwn.length === inBase.length) yield own.with(inOwn[inBase.indexOf(at)], changed[at]).join('');
  }
  for (const units of [[lines, words, characters], [words], [lines]])
    yield merge(`${original}\n`, `${before}\n`, `${after}\n`, units).replace(/\r?\n$/, '');
}
