// Shows events in the reader's time zone, and suggests that zone in the form.
const language = document.documentElement.lang;
const locale = navigator.languages.find(own => own === language || own.startsWith(`${language}-`)) ?? language;

/** The reader's answer by the id of its post. @type {Map<string | undefined, string | undefined>} */
const answers = new Map();

// People who go follow the topic, and the bell is not part of the post that an answer replaces.
/** @param {HTMLElement} card */
async function updateBell(card) {
  const [post, answer] = [card.closest('article.post')?.id, card.querySelector('[aria-current]')?.getAttribute('href') ?? undefined];
  const hasChanged = answers.has(post) && answers.get(post) !== answer;
  answers.set(post, answer);
  if (!hasChanged) return;
  /** @type {{ request: typeof fetch }} */
  const { request } = await import(/** @type {HTMLScriptElement} */ (document.querySelector('script[src^="/js/board.js"]')).src);
  const page = await request(location.href).then(response => response.text(), () => '');
  const fresh = new DOMParser().parseFromString(page, 'text/html').querySelector('.levels');
  if (fresh && answers.get(post) === answer) document.querySelector('.levels:not([open])')?.replaceWith(fresh);
}

// The browser also calls this for the posts that arrive later.
customElements.define('event-card', class extends HTMLElement {
  connectedCallback() {
    updateBell(this);
    const { start = '', end = start, days } = this.dataset;
    const [first, last] = [new Date(start), new Date(end)];
    const hasTime = days === undefined;
    /** @param {Intl.DateTimeFormatOptions} options */
    const format = options => new Intl.DateTimeFormat(locale, { timeZone: hasTime ? undefined : 'UTC', calendar: 'gregory', ...options });
    const [month, day, time] = this.querySelectorAll('.event-day > *, .event-time');
    month.textContent = format({ month: 'short' }).format(first);
    day.textContent = `${hasTime ? first.getDate() : first.getUTCDate()}`;
    // The block has the day, unless the year or a second day is needed too.
    const [dates, years] = [format({ dateStyle: 'short' }), format({ year: 'numeric' })];
    if (dates.format(first) === dates.format(last) && years.format(first) === years.format(new Date())) {
      const weekday = format({ weekday: 'long' }).format(first);
      time.textContent = hasTime ? `${weekday}, ${format({ timeStyle: 'short' }).formatRange(first, last)}` : weekday;
    } else time.textContent = format({ dateStyle: 'full', timeStyle: hasTime ? 'short' : undefined }).formatRange(first, last);
    const ofRule = this.querySelector('.event-zone');
    if (ofRule instanceof HTMLElement) ofRule.hidden = Number(ofRule.dataset.offset) === -first.getTimezoneOffset();
  }
});

const zone = document.getElementById('event-zone');
if (zone instanceof HTMLInputElement) {
  zone.placeholder = Intl.DateTimeFormat().resolvedOptions().timeZone;
  zone.list?.append(...Intl.supportedValuesOf('timeZone').map(name => new Option(name)));
  // Not at once, because a filled field begins a draft.
  const suggest = () => { zone.value ||= zone.placeholder; };
  document.querySelector('.event-fields')?.addEventListener('input', suggest);
  zone.addEventListener('change', suggest);
}
