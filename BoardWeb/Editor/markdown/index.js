// The editor's document, and its conversions from and to Markdown (docs/adr/0077-the-editor-keeps-markdown.md).

export { EditorState } from 'prosemirror-state';
export { addressOf } from './addresses.js';
export { htmlOf, markdownOfRange, pastesOf } from './clipboard.js';
export { parse, serialize } from './document.js';
export { markdownsOf } from './field-clipboard.js';
export { formulas, formulasOf } from './formulas.js';
export { emoji } from './inline-syntax.js';
export { schema } from './schema.js';
export { typing } from './typing.js';
