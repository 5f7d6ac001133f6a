export * as markdown from './markdown/index.js';
