// Which addresses the board shows as links, pictures and players. It follows LinkAddress, BareAddress and FileAddress of the server.

const id = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}';
const withoutSpaces = '[\\u0e00-\\u0eff\\u1000-\\u109f\\u1100-\\u11ff\\u1780-\\u17ff\\u3005-\\u3007\\u3040-\\u318f\\u31f0-\\u31ff'
  + '\\u3400-\\u9fff\\uac00-\\ud7ff\\uf900-\\ufaff\\uff10-\\uff19\\uff21-\\uff3a\\uff41-\\uff5a\\uff66-\\uffdc]';

/** The pattern of a letter or digit in a script that has spaces between its words. */
export const inWord = `(?:(?!${withoutSpaces})[\\p{L}\\p{Nd}])`;

const beginning = `(?<!${inWord}|\\+)(https?://|mailto:|(?<![-._/@\\\\])(?:www\\.|/[tp]/(?=${id})))[\\p{L}\\p{Nd}]`;
const character = `(?![<>"\`|\\\\]|&(?:lt|gt|quot|#39|apos|nbsp);)[!-~]|(?!(?<=[a-z0-9)\\]}'])${withoutSpaces})[\\p{L}\\p{Nd}\\p{M}・]`
  + `|(?<=${inWord})[\\u00b7\\u2010\\u2011\\u2013\\u2019\\u200c\\u200d](?=${inWord})`;
const maxLength = 2048;
const bare = new RegExp(`${beginning}(?:${character}){0,${maxLength}}`, 'iuy');

const fileEndings = ('7z asp aspx avi bat bin bmp bz2 c cfg conf cpp cs css csv dat diff dll doc docx exe gif go gz h hpp htm html ico ini '
  + 'iso java jpeg jpg js json jsp jsx kt less lock log lua md mkv mov mp3 mp4 odp ods odt ogg patch pdf php png ppt pptx ps py rar rb rs '
  + 'rst rtf scss sh so sql svg swift tar tgz tif toml ts tsv tsx txt wav webm webp xhtml xls xlsx xml xz yaml yml zip').split(' ');
const domain = '(?:[\\p{L}\\p{Nd}][-_\\p{L}\\p{Nd}\\p{M}]*\\.)+\\p{L}[-_\\p{L}\\p{Nd}\\p{M}]+';
const email = new RegExp(`^[^ /:?#<>"@]+@${domain}$`, 'u');
const webPage = new RegExp(`^(?:${domain}|localhost(?=.)|\\d{1,3}(?:\\.\\d{1,3}){3})(?::\\d{1,5})?(?:[/?#]|$)`, 'iu');
const file = new RegExp(`^/f/${id}/[^/\\\\?#"'<>\\s]+?(?:-([1-9]\\d{0,4})x([1-9]\\d{0,4})\\.(?:jpe?g|png|gif|webp)`
  + '|\\.(?:(mp4|m4v|mov|webm)|mp3|m4a|m4b|ogg|oga|opus))$');
const drawing = new RegExp(`^/t/${id}/drawing/picture$`);

/** @param {string} address */
export const hasScheme = address =>
  /^(?:mailto:\S|https?:\/\/(?:[^\s/?#@]*@)?(?:(?:[-\w\P{ASCII}]+\.)*[-\w\P{ASCII}]+\.?|\[[\da-f:.]+\])(?::\d{0,5})?(?:[/?#]|$))/iu
    .test(address);

/** @param {string} address */
const isWebPage = address => webPage.test(address) && !fileEndings.includes(/^[^.]+\.(\w+)$/.exec(address)?.[1].toLowerCase() ?? '');

/**
 * Where a link leads; null if the board does not allow it.
 * @param {string} written
 */
export function addressOf(written) {
  if (/\p{Cc}/u.test(written)) return null;
  if (hasScheme(written)) return written;
  if (written.startsWith('//')) return isWebPage(written.slice(2)) ? `http:${written}` : null;
  if (/^[/#]/.test(written)) return written === '#' || written.includes('\\') ? null : written;
  if (email.test(written)) return `mailto:${written}`;
  return isWebPage(written) ? `http://${written}` : null;
}

/**
 * The address that begins at a place of a text, and becomes a link without any markup; empty if there is none.
 * @param {string} text
 * @param {number} at
 */
export function bareAddressAt(text, at) {
  bare.lastIndex = at;
  const [found, scheme] = bare.exec(text) ?? [];
  if (!found || found.length > maxLength) return '';
  let end = 0;
  for (let open = 0; end < found.length; end++) {
    if ('([{'.includes(found[end])) open++;
    else if (')]}'.includes(found[end]) && --open < 0) break;
  }
  const rest = found.slice(scheme?.length, end).replace(/^([^/]+)['’]s$/, '$1').replace(/[?!.,:;*_~'([{・]+$/, '');
  return addressOf(scheme + rest) ? scheme + rest : '';
}

/**
 * The beginnings and ends of the bare addresses in a text.
 * @param {string} text
 */
export function* bareAddressesIn(text) {
  let end = 0;
  for (const { index } of text.matchAll(/https?:|mailto:|www\.|\/[tp]\//gi)) {
    const length = index < end ? 0 : bareAddressAt(text, index).length;
    if (!length) continue;
    end = index + length;
    yield [index, end];
  }
}

/**
 * The element that shows a file of this board; null for other addresses, which are never loaded.
 * @param {string} address
 * @returns {{ tag: string, width?: string, height?: string } | null}
 */
export function mediumOf(address) {
  if (drawing.test(address)) return { tag: 'img', width: '800', height: '500' };
  const [found, width, height, video] = file.exec(address) ?? [];
  if (!found) return null;
  if (width) return { tag: 'img', width, height };
  return { tag: video ? 'video' : 'audio' };
}
