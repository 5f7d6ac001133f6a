// Leads the board's links to posts and later pages to the right page of a long topic in the static site. Its server ignores queries.
// This is no module, because browsers load none from a folder on disk.
{
  const query = new URLSearchParams(location.search);
  const named = /^#(?:p|h|fn|fnref)-([0-9a-f-]{36}|[0-9a-f]{32})(?:-|$)/.exec(location.hash)?.[1];
  const post = named ?? query.get('at') ?? query.get('after') ?? query.get('before');
  const hash = location.hash || (post ? `#p-${post}` : '');
  /** The ids of posts are in the order of their time. @param {string} id */
  const key = (id) => id.replaceAll('-', '').toLowerCase();
  const pages = [.../** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll('.pages [data-first]'))];
  const page = pages.findLast((link) => (post ? key(`${link.dataset.first}`) <= key(post) : query.has('end')));
  if (document.getElementById(hash.slice(1))) location.replace(hash);
  else if (page && !page.ariaCurrent) location.replace(page.href + hash);
}
